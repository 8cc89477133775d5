//! Secrets of workloads and details of findings. Their author seals them, and only the recipient
//! sites can open them (I9).
//!
//! All values of a secret are encrypted together, with AES-256-GCM and a content key that is used
//! for nothing else. That key is sealed with HPKE for every recipient. Both are bound to their
//! context, so no part can be moved:
//!
//! - the ciphertext to the federation, to what it is (such as organisation, workload and secret),
//!   to its revision and to the names of its keys ([`SealingContext`]);
//! - a sealed content key to all of that, to its site and to the ciphertext.
//!
//! Values are padded to multiples of [`PADDING`] bytes, so that their length reveals little.

mod context;
mod values;

use std::collections::BTreeMap;

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use verbund_identity::sha256;
use verbund_model::resource::{Der, Recipient, Sealed};
use verbund_model::{PublicKey, SiteName};
use zeroize::Zeroizing;

use crate::sealing::{OpenError, Opener, SealError, seal};

pub use context::{SealingContext, What};
pub use values::{PADDING, SecretValues};

/// The purpose of a sealed content key (HPKE `info`).
const INFO: &[u8] = b"verbund.secret.key.v1";
/// Length of a content key in bytes.
const KEY: usize = 32;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SealSecretError {
    #[error("the secret has no recipient; name at least one site")]
    NoRecipient,
    #[error("the secret has no value; give at least one key with its value")]
    NoValue,
    #[error("sealing failed: {what}")]
    Library { what: &'static str },
    #[error("cannot seal to site {site}: {source}")]
    Recipient { site: SiteName, source: SealError },
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OpenSecretError {
    #[error("not sealed to site {site}; its author must seal it again, also to this site")]
    NoRecipient { site: SiteName },
    #[error("sealed to an old sealing key of site {site}; its author must seal it again")]
    OtherKey { site: SiteName },
    #[error("cannot open its content key: {0}")]
    Key(#[from] OpenError),
    #[error("its values belong to another place or revision, or were changed")]
    Values,
}

/// Seals values for the sites in `to`, each with its sealing key.
pub fn seal_secret(
    context: &SealingContext<'_>,
    values: &SecretValues,
    to: &BTreeMap<SiteName, PublicKey>,
) -> Result<Sealed, SealSecretError> {
    if to.is_empty() {
        return Err(SealSecretError::NoRecipient);
    }
    if values.is_empty() {
        return Err(SealSecretError::NoValue);
    }

    let random = |_| SealSecretError::Library { what: "the system's random source failed" };
    let mut key = Zeroizing::new([0; KEY]);
    aws_lc_rs::rand::fill(&mut *key).map_err(random)?;
    let mut nonce = [0; NONCE_LEN];
    aws_lc_rs::rand::fill(&mut nonce).map_err(random)?;

    let keys = values.keys();
    let mut bytes = values.to_bytes();
    let cipher =
        cipher(&*key).ok_or(SealSecretError::Library { what: "the cipher rejected the key" })?;
    cipher
        .seal_in_place_append_tag(
            Nonce::assume_unique_for_key(nonce),
            Aad::from(context.bytes(&keys)),
            &mut *bytes,
        )
        .map_err(|_| SealSecretError::Library { what: "the cipher failed" })?;
    let ciphertext = [&nonce[..], &bytes[..]].concat();

    let mut sealed = Sealed {
        revision: context.revision,
        keys,
        ciphertext: Der(ciphertext),
        recipients: BTreeMap::new(),
    };
    sealed.recipients = seal_key(context, &sealed, &key, to)?;
    Ok(sealed)
}

/// Opens a secret at `site`, which must be a recipient.
pub fn open_secret(
    opener: &dyn Opener,
    site: &SiteName,
    context: &SealingContext<'_>,
    sealed: &Sealed,
) -> Result<SecretValues, OpenSecretError> {
    let key = open_key(opener, site, context, sealed)?;
    open_values(context, sealed, &key)
}

/// Seals the same values for further sites. Only a site that can open them can do this. The
/// ciphertext does not change. The outer result fails if this site cannot open the values.
pub fn reseal_secret(
    opener: &dyn Opener,
    site: &SiteName,
    context: &SealingContext<'_>,
    sealed: &Sealed,
    to: &BTreeMap<SiteName, PublicKey>,
) -> Result<Result<BTreeMap<SiteName, Recipient>, SealSecretError>, OpenSecretError> {
    let key = open_key(opener, site, context, sealed)?;
    // Check the values first, so that only a working key is sealed for other sites.
    open_values(context, sealed, &key)?;
    Ok(seal_key(context, sealed, &key, to))
}

fn seal_key(
    context: &SealingContext<'_>,
    sealed: &Sealed,
    key: &[u8; KEY],
    to: &BTreeMap<SiteName, PublicKey>,
) -> Result<BTreeMap<SiteName, Recipient>, SealSecretError> {
    let one = |(site, public): (&SiteName, &PublicKey)| {
        let aad = context.bytes_for(sealed, site);
        let sealed = seal(public, INFO, &aad, key)
            .map_err(|source| SealSecretError::Recipient { site: site.clone(), source })?;
        Ok((site.clone(), Recipient { key: public.clone(), sealed: Der(sealed) }))
    };
    to.iter().map(one).collect()
}

fn open_key(
    opener: &dyn Opener,
    site: &SiteName,
    context: &SealingContext<'_>,
    sealed: &Sealed,
) -> Result<Zeroizing<[u8; KEY]>, OpenSecretError> {
    let recipient = sealed.recipients.get(site);
    let recipient = recipient.ok_or_else(|| OpenSecretError::NoRecipient { site: site.clone() })?;
    if recipient.key != *opener.public_key() {
        return Err(OpenSecretError::OtherKey { site: site.clone() });
    }
    let opened = opener.open(INFO, &context.bytes_for(sealed, site), &recipient.sealed.0)?;
    let key: [u8; KEY] = opened.as_slice().try_into().map_err(|_| OpenSecretError::Values)?;
    Ok(Zeroizing::new(key))
}

fn open_values(
    context: &SealingContext<'_>,
    sealed: &Sealed,
    key: &[u8; KEY],
) -> Result<SecretValues, OpenSecretError> {
    let (nonce, ciphertext) =
        sealed.ciphertext.0.split_at_checked(NONCE_LEN).ok_or(OpenSecretError::Values)?;
    let nonce = Nonce::try_assume_unique_for_key(nonce).map_err(|_| OpenSecretError::Values)?;
    let mut bytes = Zeroizing::new(ciphertext.to_vec());
    let cipher = cipher(key).ok_or(OpenSecretError::Values)?;
    let opened = cipher.open_in_place(nonce, Aad::from(context.bytes(&sealed.keys)), &mut bytes);
    let opened = opened.map_err(|_| OpenSecretError::Values)?;
    SecretValues::from_bytes(opened)
        .filter(|values| values.keys() == sealed.keys)
        .ok_or(OpenSecretError::Values)
}

pub(crate) fn cipher(key: &[u8]) -> Option<LessSafeKey> {
    UnboundKey::new(&AES_256_GCM, key).ok().map(LessSafeKey::new)
}

impl SealingContext<'_> {
    /// Returns the bytes to which a content key for `site` is bound.
    fn bytes_for(&self, sealed: &Sealed, site: &SiteName) -> Vec<u8> {
        let mut bytes = self.bytes(&sealed.keys);
        context::put(&mut bytes, site.as_str().as_bytes());
        context::put(&mut bytes, &sha256(&sealed.ciphertext.0).0);
        bytes
    }
}

#[cfg(test)]
mod tests;
