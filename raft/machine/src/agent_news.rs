//! Finds out whether entries concern the agent of a cluster.

use std::collections::BTreeSet;

use verbund_model::{ClusterName, WorkloadName};

use crate::state::State;

impl State {
    /// Returns true if the desired state of a cluster may differ from that in `before`. `known` has
    /// the workloads of that desired state, and all others that the agent has named. The cost depends
    /// on the rows that have changed, not on the number of copies.
    #[must_use]
    pub fn has_news_for(
        &self,
        cluster: &ClusterName,
        known: &BTreeSet<WorkloadName>,
        before: &Self,
    ) -> bool {
        let (now, before) = (&self.tables, &before.tables);
        let is_known = |name: &WorkloadName| known.contains(name);
        let is_here = |name: &WorkloadName| {
            let mut copies = self.placement(name).into_iter().flat_map(|held| &held.value.copies);
            copies.any(|copy| copy.cluster == *cluster)
        };

        now.placements.differs(&before.placements, |name| is_known(name) || is_here(name))
            || now.workloads.differs(&before.workloads, is_known)
            || now.secrets.differs(&before.secrets, |(name, _)| is_known(name))
            || now.replications.differs(&before.replications, is_known)
            || now.database_checks.differs(&before.database_checks, is_known)
            || now.data_copies.differs(&before.data_copies, is_known)
            || now.cut_offs.differs(&before.cut_offs, is_known)
            || now.closed_databases.differs(&before.closed_databases, is_known)
            || now.last_owners.differs(&before.last_owners, is_known)
            || now.last_epochs.differs(&before.last_epochs, is_known)
            || now.all_stored_data.differs(&before.all_stored_data, |(_, at)| at == cluster)
            || now.clusters.differs(&before.clusters, |name| name == cluster)
            // These change rarely.
            || now.clusters.len() != before.clusters.len()
            || now.leases.differs(&before.leases, |_| true)
            || now.sites.differs(&before.sites, |_| true)
            || now.organisations.differs(&before.organisations, |_| true)
            || now.distrusted.differs(&before.distrusted, |_| true)
            || now.timings.differs(&before.timings, |()| true)
            || now.single.differs(&before.single, |()| true)
    }
}
