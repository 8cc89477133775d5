//! The audit record that every entry leaves, and the hash chain that links it to all earlier ones.

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use verbund_identity::{PureVerifier, SignatureVerifier};
use verbund_model::resource::{Millis, SignedDirective};
use verbund_model::{Hash, Outcome};

use crate::log::{LogId, Membership};

/// The version byte with which a record begins.
const VERSION: u8 = 1;
const CHAIN: &[u8] = b"verbund.chain.v1";

/// A log entry as the audit record stores it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RecordedEntry {
    /// A leader's first entry of its term.
    Blank,
    Membership {
        /// The members from this entry on.
        membership: Membership,
        /// The applied index of the state it was derived from.
        basis: u64,
    },
    /// The bytes of the entry, exactly as the log held them.
    Command(#[serde(with = "verbund_identity::base64_bytes")] Vec<u8>),
    /// The start of the next federation generation.
    Founding {
        /// The generation's first member, alone.
        membership: Membership,
        directive: SignedDirective,
    },
}

/// One entry, when it was applied, and its outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditRecord {
    pub at: LogId,
    /// The log's time when it was applied.
    pub time: Millis,
    pub entry: RecordedEntry,
    /// The answer to the author. `None` for entries that no author signed.
    pub outcome: Option<Outcome>,
}

/// Why bytes are not an audit record.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RecordError {
    #[error(
        "the audit record begins with version {found:?}, and this daemon knows version {VERSION}"
    )]
    Version {
        /// The first byte, if there is one.
        found: Option<u8>,
    },
    #[error("the bytes are not one audit record: {reason}")]
    Form {
        /// The decoder's error.
        reason: String,
    },
}

/// Returns the first hash of the audit log's chain for a genesis document.
#[must_use]
pub fn chain_start(genesis: &[u8]) -> Hash {
    let mut hasher = Sha256::new();
    hasher.update(CHAIN);
    hasher.update(genesis);
    Hash(hasher.finalize().into())
}

impl AuditRecord {
    /// Encodes the version byte, then the fields in postcard's format.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let command = if let RecordedEntry::Command(bytes) = &self.entry { bytes.len() } else { 0 };
        let mut out = Vec::with_capacity(command + 256);
        out.push(VERSION);
        // Writing plain structures to a growing vector cannot fail.
        postcard::serialize_with_flavor(self, out).unwrap_or_default()
    }

    /// Decodes a record. Fails unless the bytes are exactly one record.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, RecordError> {
        let (version, rest) = bytes.split_first().ok_or(RecordError::Version { found: None })?;
        if *version != VERSION {
            return Err(RecordError::Version { found: Some(*version) });
        }
        match postcard::take_from_bytes::<Self>(rest) {
            Ok((record, [])) => Ok(record),
            Ok((_, rest)) => {
                Err(RecordError::Form { reason: format!("{} bytes follow its end", rest.len()) })
            }
            Err(error) => Err(RecordError::Form { reason: error.to_string() }),
        }
    }

    /// Returns the chain's hash after this record: SHA-256(previous ‖ term ‖ node ‖ index ‖ time ‖
    /// entry ‖ outcome). Numbers are eight bytes, big-endian. Entry and outcome begin with a byte
    /// for their kind and their length.
    #[must_use]
    pub fn chain(&self, previous: &Hash) -> Hash {
        self.chain_with(previous, &PureVerifier)
    }

    pub(crate) fn chain_with(&self, previous: &Hash, verifier: &dyn SignatureVerifier) -> Hash {
        let numbers = [self.at.term, self.at.node, self.at.index, self.time].map(u64::to_be_bytes);
        let (kind, entry): (u8, &[u8]) = match &self.entry {
            RecordedEntry::Blank => (0, &[]),
            RecordedEntry::Membership { membership, basis } => (1, &encode(&(membership, basis))),
            RecordedEntry::Command(bytes) => (2, bytes),
            RecordedEntry::Founding { membership, directive } => {
                (3, &encode(&(membership, directive)))
            }
        };
        let outcome = self.outcome.as_ref().map(encode).unwrap_or_default();

        verifier.sha256(&[
            &previous.0,
            numbers.as_flattened(),
            &[kind],
            &(entry.len() as u64).to_be_bytes(),
            entry,
            &[self.outcome.is_some().into()],
            &(outcome.len() as u64).to_be_bytes(),
            &outcome,
        ])
    }
}

fn encode(value: &impl Serialize) -> Vec<u8> {
    // Writing plain structures to a growing vector cannot fail.
    postcard::to_vec(value).unwrap_or_default()
}
