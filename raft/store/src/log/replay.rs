//! Reads and checks the whole log when it is opened, and distinguishes an incomplete last commit
//! from damage.
//!
//! A commit is only written after the previous one is durable. So if an invalid commit is followed
//! by a valid one, an acknowledged commit is damaged. If nothing valid follows, the power failed
//! during the write, and the commit was never acknowledged.
//!
//! Damage to the last acknowledged commit looks the same, but the commit number in `log.state`
//! reveals it. It goes unnoticed only if a power loss also takes the newest of those numbers.

use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;

use super::batch::{ALIGN, Frame, HEADER, Head, each_frame};
use super::index::{Index, RangeError, RecordLocation, id_of};
use super::record::LogId;
use super::segment::{self, BLOCK, Block};
use crate::failure::OpenError;
use crate::fault::FaultDisk;
use crate::file::{StoredFile, Window};
use crate::header::Header;

/// Values in the log besides the records.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Values {
    pub(super) purged: Option<LogId>,
    pub(super) vote: Option<Bytes>,
    pub(super) committed: Option<LogId>,
}

/// The end of the log, where the next commit is written.
pub(super) struct End {
    pub(super) block: Block,
    pub(super) file: Arc<StoredFile>,
    pub(super) length: u64,
    /// Offset of the next commit.
    pub(super) at: u64,
    /// CRC-32 of the last commit.
    pub(super) previous: u32,
    /// True if an incomplete, unacknowledged commit follows the end.
    pub(super) torn: bool,
}

/// Result of reading all log files.
pub(super) struct ScannedLog {
    pub(super) index: Index,
    pub(super) last: Option<LogId>,
    pub(super) values: Values,
    pub(super) commit: u64,
    pub(super) end: End,
    /// Files that can be removed: older than a copy, or left over from a purge.
    pub(super) stale: Vec<u32>,
}

struct Segment {
    block: Block,
    file: Arc<StoredFile>,
}

fn damaged(what: impl Into<String>, dir: &Path) -> OpenError {
    OpenError::DamagedLog { what: what.into(), dir: dir.to_path_buf() }
}

/// Reads and checks all log files without changing them.
///
/// # Errors
/// [`OpenError::LogMissing`], [`OpenError::WrongHeader`], [`OpenError::Damaged`],
/// [`OpenError::DamagedLog`] or [`OpenError::Io`].
pub(super) fn scan(
    dir: &Path,
    header: &Header,
    fault: Option<&FaultDisk>,
) -> Result<ScannedLog, OpenError> {
    let mut numbers = segment::numbers(dir)?;
    let mut segments = Vec::new();
    let mut from_reset = false;
    if all_empty(dir, &numbers)? {
        return Err(OpenError::LogMissing { node: header.node, dir: dir.to_path_buf() });
    }

    // Read from the newest file down to one that voids everything before it.
    while let Some(number) = numbers.pop() {
        let segment = open(dir, number, header, fault)?;
        from_reset = starts_with_reset(&segment, dir)?;
        segments.push(segment);
        if from_reset || numbers.last().is_some_and(|below| below + 1 != number) {
            break;
        }
    }
    segments.reverse();

    let mut replay =
        Replay { index: Index::default(), values: Values::default(), next: None, from_reset };
    let last = segments.len().saturating_sub(1);
    let mut end = None;
    for (place, segment) in segments.into_iter().enumerate() {
        end = Some(replay.segment(segment, place == last, dir)?);
    }
    let end = end.ok_or_else(|| damaged("no log files", dir))?;
    replay.finish(end, numbers, dir)
}

fn all_empty(dir: &Path, numbers: &[u32]) -> Result<bool, OpenError> {
    for number in numbers {
        let path = segment::path(dir, *number);
        let length = std::fs::metadata(&path).map_err(OpenError::io("reading", path))?.len();
        if length > 0 {
            return Ok(false);
        }
    }
    Ok(true)
}

