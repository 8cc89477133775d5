//! Random commands about placement from random authors: clusters, evidence, workloads, leases,
//! verdicts, and agents' reports.
//!
//! Two replicas apply the same log. One of them is restored from a snapshot. Both must return the
//! same answers and end with the same hashes. At intervals, a calm network must lead to running
//! copies.
//!
//! `VERBUND_SEED=… VERBUND_CASES=… make test-models ONLY=random_placements`
//! runs other federations.

pub mod calm;
mod generator;
mod healing;
mod outages;
mod stored;

use self::generator::Generator;
use crate::runs::{self, Counts, Least, Run};
use crate::scenario::{Scenario, restored};
use crate::support::build::{at, entry, signed};
use verbund_machine::{FORMAT, LogEntry, MIN_FORMAT, State};

const CASES: u64 = 100_000;
const LEAST: [Least; 3] = [("accepted", 38, 1_000), ("refused", 9, 100), ("healing", 1, 100)];
/// The number of commands between two checks of healing.
const CALM_INTERVAL: u64 = 200;

#[test]
#[ignore = "models: make test-models"]
fn replicas_agree_in_format_1() {
    run(1);
}

#[test]
#[ignore = "models: make test-models"]
fn replicas_agree_in_format_5() {
    run(5);
}

#[test]
#[ignore = "models: make test-models"]
fn replicas_agree_in_later_released_formats() {
    (runs::FIRST_RECORDED_FORMAT..=MIN_FORMAT).for_each(run);
}

#[test]
#[ignore = "models: make test-models"]
fn replicas_agree_in_the_latest_format() {
    run(FORMAT);
}

/// Positive control for the check of healing.
#[test]
fn workloads_stay_down_if_the_leader_does_not_replan() {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    let mut generator = Generator::new(1, &mut scenario);
    let stuck = (0..2_000).find_map(|case| {
        let (author, command) = generator.next(&scenario);
        scenario.federation.try_to(&author, command);
        (case % 20 == 0).then(|| healing::check(&mut scenario, &generator, false).err()).flatten()
    });
    assert!(stuck.as_ref().is_some_and(|why| why.contains("does not run")), "{stuck:?}");
}

fn run(format: u32) {
    runs::run("random_placements", format, CASES, &LEAST, run_scenario);
}

/// Returns the final state.
fn run_scenario(run: &Run, counts: &mut Counts) -> State {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(run.format);
    let mut generator =
        Generator::new(run.seed.wrapping_mul(1_000_003) + run.number, &mut scenario);
    let mut other = restored(&scenario.federation.state);
    for case in 0..run.cases {
        let (author, command) = generator.next(&scenario);
        let before = scenario.federation.index;
        let statement = scenario.federation.statement(&author, command.clone());
        if scenario.federation.index > before {
            // `statement` opened a session first, which the other replica has not applied.
            other = restored(&scenario.federation.state);
        }
        let bytes = entry(scenario.federation.clock, &signed(&author, statement.to_payload()));
        let earlier = scenario.federation.state.clone();
        let applied = scenario.federation.apply_bytes(&bytes);
        let place = format!("federation {}, case {case}, {command:?}", run.number);
        let theirs = other.apply(
            at(scenario.federation.index),
            LogEntry::Command(&bytes),
            &scenario.federation.verifier,
        );
        assert_eq!(theirs, applied, "{place}");
        stored::check(&earlier, &command, &scenario.federation.state, &place);
        outages::check(&scenario.federation.state, &place);
        crate::hostings::check_stops(&scenario.federation.state, &place);
        counts.add_outcome(&command, applied.outcome.as_ref().unwrap());

        if (case + run.number).is_multiple_of(CALM_INTERVAL) {
            let healed = healing::check(&mut scenario, &generator, true)
                .unwrap_or_else(|why| panic!("{place}: {why}"));
            (0..healed).for_each(|_| counts.add("healing", "workloads that run again"));
        }
    }
    let state = scenario.federation.state;
    assert_eq!(state.head(), other.head());
    assert_eq!(state.recompute_hash(), state.head().state);
    assert_eq!(restored(&state).head(), state.head());
    state
}
