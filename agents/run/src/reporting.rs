//! Reports changes to the federation, signed with the agent's key.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;
use verbund_agent_core::secret::for_log;
use verbund_agent_core::{DesiredCopy, DesiredRole};
use verbund_model::resource::{
    CopyPhase, CopyReport, DataReport, DatabaseReport, LeaseLoss, Observation, ObservationUpdate,
    StoredObject, StoredReport,
};
use verbund_model::{Command, Outcome, WorkloadName};
use verbund_tls::Repeats;

use crate::author::Author;
use crate::measuring::lasting;
use crate::state::Shared;
use crate::uplink::Uplink;

/// Maximum number of copies in one envelope. With the longest reasons it stays below its size
/// limit.
const MAX_COPIES: usize = 64;
/// Maximum number of receipts and reports about data that are submitted together. A successor of this
/// agent expects fewer than 64 envelopes on their way.
const MAX_BATCH: usize = 60;
/// Delay before a report, so that changes that happen together are reported together.
const BATCH_DELAY: Duration = Duration::from_millis(50);
/// Time after which an equal report about data is submitted again, if the state still lacks
/// it.
const REPEAT_DELAY: Duration = Duration::from_secs(5);
/// The same for a report of stored data that the log has refused. The refusal would not change
/// sooner, and each attempt is an entry.
const REFUSED_DELAY: Duration = Duration::from_secs(3600);
const RETRY_DELAY: Duration = Duration::from_millis(500);

/// The reports that must be submitted, and those that were.
pub(crate) struct Outbox {
    shared: Arc<Shared>,
    inner: Mutex<Inner>,
}

#[derive(Default)]
struct Inner {
    phases: BTreeMap<WorkloadName, (u64, CopyPhase)>,
    reported: BTreeMap<WorkloadName, (u64, CopyPhase)>,
    /// The last phase of each copy, before the reason of a bundle was removed from it.
    own: BTreeMap<WorkloadName, (u64, CopyPhase)>,
    /// The stops for lack of a lease that the next report of each copy must name, and those that
    /// a report has named.
    losses: BTreeMap<WorkloadName, LeaseLoss>,
    reported_losses: BTreeMap<WorkloadName, LeaseLoss>,
    receipts: BTreeMap<WorkloadName, u64>,
    signed: BTreeMap<WorkloadName, u64>,
    observation: Option<Observation>,
    /// The observation in the log, if that is certain.
    logged: Option<Observation>,
    /// True if the log has accepted it as an update.
    is_quiet: bool,
    /// The last report of each variant about each workload's data, and when it was submitted.
    data: Vec<(WorkloadName, AboutData, Option<Instant>)>,
}

#[derive(Clone, Debug, PartialEq)]
enum AboutData {
    Database(DatabaseReport),
    Copy(DataReport),
    /// The objects, and the volumes that the storage has kept.
    Stored(Vec<StoredObject>, Vec<String>),
}

impl AboutData {
    const fn is_secret(&self) -> bool {
        matches!(self, Self::Copy(DataReport::Secret { .. } | DataReport::SecretTooLarge { .. }))
    }

    /// Returns true if it is about one of many objects. The order of such reports does not matter.
    const fn is_about_one_object(&self) -> bool {
        matches!(self, Self::Copy(DataReport::Reachable { .. } | DataReport::Secret { .. }))
    }

    /// Returns true if a later report replaces the earlier one.
    fn is_same_variant(&self, other: &Self) -> bool {
        use {DataReport as C, DatabaseReport as D};
        match (self, other) {
            (Self::Database(D::Measured(one)), Self::Database(D::Measured(other))) => {
                discriminant(one) == discriminant(other)
            }
            (Self::Database(one), Self::Database(other)) => {
                discriminant(one) == discriminant(other)
            }
            (
                Self::Copy(C::Reachable { claim: one, .. }),
                Self::Copy(C::Reachable { claim: other, .. }),
            )
            | (
                Self::Copy(C::Secret { name: one, .. }),
                Self::Copy(C::Secret { name: other, .. }),
            ) => one == other,
            (Self::Copy(one), Self::Copy(other)) => discriminant(one) == discriminant(other),
            (Self::Stored(..), Self::Stored(..)) => true,
            _ => false,
        }
    }

