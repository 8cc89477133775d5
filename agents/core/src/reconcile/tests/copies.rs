//! Files and Secrets are copied to the standby (architecture/files.md).

mod config_maps;
mod distrusted;
mod snapshots;
mod users;

use serde_json::Value;
use verbund_model::resource::{
    CopiedSecret, Data, DataCopy, DataReport, FileGap, FileTrouble, Files, Handover, HandoverKind,
};
use verbund_model::{ClusterName, FederationId, Hash};

use super::*;
use crate::content::Content;
use crate::copied;
use crate::desired::{DesiredData, DesiredSecret, SealedCopy, SecretContent, SecretText};
use crate::files::Observer;
use crate::files::protocol::{Side, Status, Task};
use crate::files::volumes::{self, Unusable};
use crate::manifest;
use crate::object::{Object, Origin, owner};

fn cluster(name: &str) -> ClusterName {
    name.parse().unwrap()
}

fn claim() -> Value {
    let spec = json!({ "accessModes": ["ReadWriteOnce"] });
    json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "data" }, "spec": spec })
}

fn application() -> Value {
    let mut body = deployment();
    let pod = &mut body["spec"]["template"]["spec"];
    pod["securityContext"] = json!({ "runAsUser": 33, "fsGroup": 34 });
    pod["volumes"] = json!([{ "name": "files", "persistentVolumeClaim": { "claimName": "data" } }]);
    pod["containers"][0]["volumeMounts"] = json!([{ "name": "files", "mountPath": "/files" }]);
    body
}

fn stateful_set() -> Value {
    let mut body = application();
    body["kind"] = "StatefulSet".into();
    body["spec"]["template"]["spec"]["volumes"] = json!([]);
    body["spec"]["volumeClaimTemplates"] =
        json!([{ "metadata": { "name": "files" }, "spec": claim()["spec"] }]);
    body
}

fn secret(password: &str) -> Value {
    let data = json!({ "password": SecretText::new(password.as_bytes()) });
    let metadata =
        json!({ "name": "db-app", "annotations": { "issuer": "x", names::ROLE: "both" } });
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": "Opaque", "data": data })
}

/// Returns a copy in the cluster alpha, whose log has the key for files.
fn copying(role: DesiredRole, epoch: u64, claim: &str, bodies: &[Value]) -> DesiredCopy {
    let (source, standby) =
        if role == DesiredRole::Standby { ("beta", "alpha") } else { ("alpha", "beta") };
    let plain = copy(GUARDED, role, epoch, bodies);
    let log = DataCopy {
        standby: Some(cluster(standby)),
        round: 9,
        volumes: [(claim.to_owned(), Some("192.0.2.1:30000".parse().unwrap()))].into(),
        ..DataCopy::first(plain.workload.clone(), cluster(source), epoch.max(1))
    };
    let wanted = DesiredData {
        data: Data {
            volumes: [claim.into()].into(),
            secrets: ["db-app".into()].into(),
            ..Data::default()
        },
        rpo: 60,
        log: Some(log),
        sealed: [].into(),
        opened: [].into(),
        room: [("db-app".into(), 100_000)].into(),
        federation: FederationId(Hash([0; 32])),
        recipients: [].into(),
    };

    let mut copy = DesiredCopy { data: Some(wanted), ..plain };
    seal(&mut copy, Data::FILES_KEY, source, &Content::of_key(&[1; 32]));
    copy
}

pub(super) fn with_claim(role: DesiredRole, epoch: u64) -> DesiredCopy {
    copying(role, epoch, "data", &[application(), claim()])
}

pub(super) fn log(copy: &mut DesiredCopy) -> &mut DataCopy {
    copy.data.as_mut().unwrap().log.as_mut().unwrap()
}

