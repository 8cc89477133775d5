//! A node that is silent or appends nothing loses its vote, although its site is present.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};

use verbund_control::{Controller, LocalObservations, Port as _};
use verbund_machine::MIN_FORMAT;
use verbund_model::resource::{SignedFinding, VoterFinding};
use verbund_model::{NodeId, Refusal};

use crate::leader::{Leader, Voters};
use crate::scenario::Scenario;

/// Voters that confirm every finding.
#[derive(Default)]
struct Watchers(Mutex<BTreeMap<NodeId, bool>>);

impl Voters for Watchers {
    fn observe(&self, observations: &mut LocalObservations) {
        observations.stalled = self.0.lock().unwrap().clone();
    }

    fn confirm(&self, finding: &VoterFinding, scenario: &Scenario) -> Vec<SignedFinding> {
        [0, 2].map(|voter| scenario.signed(finding, voter, scenario.membership())).into()
    }
}

/// Returns a federation with the voters 1 to 3, and a learner for each further organisation.
fn with_learners(format: u32, organisations: &[&str]) -> Scenario {
    let mut scenario = Scenario::new();
    let federation = &mut scenario.federation;
    federation.switch_on(format);

    let mut learners = Vec::new();
    for organisation in organisations {
        federation.organisation(organisation);
        learners.push(federation.site(&format!("site-{organisation}"), organisation, "DE-SN").0);
    }
    federation.members(&[&[1, 2, 3].map(NodeId)], &learners);
    scenario
}

/// Lets the voters see whether a node is stalled, and returns the voters that followers then accept.
async fn planned_after(leader: &Arc<Leader<Watchers>>, node: u64, stalled: bool) -> BTreeSet<u64> {
    leader.voters.0.lock().unwrap().insert(NodeId(node), stalled);
    Controller::new(Arc::clone(leader)).round().await;

    let state = leader.state();
    state.voter_target(state.applied().index).unwrap().iter().map(|node| node.0).collect()
}

#[tokio::test]
async fn stalled_voter_is_replaced_from_its_format_on() {
    for (format, voters) in [(MIN_FORMAT - 1, [1, 2, 3]), (MIN_FORMAT, [1, 3, 4])] {
        let leader = Leader::new(with_learners(format, &["d"]), Watchers::default());

        assert_eq!(planned_after(&leader, 2, true).await, voters.into());
        assert_eq!(leader.state().verdicts().count(), 0, "it moves no workload");
    }
}

#[tokio::test]
async fn stalled_learner_does_not_block_a_replacement() {
    let leader = Leader::new(with_learners(MIN_FORMAT, &["d", "e"]), Watchers::default());

    assert_eq!(planned_after(&leader, 4, true).await, [1, 2, 3].into());
    assert_eq!(planned_after(&leader, 2, true).await, [1, 3, 5].into());
    assert_eq!(planned_after(&leader, 4, false).await, [1, 2, 3, 4, 5].into());
}

#[test]
fn verdict_about_a_node_needs_its_format_a_majority_and_new_statements() {
    let mut scenario = with_learners(MIN_FORMAT - 1, &["d"]);
    let (author, node) = (scenario.node(0), NodeId(2));
    let stalled = scenario.federation.state.next_finding_about(node);
    let [too_few, enough] = [&[0][..], &[0, 2]].map(|voters| scenario.verdict(&stalled, voters));

    let early = scenario.federation.refused(&author, enough.clone());
    assert!(matches!(early, Refusal::Malformed { .. }), "{early}");
    scenario.federation.switch_on(MIN_FORMAT);
    scenario.federation.refused(&author, too_few);
    scenario.federation.act(&author, enough.clone());
    assert!(scenario.federation.state.is_stalled(node));

    let follows = scenario.federation.state.next_finding_about(node);
    scenario.find(&follows);
    scenario.federation.refused(&author, enough);
    assert!(!scenario.federation.state.is_stalled(node));
}
