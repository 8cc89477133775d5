//! The archive: order, replay, torn ends, gaps, retention, checkpoints.

use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

use crate::common::*;
use verbund_store::{
    Appended, Archive, ArchiveError, ArchiveOptions, Store, StoreFailure, StoreOptions,
};

/// Small segments, so that tests produce many.
fn options() -> StoreOptions {
    StoreOptions { archive: ArchiveOptions { segment_records: 8 }, ..StoreOptions::default() }
}

fn create_small(dir: &Path) -> Store {
    Store::create(dir, header(), options()).unwrap()
}

fn open_small(dir: &Path) -> Store {
    Store::open(dir, header(), options()).unwrap()
}

fn entry(index: u64) -> Vec<u8> {
    format!("audit record {index}").into_bytes()
}

fn entries(range: Range<u64>) -> Vec<Vec<u8>> {
    range.map(entry).collect()
}

fn fill(archive: &Archive, range: Range<u64>) {
    for index in range {
        assert_eq!(archive.append(index, &entry(index)).unwrap(), Appended::New);
    }
}

fn read(archive: &Archive, range: Range<u64>) -> Vec<u64> {
    archive
        .read(range)
        .unwrap()
        .map(|item| {
            let (index, record) = item.unwrap();
            assert_eq!(record, entry(index));
            index
        })
        .collect()
}

fn segment_files(dir: &Path, extension: &str) -> Vec<PathBuf> {
    let mut paths: Vec<PathBuf> = fs::read_dir(dir.join("archive"))
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.extension().is_some_and(|found| found == extension))
        .collect();
    paths.sort();
    paths
}

#[test]
fn records_are_in_order_across_segments_and_restarts() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    assert!(matches!(store.archive().append(0, b""), Err(ArchiveError::NotStarted)));
    assert_eq!((store.archive().next(), store.archive().archived_upto()), (None, None));
    store.archive().start_at(0).unwrap();
    fill(store.archive(), 0..30);
    assert_eq!(
        read(store.archive(), 0..100),
        (0..30).collect::<Vec<_>>(),
        "unsynced records must be readable"
    );
    assert_eq!(read(store.archive(), 7..18), (7..18).collect::<Vec<_>>());
    assert_eq!(store.archive().archived_upto(), Some(24), "a finished segment is durable");
    store.archive().sync().unwrap();
    assert_eq!(store.archive().archived_upto(), Some(29));
    let ends: Vec<_> =
        store.archive().segments().iter().map(|s| (s.first, s.next, s.is_finished)).collect();
    assert_eq!(ends, [(0, 1, true), (1, 9, true), (9, 17, true), (17, 25, true), (25, 30, false)]);
    let segments = store.archive().segments();
    store.close().unwrap();

    let store = open_small(dir.path());
    assert_eq!(store.archive().segments(), segments);
    assert_eq!((store.archive().next(), store.archive().archived_upto()), (Some(30), Some(29)));
    fill(store.archive(), 30..35);
    assert_eq!(read(store.archive(), 0..100), (0..35).collect::<Vec<_>>());
}

#[test]
fn replayed_records_must_match_the_archive() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    store.archive().start_at(1).unwrap();
    fill(store.archive(), 1..21);
    for index in 1..21 {
        assert_eq!(store.archive().append(index, &entry(index)).unwrap(), Appended::Known);
    }
    for index in [1, 8, 17, 20] {
        let error = store.archive().append(index, b"another past").unwrap_err();
        assert!(matches!(error, ArchiveError::Differs { index: found } if found == index));
    }
    let error = store.archive().append(22, &entry(22)).unwrap_err();
    assert!(matches!(error, ArchiveError::OutOfOrder { expected: 21, found: 22 }));
    assert_eq!(store.archive().append(0, b"before the beginning").unwrap(), Appended::NotHeld);
    assert_eq!(read(store.archive(), 1..30), (1..21).collect::<Vec<_>>());
}

#[test]
fn incomplete_last_record_is_removed_and_rewritten() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    store.archive().start_at(1).unwrap();
    fill(store.archive(), 1..14);
    store.close().unwrap();

    let path = segment_files(dir.path(), "open").remove(0);
    let whole = fs::read(&path).unwrap();
    let finished = fs::read(segment_files(dir.path(), "seg").remove(0)).unwrap();
    let record = 8 + entry(10).len();
    let start = 28 + 8 + entry(9).len();

    for cut in 0..whole.len() {
        fs::write(&path, &whole[..cut]).unwrap();
        let store = open_small(dir.path());
        let expected = match cut {
            cut if cut < 28 + 8 + entry(9).len() => 9,
            cut => 10 + ((cut - start) / record) as u64,
        };

        assert_eq!(store.archive().next(), Some(expected), "cut to {cut} bytes");
        assert_eq!(store.archive().archived_upto(), Some(expected - 1));

        for index in 1..14 {
            store.archive().append(index, &entry(index)).unwrap();
        }
        assert_eq!(read(store.archive(), 1..99), (1..14).collect::<Vec<_>>());
        store.close().unwrap();
        assert_eq!(fs::read(&path).unwrap(), whole, "the rewritten file must be identical");
    }

    assert_eq!(fs::read(segment_files(dir.path(), "seg").remove(0)).unwrap(), finished);
}

