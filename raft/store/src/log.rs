//! The Raft log, the vote and the committed id, in append-only files. One writer thread groups
//! queued writes into commits.

mod appender;
mod batch;
mod cache;
mod index;
mod recopy;
mod record;
mod replay;
mod segment;
mod shared;
mod writer;

use std::fmt;
use std::ops::Range;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Condvar, Mutex};

use bytes::Bytes;

use crate::disk::DiskWatch;
use crate::failure::{Fatal, OpenError, StoreFailure};
use crate::fault::FaultDisk;
use crate::header::Header;
use appender::Appender;
use cache::Tail;
use index::RangeError;
pub(crate) use recopy::{create, exists, hand_over, is_unused};
pub use record::{LogId, LogRecord};
use replay::ScannedLog;
use shared::{Shared, View, completion, wait_for};
use writer::Operation;
pub(crate) use writer::Writer;

/// Called on the writer thread once the write is durable or has failed. Must not block.
pub type AppendDone = Box<dyn FnOnce(Result<(), StoreFailure>) + Send>;

/// Counters since the log was opened.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LogStats {
    pub commits: u64,
    pub records: u64,
}

pub(crate) struct LogOptions {
    pub(crate) cache_bytes: usize,
    pub(crate) segment_bytes: u64,
    pub(crate) fault: Option<FaultDisk>,
}

/// A handle to the log; clones share it. One writer thread makes queued writes durable in order,
/// many in one commit. Reads also see queued writes.
#[derive(Clone)]
pub struct LogStore(Arc<Shared>);

impl LogStore {
    /// Maximum payload of a record, in bytes.
    pub const MAX_RECORD_BYTES: usize = 64 << 20;

    /// Opens the log in `dir` and checks every record. Copies the log to a new file first if the
    /// last run stopped after a failure.
    pub(crate) fn open(
        dir: &Path,
        header: &Header,
        options: &LogOptions,
        fatal: Fatal,
        disk: Arc<DiskWatch>,
    ) -> Result<(Self, Writer), OpenError> {
        let (scanned, sidecar) = recopy::open_checked(dir, header, options)?;
        let ScannedLog { index, last, values, commit, end, stale: _ } = scanned;
        fatal.mark_in(sidecar.clone());

        let first = index.first().or(values.purged.map(|id| id.index + 1)).unwrap_or(0);
        let start = last.map_or(first, |id| id.index + 1);
        let appender = Appender::new(dir.to_path_buf(), options, end, commit, values.clone());
        let view = View {
            tail: Tail::new(start, options.cache_bytes),
            first,
            last,
            purged: values.purged,
            vote: values.vote,
            committed: values.committed,
            unsaved: None,
            queue: Vec::new(),
            next_sequence: 1,
            is_busy: false,
            closing: false,
        };

        let shared = Arc::new(Shared {
            view: Mutex::new(view),
            work: Condvar::new(),
            index: Mutex::new(index),
            sidecar,
            fatal,
            disk,
            commits: AtomicU64::new(0),
            records: AtomicU64::new(0),
        });

        let writer = Writer::start(shared.clone(), appender)
            .map_err(OpenError::io("starting the log writer for", dir))?;
        Ok((Self(shared), writer))
    }

