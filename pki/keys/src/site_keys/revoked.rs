//! Certificates that the site's Plattformbetreiber revoked, in `revoked.json` beside the keys. The
//! daemon signs the revocation lists from this file. An entry stays until its certificate has
//! expired.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use time::OffsetDateTime;
use verbund_model::KeyId;

use super::SiteKeysError;
use super::issued::from_hex;
use crate::certificate::{Reason, Revoked};
use crate::files;

const FILE: &str = "revoked.json";
const MAX_FILE: u64 = 16 * 1024 * 1024;
const VERSION: u32 = 1;
/// Maximum number of entries, so that a list fits into one message between nodes.
pub const MAX_REVOKED: usize = 10_000;
/// How long an entry stays after its certificate expired, in seconds. It must be on at least one
/// list after that (RFC 5280, 3.3), and no list is valid for longer than this.
const KEPT_AFTER: i64 = 31 * 24 * 60 * 60;

/// The maximum lifetime of a leaf certificate, in seconds. A list of another node does not contain
/// the expiry of a certificate, but this long after its revocation, the certificate has expired in
/// any case.
pub(super) const LONGEST_LIFE: i64 = 31 * 24 * 60 * 60;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Revocation {
    /// The serial number in hexadecimal digits.
    pub serial: String,
    /// The key id of the CA that issued it.
    pub ca: KeyId,
    /// The time of the revocation, as Unix time.
    pub since: i64,
    #[serde(default)]
    pub reason: Reason,
    /// The last valid second, as Unix time. If it is unknown, the entry stays permanently.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_after: Option<i64>,
}

impl Revocation {
    /// Converts this to an entry of a list. Returns `None` if the serial number or the time is
    /// invalid.
    pub(super) fn entry(&self) -> Option<Revoked> {
        let since = OffsetDateTime::from_unix_timestamp(self.since).ok()?;
        Some(Revoked { serial: from_hex(&self.serial)?, since, reason: self.reason })
    }
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct File {
    version: u32,
    revoked: Vec<Revocation>,
}

pub(super) fn path_in(dir: &Path) -> PathBuf {
    dir.join(FILE)
}

pub(super) fn read(path: &Path) -> Result<Vec<Revocation>, SiteKeysError> {
    let bytes = match files::read_public(path, MAX_FILE) {
        Err(error) if error.is_missing() => return Ok(Vec::new()),
        other => other?,
    };
    let content = |reason: String| SiteKeysError::Content { path: path.to_owned(), reason };
    let file: File = serde_json::from_slice(&bytes).map_err(|e| content(e.to_string()))?;
    if file.version != VERSION {
        return Err(content(format!(
            "it has version {}, but this program supports only version {VERSION}",
            file.version
        )));
    }
    match file.revoked.iter().find(|revocation| revocation.entry().is_none()) {
        Some(bad) => Err(content(format!(
            "{:?} is not a valid serial number, or its time is not valid",
            bad.serial
        ))),
        None => Ok(file.revoked),
    }
}

/// Adds new entries, drops those that expired long ago, and writes the file. Returns how many were
/// added.
pub(super) fn add(
    path: &Path,
    new: Vec<Revocation>,
    now: OffsetDateTime,
) -> Result<usize, SiteKeysError> {
    let counts = |known: &Revocation| {
        known.not_after.is_none_or(|end| end.saturating_add(KEPT_AFTER) >= now.unix_timestamp())
    };
    let mut all = read(path)?;
    let before = all.len();
    for revocation in new.into_iter().filter(counts) {
        if !all.iter().any(|known| known.serial == revocation.serial && known.ca == revocation.ca) {
            all.push(revocation);
        }
    }

    let added = all.len() - before;
    if added == 0 {
        return Ok(0);
    }

    all.retain(counts);
    if all.len() > MAX_REVOKED {
        let reason = format!(
            "{} certificates would be revoked; at most {MAX_REVOKED} are allowed, replace the issuing CA",
            all.len()
        );
        return Err(SiteKeysError::Content { path: path.to_owned(), reason });
    }

    // Serialising strings and numbers cannot fail.
    let bytes =
        serde_json::to_vec_pretty(&File { version: VERSION, revoked: all }).unwrap_or_default();
    files::replace(path, &bytes, files::PUBLIC)?;
    Ok(added)
}
