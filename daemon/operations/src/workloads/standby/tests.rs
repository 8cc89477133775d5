mod copies;

use std::sync::Arc;

use serde_json::{Value, json};
use verbund_model::resource::Workload;
use verbund_names::probe::{Answer, Miss};

use super::name_servers::Reply;
use super::*;
use crate::workloads::database::tests::{cluster, replication, workload};

const NOW: Millis = 1_790_000_000_000;

/// The workload `fach` at `nord-1`, with a standby at `sued-1` that lacks nothing.
struct Scene {
    facts: Facts,
    details: Details,
}

impl Scene {
    fn new(manifests: &[Value]) -> Self {
        let workload: Workload = workload(&[&[cluster("db")], manifests].concat());
        let tried = json!({ "cluster": "sued-1", "site": "sued", "holds": "standby", "tried": [], "score": null });
        let report = json!({ "workload": "fach", "refused": null, "choices": [], "lacks": [], "sought": "active", "clusters": [tried] });
        let report = Ok(serde_json::from_value(report).unwrap());
        let details = Details {
            workload,
            secrets: Vec::new(),
            last_drill: None,
            report,
            tried: Some(Ok(Vec::new())),
            name_replies: None,
            volumes: Vec::new(),
        };
        let mut scene = Self { facts: Facts { now: NOW, ..Facts::default() }, details };
        scene.standby(json!("ready"), NOW);
        scene.replicate(replication("current", Some(1)));
        scene
    }

    fn standby(&mut self, phase: Value, since: Millis) {
        let copy = |cluster: &str, role: &str, phase: Value| json!({ "cluster": cluster, "role": role, "epoch": 1, "generation": 1, "since": since, "phase": phase });
        let copies = [copy("nord-1", "active", json!("ready")), copy("sued-1", "standby", phase)];
        let placement = json!({ "workload": "fach", "epoch": 1, "copies": copies, "waiting": null, "target": null,
            "cause": "applied", "home": null, "change": "chg-1" });
        self.facts
            .placements
            .insert("fach".parse().unwrap(), Arc::new(serde_json::from_value(placement).unwrap()));
    }

    fn replicate(&mut self, replication: Replication) {
        self.facts.replications.insert(replication.workload.clone(), Arc::new(replication));
    }

    fn assess(&self) -> Readiness {
        assess(&self.facts, &Outline::of(&self.details.workload), Some(&self.details))
    }

    /// Returns the state and the text of the worst check about a subject.
    fn worst(&self, subject: Subject) -> (State, String) {
        let checks = self.assess().checks.into_iter().filter(|check| check.subject == subject);
        checks.max_by_key(|check| check.state).map(|check| (check.state, check.text())).unwrap()
    }

    /// Returns true if `status` would warn.
    fn warns(&self) -> bool {
        assess(&self.facts, &Outline::of(&self.details.workload), None)
            .checks
            .iter()
            .any(|check| check.warns)
    }
}

#[test]
fn current_standby_is_ready() {
    let scene = Scene::new(&[]);
    assert_eq!(
        (scene.assess().verdict(), scene.assess().exit(), scene.warns()),
        (State::Ready, Exit::Ok, false)
    );
}

#[test]
fn detached_standby_is_reported_with_the_time_of_detaching() {
    let mut scene = Scene::new(&[]);
    scene.replicate(replication("detached", Some(NOW - 5_000)));
    assert!(scene.worst(Subject::Data).1.contains(&local(NOW - 5_000)));
    assert_eq!((scene.assess().exit(), scene.warns()), (Exit::CheckFailed, true));
}

#[test]
fn database_without_replication_loses_data() {
    let mut scene = Scene::new(&[]);
    scene.facts.replications.clear();
    assert_eq!((scene.assess().exit(), scene.warns()), (Exit::CheckFailed, true));
}

#[test]
fn status_accepts_asynchronous_replication_only_with_an_rpo() {
    let mut scene = Scene::new(&[]);
    scene.replicate(replication("streaming", Some(1)));
    assert!(scene.warns());
    scene.details.workload.spec.rpo = 30;
    assert_eq!((scene.assess().exit(), scene.warns()), (Exit::CheckFailed, false));
}

