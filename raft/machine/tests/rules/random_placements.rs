//! Random commands about placement from random authors: clusters, evidence, workloads, leases, verdicts, and agents' reports.
//!
//! Two replicas apply the same log. One of them is restored from a snapshot. Both must return the same answers and end with the
//! same hashes. At intervals, a calm network must lead to running copies.
//!
//! `VERBUND_SEED=… VERBUND_CASES=… cargo test -p verbund-machine --test rules random_placements` runs other federations.

pub mod calm;
mod generator;
mod healing;

use self::generator::Generator;
use crate::country::{Country, restored};
use crate::runs::{self, Counts, Least, Run};
use crate::support::build::{at, entry, signed};
use verbund_machine::{FORMAT, LogEntry, State};

const CASES: u64 = 100_000;
const LEAST: [Least; 3] = [("accepted", 38, 1_000), ("refused", 9, 100), ("healing", 1, 100)];
/// The number of commands between two checks of healing.
const CALM_INTERVAL: u64 = 200;

#[test]
fn replicas_agree_in_format_1() {
    run(1);
}

#[test]
fn replicas_agree_in_format_5() {
    run(5);
}

#[test]
fn replicas_agree_in_the_latest_format() {
    run(FORMAT);
}

/// Positive control for the check of healing.
#[test]
fn workloads_stay_down_if_the_leader_does_not_replan() {
    let mut country = Country::new();
    country.f.switch_all_on();
    let mut generator = Generator::new(1, &mut country);
    let stuck = (0..2_000).find_map(|case| {
        let (author, command) = generator.next(&country);
        country.f.try_to(&author, command);
        (case % 20 == 0).then(|| healing::check(&mut country, &generator, false).err()).flatten()
    });
    assert!(stuck.as_ref().is_some_and(|why| why.contains("does not run")), "{stuck:?}");
}

fn run(format: u32) {
    runs::run("random_placements", format, CASES, &LEAST, run_country);
}

/// Returns the final state.
fn run_country(run: &Run, counts: &mut Counts) -> State {
    let mut country = Country::new();
    country.f.switch_on(run.format);
    let mut generator = Generator::new(run.seed.wrapping_mul(1_000_003) + run.number, &mut country);
    let mut other = restored(&country.f.state);
    for case in 0..run.cases {
        let (author, command) = generator.next(&country);
        let before = country.f.index;
        let statement = country.f.statement(&author, command.clone());
        if country.f.index > before {
            // `statement` opened a session first, which the other replica has not applied.
            other = restored(&country.f.state);
        }
        let bytes = entry(country.f.clock, &signed(&author, statement.to_payload()));
        let applied = country.f.apply_bytes(&bytes);
        let place = format!("federation {}, case {case}, {command:?}", run.number);
        let theirs = other.apply(at(country.f.index), LogEntry::Command(&bytes), &country.f.verifier);
        assert_eq!(theirs, applied, "{place}");
        counts.add_outcome(&command, applied.outcome.as_ref().unwrap());

        if (case + run.number).is_multiple_of(CALM_INTERVAL) {
            let healed = healing::check(&mut country, &generator, true).unwrap_or_else(|why| panic!("{place}: {why}"));
            (0..healed).for_each(|_| counts.add("healing", "workloads that run again"));
        }
    }
    let state = country.f.state;
    assert_eq!(state.head(), other.head());
    assert_eq!(state.recompute_hash(), state.head().state);
    assert_eq!(restored(&state).head(), state.head());
    state
}
