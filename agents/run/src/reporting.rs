//! Reports changes to the federation, signed with the agent's key.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;
use verbund_agent_core::{DesiredCopy, DesiredRole, Driver};
use verbund_model::resource::{
    CopyPhase, CopyReport, DataReport, DatabaseReport, Observation, StoredObject,
};
use verbund_model::{Command, Outcome, WorkloadName};
use verbund_tls::Repeats;

use crate::author::{Author, AuthorError};
use crate::state::Shared;
use crate::uplink::Uplink;

/// Maximum number of copies in one envelope. With the longest reasons it stays below its size
/// limit.
const MAX_COPIES: usize = 64;
/// Delay before a report, so that changes that happen together are reported together.
const BATCH_DELAY: Duration = Duration::from_millis(50);
/// Time after which an equal report about data is submitted again, if the state still lacks
/// it.
const REPEAT_DELAY: Duration = Duration::from_secs(5);
/// The same for a report of stored data that the log has refused. The refusal would not change
/// sooner, and each attempt is an entry.
const REFUSED_DELAY: Duration = Duration::from_secs(3600);
const RETRY_DELAY: Duration = Duration::from_millis(500);
const MEASURE_TIMEOUT: Duration = Duration::from_secs(10);

/// The reports that must be submitted, and those that were.
pub(crate) struct Outbox {
    shared: Arc<Shared>,
    inner: Mutex<Inner>,
}

#[derive(Default)]
struct Inner {
    phases: BTreeMap<WorkloadName, (u64, CopyPhase)>,
    reported: BTreeMap<WorkloadName, (u64, CopyPhase)>,
    receipts: BTreeMap<WorkloadName, u64>,
    signed: BTreeMap<WorkloadName, u64>,
    observation: Option<Observation>,
    /// The last report of each variant about each workload's data, and when it was submitted.
    data: Vec<(WorkloadName, AboutData, Option<Instant>)>,
}

#[derive(Clone, Debug, PartialEq)]
enum AboutData {
    Database(DatabaseReport),
    Copy(DataReport),
    Stored(Vec<StoredObject>),
}

