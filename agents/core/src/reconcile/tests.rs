mod copies;
mod database;
mod hooks;
mod kept;
mod mirror;
mod pod_security;
mod random;
mod releases;
mod secrets;
mod standby;
mod stranded;
mod toy;
mod volumes;

use std::sync::Arc;

use serde_json::json;
use verbund_model::resource::CopyPhase;

use self::toy::Toy;
use super::*;
use crate::images::{ImageConfig, ImageNeeds};
use crate::object::{Object, Scope};
use crate::observed::{ObservedObject, Since};
use crate::samples::{
    self, ClusterFixture, EXCLUSIVE, GUARDED, PARALLEL, config_map, copy, deployment, service,
};
use crate::{names, pods};

const HELD: Given = Given {
    is_barred: false,
    right: Right::Held { generation: 7 },
    quiet: SETTLE,
    floor: 0,
    federation: None,
    now: 0,
};
const LOST: Given = Given { right: Right::None, ..HELD };

fn bodies() -> Vec<serde_json::Value> {
    vec![deployment(), service(), config_map()]
}

/// Observes the cluster, carries out one round of actions and returns them.
fn round(toy: &mut Toy, copy: &DesiredCopy, given: Given) -> Vec<Action> {
    round_in(&ClusterFixture::new(), toy, copy, given)
}

fn round_in(
    fixture: &ClusterFixture,
    toy: &mut Toy,
    copy: &DesiredCopy,
    given: Given,
) -> Vec<Action> {
    let actions = reconcile(&copy.workload, Some(copy), &toy.observe(), given, &fixture.context());
    for action in &actions {
        toy.carry_out(&action.act).unwrap();
    }
    toy.settle();
    actions
}

fn phase(actions: &[Action]) -> Option<CopyPhase> {
    actions.iter().find_map(|action| match &action.act {
        Act::Report { phase, .. } => Some(phase.clone()),
        _ => None,
    })
}

/// Runs rounds until only reports and receipts remain, and returns these.
fn settle(toy: &mut Toy, copy: &DesiredCopy, given: Given) -> Vec<Action> {
    for _ in 0..12 {
        let actions = round(toy, copy, given);
        if actions.iter().all(|action| action.act.is_report()) {
            return actions;
        }
    }
    panic!("the copy does not settle");
}

fn acts(actions: &[Action]) -> Vec<&'static str> {
    let name = |act: &Act| match act {
        Act::EnsureNamespace { .. } => "namespace",
        Act::Apply { .. } => "apply",
        Act::Prune { .. } => "prune",
        Act::ForbidPods { .. } => "quota",
        Act::CutTraffic { .. } => "traffic",
        Act::DeletePods { .. } | Act::StopPods { .. } => "pods",
        Act::RestartPods { .. } => "restart",
        Act::MarkStopped { .. } => "mark",
        Act::SignReceipt { .. } => "receipt",
        Act::Report { .. }
        | Act::ReportDatabase { .. }
        | Act::ReportData { .. }
        | Act::ReportStored { .. } => "report",
        Act::SealSecret { .. } => "seal",
        Act::CheckSoon => "check soon",
    };
    actions.iter().map(|action| name(&action.act)).collect()
}

#[test]
fn a_parallel_copy_needs_no_lease() {
    let mut toy = Toy::default();
    let copy = copy(PARALLEL, DesiredRole::Active, 1, &bodies());
    assert_eq!(phase(&settle(&mut toy, &copy, LOST)), Some(CopyPhase::Ready));
    assert_eq!(toy.pods.len(), 2);
}

#[test]
fn a_copy_with_nothing_to_run_is_not_ready() {
    let mut toy = Toy::default();
    let empty = copy(PARALLEL, DesiredRole::Active, 1, &[]);
    let said = phase(&settle(&mut toy, &empty, LOST));
    assert!(
        matches!(&said, Some(CopyPhase::Starting { reason }) if reason.contains("no manifests")),
        "{said:?}"
    );
    let filled = copy(PARALLEL, DesiredRole::Active, 1, &bodies());
    assert_eq!(phase(&settle(&mut toy, &filled, LOST)), Some(CopyPhase::Ready));
}

