//! Confirms that a secret has kept no confidential value. Until then, the log counts each site that
//! could open an earlier revision as knowing it.

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_identity::Precondition;
use verbund_machine::CONFIRMED_REPLACEMENTS;
use verbund_model::resource::{Bundle, Replacement, SealedSecret};
use verbund_model::view::Kind;
use verbund_model::{Command, SecretName, WorkloadName};
use verbund_texts::{listed, t};

use super::{Origin, SecretToSeal, existing, find};
use crate::members::former::Former;
use crate::workloads::placing;

/// Returns the name under which a user confirms a secret. Bundles and parts get a new name when they
/// change, so a command that is printed before cannot have it.
fn lasting_name(name: &SecretName) -> &str {
    match name.as_str() {
        bundle if Bundle::is_name(bundle) => "bundle",
        _ if SealedSecret::is_part(name) => SealedSecret::OF_MANIFESTS,
        other => other,
    }
}

/// Returns the command with which the owner confirms a secret.
#[must_use]
pub fn command(workload: &WorkloadName, name: &SecretName) -> String {
    format!("verbund secret confirm-replaced {} --workload {workload}", lasting_name(name))
}

/// Returns the secrets that this command means, with their versions. Leaves out those that only
/// their recipients know. Fails if it means none.
pub async fn open(
    client: &Client,
    workload: &WorkloadName,
    name: &SecretName,
) -> Result<Vec<(u64, SealedSecret)>, Failure> {
    let mut all = Vec::from_iter(find(client, workload, name).await?);
    if all.is_empty() {
        let used = placing::workload(client, workload).await?.spec.sealed_manifests;
        for one in used.iter().filter(|one| lasting_name(one) == name.as_str()) {
            all.push(existing(client, workload, one).await?);
        }
    }
    if all.is_empty() {
        return Err(crate::resource::none(Kind::Secret, &format!("{workload}.{name}")));
    }

    let former = Former::read(client).await?;
    all.retain(|(_, secret)| {
        has_other_readers(secret)
            || !former.knowing(secret).is_empty()
            || former.organisations.contains(&secret.organisation)
    });
    Ok(all)
}

fn has_other_readers(secret: &SealedSecret) -> bool {
    secret.exposed.iter().ne(secret.sealed.recipients.keys())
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
    let loses_readers = old.is_some_and(|old| old.exposed.iter().any(|one| !to.contains_key(one)));
    if origin == Origin::Same || !(loses_readers || SealedSecret::is_of_manifests(name)) {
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
    let (sites, SealedSecret { workload, name, .. }) = (former.knowing(secret), secret);
    let is_needed = !sites.is_empty() && client.has_format(CONFIRMED_REPLACEMENTS).await?;
    Ok(is_needed.then(|| {
        t!(
            "secret-unconfirmed",
            secret = format!("{workload}.{}", lasting_name(name)),
            sites = listed(sites),
            command = command(workload, name)
        )
    }))
}
