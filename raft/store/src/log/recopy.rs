//! Creates and opens the log, and copies it to a new file after a failure or for another node.

use std::fs::{self, File};
use std::path::Path;
use std::sync::Arc;

use super::LogOptions;
use super::batch::BatchWriter;
use super::record::LogRecord;
use super::replay::{ScannedLog, Values, range_error, scan};
use super::segment::{self, BLOCK, Block};
use crate::directory::{remove_if_there, sync_dir, sync_file};
use crate::failure::OpenError;
use crate::fault::FaultDisk;
use crate::file::StoredFile;
use crate::header::Header;
use crate::sidecar::Sidecar;

/// Payload bytes in one commit of the copy. Limits the memory that copying takes.
const COPY_BYTES: usize = 4 << 20;

/// Creates a durable, empty log.
pub(crate) fn create(dir: &Path, header: &Header, options: &LogOptions) -> Result<(), OpenError> {
    let mut copy = Copy::begin(dir, Block::new(1, *header), 0, options)?;
    copy.values(&Values::default())?;
    copy.finish()?;
    let (sidecar, _) = Sidecar::open(dir, options.fault.clone())
        .map_err(OpenError::io("opening", Sidecar::path(dir)))?;
    sidecar.reset(dir, 0).map_err(OpenError::io("writing", Sidecar::path(dir)))
}

/// Returns true if there is a log file, even an empty or damaged one.
pub(crate) fn exists(dir: &Path) -> Result<bool, OpenError> {
    Ok(fs::exists(dir).map_err(OpenError::io("reading", dir))?
        && !segment::numbers(dir)?.is_empty())
}

/// Returns true if the log in `dir` belongs to `header` and never contained a record or vote.
pub(crate) fn is_unused(
    dir: &Path,
    header: &Header,
    options: &LogOptions,
) -> Result<bool, OpenError> {
    let scanned = scan(dir, header, options.fault.as_ref())?;
    Ok(scanned.last.is_none() && scanned.values == Values::default())
}

/// Opens the log of `header`. Copies it to a new file first if the last run ended with a disk
/// failure.
pub(super) fn open_checked(
    dir: &Path,
    header: &Header,
    options: &LogOptions,
) -> Result<(ScannedLog, Arc<Sidecar>), OpenError> {
    let fault = options.fault.as_ref();
    for left_over in [segment::spare_path(dir), segment::copy_path(dir)] {
        remove_if_there(&left_over).map_err(OpenError::io("removing", left_over))?;
    }

    let mut scanned = scan(dir, header, fault)?;
    let (sidecar, remembered) = Sidecar::open(dir, options.fault.clone())
        .map_err(OpenError::io("opening", Sidecar::path(dir)))?;
    if let Some(seen) = remembered.commit.filter(|seen| *seen > scanned.commit) {
        return Err(OpenError::RolledBack { found: scanned.commit, seen, dir: dir.to_path_buf() });
    }

    if remembered.copy {
        tracing::warn!(dir = %dir.display(), "last run ended with a disk failure; copying the log to a new file");
        scanned = copy_log(&scanned, dir, header, options)?;
        sidecar.reset(dir, scanned.commit).map_err(OpenError::io("writing", Sidecar::path(dir)))?;
    }

    if let Err(error) = settle_end(&mut scanned, dir, fault) {
        // After a failed sync the page cache may show data that the disk has lost.
        sidecar.demand_copy();
        return Err(error);
    }

    for number in std::mem::take(&mut scanned.stale) {
        let path = segment::path(dir, number);
        remove_if_there(&path).map_err(OpenError::io("removing", path))?;
    }
    Ok((scanned, Arc::new(sidecar)))
}

/// Syncs the log before it is used. A killed process may have left a commit or a file name that it
/// had not synced. This node now reports that commit to others, so a power loss must not take it.
///
/// Also overwrites an incomplete commit that was never acknowledged, so that no part of it can end
/// up behind a later commit.
fn settle_end(
    scanned: &mut ScannedLog,
    dir: &Path,
    fault: Option<&FaultDisk>,
) -> Result<(), OpenError> {
    let end = &mut scanned.end;
    let writing = || OpenError::io("writing", segment::path(dir, end.block.number));
    if end.torn {
        tracing::warn!(dir = %dir.display(), commit = scanned.commit + 1,
            "the log ends with an incomplete commit that was never acknowledged; removing it");
        zero(&end.file, end.at, end.length).map_err(writing())?;
    }
    end.file.sync().map_err(writing())?;
    sync_dir(dir, fault).map_err(OpenError::io("syncing", dir))?;
    end.torn = false;
    Ok(())
}

