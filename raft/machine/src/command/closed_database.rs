//! Databases that may be closed to other sites after an exclusion. No planned move begins meanwhile
//! (architecture/exclusion.md).

use serde::{Deserialize, Serialize};
use verbund_identity::directive::Distrust;
use verbund_model::resource::{
    Cause, CopyRole, DatabaseReport, Millis, Replication, SealedSecret, Workload,
};
use verbund_model::{ClusterName, Refusal, TicketName, WorkloadName, phrase};
use verbund_planner::{Request, plan};

use crate::command_context::conflict;
use crate::state::State;
use crate::table::Row;

/// Exists from an exclusion or a report of a closed port, until the primary reports an open one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ClosedDatabase;

impl Row for ClosedDatabase {
    const TAG: u8 = 101;
    type Key = WorkloadName;
}

impl State {
    /// Returns the primary of a workload's database, if it counts as closed to other sites.
    #[must_use]
    pub fn closed_database(&self, workload: &WorkloadName) -> Option<&ClusterName> {
        let is_closed = self.tables.closed_databases.contains(workload);
        self.replication(workload).filter(|_| is_closed).map(|held| &held.value.primary)
    }

    /// Counts each database as closed whose agent may close it because of these members. Only the
    /// agent can see which secrets have a password of the database.
    pub(crate) fn close_databases_known_to(&mut self, reach: &Distrust) {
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
            self.set_database_closed(name, true);
        }
    }

    /// Returns true if that is news.
    pub(super) fn set_database_closed(&mut self, workload: &WorkloadName, is_closed: bool) -> bool {
        let rows = &mut self.tables.closed_databases;
        if rows.contains(workload) == is_closed {
            return false;
        }

        if is_closed {
            rows.put(workload.clone(), ClosedDatabase);
        } else {
            rows.take(workload);
        }
        self.index.inventory.set_database_closed(workload, is_closed);
        true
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
        let Some((primary, old)) = self.closed_database(name).zip(self.workload(name)) else {
            return Ok(());
        };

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
