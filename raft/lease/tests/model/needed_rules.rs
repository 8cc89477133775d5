//! Each rule is needed: without it, a search finds a shortest path to two active copies. With the
//! rule, the same search finds none within as many events. So the missing rule is the cause of the
//! counterexample.

use verbund_lease::Terms;

use crate::case::{Case, Left, Without};
use crate::check::assert_breaks;
use crate::step::Action;
use crate::world::World;

/// Narrows a search. Renewals reach only the nodes in `deliver`, only those in `close` are asked to
/// end the lease, and only those in `follow` receive and apply entries. The agent does not read any
/// new state.
fn roles(action: &Action, deliver: &[usize], close: &[usize], follow: &[usize]) -> bool {
    match action {
        Action::Deliver { node, .. } => deliver.contains(node),
        Action::Close { node } => close.contains(node),
        Action::Append { node } | Action::Apply { node } => follow.contains(node),
        Action::Read { .. } => false,
        _ => true,
    }
}

/// Failover with three voters that never change. They apply every entry immediately.
fn failover(without: Without, left: Left) -> Case {
    Case { without, left: Left { verdicts: 1, renewals: 1, ..left }, ..Case::new() }
}

fn replacing(without: Without, base: Case) -> Case {
    Case {
        without,
        left: Left { verdicts: 1, renewals: 1, proposals: 2, ..Left::default() },
        at_once: true,
        ..base
    }
}

/// Relocation: containers under guards, a stop and a receipt.
fn relocation(without: Without, left: Left) -> Case {
    Case {
        without,
        ticks: 2,
        guards: true,
        left: Left { stops: 1, asks: 1, renewals: 2, ..left },
        ..Case::new()
    }
}

#[test]
fn rule_1_lease_counts_from_sending() {
    assert_breaks("rule 1", Case { delays: true, ..failover(Without::OwnSend, Left::default()) });
}

#[test]
fn rule_1_grant_counts_from_sending() {
    let only = |_: &World, action: &Action| !matches!(action, Action::Deliver { node: 2, .. });
    assert_breaks(
        "rule 1, guard",
        Case { delays: true, only, ..relocation(Without::GuardsOwnSend, Left::default()) },
    );
}

#[test]
fn rule_2_older_incarnations_are_refused() {
    let left = Left { restarts: 1, ..Left::default() };
    // The old process does not read a new state, and lets the container run. The new process stops
    // the container and signs the receipt.
    let only = |_: &World, action: &Action| match action {
        Action::Deliver { node, .. } => *node < 2,
        Action::Ask { agent, .. } => *agent == 0,
        Action::Read { agent, .. } | Action::Sign { agent } => *agent == 1,
        _ => true,
    };
    assert_breaks(
        "rule 2",
        Case { zombie: true, ticks: 2, only, ..relocation(Without::Incarnations, left) },
    );
}

#[test]
fn rule_3_answers_name_one_membership() {
    let only = |_: &World, action: &Action| roles(action, &[1, 2], &[0, 3], &[]);
    assert_breaks(
        "rule 3, one membership",
        Case { only, ..replacing(Without::OneMembership, Case::replace_one()) },
    );
}

#[test]
fn rule_3_joint_membership_needs_both_majorities() {
    // The lease is renewed and ended only some time after the last change.
    let only = |world: &World, action: &Action| match action {
        Action::Renew { .. } | Action::Close { .. } if world.now < 4 => false,
        _ => roles(action, &[0, 1, 2], &[3, 4], &[]),
    };
    assert_breaks(
        "rule 3, majority of each set",
        Case { only, ..replacing(Without::BothMajorities, Case::replace_two()) },
    );
}

#[test]
fn rule_4_lagging_voter_answers_nothing() {
    let only = |_: &World, action: &Action| roles(action, &[1, 3], &[0, 2], &[1, 3]);
    assert_breaks(
        "rule 4, applied",
        Case { ticks: 0, only, ..replacing(Without::Applied, Case::replace_one()) },
    );
}

#[test]
fn rule_4_closed_generation_is_not_granted() {
    let only = |_: &World, action: &Action| roles(action, &[3, 4], &[0, 1], &[3, 4]);
    assert_breaks(
        "rule 4, closed",
        Case { ticks: 0, only, ..replacing(Without::Closed, Case::replace_two()) },
    );
}

#[test]
fn rule_5_refusal_is_durable() {
    let left = Left { crashes: 1, ..Left::default() };
    assert_breaks("rule 5, durable", Case { ticks: 0, ..failover(Without::Durability, left) });
}

#[test]
fn rule_5_membership_change_restarts_the_wait() {
    let only = |_: &World, action: &Action| roles(action, &[1, 2], &[0, 3], &[]);
    assert_breaks(
        "rule 5, restarted wait",
        Case { ticks: 0, only, ..replacing(Without::RestartedWait, Case::replace_one()) },
    );
}

#[test]
fn rule_6_start_counts_as_a_grant() {
    let left = Left { crashes: 1, ..Left::default() };
    assert_breaks("rule 6, start", Case { ticks: 0, ..failover(Without::WaitAtStart, left) });
}

#[test]
fn rule_6_membership_change_counts_as_a_grant() {
    let only = |_: &World, action: &Action| roles(action, &[1, 2], &[0, 3], &[]);
    assert_breaks(
        "rule 6, membership",
        Case { ticks: 0, only, ..replacing(Without::WaitAtChange, Case::replace_one()) },
    );
}

