//! The exceptions that affect planning.

use verbund_model::WorkloadName;
use verbund_model::resource::{Exception, Millis};

use crate::inventory::Inventory;

/// The rule of an exception that allows a georedundant standby 100 to 200 km away.
pub const GEOREDUNDANCY: &str = "georedundancy";

/// How many coordinators must approve an exception (Rahmenwerk 2.2).
pub const APPROVALS: usize = 2;

/// Returns true if an exception is approved and has not ended.
#[must_use]
pub fn is_in_force(exception: &Exception, now: Millis) -> bool {
    exception.until > now && exception.approvals.len() >= APPROVALS
}

/// Returns true if an approved exception that has not ended allows the workload a standby 100 to
/// 200 km away.
pub(crate) fn allows_nearer(inventory: &Inventory, workload: &WorkloadName, now: Millis) -> bool {
    inventory.exceptions_of(workload).any(|one| one.rule == GEOREDUNDANCY && is_in_force(one, now))
}
