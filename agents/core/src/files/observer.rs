//! Derives the report about a copy's files from the status of each volume.

use verbund_model::ClusterName;
use verbund_model::resource::{
    Data, DataCopy, FileTrouble, Files, FilesReport, HandoverKind, Millis,
};

use super::protocol::Status;
use crate::desired::{DesiredCopy, DesiredRole};

/// Watches the volumes of one workload.
#[derive(Clone, Debug, Default)]
pub struct Observer {
    /// The time since which a volume has had no status.
    silent_since: Option<Millis>,
    /// The time until which the copy was complete at the last measurement.
    complete_until: Option<Millis>,
}

impl Observer {
    /// Takes the statuses that were read after the agent had read `copy`. Returns a report if the
    /// log must know more. `now` is the time of day.
    pub fn see(
        &mut self,
        copy: &DesiredCopy,
        here: &ClusterName,
        statuses: &[Status],
        now: Millis,
    ) -> Option<FilesReport> {
        let (log, rpo) = (super::log(copy)?, Millis::from(copy.data.as_ref()?.rpo) * 1_000);
        let (known, is_sender) = (log.files_at(here), copy.role != DesiredRole::Standby);

        let data = &copy.data.as_ref()?.data;
        let of = |claim: &String| {
            let mut all = statuses.iter().filter(|status| status.is_sender == is_sender);
            Some(counted(all.find(|status| status.claim == *claim)?, data))
        };
        let all: Option<Vec<Status>> = log.volumes.keys().map(of).collect();
        self.silent_since = all.is_none().then(|| self.silent_since.unwrap_or(now));

        let without_pods = |complete_until, trouble| FilesReport {
            round: log.round,
            complete_until,
            trouble,
            kept: known.kept,
            ..Default::default()
        };

        // The log has only the time at which the copy became current. Its owner needs the last one.
        if copy.cut_off_from().is_some() {
            let complete_until =
                known.complete_until.map(|at| self.complete_until.unwrap_or(at).max(at));
            let report = without_pods(complete_until, known.trouble);
            return is_last_news(log, known, &report).then_some(report);
        }

        let Some(all) = all else {
            // A pod is missing for a moment whenever its task changes.
            let is_late =
                self.silent_since.is_some_and(|since| now.saturating_sub(since) > rpo / 2);
            let trouble = Some(FileTrouble::NotRunning);
            let report = without_pods(known.complete_until, trouble);
            return (is_late && !is_sender && known.trouble != trouble && log.handover.is_none())
                .then_some(report);
        };

        // A stopped application writes nothing, so the copy does not age during a move.
        let last_write = log.handover_of(HandoverKind::Planned).map_or(now, |one| one.began);
        let report = measure(log, &all, last_write.saturating_sub(rpo));
        self.complete_until = report.complete_until;
        let has_discarded = known.discard.is_some_and(|order| order.index == report.discarded);
        let is_news = has_discarded
            || report.kept != known.kept
            || (!is_sender && is_news(log, known, &report));
        is_news.then_some(report)
    }
}

/// Returns a status without its copy, if its pod still has the task of an earlier document.
fn counted(status: &Status, data: &Data) -> Status {
    let counts = match (data.snapshot_of(&status.claim), status.snapshot) {
        (Some(entry), Some(snapshot)) => snapshot.is_checked || entry.check.is_none(),
        (entry, snapshot) => entry.is_none() && snapshot.is_none(),
    };
    if counts {
        return status.clone();
    }
    Status { complete_until: None, final_pass: None, ..status.clone() }
}

/// Combines the statuses of all volumes. A current copy is complete until `oldest` or later.
fn measure(log: &DataCopy, all: &[Status], oldest: Millis) -> FilesReport {
    let complete_until = all.iter().map(|status| status.complete_until).min().flatten();
    let trouble = all.iter().filter_map(|status| status.trouble).min();
    let is_current = complete_until.is_some_and(|until| until >= oldest)
        && !trouble.is_some_and(FileTrouble::needs_owner);

    FilesReport {
        round: log.round,
        complete_until,
        is_current,
        trouble: trouble.or(complete_until.map(|_| FileTrouble::Slow)).filter(|_| !is_current),
        has_final_pass: all.iter().all(|status| status.final_pass == Some(log.round)),
        kept: all.iter().fold(0, |sum, status| sum.saturating_add(status.kept)),
        discarded: all.iter().map(|status| status.discarded).min().unwrap_or(0),
    }
}

/// Returns true if the log lacks the last state of a copy that is cut off from its source.
fn is_last_news(log: &DataCopy, known: Files, report: &FilesReport) -> bool {
    let is_asked = log.handover_of(HandoverKind::Failover).is_some_and(|one| one.is_done.is_none());
    is_asked || report.complete_until != known.complete_until
}

/// The log records when a copy enters or leaves its `rpo`, and the answer to a handover.
fn is_news(log: &DataCopy, known: Files, report: &FilesReport) -> bool {
    let answers = log.handover.is_some_and(|handover| match handover.kind {
        HandoverKind::Planned => handover.is_done.is_none() && report.has_final_pass,
        HandoverKind::Failover => {
            handover.is_done.is_none() || report.complete_until > known.complete_until
        }
    });

    answers
        || (report.is_current, report.trouble) != (known.is_current, known.trouble)
        || report.complete_until.is_some() != known.complete_until.is_some()
}
