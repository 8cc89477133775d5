//! Workloads leave a site that is excluded or suspended.

use super::*;

/// Places a workload with a standby. Returns the clusters of the active copy and of the standby.
fn placed(mode: Mode, failover: FailoverAuthority) -> (Scenario, String, String) {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    let far = Standby { distance: verbund_model::resource::DistanceClass::Betriebsredundant };
    let mut spec = spec(mode, failover, Some(far));
    spec.requirements.sites = [name("site-b"), name("site-c"), name("nord")].into();
    scenario.federation.act(&ada, apply("w", spec));
    let copies = scenario.placement("w").copies;
    let of = |role| copies.iter().find(|copy| copy.role == role).unwrap().cluster.to_string();
    (scenario, of(Active), of(Reserved))
}

fn site_of(cluster: &str) -> &str {
    cluster.trim_start_matches("c-")
}

#[test]
fn parallel_workload_moves_with_the_exclusion() {
    for failover in [FailoverAuthority::Automatic, FailoverAuthority::Ask] {
        let (mut scenario, old, standby) = placed(Mode::Parallel { copies: 1 }, failover);
        let order = site_order(&scenario.federation, site_of(&old));
        let told = scenario.federation.state.impact(&order, scenario.federation.clock);

        exclude(&mut scenario, order);

        let placement = scenario.placement("w");
        assert_eq!(placement.cause, Cause::Excluded);
        assert_eq!(scenario.active("w")[0].cluster, name(&standby), "the standby must take over");
        assert!(
            placement.copies.iter().all(|copy| copy.cluster != name(&old)),
            "the old copy must be gone"
        );
        assert_eq!(
            placement.copies.iter().filter(|copy| copy.role == Reserved).count(),
            1,
            "the workload must get a new standby"
        );
        let change = &scenario.federation.state.change(&placement.change).unwrap().value;
        assert_eq!(change.description, "moved because a site was excluded");

        // The preview had announced exactly this.
        assert_eq!((told.workloads.len(), told.workloads[0].protection), (1, Protection::Parallel));
        let to: BTreeSet<_> = placement.copies.iter().map(|copy| copy.cluster.clone()).collect();
        assert_eq!(told.workloads[0].to, to);
        assert!(told.workloads[0].fits && told.workloads[0].active);
        let due = scenario.federation.state.is_due(&workload("w"), scenario.federation.clock);
        assert!(!due, "the workload must need no further plan");
    }
}

#[test]
fn exclusive_workload_moves_after_its_lease_has_ended() {
    let mode = Mode::Exclusive { fence: FenceLevel::Guard };
    let (mut scenario, old, standby) = placed(mode, FailoverAuthority::Ask);
    let order = site_order(&scenario.federation, site_of(&old));

    let told = scenario.federation.state.impact(&order, scenario.federation.clock);
    assert_eq!(told.workloads[0].protection, Protection::Time);
    assert_eq!(told.workloads[0].waiting, Some(Waiting::Fence { cluster: name(&old) }));

    exclude(&mut scenario, order);
    let lease = scenario.federation.state.lease(&name(&old)).unwrap().value.clone();
    assert!(lease.open, "an exclusion must not shorten a lease");
    assert_eq!(scenario.placement("w").waiting, Some(Waiting::Fence { cluster: name(&old) }));
    assert!(scenario.active("w").is_empty());
    assert!(scenario.copies("w").contains(&(old.clone(), Stopping, 1)));

    // Neither the agent's receipt nor the operator's confirmation counts. No new lease is opened
    // there.
    let agent = scenario.agent(&old);
    let receipt = Command::Receipt { cluster: name(&old), workload: workload("w"), epoch: 1 };
    assert!(matches!(scenario.refused_everywhere(&agent, receipt), Refusal::KeyRevoked { .. }));

    let others: Vec<usize> =
        (0..3).filter(|n| ["nord", "site-b", "site-c"][*n] != site_of(&old)).collect();
    let command = scenario.verdict(&ended(&old, 1), &others);
    let by = scenario.node(others[0]);
    scenario.federation.act(&by, command);
    let open = Command::OpenLease { cluster: name(&old), generation: 2, refusal: None };
    excluded(&scenario.refused_everywhere(&by, open), site_of(&old));

    // The move is due without a decision by a person, because the threshold of coordinators ordered
    // the exclusion.
    assert!(scenario.federation.state.is_due(&workload("w"), scenario.federation.clock));
    scenario.federation.act(&by, Command::Replan { workload: workload("w") });
    assert_eq!(scenario.active("w")[0].cluster, name(&standby));
    assert_eq!(scenario.active("w")[0].epoch, 2);
    assert!(
        scenario.copies("w").contains(&(old, Stopping, 1)),
        "the old copy must be listed until somebody confirms that it has stopped"
    );
}

