//! An index of the state for planning. The holder of the state updates it with each change.

use std::collections::BTreeSet;
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use verbund_model::resource::{
    Cluster, Consent, CopyRole, DataCopy, Evidence, EvidenceKind, EvidenceSubject, Exception,
    Hosting, Lag, Lease, LicenceVeto, Millis, Organisation, PlacedCopy, Placement, Presence,
    Replication, SealedSecret, Site, SiteFacts, Standing, StoredData, Versioned, Workload,
};
use verbund_model::{
    ClusterName, EvidenceName, ExceptionName, OrgName, PublicKey, SecretName, SiteName,
    WorkloadName,
};

use crate::demand::{Demand, Group, Shape, group};
use crate::offer::Offer;
use crate::sum::Sum;

/// An index of the state for planning. Cloning is O(1). Each change is O(log n), and O(copies) for
/// placements. The result depends only on the current content, not on the order of changes.
///
/// Add everything that the state contains, also suspended or expired items: filters check
/// standings, presences and dates themselves.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Inventory {
    pub(crate) organisations: OrdMap<OrgName, Standing>,
    /// The organisation above each sub-organisation.
    pub(crate) parents: OrdMap<OrgName, OrgName>,
    pub(crate) hostings: OrdMap<SiteName, Arc<Hosting>>,
    pub(crate) sites: OrdMap<SiteName, SiteEntry>,
    pub(crate) organisation_sites: OrdMap<OrgName, OrdSet<SiteName>>,
    pub(crate) facts: OrdMap<SiteName, SiteFacts>,
    pub(crate) absent: OrdSet<SiteName>,
    pub(crate) clusters: OrdMap<ClusterName, Arc<Cluster>>,
    /// The clusters of each group, by what they offer.
    pub(crate) groups: OrdMap<Group, OrdMap<Offer, OrdMap<ClusterName, Arc<Cluster>>>>,
    pub(crate) site_clusters: OrdMap<SiteName, OrdSet<ClusterName>>,
    pub(crate) leases: OrdMap<ClusterName, Lease>,
    evidence: OrdMap<EvidenceName, Evidence>,
    attested: OrdMap<(EvidenceSubject, EvidenceKind), OrdSet<(Millis, EvidenceName)>>,
    /// Rejected evidence, and the time from which it no longer counts.
    rejected: OrdMap<EvidenceName, Millis>,
    /// The evidence that the federation demands for every new copy.
    minimum: BTreeSet<EvidenceKind>,
    pub(crate) consents: OrdMap<WorkloadName, Consent>,
    exceptions: OrdMap<ExceptionName, Exception>,
    excepted: OrdMap<WorkloadName, OrdSet<ExceptionName>>,
    pub(crate) vetoes: OrdMap<WorkloadName, OrdMap<SiteName, LicenceVeto>>,
    pub(crate) secrets: OrdMap<WorkloadName, Secrets>,
    pub(crate) demands: OrdMap<WorkloadName, Arc<Demand>>,
    /// The shapes of the demands, each with the number of workloads that share it.
    shapes: OrdMap<Arc<Shape>, usize>,
    pub(crate) placements: OrdMap<WorkloadName, Arc<Placement>>,
    replications: OrdMap<WorkloadName, Arc<Replication>>,
    lags: OrdMap<WorkloadName, Lag>,
    pub(crate) closed_databases: OrdSet<WorkloadName>,
    data_copies: OrdMap<WorkloadName, Arc<DataCopy>>,
    /// The clusters that report data of each workload.
    stored: OrdMap<WorkloadName, OrdSet<ClusterName>>,
    /// The clusters where each workload runs, or ran last.
    last_places: OrdMap<WorkloadName, Arc<BTreeSet<ClusterName>>>,
    /// The last places with claims that stay behind in a move. No set is empty.
    local_claims: OrdMap<WorkloadName, Arc<BTreeSet<ClusterName>>>,
    pub(crate) reserved: OrdMap<ClusterName, Sum>,
    pub(crate) residents: OrdMap<ClusterName, OrdSet<WorkloadName>>,
    unsettled: OrdSet<WorkloadName>,
    /// False in log formats that treat data from every site alike.
    pub(crate) suspects_data: bool,
}