/// Puts a Secret into the log.
pub(super) fn seal(copy: &mut DesiredCopy, name: &str, from: &str, content: &Content) {
    let copied = CopiedSecret { from: cluster(from), certificate_ends: None };
    log(copy).secrets.insert(name.to_owned(), copied);
    let organisation = copy.organisation.clone();
    let wanted = copy.data.as_mut().unwrap();
    wanted
        .sealed
        .insert(name.to_owned(), SealedCopy { revision: 1, organisation, has_recipients: true });

    let key = Data::object_of(name).1.to_owned();
    let data = [(key, SecretText::new(&serde_json::to_vec(content).unwrap()))].into();
    let (name, content) = (Data::sealed_name(name).unwrap(), SecretContent::Opened { data });
    let opened = DesiredSecret { name, stamp: "1-1".to_owned(), content };
    wanted.opened = wanted.opened.iter().cloned().chain([opened]).collect();
}

/// Lets the log know that the standby has had a complete pass.
fn copy_once(copy: &mut DesiredCopy, trouble: Option<FileTrouble>) {
    let files = Files { complete_until: Some(1), trouble, ..Files::default() };
    log(copy).clusters.insert(cluster("alpha"), files);
}

fn handover(kind: HandoverKind, is_done: Option<bool>) -> Option<Handover> {
    Some(Handover { kind, began: 0, ends: 1, is_done })
}

fn object<'a>(toy: &'a Toy, kind: &str, name: &str) -> Option<&'a Value> {
    let mut all = toy.objects.iter();
    all.find(|(key, _)| key.kind.kind == kind && key.name == name).map(|(_, body)| body)
}

fn copier(toy: &Toy) -> Option<&Value> {
    object(toy, "Deployment", "data-files").map(|body| &body["spec"]["template"]["spec"])
}

fn task(toy: &Toy) -> Task {
    let text = copier(toy).unwrap()["containers"][0]["env"][0]["value"].as_str();
    serde_json::from_str(text.unwrap()).unwrap()
}

fn sealed(actions: &[Action]) -> Vec<(&str, bool)> {
    let sealing = |action| match action {
        &Action { act: Act::SealSecret { ref name, same_values, .. }, .. } => {
            Some((name.as_str(), same_values))
        }
        _ => None,
    };
    actions.iter().filter_map(sealing).collect()
}

#[test]
fn sender_follows_the_application_and_its_user() {
    let (mut toy, active) = (Toy::default(), with_claim(DesiredRole::Active, 1));
    assert_eq!(phase(&settle(&mut toy, &active, HELD)), Some(CopyPhase::Ready));
    let pod = copier(&toy).unwrap();
    assert_eq!(
        (&pod["securityContext"]["runAsUser"], &pod["securityContext"]["fsGroup"]),
        (&json!(33), &json!(34))
    );
    assert!(pod["affinity"].to_string().contains("node-1") && pod["containers"][1].is_null());

    toy.node = Some("node-2".to_owned());
    toy.settle();
    settle(&mut toy, &active, HELD);
    assert!(copier(&toy).unwrap()["affinity"].to_string().contains("node-2"));
}

#[test]
fn receiver_has_ended_before_the_application_starts() {
    let mut toy = Toy::default();
    settle(&mut toy, &with_claim(DesiredRole::Standby, 0), LOST);
    assert!(matches!(task(&toy).side, Side::Receiver { pause: 6_000, final_pass: None, .. }));

    for _ in 0..10 {
        round(&mut toy, &with_claim(DesiredRole::Active, 2), HELD);
        let receives = toy.pods.values().any(|pod| pod.is_standby_only);
        assert!(!(receives && toy.pods.contains_key("web-0")));
    }
    assert!(matches!(task(&toy).side, Side::Sender { .. }));
}

#[test]
fn receiver_learns_that_the_application_ran_on_its_volume() {
    let mut toy = Toy::default();
    settle(&mut toy, &with_claim(DesiredRole::Active, 4), HELD);

    for _ in 0..10 {
        round(&mut toy, &with_claim(DesiredRole::Standby, 0), LOST);
        let receives = toy.pods.values().any(|pod| pod.is_standby_only);
        assert!(!(receives && toy.pods.contains_key("web-0")));
    }
    assert!(matches!(task(&toy), Task { epoch: 4, side: Side::Receiver { .. }, .. }));
}