#[test]
fn exclusive_copy_starts_only_with_its_lease() {
    let copy = copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies());
    for right in
        [Right::None, Right::Starting, Right::Held { generation: 6 }, Right::Held { generation: 8 }]
    {
        let mut toy = Toy::default();
        settle(&mut toy, &copy, Given { right, ..HELD });
        assert!(toy.objects.is_empty(), "{right:?}");
    }
    // Control: with the lease, it starts.
    let mut toy = Toy::default();
    assert_eq!(phase(&settle(&mut toy, &copy, HELD)), Some(CopyPhase::Ready));
}

#[test]
fn delayed_write_cannot_reopen_a_fenced_namespace() {
    let mut toy = Toy::default();
    let copy = copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies());
    let quota = |actions: &[Action]| -> Option<Arc<Object>> {
        actions.iter().find_map(|action| match &action.act {
            Act::EnsureNamespace { objects } => {
                objects.iter().find(|o| o.key.kind.kind == "ResourceQuota").cloned()
            }
            _ => None,
        })
    };
    let closed = quota(&round(&mut toy, &copy, HELD)).unwrap();
    assert_eq!((closed.body["spec"]["hard"]["pods"].as_str(), &closed.expect), (Some("0"), &None));
    let open = quota(&round(&mut toy, &copy, HELD)).unwrap();
    assert_eq!(open.body["spec"]["hard"]["pods"], "4");
    assert!(open.expect.is_some());
    // After a fence, the delayed write that opens the namespace is rejected.
    settle(&mut toy, &copy, LOST);
    assert!(toy.apply(&open).is_err());
}

#[test]
fn a_lost_lease_fences_quota_first() {
    let mut toy = Toy::default();
    let copy = copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies());
    settle(&mut toy, &copy, HELD);
    let actions = round(&mut toy, &copy, LOST);
    assert_eq!(acts(&actions), ["quota", "traffic", "pods", "report"]);
    assert!(actions[..3].iter().all(|action| action.why == Why::NoLease));
    assert!(matches!(&actions[2].act, Act::DeletePods { grace: 3000 }));
    settle(&mut toy, &copy, LOST);
    assert!(toy.pods.is_empty());
    // Pods can start again only with the lease.
    toy.scale_up(1);
    toy.settle();
    assert!(toy.pods.is_empty());
    assert_eq!(phase(&settle(&mut toy, &copy, HELD)), Some(CopyPhase::Ready));
    let service = toy.objects.iter().find(|(key, _)| key.kind.kind == "Service").unwrap().1;
    assert!(
        service["spec"]["selector"][names::CUT].is_null(),
        "the Service must select pods again"
    );
}

#[test]
fn a_lost_lease_leaves_parallel_copies_alone() {
    let mut toy = Toy::default();
    let copy = copy(PARALLEL, DesiredRole::Active, 1, &bodies());
    settle(&mut toy, &copy, HELD);
    assert_eq!(acts(&round(&mut toy, &copy, LOST)), ["report"]);
    assert_eq!(toy.pods.len(), 2);
}

#[test]
fn agent_changes_nothing_just_after_its_start() {
    let mut toy = Toy::default();
    let copy = copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies());
    settle(&mut toy, &copy, HELD);
    let actions = round(&mut toy, &copy, Given { right: Right::Starting, ..HELD });
    assert_eq!(acts(&actions), ["report"]);
    assert_eq!(phase(&actions), Some(CopyPhase::Ready));
}

