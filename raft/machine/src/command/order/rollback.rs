//! Restores the workload of an order if a change that has begun is refused or taken back.
//!
//! The state keeps the earlier workload, because the process that began the change may be gone.

use serde::{Deserialize, Serialize};
use verbund_model::TicketName;
use verbund_model::catalogue::{Order, OrderName};
use verbund_model::resource::Workload;

use crate::command_context::CommandContext;
use crate::format::ORDER_HISTORY;
use crate::table::Row;

/// The reason of the incident if the earlier workload is no longer allowed.
const NOT_RESTORED: &str = "a change was refused halfway; the provider must restore the workload";

/// The workload of an order when a change was approved. The row exists as long as the order has a
/// wanted change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct BeforeChange(Workload);

impl Row for BeforeChange {
    const TAG: u8 = 76;
    type Key = OrderName;
}

impl CommandContext<'_> {
    /// Keeps the workload once a change is approved. Returns it when that change is over.
    pub(super) fn follow_change(&mut self, order: &Order) -> Option<BeforeChange> {
        let Some(wanted) = &order.wanted else {
            return self.state.tables.before_changes.take(&order.name);
        };

        let is_first = !self.state.tables.before_changes.contains(&order.name);
        if wanted.approved && is_first && self.state.format() >= ORDER_HISTORY {
            let workload = self.state.living(&order.name).ok()?.clone();
            self.state.tables.before_changes.put(order.name.clone(), BeforeChange(workload));
        }
        None
    }

    /// Returns the earlier workload if the customer returns to its version while the change to
    /// another one is being made. The delivery would otherwise build on the other version's workload.
    pub(super) fn taken_back(&self, order: &Order, next: &Order) -> Option<BeforeChange> {
        let (before, after) = (order.wanted.as_ref()?, next.wanted.as_ref()?);
        let returns = before.version != order.version && after.version == order.version;
        self.state.tables.before_changes.get(&order.name).filter(|_| returns).cloned()
    }

    /// Applies the earlier workload. If that is refused, opens an incident instead, because a
    /// provider must always be able to refuse a change.
    pub(super) fn roll_back(&mut self, BeforeChange(before): BeforeChange) {
        let name = before.name.clone();
        let Ok(present) = self.state.living(&name).cloned() else { return };

        if present == before {
            // A delivery that is about to apply the change finds another version, and stops.
            self.put(present);
        } else if self.apply_workload(before, None, None).is_err()
            && let Ok(incident) = TicketName::new(format!("rollback-{}-{name}", self.index))
        {
            // It fails only if the order has too many open incidents.
            drop(self.report_incident(&incident, &name, NOT_RESTORED, None));
        }
    }
}