#[test]
fn receipt_waits_for_the_final_pass() {
    let mut toy = Toy::default();
    settle(&mut toy, &with_claim(DesiredRole::Active, 1), HELD);
    let mut stopping = with_claim(DesiredRole::Stopping, 1);

    let actions = settle(&mut toy, &stopping, HELD);
    let stopped = Act::ReportData { report: DataReport::Stopped { epoch: 1 } };
    assert!(actions.iter().any(|action| action.act == stopped));
    assert_eq!(toy.pods.keys().collect::<Vec<_>>(), ["data-files-0"]);

    log(&mut stopping).handover = handover(HandoverKind::Planned, None);
    assert!(!acts(&settle(&mut toy, &stopping, HELD)).contains(&"receipt"));
    log(&mut stopping).handover = handover(HandoverKind::Planned, Some(true));
    assert!(acts(&settle(&mut toy, &stopping, HELD)).contains(&"receipt"));
}

#[test]
fn receipt_does_not_wait_if_no_final_pass_can_come() {
    let cases: [fn(&mut DataCopy); 3] = [
        |log| log.standby = None,
        |log| log.loss_accepted = Some(cluster("beta")),
        |log| log.handover = handover(HandoverKind::Failover, None),
    ];

    for change in cases {
        let (mut toy, mut stopping) = (Toy::default(), with_claim(DesiredRole::Stopping, 1));
        settle(&mut toy, &with_claim(DesiredRole::Active, 1), HELD);
        change(log(&mut stopping));
        assert!(acts(&settle(&mut toy, &stopping, HELD)).contains(&"receipt"));
    }
}

#[test]
fn claim_that_is_being_deleted_loses_its_copier() {
    let (mut toy, standby) = (Toy::default(), with_claim(DesiredRole::Standby, 0));
    settle(&mut toy, &standby, LOST);

    let (_, claim) = toy.objects.iter_mut().find(|(key, _)| key.name == "data").unwrap();
    claim["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z".into();
    settle(&mut toy, &standby, LOST);
    assert_eq!(copier(&toy), None);
}

#[test]
fn standby_gets_the_claim_of_a_stateful_set() {
    let mut toy = Toy::default();
    settle(&mut toy, &copying(DesiredRole::Standby, 0, "files-web-1", &[stateful_set()]), LOST);

    let labels =
        &object(&toy, "PersistentVolumeClaim", "files-web-1").unwrap()["metadata"]["labels"];
    assert_eq!(*labels, json!({ "app": "web" }));
    assert!(toy.pods.contains_key("files-web-1-files-0"));
}

#[test]
fn unknown_user_fails_the_standby() {
    let mut nobody = application();
    nobody["spec"]["template"]["spec"]["securityContext"] = json!({});
    let standby = copying(DesiredRole::Standby, 0, "data", &[nobody, claim()]);

    let said = phase(&settle(&mut Toy::default(), &standby, LOST));
    assert!(
        matches!(&said, Some(CopyPhase::Failed { reason }) if reason.contains("runAsUser")),
        "{said:?}"
    );
}

#[test]
fn unusable_claims_name_the_cause() {
    let changed = |mut body: Value, pointer: &str, field: &str, value: Value| {
        body.pointer_mut(pointer).unwrap()[field] = value;
        body
    };
    let role =
        |body, role: &str| changed(body, "/metadata", "annotations", json!({ names::ROLE: role }));
    let known = ["files-web-0", "files-web-1"].map(str::to_owned).into();
    let cases = [
        (vec![stateful_set()], Unusable::Missing { known }),
        (vec![changed(claim(), "/spec", "volumeMode", json!("Block"))], Unusable::Block),
        (
            vec![changed(claim(), "/spec", "accessModes", json!(["ReadWriteOncePod"]))],
            Unusable::OnePod,
        ),
        (vec![role(claim(), "active"), application()], Unusable::OneCopy),
        (vec![claim(), deployment()], Unusable::Unused),
        (
            vec![claim(), role(application(), "both")],
            Unusable::UsedAtStandby { object: "Deployment web".into() },
        ),
    ];

    for (bodies, cause) in cases {
        let copy = copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies);
        let manifests = manifest::read(&copy, ClusterFixture::new().cluster()).unwrap();
        assert_eq!(volumes::find("data", &manifests), Err(cause));
    }
}

