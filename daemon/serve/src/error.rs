//! Errors that prevent the daemon from starting, or that stop it.

use std::net::SocketAddr;
use std::path::PathBuf;

use verbund_join::OpenKeysError;
use verbund_join::enrolment::EnrolmentError;
use verbund_keys::{SiteKeysError, TokenError, UnlockError};
use verbund_model::{NodeId, SiteName};

use super::identity::IdentityError;

#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    #[error(transparent)]
    Enrolment(#[from] EnrolmentError),
    #[error(
        "the configuration is for site {configured}, but {data_dir} belongs to site {found}; correct `site` or \
         `dataDir`"
    )]
    OtherSite { configured: SiteName, found: SiteName, data_dir: PathBuf },
    #[error("cannot get the passphrase of the site's keys: {0}")]
    Passphrase(#[from] verbund_keys::SourceError),
    #[error("{0}")]
    Keys(#[from] verbund_keys::SiteKeysError),
    #[error("{0}")]
    Identity(#[from] IdentityError),
    #[error("cannot use the trust anchors in {data_dir}: {reason}")]
    Trust { data_dir: PathBuf, reason: String },
    #[error(transparent)]
    Store(#[from] verbund_store::OpenError),
    #[error(transparent)]
    Tables(#[from] verbund_store::StoreFailure),
    #[error(
        "the log of node {node} is missing from {dir}. Without it the node must not vote; remove the node (`verbund \
         delete node {node}`) and add a new one (`verbund node add {site}`)"
    )]
    StoreLost { dir: PathBuf, node: NodeId, site: SiteName },
    #[error("cannot access {path}: {source}")]
    Io { path: PathBuf, source: std::io::Error },
    #[error(
        "cannot listen on {address} ({setting}): {source}. Check whether another daemon is running, and whether the \
         address belongs to this machine"
    )]
    Bind { setting: &'static str, address: SocketAddr, source: std::io::Error },
    #[error(transparent)]
    UpdateKeys(#[from] verbund_config::UpdateKeyError),
    #[error(transparent)]
    ImageKeys(#[from] verbund_config::ImageKeyError),
    #[error("cannot set up TLS: {0}")]
    Tls(std::io::Error),
    #[error(transparent)]
    Node(#[from] verbund_node::StartError),
    #[error("cannot carry out a recovery: {0}")]
    Recovery(#[from] verbund_node::CarryOutError),
    #[error("this node has halted: {why}")]
    Halted {
        why: String,
        /// Present if the node can never take part again under its id.
        ended: Option<verbund_node::Ended>,
    },
    #[error("the disk that contains {dir} is full; free some space, then start verbund again")]
    DiskFull { dir: PathBuf },
    #[error("cannot close the log: {0}")]
    Close(verbund_store::StoreFailure),
}

impl From<OpenKeysError> for ServeError {
    fn from(error: OpenKeysError) -> Self {
        match error {
            OpenKeysError::Passphrase(error) => Self::Passphrase(error),
            OpenKeysError::Keys(error) => Self::Keys(error),
        }
    }
}

impl ServeError {
    /// Returns true if the passphrase or the PIN of the site's keys was rejected, so a restart
    /// would fail, too.
    #[must_use]
    pub const fn refuses_secret(&self) -> bool {
        matches!(
            self,
            Self::Keys(SiteKeysError::Unlock(
                UnlockError::WrongPassphrase { .. }
                    | UnlockError::Token(
                        TokenError::PinWrong { .. } | TokenError::PinLocked { .. }
                    )
            ))
        )
    }
}
