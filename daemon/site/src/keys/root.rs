//! Replaces the root of a site. The next one is created where the current one is kept, without a
//! network if necessary. Coordinators agree to it, and at the end the site removes the former one.

use std::path::{Path, PathBuf};
use std::time::Duration;

use time::OffsetDateTime;
use verbund_client::Change;
use verbund_client::failure::Failure;
use verbund_config::files;
use verbund_identity::{CaCertificate, key_id};
use verbund_keys::{CertificateError, SiteKeys, TokenUri};
use verbund_model::resource::{Action, AuthorityStep, Der, NewRoot, Site, Voucher};
use verbund_model::{Command, KeyId, SiteName};
use verbund_operations::key_cost::passphrase_cost;
use verbund_texts::t;

use crate::local_site::LocalSite;
use crate::passphrases::Passphrases;
use crate::unlocking::Unlocking;

/// A trust anchor that a site wants its coordinators to accept.
pub struct NextAnchor {
    pub site: SiteName,
    /// The file that goes to the coordinators.
    pub file: PathBuf,
    /// The pin by which the coordinators recognise it.
    pub pin: String,
}

/// Creates the next root beside the current one, or in `custody`, and writes the request to the
/// coordinators.
pub fn prepare(
    local: &LocalSite,
    custody: Option<TokenUri>,
    valid: Duration,
    out: &Path,
    passphrases: &Passphrases,
    tell: &mut dyn FnMut(&str),
) -> Result<NextAnchor, Failure> {
    let keys = local.keys();
    let unlocking =
        Unlocking::of_root(passphrases.of_site(local.config.as_ref(), tell), &keys, custody)?;
    let (present, next) = (unlocking.as_stored(), unlocking.access());
    let now = OffsetDateTime::now_utc();
    let made = SiteKeys::next_root(&keys, &present, &next, passphrase_cost(), valid, now)?;
    let unnamed = || CertificateError::Form { reason: "it contains no trust domain".to_owned() };
    let site = made.certificate.info()?.trust_domain.ok_or_else(unnamed)?.site;
    if made.link.info()?.not_after < now {
        tell(&t!("root-expired-next"));
    }

    let voucher = Voucher::Root { link: Der(made.link.into_der()) };
    let certificate = Der(made.certificate.into_der());
    hand_over(out, &NewRoot { site, certificate, voucher }, false)
}

/// Writes the request to the coordinators. Unlike a root's link, a CA's signature does not show that
/// the CA has expired, so the form of the file shows it.
pub(super) fn hand_over(
    out: &Path,
    new: &NewRoot,
    has_ca_expired: bool,
) -> Result<NextAnchor, Failure> {
    let NewRoot { site, certificate, voucher } = new.clone();
    let pin = CaCertificate::from_der(&certificate.0)?.spki_hash.to_string();

    let mut text = if has_ca_expired {
        serde_json::to_vec_pretty(new)?
    } else {
        serde_json::to_vec_pretty(&Action::ReplaceAnchor {
            site: site.clone(),
            certificate,
            voucher,
        })?
    };
    text.push(b'\n');
    files::create(out, &text).map_err(|error| {
        Failure::new(t!(
            "file-unwritable",
            path = out.display().to_string(),
            reason = verbund_errors::chain(&error)
        ))
    })?;
    Ok(NextAnchor { site, file: out.to_owned(), pin })
}

/// A trust anchor of the site.
pub struct Anchor {
    /// The id of its key.
    pub id: KeyId,
    pub pin: String,
    /// Whether it replaces the others.
    pub is_next: bool,
    /// Whether it is an issuing CA, as below an authority's PKI.
    pub is_ca: bool,
}

pub fn anchors(site: &Site) -> Result<Vec<Anchor>, Failure> {
    let cas: Vec<KeyId> =
        site.authorities.iter().map(|ca| &ca.key).chain([&site.issuing_key]).map(key_id).collect();
    let anchor = |der: &Der| {
        let anchor = CaCertificate::from_der(&der.0)?;
        let id = key_id(&anchor.key);
        let is_next = site.succession.as_ref().is_some_and(|next| next.anchor == id);
        Ok(Anchor { id, pin: anchor.spki_hash.to_string(), is_next, is_ca: cas.contains(&id) })
    };
    site.anchors.iter().map(anchor).collect()
}

/// Returns the roots that the next one has replaced. Fails if there are none.
pub fn former(site: &Site) -> Result<Vec<Anchor>, Failure> {
    let mut former = anchors(site)?;
    former.retain(|anchor| !anchor.is_next && !anchor.is_ca);
    if site.succession.is_none() || former.is_empty() { Err(nothing()) } else { Ok(former) }
}

/// Returns the change that removes a root.
#[must_use]
pub fn drop_root(site: &Site, key: KeyId) -> Change {
    let about = t!("about-replace-root", site = site.name.to_string());
    let command =
        Command::RotateAuthority { site: site.name.clone(), step: AuthorityStep::DropRoot { key } };
    Change { about, command, precondition: None }
}

/// Fails if the next trust anchor is a CA below an authority's PKI, which cannot be withdrawn as a
/// root.
pub fn check_withdrawable(site: &Site) -> Result<(), Failure> {
    if anchors(site)?.iter().any(|anchor| anchor.is_next && anchor.is_ca) {
        Err(nothing())
    } else {
        Ok(())
    }
}

/// Withdraws the next root. Returns the change that removes it, or `None` if the coordinators have
/// not agreed to it yet and only its file was deleted here. Fails if there is no next root.
pub fn withdraw(site: &Site, keys: &Path) -> Result<Option<Change>, Failure> {
    match &site.succession {
        Some(succession) => Ok(Some(drop_root(site, succession.anchor))),
        None if SiteKeys::forget_next_root(keys)? => Ok(None),
        None => Err(nothing()),
    }
}

/// Returns the failure for a site whose root is not being replaced.
fn nothing() -> Failure {
    Failure::new(t!("root-none")).remedy(t!("root-none-remedy"))
}
