//! Writes commits to the end of the log and starts new files.

use std::fs::{self, File};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::thread::{self, JoinHandle};

use super::LogOptions;
use super::batch::BatchWriter;
use super::index::RecordLocation;
use super::record::LogId;
use super::replay::{End, Values};
use super::segment::{self, BLOCK, Block};
use super::writer::{Operation, Queued};
use crate::directory::sync_dir;
use crate::fault::FaultDisk;
use crate::file::StoredFile;

/// The next log file, created in advance by a thread.
struct Spare {
    length: u64,
    thread: JoinHandle<io::Result<File>>,
}

pub(super) struct Appender {
    dir: PathBuf,
    fault: Option<FaultDisk>,
    limit: u64,
    end: End,
    commit: u64,
    values: Values,
    writer: BatchWriter,
    spare: Option<Spare>,
}

/// A durable commit.
pub(super) struct Committed {
    pub(super) commit: u64,
    /// Locations of its records, in order.
    pub(super) locations: Vec<RecordLocation>,
    /// The new log file, if this commit started one.
    pub(super) begun: Option<Arc<StoredFile>>,
}

impl Appender {
    /// Continues the log at `end`.
    pub(super) fn new(
        dir: PathBuf,
        options: &LogOptions,
        end: End,
        commit: u64,
        values: Values,
    ) -> Self {
        let (fault, limit) = (options.fault.clone(), options.segment_bytes);
        Self { dir, fault, limit, end, commit, values, writer: BatchWriter::default(), spare: None }
    }

    /// Returns the number of the file that is being written.
    pub(super) fn active(&self) -> u32 {
        self.end.block.number
    }

    /// Returns true if the log was ever purged. Until then the first file must stay, even if all
    /// its records were truncated. Only this file proves that no earlier records are missing.
    pub(super) fn purged(&self) -> bool {
        self.values.purged.is_some()
    }

    /// Makes all operations durable in one commit. Returns `None` if there was nothing to write.
    /// After an error, nothing more may be written.
    pub(super) fn write(
        &mut self,
        batch: &[Queued],
        committed: Option<LogId>,
    ) -> io::Result<Option<Committed>> {
        let nothing = |queued: &Queued| matches!(queued.operation, Operation::Barrier);
        if committed.is_none() && batch.iter().all(nothing) {
            return Ok(None);
        }

        self.writer.begin();
        let mut offsets = encode(&mut self.writer, batch, committed);
        let mut begun = None;
        let at = if self.end.at + self.writer.stored_length() <= self.end.length {
            self.write_here()?
        } else {
            self.writer.begin();
            self.writer.restate(&self.values);
            offsets = encode(&mut self.writer, batch, committed);
            begun = Some(self.write_to_next_file()?);
            BLOCK as u64
        };

        self.remember(batch, committed);
        self.commit += 1;
        self.prepare_next_file();

        let segment = self.active();
        let location =
            |(offset, length): (u64, u32)| RecordLocation { segment, length, offset: at + offset };
        Ok(Some(Committed {
            commit: self.commit,
            locations: offsets.into_iter().map(location).collect(),
            begun,
        }))
    }

    fn write_here(&mut self) -> io::Result<u64> {
        let end = &mut self.end;
        let (bytes, checksum) = self.writer.finish(end.block.salt, self.commit + 1, end.previous);
        end.file.write(end.at, bytes)?;
        end.file.sync()?;
        let at = end.at;
        end.at += bytes.len() as u64;
        end.previous = checksum;
        Ok(at)
    }

    /// Starts the next file with this commit. The file is renamed once the commit is durable, and
    /// the commit is valid once the new name is durable.
    fn write_to_next_file(&mut self) -> io::Result<Arc<StoredFile>> {
        let block = Block::new(self.active().saturating_add(1), self.end.block.header);
        let needed = BLOCK as u64 + self.writer.stored_length();
        let (file, length) = self.take_spare(needed)?;
        let (bytes, checksum) = self.writer.finish(block.salt, self.commit + 1, self.end.previous);
        file.write(0, &block.to_bytes())?;
        file.write(BLOCK as u64, bytes)?;
        file.sync()?;
        fs::rename(segment::spare_path(&self.dir), segment::path(&self.dir, block.number))?;
        sync_dir(&self.dir, self.fault.as_ref())?;
        let (file, at) = (Arc::new(file), BLOCK as u64 + bytes.len() as u64);
        self.end = End { block, file: file.clone(), length, at, previous: checksum, torn: false };
        Ok(file)
    }

