//! The lock on a store's directory.

use std::fs::{File, OpenOptions, TryLockError};
use std::path::Path;

use crate::failure::OpenError;

/// Locks a directory for this process until dropped. The lock also ends with the process.
#[derive(Debug)]
pub(crate) struct DirectoryLock {
    _file: File,
}

impl DirectoryLock {
    /// Takes the lock without waiting. Fails with [`OpenError::Locked`] if another process holds
    /// it.
    pub(crate) fn take(dir: &Path) -> Result<Self, OpenError> {
        let path = dir.join("lock");
        let file = OpenOptions::new()
            .create(true)
            .truncate(false)
            .write(true)
            .open(&path)
            .map_err(OpenError::io("opening", &path))?;
        match file.try_lock() {
            Ok(()) => Ok(Self { _file: file }),
            Err(TryLockError::WouldBlock) => Err(OpenError::Locked(dir.to_path_buf())),
            Err(TryLockError::Error(source)) => {
                Err(OpenError::Io { what: "locking", path, source })
            }
        }
    }
}
