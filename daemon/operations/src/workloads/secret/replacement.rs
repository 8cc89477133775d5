//! Confirms that a secret has kept no confidential value. Until then, the log counts each site that
//! could open an earlier revision as knowing it.

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_identity::Precondition;
use verbund_model::resource::{Bundle, Replacement, SealedSecret};
use verbund_model::{Command, SecretName, WorkloadName};
use verbund_texts::{listed, t};

use super::{Origin, SecretToSeal, existing};
use crate::members::former::Former;

/// Confirms the values that the secret has in this version. The log refuses if an excluded member
/// could read them.
#[must_use]
pub fn confirm(workload: WorkloadName, name: SecretName, version: u64) -> Change {
    Change {
        about: t!("about-confirm-replacement", secret = format!("{workload}.{name}")),
        command: Command::ConfirmReplacement(Replacement { workload, name }),
        precondition: Some(Precondition::Version(version)),
    }
}

/// Returns the command with which the owner confirms it.
#[must_use]
pub fn command(workload: &WorkloadName, name: &SecretName) -> String {
    format!("verbund secret confirm-replaced {name} --workload {workload}")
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

/// Confirms values that were just generated. For given values, returns a reminder if a former
/// member may still know some. `old` is the revision before them.
pub(super) async fn settle(
    client: &Client,
    sealed: &SecretToSeal<'_>,
    old: Option<&SealedSecret>,
) -> Result<Option<String>, Failure> {
    let SecretToSeal { workload: owner, name, to, origin, .. } = *sealed;
    let has_others = |one: &SealedSecret| one.exposed.iter().any(|site| !to.contains_key(site));
    if !old.is_some_and(has_others) && !SealedSecret::is_of_manifests(name) {
        return Ok(None);
    }

    match origin {
        Origin::Same => Ok(None),
        Origin::Generated => {
            let (version, secret) = existing(client, &owner.name, name).await?;
            // Before log format 9, new values have already ended the exposure.
            if has_others(&secret) {
                client.write_if(confirm(secret.workload, secret.name, version)).await?;
            }
            Ok(None)
        }
        Origin::Given => {
            let read = async {
                let (_, secret) = existing(client, &owner.name, name).await?;
                if has_others(&secret) { reminder(client, &secret, name).await } else { Ok(None) }
            };
            let unread =
                |failure: Failure| t!("secret-exposure-unread", reason = failure.problem());
            Ok(read.await.unwrap_or_else(|failure| Some(unread(failure))))
        }
    }
}

/// Returns a reminder to confirm the secret `name`, if a former member knows the values of `known`.
pub(crate) async fn reminder(
    client: &Client,
    known: &SealedSecret,
    name: &SecretName,
) -> Result<Option<String>, Failure> {
    let former = Former::read(client).await?;
    let (sites, workload) = (former.knowing(known), &known.workload);
    Ok((!sites.is_empty()).then(|| {
        t!(
            "secret-unconfirmed",
            secret = format!("{workload}.{name}"),
            sites = listed(sites),
            command = command(workload, name)
        )
    }))
}
