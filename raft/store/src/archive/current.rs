//! Writes a segment.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use super::ArchiveError;
use super::segment::{self, FINISHED, Segment, TRAILER};
use crate::directory::sync_file;
use crate::fault::FaultDisk;
use crate::sha256::Sha256;

/// Bytes to buffer before writing to the file.
const BUFFER: usize = 256 << 10;

/// A segment that is being written. Each write starts where the last successful one ended, so an
/// incomplete write, such as on a full disk, is simply repeated.
pub(super) struct Current {
    first: u64,
    end: u64,
    dir: PathBuf,
    path: PathBuf,
    file: File,
    /// Offset of each record in the file.
    offsets: Vec<u64>,
    /// Bytes not yet written to the file.
    buffer: Vec<u8>,
    /// Number of bytes written to the file.
    written: u64,
    hash: Sha256,
    /// True once the final checksum was added to the buffer.
    is_sealed: bool,
    /// True until the file's name is durable in its directory.
    unlisted: bool,
}

impl Current {
    /// Creates a segment for the records `first` to `end`.
    pub(super) fn create(dir: &Path, first: u64, end: u64) -> Result<Self, ArchiveError> {
        Self::create_as(dir, &segment::name(first, end, false), first, end)
    }

    /// Creates a segment under a temporary name.
    pub(super) fn create_as(
        dir: &Path,
        name: &str,
        first: u64,
        end: u64,
    ) -> Result<Self, ArchiveError> {
        let path = dir.join(name);
        let file = OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .truncate(true)
            .open(&path)
            .map_err(ArchiveError::io("creating", &path))?;

        let mut current = Self {
            first,
            end,
            dir: dir.to_path_buf(),
            path,
            file,
            offsets: Vec::new(),
            buffer: Vec::new(),
            written: 0,
            hash: Sha256::new(),
            is_sealed: false,
            unlisted: true,
        };

        current.put(&segment::head(first, end));
        current.flush()?;
        Ok(current)
    }

    /// Adds the next record. If this fails, nothing was added.
    pub(super) fn push(&mut self, record: &[u8]) -> Result<(), ArchiveError> {
        if self.buffer.len() >= BUFFER {
            self.flush()?;
        }
        let index = self.first + self.offsets.len() as u64;
        self.offsets.push(self.written + self.buffer.len() as u64);
        self.put(&segment::record_head(index, record));
        self.put(record);
        Ok(())
    }

    pub(super) fn is_complete(&self) -> bool {
        self.first + self.offsets.len() as u64 > self.end
    }

    pub(super) fn holds(&self, index: u64) -> bool {
        (self.first..self.first + self.offsets.len() as u64).contains(&index)
    }

    /// Reads a record of this segment.
    pub(super) fn record(&mut self, index: u64) -> Result<Vec<u8>, ArchiveError> {
        self.flush()?;
        segment::record_in(&self.file, &self.path, &self.offsets, self.first, index)
    }

    /// Writes the buffer to the file.
    pub(super) fn flush(&mut self) -> Result<(), ArchiveError> {
        self.file
            .write_all_at(&self.buffer, self.written)
            .map_err(ArchiveError::io("writing", &self.path))?;
        self.written += self.buffer.len() as u64;
        self.buffer.clear();
        Ok(())
    }

    /// Adds end mark and checksum to a complete segment. Later calls only flush.
    pub(super) fn seal(&mut self) -> Result<(), ArchiveError> {
        if !self.is_sealed {
            self.put(&FINISHED.to_le_bytes());
            let sha256: [u8; 32] = self.hash.clone().finish();
            self.buffer.reserve(TRAILER);
            self.buffer.extend_from_slice(&sha256);
            self.is_sealed = true;
        }
        self.flush()
    }

    pub(super) fn sync(&self, fault: Option<&FaultDisk>) -> io::Result<()> {
        sync_file(&self.file, fault)
    }

    /// Renames a sealed and synced segment to its final name.
    pub(super) fn publish(&self) -> Result<Segment, ArchiveError> {
        let segment = Segment { is_finished: self.is_sealed, ..self.segment() };
        let path = self.dir.join(segment.name());
        fs::rename(&self.path, &path).map_err(ArchiveError::io("naming", &path))?;
        Ok(segment)
    }

    /// Renames an unfinished segment from its temporary name to its regular one.
    pub(super) fn take_name(&mut self) -> io::Result<()> {
        let path = self.dir.join(segment::name(self.first, self.end, false));
        fs::rename(&self.path, &path)?;
        self.path = path;
        Ok(())
    }

    /// Returns true on the first call if the file's name still has to be made durable.
    pub(super) fn take_unlisted(&mut self) -> bool {
        std::mem::take(&mut self.unlisted)
    }

    pub(super) fn segment(&self) -> Segment {
        let next = self.first + self.offsets.len() as u64;
        Segment { first: self.first, next, end: self.end, is_finished: false }
    }

    /// Closes the file without finishing the segment.
    pub(super) fn into_segment(self) -> Segment {
        self.segment()
    }

    fn put(&mut self, bytes: &[u8]) {
        self.hash.update(bytes);
        self.buffer.extend_from_slice(bytes);
    }
}

impl std::fmt::Debug for Current {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Current").field("segment", &self.segment()).finish_non_exhaustive()
    }
}