#[test]
fn status_warns_about_a_lag_above_the_rpo_and_about_commits_that_do_not_wait() {
    let warns = |lag: Value, skips: bool| {
        let mut scene = Scene::new(&[]);
        scene.details.workload.spec.rpo = 30;
        scene.replicate(replication("streaming", Some(1)));
        let check = json!({ "workload": "fach", "lineage": 1, "lag": lag, "upgrading": false, "skipsStandby": skips,
        "hasOwnWalSize": false });
        scene
            .facts
            .checks
            .insert("fach".parse().unwrap(), Arc::new(serde_json::from_value(check).unwrap()));
        scene.warns()
    };

    assert!(!warns(json!("small"), false) && !warns(json!({ "since": NOW - 30_000 }), false));
    assert!(warns(json!({ "since": NOW - 31_000 }), false) && warns(json!("unknown"), false));
    assert!(warns(json!("small"), true));
}

#[test]
fn kept_database_names_the_command_that_deletes_it() {
    let (mut scene, mut kept) = (Scene::new(&[]), replication("detached", Some(1)));
    kept.copies.get_mut(&"sued-1".parse::<ClusterName>().unwrap()).unwrap().kept = true;
    scene.replicate(kept);
    let names_it = |check: &Check| {
        check.warns && check.text().contains("verbund delete data fach --cluster sued-1")
    };
    assert!(scene.assess().checks.iter().any(names_it));
}

#[test]
fn status_warns_about_a_start_only_after_a_minute() {
    let mut scene = Scene::new(&[]);
    let starting = json!({ "starting": { "reason": "image missing" } });
    scene.standby(starting.clone(), NOW - START_MS);
    assert_eq!((scene.assess().exit(), scene.warns()), (Exit::Warnings, false));
    scene.standby(starting, NOW - START_MS - 1);
    assert!(scene.warns() && scene.worst(Subject::Copy).1.contains("image missing"));
}

#[test]
fn missing_answers_are_never_ready() {
    let changes: [fn(&mut Scene); 3] = [
        |scene| scene.standby(json!("pending"), NOW),
        |scene| scene.details.tried = Some(Err("no answer".to_owned())),
        |scene| scene.details.report = Err("no answer".to_owned()),
    ];
    for change in changes {
        let mut scene = Scene::new(&[]);
        change(&mut scene);
        assert_eq!(
            (scene.assess().verdict(), scene.assess().exit()),
            (State::Unknown, Exit::Warnings)
        );
    }
}

#[test]
fn refused_object_is_a_gap() {
    let mut scene = Scene::new(&[]);
    let outcome = TryOutcome::Refused { reason: "denied by policy".to_owned() };
    scene.details.tried = Some(Ok(vec![TriedObject {
        object: "Deployment web".to_owned(),
        outcome,
        warnings: vec![],
    }]));
    let (state, text) = scene.worst(Subject::Manifests);
    assert!(
        state == State::Gap && text.contains("Deployment web") && text.contains("denied by policy"),
        "{text}"
    );
}

fn ingress(annotations: Value) -> Value {
    json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": { "name": "web", "annotations": annotations },
        "spec": { "tls": [{ "secretName": "tls" }] } })
}

#[test]
fn readable_certificate_is_checked_for_its_end() {
    let state = |year: i32, month: u8| {
        let mut parameters = rcgen::CertificateParams::new(["fach.example".to_owned()]).unwrap();
        parameters.not_after = rcgen::date_time_ymd(year, month, 1);
        let pem = parameters.self_signed(&rcgen::KeyPair::generate().unwrap()).unwrap().pem();
        let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "tls" }, "stringData": { "tls.crt": pem } });
        Scene::new(&[ingress(json!({})), secret]).worst(Subject::Certificate).0
    };
    // `NOW` is on 21 September 2026.
    assert_eq!(
        [state(2026, 11), state(2026, 10), state(2026, 9)],
        [State::Ready, State::Gap, State::Gap]
    );
}

#[test]
fn cert_manager_must_issue_at_the_standby() {
    let state = |objects: &[Value]| Scene::new(objects).worst(Subject::Certificate).0;
    assert_eq!(state(&[ingress(json!({ "cert-manager.io/cluster-issuer": "acme" }))]), State::Gap);
    let certificate = json!({ "apiVersion": "cert-manager.io/v1", "kind": "Certificate",
        "metadata": { "name": "web", "annotations": { "verbund.de/role": "both" } }, "spec": { "secretName": "tls" } });
    assert_eq!(state(&[ingress(json!({})), certificate]), State::Unchecked);
}