/// The secrets of a workload.
pub(crate) type Secrets = OrdMap<SecretName, Arc<Versioned<SealedSecret>>>;

/// Returns the key of a site for which a secret is sealed. It may be a former one.
pub(crate) fn sealed_for<'a>(
    secrets: Option<&'a Secrets>,
    name: &SecretName,
    site: &SiteName,
) -> Option<&'a PublicKey> {
    Some(&secrets?.get(name)?.value.sealed.recipients.get(site)?.key)
}

/// The planner's data about a site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SiteEntry {
    pub(crate) organisation: OrgName,
    pub(crate) standing: Standing,
    /// Secrets for this site are sealed for this key.
    pub(crate) sealing_key: PublicKey,
}

/// Adds `item` to the set at `key`.
fn enter<K: Ord + Clone, V: Ord + Clone>(map: &mut OrdMap<K, OrdSet<V>>, key: K, item: V) {
    map.entry(key).or_default().insert(item);
}

/// Removes `item` from the set at `key`, and the set when it is empty.
fn leave<K: Ord + Clone, V: Ord + Clone>(map: &mut OrdMap<K, OrdSet<V>>, key: &K, item: &V) {
    if let Some(set) = map.get_mut(key) {
        set.remove(item);
        if set.is_empty() {
            map.remove(key);
        }
    }
}

/// Removes `item` from the map at `key`, and the map when it is empty.
fn forget<K: Ord + Clone, I: Ord + Clone, V: Clone>(
    map: &mut OrdMap<K, OrdMap<I, V>>,
    key: &K,
    item: &I,
) {
    if let Some(items) = map.get_mut(key) {
        items.remove(item);
        if items.is_empty() {
            map.remove(key);
        }
    }
}

impl Inventory {
    pub fn put_organisation(&mut self, organisation: &Organisation) {
        self.organisations.insert(organisation.name.clone(), organisation.standing);
        if let Some(parent) = &organisation.parent {
            self.parents.insert(organisation.name.clone(), parent.clone());
        }
    }

    pub fn remove_organisation(&mut self, name: &OrgName) {
        self.organisations.remove(name);
        self.parents.remove(name);
    }

    pub fn put_site(&mut self, site: &Site) {
        self.remove_site(&site.name);
        let entry = SiteEntry {
            organisation: site.organisation.clone(),
            standing: site.standing,
            sealing_key: site.sealing_key.clone(),
        };
        self.sites.insert(site.name.clone(), entry);
        enter(&mut self.organisation_sites, site.organisation.clone(), site.name.clone());
    }

    /// Removes only the site. Its facts, its presence and its clusters are removed separately.
    pub fn remove_site(&mut self, name: &SiteName) {
        if let Some(old) = self.sites.remove(name) {
            leave(&mut self.organisation_sites, &old.organisation, name);
        }
    }

    pub fn put_facts(&mut self, site: &SiteName, facts: &SiteFacts) {
        self.facts.insert(site.clone(), facts.clone());
    }

    pub fn remove_facts(&mut self, site: &SiteName) {
        self.facts.remove(site);
    }

    pub fn put_presence(&mut self, presence: &Presence) {
        if presence.lost {
            self.absent.insert(presence.site.clone());
        } else {
            self.absent.remove(&presence.site);
        }
    }

    /// Removes the presence of a site, which then counts as present.
    pub fn remove_presence(&mut self, site: &SiteName) {
        self.absent.remove(site);
    }

