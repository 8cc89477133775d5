//! A file that is written in place. Tests can put a simulated disk below it.

use std::fs::{File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

use crate::fault::{FaultDisk, FaultFile};

/// A log file or database file. Only one thread at a time may write, any may read.
#[derive(Debug)]
pub(crate) struct StoredFile {
    file: File,
    fault: Option<FaultFile>,
}

impl StoredFile {
    /// Creates an empty file. Fails if the file exists.
    pub(crate) fn create(path: &Path, fault: Option<&FaultDisk>) -> io::Result<Self> {
        let file = OpenOptions::new().read(true).write(true).create_new(true).open(path)?;
        let fault = fault.map(|disk| disk.attach_new(&file)).transpose()?;
        Ok(Self { file, fault })
    }

    /// Wraps a new file whose content is already durable.
    pub(crate) fn adopt(file: File, fault: Option<&FaultDisk>) -> io::Result<Self> {
        let fault = fault.map(|disk| disk.attach_new(&file)).transpose()?;
        Ok(Self { file, fault })
    }

    /// Opens an existing file.
    pub(crate) fn open(path: &Path, fault: Option<&FaultDisk>) -> io::Result<Self> {
        let file = OpenOptions::new().read(true).write(true).open(path)?;
        let fault = fault.map(|disk| disk.attach(&file)).transpose()?;
        Ok(Self { file, fault })
    }

    pub(crate) fn length(&self) -> io::Result<u64> {
        Ok(self.file.metadata()?.len())
    }

    /// Reads exactly `out.len()` bytes from `offset` on.
    pub(crate) fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.file.read_exact_at(out, offset)?;
        if let Some(fault) = &self.fault {
            fault.flip(offset, out);
        }
        Ok(())
    }

    pub(crate) fn write(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        match &self.fault {
            Some(fault) => fault.write(&self.file, offset, data),
            None => self.file.write_all_at(data, offset),
        }
    }

    /// Cuts the file, or extends it with zeros.
    pub(crate) fn set_length(&self, length: u64) -> io::Result<()> {
        match &self.fault {
            Some(fault) => fault.set_length(&self.file, length),
            None => self.file.set_len(length),
        }
    }

    pub(crate) fn sync(&self) -> io::Result<()> {
        match &self.fault {
            Some(fault) => fault.sync(),
            None => self.file.sync_data(),
        }
    }
}

/// Bytes to read in one call.
const WINDOW: usize = 256 * 1024;

/// Reads a file from front to back in larger pieces than requested.
pub(crate) struct Window<'a> {
    file: &'a StoredFile,
    length: u64,
    from: u64,
    bytes: Vec<u8>,
}

impl<'a> Window<'a> {
    pub(crate) fn new(file: &'a StoredFile) -> io::Result<Self> {
        Ok(Self { file, length: file.length()?, from: 0, bytes: Vec::new() })
    }

    pub(crate) fn length(&self) -> u64 {
        self.length
    }

    /// Returns `count` bytes from `offset` on, or `None` if the file is too short.
    pub(crate) fn get(&mut self, offset: u64, count: usize) -> io::Result<Option<&[u8]>> {
        let end = offset.checked_add(count as u64).filter(|end| *end <= self.length);
        let Some(end) = end else { return Ok(None) };
        if offset < self.from || end > self.from + self.bytes.len() as u64 {
            let rest = usize::try_from(self.length - offset).unwrap_or(usize::MAX);
            self.bytes.resize(rest.min(count.max(WINDOW)), 0);
            self.from = offset;
            self.file.read(offset, &mut self.bytes)?;
        }
        // `offset` is now at or after `from`, and the difference is less than the length of
        // `bytes`.
        let start = usize::try_from(offset - self.from).unwrap_or(usize::MAX);
        Ok(self.bytes.get(start..start + count))
    }
}
