//! Keeps the end of the log in memory.

use std::collections::VecDeque;
use std::ops::Range;

use super::record::LogRecord;

/// The records from `start` to the end of the log. Contains all records that are not durable yet.
/// Durable ones stay while they fit, because followers and the state machine read what was just
/// written.
pub(super) struct Tail {
    start: u64,
    entries: VecDeque<Entry>,
    bytes: usize,
    limit: usize,
}

struct Entry {
    record: LogRecord,
    /// Number of the queued operation that makes the record durable.
    sequence: u64,
}

impl Tail {
    pub(super) fn new(start: u64, limit: usize) -> Self {
        Self { start, entries: VecDeque::new(), bytes: 0, limit }
    }

    /// Returns the index of the first cached record, or of the next record if the cache is empty.
    pub(super) fn start(&self) -> u64 {
        self.start
    }

    /// Removes all records. The next one will have index `start`.
    pub(super) fn reset(&mut self, start: u64) {
        self.entries.clear();
        self.bytes = 0;
        self.start = start;
    }

    /// Adds the next record.
    pub(super) fn push(&mut self, record: LogRecord, sequence: u64) {
        debug_assert_eq!(record.id.index, self.start + self.entries.len() as u64);
        self.bytes += record.payload.len();
        self.entries.push_back(Entry { record, sequence });
    }

    /// Removes the records from `from` on. If the cache starts later, it is then empty and starts
    /// at `from`.
    pub(super) fn truncate(&mut self, from: u64) {
        if from <= self.start {
            self.reset(from);
            return;
        }
        while self.start + self.entries.len() as u64 > from {
            let Some(entry) = self.entries.pop_back() else { break };
            self.bytes -= entry.record.payload.len();
        }
    }

    /// Removes the records up to and including `upto`.
    pub(super) fn purge(&mut self, upto: u64) {
        while self.start <= upto && self.pop_front() {}
    }

    /// Removes the oldest records until the rest fits into the limit, but only those of operations
    /// up to `durable`.
    pub(super) fn evict(&mut self, durable: u64) {
        while self.bytes > self.limit
            && self.entries.front().is_some_and(|entry| entry.sequence <= durable)
        {
            self.pop_front();
        }
    }

    /// Returns the records of `range`, which must not start before the cache. Stops at `max_bytes`,
    /// but returns at least one.
    pub(super) fn read(&self, range: Range<u64>, max_bytes: usize) -> Vec<LogRecord> {
        let skip = usize::try_from(range.start.saturating_sub(self.start)).unwrap_or(usize::MAX);
        let count = usize::try_from(range.end.saturating_sub(range.start)).unwrap_or(usize::MAX);
        let mut used = 0usize;
        let mut records = Vec::new();
        for entry in self.entries.iter().skip(skip).take(count) {
            used = used.saturating_add(entry.record.payload.len());
            if used > max_bytes && !records.is_empty() {
                break;
            }
            records.push(entry.record.clone());
        }
        records
    }

    fn pop_front(&mut self) -> bool {
        let Some(entry) = self.entries.pop_front() else { return false };
        self.bytes -= entry.record.payload.len();
        self.start += 1;
        true
    }
}
