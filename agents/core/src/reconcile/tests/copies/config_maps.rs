//! ConfigMaps are copied like Secrets, also those that the manifests create.

use super::*;

const ID: &str = "configmap/history";

fn history(done: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "history" },
        "data": { "done": done }, "binaryData": { "sum": "AAE=" } })
}

/// Returns a copy that lists the ConfigMap, and has it in its manifests.
fn listing(role: DesiredRole, epoch: u64, first: &str) -> DesiredCopy {
    let mut copy = copying(role, epoch, "data", &[application(), claim(), history(first)]);
    let wanted = copy.data.as_mut().unwrap();
    wanted.data.config_maps.insert("history".to_owned());
    wanted.room.insert(ID.to_owned(), 100_000);
    copy
}

fn done(toy: &Toy) -> Option<&str> {
    object(toy, "ConfigMap", "history")?["data"]["done"].as_str()
}

/// Changes the ConfigMap, as a Job does.
fn write(toy: &mut Toy, copy: &DesiredCopy, done: &str) {
    toy.objects.get_mut(&copied::key(copy, ID)).unwrap()["data"]["done"] = done.into();
}

/// Runs rounds until the application runs. The ConfigMap must have this value by then.
fn start(toy: &mut Toy, copy: &DesiredCopy, wanted: &str) {
    for _ in 0..12 {
        round(toy, copy, HELD);
        if toy.pods.contains_key("web-0") {
            return assert_eq!(done(toy), Some(wanted));
        }
    }
    panic!("the application does not start");
}

#[test]
fn manifest_gives_only_the_first_content() {
    let (mut toy, active) = (Toy::default(), listing(DesiredRole::Active, 1, "nothing"));
    start(&mut toy, &active, "nothing");
    write(&mut toy, &active, "1,2");

    // A restarted agent applies all objects again, and a release those that have changed.
    toy.forget();
    let mut next = listing(DesiredRole::Active, 1, "still nothing");
    assert_eq!(sealed(&settle(&mut toy, &next, HELD)), [(ID, false)]);
    assert_eq!(done(&toy), Some("1,2"));

    // Control: the agent resets a ConfigMap that is not listed.
    next.data.as_mut().unwrap().data.config_maps.clear();
    settle(&mut toy, &next, HELD);
    assert_eq!(done(&toy), Some("still nothing"));
}

fn empty_secret() -> Value {
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "db-app" } })
}

#[test]
fn empty_secret_of_the_manifests_gets_its_values_from_the_copy() {
    let bodies = [application(), claim(), empty_secret()];
    let mut toy = Toy::default();
    settle(&mut toy, &copying(DesiredRole::Active, 1, "data", &bodies), HELD);
    assert!(object(&toy, "Secret", "db-app").is_some(), "a Job could not patch it");

    let (mut toy, mut standby) =
        (Toy::default(), copying(DesiredRole::Standby, 0, "data", &bodies));
    seal(&mut standby, "db-app", "beta", &Content::of(&secret("written")));
    settle(&mut toy, &standby, LOST);
    assert_eq!(object(&toy, "Secret", "db-app").unwrap()["data"], secret("written")["data"]);
}

#[test]
fn config_map_stays_when_it_is_listed_later() {
    let (mut toy, active) = (Toy::default(), listing(DesiredRole::Active, 1, "nothing"));
    let mut unlisted = active.clone();
    unlisted.data.as_mut().unwrap().data.config_maps.clear();
    settle(&mut toy, &unlisted, HELD);
    write(&mut toy, &active, "1");

    settle(&mut toy, &active, HELD);
    assert_eq!(done(&toy), Some("1"));
}

#[test]
fn copy_counts_at_the_standby_and_after_a_failover() {
    let (mut toy, mut standby) = (Toy::default(), listing(DesiredRole::Standby, 0, "nothing"));
    seal(&mut standby, ID, "beta", &Content::of(&history("1")));
    settle(&mut toy, &standby, LOST);
    let live = object(&toy, "ConfigMap", "history").unwrap();
    assert_eq!((done(&toy), &live["binaryData"]["sum"]), (Some("1"), &json!("AAE=")));
    assert!(live["type"].is_null(), "the API server refuses unknown fields");

    let mut active = listing(DesiredRole::Active, 2, "nothing");
    seal(&mut active, ID, "beta", &Content::of(&history("1,2")));
    start(&mut toy, &active, "1,2");

    write(&mut toy, &active, "1,2,3");
    assert_eq!(sealed(&settle(&mut toy, &active, HELD)), [(ID, false)]);
    assert_eq!(done(&toy), Some("1,2,3"));
}

#[test]
fn deleted_config_map_returns_with_its_copy() {
    let (mut toy, mut active) = (Toy::default(), listing(DesiredRole::Active, 1, "nothing"));
    settle(&mut toy, &active, HELD);
    seal(&mut active, ID, "alpha", &Content::of(&history("1")));

    toy.objects.remove(&copied::key(&active, ID));
    assert_eq!(sealed(&settle(&mut toy, &active, HELD)), []);
    assert_eq!(done(&toy), Some("1"));
}

#[test]
fn late_restore_does_not_replace_what_a_job_has_created() {
    let (mut toy, mut active) = (Toy::default(), listing(DesiredRole::Active, 1, "nothing"));
    settle(&mut toy, &active, HELD);
    seal(&mut active, ID, "alpha", &Content::of(&history("1")));
    toy.objects.remove(&copied::key(&active, ID));

    let actions = round(&mut toy, &active, HELD);
    let late = actions.iter().find_map(|one| match &one.act {
        Act::Apply { object } if object.key.name == "history" => Some(object),
        _ => None,
    });
    let version =
        object(&toy, "ConfigMap", "history").unwrap()["metadata"]["resourceVersion"].as_str();
    assert!(!late.unwrap().may_replace(version));
}

#[test]
fn manifest_never_replaces_a_copy_that_cannot_be_opened() {
    for from in ["alpha", "beta"] {
        let (mut toy, mut active) = (Toy::default(), listing(DesiredRole::Active, 2, "nothing"));
        seal(&mut active, ID, from, &Content::of(&history("1")));
        close(&mut active, ID);

        assert_eq!(sealed(&settle(&mut toy, &active, HELD)), []);
        assert_eq!(done(&toy), None);
        assert_eq!(toy.pods.contains_key("web-0"), from == "alpha");
    }
}
