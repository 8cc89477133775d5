//! Bundles: their upload, and the rules for what they declare and contain. Apply never opens one.
//!
//! An upload changes no resource. Applying the workload turns its key into a secret, which ends
//! with the last version of the workload that names it.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use verbund_model::neighbours::{host, hosts};
use verbund_model::resource::{
    Bundle, BundlePart, Der, Millis, SealedSecret, Workload, WorkloadSpec,
};
use verbund_model::{Document, OrgName, Refusal, SecretName, WorkloadName, phrase};
use verbund_planner::kinds_of;

use super::Values;
use super::data_form::check_data;
use super::form;
use super::secret::check_sealed;
use super::workload_form::check_manifests;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::format::BUNDLES;
use crate::limits::{MAX_BUNDLE_KEY, MAX_WORKLOADS, UPLOAD_TIME, WorkloadLimits};
use crate::object::{Object, label};
use crate::state::State;
use crate::table::Row;

/// The most expired uploads that one entry deletes.
const EXPIRING_BATCH: usize = 16;

/// A bundle that no workload names yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Upload {
    key: Arc<SealedSecret>,
    count: u8,
    received: u8,
    pub(crate) until: Millis,
}

impl Row for Upload {
    const TAG: u8 = 95;
    /// Several organisations may upload for a name that is still free.
    type Key = (OrgName, WorkloadName);
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Part(Arc<Der>);

impl Part {
    pub(crate) fn bytes(&self) -> usize {
        self.0.0.len()
    }
}

impl Row for Part {
    const TAG: u8 = 96;
    type Key = (OrgName, WorkloadName, SecretName, u8);
}

fn part_key(key: &SealedSecret, number: u8) -> <Part as Row>::Key {
    (key.organisation.clone(), key.workload.clone(), key.name.clone(), number)
}

impl CommandContext<'_> {
    pub(crate) fn upload_bundle(&mut self, part: &BundlePart) -> Decision {
        let BundlePart { workload, organisation, number, count, ciphertext, .. } = part;
        if self.state.last_owner(workload).is_some_and(|owner| owner != organisation) {
            return Err(conflict(phrase::name_was_used(workload)));
        }
        form::number("count", (*count).into(), 1, Bundle::MAX_PARTS.into())?;
        form::number("number", (*number).into(), 0, u64::from(*count) - 1)?;
        let (bytes, most) = (ciphertext.0.len() as u64, Bundle::PART_BYTES as u64);
        within(|| phrase::ciphertext_bytes("ciphertext"), bytes, most)?;

        let at = (organisation.clone(), workload.clone());
        let key = if *number == 0 { self.first_key(part)? } else { self.continued_key(part)? };

        if let Some(replaced) = self.take_upload(&at).filter(|_| *number == 0) {
            self.discard_upload(&replaced.key);
        }
        self.state.index.usages.count_bytes(organisation, ciphertext.0.len(), true);
        self.state.tables.parts.put(part_key(&key, *number), Part(Arc::new(ciphertext.clone())));
        let until = self.now.saturating_add(UPLOAD_TIME);
        self.state.index.upload(&at, until, true);
        self.state
            .tables
            .uploads
            .put(at, Upload { key, count: *count, received: number + 1, until });

        Ok(self.changed())
    }

    /// Checks the key in the first part, and returns the secret that it will become.
    fn first_key(&self, part: &BundlePart) -> Result<Arc<SealedSecret>, Refusal> {
        let BundlePart { workload, organisation, name, .. } = part;
        if !Bundle::is_name(name.as_str()) {
            return Err(form::wrong("name", name.as_str(), phrase::name_of_bundle()));
        }
        self.absent::<SealedSecret>(&(workload.clone(), name.clone()))?;

        let key =
            part.key.as_ref().filter(|key| key.revision == 1 && key.keys.contains(Bundle::KEY));
        let key = key.ok_or_else(|| invalid("key", phrase::bundle_key()))?;
        check_sealed(key, 1)?;
        let bytes = key.ciphertext.0.len() as u64;
        within(|| phrase::ciphertext_bytes("key.ciphertext"), bytes, MAX_BUNDLE_KEY)?;
        self.state.check_recipients("key.recipients", &key.recipients)?;

        let uploads = self.state.index.uploads.of(organisation).update(workload.clone());
        within(phrase::uploads_of_organisation, uploads.len() as u64, MAX_WORKLOADS)?;

        Ok(Arc::new(SealedSecret {
            workload: workload.clone(),
            name: name.clone(),
            organisation: organisation.clone(),
            sealed: key.clone(),
            delegated: true,
            values_since: 1,
            exposed: key.recipients.keys().cloned().collect(),
            earlier_owners: BTreeSet::new(),
        }))
    }

