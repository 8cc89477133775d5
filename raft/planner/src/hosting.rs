//! The rules that a site sets with its [`Hosting`] (architecture/placement.md).

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_model::resource::{Allowance, Amounts, Cluster, Hosting, PlacedCopy, Share};
use verbund_model::{ClusterName, OrgName, SiteName, WorkloadName};

use crate::demand::Demand;
use crate::inventory::Inventory;
use crate::reason::{Compute, Reason};
use crate::sum::plain;

/// An entry of a hosting: its site, and its position in `allow`.
type Entry = (SiteName, usize);

impl Inventory {
    pub fn put_hosting(&mut self, hosting: &Hosting) {
        self.hostings.insert(hosting.name.clone(), Arc::new(hosting.clone()));
    }

    pub fn remove_hosting(&mut self, site: &SiteName) {
        self.hostings.remove(site);
    }

    /// Returns the reason if a cluster's site has stopped a workload, or else does not host it.
    #[must_use]
    pub fn unwelcome(&self, workload: &WorkloadName, cluster: &ClusterName) -> Option<Reason> {
        let (demand, cluster) = (self.demands.get(workload)?, self.clusters.get(cluster)?);
        self.stopped(demand, cluster).or_else(|| self.not_hosted(demand, cluster))
    }

    pub(crate) fn stopped(&self, demand: &Demand, cluster: &Cluster) -> Option<Reason> {
        let is_stopped = self.hostings.get(&cluster.site)?.stop.contains(&demand.name);
        is_stopped.then(|| Reason::Stopped { site: cluster.site.clone() })
    }

    pub(crate) fn not_hosted(&self, demand: &Demand, cluster: &Cluster) -> Option<Reason> {
        let (site, organisation) = (&cluster.site, &demand.organisation);
        (self.hostings.contains_key(site) && self.allowance(organisation, cluster).is_none())
            .then(|| Reason::NotHosted { site: site.clone(), organisation: organisation.clone() })
    }

    /// Returns the entry that admits an organisation to a cluster, with its position: its own, else
    /// that of the nearest organisation above it, else that for all.
    fn allowance(&self, organisation: &OrgName, cluster: &Cluster) -> Option<(usize, &Allowance)> {
        let entries = self.hostings.get(&cluster.site)?.allow.iter().enumerate();
        let entries = entries
            .filter(|(_, one)| one.clusters.is_empty() || one.clusters.contains(&cluster.name));

        let line = std::iter::successors(Some(organisation), |one| self.parents.get(*one));
        let mut guests = line.map(Some).chain([None]);
        guests
            .find_map(|guest| entries.clone().find(|(_, one)| one.organisation.0.as_ref() == guest))
    }

    /// Returns the entry that admits a workload to a cluster, if it limits any amount.
    fn share_at(&self, demand: &Demand, cluster: &ClusterName) -> Option<(Entry, Share)> {
        let cluster = self.clusters.get(cluster)?;
        let (position, allowance) = self.allowance(&demand.organisation, cluster)?;
        (allowance.amounts != Share::default())
            .then(|| ((cluster.site.clone(), position), allowance.amounts))
    }

    /// Returns what the workloads of an entry reserve. Each counts once, so that it can move between
    /// the entry's clusters.
    fn reserved_in(&self, entry: &Entry) -> [i128; 4] {
        let mut members = BTreeMap::new();
        for cluster in self.site_clusters.get(&entry.0).into_iter().flatten() {
            for demand in self.residents(cluster).filter_map(|name| self.demands.get(name)) {
                if self.share_at(demand, cluster).is_some_and(|(own, _)| own == *entry) {
                    members.insert(&demand.name, plain(&demand.amounts));
                }
            }
        }
        members.into_values().fold([0; 4], |sum, amounts| added(sum, amounts, 1))
    }

    /// Returns the positions of a site's entries whose workloads reserve more than their share.
    #[must_use]
    pub fn exceeded_shares(&self, site: &SiteName) -> Vec<usize> {
        let is_exceeded = |(position, allowance): &(usize, &Allowance)| {
            let reserved = || self.reserved_in(&(site.clone(), *position));
            allowance.amounts != Share::default()
                && (allowance.amounts.limits().into_iter().zip(reserved()))
                    .any(|(limit, reserved)| limit.is_some_and(|limit| reserved > limit.into()))
        };
        let entries = self.hostings.get(site).into_iter().flat_map(|hosting| &hosting.allow);
        entries.enumerate().filter(is_exceeded).map(|(position, _)| position).collect()
    }