#[test]
fn containers_learn_since_when_files_may_be_missing() {
    let (mut toy, mut active) = (Toy::default(), with_claim(DesiredRole::Active, 2));
    log(&mut active).gap =
        Some(FileGap { cluster: cluster("beta"), since: Some(60_000), until: 70_000 });

    settle(&mut toy, &active, HELD);
    let variable =
        json!({ "name": names::ENV_FILES_UNTIL, "value": verbund_model::instant::rfc3339(60_000) });
    assert!(object(&toy, "Deployment", "web").unwrap().to_string().contains(&variable.to_string()));
}

#[test]
fn source_seals_a_secret_after_each_change() {
    let (mut toy, mut active) = (Toy::default(), with_claim(DesiredRole::Active, 1));
    assert_eq!(sealed(&settle(&mut toy, &active, HELD)), []);

    let key = copied::key(&active, "db-app");
    toy.objects.insert(key.clone(), secret("one"));
    assert_eq!(sealed(&round(&mut toy, &active, HELD)), [("db-app", false)]);
    seal(&mut active, "db-app", "alpha", &Content::of(&secret("one")));
    assert_eq!(sealed(&round(&mut toy, &active, HELD)), []);

    toy.objects.insert(key, secret("two"));
    assert_eq!(sealed(&round(&mut toy, &active, HELD)), [("db-app", false)]);
}

#[test]
fn new_standby_gets_the_same_secrets_and_a_new_key() {
    let (mut toy, mut active) = (Toy::default(), with_claim(DesiredRole::Active, 1));
    settle(&mut toy, &active, HELD);
    toy.objects.insert(copied::key(&active, "db-app"), secret("one"));
    seal(&mut active, "db-app", "alpha", &Content::of(&secret("one")));

    active.data.as_mut().unwrap().sealed.values_mut().for_each(|one| one.has_recipients = false);
    assert_eq!(
        sealed(&round(&mut toy, &active, HELD)),
        [("db-app", true), (Data::FILES_KEY, false)]
    );
}

#[test]
fn agent_replaces_only_its_own_secrets_after_a_takeover() {
    let (mut toy, mut active) = (Toy::default(), with_claim(DesiredRole::Active, 1));
    settle(&mut toy, &active, HELD);
    let wanted = active.data.as_mut().unwrap();
    wanted.data.secrets.insert(Data::HOOKS.to_owned());
    wanted.room.insert(Data::HOOKS.to_owned(), 100_000);
    for name in ["db-app", Data::HOOKS] {
        toy.objects.insert(copied::key(&active, name), secret("one"));
        seal(&mut active, name, "alpha", &Content::of(&secret("one")));
    }
    assert_eq!(sealed(&round(&mut toy, &active, HELD)), []);

    let all = active.data.as_mut().unwrap().sealed.values_mut();
    all.for_each(|one| one.organisation = "former".parse().unwrap());
    assert_eq!(
        sealed(&round(&mut toy, &active, HELD)),
        [(Data::HOOKS, false), (Data::FILES_KEY, false)]
    );
}

