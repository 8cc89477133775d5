//! The working state of a batch: clusters, with everything that the batch has reserved so far.

mod group_clusters;
mod load;
mod memo;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::rc::Rc;

use verbund_model::resource::{CopyRole, EvidenceKind, Millis, PlacedCopy};
use verbund_model::{ClusterName, SiteName};

use crate::demand::{Demand, Group, group};
use crate::exception;
use crate::filter::{self, Ask, Other, Seek, Subject};
use crate::hosting::Shares;
use crate::inventory::Inventory;
use crate::reason::Reason;
use crate::report::{Lack, Score};
use crate::view::ClusterView;
pub(crate) use group_clusters::Away;
use group_clusters::GroupClusters;

/// The clusters of all groups to which a batch's workloads belong.
pub(crate) struct Workspace<'a> {
    pub(crate) inventory: &'a Inventory,
    pub(crate) now: Millis,
    groups: BTreeMap<Group, GroupClusters<'a>>,
    /// The site whose loss is tried. It counts as lost, and the leases of its clusters as ended.
    gone: Option<&'a SiteName>,
    /// `None` if no site has a hosting.
    shares: Option<Rc<Shares<'a>>>,
}

impl<'a> Workspace<'a> {
    /// Creates a workspace for the groups of `demands`.
    pub(crate) fn new<'d>(
        inventory: &'a Inventory,
        now: Millis,
        demands: impl Iterator<Item = &'d Demand>,
    ) -> Self {
        let mut groups = BTreeMap::new();
        for demand in demands {
            groups
                .entry(demand.shape.group())
                .or_insert_with_key(|group| GroupClusters::of(inventory, group));
        }
        Self::with(inventory, now, groups)
    }

    /// Creates a workspace with every cluster.
    pub(crate) fn of_all(inventory: &'a Inventory, now: Millis) -> Self {
        let groups = inventory
            .groups
            .keys()
            .map(|group| (*group, GroupClusters::of(inventory, group)))
            .collect();
        Self::with(inventory, now, groups)
    }

    fn with(
        inventory: &'a Inventory,
        now: Millis,
        groups: BTreeMap<Group, GroupClusters<'a>>,
    ) -> Self {
        let shares = (!inventory.hostings.is_empty()).then(|| Rc::new(Shares::of(inventory)));
        Self { inventory, now, groups, gone: None, shares }
    }

    /// Treats a site as lost, and the leases of its clusters as ended, until [`Workspace::undo`].
    pub(crate) fn lose(&mut self, site: &'a SiteName) {
        self.gone = Some(site);
        self.groups.values_mut().for_each(|clusters| clusters.lose(site));
    }

    /// Undoes the loss of a site, and everything that was reserved since. Results of filters and
    /// distances stay cached.
    pub(crate) fn undo(&mut self) {
        if let Some(site) = self.gone.take() {
            self.groups.values_mut().for_each(|clusters| clusters.undo(site));
            self.shares.iter().for_each(|shares| shares.undo());
        }
    }

    /// Updates the reservations of a workload whose copies have changed, for the plans that follow.
    pub(crate) fn settle(&mut self, demand: &Demand, old: &[PlacedCopy], new: &[PlacedCopy]) {
        self.shares.iter().for_each(|shares| shares.settle(demand, old, new));

        let held = |copies: &[PlacedCopy], cluster: &ClusterName| {
            copies.iter().any(|c| c.cluster == *cluster)
        };
        for copy in old.iter().filter(|copy| !held(new, &copy.cluster)) {
            self.reserve(demand, &copy.cluster, false);
        }
        for copy in new.iter().filter(|copy| !held(old, &copy.cluster)) {
            self.reserve(demand, &copy.cluster, true);
        }
    }

    fn reserve(&mut self, demand: &Demand, cluster: &ClusterName, present: bool) {
        if let Some((group, index)) = self.find(demand, cluster)
            && let Some(clusters) = self.groups.get_mut(&group)
        {
            clusters.reserve(demand, index, present);
        }
    }

    /// Finds a cluster. It is nearly always in the workload's own group.
    fn find(&self, demand: &Demand, cluster: &ClusterName) -> Option<(Group, usize)> {
        let find = |group| Some((group, self.groups.get(&group)?.index(cluster)?));
        find(demand.shape.group())
            .or_else(|| find(group(&self.inventory.clusters.get(cluster)?.spec)))
    }

    /// Returns a cluster, with everything that this batch has reserved there.
    pub(crate) fn view(
        &self,
        demand: &Demand,
        cluster: &ClusterName,
    ) -> Option<Cow<'_, ClusterView<'a>>> {
        self.view_at(self.find(demand, cluster), cluster)
    }

    /// Returns a cluster, given the result of [`Workspace::find`].
    fn view_at(
        &self,
        found: Option<(Group, usize)>,
        cluster: &ClusterName,
    ) -> Option<Cow<'_, ClusterView<'a>>> {
        if let Some((group, index)) = found {
            return self.groups.get(&group).map(|clusters| Cow::Borrowed(clusters.view(index)));
        }
        // The batch reserves nothing in other groups. It can only free something there.
        let cluster = self.inventory.clusters.get(cluster)?;
        Some(Cow::Owned(ClusterView::of(self.inventory, cluster)))
    }

    /// Looks up the data that each search for a place for this workload needs.
    pub(crate) fn subject(&self, demand: &'a Demand) -> Subject<'a> {
        let (inventory, name) = (self.inventory, &demand.name);
        let clusters = self.groups.get(&demand.shape.group());
        Subject {
            demand,
            amounts: crate::sum::plain(&demand.amounts),
            fits: clusters
                .map(|clusters| clusters.fits(inventory, self.now, &demand.shape))
                .unwrap_or_default(),
            excepted: demand.standby.is_some()
                && exception::allows_nearer(inventory, name, self.now),
            measured: (EvidenceKind::MEASURED.iter().any(|kind| inventory.demands(demand, *kind)))
                .then_some((inventory, self.now)),
            source: inventory.data_copy(name).map(|copy| &copy.source),
            consent: inventory.consents.get(name),
            vetoes: inventory.vetoes.get(name),
            shares: self.shares.clone(),
            secrets: inventory.secrets.get(name),
        }
    }

    /// Returns a copy of a workload, as the searches for its other copies see it.
    pub(crate) fn other(&self, demand: &Demand, cluster: &ClusterName) -> Option<Other<'a>> {
        let view = self.view(demand, cluster)?;
        Some(Other {
            cluster: &view.cluster.name,
            site: view.site_name(),
            organisation: view.site.map(|site| &site.organisation),
            coordinates: view.coordinates(),
        })
    }

    /// Returns the best place by score, then by name. `None` if no place fits.
    pub(crate) fn best(&self, seek: &Seek<'_>) -> Option<(&'a ClusterName, Score)> {
        self.groups.get(&seek.subject.demand.shape.group())?.best(seek, self.inventory)
    }

    /// Returns every reason why a cluster does not fit. `None` if there is no such cluster.
    pub(crate) fn reasons(&self, seek: &Seek<'_>, cluster: &ClusterName) -> Option<Vec<Reason>> {
        let demand = seek.subject.demand;
        let found = self.find(demand, cluster);
        let view = self.view_at(found, cluster)?;
        let fits = |index| seek.subject.fits.binary_search(&index).is_ok();
        let mut reasons =
            if found.is_some_and(|(group, index)| group == demand.shape.group() && fits(index)) {
                filter::absence(&view)
            } else {
                filter::reasons(
                    &Ask { shape: &demand.shape, inventory: self.inventory, now: self.now },
                    &view,
                )
            };
        reasons.extend(filter::objections(seek, &view));
        Some(reasons)
    }

    /// Returns the score of a cluster in the workload's own group.
    pub(crate) fn score(&self, seek: &Seek<'_>, cluster: &ClusterName) -> Option<Score> {
        self.groups.get(&seek.subject.demand.shape.group())?.score(seek, self.inventory, cluster)
    }

    /// Returns the last generation of a cluster's lease, and true if it is open.
    pub(crate) fn lease(&self, demand: &Demand, cluster: &ClusterName) -> Option<(u64, bool)> {
        let (lease, gone) = match self.view(demand, cluster) {
            Some(view) => (view.lease, view.gone),
            // The lease of a removed cluster is still known.
            None => (self.inventory.leases.get(cluster), false),
        };
        lease.map(|lease| (lease.generation, lease.open && !gone))
    }

    /// Returns true if a majority of voters found the cluster's site lost.
    pub(crate) fn is_lost(&self, demand: &Demand, cluster: &ClusterName) -> bool {
        self.view(demand, cluster).is_some_and(|view| view.is_lost())
    }

    /// Returns what a workload lacks. Exclusive copies whose lease has ended do not count, nor do
    /// parallel ones at a lost site.
    pub(crate) fn lacks(&self, demand: &Demand, copies: &[PlacedCopy]) -> Vec<Lack> {
        let serves = |copy: &&PlacedCopy| {
            let leased = || self.lease(demand, &copy.cluster) == Some((copy.generation, true));
            let present = || self.view(demand, &copy.cluster).is_some_and(|view| !view.is_lost());
            copy.role == CopyRole::Active
                && if demand.is_exclusive() { leased() } else { present() }
        };
        let active = copies.iter().filter(serves).count() < demand.copies();
        let standby =
            demand.standby.is_some() && !copies.iter().any(|copy| copy.role == CopyRole::Standby);
        active.then_some(Lack::Active).into_iter().chain(standby.then_some(Lack::Standby)).collect()
    }
}
