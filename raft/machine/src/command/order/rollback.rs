//! Restores the workload of an order if a change that has begun is refused or taken back.
//!
//! The state keeps the earlier workload, because the process that began the change may be gone.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use verbund_model::catalogue::{Order, OrderName};
use verbund_model::resource::{CopyRole, Placement, Usage, Workload};
use verbund_model::{ClusterName, TicketName};

use crate::command_context::CommandContext;
use crate::format::{ORDER_HISTORY, STORED_DATA};
use crate::table::Row;

/// The reason of the incident if the earlier workload is no longer allowed.
const NOT_RESTORED: &str = "a change was refused halfway; the provider must restore the workload";

/// The workload of an order when a change was approved. The row exists as long as the order has a
/// wanted change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct BeforeChange(pub(crate) Workload);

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

    /// Applies the earlier workload. If that is refused, or may leave its data behind, opens an
    /// incident instead, because a provider must always be able to refuse a change.
    pub(super) fn roll_back(&mut self, BeforeChange(before): BeforeChange) {
        let name = before.name.clone();
        let Ok(present) = self.state.living(&name).cloned() else { return };

        if present == before {
            // A delivery that is about to apply the change finds another version, and stops.
            self.put(present);
        } else if (self.may_start_empty(&before)
            || self.apply_workload(before, None, None).is_err())
            && let Ok(incident) = TicketName::new(format!("rollback-{}-{name}", self.index))
        {
            // It fails only if the order has too many open incidents.
            drop(self.report_incident(&incident, &name, NOT_RESTORED, None));
        }
    }

    /// Returns true if applying a workload would move it, although an agent reports claims that
    /// stay behind, or only a person may move it. Clients store workloads with volumes like that.
    fn may_start_empty(&self, workload: &Workload) -> bool {
        let (state, name) = (&self.state, &workload.name);
        let has_volumes = !workload.spec.failover.is_automatic()
            || state.stored_of(name).any(|row| row.value.with_usage(Usage::Local).next().is_some());
        if state.format() < STORED_DATA || !has_volumes {
            return false;
        }

        let (Some(now), Ok(dry)) = (state.placement(name), state.plan_dry_run(workload, self.now))
        else {
            return false;
        };
        let (now, planned) = (places(&now.value), places(&dry.plan.placement));
        !now.is_empty() && (planned.is_empty() || !planned.is_subset(&now))
    }
}

/// Returns the clusters on which a placement runs its workload, or is about to.
fn places(placement: &Placement) -> BTreeSet<&ClusterName> {
    let active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
    active.map(|copy| &copy.cluster).chain(&placement.target).collect()
}
