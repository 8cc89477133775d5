//! Empties a cluster before maintenance and brings its workloads back. At first, one workload fits
//! only on this cluster.

use serde_json::{Value, json as data};
use verbund_kit::{Said, UserCli};

use crate::volumes::{cluster, federation};

fn document(cli: &UserCli, name: &str, mode: &Value, labels: &Value) -> String {
    let context = data!({ "runAsNonRoot": true, "runAsUser": 10001, "seccompProfile": { "type": "RuntimeDefault" } });
    let container = data!({
        "name": "web", "image": format!("registry.example/web@sha256:{}", "0".repeat(64)), "command": ["/web"],
        "securityContext": { "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } },
    });
    let pod = data!({ "metadata": { "labels": { "app": "web" } },
        "spec": { "securityContext": context, "containers": [container] } });
    let deployment = data!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web" },
        "spec": { "replicas": 1, "selector": { "matchLabels": { "app": "web" } }, "template": pod } });

    let amounts = data!({ "cpuMillis": 500, "memoryBytes": 536_870_912, "pods": 4 });
    let requirements = data!({ "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal",
        "stage": "production", "labels": labels, "amounts": amounts });
    let workload = data!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": { "name": name }, "spec": {
        "organisation": "dataport", "requirements": requirements, "mode": mode, "stopBudget": 1000,
        "failover": "automatic", "manifests": [deployment] } });

    let path = cli.text(&format!("{name}.json"));
    std::fs::write(&path, workload.to_string()).unwrap();
    path
}

/// Returns the clusters where a workload is active.
fn active(cli: &UserCli, workload: &str) -> Vec<String> {
    let placed = cli.call(&["-o", "json", "get", "placements", workload]).expect(0).json();
    let copies = placed["status"]["copies"].as_array().unwrap().clone();
    let active = copies.iter().filter(|copy| copy["role"] == "active");
    active.map(|copy| copy["cluster"].as_str().unwrap().to_owned()).collect()
}

fn standing(cli: &UserCli) -> Value {
    cli.call(&["-o", "json", "get", "clusters", "nord-1"]).expect(0).json()["status"]["standing"]
        .clone()
}

/// Gives a cluster the label that the workload `fixed` requires.
fn label(cli: &UserCli, name: &str) {
    cli.call(&["cluster", "add", name, "--agent-dir", &cli.text(name), "--label", "rack=a"])
        .expect(0);
}

#[test]
#[ignore = "system: make test-system"]
fn drained_cluster_is_empty_until_its_workloads_are_brought_back() {
    let cli = UserCli::temporary().unwrap();
    let (nord, _daemon) = federation(&cli);
    let _first = cluster(&cli, &nord, "nord-1");
    label(&cli, "nord-1");
    let leased = |count| move |said: &Said| said.out.matches("\"open\": true").count() == count;
    cli.until(&["-o", "json", "get", "leases"], leased(1));
    cli.until(&["-o", "json", "get", "clusters"], |said| said.out.contains("\"measured\""));
    let (exclusive, parallel) =
        (data!({ "exclusive": { "fence": "agent" } }), data!({ "parallel": { "copies": 1 } }));
    for (name, mode, labels) in [
        ("kfz", &exclusive, data!({})),
        ("web", &parallel, data!({})),
        ("fixed", &parallel, data!({ "rack": "a" })),
    ] {
        cli.call(&["apply", "-f", &document(&cli, name, mode, &labels)]).expect(0);
    }
    cli.until(&["-o", "json", "get", "placements"], |said| {
        said.out.matches("\"phase\": \"ready\"").count() == 3
    });
    let _second = cluster(&cli, &nord, "nord-2");
    cli.until(&["-o", "json", "get", "leases"], leased(2));
    cli.until(&["-o", "json", "get", "clusters"], |said| {
        said.out.matches("\"measured\"").count() == 2
    });

    dry_run_changes_nothing(&cli);
    continues_after_an_interruption(&cli);
    // The last workload moves once another cluster fits.
    label(&cli, "nord-2");
    let said = cli.call(&["--lang", "en", "cluster", "drain", "nord-1", "--yes"]).expect(0);
    assert!(said.out.contains("nord-1 is cordoned and empty"), "{}", said.all());
    assert_eq!(active(&cli, "fixed"), ["nord-2"]);
    uncordon_brings_workloads_back(&cli);
}

