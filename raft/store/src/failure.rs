//! Errors of log and store, and the switch that stops the whole store after a failure.

use std::fmt;
use std::io;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use crate::sidecar::Sidecar;

/// A failed access to the store. Each waiting caller gets a copy.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreFailure {
    /// This operation failed. The store has stopped.
    #[error("{what} failed: {why}; the store has stopped, check the disk and restart the daemon")]
    Failed { what: String, why: String },
    /// The store stopped after an earlier failure.
    #[error("the store stopped after an earlier failure ({first}); restart the daemon")]
    Poisoned { first: String },
    /// A stored record is missing or does not match its checksum. The store has stopped.
    #[error(
        "log record {index} is damaged, so this node must not vote; replace it by a new node, or restore its disk"
    )]
    Damaged { index: u64 },
    #[error("the store is closed")]
    Closed,
    /// The records do not follow the end of the log. Nothing was appended.
    #[error("cannot append record {found}; the log expects {expected} next")]
    OutOfOrder { expected: u64, found: u64 },
    /// A record is larger than [`crate::LogStore::MAX_RECORD_BYTES`]. Nothing was appended.
    #[error("log record {index} has {bytes} bytes; at most {limit} are allowed, split it")]
    TooLarge { index: u64, bytes: usize, limit: usize },
}

/// Why a store could not be created or opened. After such an error, never create a new store for
/// the same node.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The directory already contains a store, or part of one.
    #[error("{dir} already contains the store of a node; choose an empty directory for a new node", dir = .0.display())]
    Exists(PathBuf),
    /// The directory contains no store.
    #[error(
        "{dir} does not contain the store of a node; first run `verbund found` or `verbund join`",
        dir = .0.display()
    )]
    NotCreated(PathBuf),
    /// The marker file exists, but the log is missing or empty.
    #[error(
        "the log of node {node} in {dir} is missing or empty. The node has voted before, so it must not start without \
         its log; restore the disk, or replace node {node} by a new one",
        dir = .dir.display()
    )]
    LogMissing { node: u64, dir: PathBuf },
    /// The log exists, but the marker file is missing or damaged.
    #[error(
        "{path} is missing or damaged, but a log exists; restore the file from a backup of this node",
        path = .0.display()
    )]
    HeaderDamaged(PathBuf),
    /// The directory belongs to another node or federation.
    #[error(
        "{dir} belongs to {found}, not to {wanted}; check the data directory in the configuration",
        dir = .dir.display()
    )]
    WrongHeader {
        dir: PathBuf,
        /// The owner in the store.
        found: String,
        /// The owner that the caller expects.
        wanted: String,
    },
    /// This release does not support the directory's format.
    #[error(
        "{dir} has format {found}, but this release supports formats {oldest} to {newest}; start the release that \
         wrote it (verbund {release}), or a later one",
        dir = .dir.display()
    )]
    OtherFormat {
        dir: PathBuf,
        found: u32,
        /// The oldest supported format.
        oldest: u32,
        /// The newest supported format.
        newest: u32,
        /// The release that wrote the format.
        release: String,
    },
    /// The database with the tables cannot be opened.
    #[error(
        "cannot open {path}: {why}. The file contains the node's lease refusals and directives; restore the disk. If \
         you cannot, move the file away: the node then starts and gets the directives from its peers, but grants no \
         leases, so replace it by a new node soon",
        path = .path.display()
    )]
    Tables { path: PathBuf, why: String },
    /// The database with the state's image cannot be opened.
    #[error(
        "cannot open {path}: {why}. The node has lost its state, and its log does not reach back far enough; restore \
         the disk, or replace the node by a new one",
        path = .path.display()
    )]
    Image { path: PathBuf, why: String },
    /// Another process uses the directory.
    #[error("{dir} is in use by another process; stop the other daemon first", dir = .0.display())]
    Locked(PathBuf),
    /// A log record is missing or does not match its checksum.
    #[error(
        "log record {index} in {dir} is damaged, so this node must not vote; restore its disk, or replace it by a new \
         node",
        dir = .dir.display()
    )]
    Damaged { index: u64, dir: PathBuf },
    /// A log file, the vote or other data besides the records is damaged.
    #[error(
        "the log in {dir} is damaged ({what}), so this node must not vote; restore its disk, or replace it by a new \
         node",
        dir = .dir.display()
    )]
    DamagedLog { what: String, dir: PathBuf },
    /// The log ends before a commit that had succeeded.
    #[error(
        "the log in {dir} ends at commit {found}, but commit {seen} was written before. The disk lost acknowledged \
         writes, or an old copy was restored; replace this node by a new one",
        dir = .dir.display()
    )]
    RolledBack {
        found: u64,
        /// The last commit that is known to have succeeded.
        seen: u64,
        dir: PathBuf,
    },
    #[error("{what} {path} failed: {source}", path = .path.display())]
    Io { what: &'static str, path: PathBuf, source: io::Error },
}

