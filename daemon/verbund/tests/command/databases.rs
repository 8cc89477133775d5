//! Applies a workload with a database, and fails it over to a standby that lacks rows.

use std::sync::Arc;

use serde_json::{Value, json};
use verbund_kit::until_true;

use crate::checklist::{exclude, has};
use crate::two_clusters::{Page, RunningAgent, Scene, TestCluster, workload};

const IS_OPEN: &str = "database of fach on nord-1 is open";

/// Returns a workload with the database `db`, and these objects.
pub fn with_database(objects: &[Value]) -> Value {
    let cluster = json!({ "apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster", "metadata": { "name": "db" },
        "spec": { "instances": 1, "storage": { "size": "1Gi" } } });
    let mut spec = workload(&[&[cluster], objects].concat());
    spec["data"] = json!({ "postgres": "db" });
    spec
}

fn get(scene: &Scene, what: &str) -> Value {
    scene.run("anna", &format!("get {what} -o json")).expect(0).json()
}

/// Returns a Secret with a CA that openssl has created.
fn own_authority(scene: &Scene) -> Value {
    let openssl = |arguments: &str| {
        let mut command = std::process::Command::new("openssl");
        let output = command.args(arguments.split(' ')).current_dir(scene.cli.path("")).output();
        assert!(
            output.expect("this test needs openssl: apt install openssl").status.success(),
            "{arguments}"
        );
    };
    openssl("ecparam -name prime256v1 -genkey -noout -out ca.key");
    openssl("req -x509 -key ca.key -subj /CN=own -out ca.crt");
    let read = |name: &str| std::fs::read_to_string(scene.cli.path(name)).unwrap();
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "db-sites-ca" },
        "stringData": { "ca.crt": read("ca.crt"), "ca.key": read("ca.key") } })
}

#[test]
#[ignore = "system: make test-system"]
fn apply_creates_the_ca_once_and_names_the_missing_operator() {
    let scene = Scene::new();
    let _nord = scene.agent("nord-1", &TestCluster::new("192.0.2.1", false));
    let _sued = scene.agent("sued-1", &TestCluster::new("192.0.2.2", true));
    let mut wrong = with_database(&[]);
    wrong["manifests"][1]["spec"]["minSyncReplicas"] = 1.into();
    let said = scene.apply("anna", "Workload", "fach", &wrong).expect(1);
    assert!(said.err.contains("minSyncReplicas"), "{}", said.all());
    assert_eq!(
        get(&scene, "workloads")["items"],
        json!([]),
        "a refused workload is not created in part"
    );

    let file = scene.document("Workload", "fach", &with_database(&[]));
    let plan = scene.run("anna", &format!("plan -f {file} -o json")).expect(5).json();
    assert_eq!(plan[0]["volumesThatStay"], json!([]));
    let said = scene
        .run("anna", &format!("apply -f {file} --plan {}", plan[0]["plan"].as_str().unwrap()))
        .expect(0);
    let missing = "CloudNativePG operator, 1.28 or newer, which is missing on nord-1";
    assert!(said.err.contains(missing) && said.out.contains("created"), "{}", said.all());
    assert!(scene.run("anna", "why fach").out.contains(missing));
    let spec = &get(&scene, "workloads fach")["spec"];
    assert_eq!(
        (&spec["secrets"], &spec["failover"]),
        (&json!(["db-sites-ca"]), &json!("automatic"))
    );
    let sign_of_version =
        json!({ "group": "postgresql.cnpg.io", "version": "v1", "kind": "FailoverQuorum" });
    assert_eq!(spec["requirements"]["kinds"], json!([sign_of_version]));
    let created = get(&scene, "secrets fach.db-sites-ca");
    assert_eq!(
        (&created["spec"]["keys"], &created["spec"]["delegated"]),
        (&json!(["ca.crt", "ca.key"]), &json!(true))
    );
    assert!(
        created["spec"]["recipients"]["nord"].is_object(),
        "nord may install the operator later"
    );

    for flags in ["", " --renew-secrets"] {
        assert!(
            scene
                .run("anna", &format!("apply -f {file}{flags}"))
                .expect(0)
                .out
                .contains("unchanged")
        );
    }
    assert_eq!(get(&scene, "secrets fach.db-sites-ca"), created);
    scene.run("anna", &format!("plan -f {file}")).expect(0);

    scene.run("anna", "secret set other --workload fach --new-ca --yes").expect(2);
    scene.run("anna", "secret set db-sites-ca --workload fach --new-ca --yes").expect(0);
    scene.run("anna", &format!("apply -f {file}")).expect(0);
    let renewed = get(&scene, "secrets fach.db-sites-ca");
    assert_eq!(renewed["status"]["valuesSince"], 2);
    assert!(["keys", "delegated"].iter().all(|at| renewed["spec"][at] == created["spec"][at]));

    let own = with_database(&[own_authority(&scene)]);
    for spec in [&own, &own, &with_database(&[])] {
        scene.apply("anna", "Workload", "fach", spec).expect(0);
        let sealed = &get(&scene, "secrets fach.db-sites-ca")["spec"];
        assert_eq!((&sealed["revision"], &sealed["delegated"]), (&json!(3), &json!(false)));
        assert!(!get(&scene, "workloads fach").to_string().contains("ca.key"));
    }
}

