//! The sealing keys of people and organisations, and the exclusions that coordinators seal for each
//! other.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Der, Recipient};
use crate::id::{Hash, KeyId, OrgName};
use crate::key::PublicKey;

/// The public key with which others seal data for its holder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PublicSealingKey {
    /// Id of the signing key of the coordinator or user who holds the private half.
    pub holder: KeyId,
    /// The sealing key (P-384).
    pub key: PublicKey,
}

/// The key for which the orders of an organisation are sealed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "OrganisationKeyDocument")]
pub struct OrganisationKey {
    /// Name of the organisation.
    pub organisation: OrgName,
    /// The public key (P-384).
    pub key: PublicKey,
    /// The private half, sealed for each user who may read the orders, by the id of the user's
    /// signing key.
    pub holders: BTreeMap<KeyId, Recipient>,
    /// The private halves of the keys that this one replaced, sealed for this one. So older orders
    /// stay readable.
    pub former: Der,
}

/// A coordinator's signature of an exclusion that is not in force yet. Only coordinators can read
/// whom it excludes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "SealedSignatureDocument")]
pub struct SealedSignature {
    /// SHA-256 of the signature. A recorded directive that contains this signature has completed
    /// the draft.
    pub name: Hash,
    /// Name of the draft, which all its signatures share: SHA-256 of a sealed random salt and the
    /// directive's payload.
    pub draft: Hash,
    /// Id of the signer's key.
    pub signer: KeyId,
    /// Number that the directive will have.
    pub number: u64,
    /// Version of the set of coordinators that signs it.
    pub coordinator_set_version: u64,
    /// The salt and the signed directive, padded and sealed for a content key (HPKE, RFC 9180).
    pub ciphertext: Der,
    /// The private half of the content key, sealed for each coordinator, by the id of the
    /// coordinator's signing key.
    pub recipients: BTreeMap<KeyId, Recipient>,
}
