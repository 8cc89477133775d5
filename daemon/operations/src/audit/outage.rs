//! Reports on the outages of a workload: each measured against its RTO and RPO, with what the
//! federation cannot know.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::BufReader;

use serde::Serialize;
use verbund_audit::{Options, verify_state};
use verbund_client::failure::Failure;
use verbund_client::{Client, now};
use verbund_keys::AwsVerifier;
use verbund_machine::{AuditRecord, MIN_FORMAT, State};
use verbund_model::resource::{
    ChangeTicket, Millis, Missing, Outage, OutageCause, OutageEvent, OutageStep,
};
use verbund_model::view::Kind;
use verbund_model::{FederationId, WorkloadName};
use verbund_texts::t;

use super::failure;
use crate::cache::lists::Lists;
use crate::resource::{missing, none};

/// An outage, and how it compares with the workload's goals.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    #[serde(flatten)]
    pub outage: Outage,
    /// Milliseconds until its end, or until now.
    pub duration: Millis,
    pub rto_result: GoalResult,
    pub rpo_result: GoalResult,
    /// What the federation cannot know about it.
    pub doubts: Vec<Doubt>,
}

/// How an outage compares with a goal. The worst is the greatest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum GoalResult {
    /// The workload has no RTO, or no data that Verbund copies.
    NoGoal,
    Met,
    Unknown,
    Missed,
}

/// A reason why users may have seen another outage than the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Doubt {
    /// Nobody observed the beginning.
    EarlierBegin,
    /// It counts from the last contact, or from the exclusion. Users may have reached the copy longer.
    MayHaveAnswered,
    /// The agent reported the beginning afterwards, and no verdict confirms it.
    NoVerdict,
    /// The copy may have answered while it was stopping.
    SlowStop,
    /// Only some pods may have failed.
    SomePods,
    /// It ended with the site's return. The copy may have run earlier, or all the time.
    EndedByReturn,
    /// It ended with the deletion of the workload. No copy was ready again.
    EndedByDeletion,
    /// DNS, load balancers and ingress can delay the first answer.
    PathToUsers,
}

/// The writes that may be missing, in milliseconds before the old copy stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    /// If the copy stopped at the beginning of the outage.
    pub shortest: Millis,
    /// If it accepted writes until the log showed its end.
    pub longest: Millis,
}

impl Report {
    #[must_use]
    pub fn new(outage: Outage, now: Millis) -> Self {
        let duration = outage.ended.unwrap_or(now).saturating_sub(outage.began);
        let rto_result = match Millis::from(outage.rto) * 1_000 {
            0 => GoalResult::NoGoal,
            rto if duration > rto && outage.cause == OutageCause::Rollout => GoalResult::Unknown,
            rto if duration > rto => GoalResult::Missed,
            _ if outage.ended.is_some() && outage.is_begin_known => GoalResult::Met,
            _ => GoalResult::Unknown,
        };

        Self {
            duration,
            rto_result,
            rpo_result: rpo_result(&outage),
            doubts: doubts(&outage),
            outage,
        }
    }

    /// Returns the report on an outage that still lasted when its workload was deleted. It meets no
    /// goal.
    fn until_deletion(outage: Outage, deleted: Millis) -> Self {
        let mut report = Self::new(outage, deleted);
        report.outage.ended = Some(deleted);
        report.doubts.push(Doubt::EndedByDeletion);
        report
    }

    /// Returns true if the outage has ended with a ready copy.
    #[must_use]
    pub fn has_recovered(&self) -> bool {
        self.outage.ended.is_some() && !self.doubts.contains(&Doubt::EndedByDeletion)
    }

    /// Returns the steps that people have decided.
    pub fn decisions(&self) -> impl Iterator<Item = &OutageStep> {
        self.outage.steps.iter().filter(|step| step.by.is_some())
    }
}