    /// Returns true if both have the same effect. Each sealing of a Secret has other bytes.
    fn repeats(&self, other: &Self) -> bool {
        let sealing = |report: &Self| match report {
            Self::Copy(DataReport::Secret { epoch, name, sealed, .. }) => {
                let sites: Vec<_> = sealed.recipients.keys().cloned().collect();
                Some((*epoch, name.clone(), sealed.revision, sites))
            }
            _ => None,
        };
        self == other || sealing(self).is_some_and(|one| Some(one) == sealing(other))
    }
}

impl Outbox {
    pub(crate) fn new(shared: Arc<Shared>) -> Arc<Self> {
        Arc::new(Self { shared, inner: Mutex::default() })
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        // Only maps are changed while the lock is held, so they stay consistent.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Reports the phase of a copy, if it is new.
    pub(crate) fn phase(&self, workload: &WorkloadName, epoch: u64, mut phase: CopyPhase) {
        if let CopyPhase::Starting { reason } | CopyPhase::Failed { reason } = &mut phase {
            *reason = printable(reason);
        }

        let own = (epoch, phase.clone());
        if let CopyPhase::Starting { reason } | CopyPhase::Failed { reason } = &mut phase
            && let Some(desired) = self.shared.desired()
            && let Some(copy) = desired.workloads.get(workload)
        {
            *reason = printable(&for_log(reason, copy));
        }

        let mut inner = self.inner();
        inner.own.insert(workload.clone(), own);
        let now = (epoch, phase);
        if inner.reported.get(workload) == Some(&now) && !inner.losses.contains_key(workload) {
            inner.phases.remove(workload);
        } else {
            inner.phases.insert(workload.clone(), now);
            self.shared.news.notify_one();
        }
    }

    /// Forgets the reported phase of a copy that the log no longer has. A later standby has the same
    /// epoch, and must report its phase again.
    pub(crate) fn forget_phase(&self, workload: &WorkloadName) {
        self.inner().reported.remove(workload);
    }

    /// Notes that a copy must stop for lack of a lease. Without a quorum, the log accepts no report
    /// until the copy may run again, so its phase alone would not show the stop.
    pub(crate) fn lease_loss(&self, workload: &WorkloadName, loss: LeaseLoss) {
        let mut inner = self.inner();
        if inner.reported_losses.get(workload) != Some(&loss) {
            inner.losses.entry(workload.clone()).or_insert(loss);
        }
    }

    /// Returns the last known phase of a copy, with its whole reason.
    pub(crate) fn phase_of(&self, workload: &WorkloadName, epoch: u64) -> Option<CopyPhase> {
        let inner = self.inner();
        let (of, phase) = inner.own.get(workload)?;
        (*of == epoch).then(|| phase.clone())
    }

    /// Reports a failed action for an active copy or a standby.
    pub(crate) fn trouble(
        &self,
        workload: &WorkloadName,
        copy: Option<&DesiredCopy>,
        reason: &str,
    ) {
        if let Some(copy) =
            copy.filter(|copy| matches!(copy.role, DesiredRole::Active | DesiredRole::Standby))
        {
            self.phase(workload, copy.epoch, CopyPhase::Starting { reason: shorten(reason) });
        }
    }

    /// Queues a receipt that may be signed, unless it was submitted already.
    pub(crate) fn receipt(&self, workload: &WorkloadName, epoch: u64) {
        let mut inner = self.inner();
        if inner.signed.get(workload).is_none_or(|signed| *signed < epoch) {
            inner.receipts.insert(workload.clone(), epoch);
            self.shared.news.notify_one();
        }
    }

    pub(crate) fn database(&self, workload: &WorkloadName, report: DatabaseReport) {
        self.queue(workload, AboutData::Database(report));
    }

    pub(crate) fn data(&self, workload: &WorkloadName, report: DataReport) {
        self.queue(workload, AboutData::Copy(report));
    }

    pub(crate) fn stored(
        &self,
        workload: &WorkloadName,
        objects: Vec<StoredObject>,
        retained: Vec<String>,
    ) {
        self.queue(workload, AboutData::Stored(objects, retained));
    }

    /// Queues a report, unless it was just submitted. It replaces an earlier report of the same
    /// variant.
    fn queue(&self, workload: &WorkloadName, report: AboutData) {
        let mut inner = self.inner();
        inner.data.retain(|(name, other, submitted)| {
            let is_replaced =
                name == workload && other.is_same_variant(&report) && !other.repeats(&report);
            !is_replaced && submitted.is_none_or(|submitted| submitted.elapsed() < REPEAT_DELAY)
        });

        if !inner.data.iter().any(|(name, other, _)| name == workload && other.repeats(&report)) {
            inner.data.push((workload.clone(), report, None));
            self.shared.news.notify_one();
        }
    }

    pub(crate) fn has_receipt(&self, workload: &WorkloadName, epoch: u64) -> bool {
        let inner = self.inner();
        let covers = |known: Option<&u64>| known.is_some_and(|known| *known >= epoch);
        covers(inner.signed.get(workload)) || covers(inner.receipts.get(workload))
    }

    /// Forgets reports about workloads that are neither wanted nor present.
    pub(crate) fn keep(&self, names: &BTreeSet<WorkloadName>) {
        let mut inner = self.inner();
        inner.reported.retain(|name, _| names.contains(name));
        inner.own.retain(|name, _| names.contains(name));
        inner.losses.retain(|name, _| names.contains(name));
        inner.reported_losses.retain(|name, _| names.contains(name));
        inner.signed.retain(|name, _| names.contains(name));
    }

    /// Forgets all reports, whether they were submitted or not.
    pub(crate) fn forget_log(&self) {
        *self.inner() = Inner::default();
    }

    /// Returns true if the leader confirms the last observation, so that it need not be repeated.
    pub(crate) fn is_quiet(&self) -> bool {
        self.shared.lease_until().is_some() && self.inner().is_quiet
    }

    pub(crate) fn observe(&self, mut observation: Observation) {
        observation.impairment = printable(&observation.impairment);
        self.inner().observation = Some(observation);
        self.shared.news.notify_one();
    }

    /// Returns the next batch. The log applies it in any order, so it has one report for each workload
    /// at most, or only such about single objects: first its Secrets, if a receipt waits for them, then
    /// the receipt, other data, and the phase.
    fn next(&self) -> Vec<Report> {
        let inner = &mut *self.inner();
        let data = inner.data.iter().filter(|(.., submitted)| submitted.is_none());
        let (mut batch, mut busy) = (Vec::new(), BTreeSet::new());
        let mut sharing = BTreeSet::new();
        for (name, report, _) in data {
            let is_next = report.is_secret() || !inner.receipts.contains_key(name);
            // Receipts keep half of the room.
            let room = MAX_BATCH - inner.receipts.len().min(MAX_BATCH / 2);
            let is_first = is_next && busy.insert(name);
            if is_first && report.is_about_one_object() {
                sharing.insert(name);
            }

            let joins = is_next && report.is_about_one_object() && sharing.contains(name);
            if (is_first || joins) && batch.len() < room {
                batch.push(Report::Data(name.clone(), report.clone()));
            }
        }
        for (name, epoch) in &inner.receipts {
            if busy.insert(name) && batch.len() < MAX_BATCH {
                batch.push(Report::Receipt(name.clone(), *epoch));
            }
        }

        let phases = inner.phases.iter().filter(|(name, _)| !busy.contains(name)).take(MAX_COPIES);
        let report = |(workload, (epoch, phase)): (&WorkloadName, &(u64, CopyPhase))| CopyReport {
            workload: workload.clone(),
            epoch: *epoch,
            phase: phase.clone(),
            lease_loss: inner.losses.get(workload).copied(),
        };
        let phases: Vec<CopyReport> = phases.map(report).collect();
        // Until the outcome is known, the log may have the earlier phase or this one.
        phases.iter().for_each(|one| drop(inner.reported.remove(&one.workload)));
        batch.extend((!phases.is_empty()).then_some(Report::Phases(phases)));

        if let Some(observation) = inner.observation.clone() {
            inner.logged.take_if(|logged| lasting(logged) != lasting(&observation));
            let is_update = inner.logged.is_some();
            batch.push(Report::Observation { observation, is_update });
        }
        batch
    }

    /// Notes that the federation has accepted a report, or that repeating it would have no effect.
    fn reported(&self, report: Report) {
        let mut inner = self.inner();
        match report {
            Report::Receipt(workload, epoch) => {
                if inner.receipts.get(&workload) == Some(&epoch) {
                    inner.receipts.remove(&workload);
                }
                inner.signed.insert(workload, epoch);
            }
            Report::Phases(phases) => {
                for CopyReport { workload, epoch, phase, lease_loss } in phases {
                    if let Some(loss) = lease_loss {
                        inner.losses.remove(&workload);
                        inner.reported_losses.insert(workload.clone(), loss);
                    }

                    let phase = (epoch, phase);
                    if inner.phases.get(&workload) == Some(&phase) {
                        inner.phases.remove(&workload);
                    }
                    inner.reported.insert(workload, phase);
                }
            }
            Report::Data(workload, report) => {
                let same = inner
                    .data
                    .iter_mut()
                    .filter(|(name, other, _)| *name == workload && *other == report);
                same.for_each(|(_, _, submitted)| *submitted = Some(Instant::now()));
            }
            Report::Observation { observation, is_update } => {
                inner.observation.take_if(|queued| *queued == observation);
                (inner.logged, inner.is_quiet) = (Some(observation), is_update);
            }
        }
    }

    /// Notes that the federation rejected a report, so that the next observation is reported again.
    fn refused(&self, report: Report) {
        let names: Vec<WorkloadName> = match &report {
            Report::Phases(phases) => phases.iter().map(|one| one.workload.clone()).collect(),
            Report::Receipt(..) | Report::Data(..) | Report::Observation { .. } => Vec::new(),
        };
        let receipt = match &report {
            Report::Receipt(workload, _) => Some(workload.clone()),
            _ => None,
        };
        self.reported(report.clone());
        let mut inner = self.inner();
        if let Report::Data(workload, stored @ AboutData::Stored(..)) = &report {
            let same = inner
                .data
                .iter_mut()
                .filter(|(name, other, _)| name == workload && other == stored);
            same.for_each(|(_, _, submitted)| *submitted = Some(Instant::now() + REFUSED_DELAY));
        }
        if matches!(report, Report::Observation { .. }) {
            (inner.logged, inner.is_quiet) = (None, false);
        }
        for name in names {
            inner.reported.remove(&name);
        }
        // The cause may disappear, for example when the daemon has applied the latest state.
        if let Some(workload) = receipt {
            inner.signed.remove(&workload);
        }
    }
}

#[derive(Clone, Debug)]
enum Report {
    Receipt(WorkloadName, u64),
    Phases(Vec<CopyReport>),
    Data(WorkloadName, AboutData),
    Observation { observation: Observation, is_update: bool },
}

impl Report {
    fn command(&self, shared: &Shared) -> Command {
        let cluster = shared.config.cluster.clone();
        match self.clone() {
            Self::Receipt(workload, epoch) => Command::Receipt { cluster, workload, epoch },
            Self::Phases(copies) => Command::ReportCopies { cluster, copies },
            Self::Data(workload, AboutData::Database(report)) => {
                Command::ReportDatabase { cluster, workload, report }
            }
            Self::Data(workload, AboutData::Copy(report)) => {
                Command::ReportData { cluster, workload, report }
            }
            Self::Data(workload, AboutData::Stored(objects, retained)) => {
                Command::ReportStored(StoredReport { cluster, workload, objects, retained })
            }
            Self::Observation { observation, is_update: true } => {
                let Observation { allocatable, foreign, ready, impairment, .. } = observation;
                Command::UpdateObservation(ObservationUpdate {
                    cluster,
                    allocatable,
                    foreign,
                    ready,
                    impairment,
                })
            }
            Self::Observation { observation, .. } => Command::Observe { cluster, observation },
        }
    }
}

/// Submits reports whenever there are any. Never returns.
pub(crate) async fn report<U: Uplink>(
    shared: Arc<Shared>,
    outbox: Arc<Outbox>,
    mut author: Author<U>,
) {
    let repeats = Repeats::default();
    loop {
        let batch = outbox.next();
        if batch.is_empty() {
            shared.news.notified().await;
            tokio::time::sleep(BATCH_DELAY).await;
            continue;
        }

        let commands = batch.iter().map(|report| report.command(&shared)).collect();
        let outcomes = author.submit_all(commands).await.unwrap_or_else(|error| vec![Err(error)]);
        let is_accepted = outcomes.iter().all(|one| matches!(one, Ok(Outcome::Accepted(_))));

        for (report, outcome) in batch.into_iter().zip(outcomes) {
            match outcome {
                Ok(Outcome::Accepted(_)) => outbox.reported(report),
                Ok(Outcome::Refused(refusal)) => {
                    tracing::warn!(%refusal, telling = ?report,
                        "the federation rejected a report of this agent; reporting again after the next look at the \
                         cluster");
                    outbox.refused(report);
                    shared.counts.failed_reports.add_one();
                }
                Err(error) => {
                    shared.counts.failed_reports.add_one();
                    if let Some(unlogged) =
                        repeats.due(&error.to_string(), std::time::Instant::now())
                    {
                        tracing::info!(%error, unlogged, "cannot send a report to the federation; retrying");
                    }
                }
            }
        }
        tokio::time::sleep(if is_accepted { BATCH_DELAY } else { RETRY_DELAY }).await;
    }
}

/// Replaces the control characters in a cluster's message. The log would refuse the whole report,
/// with the phases of other workloads.
fn printable(text: &str) -> String {
    text.replace(|c: char| c.is_control() && c != '\n', " ")
}

/// Limits a reason to 500 characters. Leaves out its middle, because the remedy follows the cluster's
/// answer.
fn shorten(reason: &str) -> String {
    let all: Vec<char> = reason.chars().collect();
    if all.len() <= 500 {
        return reason.to_owned();
    }
    all[..349].iter().chain(&['…']).chain(&all[all.len() - 150..]).collect()
}

#[cfg(test)]
mod tests {
    use verbund_model::ClusterName;
    use verbund_model::resource::{Der, Sealed};