#[test]
fn secret_of_the_source_replaces_the_local_one_until_the_application_starts() {
    for role in [DesiredRole::Standby, DesiredRole::Active] {
        let mut toy = Toy::default();
        settle(&mut toy, &with_claim(DesiredRole::Standby, 0), LOST);
        let mut copy = with_claim(role, if role == DesiredRole::Active { 2 } else { 0 });
        let key = copied::key(&copy, "db-app");
        toy.objects.insert(key.clone(), secret("local"));
        seal(&mut copy, "db-app", "beta", &Content::of(&secret("source")));
        copy_once(&mut copy, None);

        settle(&mut toy, &copy, HELD);
        let live = &toy.objects[&key];
        assert_eq!(
            (&live["data"], &live["metadata"]["annotations"]["issuer"]),
            (&secret("source")["data"], &json!("x"))
        );

        toy.objects.insert(key.clone(), secret("renewed"));
        settle(&mut toy, &copy, HELD);
        let kept = if role == DesiredRole::Active { "renewed" } else { "source" };
        assert_eq!(toy.objects[&key]["data"], secret(kept)["data"]);
    }
}

#[test]
fn standby_keeps_its_secret_until_its_volumes_follow() {
    let (mut toy, mut standby) = (Toy::default(), with_claim(DesiredRole::Standby, 0));
    let key = copied::key(&standby, "db-app");
    toy.objects.insert(key.clone(), secret("local"));
    seal(&mut standby, "db-app", "beta", &Content::of(&secret("source")));
    settle(&mut toy, &standby, LOST);

    for (trouble, password) in [(Some(FileTrouble::OtherVolume), "local"), (None, "source")] {
        copy_once(&mut standby, trouble);
        settle(&mut toy, &standby, LOST);
        assert_eq!(toy.objects[&key]["data"], secret(password)["data"]);
    }
}

#[test]
fn only_entering_or_leaving_the_rpo_is_reported() {
    let (mut standby, here) = (with_claim(DesiredRole::Standby, 0), cluster("alpha"));
    let status =
        |until| [Status { claim: "data".into(), complete_until: Some(until), ..Status::default() }];
    let mut observer = Observer::default();
    assert!(observer.see(&standby, &here, &status(100_000), 105_000).unwrap().is_current);

    let files = Files { complete_until: Some(100_000), is_current: true, ..Files::default() };
    log(&mut standby).clusters.insert(here.clone(), files);
    assert_eq!(observer.see(&standby, &here, &status(200_000), 260_000), None);
    let late = observer.see(&standby, &here, &status(200_000), 260_001).unwrap();
    assert_eq!((late.is_current, late.trouble), (false, Some(FileTrouble::Slow)));

    assert_eq!(observer.see(&standby, &here, &[], 300_000), None);
    let silent = observer.see(&standby, &here, &[], 340_000).unwrap();
    assert_eq!(silent.trouble, Some(FileTrouble::NotRunning));

    log(&mut standby).handover = handover(HandoverKind::Failover, None);
    assert_eq!(observer.see(&standby, &here, &[], 400_000), None);
    let answer = observer.see(&standby, &here, &status(395_000), 400_000).unwrap();
    assert_eq!((answer.round, answer.complete_until), (9, Some(395_000)));
}

#[test]
fn stateful_set_without_pods_is_changed_once_they_may_start() {
    let (mut toy, active) =
        (Toy::default(), copy(EXCLUSIVE, DesiredRole::Active, 1, &[stateful_set()]));
    settle(&mut toy, &active, HELD);

    for (pods, given, is_changed) in [(0, HELD, true), (1, HELD, false), (0, LOST, false)] {
        let (_, set) = toy.objects.iter_mut().find(|(key, _)| key.name == "web").unwrap();
        set["status"]["replicas"] = pods.into();
        let actions = round(&mut toy, &active, given);
        assert_eq!(actions.iter().any(|action| action.why == Why::NoPods), is_changed);
    }
}

#[test]
fn deployment_is_changed_if_a_fence_has_rejected_its_pods() {
    let (mut toy, active) =
        (Toy::default(), copy(EXCLUSIVE, DesiredRole::Active, 1, &[deployment()]));
    settle(&mut toy, &active, HELD);

    let (fenced, other) = ("denied request: Verbund has fenced this", "violates PodSecurity");
    for (message, given, is_changed) in
        [(fenced, HELD, true), (other, HELD, false), (fenced, LOST, false)]
    {
        let (_, live) =
            toy.objects.iter_mut().find(|(key, _)| key.kind.kind == "Deployment").unwrap();
        live["status"]["conditions"] =
            json!([{ "type": "ReplicaFailure", "status": "True", "message": message }]);
        let actions = round(&mut toy, &active, given);
        assert_eq!(actions.iter().any(|action| action.why == Why::NoPods), is_changed);
    }
}

