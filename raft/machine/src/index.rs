//! Indexes derived from the tables, so that no rule has to walk over the state. They are never part
//! of a snapshot or of the state's hash. A restored state builds them again.

mod orders;

use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use verbund_model::resource::{
    Action, ChangeTicket, Evidence, EvidenceSubject, Exception, ExceptionSubject, Incident,
    KeyOwner, LicenceVeto, Millis, Organisation, Outage, Placement, Policy, Proposal,
    RegisteredKey, RoleBinding, Settings, SignIn, StoredData, UserRole, Verdict, Workload,
};
use verbund_model::{
    ClusterName, EvidenceName, ExceptionName, FindingName, Hash, HostName, KeyId, OrgName,
    SecretName, SiteName, TicketName, UserId, WorkloadName,
};
use verbund_planner::Inventory;

pub(crate) use self::orders::Due;
use self::orders::Orders;
use crate::budgets::Usages;
use crate::command::LastPlaces;
use crate::format::{RULES, SUSPECT_DATA};
use crate::neighbours::Claims;
use crate::object::Object;
use crate::reader::ShareChanges;

#[derive(Clone, Debug, Default)]
pub(crate) struct Index {
    /// True if the log format has rules. Before that, `minimum` is a policy like any other.
    pub(crate) has_rules: bool,
    /// The settings in the policy `federation`, whatever the log format is.
    pub(crate) settings: Arc<Settings>,
    pub(crate) share_changes: ShareChanges,
    pub(crate) usages: Usages,
    /// The organisations that open proposals would hand each workload over to.
    pub(crate) takers: Sets<WorkloadName, (OrgName, Hash)>,
    pub(crate) live_keys: OrdMap<(OrgName, UserId), OrdSet<KeyId>>,
    pub(crate) administrators: OrdMap<OrgName, OrdSet<UserId>>,
    pub(crate) counts: OrdMap<OrgName, Counts>,
    /// Maps the end and id of each session to its key and number.
    pub(crate) session_ends: OrdMap<(Millis, u64), (KeyId, u64)>,
    pub(crate) clusters: Sets<SiteName, ClusterName>,
    /// The workloads with a copy on each cluster.
    pub(crate) copies: Sets<ClusterName, WorkloadName>,
    /// The workloads that are on their way to a place that a person chose.
    pub(crate) moving: OrdSet<WorkloadName>,
    /// The planner's view of the state.
    pub(crate) inventory: Inventory,
    pub(crate) evidence: Sets<EvidenceSubject, EvidenceName>,
    pub(crate) evidence_ends: OrdSet<(Millis, EvidenceName)>,
    pub(crate) changes: Sets<WorkloadName, TicketName>,
    pub(crate) incidents: Sets<WorkloadName, TicketName>,
    pub(crate) open_incidents: Sets<ClusterName, TicketName>,
    pub(crate) all_open_incidents: OrdSet<TicketName>,
    pub(crate) open_outages: OrdSet<(WorkloadName, u64)>,
    pub(crate) open_changes: OrdSet<TicketName>,
    pub(crate) exceptions: Sets<ExceptionSubject, ExceptionName>,
    pub(crate) exception_ends: OrdSet<(Millis, ExceptionName)>,
    pub(crate) vetoes: Sets<WorkloadName, SiteName>,
    pub(crate) veto_counts: OrdMap<SiteName, u64>,
    pub(crate) secrets: Sets<WorkloadName, SecretName>,
    /// The workloads with an unfinished bundle, by organisation and by the time at which it expires.
    pub(crate) uploads: Sets<OrgName, WorkloadName>,
    pub(crate) upload_ends: OrdSet<(Millis, (OrgName, WorkloadName))>,
    pub(crate) stored_at: Sets<ClusterName, WorkloadName>,
    pub(crate) stored_of: Sets<WorkloadName, ClusterName>,
    /// The number of stored objects in each cluster.
    pub(crate) stored_objects: OrdMap<ClusterName, u64>,
    pub(crate) findings: Sets<SiteName, FindingName>,
    /// The workload of each DNS name.
    pub(crate) hosts: OrdMap<HostName, WorkloadName>,
    /// The names of workloads below each name.
    pub(crate) hosts_below: Sets<HostName, HostName>,
    pub(crate) claims: Claims,
    /// Verdicts with workloads that are still to be planned.
    pub(crate) pending: OrdSet<u64>,
    pub(crate) orders: Orders,
    /// The sign-ins of each organisation and of each portal's user, by their end.
    pub(crate) sign_ins: Sets<OrgName, (Millis, KeyId)>,
    pub(crate) sign_ins_of_user: Sets<(OrgName, UserId), (Millis, KeyId)>,
}

