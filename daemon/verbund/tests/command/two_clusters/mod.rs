//! A federation of the sites nord and sued, with a cluster at each. The agents run in the test's
//! process, so that the test can change their clusters.

mod copiers;
mod driver;
mod page;

use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Duration;

use serde_json::{Value, json};
use tokio::sync::oneshot;
use verbund_agent::{
    Agent, AgentConfig, AnchorStore, Clock as _, Connection, Enrolment, Parts, SessionStore,
    SystemClock, answer_questions,
};
use verbund_keys::{Asking, PassphraseSource};
use verbund_kit::{Process, Said, Site, UserCli};
use verbund_tls::Dialer;

pub use self::driver::TestCluster;
pub use self::page::Page;
use crate::sites::{admit, new_site, two_sites_at};

pub struct Scene {
    pub daemons: Vec<Process>,
    pub sites: [Site; 2],
    pub cli: UserCli,
}

/// An agent that stops when it is dropped.
pub struct RunningAgent(Option<(oneshot::Sender<()>, JoinHandle<()>)>);

impl Drop for RunningAgent {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.0.take() {
            drop(stop);
            let _ = thread.join();
        }
    }
}

impl Scene {
    /// Registers the clusters `nord-1` and `sued-1`. anna runs nord and the workloads, and bert
    /// runs sued.
    pub fn new() -> Self {
        Self::at_format(verbund_machine::FORMAT)
    }

    pub fn at_format(format: u32) -> Self {
        let cli = UserCli::temporary().unwrap();
        let (sites, daemons) = two_sites_at(&cli, format);
        let scene = Self { daemons: daemons.into(), sites, cli };

        scene.run("anna", "create role anna softwarebetreiber --org dataport").expect(0);
        for (site, (user, organisation, latitude)) in
            scene.sites.iter().zip([("anna", "dataport", 54.3), ("bert", "akdb", 48.1)])
        {
            scene
                .run(user, &format!("create role {user} plattformbetreiber --org {organisation}"))
                .expect(0);
            let coordinates = json!({ "latitude": latitude, "longitude": 10.1 });
            let facts = json!({ "coordinates": coordinates, "country": "DE", "operator": "public", "fallback": true });
            scene.apply(user, "Site", &site.name, &json!({ "facts": facts })).expect(0);

            let (name, port) = (&site.name, site.agents_port);
            let folder = scene.cli.text(&format!("{name}-1"));
            scene
                .run(
                    user,
                    &format!("cluster add {name}-1 --site {name} --agent-dir {folder} --agents 127.0.0.1:{port}"),
                )
                .expect(0);
        }
        scene
    }

    /// Admits mitte as a second site of dataport, and registers its cluster. Returns the running
    /// daemon.
    pub fn add_mitte(&self) -> Process {
        let (cli, site) = (&self.cli, new_site(&self.cli, "mitte"));
        site.init(cli, &[]).unwrap();
        let data = ["--data-dir", &cli.text("mitte/data")];
        admit(cli, &site, "dataport", "DE-HE", &data, &["one", "two"]);
        let daemon = site.serve(cli).unwrap();

        let place = "--site mitte --coordinates 50.1,8.7 --fallback --network landesnetz";
        let agent =
            format!("--agent-dir {} --agents 127.0.0.1:{}", cli.text("mitte-1"), site.agents_port);
        self.run("anna", &format!("cluster add mitte-1 {place} {agent}")).expect(0);
        daemon
    }

    /// Runs a command in English. Its words have no spaces.
    pub fn run(&self, context: &str, command: &str) -> Said {
        self.cli.call(&words(context, command))
    }

    /// Repeats a command of anna until its output meets the condition.
    #[track_caller]
    pub fn until(&self, command: &str, wanted: impl Fn(&Said) -> bool) -> Said {
        self.cli.until(&words("anna", command), wanted)
    }

    /// Writes a document. Returns its path.
    pub fn document(&self, kind: &str, name: &str, spec: &Value) -> String {
        let document = json!({ "apiVersion": "verbund.de/v1", "kind": kind, "metadata": { "name": name }, "spec": spec });
        let path = self.cli.text(&format!("{kind}-{name}.json"));
        std::fs::write(&path, document.to_string()).unwrap();
        path
    }

    pub fn apply(&self, context: &str, kind: &str, name: &str, spec: &Value) -> Said {
        self.run(context, &format!("apply -f {}", self.document(kind, name, spec)))
    }

