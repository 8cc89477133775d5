//! The audit archive: records in segment files, and checkpoints.

mod checkpoint;
mod current;
mod error;
mod fill;
mod open;
mod reader;
mod segment;

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::directory::sync_dir;
use crate::failure::{Fatal, OpenError, StoreFailure};
use crate::fault::FaultDisk;
use current::Current;
pub use error::ArchiveError;
pub use reader::Records;
use segment::Segment;

/// Settings of the archive. Never change them in a running federation, so that finished segments
/// are equal at all sites.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ArchiveOptions {
    /// A segment ends at each multiple of this index. Default: 4096, the distance of checkpoints.
    pub segment_records: u64,
}

impl Default for ArchiveOptions {
    fn default() -> Self {
        Self { segment_records: 4096 }
    }
}

/// Result of appending a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Appended {
    /// The record was added.
    New,
    /// The same record was already there, because the log is being replayed.
    Known,
    /// The archive does not contain this index, because it was removed or the archive started
    /// later. The record was not compared.
    NotHeld,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SegmentInfo {
    pub first: u64,
    /// The index after the last record. Equal to `first` if the segment is empty.
    pub next: u64,
    /// Index of the record that completes the segment.
    pub end: u64,
    /// True if the file ends with its checksum.
    pub is_finished: bool,
}

/// The audit records of a node, as opaque bytes by log index.
///
/// A crash can lose records that were not synced. Replaying the log recreates them. So the log may
/// only be purged up to [`Archive::archived_upto`]. Call [`Archive::sync`] before taking a snapshot
/// that allows a purge.
#[derive(Debug)]
pub struct Archive {
    dir: PathBuf,
    options: ArchiveOptions,
    fatal: Fatal,
    fault: Option<FaultDisk>,
    inner: Mutex<Inner>,
    /// Held while a gap is filled. Appending does not wait for it.
    filling: Mutex<()>,
    /// The index of the last checkpoint, once it was looked up.
    last_checkpoint: Mutex<Option<u64>>,
}

#[derive(Debug, Default)]
struct Inner {
    /// All segments but the current one, by (end, first), which is the order of their records.
    /// Empty files are removed, because the segment that later fills their place would have the
    /// same key.
    segments: BTreeMap<(u64, u64), Segment>,
    /// The segment that is being written. `None` right after a segment was finished.
    current: Option<Current>,
    /// Index of the next record; `None` before [`Archive::start_at`].
    next: Option<u64>,
    /// Index after the last durable record.
    durable: u64,
    /// Offsets of the records in one older segment, cached to compare replayed records.
    offsets: Option<((u64, u64), Vec<u64>)>,
}

impl Archive {
    /// Maximum size of a record, in bytes.
    pub const MAX_RECORD_BYTES: usize = 64 << 20;

    /// Opens or creates the archive in `dir`, and removes an incomplete last record.
    pub(crate) fn open(
        dir: &Path,
        options: ArchiveOptions,
        fatal: Fatal,
        fault: Option<FaultDisk>,
    ) -> Result<Self, OpenError> {
        let inner = open::load(dir, &options, fault.as_ref())?;
        Ok(Self {
            dir: dir.to_path_buf(),
            options,
            fatal,
            fault,
            inner: Mutex::new(inner),
            filling: Mutex::default(),
            last_checkpoint: Mutex::default(),
        })
    }

    /// Makes `index` the next record, durably. That is 0 or 1 at the founding node. At a node that
    /// received a snapshot, it is the index after the snapshot. [`Archive::missing`] then returns
    /// the skipped records. Does nothing if the archive already expects `index` or a later one.
    pub fn start_at(&self, index: u64) -> Result<(), ArchiveError> {
        self.fatal.check()?;
        let mut inner = self.inner();
        if inner.next.is_some_and(|next| next >= index) {
            return Ok(());
        }
        self.sync_inner(&mut inner)?;
        let before = inner.current.replace(Current::create(&self.dir, index, self.end_of(index))?);
        inner.next = Some(index);

        let before = before.map(Current::into_segment);
        inner.segments.extend(
            before.filter(|segment| !segment.is_empty()).map(|segment| (segment.key(), segment)),
        );
        self.sync_inner(&mut inner)?;

        let Some(empty) = before.filter(Segment::is_empty) else { return Ok(()) };
        let path = self.dir.join(empty.name());
        fs::remove_file(&path).map_err(ArchiveError::io("removing", &path))
    }

