//! The report on an outage or a drill, for the terminal, the page and paper.

mod events;
mod paper;

pub use events::{Step, steps};
pub use paper::html;
use verbund_model::resource::{Millis, Missing, Outage, OutageCause, OutageEvent};
use verbund_operations::audit::listing::Author;
use verbund_operations::audit::outage::{Doubt, GoalResult, Report, Window, command, window};
use verbund_texts::{duration, listed, local, t};

use crate::{Table, capitals};

/// Returns the whole report as text. `others` are the workload's other outages.
pub fn text(report: &Report, others: &[&Report]) -> String {
    let mut parts =
        vec![format!("{}\n", title(report)), facts(report).render(), course(report).render()];

    let doubts: String = doubts(report).map(|doubt| format!("- {doubt}\n")).collect();
    if !doubts.is_empty() {
        parts.push(format!("{}\n{doubts}", capitals(&t!("outage-doubts"))));
    }

    if let Some(other) = others.first() {
        let command = command(&report.outage.workload, Some(other.outage.number));
        let hint = t!("outage-others-how", command = command);
        parts.push(format!("{}\n{}{hint}\n", t!("outage-others"), list(others).render()));
    }
    parts.join("\n")
}

pub fn title(Report { outage, .. }: &Report) -> String {
    let (workload, number) = (outage.workload.as_str(), outage.number);
    match outage.cause {
        OutageCause::Drill => t!("outage-title-drill", workload = workload, number = number),
        _ => t!("outage-title", workload = workload, number = number),
    }
}

/// Returns the outage in one line: when, how long, why, and where the workload went.
pub fn summary(report: &Report) -> String {
    let Report { outage, rto_result, .. } = report;
    let mut parts = vec![local(outage.began), length(report), cause(outage)];

    parts.extend(way(outage));
    parts.extend((*rto_result == GoalResult::Missed).then(|| format!("RTO {}", rto(report))));
    parts.join("; ")
}

pub fn facts(report: &Report) -> Table {
    let outage = &report.outage;
    let began = match outage.is_begin_known {
        true => local(outage.began),
        false => t!("outage-or-earlier", time = local(outage.began)),
    };

    let mut table = Table::plain();
    table.fact(t!("outage-cause"), cause(outage));
    table.fact(t!("outage-began"), began);
    if let Some(ended) = outage.ended {
        table.fact(t!("outage-ended"), local(ended));
    }
    table.fact(t!("outage-duration"), length(report));
    table.fact("RTO".to_owned(), rto(report));

    add_data(&mut table, report);
    if let Some(way) = way(outage) {
        table.fact(t!("outage-way"), way);
    }
    if let Some(decided) = decided(report) {
        table.fact(t!("outage-decided"), decided);
    }
    if let Some(change) = &outage.change {
        table.fact(t!("outage-change"), change.to_string());
    }
    table
}

/// Adds the RPO, and the data that may be missing.
pub(crate) fn add_data(table: &mut Table, report: &Report) {
    let Report { outage, rpo_result, .. } = report;
    let rpo = match rpo_result {
        GoalResult::NoGoal => t!("outage-no-data"),
        result => goal(*result, outage.rpo),
    };
    table.fact("RPO".to_owned(), rpo);

    for (label, data) in [(t!("outage-rows"), outage.rows), (t!("outage-files"), outage.files)] {
        if let Some(data) = data.filter(|data| report.has_recovered() || *data != Missing::Nothing)
        {
            table.fact(label, missing(outage, data));
        }
    }
    if outage.left_volumes {
        table.fact(
            t!("outage-volumes"),
            t!("outage-volumes-left", cluster = outage.cluster.as_str()),
        );
    }
}

/// Returns the steps with their times and their entries in the audit log.
pub fn course(report: &Report) -> Table {
    let heading =
        [t!("column-time"), t!("outage-after"), t!("outage-entry"), t!("report-happened")];
    let mut table = Table::new(heading.into());

    for Step { at, index, text, .. } in steps(report) {
        let after = format!("+{}", duration(at.saturating_sub(report.outage.began)));
        table.row(vec![
            local(at),
            after,
            index.map(|one| one.to_string()).unwrap_or_default(),
            text,
        ]);
    }
    table
}

/// Returns a row for each outage.
pub fn list(reports: &[&Report]) -> Table {
    let heading =
        [t!("column-number"), t!("outage-began"), t!("outage-duration"), "RTO".to_owned()];
    let mut table = Table::new(heading.into_iter().chain([t!("outage-cause")]).collect());

    for report @ Report { outage, .. } in reports {
        let number = outage.number.to_string();
        table.row(vec![number, local(outage.began), length(report), rto(report), cause(outage)]);
    }
    table
}