    /// Repeats `describe standby fach` until it has this exit code, and a check with this subject,
    /// state and part of a text.
    #[track_caller]
    pub fn check(&self, code: i32, subject: &str, state: &str, part: &str) {
        let is_wanted = |check: &Value| {
            let text = check["text"]["en"].as_str().unwrap();
            check["subject"] == subject && check["state"] == state && text.contains(part)
        };
        let has_it = |said: &Said| said.json()["checks"].as_array().unwrap().iter().any(is_wanted);
        self.until("describe standby fach -o json", |said| said.code == code && has_it(said));
    }

    /// Returns the line of `status` about the standby of `fach`.
    pub fn warning(&self) -> Option<String> {
        self.run("anna", "status")
            .out
            .lines()
            .find(|line| line.contains("Standby of fach"))
            .map(str::to_owned)
    }

    /// Starts the agent of a cluster, and waits until it has a lease and has measured the cluster.
    pub fn agent(&self, name: &str, cluster: &Arc<TestCluster>) -> RunningAgent {
        let (folder, cluster) = (self.cli.path(name), cluster.clone());
        let source: PassphraseSource =
            format!("file:{}", self.cli.text("passphrase")).parse().unwrap();
        let signer =
            Enrolment::open_key(&folder, &source.obtain(name, Asking::Existing).unwrap()).unwrap();

        let (stop, stopped) = oneshot::channel::<()>();
        let run = async move {
            let (enrolment, clock) = (Enrolment::read(&folder).unwrap(), Arc::new(SystemClock));
            let config = AgentConfig::new(enrolment.cluster.clone());
            cluster.simulated.advance(clock.wall());
            tokio::spawn(cluster.simulated.clone().follow_clock());

            // A site that has just joined may not know the agent's key yet.
            let mut attempts = 0..50;
            let uplink = loop {
                let (enrolment, anchors) =
                    (Enrolment::read(&folder).unwrap(), AnchorStore::in_folder(&folder));
                match Connection::open(
                    enrolment,
                    signer.clone(),
                    clock.clone(),
                    Dialer::default(),
                    anchors,
                )
                .await
                {
                    Err(_) if attempts.next().is_some() => {
                        tokio::time::sleep(Duration::from_millis(200)).await
                    }
                    opened => break opened.unwrap().link.clone(),
                }
            };

            let sessions = SessionStore::in_folder(&folder);
            let agent = Agent::new(
                config,
                Parts { driver: cluster.clone(), uplink: uplink.clone(), signer, clock, sessions },
            );
            let answering = agent.answering();
            tokio::select! {
                ended = agent.run() => ended.unwrap(),
                () = answer_questions(cluster, uplink, answering) => {}
                _ = stopped => {}
            }
        };

        let thread = std::thread::spawn(|| {
            tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build()
                .unwrap()
                .block_on(run);
        });
        let agent = RunningAgent(Some((stop, thread)));

        self.until(&format!("get leases {name} -o json"), |said| {
            said.out.contains("\"open\": true")
        });
        self.until(&format!("get clusters {name} -o json"), |said| {
            said.out.contains("\"measured\"")
        });
        agent
    }
}

fn words<'a>(context: &'a str, command: &'a str) -> Vec<&'a str> {
    ["--lang", "en", "--context", context].into_iter().chain(command.split(' ')).collect()
}

/// Returns the spec of an exclusive workload with a standby. It has a Deployment and these objects.
pub fn workload(objects: &[Value]) -> Value {
    let context = json!({ "runAsNonRoot": true, "runAsUser": 10001, "seccompProfile": { "type": "RuntimeDefault" } });
    let container = json!({
        "name": "web", "image": format!("registry.example/web@sha256:{}", "0".repeat(64)), "command": ["/web"],
        "securityContext": { "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } },
    });
    let pod = json!({ "metadata": { "labels": { "app": "web" } },
        "spec": { "securityContext": context, "containers": [container] } });
    let deployment = json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web" },
        "spec": { "replicas": 1, "selector": { "matchLabels": { "app": "web" } }, "template": pod } });
    let requirements = json!({ "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal",
        "stage": "production", "amounts": { "cpuMillis": 500, "memoryBytes": 536_870_912, "pods": 4 } });
    json!({
        "organisation": "dataport", "requirements": requirements, "mode": { "exclusive": { "fence": "data" } },
        "standby": { "distance": "georedundant" }, "stopBudget": 1000, "failover": "automatic",
        "manifests": ([&[deployment], objects].concat()),
    })
}
