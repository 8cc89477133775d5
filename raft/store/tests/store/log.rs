//! The log without faults: appending, reading, truncating, purging, group commit, restarts.

use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex};

use crate::common::*;
use bytes::Bytes;
use verbund_store::{LogRecord, Store, StoreFailure, StoreOptions};

/// Commits the first record alone, and holds the writer thread until the returned gate gets a message.
fn block_writer(store: &Store) -> Sender<()> {
    let ((gate, wait), (reached, at_gate)) = (channel(), channel());
    let done = Box::new(move |_| {
        reached.send(()).unwrap();
        wait.recv().unwrap();
    });

    store.log().append(records(1, 0..1), done).unwrap();
    at_gate.recv().unwrap();
    gate
}

#[test]
fn records_vote_and_committed_id_survive_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    append(store.log(), records(1, 0..5)).unwrap();
    store.log().save_vote(b"vote").unwrap();
    store.log().save_committed(id(1, 3)).unwrap();
    store.close().unwrap();

    let store = open(dir.path()).unwrap();
    assert_eq!(all(store.log()), records(1, 0..5));
    assert_eq!(store.log().vote().unwrap().as_deref(), Some(&b"vote"[..]));
    assert_eq!(
        store.log().committed().unwrap(),
        Some(id(1, 3)),
        "an orderly close keeps the committed id"
    );
    assert_eq!(store.log().last().unwrap(), Some(id(1, 4)));
    assert_eq!(store.header(), &header());
}

#[test]
fn committed_id_is_written_with_the_next_commit() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    append(store.log(), records(1, 0..2)).unwrap();
    let commits = store.log().stats().commits;
    store.log().save_committed(id(1, 1)).unwrap();
    assert_eq!(
        store.log().stats().commits,
        commits,
        "saving a committed id must not cause a commit"
    );
    append(store.log(), records(1, 2..3)).unwrap();
    let copy = copy_of(dir.path());
    assert_eq!(open(copy.path()).unwrap().log().committed().unwrap(), Some(id(1, 1)));
}

#[test]
fn committed_id_is_never_durable_before_its_record() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    let gate = block_writer(&store);

    // Two large records fill a commit, so the third is in the next one.
    let large = |index| LogRecord { id: id(1, index), payload: vec![0; 5 << 20].into() };
    let (left_behind, copies) = channel();
    let from = dir.path().to_path_buf();
    store.log().append(vec![large(1)], Box::new(|_| {})).unwrap();
    store.log().save_committed(id(1, 1)).unwrap();
    store
        .log()
        .append(vec![large(2)], Box::new(move |_| left_behind.send(copy_of(&from)).unwrap()))
        .unwrap();
    store.log().append(vec![large(3)], Box::new(|_| {})).unwrap();
    store.log().save_committed(id(1, 3)).unwrap();

    gate.send(()).unwrap();
    let killed = open(copies.recv().unwrap().path()).unwrap();
    assert_eq!(
        killed.log().last().unwrap(),
        Some(id(1, 2)),
        "the copy must have been taken between two commits"
    );
    assert_eq!(killed.log().committed().unwrap(), Some(id(1, 1)));

    store.close().unwrap();
    assert_eq!(open(dir.path()).unwrap().log().committed().unwrap(), Some(id(1, 3)));
}

#[test]
fn committed_id_without_its_record_is_dropped() {
    // Earlier releases could save the committed id before its record, or that of a record that was
    // replaced later.
    for (committed, kept) in
        [(id(1, 3), true), (id(1, 4), false), (id(2, 3), false), (id(1, 0), true)]
    {
        let dir = tempfile::tempdir().unwrap();
        let store = create(dir.path());
        append(store.log(), records(1, 0..4)).unwrap();
        store.log().purge(id(1, 1)).unwrap();
        store.log().save_committed(committed).unwrap();
        store.close().unwrap();
        let store = open(dir.path()).unwrap();
        assert_eq!(store.log().committed().unwrap(), kept.then_some(committed));
        assert_eq!(all(store.log()), records(1, 2..4));
    }
}