#[test]
fn exclusive_workload_without_desired_state_is_fenced() {
    let fixture = ClusterFixture::new();
    for (mode, fenced) in [(EXCLUSIVE, true), (PARALLEL, false)] {
        let mut toy = Toy::default();
        let copy = copy(mode, DesiredRole::Active, 1, &bodies());
        settle(&mut toy, &copy, HELD);
        let actions = reconcile(&copy.workload, None, &toy.observe(), LOST, &fixture.context());
        assert_eq!(acts(&actions), if fenced { vec!["quota", "pods"] } else { vec![] });
        assert_eq!(reconcile(&copy.workload, None, &toy.observe(), HELD, &fixture.context()), []);
    }
}

#[test]
fn receipt_is_recorded_before_it_is_signed() {
    let mut toy = Toy::default();
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 4, &bodies()), HELD);
    let stopping = copy(EXCLUSIVE, DesiredRole::Stopping, 4, &bodies());

    assert_eq!(acts(&round(&mut toy, &stopping, HELD)), ["quota", "traffic", "pods"]);
    assert_eq!(
        acts(&round(&mut toy, &stopping, Given { quiet: SETTLE - 1, ..HELD })),
        [""; 0],
        "the copy was not quiet for long enough"
    );

    assert_eq!(acts(&round(&mut toy, &stopping, HELD)), ["mark"]);
    let receipt = round(&mut toy, &stopping, HELD);
    assert_eq!(acts(&receipt), ["receipt"]);
    assert!(matches!(receipt[0].act, Act::SignReceipt { epoch: 4 }));

    // An epoch with a receipt never runs again, but a later one does.
    let again = copy(EXCLUSIVE, DesiredRole::Active, 4, &bodies());
    assert_eq!(acts(&round(&mut toy, &again, HELD)), ["report"]);
    assert!(toy.pods.is_empty());

    let later = copy(EXCLUSIVE, DesiredRole::Active, 5, &bodies());
    assert_eq!(phase(&settle(&mut toy, &later, HELD)), Some(CopyPhase::Ready));
    assert!(toy.pods.values().all(|pod| pod.epoch == 5));
}

#[test]
fn no_receipt_while_a_pod_may_run() {
    let stopping = copy(EXCLUSIVE, DesiredRole::Stopping, 1, &bodies());
    let spoil: [fn(&mut ObservedPod); 2] =
        [|pod| pod.terminating = true, |pod| pod.confirmed = false];
    for spoil in spoil {
        let mut toy = Toy::default();
        settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies()), HELD);
        round(&mut toy, &stopping, HELD);
        let mut observed = toy.observe();

        let mut pod = ObservedPod {
            name: "left".to_owned(),
            epoch: 1,
            terminating: true,
            confirmed: true,
            ..ObservedPod::default()
        };
        let fixture = ClusterFixture::new();
        spoil(&mut pod);
        observed.pods.push(pod.clone());

        assert!(!is_quiet(&observed));
        assert_eq!(
            reconcile(&stopping.workload, Some(&stopping), &observed, HELD, &fixture.context()),
            []
        );

        // Control: once the kubelet confirms its end, the pod no longer counts.
        let last = observed.pods.len() - 1;
        observed.pods[last] = ObservedPod { ended: true, confirmed: true, ..pod };
        let actions =
            reconcile(&stopping.workload, Some(&stopping), &observed, HELD, &fixture.context());
        assert_eq!(acts(&actions), ["mark"]);
    }
}

#[test]
fn vanished_pod_blocks_only_until_its_epoch_is_over() {
    let mut toy = Toy::default();
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies()), HELD);
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Stopping, 1, &bodies()), HELD);
    let later = copy(EXCLUSIVE, DesiredRole::Active, 3, &bodies());

    let mut observed = toy.observe();
    observed.pods.push(ObservedPod {
        name: "left".to_owned(),
        epoch: 1,
        terminating: true,
        trouble: "it vanished".to_owned(),
        ..ObservedPod::default()
    });
    let fixture = ClusterFixture::new();

    let with = |floor| {
        reconcile(
            &later.workload,
            Some(&later),
            &observed,
            Given { floor, ..HELD },
            &fixture.context(),
        )
    };
    let reason =
        "waiting until the copy of an earlier epoch has stopped; pod left: it vanished".to_owned();
    assert_eq!(phase(&with(0)), Some(CopyPhase::Starting { reason }));
    assert!(acts(&with(2)).contains(&"namespace"), "the namespace must be opened");
}

