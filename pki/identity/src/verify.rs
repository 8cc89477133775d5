//! Signatures: their fixed form, and the trait that verifies them.
//!
//! A signature is raw `r ‖ s` with low `s`. ECDSA allows two values of `s` for each signature. Only
//! one of them is accepted, so that nobody but the signer can turn one valid envelope into another.

use p256::ecdsa::signature::Verifier as _;
use sha2::{Digest as _, Sha256};
use verbund_model::{Algorithm, Hash, KeyId, PublicKey};

use crate::envelope::Envelope;

/// Returns the id of a key: SHA-256 over the name of its algorithm, a colon, and its uncompressed
/// point.
#[must_use]
pub fn key_id(key: &PublicKey) -> KeyId {
    let mut hasher = Sha256::new();
    hasher.update(key.algorithm().as_str().as_bytes());
    hasher.update(b":");
    hasher.update(key.point());
    KeyId(Hash(hasher.finalize().into()))
}

#[must_use]
pub fn sha256(bytes: &[u8]) -> Hash {
    Hash(Sha256::digest(bytes).into())
}

/// Verifies signatures. Implementations must be pure functions, because results are computed early,
/// in parallel, and cached.
pub trait SignatureVerifier: Send + Sync {
    /// Returns true if `signature` (raw `r ‖ s`, low `s`) is valid for `key` and `message`. The
    /// hash is SHA-256 for P-256 and SHA-384 for P-384. Returns false for malformed signatures.
    fn verify(&self, key: &PublicKey, message: &[u8], signature: &[u8]) -> bool;

    /// Returns true if `key` signed this envelope, alone or in a batch. Returns false for reserved
    /// variants.
    fn verify_envelope(&self, key: &PublicKey, envelope: &Envelope) -> bool {
        envelope.signed().is_some_and(|signed| self.verify(key, &signed.message, signed.signature))
    }

    /// Returns the SHA-256 of the joined parts. Replicas hash each entry several times, so the
    /// daemon brings a faster implementation.
    fn sha256(&self, parts: &[&[u8]]) -> Hash {
        Hash(parts.iter().fold(Sha256::new(), Sha256::chain_update).finalize().into())
    }
}

/// Returns true if the bytes are `r ‖ s` of the right length, with `s` at most half the group's
/// order.
#[must_use]
pub fn is_fixed_form(algorithm: Algorithm, signature: &[u8]) -> bool {
    if signature.len() != 2 * algorithm.coordinate_len() {
        return false;
    }
    match algorithm {
        Algorithm::P256 => {
            p256::ecdsa::Signature::from_slice(signature).is_ok_and(|s| s.normalize_s() == s)
        }
        Algorithm::P384 => {
            p384::ecdsa::Signature::from_slice(signature).is_ok_and(|s| s.normalize_s() == s)
        }
    }
}

/// Converts a raw `r ‖ s` signature to low `s`. Returns `None` if the bytes are not a signature of
/// that algorithm.
#[must_use]
pub fn normalise(algorithm: Algorithm, signature: &[u8]) -> Option<Vec<u8>> {
    match algorithm {
        Algorithm::P256 => {
            let parsed = p256::ecdsa::Signature::from_slice(signature).ok()?;
            Some(parsed.normalize_s().to_bytes().to_vec())
        }
        Algorithm::P384 => {
            let parsed = p384::ecdsa::Signature::from_slice(signature).ok()?;
            Some(parsed.normalize_s().to_bytes().to_vec())
        }
    }
}

/// Verifier in pure Rust. It is the reference for the faster one of the daemon (`verbund-keys`).
#[derive(Debug, Clone, Copy, Default)]
pub struct PureVerifier;

impl SignatureVerifier for PureVerifier {
    fn verify(&self, key: &PublicKey, message: &[u8], signature: &[u8]) -> bool {
        if !is_fixed_form(key.algorithm(), signature) {
            return false;
        }
        match key.algorithm() {
            Algorithm::P256 => {
                let Ok(verifying) = p256::ecdsa::VerifyingKey::from_sec1_bytes(key.point()) else {
                    return false;
                };
                p256::ecdsa::Signature::from_slice(signature)
                    .is_ok_and(|s| verifying.verify(message, &s).is_ok())
            }
            Algorithm::P384 => {
                let Ok(verifying) = p384::ecdsa::VerifyingKey::from_sec1_bytes(key.point()) else {
                    return false;
                };
                p384::ecdsa::Signature::from_slice(signature)
                    .is_ok_and(|s| verifying.verify(message, &s).is_ok())
            }
        }
    }
}

/// Returns true if the key's point is on its curve. Other keys must not be registered.
#[must_use]
pub fn is_on_curve(key: &PublicKey) -> bool {
    match key.algorithm() {
        Algorithm::P256 => p256::ecdsa::VerifyingKey::from_sec1_bytes(key.point()).is_ok(),
        Algorithm::P384 => p384::ecdsa::VerifyingKey::from_sec1_bytes(key.point()).is_ok(),
    }
}
