//! Volumes and other data stay when a copy moves away, and when its workload is deleted.

use super::*;

#[test]
fn volumes_stay_after_a_move_and_after_deletion() {
    let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "data" }, "spec": {} });
    let bodies: Vec<_> = bodies().into_iter().chain([claim]).collect();

    for deleted in [true, false] {
        let mut toy = Toy::default();
        settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies), HELD);
        settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Gone { deleted: false }, 1, &[]), HELD);
        assert!(toy.pods.is_empty());
        assert!(toy.objects.keys().any(|key| key.kind.kind == "PersistentVolumeClaim"));
        assert!(
            toy.objects
                .keys()
                .all(|key| key.kind.kind != "Deployment" && key.kind.kind != "Service")
        );

        toy.scale_up(1);
        assert!(toy.pods.is_empty(), "a closed namespace must start no pods");

        if deleted {
            settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Gone { deleted }, 1, &[]), HELD);
            assert!(toy.objects.keys().any(|key| key.kind.kind == "PersistentVolumeClaim"));
        } else {
            // If the copy returns, it finds its volumes.
            settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 2, &bodies), HELD);
            assert_eq!(toy.pods.len(), 2);
        }
    }
}

/// Returns a cluster that has run epoch 2 of a workload with a volume, and was then told that it is
/// gone.
fn after_gone(last: u64, deleted: bool) -> Toy {
    let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "data" }, "spec": {} });
    let bodies: Vec<_> = bodies().into_iter().chain([claim]).collect();

    let mut toy = Toy::default();
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 2, &bodies), HELD);
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Gone { deleted }, last, &[]), HELD);
    toy
}

#[test]
fn deletion_of_an_earlier_workload_keeps_the_namespace() {
    let has_namespace = |last| {
        let mut toy = Toy::default();
        settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 2, &bodies()), HELD);
        settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Gone { deleted: true }, last, &[]), HELD);
        toy.namespace().is_some()
    };

    assert!(has_namespace(1));
    assert!(!has_namespace(2));
    assert!(!has_namespace(0), "an earlier daemon does not send the epoch");
}

#[test]
fn only_its_organisation_gets_the_volumes_of_a_lost_workload() {
    let own = copy(EXCLUSIVE, DesiredRole::Active, 9, &bodies());
    let other = DesiredCopy { organisation: "other".parse().unwrap(), ..own.clone() };
    let starts = |mut toy: Toy, copy: &DesiredCopy| {
        phase(&settle(&mut toy, copy, HELD)) == Some(CopyPhase::Ready)
    };

    for (last, deleted) in [(0, false), (1, true)] {
        assert!(starts(after_gone(last, deleted), &own));
        assert!(!starts(after_gone(last, deleted), &other));
    }
    assert!(
        starts(after_gone(2, false), &other),
        "the log knows this workload, and may have handed it over"
    );
}

/// Deleting a StatefulSet can delete its claims, and only an operator knows what its custom
/// resources own.
#[test]
fn objects_that_may_own_data_stay_after_a_move() {
    let set = json!({ "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": { "name": "db" },
        "spec": { "persistentVolumeClaimRetentionPolicy": { "whenDeleted": "Delete" },
                  "template": { "spec": { "containers": [{ "name": "db", "image": "db" }] } } } });
    let definition = json!({ "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": { "name": "clusters.db" },
        "spec": { "group": "db", "scope": "Namespaced", "names": { "kind": "Cluster" }, "versions": [{ "name": "v1" }] },
        "status": { "conditions": [{ "type": "Established", "status": "True" }] } });
    let cluster = json!({ "apiVersion": "db/v1", "kind": "Cluster", "metadata": { "name": "db" } });
    let mut fixture = ClusterFixture::new();
    fixture.scopes.insert(samples::kind("db/v1/Cluster"), Scope::Namespaced);
    fixture.listed.insert(samples::kind("apiextensions.k8s.io/v1/CustomResourceDefinition"));
    let all = [set, definition, cluster, service(), config_map()];

    for left in [DesiredRole::Gone { deleted: false }, DesiredRole::Standby] {
        let mut toy = Toy::default();
        for (role, epoch) in [(DesiredRole::Active, 1), (left, 1)] {
            let bodies = if role == DesiredRole::Active { &all[..] } else { &all[4..] };
            let copy = copy(PARALLEL, role, epoch, bodies);
            // An agent of an earlier release applied the policy as it was written.
            for (_, live) in
                toy.objects.iter_mut().filter(|(key, _)| key.kind.kind == "StatefulSet")
            {
                live["spec"] = all[0]["spec"].clone();
            }

            for _ in 0..8 {
                for action in
                    reconcile(&copy.workload, Some(&copy), &toy.observe(), LOST, &fixture.context())
                {
                    toy.carry_out(&action.act).unwrap();
                }
                toy.establish();
                toy.settle();
            }
        }

        let kinds: Vec<&str> = toy.objects.keys().map(|key| key.kind.kind.as_str()).collect();
        for kind in ["StatefulSet", "CustomResourceDefinition", "Cluster"] {
            assert!(kinds.contains(&kind), "{left:?}: {kind} is gone: {kinds:?}");
        }
        assert!(
            !kinds.contains(&"Service"),
            "control: an object without data must be deleted: {kinds:?}"
        );
    }
}