#[test]
fn application_waits_for_the_secret_of_the_last_source() {
    let mut toy = Toy::default();
    settle(&mut toy, &with_claim(DesiredRole::Standby, 0), LOST);
    let mut active = with_claim(DesiredRole::Active, 2);
    seal(&mut active, "db-app", "beta", &Content::of(&secret("source")));

    for _ in 0..8 {
        round(&mut toy, &active, HELD);
        toy.objects.remove(&copied::key(&active, "db-app"));
    }
    assert!(!toy.pods.contains_key("web-0"));
    settle(&mut toy, &active, HELD);
    assert!(toy.pods.contains_key("web-0"));
}

#[test]
fn secret_that_cannot_be_changed_is_replaced() {
    let (mut toy, mut standby) = (Toy::default(), with_claim(DesiredRole::Standby, 0));
    settle(&mut toy, &standby, LOST);
    let (key, mut local) = (copied::key(&standby, "db-app"), secret("local"));
    local["immutable"] = true.into();
    toy.objects.insert(key.clone(), local);
    seal(&mut standby, "db-app", "beta", &Content::of(&secret("source")));
    copy_once(&mut standby, None);

    let actions = round(&mut toy, &standby, LOST);
    let Act::Apply { object: labelled } = &actions[0].act else { panic!("{actions:?}") };
    assert_eq!(labelled.body["data"], secret("local")["data"]);
    assert!(acts(&actions).contains(&"prune"));
    settle(&mut toy, &standby, LOST);
    assert_eq!(toy.objects[&key]["data"], secret("source")["data"]);
}

#[test]
fn move_waits_until_the_log_has_the_last_secret() {
    let (mut toy, mut stopping) = (Toy::default(), with_claim(DesiredRole::Stopping, 1));
    settle(&mut toy, &with_claim(DesiredRole::Active, 1), HELD);
    toy.objects.insert(copied::key(&stopping, "db-app"), secret("new"));
    assert_eq!(acts(&settle(&mut toy, &stopping, HELD)), ["seal"]);

    seal(&mut stopping, "db-app", "alpha", &Content::of(&secret("new")));
    assert_eq!(acts(&settle(&mut toy, &stopping, HELD)), ["report", "report"]);
}

#[test]
fn secret_that_outgrows_the_log_leaves_it() {
    let (mut toy, mut active) = (Toy::default(), with_claim(DesiredRole::Active, 1));
    settle(&mut toy, &active, HELD);
    seal(&mut active, "db-app", "alpha", &Content::of(&secret("small")));
    toy.objects.insert(copied::key(&active, "db-app"), secret(&"x".repeat(100_000)));

    let report = DataReport::SecretTooLarge { epoch: 1, name: "db-app".into() };
    assert_eq!(round(&mut toy, &active, HELD)[0].act, Act::ReportData { report });

    active.data.as_mut().unwrap().sealed.remove("db-app");
    assert_eq!(sealed(&round(&mut toy, &active, HELD)), []);
}

/// Makes a sealed Secret one that the site's daemon cannot open.
fn close(copy: &mut DesiredCopy, name: &str) {
    let wanted = copy.data.as_mut().unwrap();
    let mut opened = wanted.opened.to_vec();
    let secret = opened.iter_mut().find(|one| Some(&one.name) == Data::sealed_name(name).as_ref());
    secret.unwrap().content = SecretContent::Closed { reason: "no key".to_owned() };
    wanted.opened = opened.into();
}

