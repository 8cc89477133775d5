//! Finds durable records in the log files.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::sync::Arc;

use super::record::{LogId, LogRecord};
use crate::file::{StoredFile, Window};

/// Location of an encoded record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct RecordLocation {
    /// Number of the file.
    pub(super) segment: u32,
    pub(super) length: u32,
    pub(super) offset: u64,
}

/// Locations of the durable records, with the open files. Updated after each successful commit.
#[derive(Default)]
pub(super) struct Index {
    first: u64,
    locations: VecDeque<RecordLocation>,
    files: BTreeMap<u32, Arc<StoredFile>>,
}

pub(super) enum RangeError {
    /// The record with this index is missing or does not match its checksum.
    Damaged(u64),
    Io(String),
}

/// The locations and open files of a range of records. It can be read without locking the index.
pub(super) struct Selection {
    first: u64,
    locations: Vec<RecordLocation>,
    files: BTreeMap<u32, Arc<StoredFile>>,
}

impl Index {
    pub(super) fn first(&self) -> Option<u64> {
        (!self.locations.is_empty()).then_some(self.first)
    }

    /// Returns the index after the last record, or `None` if there are no records.
    pub(super) fn next(&self) -> Option<u64> {
        self.first().map(|first| first + self.locations.len() as u64)
    }

    /// Adds the next record. An empty index accepts any record.
    pub(super) fn push(&mut self, index: u64, location: RecordLocation) {
        if self.locations.is_empty() {
            self.first = index;
        }
        debug_assert_eq!(self.first + self.locations.len() as u64, index);
        self.locations.push_back(location);
    }

    /// Removes the records from `from` on.
    pub(super) fn truncate(&mut self, from: u64) {
        let keep = usize::try_from(from.saturating_sub(self.first)).unwrap_or(usize::MAX);
        self.locations.truncate(keep);
    }

    /// Removes the records up to and including `upto`.
    pub(super) fn purge(&mut self, upto: u64) {
        while self.first <= upto && self.locations.pop_front().is_some() {
            self.first += 1;
        }
        if self.locations.is_empty() {
            self.locations.shrink_to_fit();
        }
    }

    pub(super) fn clear(&mut self) {
        self.locations.clear();
    }

    pub(super) fn add_file(&mut self, number: u32, file: Arc<StoredFile>) {
        self.files.insert(number, file);
    }

    /// Removes the files below `active` that contain no needed records, and returns their numbers.
    pub(super) fn unused(&mut self, active: u32) -> Vec<u32> {
        // Records are stored in the order of their indexes, so the first record is in the oldest
        // file that is needed.
        let oldest = self.locations.front().map_or(active, |location| location.segment.min(active));
        let kept = self.files.split_off(&oldest);
        std::mem::replace(&mut self.files, kept).into_keys().collect()
    }

    /// Selects the records of `range`. Stops at `max_bytes`, but selects at least one.
    pub(super) fn select(&self, range: Range<u64>, max_bytes: usize) -> Selection {
        let skip = usize::try_from(range.start.saturating_sub(self.first)).unwrap_or(usize::MAX);
        let count = usize::try_from(range.end.saturating_sub(range.start)).unwrap_or(usize::MAX);
        let mut used = 0usize;
        let mut locations = Vec::new();
        let missing = range.start < self.first;
        for location in self.locations.iter().skip(skip).take(if missing { 0 } else { count }) {
            used =
                used.saturating_add((location.length as usize).saturating_sub(LogRecord::OVERHEAD));
            if used > max_bytes && !locations.is_empty() {
                break;
            }
            locations.push(*location);
        }
        let (low, high) =
            (locations.iter().map(|p| p.segment).min(), locations.iter().map(|p| p.segment).max());
        let files = low.zip(high).map(|(low, high)| self.files.range(low..=high));
        let files =
            files.into_iter().flatten().map(|(number, file)| (*number, file.clone())).collect();
        Selection { first: range.start, locations, files }
    }

    pub(super) fn all(&self) -> Selection {
        self.select(self.first..u64::MAX, usize::MAX)
    }
}

impl Selection {
    /// Reads the records and calls `take` with each, in order.
    pub(super) fn each(
        &self,
        mut take: impl FnMut(LogRecord) -> Result<(), RangeError>,
    ) -> Result<(), RangeError> {
        let io = |error: std::io::Error| RangeError::Io(error.to_string());
        let mut open: Option<(u32, Window<'_>)> = None;
        for (index, location) in (self.first..).zip(&self.locations) {
            let file = self.files.get(&location.segment).ok_or(RangeError::Damaged(index))?;
            let window = match &mut open {
                Some((number, window)) if *number == location.segment => window,
                _ => &mut open.insert((location.segment, Window::new(file).map_err(io)?)).1,
            };
            let bytes = window.get(location.offset, location.length as usize).map_err(io)?;
            let record = bytes
                .and_then(|bytes| LogRecord::decode(index, bytes))
                .ok_or(RangeError::Damaged(index))?;
            take(record)?;
        }
        Ok(())
    }

    pub(super) fn read(&self) -> Result<Vec<LogRecord>, RangeError> {
        let mut records = Vec::with_capacity(self.locations.len());
        self.each(|record| {
            records.push(record);
            Ok(())
        })?;
        Ok(records)
    }
}

/// Reads the id of the last record.
pub(super) fn id_of(index: &Index) -> Result<Option<LogId>, RangeError> {
    let Some(next) = index.next() else { return Ok(None) };
    let last = next - 1;
    let records = index.select(last..next, usize::MAX).read()?;
    Ok(records.first().map(|record| record.id))
}