#[test]
fn crash_while_finishing_a_segment_is_repaired() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    store.archive().start_at(1).unwrap();
    fill(store.archive(), 1..9);
    store.close().unwrap();

    let finished = segment_files(dir.path(), "seg").remove(0);
    let whole = fs::read(&finished).unwrap();
    let open = finished.with_extension("open");

    for cut in [whole.len(), whole.len() - 1, whole.len() - 36, whole.len() - 40] {
        fs::remove_file(&finished).unwrap();
        fs::write(&open, &whole[..cut]).unwrap();

        let store = open_small(dir.path());
        for index in 1..9 {
            store.archive().append(index, &entry(index)).unwrap();
        }
        fill(store.archive(), 9..12);
        assert_eq!(read(store.archive(), 1..99), (1..12).collect::<Vec<_>>());
        drop(store);
        assert_eq!(fs::read(&finished).unwrap(), whole);
        fs::remove_file(segment_files(dir.path(), "open").remove(0)).unwrap();
    }
}

#[test]
fn damaged_record_in_a_finished_segment_is_detected() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    store.archive().start_at(1).unwrap();
    fill(store.archive(), 1..20);
    let path = segment_files(dir.path(), "seg").remove(0);
    let whole = fs::read(&path).unwrap();
    for position in 0..whole.len() {
        let mut damaged = whole.clone();
        damaged[position] ^= 1 << (position % 8);
        fs::write(&path, damaged).unwrap();
        let read: Result<Vec<_>, _> = store.archive().read(1..20).unwrap().collect();
        // Reading does not check end mark and final checksum.
        assert_eq!(read.is_err(), position < whole.len() - 36, "byte {position}");
    }
}

#[test]
fn gap_after_a_snapshot_can_be_filled() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    store.archive().start_at(1).unwrap();
    fill(store.archive(), 1..11);
    store.archive().start_at(13).unwrap();
    fill(store.archive(), 13..15);
    store.archive().start_at(30).unwrap();
    fill(store.archive(), 30..35);

    assert_eq!(store.archive().missing(), [11..13, 15..30]);
    let before_gap: Vec<_> = store.archive().read(9..40).unwrap().collect();
    assert!(matches!(before_gap.last(), Some(Err(ArchiveError::Missing { from: 11, before: 13 }))));
    assert_eq!(before_gap.len(), 3, "9, 10, and the gap");

    store.close().unwrap();
    let store = open_small(dir.path());
    assert_eq!(store.archive().missing(), [11..13, 15..30]);
    fill(store.archive(), 35..36);

    for range in [11..13, 15..30] {
        store.archive().fill(range.start, &entries(range)).unwrap();
    }
    assert_eq!(store.archive().missing(), []);
    assert_eq!(read(store.archive(), 1..99), (1..36).collect::<Vec<_>>());
}

#[test]
fn fill_accepts_only_missing_records() {
    let (founder, behind) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (old, new) = (create_small(founder.path()), create_small(behind.path()));
    old.archive().start_at(0).unwrap();
    fill(old.archive(), 0..40);
    new.archive().start_at(13).unwrap();
    assert_eq!(
        new.archive().archived_upto(),
        Some(12),
        "the log may be purged before the first record"
    );
    fill(new.archive(), 13..15);
    new.archive().start_at(30).unwrap();
    fill(new.archive(), 30..35);
    assert_eq!(new.archive().gaps(), [0..13, 15..30]);

    for (first, range) in [(12, 12..14), (15, 15..31), (30, 30..31), (40, 40..41)] {
        let refused = new.archive().fill(first, &entries(range.clone())).unwrap_err();
        assert!(matches!(refused, ArchiveError::OutOfOrder { .. }), "{range:?}");
    }

    for range in [0..5, 15..30, 5..13] {
        new.archive().fill(range.start, &entries(range)).unwrap();
    }
    assert_eq!(new.archive().gaps(), []);

    // Appending continues as before, and the filled records survive a restart.
    fill(new.archive(), 35..36);
    assert_eq!(read(new.archive(), 0..99), (0..36).collect::<Vec<_>>());
    new.close().unwrap();
    let new = open_small(behind.path());
    assert_eq!(new.archive().gaps(), []);
    assert_eq!(read(new.archive(), 0..99), (0..36).collect::<Vec<_>>());

    let segment = "archive/00000000000000000017-00000000000000000024.seg";
    let [filled, original] =
        [&behind, &founder].map(|dir| fs::read(dir.path().join(segment)).unwrap());
    assert_eq!(filled, original, "a filled segment must equal the founder's");
}

