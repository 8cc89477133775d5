//! Replaces a site's root. The next root is stored beside the current one until the federation has
//! dropped that:
//!
//! ```text
//! root-new.key   key of the next root; can be kept elsewhere, like the current one's          sealed
//! root-new.pem   its certificate                                                              public
//! root-link.pem  the former root's certificate for the next one, and its own certificate      public
//! ```
//!
//! The link stays after the former root was removed. With it, clients that pinned the former root
//! can verify the current one.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use time::OffsetDateTime;
use verbund_identity::key_id;
use verbund_model::KeyId;
use verbund_model::resource::Site;

use super::authorities::{self, make_key, remove, rename};
use super::{
    Anchor, MAX_PUBLIC, ROOT_CERTIFICATE, ROOT_KEY, SiteKeys, SiteKeysError, read_certificate,
    read_key, read_site, unlock,
};
use crate::certificate::{Certificate, CertificateError, is_signed_by, link_root, make_root};
use crate::custody::{Access, KdfParameters, KeyLabel};
use crate::files;

pub(super) const NEXT_KEY: &str = "root-new.key";
const NEXT_CERTIFICATE: &str = "root-new.pem";
const LINK: &str = "root-link.pem";

/// A root that will replace a site's current one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NextRoot {
    pub certificate: Certificate,
    /// Issued by the current root, for the name and key of the next one.
    pub link: Certificate,
}

/// Returns the site's roots with the file names of their keys, starting with the current one.
fn roots(dir: &Path) -> Result<Vec<(Certificate, &'static str)>, SiteKeysError> {
    let remedy = "the root's certificate must stay here, only its key may be moved away; bring the certificate back";
    let present = read_certificate(&dir.join(ROOT_CERTIFICATE), remedy)?;
    let next = next(dir)?.map(|next| (next, NEXT_KEY));
    Ok([(present, ROOT_KEY)].into_iter().chain(next).collect())
}

fn next(dir: &Path) -> Result<Option<Certificate>, SiteKeysError> {
    match read_certificate(&dir.join(NEXT_CERTIFICATE), "") {
        Err(SiteKeysError::Missing { .. }) => Ok(None),
        other => other.map(Some),
    }
}

/// Returns the root that issued a CA's certificate, with the file name of its key.
pub(super) fn root_above(
    dir: &Path,
    ca: &Certificate,
) -> Result<Option<(Certificate, &'static str)>, SiteKeysError> {
    Ok(roots(dir)?.into_iter().find(|(root, _)| is_signed_by(ca, root)))
}

/// Returns the root that issues CA certificates now. That is the next root, if there is one.
pub(super) fn issuing_root(dir: &Path) -> Result<(Certificate, &'static str), SiteKeysError> {
    let last = roots(dir)?.pop();
    // `roots` always returns at least the current one.
    last.ok_or_else(|| SiteKeysError::Missing {
        path: dir.join(ROOT_CERTIFICATE),
        remedy: "bring it back",
    })
}

fn id_of(path: &Path, certificate: &Certificate) -> Result<KeyId, SiteKeysError> {
    let content = |reason: String| SiteKeysError::Content { path: path.to_owned(), reason };
    let info = certificate.info().map_err(|error| content(error.to_string()))?;
    info.key_id.ok_or_else(|| content("the key is neither on P-256 nor on P-384".to_owned()))
}

impl SiteKeys {
    /// Creates the site's next root in `dir`, with its key in a file or token according to `next`.
    /// The current root issues the link to it, so its key must be in `dir`, and `present` must open
    /// it. After an interruption, the next run continues with the same key.
    pub fn next_root(
        dir: &Path,
        present: &Access<'_>,
        next: &Access<'_>,
        kdf: KdfParameters,
        validity: Duration,
        now: OffsetDateTime,
    ) -> Result<NextRoot, SiteKeysError> {
        let site = read_site(dir)?;
        files::check_directory(dir)?;
        if site.anchor == Anchor::AuthorityPki {
            let remedy = "this site does not have its own root; its trust anchor is the CA, which you replace with \
                `verbund keys rotate ca`";
            return Err(SiteKeysError::Missing { path: dir.join(ROOT_KEY), remedy });
        }

        let root_key = unlock(&dir.join(ROOT_KEY), KeyLabel::SiteRoot, present)?;
        let root = read_certificate(
            &dir.join(ROOT_CERTIFICATE),
            "keep the root's certificate next to its key",
        )?;

        let path = dir.join(NEXT_KEY);
        let key = if path.exists() {
            read_key(&path, KeyLabel::SiteRoot)?
        } else {
            make_key(&path, KeyLabel::SiteRoot, &site.trust_domain, next, kdf)?
        };
        let signer = key.unlock(next)?;

        let certificate = match self::next(dir)? {
            Some(made) => made,
            None => {
                let made = make_root(&signer, &site.trust_domain, validity, now)?;
                files::create(&dir.join(NEXT_CERTIFICATE), made.pem().as_bytes(), files::PUBLIC)?;
                made
            }
        };

        // The link of an expired root has expired, too. No client follows it, and it only counts in
        // a directive.
        let at = root.info().map_or(now, |info| info.not_after.min(now));
        let link = link_root(&root_key, &root, signer.public_key(), &site.trust_domain, at)?;
        write_link(dir, &link, &root)?;
        Ok(NextRoot { certificate, link })
    }

