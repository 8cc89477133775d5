//! Finds suspect data: data whose source is at an excluded or suspended site (I7).

use verbund_model::resource::Standing;
use verbund_model::{ClusterName, OrgName, SiteName, WorkloadName};

use crate::inventory::Inventory;

impl Inventory {
    /// Returns the cluster whose data counts for a workload with `data`.
    #[must_use]
    pub fn data_source(&self, workload: &WorkloadName) -> Option<&ClusterName> {
        let primary = self.replication(workload).map(|replication| &replication.primary);
        primary.or_else(|| Some(&self.data_copy(workload)?.source))
    }

    /// Returns that cluster if its data is suspect.
    #[must_use]
    pub fn suspect_source(&self, workload: &WorkloadName) -> Option<&ClusterName> {
        self.data_source(workload).filter(|source| self.is_suspect(source))
    }

    /// Returns true if a cluster's site, or the organisation that runs it, is excluded or
    /// suspended.
    #[must_use]
    pub fn is_suspect(&self, cluster: &ClusterName) -> bool {
        let site = self.site_of(cluster).and_then(|site| self.sites.get(site));
        let is_distrusted =
            |standing: &Standing| matches!(standing, Standing::Excluded | Standing::Suspended);

        self.suspects_data
            && site.is_some_and(|site| {
                is_distrusted(&site.standing)
                    || self.organisations.get(&site.organisation).is_some_and(is_distrusted)
            })
    }

    /// Sets whether the primary of a workload's database is closed to other sites.
    pub fn set_database_closed(&mut self, workload: &WorkloadName, is_closed: bool) {
        if is_closed {
            self.closed_databases.insert(workload.clone());
        } else {
            self.closed_databases.remove(workload);
        }
    }

    #[must_use]
    pub fn is_database_closed(&self, workload: &WorkloadName) -> bool {
        self.closed_databases.contains(workload) && self.replication(workload).is_some()
    }

    /// Returns the clusters of all sites that have the same top organisation as this one.
    pub(crate) fn clusters_under_one_roof(&self, site: &SiteName) -> Vec<ClusterName> {
        let Some(own) = self.sites.get(site) else { return Vec::new() };
        let top = self.top_of(&own.organisation);

        let related = self.organisation_sites.iter().filter(|(name, _)| self.top_of(name) == top);
        let sites = related.flat_map(|(_, sites)| sites);
        sites.filter_map(|site| self.site_clusters.get(site)).flatten().cloned().collect()
    }

    fn top_of<'a>(&'a self, organisation: &'a OrgName) -> &'a OrgName {
        let above = std::iter::successors(Some(organisation), |name| self.parents.get(*name));
        above.last().unwrap_or(organisation)
    }
}
