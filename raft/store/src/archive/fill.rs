//! Fills gaps in the archive with records from a peer. A gap arises when a node receives a snapshot
//! instead of log entries.

use std::ops::Range;
use std::sync::PoisonError;

use super::current::Current;
use super::{Archive, ArchiveError};
use crate::directory::sync_dir;

/// Temporary name of a file until it is complete and synced. Opening the archive removes leftovers.
const PART: &str = "fill.new";

impl Archive {
    /// Returns all missing ranges up to the last record, including the one before the first record.
    /// A log starts at index 0 or 1.
    pub fn gaps(&self) -> Vec<Range<u64>> {
        let first = self.inner().all_segments().next().map(|segment| segment.first);
        let before = first.filter(|first| *first > 1).map(|first| 0..first);
        before.into_iter().chain(self.missing()).collect()
    }

    /// Adds `records`, which start at index `first` and must lie within one of [`Archive::gaps`].
    /// The caller must verify that they belong to the audit log. They are durable when this
    /// returns.
    ///
    /// # Errors
    /// [`ArchiveError::OutOfOrder`] if they do not lie within a gap. Then nothing was added.
    pub fn fill(&self, first: u64, records: &[Vec<u8>]) -> Result<(), ArchiveError> {
        self.fatal.check()?;
        let _filling = self.filling.lock().unwrap_or_else(PoisonError::into_inner);
        let next = first + records.len() as u64;
        let gaps = self.gaps();
        if !gaps.iter().any(|gap| gap.start <= first && next <= gap.end) {
            let expected = gaps.first().map_or(0, |gap| gap.start);
            return Err(ArchiveError::OutOfOrder { expected, found: first });
        }
        let mut rest = records;
        let mut index = first;
        while !rest.is_empty() {
            let room = usize::try_from(self.end_of(index) - index + 1).unwrap_or(usize::MAX);
            let (part, later) = rest.split_at(room.min(rest.len()));
            self.put_part(index, part)?;
            index += part.len() as u64;
            rest = later;
        }
        sync_dir(&self.dir, self.fault.as_ref())
            .map_err(|error| self.stop("syncing the audit archive", &error))
    }

    /// Writes records that belong to one segment to a separate file.
    fn put_part(&self, first: u64, records: &[Vec<u8>]) -> Result<(), ArchiveError> {
        let end = self.end_of(first);
        let mut part = Current::create_as(&self.dir, PART, first, end)?;
        for record in records {
            part.push(record)?;
        }

        let whole = first == self.start_of(end) && part.is_complete();
        if whole {
            part.seal()?
        } else {
            part.flush()?
        }
        part.sync(self.fault.as_ref())
            .map_err(|error| self.stop("filling a gap in the audit archive", &error))?;

        let segment = if whole {
            part.publish()?
        } else {
            part.take_name()
                .map_err(|error| self.stop("filling a gap in the audit archive", &error))?;
            part.into_segment()
        };
        self.inner().segments.insert(segment.key(), segment);
        Ok(())
    }
}
