//! A simulated disk that fails on demand, for tests.
//!
//! A [`FaultDisk`] sits between the store and its real files. The real file shows what a process
//! sees, including the page cache. The `FaultDisk` also records what has reached the disk, so a
//! test can ask what is left after a power loss. A failed sync behaves as on Linux: the unsynced
//! writes never reach the disk, the file still shows them, and the *next* sync succeeds.
//!
//! Only used if [`crate::StoreOptions::fault`] is set.

use std::collections::HashMap;
use std::fmt;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Bytes that a disk writes atomically. A torn write ends at a multiple of this.
const SECTOR: usize = 512;

/// A simulated disk; clones share it.
#[derive(Clone, Default)]
pub struct FaultDisk(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    platters: HashMap<u64, Platter>,
    syncs: u64,
    writes: u64,
    plain_syncs: u64,
    fail_sync: Option<u64>,
    fail_plain_sync: Option<u64>,
    short_write: Option<u64>,
    power_off: Option<u64>,
    hide_sync_errors: bool,
    flips: Vec<(u64, u8)>,
    tables: Option<FaultDisk>,
    image: Option<FaultDisk>,
}

impl State {
    fn is_off(&self) -> bool {
        self.power_off.is_some_and(|at| self.syncs >= at)
    }
}

/// The part of a file that has reached the disk, and the writes that are still in the page cache.
#[derive(Default)]
struct Platter {
    durable: Vec<u8>,
    waiting: Vec<Change>,
    /// New length of the file, if it was changed since the last sync.
    length: Option<u64>,
}

struct Change {
    offset: u64,
    bytes: Vec<u8>,
}

impl FaultDisk {
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the disk below the database with the tables. It has its own faults and counters.
    #[must_use]
    pub fn tables(&self) -> Self {
        self.state().tables.get_or_insert_default().clone()
    }

    /// Returns the disk below the state's image. It has its own faults and counters.
    #[must_use]
    pub fn image(&self) -> Self {
        self.state().image.get_or_insert_default().clone()
    }

    /// Makes the `nth` sync of the log from now fail (1 = the next). The writes before it never
    /// reach the disk.
    pub fn fail_sync(&self, nth: u64) {
        let mut state = self.state();
        state.fail_sync = Some(state.syncs + nth);
    }

    /// Makes the `nth` sync of any other file or directory from now fail (1 = the next).
    pub fn fail_plain_sync(&self, nth: u64) {
        let mut state = self.state();
        state.fail_plain_sync = Some(state.plain_syncs + nth);
    }

    /// Cuts the power at the `nth` sync of the log from now (1 = the next). This sync and all later
    /// operations fail. Each unsynced write may be lost ([`FaultDisk::after_power_loss`]).
    pub fn power_off_at_sync(&self, nth: u64) {
        let mut state = self.state();
        state.power_off = Some(state.syncs + nth);
    }

    /// Turns the last power loss ([`FaultDisk::power_off_at_sync`]) into a killed process: the disk
    /// works again, and earlier writes can still be synced.
    pub fn only_killed(&self) {
        self.state().power_off = None;
    }

    /// Makes failed syncs of the log report success, as if the store ignored them. Only for
    /// positive controls.
    pub fn hide_sync_errors(&self) {
        self.state().hide_sync_errors = true;
    }

    /// Makes the `nth` write to the log from now (1 = the next) write only its first half and fail,
    /// as on a full disk.
    pub fn short_write(&self, nth: u64) {
        let mut state = self.state();
        state.short_write = Some(state.writes + nth);
    }

    /// Flips the bits of `mask` in each read of the log's byte at `offset`.
    pub fn flip_on_read(&self, offset: u64, mask: u8) {
        self.state().flips.push((offset, mask));
    }

    /// Returns the number of syncs of the log, including failed ones.
    pub fn syncs(&self) -> u64 {
        self.state().syncs
    }

    /// Returns the number of writes to the log, including failed ones.
    pub fn writes(&self) -> u64 {
        self.state().writes
    }

    /// Returns what a power loss leaves of the log file at `path`: everything synced, and some
    /// sectors of the unsynced writes, selected by `seed`. Seed 0 keeps none.
    pub fn after_power_loss(&self, path: &Path, seed: u64) -> io::Result<Vec<u8>> {
        let inode = fs::metadata(path)?.ino();
        let state = self.state();
        let platter = state
            .platters
            .get(&inode)
            .ok_or_else(|| io::Error::other("this disk never held that file"))?;
        let mut image = platter.durable.clone();
        let mut random = seed;
        for change in &platter.waiting {
            apply_some(&mut image, change, &mut random);
        }
        Ok(image)
    }

    /// Puts this disk below a log file. For a known file, the disk keeps the recorded durable
    /// content.
    pub(crate) fn attach(&self, file: &File) -> io::Result<FaultFile> {
        let inode = file.metadata()?.ino();
        if self.state().platters.contains_key(&inode) {
            return Ok(FaultFile { inode, disk: self.clone() });
        }
        self.attach_new(file)
    }

