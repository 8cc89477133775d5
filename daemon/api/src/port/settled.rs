//! The placement at the end of a move. The plan of a move has only its first step, in which the
//! standby has not moved yet.

use verbund_machine::planner::{Request, plan};
use verbund_machine::{DryRun, State};
use verbund_model::ClusterName;
use verbund_model::resource::{Cause, Cluster, ClusterStanding, CopyPhase, CopyRole, Millis};

/// Number of steps after the first one: start the new copy, stop the old one, and place the
/// standby.
const STEPS: usize = 3;

/// Continues a plan as if every copy started and stopped when it is told to. The hash stays that of
/// the first step.
pub(super) fn settled(
    state: &State,
    mut dry: DryRun,
    cordoned: Option<&ClusterName>,
    now: Millis,
) -> DryRun {
    let mut inventory = state.inventory().clone();
    if let Some(cluster) = cordoned.and_then(|name| state.cluster(name)) {
        inventory
            .put_cluster(&Cluster { standing: ClusterStanding::Cordoned, ..cluster.value.clone() });
    }

    // Only the owner's failover leaves suspect data, and the later steps would not know of it.
    let workload = &dry.plan.placement.workload;
    if inventory.suspect_source(workload).is_some() {
        inventory.remove_replication(workload);
        inventory.remove_data_copy(workload);
    }

    for _ in 0..STEPS {
        let mut placement = dry.plan.placement;
        placement.copies.retain(|copy| copy.role != CopyRole::Stopping);
        placement.copies.iter_mut().for_each(|copy| copy.phase = CopyPhase::Ready);
        inventory.put_placement(&placement);
        let (workload, change) = (placement.workload, placement.change);
        let request =
            Request { workload, cause: Cause::Released, now, target: None, change, held: false };
        dry.plan = plan(&inventory, &request);
    }
    dry.plan.changed = true;
    dry
}
