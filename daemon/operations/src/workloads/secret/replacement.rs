//! Confirms that a secret has kept no confidential value. Until then, the log counts each member that
//! knew an earlier revision as knowing it.

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_identity::Precondition;
use verbund_machine::CONFIRMED_REPLACEMENTS;
use verbund_model::resource::{Bundle, Replacement, SealedSecret};
use verbund_model::view::Kind;
use verbund_model::{Command, OrgName, SecretName, WorkloadName};
use verbund_texts::{listed, t};

use super::recipients::Recipients;
use super::{Origin, SecretToSeal, existing, find};
use crate::members::former::Former;
use crate::workloads::placing;

/// Returns the command with which the owner confirms a secret.
#[must_use]
pub fn command(workload: &WorkloadName, name: &SecretName) -> String {
    format!(
        "verbund secret confirm-replaced {} --workload {workload}",
        SealedSecret::lasting_name(name)
    )
}

/// Returns the secret of this name, or else those of this lasting name, with their versions. Fails
/// if there is none.
pub async fn named(
    client: &Client,
    workload: &WorkloadName,
    name: &SecretName,
) -> Result<Vec<(u64, SealedSecret)>, Failure> {
    let mut all = Vec::from_iter(find(client, workload, name).await?);
    if all.is_empty() {
        let used = placing::workload(client, workload).await?.spec.sealed_manifests;
        for one in used.iter().filter(|one| SealedSecret::lasting_name(one) == name.as_str()) {
            all.push(existing(client, workload, one).await?);
        }
    }
    if all.is_empty() {
        return Err(crate::resource::none(Kind::Secret, &format!("{workload}.{name}")));
    }
    Ok(all)
}

/// Like [`named`], but leaves out secrets that only their recipients know.
pub async fn open(
    client: &Client,
    workload: &WorkloadName,
    name: &SecretName,
) -> Result<Vec<(u64, SealedSecret)>, Failure> {
    let mut all = named(client, workload, name).await?;
    let former = Former::read(client).await?;
    all.retain(|(_, secret)| has_other_readers(secret) || !former.knowing(secret).is_empty());
    Ok(all)
}

fn has_other_readers(secret: &SealedSecret) -> bool {
    secret.exposed.iter().ne(secret.sealed.recipients.keys()) || !secret.earlier_owners.is_empty()
}

/// Returns true if a member that knows a secret will not know its next values.
pub(crate) fn loses_readers(old: &SealedSecret, owner: &OrgName, to: &Recipients) -> bool {
    old.exposed.iter().any(|site| !to.contains_key(site)) || old.owners().any(|one| one != owner)
}

/// Describes what the owner confirms.
#[must_use]
pub fn statement(secret: &SealedSecret) -> String {
    if Bundle::is_name(secret.name.as_str()) {
        return t!("bundle-replaced-means", workload = secret.workload.as_str());
    }
    let (name, keys) = (format!("{}.{}", secret.workload, secret.name), &secret.sealed.keys);
    t!("secret-replaced-means", secret = name, keys = listed(keys))
}

/// Confirms the values that the secret has in this version. The log refuses if a former member
/// could read them.
#[must_use]
pub fn confirm(workload: WorkloadName, name: SecretName, version: u64) -> Change {
    Change {
        about: t!("about-confirm-replacement", secret = format!("{workload}.{name}")),
        command: Command::ConfirmReplacement(Replacement { workload, name }),
        precondition: Some(Precondition::Version(version)),
    }
}

/// Confirms values that were just generated. For others, returns a reminder if a former member may
/// still know some. `old` is the revision before them. Never fails, because the values are sealed.
pub(super) async fn settle(
    client: &Client,
    sealed: &SecretToSeal<'_>,
    revision: u64,
    old: Option<&SealedSecret>,
) -> Option<String> {
    let SecretToSeal { workload: owner, name, to, origin, .. } = *sealed;
    // Without `old`, it may inherit the readers of a deleted secret.
    let may_inherit = old.is_none_or(|old| loses_readers(old, &owner.organisation, to));
    if origin == Origin::Same || !(may_inherit || SealedSecret::is_of_manifests(name)) {
        return None;
    }

    let settled = async {
        let (version, secret) = existing(client, &owner.name, name).await?;
        // Before log format 9, new values have already ended the exposure.
        if !has_other_readers(&secret) {
            return Ok(None);
        }
        if origin == Origin::Generated && secret.sealed.revision == revision {
            return client
                .write_if(confirm(secret.workload, secret.name, version))
                .await
                .map(|_| None);
        }
        reminder(client, &secret).await
    };
    let unknown = |failure: Failure| t!("secret-exposure-unread", reason = failure.problem());
    settled.await.unwrap_or_else(|failure| Some(unknown(failure)))
}

/// Returns a reminder to confirm the next values of a secret, if a former member knows these.
pub(crate) async fn reminder(
    client: &Client,
    secret: &SealedSecret,
) -> Result<Option<String>, Failure> {
    let former = Former::read(client).await?;
    let (members, SealedSecret { workload, name, .. }) = (former.knowing(secret), secret);
    let is_needed = !members.is_empty() && client.has_format(CONFIRMED_REPLACEMENTS).await?;
    Ok(is_needed.then(|| {
        t!(
            "secret-unconfirmed",
            secret = format!("{workload}.{}", SealedSecret::lasting_name(name)),
            members = listed(members),
            command = command(workload, name)
        )
    }))
}
