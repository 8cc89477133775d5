//! Facts about sites, and clusters with the measurements of their agents.

use verbund_identity::key_id;
use verbund_model::neighbours::ALLOWED_ON_NAMESPACES;
use verbund_model::phrase::{self};
use verbund_model::resource::{
    Cluster, ClusterAddresses, ClusterSpec, ClusterStanding, EvidenceSubject, ExceptionSubject,
    KeyOwner, KindNames, Lease, Observation, RegisteredKey, Site, SiteFacts,
};
use verbund_model::{Accepted, ClusterName, PublicKey, Refusal, SiteName};

use super::form;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::format::NEIGHBOURS;
use crate::limits::{MAX_CLUSTERS, MAX_LIST};
use crate::object::label;

impl CommandContext<'_> {
    pub(crate) fn set_site_facts(&mut self, name: &SiteName, facts: &SiteFacts) -> Decision {
        let found = self.existing::<Site>(name)?;
        check_facts(facts)?;
        if found.value.facts.as_ref() == Some(facts) {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let changed = Site { facts: Some(facts.clone()), ..found.value.clone() };
        self.put(changed);
        Ok(self.changed())
    }

    pub(crate) fn apply_cluster(
        &mut self,
        name: &ClusterName,
        site: &SiteName,
        spec: &ClusterSpec,
        agent_key: &PublicKey,
    ) -> Decision {
        self.active_site(site)?;
        check_cluster(spec, self.state.limits().kinds)?;

        let Some(found) = self.state.find::<Cluster>(name) else {
            let clusters = self.state.index.clusters.count(site);
            within(phrase::clusters_of_site, clusters + 1, MAX_CLUSTERS)?;
            let agent = self.fresh_author("agentKey", agent_key)?;

            self.register_agent(name, agent_key);
            let (site, spec) = (site.clone(), spec.clone());
            let standing = ClusterStanding::Active;
            let (name, observation, incarnation) = (name.clone(), None, 0);
            self.put(Cluster { name, site, spec, agent, standing, observation, incarnation });
            return Ok(self.changed());
        };

        if found.value.site != *site {
            return Err(conflict(phrase::cluster_of_another(name, &found.value.site)));
        }
        let (old, version) = (found.value.clone(), found.version);
        let agent = key_id(agent_key);
        if old.agent == agent && old.spec == *spec {
            return Ok(Accepted::Unchanged { version });
        }

        if old.agent != agent {
            self.fresh_author("agentKey", agent_key)?;
        }
        self.check_respecified(&old, spec)?;

        if old.agent != agent {
            self.revoke(&old.agent);
            self.register_agent(name, agent_key);
        }
        self.put(Cluster { spec: spec.clone(), agent, ..old });
        Ok(self.changed())
    }

    fn register_agent(&mut self, cluster: &ClusterName, key: &PublicKey) {
        let owner = KeyOwner::Agent { cluster: cluster.clone() };
        self.put(RegisteredKey { id: key_id(key), key: key.clone(), owner, revoked: false });
    }

    /// Fails if a cluster with copies would change its zone, protection need or stage, or lose
    /// something that the copies rely on.
    fn check_respecified(&self, old: &Cluster, new: &ClusterSpec) -> Result<(), Refusal> {
        let copies = self.state.index.copies.count(&old.name);
        if copies == 0 {
            return Ok(());
        }

        let before = &old.spec;
        let is_required = |key: &String| {
            let mut workloads = self.state.desired(&old.name);
            workloads.any(|(held, _)| held.value.spec.requirements.labels.contains_key(key))
        };
        let is_kept = |(key, value): (&String, &String)| {
            // A site may withdraw a key from namespaces, unless a workload there requires it.
            let is_grant = value == ALLOWED_ON_NAMESPACES && self.state.format() >= NEIGHBOURS;
            new.labels.get(key) == Some(value) || (is_grant && !is_required(key))
        };
        let kept = [
            ("spec.zone", before.zone == new.zone),
            ("spec.schutzbedarf", before.schutzbedarf == new.schutzbedarf),
            ("spec.stage", before.stage == new.stage),
            ("spec.confidentiality", before.confidentiality <= new.confidentiality),
            ("spec.networks", before.networks.is_subset(&new.networks)),
            ("spec.labels", before.labels.iter().all(is_kept)),
            ("spec.clusterKinds", before.cluster_kinds.is_subset(&new.cluster_kinds)),
        ];

        match kept.iter().find(|(_, kept)| !kept) {
            None => Ok(()),
            Some((field, _)) => {
                Err(conflict(phrase::copies_rely_on(field, copies, label::<Cluster>(&old.name))))
            }
        }
    }

    pub(crate) fn cordon_cluster(&mut self, name: &ClusterName, cordoned: bool) -> Decision {
        let found = self.existing::<Cluster>(name)?;
        let standing = if cordoned { ClusterStanding::Cordoned } else { ClusterStanding::Active };
        if found.value.standing == standing {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let changed = Cluster { standing, ..found.value.clone() };
        self.put(changed);
        Ok(self.changed())
    }

    /// No copy is left, so the cluster's lease can be closed without the voters. Its generation
    /// stays known.
    pub(crate) fn remove_cluster(&mut self, name: &ClusterName) -> Decision {
        let agent = self.existing::<Cluster>(name)?.value.agent;
        let copies = self.state.index.copies.count(name);
        if copies > 0 {
            let what = label::<Cluster>(name);
            return Err(conflict(phrase::copies_lie_on(copies, what)));
        }

        if let Some(lease) = self.state.find::<Lease>(name).filter(|lease| lease.value.open) {
            let closed = Lease { open: false, ..lease.value.clone() };
            self.put(closed);
        }
        let subject = EvidenceSubject::Cluster(name.clone());
        for evidence in self.state.index.evidence.of(&subject) {
            self.forget_evidence(&evidence);
        }
        self.forget_exceptions(&ExceptionSubject::Place(subject));
        self.resolve_incidents(name);
        self.forget_stored_at(name);
        self.state.tables.quiet_agents.take(name);

        self.revoke(&agent);
        self.delete::<ClusterAddresses>(name);
        self.delete::<Cluster>(name);
        Ok(self.changed())
    }

    /// Registers a start of the agent. The entry's index is the number of this start, so it always
    /// increases, even if a cluster was removed and registered again. Voters that have applied this
    /// no longer answer an earlier start.
    pub(crate) fn register_start(&mut self, name: &ClusterName) -> Decision {
        let started =
            Cluster { incarnation: self.index, ..self.existing::<Cluster>(name)?.value.clone() };
        self.put(started);

        // The new agent may be unable to measure, or of a release that promises nothing.
        self.state.tables.quiet_agents.take(name);
        Ok(self.changed())
    }

    pub(crate) fn observe(&mut self, name: &ClusterName, observation: &Observation) -> Decision {
        check_observation(observation, self.state.limits().kinds)?;
        let found = self.existing::<Cluster>(name)?;
        if found.value.observation.as_ref() == Some(observation) {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        let before = found.value.observation.clone();
        let changed = Cluster { observation: Some(observation.clone()), ..found.value.clone() };
        self.put(changed);
        self.note_impairment(name, before.as_ref(), observation);
        if before.is_none_or(|before| before.ready) != observation.ready {
            self.settle_meters_at(name);
        }
        Ok(self.changed())
    }
}

fn check_facts(facts: &SiteFacts) -> Result<(), Refusal> {
    if !facts.coordinates.is_well_formed() {
        let (latitude, longitude) = (facts.coordinates.latitude, facts.coordinates.longitude);
        return Err(invalid("facts.coordinates", phrase::bad_coordinates(latitude, longitude)));
    }
    if facts.country.len() == 2 && facts.country.bytes().all(|b| b.is_ascii_uppercase()) {
        return Ok(());
    }
    let found: String = facts.country.chars().take(20).filter(|c| !c.is_control()).collect();
    Err(invalid("facts.country", phrase::bad_country(found)))
}

fn check_cluster(spec: &ClusterSpec, names: KindNames) -> Result<(), Refusal> {
    form::labels("spec.labels", &spec.labels)?;
    within(|| phrase::number_of("spec.clusterKinds"), spec.cluster_kinds.len() as u64, MAX_LIST)?;
    form::kinds("spec.clusterKinds", &spec.cluster_kinds, names)
}

fn check_observation(observation: &Observation, names: KindNames) -> Result<(), Refusal> {
    form::kinds("observation.kinds", &observation.kinds, names)?;
    form::classes("observation.storageClasses", &observation.storage_classes)?;
    form::classes("observation.ingressClasses", &observation.ingress_classes)?;
    form::amounts("observation.allocatable", &observation.allocatable)?;
    form::amounts("observation.foreign", &observation.foreign)?;
    form::text("observation.impairment", &observation.impairment, false)
}