#[test]
#[ignore = "system: make test-system"]
fn new_database_can_fail_over_within_its_rpo() {
    let scene = Scene::new();
    let _nord = scene.agent("nord-1", &TestCluster::new("192.0.2.1", true));
    let mut spec = with_database(&[]);
    (spec["failover"], spec["rpo"]) = (json!("within-rpo"), json!(30));

    scene.apply("anna", "Workload", "fach", &spec).expect(0);

    assert_eq!(get(&scene, "workloads fach")["spec"]["failover"], "within-rpo");
}

#[test]
#[ignore = "system: make test-system"]
fn failover_without_all_rows_needs_acceptance_and_keeps_the_old_database() {
    let scene = Scene::new();
    let (nord, sued) = (TestCluster::new("192.0.2.1", true), TestCluster::new("192.0.2.2", true));
    let at_nord = scene.agent("nord-1", &nord);
    scene.apply("anna", "Workload", "fach", &with_database(&[])).expect(0);
    scene.until("get replications", |said| said.out.contains("nord-1"));
    scene.check(3, "data", "dataLoss", "there is no standby");
    let _at_sued = scene.agent("sued-1", &sued);
    scene.check(3, "copy", "ready", "");
    nord.set_replicating(true);
    scene.check(0, "data", "ready", "every acknowledged row");
    assert_eq!(scene.warning(), None);
    let rules = format!("node firewall-rules --config {}", scene.cli.text("nord/verbund.yaml"));
    scene.until(&rules, |said| {
        said.out.contains("nord (nord-1, 192.0.2.1)")
            && said.out.contains("sued (sued-1, 192.0.2.2)")
    });
    let said = scene.run("anna", "delete data fach --cluster sued-1 --yes").expect(1);
    assert!(
        said.err.contains("has a copy on"),
        "a standby that follows keeps its database: {}",
        said.all()
    );

    let page = Page::open(&scene.cli);
    page.shows("/workloads/fach", "has every acknowledged row");

    nord.set_replicating(false);
    let since = "may lack all rows written since";
    scene.check(3, "data", "dataLoss", since);
    assert!(scene.warning().unwrap().contains(since));
    page.shows("/workloads/fach", since);
    drop(at_nord);
    let said =
        scene.until("status", |said| said.out.contains("verbund failover fach --accept data-loss"));
    assert!(said.out.contains("may lack the rows written since"), "{}", said.all());
    let said = scene.run("anna", "failover fach --yes").expect(1);
    assert!(said.err.contains(since) && said.err.contains("--accept data-loss"), "{}", said.all());
    page.shows("/workloads/fach/move?how=failover", "Accept the loss of the rows");
    let answer = page.send("POST /workloads/fach/move", "how=failover");
    let shown_at = answer.lines().find_map(|line| line.strip_prefix("location: "));
    page.shows(shown_at.unwrap_or_else(|| panic!("{answer}")), "may lose acknowledged rows");
    assert_eq!(get(&scene, "replications fach")["status"]["primary"], "nord-1");
    scene.run("anna", "failover fach --yes --accept data-loss").expect(0);

    let _at_nord = scene.agent("nord-1", &nord);
    scene.check(3, "data", "dataLoss", "verbund delete data fach --cluster nord-1");
    scene.check(3, "copy", "gap", "kept");
    let said = scene.run("anna", "delete data fach --cluster nord-1 --yes").expect(0);
    assert!(said.err.contains("may contain acknowledged rows"), "{}", said.all());
    scene.check(3, "copy", "ready", "");
    sued.set_replicating(true);
    scene.check(0, "data", "ready", "");
}

