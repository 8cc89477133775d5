//! The timeline of a workload's last move: from the loss of its site, or the request, until it is
//! ready again.

use verbund_model::resource::{
    ChangeKind, ChangeTicket, Cluster, CopyRole, Millis, PlacedCopy, Placement, Verdict,
    VoterFinding,
};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, SiteName};
use verbund_operations::workloads::placing;
use verbund_texts::{age, local, millis_of, t, verdict_of};

use crate::WebUi;
use crate::html::{Axis, AxisStep, Bar, Block, Section, Tone};
use crate::parts::{heading, section, tenths};

/// A silence that began earlier before the verdict was another one.
const LONGEST_DOUBT: Millis = 10 * 60 * 1000;
/// The shortest axis, so that its marks differ even if all steps happened at once.
const SHORTEST_AXIS: Millis = 2000;

/// When something happened, and what.
type Step = (Millis, String);

/// Returns the timeline, or `None` if the workload has never moved.
pub fn show(ui: &WebUi, placement: &Placement) -> Option<Section> {
    let stopping = placement
        .copies
        .iter()
        .filter(|copy| copy.role == CopyRole::Stopping)
        .max_by_key(|copy| copy.since);
    let left = stopping.map(|copy| &copy.cluster).or(placement.home.as_ref())?;
    let is_new =
        |copy: &&PlacedCopy| copy.role == CopyRole::Active && copy.epoch == placement.epoch;
    let active = placement.copies.iter().find(is_new);
    let moved = active.or(stopping)?.since;

    let site = ui
        .live
        .one_typed::<Cluster>(Kind::Cluster, left.as_str())
        .map(|cluster| cluster.site.clone());
    let request = request(ui, placement, moved);
    let began = request
        .iter()
        .map(|(at, _)| *at)
        .chain(stopping.map(|copy| copy.since))
        .fold(moved, Millis::min);
    let until = active.map_or(Millis::MAX, |copy| copy.since);

    let mut steps = outage(&verdicts(ui), (left, site.as_ref()), (began, until));
    let silent = site.as_ref().and_then(|site| Some((ui.live.last_contact(site)?, site)));
    if let (Some((at, site)), Some(&(lost, _))) = (silent, steps.first())
        && (lost.saturating_sub(LONGEST_DOUBT)..lost).contains(&at)
    {
        steps.push((at, t!("page-step-last-contact", site = site.as_str())));
    }
    let of_outage = steps.clone();
    steps.extend(request);
    steps.extend(stopping.map(|copy| (copy.since, t!("page-step-stop", cluster = left.as_str()))));
    steps.extend(
        active.map(|copy| (copy.since, t!("page-step-active", cluster = copy.cluster.as_str()))),
    );
    let arrival = ui.live.arrivals.of(placement).zip(active);
    let ready = arrival.filter(|(arrival, _)| arrival.is_exact).map(|(arrival, copy)| {
        (arrival.at, t!("page-step-ready", cluster = copy.cluster.as_str()))
    });
    steps.extend(ready.clone());
    steps.sort_by_key(|(at, _)| *at);

    let (begin, end) = (steps.first()?.0, steps.last()?.0);
    let state = match (arrival, &placement.waiting) {
        (Some((arrival, _)), _) if arrival.is_exact => {
            Block::Text(t!("page-move-took", time = duration(end - begin)))
        }
        (Some((arrival, _)), _) => {
            Block::Text(t!("page-ready-at-the-latest", at = local(arrival.at)))
        }
        (None, Some(waiting)) => Block::alert(Tone::Info, heading(&placing::waiting(waiting))),
        (None, None) => Block::alert(Tone::Info, t!("page-move-under-way")),
    };

    let tone = |step: &Step| match step {
        _ if of_outage.contains(step) => Tone::Bad,
        _ if ready.as_ref() == Some(step) => Tone::Good,
        _ => Tone::Info,
    };
    Some(section("timeline", t!("page-timeline"), vec![state, Block::Axis(axis(&steps, tone))]))
}

/// Places sorted steps on a time axis. The bar of each step begins at the step before it.
fn axis(steps: &[Step], tone: impl Fn(&Step) -> Tone) -> Axis {
    let times = steps.iter().map(|(at, _)| *at);
    let begin = times.clone().next().unwrap_or_default();
    let length = times.clone().map(|at| at - begin).fold(SHORTEST_AXIS, Millis::max);

    let placed = |(step @ (at, what), before): (&Step, Millis)| AxisStep {
        text: what.clone(),
        time: format!("{}, +{}", local(*at), duration(at - begin)),
        bar: Bar::of(before - begin, at - before, length),
        tone: tone(step),
    };
    Axis {
        marks: (0..=4).map(|quarter| duration(length * quarter / 4)).collect(),
        steps: steps.iter().zip(std::iter::once(begin).chain(times)).map(placed).collect(),
    }
}

