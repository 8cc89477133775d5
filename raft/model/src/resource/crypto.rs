//! The crypto profile: the algorithms that the federation uses, as data. It can only get stronger.
//!
//! Everything else is fixed by the build, so it cannot get weaker either: only TLS 1.3, ECDSA on
//! P-384 for certification authorities and coordinators, P-256 or P-384 for leaves, HPKE with P-384
//! and AES-256-GCM, no resumption.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Schutzbedarf;
use crate::id::NodeId;
use crate::key::Algorithm;

/// A key exchange group of TLS 1.3. The values are ordered from the weakest to the strongest.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[schemars(rename = "CryptoGroup")]
pub enum Group {
    /// ECDHE on P-256 (RFC 8446, 4.2.7).
    #[serde(rename = "secp256r1")]
    Secp256r1,
    /// ECDHE on P-384.
    #[serde(rename = "secp384r1")]
    Secp384r1,
    /// ECDHE on P-256 together with ML-KEM-768 (draft-ietf-tls-ecdhe-mlkem, 0x11EB). It also
    /// protects traffic that is recorded today from future quantum computers.
    #[serde(rename = "SECP256R1MLKEM768")]
    Secp256r1MlKem768,
}

/// A cipher suite of TLS 1.3 (RFC 8446, B.4). The values are ordered from the weakest to the
/// strongest.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[schemars(rename = "CryptoSuite")]
pub enum Suite {
    /// AES-128 in GCM mode with SHA-256.
    #[serde(rename = "TLS_AES_128_GCM_SHA256")]
    Aes128,
    /// AES-256 in GCM mode with SHA-384.
    #[serde(rename = "TLS_AES_256_GCM_SHA384")]
    Aes256,
}

/// Why a text is not the name of an algorithm.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("there is no {what} {got:?}: wanted one of {}", .known.join(", "))]
pub struct AlgorithmError {
    /// The kind of algorithm that was expected.
    pub what: &'static str,
    /// The given text, cut to 80 characters.
    pub got: String,
    /// The names of all algorithms of this kind.
    pub known: Vec<&'static str>,
}

macro_rules! named {
    ($type:ident, $what:literal, $($variant:ident = $name:literal),*) => {
        impl $type {
            /// All algorithms of this build, the strongest first.
            pub const ALL: &[Self] = &[$(Self::$variant),*];

            #[must_use]
            pub const fn as_str(self) -> &'static str {
                match self { $(Self::$variant => $name),* }
            }
        }

        impl fmt::Display for $type {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(self.as_str())
            }
        }

        impl FromStr for $type {
            type Err = AlgorithmError;

            /// Parses the name, in any case.
            fn from_str(text: &str) -> Result<Self, AlgorithmError> {
                let found = Self::ALL.iter().find(|one| one.as_str().eq_ignore_ascii_case(text));
                found.copied().ok_or_else(|| AlgorithmError {
                    what: $what,
                    got: text.chars().take(80).collect(),
                    known: Self::ALL.iter().map(|one| one.as_str()).collect(),
                })
            }
        }
    };
}

named!(
    Group,
    "key exchange group",
    Secp256r1MlKem768 = "SECP256R1MLKEM768",
    Secp384r1 = "secp384r1",
    Secp256r1 = "secp256r1"
);
named!(Suite, "cipher suite", Aes256 = "TLS_AES_256_GCM_SHA384", Aes128 = "TLS_AES_128_GCM_SHA256");

impl Group {
    /// Returns the last year in which BSI TR-02102 (2026-01) recommends this group for data with
    /// this protection need. `None` if it names no end: only classical key agreement without a
    /// hybrid has one.
    #[must_use]
    pub const fn use_until(self, protection: Schutzbedarf) -> Option<u16> {
        match (self, protection) {
            (Self::Secp256r1 | Self::Secp384r1, Schutzbedarf::SehrHoch) => Some(2030),
            (Self::Secp256r1 | Self::Secp384r1, _) => Some(2031),
            (Self::Secp256r1MlKem768, _) => None,
        }
    }
}

/// The algorithms that the federation uses. A profile takes effect at the log index of its resource
/// version. Each list starts with the strongest algorithm, and connections prefer this order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "CryptoProfileDocument")]
pub struct CryptoProfile {
    /// Version of the profile. It is 1 when the federation is founded, and rises by 1 with each
    /// change.
    pub version: u64,
    /// Key exchange groups for connections between members. New connections use no others.
    pub groups: Vec<Group>,
    /// Cipher suites for connections between members.
    pub suites: Vec<Suite>,
    /// Allowed algorithms for the keys of authors. Changes signed with other keys are refused.
    /// Coordinators always use P-384.
    pub authors: Vec<Algorithm>,
}

