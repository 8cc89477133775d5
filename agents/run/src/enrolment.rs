//! The folder of an agent. It contains the agent's cluster, the addresses of its site's daemons,
//! and the key with which the agent signs.
//!
//! ```text
//! FOLDER/agent.json        the enrolment; nothing in it is secret
//! FOLDER/keys/agent.key    the agent's key (P-256), encrypted with a passphrase
//! FOLDER/session.json      the current session
//! FOLDER/anchors.json      the site's trust anchors, as its daemons reported them last
//! ```
//!
//! In a cluster the first two come from a mounted Secret, in one read-only folder: see
//! [`Enrolment::take_over`].

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use verbund_identity::TrustDomain;
use verbund_keys::{
    CreateError, KdfParameters, KeyFile, KeyLabel, Passphrase, ReadError, Signer, UnlockError,
    files,
};
use verbund_model::resource::Der;
use verbund_model::{ClusterName, FederationId, PublicKey, SiteName};

const FILE: &str = "agent.json";
const KEYS: &str = "keys";
const KEY: &str = "agent.key";
/// The file in which [`crate::SessionStore`] keeps the session.
pub(crate) const SESSION: &str = "session.json";
const VERSION: u32 = 1;
/// Maximum size of a file that is read, in bytes.
const MAX_FILE: u64 = 256 * 1024;

/// The data with which an agent can find and trust its site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Enrolment {
    /// Version of the file format.
    pub v: u32,
    pub federation: FederationId,
    pub federation_name: SiteName,
    pub site: SiteName,
    pub cluster: ClusterName,
    /// Addresses (`host:port`) of the site's daemons for agents.
    pub addresses: Vec<String>,
    /// The site's trust anchors.
    pub anchors: Vec<Der>,
}

