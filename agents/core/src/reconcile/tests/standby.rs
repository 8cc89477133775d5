//! Replicas run at a standby, so that data is there before a failover needs it.

use serde_json::Value;

use super::*;

/// Returns an object with a pod template that exists at both copies.
pub(super) fn replica(kind: &str, name: &str) -> Value {
    let metadata = json!({ "name": name, "annotations": { names::ROLE: "both" } });
    json!({ "apiVersion": "apps/v1", "kind": kind, "metadata": metadata, "spec": deployment()["spec"] })
}

fn standby() -> DesiredCopy {
    copy(EXCLUSIVE, DesiredRole::Standby, 0, &[deployment(), replica("Deployment", "db")])
}

fn active(epoch: u64) -> DesiredCopy {
    DesiredCopy { role: DesiredRole::Active, epoch, ..standby() }
}

fn pods(toy: &Toy) -> Vec<&str> {
    toy.pods.values().filter(|pod| !pod.terminating).map(|pod| pod.name.as_str()).collect()
}

#[test]
fn standby_runs_only_replicas() {
    let mut toy = Toy::default();
    assert_eq!(phase(&settle(&mut toy, &standby(), LOST)), Some(CopyPhase::Ready));
    assert_eq!(pods(&toy), ["db-0", "db-1"]);
    toy.scale_up(0);
    assert_eq!(pods(&toy), ["db-0", "db-1"]);
}

#[test]
fn activation_does_not_restart_replicas() {
    let mut toy = Toy::default();
    settle(&mut toy, &standby(), LOST);
    let spec = |toy: &Toy| {
        toy.objects.iter().find(|(key, _)| key.name == "db").map(|(_, body)| body["spec"].clone())
    };
    let before = spec(&toy);
    // The agent may learn of the activation before it holds the lease.
    for right in [Right::None, Right::Starting, Right::Held { generation: 7 }] {
        for _ in 0..6 {
            let actions = round(&mut toy, &active(5), Given { right, ..HELD });
            assert!(!acts(&actions).contains(&"pods"), "{right:?}: {actions:?}");
            assert!(pods(&toy).contains(&"db-0"), "{right:?}");
        }
    }
    assert_eq!(phase(&settle(&mut toy, &active(5), HELD)), Some(CopyPhase::Ready));
    assert_eq!(pods(&toy), ["db-0", "db-1", "web-0", "web-1"]);
    assert_eq!(spec(&toy), before);
    // Control: without the lease, an active copy is fenced with its replicas.
    assert!(acts(&round(&mut toy, &active(5), LOST)).contains(&"pods"));
}

#[test]
fn next_activation_waits_for_replicas_of_the_last() {
    let mut toy = Toy::default();
    settle(&mut toy, &active(1), HELD);
    // The pods are deleted, but still running.
    let actions = reconcile_once(&mut toy, &active(2));
    assert_eq!(acts(&actions)[..1], ["quota"]);
    for _ in 0..5 {
        let actions = reconcile_once(&mut toy, &active(2));
        assert!(!acts(&actions).contains(&"namespace"), "{actions:?}");
    }
    toy.settle();
    assert_eq!(phase(&settle(&mut toy, &active(2), HELD)), Some(CopyPhase::Ready));
}

/// Carries out one round while controllers and kubelet do nothing.
fn reconcile_once(toy: &mut Toy, copy: &DesiredCopy) -> Vec<Action> {
    let fixture = ClusterFixture::new();
    let actions = reconcile(&copy.workload, Some(copy), &toy.observe(), HELD, &fixture.context());
    actions.iter().for_each(|action| toy.carry_out(&action.act).unwrap());
    actions
}

#[test]
fn former_active_copy_stops_before_its_replicas_run_at_the_standby() {
    let mut toy = Toy::default();
    settle(&mut toy, &active(5), HELD);
    let standby = DesiredCopy { epoch: 5, ..standby() };
    assert_eq!(acts(&round(&mut toy, &standby, LOST))[..1], ["quota"]);
    assert!(pods(&toy).is_empty());
    settle(&mut toy, &standby, LOST);
    assert_eq!(pods(&toy), ["db-0", "db-1"]);
}

#[test]
fn receipt_waits_for_replicas() {
    let mut toy = Toy::default();
    settle(&mut toy, &standby(), LOST);
    let stopping = DesiredCopy { role: DesiredRole::Stopping, ..standby() };
    let actions = round(&mut toy, &stopping, LOST);
    assert!(
        acts(&actions).contains(&"pods") && !acts(&actions).contains(&"receipt"),
        "{actions:?}"
    );
    assert!(acts(&settle(&mut toy, &stopping, LOST)).contains(&"receipt"));
    assert!(pods(&toy).is_empty());
}