    /// Queues records for the end of the log and returns at once. Calls `done` once they are
    /// durable, in the order of the appends.
    ///
    /// The indexes must continue the log without gaps. An empty log that was never purged can start
    /// at any index. Payloads are copied, so that the cache does not keep a larger receive buffer
    /// in memory.
    ///
    /// # Errors
    /// [`StoreFailure::OutOfOrder`], [`StoreFailure::TooLarge`], [`StoreFailure::Poisoned`] or
    /// [`StoreFailure::Closed`]. Then nothing was queued, and `done` is not called.
    pub fn append(&self, records: Vec<LogRecord>, done: AppendDone) -> Result<(), StoreFailure> {
        self.0.fatal.check()?;
        let records: Vec<LogRecord> = records.into_iter().map(LogRecord::detached).collect();

        let mut view = self.0.usable()?;
        let mut expected = view.next_index();
        for record in &records {
            let wanted = *expected.get_or_insert(record.id.index);
            if record.id.index != wanted {
                return Err(StoreFailure::OutOfOrder { expected: wanted, found: record.id.index });
            }
            if record.payload.len() > Self::MAX_RECORD_BYTES {
                let bytes = record.payload.len();
                return Err(StoreFailure::TooLarge {
                    index: wanted,
                    bytes,
                    limit: Self::MAX_RECORD_BYTES,
                });
            }
            expected = Some(wanted + 1);
        }

        if let (None, Some(record)) = (view.last, records.first()) {
            view.first = record.id.index;
            view.tail.reset(record.id.index);
        }
        let sequence = view.next_sequence;
        for record in &records {
            view.tail.push(record.clone(), sequence);
            view.last = Some(record.id);
        }
        self.0.enqueue(view, Operation::Append(records), Some(done));
        Ok(())
    }

    /// Saves the vote and waits until it is durable, which takes one commit.
    pub fn save_vote(&self, vote: &[u8]) -> Result<(), StoreFailure> {
        let (done, wait) = completion();
        self.save_vote_with(vote, done)?;
        wait_for(&wait)
    }

    /// Queues the vote and returns at once. Calls `done` once it is durable.
    pub fn save_vote_with(&self, vote: &[u8], done: AppendDone) -> Result<(), StoreFailure> {
        let mut view = self.0.usable()?;
        let vote = Bytes::copy_from_slice(vote);
        view.vote = Some(vote.clone());
        self.0.enqueue(view, Operation::Vote(vote), Some(done));
        Ok(())
    }

    /// Saves the committed id. Its record must have been appended before. This does not cause a
    /// commit of its own. The id becomes durable with the last queued write, the next commit, or an
    /// orderly close. It is never durable before its record.
    pub fn save_committed(&self, committed: LogId) -> Result<(), StoreFailure> {
        let mut view = self.0.usable()?;
        if view.committed == Some(committed) {
            return Ok(());
        }
        view.committed = Some(committed);
        match view.queue.last_mut() {
            Some(last) => last.committed = Some(committed),
            None => view.unsaved = Some(committed),
        }
        Ok(())
    }

    /// Removes all records after `index`, or all records if it is `None`. Reads see the change at
    /// once. On disk, it precedes all later writes.
    pub fn truncate_after(&self, index: Option<u64>) -> Result<(), StoreFailure> {
        let before = {
            let view = self.0.usable()?;
            match (index, view.last) {
                (_, None) => return Ok(()),
                (Some(index), Some(last)) if index >= last.index => return Ok(()),
                (Some(index), Some(_)) if index >= view.first => Some(index),
                _ => None,
            }
        };

        // The id of the new last record may have to be read from disk. Only one task writes to the
        // log, so nothing is truncated in the meantime.
        let last = match before {
            Some(index) => self.read(index..index + 1, 0)?.first().map(|record| record.id),
            None => None,
        };

        let mut view = self.0.usable()?;
        let from = last.map_or(view.first, |id| id.index + 1);
        view.tail.truncate(from);
        view.last = last;
        self.0.enqueue(view, Operation::Truncate { from }, None);
        Ok(())
    }

    /// Removes all records up to and including `upto`, and saves `upto` as the id before the first
    /// record. If the log ends earlier, because a snapshot was installed, it is then empty and
    /// continues at `upto.index + 1`. Does nothing if the log was already purged up to `upto`.
    pub fn purge(&self, upto: LogId) -> Result<(), StoreFailure> {
        let mut view = self.0.usable()?;
        if view.purged.is_some_and(|purged| purged.index >= upto.index) {
            return Ok(());
        }
        view.purged = Some(upto);
        view.first = upto.index + 1;
        if view.last.is_none_or(|last| last.index <= upto.index) {
            view.last = None;
            view.tail.reset(upto.index + 1);
        } else {
            view.tail.purge(upto.index);
        }
        self.0.enqueue(view, Operation::Purge { upto }, None);
        Ok(())
    }

