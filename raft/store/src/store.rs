//! Creates and opens a node's data directory: log, archive, tables and image together.

use std::fmt;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use crate::archive::{Archive, ArchiveOptions};
use crate::directory::{make_dir, remove_unfinished, replace_file, sync_dir};
use crate::disk::{DiskWatch, FreeSpace};
use crate::failure::{Fatal, OnFatal, OpenError};
use crate::fault::FaultDisk;
use crate::header::{Header, Marker};
use crate::image::Image;
use crate::lock::DirectoryLock;
use crate::log::{self, LogOptions, LogRecord, LogStore, Writer};
use crate::tables::{self, Tables};

/// Format of a new data directory. Raised when older releases must not open it. Since format 4 the
/// state is in the image; before, it was in snapshot files.
pub const FORMAT: u32 = 4;
/// The first format with [`Tables`].
const TABLES: u32 = 3;
/// The oldest format that can be opened. Opening upgrades the directory.
const OLDEST: u32 = 2;
/// File with the release that wrote the format. Older releases name it in their error message.
const RELEASE: &str = "release";
/// Directory with snapshots of the state, before format 4. Each is named after its last log entry.
const SNAPSHOTS: &str = "snapshots";
/// Subdirectory of the archive; see [`Store::archive_starts`].
const STARTS: &str = "starts";

pub struct StoreOptions {
    /// Called once when the store stops after a failure, on the thread that failed first. The
    /// daemon exits here. Must not call the store.
    pub on_fatal: Option<OnFatal>,
    /// Free bytes below which [`Store::is_low`] is true. The state's image leaves half of them
    /// free. Default: 512 MiB.
    pub low_water: u64,
    /// Measures the free space. Default: [`DiskWatch::statvfs`].
    pub free_space: FreeSpace,
    /// Payload bytes of the newest durable log records to keep in memory. Default: 16 MiB.
    pub cache_bytes: usize,
    /// Maximum length of a log file. The first files are shorter. Default: 16 MiB.
    pub segment_bytes: u64,
    pub archive: ArchiveOptions,
    /// Faults to inject in tests.
    pub fault: Option<FaultDisk>,
}

impl Default for StoreOptions {
    fn default() -> Self {
        Self {
            on_fatal: None,
            low_water: 512 << 20,
            free_space: DiskWatch::statvfs(),
            cache_bytes: 16 << 20,
            segment_bytes: 16 << 20,
            archive: ArchiveOptions::default(),
            fault: None,
        }
    }
}

impl fmt::Debug for StoreOptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("StoreOptions")
            .field("low_water", &self.low_water)
            .field("cache_bytes", &self.cache_bytes)
            .field("segment_bytes", &self.segment_bytes)
            .field("archive", &self.archive)
            .field("fault", &self.fault)
            .finish_non_exhaustive()
    }
}

/// The open data directory of a node.
///
/// Dropping it makes all queued and appended data durable and unlocks the directory. Remaining
/// handles then return [`crate::StoreFailure::Closed`].
#[derive(Debug)]
pub struct Store {
    // Fields are dropped in this order: log and archive must be closed before the directory is
    // unlocked.
    writer: Writer,
    closer: Closer,
    log: LogStore,
    archive: Arc<Archive>,
    tables: Tables,
    image: Image,
    /// Current format of the directory.
    format: AtomicU32,
    fault: Option<FaultDisk>,
    disk: Arc<DiskWatch>,
    header: Header,
    dir: PathBuf,
    lock: DirectoryLock,
}

/// Syncs the archive and closes all remaining handles when dropped.
#[derive(Debug)]
struct Closer {
    archive: Arc<Archive>,
    tables: Tables,
    image: Image,
    fatal: Fatal,
}

impl Drop for Closer {
    fn drop(&mut self) {
        if self.fatal.check().is_ok()
            && let Err(error) = self.archive.sync()
        {
            tracing::error!(%error,
                "cannot sync the audit archive to disk while stopping; check the disk before the next start");
        }
        self.tables.close();
        self.image.close();
        self.fatal.close();
    }
}

impl Store {
    /// Creates and opens the store of a new node in `dir`, which is created if missing. Can be
    /// repeated after an interruption.
    ///
    /// # Errors
    /// [`OpenError::Exists`] if `dir` contains the store of a node, even a damaged one. Nothing is
    /// ever overwritten.
    pub fn create(dir: &Path, header: Header, options: StoreOptions) -> Result<Self, OpenError> {
        let fault = options.fault.clone();
        make_dir(dir, fault.as_ref()).map_err(OpenError::io("creating", dir))?;
        let lock = DirectoryLock::take(dir)?;
        if Marker::read(dir)?.is_some() {
            return Err(OpenError::Exists(dir.to_path_buf()));
        }

        let log_options = log_options(&options);
        if log::exists(dir)? {
            // A log without a marker is left over from an interrupted creation of this node, or
            // belongs to another one.
            if !log::is_unused(dir, &header, &log_options)? {
                return Err(OpenError::HeaderDamaged(Marker::path(dir)));
            }
        } else {
            log::create(dir, &header, &log_options)?;
        }

        Image::begin(dir, fault.as_ref())?;
        // Must come last: once the marker exists, a missing log is a lost log.
        mark(dir, Marker { format: FORMAT, header }, fault.as_ref())?;
        Self::open_locked(dir, Marker { format: FORMAT, header }, options, lock)
    }

