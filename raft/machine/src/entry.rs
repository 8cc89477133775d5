//! The bytes of a command's log entry.

use serde::{Deserialize, Serialize};
use verbund_identity::envelope::MAX_ENVELOPE;
use verbund_model::resource::Millis;

/// The version byte with which an entry begins.
const VERSION: u8 = 1;
/// The maximum size in bytes: an envelope, plus version, stamp and length.
pub const MAX_ENTRY: usize = MAX_ENVELOPE + 32;

/// The leader's timestamp and an author's envelope. The leader chooses only the timestamp.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The leader's time. The log's time never goes back, even if this does. Entries of the same
    /// millisecond share it: if each took its own millisecond, more than a thousand entries a
    /// second would push the log's time ahead of every clock.
    pub stamp: Millis,
    /// The author's envelope (`verbund_identity::Envelope::to_bytes`).
    #[serde(with = "verbund_identity::base64_bytes")]
    pub envelope: Vec<u8>,
}

/// Why bytes are not a log entry. The texts are part of the audit log, so they contain no error
/// texts from libraries.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EntryError {
    #[error("a log entry has at most {MAX_ENTRY} bytes, but this one has {found}")]
    TooLarge { found: usize },
    #[error("the log entry begins with version {found:?}, and this daemon knows version {VERSION}")]
    Version {
        /// The first byte, if there is one.
        found: Option<u8>,
    },
    #[error("the log entry is not one stamp and one envelope")]
    Form,
}

impl Entry {
    /// Encodes the version byte, then the fields in postcard's format.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = Vec::with_capacity(self.envelope.len() + 16);
        out.push(VERSION);
        // Writing a number and bytes to a growing vector cannot fail.
        postcard::serialize_with_flavor(self, out).unwrap_or_default()
    }

    /// Decodes an entry. Fails unless the bytes are exactly one entry.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, EntryError> {
        if bytes.len() > MAX_ENTRY {
            return Err(EntryError::TooLarge { found: bytes.len() });
        }
        let (version, rest) = bytes.split_first().ok_or(EntryError::Version { found: None })?;
        if *version != VERSION {
            return Err(EntryError::Version { found: Some(*version) });
        }
        match postcard::take_from_bytes::<Self>(rest) {
            Ok((entry, [])) => Ok(entry),
            _ => Err(EntryError::Form),
        }
    }
}