    /// Returns a cluster with a copy of the workload, and the reason, if these amounts would raise
    /// the workload beyond its share there. The filter cannot prevent that, because the copy stays.
    #[must_use]
    pub fn outgrown_share(
        &self,
        workload: &WorkloadName,
        amounts: &Amounts,
    ) -> Option<(&ClusterName, Reason)> {
        let demand = self.demands.get(workload).filter(|demand| demand.amounts != *amounts)?;
        let (old, new) = (plain(&demand.amounts), plain(amounts));
        // An amount of zero sets no quota, so it is more than any other.
        let grows = |i: usize| old[i] != 0 && (new[i] == 0 || new[i] > old[i]);

        self.placement(workload)?.copies.iter().find_map(|copy| {
            let (entry, share) = self.share_at(demand, &copy.cluster)?;
            let limits = core::array::from_fn(|i| share.limits()[i].filter(|_| grows(i)));
            let others = added(self.reserved_in(&entry), old, -1);
            Some((&copy.cluster, shortage(limits, others, new)?))
        })
    }
}

fn added(sum: [i128; 4], amounts: [u64; 4], sign: i128) -> [i128; 4] {
    core::array::from_fn(|i| sum[i] + sign * i128::from(amounts[i]))
}

/// Returns the first limited amount that does not fit beside the reserved ones, or that is zero.
fn shortage(limits: [Option<u64>; 4], reserved: [i128; 4], amounts: [u64; 4]) -> Option<Reason> {
    Compute::ALL.into_iter().enumerate().find_map(|(i, resource)| {
        let found = u64::try_from(i128::from(limits[i]?) - reserved[i]).unwrap_or(0);
        let wanted = amounts[i];
        (wanted == 0 || wanted > found).then_some(Reason::Share { resource, found, wanted })
    })
}

/// The use of shares within a batch.
pub(crate) struct Shares<'a> {
    pub(crate) inventory: &'a Inventory,
    /// The reservations before the batch, of the entries that it has needed so far.
    before: RefCell<BTreeMap<Entry, [i128; 4]>>,
    /// What the batch has added to them.
    changes: RefCell<BTreeMap<Entry, [i128; 4]>>,
}

impl<'a> Shares<'a> {
    pub(crate) fn of(inventory: &'a Inventory) -> Self {
        Self { inventory, before: RefCell::default(), changes: RefCell::default() }
    }

    /// Returns the reason if the share at a cluster has no room for a workload with these copies.
    pub(crate) fn lack(
        &self,
        demand: &Demand,
        copies: &[PlacedCopy],
        cluster: &ClusterName,
    ) -> Option<Reason> {
        let (entry, share) = self.inventory.share_at(demand, cluster)?;
        if self.entries(demand, copies).contains(&entry) {
            return None;
        }

        let change = self.changes.borrow().get(&entry).copied().unwrap_or_default();
        let mut known = self.before.borrow_mut();
        let before = known.entry(entry).or_insert_with_key(|key| self.inventory.reserved_in(key));
        let reserved = core::array::from_fn(|i| before[i] + change[i]);
        shortage(share.limits(), reserved, plain(&demand.amounts))
    }

    /// Records that the copies of a workload have changed.
    pub(crate) fn settle(&self, demand: &Demand, old: &[PlacedCopy], new: &[PlacedCopy]) {
        let mut changes = self.changes.borrow_mut();
        for (copies, sign) in [(old, -1), (new, 1)] {
            for entry in self.entries(demand, copies) {
                let change = changes.entry(entry).or_default();
                *change = added(*change, plain(&demand.amounts), sign);
            }
        }
    }

    /// Forgets all changes of the batch.
    pub(crate) fn undo(&self) {
        self.changes.take();
    }

    fn entries(&self, demand: &Demand, copies: &[PlacedCopy]) -> BTreeSet<Entry> {
        let shares =
            copies.iter().filter_map(|copy| self.inventory.share_at(demand, &copy.cluster));
        shares.map(|(entry, _)| entry).collect()
    }
}
