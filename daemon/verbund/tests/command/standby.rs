//! `describe standby` and `status` name each gap of a standby, and stop doing so when its cause is
//! gone.

use serde_json::{Value, json};

use crate::names::bind::Named;
use crate::sites::port;
use crate::two_clusters::{Scene, TestCluster, workload};

fn apply(scene: &Scene, spec: &Value) {
    scene.apply("anna", "Workload", "fach", spec).expect(0);
}

#[test]
#[ignore = "long: make e2e WHAT=long"]
fn each_gap_is_named_until_its_cause_is_gone() {
    let scene = Scene::new();
    let (nord, sued) = (TestCluster::new("192.0.2.1", false), TestCluster::new("192.0.2.2", false));
    let _nord = scene.agent("nord-1", &nord);
    let mut alone = workload(&[]);
    // Templates write these fields without a value.
    (alone["standby"], alone["data"], alone["names"]) = (Value::Null, Value::Null, json!([]));
    apply(&scene, &alone);
    scene.check(4, "standby", "gap", "no standby is demanded");
    assert_eq!(scene.warning(), None, "the owner has chosen this");
    apply(&scene, &workload(&[]));
    scene.check(4, "standby", "gap", "verbund why fach");
    assert!(scene.warning().unwrap().contains("no cluster fits"));
    let agent = scene.agent("sued-1", &sued);
    scene.check(0, "standby", "ready", "");
    assert_eq!(scene.warning(), None);
    let shown = scene.run("anna", "describe standby fach").expect(0).out;
    assert!(
        shown.starts_with("fach is active on nord-1 (epoch 1). Standby: sued-1, ready."),
        "{shown}"
    );

    scene.run("bert", "cluster cordon sued-1").expect(0);
    scene.check(4, "standby", "gap", "could not start on sued-1");
    scene.run("bert", "cluster uncordon sued-1 --yes").expect(0);
    volumes(&scene);
    rejections(&scene, &sued);
    certificate(&scene);
    names(&scene);
    name_servers(&scene);

    drop(agent);
    scene.check(4, "copy", "unknown", "does not answer");
    let _sued = scene.agent("sued-1", &sued);
    scene.check(0, "drill", "note", "verbund drill fach");
    scene
        .run("anna", &format!("drill fach --yes --report {}", scene.cli.text("drill.json")))
        .expect(0);
    scene.check(0, "drill", "note", "sued-1 became active after");
}

#[test]
#[ignore = "system: make test-system"]
fn missing_image_is_a_gap_until_it_is_copied() {
    let scene = Scene::new();
    let (nord, sued) = (TestCluster::new("192.0.2.1", false), TestCluster::new("192.0.2.2", false));
    let _nord = scene.agent("nord-1", &nord);
    apply(&scene, &workload(&[]));
    sued.copy_images(Err("manifest unknown"));
    let _sued = scene.agent("sued-1", &sued);
    scene.check(4, "copy", "gap", "cannot copy image registry.example/web");
    sued.copy_images(Ok(()));
    scene.check(0, "copy", "ready", "");
}

fn volumes(scene: &Scene) {
    let claim = |annotations: Value| {
        json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "files", "annotations": annotations },
            "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } } })
    };
    apply(scene, &workload(&[claim(json!({}))]));
    scene.check(3, "data", "dataLoss", "PersistentVolumeClaim files");
    apply(scene, &workload(&[claim(json!({ "verbund.de/data": "replicated" }))]));
    scene.check(0, "data", "unchecked", "");
    apply(scene, &workload(&[claim(json!({ "verbund.de/data": "disposable" }))]));
    scene.check(0, "data", "ready", "");
}

