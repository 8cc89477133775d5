//! The state's image: atomic writes and replacements, and disk space reserved for the log.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::common::*;
use verbund_store::fault::FaultDisk;
use verbund_store::{Image, ImageError, OpenError, Store, StoreFailure, StoreOptions};

/// Number of rows. Together they take many database pages.
const ROWS: u64 = 40;

type Rows = BTreeMap<Vec<u8>, (u32, Vec<u8>)>;

fn rows(image: &Image) -> Rows {
    let mut rows = Rows::new();
    let take = |key: &[u8], version, row: &[u8]| {
        assert!(
            rows.last_key_value().is_none_or(|(last, _)| &last[..] < key),
            "rows must come in order"
        );
        rows.insert(key.to_vec(), (version, row.to_vec()));
        Ok(())
    };
    image.read(take).unwrap();
    rows
}

/// The rows after write number `write`. Each write puts its number into all rows, removes one row,
/// and adds back the one that the previous write removed.
fn state(write: u64) -> Rows {
    let row = |number: u64| {
        (number.to_be_bytes().to_vec(), (1, vec![write as u8; 3000 + number as usize]))
    };
    if write == 0 {
        Rows::new()
    } else {
        (0..ROWS).filter(|number| *number != write % ROWS).map(row).collect()
    }
}

fn write(image: &Image, number: u64) -> Result<(), ImageError> {
    let gone = ((number % ROWS).to_be_bytes().to_vec(), None);
    image.write(1, state(number).into_iter().map(|(key, (_, row))| (key, Some(row))).chain([gone]))
}

#[test]
fn rows_survive_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    let image = store.image().clone();
    assert!(rows(&image).is_empty());
    write(&image, 1).unwrap();
    write(&image, 2).unwrap();
    assert_eq!(rows(&image), state(2));
    image.write(2, [(b"later".to_vec(), Some(b"form".to_vec()))]).unwrap();
    store.close().unwrap();
    assert!(matches!(write(&image, 3), Err(ImageError::Store(StoreFailure::Closed))));
    let mut found = rows(open(dir.path()).unwrap().image());
    assert_eq!(found.remove(&b"later"[..]), Some((2, b"form".to_vec())));
    assert_eq!(found, state(2));
}

#[test]
fn reader_can_stop_early() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    write(store.image(), 1).unwrap();
    let refused = store.image().read(|_, _, _| Err(io::Error::other("enough"))).unwrap_err();
    assert_eq!(refused.to_string(), "enough");
    write(store.image(), 2).unwrap();
}

#[test]
fn writes_are_atomic_under_power_loss() {
    let mut seen = std::collections::BTreeSet::new();

    for (at_sync, seed) in (1..=12).flat_map(|at_sync| (0..5).map(move |seed| (at_sync, seed))) {
        let dir = tempfile::tempdir().unwrap();
        let disk = FaultDisk::new();
        let mut options = with_fault(&disk);
        let fatal = watch_fatal(&mut options);
        let store = Store::create(dir.path(), header(), options).unwrap();

        disk.image().power_off_at_sync(at_sync);
        let written =
            (1..).take_while(|number| write(store.image(), *number).is_ok()).count() as u64;
        assert_eq!(fatal.lock().unwrap().len(), 1, "a store that cannot write must stop");
        drop(store);
        lose_power(&disk.image(), dir.path(), "state.redb", seed);

        let found = rows(open(dir.path()).unwrap().image());
        assert!(
            found == state(written) || found == state(written + 1),
            "{at_sync} {seed}: not the state of write {written}"
        );
        seen.insert(written);
    }

    assert!(seen.len() > 3, "the power was lost only after {seen:?} writes");
}

