//! Secrets of workloads, sealed here for the sites that may run them. No unencrypted value leaves
//! this process. [`setting`] has the rules by which a person sets one.

pub(crate) mod among;
pub mod lacking;
pub mod manifests;
pub mod outline;
pub mod recipients;
pub mod replacement;
pub mod setting;
pub mod values;

use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource, read_all};
use verbund_identity::{Precondition, sha256};
use verbund_keys::secret::{SealingContext, What};
use verbund_keys::{SecretValues, seal_secret};
use verbund_model::resource::{SealedSecret, Site, Workload};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, Hash, SecretName, WorkloadName};
use verbund_texts::t;

use self::recipients::Recipients;

/// Returns a secret and its version, if it exists.
pub async fn find(
    client: &Client,
    workload: &WorkloadName,
    name: &SecretName,
) -> Result<Option<(u64, SealedSecret)>, Failure> {
    let Some(read) = client.get(Kind::Secret, &format!("{workload}.{name}")).await? else {
        return Ok(None);
    };
    Ok(Some((read.value.metadata.resource_version, from_resource(&read.value)?)))
}

/// Like [`find`]. Fails if the secret does not exist.
pub async fn existing(
    client: &Client,
    workload: &WorkloadName,
    name: &SecretName,
) -> Result<(u64, SealedSecret), Failure> {
    let found = find(client, workload, name).await?;
    found.ok_or_else(|| crate::resource::none(Kind::Secret, &format!("{workload}.{name}")))
}

/// Deletes a secret. The log refuses if it does not exist.
#[must_use]
pub fn delete(workload: WorkloadName, name: SecretName) -> Change {
    Change {
        about: t!("about-delete-secret", secret = format!("{workload}.{name}")),
        command: Command::DeleteSecret { workload, name },
        precondition: Some(Precondition::Exists),
    }
}

/// Returns all sites, including excluded ones.
pub async fn sites(client: &Client) -> Result<Vec<Site>, Failure> {
    read_all(client, Kind::Site).await
}

pub struct SecretToSeal<'a> {
    pub workload: &'a Workload,
    pub name: &'a SecretName,
    pub values: &'a SecretValues,
    pub to: &'a Recipients,
    pub origin: Origin,
}

/// Where the values of a revision come from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// The secret already has them.
    Same,
    /// The user has given them, and may have kept some.
    Given,
    /// They were generated for this revision.
    Generated,
}

/// A secret that was sealed.
pub struct Put {
    pub revision: u64,
    /// The digest of its ciphertext.
    pub ciphertext: Hash,
    /// A translated description of the change.
    pub about: String,
    pub accepted: Accepted,
    /// A translated reminder, if the secret stays exposed until its owner confirms the new values.
    pub reminder: Option<String>,
}

/// Seals values and writes them to the state.
pub async fn put(
    client: &Client,
    to_seal: &SecretToSeal<'_>,
    delegated: bool,
    old: Option<(u64, SealedSecret)>,
) -> Result<Put, Failure> {
    let SecretToSeal { workload, name, values, to, origin } = *to_seal;
    let same = old.as_ref().filter(|_| origin == Origin::Same);
    // After a handover, the same values stay with the organisation that chose them.
    let organisation = same.map_or(&workload.organisation, |(_, old)| &old.organisation);
    let revision = old.as_ref().map_or(1, |(_, old)| old.sealed.revision.saturating_add(1));
    // The federation is the one that the context has pinned, whatever a daemon answers.
    let context = SealingContext {
        federation: &client.context().federation,
        what: What::Secret { organisation, workload: &workload.name, name },
        revision,
    };
    let sealed = seal_secret(&context, values, to)?;
    let ciphertext = sha256(&sealed.ciphertext.0);

    let about =
        t!("about-secret", secret = format!("{}.{name}", workload.name), revision = revision);
    let precondition =
        Some(old.as_ref().map_or(Precondition::Absent, |old| Precondition::Version(old.0)));
    let command = Command::ApplySecret {
        workload: workload.name.clone(),
        name: name.clone(),
        sealed,
        same_values: same.is_some(),
        delegated,
    };
    let accepted = client.write_if(Change { about: about.clone(), command, precondition }).await?;

    let reminder =
        replacement::settle(client, to_seal, revision, old.as_ref().map(|old| &old.1)).await;
    Ok(Put { revision, ciphertext, about, accepted, reminder })
}