    use super::*;
    use crate::{AgentConfig, SystemClock};

    fn outbox() -> Arc<Outbox> {
        let config = AgentConfig::new(ClusterName::new("alpha").unwrap());
        Outbox::new(Shared::new(config, Arc::new(SystemClock)))
    }

    #[test]
    fn receipt_waits_only_for_the_secrets_of_its_copy() {
        let outbox = outbox();
        let [moving, other] = ["moving", "other"].map(|name| WorkloadName::new(name).unwrap());

        let (keys, recipients) = Default::default();
        let changed = DataReport::Secret {
            epoch: 1,
            name: "password".into(),
            sealed: Sealed { revision: 2, keys, ciphertext: Der(Vec::new()), recipients },
            same_values: false,
            certificate_ends: None,
        };

        outbox.receipt(&moving, 1);
        outbox.data(&other, changed.clone());
        outbox.data(&moving, DataReport::Stopped { epoch: 1 });
        outbox.data(&moving, changed);
        outbox.data(&moving, DataReport::SecretTooLarge { epoch: 1, name: "tls".into() });

        let submit = |report: Report| {
            outbox.reported(report.clone());
            match report {
                Report::Data(workload, data) if data.is_secret() => format!("secret of {workload}"),
                Report::Receipt(..) => "receipt".to_owned(),
                _ => "more".to_owned(),
            }
        };
        let batches =
            [(); 5].map(|()| Vec::from_iter(outbox.next().into_iter().map(submit)).join(", "));
        assert_eq!(
            batches,
            ["secret of other, secret of moving", "secret of moving", "receipt", "more", ""]
        );
    }