/// A standby has no Deployment, so only the dry run finds that one is rejected. Its agent finds
/// that for a Secret.
fn rejections(scene: &Scene, standby: &TestCluster) {
    standby.reject(Some("Deployment"));
    scene.check(4, "manifests", "gap", "denied by policy");
    standby.reject(Some("Secret"));
    let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "db" }, "stringData": { "password": "x" } });
    apply(scene, &workload(&[secret]));
    scene.check(4, "copy", "gap", "denied by policy");
    standby.reject(None);
    scene.check(0, "copy", "ready", "");
    // bert may not apply the workload, so he may not try it either.
    let said = scene.run("bert", "describe standby fach").expect(4);
    assert!(
        said.out.lines().any(|line| line.contains("manifests") && line.contains("unknown")),
        "{}",
        said.all()
    );
}

fn certificate(scene: &Scene) {
    let ingress = json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": { "name": "web" },
        "spec": { "tls": [{ "secretName": "web-tls" }] } });
    apply(scene, &workload(std::slice::from_ref(&ingress)));
    scene.check(4, "certificate", "gap", "web-tls");
    let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "web-tls" },
        "stringData": { "tls.crt": "c", "tls.key": "k" } });
    apply(scene, &workload(&[ingress, secret]));
    scene.check(0, "certificate", "unchecked", "its end cannot be read");
}

fn names(scene: &Scene) {
    let zone = |organisation: &str| {
        let spec = json!({ "organisations": [organisation], "network": "ndb", "servers": { "ns.example": [] } });
        scene.apply("one", "Zone", "dvc.example", &spec).expect(0)
    };

    zone("dataport");
    assert!(zone("dataport").out.contains("unchanged"));
    let listed = scene.run("anna", "get zones").expect(0).out;
    assert!(
        ["dvc.example", "dataport", "ndb", "ns.example"].iter().all(|part| listed.contains(part)),
        "{listed}"
    );

    let mut spec = workload(&[]);
    spec["names"] = json!([{ "host": "fach.dvc.example" }]);
    apply(scene, &spec);
    scene.run("bert", "update cluster sued-1 --address internet=192.0.2.2").expect(0);
    scene.check(4, "name", "gap", "no address in the network ndb");
    assert!(scene.warning().unwrap().contains("fach.dvc.example"));

    let addresses = || {
        scene
            .apply(
                "bert",
                "ClusterAddresses",
                "sued-1",
                &json!({ "addresses": { "ndb": ["10.0.0.2"] } }),
            )
            .expect(0)
    };
    addresses();
    scene.check(0, "name", "ready", "10.0.0.2");
    scene.check(0, "name", "unchecked", "no active copy has an address");
    assert!(scene.run("anna", "get cluster-addresses").out.contains("ndb=10.0.0.2"));
    assert_eq!(scene.warning(), None);

    scene.run("bert", "delete cluster-addresses sued-1 --yes").expect(0);
    scene.check(4, "name", "gap", "");
    addresses();

    zone("akdb");
    scene.check(4, "name", "gap", "does not list dataport");
    scene.run("one", "delete zone dvc.example --yes").expect(0);
    scene.check(4, "name", "gap", "not in a zone");
    zone("dataport");

    scene
        .until("audit list", |said| said.out.contains("set the DNS zone dvc.example for dataport"));
}

/// No site has the key of this zone, so nothing writes its records.
fn name_servers(scene: &Scene) {
    let named = Named::at(port(), "");
    let updates = json!({ "server": named.address(), "keyName": "verbund" });
    let zone = json!({ "organisations": ["dataport"], "network": "ndb", "updates": updates });
    scene.apply("one", "Zone", "amt.example", &zone).expect(0);

    let mut spec = workload(&[]);
    spec["names"] = json!([{ "host": "fach.amt.example" }]);
    apply(scene, &spec);
    scene.run("anna", "update cluster nord-1 --address ndb=10.0.0.1").expect(0);

    scene.check(
        4,
        "name",
        "gap",
        "answers without an address instead of 10.0.0.1. Check that a site has the zone's key",
    );
    assert_eq!(scene.warning(), None, "status asks no name server");

    named.edit("update add fach.amt.example 2 A 10.0.0.1");
    scene.check(4, "name", "gap", "no site has written it");

    drop(named);
    scene.check(4, "name", "unknown", "no name server answers this machine");
    apply(scene, &workload(&[]));
}
