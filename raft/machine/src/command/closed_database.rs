//! Databases that their agents have closed to other sites after an exclusion. No planned move begins
//! meanwhile (architecture/exclusion.md).

use serde::{Deserialize, Serialize};
use verbund_model::resource::{Cause, CopyRole, Millis, Workload};
use verbund_model::{ClusterName, Refusal, TicketName, WorkloadName, phrase};
use verbund_planner::{Request, plan};

use crate::command_context::{CommandContext, conflict};
use crate::state::State;
use crate::table::Row;

/// The primary that has reported a closed port.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ClosedDatabase(ClusterName);

impl Row for ClosedDatabase {
    const TAG: u8 = 101;
    type Key = WorkloadName;
}

impl State {
    /// Returns the primary of a workload's database, if it is closed to other sites.
    #[must_use]
    pub fn closed_database(&self, workload: &WorkloadName) -> Option<&ClusterName> {
        self.tables.closed_databases.get(workload).map(|row| &row.0)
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

impl CommandContext<'_> {
    /// Sets the primary that is closed. Returns true if that is news.
    pub(super) fn set_closed_database(
        &mut self,
        workload: &WorkloadName,
        primary: Option<&ClusterName>,
    ) -> bool {
        if self.state.closed_database(workload) == primary {
            return false;
        }

        let rows = &mut self.state.tables.closed_databases;
        if let Some(primary) = primary {
            rows.put(workload.clone(), ClosedDatabase(primary.clone()));
        } else {
            rows.take(workload);
        }
        self.state.index.inventory.set_database_closed(workload, primary.is_some());
        true
    }
}