    #[test]
    fn phase_that_returns_during_a_report_is_reported_again() {
        let (outbox, name) = (outbox(), WorkloadName::new("a").unwrap());
        outbox.phase(&name, 1, CopyPhase::Ready);
        outbox.reported(outbox.next().remove(0));

        outbox.phase(&name, 1, CopyPhase::Pending);
        let under_way = outbox.next().remove(0);
        outbox.phase(&name, 1, CopyPhase::Ready);
        outbox.reported(under_way);
        assert!(
            matches!(&outbox.next()[..], [Report::Phases(all)] if all[0].phase == CopyPhase::Ready)
        );
    }

    #[test]
    fn stop_without_a_quorum_is_reported_once_with_the_next_phase() {
        let (outbox, name) = (outbox(), WorkloadName::new("a").unwrap());
        let loss = LeaseLoss { since: 5, is_observed: true };
        outbox.phase(&name, 1, CopyPhase::Ready);
        outbox.reported(outbox.next().remove(0));

        outbox.lease_loss(&name, loss);
        outbox.phase(&name, 1, CopyPhase::Failed { reason: "no lease".to_owned() });
        outbox.phase(&name, 1, CopyPhase::Ready);
        let report = outbox.next().remove(0);
        assert!(matches!(&report, Report::Phases(all) if all[0].lease_loss == Some(loss)));

        outbox.reported(report);
        outbox.lease_loss(&name, loss);
        outbox.phase(&name, 1, CopyPhase::Ready);
        assert!(outbox.next().is_empty());
    }

