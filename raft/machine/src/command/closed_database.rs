//! Databases that may be closed to other sites after an exclusion. No planned move begins meanwhile
//! (architecture/exclusion.md).

use serde::{Deserialize, Serialize};
use verbund_identity::directive::Distrust;
use verbund_model::resource::{
    Cause, CopyRole, DatabaseReport, Millis, Replication, SealedSecret, Workload,
};
use verbund_model::{ClusterName, Refusal, TicketName, WorkloadName, phrase};
use verbund_planner::{Request, plan};

use crate::command_context::{CommandContext, conflict};
use crate::state::State;
use crate::table::Row;

/// The mark of a database that counts as closed. It has the log index of the last exclusion that
/// concerns the database, or of the report of its closed port.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ClosedDatabase(u64);

impl Row for ClosedDatabase {
    const TAG: u8 = 101;
    type Key = WorkloadName;
}

impl State {
    /// Returns the log index since which a workload's database counts as closed to other sites.
    #[must_use]
    pub fn database_closed_since(&self, workload: &WorkloadName) -> Option<u64> {
        self.tables.closed_databases.get(workload).map(|row| row.0)
    }

    /// Marks each database that its agent may close because of these members. Only the agent can
    /// see which secrets have a password of the database.
    pub(crate) fn close_databases_known_to(&mut self, reach: &Distrust, index: u64) {
        if self.format() < DatabaseReport::PORT_FROM {
            return;
        }

        let is_known = |secret: &SealedSecret| {
            !secret.exposed.is_disjoint(&reach.sites)
                || secret.owners().any(|owner| reach.organisations.contains(owner))
        };
        let is_there = |cluster: &ClusterName| {
            self.cluster(cluster).is_some_and(|held| reach.sites.contains(&held.value.site))
        };
        let may_close = |database: &&Replication| {
            database.copies.keys().any(is_there)
                || self.secrets_of(&database.workload).any(|held| is_known(&held.value))
        };

        let databases = self.tables.replications.iter().map(|(_, held)| &held.value);
        let names = Vec::from_iter(databases.filter(may_close).map(|one| one.workload.clone()));
        for name in &names {
            self.set_closed_since(name, Some(index));
        }
    }

    pub(super) fn set_closed_since(&mut self, workload: &WorkloadName, index: Option<u64>) {
        let rows = &mut self.tables.closed_databases;
        if let Some(index) = index {
            rows.put(workload.clone(), ClosedDatabase(index));
        } else {
            rows.take(workload);
        }
        self.index.inventory.set_database_closed(workload, index.is_some());
    }

    /// Fails if a change asks for a move that a closed database would hold back. A move that was
    /// due before refuses no change, because the owner must be able to apply new passwords.
    pub(super) fn check_closed_database_stays(
        &self,
        new: &Workload,
        now: Millis,
        change: &TicketName,
    ) -> Result<(), Refusal> {
        let name = &new.name;
        let closed = self.replication(name).filter(|_| self.database_closed_since(name).is_some());
        let primary = closed.map(|held| &held.value.primary);
        let Some((primary, old)) = primary.zip(self.workload(name)) else { return Ok(()) };

        let leaves = |workload: &Workload| {
            let mut inventory = self.inventory_with(workload, change);
            let is_closed = inventory.is_database_closed(name);
            inventory.set_database_closed(name, false);

            let (workload, change) = (name.clone(), change.clone());
            let request =
                Request { workload, cause: Cause::Applied, now, target: None, change, held: false };
            let copies = plan(&inventory, &request).placement.copies;
            is_closed
                && !copies.iter().any(|one| one.role == CopyRole::Active && one.cluster == *primary)
        };
        if leaves(new) && !leaves(&old.value) {
            return Err(conflict(phrase::change_moves_closed_database(name)));
        }
        Ok(())
    }
}

impl CommandContext<'_> {
    /// Records the primary's report of its port. Returns true if that changes the mark.
    pub(super) fn record_port(
        &mut self,
        workload: &WorkloadName,
        closed: bool,
        since: u64,
    ) -> bool {
        let mark = match self.state.database_closed_since(workload) {
            None if closed => Some(self.index),
            Some(index) if !closed && index == since => None,
            _ => return false,
        };
        self.state.set_closed_since(workload, mark);
        true
    }
}