    pub fn put_cluster(&mut self, cluster: &Cluster) {
        self.remove_cluster(&cluster.name);
        let cluster = Arc::new(cluster.clone());
        let offers = self.groups.entry(group(&cluster.spec)).or_default();
        let alike = offers.entry(Offer::of(Arc::clone(&cluster))).or_default();
        alike.insert(cluster.name.clone(), Arc::clone(&cluster));
        enter(&mut self.site_clusters, cluster.site.clone(), cluster.name.clone());
        self.clusters.insert(cluster.name.clone(), cluster);
    }

    /// Removes only the cluster. Its lease and the copies on it are removed separately.
    pub fn remove_cluster(&mut self, name: &ClusterName) {
        if let Some(old) = self.clusters.remove(name) {
            leave(&mut self.site_clusters, &old.site, name);
            let group = group(&old.spec);
            if let Some(offers) = self.groups.get_mut(&group) {
                forget(offers, &Offer::of(old), name);
                if offers.is_empty() {
                    self.groups.remove(&group);
                }
            }
        }
    }

    /// Stores the last generation of a cluster's lease. Keep it when the cluster is removed: a
    /// closed lease proves that old copies have stopped.
    pub fn put_lease(&mut self, lease: &Lease) {
        self.leases.insert(lease.cluster.clone(), lease.clone());
    }

    pub fn remove_lease(&mut self, cluster: &ClusterName) {
        self.leases.remove(cluster);
    }

    pub fn put_evidence(&mut self, evidence: &Evidence) {
        self.remove_evidence(&evidence.name);
        let key = (evidence.subject.clone(), evidence.kind);
        enter(&mut self.attested, key, (evidence.valid_until, evidence.name.clone()));
        self.evidence.insert(evidence.name.clone(), evidence.clone());
    }

    pub fn remove_evidence(&mut self, name: &EvidenceName) {
        if let Some(old) = self.evidence.remove(name) {
            leave(&mut self.attested, &(old.subject, old.kind), &(old.valid_until, old.name));
        }
    }

    /// Stores when evidence was rejected. It no longer counts from then on, nor does evidence that
    /// replaces it under this name.
    pub fn put_rejection(&mut self, evidence: &EvidenceName, at: Millis) {
        self.rejected.insert(evidence.clone(), at);
    }

    pub fn remove_rejection(&mut self, evidence: &EvidenceName) {
        self.rejected.remove(evidence);
    }

    pub fn set_minimum(&mut self, minimum: BTreeSet<EvidenceKind>) {
        self.minimum = minimum;
    }

    /// Sets whether data from an excluded or suspended site is suspect.
    pub const fn set_suspects_data(&mut self, suspects_data: bool) {
        self.suspects_data = suspects_data;
    }

    /// Returns true if the workload or the federation demands this evidence.
    pub(crate) fn demands(&self, demand: &Demand, kind: EvidenceKind) -> bool {
        self.minimum.contains(&kind) || demand.shape.evidence.contains(&kind)
    }

    /// Returns true if the data that counts for a workload is at this cluster.
    pub(crate) fn has_data_at(&self, workload: &WorkloadName, cluster: &ClusterName) -> bool {
        self.replication(workload).is_some_and(|database| database.primary == *cluster)
            || self.data_copy(workload).is_some_and(|files| files.source == *cluster)
    }

    pub fn put_consent(&mut self, consent: &Consent) {
        self.consents.insert(consent.workload.clone(), consent.clone());
    }

    pub fn remove_consent(&mut self, workload: &WorkloadName) {
        self.consents.remove(workload);
    }

    /// Stores an exception of a workload, approved or not. Approvals and dates are checked when it is used.
    pub fn put_exception(&mut self, exception: &Exception) {
        self.remove_exception(&exception.name);
        let Some(workload) = exception.subject.workload() else { return };
        enter(&mut self.excepted, workload.clone(), exception.name.clone());
        self.exceptions.insert(exception.name.clone(), exception.clone());
    }

    pub fn remove_exception(&mut self, name: &ExceptionName) {
        if let Some(old) = self.exceptions.remove(name)
            && let Some(workload) = old.subject.workload()
        {
            leave(&mut self.excepted, workload, name);
        }
    }