#[test]
fn namespace_is_quiet_only_after_its_quota_status_is_updated() {
    let mut toy = Toy::default();
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Standby, 0, &bodies()), HELD);
    let mut observed = toy.observe();
    assert!(is_quiet(&observed));
    let key = base::quota_key("wohngeld");
    let mut live = (*observed.objects[&key].live).clone();
    live["status"] = json!({});
    observed.objects.insert(key, ObservedObject { live: Arc::new(live), since: Since::Kept });
    assert!(!is_quiet(&observed));
}

#[test]
fn older_epochs_are_only_reported() {
    let mut toy = Toy::default();
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 5, &bodies()), HELD);
    assert_eq!(
        acts(&round(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 4, &bodies()), HELD)),
        ["report"]
    );
    let five = copy(EXCLUSIVE, DesiredRole::Active, 5, &bodies());
    assert_eq!(acts(&round(&mut toy, &five, Given { floor: 6, ..HELD })), ["report"]);
}

#[test]
fn later_epoch_than_the_desired_one_stops_without_the_lease() {
    let mut toy = Toy::default();
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 5, &bodies()), HELD);
    let four = copy(EXCLUSIVE, DesiredRole::Active, 4, &bodies());
    assert_eq!(acts(&round(&mut toy, &four, LOST)), ["quota", "traffic", "pods", "report"]);
}

#[test]
fn pods_of_an_earlier_epoch_stop_first() {
    let mut toy = Toy::default();
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies()), HELD);
    let next = copy(EXCLUSIVE, DesiredRole::Active, 2, &bodies());
    assert_eq!(acts(&round(&mut toy, &next, HELD)), ["quota", "traffic", "pods", "report"]);
    assert_eq!(phase(&settle(&mut toy, &next, HELD)), Some(CopyPhase::Ready));
    assert!(toy.pods.values().all(|pod| pod.epoch == 2));
}

#[test]
fn drift_is_repaired_and_removed_objects_are_pruned() {
    let mut toy = Toy::default();
    settle(&mut toy, &copy(PARALLEL, DesiredRole::Active, 1, &bodies()), LOST);
    let key = toy.objects.keys().find(|key| key.kind.kind == "Deployment").unwrap().clone();
    toy.objects.get_mut(&key).unwrap()["spec"]["replicas"] = 7.into();
    let foreign = ObjectKey::new("v1", "ConfigMap", Some("wohngeld"), "somebody-elses");
    toy.objects.insert(foreign.clone(), config_map());
    // A controller copied the label. Every apply sets an annotation, and this object lacks it, so
    // it does not belong to the agent.
    let copied = ObjectKey::new("discovery.k8s.io/v1", "EndpointSlice", Some("wohngeld"), "web-x");
    toy.objects.insert(
        copied.clone(),
        json!({ "metadata": { "labels": { names::WORKLOAD: "wohngeld" } } }),
    );
    let actions = round(&mut toy, &copy(PARALLEL, DesiredRole::Active, 1, &bodies()[..2]), LOST);
    assert_eq!(acts(&actions), ["apply", "prune", "report"]);
    assert_eq!(actions[0].why, Why::Drifted { field: "spec".to_owned() });
    assert!(
        matches!(&actions[1].act, Act::Prune { objects } if objects.len() == 1 && objects[0].key().name == "settings")
    );
    assert!(toy.objects.contains_key(&foreign) && toy.objects.contains_key(&copied));
}

