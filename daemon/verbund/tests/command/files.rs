//! The owner's commands for a workload with `data.volumes`, `data.snapshots` and `data.secrets`.
//! Daemons and agents are real; the clusters are simulated, and a stand-in writes the log lines of
//! the copying pods.

use std::sync::Arc;

use serde_json::{Value, json};
use verbund_agent_core::files::protocol::Fate;
use verbund_agent_core::{Driver as _, Object, ObjectKey, Origin};
use verbund_kit::Said;
use verbund_model::resource::FileTrouble;

use crate::two_clusters::{Page, RunningAgent, Scene, TestCluster, workload};

/// Returns a workload that copies the claim `media`, and has these further objects.
fn with_files(objects: &[Value]) -> Value {
    let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "media" },
        "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } } });
    let mut spec = workload(&[&[claim], objects].concat());

    let pod = &mut spec["manifests"][0]["spec"]["template"]["spec"];
    pod["volumes"] = json!([{ "name": "v", "persistentVolumeClaim": { "claimName": "media" } }]);
    pod["containers"][0]["volumeMounts"] = json!([{ "name": "v", "mountPath": "/srv" }]);
    (spec["data"], spec["rpo"]) = (json!({ "volumes": ["media"] }), json!(60));
    spec
}

/// The workload `fach` at `nord-1`, with a current standby at `sued-1`.
struct Copying {
    at_nord: Option<RunningAgent>,
    _at_sued: RunningAgent,
    nord: Arc<TestCluster>,
    sued: Arc<TestCluster>,
    scene: Scene,
}

impl Copying {
    fn new() -> Self {
        Self::of(&with_files(&[]), |address| TestCluster::new(address, false))
    }

    fn of(spec: &Value, cluster: fn(&'static str) -> Arc<TestCluster>) -> Self {
        let scene = Scene::new();
        let (nord, sued) = (cluster("192.0.2.1"), cluster("192.0.2.2"));

        let at_nord = Some(scene.agent("nord-1", &nord));
        scene.apply("anna", "Workload", "fach", spec).expect(0);
        scene.check(3, "files", "dataLoss", "has no standby");

        let _at_sued = scene.agent("sued-1", &sued);
        scene.check(0, "files", "ready", "s ago (rpo 60 s)");
        Self { at_nord, _at_sued, nord, sued, scene }
    }

    /// Runs a command, which must end with this code and print all these texts.
    #[track_caller]
    fn says(&self, command: &str, code: i32, parts: &[&str]) -> Said {
        let said = self.scene.run("anna", command).expect(code);
        contains(&said, parts);
        said
    }

    #[track_caller]
    fn soon(&self, command: &str, part: &str) {
        self.scene.until(command, |said| said.all().contains(part));
    }

    fn log(&self) -> Value {
        self.says("get data-copies fach -o json", 0, &[]).json()["status"].take()
    }

    /// Waits until the standby has a current copy.
    #[track_caller]
    fn caught_up(&self) {
        self.scene.check(0, "files", "ready", "");
    }
}

#[track_caller]
fn contains(said: &Said, parts: &[&str]) {
    for part in parts {
        assert!(said.all().contains(part), "{part:?} is missing: {}", said.all());
    }
}

/// Creates a Secret, as a program in the cluster does.
fn issue(cluster: &TestCluster, name: &str) {
    let body = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name, "namespace": "fach" },
        "data": { "password": "c2VjcmV0" } });
    let secret =
        Object::seal(ObjectKey::new("v1", "Secret", Some("fach"), name), Origin::Manifest, body);

    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    runtime.block_on(cluster.apply(&"fach".parse().unwrap(), &secret)).unwrap();
}

