//! An order to delete data is in the log, with its author.

use verbund_model::Command;
use verbund_model::resource::Clearing;

use crate::databases::Scene;
use crate::scenario::restored;
use crate::support::build::name;

fn order(scene: &Scene) -> Clearing {
    Clearing::of_everything(name("w"), name(&scene.standby), 1)
}

#[test]
fn only_the_recorded_order_of_its_author_counts_for_ten_minutes() {
    let mut scene = Scene::current();
    let (order, ada, chef) = (order(&scene), scene.scenario.ada().id, scene.scenario.chefs[1].id);
    assert!(scene.scenario.federation.state.check_recorded(&ada, &order, 0).is_err());

    scene.act(Command::DeleteData(order.clone()));
    let (state, now) =
        (restored(&scene.scenario.federation.state), scene.scenario.federation.clock);
    let other = Clearing { objects: vec!["PersistentVolumeClaim/a".into()], ..order.clone() };

    assert_eq!(state.check_recorded(&ada, &order, now), Ok(()));
    assert!(state.check_recorded(&chef, &order, now).is_err());
    assert!(state.check_recorded(&ada, &other, now).is_err());
    assert!(state.check_recorded(&ada, &order, now + 600_000).is_err());
}

#[test]
fn others_cannot_record_an_order() {
    let mut scene = Scene::current();
    let (command, agent) =
        (Command::DeleteData(order(&scene)), scene.scenario.agent(&scene.standby));
    for author in [scene.scenario.chefs[1].clone(), agent] {
        scene.scenario.refused_everywhere(&author, command.clone());
    }
}

#[test]
fn malformed_object_is_refused() {
    let mut scene = Scene::current();
    for object in ["", "claim", "Claim/a b", "Claim/a/b", "/a"] {
        let order = Clearing { objects: vec![object.into()], ..order(&scene) };
        assert!(scene.refused(Command::DeleteData(order)).contains("objects[0]"), "{object}");
    }
}

#[test]
fn empty_list_of_retained_volumes_is_unreadable_as_in_format_8() {
    let read = |retained: &[&str]| {
        let report = serde_json::json!({ "cluster": "c", "workload": "w", "objects": [], "retained": retained });
        serde_json::from_value::<verbund_model::resource::StoredReport>(report)
    };
    assert!(read(&["pv"]).is_ok() && read(&[]).is_err());
}
