//! Fills the store of a stopped node from a backup.
//!
//! If the node gets a new id, the backup only saves transfers. If it keeps the id of a lost node,
//! the next federation generation can be founded from the store. Such a store gets a mark. Its node
//! may have lost votes and refusals, so it neither votes, nor accepts calls, nor grants leases,
//! until a recovery that names it as the survivor is carried out (lease.md 13).

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use verbund_identity::SignedHead;
use verbund_machine::{AuditRecord, RecordedEntry, State};
use verbund_store::{
    ArchiveError, Header, OpenError, Store, StoreFailure, StoreOptions, replace_file,
};

use super::CarryOutError;
use crate::consensus::archive_start::ArchiveStart;
use crate::consensus::raft::log::{candidacy, to_store};
use crate::consensus::raft::{Membership, Snapshot, SnapshotMeta, StoredMembership, codec, image};
use crate::leases::recall;
use crate::local::proto;

/// Why a store was not filled.
#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    #[error(transparent)]
    Store(#[from] OpenError),
    #[error(transparent)]
    Failed(#[from] StoreFailure),
    #[error(transparent)]
    Archive(#[from] ArchiveError),
    /// The data does not match, or the disk failed.
    #[error("{path}: {source}")]
    Io {
        /// The store's directory.
        path: PathBuf,
        source: io::Error,
    },
}

/// The id under which the store's node continues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RestoreAs {
    /// A new id, which has never voted.
    NewNode,
    /// The id of a lost node. It can only found the next federation generation.
    Survivor,
}

pub struct Restoring {
    dir: PathBuf,
    store: Store,
    node: RestoreAs,
    /// The members in the last record that changed them.
    members: Option<StoredMembership>,
}

impl Restoring {
    /// Creates the store of `header`'s node in `dir`. Fails if there already is one.
    pub fn begin(dir: &Path, header: Header, node: RestoreAs) -> Result<Self, RestoreError> {
        if node == RestoreAs::Survivor {
            // Create the mark first, before the directory contains anything that looks like a
            // node's own log.
            let marked = fs::create_dir_all(dir).and_then(|()| replace_file(&mark(dir), b"", None));
            marked.map_err(|source| RestoreError::Io { path: dir.to_owned(), source })?;
        }
        let store = Store::create(dir, header, StoreOptions::default())?;
        Ok(Self { dir: dir.to_owned(), store, node, members: None })
    }

    fn io(&self) -> impl FnOnce(io::Error) -> RestoreError + use<> {
        let path = self.dir.clone();
        move |source| RestoreError::Io { path, source }
    }

    /// Sets the state with which the archive begins, for a backup that does not reach back to the
    /// genesis.
    pub fn begin_with(&self, state: &State) -> Result<(), RestoreError> {
        let start = ArchiveStart::of(&self.store, state.federation().value.id);
        start.set(state).map_err(self.io())
    }

    /// Adds the next record to the archive.
    pub fn record(&mut self, record: &AuditRecord) -> Result<(), RestoreError> {
        let archive = self.store.archive();
        if archive.next().is_none() {
            archive.start_at(record.at.index)?;
        }
        archive.append(record.at.index, &record.to_bytes())?;
        if let RecordedEntry::Membership { membership, .. }
        | RecordedEntry::Founding { membership, .. } = &record.entry
        {
            let at = codec::log_id(record.at.term, record.at.node, record.at.index);
            self.members =
                Some(StoredMembership::new(Some(at), from_machine(membership).map_err(self.io())?));
        }
        Ok(())
    }

    pub fn checkpoint(&self, index: u64, heads: &[SignedHead]) -> Result<(), RestoreError> {
        Ok(self.store.archive().put_checkpoint(index, &proto::json(&heads))?)
    }

    /// Returns Raft's members. Only the state has them if the backup begins after their last change.
    fn members(&self, state: &State) -> Result<StoredMembership, RestoreError> {
        if let Some(members) = &self.members {
            return Ok(members.clone());
        }
        let (members, at) = state.membership();
        let at = codec::log_id(at.term, at.node, at.index);
        Ok(StoredMembership::new(Some(at), from_machine(members).map_err(self.io())?))
    }

    /// Adds the state after the last record, and closes the store.
    pub fn finish(self, state: &State) -> Result<(), RestoreError> {
        let at = state.applied();
        let last = codec::log_id(at.term, at.node, at.index);
        let meta = SnapshotMeta { last_log_id: Some(last), last_membership: self.members(state)? };
        // A short backup has no records.
        self.store.archive().start_at(at.index + 1)?;
        self.store.archive().sync()?;
        let snapshot = Snapshot { meta, snapshot: Arc::new(state.clone()) };
        image::write(self.store.image(), None, &snapshot)
            .map_err(io::Error::other)
            .map_err(self.io())?;
        // Vote and log are now the same as if a leader had sent the snapshot.
        self.store.log().save_vote(&candidacy(at.term, at.node))?;
        self.store.log().purge(to_store(&last))?;
        self.store.log().flush()?;
        if self.node == RestoreAs::NewNode {
            recall(self.store.tables(), false)?;
        }
        Ok(self.store.close()?)
    }
}

fn from_machine(members: &verbund_machine::Membership) -> io::Result<Membership> {
    let configs: Vec<std::collections::BTreeSet<u64>> =
        members.configs.iter().map(|config| config.iter().map(|node| node.0).collect()).collect();
    let all = configs.iter().flatten().copied().chain(members.learners.iter().map(|node| node.0));
    let all: std::collections::BTreeMap<u64, ()> = all.map(|node| (node, ())).collect();
    Membership::new(configs, all).map_err(io::Error::other)
}

fn mark(dir: &Path) -> PathBuf {
    dir.join("restored")
}

/// Returns true if the store came from a backup and its node has not founded a generation yet.
pub(crate) fn is_restored(dir: &Path) -> bool {
    // If the file cannot be checked, treat the store as restored. A node that may have lost its
    // votes must not take part.
    fs::exists(mark(dir)).unwrap_or(true)
}

/// Removes the mark of a restored store, which continues under the founder's id. No node has voted
/// or granted leases under that id. Does nothing if there is no mark. No node may have the store
/// open.
pub(super) fn settle(dir: &Path, founder: Header) -> Result<(), CarryOutError> {
    if !is_restored(dir) {
        return Ok(());
    }
    let store = Store::open(dir, founder, StoreOptions::default())?;
    recall(store.tables(), false)?;
    store.close()?;
    let removed = fs::remove_file(mark(dir)).and_then(|()| fs::File::open(dir)?.sync_all());
    removed.map_err(|source| CarryOutError::Io { path: mark(dir), source })
}
