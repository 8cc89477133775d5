//! The file `log.state`: the number of the last commit, and a flag that the log must be copied at
//! the next start.

use std::fs::{File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use crate::directory::{sync_dir, sync_file};
use crate::fault::FaultDisk;

const MAGIC: &[u8; 8] = b"VBLOGST1";
const COMMIT_AT: u64 = 0;
const FLAG_AT: u64 = 32;
const LENGTH: usize = 40;
const CLEAN: &[u8; 8] = b"clean...";
const COPY: &[u8; 8] = b"copy!!!!";

/// A small file of fixed size that is written in place, mostly without fsync.
///
/// *Commit number*: written after each successful commit. After a power loss it can be lower than
/// that of the log, but never higher. If it is higher, the log has lost an acknowledged commit.
///
/// *Copy flag*: set when the store stops after a failure. It does not need a new disk block, so it
/// also works on a full disk. It works without fsync, too, because a power loss removes the flag
/// and the misleading page cache together.
pub(crate) struct Sidecar {
    file: Mutex<File>,
    fault: Option<FaultDisk>,
}

/// Content of the file when it was opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Remembered {
    /// Number of the last commit; `None` if the file is missing or damaged.
    pub(crate) commit: Option<u64>,
    /// True if the log must be copied before it is used.
    pub(crate) copy: bool,
}

impl Sidecar {
    pub(crate) fn path(dir: &Path) -> PathBuf {
        dir.join("log.state")
    }

    /// Opens or creates the file. To be safe, a missing or damaged file demands a copy.
    pub(crate) fn open(dir: &Path, fault: Option<FaultDisk>) -> io::Result<(Self, Remembered)> {
        let path = Self::path(dir);
        let file =
            OpenOptions::new().read(true).write(true).create(true).truncate(false).open(&path)?;
        let mut bytes = [0; LENGTH];
        let remembered = match file.read_exact_at(&mut bytes, 0) {
            Ok(()) => Remembered { commit: commit_of(&bytes), copy: &bytes[32..40] != CLEAN },
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
                Remembered { commit: None, copy: true }
            }
            Err(error) => return Err(error),
        };
        let remembered =
            Remembered { copy: remembered.copy || remembered.commit.is_none(), ..remembered };
        Ok((Self { file: Mutex::new(file), fault }, remembered))
    }

    /// Writes the whole file durably and clears the copy flag.
    pub(crate) fn reset(&self, dir: &Path, commit: u64) -> io::Result<()> {
        let file = self.file();
        file.write_all_at(&commit_bytes(commit), COMMIT_AT)?;
        file.write_all_at(&[0; 12], 20)?;
        file.write_all_at(CLEAN, FLAG_AT)?;
        sync_file(&file, self.fault.as_ref())?;
        sync_dir(dir, self.fault.as_ref())
    }

    /// Writes the number of the last commit, without fsync.
    pub(crate) fn note_commit(&self, commit: u64) -> io::Result<()> {
        self.file().write_all_at(&commit_bytes(commit), COMMIT_AT)
    }

    /// Sets the copy flag for the next open. Only logs errors, because the store is stopping
    /// anyway.
    pub(crate) fn demand_copy(&self) {
        let file = self.file();
        let written =
            file.write_all_at(COPY, FLAG_AT).and_then(|()| sync_file(&file, self.fault.as_ref()));
        if let Err(error) = written {
            tracing::error!(%error,
                "cannot write the flag for copying the log at the next start; check the disk before you restart the \
                 daemon");
        }
    }

    fn file(&self) -> std::sync::MutexGuard<'_, File> {
        self.file.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
    }
}

fn commit_bytes(commit: u64) -> [u8; 20] {
    let mut bytes = [0; 20];
    bytes[..8].copy_from_slice(MAGIC);
    bytes[8..16].copy_from_slice(&commit.to_le_bytes());
    let checksum = crc32fast::hash(&bytes[..16]);
    bytes[16..].copy_from_slice(&checksum.to_le_bytes());
    bytes
}

fn commit_of(bytes: &[u8; LENGTH]) -> Option<u64> {
    let commit = u64::from_le_bytes(*bytes[8..].first_chunk()?);
    (bytes[..20] == commit_bytes(commit)).then_some(commit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commit_number_and_copy_flag_survive_reopening() {
        let dir = tempfile::tempdir().unwrap();
        let (sidecar, remembered) = Sidecar::open(dir.path(), None).unwrap();
        assert_eq!(remembered, Remembered { commit: None, copy: true });
        sidecar.reset(dir.path(), 5).unwrap();
        sidecar.note_commit(6).unwrap();
        let (_, remembered) = Sidecar::open(dir.path(), None).unwrap();
        assert_eq!(remembered, Remembered { commit: Some(6), copy: false });
        sidecar.demand_copy();
        let (_, remembered) = Sidecar::open(dir.path(), None).unwrap();
        assert_eq!(remembered, Remembered { commit: Some(6), copy: true });
    }

    #[test]
    fn damaged_sidecar_sets_the_copy_flag() {
        let dir = tempfile::tempdir().unwrap();
        let (sidecar, _) = Sidecar::open(dir.path(), None).unwrap();
        sidecar.reset(dir.path(), 5).unwrap();
        let whole = std::fs::read(Sidecar::path(dir.path())).unwrap();
        for position in (0..20).chain(32..40) {
            let mut damaged = whole.clone();
            damaged[position] ^= 1;
            std::fs::write(Sidecar::path(dir.path()), &damaged).unwrap();
            let (_, remembered) = Sidecar::open(dir.path(), None).unwrap();
            assert!(remembered.copy, "byte {position}");
        }
    }
}
