//! The state on disk: its rows at one position of the log, in a database of their own. Keys and
//! rows are opaque bytes here.

use std::fmt;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use redb::{ReadableTable as _, TableDefinition, TableError};

use crate::database::Database;
use crate::directory::sync_dir;
use crate::disk::DiskWatch;
use crate::failure::{Fatal, OpenError, StoreFailure};
use crate::fault::FaultDisk;

/// File name of the database.
const NAME: &str = "state.redb";
/// For each key, the row's version and bytes.
const ROWS: TableDefinition<'static, &'static [u8], (u32, &'static [u8])> =
    TableDefinition::new("state");

/// Bytes of changed rows after which the free space is checked again.
const CHECK_INTERVAL: usize = 1 << 20;
/// Maximum disk space that these rows take. A small row may rewrite several pages.
const MAX_GROWTH: u64 = 32 << 20;
/// Bytes that a row counts in addition to its content.
const ROW_OVERHEAD: usize = 256;

/// A failed write to the image, which changed nothing.
#[derive(Debug, thiserror::Error)]
pub enum ImageError {
    /// The remaining disk space is reserved for the log.
    #[error(
        "not enough disk space for the changes of the state ({free} bytes free); free some space"
    )]
    NoRoom { free: u64 },
    /// The store was closed or has stopped.
    #[error(transparent)]
    Store(#[from] StoreFailure),
}

/// The state on disk; clones share it.
#[derive(Clone)]
pub struct Image(Arc<Shared>);

struct Shared {
    database: Database,
    path: PathBuf,
    fault: Option<FaultDisk>,
    disk: Arc<DiskWatch>,
}

impl Image {
    pub(crate) fn open(
        dir: &Path,
        fatal: Fatal,
        fault: Option<&FaultDisk>,
        disk: Arc<DiskWatch>,
    ) -> Result<Self, OpenError> {
        // An earlier process may have been killed before the name of a new file was durable.
        sync_dir(dir, fault).map_err(OpenError::io("syncing", dir))?;

        let (path, below) = (dir.join(NAME), fault.map(FaultDisk::image));
        let database = Database::open(&path, fatal, below.as_ref(), unusable)?;
        Ok(Self(Arc::new(Shared { database, path, fault: fault.cloned(), disk })))
    }

    /// Returns true if `dir` contains an image, even a damaged one.
    pub(crate) fn exists(dir: &Path) -> Result<bool, OpenError> {
        let path = dir.join(NAME);
        fs::exists(&path).map_err(OpenError::io("reading", path))
    }

    /// Creates an empty image in `dir`, replacing an existing one.
    pub(crate) fn begin(dir: &Path, fault: Option<&FaultDisk>) -> Result<(), OpenError> {
        let (below, fatal) = (fault.map(FaultDisk::image), Fatal::new(None));
        Database::make(&dir.join(NAME), fatal, (below.as_ref(), fault), unusable, |_| Ok(()))
            .map(drop)
    }

    /// Writes rows in the format `version`, or removes those that are `None`. Applies all changes
    /// durably, or none. Blocks on the disk.
    pub fn write(
        &self,
        version: u32,
        changes: impl IntoIterator<Item = (Vec<u8>, Option<Vec<u8>>)>,
    ) -> Result<(), ImageError> {
        let mut unchecked = CHECK_INTERVAL;
        let written = self.0.database.write(format_args!("writing the state"), |transaction| {
            let mut rows = transaction.open_table(ROWS)?;
            for (key, row) in changes {
                unchecked += ROW_OVERHEAD + key.len() + row.as_ref().map_or(0, Vec::len);
                if unchecked >= CHECK_INTERVAL {
                    unchecked = 0;
                    if !self.0.disk.has_room(MAX_GROWTH) {
                        return Ok(false);
                    }
                }

                match row {
                    Some(row) => drop(rows.insert(&key[..], (version, &row[..]))?),
                    None => drop(rows.remove(&key[..])?),
                }
            }
            Ok(true)
        })?;

        if written { Ok(()) } else { Err(ImageError::NoRoom { free: self.0.disk.free_bytes() }) }
    }

    /// Replaces all rows with these, in a new file. That removes the deleted rows which the free
    /// pages of the old file still contain. Blocks on the disk.
    ///
    /// Fails if the new file would make the disk low, or cannot be written. The old one then stays
    /// in use.
    pub fn replace(
        &self,
        version: u32,
        rows: impl IntoIterator<Item = (Vec<u8>, Vec<u8>)>,
    ) -> io::Result<()> {
        let Shared { database, path, fault, disk } = &*self.0;
        let (mut rows, below) = (rows.into_iter(), fault.as_ref().map(FaultDisk::image));

        // The transactions are small, because the log's syncs would wait for one large sync.
        database.replace(path, (below.as_ref(), fault.as_ref()), |transaction| {
            if !disk.can_spare(MAX_GROWTH) {
                let why = format!(
                    "not enough disk space for a second copy of the state ({} bytes free); free \
                     some space",
                    disk.free_bytes()
                );
                return Err(io::Error::new(io::ErrorKind::StorageFull, why).into());
            }

            let (mut table, mut written) = (transaction.open_table(ROWS)?, 0);
            while written < CHECK_INTERVAL {
                let Some((key, row)) = rows.next() else { return Ok(false) };
                table.insert(&key[..], (version, &row[..]))?;
                written += ROW_OVERHEAD + key.len() + row.len();
            }
            Ok(true)
        })
    }

    /// Calls `take` with key, version and bytes of each row, ordered by key. Blocks on the disk.
    ///
    /// # Errors
    /// That of the store, or the first one of `take`, which ends the reading.
    pub fn read(
        &self,
        mut take: impl FnMut(&[u8], u32, &[u8]) -> io::Result<()>,
    ) -> io::Result<()> {
        let read = self.0.database.read(format_args!("reading the state"), |transaction| {
            let rows = match transaction.open_table(ROWS) {
                Err(TableError::TableDoesNotExist(_)) => return Ok(Ok(())),
                opened => opened?,
            };
            for row in rows.iter()? {
                let (key, row) = row?;
                let (version, bytes) = row.value();
                if let Err(error) = take(key.value(), version, bytes) {
                    return Ok(Err(error));
                }
            }
            Ok(Ok(()))
        });
        read.map_err(io::Error::other)?
    }

    /// Closes the database. Remaining handles then return that the store is closed.
    pub(crate) fn close(&self) {
        self.0.database.close();
    }
}

fn unusable(path: PathBuf, why: String) -> OpenError {
    OpenError::Image { path, why }
}

impl fmt::Debug for Image {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Image").finish_non_exhaustive()
    }
}