/// The reason why a folder does not contain a usable enrolment.
#[derive(Debug, thiserror::Error)]
pub enum EnrolmentError {
    #[error("{0} already belongs to an agent; use another folder")]
    Exists(PathBuf),
    #[error("{path}: {source}")]
    Io { path: PathBuf, source: io::Error },
    #[error(
        "{folder} belongs to the agent of cluster {found}, but the given files are for cluster {given}; use a separate \
         folder for each agent"
    )]
    Other { folder: PathBuf, found: ClusterName, given: ClusterName },
    #[error("cannot use {path}: {reason}; write it again with `verbund cluster enrol`")]
    Damaged { path: PathBuf, reason: String },
    #[error(transparent)]
    Create(#[from] CreateError),
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Unlock(#[from] UnlockError),
}

impl Enrolment {
    /// The version that [`Enrolment::write`] writes.
    pub const VERSION: u32 = VERSION;

    #[must_use]
    pub fn trust_domain(&self) -> TrustDomain {
        TrustDomain { site: self.site.clone(), federation: self.federation_name.clone() }
    }

    /// Creates the agent's key, encrypted with a passphrase, and returns its public half, which a
    /// Plattformbetreiber registers. Fails if the folder already has a key.
    pub fn make_key(
        folder: &Path,
        passphrase: &Passphrase,
        parameters: KdfParameters,
    ) -> Result<PublicKey, EnrolmentError> {
        let keys = folder.join(KEYS);
        fs::create_dir_all(&keys)
            .map_err(|source| EnrolmentError::Io { path: keys.clone(), source })?;
        // Agents sign envelopes as users do, so their key has the same label.
        let file = KeyFile::create(&keys.join(KEY), KeyLabel::User, passphrase, parameters)?;
        Ok(file.public_key().clone())
    }

    /// Copies `agent.json` and `agent.key` from the folder `from` to the agent's own folder, where
    /// only the owner can read the key. `from` may be a mounted Secret, whose files a group can
    /// read. Replaces files that differ. A new key also removes the old session.
    ///
    /// Fails without any change if the files belong to another agent.
    pub fn take_over(from: &Path, folder: &Path) -> Result<(), EnrolmentError> {
        let io = |path: &Path, source| EnrolmentError::Io { path: path.to_owned(), source };
        let given = Self::read(from)?;
        if folder.join(FILE).exists() {
            let found = Self::read(folder)?;
            if (&found.cluster, found.federation) != (&given.cluster, given.federation) {
                let (found, given) = (found.cluster, given.cluster);
                return Err(EnrolmentError::Other { folder: folder.to_owned(), found, given });
            }
        }

        let keys = folder.join(KEYS);
        fs::create_dir_all(&keys).map_err(|source| io(&keys, source))?;
        if take(&from.join(KEY), &keys.join(KEY))? {
            match fs::remove_file(folder.join(SESSION)) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    return Err(io(&folder.join(SESSION), error));
                }
                _ => {}
            }
        }
        take(&from.join(FILE), &folder.join(FILE)).map(drop)
    }

    pub fn open_key(
        folder: &Path,
        passphrase: &Passphrase,
    ) -> Result<Arc<dyn Signer>, EnrolmentError> {
        let file = KeyFile::read(&folder.join(KEYS).join(KEY))?;
        file.expect_label(KeyLabel::User)?;
        Ok(Arc::new(file.unlock(passphrase)?))
    }

    /// Writes `agent.json`. Fails if there is one.
    pub fn write(&self, folder: &Path) -> Result<(), EnrolmentError> {
        if folder.join(FILE).exists() {
            return Err(EnrolmentError::Exists(folder.to_owned()));
        }
        self.replace(folder)
    }

    /// Writes `agent.json`, unless it has this content already.
    pub fn replace(&self, folder: &Path) -> Result<(), EnrolmentError> {
        if Self::read(folder).is_ok_and(|found| found == *self) {
            return Ok(());
        }
        let path = folder.join(FILE);
        let io = |source| EnrolmentError::Io { path: path.clone(), source };
        fs::create_dir_all(folder).map_err(io)?;
        files::replace_json(&path, self, files::PUBLIC).map_err(|error| io(error.into()))
    }

    /// Reads and checks `agent.json`.
    pub fn read(folder: &Path) -> Result<Self, EnrolmentError> {
        let path = folder.join(FILE);
        let io = |source| EnrolmentError::Io { path: path.clone(), source };
        let damaged = |reason: String| EnrolmentError::Damaged { path: path.clone(), reason };

        let length = fs::metadata(&path).map_err(io)?.len();
        if length > MAX_FILE {
            return Err(damaged(format!("it has {length} bytes; at most {MAX_FILE} are allowed")));
        }
        let enrolment: Self = serde_json::from_slice(&fs::read(&path).map_err(io)?)
            .map_err(|error| damaged(error.to_string()))?;

        if enrolment.v != VERSION {
            return Err(damaged(format!(
                "it has version {}, but this program supports version {VERSION}",
                enrolment.v
            )));
        }
        if enrolment.addresses.is_empty() || enrolment.anchors.is_empty() {
            return Err(damaged(
                "it contains no address or no trust anchor of the site".to_owned(),
            ));
        }
        Ok(enrolment)
    }
}

