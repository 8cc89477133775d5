//! A replica that cannot follow is discarded only if the primary has every row.

use super::*;

/// Returns a detached standby whose log says that it cannot catch up.
fn stuck_standby() -> Site {
    let mut site = Site::standby();
    site.seen = Seen {
        sample: Some(Sample { receiving: false, ..REPLICA }),
        hopeless: true,
        ..Seen::default()
    };
    site.follow(
        DesiredRole::Standby,
        0,
        Replication { state: ReplicaState::Detached, ..log("beta", "alpha") },
    );
    site
}

#[test]
fn stuck_replica_is_discarded_once_the_primary_has_every_row() {
    let mut site = stuck_standby();
    let actions = site.compare(Stuck { end: END, contained: Some(true), proofs: 1 });

    assert_eq!(reports(&actions)[0], &DatabaseReport::Discarded { lineage: 10 });
    assert!(site.live().is_some());
}

#[test]
fn stuck_replica_without_a_sample_is_kept_and_names_the_way_out() {
    let mut site = stuck_standby();
    site.seen.sample = None;
    let actions = site.compare(Stuck { end: END, contained: Some(true), proofs: 1 });

    assert!(reports(&actions).is_empty() && site.live().is_some());
    assert!(format!("{actions:?}").contains("gives no metrics; save what you need"), "{actions:?}");
}

#[test]
fn stuck_replica_is_kept_without_a_proof() {
    let proof = Stuck { end: END, contained: Some(true), proofs: 1 };
    let others = [
        Stuck { contained: None, ..proof },
        Stuck { contained: Some(false), ..proof },
        Stuck { end: WalEnd { position: 99, ..END }, ..proof },
        Stuck { proofs: Stuck::MAX_COPIES + 1, ..proof },
    ];
    for stuck in others {
        let mut site = stuck_standby();
        assert!(reports(&site.run()).is_empty(), "log format 6 has no proofs");

        // The log does not count a copy that never received rows.
        site.copy
            .database
            .as_mut()
            .unwrap()
            .replication
            .as_mut()
            .unwrap()
            .copies
            .remove(&cluster("alpha"));
        let actions = site.compare(stuck);

        assert!(reports(&actions).is_empty() && site.live().is_some(), "{stuck:?}");
        assert!(
            !matches!(phase(&actions), Some(CopyPhase::Ready)) && site.pods() == ["db-0"],
            "{stuck:?}"
        );
    }
}