    /// Installs the certificate and the link of the root to which the federation agreed, if that
    /// root was created elsewhere. Returns true if it was not there yet. Fails if `dir` contains
    /// another next root.
    pub fn learn_root(dir: &Path, site: &Site) -> Result<bool, SiteKeysError> {
        let Some((succession, link)) =
            site.succession.as_ref().and_then(|next| Some((next, next.link.as_ref()?)))
        else {
            return Ok(false);
        };

        let path = dir.join(NEXT_CERTIFICATE);
        if let Some(there) = next(dir)? {
            if id_of(&path, &there)? == succession.anchor {
                return Ok(false);
            }
            let reason =
                "the federation uses another root; move this one and its key away".to_owned();
            return Err(SiteKeysError::Content { path, reason });
        }

        let content = |error: CertificateError| SiteKeysError::Content {
            path: path.clone(),
            reason: error.to_string(),
        };
        for anchor in &site.anchors {
            let anchor = Certificate::from_der(anchor.0.clone()).map_err(content)?;
            if id_of(&path, &anchor)? == succession.anchor {
                let (former, _) = issuing_root(dir)?;
                write_link(dir, &Certificate::from_der(link.0.clone()).map_err(content)?, &former)?;
                files::replace(&path, anchor.pem().as_bytes(), files::PUBLIC)?;
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Removes the next root and its key from `dir`, if the federation did not agree to it. Returns
    /// true if there was one. After a failure, another run completes the removal.
    pub fn forget_next_root(dir: &Path) -> Result<bool, SiteKeysError> {
        let Some(next) = next(dir)? else { return Ok(false) };
        forget_below(dir, &next)?;
        // Remove the certificate last. As long as it exists, the removal is not complete.
        for gone in [NEXT_KEY, LINK, NEXT_CERTIFICATE] {
            remove(&dir.join(gone))?;
        }
        Ok(true)
    }

    /// Completes a root change in `dir`. If the current root is `retired`, the next one replaces
    /// it. If the next one is `retired`, it is removed. Retired CAs must be removed first
    /// ([`SiteKeys::retire`]). A key in a token stays there. Returns true if something changed.
    /// After a failure, another run completes the change.
    pub fn settle_roots(dir: &Path, retired: &BTreeSet<KeyId>) -> Result<bool, SiteKeysError> {
        let (present_path, next_path) = (dir.join(ROOT_CERTIFICATE), dir.join(NEXT_CERTIFICATE));
        let Some(next) = next(dir)? else { return Ok(false) };
        if retired.contains(&id_of(&next_path, &next)?) {
            return Self::forget_next_root(dir);
        }

        let present = read_certificate(&present_path, "bring it back")?;
        let out = id_of(&present_path, &present)?;
        if !retired.contains(&out) {
            return Ok(false);
        }

        forget_below(dir, &present)?;
        let (old, new) = (dir.join(ROOT_KEY), dir.join(NEXT_KEY));
        if new.exists() {
            rename(&new, &old)?;
        } else if old.exists() && key_id(read_key(&old, KeyLabel::SiteRoot)?.public_key()) == out {
            remove(&old)?;
        }
        rename(&next_path, &present_path)?;
        Ok(true)
    }

    /// Returns the certificates with which clients of the site's former root can verify the current
    /// one: the link that the former root issued, and the former root's own certificate. Returns
    /// `None` if there is no link, or if one of them has expired.
    pub fn link(
        &self,
        now: OffsetDateTime,
    ) -> Result<Option<(Certificate, Certificate)>, SiteKeysError> {
        let path = self.dir.join(LINK);
        let bytes = match files::read_public(&path, MAX_PUBLIC) {
            Err(error) if error.is_missing() => return Ok(None),
            other => other?,
        };
        let content = |reason: String| SiteKeysError::Content { path: path.clone(), reason };
        let text = String::from_utf8(bytes).map_err(|_| content("not a PEM file".to_owned()))?;
        let mut all =
            Certificate::all_from_pem(&text).map_err(|error| content(error.to_string()))?;
        let (Some(former), Some(link), true) = (all.pop(), all.pop(), all.is_empty()) else {
            return Err(content("it must contain two certificates".to_owned()));
        };
        let valid =
            |certificate: &Certificate| certificate.info().is_ok_and(|info| info.is_valid_at(now));
        let leads_here = id_of(&path, &link)? == id_of(&path, &self.anchor_certificate)?;
        Ok((leads_here && valid(&link) && valid(&former)).then_some((link, former)))
    }
}

fn write_link(dir: &Path, link: &Certificate, former: &Certificate) -> Result<(), SiteKeysError> {
    Ok(files::replace(&dir.join(LINK), (link.pem() + &former.pem()).as_bytes(), files::PUBLIC)?)
}

/// Removes certificates that a dropped root issued for CAs which were never announced. Otherwise
/// the site's keys could not be opened. The remaining root can issue them again.
fn forget_below(dir: &Path, root: &Certificate) -> Result<(), SiteKeysError> {
    let active = authorities::active(dir)?;
    let stored = authorities::stored(dir)?;
    let active = active.or(stored.first().map(|first| first.id));
    for authority in stored.into_iter().filter(|authority| Some(authority.id) != active) {
        if authority.certificate.is_some_and(|certificate| is_signed_by(&certificate, root)) {
            remove(&authority.request.with_extension("pem"))?;
        }
    }
    Ok(())
}