impl Default for CryptoProfile {
    /// Returns the profile of a new federation, based on TR-02102-2. It prefers the hybrid group.
    fn default() -> Self {
        Self {
            version: 1,
            groups: Group::ALL.to_vec(),
            suites: Suite::ALL.to_vec(),
            authors: vec![Algorithm::P256],
        }
    }
}

/// A list in a crypto profile.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase")]
pub enum ProfileField {
    /// The list of key exchange groups.
    Groups,
    /// The list of cipher suites.
    Suites,
    /// The list of algorithms for authors' keys.
    Authors,
}

impl ProfileField {
    /// Returns its name in documents.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Groups => "groups",
            Self::Suites => "suites",
            Self::Authors => "authors",
        }
    }
}

/// A reason why a crypto profile cannot replace the present one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum NotUpwards {
    /// The profile was made to follow another version than the present one.
    #[error("version {found} was wanted after version {}, which is in force: wanted is {wanted}", .wanted - 1)]
    Version {
        /// Version of the profile.
        found: u64,
        /// Version that it must have.
        wanted: u64,
    },
    /// The profile is the same as the present one.
    #[error("it changes nothing")]
    Same,
    /// A list is empty.
    #[error("{} names nothing", .field.as_str())]
    Empty {
        /// The empty list.
        field: ProfileField,
    },
    /// A list is not ordered from the strongest algorithm to the weakest, or names one twice.
    #[error("{} must name each once, the strongest first: {}", .field.as_str(), .wanted.join(", "))]
    Order {
        /// The list.
        field: ProfileField,
        /// The correct order.
        wanted: Vec<String>,
    },
    /// A list adds an algorithm that is not stronger than the present ones. The federation may have
    /// given it up before.
    #[error("{} would take up {added}, which is not stronger than {strongest}", .field.as_str())]
    Weaker {
        /// The list.
        field: ProfileField,
        /// The added algorithm.
        added: String,
        /// The strongest algorithm of the present profile.
        strongest: String,
    },
    /// A list lacks the strongest present algorithm, and has none that is at least as strong.
    #[error("{} would give up {dropped}, and keep nothing as strong", .field.as_str())]
    Dropped {
        /// The list.
        field: ProfileField,
        /// The strongest algorithm of the present profile.
        dropped: String,
    },
}

impl NotUpwards {
    /// Returns the wrong field of the profile.
    #[must_use]
    pub const fn field(&self) -> &'static str {
        match self {
            Self::Version { .. } | Self::Same => "version",
            Self::Empty { field } | Self::Order { field, .. } => field.as_str(),
            Self::Weaker { field, .. } | Self::Dropped { field, .. } => field.as_str(),
        }
    }
}

impl CryptoProfile {
    /// Checks that this profile may follow `old`. Every new algorithm must be stronger than all
    /// earlier ones, and the strongest one must stay. So an algorithm that was dropped never
    /// returns, and the weakest allowed one never gets weaker. Fails with the first violation.
    pub fn rises_from(&self, old: &Self) -> Result<(), NotUpwards> {
        let wanted = old.version.saturating_add(1);
        if self.version != wanted {
            return Err(NotUpwards::Version { found: self.version, wanted });
        }
        rises(ProfileField::Groups, &old.groups, &self.groups, |one| one.to_string())?;
        rises(ProfileField::Suites, &old.suites, &self.suites, |one| one.to_string())?;
        rises(ProfileField::Authors, &old.authors, &self.authors, |one| one.as_str().to_owned())?;
        let same =
            self.groups == old.groups && self.suites == old.suites && self.authors == old.authors;
        if same { Err(NotUpwards::Same) } else { Ok(()) }
    }
}

fn rises<T: Ord + Copy>(
    field: ProfileField,
    old: &[T],
    new: &[T],
    name: impl Fn(&T) -> String,
) -> Result<(), NotUpwards> {
    let Some(best) = new.first() else { return Err(NotUpwards::Empty { field }) };
    if !new.windows(2).all(|pair| pair[0] > pair[1]) {
        let sorted: BTreeSet<T> = new.iter().copied().collect();
        return Err(NotUpwards::Order { field, wanted: sorted.iter().rev().map(name).collect() });
    }

    let Some(strongest) = old.iter().max() else { return Ok(()) };
    if let Some(added) = new.iter().find(|one| !old.contains(one) && *one <= strongest) {
        return Err(NotUpwards::Weaker { field, added: name(added), strongest: name(strongest) });
    }
    if best < strongest {
        return Err(NotUpwards::Dropped { field, dropped: name(strongest) });
    }
    Ok(())
}

/// The algorithms that a node supports and its configuration allows, as reported by the node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CryptoAbility {
    /// Id of the node.
    pub node: NodeId,
    /// Supported key exchange groups.
    pub groups: BTreeSet<Group>,
    /// Supported cipher suites.
    pub suites: BTreeSet<Suite>,
}

#[cfg(test)]
mod tests;
