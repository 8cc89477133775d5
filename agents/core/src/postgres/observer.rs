//! Turns the samples of a database into the reports that the log lacks.

use verbund_model::ClusterName;
use verbund_model::resource::{DatabaseReport, Lag, Measurement, ReplicaState, Replication};

use super::lag::LagMeter;
use super::{Sample, Seen, Tracker, waits_for_operator};
use crate::desired::{DesiredCopy, DesiredDatabase, DesiredRole, Measuring};

/// How far a standby that is behind must have advanced before that is reported again, in
/// milliseconds.
const LAG_STEP: u64 = 60_000;
/// How long a pod may run without PostgreSQL, in milliseconds. PostgreSQL opens its socket before
/// it recovers.
const DOWN_LIMIT: u64 = 45_000;
/// How long a demotion may take after the workload's `stopBudget`, in milliseconds.
const DEMOTION_LIMIT: u64 = 60_000;

/// The observations of one database.
#[derive(Debug, Default)]
pub struct Observer {
    tracker: Tracker,
    /// The meter of a standby, with the lineage in which it began.
    meter: Option<(u64, LagMeter)>,
    down_since: Option<u64>,
    demoting_since: Option<u64>,
}

impl Observer {
    /// Returns true for one sample each time that the pod has run without PostgreSQL for too long.
    pub fn needs_restart(&mut self, seen: &Seen, now: u64) -> bool {
        self.down_since = seen.is_down.then(|| self.down_since.unwrap_or(now));
        self.down_since.take_if(|since| now >= since.saturating_add(DOWN_LIMIT)).is_some()
    }

    /// Returns true if a planned move has waited too long for the demotion of this primary.
    pub fn is_demotion_late(&mut self, copy: &DesiredCopy, now: u64) -> bool {
        let is_demoting = copy.role == DesiredRole::Stopping && waits_for_operator(copy);
        self.demoting_since = is_demoting.then(|| self.demoting_since.unwrap_or(now));

        let limit = DEMOTION_LIMIT + u64::from(copy.stop_budget);
        self.demoting_since.is_some_and(|since| now >= since.saturating_add(limit))
    }

    /// Takes a look at the database that began after the agent had read `copy`. `now` is in
    /// milliseconds.
    pub fn see(
        &mut self,
        copy: &DesiredCopy,
        here: &ClusterName,
        seen: &Seen,
        now: u64,
    ) -> Vec<DatabaseReport> {
        let Some(wanted) = &copy.database else { return Vec::new() };
        let (log, mut reports) = (wanted.replication.as_ref(), Vec::new());

        let sample =
            seen.sample.filter(|sample| copy.role == DesiredRole::Active && sample.writable);
        if sample.is_some() && log.is_none_or(|log| !log.serving) {
            reports.push(DatabaseReport::Serving { epoch: copy.epoch });
        }
        let Some(log) = log else { return reports };

        let state = self.tracker.see(log, wanted.synchronous, sample, now);
        let is_standby = copy.role == DesiredRole::Standby && log.standby.as_ref() == Some(here);
        self.meter = self.meter.take().filter(|(lineage, _)| is_standby && *lineage == log.lineage);

        if copy.role == DesiredRole::Active && log.serving {
            reports.extend(change_of_standby(wanted, log, seen, state));
        }
        let measuring = &wanted.measuring;
        let measurements = match sample {
            Some(sample) if log.serving => of_primary(wanted, measuring, log, seen, sample),
            // The log ignores these measurements, so the agent would keep repeating them.
            _ if copy.cut_off_from().is_some() => [None, None],
            _ if is_standby => [self.lag(measuring, log, seen, now), stuck(measuring, log, seen)],
            _ => [None, None],
        };
        reports.extend(measurements.into_iter().flatten().map(DatabaseReport::Measured));
        reports
    }

    fn lag(
        &mut self,
        measuring: &Measuring,
        log: &Replication,
        seen: &Seen,
        now: u64,
    ) -> Option<Measurement> {
        let stream = seen.sample.and_then(|sample| sample.stream);
        let (_, meter) = self.meter.get_or_insert_with(|| (log.lineage, LagMeter::default()));
        let lag = meter.see(stream, now)?;

        let logged = measuring.check.as_ref().and_then(|check| check.lag);
        let is_news = match (logged, lag) {
            (Some(Lag::Since(logged)), Lag::Since(time)) if stream.is_some() => {
                time >= logged.saturating_add(LAG_STEP)
            }
            (Some(Lag::Since(logged)), Lag::Since(time)) => time >= logged.saturating_add(1_000),
            // The agent has restarted. The time in the log still holds.
            (Some(Lag::Since(_)), Lag::Unknown) => false,
            _ => logged != Some(lag),
        };
        is_news.then_some(Measurement::Lag { lineage: log.lineage, lag })
    }
}

/// Returns the primary's report about its standby. `tracked` is the state that its samples suggest.
fn change_of_standby(
    wanted: &DesiredDatabase,
    log: &Replication,
    seen: &Seen,
    tracked: Option<ReplicaState>,
) -> Option<DatabaseReport> {
    let round = log.round;
    let change_to = |state| DatabaseReport::Standby { round, state };

    if seen.needs_upgrade {
        let is_proof = seen.sample.is_some_and(|sample| sample.flushed.is_some());
        let upgrading = DatabaseReport::Measured(Measurement::Upgrading { round });
        return log
            .follower()
            .map(|_| if is_proof { upgrading } else { change_to(ReplicaState::Detached) });
    }

    // Waiting commits keep their connections, so no sample may ever come again. Without news of the
    // standby, assume the worst.
    if seen.is_full && log.state.is_synchronous() && wanted.measuring.doubts_standby() {
        return Some(change_to(ReplicaState::Detached));
    }
    tracked.map(change_to)
}

fn of_primary(
    wanted: &DesiredDatabase,
    measuring: &Measuring,
    log: &Replication,
    seen: &Seen,
    sample: Sample,
) -> [Option<Measurement>; 2] {
    let check = measuring.check.as_ref();

    let (skips_standby, has_own_wal_size) =
        (wanted.synchronous && sample.skips_standby, sample.has_own_wal_size);
    let logged = check.map(|check| (check.skips_standby, check.has_own_wal_size));
    let differs = (skips_standby, has_own_wal_size) != logged.unwrap_or_default();

    // The standby's database is the only other copy until an upgrade has succeeded.
    let asked = check
        .and_then(|check| check.stuck)
        .filter(|stuck| stuck.contained.is_none() && !seen.needs_upgrade);
    let compared = asked.zip(sample.end);

    [
        differs.then_some(Measurement::Settings { skips_standby, has_own_wal_size }),
        compared.map(|(stuck, primary)| Measurement::Compared {
            round: log.round,
            standby: stuck.end,
            primary,
        }),
    ]
}

fn stuck(measuring: &Measuring, log: &Replication, seen: &Seen) -> Option<Measurement> {
    let end = seen.stuck_at().filter(|_| log.detached().is_some())?;
    measuring.stuck_at(end).is_none().then_some(Measurement::Stuck { round: log.round, end })
}