#[test]
fn empty_segment_does_not_hide_filled_records() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    let empty = dir.path().join(format!("archive/{:020}-{:020}.open", 0, 0));
    store.archive().start_at(0).unwrap();
    let left_behind = fs::read(&empty).unwrap();

    // The node receives a snapshot before its first record.
    store.archive().start_at(13).unwrap();
    assert_eq!(store.archive().segments()[0].first, 13);
    assert!(!empty.exists());
    store.archive().fill(0, &entries(0..13)).unwrap();
    store.close().unwrap();

    fs::write(&empty, left_behind).unwrap();
    let store = open_small(dir.path());
    assert_eq!(read(store.archive(), 0..99), (0..13).collect::<Vec<_>>());
    assert!(!empty.exists());
}

#[test]
fn damaged_segment_is_not_deleted_as_empty() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    store.archive().start_at(1).unwrap();
    fill(store.archive(), 1..4);
    store.archive().start_at(13).unwrap();
    store.close().unwrap();

    let path = dir.path().join(format!("archive/{:020}-{:020}.open", 1, 8));
    let mut damaged = fs::read(&path).unwrap();
    damaged[0] ^= 1;
    fs::write(&path, &damaged).unwrap();

    let store = open_small(dir.path());
    assert_eq!(fs::read(&path).unwrap(), damaged);
    assert_eq!(store.archive().gaps(), [Range { start: 1, end: 13 }]);
}

#[test]
fn retention_removes_whole_segments_but_never_the_last() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    store.archive().start_at(1).unwrap();
    fill(store.archive(), 1..25);
    for index in [8, 16, 24] {
        store.archive().put_checkpoint(index, b"signed").unwrap();
    }

    store.archive().retain_from(16).unwrap();
    assert_eq!(read(store.archive(), 9..99), (9..25).collect::<Vec<_>>());
    assert_eq!(
        store.archive().checkpoints().unwrap(),
        [8, 16, 24],
        "the checkpoint at 8 must stay with the segment from 9"
    );

    store.archive().retain_from(1000).unwrap();
    assert_eq!(read(store.archive(), 17..99), (17..25).collect::<Vec<_>>());
    assert_eq!(store.archive().checkpoints().unwrap(), [16, 24]);
    assert_eq!(store.archive().last_checkpoint().unwrap(), Some(24));

    drop(store);
    let store = open_small(dir.path());
    assert_eq!(store.archive().next(), Some(25), "the archive must continue after its last record");
    fill(store.archive(), 25..27);
}

#[test]
fn closing_the_store_syncs_the_archive() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    let archive = store.archive().clone();
    archive.start_at(1).unwrap();
    fill(&archive, 1..4);
    drop(store);
    assert!(matches!(archive.append(4, &entry(4)), Err(ArchiveError::Store(StoreFailure::Closed))));
    assert_eq!(read(open_small(dir.path()).archive(), 1..99), [1, 2, 3]);
}

#[test]
fn checkpoints_are_durable_and_checksummed() {
    let dir = tempfile::tempdir().unwrap();
    let store = create_small(dir.path());
    store.archive().put_checkpoint(8, b"two signatures").unwrap();
    store.archive().put_checkpoint(8, b"three signatures").unwrap();
    store.archive().put_checkpoint(16, b"").unwrap();
    drop(store);
    let store = open_small(dir.path());
    assert_eq!(store.archive().checkpoints().unwrap(), [8, 16]);
    assert_eq!(store.archive().checkpoint(8).unwrap().as_deref(), Some(&b"three signatures"[..]));
    assert_eq!(store.archive().checkpoint(16).unwrap().as_deref(), Some(&b""[..]));
    assert_eq!(store.archive().checkpoint(24).unwrap(), None);
    let path = dir.path().join("archive/checkpoints/00000000000000000008.cp");
    let mut bytes = fs::read(&path).unwrap();
    bytes[6] ^= 1;
    fs::write(&path, bytes).unwrap();
    assert!(matches!(store.archive().checkpoint(8), Err(ArchiveError::Damaged { .. })));
}