    /// Returns the key of the upload whose next part this is.
    fn continued_key(&self, part: &BundlePart) -> Result<Arc<SealedSecret>, Refusal> {
        if part.key.is_some() {
            return Err(invalid("key", phrase::bundle_key()));
        }

        let upload =
            self.state.tables.uploads.get(&(part.organisation.clone(), part.workload.clone()));
        let is_next = |upload: &&Upload| {
            (&upload.key.name, upload.count, upload.received)
                == (&part.name, part.count, part.number)
        };
        let key = upload.filter(is_next).map(|upload| Arc::clone(&upload.key));
        key.ok_or_else(|| incomplete(&part.name))
    }

    /// Turns the upload that a workload names into a secret. [`State::check_uploaded`] has passed.
    pub(super) fn finish_upload(&mut self, workload: &Workload) {
        if let Some(key) = self.state.uploaded_key(workload).cloned() {
            self.take_upload(&(workload.organisation.clone(), workload.name.clone()));
            self.put_revision(key, Values::Changed);
        }
    }

    /// Deletes expired uploads, and the bundles that this entry has made needless.
    pub(crate) fn settle_bundles(&mut self) {
        if self.state.format() < BUNDLES {
            return;
        }

        let ends = self.state.index.upload_ends.iter().take(EXPIRING_BATCH);
        let expired: Vec<_> = ends.take_while(|(until, _)| *until <= self.now).cloned().collect();
        for (_, at) in expired {
            if let Some(upload) = self.take_upload(&at) {
                self.discard_upload(&upload.key);
            }
        }

        let changed = self.events.iter().filter_map(|event| match &event.object {
            Object::Workload(held) => Some(held.value.name.clone()),
            Object::Order(held) => Some(held.value.name.clone()),
            _ => None,
        });
        for name in changed.collect::<BTreeSet<WorkloadName>>() {
            let present = self.state.workload(&name).map(|held| &held.value);
            let before = self.state.tables.before_changes.get(&name).map(|before| &before.0);
            let needed = present.into_iter().chain(before).filter_map(|one| one.spec.bundle());
            let needed: Vec<SecretName> = needed.cloned().collect();
            self.delete_bundles(&name, &needed);
        }
    }

    /// Deletes the bundles of a workload with their keys, except those that are `needed`.
    pub(super) fn delete_bundles(&mut self, workload: &WorkloadName, needed: &[SecretName]) {
        let all =
            self.state.secrets_of(workload).filter(|key| self.state.is_bundle(&key.value.name));
        let needless: Vec<_> =
            all.filter(|key| !needed.contains(&key.value.name)).cloned().collect();

        for key in needless {
            self.take_parts(&key.value);
            self.remove_secret(&(workload.clone(), key.value.name.clone()));
        }
    }

    fn take_upload(&mut self, at: &(OrgName, WorkloadName)) -> Option<Upload> {
        let upload = self.state.tables.uploads.take(at)?;
        self.state.index.upload(at, upload.until, false);
        Some(upload)
    }

    /// Deletes the parts of an upload that no workload has named. Its recipients could read them.
    fn discard_upload(&mut self, key: &SealedSecret) {
        self.take_parts(key);
        if self.state.last_owner(&key.workload) == Some(&key.organisation) {
            self.keep_readers(key, self.now);
        }
    }

    fn take_parts(&mut self, key: &SealedSecret) {
        for number in 0..Bundle::MAX_PARTS {
            if let Some(part) = self.state.tables.parts.take(&part_key(key, number)) {
                self.state.index.usages.count_bytes(&key.organisation, part.bytes(), false);
            }
        }
    }
}

impl State {
    /// Returns the secret with the key of a workload's bundle.
    #[must_use]
    pub fn bundle_key(&self, workload: &Workload) -> Option<&crate::Held<SealedSecret>> {
        self.secret(&(workload.name.clone(), workload.spec.bundle()?.clone()))
    }

    /// Returns the encrypted manifests that belong to a key.
    #[must_use]
    pub fn bundle_ciphertext(&self, key: &SealedSecret) -> Vec<u8> {
        let parts = self.tables.parts.range(part_key(key, 0)..part_key(key, Bundle::MAX_PARTS));
        parts.map(|(_, part)| part.0.0.as_slice()).collect::<Vec<_>>().concat()
    }

    /// Returns the bytes of the bundle that a document names, as far as they have arrived.
    pub(crate) fn bundle_bytes(
        &self,
        owner: &OrgName,
        workload: &WorkloadName,
        spec: &WorkloadSpec,
    ) -> usize {
        let Some(name) = spec.bundle() else { return 0 };
        let key = |number| (owner.clone(), workload.clone(), name.clone(), number);
        self.tables.parts.range(key(0)..key(Bundle::MAX_PARTS)).map(|(_, part)| part.bytes()).sum()
    }