#[test]
#[ignore = "system: make test-system"]
fn closed_database_moves_only_after_it_has_opened() {
    let scene = Scene::new();
    let (nord, sued) = (TestCluster::new("192.0.2.1", true), TestCluster::new("192.0.2.2", true));
    let _at_nord = scene.agent("nord-1", &nord);
    scene.apply("anna", "Workload", "fach", &with_database(&[])).expect(0);
    scene.until("get replications", |said| said.out.contains("nord-1"));
    let _at_sued = scene.agent("sued-1", &sued);
    scene.check(3, "copy", "ready", "");
    nord.set_replicating(true);
    scene.check(0, "data", "ready", "");

    nord.set_database_closed(true);
    let closed = "while its database is closed to other sites";
    scene.until("cluster drain nord-1 --dry-run", |said| said.all().contains(closed));
    let mut moving = with_database(&[]);
    moving["requirements"]["sites"] = json!(["sued"]);
    for said in [
        scene.run("anna", "move fach --to sued-1 --yes --no-wait"),
        scene.apply("anna", "Workload", "fach", &moving),
    ] {
        assert!(said.code != 0 && said.err.contains(closed), "{}", said.all());
    }
    assert_eq!(get(&scene, "placements fach")["status"]["target"], Value::Null);

    nord.set_database_closed(false);
    scene.until("audit list", |said| said.out.contains(IS_OPEN));
    scene.run("anna", "move fach --to sued-1 --yes --no-wait").expect(0);
}

/// Starts a database at nord, whose CA no other site knows.
fn only_at_nord(scene: &Scene, user: &str, owner: &str, nord: &Arc<TestCluster>) -> RunningAgent {
    let agent = scene.agent("nord-1", nord);
    let mut spec = with_database(&[]);
    (spec["organisation"], spec["requirements"]["sites"]) = (json!(owner), json!(["nord"]));
    scene.apply(user, "Workload", "fach", &spec).expect(0);

    scene
        .cli
        .until(&["--context", user, "get", "replications"], |said| said.out.contains("nord-1"));
    let secret = scene.run(user, "get secrets fach.db-sites-ca -o json").expect(0);
    assert!(!secret.out.contains("\"sued\""), "{}", secret.out);
    agent
}

#[test]
#[ignore = "system: make test-system"]
fn database_of_an_excluded_owner_is_closed() {
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", true));
    scene.run("one", "update org akdb --add-role softwarebetreiber").expect(0);
    scene.run("bert", "create role bert softwarebetreiber --org akdb").expect(0);
    let _agent = only_at_nord(&scene, "bert", "akdb", &nord);

    let (preview, _) = exclude(&scene, "org akdb");
    has(&preview, &["until another organisation takes them over"]);

    // The Service is still open, and the agent has sampled it between these attempts.
    until_true("the agent does not close the port", || nord.closings() >= 6);
    let log = scene.run("one", "audit list").expect(0).out;
    assert!(!log.contains(IS_OPEN), "{log}");
}

#[test]
#[ignore = "system: make test-system"]
fn database_stays_open_if_the_excluded_site_knows_only_another_secret() {
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", true));
    let _agent = only_at_nord(&scene, "anna", "dataport", &nord);
    std::fs::write(scene.cli.path("mail.env"), "password=first\n").unwrap();
    let set = "secret set mail --workload fach --from-env-file mail.env --to nord --to sued --yes";
    scene.run("anna", set).expect(0);

    exclude(&scene, "site sued");
    scene.until("audit list", |said| said.out.contains(IS_OPEN));
    assert_eq!(nord.closings(), 0);
}
