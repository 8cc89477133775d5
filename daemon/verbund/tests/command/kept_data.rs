//! Kept data is deleted only on its owner's order, and is gone when that command succeeds.

use serde_json::json;
use verbund_kit::{Signal, WAIT_TIMEOUT};

use crate::starting_empty::{at, claim, claims, run};
use crate::two_clusters::{Scene, TestCluster};

#[test]
#[ignore = "system: make test-system"]
fn claims_are_gone_only_after_the_order() {
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", false));
    let _at_sued = scene.agent("sued-1", &TestCluster::new("192.0.2.2", false));
    let agent = scene.agent("nord-1", &nord);
    let renamed = |name: &str| at(&["nord"], &[claim(name)]);
    run(&scene, "apply --wait", &renamed("old")).expect(0);
    run(&scene, "apply --wait", &renamed("new")).expect(0);

    scene.run("anna", "delete workload fach --org other --accept data-loss --yes").expect(2);
    let said = scene.run("anna", "delete workload fach --yes").expect(0);
    assert!(said.err.contains("is kept") && said.err.contains("Claim old"), "{}", said.all());
    scene.until("get stored-data fach.nord-1 -o json", |said| said.out.contains("Claim/new"));

    scene.run("bert", "delete data fach --yes").expect(1);
    let said = run(&scene, "plan", &renamed("new")).expect(5);
    assert!(said.all().contains("manifests do not name: old."), "{}", said.all());

    drop(agent);
    let said = scene.run("anna", "delete data fach --yes").expect(7);
    assert!(said.err.contains("no order was sent to nord-1"), "{}", said.all());
    let said = scene.run("anna", "delete workload fach --accept data-loss --yes").expect(7);
    assert!(said.err.contains("nord-1: unknown"), "{}", said.all());
    assert_eq!(claims(&nord), [json!("new"), json!("old")]);

    // The same command finishes the work of one that was interrupted.
    let _agent = scene.agent("nord-1", &nord);
    scene.until("describe workload fach", |said| said.out.contains("no copy"));
    let outdated = "delete workload fach --resource-version 1 --accept data-loss --yes";
    scene.run("anna", outdated).expect(1);
    assert_eq!(claims(&nord).len(), 2);

    scene.run("anna", "delete workload fach --accept data-loss --yes").expect(0);
    assert!(claims(&nord).is_empty());
    let is_order = |line: &str| line.contains("anna") && line.contains("ordered the deletion");
    scene.until("audit list", |said| said.out.lines().any(is_order));

    let said = scene.run("anna", "delete data fach --yes").expect(0);
    assert!(said.err.contains("has no kept data"), "{}", said.all());
    scene.run("anna", "delete data mistyped --yes").expect(1);
}

#[test]
#[ignore = "system: make test-system"]
fn unanswered_order_has_an_unknown_outcome() {
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", false));
    let _agent = scene.agent("nord-1", &nord);
    run(&scene, "apply --wait", &at(&["nord"], &[claim("old")])).expect(0);
    run(&scene, "apply --wait", &at(&["nord"], &[claim("new")])).expect(0);

    let slow = nord.deletions.blocking_lock();
    let said = scene.run("anna", "delete data fach --cluster nord-1 --yes").expect(7);
    assert!(said.err.contains("may still delete the data"), "{}", said.all());

    drop(slow);
    scene.until("describe workload fach", |_| claims(&nord) == [json!("new")]);
    let said = scene.run("anna", "delete data fach --cluster nord-1 --yes").expect(1);
    assert!(said.err.contains("reports no kept data"), "{}", said.all());
}

#[test]
#[ignore = "system: make test-system"]
fn slow_cluster_does_not_keep_the_order_from_another() {
    let scene = Scene::new();
    let (nord, sued) = (TestCluster::new("192.0.2.1", false), TestCluster::new("192.0.2.2", false));
    let _agents = (scene.agent("nord-1", &nord), scene.agent("sued-1", &sued));
    let mut workload = at(&["nord", "sued"], &[claim("data")]);
    workload["mode"]["parallel"]["copies"] = json!(2);

    run(&scene, "apply --wait", &workload).expect(0);
    scene.run("anna", "delete workload fach --yes").expect(0);
    scene.until("get workload fach", |said| said.code != 0);
    assert_eq!([claims(&nord), claims(&sued)], [["data"], ["data"]]);

    // Clusters get the order by name, so the slow one is the first.
    let slow = nord.deletions.blocking_lock();
    let said = scene.run("anna", "delete workload fach --accept data-loss --yes").expect(7);
    assert!(claims(&sued).is_empty(), "{}", said.all());
    assert_eq!(claims(&nord), ["data"]);

    drop(slow);
    scene.until("delete data fach --yes", |said| said.code == 0);
    assert!(claims(&nord).is_empty());
}

#[test]
#[ignore = "system: make test-system"]
fn deletion_fails_while_the_claim_stays() {
    let (scene, nord) = (Scene::new(), TestCluster::new("192.0.2.1", false));
    let _agent = scene.agent("nord-1", &nord);
    let workload = at(&["nord"], &[claim("data")]);
    run(&scene, "apply --wait", &workload).expect(0);

    // The copy cannot stop while its quota cannot change.
    nord.reject(Some("ResourceQuota"));
    let line = "--lang en --context anna delete workload fach --accept data-loss --yes";
    let words: Vec<&str> = line.split(' ').collect();
    let mut deletion = scene.cli.spawn(&words, &scene.cli.path("deletion.log")).unwrap();
    scene.until("get placements fach -o json", |said| said.out.contains("\"stopping\""));

    let said = scene.run("anna", "delete data fach --yes").expect(7);
    assert!(said.err.contains("has not stopped yet"), "{}", said.all());

    // A pipeline applies the workload again before the first command has seen it stop.
    deletion.signal(Signal::STOP).unwrap();
    nord.reject(None);
    scene.until("get workload fach", |said| said.code != 0);
    run(&scene, "apply --wait", &workload).expect(0);
    deletion.signal(Signal::CONT).unwrap();

    assert_eq!(deletion.wait(WAIT_TIMEOUT).unwrap().code(), Some(7), "{}", deletion.log_tail());
    assert!(deletion.log_tail().contains("was applied again"), "{}", deletion.log_tail());
    assert_eq!(claims(&nord), [json!("data")]);
}

#[test]
#[ignore = "system: make test-system"]
fn data_at_a_former_member_is_named() {
    let (scene, mitte) = (Scene::new(), TestCluster::new("192.0.2.3", false));
    let _daemon = scene.add_mitte();
    let _agent = scene.agent("mitte-1", &mitte);
    run(&scene, "apply --wait", &at(&["mitte"], &[claim("data")])).expect(0);
    scene.run("anna", "delete workload fach --yes").expect(0);
    scene.until("get workload fach", |said| said.code != 0);

    scene.run("one", "exclude site mitte --reason x --file-only --out mitte.json --yes");
    scene.run("two", "approve mitte.json --yes").expect(0);
    scene.run("two", "submit mitte.json");
    scene.until("get sites mitte -o json", |said| said.out.contains("\"excluded\""));

    let said = scene.run("anna", "delete data fach --yes").expect(0);
    assert!(said.err.contains("former members: mitte-1."), "{}", said.all());
    for cluster in ["mitte-1", "mistyped"] {
        let said = scene.run("anna", &format!("delete data fach --cluster {cluster} --yes"));
        assert!(said.code == 1 && said.err.contains("no member has"), "{}", said.all());
    }
    assert_eq!(claims(&mitte), [json!("data")]);
}
