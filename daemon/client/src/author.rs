//! Opens the author's key, and signs directives and logins with it.

use verbund_identity::{Directive, LoginRequest, add_signature, key_id};
use verbund_keys::{
    Asking, Author, AwsVerifier, KeyFile, PassphraseSource, SignError, Token, TokenError,
};
use verbund_model::resource::{Millis, SignedDirective};
use verbund_model::{FederationId, KeyId};
use verbund_texts::t;

use crate::context::KeyReference;
use crate::failure::Failure;

/// Opens a key in a file or in a token. Fails if there is none, or if the passphrase or PIN is
/// wrong.
pub fn open_author(key: &KeyReference, passphrase: &PassphraseSource) -> Result<Author, Failure> {
    let path = match key {
        KeyReference::File(path) => path,
        KeyReference::Pkcs11(uri) => {
            let token = Token::open(uri, passphrase)?;
            let key = token.any_key(uri)?;
            if key.agrees() {
                let (token, key) = (uri.token.clone(), uri.object.clone().unwrap_or_default());
                let (found, wanted) = (t!("keys-word-sealing"), t!("keys-word-signing"));
                return Err(TokenError::KeyType { token, key, found, wanted }.into());
            }
            return Ok(Author::in_token(token, key));
        }
    };
    let file = KeyFile::read(path)?;
    let what = t!("client-key-at", path = path.display().to_string());
    let passphrase = passphrase.obtain(&what, Asking::Existing)?;
    Ok(Author::in_memory(file.unlock(&passphrase)?))
}

/// Returns the id of an author's key without opening it, or `None` if the key is in a token or does
/// not exist.
pub fn known_author(key: &KeyReference) -> Option<KeyId> {
    match key {
        KeyReference::File(path) => KeyFile::read(path).ok().map(|file| key_id(file.public_key())),
        KeyReference::Pkcs11(_) => None,
    }
}

/// Adds the author's signature to a directive. Does nothing if it is already there. Fails if the
/// key cannot sign.
pub fn sign_directive(author: &Author, signed: &mut SignedDirective) -> Result<(), Failure> {
    let signature = author.signer().sign(&Directive::message(&signed.payload.0))?;
    Ok(add_signature(signed, author.signer().public_key(), &signature, &AwsVerifier)?)
}

/// Signs a request for a user certificate.
pub fn sign_login(
    author: &Author,
    federation: FederationId,
    time: Millis,
    csr: String,
) -> Result<LoginRequest, SignError> {
    let signature =
        author.signer().sign(&LoginRequest::message(&federation, &author.id(), time, &csr))?;
    Ok(LoginRequest { federation, key: author.id(), time, csr, signature })
}