    /// Opens the store of the node in `header` and checks every record of its log.
    ///
    /// If the last run stopped after a failure, this first copies the log to a new file, syncs and
    /// checks it. Upgrades a directory of an older format, completely or not at all. Older releases
    /// can then no longer open it.
    ///
    /// # Errors
    /// After any [`OpenError`] other than [`OpenError::NotCreated`] and [`OpenError::Locked`], this
    /// node must not take part in the federation. Never create a new store under the same node id
    /// instead.
    pub fn open(dir: &Path, header: Header, options: StoreOptions) -> Result<Self, OpenError> {
        if !fs::exists(dir).map_err(OpenError::io("reading", dir))? {
            return Err(OpenError::NotCreated(dir.to_path_buf()));
        }
        let lock = DirectoryLock::take(dir)?;
        let marker = match Marker::read(dir)? {
            Some(marker) => marker,
            None if log::exists(dir)? => return Err(OpenError::HeaderDamaged(Marker::path(dir))),
            None => return Err(OpenError::NotCreated(dir.to_path_buf())),
        };
        header.check(&marker.header, dir)?;
        check_format(dir, marker.format)?;
        Self::open_locked(dir, marker, options, lock)
    }

    /// Transfers the store from node `old` to node `new`, which continues the whole log. Afterwards
    /// only `new` can open it. Adds one record to the log and replaces the vote; everything else
    /// stays unchanged. After an interruption, repeat the call with the same arguments. Does
    /// nothing if `new` already owns the store.
    ///
    /// # Errors
    /// Any [`OpenError`]; [`OpenError::DamagedLog`] also if `record` does not follow the end of the
    /// log. Either the store still belongs to `old`, or the call must be repeated.
    pub fn hand_over(
        dir: &Path,
        (old, new): (Header, Header),
        record: &LogRecord,
        vote: &[u8],
        options: &StoreOptions,
    ) -> Result<(), OpenError> {
        let _lock = DirectoryLock::take(dir)?;
        let marker = Marker::read(dir)?.ok_or_else(|| OpenError::NotCreated(dir.to_path_buf()))?;
        check_format(dir, marker.format)?;
        if marker.header == new {
            return Ok(());
        }
        old.check(&marker.header, dir)?;
        log::hand_over(dir, (&old, &new), record, vote, &log_options(options))?;
        // Must come last: from here on the store belongs to the new node.
        Marker { header: new, ..marker }.write(dir, options.fault.as_ref())
    }

    /// Returns the owner of the store in `dir` without opening it, or `None` if there is no store.
    pub fn header_of(dir: &Path) -> Result<Option<Header>, OpenError> {
        Ok(Marker::read(dir)?.map(|marker| marker.header))
    }

    fn open_locked(
        dir: &Path,
        marker: Marker,
        options: StoreOptions,
        lock: DirectoryLock,
    ) -> Result<Self, OpenError> {
        let header = marker.header;
        let log_options = log_options(&options);
        let StoreOptions { on_fatal, low_water, free_space, archive, fault, .. } = options;
        let fatal = Fatal::new(on_fatal);
        let disk = Arc::new(DiskWatch::new(dir, low_water, free_space));

        let (log, writer) =
            LogStore::open(dir, &header, &log_options, fatal.clone(), disk.clone())?;
        let archive_dir = dir.join("archive");
        let archive = Arc::new(Archive::open(&archive_dir, archive, fatal.clone(), fault.clone())?);

        let starts = archive_dir.join(STARTS);
        // Sync even if it exists: an earlier process may have been killed before the directory's
        // name was durable. Audit records are removed once their state is in this directory.
        let made =
            make_dir(&starts, fault.as_ref()).and_then(|()| sync_dir(&starts, fault.as_ref()));
        made.map_err(OpenError::io("creating", &starts))?;
        remove_unfinished(&starts)
            .map_err(OpenError::io("removing unfinished files from", starts))?;

        let mut format = marker.format;
        let tables = if format >= TABLES {
            Tables::open(dir, fatal.clone(), fault.as_ref())?
        } else {
            // Upgrade only after everything else has been opened, so that a failed open changes
            // nothing.
            let made =
                Tables::make(dir, &tables::read_old_files(dir)?, fatal.clone(), fault.as_ref())?;
            format = TABLES;
            mark(dir, Marker { format, header }, fault.as_ref())?;
            made
        };
        tables::remove_old_files(dir, fault.as_ref())
            .map_err(OpenError::io("removing old files from", dir))?;

        // A lost image can be rebuilt as long as the log has its first entry.
        let is_whole = log.purged().is_ok_and(|purged| purged.is_none());
        if format < FORMAT || is_whole && !Image::exists(dir)? {
            Image::begin(dir, fault.as_ref())?;
        }
        let image = Image::open(dir, fatal.clone(), fault.as_ref(), disk.clone())?;

        let closer = Closer {
            archive: archive.clone(),
            tables: tables.clone(),
            image: image.clone(),
            fatal,
        };
        let (dir, format) = (dir.to_path_buf(), format.into());
        let store = Self {
            writer,
            closer,
            log,
            archive,
            tables,
            image,
            format,
            fault,
            disk,
            header,
            dir,
            lock,
        };
        if store.old_snapshots().is_none() {
            store.remove_snapshots()?;
        }
        Ok(store)
    }