    #[test]
    fn addresses_of_all_claims_share_a_batch() {
        let (outbox, name) = (outbox(), WorkloadName::new("a").unwrap());
        for number in 0..32 {
            let (claim, address) = (format!("c{number}"), "192.0.2.1:8873".parse().unwrap());
            outbox.data(&name, DataReport::Reachable { claim, address });
            outbox.data(&name, DataReport::Stopped { epoch: 1 });
        }

        let batch = outbox.next();
        assert_eq!(batch.len(), 32);
        batch.into_iter().for_each(|report| outbox.reported(report));
        assert_eq!(outbox.next().len(), 1);
    }

    #[test]
    fn reason_reaches_the_log_without_control_characters() {
        let outbox = outbox();
        let failed = |reason: &str| CopyPhase::Failed { reason: reason.to_owned() };
        outbox.phase(&WorkloadName::new("a").unwrap(), 1, failed("denied:\r\n\tsize\u{1b}"));

        let command = outbox.next()[0].command(&outbox.shared);
        let Command::ReportCopies { copies, .. } = command else { panic!("{command:?}") };
        assert_eq!(copies[0].phase, failed("denied: \n size "));
    }

    #[test]
    fn long_reason_keeps_its_cause_and_its_remedy() {
        let short = shorten(&format!("spec is immutable {}. Undo the change", "ä".repeat(600)));
        assert!(short.starts_with("spec is immutable") && short.ends_with("Undo the change"));
        assert_eq!(short.chars().count(), 500);
        assert_eq!(shorten(&"ä".repeat(500)), "ä".repeat(500));
    }

    #[test]
    fn reports_about_databases_share_a_batch() {
        let outbox = outbox();
        for number in 0..100 {
            let name = WorkloadName::new(format!("w{number}")).unwrap();
            outbox.database(&name, DatabaseReport::Serving { epoch: 1 });
        }
        assert_eq!(outbox.next().len(), MAX_BATCH);
    }
}
