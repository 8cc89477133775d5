//! The leader closes or replaces a lease generation that voters refuse, while the agent keeps asking.

use std::sync::{Arc, Mutex};

use verbund_control::{Controller, LocalObservations, Port, Said};
use verbund_lease::{Expiry, ExpiryReport, Generation, MembershipId};
use verbund_machine::State;
use verbund_model::Command;
use verbund_model::resource::{Millis, SignedFinding, VoterFinding};

use crate::Node;
use crate::country::{Country, ended, unreachable};
use crate::support::build::name;

/// A leader whose voters refuse generation 1 of `c-site-b`.
struct Leader {
    node: Node,
    refusals: Vec<SignedFinding>,
}

impl Port for Leader {
    fn leads(&self) -> bool {
        true
    }

    fn state(&self) -> Arc<State> {
        self.node.state()
    }

    fn now(&self) -> Millis {
        self.node.now()
    }

    async fn observations(&self) -> LocalObservations {
        let expiry = Expiry { generation: Generation(1), refused: true, wait: 0 };
        let report = ExpiryReport { age: 0, expiries: [(name("c-site-b"), expiry)].into() };
        let reports = self.refusals.iter().map(|refusal| (refusal.node, report.clone())).collect();
        LocalObservations { reports, ..self.node.observations().await }
    }

    async fn find(&self, _: &VoterFinding) -> Vec<SignedFinding> {
        self.refusals.clone()
    }

    async fn say(&self, command: Command) -> Result<(), Said> {
        let said = self.node.say(command).await;
        assert_eq!(said, Ok(()), "each refusal is an entry in the log");
        said
    }
}

/// Runs one round, and returns the lease's generation and whether it is open. Each refusal is given by its voter, and by the number
/// of entries by which its membership is outdated.
async fn after_a_round(country: Country, refusals: &[(usize, u64)]) -> (u64, bool) {
    let in_force = country.membership();
    let sign = |&(voter, behind): &(usize, u64)| {
        country.signed(&ended("c-site-b", 1), voter, MembershipId { index: in_force.index - behind, ..in_force })
    };
    let refusals = refusals.iter().map(sign).collect();
    let leader = Arc::new(Leader { node: Node(Mutex::new(country)), refusals });

    Controller::new(Arc::clone(&leader)).round().await;
    let state = leader.state();
    let lease = &state.lease(&name("c-site-b")).unwrap().value;
    (lease.generation, lease.open)
}

#[tokio::test(start_paused = true)]
async fn generation_without_refusals_stays() {
    assert_eq!(after_a_round(Country::new(), &[]).await, (1, true));
}

#[tokio::test(start_paused = true)]
async fn generation_that_a_majority_refuses_is_closed() {
    assert_eq!(after_a_round(Country::new(), &[(0, 0), (2, 0)]).await, (1, false));
}

#[tokio::test(start_paused = true)]
async fn generation_that_one_voter_refuses_is_replaced() {
    assert_eq!(after_a_round(Country::new(), &[(2, 0)]).await, (2, true));
}

#[tokio::test(start_paused = true)]
async fn outdated_refusal_does_not_hide_a_current_one() {
    assert_eq!(after_a_round(Country::new(), &[(0, 1), (2, 0)]).await, (2, true));
}

#[tokio::test(start_paused = true)]
async fn generation_of_a_lost_site_is_not_replaced() {
    let mut country = Country::new();
    country.find(&unreachable("site-b", 0));
    assert_eq!(after_a_round(country, &[(2, 0)]).await, (1, true));
}