#[test]
fn changed_job_is_recreated() {
    let job = |image: &str| {
        json!({ "apiVersion": "batch/v1", "kind": "Job", "metadata": { "name": "j" },
                "spec": { "template": { "spec": { "containers": [{ "name": "a", "image": image }] } } } })
    };
    let mut toy = Toy::default();
    settle(&mut toy, &copy(PARALLEL, DesiredRole::Active, 1, &[job("a")]), LOST);
    let changed = copy(PARALLEL, DesiredRole::Active, 1, &[job("b")]);
    let actions = round(&mut toy, &changed, LOST);
    assert_eq!((acts(&actions), &actions[0].why), (vec!["prune", "report"], &Why::Immutable));
    assert_eq!(acts(&round(&mut toy, &changed, LOST)), ["apply", "report"]);
}

#[test]
fn objects_of_other_managers_need_the_take_over_annotation() {
    let fixture = ClusterFixture::new();
    let key = ObjectKey::new("v1", "ConfigMap", Some("wohngeld"), "settings");
    let argo = json!({ "metadata": { "annotations": { "argocd.argoproj.io/tracking-id": "x" } } });
    let flux = json!({ "metadata": { "labels": { "kustomize.toolkit.fluxcd.io/name": "x" } } });
    let plain = json!({ "metadata": {} });
    let other = json!({ "metadata": { "labels": { names::WORKLOAD: "other" } } });

    for (live, refused, even_taken_over) in
        [(argo, true, false), (flux, true, false), (plain, false, false), (other, true, true)]
    {
        let mut taken = config_map();
        taken["metadata"]["annotations"] = json!({ names::TAKE_OVER: "true" });
        for (body, refused) in [(config_map(), refused), (taken, even_taken_over)] {
            let mut toy = Toy::default();
            let copy = copy(PARALLEL, DesiredRole::Active, 1, &[body]);
            round(&mut toy, &copy, LOST);
            toy.objects.retain(|other, _| *other != key);
            let mut observed = toy.observe();
            observed.foreign.insert(key.clone(), Arc::new(live.clone()));

            let actions =
                reconcile(&copy.workload, Some(&copy), &observed, LOST, &fixture.context());
            assert_eq!(
                matches!(phase(&actions), Some(CopyPhase::Failed { .. })),
                refused,
                "{live}"
            );
            assert_eq!(acts(&actions).contains(&"apply"), !refused, "{live}");
        }
    }
}

#[test]
fn a_foreign_namespace_is_left_alone() {
    let fixture = ClusterFixture::new();
    let observed = ObservedCopy { namespace: NamespaceState::Foreign, ..ObservedCopy::default() };
    for role in [
        DesiredRole::Active,
        DesiredRole::Standby,
        DesiredRole::Stopping,
        DesiredRole::Gone { deleted: true },
    ] {
        let copy = copy(EXCLUSIVE, role, 1, &bodies());
        let actions = reconcile(&copy.workload, Some(&copy), &observed, HELD, &fixture.context());
        assert!(actions.iter().all(|action| matches!(action.act, Act::Report { .. })), "{role:?}");
    }
}

#[test]
fn a_standby_is_ready_without_running() {
    let mut toy = Toy::default();
    let standby = copy(EXCLUSIVE, DesiredRole::Standby, 0, &bodies());
    assert_eq!(phase(&settle(&mut toy, &standby, LOST)), Some(CopyPhase::Ready));
    assert!(toy.pods.is_empty());
    toy.scale_up(0);
    assert!(toy.pods.is_empty(), "the quota of a standby must allow no pods");
    assert_eq!(
        phase(&settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies()), HELD)),
        Some(CopyPhase::Ready)
    );
}

#[test]
fn copy_stays_ready_while_a_new_agent_checks_it() {
    let mut toy = Toy::default();
    let copy = copy(PARALLEL, DesiredRole::Active, 1, &bodies());
    settle(&mut toy, &copy, LOST);
    toy.forget();
    let actions = round(&mut toy, &copy, LOST);
    assert!(
        actions
            .iter()
            .filter(|action| matches!(action.act, Act::Apply { .. }))
            .all(|one| one.why == Why::Unsure)
    );
    assert_eq!(phase(&actions), Some(CopyPhase::Ready));
    assert_eq!(acts(&round(&mut toy, &copy, LOST)), ["report"], "the check must not be repeated");
}