impl AboutData {
    const fn is_secret(&self) -> bool {
        matches!(self, Self::Copy(DataReport::Secret { .. } | DataReport::SecretTooLarge { .. }))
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
            (Self::Stored(_), Self::Stored(_)) => true,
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
    pub(crate) fn phase(&self, workload: &WorkloadName, epoch: u64, phase: CopyPhase) {
        let mut inner = self.inner();
        let now = (epoch, phase);
        if inner.reported.get(workload) == Some(&now) {
            inner.phases.remove(workload);
        } else {
            inner.phases.insert(workload.clone(), now);
            self.shared.news.notify_one();
        }
    }

    /// Returns the last known phase of a copy.
    pub(crate) fn phase_of(&self, workload: &WorkloadName, epoch: u64) -> Option<CopyPhase> {
        let inner = self.inner();
        let (of, phase) = inner.phases.get(workload).or_else(|| inner.reported.get(workload))?;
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
            let reason = reason.chars().take(500).collect();
            self.phase(workload, copy.epoch, CopyPhase::Starting { reason });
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

    pub(crate) fn stored(&self, workload: &WorkloadName, objects: Vec<StoredObject>) {
        self.queue(workload, AboutData::Stored(objects));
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
        inner.signed.retain(|name, _| names.contains(name));
    }

    /// Forgets all reports, whether they were submitted or not.
    pub(crate) fn forget_log(&self) {
        *self.inner() = Inner::default();
    }

    fn observe(&self, observation: Observation) {
        self.inner().observation = Some(observation);
        self.shared.news.notify_one();
    }

    /// Returns the next report. Receipts and data come first, because others wait for them. A receipt
    /// never overtakes the last Secrets of its copy.
    fn next(&self) -> Option<Report> {
        let inner = self.inner();
        let receipt = inner.receipts.iter().next();
        let is_next = |(name, report, submitted): &&(WorkloadName, AboutData, Option<Instant>)| {
            submitted.is_none()
                && receipt.is_none_or(|(workload, _)| workload == name && report.is_secret())
        };

        if let Some((workload, report, _)) = inner.data.iter().find(is_next) {
            return Some(Report::Data(workload.clone(), report.clone()));
        }
        if let Some((workload, epoch)) = receipt {
            return Some(Report::Receipt(workload.clone(), *epoch));
        }
        if !inner.phases.is_empty() {
            let phases = inner.phases.iter().take(MAX_COPIES);
            return Some(Report::Phases(
                phases.map(|(name, reported)| (name.clone(), reported.clone())).collect(),
            ));
        }
        inner.observation.clone().map(Report::Observation)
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
                for (workload, phase) in phases {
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
            Report::Observation(observation) => {
                if inner.observation.as_ref() == Some(&observation) {
                    inner.observation = None;
                }
            }
        }
    }

    /// Notes that the federation rejected a report, so that the next observation is reported again.
    fn refused(&self, report: Report) {
        let names: Vec<WorkloadName> = match &report {
            Report::Phases(phases) => phases.iter().map(|(name, _)| name.clone()).collect(),
            Report::Receipt(..) | Report::Data(..) | Report::Observation(_) => Vec::new(),
        };
        let receipt = match &report {
            Report::Receipt(workload, _) => Some(workload.clone()),
            _ => None,
        };
        self.reported(report.clone());
        let mut inner = self.inner();
        if let Report::Data(workload, stored @ AboutData::Stored(_)) = &report {
            let same = inner
                .data
                .iter_mut()
                .filter(|(name, other, _)| name == workload && other == stored);
            same.for_each(|(_, _, submitted)| *submitted = Some(Instant::now() + REFUSED_DELAY));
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
    Phases(Vec<(WorkloadName, (u64, CopyPhase))>),
    Data(WorkloadName, AboutData),
    Observation(Observation),
}

impl Report {
    fn command(&self, shared: &Shared) -> Command {
        let cluster = shared.config.cluster.clone();
        match self.clone() {
            Self::Receipt(workload, epoch) => Command::Receipt { cluster, workload, epoch },
            Self::Phases(phases) => {
                let report = |(workload, (epoch, phase))| CopyReport { workload, epoch, phase };
                Command::ReportCopies { cluster, copies: phases.into_iter().map(report).collect() }
            }
            Self::Data(workload, AboutData::Database(report)) => {
                Command::ReportDatabase { cluster, workload, report }
            }
            Self::Data(workload, AboutData::Copy(report)) => {
                Command::ReportData { cluster, workload, report }
            }
            Self::Data(workload, AboutData::Stored(objects)) => {
                Command::ReportStored { cluster, workload, objects }
            }
            Self::Observation(observation) => Command::Observe { cluster, observation },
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
        let Some(report) = outbox.next() else {
            shared.news.notified().await;
            tokio::time::sleep(BATCH_DELAY).await;
            continue;
        };

        let outcome: Result<Outcome, AuthorError> = author.submit(&report.command(&shared)).await;
        match outcome {
            Ok(Outcome::Accepted(_)) => outbox.reported(report),
            Ok(Outcome::Refused(refusal)) => {
                tracing::warn!(%refusal, telling = ?report,
                    "the federation rejected a report of this agent; reporting again after the next look at the \
                     cluster");
                outbox.refused(report);
                tokio::time::sleep(RETRY_DELAY).await;
            }
            Err(error) => {
                if let Some(unlogged) = repeats.due(&error.to_string(), std::time::Instant::now()) {
                    tracing::info!(%error, unlogged, "cannot send a report to the federation; retrying");
                }
                tokio::time::sleep(RETRY_DELAY).await;
            }
        }
    }
}

/// Measures the cluster at an interval. Reports a measurement if it differs from the last one, or
/// if that one is old. Never returns.
pub(crate) async fn measure<D: Driver>(shared: Arc<Shared>, driver: Arc<D>, outbox: Arc<Outbox>) {
    let mut reported: Option<(Observation, Instant)> = None;
    loop {
        let measured = tokio::time::timeout(MEASURE_TIMEOUT, driver.measure()).await;
        let observation = match measured {
            Ok(Ok(measured)) => {
                shared.set_scopes(measured.scopes);
                Some(measured.observation)
            }
            Ok(Err(error)) => impaired(reported.as_ref(), &error.to_string()),
            Err(_) => impaired(reported.as_ref(), "no answer from its API server in time"),
        };

        if let Some(observation) = observation {
            let plain = Observation { measured: 0, ..observation };
            let age = shared.config.measurement_age;
            if reported.as_ref().is_none_or(|(last, when)| *last != plain || when.elapsed() >= age)
            {
                outbox.observe(Observation { measured: shared.clock.wall(), ..plain.clone() });
                reported = Some((plain, Instant::now()));
            }
        }

        let (measure, again) = (shared.config.measure, shared.config.again);
        let wait = match &reported {
            // Measure again soon, because nothing can be applied before the first measurement.
            None => again,
            // Measure more often, because no workload is placed here before the cluster is ready
            // again.
            Some((last, _)) if !last.ready => measure.min(4 * again),
            Some(_) => measure,
        };
        tokio::time::sleep(wait).await;
    }
}

/// Returns the last measurement with the current problem, or `None` before the first measurement.
fn impaired(reported: Option<&(Observation, Instant)>, reason: &str) -> Option<Observation> {
    tracing::warn!(
        reason,
        "cannot measure the cluster; no new workloads are placed here until it succeeds"
    );
    let impairment = reason.chars().take(500).collect();
    reported.map(|(last, _)| Observation { ready: false, impairment, ..last.clone() })
}

#[cfg(test)]
mod tests {
    use verbund_model::ClusterName;
    use verbund_model::resource::{Der, Sealed};

    use super::*;
    use crate::{AgentConfig, SystemClock};

    #[test]
    fn receipt_waits_only_for_the_secrets_of_its_copy() {
        let config = AgentConfig::new(ClusterName::new("alpha").unwrap());
        let outbox = Outbox::new(Shared::new(config, Arc::new(SystemClock)));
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

        let mut order = Vec::new();
        while let Some(report) = outbox.next() {
            order.push(match &report {
                Report::Data(workload, data) if data.is_secret() => format!("secret of {workload}"),
                Report::Receipt(..) => "receipt".to_owned(),
                _ => "more".to_owned(),
            });
            outbox.reported(report);
        }
        assert_eq!(
            order,
            ["secret of moving", "secret of moving", "receipt", "secret of other", "more"]
        );
    }
}