/// Copies a file so that only the owner can read it. Returns true if its content is new.
fn take(from: &Path, to: &Path) -> Result<bool, EnrolmentError> {
    let io = |path: &Path, source| EnrolmentError::Io { path: path.to_owned(), source };
    let length = fs::metadata(from).map_err(|source| io(from, source))?.len();
    if length > MAX_FILE {
        let reason = format!("it has {length} bytes; at most {MAX_FILE} are allowed");
        return Err(EnrolmentError::Damaged { path: from.to_owned(), reason });
    }
    let bytes = fs::read(from).map_err(|source| io(from, source))?;
    if fs::read(to).is_ok_and(|before| before == bytes) {
        return Ok(false);
    }
    files::replace(to, &bytes, files::SECRET).map_err(|error| io(to, error.into()))?;
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn enrolment() -> Enrolment {
        Enrolment {
            v: VERSION,
            federation: FederationId::default(),
            federation_name: SiteName::new("dvc").unwrap(),
            site: SiteName::new("alpha").unwrap(),
            cluster: ClusterName::new("one").unwrap(),
            addresses: vec!["127.0.0.1:7420".to_owned()],
            anchors: vec![Der(vec![1, 2, 3])],
        }
    }

    #[test]
    fn written_enrolment_is_read_back() {
        let folder = tempfile::tempdir().unwrap();
        enrolment().write(folder.path()).unwrap();
        assert_eq!(Enrolment::read(folder.path()).unwrap(), enrolment());
        assert!(matches!(enrolment().write(folder.path()), Err(EnrolmentError::Exists(_))));
    }

    #[test]
    fn invalid_enrolment_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        assert!(matches!(Enrolment::read(folder.path()), Err(EnrolmentError::Io { .. })));
        for spoil in [
            |e: &mut Enrolment| e.v = 9,
            |e: &mut Enrolment| e.addresses.clear(),
            |e: &mut Enrolment| e.anchors.clear(),
        ] {
            let folder = tempfile::tempdir().unwrap();
            let mut spoilt = enrolment();
            spoil(&mut spoilt);
            spoilt.write(folder.path()).unwrap();
            assert!(matches!(Enrolment::read(folder.path()), Err(EnrolmentError::Damaged { .. })));
        }
    }

    #[test]
    fn take_over_accepts_only_the_same_cluster() {
        use std::os::unix::fs::PermissionsExt as _;
        let (made, secret, folder) = (
            tempfile::tempdir().unwrap(),
            tempfile::tempdir().unwrap(),
            tempfile::tempdir().unwrap(),
        );
        let passphrase = Passphrase::new("a passphrase of some length").unwrap();
        let parameters = KdfParameters { memory_kib: 8 * 1024, passes: 1, lanes: 1 };

        let hand_in = |made: &Path, enrolment: &Enrolment| {
            let public = Enrolment::make_key(made, &passphrase, parameters).unwrap();
            enrolment.write(made).unwrap();
            for (from, to) in [("agent.json", "agent.json"), ("keys/agent.key", "agent.key")] {
                let _before = fs::remove_file(secret.path().join(to));
                fs::copy(made.join(from), secret.path().join(to)).unwrap();
                fs::set_permissions(secret.path().join(to), fs::Permissions::from_mode(0o440))
                    .unwrap();
            }
            public
        };

        let public = hand_in(made.path(), &enrolment());
        Enrolment::take_over(secret.path(), folder.path()).unwrap();
        assert_eq!(Enrolment::read(folder.path()).unwrap(), enrolment());
        assert_eq!(Enrolment::open_key(folder.path(), &passphrase).unwrap().public_key(), &public);

        // With the same files again, the session stays. With another key, it is removed.
        fs::write(folder.path().join(SESSION), "{}").unwrap();
        Enrolment::take_over(secret.path(), folder.path()).unwrap();
        assert!(folder.path().join(SESSION).exists());

        let again = tempfile::tempdir().unwrap();
        let public = hand_in(again.path(), &enrolment());
        Enrolment::take_over(secret.path(), folder.path()).unwrap();
        assert_eq!(Enrolment::open_key(folder.path(), &passphrase).unwrap().public_key(), &public);
        assert!(!folder.path().join(SESSION).exists());

        // Files for another cluster are refused, and nothing changes.
        let other = tempfile::tempdir().unwrap();
        hand_in(
            other.path(),
            &Enrolment { cluster: ClusterName::new("two").unwrap(), ..enrolment() },
        );
        assert!(matches!(
            Enrolment::take_over(secret.path(), folder.path()),
            Err(EnrolmentError::Other { found, .. }) if found.as_str() == "one"
        ));
        assert_eq!(Enrolment::open_key(folder.path(), &passphrase).unwrap().public_key(), &public);
    }

    #[test]
    fn key_opens_only_with_its_passphrase() {
        let folder = tempfile::tempdir().unwrap();
        let passphrase = Passphrase::new("a passphrase of some length").unwrap();
        let parameters = KdfParameters { memory_kib: 8 * 1024, passes: 1, lanes: 1 };
        let public = Enrolment::make_key(folder.path(), &passphrase, parameters).unwrap();
        assert_eq!(Enrolment::open_key(folder.path(), &passphrase).unwrap().public_key(), &public);
        let wrong = Passphrase::new("another passphrase entirely").unwrap();
        assert!(Enrolment::open_key(folder.path(), &wrong).is_err());
        assert!(
            Enrolment::make_key(folder.path(), &passphrase, parameters).is_err(),
            "an existing key was overwritten"
        );
    }
}