/// Returns the voters' findings with their times, the oldest first.
fn verdicts(ui: &WebUi) -> Vec<(Millis, VoterFinding)> {
    let all = ui.live.every(Kind::Verdict).into_iter().filter_map(|one| {
        let verdict = ui.live.one_typed::<Verdict>(Kind::Verdict, &one.metadata.name)?;
        Some((verdict.index, millis_of(&one.metadata.created)?, verdict.finding.clone()))
    });
    let mut all: Vec<_> = all.collect();
    all.sort();
    all.into_iter().map(|(_, at, finding)| (at, finding)).collect()
}

/// Returns the steps of the outage of a cluster's site during which a move `began`. The move went
/// on `until` then.
fn outage(
    verdicts: &[(Millis, VoterFinding)],
    (left, at): (&ClusterName, Option<&SiteName>),
    (began, until): (Millis, Millis),
) -> Vec<Step> {
    let mut steps = Vec::new();

    for (time, finding) in verdicts.iter().filter(|(time, _)| *time <= until) {
        match finding {
            VoterFinding::Unreachable { site, .. } if Some(site) == at => {
                steps.push((*time, t!("page-step-lost", site = site.as_str())));
            }
            VoterFinding::Returned { site, .. } if Some(site) == at && *time < began => {
                steps.clear()
            }
            VoterFinding::Returned { site, .. } if Some(site) == at => {
                steps.push((*time, t!("page-step-returned", site = site.as_str())));
            }
            // If only the agent failed, the move began with this verdict.
            VoterFinding::LeaseEnded { cluster, .. }
                if cluster == left && (!steps.is_empty() || *time >= began) =>
            {
                steps.push((*time, t!("page-step-lease", cluster = cluster.as_str())));
            }
            _ => {}
        }
    }

    steps
}

/// Returns the request for the move at the time `moved`, unless a verdict caused it.
fn request(ui: &WebUi, placement: &Placement, moved: Millis) -> Option<Step> {
    let change = |name: &str| ui.live.one_typed::<ChangeTicket>(Kind::Change, name);
    // A standard change is opened long before its moves.
    change(placement.change.as_str()).filter(|change| change.kind != ChangeKind::Standard)?;
    // The placement's own change may be a later one that only replaced the standby.
    let all = ui.live.of_workload(Kind::Change, placement.workload.as_str());
    let times =
        all.iter().filter_map(|one| Some((millis_of(&one.metadata.created)?, &one.metadata.name)));
    let (at, name) = times.filter(|(at, _)| *at <= moved).max()?;
    let change = change(name).filter(|change| change.kind != ChangeKind::Standard)?;
    verdict_of(&change.description)
        .is_none()
        .then(|| (at, heading(&verbund_texts::happened(&change.description))))
}

fn duration(millis: Millis) -> String {
    if millis < 120_000 { format!("{} s", tenths(millis / 100)) } else { age(millis) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn axis_has_a_length_even_if_all_steps_happened_at_once() {
        let steps = [(5000, "lost".to_owned()), (5000, "told to start".to_owned())];

        let mut marks = axis(&steps, |_| Tone::Info).marks;

        marks.dedup();
        assert_eq!(marks.len(), 5, "{marks:?}");
    }

    #[test]
    fn earlier_outages_are_not_part_of_a_move() {
        let (cluster, site): (ClusterName, SiteName) =
            ("ost-1".parse().unwrap(), "ost".parse().unwrap());
        let lost = || VoterFinding::Unreachable { site: site.clone(), presence: 0 };
        let ended = || VoterFinding::LeaseEnded { cluster: cluster.clone(), generation: 1 };
        let back = VoterFinding::Returned { site: site.clone(), presence: 1 };
        let verdicts =
            [(10, lost()), (18, ended()), (30, back), (40, ended()), (50, lost()), (58, ended())];

        let times = |began, until| {
            outage(&verdicts, (&cluster, Some(&site)), (began, until))
                .iter()
                .map(|step| step.0)
                .collect::<Vec<_>>()
        };

        assert_eq!(times(18, 18), [10, 18]);
        assert_eq!(times(20, 31), [10, 18, 30], "the site returned during the move");
        assert_eq!(times(40, 40), [40], "only the agent failed");
        assert!(times(45, 46).is_empty(), "a planned move after the outages");
        assert_eq!(times(50, Millis::MAX), [50, 58]);
    }
}