fn open(
    dir: &Path,
    number: u32,
    header: &Header,
    fault: Option<&FaultDisk>,
) -> Result<Segment, OpenError> {
    let path = segment::path(dir, number);
    let file = StoredFile::open(&path, fault).map_err(OpenError::io("opening", &path))?;
    let mut window = Window::new(&file).map_err(OpenError::io("reading", &path))?;
    let bytes = window.get(0, BLOCK).map_err(OpenError::io("reading", &path))?;
    let block = bytes.and_then(Block::from_bytes).filter(|block| block.number == number);
    let block = block.ok_or_else(|| damaged(format!("the header of {}", path.display()), dir))?;
    header.check(&block.header, dir)?;
    Ok(Segment { block, file: Arc::new(file) })
}

/// Returns true if the file's first commit voids all earlier commits.
fn starts_with_reset(segment: &Segment, dir: &Path) -> Result<bool, OpenError> {
    let mut window = Window::new(&segment.file).map_err(OpenError::io("reading", dir))?;
    let first = commit_at(&mut window, BLOCK as u64, segment.block.salt)
        .map_err(OpenError::io("reading", dir))?;
    let Some((_, whole)) = first else {
        // A file gets its name only after its first commit is durable.
        return Err(damaged(format!("the first commit of file {}", segment.block.number), dir));
    };
    let mut reset = false;
    let parsed = each_frame(whole, |frame| {
        reset |= frame == Frame::Reset;
        Ok::<_, OpenError>(())
    })?;
    parsed.map(|()| reset).ok_or_else(|| damaged("a commit is malformed", dir))
}

/// Returns the commit at `at` (header and frames), or `None` if there is no valid one.
fn commit_at<'a>(
    window: &'a mut Window<'_>,
    at: u64,
    salt: u64,
) -> std::io::Result<Option<(Head, &'a [u8])>> {
    let Some(head) = window.get(at, HEADER)?.and_then(Head::read) else { return Ok(None) };
    let whole = window.get(at, HEADER + head.frames)?;
    Ok(whole.filter(|whole| head.matches(salt, whole)).map(|whole| (head, whole)))
}

struct Replay {
    index: Index,
    values: Values,
    /// Number of the next commit, and the CRC-32 of the previous commit that it must contain.
    /// `None` before the first one.
    next: Option<(u64, u32)>,
    from_reset: bool,
}

impl Replay {
    fn segment(&mut self, segment: Segment, is_last: bool, dir: &Path) -> Result<End, OpenError> {
        let Segment { block, file } = segment;
        let reading = || OpenError::io("reading", segment::path(dir, block.number));
        let mut window = Window::new(&file).map_err(reading())?;
        let length = window.length();

        let mut at = BLOCK as u64;
        while let Some((head, whole)) = commit_at(&mut window, at, block.salt).map_err(reading())? {
            if self.next.is_some_and(|next| next != (head.commit, head.previous)) {
                let what = format!("commit {} does not follow the one before it", head.commit);
                return Err(damaged(what, dir));
            }
            self.commit(block.number, at, whole, dir)?;
            self.next = Some((head.commit + 1, head.checksum()));
            at += head.stored_length();
        }

        let torn = is_last && self.torn(&mut window, at, block.salt, dir)?;
        self.index.add_file(block.number, file.clone());
        let previous = self.next.map_or(0, |(_, previous)| previous);
        Ok(End { block, file, length, at, previous, torn })
    }

    /// Returns true if there are leftovers of a commit after the end. Fails if a valid commit
    /// follows.
    fn torn(
        &self,
        window: &mut Window<'_>,
        at: u64,
        salt: u64,
        dir: &Path,
    ) -> Result<bool, OpenError> {
        let mut torn = false;
        for place in (at..window.length()).step_by(ALIGN) {
            let count = ALIGN.min(usize::try_from(window.length() - place).unwrap_or(ALIGN));
            let bytes = window.get(place, count).map_err(OpenError::io("reading", dir))?;
            if bytes.is_none_or(|bytes| bytes.iter().all(|byte| *byte == 0)) {
                continue;
            }
            torn = true;
            if let Some((head, _)) =
                commit_at(window, place, salt).map_err(OpenError::io("reading", dir))?
            {
                let wanted = self.next.map_or(0, |(commit, _)| commit);
                return Err(damaged(
                    format!("commit {wanted} is damaged, but commit {} follows it", head.commit),
                    dir,
                ));
            }
        }
        Ok(torn)
    }

