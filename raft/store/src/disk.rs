//! Watches the free disk space, so that client writes stop before the disk is full.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// Returns the free bytes of the file system that contains a path.
pub type FreeSpace = Arc<dyn Fn(&Path) -> io::Result<u64> + Send + Sync>;

/// Watches the free space of one directory.
///
/// All replicas fill up at the same time. So a node accepts only urgent writes while
/// [`DiskWatch::is_low`], and Raft can still write until [`DiskWatch::is_full`]. The disk stops
/// being low once there is an eighth more space than the mark, so that the node does not switch
/// back and forth.
pub struct DiskWatch {
    dir: PathBuf,
    low_water: u64,
    free_space: FreeSpace,
    free: AtomicU64,
    low: AtomicBool,
}

impl DiskWatch {
    /// Watches `dir` and measures its free space for the first time. `low_water` is in bytes.
    pub fn new(dir: &Path, low_water: u64, free_space: FreeSpace) -> Self {
        let watch = Self {
            dir: dir.to_path_buf(),
            low_water,
            free_space,
            free: AtomicU64::new(0),
            low: AtomicBool::new(false),
        };
        watch.refresh();
        watch
    }

    /// Measures the bytes that unprivileged users can write, with `statvfs`.
    pub fn statvfs() -> FreeSpace {
        Arc::new(|path: &Path| {
            let status = rustix::fs::statvfs(path)?;
            Ok(status.f_bavail.saturating_mul(status.f_frsize))
        })
    }

    /// Measures the free space, and returns true if it is low. It also counts as low if it cannot
    /// be measured.
    pub fn refresh(&self) -> bool {
        let was_low = self.low.load(Ordering::Relaxed);
        let free = (self.free_space)(&self.dir).unwrap_or_else(|error| {
            if !was_low {
                tracing::error!(dir = %self.dir.display(), %error,
                    "cannot read the free disk space; refusing writes until it is known");
            }
            0
        });

        let mark = if was_low {
            self.low_water.saturating_add(self.low_water / 8)
        } else {
            self.low_water
        };
        let low = free < mark;
        self.free.store(free, Ordering::Relaxed);
        self.low.store(low, Ordering::Relaxed);

        if low != was_low {
            let dir = self.dir.display();
            if low {
                tracing::warn!(%dir, free, low_water = self.low_water,
                    "disk space low; accepting only urgent writes, free some space");
            } else {
                tracing::info!(%dir, free, low_water = self.low_water, "enough disk space again; accepting writes");
            }
        }
        low
    }

    /// Measures the free space, and returns true if writing `bytes` would still leave half of the
    /// low-water mark free. That half is reserved for the log, because a failed write to the log
    /// stops the node.
    pub fn has_room(&self, bytes: u64) -> bool {
        self.refresh();
        self.free_bytes() >= bytes.saturating_add(self.low_water / 2)
    }

    /// Measures the free space, and returns true if it would not be low after writing `bytes`.
    pub(crate) fn can_spare(&self, bytes: u64) -> bool {
        self.refresh();
        self.free_bytes() >= bytes.saturating_add(self.low_water)
    }

    /// Returns true if the free space was low when last measured. Costs one atomic load.
    pub fn is_low(&self) -> bool {
        self.low.load(Ordering::Relaxed)
    }

    /// Returns true if there was too little space even for the log when last measured. A failed
    /// write to the log stops the node.
    pub fn is_full(&self) -> bool {
        self.free_bytes() < self.low_water / 8
    }

    /// Returns the free bytes when last measured.
    pub fn free_bytes(&self) -> u64 {
        self.free.load(Ordering::Relaxed)
    }
}

impl fmt::Debug for DiskWatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DiskWatch")
            .field("dir", &self.dir)
            .field("low_water", &self.low_water)
            .field("free", &self.free_bytes())
            .field("low", &self.is_low())
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn low_water_mark_has_hysteresis() {
        let free = Arc::new(AtomicU64::new(1000));
        let seen = free.clone();
        let watch = DiskWatch::new(
            Path::new("/"),
            800,
            Arc::new(move |_| Ok(seen.load(Ordering::Relaxed))),
        );
        assert!(!watch.is_low());
        for (bytes, low) in
            [(800, false), (799, true), (800, true), (899, true), (900, false), (850, false)]
        {
            free.store(bytes, Ordering::Relaxed);
            assert_eq!(watch.refresh(), low, "{bytes} bytes free");
            assert_eq!((watch.is_low(), watch.free_bytes()), (low, bytes));
        }
        for (bytes, full) in [(100, false), (99, true)] {
            free.store(bytes, Ordering::Relaxed);
            watch.refresh();
            assert_eq!(watch.is_full(), full, "{bytes} bytes free");
        }
    }

    #[test]
    fn unmeasurable_free_space_counts_as_low() {
        let watch = DiskWatch::new(Path::new("/"), 1, Arc::new(|_| Err(io::Error::other("gone"))));
        assert!(watch.is_low());
    }

    #[test]
    fn statvfs_reports_free_space() {
        let dir = tempfile::tempdir().unwrap();
        let watch = DiskWatch::new(dir.path(), 1, DiskWatch::statvfs());
        assert!(watch.free_bytes() > 0);
        assert!(!watch.is_low());
    }
}
