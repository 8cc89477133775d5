//! Converts the state to the desired state of one cluster, as its agent reads it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_agent_core::pod_security::Level;
use verbund_agent_core::{
    Desired, DesiredCopy, DesiredData, DesiredDatabase, DesiredLease, DesiredRole, DesiredSecret,
    Distrust, Measuring, Release, SealedCopy,
};
use verbund_lease::Terms;
use verbund_machine::{Held, State};
use verbund_model::neighbours::with_namespace_keys;
use verbund_model::resource::{
    Amounts, Cluster, CopyRole, Data, Mode, PlacedCopy, StoredObject, Workload, WorkloadSpec,
};
use verbund_model::{Document, WorkloadName};

use super::bundles::Bundles;
use super::distrust;
use super::hosts::HostCheck;
use super::opened::Opened;
use super::secrets::SecretOpener;
use crate::enforced::Excluded;

/// The copies that an agent received last. An unchanged copy stays the same `Arc`.
#[derive(Default)]
pub struct Copies {
    copies: BTreeMap<WorkloadName, (u64, Arc<DesiredCopy>)>,
    secrets: Opened,
    sealed_manifests: Opened,
    copied: Opened,
    bundles: Bundles,
    hosts: HostCheck,
    /// The keys that the cluster allowed on namespaces.
    namespace_keys: BTreeSet<String>,
}

impl Copies {
    /// Returns the desired state of a cluster. A workload in `known` without a copy there is
    /// reported as gone. [`State::has_news_for`] must cover every table that this reads.
    pub fn desired(
        &mut self,
        state: &State,
        sites: &Excluded,
        cluster: &Cluster,
        known: &BTreeSet<WorkloadName>,
        opening: &SecretOpener,
    ) -> Desired {
        let organisations = state.organisations().map(|held| &held.value.name);
        let excluded = organisations.filter(|name| state.is_excluded_organisation(name));
        let excluded: Arc<[_]> = excluded.cloned().collect();

        let namespace_keys = cluster.spec.namespace_keys();
        if self.namespace_keys != namespace_keys {
            self.namespace_keys = namespace_keys;
            self.copies.clear();
        }

        let mut workloads = BTreeMap::new();
        for (workload, copy) in state.desired(&cluster.name) {
            let name = workload.value.name.clone();
            let WorkloadSpec { manifests, secrets, sealed_manifests, .. } = &workload.value.spec;
            // No agent gets the key of a bundle.
            let mut sealed = sealed_manifests.clone();
            sealed.retain(|secret| Some(secret) != workload.value.spec.bundle());
            let opened = self.sealed_manifests.open(state, &name, &sealed, opening);
            let mut copy = DesiredCopy {
                database: database(state, &workload.value),
                data: self.data(state, cluster, &workload.value, opening),
                secrets: self.secrets.open(state, &name, secrets, opening),
                sealed_manifests: self.hosts.pass(state, &workload, opened),
                release: Some(release(state, &workload, &copy)),
                stored: stored(state, cluster, &name),
                excluded: excluded.clone(),
                distrust: distrust::of(state, sites, &workload.value, &cluster.name),
                ..wanted(&workload, &copy)
            };

            let bundled = self.bundles.open(state, &workload, opening).map(|(manifests, entry)| {
                let all = copy.sealed_manifests.iter().cloned().chain([entry]);
                copy.sealed_manifests = all.collect();
                manifests
            });
            let manifests = || {
                allowed_manifests(state, cluster, &name, bundled.as_deref().unwrap_or(manifests))
            };
            workloads.insert(name.clone(), self.keep(&name, workload.version, copy, manifests));
        }

        self.bundles.keep(&workloads);

        // The agent must also report that data is gone which somebody else has deleted.
        let names = known.iter().cloned().chain(state.stored_at(&cluster.name));
        let lacking: BTreeSet<_> = names.filter(|name| !workloads.contains_key(name)).collect();
        for name in lacking {
            // Neither the workload nor the cluster's site is in the state.
            let Some(gone) = gone(state, cluster, &name) else { continue };
            let gone = DesiredCopy { excluded: excluded.clone(), ..gone };
            workloads.insert(name.clone(), self.keep(&name, 0, gone, Vec::new));
        }

        self.copies.retain(|name, _| workloads.contains_key(name));
        self.secrets.keep(&workloads);
        self.sealed_manifests.keep(&workloads);
        self.copied.keep(&workloads);
        self.hosts.keep(&workloads);

        Desired {
            index: state.applied().index,
            format: state.format(),
            directives: 0,
            cluster: cluster.name.clone(),
            lease: lease(state, cluster),
            cluster_kinds: cluster.spec.cluster_kinds.clone(),
            workloads,
        }
    }

