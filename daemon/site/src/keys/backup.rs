//! Checks that a restored token contains the right keys, by using them.

use std::path::Path;

use verbund_client::failure::Failure;
use verbund_identity::SignatureVerifier as _;
use verbund_keys::{
    AwsVerifier, KeyLabel, Opener as _, PassphraseSource, Signer as _, SiteKeys, StoredKey, Token,
    TokenKey, TokenUri, seal,
};
use verbund_model::PublicKey;
use verbund_texts::t;

use crate::local_site::keys_directory;

/// The context of the trial message, so that it cannot be used for anything else.
const PURPOSE: &[u8] = b"verbund keys backup-check";

/// A key that the backup should hold.
struct Expected {
    uri: TokenUri,
    public: PublicKey,
}

/// A key that should be in the backup, by the name of its object, and why it cannot be used there.
pub type KeyCheck = (String, Result<(), Failure>);

/// Tests each expected key in `backup` by using it. These are the keys of the token `original`, or
/// otherwise those of the site in `data_dir` that have a backup.
pub fn check(
    original: Option<&TokenUri>,
    data_dir: &Path,
    backup: &TokenUri,
    pin: &PassphraseSource,
) -> Result<Vec<KeyCheck>, Failure> {
    let expected = match original {
        Some(uri) => of_token(uri, pin)?,
        None => of_site(&SiteKeys::stored(&keys_directory(data_dir))?),
    };
    if expected.is_empty() {
        return Err(
            Failure::new(t!("keys-backup-nothing")).remedy(t!("keys-backup-nothing-remedy"))
        );
    }

    let token = Token::open(backup, pin)?;
    let checked =
        |key: &Expected| (key.uri.object.clone().unwrap_or_default(), prove(&token, key, backup));
    Ok(expected.iter().map(checked).collect())
}

/// Returns a site's root and sealing key. Only these two have a backup, because all others can be
/// replaced.
fn of_site(stored: &[StoredKey]) -> Vec<Expected> {
    let kept =
        stored.iter().filter(|key| matches!(key.label(), KeyLabel::SiteRoot | KeyLabel::Sealing));
    kept.filter_map(|key| {
        Some(Expected { uri: key.token()?.clone(), public: key.public_key().clone() })
    })
    .collect()
}

/// Returns the key that the URI names, or all keys of the token.
fn of_token(uri: &TokenUri, pin: &PassphraseSource) -> Result<Vec<Expected>, Failure> {
    let token = Token::open(uri, pin)?;
    if uri.object.is_some() || uri.id.is_some() {
        let key = token.any_key(uri)?;
        return Ok(vec![Expected { uri: key.uri().clone(), public: key.public_key().clone() }]);
    }
    let keys = token.keys()?.into_iter();
    Ok(keys.filter_map(|key| Some(Expected { uri: key.uri, public: key.public? })).collect())
}

fn prove(backup: &Token, key: &Expected, place: &TokenUri) -> Result<(), Failure> {
    let copy = backup.any_key(&key.uri.moved_to(place))?.expect(&key.public)?;
    if works(&copy, &key.public)? { Ok(()) } else { Err(Failure::new(t!("keys-backup-useless"))) }
}

/// Uses the copy, and checks the result with the expected public key.
fn works(copy: &TokenKey, public: &PublicKey) -> Result<bool, Failure> {
    let message: [u8; 32] = rand::random();
    if copy.agrees() {
        let sealed = seal(public, PURPOSE, b"", &message)?;
        return Ok(*copy.open(PURPOSE, b"", &sealed)? == message);
    }
    let message = [PURPOSE, &message].concat();
    let signature = copy.sign(&message)?;
    Ok(AwsVerifier.verify(public, &message, &signature))
}
