//! Caches valid signatures. The same chains and revocation lists are verified for every connection
//! at each handshake, new bundle and review, and verifying a P-384 signature takes one or two
//! milliseconds.

use std::collections::HashSet;
use std::sync::{LazyLock, Mutex, PoisonError};

use rustls::pki_types::{AlgorithmIdentifier, InvalidSignature, SignatureVerificationAlgorithm};
use verbund_identity::sha256;
use verbund_model::Hash;

/// Maximum number of signatures. The cache is cleared when it is full. Callers without a valid
/// certificate cannot fill it. Paths are verified from the anchor down, so only signatures of
/// trusted CAs are added.
const MAX_CACHED: usize = 8192;

static VALID: LazyLock<Mutex<HashSet<Hash>>> = LazyLock::new(Mutex::default);

/// P-256 with SHA-256, for certificates and revocation lists.
pub(crate) static P256: CachedAlgorithm = CachedAlgorithm(webpki::aws_lc_rs::ECDSA_P256_SHA256);
/// P-384 with SHA-384, for certificates and revocation lists.
pub(crate) static P384: CachedAlgorithm = CachedAlgorithm(webpki::aws_lc_rs::ECDSA_P384_SHA384);
/// Both algorithms. Do not use them for handshake signatures, which never repeat.
pub(crate) static BOTH: &[&dyn SignatureVerificationAlgorithm] = &[&P256, &P384];

/// A signature algorithm with a cache. An entry is only valid for exactly the same key, message and
/// signature.
#[derive(Debug)]
pub(crate) struct CachedAlgorithm(&'static dyn SignatureVerificationAlgorithm);

impl SignatureVerificationAlgorithm for CachedAlgorithm {
    fn verify_signature(
        &self,
        key: &[u8],
        message: &[u8],
        signature: &[u8],
    ) -> Result<(), InvalidSignature> {
        let algorithm = self.0.signature_alg_id();
        let mut bytes = Vec::with_capacity(64 + key.len() + signature.len() + message.len());
        for part in [algorithm.as_ref(), key, signature, message] {
            bytes.extend((part.len() as u64).to_be_bytes());
            bytes.extend(part);
        }
        let of = sha256(&bytes);

        let good = || VALID.lock().unwrap_or_else(PoisonError::into_inner);
        if good().contains(&of) {
            return Ok(());
        }
        self.0.verify_signature(key, message, signature)?;

        let mut good = good();
        if good.len() >= MAX_CACHED {
            good.clear();
        }
        good.insert(of);
        Ok(())
    }

    fn public_key_alg_id(&self) -> AlgorithmIdentifier {
        self.0.public_key_alg_id()
    }

    fn signature_alg_id(&self) -> AlgorithmIdentifier {
        self.0.signature_alg_id()
    }

    fn fips(&self) -> bool {
        self.0.fips()
    }
}

#[cfg(test)]
mod tests {
    use rcgen::{KeyPair, PKCS_ECDSA_P256_SHA256, SigningKey as _};

    use super::*;

    #[test]
    fn cache_accepts_no_other_signature() {
        let generate = || KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).unwrap();
        let (signer, stranger) = (generate(), generate());
        let signature = signer.sign(b"message").unwrap();
        let mut flipped = signature.clone();
        *flipped.last_mut().unwrap() ^= 1;
        let good = |key: &KeyPair, message: &[u8], signature: &[u8]| {
            P256.verify_signature(key.public_key_raw(), message, signature).is_ok()
        };
        for _ in 0..2 {
            assert!(good(&signer, b"message", &signature));
            assert!(!good(&signer, b"another", &signature));
            assert!(!good(&signer, b"message", &flipped));
            assert!(!good(&stranger, b"message", &signature));
            assert!(
                P384.verify_signature(signer.public_key_raw(), b"message", &signature).is_err()
            );
        }
    }
}