/// A dry run shows where copies go. Neither it nor a drain without confirmation changes anything.
fn dry_run_changes_nothing(cli: &UserCli) {
    let planned =
        cli.call(&["-o", "json", "cluster", "drain", "nord-1", "--dry-run"]).expect(6).json();
    let copies = planned["copies"].as_array().unwrap();
    let of = |name: &str| copies.iter().find(|copy| copy["workload"] == name).unwrap();
    assert_eq!(copies.len(), 3, "{planned}");
    assert_eq!((&of("kfz")["to"], &of("kfz")["course"]), (&data!("nord-2"), &data!("stopsFirst")));
    assert_eq!(
        (&of("web")["to"], &of("web")["course"]),
        (&data!("nord-2"), &data!("keepsServing"))
    );
    let against = &of("fixed")["stays"]["noPlace"]["clusters"][0];
    assert!(
        against["cluster"] == "nord-2" && against["reasons"][0]["label"]["key"] == "rack",
        "{planned}"
    );
    cli.call(&["cluster", "drain", "nord-1"]).expect(2);
    assert_eq!((standing(cli), active(cli, "kfz")), (data!("active"), vec!["nord-1".to_owned()]));
}

fn continues_after_an_interruption(cli: &UserCli) {
    let drain = ["--lang", "en", "cluster", "drain", "nord-1", "--yes"];
    let interrupted = cli.spawn(&drain, &cli.path("drain.log")).unwrap();
    cli.until(&["-o", "json", "get", "clusters", "nord-1"], |said| {
        said.out.contains("\"cordoned\"")
    });
    drop(interrupted);
    let note = sites_left_narrowed(cli);

    let said = cli.call(&drain).expect(6);
    assert!(
        said.out.contains("One copy has not moved") && said.out.contains("verbund why fixed"),
        "{}",
        said.all()
    );

    for (workload, at) in [("kfz", "nord-2"), ("web", "nord-2"), ("fixed", "nord-1")] {
        assert_eq!(active(cli, workload), [at], "{workload}");
    }
    let sites = &cli.call(&["-o", "json", "get", "workloads", "fixed"]).expect(0).json()["spec"]["requirements"]
        ["sites"];
    assert!(*sites == data!([]) && !note.exists(), "the workload allows every site again: {sites}");

    let again = cli.call(&[&["-o", "json"][..], &drain[2..]].concat()).expect(6).json();
    assert_eq!(
        (again["copies"].as_array().unwrap().len(), &again["copies"][0]["workload"]),
        (1, &data!("fixed"))
    );
}

/// Creates the state after a drain that was interrupted while it moved a standby: the workload
/// allows fewer sites, and a note contains the former ones. Returns the path of the note.
fn sites_left_narrowed(cli: &UserCli) -> std::path::PathBuf {
    let mut fixed = cli.call(&["-o", "json", "get", "workloads", "fixed"]).expect(0).json();
    fixed["spec"]["requirements"]["sites"] = data!(["nord"]);
    std::fs::write(cli.path("narrowed.json"), fixed.to_string()).unwrap();
    cli.call(&["apply", "-f", &cli.text("narrowed.json")]).expect(0);
    let federation = cli.call(&["-o", "json", "get", "federations", "dvc"]).expect(0).json();
    let pending = cli.path(".local/state/verbund/pending");
    std::fs::create_dir_all(&pending).unwrap();
    let note =
        pending.join(format!("drain-{}-fixed.json", federation["status"]["id"].as_str().unwrap()));
    std::fs::write(
        &note,
        data!({ "workload": "fixed", "before": [], "during": ["nord"] }).to_string(),
    )
    .unwrap();
    note
}

fn uncordon_brings_workloads_back(cli: &UserCli) {
    let said = cli.call(&["--lang", "en", "cluster", "uncordon", "nord-1"]).expect(0);
    assert!(
        said.err.contains("verbund move kfz --back") && said.err.contains("--bring-back"),
        "{}",
        said.all()
    );
    assert_eq!((standing(cli), active(cli, "kfz")), (data!("active"), vec!["nord-2".to_owned()]));

    cli.call(&["cluster", "uncordon", "nord-1", "--bring-back", "--yes"]).expect(0);
    for workload in ["kfz", "web", "fixed"] {
        assert_eq!(active(cli, workload), ["nord-1"], "{workload}");
    }

    let said = cli
        .call(&["--lang", "en", "cluster", "uncordon", "nord-1", "--bring-back", "--yes"])
        .expect(0);
    assert!(
        !said.err.contains("verbund move"),
        "no workload is left to bring back: {}",
        said.all()
    );
}
