//! Signed heads: a node's statement about the hashes of audit log and state at a log index.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::resource::Der;
use verbund_model::{FederationId, Hash, NodeId};

use crate::envelope::pae;

/// The hashes of a replica at one log index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Head {
    /// Log index.
    pub index: u64,
    /// Hash of the audit log up to and including this index.
    pub chain: Hash,
    /// Hash of the state after this index.
    pub state: Hash,
}

/// A head with the signature of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SignedHead {
    /// Id of the federation.
    pub federation: FederationId,
    /// Generation of the federation.
    pub generation: u32,
    /// The signed head.
    pub head: Head,
    /// Id of the node that signed it.
    pub node: NodeId,
    /// Raw signature `r ‖ s` with the smaller `s`, by the node's registered key. It covers
    /// `PAE("application/vnd.verbund.head.v1", federation ‖ generation ‖ index ‖ chain ‖ state ‖
    /// node)`.
    #[serde(with = "crate::base64_bytes")]
    #[schemars(with = "Der")]
    pub signature: Vec<u8>,
}

impl SignedHead {
    /// Returns the bytes that the node signs.
    #[must_use]
    pub fn message(
        federation: &FederationId,
        generation: u32,
        head: &Head,
        node: NodeId,
    ) -> Vec<u8> {
        let mut body = Vec::with_capacity(116);
        body.extend_from_slice(&federation.0.0);
        body.extend_from_slice(&generation.to_be_bytes());
        body.extend_from_slice(&head.index.to_be_bytes());
        body.extend_from_slice(&head.chain.0);
        body.extend_from_slice(&head.state.0);
        body.extend_from_slice(&node.0.to_be_bytes());
        pae("application/vnd.verbund.head.v1", &body)
    }

    /// Returns the bytes that this head's signature must cover.
    #[must_use]
    pub fn signed_message(&self) -> Vec<u8> {
        Self::message(&self.federation, self.generation, &self.head, self.node)
    }
}
