//! The replication of databases: reports of agents, and what follows from a new placement
//! (architecture/data.md).

use std::collections::BTreeSet;

use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{
    Cause, CopyRole, DatabaseReport, Millis, Placement, ReplicaState, Replication, Rows, Workload,
};
use verbund_model::{Accepted, ClusterName, Refusal, WorkloadName};

use super::form;
use crate::command_context::{CommandContext, Decision, conflict, invalid};
use crate::object::Object;

impl CommandContext<'_> {
    /// Ignores reports about an earlier epoch, round or lineage. So a delayed report never undoes a
    /// later one.
    pub(crate) fn report_database(
        &mut self,
        cluster: &ClusterName,
        name: &WorkloadName,
        report: &DatabaseReport,
    ) -> Decision {
        check_report(report)?;
        let spec = &self.existing::<Workload>(name)?.value.spec;
        let (has_data, rpo) = (spec.database().is_some(), spec.database_rpo());
        let placement = self.existing::<Placement>(name)?.clone();
        let unchanged = Accepted::Unchanged { version: placement.version };
        let copy = placement.value.copies.iter().find(|copy| copy.cluster == *cluster);
        let Some(copy) = copy.filter(|_| has_data) else { return Ok(unchanged) };
        let is_active = |epoch: u64| copy.role == CopyRole::Active && copy.epoch == epoch;
        let before = self.state.find::<Replication>(name).map(|found| found.value.clone());
        let mut after = match (&before, report) {
            (Some(before), _) => before.clone(),
            (None, DatabaseReport::Serving { epoch }) if is_active(*epoch) => {
                self.first(name, cluster, *epoch)
            }
            (None, _) => return Ok(unchanged),
        };

        let (is_primary, mut is_recorded) = (after.primary == *cluster, false);
        let is_suspect = self.state.index.inventory.is_suspect(&after.primary);
        match report {
            DatabaseReport::Reachable { address } => {
                after.copies.entry(cluster.clone()).or_default().address = Some(address.clone());
            }
            DatabaseReport::Serving { epoch }
                if is_primary && is_active(*epoch) && !after.serving =>
            {
                serve(&mut after, self.now);
            }
            DatabaseReport::Port { closed, since } if is_primary => {
                is_recorded = self.record_port(name, *closed, *since);
            }
            // No report may attach the standby to a suspect primary, or give up its database.
            _ if is_suspect => {}
            DatabaseReport::Standby { round, state } if is_primary && is_active(after.epoch) => {
                let skips = *state == ReplicaState::Current && after.state != ReplicaState::Joining;
                let unwanted = state.is_synchronous() && rpo > 0;
                if *round == after.round
                    && after.serving
                    && after.standby.is_some()
                    && !skips
                    && !unwanted
                {
                    self.set_state(&mut after, *state);
                }
            }
            DatabaseReport::Demoted { epoch, token } if is_primary && *epoch == after.epoch => {
                let is_awaited =
                    copy.role == CopyRole::Stopping && after.serving && after.follower().is_some();
                after.token = is_awaited.then(|| token.clone()).or(after.token);
            }
            DatabaseReport::Discarded { lineage }
                if !is_primary && *lineage == after.lineage && after.serving =>
            {
                let is_needed =
                    [after.follower(), after.loss_accepted.as_ref()].contains(&Some(cluster));
                if let Some(own) = after.copies.get_mut(cluster).filter(|_| !is_needed) {
                    (own.complete_until, own.kept) = (None, false);
                }
            }
            DatabaseReport::Measured(measurement) => {
                is_recorded = self.record_measurement(&mut after, cluster, *measurement);
            }
            _ => {}
        }
        self.follow_placement(&mut after, &placement.value);

        if before.as_ref() != Some(&after) {
            self.put_replication(after);
        } else if !is_recorded {
            return Ok(unchanged);
        }
        Ok(self.changed())
    }

    fn first(&self, name: &WorkloadName, cluster: &ClusterName, epoch: u64) -> Replication {
        Replication {
            workload: name.clone(),
            primary: cluster.clone(),
            epoch,
            serving: false,
            standby: None,
            state: ReplicaState::Detached,
            round: self.index,
            began: self.index,
            lineage: self.index,
            token: None,
            loss_accepted: None,
            copies: [].into(),
        }
    }

    pub(super) fn set_state(&self, replication: &mut Replication, state: ReplicaState) {
        if replication.state == state {
            return;
        }
        if let Some(standby) = replication.standby.clone() {
            let behind = self
                .behind_since(replication)
                .filter(|_| replication.state != ReplicaState::Current);
            let copy = replication.copies.entry(standby).or_default();
            (copy.complete_until, copy.kept) = (behind.or(Some(self.now)), false);
        }
        replication.state = state;
        // A standby becomes current under the configuration of the round in which it joined.
        if state != ReplicaState::Current {
            replication.round = self.index;
        }
    }

    /// Updates the replications of workloads whose documents or placements this entry changed.
    pub(crate) fn settle_replications(&mut self) {
        let changed = self.events.iter().filter_map(|event| match &event.object {
            Object::Placement(held) => Some(&held.value.workload),
            Object::Workload(held) => Some(&held.value.name),
            _ => None,
        });
        let replicated = changed.filter(|name| self.state.find::<Replication>(name).is_some());
        let names: BTreeSet<WorkloadName> = replicated.cloned().collect();
        names.iter().for_each(|name| self.settle_replication(name));
    }

    pub(super) fn settle_replication(&mut self, name: &WorkloadName) {
        let (Some(workload), Some(placement), Some(before)) = (
            self.state.find::<Workload>(name),
            self.state.find::<Placement>(name),
            self.state.find::<Replication>(name),
        ) else {
            return self.delete_replication(name);
        };
        let mut after = before.value.clone();
        self.follow_placement(&mut after, &placement.value);
        if workload.value.spec.database_rpo() > 0 && after.state.is_synchronous() {
            self.set_state(&mut after, ReplicaState::Streaming);
        }
        if after != before.value {
            let before = before.value.clone();
            self.report_lost_rows(&before, &after);
            self.put_replication(after);
        }
    }

    /// Makes the active copy the primary, and the standby its replica.
    fn follow_placement(&self, replication: &mut Replication, placement: &Placement) {
        let active = placement.copies.iter().find(|copy| copy.role == CopyRole::Active);
        if let Some(active) = active.filter(|active| active.epoch != replication.epoch) {
            if active.cluster != replication.primary {
                self.promote(replication, &active.cluster, placement.cause == Cause::Failover);
            } else if replication.heir().is_some() {
                // The move was given up.
                replication.token = None;
            }
            replication.epoch = active.epoch;
        }

        if replication.loss_accepted != placement.target {
            replication.loss_accepted = None;
        }

        let standbys = placement.copies.iter().filter(|copy| copy.role == CopyRole::Standby);
        let standbys =
            standbys.map(|copy| &copy.cluster).filter(|cluster| **cluster != replication.primary);
        let standby =
            standbys.min_by_key(|cluster| Some(*cluster) != replication.standby.as_ref()).cloned();
        if standby != replication.standby {
            self.detach(replication);
            (replication.standby, replication.round) = (standby, self.index);
        }
        // The commits of an excluded primary keep waiting for the standby, which fences it.
        let primary = &replication.primary;
        if self.state.index.inventory.is_suspect(primary)
            && !self.state.is_at_excluded_site(primary)
        {
            self.detach(replication);
        }

        let is_placed =
            |cluster: &ClusterName| placement.copies.iter().any(|copy| copy.cluster == *cluster);
        replication
            .copies
            .retain(|cluster, copy| copy.complete_until.is_some() || is_placed(cluster));
    }

    fn detach(&self, replication: &mut Replication) {
        if replication.serving {
            replication.token = None;
        }
        self.set_state(replication, ReplicaState::Detached);
    }

    fn promote(&self, replication: &mut Replication, cluster: &ClusterName, is_failover: bool) {
        let planned = replication.heir() == Some(cluster)
            && replication.loss_accepted.is_none()
            && !is_failover;
        let has_all = replication.current() == Some(cluster) && !self.skips_standby(replication);
        replication.copies.entry(replication.primary.clone()).or_default().complete_until =
            Some(self.now);
        self.set_state(replication, ReplicaState::Detached);
        (replication.primary, replication.serving) = (cluster.clone(), false);
        (replication.standby, replication.round, replication.loss_accepted) =
            (None, self.index, None);
        replication.copies.entry(cluster.clone()).or_default().kept = false;
        if !planned {
            self.fork(replication, has_all);
        }
    }

    /// Starts a lineage. Unless the primary has every acknowledged row, all other databases are
    /// kept.
    fn fork(&self, replication: &mut Replication, has_all: bool) {
        (replication.lineage, replication.token) = (self.index, None);
        for (_, copy) in
            replication.copies.iter_mut().filter(|(cluster, _)| **cluster != replication.primary)
        {
            copy.kept |= !has_all && copy.complete_until.is_some();
        }
    }

    /// Records that a person accepts the loss of rows by a failover to the active copy or target of
    /// `placement`. Fails if rows may be lost there, and the person does not accept it.
    pub(crate) fn accept_loss(
        &self,
        placement: &Placement,
        accepted: bool,
    ) -> Result<Option<Replication>, Refusal> {
        let Some(replication) = self.state.find::<Replication>(&placement.workload) else {
            return Ok(None);
        };
        let replication = &replication.value;
        let active = placement
            .copies
            .iter()
            .find(|copy| copy.role == CopyRole::Active)
            .map(|copy| &copy.cluster);
        let Some(place) = placement.target.as_ref().or(active) else { return Ok(None) };
        let order = Replication { loss_accepted: Some(place.clone()), ..replication.clone() };
        match replication.rows_at(place) {
            // The order must outlast the wait for the old copy.
            Rows::All => Ok(self.state.suspect_source(&placement.workload).map(|_| order)),
            _ if accepted => Ok(Some(order)),
            Rows::Until(since) => {
                Err(conflict(phrase::rows_missing_since(place, Phrase::Time(since))))
            }
            Rows::AllButTheLast | Rows::None => Err(conflict(phrase::last_rows_missing(place))),
        }
    }

    /// Promotes the new primary of a planned move without the last rows, if it still waits for
    /// them. Otherwise it would wait permanently for an old primary that is lost. Returns false if
    /// it does not wait.
    pub(crate) fn stop_waiting_for_rows(
        &mut self,
        name: &WorkloadName,
        to: Option<&ClusterName>,
    ) -> bool {
        let found = self.state.find::<Replication>(name).map(|found| &found.value);
        let waits =
            |one: &&Replication| one.promotion_token().is_some() && to == Some(&one.primary);
        let Some(mut replication) = found.filter(waits).cloned() else { return false };
        self.fork(&mut replication, false);
        self.put_replication(replication);
        true
    }

    /// Lets each primary prove again that its standby is current. The entries that a recovery drops
    /// may have said otherwise.
    pub(crate) fn doubt_standbys(&mut self) {
        let current =
            self.state.replications().filter(|held| held.value.state == ReplicaState::Current);
        let current: Vec<Replication> = current.map(|held| held.value.clone()).collect();
        for replication in current {
            self.put(Replication {
                state: ReplicaState::Joining,
                round: self.index,
                ..replication
            });
        }
    }
}

/// Notes that the primary accepts writes. After a failover, other databases cannot follow it, so
/// their agents may delete those that are not kept.
fn serve(replication: &mut Replication, now: Millis) {
    replication.serving = true;
    if replication.token.take().is_none() {
        replication
            .copies
            .values_mut()
            .filter(|copy| !copy.kept)
            .for_each(|copy| copy.complete_until = None);
    }
    replication.copies.entry(replication.primary.clone()).or_default().complete_until = Some(now);
}

fn check_report(report: &DatabaseReport) -> Result<(), Refusal> {
    match report {
        DatabaseReport::Reachable { address } if !address.is_well_formed() => {
            Err(invalid("report.reachable.address", phrase::not_host_and_port()))
        }
        DatabaseReport::Demoted { token, .. } => form::line("report.demoted.token", token),
        _ => Ok(()),
    }
}
