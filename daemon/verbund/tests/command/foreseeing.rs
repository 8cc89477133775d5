//! `plan`, `describe standby` and the previews of moves say what would go wrong, before it does.

use serde_json::{Value, json};
use verbund_agent_core::ObjectKey;
use verbund_kit::Said;

use crate::two_clusters::{Scene, TestCluster, workload};

#[track_caller]
fn has(said: &Said, parts: &[&str]) {
    assert!(parts.iter().all(|part| said.all().contains(part)), "{}", said.all());
}

/// Returns a parallel workload without `amounts`, whose only container requests these resources.
fn requesting(requests: Value) -> Value {
    let mut spec = workload(&[]);
    (spec["mode"], spec["standby"]) = (json!({ "parallel": { "copies": 1 } }), Value::Null);
    spec["requirements"].as_object_mut().unwrap().remove("amounts");

    let pod = &mut spec["manifests"][0]["spec"]["template"]["spec"];
    pod["containers"][0]["resources"] = json!({ "requests": requests });
    spec
}

fn stored(scene: &Scene, name: &str) -> Value {
    scene.run("anna", &format!("get workloads {name} -o json")).expect(0).json()["spec"].take()
}

#[test]
#[ignore = "system: make test-system"]
fn plan_foresees_amounts_and_binds_all_files() {
    let scene = Scene::new();
    let (nord, sued) = (TestCluster::new("192.0.2.1", false), TestCluster::new("192.0.2.2", false));
    let _agents = [scene.agent("nord-1", &nord), scene.agent("sued-1", &sued)];

    printed_command_applies_several_workloads(&scene);
    wrong_amounts_are_named(&scene);
    corrected_request_lowers_the_amounts(&scene);
}

fn printed_command_applies_several_workloads(scene: &Scene) {
    let write = |name: &str, cpu: u32| {
        scene.document("Workload", name, &requesting(json!({ "cpu": cpu, "memory": "1Gi" })))
    };
    let (one, other) = (write("vorne", 8), write("hinten", 8));
    let printed = |more: &str| {
        let said = scene.run("anna", &format!("plan -f {one} -f {other}{more}")).expect(5);
        let mut commands = said.out.lines().filter_map(|line| line.split_once("run: verbund "));
        let command = commands.next().unwrap().1.replace('\'', "");
        assert_eq!(commands.next(), None, "{}", said.all());
        command
    };

    let command = printed("");
    write("hinten", 9);
    has(&scene.run("anna", &command).expect(1), &["has changed since"]);
    scene.run("anna", "get workloads vorne").expect(1);

    write("hinten", 8);
    assert_eq!(scene.run("anna", &command).expect(0).out.matches("created").count(), 2);
    assert_eq!(scene.run("anna", &command).expect(0).out.matches("unchanged").count(), 2);

    // A workload that appears after the plan is not deleted unseen.
    write("hinten", 10);
    let command = printed(" --prune alt-*");
    scene.apply("anna", "Workload", "alt-1", &requesting(json!({}))).expect(0);
    scene.run("anna", &command).expect(1);
    has(&scene.run("anna", &printed(" --prune alt-*")).expect(0), &["updated", "deleted"]);

    // Programs find the id in JSON, also beside other documents.
    let site = scene.document("Site", "nord", &json!({ "land": "DE-SH" }));
    let files = format!("-f {} -f {site}", write("vorne", 12));
    let plan = scene.run("anna", &format!("plan {files} -o json")).expect(5).json();
    let id = plan[0]["planOfFiles"].as_str().unwrap();
    scene.run("anna", &format!("apply {files} --plan {id}")).expect(0);
    assert_eq!(stored(scene, "vorne")["requirements"]["amounts"]["cpuMillis"], 12_000);
}

fn wrong_amounts_are_named(scene: &Scene) {
    let plan = |spec: &Value| {
        scene.run("anna", &format!("plan -f {}", scene.document("Workload", "knapp", spec)))
    };

    let mut spec = requesting(json!({ "cpu": 2 }));
    spec["requirements"]["amounts"] = json!({ "cpu": "500m", "extended": { "a.example/b": "0" } });
    has(&plan(&spec).expect(5), &["has {cpu: 500m}, but the manifests need {cpu: 2}"]);

    let said = plan(&requesting(json!({ "memory": "512MB" }))).expect(1);
    has(&said, &["Deployment web: spec.template.spec.containers[0].resources.requests.memory"]);
}

fn corrected_request_lowers_the_amounts(scene: &Scene) {
    let apply = |cpu: &str, wait: &str| {
        let file = scene.document("Workload", "fach", &requesting(json!({ "cpu": cpu })));
        scene.run("anna", &format!("apply -f {file}{wait}")).expect(0);
        stored(scene, "fach")["requirements"]["amounts"]["cpuMillis"].as_u64().unwrap()
    };
    let is_ready = |said: &Said| said.out.contains("\"phase\": \"ready\"");

    // No pod has run with the mistake.
    assert_eq!([apply("500", ""), apply("4", " --wait")], [500_000, 4_000]);

    // The old pod counts against the quota until the new one runs.
    assert_eq!([apply("1", " --wait"), apply("1", "")], [4_000, 4_000]);
    scene.until("get placements fach -o json", is_ready);
    assert_eq!(apply("500m", ""), 1_000);

    // The same mistake in a workload that runs.
    assert_eq!([apply("500", ""), apply("500m", "")], [500_000, 500]);
}