#[test]
fn acknowledged_records_survive_a_kill() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    for index in 0..20 {
        append(store.log(), records(2, index..index + 1)).unwrap();
        if index % 7 == 0 {
            let copy = copy_of(dir.path());
            let reopened = open(copy.path()).unwrap();
            assert_eq!(all(reopened.log()), records(2, 0..index + 1));
        }
    }
}

#[test]
fn log_is_flushed_only_without_unwritten_changes() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    assert!(store.log().is_flushed());

    let gate = block_writer(&store);
    assert!(!store.log().is_flushed(), "the queue is empty, but the writer is not done");
    gate.send(()).unwrap();
    while !store.log().is_flushed() {
        std::thread::yield_now();
    }

    store.log().save_committed(id(1, 0)).unwrap();
    assert!(!store.log().is_flushed());
}

#[test]
fn completely_truncated_log_reopens() {
    let dir = tempfile::tempdir().unwrap();
    let options = || StoreOptions { segment_bytes: 2048, ..StoreOptions::default() };
    let store = Store::create(dir.path(), header(), options()).unwrap();
    for index in 0..20 {
        append(store.log(), records(1, index..index + 1)).unwrap();
    }

    store.log().truncate_after(None).unwrap();
    store.log().flush().unwrap();
    assert!(log_files(dir.path()).len() > 1, "the log must have several files");
    store.close().unwrap();
    let store = Store::open(dir.path(), header(), options()).unwrap();
    assert_eq!(store.log().last().unwrap(), None);

    // The first record is now in a later file, but the first file is still needed.
    append(store.log(), records(2, 0..3)).unwrap();
    store.close().unwrap();
    let store = Store::open(dir.path(), header(), options()).unwrap();
    assert_eq!(all(store.log()), records(2, 0..3));

    let before = log_files(dir.path()).len();
    store.log().purge(id(2, 1)).unwrap();
    store.log().flush().unwrap();
    assert!(log_files(dir.path()).len() < before, "a purge must delete old files");
    store.close().unwrap();
    let store = Store::open(dir.path(), header(), options()).unwrap();
    assert_eq!(all(store.log()), records(2, 2..3));
}

#[test]
fn queued_appends_share_a_commit_in_order() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    let order = Arc::new(Mutex::new(Vec::new()));

    let gate = block_writer(&store);
    for index in 1..=100 {
        let order = order.clone();
        let done = Box::new(move |result: Result<(), StoreFailure>| {
            result.unwrap();
            order.lock().unwrap().push(index);
        });
        store.log().append(records(1, index..index + 1), done).unwrap();
    }

    assert_eq!(all(store.log()).len(), 101, "reads must include queued records");

    gate.send(()).unwrap();
    store.log().flush().unwrap();
    assert_eq!(*order.lock().unwrap(), (1..=100).collect::<Vec<_>>());
    let stats = store.log().stats();
    assert_eq!(stats.records, 101);
    assert!(stats.commits <= 4, "101 appends took {} commits", stats.commits);
}

#[test]
fn queued_records_are_readable_without_a_cache() {
    let dir = tempfile::tempdir().unwrap();
    let options = StoreOptions { cache_bytes: 0, ..StoreOptions::default() };
    let store = Store::create(dir.path(), header(), options).unwrap();
    let (second_gate, second_wait) = channel::<()>();
    let (reached, at_second) = channel();

    let first_gate = block_writer(&store);
    // Large enough to fill a commit.
    let large = LogRecord { id: id(1, 1), payload: vec![1; 8 << 20].into() };
    let done = Box::new(move |_| {
        reached.send(()).unwrap();
        second_wait.recv().unwrap();
    });
    store.log().append(vec![large.clone()], done).unwrap();
    store.log().append(records(1, 2..4), Box::new(|_| {})).unwrap();

    first_gate.send(()).unwrap();
    at_second.recv().unwrap();
    assert_eq!(store.log().stats().records, 2, "the last two are still queued");
    assert_eq!(all(store.log()), [records(1, 0..1), vec![large], records(1, 2..4)].concat());

    second_gate.send(()).unwrap();
    store.log().flush().unwrap();
}

