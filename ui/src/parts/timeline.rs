//! The outages of a workload: the last one on a time axis, and the list of all.

use verbund_model::resource::Millis;
use verbund_operations::audit::outage::{GoalResult, Report};
use verbund_texts::{duration, local, t};
use verbund_view::outages::{self, Step};

use crate::html::{Axis, AxisStep, Bar, Block, Cell, Section, Tone};
use crate::parts::{heading, listing, path, section};

/// The shortest axis, so that its marks differ even if all steps happened at once.
const SHORTEST_AXIS: Millis = 2000;

/// Returns the section about the newest outage.
pub fn show(report: &Report) -> Section {
    let cause = heading(&outages::cause(&report.outage));
    let text = match report.rto_result {
        GoalResult::NoGoal => {
            t!("outage-in-short", cause = cause, length = outages::length(report))
        }
        _ => t!(
            "outage-in-short-rto",
            cause = cause,
            length = outages::length(report),
            rto = outages::rto(report)
        ),
    };
    let state = match (report.outage.ended, report.rto_result) {
        (None, _) => Block::alert(Tone::Warning, text),
        _ => Block::Text(text),
    };

    let link = Block::Links(vec![Cell::link(t!("outage-open-report"), address(report))]);
    section("timeline", t!("outage-last"), vec![state, axis(report), link])
}

/// Lists outages, each with a link to its report.
pub fn list(all: &[Report]) -> Section {
    let mut table = listing(t!("kind-outages"), outages::list(&Vec::from_iter(all)));
    for (cell, report) in table.rows.iter_mut().filter_map(|row| row.first_mut()).zip(all) {
        cell.href = Some(address(report));
    }

    table.empty = t!("outage-none-here");
    section("outages", t!("kind-outages"), vec![Block::Table(table)])
}

/// Returns the address of an outage's page.
pub fn address(Report { outage, .. }: &Report) -> String {
    format!("{}/outages/{}", path("/workloads", outage.workload.as_str()), outage.number)
}

pub fn axis(report: &Report) -> Block {
    Block::Axis(place(&outages::steps(report)))
}

/// Places steps on a time axis. The bar of each step begins at the step before it.
fn place(steps: &[Step]) -> Axis {
    let times = steps.iter().map(|step| step.at);
    let begin = times.clone().min().unwrap_or_default();
    let length = times.clone().map(|at| at - begin).fold(SHORTEST_AXIS, Millis::max);

    let placed = |(step, before): (&Step, Millis)| {
        let entry = step.index.map(|index| format!(" {}", t!("report-entry", index = index)));
        AxisStep {
            text: step.text.clone(),
            time: format!(
                "{}, +{}{}",
                local(step.at),
                duration(step.at - begin),
                entry.unwrap_or_default()
            ),
            bar: Bar::of(before - begin, step.at.saturating_sub(before), length),
            tone: match step.tone {
                Some(verbund_view::Tone::Bad) => Tone::Bad,
                Some(verbund_view::Tone::Good) => Tone::Good,
                _ => Tone::Info,
            },
        }
    };
    Axis {
        marks: (0..=4).map(|quarter| duration(length * quarter / 4)).collect(),
        steps: steps.iter().zip(std::iter::once(begin).chain(times)).map(placed).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn axis_has_a_length_even_if_all_steps_happened_at_once() {
        let step = |text: &str| Step { at: 5000, index: None, text: text.to_owned(), tone: None };

        let mut marks = place(&[step("lost"), step("told to start")]).marks;

        marks.dedup();
        assert_eq!(marks.len(), 5, "{marks:?}");
    }
}
