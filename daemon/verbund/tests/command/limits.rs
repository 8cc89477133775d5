//! A workload of the size of a suite. Daemons and agents are real, and the clusters are simulated.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use verbund_agent_core::{Driver as _, Object, ObjectKey, Origin};
use verbund_kit::until_true;
use verbund_model::WorkloadName;

use crate::two_clusters::{Scene, TestCluster, workload};

fn object(kind: &str, name: &str, data: &Value) -> Value {
    json!({ "apiVersion": "v1", "kind": kind, "metadata": { "name": name }, "data": data })
}

/// Returns 900 KiB of Secrets whose values consist of this letter. One is larger than a statement.
fn secrets(letter: char) -> Vec<Value> {
    let value = letter.to_string().repeat(10 << 10);
    let large: Value = (0..30).map(|number| (format!("k{number}"), json!(value))).collect();

    let small =
        (0..60).map(|number| object("Secret", &format!("s{number}"), &json!({ "k": value })));
    small.chain([object("Secret", "large", &large)]).collect()
}

/// Returns a workload with more than 700 objects, 64 names, 32 claims and a copied ConfigMap. Most
/// objects have a value of this many bytes.
fn suite(bytes: usize) -> Value {
    let settings =
        |number| object("ConfigMap", &format!("c{number}"), &json!({ "a": "b".repeat(bytes) }));
    let claim = |name: &String| {
        json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": name },
            "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } } })
    };
    let claims: Vec<String> = (0..32).map(|number| format!("v{number}")).collect();

    let mut objects: Vec<Value> = (0..700).map(settings).chain(claims.iter().map(claim)).collect();
    objects.extend(secrets('A'));
    objects.push(object("ConfigMap", "history", &json!({})));
    objects.push(json!({ "apiVersion": "example.org/v1", "kind": "ldapUser", "metadata": { "name": "anna" } }));
    let mut spec = workload(&objects);

    let volume = |name| json!({ "name": name, "persistentVolumeClaim": { "claimName": name } });
    spec["manifests"][0]["spec"]["template"]["spec"]["volumes"] =
        claims.iter().map(volume).collect();
    spec["names"] =
        (0..64).map(|number| json!({ "host": format!("n{number}.dvc.example") })).collect();
    (spec["data"], spec["rpo"]) =
        (json!({ "volumes": claims, "configMaps": ["history"] }), json!(60));
    spec
}

pub fn fach() -> WorkloadName {
    "fach".parse().unwrap()
}

pub fn block_on<T>(future: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(future)
}

/// Returns the `data` of each object of a kind in a cluster, by name.
pub fn contents(cluster: &TestCluster, kind: &str) -> BTreeMap<String, Value> {
    let observed = block_on(cluster.simulated.observe(&[(fach(), [].into())].into())).unwrap();
    let copy = &observed[&fach()];

    let all = copy.objects.iter().map(|(key, one)| (key, &one.live)).chain(&copy.foreign);
    let all = all.filter(|(key, _)| key.kind.kind == kind);
    all.map(|(key, live)| (key.name.clone(), live["data"].clone())).collect()
}

fn has_secrets(cluster: &TestCluster, wanted: &[Value]) -> bool {
    let found = contents(cluster, "Secret");
    wanted
        .iter()
        .all(|one| found.get(one["metadata"]["name"].as_str().unwrap()) == Some(&one["data"]))
}

/// Returns the sealed secrets with Secrets from the manifests, each with its version.
fn parts(scene: &Scene) -> BTreeSet<(String, String)> {
    let all = scene.run("anna", "get secrets -o json").expect(0).json();
    let part = |one: &Value| {
        let metadata = &one["metadata"];
        (metadata["name"].as_str().unwrap().to_owned(), metadata["resourceVersion"].to_string())
    };
    let all = all["items"].as_array().unwrap().iter().map(part);
    all.filter(|(name, _)| name.starts_with("fach.manifest-secrets")).collect()
}

#[test]
#[ignore = "system: make test-system"]
fn suite_fails_over_with_its_secrets_and_its_config_map() {
    fail_over(&suite(200));
}

#[test]
#[ignore = "system: make test-system"]
fn suite_of_a_mebibyte_fails_over_in_a_bundle() {
    fail_over(&suite(1_500));
}

