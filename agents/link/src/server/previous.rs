//! Adapts a copy to an agent of the previous release.

use std::sync::Arc;

use verbund_agent_core::DesiredCopy;

/// Takes away what such an agent cannot read, and the addresses from which it must not copy.
// SKEW(0.5): its agents reject `distrust`. They stop copying only if the source cannot be reached.
pub(super) fn without_distrust(copy: &mut Arc<DesiredCopy>) {
    if copy.distrust.is_empty() {
        return;
    }
    let is_cut_off = copy.cut_off_from().is_some();
    let copy = Arc::make_mut(copy);
    let distrust = std::mem::take(&mut copy.distrust);

    let log = copy.database.as_mut().and_then(|database| database.replication.as_mut());
    for (cluster, database) in log.into_iter().flat_map(|log| &mut log.copies) {
        // Without an address, the agent would leave the database as it is.
        if let Some(address) =
            database.address.as_mut().filter(|_| distrust.clusters.contains(cluster))
        {
            "distrusted.invalid".clone_into(&mut address.host);
        }
    }

    let log = copy.data.as_mut().and_then(|data| data.log.as_mut());
    if let Some(log) = log.filter(|_| is_cut_off) {
        log.volumes.values_mut().for_each(|address| *address = None);
    }
}
