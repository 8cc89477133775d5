use std::error::Error;
use std::path::PathBuf;

use super::VERSION;
use crate::custody::{KdfError, KeyLabel, TokenError};
use crate::files::FileError;

#[derive(Debug, thiserror::Error)]
pub enum CreateError {
    #[error("cannot create the {label} key: {source}")]
    Failed { label: KeyLabel, source: Box<dyn Error + Send + Sync> },
    #[error(
        "cannot create the {label} key: the cryptographic library failed to encrypt it; nothing was written"
    )]
    Seal { label: KeyLabel },
}

impl CreateError {
    /// Wraps the error of a step.
    pub(crate) fn failed<E: Error + Send + Sync + 'static>(
        label: KeyLabel,
    ) -> impl FnOnce(E) -> Self {
        move |source| Self::Failed { label, source: Box::new(source) }
    }
}

#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    #[error(transparent)]
    File(#[from] FileError),
    #[error("{} is not a key file of Verbund: {reason}", .path.display())]
    Form { path: PathBuf, reason: String },
    #[error(
        "{} has key file version {version}, but this program supports only version {VERSION}; use the release that \
         created it, or a later one",
        .path.display()
    )]
    Version { path: PathBuf, version: u32 },
    #[error("{} is damaged (wrong checksum); restore it from your copy", .path.display())]
    Damaged { path: PathBuf },
}

#[derive(Debug, thiserror::Error)]
pub enum UnlockError {
    #[error("wrong passphrase for {}{}", .path.display(), .origin.as_ref().map_or_else(String::new, |origin| format!(", from {origin}")))]
    WrongPassphrase {
        path: PathBuf,
        /// The file, credential or variable from which the passphrase was read. `None` if a user
        /// typed it.
        origin: Option<String>,
    },
    #[error(
        "somebody manipulated {}: the passphrase and the checksum are right, but the encrypted content is not. Restore \
         the file from your copy, and find out who changed it",
        .path.display()
    )]
    Altered { path: PathBuf },
    #[error("{} contains a key for the purpose {found}, but {wanted} is required", .path.display())]
    Purpose { path: PathBuf, found: KeyLabel, wanted: &'static str },
    #[error("cannot open {}: {source}", .path.display())]
    Kdf {
        path: PathBuf,
        #[source]
        source: KdfError,
    },
    #[error("{} is encrypted, but no passphrase was given", .path.display())]
    NoPassphrase { path: PathBuf },
    #[error(
        "{} contains its key, but the configuration expects the keys in the token {token:?}; correct `custody`, or \
         create the site's keys in the token",
        .path.display()
    )]
    NotInToken { path: PathBuf, token: String },
    #[error(transparent)]
    Token(#[from] TokenError),
}