fn zero(file: &StoredFile, from: u64, to: u64) -> std::io::Result<()> {
    let zeros = vec![0; 128 * 1024];
    let mut at = from;
    while at < to {
        let count = zeros.len().min(usize::try_from(to - at).unwrap_or(usize::MAX));
        file.write(at, &zeros[..count])?;
        at += count as u64;
    }
    Ok(())
}

/// Replaces the log by a copy in a new file, and reads the copy back to check it.
fn copy_log(
    scanned: &ScannedLog,
    dir: &Path,
    header: &Header,
    options: &LogOptions,
) -> Result<ScannedLog, OpenError> {
    Copy::of(scanned, &scanned.values, dir, header, options)?.finish()?;
    let fresh = scan(dir, header, options.fault.as_ref())?;
    let key = |scanned: &ScannedLog| (scanned.index.first(), scanned.last, scanned.values.clone());
    if key(&fresh) != key(scanned) {
        let what = "its copy differs after writing".to_owned();
        return Err(OpenError::DamagedLog { what, dir: dir.to_path_buf() });
    }
    Ok(fresh)
}

/// Transfers the log from `old` to `new`: copies all records and values to a new file with the new
/// header, adds `record` and replaces the vote. Removes the old files only after the copy was
/// checked. Can be repeated after an interruption.
pub(crate) fn hand_over(
    dir: &Path,
    (old, new): (&Header, &Header),
    record: &LogRecord,
    vote: &[u8],
    options: &LogOptions,
) -> Result<(), OpenError> {
    let numbers = segment::numbers(dir)?;
    let newest = numbers.last().copied().unwrap_or(0);
    let copied = match block_of(dir, newest)? {
        Some(block) if block.header == *new => scan(dir, new, options.fault.as_ref())?,
        _ => copy_log_for(dir, (old, new), record, vote, options)?,
    };

    if copied.last != Some(record.id) {
        let what = format!("its last record is not {}", record.id);
        return Err(OpenError::DamagedLog { what, dir: dir.to_path_buf() });
    }

    for number in copied.stale {
        let path = segment::path(dir, number);
        remove_if_there(&path).map_err(OpenError::io("removing", path))?;
    }

    let sidecar = || OpenError::io("writing", Sidecar::path(dir));
    let (file, _) = Sidecar::open(dir, options.fault.clone()).map_err(sidecar())?;
    file.reset(dir, copied.commit).map_err(sidecar())
}

fn copy_log_for(
    dir: &Path,
    (old, new): (&Header, &Header),
    record: &LogRecord,
    vote: &[u8],
    options: &LogOptions,
) -> Result<ScannedLog, OpenError> {
    let (scanned, sidecar) = open_checked(dir, old, options)?;
    drop(sidecar);
    let follows = scanned
        .last
        .or(scanned.values.purged)
        .is_some_and(|last| last.index.checked_add(1) == Some(record.id.index));
    if !follows {
        let what = format!("record {} does not follow its last record", record.id);
        return Err(OpenError::DamagedLog { what, dir: dir.to_path_buf() });
    }

    let values =
        Values { vote: Some(bytes::Bytes::copy_from_slice(vote)), ..scanned.values.clone() };
    let mut copy = Copy::of(&scanned, &values, dir, new, options)?;
    copy.record(record)?;
    copy.finish()?;

    let fresh = scan(dir, new, options.fault.as_ref())?;
    let first = scanned.index.first().unwrap_or(record.id.index);
    if (fresh.index.first(), fresh.last, &fresh.values) != (Some(first), Some(record.id), &values) {
        let what = "its copy differs after writing".to_owned();
        return Err(OpenError::DamagedLog { what, dir: dir.to_path_buf() });
    }
    Ok(fresh)
}

/// Reads the first block of a log file.
fn block_of(dir: &Path, number: u32) -> Result<Option<Block>, OpenError> {
    use std::io::Read as _;
    let path = segment::path(dir, number);
    let mut bytes = Vec::with_capacity(BLOCK);
    let file = match File::open(&path) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        opened => opened.map_err(OpenError::io("opening", &path))?,
    };
    file.take(BLOCK as u64).read_to_end(&mut bytes).map_err(OpenError::io("reading", &path))?;
    Ok(Block::from_bytes(&bytes))
}