#[test]
fn rule_7_statements_name_their_membership() {
    let only = |_: &World, action: &Action| roles(action, &[1, 2], &[0, 3], &[]);
    assert_breaks(
        "rule 7, membership",
        Case { ticks: 0, only, ..replacing(Without::Membership, Case::replace_one()) },
    );
}

#[test]
fn rule_7_log_id_identifies_the_membership() {
    let left = Left { verdicts: 1, renewals: 1, proposals: 4, ..Left::default() };
    let only = |_: &World, action: &Action| match action {
        Action::Change { quorum } | Action::Commit { quorum, .. } => quorum.nodes().count() == 2,
        _ => roles(action, &[1, 3], &[0, 2], &[1, 3]),
    };
    let case = Case {
        without: Without::LogId,
        ticks: 0,
        at_once: true,
        left,
        only,
        ..Case::remove_and_add()
    };
    assert_breaks("rule 7, log id", case);
}

#[test]
fn rule_8_verdict_names_its_generation() {
    let left = Left { opens: 1, ..Left::default() };
    let case = Case { in_place: true, ticks: 0, ..failover(Without::VerdictsGeneration, left) };
    assert_breaks("rule 8, generation", case);
}

#[test]
fn rule_8_new_generation_needs_a_new_desired_state() {
    let left = Left { opens: 1, ..Left::default() };
    assert_breaks(
        "rule 8, desired state",
        Case { stale_reads: true, ..failover(Without::OpeningRead, left) },
    );
}

#[test]
fn rule_9_restarted_agent_has_no_lease() {
    let left = Left { restarts: 1, ..Left::default() };
    assert_breaks("rule 9, failover", failover(Without::Oblivion, left));
}

#[test]
fn rule_9_restarted_agent_reads_the_desired_state() {
    let left = Left { restarts: 1, ..Left::default() };
    assert_breaks("rule 9, read", relocation(Without::ReadAtStart, left));
}

#[test]
fn rule_9_receipt_waits_until_grants_from_before_a_restart_have_ended() {
    let left = Left { restarts: 1, ..Left::default() };
    // Only the process before the restart answers guards.
    let only = |world: &World, action: &Action| match action {
        Action::Ask { .. } => world.agents[0].started == 0,
        _ => true,
    };
    assert_breaks("rule 9, relocation", Case { only, ..relocation(Without::EarlierGrants, left) });
}

#[test]
fn rule_10_grant_is_for_one_epoch() {
    assert_breaks("rule 10", relocation(Without::Epochs, Left::default()));
}

#[test]
fn rule_11_receipt_waits_until_grants_have_ended() {
    assert_breaks("rule 11, wait", relocation(Without::GrantsEnd, Left::default()));
}

#[test]
fn rule_11_cancelled_stop_gets_a_new_epoch() {
    let base = relocation(Without::NewEpoch, Left::default());
    assert_breaks(
        "rule 11, epoch",
        Case { left: Left { stops: 2, cancels: 1, ..base.left }, ..base },
    );
}

#[test]
fn margin_covers_a_fast_clock() {
    let left = Left { gains: 1, ..Left::default() };
    let case = failover(Without::Margin, left);
    assert_breaks("margin", Case { terms: Terms { length: 2, margin: 0 }, ..case });
}

/// The old process of the agent does not read a new state, and lets the container run. The new
/// process stops the container and signs the receipt. Voters 0 and 1 crash when the waiting time of
/// the new process has ended.
fn old_and_new(world: &World, action: &Action) -> bool {
    match action {
        Action::Deliver { node, .. } | Action::Apply { node } | Action::Append { node } => {
            *node < 2
        }
        Action::Crash { node } => *node < 2 && world.now == 4,
        Action::Ask { agent, .. } => *agent == 0 && world.now == 4,
        Action::Read { agent, .. } | Action::Sign { agent } => *agent == 1,
        Action::Restart { quorum } => world.log.len() == 1 && quorum.nodes().all(|node| node < 2),
        Action::Commit { quorum, .. } | Action::Receive { quorum, .. } => {
            world.agents.len() == 2
                && (quorum.nodes().all(|node| node < 2) || quorum.nodes().count() == 3)
        }
        Action::Renew { agent } => (*agent == 0) == (world.now == 4),
        _ => true,
    }
}

#[test]
fn restarted_voter_catches_up_before_it_answers() {
    // Two voters answer the new process, restart with an older state, and answer the old process.
    let left = Left { restarts: 1, crashes: 2, ..Left::default() };
    let case = relocation(Without::CatchUp, left);
    assert_breaks("catch up", Case { zombie: true, lag: true, only: old_and_new, ..case });
}

#[test]
fn rule_2_registration_survives_voter_restarts() {
    // Two voters answer the new process, restart, forget which process they answered, and answer
    // the old one.
    let left = Left { restarts: 1, crashes: 2, ..Left::default() };
    let case = relocation(Without::Registration, left);
    assert_breaks(
        "rule 2, forgotten incarnation",
        Case { zombie: true, lag: true, only: old_and_new, ..case },
    );
}

#[test]
fn rule_2_registration_stops_the_old_agent() {
    // The old process signs a receipt for a workload that the new one still grants.
    let left = Left { restarts: 1, ..Left::default() };
    assert_breaks(
        "rule 2, receipt of an old process",
        Case { zombie: true, ..relocation(Without::Registration, left) },
    );
}
