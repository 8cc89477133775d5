//! The measurements of databases: the lag of a standby, and the proof that its database may be
//! deleted (architecture/data.md).

use verbund_model::resource::{
    DatabaseCheck, Lag, Measurement, Millis, ReplicaState, Replication, Stuck, Workload,
};
use verbund_model::{ClusterName, WorkloadName};

use crate::command_context::CommandContext;
use crate::reason::IncidentReason;

impl CommandContext<'_> {
    /// Records a measurement. Returns false if it changes nothing, as one of an earlier round or
    /// lineage does.
    pub(super) fn record_measurement(
        &mut self,
        replication: &mut Replication,
        cluster: &ClusterName,
        measurement: Measurement,
    ) -> bool {
        let stored = self.state.find::<DatabaseCheck>(&replication.workload);
        let before = stored.map_or_else(|| empty(replication), |held| held.value.clone());
        let mut check = before.clone();

        let (is_primary, is_standby) =
            (replication.primary == *cluster, replication.standby.as_ref() == Some(cluster));
        let detached_in = replication.detached().map(|_| replication.round);
        let is_followed = replication.serving && replication.follower().is_some();
        match measurement {
            Measurement::Lag { lineage, lag } if is_standby && lineage == replication.lineage => {
                check.lag = Some(lag);
                if let Lag::Since(time) = lag {
                    check.lag = Some(Lag::Since(time.min(self.now)));
                    self.correct_complete_until(replication, time);
                }
            }
            Measurement::Stuck { round, end }
                if is_standby
                    && detached_in == Some(round)
                    && check.stuck.is_none_or(|stuck| stuck.end != end) =>
            {
                let proofs = check.stuck.map_or(0, |stuck| stuck.proofs);
                check.stuck = Some(Stuck { end, contained: None, proofs });
            }
            Measurement::Compared { round, standby, primary }
                if is_primary && detached_in == Some(round) =>
            {
                if let Some(stuck) =
                    check.stuck.as_mut().filter(|one| one.end == standby && one.contained.is_none())
                {
                    let contained = primary.contains(&standby)
                        || (check.upgrading && primary.major > standby.major);
                    stuck.contained = Some(contained);
                    stuck.proofs = stuck.proofs.saturating_add(contained.into());
                    keep_standby(replication, !contained);
                }
            }
            Measurement::Upgrading { round }
                if is_primary && is_followed && round == replication.round =>
            {
                self.set_state(replication, ReplicaState::Detached);
                check.upgrading = true;
            }
            Measurement::Settings { skips_standby, has_own_wal_size } if is_primary => {
                (check.skips_standby, check.has_own_wal_size) = (skips_standby, has_own_wal_size);
            }
            _ => {}
        }

        let changes = check != before;
        if changes {
            self.put(check);
        }
        changes
    }

    /// The log learns only after some seconds that a standby is gone. Commits that do not wait have
    /// continued meanwhile.
    fn correct_complete_until(&self, replication: &mut Replication, proven: Millis) {
        let waited = self
            .state
            .find::<Workload>(&replication.workload)
            .is_none_or(|one| one.value.spec.database_rpo() == 0);
        let standby = replication.detached().filter(|_| !waited).cloned();

        if let Some(copy) = standby.and_then(|standby| replication.copies.get_mut(&standby)) {
            copy.complete_until = copy.complete_until.map(|until| until.min(proven));
        }
    }

    /// Returns the time before which a standby that does not keep up has every row.
    pub(super) fn behind_since(&self, replication: &Replication) -> Option<Millis> {
        match self.state.find::<DatabaseCheck>(&replication.workload)?.value.lag? {
            Lag::Since(time) => Some(time),
            Lag::Small | Lag::Unknown => None,
        }
    }

    /// Stores a replication, and forgets the measurements that no longer apply to it.
    pub(super) fn put_replication(&mut self, replication: Replication) {
        if let Some(before) = self.state.find::<DatabaseCheck>(&replication.workload) {
            let check = still_valid(&before.value, &replication);
            if check != before.value {
                self.put(check);
            }
        }
        self.put(replication);
    }

    pub(super) fn delete_replication(&mut self, workload: &WorkloadName) {
        self.delete::<Replication>(workload);
        self.delete::<DatabaseCheck>(workload);
        self.state.set_closed_since(workload, None);
    }

    /// Writes into the incident of a failover which rows the new primary may lack, if that is
    /// known.
    pub(super) fn report_lost_rows(&mut self, before: &Replication, after: &Replication) {
        let fails_over =
            after.lineage != before.lineage && before.standby.as_ref() == Some(&after.primary);

        if let Some(since) =
            self.behind_since(before).filter(|_| fails_over && before.current().is_none())
        {
            let reason = IncidentReason::RowsLeftBehind {
                cluster: before.primary.clone(),
                since,
                until: self.now,
            };
            self.explain(&before.workload, &before.primary, &reason);
        }
    }

    /// Returns true if the primary may have acknowledged rows that even a current standby lacks.
    pub(super) fn skips_standby(&self, replication: &Replication) -> bool {
        self.state
            .find::<DatabaseCheck>(&replication.workload)
            .is_some_and(|check| check.value.skips_standby)
    }
}

fn empty(replication: &Replication) -> DatabaseCheck {
    DatabaseCheck {
        workload: replication.workload.clone(),
        lineage: replication.lineage,
        standby: replication.standby.clone(),
        lag: None,
        stuck: None,
        upgrading: false,
        skips_standby: false,
        has_own_wal_size: false,
    }
}

fn still_valid(check: &DatabaseCheck, replication: &Replication) -> DatabaseCheck {
    if check.lineage != replication.lineage || check.standby != replication.standby {
        DatabaseCheck {
            skips_standby: check.skips_standby,
            has_own_wal_size: check.has_own_wal_size,
            ..empty(replication)
        }
    } else if replication.follower().is_some() {
        DatabaseCheck { stuck: None, upgrading: false, ..check.clone() }
    } else {
        check.clone()
    }
}

/// Marks the standby's database as one that only its owner can delete, or takes that back.
fn keep_standby(replication: &mut Replication, kept: bool) {
    if let Some(standby) = replication.standby.clone() {
        replication.copies.entry(standby).or_default().kept = kept;
    }
}