#[test]
fn fence_level_agent_needs_a_coordinators_confirmation() {
    let mode = Mode::Exclusive { fence: FenceLevel::Agent };
    let (mut scenario, old, standby) = placed(mode, FailoverAuthority::Automatic);
    let order = site_order(&scenario.federation, site_of(&old));
    let told = scenario.federation.state.impact(&order, scenario.federation.clock);
    assert_eq!(told.workloads[0].protection, Protection::Confirmation);

    exclude(&mut scenario, order);
    let others: Vec<usize> =
        (0..3).filter(|n| ["nord", "site-b", "site-c"][*n] != site_of(&old)).collect();
    let command = scenario.verdict(&ended(&old, 1), &others);
    let by = scenario.node(others[0]);
    scenario.federation.act(&by, command);
    assert!(
        !scenario.federation.state.is_due(&workload("w"), scenario.federation.clock),
        "the workload must not become due by time alone"
    );

    let fence = Command::ConfirmFence { workload: workload("w"), cluster: name(&old), epoch: 1 };
    for chef in scenario.chefs.clone() {
        let refusal = scenario.refused_everywhere(&chef, fence.clone());
        let Refusal::NotAuthorised { needed, .. } = &refusal else { panic!("{refusal:?}") };
        assert_eq!(needed.to_string(), "a coordinator");
    }

    let coordinator = scenario.federation.coordinator(1);
    scenario.federation.act(&coordinator, fence);
    assert_eq!(scenario.active("w")[0].cluster, name(&standby));
    assert_eq!(scenario.active("w")[0].epoch, 2);
}

#[test]
fn workloads_leave_a_suspended_site() {
    let (mut scenario, old, standby) =
        placed(Mode::Exclusive { fence: FenceLevel::Guard }, FailoverAuthority::Automatic);
    let site = site_of(&old).to_owned();
    let coordinator = scenario.federation.coordinator(2);
    let suspend = Command::SuspendSite { name: name(&site) };
    let ada = scenario.ada();

    assert!(matches!(
        scenario.refused_everywhere(&ada, suspend.clone()),
        Refusal::NotAuthorised { .. }
    ));

    scenario.federation.act(&coordinator, suspend.clone());
    assert!(matches!(scenario.federation.act(&coordinator, suspend), Accepted::Unchanged { .. }));
    assert_eq!(
        scenario.federation.state.site(&name(&site)).unwrap().value.standing,
        Standing::Suspended
    );
    assert_eq!(
        voter_plan(&scenario.federation.state).voters.len(),
        3,
        "the suspended site must keep its vote"
    );

    // The site's node and agent may still act, but nothing new is placed there.
    let number = ["nord", "site-b", "site-c"].iter().position(|other| *other == site).unwrap();
    let by = scenario.node(number);
    assert!(scenario.federation.state.is_due(&workload("w"), scenario.federation.clock));
    scenario.federation.act(&by, Command::Replan { workload: workload("w") });
    assert_eq!(scenario.placement("w").cause, Cause::Misplaced);
    assert_eq!(
        scenario.placement("w").waiting,
        Some(Waiting::Fence { cluster: name(&old) }),
        "the move must wait until the old copy has stopped"
    );

    assert!(matches!(scenario.receipt("w", &old, 1), Outcome::Accepted(Accepted::Changed { .. })));
    assert_eq!(scenario.active("w")[0].cluster, name(&standby));
    let why = scenario.federation.state.why(&workload("w"), scenario.federation.clock).unwrap();
    let there = why.clusters.iter().find(|cluster| cluster.cluster == name(&old)).unwrap();
    assert!(!there.fits());

    let resume = Command::ResumeSite { name: name(&site) };
    scenario.federation.act(&coordinator, resume.clone());
    assert!(matches!(scenario.federation.act(&coordinator, resume), Accepted::Unchanged { .. }));
    assert_eq!(
        scenario.federation.state.site(&name(&site)).unwrap().value.standing,
        Standing::Active
    );

    let unknown = Command::SuspendSite { name: name("nirgends") };
    assert!(matches!(scenario.refused_everywhere(&coordinator, unknown), Refusal::NotFound { .. }));
}