#[test]
#[ignore = "system: make test-system"]
fn gaps_are_named_before_and_after_apply() {
    let run = Copying::new();
    let scene = &run.scene;
    assert_eq!(
        run.says("get workloads fach -o json", 0, &[]).json()["spec"]["failover"],
        "automatic"
    );
    contains(&scene.apply("anna", "Workload", "fach", &with_files(&[])).expect(0), &["unchanged"]);
    run.says("describe workload fach", 0, &["media (copied to the standby)"]);
    run.says("get data-copies", 0, &["nord-1", "sued-1", "media", "within rpo"]);

    let mut wrong = with_files(&[]);
    wrong["data"]["volumes"] = json!(["medien"]);
    contains(
        &scene.apply("anna", "Workload", "fach", &wrong).expect(1),
        &["claim medien", "They have: media"],
    );

    let mut unlisted = with_files(&[]);
    unlisted.as_object_mut().unwrap().remove("data");
    let file = scene.document("Workload", "fach", &unlisted);
    run.says(&format!("plan -f {file}"), 5, &["its files are no longer copied"]);

    let ingress = json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": { "name": "web" },
        "spec": { "ingressClassName": "traefik" } });
    let mut spec = with_files(&[ingress]);
    spec["data"]["secrets"] = json!(["db-app"]);
    let file = scene.document("Workload", "fach", &spec);
    let lacks = [
        "nord-1 lacks the ingress class traefik",
        "sued-1 lacks the ingress class traefik (it has: nginx)",
    ];
    let said = run.says(&format!("plan -f {file}"), 5, &lacks);
    assert!(!said.all().contains("has not arrived"), "{}", said.all());

    run.says(&format!("apply -f {file}"), 0, &[]);
    scene.check(4, "class", "gap", lacks[1]);
    scene.check(4, "secret", "gap", "db-app has not arrived");
    run.soon("status", "lacks the ingress class traefik");
    run.says(&format!("plan -f {file} -o json"), 0, &["db-app has not arrived"]);
    run.says("move fach --to sued-1 --yes", 6, &["current copy of the files and Secrets"]);

    issue(&run.nord, "db-app");
    scene.check(4, "secret", "ready", "db-app");
    run.says("get secrets", 0, &["copy-of-db-app", "Change it in the cluster"]);

    let page = Page::open(&scene.cli);
    page.shows("/workloads/fach", "at most the last 60 s");
    page.shows("/workloads/fach", "lacks the ingress class traefik");
    page.shows("/workloads/fach/files", "4711");
}

#[test]
#[ignore = "system: make test-system"]
fn standby_that_cannot_follow_is_released_by_its_owner() {
    let mut run = Copying::new();
    run.says("describe files fach", 0, &["4711", "250 ms", "s ago (rpo 60 s)"]);
    run.says("describe files fach --cluster ost-1", 1, &["ost-1"]);
    run.says("delete data fach --cluster sued-1 --yes", 1, &["has a copy on"]);
    run.says("delete data fach --cluster sued-1 --kept-files --yes", 0, &["has no kept files"]);

    run.sued.volume().trouble = Some(FileTrouble::OtherVolume);
    run.soon("status", "verbund delete data fach --cluster sued-1");
    run.says(
        "describe files fach --cluster sued-1",
        0,
        &["not from the active volume", "words of rsync"],
    );
    run.says(
        "delete data fach --cluster sued-1 --yes",
        0,
        &["permanently deletes", "copies the active volumes again"],
    );
    run.caught_up();

    run.sued.volume().trouble = Some(FileTrouble::Full);
    run.scene.check(3, "files", "dataLoss", "is full");
    run.at_nord = None;
    run.soon("status", "verbund failover fach --accept data-loss");
    run.says("failover fach --yes", 1, &["any file may be missing", "--accept data-loss"]);
    run.says("failover fach --yes --accept data-loss", 0, &[]);
    run.soon("status", "Any file written before");
}

#[test]
#[ignore = "system: make test-system"]
fn kept_files_return_only_with_the_flag() {
    let mut run = Copying::new();
    run.at_nord = None;
    run.soon("status", "Only nord-1 has them. Until they are back, do not let the application clean up or rescan files.");
    run.soon("status", "fach: Files written from");
    run.says("move fach --back --kept-files --yes", 6, &["nord-1 has not reported its stop"]);

    for (path, fate) in [
        ("late\u{1b}[2J.txt", Fate::Returns),
        ("new.txt", Fate::Replaces),
        ("both.txt", Fate::Stays),
    ] {
        run.nord.volume().keep(path, fate);
    }
    run.at_nord = Some(run.scene.agent("nord-1", &run.nord));
    run.soon(
        "status",
        "nord-1 has kept 3 files that sued-1 lacks. To put them back once the standby is ready, \
         run: verbund move fach --back --kept-files",
    );
    run.caught_up();

    let said = run.says(
        "describe files fach",
        0,
        &["late\u{fffd}[2J.txt", "replaces a file", "stays kept"],
    );
    assert!(!said.all().contains('\u{1b}'));
    let listed = run.says("describe files fach --cluster nord-1 -o json", 0, &[]).json();
    assert_eq!(listed["clusters"][0]["volumes"][0]["keptFiles"]["files"][1]["path"], "new.txt");

    let page = Page::open(&run.scene.cli);
    page.shows("/workloads/fach/move?how=failback", "Preview the move with the kept files");
    page.shows("/workloads/fach/move?how=failback&kept-files=yes", "both.txt");

    run.says("move fach --back --yes", 0, &["does not put kept files back"]);
    assert_eq!(run.nord.volume().kept.len(), 3);
    run.caught_up();
    run.says("move fach --to sued-1 --yes --kept-files", 0, &["no kept files"]);
    run.caught_up();

    run.says("move fach --back --kept-files", 2, &["Return: 1", "Stay kept: 1", "new.txt"]);
    run.says("move fach --back --kept-files --yes", 0, &[]);
    assert_eq!(run.nord.volume().kept.len(), 1);

    run.soon("status", "nord-1 has 1 kept file that the application does not use");
    run.says("delete data fach --cluster nord-1 --yes", 1, &["--kept-files"]);
    run.says("delete data fach --cluster nord-1 --kept-files --yes", 0, &["are deleted"]);
    assert!(run.nord.volume().kept.is_empty());
    assert_eq!(run.log()["clusters"]["nord-1"]["kept"], 0);
}