#[test]
fn secret_that_cannot_be_opened_is_not_replaced_by_the_local_one() {
    let mut toy = Toy::default();
    for (role, epoch) in [(DesiredRole::Standby, 0), (DesiredRole::Active, 2)] {
        let mut copy = with_claim(role, epoch);
        toy.objects.insert(copied::key(&copy, "db-app"), secret("local"));
        seal(&mut copy, "db-app", "beta", &Content::of(&secret("source")));
        close(&mut copy, "db-app");

        let actions = settle(&mut toy, &copy, HELD);
        assert!(format!("{:?}", phase(&actions)).contains("db-app: no key"), "{actions:?}");
        assert!(sealed(&actions).is_empty() && !toy.pods.contains_key("web-0"));
    }
}

#[test]
fn move_seals_a_secret_again_that_it_cannot_compare() {
    let (mut toy, mut stopping) = (Toy::default(), with_claim(DesiredRole::Stopping, 1));
    settle(&mut toy, &with_claim(DesiredRole::Active, 1), HELD);
    toy.objects.insert(copied::key(&stopping, "db-app"), secret("new"));
    seal(&mut stopping, "db-app", "alpha", &Content::of(&secret("old")));
    close(&mut stopping, "db-app");

    assert_eq!(acts(&settle(&mut toy, &stopping, HELD)), ["seal"]);
}

#[test]
fn service_stays_while_the_roles_change() {
    let mut toy = Toy::default();
    settle(&mut toy, &with_claim(DesiredRole::Standby, 0), LOST);

    for (role, epoch, last_source) in [
        (DesiredRole::Active, 2, "beta"),
        (DesiredRole::Stopping, 2, "alpha"),
        (DesiredRole::Standby, 0, "alpha"),
    ] {
        let mut copy = with_claim(role, epoch);
        log(&mut copy).secrets.get_mut(Data::FILES_KEY).unwrap().from = cluster(last_source);
        for _ in 0..10 {
            round(&mut toy, &copy, HELD);
            assert!(object(&toy, "Service", "data-files").is_some(), "{role:?}");
        }
    }
}

#[test]
fn standby_removes_only_the_certificate_whose_secret_is_copied() {
    let (mut toy, standby) = (Toy::default(), with_claim(DesiredRole::Standby, 0));
    settle(&mut toy, &standby, LOST);
    let workload = standby.workload.as_str();
    for name in ["db-app", "other"] {
        let metadata = json!({ "name": name, "labels": owner(workload) });
        let (api, spec) = ("cert-manager.io/v1", json!({ "secretName": name }));
        let body =
            json!({ "apiVersion": api, "kind": "Certificate", "metadata": metadata, "spec": spec });
        let key = ObjectKey::new(api, "Certificate", Some(workload), name);
        toy.objects.insert(key.clone(), Object::seal(key, Origin::Manifest, body).body);
    }

    settle(&mut toy, &standby, LOST);
    assert!(object(&toy, "Certificate", "db-app").is_none());
    assert!(object(&toy, "Certificate", "other").is_some());
}

#[test]
fn renewed_certificate_with_the_same_key_stays_known() {
    let tls = |certificate: &str, key: &str| {
        Content::of(&json!({ "data": { "tls.crt": certificate, "tls.key": key } }))
    };
    assert!(tls("Mg==", "YQ==").is_known_from(&tls("MQ==", "YQ==")));
    assert!(!tls("Mg==", "Yg==").is_known_from(&tls("MQ==", "YQ==")));
}

#[test]
fn receivers_of_one_pod_share_a_node() {
    let affinity = |claim: &str| {
        let mut set = stateful_set();
        let second = json!({ "metadata": { "name": "more" }, "spec": {} });
        set["spec"]["volumeClaimTemplates"].as_array_mut().unwrap().push(second);

        let mut toy = Toy::default();
        settle(&mut toy, &copying(DesiredRole::Standby, 0, claim, &[set]), LOST);
        let receiver = object(&toy, "Deployment", &format!("{claim}-files")).unwrap();
        receiver["spec"]["template"]["spec"]["affinity"]["podAffinity"].clone()
    };
    assert_eq!(affinity("files-web-0"), affinity("more-web-0"));
    assert_ne!(affinity("files-web-0"), affinity("files-web-1"));
}
