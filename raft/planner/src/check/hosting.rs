//! Checks the rules that a site sets with its hosting.

use std::collections::BTreeSet;

use verbund_model::resource::{Allowance, Cluster, Hosting};
use verbund_model::{ClusterName, OrgName};

use super::Case;
use crate::sum::{Sum, plain};

impl Case<'_> {
    fn hosting(&self, cluster: &Cluster) -> Option<&Hosting> {
        self.inventory.hostings.get(&cluster.site).map(AsRef::as_ref)
    }

    pub(super) fn is_stopped(&self, cluster: &Cluster) -> bool {
        self.hosting(cluster).is_some_and(|hosting| hosting.stop.contains(&self.demand.name))
    }

    pub(super) fn is_hosted(&self, cluster: &Cluster) -> bool {
        let own = &self.demand.organisation;
        self.hosting(cluster)
            .is_none_or(|hosting| self.entry(hosting, own, &cluster.name).is_some())
    }

    /// Returns the entry for a cluster that is the fewest steps above an organisation.
    fn entry<'h>(
        &self,
        hosting: &'h Hosting,
        organisation: &OrgName,
        cluster: &ClusterName,
    ) -> Option<&'h Allowance> {
        let steps = |entry: &Allowance| {
            let Some(wanted) = &entry.organisation.0 else { return Some(usize::MAX) };
            let parent = |one: &&OrgName| self.inventory.parents.get(*one);
            std::iter::successors(Some(organisation), parent).position(|one| one == wanted)
        };

        let entries = hosting.allow.iter();
        let entries =
            entries.filter(|one| one.clusters.is_empty() || one.clusters.contains(cluster));
        let ranked = entries.filter_map(|one| Some((steps(one)?, one)));
        ranked.min_by_key(|(steps, _)| *steps).map(|(_, entry)| entry)
    }

    /// Returns true if the workload already counts for its entry, or fits beside those that do.
    pub(super) fn keeps_share(&self, cluster: &Cluster) -> bool {
        let (inventory, demand) = (self.inventory, self.demand);
        let Some(hosting) = self.hosting(cluster) else { return true };
        let entry = self.entry(hosting, &demand.organisation, &cluster.name);
        let limits = entry.map_or([None; 4], |entry| entry.amounts.limits());
        if limits == [None; 4] {
            return true;
        }

        let (mut counted, mut sum) = (BTreeSet::new(), Sum::default());
        for at in inventory.site_clusters.get(&cluster.site).into_iter().flatten() {
            for other in inventory.residents(at).filter_map(|name| inventory.demands.get(name)) {
                if self.entry(hosting, &other.organisation, at) == entry
                    && counted.insert(&other.name)
                {
                    sum.add(&other.amounts);
                }
            }
        }

        sum.add(&demand.amounts);
        let mut amounts = limits.into_iter().zip(sum.plain).zip(plain(&demand.amounts));
        counted.contains(&demand.name)
            || amounts
                .all(|((limit, sum), own)| limit.is_none_or(|most| own > 0 && sum <= most.into()))
    }
}