#[test]
#[ignore = "system: make test-system"]
fn warning_about_a_destroyed_cluster_can_be_ended() {
    let mut run = Copying::new();
    run.at_nord = None;
    run.soon("status", "may be missing");

    let confirm = "cluster confirm-stopped fach --cluster nord-1 --epoch 1";
    let delete = "delete data fach --cluster nord-1 --kept-files --yes";
    run.says(delete, 1, &["nothing was deleted", confirm, "remove the cluster"]);
    run.says("cluster confirm-stopped fach --cluster nord-1 --epoch 0 --yes", 4, &[confirm]);
    run.says(&format!("{confirm} --yes"), 0, &[]);
    run.says("delete cluster nord-1 --yes", 0, &[]);

    run.says(delete, 0, &[]);
    run.scene.until("status", |said| !said.all().contains("nord-1"));
}

#[test]
#[ignore = "system: make test-system"]
fn move_without_the_last_files_fails() {
    let run = Copying::new();
    let drill = |report: &str| {
        format!("drill fach --yes --failback --report {}", run.scene.cli.text(report))
    };
    run.says(&drill("good.json"), 0, &["the standby copies the last files"]);
    assert_eq!((&run.log()["source"], &run.log()["epoch"]), (&json!("nord-1"), &json!(3)));
    run.caught_up();

    run.sued.volume().fails_final_pass = true;
    let ended = ["did not get the last files", "fach is active on nord-1 again"];

    run.says("move fach --to sued-1 --yes", 1, &ended);
    run.caught_up();
    run.says(&drill("ended.json"), 1, &ended);
    run.caught_up();

    run.says("cluster drain nord-1 --yes", 6, &ended[..1]);
    assert_eq!(run.log()["source"], "nord-1");
}

#[test]
#[ignore = "system: make test-system"]
fn drill_with_an_interrupted_failback_does_not_succeed() {
    let run = Copying::new();
    let (cli, report) = (&run.scene.cli, run.scene.cli.path("drill.json"));
    let drill =
        ["--context", "anna", "drill", "fach", "-y", "--failback", "--report", "drill.json"];
    let mut drill = cli.spawn(&drill, &cli.path("drill.log")).unwrap();
    verbund_kit::until_true("the drill wrote no report", || report.exists());

    // The way back cannot finish without this volume.
    let _blocked = run.nord.volume();
    let mut ended = None;
    verbund_kit::until_true("the drill did not end", || {
        let _gone = drill.signal(rustix::process::Signal::INT);
        ended = drill.wait(std::time::Duration::from_millis(200)).ok();
        ended.is_some()
    });
    assert_eq!(ended.unwrap().code(), Some(7), "{}", drill.log_tail());
}

