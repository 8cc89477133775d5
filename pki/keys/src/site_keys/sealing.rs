//! Several sealing keys of one site, while secrets are resealed for a new one. The first is in
//! `sealing.key`, the others are in `sealing-<key id>.key`. The key that other sites use is
//! determined by the federation's log, not by this directory.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use verbund_identity::key_id;
use verbund_model::PublicKey;
use verbund_model::resource::Sealed;

use super::authorities::{make_key, names, remove, rename, short};
use super::{SEALING_KEY, SiteKeys, SiteKeysError, read_key, read_site};
use crate::custody::{Access, KdfParameters, KeyLabel, StoredKey};
use crate::files;
use crate::sealing::Opener;

/// The file with a new key, until the log contains that key.
const NEW_KEY: &str = "sealing-new.key";

/// Returns all sealing keys in `dir` with their paths, starting with `sealing.key`.
fn stored(dir: &Path) -> Result<Vec<(PathBuf, StoredKey)>, SiteKeysError> {
    let further = names(dir)?
        .into_iter()
        .filter(|name| name.starts_with("sealing-") && name.ends_with(".key"));
    let all = [SEALING_KEY.to_owned()].into_iter().chain(further).map(|name| dir.join(name));
    all.map(|path| Ok((path.clone(), read_key(&path, KeyLabel::Sealing)?))).collect()
}

/// Returns all keys but the first, without opening them.
pub(super) fn further(dir: &Path) -> Result<Vec<StoredKey>, SiteKeysError> {
    if !dir.join(SEALING_KEY).exists() {
        return Ok(Vec::new());
    }
    Ok(stored(dir)?.into_iter().skip(1).map(|(_, key)| key).collect())
}

pub(super) fn open(dir: &Path, access: &Access<'_>) -> Result<Vec<Arc<dyn Opener>>, SiteKeysError> {
    stored(dir)?.iter().map(|(_, key)| Ok(key.unlock_sealing(access)?)).collect()
}

impl SiteKeys {
    /// Returns the opener for `key`, if the site has that key here.
    #[must_use]
    pub fn opener(&self, key: &PublicKey) -> Option<Arc<dyn Opener>> {
        self.sealing.iter().find(|opener| opener.public_key() == key).cloned()
    }

    /// Returns the opener for a secret. If the site does not have the key for which the secret was
    /// sealed, returns the first opener, whose error names the cause.
    #[must_use]
    pub fn opener_of(&self, sealed: &Sealed) -> Arc<dyn Opener> {
        let recipient = sealed.recipients.get(&self.trust_domain().site);
        recipient
            .and_then(|recipient| self.opener(&recipient.key))
            .unwrap_or_else(|| self.sealing_key())
    }

    /// Fails if `key` is not here. Other sites seal their data for it.
    pub fn expect_opener(&self, key: &PublicKey) -> Result<(), SiteKeysError> {
        self.opener(key).map(drop).ok_or_else(|| missing(&self.dir, key))
    }

    /// Opens the sealing keys that were added to the directory, and drops those that were removed.
    /// On failure, the open keys stay as they were.
    pub fn load_sealing(&mut self, access: &Access<'_>) -> Result<(), SiteKeysError> {
        self.sealing = open(&self.dir, access)?;
        Ok(())
    }

    /// Creates another sealing key in `dir`, in a file or token according to `access`. If there is
    /// one that was never announced, uses that. Returns its public half, which has to be written to
    /// the log.
    pub fn new_sealing(
        dir: &Path,
        access: &Access<'_>,
        kdf: KdfParameters,
    ) -> Result<PublicKey, SiteKeysError> {
        let site = read_site(dir)?;
        files::check_directory(dir)?;
        let path = dir.join(NEW_KEY);
        let key = if path.exists() {
            read_key(&path, KeyLabel::Sealing)?
        } else {
            make_key(&path, KeyLabel::Sealing, &site.trust_domain, access, kdf)?
        };
        Ok(key.public_key().clone())
    }

    /// Gives the newest key its final file name. Call this once the log contains the key.
    pub fn settle_sealing(dir: &Path) -> Result<(), SiteKeysError> {
        let path = dir.join(NEW_KEY);
        if !path.exists() {
            return Ok(());
        }
        let key = read_key(&path, KeyLabel::Sealing)?;
        // If the first key was lost, the new key replaces it.
        let first = dir.join(SEALING_KEY);
        rename(&path, &if first.exists() { file_of(dir, key.public_key()) } else { first })
    }

    /// Removes every sealing key except `present`, for which other sites seal their data. Returns
    /// the removed keys. A key in a token still exists there. Fails without any change if `present`
    /// is not here.
    pub fn forget_sealing(
        dir: &Path,
        present: &PublicKey,
    ) -> Result<Vec<StoredKey>, SiteKeysError> {
        let all = stored(dir)?;
        let Some((path, _)) = all.iter().find(|(_, key)| key.public_key() == present) else {
            return Err(missing(dir, present));
        };
        let first = dir.join(SEALING_KEY);
        if *path != first {
            // Overwrite the first key, so that there is always one that opens, even after a crash
            // here.
            rename(path, &first)?;
        }
        for (other, _) in all.iter().filter(|(other, _)| other != path && *other != first) {
            remove(other)?;
        }
        Ok(all.into_iter().map(|(_, key)| key).filter(|key| key.public_key() != present).collect())
    }
}

fn file_of(dir: &Path, key: &PublicKey) -> PathBuf {
    dir.join(format!("sealing-{}.key", short(&key_id(key))))
}

fn missing(dir: &Path, key: &PublicKey) -> SiteKeysError {
    let remedy = "other sites seal for another key of this site, which is not here; bring its file";
    SiteKeysError::Missing { path: file_of(dir, key), remedy }
}
