//! Creating and opening data directories.

use std::fs;

use crate::common::*;
use verbund_store::{Header, OpenError, Store, StoreOptions};

fn refusal(dir: &std::path::Path) -> OpenError {
    open(dir).map(|_| ()).unwrap_err()
}

#[test]
fn store_must_be_created_exactly_once() {
    let dir = tempfile::tempdir().unwrap();
    assert!(matches!(refusal(dir.path()), OpenError::NotCreated(_)));
    assert!(matches!(refusal(&dir.path().join("absent")), OpenError::NotCreated(_)));
    create(dir.path()).close().unwrap();
    let again =
        Store::create(dir.path(), header(), StoreOptions::default()).map(|_| ()).unwrap_err();
    assert!(matches!(again, OpenError::Exists(_)));
}

#[test]
fn missing_or_empty_log_is_refused() {
    for emptied in [false, true] {
        let dir = tempfile::tempdir().unwrap();
        create(dir.path()).close().unwrap();
        let log = log_file(dir.path());
        if emptied {
            fs::write(&log, b"").unwrap()
        } else {
            fs::remove_file(&log).unwrap()
        }
        assert!(matches!(refusal(dir.path()), OpenError::LogMissing { node: 7, .. }));
        let create =
            Store::create(dir.path(), header(), StoreOptions::default()).map(|_| ()).unwrap_err();
        assert!(
            matches!(create, OpenError::Exists(_)),
            "create must not replace the damaged store: {create}"
        );
        assert!(
            matches!(refusal(dir.path()), OpenError::LogMissing { .. }),
            "the damaged store must still be refused"
        );
    }
}

#[test]
fn log_without_marker_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    store.log().save_vote(b"v").unwrap();
    store.close().unwrap();
    fs::remove_file(dir.path().join("node.header")).unwrap();
    assert!(matches!(refusal(dir.path()), OpenError::HeaderDamaged(_)));
    let create =
        Store::create(dir.path(), header(), StoreOptions::default()).map(|_| ()).unwrap_err();
    assert!(matches!(create, OpenError::HeaderDamaged(_)), "{create}");
}

#[test]
fn interrupted_creation_can_be_repeated() {
    let dir = tempfile::tempdir().unwrap();
    create(dir.path()).close().unwrap();
    // Creation writes the marker last.
    fs::remove_file(dir.path().join("node.header")).unwrap();
    create(dir.path()).close().unwrap();
    open(dir.path()).unwrap();
}

#[test]
fn directory_of_another_node_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    create(dir.path()).close().unwrap();
    for wrong in [Header { node: 8, ..header() }, Header { federation: [1; 32], ..header() }] {
        let error =
            Store::open(dir.path(), wrong, StoreOptions::default()).map(|_| ()).unwrap_err();
        assert!(matches!(error, OpenError::WrongHeader { .. }), "{error}");
    }
}

#[test]
fn log_of_another_node_is_refused() {
    let (ours, theirs) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    create(ours.path()).close().unwrap();
    let other = Header { node: 8, ..header() };
    Store::create(theirs.path(), other, StoreOptions::default()).unwrap().close().unwrap();
    fs::copy(log_file(theirs.path()), log_file(ours.path())).unwrap();
    assert!(matches!(refusal(ours.path()), OpenError::WrongHeader { .. }));
}

#[test]
fn open_directory_is_locked() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    assert!(matches!(refusal(dir.path()), OpenError::Locked(_)));
    drop(store);
    open(dir.path()).unwrap();
}

#[test]
fn older_copy_of_the_log_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    append(store.log(), records(1, 0..3)).unwrap();
    store.close().unwrap();
    let old = fs::read(log_file(dir.path())).unwrap();
    let store = open(dir.path()).unwrap();
    store.log().save_vote(b"a vote that must not be forgotten").unwrap();
    store.close().unwrap();
    fs::write(log_file(dir.path()), old).unwrap();
    assert!(matches!(refusal(dir.path()), OpenError::RolledBack { .. }));
}

#[test]
fn open_removes_an_unfinished_start_of_the_archive() {
    let dir = tempfile::tempdir().unwrap();
    let starts = create(dir.path()).archive_starts();
    let (finished, unfinished) = (starts.join("1.snap"), starts.join("2.new"));
    fs::write(&finished, "state").unwrap();
    fs::write(&unfinished, "state").unwrap();

    open(dir.path()).unwrap();
    assert!(finished.exists() && !unfinished.exists());
}