    /// Adds the record of a log index. It is durable after [`Archive::sync`], or once its segment
    /// is finished.
    ///
    /// # Errors
    /// [`ArchiveError::Differs`] if there is a different record at this index,
    /// [`ArchiveError::OutOfOrder`] if records before it are missing. Then nothing was added.
    pub fn append(&self, index: u64, record: &[u8]) -> Result<Appended, ArchiveError> {
        self.fatal.check()?;
        if record.len() > Self::MAX_RECORD_BYTES {
            return Err(ArchiveError::TooLarge {
                index,
                bytes: record.len(),
                limit: Self::MAX_RECORD_BYTES,
            });
        }

        let mut inner = self.inner();
        let next = inner.next.ok_or(ArchiveError::NotStarted)?;
        if index < next {
            return self.compare(&mut inner, index, record);
        }
        if index > next {
            return Err(ArchiveError::OutOfOrder { expected: next, found: index });
        }

        self.finish_if_complete(&mut inner)?;
        let current = match inner.current.take() {
            Some(current) => inner.current.insert(current),
            None => inner.current.insert(Current::create(&self.dir, index, self.end_of(index))?),
        };
        current.push(record)?;
        inner.next = Some(index + 1);
        self.finish_if_complete(&mut inner)?;
        Ok(Appended::New)
    }

    /// Makes all appended records durable.
    pub fn sync(&self) -> Result<(), ArchiveError> {
        self.fatal.check()?;
        self.sync_inner(&mut self.inner())
    }

    /// Returns the index of the last durable record. The log may be purged up to it.
    pub fn archived_upto(&self) -> Option<u64> {
        let inner = self.inner();
        inner.next.and(inner.durable.checked_sub(1))
    }

    /// Returns the index of the next record, or `None` before [`Archive::start_at`].
    pub fn next(&self) -> Option<u64> {
        self.inner().next
    }

    /// Returns an iterator that reads the records of `range` from disk in order and verifies their
    /// checksums. It ends at the last appended record. At a gap it returns
    /// [`ArchiveError::Missing`].
    pub fn read(&self, range: Range<u64>) -> Result<Records, ArchiveError> {
        self.fatal.check()?;
        let mut inner = self.inner();
        let next = inner.next.unwrap_or(0);
        if let Some(current) = inner.current.as_mut() {
            current.flush()?;
        }
        let range = range.start..range.end.min(next);
        let segments = inner
            .all_segments()
            .filter(|segment| segment.first < range.end && segment.next > range.start);
        Ok(Records::new(
            segments.map(|segment| (self.dir.join(segment.name()), segment)).collect(),
            range,
        ))
    }

    /// Returns all segments, oldest first.
    pub fn segments(&self) -> Vec<SegmentInfo> {
        let inner = self.inner();
        inner
            .all_segments()
            .map(|Segment { first, next, end, is_finished }| SegmentInfo {
                first,
                next,
                end,
                is_finished,
            })
            .collect()
    }

    /// Returns the gaps between the first and the last record.
    pub fn missing(&self) -> Vec<Range<u64>> {
        let inner = self.inner();
        let mut missing = Vec::new();
        let mut expected = None;
        for segment in inner.all_segments() {
            if let Some(expected) = expected.filter(|expected| *expected < segment.first) {
                missing.push(expected..segment.first);
            }
            expected = Some(segment.next);
        }
        missing
    }

    /// Removes all segments that end before `index`, except the last segment. Also removes older
    /// checkpoints that are not needed to verify the remaining records.
    pub fn retain_from(&self, index: u64) -> Result<(), ArchiveError> {
        self.fatal.check()?;
        let mut inner = self.inner();
        let mut old: Vec<Segment> =
            inner.segments.values().filter(|segment| segment.end < index).copied().collect();
        if inner.current.is_none() && old.len() == inner.segments.len() {
            old.pop();
        }
        for segment in old {
            let path = self.dir.join(segment.name());
            fs::remove_file(&path).map_err(ArchiveError::io("removing", &path))?;
            inner.segments.remove(&segment.key());
        }
        let first = inner.all_segments().next().map(|segment| segment.first);
        drop(inner);
        if let Some(first) = first {
            checkpoint::retain_anchor(&self.dir, first)?;
        }
        sync_dir(&self.dir, self.fault.as_ref())
            .map_err(|error| self.stop("syncing the audit archive", &error))
    }