#[test]
fn drill_shows_its_activation_only_until_the_next_move() {
    let text = |change: &str, began: Millis| {
        let mut scene = Scene::new(&[]);
        scene.details.last_drill = Some(LastDrill { change: change.parse().unwrap(), began });
        scene.worst(Subject::Drill).1
    };
    let activated = text("chg-1", NOW - 700);
    assert!(
        activated.contains("nord-1") && activated.matches("700 ms").count() == 2,
        "{activated}"
    );
    assert!(!text("chg-0", NOW - 700).contains("nord-1"), "another change has moved the workload");
    assert!(!text("chg-1", NOW + 1).contains("nord-1"), "the copy was active before the drill");
}

fn reply(server: &str, result: Result<&[&str], Miss>) -> Reply {
    let answer = |all: &[&str]| {
        let addresses = all.iter().map(|address| address.parse().unwrap()).collect();
        Answer { addresses, ttl: 2, has_marker: false }
    };
    Reply {
        server: server.to_owned(),
        address: None,
        gets_updates: false,
        result: result.map(answer),
    }
}

const ACTIVE: &[&str] = &["192.0.2.1", "192.0.2.2"];

/// Returns the checks for a name that should lead to [`ACTIVE`].
fn name_checks(is_parallel: bool, replies: &[Reply]) -> Vec<(State, String)> {
    let name = ServedName { host: "fach.example".parse().unwrap(), ttl: 2 };
    let expected = ACTIVE.iter().map(|address| address.parse().unwrap()).collect();
    let checks = NameReplies { name, expected, is_parallel, replies: replies.to_vec() }.checks();
    checks.iter().map(|check| (check.state, check.text())).collect()
}

fn name_states(is_parallel: bool, replies: &[Reply]) -> Vec<State> {
    name_checks(is_parallel, replies).into_iter().map(|(state, _)| state).collect()
}

#[test]
fn right_answers_share_one_line() {
    let checks = name_checks(false, &[reply("nord", Ok(ACTIVE)), reply("sued", Ok(ACTIVE))]);
    assert!(
        matches!(&checks[..], [(State::Ready, text)] if text.contains("nord, sued")),
        "{checks:?}"
    );
}

#[test]
fn each_failing_name_server_is_a_gap() {
    let misses = [
        Miss::Silent,
        Miss::Unresolved,
        Miss::SpecialAddress,
        Miss::NotAuthoritative,
        Miss::Code("X".into()),
    ];
    let answers: [&[&str]; 3] = [&[], &["192.0.2.9"], &ACTIVE[..1]];
    for result in misses.map(Err).into_iter().chain(answers.map(Ok)) {
        let checks = name_checks(false, &[reply("sued", result), reply("nord", Ok(ACTIVE))]);
        assert!(
            matches!(&checks[..], [(State::Ready, _), (State::Gap, text)] if text.contains("sued")),
            "{checks:?}"
        );
    }
}

#[test]
fn name_is_unknown_if_no_server_responds() {
    let silent = [reply("nord", Err(Miss::Silent)), reply("sued", Err(Miss::Unresolved))];
    assert_eq!(name_states(false, &silent), [State::Unknown]);
}

#[test]
fn address_without_a_route_is_not_a_gap() {
    let states = |server| {
        name_states(false, &[reply("nord", Ok(ACTIVE)), reply(server, Err(Miss::NoRoute))])
    };
    assert_eq!([states("nord")[1], states("sued")[1]], [State::Unchecked, State::Unknown]);
}

#[test]
fn parallel_name_may_lead_to_some_active_copies() {
    let answers: [&[&str]; 3] = [&ACTIVE[..1], &[], &["192.0.2.1", "192.0.2.9"]];
    let states = answers.map(|answer| name_states(true, &[reply("nord", Ok(answer))])[0]);
    assert_eq!(states, [State::Ready, State::Gap, State::Gap]);
}

#[test]
fn longer_ttl_is_a_gap() {
    let mut slow = reply("nord", Ok(ACTIVE));
    slow.result.as_mut().unwrap().ttl = 777;
    assert!(
        matches!(&name_checks(false, &[slow])[..], [(State::Gap, text)] if text.contains("777"))
    );
}
