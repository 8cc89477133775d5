use verbund_model::NodeId;
use verbund_model::resource::MembershipId;

use super::*;
use crate::desired::{Granted, Read};
use crate::membership::Voters;
use crate::number::{Generation, Nonce};
use crate::renewal::Answer;
use crate::settings::Terms;

const TERMS: Terms = Terms { length: 100, margin: 20 };
const MEMBERSHIP: MembershipId = MembershipId { term: 1, node: 1, index: 5 };

fn workload() -> WorkloadName {
    "melderegister".parse().unwrap()
}

fn desired(index: u64, epoch: Option<u64>) -> Desired {
    let granted = Granted {
        generation: Generation(1),
        opened: 1,
        terms: TERMS,
        longest: TERMS,
        incarnation: Incarnation(4),
    };
    let active = epoch.map(|epoch| (workload(), Epoch(epoch))).into_iter().collect();
    Desired { index, lease: Some(granted), active }
}

fn question(epoch: u64) -> Question {
    Question { workload: workload(), epoch: Epoch(epoch), guard: 77, nonce: Nonce(1) }
}

/// Returns a holder and grants that started at 1,000, with epoch 3 active.
fn agent() -> (Holder, GuardGrants) {
    let mut holder = Holder::start("nord-1".parse().unwrap(), Incarnation(4), 1_000);
    holder.know(MEMBERSHIP, Voters::uniform([NodeId(1)]), 1_000);
    let mut grants = GuardGrants::new();
    holder.adopt(&desired(10, Some(3)), Read::Linearizable { begun: 1_000 }).unwrap();
    grants.adopt(&desired(10, Some(3)));
    (holder, grants)
}

fn follow(holder: &mut Holder, grants: &mut GuardGrants, desired: &Desired) {
    holder.adopt(desired, Read::Followed).unwrap();
    grants.adopt(desired);
}

fn renew(holder: &mut Holder, now: Tick) {
    let renewal = holder.renew(now).unwrap();
    holder.answered(&Answer { renewal, voter: NodeId(1), membership: MEMBERSHIP }, now).unwrap();
}

fn sign(
    grants: &mut GuardGrants,
    holder: &Holder,
    gone: Gone,
    now: Tick,
) -> Result<Stopped, NotYet> {
    grants.may_sign_receipt(&workload(), Epoch(3), gone, holder, now)
}

#[test]
fn a_grant_lasts_as_long_as_the_lease() {
    let (mut holder, mut grants) = agent();
    assert_eq!(grants.answer(&question(3), &holder, 1_000), Err(Denied::NoLease));
    renew(&mut holder, 1_000);
    let grant = grants.answer(&question(3), &holder, 1_040).unwrap();
    assert_eq!(grant, Grant { question: question(3), remaining: 60 });
    assert_eq!(grants.answer(&question(3), &holder, 1_100), Err(Denied::NoLease));
}

#[test]
fn only_the_active_epoch_is_granted() {
    let (mut holder, mut grants) = agent();
    renew(&mut holder, 1_000);
    for epoch in [2, 4] {
        let not_here = Denied::NotHere { workload: workload(), epoch: Epoch(epoch) };
        assert_eq!(grants.answer(&question(epoch), &holder, 1_001), Err(not_here));
    }
    let other = Question { workload: "kataster".parse().unwrap(), ..question(3) };
    assert!(matches!(grants.answer(&other, &holder, 1_001), Err(Denied::NotHere { .. })));
}

#[test]
fn a_stopped_epoch_is_never_granted_again() {
    let (mut holder, mut grants) = agent();
    renew(&mut holder, 1_000);
    follow(&mut holder, &mut grants, &desired(11, None));
    assert!(matches!(grants.answer(&question(3), &holder, 1_001), Err(Denied::NotHere { .. })));
    follow(&mut holder, &mut grants, &desired(12, Some(3)));
    assert!(matches!(grants.answer(&question(3), &holder, 1_002), Err(Denied::NotHere { .. })));
    follow(&mut holder, &mut grants, &desired(13, Some(4)));
    assert!(grants.answer(&question(4), &holder, 1_003).is_ok());
}