    /// Saves the checkpoint of an index durably. Replaces an earlier one, which may have fewer
    /// signatures.
    pub fn put_checkpoint(&self, index: u64, bytes: &[u8]) -> Result<(), ArchiveError> {
        self.fatal.check()?;
        checkpoint::put(&self.dir, index, bytes, self.fault.as_ref())
            .map_err(|error| self.stop("writing a checkpoint", &error))?;

        let mut last = self.last_checkpoint.lock().unwrap_or_else(PoisonError::into_inner);
        *last = last.map(|last| last.max(index));
        Ok(())
    }

    /// Returns the index of the last checkpoint. Lists all of them only once.
    pub fn last_checkpoint(&self) -> Result<Option<u64>, ArchiveError> {
        let mut last = self.last_checkpoint.lock().unwrap_or_else(PoisonError::into_inner);
        if last.is_none() {
            *last = self.checkpoints()?.pop();
        }
        Ok(*last)
    }

    /// Returns the indexes of all checkpoints in ascending order.
    pub fn checkpoints(&self) -> Result<Vec<u64>, ArchiveError> {
        checkpoint::list(&self.dir)
    }

    /// Reads the checkpoint of an index, if there is one.
    pub fn checkpoint(&self, index: u64) -> Result<Option<Vec<u8>>, ArchiveError> {
        checkpoint::get(&self.dir, index)
    }

    /// Returns the indexes of the whole segment that contains `index`.
    pub fn segment_of(&self, index: u64) -> Range<u64> {
        let end = self.end_of(index);
        self.start_of(end)..end.saturating_add(1)
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn end_of(&self, index: u64) -> u64 {
        segment::end_of(index, self.options.segment_records)
    }

    fn start_of(&self, end: u64) -> u64 {
        segment::start_of(end, self.options.segment_records)
    }

    /// Compares a replayed record with the archived one.
    fn compare(
        &self,
        inner: &mut Inner,
        index: u64,
        record: &[u8],
    ) -> Result<Appended, ArchiveError> {
        let known = match inner.current.as_mut().filter(|current| current.holds(index)) {
            Some(current) => current.record(index)?,
            None => {
                let found = inner
                    .segments
                    .values()
                    .find(|segment| (segment.first..segment.next).contains(&index));
                let Some(segment) = found.copied() else { return Ok(Appended::NotHeld) };
                let path = self.dir.join(segment.name());
                if inner.offsets.as_ref().is_none_or(|(key, _)| *key != segment.key()) {
                    inner.offsets = Some((segment.key(), segment::offsets(&path)?));
                }
                let offsets = inner.offsets.as_ref().map_or(&[][..], |(_, offsets)| offsets);
                segment::record_at(&path, offsets, segment.first, index)?
            }
        };
        if known == record { Ok(Appended::Known) } else { Err(ArchiveError::Differs { index }) }
    }

    /// Finishes the current segment if it is complete. Adds the checksum, syncs the file and gives
    /// it its final name.
    fn finish_if_complete(&self, inner: &mut Inner) -> Result<(), ArchiveError> {
        let Some(current) = inner.current.as_mut().filter(|current| current.is_complete()) else {
            return Ok(());
        };
        current.seal()?;
        current
            .sync(self.fault.as_ref())
            .map_err(|error| self.stop("syncing the audit archive", &error))?;
        let segment = current.publish()?;
        sync_dir(&self.dir, self.fault.as_ref())
            .map_err(|error| self.stop("syncing the audit archive", &error))?;
        inner.current = None;
        inner.segments.insert(segment.key(), segment);
        inner.durable = segment.next;
        Ok(())
    }

    fn sync_inner(&self, inner: &mut Inner) -> Result<(), ArchiveError> {
        self.finish_if_complete(inner)?;
        let Some(current) = inner.current.as_mut() else { return Ok(()) };
        current.flush()?;
        current
            .sync(self.fault.as_ref())
            .map_err(|error| self.stop("syncing the audit archive", &error))?;
        if current.take_unlisted() {
            sync_dir(&self.dir, self.fault.as_ref())
                .map_err(|error| self.stop("syncing the audit archive", &error))?;
        }
        inner.durable = current.segment().next;
        Ok(())
    }

    /// Stops the store after a failed write or sync, and returns the error.
    fn stop(&self, what: &str, error: &io::Error) -> ArchiveError {
        let failure = StoreFailure::Failed { what: what.to_owned(), why: error.to_string() };
        self.fatal.trip(&failure);
        ArchiveError::Store(failure)
    }
}

impl Inner {
    /// Returns all segments in the order of their records.
    fn all_segments(&self) -> impl Iterator<Item = Segment> + '_ {
        self.segments.values().copied().chain(self.current.as_ref().map(Current::segment))
    }
}
