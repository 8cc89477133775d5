//! `secret reseal --data-dir`: a site that can open a secret seals it for further sites, with its
//! own sealing key. The values never leave this process.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_identity::Precondition;
use verbund_join::enrolment::Enrolment;
use verbund_keys::secret::SealingContext;
use verbund_keys::{PassphraseSource, SiteKeys, reseal_secret};
use verbund_model::resource::SealedSecret;
use verbund_model::view::Kind;
use verbund_model::{Command, SecretName, SiteName, WorkloadName};
use verbund_operations::workloads::secret::recipients::{self, Recipients};
use verbund_operations::workloads::secret::{Put, existing};
use verbund_texts::t;

use crate::local_site::keys_directory;
use crate::unlocking::Unlocking;

/// A secret, and the sites that would be added to its recipients.
pub struct Preview {
    secret: SealedSecret,
    version: u64,
    keys: PathBuf,
    /// Empty if the secret is already sealed for the present keys of all wanted sites.
    pub added: Recipients,
}

impl Preview {
    /// Returns all recipients, old and new.
    #[must_use]
    pub fn recipients(&self) -> BTreeSet<SiteName> {
        self.added.keys().chain(self.secret.sealed.recipients.keys()).cloned().collect()
    }
}

/// Finds the sites to add: those in `sites`, or else those at which the workload might run. The
/// secret of a deleted workload only follows the keys of its recipients. Fails unless the secret's
/// author has delegated this, and `directory` belongs to the same federation.
pub async fn preview(
    client: &Client,
    directory: &Path,
    workload: &WorkloadName,
    name: &SecretName,
    sites: &[SiteName],
) -> Result<Preview, Failure> {
    let (version, secret) = existing(client, workload, name).await?;
    if !secret.delegated {
        let problem = t!("secret-not-delegated", secret = format!("{workload}.{name}"));
        let remedy = t!("secret-not-delegated-remedy", organisation = secret.organisation.as_str());
        return Err(Failure::new(problem).remedy(remedy));
    }

    let (enrolment, _) = Enrolment::read(directory)?;
    if enrolment.federation != client.context().federation {
        let path = directory.display().to_string();
        return Err(Failure::new(t!("node-other-federation", path = path)));
    }

    let is_deleted = client.get(Kind::Workload, workload.as_str()).await?.is_none();
    let mut added = if is_deleted && sites.is_empty() {
        recipients::present(client, &secret).await?
    } else {
        recipients::resolve(client, workload, sites).await?
    };
    added.retain(|site, key| secret.sealed.recipients.get(site).is_none_or(|old| old.key != *key));
    Ok(Preview { secret, version, keys: keys_directory(directory), added })
}

/// Opens the site's keys, and adds the recipients. Fails if the secret has changed since the
/// preview.
pub async fn submit(
    client: &Client,
    preview: &Preview,
    passphrase: PassphraseSource,
) -> Result<Put, Failure> {
    let Preview { secret, version, keys, added } = preview;
    let keys = SiteKeys::open(keys, Unlocking::to_open(passphrase, keys)?.access())?;
    let site = keys.trust_domain().site.clone();

    let context = SealingContext::of(&client.context().federation, secret);
    let recipients =
        reseal_secret(&*keys.opener_of(&secret.sealed), &site, &context, &secret.sealed, added)??;

    let (workload, name, revision) =
        (secret.workload.clone(), secret.name.clone(), context.revision);
    let about = t!("about-reseal", secret = format!("{workload}.{name}"), revision = revision);
    let command = Command::ResealSecret { site, workload, name, revision, recipients };
    let precondition = Some(Precondition::Version(*version));
    let accepted = client.write_if(Change { about: about.clone(), command, precondition }).await?;
    let ciphertext = verbund_identity::sha256(&secret.sealed.ciphertext.0);
    Ok(Put { revision, ciphertext, about, accepted, reminder: None })
}
