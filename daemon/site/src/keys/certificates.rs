//! The certificates that a site has issued, managed at the site. Revocations are written to a file
//! beside the keys. Within seconds, the running daemon signs a new revocation list and sends it to
//! the others.

use std::collections::BTreeSet;
use std::path::Path;

use time::OffsetDateTime;
use verbund_client::failure::Failure;
use verbund_keys::site_keys::{from_hex, hex};
use verbund_keys::{Issued, Reason, Revocation, SiteKeys};
use verbund_model::KeyId;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_texts::t;

/// Returns the valid certificates that the site's CAs have issued, each with true if it was
/// revoked. Fails if the directory has no site's keys.
pub fn issued(keys: &Path) -> Result<Vec<(Issued, bool)>, Failure> {
    let issued = valid(keys)?;
    let revoked: BTreeSet<(String, KeyId)> = SiteKeys::revoked(keys)?
        .into_iter()
        .map(|revocation| (revocation.serial, revocation.ca))
        .collect();
    let with_state = |issued: Issued| {
        let is_revoked = revoked.contains(&(issued.serial.clone(), issued.ca));
        (issued, is_revoked)
    };
    Ok(issued.into_iter().map(with_state).collect())
}

fn valid(keys: &Path) -> Result<Vec<Issued>, Failure> {
    // Fails for a wrong directory, which would otherwise look like one without certificates.
    SiteKeys::trust_domain_of(keys)?;
    Ok(SiteKeys::issued(keys, OffsetDateTime::now_utc())?)
}

/// Returns the certificates to be revoked: by serial number, or all that were issued for a key.
/// Fails if there are none.
pub fn chosen(
    keys: &Path,
    serials: &[String],
    key: Option<&HashPrefix>,
) -> Result<Vec<Issued>, Failure> {
    let issued = valid(keys)?;
    match key {
        Some(key) => of_key(issued, key),
        None => by_serial(&issued, serials),
    }
}

/// Revokes the chosen certificates. Returns how many were not revoked before.
pub fn revoke(keys: &Path, chosen: &[Issued], reason: Reason) -> Result<usize, Failure> {
    let now = OffsetDateTime::now_utc();
    let revocation = |issued: &Issued| Revocation {
        serial: issued.serial.clone(),
        ca: issued.ca,
        since: now.unix_timestamp(),
        reason,
        not_after: Some(issued.not_after),
    };
    Ok(SiteKeys::revoke(keys, chosen.iter().map(revocation).collect(), now)?)
}

/// Selects by the certificate's own key, or by the registered key for which a certificate for
/// reading was issued.
fn of_key(issued: Vec<Issued>, key: &HashPrefix) -> Result<Vec<Issued>, Failure> {
    let wanted = key.to_string();
    let fits = |issued: &Issued| {
        let login = issued.name.rsplit('/').next().unwrap_or_default();
        key.fits(&issued.key.to_string())
            || issued.name.contains("/user/") && (key.fits(login) || wanted.starts_with(login))
    };
    let found: Vec<Issued> = issued.into_iter().filter(fits).collect();
    if found.is_empty() {
        return Err(
            Failure::new(t!("keys-revoke-no-key", key = wanted)).remedy(t!("keys-revoke-remedy"))
        );
    }
    Ok(found)
}

fn by_serial(issued: &[Issued], serials: &[String]) -> Result<Vec<Issued>, Failure> {
    let mut found = Vec::new();
    for text in serials {
        let serial = from_hex(text)
            .ok_or_else(|| Failure::usage(t!("keys-revoke-serial", serial = text.as_str())))?;
        let serial = hex(&serial);
        let before = found.len();
        found.extend(issued.iter().filter(|issued| issued.serial == serial).cloned());
        if found.len() == before {
            // It belongs to another site, or has expired. Revoking it here would only seem to have
            // an effect.
            return Err(Failure::new(t!("keys-revoke-unknown", serial = serial))
                .remedy(t!("keys-revoke-remedy")));
        }
    }
    Ok(found)
}
