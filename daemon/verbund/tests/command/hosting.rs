//! A site's hosting, with real daemons and simulated clusters.

use std::time::{Duration, Instant};

use serde_json::{Value, json};
use verbund_kit::Said;

use crate::neighbours::observe;
use crate::two_clusters::{Page, Scene, TestCluster, workload};

#[track_caller]
fn contains(said: &Said, parts: &[&str]) {
    for part in parts {
        assert!(said.all().contains(part), "{part:?} is missing: {}", said.all());
    }
}

#[test]
#[ignore = "system: make test-system"]
fn site_stops_a_workload_during_a_freeze_and_takes_it_back() {
    let (scene, sued) = (Scene::new(), TestCluster::new("192.0.2.2", false));
    let _agent = scene.agent("sued-1", &sued);
    let hosting = |command: &str, spec: Value| {
        scene.run("bert", &format!("{command} -f {}", scene.document("Hosting", "sued", &spec)))
    };
    let mut spec = workload(&[]);
    spec["standby"] = Value::Null;
    let freeze = json!({ "from": "2020-01-01", "to": "2090-01-01", "reason": "Wahl" });
    spec["maintenance"] = json!({ "freezes": [freeze] });
    scene.apply("anna", "Workload", "fach", &spec).expect(0);
    scene.until("get workloads", |_| !sued.simulated.serving().is_empty());

    contains(&hosting("apply", json!({ "stop": ["fcah"] })).expect(1), &["spec.stop", "fcah"]);
    let planned = hosting("plan", json!({ "allow": [{ "organisation": "akdb" }] })).expect(5);
    contains(&planned, &["fach stays on sued-1"]);
    let stop = json!({ "stop": ["fach"] });
    let unasked = hosting("apply", stop.clone()).expect(2);
    contains(&unasked, &["fach stops on sued-1 now", "All data stays", "--yes"]);
    assert!(!sued.simulated.serving().is_empty());

    let start = Instant::now();
    hosting("apply --yes", stop.clone()).expect(0);
    while !sued.simulated.serving().is_empty() {
        assert!(start.elapsed() < Duration::from_secs(5), "the workload still runs");
        std::thread::sleep(Duration::from_millis(20));
    }
    contains(&hosting("apply", stop).expect(0), &["unchanged"]);
    contains(&scene.run("anna", "get incidents --open"), &["sued has stopped the workload"]);
    contains(&scene.run("anna", "status"), &["sued has stopped the workload"]);
    contains(&scene.run("anna", "why fach"), &["The site sued has stopped the workload"]);
    contains(&scene.run("bert", "get hosting"), &["STOPPED WORKLOADS", "fach"]);
    scene.until("audit list", |said| said.out.contains("set the hosting of the site sued"));
    Page::of(&scene.cli, "bert").shows("/sites/sued", "/resources/hostings/sued");

    scene.until("get placements fach -o json", |said| !said.out.contains("\"stopping\""));
    contains(&scene.run("bert", "delete hosting sued --yes").expect(0), &["fach starts on sued-1"]);
    scene.until("get workloads", |_| !sued.simulated.serving().is_empty());
    scene.run("bert", "delete hosting sued --yes").expect(1);

    let share = json!({ "organisation": "*", "amounts": { "cpu": 1, "memory": "1Gi" } });
    hosting("apply", json!({ "allow": [share] })).expect(0);
    spec["requirements"]["amounts"]["cpuMillis"] = 1500.into();
    contains(&scene.apply("anna", "Workload", "fach", &spec), &["share at this site is too small"]);
}

#[test]
#[ignore = "system: make test-system"]
fn stopped_workload_keeps_its_claim_and_returns_with_its_owner() {
    let scene = Scene::new();
    let (nord, sued) = (TestCluster::new("192.0.2.1", false), TestCluster::new("192.0.2.2", false));
    let _first = scene.agent("sued-1", &sued);
    let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "akten" },
        "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } } });
    let mut spec = workload(&[claim]);
    spec["standby"] = Value::Null;
    scene.apply("anna", "Workload", "fach", &spec).expect(0);
    scene.until("get stored-data -o json", |said| said.out.contains("\"local\""));
    let _second = scene.agent("nord-1", &nord);
    let claims = || observe(&sued).claims.unwrap_or_default();
    let before = claims();

    let file = scene.document("Hosting", "sued", &json!({ "stop": ["fach"] }));
    scene.run("bert", &format!("apply --yes -f {file}")).expect(0);
    scene.until("get placements fach -o json", |said| said.out.contains("\"copies\": []"));
    assert!(sued.simulated.serving().is_empty() && nord.simulated.serving().is_empty());

    scene.run("bert", "delete hosting sued --yes").expect(0);
    scene.run("anna", "failover fach --to sued-1 --yes").expect(0);
    scene.until("get workloads", |_| !sued.simulated.serving().is_empty());
    assert_eq!(claims()[0]["metadata"]["uid"], before[0]["metadata"]["uid"]);
    assert!(nord.simulated.serving().is_empty());
}
