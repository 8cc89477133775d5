//! Limits the places of a workload whose database is replicated: it runs only where its rows are
//! (architecture/data.md).

use verbund_model::ClusterName;
use verbund_model::resource::{Cause, Lag, Millis, Replication, Waiting};

use super::draft::Draft;

impl Draft<'_, '_> {
    /// Returns true if a cluster has the rows. A planned move may also go to a standby that still
    /// lacks some, because the new primary waits for them.
    pub(super) fn gets_rows_at(&self, cluster: &ClusterName) -> bool {
        self.has_rows_at(cluster)
            || self.replication.and_then(Replication::follower) == Some(cluster)
    }

    /// Returns true if a cluster has every acknowledged row or will get it, or if a person has
    /// accepted the loss.
    pub(super) fn has_rows_at(&self, cluster: &ClusterName) -> bool {
        let Some(replication) = self.replication else { return true };
        let ordered =
            self.request.cause == Cause::Failover && replication.complete_until(cluster).is_some();
        let allowed = [
            Some(&replication.primary),
            replication.current(),
            replication.heir(),
            replication.loss_accepted.as_ref(),
        ];
        ordered || allowed.contains(&Some(cluster)) || self.standby_within_rpo() == Some(cluster)
    }

    /// Returns the standby if the primary has lost its lease, and the owner allows the loss of all
    /// rows that the standby may lack.
    fn standby_within_rpo(&self) -> Option<&ClusterName> {
        let (replication, allowed) = (self.replication?, self.demand.allowed_loss?);
        let Some(Lag::Since(since)) = self.workspace.inventory.lag(&self.demand.name) else {
            return None;
        };
        let standby = replication.standby.as_ref()?;

        let is_usable = replication
            .copies
            .get(standby)
            .is_some_and(|copy| copy.complete_until.is_some() && !copy.kept);
        let has_stopped = self.open_generation(&replication.primary).is_none();
        (is_usable && has_stopped && self.request.now.saturating_sub(since) <= allowed)
            .then_some(standby)
    }

    /// Returns true if the standby's agent has reported that its database does not keep up, or does
    /// not answer.
    pub(super) fn standby_is_behind(&self) -> bool {
        self.replication.is_some()
            && self.workspace.inventory.lag(&self.demand.name).is_some_and(|lag| lag != Lag::Small)
    }

    /// Returns true if the copy at `old` cannot commit once the standby at `new` is promoted, and
    /// nobody should wait for it to stop. A planned move does wait, because it keeps the old
    /// database.
    pub(super) fn is_fenced_by_standby(
        &self,
        old: &ClusterName,
        new: Option<&ClusterName>,
    ) -> bool {
        let waits_for_new = |replication: &Replication| {
            replication.primary == *old
                && replication.current().is_some_and(|standby| Some(standby) == new)
        };
        self.replication.is_some_and(waits_for_new)
            && (self.is_lost(old) || self.request.cause == Cause::Failover)
    }

    /// Returns the standby of a workload with data, if it can run the workload now, and lacks no
    /// more rows than the owner allows.
    pub(super) fn standby_with_rows(&self) -> Option<&ClusterName> {
        let standby = match self.replication {
            Some(replication) => replication.current().or_else(|| self.standby_within_rpo()),
            None => self.data_copy?.standby.as_ref(),
        };
        standby.filter(|standby| self.unfit(standby, &[]).is_none())
    }

    /// Returns the time until which the workload waits for its lost copy (`data.wait`), unless it
    /// has passed.
    pub(super) fn waits_until(&self) -> Option<Millis> {
        let now = self.request.now;
        let until = match self.waited() {
            Some(Waiting::Return { until }) => *until,
            _ => now.saturating_add(Millis::from(self.demand.data_wait?) * 1_000),
        };
        (now < until).then_some(until)
    }
}
