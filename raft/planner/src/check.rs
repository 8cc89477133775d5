//! The independent checker of placements (I16). It checks the planner's result against the hard
//! rules, with its own code and from the state alone.

mod fits;
mod hosting;
mod moves;
mod suspect;

use verbund_model::resource::{Millis, Placement};
use verbund_model::{ClusterName, SiteName, WorkloadName};

use crate::inventory::Inventory;
use crate::rule::Rule;

/// Why a placement is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Violation {
    #[error("the placement is of the workload {0}, which is not there")]
    UnknownWorkload(WorkloadName),
    #[error("the copies of {0} are not in the order of their clusters' names, each once")]
    Order(WorkloadName),
    #[error("a copy is to be at the cluster {0}, which is not there")]
    UnknownCluster(ClusterName),
    #[error("the cluster {cluster} does not keep the rule {rule:?} ({})", rule.standard())]
    Place { cluster: ClusterName, rule: Rule },
    #[error("{found} copies would be active, {wanted} are wanted")]
    TooManyActive { found: usize, wanted: usize },
    #[error("{found} standbys would be reserved, {wanted} are wanted")]
    TooManyStandbys { found: usize, wanted: usize },
    #[error("two copies would be at the site {0}")]
    SameSite(SiteName),
    #[error(
        "the epoch of the copy at {cluster} or of the placement does not follow: it only rises by activations (I6)"
    )]
    Epoch { cluster: ClusterName },
    #[error(
        "the placement's epoch goes from {before} to {after} with {activations} activations (I6)"
    )]
    PlacementEpoch { before: u64, after: u64, activations: usize },
    #[error("the copy at {cluster} would run under generation {found}, open is {open:?}")]
    Generation {
        cluster: ClusterName,
        /// 0 if the copy has none.
        found: u64,
        open: Option<u64>,
    },
    #[error("the old copy at {0} is not proven stopped (I5)")]
    NotFenced(ClusterName),
    #[error(
        "the copy at {0} would vanish: only a receipt or a person's confirmation takes one away"
    )]
    Vanished(ClusterName),
    /// A new copy starts in the role "stopping", or a standby is to be stopped.
    #[error("the copy at {0} is to be stopped, but nothing was active there")]
    NothingToStop(ClusterName),
    /// The workload's failover needs a person's decision, and there was none.
    #[error("the copy at {0} would replace a lost one, which needs a person's word")]
    Authority(ClusterName),
    /// The placement waits although nothing is missing, or does not contain what it waits for.
    #[error("the placement says wrongly for what it waits")]
    Waiting,
    #[error(
        "the database at {0} may lack acknowledged rows, and nobody has accepted their loss (I17)"
    )]
    LacksData(ClusterName),
    #[error("the copy at {0} would start on suspect data without its owner (I7)")]
    SuspectData(ClusterName),
}

/// Checks that `placement` may replace the one in `inventory`. Unchanged copies must satisfy only
/// the rules that bind running copies ([`Rule::binds_what_runs`]). New, moved and activated copies
/// must satisfy every rule now.
pub fn check(inventory: &Inventory, placement: &Placement, now: Millis) -> Result<(), Violation> {
    let demand = inventory.demands.get(&placement.workload);
    let demand = demand.ok_or_else(|| Violation::UnknownWorkload(placement.workload.clone()))?;
    let before = inventory.placements.get(&placement.workload).map(AsRef::as_ref);
    let case = Case { inventory, demand, before, placement, now };
    case.moves()?;
    case.places()
}

struct Case<'a> {
    inventory: &'a Inventory,
    demand: &'a crate::demand::Demand,
    before: Option<&'a Placement>,
    placement: &'a Placement,
    now: Millis,
}

impl Case<'_> {
    /// Returns the previous copy at the same cluster.
    fn old(&self, cluster: &ClusterName) -> Option<&verbund_model::resource::PlacedCopy> {
        self.before?.copies.iter().find(|copy| copy.cluster == *cluster)
    }
}
