//! What coordinators and owners read when the site with a workload's data is suspended or excluded.

use std::sync::Arc;

use crate::checklist::{exclude, has, open, paste};
use crate::databases::with_database;
use crate::two_clusters::{Page, RunningAgent, Scene, TestCluster};

const FOLLOWED: &str = "the standby followed it until";

/// Starts `fach` at sued, with a current standby at nord. Returns the cluster of sued.
fn deploy(scene: &Scene) -> (Arc<TestCluster>, [RunningAgent; 2]) {
    let sued = TestCluster::new("192.0.2.2", true);
    let at_sued = scene.agent("sued-1", &sued);
    scene.apply("anna", "Workload", "fach", &with_database(&[])).expect(0);
    scene.until("get replications", |said| said.out.contains("sued-1"));

    let at_nord = scene.agent("nord-1", &TestCluster::new("192.0.2.1", true));
    scene.check(3, "copy", "ready", "");
    sued.set_replicating(true);
    scene.check(0, "data", "ready", "every acknowledged row");
    (sued, [at_sued, at_nord])
}

fn primary(scene: &Scene) -> String {
    let found = scene.run("anna", "get replications fach -o json").expect(0).json();
    found["status"]["primary"].as_str().unwrap().to_owned()
}

fn item(scene: &Scene, id: &str) -> Option<serde_json::Value> {
    open(scene, 1).into_iter().find(|item| item["id"] == id)
}

#[test]
#[ignore = "system: make test-system"]
fn suspension_alerts_the_owner_until_it_ends() {
    let scene = Scene::new();
    let _running = deploy(&scene);

    has(&scene.run("one", "suspend site sued --yes").expect(0), &["until its owner decides"]);
    scene.until("status", |said| said.out.contains(FOLLOWED));
    scene.check(3, "data", "dataLoss", "excluded or suspended");
    has(&scene.run("anna", "move fach --to nord-1 --yes").expect(6), &["nothing is copied"]);

    let preview = scene.run("anna", "failover fach --dry-run");
    assert!(!preview.all().contains("standby is on nord-1"), "{}", preview.all());

    scene.run("one", "resume site sued").expect(0);
    scene.check(0, "data", "ready", "every acknowledged row");
    assert!(!scene.run("anna", "status").out.contains(FOLLOWED));
    assert_eq!(primary(&scene), "sued-1");
}

#[test]
#[ignore = "system: make test-system"]
fn owner_decides_about_data_from_an_excluded_site() {
    let scene = Scene::new();
    let _running = deploy(&scene);

    has(
        &exclude(&scene, "site sued").0,
        &["DOWN UNTIL THE OWNER DECIDES", "CLOSED TO OTHER SITES"],
    );
    scene.until("status", |said| said.out.contains(FOLLOWED));
    scene.until("describe exclusion 1", |said| said.out.contains("is sound enough to start it"));
    scene.check(3, "data", "dataLoss", "may be forged");
    let page = Page::open(&scene.cli);
    page.shows("/workloads/fach", "may be forged");
    page.shows("/workloads/fach/move?how=failover", FOLLOWED);

    has(&scene.run("anna", "failover fach --yes").expect(1), &[FOLLOWED, "--accept data-loss"]);
    assert_eq!(primary(&scene), "sued-1");
    scene.run("anna", "failover fach --yes --accept data-loss").expect(0);
    assert_eq!(primary(&scene), "nord-1");

    assert_eq!(open(&scene, 1)[0]["id"], "task/directive-1-evidence");
    for duty in ["evidence", "soundness"] {
        assert_eq!(item(&scene, "task/directive-1-data"), None, "before {duty}");
        while let Some(found) = item(&scene, &format!("task/directive-1-{duty}")) {
            paste(&scene, "one", found["commands"][0].as_str().unwrap()).expect(0);
        }
    }
    assert!(item(&scene, "task/directive-1-data").is_some());
}