#[test]
fn sequential_appends_take_one_commit_each() {
    // Control for `queued_appends_share_a_commit_in_order`.
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    for index in 0..10 {
        append(store.log(), records(1, index..index + 1)).unwrap();
    }
    assert_eq!(store.log().stats().commits, 10);
}

#[test]
fn append_refuses_gaps_and_oversized_records() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    append(store.log(), records(1, 3..5)).unwrap();
    let refuse = |records| {
        store.log().append(records, Box::new(|_| panic!("must not be called"))).unwrap_err()
    };
    assert_eq!(refuse(records(1, 6..7)), StoreFailure::OutOfOrder { expected: 5, found: 6 });
    assert_eq!(refuse(records(1, 4..5)), StoreFailure::OutOfOrder { expected: 5, found: 4 });
    let holed = vec![record(1, 5), record(1, 7)];
    assert_eq!(refuse(holed), StoreFailure::OutOfOrder { expected: 6, found: 7 });
    let big = LogRecord {
        id: id(1, 5),
        payload: Bytes::from(vec![0; verbund_store::LogStore::MAX_RECORD_BYTES + 1]),
    };
    assert!(matches!(refuse(vec![big]), StoreFailure::TooLarge { index: 5, .. }));
    assert_eq!(all(store.log()), records(1, 3..5));
}

#[test]
fn truncate_then_append_replaces_the_end() {
    for cache_bytes in [0, 1 << 20] {
        let dir = tempfile::tempdir().unwrap();
        let options = StoreOptions { cache_bytes, ..StoreOptions::default() };
        let store = Store::create(dir.path(), header(), options).unwrap();
        append(store.log(), records(1, 0..10)).unwrap();
        store.log().truncate_after(Some(4)).unwrap();
        assert_eq!(all(store.log()), records(1, 0..5));
        assert_eq!(store.log().last().unwrap(), Some(id(1, 4)));
        let waiting = append_later(store.log(), records(2, 5..7));
        let expected = [records(1, 0..5), records(2, 5..7)].concat();
        assert_eq!(all(store.log()), expected, "queued records must be readable");
        waiting.recv().unwrap().unwrap();
        assert_eq!(all(store.log()), expected, "durable records must be readable");
        store.close().unwrap();
        assert_eq!(all(open(dir.path()).unwrap().log()), expected);
    }
}

#[test]
fn purge_can_go_past_the_last_record() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    append(store.log(), records(1, 0..10)).unwrap();
    store.log().purge(id(1, 3)).unwrap();
    assert_eq!(all(store.log()), records(1, 4..10));
    store.log().purge(id(1, 2)).unwrap();
    assert_eq!(store.log().purged().unwrap(), Some(id(1, 3)), "the purged id must not go back");
    store.close().unwrap();

    let store = open(dir.path()).unwrap();
    assert_eq!(
        (store.log().purged().unwrap(), all(store.log())),
        (Some(id(1, 3)), records(1, 4..10))
    );
    // As after installing a snapshot up to index 50.
    store.log().purge(id(5, 50)).unwrap();
    assert_eq!((store.log().last().unwrap(), all(store.log())), (Some(id(5, 50)), vec![]));
    append(store.log(), records(5, 51..53)).unwrap();
    store.close().unwrap();
    let store = open(dir.path()).unwrap();
    assert_eq!(
        (store.log().purged().unwrap(), all(store.log())),
        (Some(id(5, 50)), records(5, 51..53))
    );
}

