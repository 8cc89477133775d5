//! The copies of files and Secrets: what follows from a new placement, or from the loss of their
//! source (architecture/files.md).

mod orders;
mod reports;

use std::collections::{BTreeMap, BTreeSet};

use verbund_model::resource::{
    CopyRole, Data, DataCopy, FileGap, Files, Handover, HandoverKind, Lease, Millis, PlacedCopy,
    Placement, Workload,
};
use verbund_model::{ClusterName, SiteName, WorkloadName};

use crate::command_context::CommandContext;
use crate::format::is_of_snapshots;
use crate::object::Object;
use crate::reason::IncidentReason;
use crate::state::State;

/// How long a failover waits for the standby's answer before it asks a person, in milliseconds.
const ANSWER_TIMEOUT: Millis = 15_000;

impl State {
    /// Returns the row of a workload as soon as `workload` is applied. A copy that has run with
    /// manifests is the source at once, so that the same entry cannot move it away from its files.
    pub(crate) fn data_copy_with(&self, workload: &Workload) -> Option<DataCopy> {
        let (data, name) = (workload.spec.copied()?, &workload.name);
        let first = || first(&self.find::<Workload>(name)?.value, &self.placement(name)?.value);

        let mut copy = self.find::<DataCopy>(name).map(|held| held.value.clone()).or_else(first)?;
        if self.changes_way_of_copying(workload) {
            forget_copies(&mut copy);
        }
        follow_document(&mut copy, data);
        Some(copy)
    }

    /// Returns true if `workload` moves a claim between `volumes` and `snapshots`, or gives it its
    /// first `check`. The copies that were made before do not count then.
    fn changes_way_of_copying(&self, workload: &Workload) -> bool {
        let old = self.find::<Workload>(&workload.name).and_then(|held| held.value.spec.copied());
        let (Some(old), Some(new)) = (old, workload.spec.copied()) else { return false };

        let changes = |claim: &String| match (old.snapshot_of(claim), new.snapshot_of(claim)) {
            (Some(old), Some(new)) => old.check.is_none() && new.check.is_some(),
            (old, new) => old.is_some() != new.is_some(),
        };
        new.claims().any(|claim| old.copies_claim(claim) && changes(claim))
    }

    /// Returns the sites that may open the copied Secrets: those of the source and of the standby.
    #[must_use]
    pub fn sites_of_copy(&self, copy: &DataCopy) -> BTreeSet<SiteName> {
        let clusters = std::iter::once(&copy.source).chain(&copy.standby);
        clusters.filter_map(|name| Some(self.cluster(name)?.value.site.clone())).collect()
    }
}

