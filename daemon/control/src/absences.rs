//! Announced absences of nodes: the leader leaves their sites alone, and ends each absence when it
//! is over.

use std::collections::BTreeSet;

use verbund_lease::{RECENT, Standing};
use verbund_machine::{Held, State};
use verbund_model::resource::{CopyRole, Millis, Mode, PlacedCopy, VoterFinding, Workload};
use verbund_model::{ClusterName, NodeId, SiteName};

use crate::tasks::{LocalObservations, Task};

/// Returns true if a task would find a site lost or a node stalled, or end a lease, during an
/// announced absence.
pub(crate) fn is_postponed(
    task: &Task,
    state: &State,
    observations: &LocalObservations,
    now: Millis,
) -> bool {
    match task {
        Task::Ask(VoterFinding::Unreachable { site, .. }) => state.is_away(site, now),
        Task::Ask(VoterFinding::NodeProgress { node, stalled: true, .. }) => {
            state.is_node_away(*node, now)
        }
        Task::Ask(VoterFinding::LeaseEnded { cluster, .. }) => {
            let is_away =
                state.cluster(cluster).is_some_and(|held| state.is_away(&held.value.site, now));
            let is_awaited = |(workload, copy): (Held<Workload>, PlacedCopy)| {
                copy.role == CopyRole::Stopping
                    && matches!(workload.value.spec.mode, Mode::Exclusive { .. })
            };

            // A living agent needs the next generation, and an owner who moves a workload needs the
            // end of this one.
            is_away && !asks(observations, cluster) && !state.desired(cluster).any(is_awaited)
        }
        _ => false,
    }
}

pub(crate) fn asks(observations: &LocalObservations, cluster: &ClusterName) -> bool {
    observations.asked.get(cluster).is_some_and(|age| *age <= RECENT)
}

/// The absences during which this leader saw the site fall silent, by node and version. If a new
/// leader misses that, the absence ends by its time.
#[derive(Debug, Default)]
pub(crate) struct Departures(BTreeSet<(NodeId, u64)>);

impl Departures {
    /// Returns the tasks that end absences: their time is over, or their site has gone and
    /// returned.
    pub(crate) fn ended(
        &mut self,
        state: &State,
        observations: &LocalObservations,
        now: Millis,
    ) -> Vec<Task> {
        let before = std::mem::take(&mut self.0);
        let mut ended = Vec::new();
        for held in state.absences() {
            let (node, key) = (held.value.node, (held.value.node, held.version));
            let site = state.node(&node).map(|node| &node.value.site);
            let standing = site.and_then(|site| observations.standings.get(site));

            let has_gone = before.contains(&key)
                || matches!(standing, Some(Standing::Silent { .. } | Standing::Returning { .. }));
            self.0.extend(has_gone.then_some(key));

            let is_back = standing == Some(&Standing::Reachable)
                && site.is_some_and(|site| agents_are_back(state, observations, site));
            if held.value.until <= now || (has_gone && is_back) {
                ended.push(Task::EndAbsence(node));
            }
        }
        ended
    }
}

/// Returns true if the agents renew all open leases of a site. An agent may start minutes after its
/// daemon, and its lease would end with the absence.
fn agents_are_back(state: &State, observations: &LocalObservations, site: &SiteName) -> bool {
    let is_open =
        |cluster: &ClusterName| state.lease(cluster).is_some_and(|lease| lease.value.open);
    state.clusters_of(site).filter(is_open).all(|cluster| asks(observations, &cluster))
}
