//! A redb database in a file of the store.

use std::fmt;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{PoisonError, RwLock};

use redb::{
    BackendError, ReadTransaction, ReadableDatabase as _, StorageBackend, WriteTransaction,
};

use crate::directory::{remove_if_there, sync_dir};
use crate::failure::{Fatal, OpenError, StoreFailure};
use crate::fault::FaultDisk;
use crate::file::StoredFile;

/// Maximum size of a database's cache in bytes.
const CACHE: usize = 1 << 20;

/// Creates the error for an unusable database from its path and the reason.
type Unusable = fn(PathBuf, String) -> OpenError;

/// A database. An error in it stops the whole store.
pub(crate) struct Database {
    /// `None` once the store is closed.
    redb: RwLock<Option<redb::Database>>,
    /// Ends [`Self::replace`] early, so that closing does not wait for it.
    is_closing: AtomicBool,
    fatal: Fatal,
}

impl Database {
    fn new(redb: redb::Database, fatal: Fatal) -> Self {
        Self { redb: RwLock::new(Some(redb)), is_closing: AtomicBool::new(false), fatal }
    }

    /// Opens an existing database and checks its integrity. Removes an unfinished replacement.
    pub(crate) fn open(
        path: &Path,
        fatal: Fatal,
        fault: Option<&FaultDisk>,
        unusable: Unusable,
    ) -> Result<Self, OpenError> {
        let part = part_of(path);
        remove_if_there(&part).map_err(OpenError::io("removing", &part))?;

        let file = match StoredFile::open(path, fault) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return Err(unusable(path.to_owned(), "the file is missing".to_owned()));
            }
            opened => opened.map_err(OpenError::io("opening", path))?,
        };

        // redb would turn an empty file into a new database.
        if file.length().map_err(OpenError::io("reading", path))? == 0 {
            return Err(unusable(path.to_owned(), "the file is empty".to_owned()));
        }

        let opened = builder().set_check_integrity_on_open(true).create_with_backend(Backend(file));
        let redb = opened.map_err(|error| unusable(path.to_owned(), error.to_string()))?;
        Ok(Self::new(redb, fatal))
    }

    /// Creates a database, replacing an existing one. The new database is complete and durable, or
    /// does not exist.
    pub(crate) fn make(
        path: &Path,
        fatal: Fatal,
        fault: (Option<&FaultDisk>, Option<&FaultDisk>),
        unusable: Unusable,
        fill: impl FnOnce(&WriteTransaction) -> Result<(), redb::Error>,
    ) -> Result<Self, OpenError> {
        let part = part_of(path);
        let file = create_empty(&part, fault.0).map_err(OpenError::io("creating", &part))?;

        let filled = || -> Result<redb::Database, redb::Error> {
            let redb = builder().create_with_backend(Backend(file))?;
            commit(&redb, |transaction| fill(transaction).map(|()| true))?;
            Ok(redb)
        };
        let redb = filled().map_err(|error| unusable(part.clone(), error.to_string()))?;

        fs::rename(&part, path).map_err(OpenError::io("renaming to", path))?;
        let dir = path.parent().unwrap_or(path);
        sync_dir(dir, fault.1).map_err(OpenError::io("syncing", dir))?;
        Ok(Self::new(redb, fatal))
    }

    /// Replaces the file at `path` with a new one, completely or not at all. Calls `fill` in a new
    /// transaction each time, until it returns false. Reads and writes wait meanwhile.
    ///
    /// Fails if the new file cannot be written; the old one then stays in use. Stops the store if
    /// the new name cannot be made durable.
    pub(crate) fn replace(
        &self,
        path: &Path,
        fault: (Option<&FaultDisk>, Option<&FaultDisk>),
        mut fill: impl FnMut(&WriteTransaction) -> Result<bool, redb::Error>,
    ) -> io::Result<()> {
        let mut current = self.redb.write().unwrap_or_else(PoisonError::into_inner);
        self.check_open()?;

        let part = part_of(path);
        let mut filled = || -> Result<redb::Database, redb::Error> {
            let redb = builder().create_with_backend(Backend(create_empty(&part, fault.0)?))?;
            let mut has_more = true;
            while has_more {
                commit(&redb, |transaction| {
                    has_more = fill(transaction)?;
                    Ok(true)
                })?;
                self.check_open()?;
            }

            fs::rename(&part, path)?;
            Ok(redb)
        };
        let redb = filled().inspect_err(|_| drop(fs::remove_file(&part)));
        *current = Some(redb.map_err(io::Error::other)?);

        // If the old file came back after a power loss, it would lack all later writes.
        sync_dir(path.parent().unwrap_or(path), fault.1).inspect_err(|error| {
            let what = format!("replacing {}", path.display());
            self.fatal.trip(&StoreFailure::Failed { what, why: error.to_string() });
        })
    }

    /// Calls `work` with a consistent snapshot of the database.
    ///
    /// # Errors
    /// The store was closed or has stopped, or the disk fails, which stops the store.
    pub(crate) fn read<T>(
        &self,
        what: fmt::Arguments<'_>,
        work: impl FnOnce(&ReadTransaction) -> Result<T, redb::Error>,
    ) -> Result<T, StoreFailure> {
        self.with(what, |redb| work(&redb.begin_read()?))
    }

    /// Commits all changes of `work` durably, or none if it returns false. Fails as [`Self::read`]
    /// does.
    pub(crate) fn write(
        &self,
        what: fmt::Arguments<'_>,
        work: impl FnOnce(&WriteTransaction) -> Result<bool, redb::Error>,
    ) -> Result<bool, StoreFailure> {
        self.with(what, |redb| commit(redb, work))
    }

    /// Closes the database. Later calls return that the store is closed.
    pub(crate) fn close(&self) {
        self.is_closing.store(true, Ordering::Relaxed);
        drop(self.redb.write().unwrap_or_else(PoisonError::into_inner).take());
    }

    fn check_open(&self) -> io::Result<()> {
        if self.is_closing.load(Ordering::Relaxed) {
            return Err(io::Error::other(StoreFailure::Closed));
        }
        self.fatal.check().map_err(io::Error::other)
    }

    fn with<T>(
        &self,
        what: fmt::Arguments<'_>,
        work: impl FnOnce(&redb::Database) -> Result<T, redb::Error>,
    ) -> Result<T, StoreFailure> {
        let redb = self.redb.read().unwrap_or_else(PoisonError::into_inner);
        // The store may have stopped while this call waited for a replacement.
        self.fatal.check()?;
        let redb = redb.as_ref().ok_or(StoreFailure::Closed)?;
        work(redb).map_err(|error| {
            let failure = StoreFailure::Failed { what: what.to_string(), why: error.to_string() };
            self.fatal.trip(&failure);
            failure
        })
    }
}

