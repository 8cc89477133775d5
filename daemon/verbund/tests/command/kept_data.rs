//! Kept data is deleted only on its owner's order, and is gone when that command succeeds.

use serde_json::json;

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

    assert_ne!(scene.run("bert", "delete data fach --yes").code, 0);
    drop(agent);
    scene.run("anna", "delete data fach --yes").expect(7);
    assert_eq!(claims(&nord), [json!("new"), json!("old")]);

    // The same command finishes the work of one that was interrupted.
    let _agent = scene.agent("nord-1", &nord);
    scene.until("describe workload fach", |said| said.out.contains("no copy"));
    scene.run("anna", "delete workload fach --accept data-loss --yes").expect(0);
    assert!(claims(&nord).is_empty());

    let said = scene.run("anna", "delete data fach --yes").expect(0);
    assert!(said.err.contains("has no kept data"), "{}", said.all());
}