impl CommandContext<'_> {
    /// Updates the row of a workload, before its new document is stored.
    pub(super) fn apply_data_copy(&mut self, workload: &Workload) {
        let Some(mut copy) = self.state.data_copy_with(workload) else { return };

        // The row does not show how a claim is copied, so the question seems to be the same.
        if self.state.changes_way_of_copying(workload) {
            copy.round = self.index;
        }
        self.put_data_copy(copy);
    }

    /// Updates the rows of workloads whose documents, placements or sources this entry changed.
    pub(crate) fn settle_data_copies(&mut self) {
        let copies_on = |cluster: &ClusterName| self.state.index.copies.of(cluster);
        let mut names: BTreeSet<WorkloadName> = BTreeSet::new();

        for event in &self.events {
            match &event.object {
                Object::Placement(held) => drop(names.insert(held.value.workload.clone())),
                Object::Workload(held) => drop(names.insert(held.value.name.clone())),
                Object::Lease(held) => names.extend(copies_on(&held.value.cluster)),
                Object::Presence(held) => names
                    .extend(self.state.clusters_of(&held.value.site).flat_map(|at| copies_on(&at))),
                _ => {}
            }
        }
        names.iter().for_each(|name| self.settle_data_copy(name));
    }

    pub(super) fn settle_data_copy(&mut self, name: &WorkloadName) {
        let workload =
            self.state.find::<Workload>(name).filter(|held| held.value.spec.copied().is_some());
        let (Some(workload), Some(placement)) = (workload, self.state.find::<Placement>(name))
        else {
            return self.delete_data_copy(name);
        };
        let (workload, placement) = (workload.clone(), placement.clone());
        let Some(mut copy) = self.state.data_copy_with(&workload.value) else { return };

        let placement = &placement.value;
        let active = placement.copies.iter().find(|one| one.role == CopyRole::Active);
        if let Some(active) = active.filter(|active| active.epoch != copy.epoch) {
            self.activate(&mut copy, active);
        }
        follow_placement(&mut copy, placement);
        copy.handover = self.handover(&copy, &workload.value, placement);

        // The late and kept files of a removed cluster stay listed until their owner gives them up.
        copy.clusters.retain(|cluster, files| {
            files.has_late_or_kept() || self.state.cluster(cluster).is_some()
        });

        self.put_data_copy(copy);
    }

    /// Makes a newly active copy the source.
    fn activate(&mut self, copy: &mut DataCopy, active: &PlacedCopy) {
        let (old, new) = (copy.source.clone(), &active.cluster);

        if old != *new && !copy.volumes.is_empty() {
            let since = copy.files_at(new).complete_until;
            copy.gap = (!copy.is_handed_to(new, HandoverKind::Planned)).then(|| FileGap {
                cluster: old.clone(),
                since,
                until: self.now,
            });
            let left = copy.clusters.entry(old.clone()).or_default();
            (left.complete_until, left.may_have_late_files) = (Some(self.now), copy.gap.is_some());
            let files = Files { kept: copy.files_at(new).kept, ..Files::default() };
            copy.clusters.insert(new.clone(), files);
            copy.volumes.values_mut().for_each(|address| *address = None);

            if let Some(gap) = copy.gap.clone() {
                self.explain(&copy.workload, &old, &IncidentReason::FilesLeftBehind(gap));
            }
        } else if copy.handover_of(HandoverKind::Planned).is_some_and(|one| one.is_done.is_none()) {
            self.explain(&copy.workload, new, &IncidentReason::MoveEnded { cluster: old.clone() });
        }

        // The trouble of a source is about the snapshots of one epoch.
        for (_, files) in copy.clusters.iter_mut().filter(|(at, _)| **at == old || *at == new) {
            files.trouble = None;
        }

        // Orders hold only for the files that their author has seen.
        copy.clusters.values_mut().for_each(|files| files.discard = None);
        (copy.source, copy.epoch) = (new.clone(), active.epoch);
        (copy.handover, copy.loss_accepted, copy.returns_kept_files) = (None, None, None);
    }

    /// Returns the standby's task. Only the source's agent can begin a planned handover that the
    /// standby can still finish.
    fn handover(
        &self,
        copy: &DataCopy,
        workload: &Workload,
        placement: &Placement,
    ) -> Option<Handover> {
        let begin = |kind, ends| Handover { kind, began: self.now, ends, is_done: None };
        let planned = copy.handover_of(HandoverKind::Planned);
        let source = placement
            .copies
            .iter()
            .find(|one| one.role != CopyRole::Standby && one.cluster == copy.source);

        match source {
            _ if copy.volumes.is_empty() => None,
            None => copy.handover.or(Some(begin(HandoverKind::Planned, self.now))),
            Some(source) if self.is_source_lost(source, workload) => {
                let done = planned.filter(|handover| handover.is_done == Some(true));
                let asked = done.or(copy.handover_of(HandoverKind::Failover));
                asked.or(Some(begin(HandoverKind::Failover, self.now + ANSWER_TIMEOUT)))
            }
            Some(_) => planned,
        }
    }

    /// Without a database, the source may accept files until its lease has ended, even if its site
    /// is lost.
    fn is_source_lost(&self, source: &PlacedCopy, workload: &Workload) -> bool {
        let has_lease = self
            .state
            .find::<Lease>(&source.cluster)
            .is_some_and(|lease| lease.value.open && lease.value.generation == source.generation);
        let is_excluded = self.state.is_at_excluded_site(&source.cluster);

        !self.state.serves(source)
            && (!has_lease || is_excluded || workload.spec.database().is_some())
    }

    /// Stores a row if it has changed. Starts a round if earlier reports no longer answer it.
    pub(super) fn put_data_copy(&mut self, mut copy: DataCopy) {
        if self.state.index.inventory.is_suspect(&copy.source) {
            copy.clusters.values_mut().for_each(|files| files.is_current = false);
        }

        let before = self.state.find::<DataCopy>(&copy.workload).map(|held| held.value.clone());
        if before.as_ref() == Some(&copy) {
            return;
        }

        if before.as_ref().is_none_or(|before| question(before) != question(&copy)) {
            copy.round = self.index;
            copy.handover = copy.handover.map(|handover| Handover { is_done: None, ..handover });
        }
        let gone = before.iter().flat_map(|before| before.secrets.keys());
        for secret in gone.filter(|secret| !copy.secrets.contains_key(*secret)) {
            self.delete_copied_secret(&copy.workload, secret);
        }
        self.put(copy);
    }

    fn delete_data_copy(&mut self, name: &WorkloadName) {
        let Some(held) = self.state.find::<DataCopy>(name).cloned() else { return };

        held.value.secrets.keys().for_each(|secret| self.delete_copied_secret(name, secret));
        self.delete::<DataCopy>(name);
    }

    fn delete_copied_secret(&mut self, workload: &WorkloadName, secret: &str) {
        if let Some(name) = Data::sealed_name(secret) {
            self.remove_secret(&(workload.clone(), name));
        }
    }

    /// Returns the reason against an automatic failover, if the files or Secrets are one.
    pub(super) fn files_missing(&self, name: &WorkloadName) -> Option<IncidentReason> {
        let copy = &self.state.find::<DataCopy>(name)?.value;
        let inventory = &self.state.index.inventory;
        let standby = copy.standby.as_ref().filter(|at| inventory.has_copied_secrets(name, at));

        // With `failover: ask`, the incident opens before the standby has answered.
        let may_be_enough = |standby: &ClusterName| {
            let is_done = copy.handover.and_then(|handover| handover.is_done);
            copy.volumes.is_empty() || is_done.unwrap_or(copy.files_at(standby).is_current)
        };
        let since = standby.and_then(|standby| copy.files_at(standby).complete_until);
        (!standby.is_some_and(may_be_enough))
            .then(|| IncidentReason::FilesMissing { cluster: copy.source.clone(), since })
    }
}