#[test]
fn unreadable_kind_does_not_block_others() {
    let fixture = ClusterFixture::new();
    let mut toy = Toy::default();
    let whole = copy(PARALLEL, DesiredRole::Active, 1, &bodies());
    settle(&mut toy, &whole, LOST);
    let mut observed = toy.observe();
    let kind = samples::kind("v1/Service");
    observed.objects.retain(|key, _| key.kind != kind);
    observed.unread.insert(kind, "503".to_owned());
    let mut changed = bodies();
    changed[2]["data"]["a"] = "c".into();
    let changed = copy(PARALLEL, DesiredRole::Active, 1, &changed);
    let actions = reconcile(&changed.workload, Some(&changed), &observed, LOST, &fixture.context());
    assert_eq!(
        acts(&actions),
        ["apply", "report"],
        "the ConfigMap must be applied, but not the unread Service"
    );
    let actions = reconcile(&whole.workload, Some(&whole), &observed, LOST, &fixture.context());
    assert!(
        matches!(phase(&actions), Some(CopyPhase::Starting { reason }) if reason.contains("503"))
    );
}

#[test]
fn protected_objects_are_not_pruned() {
    for (annotation, stays) in [
        (json!({ names::PRUNE: "false" }), true),
        (json!({ "helm.sh/resource-policy": "keep" }), true),
        (json!({}), false),
    ] {
        let mut kept = config_map();
        kept["metadata"]["annotations"] = annotation;
        let mut toy = Toy::default();
        settle(&mut toy, &copy(PARALLEL, DesiredRole::Active, 1, &[deployment(), kept]), LOST);
        settle(&mut toy, &copy(PARALLEL, DesiredRole::Active, 1, &[deployment()]), LOST);
        assert_eq!(toy.objects.keys().any(|key| key.name == "settings"), stays);
    }
}

#[test]
fn paused_workload_is_only_fenced() {
    let mut toy = Toy::default();
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies()), HELD);
    let key = toy.objects.keys().find(|key| key.kind.kind == "Namespace").unwrap().clone();
    toy.objects.get_mut(&key).unwrap()["metadata"]["annotations"][names::PAUSED] = "true".into();
    let changed = copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies()[..1]);
    assert_eq!(acts(&round(&mut toy, &changed, HELD)), ["report"]);
    assert_eq!(acts(&round(&mut toy, &changed, LOST))[..1], ["quota"]);
}

#[test]
fn rejected_manifests_are_reported_and_not_applied() {
    let mut bad = deployment();
    bad["spec"]["template"]["spec"]["hostPID"] = true.into();
    let mut toy = Toy::default();
    let copy = copy(PARALLEL, DesiredRole::Active, 1, &[bad, config_map()]);
    let actions = settle(&mut toy, &copy, LOST);
    assert!(
        matches!(phase(&actions), Some(CopyPhase::Failed { reason }) if reason.contains("hostPID"))
    );
    assert!(toy.objects.is_empty());
}

/// Runs one round of an agent that has this answer about images.
fn round_with(
    toy: &mut Toy,
    copy: &DesiredCopy,
    answer: Option<Result<ImageConfig, String>>,
) -> Vec<Action> {
    let (fixture, observed) = (ClusterFixture::new(), toy.observe());
    let needs = ImageNeeds::of(copy, &observed, fixture.cluster());
    let answers = needs
        .questions()
        .into_iter()
        .filter_map(|question| Some((question, answer.clone()?)))
        .collect();
    let images = needs.answered(&answers);
    let context = Context { images: Some(&images), ..fixture.context() };
    let actions = reconcile(&copy.workload, Some(copy), &observed, HELD, &context);
    actions.iter().for_each(|action| toy.carry_out(&action.act).unwrap());
    toy.settle();
    actions
}

