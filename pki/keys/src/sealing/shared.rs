//! A key that several holders share. Data is sealed once for it, and its private half for each
//! holder.

use std::collections::BTreeMap;

use verbund_model::resource::{Der, Recipient};
use verbund_model::{Algorithm, PublicKey};
use zeroize::Zeroizing;

use super::{OpenError, Opener, SealError, SealingKey, seal};
use crate::custody::{KeyError, SoftwareKey};

pub struct SharedKey {
    scalar: Zeroizing<Vec<u8>>,
    key: SealingKey,
}

impl SharedKey {
    /// Length of the private half in bytes.
    pub const SCALAR: usize = 48;

    pub fn generate() -> Result<Self, KeyError> {
        Self::from_scalar(&SoftwareKey::generate(Algorithm::P384)?.scalar()?)
    }

    pub fn from_scalar(scalar: &[u8]) -> Result<Self, KeyError> {
        Ok(Self { key: SealingKey::from_scalar(scalar)?, scalar: Zeroizing::new(scalar.to_vec()) })
    }

    /// Returns the private half, which must only be stored sealed.
    #[must_use]
    pub fn scalar(&self) -> &[u8] {
        &self.scalar
    }

    /// Seals the private half for each holder.
    pub fn share<N: Ord + Clone>(
        &self,
        info: &[u8],
        aad: &[u8],
        holders: &BTreeMap<N, PublicKey>,
    ) -> Result<BTreeMap<N, Recipient>, SealError> {
        let one = |(name, key): (&N, &PublicKey)| {
            Ok((
                name.clone(),
                Recipient { key: key.clone(), sealed: Der(seal(key, info, aad, &self.scalar)?) },
            ))
        };
        holders.iter().map(one).collect()
    }

    /// Opens one holder's part of [`Self::share`]. Returns `None` if it was sealed for another key
    /// or context.
    #[must_use]
    pub fn receive(holder: &dyn Opener, info: &[u8], aad: &[u8], part: &Recipient) -> Option<Self> {
        Self::from_scalar(&holder.open(info, aad, &part.sealed.0).ok()?).ok()
    }
}

impl Opener for SharedKey {
    fn public_key(&self) -> &PublicKey {
        self.key.public_key()
    }

    fn open(
        &self,
        info: &[u8],
        aad: &[u8],
        sealed: &[u8],
    ) -> Result<Zeroizing<Vec<u8>>, OpenError> {
        self.key.open(info, aad, sealed)
    }
}
