//! Reads logs, events and pods of a workload from another site than the one where it runs, as users with
//! and without permission.

use std::path::Path;

use serde_json::Value;
use verbund_kit::{Process, Said, Site, UserCli, WAIT_TIMEOUT, until_true};

use crate::pods;
use crate::sites::{page, port, two_sites};
use crate::two_clusters::Page;

/// Registers a cluster of sued and starts its agent. Returns the agent with the port of its
/// metrics.
fn cluster(cli: &UserCli, sued: &Site) -> (Process, u16) {
    cli.call(&[
        "--context",
        "bert",
        "create",
        "role",
        "bert",
        "plattformbetreiber",
        "--org",
        "akdb",
    ])
    .expect(0);

    let facts = "apiVersion: verbund.de/v1\nkind: Site\nmetadata: {name: sued}\nspec:\n  land: DE-BY\n  facts: {coordinates: \
                 {latitude: 48.1, longitude: 11.5}, country: DE, operator: public, fallback: true}\n";
    std::fs::write(cli.path("facts.yaml"), facts).unwrap();
    cli.call(&["--context", "bert", "apply", "-f", &cli.text("facts.yaml")]).expect(0);

    let (folder, agents) = (cli.text("agent"), sued.agents_address());
    let add = [
        "--context",
        "bert",
        "cluster",
        "add",
        "sued-1",
        "--site",
        "sued",
        "--agent-dir",
        &folder,
        "--agents",
        &agents,
    ];
    cli.call(&add).expect(0);
    agent(cli)
}

fn agent(cli: &UserCli) -> (Process, u16) {
    let metrics = port();
    let (folder, listen) = (cli.text("agent"), format!("127.0.0.1:{metrics}"));
    let run =
        ["cluster", "agent", "--data-dir", &folder, "--simulated", "--metrics-listen", &listen];
    (cli.spawn(&run, &cli.path("agent.log")).unwrap(), metrics)
}

/// Checks the probes and metrics of an agent that runs one workload.
fn check_probes_and_metrics(port: u16) {
    for probe in ["/healthz", "/readyz"] {
        assert!(page(port, probe).starts_with("HTTP/1.1 200 "), "{}", page(port, probe));
    }
    let metrics = page(port, "/metrics");
    let value = |name: &str| {
        let line = metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        line.unwrap_or_else(|| panic!("{name} is not in {metrics}")).parse::<f64>().unwrap()
    };
    assert_eq!(value("verbund_agent_working"), 1.0);
    assert_eq!(value("verbund_agent_copies{role=\"active\",phase=\"ready\"}"), 1.0);
    assert!(value("verbund_agent_changes_total") > 0.0 && value("verbund_agent_known_index") > 0.0);
}

fn apply(cli: &UserCli, replicas: u32) {
    let image = format!("registry.example/register@sha256:{}", "0".repeat(64));
    let manifest = format!(
        "apiVersion: verbund.de/v1\nkind: Workload\nmetadata: {{name: register}}\nspec:\n  organisation: dataport\n  \
         requirements: {{zone: internal, schutzbedarf: normal, confidentiality: internal, stage: production, \
         amounts: {{cpuMillis: 500, memoryBytes: 536870912, pods: 4}}}}\n  mode: {{parallel: {{copies: 1}}}}\n  \
         stopBudget: 1000\n  failover: automatic\n  manifests:\n  - apiVersion: apps/v1\n    kind: Deployment\n    \
         metadata: {{name: web}}\n    spec:\n      replicas: {replicas}\n      selector: {{matchLabels: {{app: web}}}}\n      \
         template:\n        metadata: {{labels: {{app: web}}}}\n        spec:\n          securityContext: {{runAsNonRoot: true, \
         runAsUser: 10001, seccompProfile: {{type: RuntimeDefault}}}}\n          containers:\n          - name: web\n            \
         image: {image}\n            command: [/register]\n            resources: {{requests: {{cpu: 50m, memory: 64Mi}}, \
         limits: {{cpu: 50m, memory: 64Mi}}}}\n            securityContext: {{allowPrivilegeEscalation: false, \
         capabilities: {{drop: [ALL]}}}}\n"
    );
    std::fs::write(cli.path("register.yaml"), manifest).unwrap();
    cli.call(&["--context", "anna", "apply", "-f", &cli.text("register.yaml")]).expect(0);
}

/// The line that each simulated pod writes when it serves.
const LINE: &str = "epoch 1: Ready";

