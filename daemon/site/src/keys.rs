//! Keys of people, created before there is a federation or within one. The modules below manage the
//! keys of a site.

pub mod backup;
pub mod ca;
pub mod certificates;
pub mod root;
pub mod sealing;

use std::path::{Path, PathBuf};

use verbund_client::failure::Failure;
use verbund_config::files;
use verbund_keys::files::is_free;
use verbund_keys::{
    Asking, KeyFile, KeyLabel, Passphrase, PassphraseSource, StoredKey, Token, TokenError,
    TokenKey, TokenUri,
};
use verbund_operations::key_cost::passphrase_cost;
use verbund_texts::t;

/// Returns the path of the file with the public key, which can be given to others.
#[must_use]
pub fn public_file(key: &Path) -> PathBuf {
    let mut name = key.as_os_str().to_owned();
    name.push(".pub");
    name.into()
}

/// Creates a user's key file, encrypted with the passphrase from `source`. Fails if the file
/// exists.
pub fn new(path: &Path, label: KeyLabel, source: &PassphraseSource) -> Result<KeyFile, Failure> {
    if let Some(there) = [path, &public_file(path)].into_iter().find(|path| !is_free(path)) {
        return Err(Failure::new(t!("keys-exists", path = there.display().to_string()))
            .remedy(t!("keys-exists-remedy")));
    }
    let passphrase =
        source.obtain(&t!("client-key-at", path = path.display().to_string()), Asking::New)?;
    make(path, label, &passphrase)
}

/// Creates a user's key in a token.
pub fn new_in_token(
    uri: &TokenUri,
    label: KeyLabel,
    pin: &PassphraseSource,
) -> Result<TokenKey, Failure> {
    let Some(object) = &uri.object else {
        return Err(TokenError::NoKeyNamed { token: uri.token.clone() }.into());
    };
    Ok(Token::open(uri, pin)?.generate(object, label)?)
}

/// Reads all keys in a directory, sorted by path. Prints why a file `*.key` cannot be read.
pub fn in_directory(directory: &Path) -> Result<Vec<StoredKey>, Failure> {
    let mut keys = Vec::new();
    for entry in std::fs::read_dir(directory)? {
        let path = entry?.path();
        match path.is_file().then(|| StoredKey::read(&path)) {
            Some(Ok(key)) => keys.push(key),
            Some(Err(error)) if path.extension().is_some_and(|ending| ending == "key") => {
                verbund_client::say(&verbund_operations::unread::text(&error.into()));
            }
            Some(Err(_)) | None => {}
        }
    }
    keys.sort_by(|a, b| a.path().cmp(b.path()));
    Ok(keys)
}

/// Creates a user's key file, and beside it the file with the public key.
pub(crate) fn make(
    path: &Path,
    label: KeyLabel,
    passphrase: &Passphrase,
) -> Result<KeyFile, Failure> {
    let unwritable = |path: &Path, error: &std::io::Error| {
        Failure::new(t!(
            "file-unwritable",
            path = path.display().to_string(),
            reason = verbund_errors::io(error)
        ))
    };

    if let Some(parent) = path.parent().filter(|parent| !parent.as_os_str().is_empty()) {
        files::make_directory(parent).map_err(|error| unwritable(parent, &error))?;
    }

    let file = KeyFile::create(path, label, passphrase, passphrase_cost())?;
    let public = public_file(path);
    files::create_public(&public, format!("{}\n", file.public_key()).as_bytes())
        .map_err(|error| unwritable(&public, &error))?;
    Ok(file)
}