/// A set for each key. Empty sets are removed.
#[derive(Clone, Debug)]
pub(crate) struct Sets<K: Ord, V: Ord>(OrdMap<K, OrdSet<V>>);

impl<K: Ord, V: Ord> Default for Sets<K, V> {
    fn default() -> Self {
        Self(OrdMap::new())
    }
}

impl<K: Ord + Clone, V: Ord + Clone> Sets<K, V> {
    /// Adds the member to the key's set if `present`, otherwise removes it.
    fn set(&mut self, key: &K, member: V, present: bool) {
        if present {
            self.0.entry(key.clone()).or_default().insert(member);
        } else if let Some(set) = self.0.get_mut(key) {
            set.remove(&member);
            if set.is_empty() {
                self.0.remove(key);
            }
        }
    }

    /// Returns a copy of the key's set, in O(1).
    pub(crate) fn of(&self, key: &K) -> OrdSet<V> {
        self.0.get(key).cloned().unwrap_or_default()
    }

    pub(crate) fn members(&self, key: &K) -> impl Iterator<Item = &V> + use<'_, K, V> {
        self.0.get(key).into_iter().flatten()
    }

    pub(crate) fn count(&self, key: &K) -> u64 {
        self.0.get(key).map_or(0, |set| set.len() as u64)
    }
}

/// The counts for an organisation's quotas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub(crate) struct Counts {
    pub(crate) users: u64,
    /// Every key ever registered for one of its users: keys are never deleted.
    pub(crate) keys: u64,
    pub(crate) catalogue_entries: u64,
    pub(crate) sub_organisations: u64,
    pub(crate) workloads: u64,
    /// Its orders as a customer.
    pub(crate) orders: u64,
}

impl Index {
    /// Tells the indexes which log format is switched on.
    pub(crate) const fn set_format(&mut self, format: u32) {
        self.has_rules = format >= RULES;
        self.inventory.set_suspects_data(format >= SUSPECT_DATA);
    }

    /// Adds a resource to the indexes if `present`, otherwise removes it.
    pub(crate) fn enter(&mut self, object: &Object, present: bool) {
        if present {
            add_to_inventory(&mut self.inventory, object);
        } else {
            remove_from_inventory(&mut self.inventory, object);
        }
        self.usages.enter(object, present);

        match object {
            Object::Organisation(held) => self.organisation(&held.value, present),
            Object::User(held) => {
                self.count(&held.value.organisation, present, |counts| &mut counts.users)
            }
            Object::CatalogueEntry(held) => {
                self.count(&held.value.organisation, present, |counts| {
                    &mut counts.catalogue_entries
                })
            }
            Object::RoleBinding(held) => self.role_binding(&held.value, present),
            Object::Key(held) => self.key(&held.value, present),
            Object::Cluster(held) => {
                self.clusters.set(&held.value.site, held.value.name.clone(), present)
            }
            Object::Workload(held) => self.workload(&held.value, present),
            Object::Placement(held) => self.placement(&held.value, present),
            Object::Evidence(held) => self.evidence(&held.value, present),
            Object::Verdict(held) => self.verdict(&held.value, present),
            Object::Change(held) => self.change(&held.value, present),
            Object::Incident(held) => self.incident(&held.value, present),
            Object::Policy(held) => self.policy(&held.value, present),
            Object::Proposal(held) => self.proposal(&held.value, present),
            Object::Exception(held) => self.exception(&held.value, present),
            Object::Secret(held) => {
                self.secrets.set(&held.value.workload, held.value.name.clone(), present)
            }
            Object::Finding(held) => {
                self.findings.set(&held.value.site, held.value.name.clone(), present)
            }
            Object::LicenceVeto(held) => self.licence_veto(&held.value, present),
            Object::CatalogueVersion(held) => {
                self.orders.versions.set(&held.value.entry, held.value.version.clone(), present);
            }
            Object::Order(held) => {
                self.count(&held.value.customer, present, |counts| &mut counts.orders);
                self.orders.order(&held.value, present);
            }
            Object::Statement(held) => self.orders.statement(&held.value, present),
            Object::SignIn(held) => self.sign_in(&held.value, present),
            Object::StoredData(held) => self.stored_data(&held.value, present),
            Object::Outage(held) => self.outage(&held.value, present),
            _ => {}
        }
    }

    fn organisation(&mut self, organisation: &Organisation, present: bool) {
        if let Some(parent) = &organisation.parent {
            self.count(parent, present, |counts| &mut counts.sub_organisations);
        }
    }

    fn proposal(&mut self, proposal: &Proposal, present: bool) {
        if let Action::HandOverWorkload { workload, organisation } = &proposal.action {
            let taker = (organisation.clone(), proposal.hash);
            self.takers.set(workload, taker, present && !proposal.done);
        }
    }

