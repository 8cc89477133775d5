//! Copies the guard into a volume that the pod's containers share, because their images do not
//! contain it.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

#[derive(Debug, thiserror::Error)]
#[error("cannot copy the guard to {}: {source}", path.display())]
pub struct CopyError {
    path: PathBuf,
    source: io::Error,
}

/// Copies the running program to `path`, where every user may read and execute it. A container that
/// starts in the meantime sees either the whole file or no file.
pub fn copy(path: &Path) -> Result<(), CopyError> {
    let new = path.with_extension("new");
    let copy = || {
        fs::copy("/proc/self/exe", &new)?;
        fs::set_permissions(&new, Permissions::from_mode(0o755))?;
        fs::rename(&new, path)
    };
    copy().map_err(|source| CopyError { path: path.to_owned(), source })
}