    pub fn put_veto(&mut self, veto: &LicenceVeto) {
        self.vetoes
            .entry(veto.workload.clone())
            .or_default()
            .insert(veto.site.clone(), veto.clone());
    }

    pub fn remove_veto(&mut self, site: &SiteName, workload: &WorkloadName) {
        forget(&mut self.vetoes, workload, site);
    }

    /// Stores which sites can open a secret. Shares it, because a copy of 20 recipients has 4 KiB.
    pub fn put_secret(&mut self, secret: Arc<Versioned<SealedSecret>>) {
        let all = self.secrets.entry(secret.value.workload.clone()).or_default();
        all.insert(secret.value.name.clone(), secret);
    }

    pub fn remove_secret(&mut self, workload: &WorkloadName, name: &SecretName) {
        forget(&mut self.secrets, workload, name);
    }

    /// Stores a workload, and updates the reservations of its copies.
    pub fn put_workload(&mut self, workload: &Workload) {
        let placement = self.placements.get(&workload.name).cloned();
        self.reserve(placement.as_deref(), false);
        let mut demand = Demand::of(workload);
        demand.shape = self.share(demand.shape);
        let old = self.demands.insert(workload.name.clone(), Arc::new(demand));
        self.unshare(old);
        self.reserve(placement.as_deref(), true);
        self.settle(&workload.name);
    }

    /// Removes only the workload. Its placement is removed separately.
    pub fn remove_workload(&mut self, name: &WorkloadName) {
        let placement = self.placements.get(name).cloned();
        self.reserve(placement.as_deref(), false);
        let old = self.demands.remove(name);
        self.unshare(old);
        self.settle(name);
    }

    /// Stores a placement. The workload's amounts are reserved at the clusters of all copies:
    /// active, standby and stopping ones.
    pub fn put_placement(&mut self, placement: &Placement) {
        self.put_shared_placement(Arc::new(placement.clone()));
    }

    pub(crate) fn put_shared_placement(&mut self, placement: Arc<Placement>) {
        let name = placement.workload.clone();
        let old = self.placements.insert(name.clone(), Arc::clone(&placement));
        let stayed = |copies: &[PlacedCopy], cluster: &ClusterName| {
            copies.iter().any(|copy| copy.cluster == *cluster)
        };
        let before = old.as_ref().map_or(&[][..], |old| &old.copies);
        for copy in before.iter().filter(|copy| !stayed(&placement.copies, &copy.cluster)) {
            self.occupy(&name, copy, false);
        }
        for copy in placement.copies.iter().filter(|copy| !stayed(before, &copy.cluster)) {
            self.occupy(&name, copy, true);
        }
        self.settle(&name);
    }

    pub fn remove_placement(&mut self, workload: &WorkloadName) {
        if let Some(old) = self.placements.remove(workload) {
            for copy in &old.copies {
                self.occupy(workload, copy, false);
            }
        }
        self.settle(workload);
    }

    pub fn put_replication(&mut self, replication: &Replication) {
        self.replications.insert(replication.workload.clone(), Arc::new(replication.clone()));
    }

    pub fn remove_replication(&mut self, workload: &WorkloadName) {
        self.replications.remove(workload);
    }

    /// Sets or forgets how far the standby of a workload's database is behind.
    pub fn put_lag(&mut self, workload: &WorkloadName, lag: Option<Lag>) {
        match lag {
            Some(lag) => self.lags.insert(workload.clone(), lag),
            None => self.lags.remove(workload),
        };
    }

    pub fn put_data_copy(&mut self, copy: &DataCopy) {
        self.data_copies.insert(copy.workload.clone(), Arc::new(copy.clone()));
    }

    pub fn remove_data_copy(&mut self, workload: &WorkloadName) {
        self.data_copies.remove(workload);
    }

    pub(crate) fn data_copy(&self, workload: &WorkloadName) -> Option<&DataCopy> {
        self.data_copies.get(workload).map(Arc::as_ref)
    }

