//! Seals data for a recipient with HPKE (RFC 9180) in base mode: DHKEM(P-384, HKDF-SHA384),
//! HKDF-SHA384 and AES-256-GCM. The result is: encapsulated key (97 bytes) ‖ ciphertext ‖ tag (16
//! bytes).

#[cfg(any(feature = "pkcs11", test))]
mod decapsulated;
mod shared;

use std::fmt;

use hpke::aead::AesGcm256;
use hpke::kdf::HkdfSha384;
use hpke::kem::{DhP384HkdfSha384, Kem as KemTrait};
use hpke::{Deserializable as _, OpModeR, OpModeS, Serializable as _};
use rand::SeedableRng as _;
use rand::rngs::{StdRng, SysRng};
use verbund_model::{Algorithm, PublicKey};
use zeroize::Zeroizing;

use crate::custody::{KeyError, Signer as _, SoftwareKey, TokenError};

pub use shared::SharedKey;

type Kem = DhP384HkdfSha384;
type PrivateKey = <Kem as KemTrait>::PrivateKey;
type EncappedKey = <Kem as KemTrait>::EncappedKey;

/// Length of an encapsulated key in bytes: an uncompressed point on P-384.
const ENCAPSULATED: usize = 97;
/// Length of AES-GCM's tag in bytes.
const TAG: usize = 16;
/// The purpose for which a sealing key is derived from a signing key. Changing it changes every
/// derived key.
const DERIVATION: &[u8] = b"verbund.sealing-key.v1";

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SealError {
    #[error(
        "cannot seal for {recipient}, because a sealing key must be on P-384; ask the recipient's site for its sealing \
         key"
    )]
    Recipient { recipient: PublicKey },
    #[error("sealing failed: {reason}")]
    Library { reason: String },
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OpenError {
    #[error(
        "the given {length} bytes are not a sealed message; an encapsulated key of {ENCAPSULATED} bytes and a \
         ciphertext are required"
    )]
    Form { length: usize },
    /// One error for all causes, so that an attacker cannot find out which one it was.
    #[error(
        "cannot open the sealed message with the key {recipient}; it was sealed for another key or context, or was \
         changed"
    )]
    Refused { recipient: PublicKey },
    #[error(transparent)]
    Token(#[from] TokenError),
}

/// Seals `plaintext` for the holder of `recipient`'s private key. `info` binds the result to a
/// purpose, and `aad` to its context. Both are needed to open it.
pub fn seal(
    recipient: &PublicKey,
    info: &[u8],
    aad: &[u8],
    plaintext: &[u8],
) -> Result<Vec<u8>, SealError> {
    let no_recipient = || SealError::Recipient { recipient: recipient.clone() };
    if recipient.algorithm() != Algorithm::P384 {
        return Err(no_recipient());
    }
    let point =
        <Kem as KemTrait>::PublicKey::from_bytes(recipient.point()).map_err(|_| no_recipient())?;
    let mut random = StdRng::try_from_rng(&mut SysRng)
        .map_err(|e| SealError::Library { reason: e.to_string() })?;
    let (encapsulated, ciphertext) = hpke::single_shot_seal_with_rng::<AesGcm256, HkdfSha384, Kem>(
        &OpModeS::Base,
        &point,
        info,
        plaintext,
        aad,
        &mut random,
    )
    .map_err(|e| SealError::Library { reason: e.to_string() })?;
    Ok([&encapsulated.to_bytes()[..], &ciphertext].concat())
}

/// Opens data that was sealed for one key, and never reveals that key.
pub trait Opener: Send + Sync {
    fn public_key(&self) -> &PublicKey;

    /// Opens the output of [`seal`], given the same `info` and `aad`. The plaintext is wiped from
    /// memory when dropped.
    fn open(&self, info: &[u8], aad: &[u8], sealed: &[u8])
    -> Result<Zeroizing<Vec<u8>>, OpenError>;
}

/// Opens sealed data with a key that can only agree on shared secrets, such as one in a token.
/// `agree` receives a point and returns the x coordinate of the Diffie-Hellman result. The point is
/// always checked to be on P-384 before (RFC 9180, 7.1.4).
#[cfg(feature = "pkcs11")]
pub(crate) fn open_by_agreement(
    recipient: &PublicKey,
    info: &[u8],
    aad: &[u8],
    sealed: &[u8],
    agree: impl FnOnce(&[u8]) -> Result<Zeroizing<Vec<u8>>, OpenError>,
) -> Result<Zeroizing<Vec<u8>>, OpenError> {
    let (_, encapsulated, ciphertext) = split(sealed)?;
    let agreed = agree(encapsulated)?;
    decapsulated::open(&agreed, encapsulated, recipient.point(), info, aad, ciphertext)
        .ok_or_else(|| OpenError::Refused { recipient: recipient.clone() })
}

/// Returns the encapsulated key, its bytes, and the ciphertext with its tag. Fails if the point is
/// not on the curve.
fn split(sealed: &[u8]) -> Result<(EncappedKey, &[u8], &[u8]), OpenError> {
    let form = OpenError::Form { length: sealed.len() };
    if sealed.len() < ENCAPSULATED + TAG {
        return Err(form);
    }
    let (encapsulated, ciphertext) = sealed.split_at(ENCAPSULATED);
    let key = EncappedKey::from_bytes(encapsulated).map_err(|_| form)?;
    Ok((key, encapsulated, ciphertext))
}

/// A sealing key in memory. `Debug` shows only the public half.
pub struct SealingKey {
    private: PrivateKey,
    public: PublicKey,
}

impl SealingKey {
    pub fn generate() -> Result<Self, KeyError> {
        Self::from_scalar(&SoftwareKey::generate(Algorithm::P384)?.scalar()?)
    }

    /// Creates a key from its private scalar on P-384: 48 bytes, big-endian.
    pub fn from_scalar(scalar: &[u8]) -> Result<Self, KeyError> {
        let public = SoftwareKey::from_scalar(Algorithm::P384, scalar)?.public_key().clone();
        let private = PrivateKey::from_bytes(scalar)
            .map_err(|_| KeyError::Scalar { algorithm: Algorithm::P384, length: scalar.len() })?;
        Ok(Self { private, public })
    }

    /// Derives a sealing key from a signing key (`DeriveKeyPair`, RFC 9180), so that its holder has
    /// no second file to keep. The result is always the same, and reveals nothing about the signing
    /// key.
    pub fn derived_from(signing: &SoftwareKey) -> Result<Self, KeyError> {
        let seed = Zeroizing::new([DERIVATION, &signing.scalar()?[..]].concat());
        let (private, _) = Kem::derive_keypair(&seed);
        Self::from_scalar(&Zeroizing::new(private.to_bytes().to_vec()))
    }
}

impl Opener for SealingKey {
    fn public_key(&self) -> &PublicKey {
        &self.public
    }

    fn open(
        &self,
        info: &[u8],
        aad: &[u8],
        sealed: &[u8],
    ) -> Result<Zeroizing<Vec<u8>>, OpenError> {
        let (encapsulated, _, ciphertext) = split(sealed)?;
        hpke::single_shot_open::<AesGcm256, HkdfSha384, Kem>(
            &OpModeR::Base,
            &self.private,
            &encapsulated,
            info,
            ciphertext,
            aad,
        )
        .map(Zeroizing::new)
        .map_err(|_| OpenError::Refused { recipient: self.public.clone() })
    }
}

impl fmt::Debug for SealingKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SealingKey({}, private part not shown)", self.public)
    }
}

#[cfg(test)]
mod tests;
