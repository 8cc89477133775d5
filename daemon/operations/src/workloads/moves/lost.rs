//! The lost site for whose loss a workload needs a decision.

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};

use verbund_model::resource::{Cluster, CopyRole, Placement, Presence, Site, Standing, Waiting};
use verbund_model::{ClusterName, SiteName};

/// The sites that are lost or excluded, with their clusters.
pub struct LostSites {
    sites: BTreeSet<SiteName>,
    clusters: BTreeMap<ClusterName, SiteName>,
}

impl LostSites {
    pub fn of(
        sites: &[impl Borrow<Site>],
        presences: &[impl Borrow<Presence>],
        clusters: &[impl Borrow<Cluster>],
    ) -> Self {
        let excluded =
            sites.iter().map(Borrow::borrow).filter(|one| one.standing == Standing::Excluded);
        let lost = presences.iter().map(Borrow::borrow).filter(|one| one.lost);
        let sites: BTreeSet<SiteName> =
            excluded.map(|one| one.name.clone()).chain(lost.map(|one| one.site.clone())).collect();

        let clusters = clusters.iter().map(Borrow::borrow).filter(|one| sites.contains(&one.site));
        Self { clusters: clusters.map(|one| (one.name.clone(), one.site.clone())).collect(), sites }
    }

    /// Forgets the other sites. Returns `None` if this one is not lost.
    #[must_use]
    pub fn only(mut self, site: &SiteName) -> Option<Self> {
        self.clusters.retain(|_, own| own == site);
        self.sites.contains(site).then_some(self)
    }

    /// Returns the lost site at which a workload ran last, if it waits for a person's decision.
    #[must_use]
    pub fn awaited(&self, placement: &Placement) -> Option<&SiteName> {
        self.ran_at(placement).filter(|_| placement.waiting == Some(Waiting::Person))
    }

    /// Returns the lost site at which a workload ran last.
    #[must_use]
    pub fn ran_at(&self, placement: &Placement) -> Option<&SiteName> {
        let of = |role| -> Vec<&ClusterName> {
            let copies = placement.copies.iter().filter(|copy| copy.role == role);
            copies.map(|copy| &copy.cluster).collect()
        };

        // Beside an active copy, a stopping one is left from an earlier move.
        let places =
            [of(CopyRole::Active), of(CopyRole::Stopping), placement.home.iter().collect()];
        let last = places.into_iter().find(|clusters| !clusters.is_empty())?;
        last.into_iter().find_map(|cluster| self.clusters.get(cluster))
    }
}