fn create_users(cli: &UserCli, nord: &Site, sued: &Site) {
    cli.call(&[
        "--context",
        "anna",
        "create",
        "role",
        "anna",
        "softwarebetreiber",
        "--org",
        "dataport",
    ])
    .expect(0);

    for user in ["clara", "dora"] {
        let key = cli.new_key("user", user).unwrap();
        cli.call(&[
            "--context",
            "anna",
            "create",
            "user",
            user,
            "--org",
            "dataport",
            "--key",
            &key,
        ])
        .expect(0);
        nord.add_context(cli, user, user).unwrap();
    }
    cli.call(&["--context", "anna", "create", "role", "clara", "auditor", "--org", "dataport"])
        .expect(0);

    nord.add_context(cli, "bert-at-nord", "bert").unwrap();
    sued.add_context(cli, "anna-at-sued", "anna").unwrap();
}

#[test]
#[ignore = "system: make test-system"]
fn logs_and_events_are_readable_at_other_sites() {
    let cli = UserCli::temporary().unwrap();
    let ([nord, sued], [at_nord, at_sued]) = two_sites(&cli);
    create_users(&cli, &nord, &sued);
    let (running, metrics) = cluster(&cli, &sued);
    // No cluster has a copy yet.
    cli.call(&["--lang", "de", "--context", "anna", "logs", "register"]).expect(1);
    apply(&cli, 1);
    let ready = |said: &Said| said.out.contains("\"ready\"");
    cli.until(&["--context", "anna", "get", "placements", "register", "-o", "json"], ready);

    // nord receives the request, and sued answers it.
    let said =
        cli.until(&["--context", "anna", "logs", "register"], |said| said.out.contains(LINE));
    assert_eq!(
        (said.code, said.out.as_str()),
        (0, format!("sued-1 web-1/simulated: {LINE}\n").as_str())
    );
    let said = cli
        .call(&["--context", "anna", "-o", "json", "logs", "register", "--cluster", "sued-1"])
        .expect(0)
        .json();
    assert_eq!(
        (&said["copies"][0]["site"], &said["copies"][0]["found"][0]["text"]),
        (&"sued".into(), &LINE.into())
    );
    for none in
        [&["--pod", "web-9"][..], &["--container", "other"], &["--tail", "0"], &["--previous"]]
    {
        let said = cli
            .call(&[&["--context", "anna", "-o", "json", "logs", "register"], none].concat())
            .expect(0);
        assert_eq!(said.json()["copies"][0]["found"], Value::Array(Vec::new()), "{none:?}");
        assert!(said.err.contains("verbund get pods register"), "{}", said.all());
    }
    let said = cli.call(&["--context", "anna", "logs", "register", "--since", "1h"]).expect(0);
    assert!(said.out.contains(LINE), "{}", said.all());
    cli.call(&["--context", "anna", "logs", "register", "--cluster", "west-1"]).expect(1);
    let said =
        cli.call(&["--lang", "en", "--context", "anna", "get", "events", "register"]).expect(0);
    assert!(said.out.contains("Started") && said.out.contains("Pod/web-1"), "{}", said.all());

    // A watch prints the current state first, and ends here because the workload is not moving.
    let watch = ["--context", "anna", "describe", "workload", "register", "--watch"];
    let mut watching = cli.spawn(&watch, &cli.path("settled")).unwrap();
    assert_eq!(watching.wait(WAIT_TIMEOUT).unwrap().code(), Some(0));
    let settled = std::fs::read_to_string(cli.path("settled")).unwrap();
    assert!(settled.contains("sued-1"), "{settled}");

    check_probes_and_metrics(metrics);
    check_server_plan(&cli);
    check_permissions(&cli);
    check_following(&cli);
    let ui = Page::open(&cli);
    pods::name_the_cause_of_a_failure(&cli, &ui);
    pods::paused_agent_does_not_block_the_page(&cli, &running);

    // The daemons do not store or log these lines.
    for kept in ["nord/data", "sued/data", "nord/log", "sued/log"] {
        assert!(
            !contains(&cli.path(kept), LINE.as_bytes()),
            "{kept} contains a line of the customer's log"
        );
    }
    assert!(
        contains(&cli.path("followed"), LINE.as_bytes()),
        "control: the search finds the line in the output of `logs`"
    );

    // An unreachable agent is named, and so is an unreachable site.
    drop(running);
    let gone = |said: &Said| {
        said.code == 1
            && said.err.contains("sued-1 (sued)")
            && said.err.contains("not connected to any reachable node")
    };
    cli.until(&["--lang", "en", "--context", "anna", "logs", "register"], gone);
    pods::are_unknown(&cli, &ui, "not connected to any reachable node");
    drop(at_sued);
    let gone = |said: &Said| said.code == 1 && said.err.contains("No node of site sued answered");
    cli.until(&["--lang", "en", "--context", "anna", "logs", "register"], gone);
    pods::are_unknown(&cli, &ui, "What runs there is unknown: ");
    drop(at_nord);
}