/// Returns the first row of a workload. It has none while it has no manifests, because they may
/// need another cluster.
fn first(workload: &Workload, placement: &Placement) -> Option<DataCopy> {
    let spec = &workload.spec;
    let has_manifests = !spec.manifests.is_empty() || !spec.sealed_manifests.is_empty();
    let mut ran = placement.copies.iter().filter(|copy| copy.role != CopyRole::Standby);
    let source = ran.clone().find(|copy| copy.role == CopyRole::Active).or_else(|| ran.next())?;

    has_manifests
        .then(|| DataCopy::first(workload.name.clone(), source.cluster.clone(), source.epoch))
}

/// Returns everything that a report about files answers.
fn question(copy: &DataCopy) -> impl PartialEq + '_ {
    let handover = copy.handover.map(|handover| (handover.kind, handover.began));
    let volumes: Vec<&String> = copy.volumes.keys().collect();
    (copy.epoch, &copy.standby, volumes, handover, &copy.returns_kept_files)
}

fn follow_document(copy: &mut DataCopy, data: &Data) {
    // No cluster has a copy of a new volume.
    if !data.claims().all(|claim| copy.volumes.contains_key(claim)) {
        forget_copies(copy);
    }
    if data.snapshots.is_empty() {
        forget_trouble_of_snapshots(copy);
    }

    let address = |claim: &String| (claim.clone(), copy.volumes.get(claim).cloned().flatten());
    copy.volumes = data.claims().map(address).collect();
    copy.standby_addresses.retain(|claim, _| data.copies_claim(claim));
    copy.secrets.retain(|secret, _| data.copied_secrets().any(|listed| listed == *secret));
}

fn forget_copies(copy: &mut DataCopy) {
    for files in copy.clusters.values_mut() {
        (files.complete_until, files.is_current) = (None, false);
    }
    copy.handover = copy.handover.map(|handover| Handover { is_done: None, ..handover });
}

/// Agents and clients of release 0.4 must be able to read the row of a workload without snapshots.
fn forget_trouble_of_snapshots(copy: &mut DataCopy) {
    for files in copy.clusters.values_mut() {
        files.trouble.take_if(|trouble| is_of_snapshots(*trouble));
    }
}

fn follow_placement(copy: &mut DataCopy, placement: &Placement) {
    let standbys = placement.copies.iter().filter(|one| one.role == CopyRole::Standby);
    let standbys = standbys.map(|one| &one.cluster).filter(|cluster| **cluster != copy.source);
    let standby = standbys.min_by_key(|cluster| Some(*cluster) != copy.standby.as_ref()).cloned();
    if standby != copy.standby {
        (copy.standby, copy.standby_addresses) = (standby, BTreeMap::new());
    }

    for (at, files) in copy.clusters.iter_mut().filter(|(at, _)| Some(*at) != copy.standby.as_ref())
    {
        files.is_current = false;
        files.trouble.take_if(|trouble| *at != copy.source || !is_of_snapshots(*trouble));
    }
    for order in [&mut copy.loss_accepted, &mut copy.returns_kept_files] {
        order.take_if(|cluster| Some(&*cluster) != placement.target.as_ref());
    }
}