    /// Returns the file created in advance, or creates another one if that is too short or did not
    /// fit on the disk.
    fn take_spare(&mut self, needed: u64) -> io::Result<(StoredFile, u64)> {
        let fault = self.fault.as_ref();
        let wanted = segment::next_length(self.end.length, self.limit).max(needed);
        let made = match self.spare.take() {
            Some(Spare { length, thread }) => match joined(thread) {
                Ok(file) if length >= needed => {
                    return Ok((StoredFile::adopt(file, fault)?, length));
                }
                Ok(_) => None,
                Err(error) if error.kind() == io::ErrorKind::StorageFull => Some(needed),
                Err(error) => return Err(error),
            },
            None => None,
        };
        let length = made.unwrap_or(wanted);
        Ok((segment::fresh(&segment::spare_path(&self.dir), length, fault)?, length))
    }

    /// Starts creating the next file once the current one is half full.
    fn prepare_next_file(&mut self) {
        if self.spare.is_some() || self.end.at < self.end.length / 2 {
            return;
        }
        let (path, length) =
            (segment::spare_path(&self.dir), segment::next_length(self.end.length, self.limit));
        let made = thread::Builder::new()
            .name("log-spare".to_owned())
            .spawn(move || segment::prepare(&path, length));
        match made {
            Ok(thread) => self.spare = Some(Spare { length, thread }),
            Err(error) => {
                tracing::warn!(%error, "cannot create the next log file in advance; creating it when needed")
            }
        }
    }

    /// Removes a file without needed records. The removal need not be durable: opening the log
    /// ignores old files.
    pub(super) fn remove(&self, number: u32) {
        let path = segment::path(&self.dir, number);
        if let Err(error) = fs::remove_file(&path) {
            tracing::warn!(path = %path.display(), %error,
                "cannot remove an old log file; it only takes up disk space");
        }
    }

    fn remember(&mut self, batch: &[Queued], committed: Option<LogId>) {
        for queued in batch {
            match &queued.operation {
                Operation::Vote(vote) => self.values.vote = Some(vote.clone()),
                Operation::Purge { upto } => self.values.purged = Some(*upto),
                Operation::Append(_) | Operation::Truncate { .. } | Operation::Barrier => {}
            }
        }
        self.values.committed = committed.or(self.values.committed);
    }
}

impl Drop for Appender {
    /// Waits for the thread that creates the next file, because it must not write to an unlocked
    /// directory.
    fn drop(&mut self) {
        if let Some(Err(error)) = self.spare.take().map(|spare| joined(spare.thread)) {
            tracing::warn!(%error, "cannot create the next log file in advance; creating it when needed");
        }
    }
}

fn joined(thread: JoinHandle<io::Result<File>>) -> io::Result<File> {
    thread.join().unwrap_or_else(|_| Err(io::Error::other("creating the next log file panicked")))
}

/// Encodes the operations and returns offset and length of each record within the commit.
fn encode(writer: &mut BatchWriter, batch: &[Queued], committed: Option<LogId>) -> Vec<(u64, u32)> {
    let mut offsets = Vec::new();
    for queued in batch {
        match &queued.operation {
            Operation::Append(records) => {
                offsets.extend(records.iter().map(|record| writer.append(record)))
            }
            Operation::Vote(vote) => writer.vote(vote),
            Operation::Truncate { from } => writer.truncate(*from),
            Operation::Purge { upto } => writer.purge(*upto),
            Operation::Barrier => {}
        }
    }
    if let Some(committed) = committed {
        writer.committed(committed);
    }
    offsets
}