    /// Returns the directory with old snapshots if the format is older than 4. The caller loads the
    /// newest one into the image and then calls [`Self::has_image`]. Until then, each open starts
    /// with an empty image.
    pub fn old_snapshots(&self) -> Option<PathBuf> {
        (self.format.load(Ordering::Relaxed) < FORMAT).then(|| self.dir.join(SNAPSHOTS))
    }

    /// Upgrades the directory to the current format, after the state was written to the image.
    /// Older releases can then no longer open it. Does nothing if the format is current. Can be
    /// repeated if the disk fails.
    pub fn has_image(&self) -> Result<(), OpenError> {
        if self.old_snapshots().is_some() {
            tracing::warn!(dir = %self.dir.display(), to = FORMAT,
                "upgrading the data directory to a new format; earlier releases can no longer open it");
            mark(&self.dir, Marker { format: FORMAT, header: self.header }, self.fault.as_ref())?;
            self.format.store(FORMAT, Ordering::Relaxed);
            self.remove_snapshots()?;
        }
        Ok(())
    }

    fn remove_snapshots(&self) -> Result<(), OpenError> {
        let dir = self.dir.join(SNAPSHOTS);
        match fs::remove_dir_all(&dir) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                Err(OpenError::io("removing", dir)(error))
            }
            _ => Ok(()),
        }
    }

    pub fn log(&self) -> &LogStore {
        &self.log
    }

    pub fn image(&self) -> &Image {
        &self.image
    }

    pub fn archive(&self) -> &Arc<Archive> {
        &self.archive
    }

    /// Returns the directory for the state from which the archive starts, if its first records were
    /// removed.
    pub fn archive_starts(&self) -> PathBuf {
        self.dir.join("archive").join(STARTS)
    }

    pub fn tables(&self) -> &Tables {
        &self.tables
    }

    pub fn disk(&self) -> &Arc<DiskWatch> {
        &self.disk
    }

    /// Returns true if there is too little disk space for new client writes. The space is measured
    /// at each commit and by [`DiskWatch::refresh`]. This call only reads an atomic value.
    pub fn is_low(&self) -> bool {
        self.disk.is_low()
    }

    pub fn header(&self) -> &Header {
        &self.header
    }

    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// Closes the store as dropping it does, but returns the errors.
    pub fn close(self) -> Result<(), crate::StoreFailure> {
        let flushed = self.log.flush();
        let synced = self.archive.sync();
        let Self { writer, closer, lock, .. } = self;
        drop(writer);
        drop(closer);
        drop(lock);
        flushed?;
        synced.map_err(|error| crate::StoreFailure::Failed {
            what: "syncing the audit archive".to_owned(),
            why: error.to_string(),
        })
    }
}

/// Writes the owner and format of a directory.
fn mark(dir: &Path, marker: Marker, fault: Option<&FaultDisk>) -> Result<(), OpenError> {
    let path = dir.join(RELEASE);
    let release = concat!(env!("CARGO_PKG_VERSION"), "\n");
    replace_file(&path, release.as_bytes(), fault).map_err(OpenError::io("writing", path))?;
    marker.write(dir, fault)
}

fn check_format(dir: &Path, found: u32) -> Result<(), OpenError> {
    if (OLDEST..=FORMAT).contains(&found) {
        return Ok(());
    }
    let release = fs::read_to_string(dir.join(RELEASE))
        .map_or_else(|_| "?".to_owned(), |name| name.trim().to_owned());
    Err(OpenError::OtherFormat {
        dir: dir.to_path_buf(),
        found,
        oldest: OLDEST,
        newest: FORMAT,
        release,
    })
}

fn log_options(options: &StoreOptions) -> LogOptions {
    LogOptions {
        cache_bytes: options.cache_bytes,
        segment_bytes: options.segment_bytes,
        fault: options.fault.clone(),
    }
}