#[test]
fn damaged_or_missing_image_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    write(store.image(), 7).unwrap();
    append(store.log(), records(1, 0..3)).unwrap();
    store.log().purge(id(1, 1)).unwrap();
    store.close().unwrap();

    let path = dir.path().join("state.redb");
    let whole = fs::read(&path).unwrap();
    let at = whole.windows(3000).position(|bytes| bytes.iter().all(|byte| *byte == 7)).unwrap();
    let mut damaged = whole.clone();
    damaged[at] ^= 1;

    for wrong in [Some(&damaged[..]), Some(b""), Some(b"no database"), None] {
        match wrong {
            Some(wrong) => fs::write(&path, wrong).unwrap(),
            None => fs::remove_file(&path).unwrap(),
        }
        let refused = open(dir.path()).map(|_| ()).unwrap_err();
        assert!(matches!(refused, OpenError::Image { .. }), "{refused}");
    }

    fs::write(&path, whole).unwrap();
    assert_eq!(
        rows(open(dir.path()).unwrap().image()),
        state(7),
        "control: an undamaged image opens"
    );
}

#[test]
fn complete_log_allows_a_missing_image() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    write(store.image(), 7).unwrap();
    append(store.log(), records(1, 0..3)).unwrap();
    store.close().unwrap();
    fs::remove_file(dir.path().join("state.redb")).unwrap();
    assert!(rows(open(dir.path()).unwrap().image()).is_empty());
}

/// Creates a store whose disk is low below 1 GiB. Returns it with its free bytes.
fn with_free_space(dir: &Path) -> (Store, Arc<AtomicU64>) {
    let free = Arc::new(AtomicU64::new(1 << 40));
    let seen = free.clone();
    let free_space = Arc::new(move |_: &Path| Ok(seen.load(Ordering::SeqCst)));
    let options = StoreOptions { low_water: 1 << 30, free_space, ..StoreOptions::default() };
    (Store::create(dir, header(), options).unwrap(), free)
}

#[test]
fn image_leaves_disk_space_for_the_log() {
    let dir = tempfile::tempdir().unwrap();
    let (store, free) = with_free_space(dir.path());
    write(store.image(), 1).unwrap();

    free.store(1 << 29, Ordering::SeqCst);
    let refused = write(store.image(), 2);
    assert!(matches!(refused, Err(ImageError::NoRoom { free: 0x2000_0000 })), "{refused:?}");

    // The same happens if the space runs out during a write.
    free.store(1 << 40, Ordering::SeqCst);
    let rest = (0..2000_u64).map(|number| {
        if number == 1000 {
            free.store(1 << 29, Ordering::SeqCst);
        }
        (number.to_be_bytes().to_vec(), Some(vec![0; 3000]))
    });
    assert!(matches!(store.image().write(1, rest), Err(ImageError::NoRoom { .. })));
    assert_eq!(rows(store.image()), state(1), "a refused write must not change the image");
    append(store.log(), records(1, 0..1)).unwrap();

    free.store(1 << 40, Ordering::SeqCst);
    write(store.image(), 2).unwrap();
    assert_eq!(rows(store.image()), state(2));
}

/// Enough rows for several transactions of a replacement.
fn large_state() -> Rows {
    (0..700_u64).map(|number| (number.to_be_bytes().to_vec(), (1, vec![0xee; 3000]))).collect()
}

fn pairs(rows: Rows) -> impl Iterator<Item = (Vec<u8>, Vec<u8>)> {
    rows.into_iter().map(|(key, (_, row))| (key, row))
}

fn has_part(dir: &Path) -> bool {
    dir.join("state.redb.part").exists()
}

#[test]
fn replacement_removes_deleted_rows_from_the_file() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    let is_in_file = || {
        let file = fs::read(dir.path().join("state.redb")).unwrap();
        file.windows(16).any(|bytes| bytes == b"erika-mustermann")
    };

    write(store.image(), 1).unwrap();
    store.image().write(1, [(b"user".to_vec(), Some(b"erika-mustermann".to_vec()))]).unwrap();
    store.image().write(1, [(b"user".to_vec(), None)]).unwrap();
    assert!(is_in_file(), "control: a free page keeps the deleted row");

    store.image().replace(1, pairs(rows(store.image()))).unwrap();
    assert!(!is_in_file() && !has_part(dir.path()));
    assert_eq!(rows(store.image()), state(1));
}

