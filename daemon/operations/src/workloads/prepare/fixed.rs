//! The sealed secrets with the Secrets from the manifests, without generated values.
//!
//! One secret is replaced in place. Several cannot be replaced at once, so a changed part gets a new
//! name. It has no effect until the workload's document names it, and the former parts are deleted
//! after that. The names are random, so that two commands never write the same part.

use std::collections::BTreeSet;

use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_keys::SecretValues;
use verbund_machine::CONFIRMED_REPLACEMENTS;
use verbund_model::resource::{SealedSecret, Workload};
use verbund_model::view::{Kind, Resource};
use verbund_model::{SecretName, WorkloadName};
use verbund_texts::{millis_of, t};

use super::note::Note;
use super::{FIXED, Part, existing};
use crate::members::former::Former;
use crate::workloads::secret;

/// Milliseconds after which a command no longer submits the document for its parts.
const ABANDONED: u64 = 3_600_000;

/// Returns a secret for each of these values. `now` is the workload in the state.
pub(super) async fn parts(
    client: &Client,
    workload: &WorkloadName,
    now: Option<&Workload>,
    mut all: Vec<SecretValues>,
) -> Result<Vec<Part>, Failure> {
    if all.len() <= 1 {
        let Some(values) = all.pop() else { return Ok(Vec::new()) };
        let (name, old) = existing(client, workload, FIXED.to_owned()).await?;
        let note = old.as_ref().and_then(|(_, old)| Note::read(client, old));
        let same = note.is_some_and(|note| note.is_of(&values));
        return Ok(vec![Part { name, values, old, same, delegated: false }]);
    }

    let named = now
        .iter()
        .flat_map(|now| &now.spec.sealed_manifests)
        .filter(|name| SealedSecret::is_part(name));
    let named: BTreeSet<&SecretName> = named.collect();
    let (mut missing, mut known) = (named.clone(), Vec::new());
    for (name, resource) in stored(client, workload, &[]).await? {
        missing.remove(&name);
        let old: SealedSecret = from_resource(&resource)?;
        let note = Note::read(client, &old).filter(|_| SealedSecret::is_part(&name));
        known.extend(note.map(|note| (note, (resource.metadata.resource_version, old))));
    }

    // The owner confirms all parts together, so those that a former member knows change together.
    if all.iter().any(|values| !known.iter().any(|(note, _)| note.is_of(values)))
        && client.has_format(CONFIRMED_REPLACEMENTS).await?
    {
        let former = Former::read(client).await?;
        known.retain(|(_, (_, old))| former.knowing(old).is_empty());
    }

    let (mut parts, mut changed) = (Vec::new(), Vec::new());
    for values in all {
        match known.iter().find(|(note, _)| note.is_of(&values)) {
            Some((_, old)) => {
                let (name, old) = (old.1.name.clone(), Some(old.clone()));
                parts.push(Part { name, values, old, same: true, delegated: false });
            }
            None => changed.push(values),
        }
    }

    // A document names parts that do not exist if the workload fitted no site. They are sealed under
    // these names only if that completes the same release.
    let completes = changed.len() == missing.len()
        && parts.len() + missing.len() == named.len()
        && parts.iter().all(|part| named.contains(&part.name));
    let mut awaited = missing.into_iter().filter(|_| completes).cloned();

    for values in changed {
        let name = awaited.next().map_or_else(new_name, Ok)?;
        parts.push(Part { name, values, old: None, same: false, delegated: false });
    }
    Ok(parts)
}

fn new_name() -> Result<SecretName, Failure> {
    format!("{FIXED}-{:08x}", rand::random::<u32>()).parse().map_err(Failure::internal)
}

/// The parts that a workload needs, and those that may be deleted.
pub(super) struct Cleanup<'a> {
    /// The version of the workload in the state.
    pub(super) version: u64,
    /// Its secrets.
    pub(super) named: BTreeSet<&'a SecretName>,
    /// The parts of this command.
    pub(super) own: BTreeSet<&'a SecretName>,
    /// True while the document of this command may still name those.
    pub(super) keeps_own: bool,
}

