//! Transferring a store with its whole log to another node id, also after interruptions.

use std::fs;
use std::path::Path;

use crate::common::*;
use verbund_store::{Header, LogId, LogRecord, OpenError, Store, StoreOptions};

fn founder() -> Header {
    Header { node: (1 << 32) | 1, ..header() }
}

fn founding(index: u64) -> LogRecord {
    LogRecord { id: LogId { term: 9, node: founder().node, index }, payload: "founding".into() }
}

fn hand_over(dir: &Path, record: &LogRecord) -> Result<(), OpenError> {
    Store::hand_over(dir, (header(), founder()), record, b"new vote", &StoreOptions::default())
}

/// A store with records 1 to 40 in several files.
fn filled(dir: &Path) {
    let options = StoreOptions { segment_bytes: 1 << 16, ..StoreOptions::default() };
    let store = Store::create(dir, header(), options).unwrap();
    for index in 1..=40 {
        let large = LogRecord { id: id(3, index), payload: vec![b'x'; 10_000].into() };
        append(store.log(), vec![large]).unwrap();
    }
    store.log().save_vote(b"old vote").unwrap();
    store.log().save_committed(id(3, 30)).unwrap();
    store.close().unwrap();
    assert!(log_files(dir).len() > 1);
}

fn check(dir: &Path) {
    let old = Store::open(dir, header(), StoreOptions::default()).map(|_| ()).unwrap_err();
    assert!(
        matches!(old, OpenError::WrongHeader { .. }),
        "the old node id must not open the store again: {old}"
    );
    let store = Store::open(dir, founder(), StoreOptions::default()).unwrap();
    let records = all(store.log());
    assert_eq!(records.len(), 41);
    assert!(
        records[..40].iter().all(|record| record.id.term == 3 && record.payload.len() == 10_000)
    );
    assert_eq!(records[40], founding(41));
    assert_eq!(store.log().vote().unwrap().unwrap()[..], b"new vote"[..]);
    assert_eq!(store.log().committed().unwrap(), Some(id(3, 30)));
    // The log can be continued.
    append(
        store.log(),
        vec![LogRecord { id: LogId { index: 42, ..founding(41).id }, payload: "next".into() }],
    )
    .unwrap();
    store.close().unwrap();
}

#[test]
fn new_node_id_takes_over_the_whole_log() {
    let dir = tempfile::tempdir().unwrap();
    filled(dir.path());
    hand_over(dir.path(), &founding(41)).unwrap();
    // Repeating it changes nothing.
    hand_over(dir.path(), &founding(41)).unwrap();
    check(dir.path());
}

#[test]
fn refused_hand_over_changes_nothing() {
    let dir = tempfile::tempdir().unwrap();
    assert!(matches!(hand_over(dir.path(), &founding(41)), Err(OpenError::NotCreated(_))));
    filled(dir.path());
    for index in [40, 42] {
        assert!(
            matches!(hand_over(dir.path(), &founding(index)), Err(OpenError::DamagedLog { .. })),
            "{index}"
        );
    }
    let other = Header { node: 8, ..header() };
    let refused = Store::hand_over(
        dir.path(),
        (other, founder()),
        &founding(41),
        b"v",
        &StoreOptions::default(),
    );
    assert!(matches!(refused, Err(OpenError::WrongHeader { .. })));
    // The store is unchanged.
    let store = open(dir.path()).unwrap();
    assert_eq!(
        (all(store.log()).len(), &store.log().vote().unwrap().unwrap()[..]),
        (40, &b"old vote"[..])
    );
    let busy = hand_over(dir.path(), &founding(41)).unwrap_err();
    assert!(matches!(busy, OpenError::Locked(_)), "{busy}");
}

#[test]
fn interrupted_hand_over_can_be_repeated() {
    // Interrupted after the new file got its name: before the old files were removed, or before the
    // marker was written.
    for old_files_are_gone in [false, true] {
        let dir = tempfile::tempdir().unwrap();
        filled(dir.path());
        let before: Vec<_> = log_files(dir.path())
            .into_iter()
            .map(|path| (fs::read(&path).unwrap(), path))
            .collect();
        let marker = fs::read(dir.path().join("node.header")).unwrap();
        let sidecar = fs::read(dir.path().join("log.state")).unwrap();

        hand_over(dir.path(), &founding(41)).unwrap();
        fs::write(dir.path().join("node.header"), marker).unwrap();
        fs::write(dir.path().join("log.state"), sidecar).unwrap();
        if !old_files_are_gone {
            before.iter().for_each(|(bytes, path)| fs::write(path, bytes).unwrap());
        }

        let halfway = open(dir.path()).map(|_| ()).unwrap_err();
        assert!(
            matches!(halfway, OpenError::WrongHeader { .. }),
            "the old node id must not open a half-finished hand-over: {halfway}"
        );

        // Only the same record can complete it.
        assert!(hand_over(dir.path(), &founding(42)).is_err());
        hand_over(dir.path(), &founding(41)).unwrap();
        check(dir.path());
    }

    // Interrupted before the new file got its name.
    let dir = tempfile::tempdir().unwrap();
    filled(dir.path());
    fs::write(dir.path().join("log.copy"), b"half").unwrap();
    hand_over(dir.path(), &founding(41)).unwrap();
    check(dir.path());
}
