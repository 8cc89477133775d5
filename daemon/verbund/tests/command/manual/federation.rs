//! The federation that the manual's examples assume: the sites mitte, nord and sued, each with a
//! simulated cluster.

use serde_json::Value;
use verbund_agent_core::ObjectKey;
use verbund_model::resource::Postgres;

use crate::cli::{Running, Said, json};
use crate::logs::Site;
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
    _mitte: Running,
    pub scene: Scene,
}

impl Federation {
    pub fn new() -> Self {
        let scene = Scene::new();
        let mitte = add_mitte(&scene);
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
        json(&self.scene.run("anna", &format!("get {kind} {name} -o json")).expect(0))
    }

    /// Seals a value for each secret that a workload's document names.
    pub fn seal_secrets(&self, document: &Value) {
        let (workload, file) =
            (document["metadata"]["name"].as_str().unwrap(), self.scene.cli.text("value"));
        self.scene.cli.secret("value", "example");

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

/// Admits mitte as a second site of dataport, and registers its cluster. Returns the running
/// daemon.
fn add_mitte(scene: &Scene) -> Running {
    let (cli, site) = (&scene.cli, Site::new(&scene.cli, "mitte"));
    let (invitation, data) = (cli.text("mitte.invitation"), cli.text("mitte/data"));
    scene.run("one", &format!("invite mitte --org dataport --out {invitation}")).expect(0);
    cli.run(&["init", "--site", "mitte", "--federation", "dvc", "--data-dir", &data]).expect(0);

    let peers = format!("127.0.0.1:{}", site.peers);
    let join = ["join", &invitation, "--data-dir", &data, "--land", "DE-HE", "--address", &peers];
    let mut joining = Running::start(cli.with_passphrase(&join), &cli.path("mitte-join.log"));
    let admissions =
        json(&scene.until("get admissions -o json", |said| said.out.contains("\"mitte\"")));
    let admission = admissions["items"]
        .as_array()
        .unwrap()
        .iter()
        .find(|one| one["spec"]["request"]["site"] == "mitte");
    let hash = admission.unwrap()["metadata"]["name"].as_str().unwrap();
    for (coordinator, code) in [("one", 8), ("two", 0)] {
        scene.run(coordinator, &format!("site approve mitte --hash {hash} --yes")).expect(code);
    }
    assert_eq!(joining.ended(), Some(0));

    let daemon = site.serve(cli);
    let place = "--site mitte --coordinates 50.1,8.7 --fallback --network landesnetz";
    let agent = format!("--agent-dir {} --agents 127.0.0.1:{}", cli.text("mitte-1"), site.agents);
    scene.run("anna", &format!("cluster add mitte-1 {place} {agent}")).expect(0);
    daemon
}
