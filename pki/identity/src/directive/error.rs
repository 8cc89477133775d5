//! Reasons why a directive is invalid. Records of log format 1 contain these texts, so they must
//! not include error messages of libraries. Only [`DirectiveError::Form`] contains one, and `apply`
//! never returns it.

use std::fmt;

use verbund_model::phrase::{self, Phrase, ToPhrase};
use verbund_model::{FederationId, KeyId, NodeId};

use super::{MAX_DIRECTIVE, MAX_SIGNATURES, SCHEMA};

/// Position of an entry in a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LogPlace {
    pub term: u64,
    pub index: u64,
}

impl ToPhrase for LogPlace {
    fn to_phrase(&self) -> Phrase {
        phrase::log_place(self.index, self.term)
    }
}

/// Why a directive is invalid.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DirectiveError {
    /// The payload or file is too long.
    TooLarge { found: usize },
    /// There are more signatures than [`MAX_SIGNATURES`].
    TooManySignatures { found: usize },
    /// The payload or file is not JSON of the expected schema.
    Form {
        /// Error message of the JSON parser, with line and column.
        reason: String,
    },
    /// This release does not know the schema version.
    Version { found: u32 },
    /// The value of a field is not allowed.
    Rule { field: &'static str, reason: Phrase },
    /// The directive is for another federation.
    WrongFederation { found: FederationId },
    /// The directive is for a later generation of the federation.
    WrongGeneration { found: u32, current: u32 },
    /// The directive is for another version of the set of coordinators.
    WrongSet { found: u64, current: u64 },
    /// A recovery names a survivor although another node has a longer log.
    ShorterSurvivor {
        survivor: NodeId,
        /// End of the survivor's log.
        at: LogPlace,
        /// The node with the longer log.
        longer: NodeId,
        /// End of the longer log.
        to: LogPlace,
    },
    /// The directive would exclude the key of a coordinator.
    NamesCoordinator { key: KeyId },
    /// The key of a signature does not belong to a coordinator.
    UnknownSigner { key: KeyId },
    /// A coordinator signed twice.
    SignedTwice { key: KeyId },
    /// The signature is invalid for this key and payload, or not in its fixed form.
    BadSignature { key: KeyId },
    /// Fewer coordinators signed than the threshold requires.
    TooFew { have: usize, need: usize },
}

impl ToPhrase for DirectiveError {
    fn to_phrase(&self) -> Phrase {
        match self {
            Self::TooLarge { found } => phrase::directive_too_large(MAX_DIRECTIVE, found),
            Self::TooManySignatures { found } => {
                phrase::directive_too_many_signatures(MAX_SIGNATURES, found)
            }
            Self::Form { reason } => phrase::directive_unreadable(reason),
            Self::Version { found } => phrase::directive_version(found, SCHEMA),
            Self::Rule { field, reason } => phrase::directive_rule(field, reason),
            Self::WrongFederation { found } => phrase::directive_federation(found),
            Self::WrongGeneration { found, current } => {
                phrase::directive_generation(found, current)
            }
            Self::WrongSet { found, current } => phrase::directive_set(found, current),
            Self::ShorterSurvivor { survivor, at, longer, to } => {
                phrase::shorter_survivor(survivor, at, longer, to)
            }
            Self::NamesCoordinator { key } => phrase::names_coordinator(key),
            Self::UnknownSigner { key } => phrase::unknown_signer(key),
            Self::SignedTwice { key } => phrase::signed_twice(key),
            Self::BadSignature { key } => phrase::bad_directive_signature(key),
            Self::TooFew { have, need } => phrase::too_few_signed(have, need),
        }
    }
}

impl fmt::Display for DirectiveError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.to_phrase())
    }
}

impl std::error::Error for DirectiveError {}