impl OpenError {
    /// Wraps an I/O error. `what` names the operation, such as "reading".
    pub(crate) fn io(
        what: &'static str,
        path: impl Into<PathBuf>,
    ) -> impl FnOnce(io::Error) -> Self {
        let path = path.into();
        move |source| Self::Io { what, path, source }
    }
}

/// Called once, with the first failure, when the store stops. The daemon exits here.
pub type OnFatal = Box<dyn FnOnce(&StoreFailure) + Send>;

/// Stops the log, databases and archive of a store together. This cannot be undone.
#[derive(Clone)]
pub(crate) struct Fatal(Arc<Inner>);

struct Inner {
    tripped: AtomicBool,
    closed: AtomicBool,
    first: OnceLock<StoreFailure>,
    on_fatal: Mutex<Option<OnFatal>>,
    sidecar: OnceLock<Arc<Sidecar>>,
}

impl Fatal {
    pub(crate) fn new(on_fatal: Option<OnFatal>) -> Self {
        Self(Arc::new(Inner {
            tripped: AtomicBool::new(false),
            closed: AtomicBool::new(false),
            first: OnceLock::new(),
            on_fatal: Mutex::new(on_fatal),
            sidecar: OnceLock::new(),
        }))
    }

    /// Sets the file in which [`Self::trip`] sets the copy flag for the next open.
    pub(crate) fn mark_in(&self, sidecar: Arc<Sidecar>) {
        // There is only one log in a store, so this is called once.
        let _ = self.0.sidecar.set(sidecar);
    }

    /// Stops the store. The first call sets the copy flag for the next open and calls `on_fatal`.
    /// Later calls do nothing.
    pub(crate) fn trip(&self, failure: &StoreFailure) {
        if self.0.first.set(failure.clone()).is_err() {
            return;
        }
        self.0.tripped.store(true, Ordering::Release);
        tracing::error!(%failure, "store stopped after a failure; check the disk and restart the daemon");
        if let Some(sidecar) = self.0.sidecar.get() {
            sidecar.demand_copy();
        }
        let callback = self.0.on_fatal.lock().unwrap_or_else(PoisonError::into_inner).take();
        if let Some(callback) = callback {
            callback(failure);
        }
    }

    /// Makes all handles return that the store is closed.
    pub(crate) fn close(&self) {
        self.0.closed.store(true, Ordering::Release);
    }

    /// Fails with `Poisoned` once the store has stopped, and with `Closed` once it was closed.
    pub(crate) fn check(&self) -> Result<(), StoreFailure> {
        if !self.0.tripped.load(Ordering::Acquire) {
            return if self.0.closed.load(Ordering::Acquire) {
                Err(StoreFailure::Closed)
            } else {
                Ok(())
            };
        }
        let first = self.0.first.get().map_or_else(String::new, ToString::to_string);
        Err(StoreFailure::Poisoned { first })
    }
}

impl fmt::Debug for Fatal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Fatal").field("first", &self.0.first.get()).finish_non_exhaustive()
    }
}