#[test]
#[ignore = "system: make test-system"]
fn move_to_a_third_cluster_first_makes_it_the_standby() {
    let run = Copying::new();
    let (_daemon, mitte) = (run.scene.add_mitte(), TestCluster::new("192.0.2.3", false));
    let _at_mitte = run.scene.agent("mitte-1", &mitte);

    run.says("move fach --to mitte-1", 2, &["nothing protects fach"]);
    assert_eq!(run.log()["standby"], "sued-1");

    mitte.volume().trouble = Some(FileTrouble::OtherVolume);
    run.says(
        "move fach --to mitte-1 --yes",
        1,
        &["has not moved", "delete data fach --cluster mitte-1"],
    );
    run.says("delete data fach --cluster mitte-1 --yes", 0, &[]);
    mitte.volume().keep("late.txt", Fate::Returns);
    run.soon("status", "mitte-1 has kept 1 file");

    let page = Page::open(&run.scene.cli);
    page.shows("/workloads/fach/move?how=relocate&to=sued-1", "Make sued-1 the standby");
    page.send("POST /workloads/fach/move", "how=relocate&to=sued-1&standby=sued-1");
    assert_eq!(run.log()["standby"], "mitte-1", "the risk was not accepted");
    page.send("POST /workloads/fach/move", "how=relocate&to=sued-1&standby=sued-1&no-standby=yes");
    assert_eq!(run.log()["standby"], "sued-1");

    run.says(
        "delete data fach --cluster mitte-1 --yes",
        1,
        &["nothing was deleted", "--kept-files"],
    );
    run.says("delete data fach --cluster mitte-1 --kept-files --yes", 0, &["1 kept file"]);
    assert_eq!(run.log()["clusters"]["mitte-1"], Value::Null);
    mitte.volume().kept.clear();

    run.says("move fach --to mitte-1 --yes --no-wait", 0, &["run: verbund move fach --to mitte-1"]);
    assert_eq!(
        (&run.log()["source"], &run.log()["standby"]),
        (&json!("nord-1"), &json!("mitte-1"))
    );

    run.says("move fach --to sued-1 --yes", 0, &["making sued-1 the standby"]);
    assert_eq!(run.log()["source"], "sued-1");
}

#[test]
#[ignore = "system: make test-system"]
fn copied_database_does_not_fail_over_automatically() {
    let scene = Scene::new();
    let stored = || scene.run("anna", "get workload fach -o json").expect(0).json();
    let mut spec = with_files(&[]);

    // Control: plain files keep the automatic failover.
    scene.apply("anna", "Workload", "fach", &spec).expect(0);
    assert_eq!(stored()["spec"]["failover"], "automatic");
    assert!(!scene.run("anna", "status").out.contains("running database"));

    let container = &mut spec["manifests"][0]["spec"]["template"]["spec"]["containers"][0];
    container["volumeMounts"][0]["mountPath"] = json!("/var/lib/mysql");
    let said = scene.apply("anna", "Workload", "fach", &spec).expect(0);
    contains(&said, &["a running database seems to use media"]);
    assert_eq!(stored()["spec"]["failover"], "ask");
    scene.until("status", |said| said.out.contains("seems to hold a running database"));
}

/// Returns the workload with its claim in `data.snapshots`.
fn copying_snapshots() -> Copying {
    let mut spec = with_files(&[]);
    spec["data"] = json!({ "snapshots": [{ "claim": "media", "check": ["true"] }] });
    spec["rpo"] = json!("1m");
    Copying::of(&spec, TestCluster::with_snapshots)
}

#[test]
#[ignore = "system: make test-system"]
fn drill_moves_only_after_the_proof_has_passed() {
    let run = copying_snapshots();
    let drill =
        |report: &str| format!("drill fach --yes -o json --report {}", run.scene.cli.text(report));

    run.sued.volume().fails_proof = true;
    let report = run.says(&drill("failed.json"), 3, &["fach has not moved"]).json();
    assert!(report["proofs"][0]["outcome"]["failed"].is_object(), "{report}");

    let page = Page::open(&run.scene.cli);
    page.post("/workloads/fach/move", "how=drill");
    page.shows("/workloads/fach/drill", "fach has not moved");
    assert_eq!(run.log()["source"], "nord-1");

    run.sued.volume().fails_proof = false;
    let report = run.says(&drill("passed.json"), 0, &["Expect an outage of about 250 ms"]).json();
    assert_eq!(report["proofs"], json!([{ "claim": "media", "outcome": "checked" }]));
    assert_eq!(run.log()["source"], "sued-1");
}

#[test]
#[ignore = "system: make test-system"]
fn status_names_the_snapshot_after_a_failover() {
    let mut run = copying_snapshots();
    run.says("describe workload fach", 0, &["media (checked) (copied to the standby)"]);
    run.says("describe standby fach", 0, &["media: snapshot of"]);
    run.says("describe files fach", 0, &["snapshots (checked)", "snapshot of"]);

    run.at_nord = None;
    run.soon("status", "(checked). Later writes are only at nord-1, and cannot be merged.");

    run.nord.volume().keep("ibdata1", Fate::Stays);
    run.at_nord = Some(run.scene.agent("nord-1", &run.nord));
    run.soon("status", "nord-1 keeps the old content of media");
    assert!(!run.scene.run("anna", "status").all().contains("--back --kept-files"));
}