#[test]
fn writes_after_a_replacement_survive_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());

    store.image().replace(1, pairs(state(1))).unwrap();
    write(store.image(), 2).unwrap();
    store.close().unwrap();

    assert_eq!(rows(open(dir.path()).unwrap().image()), state(2));
}

#[test]
fn replacement_is_atomic_under_power_loss() {
    for at_sync in 1.. {
        let (dir, disk) = (tempfile::tempdir().unwrap(), FaultDisk::new());
        let store = Store::create(dir.path(), header(), with_fault(&disk)).unwrap();
        write(store.image(), 1).unwrap();

        disk.image().power_off_at_sync(at_sync);
        let is_replaced = store.image().replace(1, pairs(large_state())).is_ok();
        drop(store);
        lose_power(&disk.image(), dir.path(), "state.redb", at_sync);

        let expected = if is_replaced { large_state() } else { state(1) };
        assert!(rows(open(dir.path()).unwrap().image()) == expected, "sync {at_sync}");

        if is_replaced {
            assert!(at_sync > 6, "three transactions need more syncs than {at_sync}");
            break;
        }
    }
}

#[test]
fn open_removes_an_unfinished_replacement() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    write(store.image(), 1).unwrap();
    store.close().unwrap();
    fs::write(dir.path().join("state.redb.part"), "erika-mustermann").unwrap();

    assert_eq!(rows(open(dir.path()).unwrap().image()), state(1));
    assert!(!has_part(dir.path()));
}

#[test]
fn failed_replacement_keeps_the_old_file_in_use() {
    let (dir, disk) = (tempfile::tempdir().unwrap(), FaultDisk::new());
    let store = Store::create(dir.path(), header(), with_fault(&disk)).unwrap();
    write(store.image(), 1).unwrap();

    disk.image().short_write(20);
    store.image().replace(1, pairs(large_state())).unwrap_err();

    assert!(rows(store.image()) == state(1) && !has_part(dir.path()));
    write(store.image(), 2).unwrap();
}

#[test]
fn store_stops_if_the_new_name_is_not_durable() {
    let (dir, disk) = (tempfile::tempdir().unwrap(), FaultDisk::new());
    let store = Store::create(dir.path(), header(), with_fault(&disk)).unwrap();

    disk.fail_plain_sync(1);
    store.image().replace(1, pairs(state(1))).unwrap_err();

    assert!(matches!(write(store.image(), 2), Err(ImageError::Store(_))));
}

#[test]
fn replacement_ends_before_the_disk_is_low() {
    let dir = tempfile::tempdir().unwrap();
    let (store, free) = with_free_space(dir.path());
    write(store.image(), 1).unwrap();

    let filling = pairs(large_state()).inspect(|_| free.store(1 << 30, Ordering::SeqCst));
    let refused = store.image().replace(1, filling).unwrap_err();

    assert!(refused.to_string().contains("not enough disk space"), "{refused}");
    assert!(!has_part(dir.path()));
    assert_eq!(rows(store.image()), state(1));
}

#[test]
fn closing_ends_a_replacement() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    write(store.image(), 1).unwrap();
    let (image, (begin, begun)) = (store.image().clone(), std::sync::mpsc::channel());

    let replacing = std::thread::spawn(move || {
        // The same key keeps the file small.
        let endless = std::iter::repeat_with(|| (b"key".to_vec(), vec![0; 3000]));
        image.replace(1, endless.inspect(|_| begin.send(()).unwrap()))
    });
    begun.recv().unwrap();
    store.close().unwrap();

    replacing.join().unwrap().unwrap_err();
    assert!(!has_part(dir.path()));
    assert_eq!(rows(open(dir.path()).unwrap().image()), state(1));
}
