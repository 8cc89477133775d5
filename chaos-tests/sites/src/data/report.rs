//! The table of all cases, and the rows for the benchmark's list.

use std::collections::BTreeMap;
use std::time::Duration;

use verbund_kit::bench::{Goal, Row, median, number, render};

use super::case::{Case, Outcome};

/// The outcomes of all runs, by case.
pub type Results = BTreeMap<Case, Vec<Outcome>>;

/// Returns median and maximum in seconds.
fn spread(times: impl Iterator<Item = Duration>) -> [Option<f64>; 2] {
    let seconds: Vec<f64> = times.map(|time| time.as_secs_f64()).collect();
    [median(seconds.clone()), seconds.into_iter().reduce(f64::max)]
}

/// Returns the goal for the median time without an answer, in seconds.
fn goal(case: Case, is_quick: bool) -> Option<Goal> {
    let loss = if is_quick { 7.0 } else { 15.0 };
    case.has_goal().then_some(Goal::Below(if case == Case::Move { 6.0 } else { loss }))
}

/// Returns the rows for the median and the maximum of a case's gaps.
fn gaps(case: Case, outcomes: &[Outcome], is_quick: bool) -> [Row; 2] {
    let [middle, most] = spread(outcomes.iter().filter_map(|outcome| outcome.gap));
    let fault = case.loss().map_or_else(|| case.to_string(), |loss| loss.to_string());
    [("p50", middle, goal(case, is_quick)), ("max", most, None)].map(|(what, value, goal)| {
        let name =
            format!("from the last answer to the next one, for a user with PostgreSQL: {what}");
        let load = format!("10 writes a second through unbound, real clusters, {fault}");
        Row::new(&name, &load, "s", (value, None), goal)
    })
}

/// Returns the rows of the cases that have a goal.
#[must_use]
pub fn rows(results: &Results, is_quick: bool) -> Vec<Row> {
    results
        .iter()
        .filter(|(case, _)| case.has_goal())
        .flat_map(|(case, outcomes)| gaps(*case, outcomes, is_quick))
        .collect()
}

/// Returns the table of all cases.
#[must_use]
pub fn table(results: &Results, is_quick: bool) -> String {
    let shown = |value: Option<f64>| value.map(|value| number(Some(value))).unwrap_or_default();
    let line = |(case, outcomes): (&Case, &Vec<Outcome>)| {
        let [middle, most] = gaps(*case, outcomes, is_quick);
        let (goal, verdict) = middle.verdict();
        let [recovery, _] = spread(outcomes.iter().filter_map(|outcome| outcome.recovery));
        let lost: usize = outcomes.iter().map(|outcome| outcome.lost).sum();
        let (runs, lost) = (outcomes.len().to_string(), lost.to_string());
        vec![
            case.to_string(),
            runs,
            shown(middle.ours),
            shown(most.ours),
            goal,
            verdict.to_owned(),
            shown(recovery),
            lost,
        ]
    };

    let title = "Longest time without an answer for a user with PostgreSQL, seconds";
    let head =
        ["", "runs", "p50", "max", "goal", "", "standby current after", "rows lost on purpose"];
    render(title, &head, &results.iter().map(line).collect::<Vec<_>>())
}
