//! The start of the audit archive. If it does not reach back to the genesis, it begins with the
//! state at that index, so that exports can be verified from there.

use std::fs;
use std::io::{self, Write as _};
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;

use verbund_machine::State;
use verbund_model::FederationId;
use verbund_store::{Archive, DiskWatch, Store, write_file};

use crate::consensus::raft::{SnapshotMeta, StoredMembership, codec, stream};

/// The state with which a node's archive begins. Its file is named after the last applied entry.
#[derive(Clone, Debug)]
pub struct ArchiveStart {
    archive: Arc<Archive>,
    disk: Arc<DiskWatch>,
    dir: PathBuf,
    federation: FederationId,
}

impl ArchiveStart {
    #[must_use]
    pub fn of(store: &Store, federation: FederationId) -> Self {
        let (archive, disk) = (store.archive().clone(), store.disk().clone());
        Self { archive, disk, dir: store.archive_starts(), federation }
    }

    /// Returns the state with which the archive begins, or `None` if it begins at the genesis.
    /// Blocks on the disk.
    pub fn state(&self) -> io::Result<Option<State>> {
        let Some(path) = self.files()?.pop() else { return Ok(None) };
        stream::read(&path, &self.federation).map(|(_, state)| Some(state))
    }

    /// Returns the index of that state.
    #[must_use]
    pub fn index(&self) -> Option<u64> {
        self.files().ok()?.last()?.file_name()?.to_str()?.split('-').next()?.parse().ok()
    }

    /// Makes the archive begin with this state. Afterwards the records before it can be removed.
    /// Blocks on the disk.
    pub fn set(&self, state: &State) -> io::Result<()> {
        let at = state.applied();
        let last_log_id = Some(codec::log_id(at.term, at.node, at.index));
        let meta = SnapshotMeta { last_log_id, last_membership: StoredMembership::default() };
        let before = self.files()?;
        let path = self.dir.join(format!("{:020}-{:020}-{:020}.snap", at.index, at.term, at.node));
        write_file(&path, None, |file| {
            stream::write(state, &meta, |piece| {
                if self.disk.has_room(piece.len() as u64) {
                    return file.write_all(&piece);
                }
                Err(io::Error::new(
                    io::ErrorKind::StorageFull,
                    "the rest of the disk is kept for the log",
                ))
            })
        })?;
        before.iter().filter(|old| **old != path).try_for_each(fs::remove_file)
    }

    /// Returns the files, ordered by index.
    fn files(&self) -> io::Result<Vec<PathBuf>> {
        let mut paths = fs::read_dir(&self.dir)?
            .map(|entry| Ok(entry?.path()))
            .collect::<io::Result<Vec<_>>>()?;
        paths.retain(|path| path.extension().is_some_and(|kind| kind == "snap"));
        paths.sort_unstable();
        Ok(paths)
    }

    /// Returns the ranges of missing audit records. Those before the start of the archive are not
    /// missing.
    #[must_use]
    pub fn gaps(&self) -> Vec<Range<u64>> {
        let begins = self.index().map_or(0, |index| index + 1);
        let gaps = self.archive.gaps().into_iter().map(|gap| gap.start.max(begins)..gap.end);
        gaps.filter(|gap| !gap.is_empty()).collect()
    }
}