    /// Puts this disk below a new file, and treats its content as durable. The file may have the
    /// inode of a deleted one.
    pub(crate) fn attach_new(&self, file: &File) -> io::Result<FaultFile> {
        let metadata = file.metadata()?;
        let mut durable = vec![0; usize::try_from(metadata.len()).map_err(io::Error::other)?];
        file.read_exact_at(&mut durable, 0)?;
        self.state().platters.insert(metadata.ino(), Platter { durable, ..Platter::default() });
        Ok(FaultFile { inode: metadata.ino(), disk: self.clone() })
    }

    /// Syncs a file or directory other than the log, or injects a failure.
    pub(crate) fn sync_plain_file(&self, file: &File) -> io::Result<()> {
        let mut state = self.state();
        state.plain_syncs += 1;
        if state.fail_plain_sync == Some(state.plain_syncs) {
            return Err(io::Error::other("injected: fsync failed"));
        }
        drop(state);
        file.sync_all()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl fmt::Debug for FaultDisk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("FaultDisk").field("syncs", &self.syncs()).finish_non_exhaustive()
    }
}

/// A log file on a [`FaultDisk`].
#[derive(Debug)]
pub(crate) struct FaultFile {
    inode: u64,
    disk: FaultDisk,
}

impl FaultFile {
    /// Flips the requested bits in `out`, which was read from `offset` on.
    pub(crate) fn flip(&self, offset: u64, out: &mut [u8]) {
        for (position, mask) in &self.disk.state().flips {
            let index = position.checked_sub(offset).and_then(|index| usize::try_from(index).ok());
            if let Some(byte) = index.and_then(|index| out.get_mut(index)) {
                *byte ^= mask;
            }
        }
    }

    /// Makes the waiting writes durable, or drops them if this sync is to fail.
    pub(crate) fn sync(&self) -> io::Result<()> {
        let mut state = self.disk.state();
        state.syncs += 1;
        if state.is_off() {
            return Err(power_is_off());
        }

        let fails = state.fail_sync == Some(state.syncs);
        let hidden = state.hide_sync_errors;
        let platter = state.platters.entry(self.inode).or_default();
        let (waiting, length) = (std::mem::take(&mut platter.waiting), platter.length.take());
        if fails {
            return if hidden { Ok(()) } else { Err(io::Error::other("injected: fsync failed")) };
        }

        for change in &waiting {
            apply(&mut platter.durable, change);
        }
        if let Some(length) = length {
            platter.durable.resize(to_usize(length), 0);
        }
        Ok(())
    }

    /// Changes the length of the file. The change waits for the next sync.
    pub(crate) fn set_length(&self, file: &File, length: u64) -> io::Result<()> {
        let mut state = self.disk.state();
        if state.is_off() {
            return Err(power_is_off());
        }
        file.set_len(length)?;
        state.platters.entry(self.inode).or_default().length = Some(length);
        Ok(())
    }

    /// Writes to the file. The write waits for the next sync.
    pub(crate) fn write(&self, file: &File, offset: u64, data: &[u8]) -> io::Result<()> {
        let mut state = self.disk.state();
        if state.is_off() {
            return Err(power_is_off());
        }
        state.writes += 1;
        let short = state.short_write == Some(state.writes);
        let data = if short { &data[..data.len() / 2] } else { data };
        file.write_all_at(data, offset)?;
        state
            .platters
            .entry(self.inode)
            .or_default()
            .waiting
            .push(Change { offset, bytes: data.to_vec() });
        if short { Err(io::Error::from(io::ErrorKind::StorageFull)) } else { Ok(()) }
    }
}

fn power_is_off() -> io::Error {
    io::Error::other("injected: the power is off")
}

fn apply(image: &mut Vec<u8>, change: &Change) {
    put(image, to_usize(change.offset), &change.bytes);
}

fn apply_some(image: &mut Vec<u8>, change: &Change, random: &mut u64) {
    for (number, sector) in change.bytes.chunks(SECTOR).enumerate() {
        if chosen(random) {
            put(image, to_usize(change.offset) + number * SECTOR, sector);
        }
    }
}

fn put(image: &mut Vec<u8>, offset: usize, bytes: &[u8]) {
    let end = offset + bytes.len();
    if image.len() < end {
        image.resize(end, 0);
    }
    image[offset..end].copy_from_slice(bytes);
}

/// Returns a pseudorandom decision (xorshift64). Always false for seed 0.
fn chosen(random: &mut u64) -> bool {
    *random ^= *random << 13;
    *random ^= *random >> 7;
    *random ^= *random << 17;
    *random & 0x100 != 0
}

fn to_usize(value: u64) -> usize {
    // The whole file is in memory, so its offsets fit into `usize`.
    usize::try_from(value).unwrap_or(usize::MAX)
}