/// Returns a sentence for each thing that the federation cannot know.
pub fn doubts(report: &Report) -> impl Iterator<Item = String> {
    report.doubts.iter().map(|doubt| match doubt {
        Doubt::EarlierBegin => t!("outage-doubt-begin"),
        Doubt::MayHaveAnswered => {
            t!("outage-doubt-answered", cluster = report.outage.cluster.as_str())
        }
        Doubt::NoVerdict => t!("outage-doubt-no-verdict"),
        Doubt::SlowStop => t!("outage-doubt-stop"),
        Doubt::SomePods => t!("outage-doubt-pods"),
        Doubt::EndedByReturn => t!("outage-doubt-return"),
        Doubt::EndedByDeletion => t!("outage-doubt-deleted"),
        Doubt::PathToUsers => t!("outage-doubt-path"),
    })
}

pub fn cause(outage: &Outage) -> String {
    let cluster = outage.cluster.as_str();
    match &outage.cause {
        OutageCause::SiteLost { site } => t!("outage-cause-site", site = site.as_str()),
        OutageCause::Excluded { site } => t!("outage-cause-excluded", site = site.as_str()),
        OutageCause::LeaseEnded => t!("outage-cause-lease-ended", cluster = cluster),
        OutageCause::NoLease => t!("outage-cause-no-lease", cluster = cluster),
        OutageCause::NotReady => t!("outage-cause-not-ready", cluster = cluster),
        OutageCause::Rollout => t!("outage-cause-rollout", cluster = cluster),
        OutageCause::Drill => t!("outage-cause-drill"),
        OutageCause::Move => t!("outage-cause-move"),
        OutageCause::Rules => t!("outage-cause-rules", cluster = cluster),
    }
}

pub fn length(report: &Report) -> String {
    let time = duration(report.duration);
    match (report.outage.ended, report.outage.is_begin_known) {
        (None, _) => t!("outage-lasts", time = time),
        (Some(_), false) => t!("outage-or-longer", time = time),
        (Some(_), true) => time,
    }
}

pub fn rto(report: &Report) -> String {
    goal(report.rto_result, report.outage.rto)
}

pub(crate) fn goal(result: GoalResult, seconds: u32) -> String {
    match result {
        GoalResult::NoGoal => t!("drill-no-rto"),
        GoalResult::Met => t!("drill-within", seconds = seconds),
        GoalResult::Unknown => t!("outage-goal-unknown", seconds = seconds),
        GoalResult::Missed => t!("drill-missed", seconds = seconds),
    }
}

fn missing(outage: &Outage, data: Missing) -> String {
    let between = |since: Millis| {
        let Window { shortest, longest } = window(outage, since);
        let (shortest, longest) = (duration(shortest), duration(longest));
        t!("outage-missing-since", since = local(since), shortest = shortest, longest = longest)
    };

    match data {
        _ if outage.has_suspect_data() => t!("outage-missing-suspect"),
        Missing::Nothing => t!("outage-missing-nothing"),
        Missing::Since(since) => between(since),
        Missing::LastSeconds => t!("outage-missing-seconds"),
        Missing::Unknown => t!("outage-missing-unknown"),
    }
}

/// Returns from where to where the workload has moved, if it has.
fn way(outage: &Outage) -> Option<String> {
    let to = outage.steps.iter().rev().find_map(|step| match &step.event {
        OutageEvent::Started(cluster) => Some(cluster),
        _ => None,
    });
    to.filter(|to| **to != outage.cluster).map(|to| format!("{} → {to}", outage.cluster))
}

/// Returns who has decided that another copy starts, if one has.
fn decided(report: &Report) -> Option<String> {
    let mut people: Vec<String> = report
        .decisions()
        .filter_map(|step| Some(Author::from(step.by.as_ref()?).shown()))
        .collect();
    people.dedup();

    match &report.outage.cause {
        _ if !people.is_empty() => Some(listed(people)),
        _ if report.outage.change.is_none() => None,
        // The owner's order came before the outage, so no step names it.
        OutageCause::Drill | OutageCause::Move => None,
        OutageCause::Excluded { .. } => Some(t!("outage-decided-coordinators")),
        _ => Some(t!("outage-decided-automatically")),
    }
}