/// Returns the writes that may be missing if all from before `since` are there.
#[must_use]
pub fn window(outage: &Outage, since: Millis) -> Window {
    use OutageEvent as E;

    // After a second failover in one outage, `since` may lie behind the first copy's end.
    let later = || outage.steps.iter().filter(|step| step.at >= since);
    let next = later().find(|step| matches!(step.event, E::Stopped(_) | E::Started(_)));
    let lease = later().find(|step| matches!(step.event, E::LeaseEnded(_)));

    // A copy without a guard can outlast its lease. The next one then waits for a confirmed stop.
    let confirmed = next.filter(|step| matches!(step.event, E::Stopped(_)));
    let first = next.into_iter().chain(lease).map(|step| step.at).min();
    let end = confirmed.map(|step| step.at).or(first);

    let longest = end.or(outage.ended).unwrap_or(outage.began).saturating_sub(since);
    let shortest = if outage.is_begin_known { outage.began.saturating_sub(since) } else { 0 };
    Window { shortest, longest: longest.max(shortest) }
}

fn rpo_result(outage: &Outage) -> GoalResult {
    let result = |missing: Missing, rpo: u32| match (missing, Millis::from(rpo) * 1_000) {
        (Missing::Since(since), rpo) if window(outage, since).shortest > rpo => GoalResult::Missed,
        // Another failover can lose more.
        _ if outage.ended.is_none() || outage.has_suspect_data() => GoalResult::Unknown,
        (Missing::Nothing, _) => GoalResult::Met,
        (Missing::Since(since), rpo) if window(outage, since).longest <= rpo => GoalResult::Met,
        _ => GoalResult::Unknown,
    };

    // Beside copied files, the database may lose nothing.
    let rows =
        outage.rows.map(|rows| result(rows, if outage.files.is_some() { 0 } else { outage.rpo }));
    let files = outage.files.map(|files| result(files, outage.rpo));
    let volumes = outage.left_volumes.then_some(GoalResult::Missed);
    [rows, files, volumes].into_iter().flatten().max().unwrap_or(GoalResult::NoGoal)
}

fn doubts(outage: &Outage) -> Vec<Doubt> {
    let mut events = outage.steps.iter().map(|step| &step.event);
    let last = events.clone().next_back();

    let of_cause = match outage.cause {
        OutageCause::SiteLost { .. } | OutageCause::Excluded { .. } | OutageCause::LeaseEnded => {
            Some(Doubt::MayHaveAnswered)
        }
        OutageCause::NoLease if events.any(|one| matches!(one, OutageEvent::LeaseEnded(_))) => None,
        OutageCause::NoLease => Some(Doubt::NoVerdict),
        OutageCause::NotReady | OutageCause::Rollout => Some(Doubt::SomePods),
        OutageCause::Drill | OutageCause::Move | OutageCause::Rules => Some(Doubt::SlowStop),
    };
    let of_end = match last {
        _ if outage.ended.is_none() => None,
        Some(OutageEvent::SiteReturned(_)) => Some(Doubt::EndedByReturn),
        _ => Some(Doubt::PathToUsers),
    };

    let of_begin = (!outage.is_begin_known).then_some(Doubt::EarlierBegin);
    [of_begin, of_cause, of_end].into_iter().flatten().collect()
}

/// Returns the reports on a workload's outages, the newest first. Works without a quorum.
pub async fn of_workload(lists: &impl Lists, name: &WorkloadName) -> Result<Vec<Report>, Failure> {
    let selector = format!("spec.workload={name}");
    let all = lists.selected(Kind::Outage, &selector, |one: &Outage| one.workload == *name).await?;

    let all = all.iter().filter(|one| !one.is_brief_rollout(now()));
    let mut all: Vec<_> = all.map(|one| Report::new(Outage::clone(one), now())).collect();
    all.sort_by_key(|report| std::cmp::Reverse(report.outage.number));
    Ok(all)
}

/// Returns the reports on the outages that a change has ended.
pub async fn of_change(lists: &impl Lists, change: &ChangeTicket) -> Result<Vec<Report>, Failure> {
    let mut all = of_workload(lists, &change.workload).await?;
    all.retain(|report| report.outage.change.as_ref() == Some(&change.name));
    Ok(all)
}

/// The recorded outages of a workload.
pub struct History {
    pub federation: FederationId,
    pub workload: WorkloadName,
    /// The newest first.
    pub reports: Vec<Report>,
}