    fn role_binding(&mut self, binding: &RoleBinding, present: bool) {
        if binding.role != UserRole::Administrator {
            return;
        }
        let administrators = self.administrators.entry(binding.organisation.clone()).or_default();
        if present {
            administrators.insert(binding.user.clone());
        } else {
            administrators.remove(&binding.user);
        }
    }

    fn key(&mut self, key: &RegisteredKey, present: bool) {
        let KeyOwner::User { organisation, user } = &key.owner else { return };
        self.count(organisation, present, |counts| &mut counts.keys);
        let owner = (organisation.clone(), user.clone());
        if present && !key.revoked {
            self.live_keys.entry(owner).or_default().insert(key.id);
        } else if let Some(keys) = self.live_keys.get_mut(&owner) {
            keys.remove(&key.id);
            if keys.is_empty() {
                self.live_keys.remove(&owner);
            }
        }
    }

    fn sign_in(&mut self, sign_in: &SignIn, present: bool) {
        let SignIn { name, organisation, user, until, .. } = sign_in;
        self.sign_ins.set(organisation, (*until, *name), present);
        self.sign_ins_of_user.set(&(organisation.clone(), user.clone()), (*until, *name), present);
    }

    fn stored_data(&mut self, stored: &StoredData, present: bool) {
        let StoredData { workload, cluster, objects, .. } = stored;
        self.stored_at.set(cluster, workload.clone(), present);
        self.stored_of.set(workload, cluster.clone(), present);

        let (count, own) =
            (self.stored_objects.entry(cluster.clone()).or_default(), objects.len() as u64);
        *count = if present { count.saturating_add(own) } else { count.saturating_sub(own) };
    }

    pub(crate) fn upload(&mut self, at: &(OrgName, WorkloadName), until: Millis, present: bool) {
        self.uploads.set(&at.0, at.1.clone(), present);
        if present {
            self.upload_ends.insert((until, at.clone()));
        } else {
            self.upload_ends.remove(&(until, at.clone()));
        }
    }

    pub(crate) fn put_last_places(&mut self, workload: &WorkloadName, places: &LastPlaces) {
        self.inventory.put_last_places(workload, &places.clusters, &places.with_local_claims);
    }

    fn workload(&mut self, workload: &Workload, present: bool) {
        self.count(&workload.organisation, present, |counts| &mut counts.workloads);
        self.claims.enter(workload, present);
        for host in workload.spec.names.iter().map(|name| &name.host) {
            if present {
                self.hosts.insert(host.clone(), workload.name.clone());
            } else {
                self.hosts.remove(host);
            }
            host.with_parents()
                .skip(1)
                .for_each(|parent| self.hosts_below.set(&parent, host.clone(), present));
        }
    }

    fn placement(&mut self, placement: &Placement, present: bool) {
        for copy in &placement.copies {
            self.copies.set(&copy.cluster, placement.workload.clone(), present);
        }
        if present && placement.target.is_some() {
            self.moving.insert(placement.workload.clone());
        } else {
            self.moving.remove(&placement.workload);
        }
    }

    fn evidence(&mut self, evidence: &Evidence, present: bool) {
        self.evidence.set(&evidence.subject, evidence.name.clone(), present);
        let end = (evidence.valid_until, evidence.name.clone());
        if present {
            self.evidence_ends.insert(end);
        } else {
            self.evidence_ends.remove(&end);
        }
    }

    fn verdict(&mut self, verdict: &Verdict, present: bool) {
        if present && !verdict.remaining.is_empty() {
            self.pending.insert(verdict.index);
        } else {
            self.pending.remove(&verdict.index);
        }
    }

    fn change(&mut self, change: &ChangeTicket, present: bool) {
        self.changes.set(&change.workload, change.name.clone(), present);
        if present && !change.closed {
            self.open_changes.insert(change.name.clone());
        } else {
            self.open_changes.remove(&change.name);
        }
    }

    fn outage(&mut self, outage: &Outage, present: bool) {
        let key = (outage.workload.clone(), outage.number);
        if present && outage.ended.is_none() {
            self.open_outages.insert(key);
        } else {
            self.open_outages.remove(&key);
        }
    }

    fn incident(&mut self, incident: &Incident, present: bool) {
        if present && !incident.resolved {
            self.all_open_incidents.insert(incident.name.clone());
        } else {
            self.all_open_incidents.remove(&incident.name);
        }
        self.incidents.set(&incident.workload, incident.name.clone(), present);
        self.open_incidents.set(
            &incident.cluster,
            incident.name.clone(),
            present && !incident.resolved,
        );
    }

