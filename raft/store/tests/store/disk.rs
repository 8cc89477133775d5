//! The low-water mark, with simulated free space and, if mounting is allowed, on a real small disk.

use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::common::*;
use verbund_store::{DiskWatch, Store, StoreOptions};

#[test]
fn commit_and_refresh_measure_free_space() {
    let dir = tempfile::tempdir().unwrap();
    let free = Arc::new(AtomicU64::new(10_000));
    let seen = free.clone();
    let options = StoreOptions {
        low_water: 1_000,
        free_space: Arc::new(move |_| Ok(seen.load(Ordering::SeqCst))),
        ..StoreOptions::default()
    };
    let store = Store::create(dir.path(), header(), options).unwrap();
    assert!(!store.is_low());

    free.store(999, Ordering::SeqCst);
    assert!(!store.is_low(), "`is_low` must not measure the free space");
    append(store.log(), records(1, 0..1)).unwrap();
    assert!(store.is_low(), "a commit must measure the free space, and still write");

    free.store(5_000, Ordering::SeqCst);
    assert!(!store.disk().refresh());
    assert!(!store.is_low());
    assert_eq!(store.disk().free_bytes(), 5_000);
}

/// A tmpfs of 4 MiB, unmounted when dropped.
struct SmallDisk(tempfile::TempDir);

impl SmallDisk {
    fn mount() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let mounted = Command::new("mount")
            .args(["-t", "tmpfs", "-o", "size=4m", "tmpfs"])
            .arg(dir.path())
            .status();
        assert!(mounted.unwrap().success(), "mounting needs root");
        Self(dir)
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("-l").arg(self.0.path()).output();
    }
}

#[test]
#[ignore = "cluster: make test-cluster"]
fn small_disk_gets_low_before_it_is_full() {
    let disk = SmallDisk::mount();
    let options = StoreOptions {
        low_water: 1 << 20,
        free_space: DiskWatch::statvfs(),
        ..StoreOptions::default()
    };
    let store = Store::create(disk.0.path(), header(), options).unwrap();
    let mut next = 0;
    while !store.is_low() {
        append(store.log(), records(1, next..next + 100)).unwrap();
        next += 100;
        assert!(next < 1_000_000, "the low-water mark was never reached");
    }
    store.log().save_vote(b"still possible").unwrap();
    store.close().unwrap();
    assert_eq!(all(open(disk.0.path()).unwrap().log()).len() as u64, next);
}
