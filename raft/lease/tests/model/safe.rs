//! With all rules there are never two active copies, in any order of events within the bound.

use verbund_lease::Terms;

use crate::case::{Case, Left, sets};
use crate::check::assert_safe;
use crate::step::Action;
use crate::world::World;

/// A lease of one tick, so answers must arrive within that tick. That is enough for rules that do
/// not depend on delays, and each tick less halves the number of states.
const SHORT: Terms = Terms { length: 1, margin: 0 };

/// Allows all events except reads. The agent runs the workload from the start, and only a verdict
/// moves it. So reading could only make the agent stop.
fn no_reads(_: &World, action: &Action) -> bool {
    !matches!(action, Action::Read { .. })
}

/// Also excludes reads. Only a few nodes commit each entry, so that the others lag.
fn few_commit(world: &World, action: &Action) -> bool {
    match action {
        Action::Change { quorum } => quorum.nodes().count() <= 3,
        Action::Commit { quorum, .. } => quorum.nodes().count() == 2,
        _ => no_reads(world, action),
    }
}

/// Voters crash at any moment, also while a refusal is written. Answers arrive late, in any order,
/// or never.
#[test]
#[ignore = "models: make test-models"]
fn failover_is_safe_while_a_voter_crashes() {
    let left = Left { verdicts: 1, renewals: 2, crashes: 1, ..Left::default() };
    assert_safe(
        "failover, crash",
        Case { delays: true, slow_disk: true, ticks: 2, left, ..Case::new() },
    );
}

/// The agent restarts, and the old process may keep running. A new generation is opened.
#[test]
#[ignore = "models: make test-models"]
fn failover_is_safe_while_the_agent_restarts() {
    let left = Left { verdicts: 1, renewals: 2, opens: 1, restarts: 1, ..Left::default() };
    assert_safe(
        "failover, restart",
        Case { zombie: true, stale_reads: true, ticks: 2, left, ..Case::new() },
    );
}

/// A voter refuses a generation, and the next one replaces it. Verdicts on both arrive late.
#[test]
#[ignore = "models: make test-models"]
fn replacing_a_refused_generation_is_safe() {
    let left = Left { verdicts: 1, renewals: 2, opens: 1, ..Left::default() };
    assert_safe(
        "in place",
        Case { in_place: true, stale_reads: true, ticks: 2, left, ..Case::new() },
    );
}

/// The agent keeps its lease across the replacement, while voters that have not seen it still grant
/// the old generation.
#[test]
#[ignore = "models: make test-models"]
fn keeping_the_lease_across_a_replacement_is_safe() {
    let left = Left { verdicts: 1, renewals: 1, opens: 1, ..Left::default() };
    let only = |_: &World, action: &Action| !matches!(action, Action::Commit { quorum, .. } if quorum.nodes().count() > 2);
    assert_safe(
        "in place, lag",
        Case { terms: SHORT, in_place: true, lag: true, ticks: 2, left, only, ..Case::new() },
    );
}

/// One voter's clock gains a tick on the others. The margin is one tick.
#[test]
fn margin_covers_a_fast_clock() {
    let left = Left { verdicts: 1, renewals: 2, gains: 1, ..Left::default() };
    assert_safe(
        "fast clock",
        Case { terms: Terms { length: 2, margin: 1 }, ticks: 4, left, ..Case::new() },
    );
}

/// One voter is replaced with a joint step. Some nodes receive and apply entries later than others.
#[test]
#[ignore = "long: make e2e WHAT=long"]
fn replacing_one_voter_is_safe() {
    let left = Left { verdicts: 1, renewals: 1, proposals: 2, ..Left::default() };
    let case = Case {
        terms: SHORT,
        at_once: true,
        ticks: 1,
        left,
        only: few_commit,
        depth: 8,
        ..Case::replace_one()
    };
    assert_safe("replace one", case);
}

/// A joint membership reaches some nodes, is truncated, and is proposed again by another leader.
#[test]
#[ignore = "models: make test-models"]
fn repeating_a_truncated_joint_step_is_safe() {
    let left = Left { verdicts: 1, renewals: 1, proposals: 2, ..Left::default() };
    let plan = vec![sets(&[&[0, 1, 2]]), sets(&[&[0, 1, 2], &[0, 1, 3]])];
    let base = Case::replace_one();
    let case = Case {
        terms: SHORT,
        plan,
        leaders: vec![0, 1],
        ticks: 1,
        left,
        only: few_commit,
        depth: 8,
        ..base
    };
    assert_safe("truncated", case);
}

#[test]
#[ignore = "models: make test-models"]
fn replacing_two_voters_is_safe() {
    let left = Left { verdicts: 1, renewals: 1, proposals: 2, ..Left::default() };
    let case = Case {
        terms: SHORT,
        at_once: true,
        ticks: 1,
        left,
        only: few_commit,
        depth: 6,
        ..Case::replace_two()
    };
    assert_safe("replace two", case);
}

#[test]
#[ignore = "long: make e2e WHAT=long"]
fn removing_and_adding_a_voter_is_safe() {
    let left = Left { verdicts: 1, renewals: 1, proposals: 4, ..Left::default() };
    let case = Case {
        terms: SHORT,
        at_once: true,
        left,
        only: few_commit,
        ticks: 0,
        depth: 8,
        ..Case::remove_and_add()
    };
    assert_safe("remove and add", case);
}

/// A receipt or a verdict moves containers under guards. The stop is cancelled. The agent restarts,
/// and the old process keeps running.
#[test]
#[ignore = "models: make test-models"]
fn relocation_is_safe_while_the_agent_restarts() {
    let left = Left { stops: 2, cancels: 1, asks: 1, renewals: 2, restarts: 1, ..Left::default() };
    assert_safe(
        "relocation",
        Case { terms: SHORT, guards: true, zombie: true, ticks: 1, left, ..Case::new() },
    );
}

/// The same while voters crash and catch up.
#[test]
#[ignore = "models: make test-models"]
fn relocation_is_safe_while_voters_crash() {
    let left = Left { stops: 1, asks: 1, renewals: 2, restarts: 1, crashes: 2, ..Left::default() };
    assert_safe(
        "relocation, crash",
        Case { terms: SHORT, guards: true, zombie: true, ticks: 1, left, depth: 10, ..Case::new() },
    );
}