    pub(crate) fn policy(&mut self, policy: &Policy, present: bool) {
        if policy.name.as_str() == Policy::FEDERATION {
            let settings = present.then(|| Settings::read(&policy.document).0);
            self.settings = Arc::new(settings.unwrap_or_default());
        }
        if self.has_rules && policy.name.as_str() == Policy::MINIMUM {
            self.inventory.set_minimum(if present { policy.demanded() } else { [].into() });
        }
    }

    fn exception(&mut self, exception: &Exception, present: bool) {
        self.exceptions.set(&exception.subject, exception.name.clone(), present);
        let end = (exception.until, exception.name.clone());
        if present {
            self.exception_ends.insert(end);
        } else {
            self.exception_ends.remove(&end);
        }
    }

    fn licence_veto(&mut self, veto: &LicenceVeto, present: bool) {
        self.vetoes.set(&veto.workload, veto.site.clone(), present);
        let count = self.veto_counts.entry(veto.site.clone()).or_default();
        *count = if present { count.saturating_add(1) } else { count.saturating_sub(1) };
    }

    pub(crate) fn counts_of(&self, organisation: &OrgName) -> Counts {
        self.counts.get(organisation).copied().unwrap_or_default()
    }

    fn count(&mut self, organisation: &OrgName, present: bool, which: fn(&mut Counts) -> &mut u64) {
        let count = which(self.counts.entry(organisation.clone()).or_default());
        *count = if present { count.saturating_add(1) } else { count.saturating_sub(1) };
    }
}

fn add_to_inventory(inventory: &mut Inventory, object: &Object) {
    match object {
        Object::Organisation(held) => inventory.put_organisation(&held.value),
        Object::Site(held) => {
            inventory.put_site(&held.value);
            match &held.value.facts {
                Some(facts) => inventory.put_facts(&held.value.name, facts),
                None => inventory.remove_facts(&held.value.name),
            }
        }
        Object::Presence(held) => inventory.put_presence(&held.value),
        Object::Lease(held) => inventory.put_lease(&held.value),
        Object::Consent(held) => inventory.put_consent(&held.value),
        Object::Cluster(held) => inventory.put_cluster(&held.value),
        Object::Workload(held) => inventory.put_workload(&held.value),
        Object::Placement(held) => inventory.put_placement(&held.value),
        Object::Replication(held) => inventory.put_replication(&held.value),
        Object::DatabaseCheck(held) => inventory.put_lag(&held.value.workload, held.value.lag),
        Object::DataCopy(held) => inventory.put_data_copy(&held.value),
        Object::StoredData(held) => inventory.put_stored(&held.value),
        Object::Evidence(held) => inventory.put_evidence(&held.value),
        Object::EvidenceReview(held) if held.value.accepted => {
            inventory.remove_rejection(&held.value.evidence)
        }
        Object::EvidenceReview(held) => inventory.put_rejection(&held.value.evidence, held.changed),
        Object::Exception(held) => inventory.put_exception(&held.value),
        Object::Secret(held) => inventory.put_secret(Arc::clone(held)),
        Object::LicenceVeto(held) => inventory.put_veto(&held.value),
        Object::Hosting(held) => inventory.put_hosting(&held.value),
        _ => {}
    }
}

fn remove_from_inventory(inventory: &mut Inventory, object: &Object) {
    match object {
        Object::Organisation(held) => inventory.remove_organisation(&held.value.name),
        Object::Site(held) => {
            inventory.remove_site(&held.value.name);
            inventory.remove_facts(&held.value.name);
        }
        Object::Presence(held) => inventory.remove_presence(&held.value.site),
        Object::Lease(held) => inventory.remove_lease(&held.value.cluster),
        Object::Consent(held) => inventory.remove_consent(&held.value.workload),
        Object::Cluster(held) => inventory.remove_cluster(&held.value.name),
        Object::Workload(held) => inventory.remove_workload(&held.value.name),
        Object::Placement(held) => inventory.remove_placement(&held.value.workload),
        Object::Replication(held) => inventory.remove_replication(&held.value.workload),
        Object::DatabaseCheck(held) => inventory.put_lag(&held.value.workload, None),
        Object::DataCopy(held) => inventory.remove_data_copy(&held.value.workload),
        Object::StoredData(held) => inventory.remove_stored(&held.value),
        Object::Evidence(held) => inventory.remove_evidence(&held.value.name),
        Object::EvidenceReview(held) => inventory.remove_rejection(&held.value.evidence),
        Object::Exception(held) => inventory.remove_exception(&held.value.name),
        Object::Secret(held) => inventory.remove_secret(&held.value.workload, &held.value.name),
        Object::LicenceVeto(held) => inventory.remove_veto(&held.value.site, &held.value.workload),
        Object::Hosting(held) => inventory.remove_hosting(&held.value.name),
        _ => {}
    }
}
