use super::*;
use crate::number::{Incarnation, Nonce};
use crate::settings::Terms;
use crate::view::OpenLease;

const HOLD: u64 = 10_000;
const ASK: Option<LeaseStep> = Some(LeaseStep::AskEnded(Generation(4)));

const GRANTS: Option<Expiry> = None;
const EXPIRED: Option<Expiry> = Some(Expiry { generation: Generation(4), refused: false, wait: 0 });
const REFUSES: Option<Expiry> = Some(Expiry { generation: Generation(4), refused: true, wait: 0 });

fn cluster() -> ClusterName {
    "nord-1".parse().unwrap()
}

/// Returns the step for generation 4 with five voters, of which the first ones reported `age` ms
/// ago.
fn step(
    reported: &[Option<Expiry>],
    age: u64,
    change: impl FnOnce(&mut LeaseFacts<'_>),
) -> Option<LeaseStep> {
    let report = |expiry: &Option<Expiry>| ExpiryReport {
        age,
        expiries: expiry.iter().map(|one| (cluster(), *one)).collect(),
    };
    let reports = (0..).map(NodeId).zip(reported.iter().map(report)).collect();
    let mut facts = LeaseFacts {
        cluster: &cluster(),
        generation: Generation(4),
        open: true,
        hold: HOLD,
        site_present: true,
        asked: Some(0),
        voters: &Voters::uniform((0..5).map(NodeId)),
        strictness: Strictness::Majority,
        reports: &reports,
    };
    change(&mut facts);
    facts.step()
}

#[test]
fn one_refusal_is_enough_while_the_agent_asks() {
    let one = [GRANTS, GRANTS, GRANTS, GRANTS, REFUSES];
    assert_eq!(step(&one, 0, |_| ()), ASK);
    assert_eq!(step(&one, 0, |facts| facts.asked = Some(RECENT + 1)), None);
    assert_eq!(step(&one, 0, |facts| facts.site_present = false), None);
    assert_eq!(step(&one, 0, |facts| facts.generation = Generation(5)), None);
    assert_eq!(step(&one, RECENT + 1, |_| ()), None);
}

#[test]
fn minority_without_renewals_is_not_asked() {
    assert_eq!(
        step(&[EXPIRED, EXPIRED, GRANTS, GRANTS, GRANTS], 0, |facts| facts.asked = None),
        None
    );
}

#[test]
fn majority_without_renewals_is_asked_although_the_leader_grants() {
    let three = [GRANTS, GRANTS, EXPIRED, EXPIRED, EXPIRED];
    assert_eq!(step(&three, 0, |_| ()), ASK);
    assert_eq!(step(&three, 0, |facts| facts.strictness = Strictness::OneLiar), None);
}

#[test]
fn leader_asks_when_the_reported_wait_is_over() {
    let soon = [EXPIRED.map(|expiry| Expiry { wait: 300, ..expiry }); 5];
    assert_eq!(step(&soon, 299, |_| ()), None);
    assert_eq!(step(&soon, 300, |_| ()), ASK);
}

#[test]
fn voters_without_reports_are_asked_about_a_silent_agent() {
    assert_eq!(step(&[], 0, |facts| facts.asked = Some(HOLD - 1)), None);
    assert_eq!(step(&[], 0, |facts| facts.asked = Some(HOLD)), ASK);
    assert_eq!(step(&[EXPIRED], 0, |facts| facts.asked = None), ASK);
}

#[test]
fn closed_lease_opens_only_for_an_agent_that_asks() {
    assert_eq!(step(&[], 0, |facts| facts.open = false), Some(LeaseStep::Open(Generation(5))));
    assert_eq!(step(&[], 0, |facts| (facts.open, facts.asked) = (false, None)), None);
    assert_eq!(step(&[], 0, |facts| (facts.open, facts.site_present) = (false, false)), None);
}

#[test]
fn outdated_requests_are_not_current() {
    let terms = Terms { length: 100, margin: 20 };
    let (generation, incarnation) = (Generation(4), Incarnation(2));
    let open =
        BTreeMap::from([(cluster(), OpenLease { generation, terms, longest: terms, incarnation })]);
    let closed = BTreeMap::<ClusterName, OpenLease>::new();
    let renewal =
        Renewal { cluster: cluster(), generation, length: 100, nonce: Nonce(1), incarnation };
    let announcement = Renewal { generation: Generation(0), ..renewal.clone() };
    assert!(is_current_request(&renewal, &open) && !is_current_request(&renewal, &closed));
    assert!(
        is_current_request(&announcement, &closed) && !is_current_request(&announcement, &open)
    );

    for outdated in [
        Renewal { generation: Generation(3), ..renewal.clone() },
        Renewal { incarnation: Incarnation(1), ..renewal.clone() },
        Renewal { incarnation: Incarnation(3), ..renewal.clone() },
        Renewal { length: 101, ..renewal.clone() },
    ] {
        assert!(!is_current_request(&outdated, &open), "{outdated:?}");
    }
}