/// The StatefulSet is not deleted, because it may own data. It must not run at both copies.
#[test]
fn replica_that_loses_its_role_stops_at_the_standby() {
    let mut toy = Toy::default();
    let both = [replica("StatefulSet", "db"), replica("Deployment", "cache")];
    (0..4).for_each(|_| {
        drop(round(&mut toy, &copy(EXCLUSIVE, DesiredRole::Standby, 0, &both), LOST))
    });
    assert_eq!(pods(&toy), ["cache-0", "cache-1"]);
    let only_cache = copy(EXCLUSIVE, DesiredRole::Standby, 0, &both[1..]);
    let told = phase(&settle(&mut toy, &only_cache, LOST));
    assert!(
        matches!(&told, Some(CopyPhase::Failed { reason }) if reason.contains("StatefulSet wohngeld/db")),
        "{told:?}"
    );
    assert!(pods(&toy).is_empty());
    // Once it has its role back, replicas run again.
    (0..4).for_each(|_| {
        drop(round(&mut toy, &copy(EXCLUSIVE, DesiredRole::Standby, 0, &both), LOST))
    });
    assert_eq!(pods(&toy), ["cache-0", "cache-1"]);
}

/// Returns a copy with an application, and with a receiver of this kind that exists only at the
/// standby.
fn with_receiver(kind: &str, role: DesiredRole, epoch: u64) -> DesiredCopy {
    let mut receiver = replica(kind, "receiver");
    receiver["metadata"]["annotations"][names::ROLE] = "standby".into();
    copy(EXCLUSIVE, role, epoch, &[deployment(), receiver])
}

fn has_receiver(toy: &Toy) -> bool {
    toy.objects.keys().any(|key| key.name == "receiver")
}

#[test]
fn role_standby_runs_only_at_the_standby() {
    let mut toy = Toy::default();
    let ready = settle(&mut toy, &with_receiver("Deployment", DesiredRole::Active, 1), HELD);
    assert_eq!((phase(&ready), pods(&toy)), (Some(CopyPhase::Ready), vec!["web-0", "web-1"]));
    let ready = settle(&mut toy, &with_receiver("Deployment", DesiredRole::Standby, 1), LOST);
    assert_eq!(
        (phase(&ready), pods(&toy)),
        (Some(CopyPhase::Ready), vec!["receiver-0", "receiver-1"])
    );
}

#[test]
fn activation_waits_until_pods_of_the_standby_have_ended() {
    let mut toy = Toy::default();
    settle(&mut toy, &with_receiver("Deployment", DesiredRole::Standby, 0), LOST);
    let active = with_receiver("Deployment", DesiredRole::Active, 2);
    assert_eq!(acts(&reconcile_once(&mut toy, &active)), ["prune", "report"]);
    assert!(!has_receiver(&toy));
    toy.pods.values_mut().for_each(|pod| pod.terminating = true);
    let actions = reconcile_once(&mut toy, &active);
    assert_eq!(acts(&actions), ["report"]);
    let told = phase(&actions);
    assert!(
        matches!(&told, Some(CopyPhase::Starting { reason }) if reason.contains("pod receiver-0")),
        "{told:?}"
    );
    toy.settle();
    assert_eq!(phase(&settle(&mut toy, &active, HELD)), Some(CopyPhase::Ready));
    assert_eq!(pods(&toy), ["web-0", "web-1"]);
}

/// The simulated cluster has no garbage collector, so pods outlive their Deployment.
#[test]
fn activation_stops_orphaned_pods_of_the_standby() {
    let mut toy = Toy::default();
    settle(&mut toy, &with_receiver("Deployment", DesiredRole::Standby, 0), LOST);
    settle(&mut toy, &with_receiver("Deployment", DesiredRole::Active, 2), HELD);
    assert_eq!(pods(&toy), ["web-0", "web-1"]);
}

#[test]
fn role_standby_is_removed_even_if_its_kind_may_hold_data() {
    let without = copy(EXCLUSIVE, DesiredRole::Standby, 0, &[deployment()]);
    for (next, given) in
        [(with_receiver("StatefulSet", DesiredRole::Active, 2), HELD), (without, LOST)]
    {
        let mut toy = Toy::default();
        (0..4).for_each(|_| {
            drop(round(&mut toy, &with_receiver("StatefulSet", DesiredRole::Standby, 0), LOST))
        });
        assert!(has_receiver(&toy));
        settle(&mut toy, &next, given);
        assert!(!has_receiver(&toy), "{:?}", next.role);
    }
}