    /// Returns what the agent needs to copy a workload's files and Secrets.
    fn data(
        &mut self,
        state: &State,
        cluster: &Cluster,
        workload: &Workload,
        opening: &SecretOpener,
    ) -> Option<DesiredData> {
        let (data, name) = (workload.spec.copied()?, &workload.name);
        let log = state.data_copy(name).map(|held| held.value.clone());
        let sites = log.iter().flat_map(|log| state.sites_of_copy(log));
        let recipients: BTreeMap<_, _> = sites
            .filter_map(|site| Some((site.clone(), state.site(&site)?.value.sealing_key.clone())))
            .collect();

        let (mut sealed, mut room, mut readable) =
            (BTreeMap::new(), BTreeMap::new(), BTreeSet::new());
        for secret in data.copied_secrets() {
            let Some(key) = Data::sealed_name(&secret) else { continue };
            room.insert(secret.clone(), state.room_for_secret(name, &key));

            let held = state.secret(&(name.clone(), key));
            let Some(found) = held.map(|held| &held.value) else { continue };
            let keys = found.sealed.recipients.iter().map(|(site, to)| (site, &to.key));
            let copy = SealedCopy {
                revision: found.sealed.revision,
                organisation: found.organisation.clone(),
                has_recipients: keys.eq(&recipients),
            };
            sealed.insert(secret, copy);
            if found.sealed.recipients.contains_key(&cluster.site) {
                readable.insert(found.name.clone());
            }
        }

        Some(DesiredData {
            data: data.clone(),
            rpo: workload.spec.rpo,
            log,
            sealed,
            room,
            opened: self.copied.open(state, name, &readable, opening),
            federation: state.federation().value.id,
            recipients,
        })
    }

    /// Returns the previous copy if nothing has changed. Manifests are compared by their workload's
    /// version, and cloned only after a change, because this runs for every burst of entries.
    fn keep(
        &mut self,
        name: &WorkloadName,
        version: u64,
        copy: DesiredCopy,
        manifests: impl FnOnce() -> Vec<Document>,
    ) -> Arc<DesiredCopy> {
        if let Some((known, kept)) = self.copies.get(name)
            && *known == version
            && same_but_manifests(kept, &copy)
        {
            return Arc::clone(kept);
        }
        let copy = Arc::new(DesiredCopy { manifests: manifests().into(), ..copy });
        self.copies.insert(name.clone(), (version, Arc::clone(&copy)));
        copy
    }
}

/// Returns manifests without the labels and annotations that their namespace may not have here.
pub fn allowed_manifests(
    state: &State,
    cluster: &Cluster,
    workload: &WorkloadName,
    manifests: &[Document],
) -> Vec<Document> {
    let allowed = state.namespace_keys(workload, cluster);
    allowed.map_or_else(|| manifests.to_vec(), |keys| with_namespace_keys(manifests, &keys))
}

fn same_but_manifests(a: &DesiredCopy, b: &DesiredCopy) -> bool {
    let same = |a: &Arc<[DesiredSecret]>, b: &Arc<[DesiredSecret]>| Arc::ptr_eq(a, b) || a == b;
    (a.epoch, a.role, &a.mode, a.generation, a.stop_budget)
        == (b.epoch, b.role, &b.mode, b.generation, b.stop_budget)
        && (&a.database, &a.data, a.release) == (&b.database, &b.data, b.release)
        && (&a.organisation, &a.stored, &a.excluded) == (&b.organisation, &b.stored, &b.excluded)
        && a.distrust == b.distrust
        && same(&a.secrets, &b.secrets)
        && same(&a.sealed_manifests, &b.sealed_manifests)
}

fn database(state: &State, workload: &Workload) -> Option<DesiredDatabase> {
    let replication = state.replication(&workload.name).map(|held| &held.value);
    let database = DesiredDatabase::of(&workload.spec, replication)?;

    let lease = replication.and_then(|replication| state.lease(replication.standby.as_ref()?));
    let measuring = Measuring {
        check: state.database_check(&workload.name).map(|held| held.value.clone()),
        standby_has_lease: lease.is_some_and(|lease| lease.value.open),
    };
    Some(DesiredDatabase { measuring, ..database })
}