#[test]
fn older_desired_state_is_ignored() {
    let (_, mut grants) = agent();
    grants.adopt(&desired(9, None));
    assert_eq!(grants.runs(&workload()), Some(Epoch(3)));
}

#[test]
fn receipt_waits_until_the_last_grant_has_ended() {
    let (mut holder, mut grants) = agent();
    renew(&mut holder, 1_000);
    let wanted = NotYet::Wanted { workload: workload(), epoch: Epoch(3) };
    assert_eq!(sign(&mut grants, &holder, Gone::Expired, 1_001), Err(wanted));
    renew(&mut holder, 1_090);
    grants.answer(&question(3), &holder, 1_100).unwrap();
    follow(&mut holder, &mut grants, &desired(11, None));
    assert_eq!(
        sign(&mut grants, &holder, Gone::Expired, 1_209),
        Err(NotYet::Granted { until: 1_210 })
    );
    assert!(
        !grants.nothing_runs(&workload(), &holder, 1_209)
            && grants.nothing_runs(&workload(), &holder, 1_210)
    );
    let stopped = sign(&mut grants, &holder, Gone::Expired, 1_210).unwrap();
    assert_eq!((stopped.epoch, stopped.incarnation), (Epoch(3), Incarnation(4)));
    assert_eq!(stopped.cluster, *holder.cluster());
}

#[test]
fn confirmed_receipt_waits_until_earlier_grants_have_ended() {
    let (mut holder, mut grants) = agent();
    renew(&mut holder, 1_000);
    renew(&mut holder, 1_090);
    grants.answer(&question(3), &holder, 1_100).unwrap();
    follow(&mut holder, &mut grants, &desired(11, None));
    let earlier = Err(NotYet::EarlierMayGrant { until: 1_120 });
    assert_eq!(sign(&mut grants, &holder, Gone::Confirmed, 1_119), earlier);
    assert!(sign(&mut grants, &holder, Gone::Confirmed, 1_120).is_ok());
}

#[test]
fn restarted_agent_signs_receipts_after_earlier_grants_have_ended() {
    let (mut holder, mut grants) =
        (Holder::start("nord-1".parse().unwrap(), Incarnation(4), 2_000), GuardGrants::new());
    assert_eq!(sign(&mut grants, &holder, Gone::Expired, 2_000), Err(NotYet::NotRead));
    holder.know(MEMBERSHIP, Voters::uniform([NodeId(1)]), 2_000);
    holder.adopt(&desired(11, None), Read::Linearizable { begun: 2_000 }).unwrap();
    grants.adopt(&desired(11, None));
    assert_eq!(sign(&mut grants, &holder, Gone::Expired, 9_000), Err(NotYet::EarlierMayHold));
    renew(&mut holder, 9_000);
    assert_eq!(
        sign(&mut grants, &holder, Gone::Expired, 9_119),
        Err(NotYet::EarlierMayGrant { until: 9_120 })
    );
    assert!(sign(&mut grants, &holder, Gone::Expired, 9_120).is_ok());
}

#[test]
fn a_superseded_agent_grants_and_signs_nothing() {
    let (mut holder, mut grants) = agent();
    renew(&mut holder, 1_000);
    let mut next = desired(12, None);
    next.lease = next.lease.map(|granted| Granted { incarnation: Incarnation(5), ..granted });
    assert!(holder.adopt(&next, Read::Followed).is_err());
    assert_eq!(grants.answer(&question(3), &holder, 1_001), Err(Denied::NoLease));
    grants.adopt(&next);
    assert_eq!(sign(&mut grants, &holder, Gone::Expired, 9_000), Err(NotYet::Superseded));
}