impl Cleanup<'_> {
    /// Deletes the parts of the last release, and of commands that have ended without their document.
    /// A recent part that is newer than the workload may belong to a command that still runs.
    pub(super) async fn run(
        &self,
        client: &Client,
        workload: &WorkloadName,
    ) -> Result<(), Failure> {
        let all = stored(client, workload, &["revision"]).await?;
        let has_parts = self.named.iter().any(|name| SealedSecret::is_part(name));
        let is_missing = |name: &SecretName| {
            SealedSecret::is_of_manifests(name) && all.iter().all(|(there, _)| there != name)
        };

        // Until the workload has all its parts, the others are the only Secrets in the log.
        if self.named.iter().any(|name| is_missing(name)) {
            return Ok(());
        }

        for (name, Resource { metadata, .. }) in all {
            let is_old = millis_of(&metadata.changed)
                .is_some_and(|at| at + ABANDONED < verbund_client::now());
            let is_over = match self.own.contains(&name) {
                true => !self.keeps_own,
                false => is_old || metadata.resource_version < self.version,
            };
            if is_over
                && !self.named.contains(&name)
                && (SealedSecret::is_part(&name)
                    || (has_parts && SealedSecret::is_of_manifests(&name)))
            {
                client.write_if(secret::delete(workload.clone(), name.clone())).await?;
                Note::remove(client, workload, &name);
            }
        }
        Ok(())
    }
}

/// Fails if two Secrets, for different clusters, have the same name. Only one could be sealed.
pub(super) fn check_unique(workload: &WorkloadName, secrets: &[String]) -> Result<(), Failure> {
    let mut seen = BTreeSet::new();

    secrets.iter().find(|name| !seen.insert(*name)).map_or(Ok(()), |secret| {
        let (workload, secret) = (workload.as_str(), secret.as_str());
        Err(Failure::new(t!("limit-secret-twice", workload = workload, secret = secret)))
    })
}

/// Fails if a document from `verbund get` names a part that a later `apply` has replaced, or has
/// Secrets of its own beside parts, which would hide them.
pub(super) fn check_named(
    workload: &Workload,
    now: Option<&Workload>,
    own: &SecretValues,
) -> Result<(), Failure> {
    let current: BTreeSet<_> = now.iter().flat_map(|now| &now.spec.sealed_manifests).collect();
    let has_parts = current.iter().any(|name| SealedSecret::is_part(name));
    let is_gone = |name: &&SecretName| {
        (SealedSecret::is_part(name) || (has_parts && SealedSecret::is_of_manifests(name)))
            && !current.contains(name)
    };

    let (named, workload) = (&workload.spec.sealed_manifests, workload.name.as_str());
    if let Some(part) = named.iter().find(is_gone) {
        return Err(Failure::new(t!("limit-part-gone", workload = workload, part = part.as_str())));
    }
    if named.iter().any(SealedSecret::is_part) && !own.is_empty() {
        return Err(Failure::new(t!("limit-parts-beside", workload = workload)));
    }
    Ok(())
}

/// Returns a workload without the names of its parts, which differ at each sealing.
pub(in crate::workloads) fn without_part_names(workload: &Workload) -> Workload {
    let mut workload = workload.clone();
    let name = |name: SecretName| {
        FIXED.parse().ok().filter(|_| SealedSecret::is_part(&name)).unwrap_or(name)
    };
    workload.spec.sealed_manifests = workload.spec.sealed_manifests.into_iter().map(name).collect();
    workload
}

/// Returns the secrets of a workload with these fields, or with all.
async fn stored(
    client: &Client,
    workload: &WorkloadName,
    fields: &[&str],
) -> Result<Vec<(SecretName, Resource)>, Failure> {
    let all = client.list_some(Kind::Secret, &format!("spec.workload={workload}"), fields).await?;

    let prefix = format!("{workload}.");
    let named = |one: Resource| Some((one.metadata.name.strip_prefix(&prefix)?.parse().ok()?, one));
    Ok(all.value.into_iter().filter_map(named).collect())
}
