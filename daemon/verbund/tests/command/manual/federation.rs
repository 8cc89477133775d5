//! The federation that the manual's examples assume: the sites mitte, nord and sued, each with a
//! simulated cluster.

use serde_json::Value;
use verbund_agent_core::ObjectKey;
use verbund_kit::{Process, Said};
use verbund_model::resource::Postgres;

use crate::two_clusters::{RunningAgent, Scene, TestCluster};

/// The kinds of CloudNativePG and its plugin for backups.
const OPERATORS: [(&str, &str); 3] = [
    ("postgresql.cnpg.io/v1", "Cluster"),
    ("postgresql.cnpg.io/v1", "ScheduledBackup"),
    ("barmancloud.cnpg.io/v1", "ObjectStore"),
];

/// anna of dataport runs workloads and provides services, and bert of akdb orders them.
const SETUP: [(&str, &str); 7] = [
    ("anna", "cluster add nord-1 --site nord --network landesnetz"),
    ("bert", "cluster add sued-1 --site sued --network landesnetz"),
    ("anna", "create role anna cloud-service-anbieter --org dataport"),
    ("anna", "create order-key"),
    ("one", "update org akdb --add-role cloud-service-kunde"),
    ("bert", "create role bert cloud-service-kunde --org akdb"),
    ("bert", "create order-key"),
];

pub struct Federation {
    _agents: [RunningAgent; 3],
    _mitte: Process,
    pub scene: Scene,
}

impl Federation {
    pub fn new() -> Self {
        let scene = Scene::new();
        let mitte = scene.add_mitte();
        for (user, command) in SETUP {
            scene.run(user, command).expect(0);
        }

        let kinds =
            OPERATORS.map(|(api_version, kind)| ObjectKey::new(api_version, kind, None, "").kind);
        let agent = |(name, address)| {
            let kinds = kinds.iter().cloned().chain([Postgres::required_kind()]);
            scene.agent(name, &TestCluster::with_kinds(address, kinds))
        };
        let clusters = [("mitte-1", "192.0.2.1"), ("nord-1", "192.0.2.2"), ("sued-1", "192.0.2.3")];
        let agents = std::thread::scope(|scope| {
            clusters
                .map(|cluster| scope.spawn(move || agent(cluster)))
                .map(|starting| starting.join().unwrap())
        });
        Self { _agents: agents, _mitte: mitte, scene }
    }

    pub fn get(&self, kind: &str, name: &str) -> Value {
        self.scene.run("anna", &format!("get {kind} {name} -o json")).expect(0).json()
    }

    /// Seals a value for each secret that a workload's document names.
    pub fn seal_secrets(&self, document: &Value) {
        let (workload, file) =
            (document["metadata"]["name"].as_str().unwrap(), self.scene.cli.text("value"));
        self.scene.cli.secret("value", "example").unwrap();

        for secret in
            document["spec"]["secrets"].as_array().into_iter().flatten().filter_map(Value::as_str)
        {
            let set = format!("secret set {secret} --workload {workload} --from-file {file} --yes");
            self.scene.run("anna", &set).expect(0);
        }
    }

    pub fn wait_for_active_copy(&self, workload: &str) {
        let is_active = |said: &Said| said.out.contains("\"role\": \"active\"");
        self.scene.until(&format!("get placements {workload} -o json"), is_active);
    }
}
