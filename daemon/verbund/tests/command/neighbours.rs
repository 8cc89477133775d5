//! Host names and the keys of namespaces, with real daemons and a simulated cluster.

use serde_json::{Value, json};
use verbund_agent_core::{Driver as _, NamespaceState, ObservedCopy};
use verbund_model::WorkloadName;

use crate::limits::block_on;
use crate::two_clusters::{Scene, TestCluster, workload};

fn alone(objects: &[Value]) -> Value {
    let mut spec = workload(objects);
    (spec["standby"], spec["mode"]) = (Value::Null, json!({ "parallel": { "copies": 1 } }));
    spec["requirements"]["sites"] = json!(["nord"]);
    spec
}

fn ingress(name: &str, host: &str) -> Value {
    json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": { "name": name },
        "spec": { "ingressClassName": "nginx", "rules": [{ "host": host }] } })
}

pub fn observe(cluster: &TestCluster) -> ObservedCopy {
    let name: WorkloadName = "fach".parse().unwrap();
    let all = block_on(cluster.simulated.observe(&[(name.clone(), [].into())].into())).unwrap();
    ObservedCopy::clone(&all[&name])
}

/// Returns the host of the Ingress with this name in the cluster.
fn host(cluster: &TestCluster, name: &str) -> Value {
    let found = observe(cluster).objects.into_iter().find(|(key, _)| key.name == name);
    found.map_or(Value::Null, |(_, one)| one.live["spec"]["rules"][0]["host"].clone())
}

#[test]
#[ignore = "system: make test-system"]
fn neighbour_gets_no_host_in_plain_or_sealed_manifests() {
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", false));
    let _agent = scene.agent("nord-1", &nord);
    let apply = |objects: &[Value]| {
        let mut spec = alone(objects);
        spec["sealedManifests"] = json!(["net"]);
        scene.apply("anna", "Workload", "fach", &spec)
    };
    let file = scene.cli.text("net.json");
    let seal = |host: &str| {
        std::fs::write(&file, ingress("hidden", host).to_string()).unwrap();
        scene.run("anna", &format!("secret set net --workload fach --to nord --from-file {file}"))
    };

    let mut foreign = alone(&[ingress("plain", "login.example")]);
    foreign["organisation"] = "akdb".into();
    scene.run("one", "update org akdb --add-role softwarebetreiber").expect(0);
    scene.run("bert", "create role bert softwarebetreiber --org akdb").expect(0);
    scene.apply("bert", "Workload", "geheim", &foreign).expect(0);

    let refused = apply(&[ingress("plain", "login.example")]).expect(1).all();
    assert!(refused.contains("login.example belongs to another organisation"), "{refused}");
    assert!(!refused.contains("geheim") && !refused.contains("akdb"), "{refused}");

    apply(&[ingress("plain", "a.example")]);
    let refused = seal("login.example").expect(1).all();
    assert!(refused.contains("login.example, which fach does not claim"), "{refused}");
    seal("a.example").expect(0);
    let serves = || nord.simulated.serving().contains_key(&"fach".parse::<WorkloadName>().unwrap());
    scene.until("get workloads", |_| host(&nord, "hidden") == "a.example" && serves());

    // The sealed Ingress loses its claim, which only the site can notice.
    apply(&[ingress("plain", "b.example")]).expect(0);
    scene.until("describe workload fach", |said| said.out.contains("does not claim"));
    assert_eq!(host(&nord, "plain"), "a.example");
    assert!(serves());
}

#[test]
#[ignore = "system: make test-system"]
fn namespace_has_only_the_keys_that_its_cluster_allows() {
    const ROUTER: &str = "policy-group.network.openshift.io/ingress";
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", false));
    let _agent = scene.agent("nord-1", &nord);
    let allow = |key: &str| {
        let options = format!("--cluster-kind v1/Namespace --label {key}=allowed-on-namespaces");
        scene.run("anna", &format!("cluster add nord-1 {options}")).expect(0);
    };
    let metadata = || match observe(&nord).namespace {
        NamespaceState::Ours(namespace) => namespace.live["metadata"].clone(),
        _ => Value::Null,
    };

    allow("team");
    let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "fach",
        "labels": { "team": "kfz", ROUTER: "" }, "annotations": { "node-selector": "infra" } } });
    let file = scene.document("Workload", "fach", &alone(&[namespace]));
    for command in ["plan", "apply --wait=20s"] {
        let said = scene.run("anna", &format!("{command} -f {file}")).all();
        let warning = format!(
            "on nord-1 does not get node-selector, {ROUTER}. The Plattformbetreiber of nord"
        );
        assert!(said.contains(&warning), "{said}");
    }
    let first = metadata();
    assert_eq!(first["labels"]["team"], "kfz");
    assert!(first["labels"][ROUTER].is_null() && first["annotations"]["node-selector"].is_null());

    allow("node-selector");
    scene.until("get workloads", |_| metadata()["annotations"]["node-selector"] == "infra");
    assert!(metadata()["labels"]["team"].is_null());
}