    /// Returns true if [`Self::flush`] would have nothing to write. Does not wait.
    pub fn is_flushed(&self) -> bool {
        let is_idle = self.0.usable().is_ok_and(|view| !view.is_busy && view.unsaved.is_none());
        // The writer also becomes idle after a write that has just failed.
        is_idle && self.0.fatal.check().is_ok()
    }

    /// Waits until all queued writes are durable.
    pub fn flush(&self) -> Result<(), StoreFailure> {
        let (done, wait) = completion();
        let view = self.0.usable()?;
        self.0.enqueue(view, Operation::Barrier, Some(done));
        wait_for(&wait)
    }

    /// Returns the existing records of `range` in order and without gaps. Stops at `max_bytes` of
    /// payload, but returns at least one record if there is one.
    ///
    /// # Errors
    /// [`StoreFailure::Damaged`] stops the store: a node with a damaged log must not vote.
    pub fn read(
        &self,
        range: Range<u64>,
        max_bytes: usize,
    ) -> Result<Vec<LogRecord>, StoreFailure> {
        self.0.fatal.check()?;
        let (from_disk, selection, cached) = {
            let view = self.0.usable()?;
            let Some(last) = view.last else { return Ok(Vec::new()) };
            let range = range.start.max(view.first)..range.end.min(last.index + 1);
            if range.is_empty() {
                return Ok(Vec::new());
            }

            let split = view.tail.start().clamp(range.start, range.end);
            let cached = view.tail.read(split..range.end, max_bytes);
            if split == range.start {
                return Ok(cached);
            }
            // Look the records up while the view is locked, so that index and cache match. The
            // selection keeps the files open, even if a purge deletes them.
            let selection = self.0.index().select(range.start..split, max_bytes);
            (range.start..split, selection, cached)
        };

        let mut records = selection.read().map_err(|error| match error {
            RangeError::Damaged(index) => self.0.stop(StoreFailure::Damaged { index }),
            RangeError::Io(why) => {
                self.0.stop(StoreFailure::Failed { what: "reading the log".to_owned(), why })
            }
        })?;
        if records.is_empty() {
            return Err(self.0.stop(StoreFailure::Damaged { index: from_disk.start }));
        }

        let mut used: usize = records.iter().map(|record| record.payload.len()).sum();
        if records.last().map(|record| record.id.index + 1) == Some(from_disk.end) {
            for record in cached {
                used += record.payload.len();
                if used > max_bytes {
                    break;
                }
                records.push(record);
            }
        }
        Ok(records)
    }

    /// Returns the id of the last record, or of the last purged one if the log is empty.
    pub fn last(&self) -> Result<Option<LogId>, StoreFailure> {
        let view = self.0.usable()?;
        Ok(view.last.or(view.purged))
    }

    /// Returns the id of the last purged record.
    pub fn purged(&self) -> Result<Option<LogId>, StoreFailure> {
        Ok(self.0.usable()?.purged)
    }

    pub fn vote(&self) -> Result<Option<Bytes>, StoreFailure> {
        Ok(self.0.usable()?.vote.clone())
    }

    /// Returns the last saved committed id. After a crash it may be an older one.
    pub fn committed(&self) -> Result<Option<LogId>, StoreFailure> {
        Ok(self.0.usable()?.committed)
    }

    pub fn stats(&self) -> LogStats {
        LogStats {
            commits: self.0.commits.load(Ordering::Relaxed),
            records: self.0.records.load(Ordering::Relaxed),
        }
    }
}

impl fmt::Debug for LogStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LogStore").field("stats", &self.stats()).finish_non_exhaustive()
    }
}