/// Returns the name that a new database has until it is complete.
fn part_of(path: &Path) -> PathBuf {
    path.with_extension("redb.part")
}

fn create_empty(path: &Path, fault: Option<&FaultDisk>) -> io::Result<StoredFile> {
    remove_if_there(path)?;
    StoredFile::create(path, fault)
}

fn builder() -> redb::Builder {
    let mut builder = redb::Builder::new();
    builder.set_cache_size(CACHE);
    builder
}

fn commit(
    redb: &redb::Database,
    work: impl FnOnce(&WriteTransaction) -> Result<bool, redb::Error>,
) -> Result<bool, redb::Error> {
    let mut transaction = redb.begin_write()?;
    // A commit in one phase relies on a checksum to detect torn writes. Members choose the written
    // data, so they could forge it.
    transaction.set_two_phase_commit(true);
    let counts = work(&transaction)?;
    if counts {
        transaction.commit()?
    } else {
        transaction.abort()?
    }
    Ok(counts)
}

/// The database file. It needs no lock, because the store's directory is locked.
#[derive(Debug)]
struct Backend(StoredFile);

impl StorageBackend for Backend {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(self.0.length()?)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        Ok(self.0.read(offset, out)?)
    }

    fn set_len(&self, length: u64) -> Result<(), BackendError> {
        Ok(self.0.set_length(length)?)
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        Ok(self.0.sync()?)
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        Ok(self.0.write(offset, data)?)
    }
}
