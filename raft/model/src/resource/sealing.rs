//! The sealing keys of coordinators, and the exclusions that they seal for each other.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Der, Recipient};
use crate::id::{Hash, KeyId};
use crate::key::PublicKey;

/// The public key with which others seal data for its holder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PublicSealingKey {
    /// Id of the signing key of the coordinator who holds the private half.
    pub holder: KeyId,
    /// The sealing key (P-384).
    pub key: PublicKey,
}

/// A coordinator's signature of an exclusion that is not in force yet. Only coordinators can read whom it excludes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "SealedSignatureDocument")]
pub struct SealedSignature {
    /// SHA-256 of the signature. A recorded directive that contains this signature has completed the draft.
    pub name: Hash,
    /// Name of the draft, which all its signatures share: SHA-256 of a sealed random salt and the directive's payload.
    pub draft: Hash,
    /// Id of the signer's key.
    pub signer: KeyId,
    /// Number that the directive will have.
    pub number: u64,
    /// Version of the set of coordinators that signs it.
    pub coordinator_set_version: u64,
    /// The salt and the signed directive, padded and sealed for a content key (HPKE, RFC 9180).
    pub ciphertext: Der,
    /// The private half of the content key, sealed for each coordinator, by the id of the coordinator's signing key.
    pub recipients: BTreeMap<KeyId, Recipient>,
}
