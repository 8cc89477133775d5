//! Replaces the sealing key of a site. The site seals its secrets again for the new key. Until
//! then the former key is kept, and the daemon opens with both.

use std::path::Path;

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, read_all};
use verbund_keys::secret::SealingContext;
use verbund_keys::{SiteKeys, TokenUri, reseal_secret};
use verbund_model::resource::{ReportedFinding, Sealed, SealedSecret, Site};
use verbund_model::view::Kind;
use verbund_model::{Command, PublicKey};
use verbund_operations::key_cost::passphrase_cost;
use verbund_texts::{listed, t};

use crate::local_site::LocalSite;
use crate::passphrases::Passphrases;
use crate::service;
use crate::unlocking::Unlocking;

/// A site's next key.
pub struct Next {
    pub key: PublicKey,
    pub announcement: Change,
    /// The changes that seal the site's secrets for it. They are ready beforehand, because the site
    /// can take no workload with secrets between the announcement and them.
    pub resealing: Vec<Change>,
}

/// Creates the next key, in `custody` or where the others are.
pub async fn prepare(
    client: &Client,
    site: &Site,
    local: &LocalSite,
    custody: Option<TokenUri>,
    passphrases: &Passphrases,
    tell: &mut dyn FnMut(&str),
) -> Result<Next, Failure> {
    let mut secrets = all_secrets(client).await?;
    secrets.retain(|secret| secret.sealed.recipients.contains_key(&site.name));

    let (source, keys) =
        (passphrases.of_site_beside_own(local.config.as_ref(), tell), local.keys());
    let unlocking = Unlocking::to_add(source, &keys, custody)?;
    let key = SiteKeys::new_sealing(&keys, &unlocking.access(), passphrase_cost())?;
    // The daemon opens it as soon as the log names it.
    service::hand_over(&local.data_dir)?;
    let about = t!("about-rotate-sealing", site = site.name.to_string());
    let command = Command::ReplaceSealingKey { site: site.name.clone(), key: key.clone() };
    let announcement = Change { about, command, precondition: None };

    let mut resealing = Vec::new();
    if !secrets.is_empty() {
        // The key may be replaced because it was lost. The caller then names the secrets that are left.
        match SiteKeys::open(&keys, unlocking.as_stored()) {
            Ok(opened) => resealing
                .extend(secrets.iter().filter_map(|one| reseal(client, &opened, one, &key))),
            Err(error) => tell(Failure::from(error).problem()),
        }
    }

    Ok(Next { key, announcement, resealing })
}

/// Returns the secrets of all organisations. Fails if some may be hidden, because they may need a
/// former key.
async fn all_secrets(client: &Client) -> Result<Vec<SealedSecret>, Failure> {
    let secrets = read_all(client, Kind::Secret).await?;
    if client.sees_part() {
        return Err(Failure::new(t!("keys-sealing-hidden")).remedy(t!("access-all-remedy")));
    }
    Ok(secrets)
}

/// Returns the change that seals a secret for the site's next key, if the site can open it.
fn reseal(
    client: &Client,
    keys: &SiteKeys,
    secret: &SealedSecret,
    next: &PublicKey,
) -> Option<Change> {
    let (site, SealedSecret { workload, name, sealed, .. }) =
        (keys.trust_domain().site.clone(), secret);
    let context = SealingContext::of(&client.context().federation, secret);
    let to = [(site.clone(), next.clone())].into();
    let recipients =
        reseal_secret(&*keys.opener_of(sealed), &site, &context, sealed, &to).ok()?.ok()?;

    let (workload, name, revision) = (workload.clone(), name.clone(), sealed.revision);
    let about = t!("about-reseal", secret = format!("{workload}.{name}"), revision = revision);
    let command = Command::ResealSecret { site, workload, name, revision, recipients };
    Some(Change { about, command, precondition: None })
}

/// Puts the next key into use after it was announced. Returns what is still sealed for a former
/// one, also if a change was refused.
pub async fn settle(
    client: &Client,
    site: Site,
    keys: &Path,
    key: PublicKey,
    resealing: Vec<Change>,
) -> Result<Left, Failure> {
    SiteKeys::settle_sealing(keys)?;
    if !resealing.is_empty() {
        client.write_all(resealing).await?;
    }
    Left::read(client, &Site { sealing_key: key, ..site }).await
}

/// Fails if something still needs the site's former keys, and names it.
pub async fn check_needless(client: &Client, site: &Site) -> Result<(), Failure> {
    let left = Left::read(client, site).await?;
    if left.is_empty() {
        return Ok(());
    }
    let (secrets, findings) = (left.secret_names(), left.finding_names());
    Err(Failure::new(t!("keys-sealing-needed", secrets = secrets, findings = findings))
        .remedy(t!("keys-sealing-needed-remedy"))
        .exit_with(Exit::CheckFailed))
}

/// Secrets and findings that are sealed for a site with another key than its current one.
pub struct Left {
    pub secrets: Vec<SealedSecret>,
    /// Findings with sealed details.
    pub findings: Vec<ReportedFinding>,
}

impl Left {
    async fn read(client: &Client, site: &Site) -> Result<Self, Failure> {
        let is_left = |sealed: &Sealed| {
            sealed
                .recipients
                .get(&site.name)
                .is_some_and(|recipient| recipient.key != site.sealing_key)
        };
        let mut secrets = all_secrets(client).await?;
        secrets.retain(|secret| is_left(&secret.sealed));
        let mut findings: Vec<ReportedFinding> = read_all(client, Kind::Finding).await?;
        findings.retain(|finding| finding.sealed.as_ref().is_some_and(is_left));
        Ok(Self { secrets, findings })
    }

    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.secrets.is_empty() && self.findings.is_empty()
    }

    /// Returns the names of the secrets, for a sentence.
    #[must_use]
    pub fn secret_names(&self) -> String {
        listed(self.secrets.iter().map(|secret| format!("{}.{}", secret.workload, secret.name)))
    }

    /// Returns the names of the findings, for a sentence.
    #[must_use]
    pub fn finding_names(&self) -> String {
        listed(self.findings.iter().map(|finding| &finding.name))
    }
}
