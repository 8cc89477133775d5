//! Certificates that the site's CAs issued and that are still valid, so that operators can find one
//! to revoke it. `issued.jsonl` has public data, one JSON object per line. Only the daemon writes
//! it.

use std::fs::OpenOptions;
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use time::OffsetDateTime;
use verbund_model::KeyId;

use super::SiteKeysError;
use crate::certificate::{Certificate, CertificateError};
use crate::files::{self, FileError};

const FILE: &str = "issued.jsonl";
/// Maximum size in bytes: about 200,000 certificates.
const MAX_FILE: u64 = 64 * 1024 * 1024;
/// Number of new lines after which expired certificates are removed from the file.
const COMPACT_AFTER: usize = 4096;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Issued {
    /// The serial number in hexadecimal digits.
    pub serial: String,
    /// The SPIFFE id.
    pub name: String,
    pub key: KeyId,
    /// The key id of the CA that issued it.
    pub ca: KeyId,
    /// The last valid second, as Unix time.
    pub not_after: i64,
}

impl Issued {
    /// Describes `certificate`, which `ca` issued. Fails if it has no SPIFFE id or an unsupported
    /// kind of key.
    pub fn of(certificate: &Certificate, ca: KeyId) -> Result<Self, CertificateError> {
        let info = certificate.info()?;
        let unknown = || CertificateError::Form {
            reason: "this site does not issue certificates for this kind of key or name".to_owned(),
        };
        Ok(Self {
            serial: hex(&info.serial),
            name: info.spiffe_id.as_ref().ok_or_else(unknown)?.to_string(),
            key: info.key_id.ok_or_else(unknown)?,
            ca,
            not_after: info.not_after.unix_timestamp(),
        })
    }
}

/// Formats a serial number as hexadecimal digits.
#[must_use]
pub fn hex(serial: &[u8]) -> String {
    use std::fmt::Write as _;
    serial.iter().fold(String::new(), |mut text, byte| {
        // Writing to a string cannot fail.
        let _ = write!(text, "{byte:02x}");
        text
    })
}

/// Parses a serial number in hexadecimal digits of either case, with or without the colons that
/// `openssl` prints.
#[must_use]
pub fn from_hex(text: &str) -> Option<Vec<u8>> {
    let digits: Vec<u8> = text.bytes().filter(|byte| *byte != b':').collect();
    if digits.is_empty() || digits.len() > 40 || digits.len() % 2 == 1 {
        return None;
    }
    let digit = |byte: u8| char::from(byte).to_digit(16).and_then(|digit| u8::try_from(digit).ok());
    digits.chunks(2).map(|pair| Some((digit(pair[0])? << 4) | digit(pair[1])?)).collect()
}

/// Writes `issued.jsonl`.
#[derive(Debug)]
pub(super) struct IssuedLog {
    path: PathBuf,
    lines: usize,
}

impl IssuedLog {
    pub(super) const fn new(path: PathBuf) -> Self {
        Self { path, lines: 0 }
    }

    pub(super) fn path_in(dir: &Path) -> PathBuf {
        dir.join(FILE)
    }

    /// Records a certificate. This must happen before the certificate is handed out. Otherwise an
    /// operator could not find and revoke it.
    pub(super) fn note(
        &mut self,
        issued: &Issued,
        now: OffsetDateTime,
    ) -> Result<(), SiteKeysError> {
        let io = |source: io::Error| {
            SiteKeysError::File(FileError::Io { verb: "write", path: self.path.clone(), source })
        };
        // Serialising strings and numbers cannot fail.
        let line = serde_json::to_string(issued).unwrap_or_default() + "\n";
        let mut options = OpenOptions::new();
        let mut file =
            options.create(true).append(true).mode(files::PUBLIC).open(&self.path).map_err(io)?;
        file.write_all(line.as_bytes()).and_then(|()| file.sync_data()).map_err(io)?;
        self.lines += 1;
        if self.lines >= COMPACT_AFTER {
            self.lines = 0;
            let valid = read_issued(&self.path)?
                .into_iter()
                .filter(|issued| issued.not_after >= now.unix_timestamp());
            let text: String = valid
                .map(|issued| serde_json::to_string(&issued).unwrap_or_default() + "\n")
                .collect();
            files::replace(&self.path, text.as_bytes(), files::PUBLIC)?;
        }
        Ok(())
    }
}

/// Returns all recorded certificates, in the order in which they were issued. Skips a line that was
/// only written in part, because its certificate was never handed out.
pub(super) fn read_issued(path: &Path) -> Result<Vec<Issued>, SiteKeysError> {
    let bytes = match files::read_public(path, MAX_FILE) {
        Err(error) if error.is_missing() => return Ok(Vec::new()),
        other => other?,
    };
    let lines = bytes.split(|byte| *byte == b'\n').filter(|line| !line.is_empty());
    Ok(lines.filter_map(|line| serde_json::from_slice(line).ok()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn serials_parse_with_colons_and_in_either_case() {
        assert_eq!(hex(&[0x4a, 0x00, 0xff]), "4a00ff");
        assert_eq!(from_hex("4a00ff"), Some(vec![0x4a, 0x00, 0xff]));
        assert_eq!(from_hex("4A:00:FF"), Some(vec![0x4a, 0x00, 0xff]));
        for bad in ["", "4", "4g", ":", &"ab".repeat(21)] {
            assert_eq!(from_hex(bad), None, "{bad}");
        }
    }
}