fn release(state: &State, workload: &Held<Workload>, copy: &PlacedCopy) -> Release {
    let Workload { name, spec, .. } = &workload.value;
    let secrets = spec.sealed().filter_map(|secret| state.secret(&(name.clone(), secret.clone())));

    Release {
        version: secrets.map(|secret| secret.version).fold(workload.version, u64::max),
        // A copy that became active later has no earlier version.
        is_held: spec.hold.contains(&copy.cluster) && copy.since < workload.changed,
    }
}

/// Returns what the log knows about a workload's data in a cluster, if it accepts reports about that.
fn stored(state: &State, cluster: &Cluster, name: &WorkloadName) -> Option<Vec<StoredObject>> {
    let known = state.stored_data(&(name.clone(), cluster.name.clone()));
    let is_accepted = state.last_owner(name).is_some();
    is_accepted.then(|| known.map(|held| held.value.objects.clone()).unwrap_or_default())
}

/// Returns the copy, still without its manifests.
fn wanted(workload: &Held<Workload>, copy: &PlacedCopy) -> DesiredCopy {
    let Workload { name, organisation, spec, .. } = &workload.value;

    DesiredCopy {
        workload: name.clone(),
        organisation: organisation.clone(),
        epoch: copy.epoch,
        role: match copy.role {
            CopyRole::Active => DesiredRole::Active,
            CopyRole::Standby => DesiredRole::Standby,
            CopyRole::Stopping => DesiredRole::Stopping,
        },
        mode: spec.mode.clone(),
        generation: copy.generation,
        stop_budget: spec.stop_budget,
        manifests: Arc::new([]),
        secrets: Arc::new([]),
        sealed_manifests: Arc::new([]),
        database: None,
        data: None,
        release: None,
        stored: None,
        excluded: [].into(),
        distrust: Distrust::default(),
        amounts: spec.requirements.amounts.clone(),
        pod_security: Level::of(&spec.requirements.labels),
    }
}

/// Describes a workload that the cluster still has, although the state has no copy there.
fn gone(state: &State, cluster: &Cluster, name: &WorkloadName) -> Option<DesiredCopy> {
    let workload = state.workload(name).map(|held| &held.value);
    let of_site = || state.site(&cluster.site).map(|site| site.value.organisation.clone());
    let organisation = state.last_owner(name).cloned().or_else(of_site)?;

    Some(DesiredCopy {
        workload: name.clone(),
        organisation,
        epoch: state
            .placement(name)
            .map(|placement| placement.value.epoch)
            // With the epoch 0, the agent does not record the organisation, which is only a guess then.
            .or(state.last_owner(name).and(state.deleted_epoch(name)))
            .unwrap_or(0),
        // A name that the log does not know may be that of another federation, or of a workload that
        // a recovery dropped.
        role: DesiredRole::Gone {
            deleted: workload.is_none() && state.deleted_epoch(name).is_some(),
        },
        mode: workload.map_or(Mode::Parallel { copies: 1 }, |workload| workload.spec.mode.clone()),
        generation: 0,
        stop_budget: workload.map_or(0, |workload| workload.spec.stop_budget),
        manifests: Arc::new([]),
        secrets: Arc::new([]),
        sealed_manifests: Arc::new([]),
        database: None,
        data: None,
        release: None,
        stored: stored(state, cluster, name),
        excluded: [].into(),
        distrust: Distrust::default(),
        amounts: Amounts::default(),
        // The namespace keeps its level.
        pod_security: Level::default(),
    })
}

fn lease(state: &State, cluster: &Cluster) -> Option<DesiredLease> {
    let lease = &state.lease(&cluster.name).filter(|lease| lease.value.open)?.value;
    let in_force = &state.timings().value;
    let terms = Terms::now(in_force);
    let longest = terms.longer(Terms::before(in_force));
    Some(DesiredLease {
        generation: lease.generation,
        opened: lease.opened_at,
        length: terms.length,
        margin: terms.margin,
        longest_length: longest.length,
        longest_margin: longest.margin,
        incarnation: cluster.incarnation,
    })
}