#[test]
fn limited_read_returns_at_least_one_record() {
    for cache_bytes in [0, 40, 1 << 20] {
        let dir = tempfile::tempdir().unwrap();
        let options = StoreOptions { cache_bytes, ..StoreOptions::default() };
        let store = Store::create(dir.path(), header(), options).unwrap();
        append(store.log(), records(1, 0..6)).unwrap();
        store.log().flush().unwrap();
        let each = record(1, 0).payload.len();
        for (limit, expected) in
            [(0, 1), (each - 1, 1), (each, 1), (2 * each, 2), (5 * each + 1, 5), (usize::MAX, 6)]
        {
            assert_eq!(
                store.log().read(0..6, limit).unwrap(),
                records(1, 0..expected),
                "{cache_bytes} {limit}"
            );
        }
        assert_eq!(store.log().read(2..4, usize::MAX).unwrap(), records(1, 2..4));
        assert_eq!(store.log().read(4..100, usize::MAX).unwrap(), records(1, 4..6));
        assert_eq!(store.log().read(6..100, usize::MAX).unwrap(), vec![]);
    }
}

#[test]
fn cached_record_releases_its_receive_buffer() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    let buffer = Bytes::from(vec![5; 1 << 20]);
    let slice = buffer.slice(10..20);
    append(store.log(), vec![LogRecord { id: id(1, 0), payload: slice.clone() }]).unwrap();
    drop(slice);
    assert!(buffer.is_unique(), "the cache still holds the receive buffer");
}

#[test]
fn log_handle_fails_after_the_store_is_dropped() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    let log = store.log().clone();
    append(&log, records(1, 0..3)).unwrap();
    drop(store);
    assert_eq!(log.save_vote(b"x"), Err(StoreFailure::Closed));
    assert!(log.read(0..3, usize::MAX).is_err());
    open(dir.path()).unwrap();
}

#[test]
fn purged_files_are_removed_and_ignored_if_they_reappear() {
    let dir = tempfile::tempdir().unwrap();
    let options =
        || StoreOptions { segment_bytes: 4096, cache_bytes: 0, ..StoreOptions::default() };
    let store = Store::create(dir.path(), header(), options()).unwrap();
    store.log().save_vote(b"kept").unwrap();
    for index in 0..40 {
        append(store.log(), records(1, index..index + 1)).unwrap();
    }
    let before = log_files(dir.path());
    let oldest = std::fs::read(&before[0]).unwrap();

    store.log().purge(id(1, 30)).unwrap();
    store.log().flush().unwrap();
    let after = log_files(dir.path());
    assert!(after.len() < before.len() && after.len() > 1, "{} then {}", before.len(), after.len());
    assert_eq!(all(store.log()), records(1, 31..40), "records must be readable from the files");
    store.close().unwrap();

    // A power loss can restore the name of a removed file.
    std::fs::write(&before[0], oldest).unwrap();
    let store = Store::open(dir.path(), header(), options()).unwrap();
    assert_eq!(all(store.log()), records(1, 31..40));
    assert_eq!(
        store.log().vote().unwrap().as_deref(),
        Some(&b"kept"[..]),
        "a purge must keep the vote"
    );
    assert_eq!(store.log().purged().unwrap(), Some(id(1, 30)));
    assert_eq!(log_files(dir.path()), after);
}

#[test]
fn oversized_record_gets_its_own_file() {
    let dir = tempfile::tempdir().unwrap();
    let options =
        || StoreOptions { segment_bytes: 4096, cache_bytes: 0, ..StoreOptions::default() };
    let store = Store::create(dir.path(), header(), options()).unwrap();
    let large = LogRecord { id: id(1, 3), payload: vec![7; 100_000].into() };
    append(store.log(), records(1, 0..3)).unwrap();
    append(store.log(), vec![large.clone()]).unwrap();
    append(store.log(), records(1, 4..9)).unwrap();
    let expected = [records(1, 0..3), vec![large], records(1, 4..9)].concat();
    assert_eq!(all(store.log()), expected);
    store.close().unwrap();
    assert_eq!(all(Store::open(dir.path(), header(), options()).unwrap().log()), expected);
}
