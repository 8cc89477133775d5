//! Volumes do not move with a workload. A move needs consent to empty volumes, and the old data
//! stays until the owner of the workload deletes it.

use verbund_kit::{Process, Said, Site, UserCli};

use crate::sites::new_site;

/// Founds a federation with one site. Its administrator anna also runs the clusters and the
/// software on them.
pub fn federation(cli: &UserCli) -> (Site, Process) {
    let (coordinator, anna) =
        (cli.new_key("coordinator", "c1").unwrap(), cli.new_key("user", "anna").unwrap());
    let nord = new_site(cli, "nord");
    nord.found(cli, ("anna", anna.as_str()), &[coordinator], 1, &["--timings", "quick"]).unwrap();

    let running = nord.serve(cli).unwrap();
    nord.add_context(cli, "anna", "anna").unwrap();
    cli.until(&["status"], |said| matches!(said.code, 0 | 4));
    for role in ["plattformbetreiber", "softwarebetreiber"] {
        cli.call(&["create", "role", "anna", role, "--org", "dataport"]).expect(0);
    }

    let facts = "apiVersion: verbund.de/v1\nkind: Site\nmetadata: {name: nord}\nspec:\n  facts: {coordinates: \
                 {latitude: 54.3, longitude: 10.1}, country: DE, operator: public, fallback: true}\n";
    std::fs::write(cli.path("facts.yaml"), facts).unwrap();
    cli.call(&["apply", "-f", &cli.text("facts.yaml")]).expect(0);
    (nord, running)
}

pub fn cluster(cli: &UserCli, site: &Site, name: &str) -> Process {
    let (folder, agents) = (cli.text(name), site.agents_address());
    cli.call(&[
        "cluster",
        "add",
        name,
        "--site",
        "nord",
        "--agent-dir",
        &folder,
        "--agents",
        &agents,
    ])
    .expect(0);
    let run = ["cluster", "agent", "--data-dir", &folder, "--simulated"];
    cli.spawn(&run, &cli.path(&format!("{name}.log"))).unwrap()
}

fn document(cli: &UserCli) -> String {
    let image = format!("registry.example/register@sha256:{}", "0".repeat(64));
    let text = format!(
        "apiVersion: verbund.de/v1\nkind: Workload\nmetadata: {{name: register}}\nspec:\n  organisation: dataport\n  \
         requirements: {{zone: internal, schutzbedarf: normal, confidentiality: internal, stage: production, \
         amounts: {{cpuMillis: 500, memoryBytes: 536870912, pods: 4}}}}\n  mode: {{parallel: {{copies: 1}}}}\n  \
         stopBudget: 1000\n  failover: automatic\n  manifests:\n  - apiVersion: v1\n    kind: PersistentVolumeClaim\n    \
         metadata: {{name: data}}\n    spec: {{accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Gi}}}}}}\n  \
         - apiVersion: apps/v1\n    kind: Deployment\n    metadata: {{name: web}}\n    spec:\n      replicas: 1\n      \
         selector: {{matchLabels: {{app: web}}}}\n      template:\n        metadata: {{labels: {{app: web}}}}\n        spec:\n          \
         securityContext: {{runAsNonRoot: true, runAsUser: 10001, seccompProfile: {{type: RuntimeDefault}}}}\n          \
         containers:\n          - name: web\n            image: {image}\n            command: [/register]\n            \
         securityContext: {{allowPrivilegeEscalation: false, capabilities: {{drop: [ALL]}}}}\n"
    );
    std::fs::write(cli.path("register.yaml"), text).unwrap();
    cli.text("register.yaml")
}

/// Returns the row about the workload's claim on a cluster, as the agent reports it.
fn claim_at(cli: &UserCli, cluster: &str) -> Option<String> {
    let shown = cli.call(&["--lang", "en", "describe", "workload", "register"]).expect(0).out;
    let mut rows = shown.lines().filter(|row| row.contains("  PersistentVolumeClaim data  "));
    rows.find(|row| row.starts_with(cluster)).map(str::to_owned)
}

#[test]
#[ignore = "system: make test-system"]
fn moving_to_empty_volumes_needs_consent() {
    let cli = UserCli::temporary().unwrap();
    let (nord, _daemon) = federation(&cli);
    let _agents = [cluster(&cli, &nord, "nord-1"), cluster(&cli, &nord, "nord-2")];
    let file = document(&cli);
    let ready = |said: &Said| said.out.matches("\"measured\"").count() == 2;
    cli.until(&["-o", "json", "get", "clusters"], ready);
    for command in ["plan", "apply"] {
        let said = cli.call(&["--lang", "en", command, "-f", &file]);
        assert!(
            said.err.contains("PersistentVolumeClaim data") && said.err.contains("disposable"),
            "{}",
            said.all()
        );
    }
    assert_eq!(
        cli.call(&["-o", "json", "get", "workloads", "register"]).expect(0).json()["spec"]["failover"],
        "ask"
    );
    let placed = ["-o", "json", "get", "placements", "register"];
    let placed = cli.until(&placed, |said| said.out.contains("\"ready\"")).json();
    let home = placed["status"]["copies"][0]["cluster"].as_str().unwrap().to_owned();
    let other = if home == "nord-1" { "nord-2" } else { "nord-1" };
    let stays = "not copied to other sites";
    for command in [&["status"][..], &["why", "register"], &["describe", "workload", "register"]] {
        let said = cli.call(&[&["--lang", "en"], command].concat());
        assert!(said.out.contains(stays), "{command:?}: {}", said.all());
    }

    let relocate = ["--lang", "en", "move", "register", "--to", other, "--yes"];
    let said = cli.call(&relocate).expect(2);
    assert!(
        said.err.contains("--accept empty-volumes")
            && said.err.contains(&format!("On {other} the volumes start empty"))
    );
    assert!(!said.err.contains("No data is lost"), "{}", said.all());
    cli.call(&[&relocate[..], &["--accept=empty-volumes"]].concat()).expect(0);

    let (left, active) = (claim_at(&cli, &home).unwrap(), claim_at(&cli, other).unwrap());
    assert!(!left.contains("active") && active.contains("active"), "{left}\n{active}");
    let said = cli
        .call(&["--lang", "en", "delete", "data", "register", "--cluster", other, "--yes"])
        .expect(1);
    assert!(said.err.contains("has a copy on"), "{}", said.all());
    cli.call(&["delete", "data", "register", "--cluster", &home]).expect(2);
    assert!(claim_at(&cli, &home).is_some(), "without consent, the data stays");
    cli.call(&["delete", "data", "register", "--cluster", &home, "--yes"]).expect(0);
    assert_eq!(claim_at(&cli, &home), None);
    let log = std::fs::read_to_string(cli.path("nord/log")).unwrap();
    assert!(
        log.contains("requested removal") && log.contains("user dataport.anna"),
        "the log names the user"
    );
}
