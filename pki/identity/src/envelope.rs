//! Signed envelopes as in DSSE: exactly the verified bytes are parsed.
//!
//! ```text
//! message = "DSSEv1" SP len(type) SP type SP len(payload) SP payload          (PAE, DSSE protocol 1.0)
//! direct signature:   over message
//! batch signature:    over PAE(BATCH_TYPE, root), where root is the Merkle root above SHA-256(0x00 ‖ message)
//! ```

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use verbund_model::resource::Der;
use verbund_model::{Hash, KeyId};

use crate::batch::{BatchProof, leaf_hash};
use crate::statement::Statement;
use crate::verify::sha256;

/// Payload type of a statement, version 1.
pub const STATEMENT_TYPE: &str = "application/vnd.verbund.statement.v1+json";
/// Payload type of a batch's root.
pub const BATCH_TYPE: &str = "application/vnd.verbund.batch.v1";
/// Maximum length of a payload in bytes.
pub const MAX_PAYLOAD: usize = 256 * 1024;
/// Maximum length of an envelope in its binary form, in bytes.
pub const MAX_ENVELOPE: usize = MAX_PAYLOAD + 8 * 1024;

/// The signature of an author. `passkey` and `gateway` are reserved, and the federation refuses
/// them as "not enabled".
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Authentication {
    /// The author's registered key signed this envelope.
    Direct {
        /// Raw signature `r ‖ s` with the smaller `s`.
        #[serde(with = "crate::base64_bytes")]
        #[schemars(with = "Der")]
        signature: Vec<u8>,
    },
    /// The author's registered key signed the root of a batch that contains this envelope.
    Batch {
        /// Raw signature `r ‖ s` with the smaller `s`, over the root of the batch.
        #[serde(with = "crate::base64_bytes")]
        #[schemars(with = "Der")]
        signature: Vec<u8>,
        /// Proof that the envelope belongs to the batch.
        proof: BatchProof,
    },
    /// Reserved for the assertion of a WebAuthn passkey over the envelope's hash.
    Passkey {
        /// The assertion.
        #[serde(with = "crate::base64_bytes")]
        #[schemars(with = "Der")]
        assertion: Vec<u8>,
    },
    /// Reserved for a site's gateway key, which signs on behalf of a caller without a key.
    Gateway {
        /// Raw signature `r ‖ s` with the smaller `s`.
        #[serde(with = "crate::base64_bytes")]
        #[schemars(with = "Der")]
        signature: Vec<u8>,
        /// The caller, as named by the gateway.
        on_behalf_of: String,
    },
}

/// A signed statement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Envelope {
    /// The statement in JSON, as its author wrote it. The signature covers exactly these bytes.
    #[serde(with = "crate::base64_bytes")]
    #[schemars(schema_with = "payload_schema")]
    pub payload: Vec<u8>,
    /// Id of the author's key.
    pub key: KeyId,
    /// The author's signature.
    pub authentication: Authentication,
}

/// Describes the payload in the API schema: base64 text that contains a statement.
fn payload_schema(generator: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "string",
        "contentEncoding": "base64",
        "contentMediaType": STATEMENT_TYPE,
        "contentSchema": generator.subschema_for::<Statement>(),
    })
}

/// Why an envelope cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EnvelopeError {
    /// The envelope is longer than [`MAX_ENVELOPE`].
    #[error("an envelope has at most {MAX_ENVELOPE} bytes, but this one has {found}")]
    TooLarge { found: usize },
    /// The bytes are not the binary form of an envelope, or more bytes follow.
    #[error("the bytes are no envelope: {reason}")]
    Form { reason: String },
}

/// A signature and the bytes that it must cover.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Signed<'a> {
    pub message: Vec<u8>,
    pub signature: &'a [u8],
}

impl Envelope {
    /// Signs a single statement. `sign` must sign the given message with the key that the statement
    /// names.
    pub fn direct<E>(
        statement: &Statement,
        sign: impl FnOnce(&[u8]) -> Result<Vec<u8>, E>,
    ) -> Result<Self, E> {
        let payload = statement.to_payload();
        let signature = sign(&pae(STATEMENT_TYPE, &payload))?;
        Ok(Self {
            payload,
            key: statement.key,
            authentication: Authentication::Direct { signature },
        })
    }

    /// Parses the binary form. Fails if more bytes follow.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, EnvelopeError> {
        if bytes.len() > MAX_ENVELOPE {
            return Err(EnvelopeError::TooLarge { found: bytes.len() });
        }
        match postcard::take_from_bytes::<Self>(bytes) {
            Ok((envelope, [])) => Ok(envelope),
            Ok((_, rest)) => {
                Err(EnvelopeError::Form { reason: format!("{} bytes follow its end", rest.len()) })
            }
            Err(error) => Err(EnvelopeError::Form { reason: error.to_string() }),
        }
    }

    /// Returns the binary form.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        // Serialising to a vector cannot fail for these types.
        postcard::to_vec(self).unwrap_or_default()
    }

    /// Returns the SHA-256 of the payload. It identifies the statement independently of its
    /// signature, for sessions and for approvals by coordinators.
    #[must_use]
    pub fn payload_hash(&self) -> Hash {
        sha256(&self.payload)
    }

    /// Returns the signature and the bytes that it must cover. Returns `None` for reserved variants
    /// and invalid batch proofs.
    #[must_use]
    pub fn signed(&self) -> Option<Signed<'_>> {
        match &self.authentication {
            Authentication::Direct { signature } => {
                Some(Signed { message: pae(STATEMENT_TYPE, &self.payload), signature })
            }
            Authentication::Batch { signature, proof } => {
                let root = proof.root(leaf_hash(&pae(STATEMENT_TYPE, &self.payload)))?;
                Some(Signed { message: pae(BATCH_TYPE, &root.0), signature })
            }
            Authentication::Passkey { .. } | Authentication::Gateway { .. } => None,
        }
    }
}

/// Returns the bytes that a signature covers: the pre-authentication encoding (PAE) of DSSE 1.0.
#[must_use]
pub fn pae(payload_type: &str, payload: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(payload.len() + payload_type.len() + 32);
    out.extend_from_slice(b"DSSEv1 ");
    out.extend_from_slice(payload_type.len().to_string().as_bytes());
    out.push(b' ');
    out.extend_from_slice(payload_type.as_bytes());
    out.push(b' ');
    out.extend_from_slice(payload.len().to_string().as_bytes());
    out.push(b' ');
    out.extend_from_slice(payload);
    out
}