fn fail_over(suite: &Value) {
    let scene = Scene::new();
    let kind = ObjectKey::new("example.org/v1", "ldapUser", None, "").kind;
    let [nord, sued] =
        ["192.0.2.1", "192.0.2.2"].map(|at| TestCluster::with_kinds(at, [kind.clone()]));
    let zone =
        json!({ "organisations": ["dataport"], "network": "ndb", "servers": { "ns.example": [] } });
    scene.apply("one", "Zone", "dvc.example", &zone).expect(0);

    let (at_nord, at_sued) = (scene.agent("nord-1", &nord), scene.agent("sued-1", &sued));
    scene.apply("anna", "Workload", "fach", suite).expect(0);
    let log =
        || scene.run("anna", "get data-copies fach -o json").expect(0).json()["status"].take();
    let (active, standby, at_active, _at_standby) = match log()["source"].as_str() {
        Some("nord-1") => (&nord, &sued, at_nord, at_sued),
        _ => (&sued, &nord, at_sued, at_nord),
    };
    until_true("the suite did not start", || active.simulated.serving().get(&fach()) == Some(&1));

    let sealed = parts(&scene);
    assert!(scene.apply("anna", "Workload", "fach", suite).expect(0).out.contains("unchanged"));
    assert!(sealed.len() >= 8 && parts(&scene) == sealed, "{sealed:?}");

    let (key, done) =
        (ObjectKey::new("v1", "ConfigMap", Some("fach"), "history"), json!({ "done": "1,2" }));
    assert!(contents(active, "ConfigMap").contains_key("history"));
    let of_job = Object::seal(key, Origin::Manifest, object("ConfigMap", "history", &done));
    block_on(active.apply(&fach(), &of_job)).unwrap();
    until_true("the standby has no copy", || {
        let log = log();
        log["clusters"][log["standby"].as_str().unwrap()]["isCurrent"] == true
            && contents(standby, "ConfigMap").get("history") == Some(&done)
    });

    drop(at_active);
    until_true("the suite did not fail over", || {
        standby.simulated.serving().get(&fach()) == Some(&2)
    });

    let config_maps = contents(standby, "ConfigMap");
    assert!(config_maps.len() > 700 && config_maps["history"] == done);
    assert!(has_secrets(standby, &secrets('A')));
    assert_eq!(contents(standby, "PersistentVolumeClaim").len(), 32);
    until_true("the custom resource is missing", || contents(standby, "ldapUser").len() == 1);
}

#[test]
#[ignore = "system: make test-system"]
fn parts_of_secrets_change_together_with_the_document() {
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", false));
    let _at_nord = scene.agent("nord-1", &nord);
    let release = |secrets: &[Value]| {
        scene.apply("anna", "Workload", "fach", &workload(secrets)).expect(0);
        until_true("the cluster has other Secrets", || has_secrets(&nord, secrets));
        parts(&scene)
    };

    let single = release(&secrets('A')[..1]);
    let saved = || scene.run("anna", "get workload fach -o json").expect(0).json()["spec"].take();
    let earlier = saved();
    let first = release(&secrets('A'));
    assert!(single.len() == 1 && first.is_disjoint(&single), "{first:?}");

    // Documents from `get` neither delete the parts, nor hide a changed Secret behind them.
    let mut changed = saved();
    changed["manifests"].as_array_mut().unwrap().push(secrets('B').remove(0));
    for (spec, part) in [(earlier, "another release"), (changed, "would hide it")] {
        let said = scene.apply("anna", "Workload", "fach", &spec).expect(1);
        assert!(said.all().contains(part) && parts(&scene) == first, "{}", said.all());
    }

    // The log refuses this name only after all parts are sealed.
    let mut refused = workload(&secrets('B'));
    refused["names"] = json!([{ "host": "fach.nowhere.example" }]);
    let file = scene.document("Workload", "fach", &refused);
    let said = scene.run("anna", &format!("apply -f {file} --accept empty-volumes")).expect(1);
    assert!(said.all().contains("no zone contains"), "{}", said.all());
    assert!(parts(&scene) == first && has_secrets(&nord, &secrets('A')));

    // An interrupted command leaves a part like this one.
    let left = format!(
        "secret set manifest-secrets-0000000a --workload fach --yes --from-file k={}",
        scene.cli.text("passphrase")
    );
    scene.run("anna", &left).expect(0);
    let mut next = secrets('A');
    next[0] = secrets('B').remove(0);
    let second = release(&next);
    assert_eq!((second.len(), second.difference(&first).count()), (first.len(), 1));

    let last = release(&next[..1]);
    assert!(last.iter().map(|(name, _)| name).eq(["fach.manifest-secrets"]), "{last:?}");

    let file = scene.document("Workload", "fach", &workload(&next));
    let said =
        scene.run("anna", &format!("apply -f {file} --plain-secrets --seal=false")).expect(1);
    assert!(said.all().contains("the limit is 256"), "{}", said.all());
}
