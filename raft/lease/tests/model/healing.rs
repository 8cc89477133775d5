//! From every reachable state, a calm network leads to a running copy, whichever voter leads (rule
//! 14).

use std::collections::HashSet;
use std::hash::{BuildHasher, RandomState};
use std::sync::Mutex;

use stateright::{Checker, HasDiscoveries, Model, Property};
use verbund_lease::Terms;
use verbund_model::NodeId;

use crate::calm::{Calm, Health, Leader, Reach};
use crate::case::{Case, Left};
use crate::step::Action;
use crate::world::World;

const HEALS: &str = "heals";

/// The states of a case, with a calm network after each.
struct Healing {
    case: Case,
    rule: Leader,
    reaches: &'static [Reach],
    /// Returns false for an outcome that the search looks for.
    accepts: fn(Health) -> bool,
    /// Hashes of the states that were tried, without their messages, which the calm network drops.
    tried: Mutex<HashSet<u64>>,
    hasher: RandomState,
}

impl Healing {
    fn new(
        case: Case,
        rule: Leader,
        reaches: &'static [Reach],
        accepts: fn(Health) -> bool,
    ) -> Self {
        Self { case, rule, reaches, accepts, tried: Mutex::default(), hasher: RandomState::new() }
    }

    /// Returns the first leader and reach with which the world does not heal.
    fn stuck(&self, world: &World) -> Option<(usize, Reach, Health)> {
        let voters = &self.case.plan[world.log.last().membership.step];
        let leaders = (0..self.case.nodes).filter(|node| voters.contains(NodeId(*node as u64)));
        let heal = |leader, reach| {
            (leader, reach, Calm::after(world, &self.case, self.rule, leader, reach).heal())
        };
        let mut outcomes =
            leaders.flat_map(|leader| self.reaches.iter().map(move |reach| heal(leader, *reach)));
        outcomes.find(|(_, _, health)| !(self.accepts)(*health))
    }

    fn heals(&self, world: &World) -> bool {
        let hash = self.hasher.hash_one((world.now, &world.log, &world.nodes, world.agents.last()));
        !self.tried.lock().unwrap().insert(hash) || self.stuck(world).is_none()
    }

    /// Searches breadth first, and describes the shortest way to a state that does not heal.
    fn counterexample(self, name: &str) -> Option<String> {
        let depth = if self.case.depth == 0 { 0 } else { self.case.depth + 2 };
        let checker = self
            .checker()
            .target_max_depth(depth)
            .finish_when(HasDiscoveries::AnyFailures)
            .spawn_bfs()
            .join();
        let tried = checker.model().tried.lock().unwrap().len();
        println!(
            "{name}: {} states, {tried} of them differ for a calm network",
            checker.unique_state_count()
        );

        let path = checker.discoveries().remove(HEALS)?;
        let (leader, reach, health) = checker.model().stuck(path.last_state())?;
        Some(format!(
            "{name}: {health:?} with leader {leader} and reach {reach:?} after {:#?}",
            path.into_actions()
        ))
    }
}

impl Model for Healing {
    type State = World;
    type Action = Action;

    fn init_states(&self) -> Vec<World> {
        self.case.init_states()
    }

    fn actions(&self, world: &World, list: &mut Vec<Action>) {
        self.case.actions(world, list);
    }

    fn next_state(&self, world: &World, action: Action) -> Option<World> {
        self.case.next_state(world, action)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always(HEALS, |healing: &Self, world: &World| healing.heals(world))]
    }
}

fn assert_heals(name: &str, case: Case) {
    let reaches = &[Reach::All, Reach::AllBut(2), Reach::OnlyLeader, Reach::Nobody];
    // A leader that is cut off from the agent cannot open a lease for it, so only the copy is
    // checked with that reach.
    let runs =
        Healing::new(case.clone(), Leader::WithRule14, reaches, |health| health != Health::NoCopy);
    let heals =
        Healing::new(case, Leader::WithRule14, &[Reach::All], |health| health == Health::Healed);
    if let Some(found) = runs.counterexample(name).or_else(|| heals.counterexample(name)) {
        panic!("{found}");
    }
}

/// Voters refuse in memory or on disk, crash, and have their statements lost. Generations are
/// closed and replaced.
fn refusals() -> Case {
    let left = Left { verdicts: 1, renewals: 1, crashes: 1, opens: 1, ..Left::default() };
    Case { slow_disk: true, in_place: true, ticks: 1, left, ..Case::new() }
}

#[test]
fn copy_runs_again_after_refusals_and_crashes() {
    assert_heals("refusals", refusals());
}

#[test]
fn copy_runs_again_after_a_stop_and_a_restart_of_the_agent() {
    let left =
        Left { verdicts: 1, renewals: 1, restarts: 1, stops: 1, cancels: 1, ..Left::default() };
    assert_heals("restart", Case { zombie: true, ticks: 0, left, ..Case::new() });
}

#[test]
fn copy_runs_again_after_a_fast_clock() {
    let left = Left { verdicts: 1, renewals: 1, gains: 1, ..Left::default() };
    assert_heals(
        "fast clock",
        Case { terms: Terms { length: 2, margin: 1 }, ticks: 2, left, ..Case::new() },
    );
}

/// Refusals are from an older membership, or from the joint step.
#[test]
#[ignore = "models: make test-models"]
fn copy_runs_again_after_a_voter_is_replaced() {
    let left = Left { verdicts: 1, renewals: 1, proposals: 2, ..Left::default() };
    assert_heals(
        "replace one",
        Case { at_once: true, ticks: 1, left, depth: 5, ..Case::replace_one() },
    );
}

/// Positive controls: the agent keeps asking, so a leader without the voters' reports does nothing.
#[test]
fn without_reports_leases_stay_unusable() {
    let runs: fn(Health) -> bool = |health| health != Health::NoCopy;
    let controls: [(_, &'static [Reach], _); 3] = [
        ("a majority refuses", &[Reach::All], runs),
        ("a minority refuses", &[Reach::All], |health| health != Health::LeaseRefused),
        ("the agent reaches only the leader", &[Reach::OnlyLeader], runs),
    ];
    for (name, reaches, accepts) in controls {
        let found =
            Healing::new(refusals(), Leader::WithoutReports, reaches, accepts).counterexample(name);
        println!("{}", found.unwrap_or_else(|| panic!("{name}: no counterexample was found")));
    }
}

/// Returns true if a generation was refused or replaced while the agent could not reach one voter
/// for a long time.
fn churns(rule: Leader, leader: usize, cut: usize) -> bool {
    let case = Case::new();
    let mut calm = Calm::after(&World::begin(&case), &case, rule, leader, Reach::AllBut(cut));
    for _ in 0..20 {
        assert_eq!(calm.tick(), Health::Healed);
    }
    calm.log.len() > 1 || calm.nodes.iter().any(|node| node.voter.refusals().next().is_some())
}

#[test]
fn one_cut_link_uses_up_no_voter() {
    for (leader, cut) in (0..3).flat_map(|leader| (0..3).map(move |cut| (leader, cut))) {
        assert!(!churns(Leader::WithRule14, leader, cut), "leader {leader}, cut {cut}");
    }
    assert!(churns(Leader::WithoutReports, 0, 0), "control");
}