    fn is_bundle(&self, name: &SecretName) -> bool {
        self.format() >= BUNDLES && Bundle::is_name(name.as_str())
    }

    /// Fails for the key of a bundle, which no command about secrets may replace or delete.
    pub(super) fn check_not_bundle(&self, key: &(WorkloadName, SecretName)) -> Result<(), Refusal> {
        if self.is_bundle(&key.1) {
            return Err(conflict(phrase::bundle_is_fixed(label::<SealedSecret>(key))));
        }
        Ok(())
    }

    /// Returns the key of the complete upload that a workload names.
    pub(super) fn uploaded_key(&self, workload: &Workload) -> Option<&SealedSecret> {
        let name = workload.spec.bundle()?;
        let upload =
            self.tables.uploads.get(&(workload.organisation.clone(), workload.name.clone()))?;
        (upload.key.name == *name && upload.received == upload.count).then_some(&*upload.key)
    }

    /// Checks what the bundle of a document declares. Returns false if it has no bundle. A plan may
    /// leave the name out of `sealedManifests`, and then assumes that every site can open it.
    pub(super) fn check_declared(&self, spec: &WorkloadSpec) -> Result<bool, Refusal> {
        let bundle = Bundle::of(&spec.manifests).filter(|one| self.is_bundle(&one.name));
        let own = bundle.as_ref().map(|bundle| &bundle.name);
        let mut named = spec.sealed().filter(|name| self.is_bundle(name));
        if named.any(|name| Some(name) != own || spec.secrets.contains(name)) {
            return Err(named_once());
        }

        let Some(bundle) = bundle else { return Ok(false) };
        form::kinds("spec.manifests[0].bundle.kinds", &bundle.kinds, self.limits().kinds)?;
        form::kinds(
            "spec.manifests[0].bundle.clusterKinds",
            &bundle.cluster_kinds,
            self.limits().kinds,
        )?;

        let odd = bundle.hosts.iter().find(|name| host(name).as_ref() != Some(name));
        odd.map_or(Ok(true), |name| {
            Err(form::wrong("spec.manifests[0].bundle.hosts", name, phrase::host_of_bundle()))
        })
    }

    /// Fails unless the log has all of a workload's bundle.
    pub(super) fn check_uploaded(&self, workload: &Workload) -> Result<(), Refusal> {
        if Bundle::of(&workload.spec.manifests).is_none() {
            return Ok(());
        }
        let name = workload.spec.bundle().ok_or_else(named_once)?;

        match self.uploaded_key(workload) {
            // A site may have been excluded since the upload.
            Some(key) => self.check_recipients("key.recipients", &key.sealed.recipients),
            None if self.bundle_key(workload).is_some() => Ok(()),
            None => Err(incomplete(name)),
        }
    }
}

fn incomplete(name: &SecretName) -> Refusal {
    conflict(phrase::bundle_incomplete(name))
}

fn named_once() -> Refusal {
    invalid("spec.sealedManifests", phrase::bundle_named_once())
}

/// Returns what a bundle with these manifests must declare.
#[must_use]
pub fn declare_bundle(name: SecretName, manifests: &[Document]) -> Bundle {
    let (kinds, cluster_kinds) = kinds_of(manifests);
    Bundle { name, kinds, cluster_kinds, hosts: hosts(manifests) }
}

/// Runs the checks that apply runs on plain manifests, on those of a workload's bundle. Also fails
/// if they have more than the bundle declares. A bundle runs nowhere without this.
pub fn check_bundled(workload: &Workload, manifests: &[Document]) -> Result<(), Refusal> {
    let declared = Bundle::of(&workload.spec.manifests).ok_or_else(named_once)?;
    if manifests.is_empty() {
        return Err(invalid("spec.manifests", phrase::at_least_one()));
    }

    let spec = WorkloadSpec { manifests: manifests.to_vec(), ..workload.spec.clone() };
    check_manifests(&workload.name, &spec, WorkloadLimits::of(BUNDLES))?;
    check_data(&spec, BUNDLES)?;

    let found = declare_bundle(declared.name.clone(), manifests);
    let fields = [
        ("bundle.kinds", found.kinds.is_subset(&declared.kinds)),
        ("bundle.clusterKinds", found.cluster_kinds.is_subset(&declared.cluster_kinds)),
        ("bundle.hosts", found.hosts.is_subset(&declared.hosts)),
    ];
    let lacking = fields.into_iter().find(|(_, is_declared)| !is_declared);
    lacking.map_or(Ok(()), |(field, _)| Err(invalid(field, phrase::bundle_undeclared())))
}