#[test]
#[ignore = "system: make test-system"]
fn gaps_of_the_other_cluster_show_before_a_move() {
    let scene = Scene::new();
    let api = "gateway.networking.k8s.io/v1";
    let kinds = || [ObjectKey::new(api, "HTTPRoute", None, "").kind];
    let [nord, sued] = ["192.0.2.1", "192.0.2.2"].map(|at| TestCluster::with_kinds(at, kinds()));

    let listener = json!({ "allowedRoutes": { "namespaces": { "from": "All" } } });
    let gateway = json!({ "apiVersion": api, "kind": "Gateway",
        "metadata": { "name": "public", "namespace": "netz" }, "spec": { "listeners": [listener] } });
    let class = |is_default: &str| {
        let annotations = json!({ "storageclass.kubernetes.io/is-default-class": is_default });
        json!({ "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass",
            "metadata": { "name": "standard", "annotations": annotations } })
    };
    nord.simulated.reshape(|shape| shape.objects = vec![gateway.clone()]);
    sued.simulated.reshape(|shape| shape.objects = vec![class("false")]);

    let route = |gateway: &str| {
        json!({ "apiVersion": api, "kind": "HTTPRoute", "metadata": { "name": "web" },
            "spec": { "parentRefs": [{ "name": gateway, "namespace": "netz" }] } })
    };
    let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim",
        "metadata": { "name": "cache", "annotations": { "verbund.de/data": "disposable" } },
        "spec": { "resources": { "requests": { "storage": "1Gi" } } } });
    let apply = |objects: &[Value], wait: &str| {
        let file = scene.document("Workload", "fach", &workload(objects));
        scene.run("anna", &format!("apply -f {file}{wait}"))
    };

    let _nord = scene.agent("nord-1", &nord);
    apply(&[route("pubilc")], "").expect(0);
    scene.until("get placements fach -o json", |said| {
        said.out.contains("Gateway netz/pubilc has not accepted it")
    });
    apply(&[route("public"), claim], " --wait").expect(0);

    let _sued = scene.agent("sued-1", &sued);
    scene.check(4, "class", "gap", "needs the Gateway netz/public, which sued-1 lacks");
    scene.check(4, "class", "gap", "none is the default in sued-1");
    let plan = format!("plan --server -f {}", scene.cli.text("Workload-fach.json"));
    has(&scene.run("anna", &plan).expect(0), &["which sued-1 lacks"]);

    sued.simulated.reshape(|shape| shape.objects = vec![gateway, class("true")]);
    scene.check(0, "standby", "ready", "");

    let ingress = json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
        "metadata": { "name": "web" }, "spec": { "ingressClassName": "other" } });
    apply(&[ingress], "").expect(0);
    has(&scene.run("anna", &plan.replace(" --server", "")), &["lacks the ingress class other"]);
    scene.check(4, "class", "gap", "sued-1 lacks the ingress class other");
    let said = scene.run("anna", "move fach --to sued-1 --dry-run");
    has(&said, &["sued-1 lacks the ingress class other"]);

    drain_warns_of_the_lost_standby(&scene);
}

fn drain_warns_of_the_lost_standby(scene: &Scene) {
    let warning = "Afterwards fach has no standby";
    let drain =
        |more: &str| scene.run("anna", &format!("cluster drain nord-1 --dry-run{more}")).expect(5);

    has(&drain(""), &[warning]);
    assert_eq!(drain(" -o json").json()["copies"][0]["losesStandby"], true);

    // With a third site, the standby has another place.
    let _daemon = scene.add_mitte();
    let _mitte = scene.agent("mitte-1", &TestCluster::new("192.0.2.3", false));
    assert!(!drain("").all().contains(warning), "{}", drain("").all());
}

#[test]
#[ignore = "system: make test-system"]
fn change_that_stops_the_only_copy_gets_a_warning() {
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", false));
    let _agent = scene.agent("nord-1", &nord);
    let mut spec = workload(&[]);
    let file = scene.document("Workload", "fach", &spec);
    scene.run("anna", &format!("apply -f {file} --wait")).expect(0);

    spec["requirements"]["stage"] = json!("test");
    scene.document("Workload", "fach", &spec);
    let plan = scene.run("anna", &format!("plan -f {file}")).expect(6);
    has(&plan, &["fach stops, and then runs nowhere"]);
    assert!(!plan.out.contains("verbund apply"), "{}", plan.out);

    let other = scene.document("Workload", "other", &workload(&[]));
    let applied = scene.run("anna", &format!("apply -f {other} -f {file}")).expect(0);
    has(&applied, &["no cluster fits. To see why, run: verbund why fach"]);
}

#[test]
#[ignore = "system: make test-system"]
fn drill_warns_while_the_last_version_is_not_ready() {
    let scene = Scene::new();
    let clusters = ["192.0.2.1", "192.0.2.2"].map(|address| TestCluster::new(address, false));
    let _agents = [scene.agent("nord-1", &clusters[0]), scene.agent("sued-1", &clusters[1])];
    let apply = |script: &str, options: &str| {
        let mut spec = workload(&[]);
        spec["manifests"][0]["spec"]["template"]["metadata"]["annotations"] =
            json!({ "verbund.de/simulate": script });
        let file = scene.document("Workload", "fach", &spec);
        scene.run("anna", &format!("apply -f {file}{options}")).expect(0);
    };
    let warns = |said: &Said| said.all().contains("The last applied version is not ready");

    apply("start=1", " --wait");
    apply("crash", "");
    scene.until("drill fach --dry-run", warns);

    apply("start=2", " --wait");
    scene.until("drill fach --dry-run", |said| said.code == 0 && !warns(said));
}
