//! A cluster with everything that the filters read.

use verbund_model::SiteName;
use verbund_model::resource::{Cluster, Coordinates, Lease, SiteFacts, Standing};

use crate::inventory::{Inventory, SiteEntry};
use crate::sum::{Sum, plain};

/// The part of the filters' input that all clusters of a site share, so that it is looked up once.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SiteView<'a> {
    entry: Option<&'a SiteEntry>,
    organisation: Option<Standing>,
    pub(crate) facts: Option<&'a SiteFacts>,
    lost: bool,
}

impl<'a> SiteView<'a> {
    pub(crate) fn of(inventory: &'a Inventory, site: &SiteName) -> Self {
        let entry = inventory.sites.get(site);
        Self {
            entry,
            organisation: entry
                .and_then(|entry| inventory.organisations.get(&entry.organisation).copied()),
            facts: inventory.facts.get(site),
            lost: inventory.absent.contains(site),
        }
    }
}

/// A cluster with everything that the filters read.
#[derive(Clone, Debug)]
pub(crate) struct ClusterView<'a> {
    pub(crate) cluster: &'a Cluster,
    pub(crate) site: Option<&'a SiteEntry>,
    pub(crate) organisation: Option<Standing>,
    pub(crate) facts: Option<&'a SiteFacts>,
    /// True if a majority of voters found its site lost.
    lost: bool,
    /// True while the loss of its site is tried. Its lease counts as ended then.
    pub(crate) gone: bool,
    pub(crate) lease: Option<&'a Lease>,
    /// The resources of its nodes, minus what others use. The federation's workloads cannot get
    /// more.
    pub(crate) capacity: [u64; 4],
    /// The reservations of the federation's workloads.
    pub(crate) reserved: Sum,
    /// The remaining capacity.
    left: [u64; 4],
}

impl<'a> ClusterView<'a> {
    pub(crate) fn of(inventory: &'a Inventory, cluster: &'a Cluster) -> Self {
        Self::at(SiteView::of(inventory, &cluster.site), inventory, cluster)
    }

    /// Creates the view of a cluster whose site was already looked up.
    pub(crate) fn at(site: SiteView<'a>, inventory: &'a Inventory, cluster: &'a Cluster) -> Self {
        let capacity = cluster.observation.as_ref().map_or([0; 4], |seen| {
            let (has, others) = (plain(&seen.allocatable), plain(&seen.foreign));
            core::array::from_fn(|i| has[i].saturating_sub(others[i]))
        });

        let mut view = Self {
            cluster,
            site: site.entry,
            organisation: site.organisation,
            facts: site.facts,
            lost: site.lost,
            gone: false,
            lease: inventory.leases.get(&cluster.name),
            capacity,
            reserved: inventory.reserved.get(&cluster.name).cloned().unwrap_or_default(),
            left: [0; 4],
        };
        view.refresh();
        view
    }

    /// Updates `left` after a change of `reserved`.
    pub(crate) fn refresh(&mut self) {
        self.left = core::array::from_fn(|i| self.less(i, 0));
    }

    pub(crate) const fn site_name(&self) -> &'a SiteName {
        &self.cluster.site
    }

    pub(crate) fn coordinates(&self) -> Option<Coordinates> {
        self.facts.map(|facts| facts.coordinates)
    }

    /// Returns true if its site, or the organisation that runs the site, was excluded.
    pub(crate) fn is_excluded(&self) -> bool {
        let site = self.site.map(|site| site.standing);
        site == Some(Standing::Excluded) || self.organisation == Some(Standing::Excluded)
    }

    /// Returns the open generation of its lease.
    pub(crate) fn open_generation(&self) -> Option<u64> {
        self.lease.filter(|lease| lease.open && !self.gone).map(|lease| lease.generation)
    }

    pub(crate) const fn is_lost(&self) -> bool {
        self.lost || self.gone
    }

    /// Returns how much of the i-th amount is free, if `own` is taken off the reservations.
    pub(crate) fn free(&self, i: usize, own: u64) -> u64 {
        if own == 0 { self.left[i] } else { self.less(i, own) }
    }

    fn less(&self, i: usize, own: u64) -> u64 {
        let reserved = self.reserved.plain[i].saturating_sub(u128::from(own));
        let free = u128::from(self.capacity[i]).saturating_sub(reserved);
        // At most the capacity, which has 64 bits.
        u64::try_from(free).unwrap_or(u64::MAX)
    }

    /// Returns how much of an extended resource is free, if `own` is taken off the reservations.
    pub(crate) fn free_extended(&self, name: &str, own: u64) -> u64 {
        let Some(seen) = &self.cluster.observation else { return 0 };
        let has = seen.allocatable.extended_of(name).saturating_sub(seen.foreign.extended_of(name));
        let reserved =
            self.reserved.extended.get(name).copied().unwrap_or(0).saturating_sub(u128::from(own));
        u64::try_from(u128::from(has).saturating_sub(reserved)).unwrap_or(u64::MAX)
    }
}
