//! Data about a node's admission, in its data directory: the federation, the node's id, and the
//! members to trust and call until the replicated state names them.
//!
//! ```text
//! DATA_DIR/enrolment.json   this file
//! DATA_DIR/genesis.json     the genesis document, byte for byte
//! DATA_DIR/join.json        the signed request, until the site is admitted
//! DATA_DIR/keys/            the site's keys (verbund-keys)
//! DATA_DIR/state/           log, state, archive (verbund-store)
//! ```

use std::fs;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use verbund_identity::{Genesis, GenesisError};
use verbund_keys::files;
use verbund_model::{FederationId, NodeId, SiteName};
use verbund_texts::t;

use crate::protocol::Member;

const ENROLMENT: &str = "enrolment.json";
const GENESIS: &str = "genesis.json";
/// File in which `join` keeps its signed request until the site is admitted.
pub const REQUEST: &str = "join.json";
const VERSION: u32 = 1;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Enrolment {
    /// Version of the file's format.
    pub v: u32,
    pub federation: FederationId,
    pub federation_name: SiteName,
    /// The federation generation in which the node was admitted.
    pub generation: u32,
    pub site: SiteName,
    pub node: NodeId,
    /// Log index at which `members` was correct. The node's own state is newer from there on.
    pub index: u64,
    /// Members to trust and call at first.
    pub members: Vec<Member>,
}

#[derive(Debug, thiserror::Error)]
pub enum EnrolmentError {
    #[error("{}", t!("words-no-enrolment", dir = dir.display().to_string()))]
    None { dir: PathBuf },
    #[error("{}", t!("words-enrolment-waits", dir = dir.display().to_string()))]
    Waiting { dir: PathBuf },
    #[error("{}", enrolled(dir, *federation, *node))]
    Exists { dir: PathBuf, federation: FederationId, node: NodeId },
    /// The text contains the cause, so it is not the error's source.
    #[error("{}", verbund_errors::file_io(path, cause))]
    Io { path: PathBuf, cause: std::io::Error },
    #[error("{path} is damaged: {reason}. Restore it from a copy, or join as a new node")]
    Damaged { path: PathBuf, reason: String },
    #[error(
        "{path} has the hash {found}, but the federation is {wanted}, so the file was replaced; restore it"
    )]
    OtherGenesis { path: PathBuf, found: FederationId, wanted: FederationId },
    #[error(transparent)]
    Genesis(#[from] GenesisError),
}

fn enrolled(dir: &Path, federation: FederationId, node: NodeId) -> String {
    let (dir, federation) = (dir.display().to_string(), federation.to_string());
    t!("words-enrolled", dir = dir, federation = federation, node = node.to_string())
}

impl Enrolment {
    /// The version that [`Enrolment::write`] writes.
    pub const VERSION: u32 = VERSION;

    /// Returns true if `dir` contains an enrolment.
    pub fn exists(dir: &Path) -> bool {
        dir.join(ENROLMENT).exists()
    }

    /// Writes the genesis document and the enrolment. Fails if `dir` already has an enrolment, or
    /// cannot be written.
    pub fn write(&self, dir: &Path, genesis: &[u8]) -> Result<(), EnrolmentError> {
        if let Ok((other, _)) = Self::read(dir) {
            let (federation, node) = (other.federation, other.node);
            return Err(EnrolmentError::Exists { dir: dir.to_owned(), federation, node });
        }
        // The enrolment comes last, so that a directory with one is complete.
        let path = dir.join(GENESIS);
        files::replace(&path, genesis, files::SECRET)
            .map_err(|error| EnrolmentError::Io { path, cause: error.into() })?;
        self.replace(dir)
    }

    /// Returns the enrolment with the id that a survivor has in the federation generation that it
    /// founds.
    #[must_use]
    pub fn founded(self, founder: NodeId) -> Self {
        Self { node: founder, generation: founder.generation(), ..self }
    }

    /// Replaces the stored enrolment durably. Fails if the file cannot be written.
    pub fn replace(&self, dir: &Path) -> Result<(), EnrolmentError> {
        let path = dir.join(ENROLMENT);
        files::replace_json(&path, self, files::SECRET)
            .map_err(|error| EnrolmentError::Io { path, cause: error.into() })
    }

    /// Reads the enrolment and the bytes of the genesis document. Fails if one is missing or
    /// damaged, or if they do not match.
    pub fn read(dir: &Path) -> Result<(Self, Vec<u8>), EnrolmentError> {
        let path = dir.join(ENROLMENT);
        let text = match fs::read(&path) {
            Err(e) if e.kind() == std::io::ErrorKind::NotFound => {
                let (asked, dir) = (dir.join(REQUEST).exists(), dir.to_owned());
                return Err(if asked {
                    EnrolmentError::Waiting { dir }
                } else {
                    EnrolmentError::None { dir }
                });
            }
            Err(cause) => return Err(EnrolmentError::Io { path, cause }),
            Ok(text) => text,
        };

        let damaged = |reason: String| EnrolmentError::Damaged { path: path.clone(), reason };
        let enrolment: Self = serde_json::from_slice(&text).map_err(|e| damaged(e.to_string()))?;
        if enrolment.v != VERSION {
            return Err(damaged(format!(
                "it has version {}, but this program supports only version {VERSION}",
                enrolment.v
            )));
        }

        let path = dir.join(GENESIS);
        let genesis =
            fs::read(&path).map_err(|cause| EnrolmentError::Io { path: path.clone(), cause })?;
        let (_, found) = Genesis::from_bytes(&genesis)?;
        if found != enrolment.federation {
            return Err(EnrolmentError::OtherGenesis { path, found, wanted: enrolment.federation });
        }
        Ok((enrolment, genesis))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pending_request_is_reported_as_waiting() {
        let directory = tempfile::tempdir().unwrap();
        let read = || Enrolment::read(directory.path()).unwrap_err();
        assert!(matches!(read(), EnrolmentError::None { .. }));
        fs::write(directory.path().join(REQUEST), "{}").unwrap();
        assert!(matches!(read(), EnrolmentError::Waiting { .. }));
        let said = verbund_errors::chain(&read());
        assert!(said.contains("verbund join") && !said.contains("found"), "{said}");
    }

    #[test]
    fn unreadable_enrolment_is_reported_once_in_german() {
        let directory = tempfile::tempdir().unwrap();
        fs::create_dir(directory.path().join(ENROLMENT)).unwrap();
        let error = Enrolment::read(directory.path()).unwrap_err();

        verbund_texts::within(verbund_texts::Lang::De, || {
            let said = verbund_errors::chain(&error);
            assert_eq!(said.matches(&t!("words-io-directory")).count(), 1, "{said}");
        });
    }
}
