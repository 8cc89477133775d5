//! No command starts a workload without its data by surprise.

use serde_json::{Value, json};
use verbund_agent_core::{Driver as _, Object, ObjectKey, Origin};
use verbund_kit::Said;

use crate::two_clusters::{Page, Scene, TestCluster, workload};

pub fn claim(name: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": name },
        "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } } })
}

/// Returns a workload with one copy, which may run at these sites.
pub fn at(sites: &[&str], objects: &[Value]) -> Value {
    let mut spec = workload(objects);
    (spec["mode"], spec["standby"]) = (json!({ "parallel": { "copies": 1 } }), Value::Null);
    spec["requirements"]["sites"] = json!(sites);
    spec
}

pub fn run(scene: &Scene, command: &str, spec: &Value) -> Said {
    scene.run("anna", &format!("{command} -f {}", scene.document("Workload", "fach", spec)))
}

pub fn claims(cluster: &TestCluster) -> Vec<Value> {
    let found = futures::executor::block_on(cluster.volume_claims(&"fach".parse().unwrap()));
    found.unwrap().iter().map(|claim| claim["metadata"]["name"].clone()).collect()
}

#[track_caller]
fn says(said: &Said, parts: &[&str]) {
    assert!(parts.iter().all(|part| said.all().contains(part)), "{parts:?}: {}", said.all());
}

#[test]
#[ignore = "system: make test-system"]
fn claims_that_stay_behind_are_named_first() {
    let scene = Scene::new();
    let (nord, sued) = (TestCluster::new("192.0.2.1", false), TestCluster::new("192.0.2.2", false));
    let at_nord = scene.agent("nord-1", &nord);
    run(&scene, "apply --wait", &at(&[], &[])).expect(0);
    let _at_sued = scene.agent("sued-1", &sued);

    // Control: without claims, the agent proves that nothing stays behind.
    says(&scene.run("anna", "move fach --to sued-1 --dry-run"), &["No data is lost"]);
    claim_of_an_operator(&scene, &nord);
    scene.until("status", |said| said.out.contains("its claims (made-1) would stay on nord-1"));
    renamed_claim(&scene, &nord);

    // The log stands in for an agent that does not answer.
    scene.until("get stored-data fach.nord-1 -o json", |said| said.out.contains("made-1"));
    drop(at_nord);
    scene.until("failover fach --to sued-1 --dry-run", |said| {
        said.err.contains("Cannot check which volumes are on nord-1") && said.err.contains("made-1")
    });

    let _at_nord = scene.agent("nord-1", &nord);
    deleted_workload(&scene, &sued);
}

fn claim_of_an_operator(scene: &Scene, nord: &TestCluster) {
    let mut body = claim("made-1");
    body["metadata"]["ownerReferences"] =
        json!([{ "apiVersion": "example.org/v1", "kind": "Database", "name": "db", "uid": "1" }]);
    let key = ObjectKey::new("v1", "PersistentVolumeClaim", Some("fach"), "made-1");
    let (name, made) = ("fach".parse().unwrap(), Object::seal(key, Origin::Manifest, body));
    futures::executor::block_on(nord.apply(&name, &made)).unwrap();

    let stays = "The content of PersistentVolumeClaim made-1 stays on nord-1";
    let moved = scene.run("anna", "move fach --to sued-1 --yes").expect(2);
    says(&moved, &[stays, "--accept empty-volumes"]);
    assert!(!moved.all().contains("No data is lost"));

    says(&scene.run("anna", "cluster drain nord-1 --dry-run"), &[stays]);
    says(&run(scene, "plan", &at(&["sued"], &[])), &[stays, "--accept empty-volumes"]);
    says(&run(scene, "apply", &at(&["sued"], &[])).expect(2), &[stays]);
    Page::open(&scene.cli).shows("/workloads/fach/move?how=relocate&to=sued-1", stays);
}

fn renamed_claim(scene: &Scene, nord: &TestCluster) {
    run(scene, "apply --wait", &at(&[], &[claim("old")])).expect(0);

    let renamed = at(&[], &[claim("new")]);
    for (command, code) in [("plan", 5), ("apply --wait", 0)] {
        let said = run(scene, command, &renamed).expect(code);
        says(&said, &["PersistentVolumeClaim old leaves", "verbund delete data fach"]);
    }
    assert_eq!(claims(nord), ["made-1", "new", "old"]);
}

fn deleted_workload(scene: &Scene, sued: &TestCluster) {
    scene.run("anna", "delete workload fach --yes").expect(0);
    scene.until("get workload fach", |said| said.code != 0);

    let elsewhere = at(&["sued"], &[claim("new")]);
    for (command, code) in [("plan", 5), ("apply", 2)] {
        let said = run(scene, command, &elsewhere).expect(code);
        says(&said, &["stays on nord-1", "requirements.sites to [nord]", "--accept empty-volumes"]);
    }
    assert!(claims(sued).is_empty());

    // Control: the cluster with the data needs no consent.
    run(scene, "apply", &at(&["nord"], &[claim("new")])).expect(0);
}