    pub fn put_stored(&mut self, stored: &StoredData) {
        enter(&mut self.stored, stored.workload.clone(), stored.cluster.clone());
    }

    pub fn remove_stored(&mut self, stored: &StoredData) {
        leave(&mut self.stored, &stored.workload, &stored.cluster);
    }

    /// Stores where a workload runs or ran last, and which of these clusters have claims that stay
    /// behind in a move.
    pub fn put_last_places(
        &mut self,
        workload: &WorkloadName,
        clusters: &BTreeSet<ClusterName>,
        with_local_claims: &BTreeSet<ClusterName>,
    ) {
        self.last_places.insert(workload.clone(), Arc::new(clusters.clone()));
        if with_local_claims.is_empty() {
            self.local_claims.remove(workload);
        } else {
            self.local_claims.insert(workload.clone(), Arc::new(with_local_claims.clone()));
        }
    }

    /// Returns the clusters where a workload ran last, and still has data.
    pub(crate) fn last_places_with_data(
        &self,
        workload: &WorkloadName,
    ) -> impl Iterator<Item = &ClusterName> + use<'_> {
        let stored = self.stored.get(workload);
        let places = self.last_places.get(workload).into_iter().flat_map(|all| all.iter());
        places.filter(move |cluster| stored.is_some_and(|stored| stored.contains(*cluster)))
    }

    /// Returns the clusters whose claims a workload would leave behind, or `None` if there are
    /// none. Such a workload does not move by itself.
    #[must_use]
    pub fn local_claims(&self, workload: &WorkloadName) -> Option<&BTreeSet<ClusterName>> {
        self.local_claims.get(workload).map(Arc::as_ref)
    }

    /// Returns true if the site of a cluster can open every Secret and ConfigMap in a workload's `data`.
    #[must_use]
    pub fn has_copied_secrets(&self, workload: &WorkloadName, cluster: &ClusterName) -> bool {
        let opens = |secret: &SecretName| {
            let site = &self.clusters.get(cluster)?.site;
            let key = sealed_for(self.secrets.get(workload), secret, site)?;
            Some(*key == self.sites.get(site)?.sealing_key)
        };
        let mut needed = self.demands.get(workload).into_iter().flat_map(|one| &one.copied_secrets);
        needed.all(|secret| opens(secret) == Some(true))
    }

    pub(crate) fn lag(&self, workload: &WorkloadName) -> Option<Lag> {
        self.lags.get(workload).copied()
    }

    /// Returns the replication of a workload's database, once the database has accepted writes.
    pub(crate) fn replication(&self, workload: &WorkloadName) -> Option<&Replication> {
        self.replications.get(workload).map(Arc::as_ref)
    }

    #[must_use]
    pub fn placement(&self, workload: &WorkloadName) -> Option<&Placement> {
        self.placements.get(workload).map(Arc::as_ref)
    }

    /// Returns the last generation of a cluster's lease.
    #[must_use]
    pub fn lease(&self, cluster: &ClusterName) -> Option<&Lease> {
        self.leases.get(cluster)
    }

    /// Returns the workloads that lack active copies or a standby. New places matter only to them.
    pub fn unsettled(&self) -> impl Iterator<Item = &WorkloadName> {
        self.unsettled.iter()
    }

    /// Returns true if a workload lacks nothing.
    #[must_use]
    pub fn is_settled(&self, workload: &WorkloadName) -> bool {
        !self.unsettled.contains(workload)
    }

    /// Returns the workloads with a copy on a cluster.
    pub fn residents(&self, cluster: &ClusterName) -> impl Iterator<Item = &WorkloadName> {
        self.residents.get(cluster).into_iter().flatten()
    }

    /// Returns until when a kind of evidence is valid for a cluster, of its own or of its site.
    /// `None` if there never was any.
    pub(crate) fn attested_until(&self, cluster: &Cluster, kind: EvidenceKind) -> Option<Millis> {
        let end = |(until, name): &(Millis, EvidenceName)| {
            self.rejected.get(name).map_or(*until, |at| *until.min(at))
        };
        let until =
            |subject| self.attested.get(&(subject, kind)).and_then(|all| all.iter().map(end).max());
        until(EvidenceSubject::Site(cluster.site.clone()))
            .max(until(EvidenceSubject::Cluster(cluster.name.clone())))
    }

    /// Returns the exceptions for a workload.
    pub(crate) fn exceptions_of(
        &self,
        workload: &WorkloadName,
    ) -> impl Iterator<Item = &Exception> {
        let names = self.excepted.get(workload).into_iter().flatten();
        names.filter_map(|name| self.exceptions.get(name))
    }

    /// Returns true if a site, or the organisation that runs it, was excluded.
    pub(crate) fn is_excluded(&self, site: &SiteName) -> bool {
        self.sites.get(site).is_some_and(|entry| {
            let organisation = self.organisations.get(&entry.organisation);
            entry.standing == Standing::Excluded || organisation == Some(&Standing::Excluded)
        })
    }

    pub(crate) fn site_of(&self, cluster: &ClusterName) -> Option<&SiteName> {
        self.clusters.get(cluster).map(|cluster| &cluster.site)
    }

    /// Returns the shared shape that equals this one, and counts another user of it.
    fn share(&mut self, shape: Arc<Shape>) -> Arc<Shape> {
        let known =
            self.shapes.get_key_value(&shape).map(|(known, count)| (Arc::clone(known), *count));
        let (shape, count) = known.unwrap_or((shape, 0));
        self.shapes.insert(Arc::clone(&shape), count + 1);
        shape
    }

    /// Removes a user of the shape of a removed demand.
    fn unshare(&mut self, demand: Option<Arc<Demand>>) {
        let Some(demand) = demand else { return };
        match self.shapes.get_mut(&demand.shape) {
            Some(count) if *count > 1 => *count -= 1,
            _ => _ = self.shapes.remove(&demand.shape),
        }
    }

    fn reserve(&mut self, placement: Option<&Placement>, present: bool) {
        for copy in placement.map_or(&[][..], |placement| &placement.copies) {
            if let Some(placement) = placement {
                self.amount(&placement.workload, &copy.cluster, present);
            }
        }
    }

    fn occupy(&mut self, workload: &WorkloadName, copy: &PlacedCopy, present: bool) {
        if present {
            enter(&mut self.residents, copy.cluster.clone(), workload.clone());
        } else {
            leave(&mut self.residents, &copy.cluster, workload);
        }
        self.amount(workload, &copy.cluster, present);
    }

    fn amount(&mut self, workload: &WorkloadName, cluster: &ClusterName, present: bool) {
        let Some(demand) = self.demands.get(workload) else { return };
        let sum = self.reserved.entry(cluster.clone()).or_default();
        if present {
            sum.add(&demand.amounts);
        } else {
            sum.take(&demand.amounts);
        }
        if sum.is_zero() {
            self.reserved.remove(cluster);
        }
    }

    fn settle(&mut self, workload: &WorkloadName) {
        let settled = match (self.demands.get(workload), self.placements.get(workload)) {
            (Some(demand), Some(placement)) => is_settled(demand, placement),
            (Some(_), None) => false,
            (None, _) => true,
        };
        if settled {
            self.unsettled.remove(workload);
        } else if !self.unsettled.contains(workload) {
            self.unsettled.insert(workload.clone());
        }
    }
}

/// Returns true if a placement has everything that a workload wants.
fn is_settled(demand: &Demand, placement: &Placement) -> bool {
    let count = |role| placement.copies.iter().filter(|copy| copy.role == role).count();
    let standby = demand.standby.is_none() || count(CopyRole::Standby) > 0;
    placement.waiting.is_none() && count(CopyRole::Active) >= demand.copies() && standby
}
