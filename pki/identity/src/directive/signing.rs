//! Collects the signatures of a directive, which is passed from one coordinator to the next as a
//! file.

use std::collections::BTreeSet;

use verbund_model::resource::{Der, DirectiveSignature, Federation, SignedDirective};
use verbund_model::{KeyId, PublicKey};

use super::{Directive, DirectiveError, MAX_DIRECTIVE, MAX_SIGNATURES};
use crate::verify::{SignatureVerifier, is_fixed_form, key_id, normalise};

/// Maximum length of the file in bytes: payload and signatures as base64, and field names.
const MAX_FILE: usize = 2 * MAX_DIRECTIVE + MAX_SIGNATURES * 512;

/// Verifies all signatures and returns the coordinators who signed. Fails at the first invalid,
/// unknown or repeated signature.
pub fn signatures(
    signed: &SignedDirective,
    federation: &Federation,
    verifier: &dyn SignatureVerifier,
) -> Result<BTreeSet<KeyId>, DirectiveError> {
    if signed.signatures.len() > MAX_SIGNATURES {
        return Err(DirectiveError::TooManySignatures { found: signed.signatures.len() });
    }

    let message = Directive::message(&signed.payload.0);
    let mut signers = BTreeSet::new();
    for DirectiveSignature { key, signature } in &signed.signatures {
        let mut coordinators = federation.coordinators.keys.iter();
        let public = coordinators.find(|public| key_id(public) == *key);
        let public = public.ok_or(DirectiveError::UnknownSigner { key: *key })?;
        if !signers.insert(*key) {
            return Err(DirectiveError::SignedTwice { key: *key });
        }
        if !is_fixed_form(public.algorithm(), &signature.0)
            || !verifier.verify(public, &message, &signature.0)
        {
            return Err(DirectiveError::BadSignature { key: *key });
        }
    }

    Ok(signers)
}

/// Adds a coordinator's signature in its fixed form. Does nothing if this coordinator has already
/// signed. Fails if the signature is invalid, or if there are too many.
pub fn add_signature(
    signed: &mut SignedDirective,
    key: &PublicKey,
    signature: &[u8],
    verifier: &dyn SignatureVerifier,
) -> Result<(), DirectiveError> {
    let id = key_id(key);
    let bad = || DirectiveError::BadSignature { key: id };
    let signature = normalise(key.algorithm(), signature).ok_or_else(bad)?;
    if !verifier.verify(key, &Directive::message(&signed.payload.0), &signature) {
        return Err(bad());
    }

    if signed.signatures.iter().any(|one| one.key == id) {
        return Ok(());
    }
    if signed.signatures.len() == MAX_SIGNATURES {
        return Err(DirectiveError::TooManySignatures { found: MAX_SIGNATURES + 1 });
    }

    signed.signatures.push(DirectiveSignature { key: id, signature: Der(signature) });
    Ok(())
}

/// Parses a signed directive from a file or message. Verifies nothing.
pub fn from_file(bytes: &[u8]) -> Result<SignedDirective, DirectiveError> {
    if bytes.len() > MAX_FILE {
        return Err(DirectiveError::TooLarge { found: bytes.len() });
    }
    serde_json::from_slice(bytes).map_err(|e| DirectiveError::Form { reason: e.to_string() })
}

/// Returns the content of a signed directive's file, as readable JSON.
#[must_use]
pub fn to_file(signed: &SignedDirective) -> Vec<u8> {
    // This cannot fail: all maps have string keys, and no field has a serialiser that fails.
    serde_json::to_vec_pretty(signed).unwrap_or_default()
}