/// A new log file that is being written. It gets its final name once it is complete and durable.
struct Copy<'a> {
    dir: &'a Path,
    options: &'a LogOptions,
    block: Block,
    file: StoredFile,
    at: u64,
    commit: u64,
    previous: u32,
    writer: BatchWriter,
    bytes: usize,
}

impl<'a> Copy<'a> {
    fn begin(
        dir: &'a Path,
        block: Block,
        commit: u64,
        options: &'a LogOptions,
    ) -> Result<Self, OpenError> {
        let path = segment::copy_path(dir);
        remove_if_there(&path).map_err(OpenError::io("removing", &path))?;
        let file = StoredFile::create(&path, options.fault.as_ref())
            .map_err(OpenError::io("creating", &path))?;
        file.write(0, &block.to_bytes()).map_err(OpenError::io("writing", &path))?;
        let mut writer = BatchWriter::default();
        writer.begin();
        writer.reset();
        Ok(Self {
            dir,
            options,
            block,
            file,
            at: BLOCK as u64,
            commit,
            previous: 0,
            writer,
            bytes: 0,
        })
    }

    /// Begins a copy of a log, and writes `values` and all records.
    fn of(
        log: &ScannedLog,
        values: &Values,
        dir: &'a Path,
        header: &Header,
        options: &'a LogOptions,
    ) -> Result<Self, OpenError> {
        let block = Block::new(log.end.block.number.saturating_add(1), *header);
        let mut copy = Self::begin(dir, block, log.commit + 1, options)?;
        copy.values(values)?;

        let mut failed = None;
        let all = log.index.all().each(|record| {
            if failed.is_none() {
                failed = copy.record(&record).err();
            }
            Ok(())
        });
        all.map_err(|error| range_error(error, dir))?;
        failed.map_or(Ok(copy), Err)
    }

    fn values(&mut self, values: &Values) -> Result<(), OpenError> {
        self.writer.restate(values);
        self.write()
    }

    fn record(&mut self, record: &LogRecord) -> Result<(), OpenError> {
        self.writer.append(record);
        self.bytes += record.payload.len();
        if self.bytes >= COPY_BYTES { self.write() } else { Ok(()) }
    }

    fn write(&mut self) -> Result<(), OpenError> {
        let (bytes, checksum) = self.writer.finish(self.block.salt, self.commit, self.previous);
        let length = bytes.len() as u64;
        self.file
            .write(self.at, bytes)
            .map_err(OpenError::io("writing", segment::copy_path(self.dir)))?;
        self.at += length;
        self.commit += 1;
        self.previous = checksum;
        self.bytes = 0;
        self.writer.begin();
        Ok(())
    }

    /// Adds free space for later commits, syncs the file and gives it its final name.
    fn finish(mut self) -> Result<(), OpenError> {
        if self.bytes > 0 {
            self.write()?;
        }
        let fresh = segment::copy_path(self.dir);
        let limit = self.options.segment_bytes;
        zero(&self.file, self.at, self.at + segment::first_length(limit))
            .map_err(OpenError::io("writing", &fresh))?;
        self.file.sync().map_err(OpenError::io("syncing", &fresh))?;
        let fault = self.options.fault.as_ref();
        let file = File::open(&fresh).map_err(OpenError::io("opening", &fresh))?;
        sync_file(&file, fault).map_err(OpenError::io("syncing", &fresh))?;
        drop_cached_pages(&file);
        let path = segment::path(self.dir, self.block.number);
        fs::rename(&fresh, &path).map_err(OpenError::io("renaming to", path))?;
        sync_dir(self.dir, fault).map_err(OpenError::io("syncing", self.dir))
    }
}

/// Asks the system to drop the file from the page cache, so that the check reads from the disk. If
/// the system ignores this, the check is weaker.
fn drop_cached_pages(file: &File) {
    if let Err(error) = rustix::fs::fadvise(file, 0, None, rustix::fs::Advice::DontNeed) {
        tracing::debug!(%error, "cannot drop the page cache; the check of the copied log may miss disk errors");
    }
}
