//! The public keys that `images.keys` names, as `cosign generate-key-pair` writes them.

use std::path::{Path, PathBuf};

use verbund_texts::t;

use crate::files;

const MAX_FILE: u64 = 64 * 1024;

/// A file that cannot be read, or that is not a public key.
#[derive(Debug, thiserror::Error)]
#[error("images.keys: {}. {}", self.problem(), Self::remedy())]
pub struct ImageKeyError(PathBuf);

impl ImageKeyError {
    pub(crate) fn problem(&self) -> String {
        t!("config-image-key", path = self.0.display().to_string())
    }

    pub(crate) fn remedy() -> String {
        t!("config-image-key-remedy")
    }
}

/// Returns the name of each file, and its key as a SubjectPublicKeyInfo.
pub fn read_image_keys(paths: &[PathBuf]) -> Result<Vec<(String, Vec<u8>)>, ImageKeyError> {
    let read = |path: &Path| {
        let blocks = pem::parse_many(files::read_text(path, MAX_FILE).ok()??).ok()?;
        let [key] = blocks.as_slice() else { return None };
        let name = path.file_name()?.to_string_lossy().into_owned();
        (key.tag() == "PUBLIC KEY").then(|| (name, key.contents().to_vec()))
    };
    paths.iter().map(|path| read(path).ok_or_else(|| ImageKeyError(path.clone()))).collect()
}