impl History {
    /// Reads the outages that a site's state keeps. Fails if the workload does not exist, or if the
    /// federation records no outages yet.
    pub async fn read(client: &Client, name: &WorkloadName) -> Result<Self, Failure> {
        if client.get(Kind::Placement, name.as_str()).await?.is_none() {
            return Err(missing(client, Kind::Workload, name.as_str()).await);
        }

        let reports = of_workload(client, name).await?;
        if reports.is_empty() {
            check_format(client.formats().await?.switched_on)?;
        }
        Ok(Self { federation: client.context().federation, workload: name.clone(), reports })
    }

    /// Verifies an export, and returns all outages in it: also older ones than the state keeps, and
    /// those of a deleted workload.
    pub fn of_export(export: File, name: &WorkloadName) -> Result<Self, Failure> {
        let mut seen = Seen::default();
        let mut visit =
            |state: &State, _: &AuditRecord| seen.note(state.outages_of(name), state.time());
        let (end, state) =
            verify_state(BufReader::new(export), &Options::default(), &AwsVerifier, &mut visit)
                .map_err(|bad| failure(&bad))?;
        seen.note(state.outages_of(name), state.time());

        if seen.outages.is_empty() {
            state.last_owner(name).ok_or_else(|| none(Kind::Workload, name.as_str()))?;
            check_format(state.format())?;
        }
        let reports = seen.reports(end.time);
        Ok(Self { federation: end.federation, workload: name.clone(), reports })
    }

    /// Returns the outage with this number, or else the newest. Fails if no outage has the number.
    pub fn select(&self, number: Option<u64>) -> Result<Option<&Report>, Failure> {
        let Some(number) = number else { return Ok(self.reports.first()) };
        let found = self.reports.iter().find(|report| report.outage.number == number);

        found.map(Some).ok_or_else(|| {
            Failure::new(t!("outage-unknown", workload = self.workload.as_str(), number = number))
                .remedy(t!("outage-unknown-remedy", command = command(&self.workload, None)))
        })
    }
}

/// The outages of one workload in the states of an export, by their numbers.
#[derive(Default)]
struct Seen {
    outages: BTreeMap<u64, Outage>,
    /// The time of the workload's deletion, for each outage that lasted until then.
    deletions: BTreeMap<u64, Millis>,
}

impl Seen {
    /// `present` has the outages of a state, the oldest first. `now` is the time of its last entry.
    fn note<'a>(&mut self, present: impl DoubleEndedIterator<Item = &'a Outage>, now: Millis) {
        // An entry changes only the newest outage, but an export may begin with several.
        let count = if self.outages.is_empty() { usize::MAX } else { 1 };
        let mut present = present.rev().take(count).peekable();
        let newest = present.peek().map(|outage| outage.number);

        for outage in present {
            if self.outages.get(&outage.number) != Some(outage) {
                self.outages.insert(outage.number, outage.clone());
            }
        }

        let lasting = self.outages.values().next_back().filter(|last| last.ended.is_none());
        match lasting.filter(|last| Some(last.number) != newest) {
            Some(last) if last.is_brief_rollout(now) => drop(self.outages.pop_last()),
            Some(last) => _ = self.deletions.entry(last.number).or_insert(now),
            None => {}
        }
    }

    /// Returns the reports, the newest first.
    fn reports(self, now: Millis) -> Vec<Report> {
        let Self { outages, deletions } = self;
        let report = |outage: Outage| match deletions.get(&outage.number) {
            Some(deleted) => Report::until_deletion(outage, *deleted),
            None => Report::new(outage, now),
        };
        outages.into_values().rev().filter(|one| !one.is_brief_rollout(now)).map(report).collect()
    }
}

/// Fails if the log format may record no outages, so that an empty list proves nothing.
fn check_format(format: u32) -> Result<(), Failure> {
    if format >= MIN_FORMAT {
        return Ok(());
    }
    Err(Failure::new(t!("outage-format", needed = MIN_FORMAT, format = format))
        .remedy(t!("outage-format-remedy")))
}

/// Returns the command that shows a report.
#[must_use]
pub fn command(workload: &WorkloadName, number: Option<u64>) -> String {
    let number = number.map(|number| format!(" {number}")).unwrap_or_default();
    format!("verbund audit report --workload {workload}{number}")
}

#[cfg(test)]
mod tests;
