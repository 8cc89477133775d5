//! The leader closes or replaces a lease generation that voters refuse, while the agent keeps
//! asking.

use std::sync::Arc;

use verbund_control::{Controller, LocalObservations, Port as _};
use verbund_identity::Directive;
use verbund_lease::{Expiry, ExpiryReport, Generation, MembershipId};
use verbund_model::Command;
use verbund_model::resource::{SignedDirective, SignedFinding, VoterFinding};

use crate::leader::{Leader, Voters};
use crate::scenario::{Scenario, ended, unreachable};
use crate::support::build::name;

/// Voters that refuse generation 1 of `c-site-b`.
struct Refusals(Vec<SignedFinding>);

impl Voters for Refusals {
    fn observe(&self, observations: &mut LocalObservations) {
        let expiry = Expiry { generation: Generation(1), refused: true, wait: 0 };
        let report = ExpiryReport { age: 0, expiries: [(name("c-site-b"), expiry)].into() };
        observations.reports =
            self.0.iter().map(|refusal| (refusal.node, report.clone())).collect();
    }

    fn confirm(&self, _: &VoterFinding, _: &Scenario) -> Vec<SignedFinding> {
        self.0.clone()
    }
}

/// Runs one round, and returns the lease's generation and whether it is open. Each refusal is given
/// by its voter, and by the number of entries by which its membership is outdated.
async fn after_a_round(scenario: Scenario, refusals: &[(usize, u64)]) -> (u64, bool) {
    let in_force = scenario.membership();
    let sign = |&(voter, behind): &(usize, u64)| {
        scenario.signed(
            &ended("c-site-b", 1),
            voter,
            MembershipId { index: in_force.index - behind, ..in_force },
        )
    };
    let refusals = Refusals(refusals.iter().map(sign).collect());
    let leader = Leader::new(scenario, refusals);

    Controller::new(Arc::clone(&leader)).round().await;
    let state = leader.state();
    let lease = &state.lease(&name("c-site-b")).unwrap().value;
    (lease.generation, lease.open)
}

#[tokio::test(start_paused = true)]
async fn generation_without_refusals_stays() {
    assert_eq!(after_a_round(Scenario::new(), &[]).await, (1, true));
}

#[tokio::test(start_paused = true)]
async fn generation_that_a_majority_refuses_is_closed() {
    assert_eq!(after_a_round(Scenario::new(), &[(0, 0), (2, 0)]).await, (1, false));
}

#[tokio::test(start_paused = true)]
async fn generation_that_one_voter_refuses_is_replaced() {
    assert_eq!(after_a_round(Scenario::new(), &[(2, 0)]).await, (2, true));
}

#[tokio::test(start_paused = true)]
async fn outdated_refusal_does_not_hide_a_current_one() {
    assert_eq!(after_a_round(Scenario::new(), &[(0, 1), (2, 0)]).await, (2, true));
}

#[tokio::test(start_paused = true)]
async fn generation_of_a_lost_site_is_not_replaced() {
    let mut scenario = Scenario::new();
    scenario.find(&unreachable("site-b", 0));
    assert_eq!(after_a_round(scenario, &[(2, 0)]).await, (1, true));
}

/// The same voters, which also enforce an exclusion that the log does not have yet.
struct Enforcing(Refusals, SignedDirective);

impl Voters for Enforcing {
    fn observe(&self, observations: &mut LocalObservations) {
        self.0.observe(observations);
        observations.directives.insert(Directive::hash_of(&self.1), self.1.clone());
    }

    fn confirm(&self, finding: &VoterFinding, scenario: &Scenario) -> Vec<SignedFinding> {
        self.0.confirm(finding, scenario)
    }
}

#[tokio::test(start_paused = true)]
async fn lease_ends_only_after_the_log_has_the_exclusion() {
    let scenario = Scenario::new();
    let sign = |voter| scenario.signed(&ended("c-site-b", 1), voter, scenario.membership());
    let refusals = Refusals([1, 2].map(sign).into());
    let Command::RecordDirective { directive } = crate::exclusion(&scenario, "nord") else {
        unreachable!()
    };
    let hash = Directive::hash_of(&directive);
    let leader = Leader::new(scenario, Enforcing(refusals, directive));
    let mut controller = Controller::new(Arc::clone(&leader));
    let is_open = || leader.state().lease(&name("c-site-b")).unwrap().value.open;

    controller.round().await;
    assert!(leader.state().directive(&hash).is_some() && is_open());
    controller.round().await;
    assert!(!is_open());
}
