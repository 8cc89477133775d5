//! Seals and opens the signatures of a draft.
//!
//! The content is sealed for a key that is used for nothing else. The private half of that key is
//! sealed for each coordinator, so the size of a signature hardly grows with their number.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use verbund_client::failure::Failure;
use verbund_identity::{add_signature, key_id, sha256};
use verbund_keys::{AwsVerifier, Opener, SharedKey};
use verbund_model::resource::{Der, Federation, SealedSignature, SignedDirective};
use verbund_model::{Hash, KeyId, PublicKey};

use crate::members::directive::parse;

/// The purposes of the two kinds of sealed data (HPKE `info`).
const CONTENT: &[u8] = b"verbund.draft.v1";
const CONTENT_KEY: &[u8] = b"verbund.draft.key.v1";
/// The content is padded to a multiple of this many bytes, because its length could tell whom it
/// excludes.
const PADDING: usize = 16 * 1024;

/// What only coordinators can read.
#[derive(Serialize, Deserialize)]
pub(super) struct Content {
    pub(super) salt: Hash,
    /// The directive, with all signatures that the signer knew. So a coordinator who registered a
    /// sealing key late needs only the newest sealed signature.
    pub(super) directive: SignedDirective,
}

impl Content {
    pub(super) fn new(directive: SignedDirective) -> Result<Self, Failure> {
        let mut salt = Hash([0; 32]);
        aws_lc_rs::rand::fill(&mut salt.0)
            .map_err(|_| Failure::internal("the system's random source failed"))?;
        Ok(Self { salt, directive })
    }

    /// Returns the name of the draft.
    pub(super) fn draft(&self) -> Hash {
        sha256(&[&self.salt.0[..], &self.directive.payload.0].concat())
    }
}

/// Seals the signature of `signer` for the coordinators in `to`.
pub(super) fn seal(
    content: &Content,
    federation: &Federation,
    signer: KeyId,
    to: &BTreeMap<KeyId, PublicKey>,
) -> Result<SealedSignature, Failure> {
    let (directive, draft) = (parse(&content.directive)?, content.draft());
    let own = content.directive.signatures.iter().find(|one| one.key == signer);
    let own = own.ok_or_else(|| Failure::internal("no signature"))?;

    let mut text = serde_json::to_vec(content)?;
    text.resize(text.len().next_multiple_of(PADDING), b' ');
    let (key, context) = (SharedKey::generate()?, context(federation, &draft));

    Ok(SealedSignature {
        name: sha256(&own.signature.0),
        draft,
        signer,
        number: directive.number,
        coordinator_set_version: directive.coordinator_set_version,
        ciphertext: Der(verbund_keys::seal(key.public_key(), CONTENT, &context, &text)?),
        recipients: key.share(CONTENT_KEY, &context, to)?,
    })
}

/// Opens the signatures of one draft as the coordinator `reader`, and merges them. Ignores those
/// that contain another directive, invalid signatures, and those whose signers have withdrawn.
/// Returns `None` if none can be opened.
pub(super) fn open(
    sealed: &[SealedSignature],
    federation: &Federation,
    reader: &KeyId,
    opener: &dyn Opener,
) -> Option<Content> {
    let contents: Vec<Content> =
        sealed.iter().filter_map(|one| open_one(one, federation, reader, opener)).collect();
    let first = contents.first()?;

    let mut directive =
        SignedDirective { payload: first.directive.payload.clone(), signatures: Vec::new() };
    for signature in contents.iter().flat_map(|one| &one.directive.signatures) {
        let stands = sealed.iter().any(|one| one.signer == signature.key);
        if let Some(key) =
            federation.coordinators.keys.iter().find(|key| stands && key_id(key) == signature.key)
        {
            // One bad signature must not stop an exclusion.
            let _ = add_signature(&mut directive, key, &signature.signature.0, &AwsVerifier);
        }
    }
    Some(Content { salt: first.salt, directive })
}

fn open_one(
    sealed: &SealedSignature,
    federation: &Federation,
    reader: &KeyId,
    opener: &dyn Opener,
) -> Option<Content> {
    let context = context(federation, &sealed.draft);
    let key = SharedKey::receive(opener, CONTENT_KEY, &context, sealed.recipients.get(reader)?)?;
    let text = key.open(CONTENT, &context, &sealed.ciphertext.0).ok()?;
    serde_json::from_slice(&text).ok().filter(|content: &Content| content.draft() == sealed.draft)
}

fn context(federation: &Federation, draft: &Hash) -> Vec<u8> {
    format!("{}\n{draft}", federation.id).into_bytes()
}

#[cfg(test)]
mod tests;