#[test]
fn missing_command_is_taken_from_the_image() {
    let mut silent = deployment();
    silent["spec"]["template"]["spec"]["containers"][0].as_object_mut().unwrap().remove("command");
    let bodies = [config_map(), silent];
    let copy = |role, epoch| copy(GUARDED, role, epoch, &bodies);
    let says =
        || Some(Ok(ImageConfig { entrypoint: vec!["/web".to_owned()], ..ImageConfig::default() }));
    let until_it_rests =
        |toy: &mut Toy,
         copy: &DesiredCopy,
         answer: &dyn Fn() -> Option<Result<ImageConfig, String>>| {
            (0..10)
                .map(|_| round_with(toy, copy, answer()))
                .last()
                .and_then(|actions| phase(&actions))
        };

    // While the command is unknown, everything else is applied, and the reason shows the user a
    // solution.
    let mut toy = Toy::default();
    let active = copy(DesiredRole::Active, 1);
    let away = until_it_rests(&mut toy, &active, &|| {
        Some(Err("registry.example does not answer".to_owned()))
    });
    let Some(CopyPhase::Starting { reason }) = away else { panic!("{away:?}") };
    assert!(
        ["web:1", "registry.example does not answer", "field command"]
            .iter()
            .all(|part| reason.contains(part))
    );
    assert!(toy.pods.is_empty() && toy.objects.keys().any(|key| key.name == "settings"));
    assert_eq!(until_it_rests(&mut toy, &active, &says), Some(CopyPhase::Ready));
    let command = |toy: &Toy| {
        let web = toy.objects.iter().find(|(key, _)| key.kind.kind == "Deployment").unwrap().1;
        web["spec"]["template"]["spec"]["containers"][1]["command"].clone()
    };
    assert_eq!(command(&toy), json!([names::GUARD_PATH, "run", "--", "/web"]));
    // After that, the agent does not write anything, even without an answer from the registry.
    assert_eq!(acts(&round_with(&mut toy, &active, None)), ["report"]);

    // A standby asks in advance, so it can start later without a registry.
    let mut toy = Toy::default();
    let waits = until_it_rests(&mut toy, &copy(DesiredRole::Standby, 0), &|| None);
    assert!(
        matches!(waits, Some(CopyPhase::Starting { .. })),
        "a standby without the command is not ready: {waits:?}"
    );
    assert_eq!(
        until_it_rests(&mut toy, &copy(DesiredRole::Standby, 0), &says),
        Some(CopyPhase::Ready)
    );
    assert_eq!(
        until_it_rests(&mut toy, &copy(DesiredRole::Active, 1), &|| None),
        Some(CopyPhase::Ready)
    );
    assert_eq!(command(&toy), json!([names::GUARD_PATH, "run", "--", "/web"]));
}

#[test]
fn pods_without_lease_are_replaced_once_it_is_held() {
    let mut toy = Toy::default();
    let copy = copy(GUARDED, DesiredRole::Active, 1, &bodies());
    assert_eq!(phase(&settle(&mut toy, &copy, HELD)), Some(CopyPhase::Ready));
    let sleeps = |toy: &mut Toy| {
        let pod = toy.pods.get_mut("web-1").unwrap();
        (pod.ready, pod.had_no_lease) = (false, true);
    };
    sleeps(&mut toy);
    let actions = round(&mut toy, &copy, HELD);
    assert_eq!((acts(&actions), &actions[0].why), (vec!["restart", "report"], &Why::HadNoLease));
    assert!(
        matches!(&actions[0].act, Act::RestartPods { pods, .. } if pods.iter().eq(["web-1"])),
        "only the pod without a lease must be restarted"
    );
    toy.settle();
    assert_eq!(acts(&round(&mut toy, &copy, HELD)), ["report"]);

    // Without the lease, no pods are restarted. Just after the agent's start, nothing is changed.
    sleeps(&mut toy);
    assert_eq!(acts(&round(&mut toy, &copy, Given { right: Right::Starting, ..HELD })), ["report"]);
    assert!(!acts(&round(&mut toy, &copy, LOST)).contains(&"restart"));
}