/// `plan --server` asks the cluster's API server without a change. It needs the permission to
/// apply.
fn check_server_plan(cli: &UserCli) {
    let plan = |context: &str, file: &str| {
        let (context, file) = (["--lang", "en", "--context", context], cli.text(file));
        cli.call(&[&context[..], &["plan", "--server", "-f", &file]].concat())
    };

    let said = plan("anna", "register.yaml").expect(0);
    assert!(
        said.out.contains("API server of sued-1: 0 new, 0 changed, 2 unchanged"),
        "{}",
        said.all()
    );

    let document = std::fs::read_to_string(cli.path("register.yaml")).unwrap();
    std::fs::write(cli.path("other.yaml"), document.replace("app: web", "app: other")).unwrap();
    let said = plan("anna", "other.yaml").expect(3);
    assert!(
        said.out.contains("Deployment web: refused") && said.out.contains("immutable"),
        "{}",
        said.all()
    );

    // The plan for a new workload creates nothing, neither in the cluster nor in the federation.
    std::fs::write(cli.path("new.yaml"), document.replace("name: register", "name: melderegister"))
        .unwrap();
    let said = plan("anna", "new.yaml").expect(5);
    assert!(said.out.contains("API server of sued-1: 2 new"), "{}", said.all());
    cli.call(&["--context", "anna", "get", "workloads", "melderegister"]).expect(1);

    let said = plan("dora", "register.yaml").expect(1);
    assert!(said.err.contains("softwarebetreiber"), "{}", said.all());
}

fn check_permissions(cli: &UserCli) {
    for context in ["bert", "bert-at-nord", "anna-at-sued"] {
        let said = cli.call(&["--context", context, "logs", "register"]).expect(0);
        assert!(said.out.contains(LINE), "{context}: {}", said.all());
    }

    // Auditors may read the cluster's events, but not the logs of the customer's containers.
    cli.call(&["--context", "clara", "get", "events", "register"]).expect(0);
    let said = cli.call(&["--lang", "de", "--context", "clara", "logs", "register"]).expect(1);
    let words = "Rolle softwarebetreiber in der Organisation dataport oder ein Benutzer mit der Rolle plattformbetreiber für den Standort sued";
    assert!(said.out.is_empty() && said.err.contains(words), "{}", said.all());
    for command in [&["logs"][..], &["get", "events"]] {
        let said = cli
            .call(&[&["--lang", "en", "--context", "dora"], command, &["register"]].concat())
            .expect(1);
        assert!(said.out.is_empty() && said.err.contains("user dataport.dora"), "{}", said.all());
    }

    // The node of sued rejected the request, not the node that received it.
    let log = |site: &str| std::fs::read_to_string(cli.path(&format!("{site}/log"))).unwrap();
    assert!(
        log("sued").contains("rejected a user's request about a workload")
            && !log("nord").contains("rejected a user's request about a workload")
    );
}

/// `logs --follow` includes pods that start later, and prints no line twice.
fn check_following(cli: &UserCli) {
    let followed = cli.path("followed");
    let running = cli.spawn(&["--context", "anna", "logs", "register", "-f"], &followed).unwrap();
    let watched = cli
        .spawn(&["--context", "anna", "get", "events", "register", "-w"], &cli.path("watched"))
        .unwrap();

    let first = format!("sued-1 web-1/simulated: {LINE}\n");
    let read = |path: &Path| std::fs::read_to_string(path).unwrap_or_default();
    until_true("the first line did not arrive", || read(&followed).contains(&first));

    apply(cli, 2);
    until_true("the line of the second pod did not arrive", || {
        read(&followed).contains(&format!("sued-1 web-2/simulated: {LINE}\n"))
    });
    until_true("the event of the second pod did not arrive", || {
        read(&cli.path("watched")).contains("Pod/web-2")
    });

    drop((running, watched));
    assert_eq!(read(&followed).matches(&first).count(), 1, "{}", read(&followed));
}

/// Returns true if a file, or any file below a folder, contains these bytes.
fn contains(path: &Path, bytes: &[u8]) -> bool {
    if path.is_dir() {
        return std::fs::read_dir(path)
            .unwrap()
            .any(|entry| contains(&entry.unwrap().path(), bytes));
    }
    std::fs::read(path).unwrap().windows(bytes.len()).any(|window| window == bytes)
}