    fn commit(
        &mut self,
        segment: u32,
        begins: u64,
        whole: &[u8],
        dir: &Path,
    ) -> Result<(), OpenError> {
        let parsed = each_frame(whole, |frame| {
            match frame {
                Frame::Append { id, at, length } => {
                    let location = RecordLocation { segment, length, offset: begins + at };
                    self.append(id.index, location, dir)?;
                }
                Frame::Vote(vote) => self.values.vote = Some(vote),
                Frame::Truncate { from } => self.index.truncate(from),
                Frame::Purge { upto } => {
                    self.index.purge(upto.index);
                    self.values.purged = Some(upto);
                }
                Frame::Committed(id) => self.values.committed = Some(id),
                Frame::Reset => {
                    self.index.clear();
                    self.values = Values::default();
                }
            }
            Ok(())
        })?;

        parsed.ok_or_else(|| damaged("a commit is malformed", dir))
    }

    fn append(
        &mut self,
        index: u64,
        location: RecordLocation,
        dir: &Path,
    ) -> Result<(), OpenError> {
        match self.index.next() {
            // The earlier records may have been in a file that a purge removed. `finish` checks
            // whether they are needed.
            Some(next) if index > next && !self.from_reset => self.index.clear(),
            Some(next) if index != next => {
                return Err(OpenError::Damaged { index: next, dir: dir.to_path_buf() });
            }
            _ => {}
        }
        self.index.push(index, location);
        Ok(())
    }

    fn finish(mut self, end: End, stale: Vec<u32>, dir: &Path) -> Result<ScannedLog, OpenError> {
        let purged = self.values.purged;
        if purged.is_none() && !self.from_reset {
            return Err(damaged("the first file is missing", dir));
        }
        if let Some(purged) = purged {
            self.index.purge(purged.index);
            let missing = self.index.first().is_some_and(|first| first != purged.index + 1);
            if missing {
                return Err(OpenError::Damaged { index: purged.index + 1, dir: dir.to_path_buf() });
            }
        }
        let last = id_of(&self.index).map_err(|error| range_error(error, dir))?;
        self.check_committed(dir)?;
        // `next` is known, because every file has a first commit.
        let commit = self.next.map_or(0, |(next, _)| next.saturating_sub(1));
        Ok(ScannedLog { index: self.index, last, values: self.values, commit, end, stale })
    }

    /// Drops a committed id whose record is not in the log. Earlier releases could write the id
    /// first, and crash before they wrote the record. Such a record was never acknowledged by this
    /// node, and the leader will send the committed id again.
    // STORED: committed_id_without_its_record_is_dropped
    fn check_committed(&mut self, dir: &Path) -> Result<(), OpenError> {
        let Some(committed) = self.values.committed else { return Ok(()) };
        if self.values.purged.is_some_and(|purged| committed.index <= purged.index) {
            return Ok(());
        }
        let selection =
            self.index.select(committed.index..committed.index.saturating_add(1), usize::MAX);
        let found = selection.read().map_err(|error| range_error(error, dir))?;
        if found.first().is_none_or(|record| record.id != committed) {
            tracing::warn!(dir = %dir.display(), %committed,
                "a crash left a commit index without its log entry; ignoring it, no confirmed entry is lost");
            self.values.committed = None;
        }
        Ok(())
    }
}

/// Converts an error of reading records to one of opening the log.
pub(super) fn range_error(error: RangeError, dir: &Path) -> OpenError {
    match error {
        RangeError::Damaged(index) => OpenError::Damaged { index, dir: dir.to_path_buf() },
        RangeError::Io(why) => damaged(why, dir),
    }
}
