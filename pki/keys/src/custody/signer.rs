//! The interface to private keys, wherever they are stored.

use std::sync::Arc;

use verbund_model::PublicKey;

use super::token::TokenError;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SignError {
    #[error("cannot sign with the key {key}: {reason}; check its file or HSM, and try again")]
    Keeper { key: PublicKey, reason: String },
    #[error(
        "the custody of the key {key} returned {length} bytes that are not a valid signature; do not use it"
    )]
    Malformed { key: PublicKey, length: usize },
    #[error(transparent)]
    Token(#[from] TokenError),
}

/// Signs with one private key and never reveals it.
pub trait Signer: Send + Sync {
    fn public_key(&self) -> &PublicKey;

    /// Signs `message`, hashed with SHA-256 for P-256 and with SHA-384 for P-384. Returns the raw
    /// signature `r ‖ s` with low `s`. May block, for example while a token works.
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, SignError>;
}

impl<S: Signer + ?Sized> Signer for Arc<S> {
    fn public_key(&self) -> &PublicKey {
        (**self).public_key()
    }

    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, SignError> {
        (**self).sign(message)
    }
}

impl<S: Signer + ?Sized> Signer for &S {
    fn public_key(&self) -> &PublicKey {
        (**self).public_key()
    }

    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, SignError> {
        (**self).sign(message)
    }
}
