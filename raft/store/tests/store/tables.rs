//! Tables: durable rows in several versions, and the upgrade from older formats.

use std::fs;
use std::path::{Path, PathBuf};

use crate::common::*;
use serde_json::{Value, json};
use verbund_store::fault::FaultDisk;
use verbund_store::{OpenError, Store, StoreFailure, StoreOptions, Table, Tables};

const NAMES: Table<String> = Table::new("names", 1);

fn names(tables: &Tables) -> Vec<(String, String)> {
    let rows = tables.rows(&NAMES).unwrap().unwrap_or_default();
    rows.into_iter().map(|row| (row.key, row.value.unwrap())).collect()
}

fn name(number: u64) -> (String, String) {
    (format!("{number:03}"), "x".repeat(1000))
}

fn put(tables: &Tables, (key, value): &(String, String)) -> Result<(), StoreFailure> {
    tables.write(&NAMES, [(&key[..], Some(value))])
}

#[test]
fn rows_survive_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    let tables = store.tables().clone();
    assert!(tables.rows(&NAMES).unwrap().is_none());
    tables.write(&NAMES, []).unwrap();
    assert!(tables.rows(&NAMES).unwrap().unwrap().is_empty(), "the table must exist and be empty");
    let (one, other) = ("one".to_owned(), "other".to_owned());
    tables.write(&NAMES, [("b", Some(&one)), ("a", Some(&one))]).unwrap();
    tables.write(&NAMES, [("b", None), ("c", None), ("a", Some(&other))]).unwrap();
    store.close().unwrap();
    assert_eq!(tables.rows(&NAMES).unwrap_err(), StoreFailure::Closed);
    assert_eq!(tables.write(&NAMES, []).unwrap_err(), StoreFailure::Closed);
    assert_eq!(names(open(dir.path()).unwrap().tables()), [("a".to_owned(), other)]);
}

#[test]
fn newer_table_version_reads_older_rows() {
    const SECOND: Table<Vec<String>> =
        Table::new("names", 2).reading(|version, json| match version {
            1 => Ok(vec![serde_json::from_slice(json)?]),
            _ => Err(serde::de::Error::custom("unknown")),
        });
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    let tables = store.tables();
    tables.write(&NAMES, [("old", Some(&"one".to_owned()))]).unwrap();
    tables.write(&SECOND, [("new", Some(&vec!["two".to_owned()]))]).unwrap();
    let rows = tables.rows(&SECOND).unwrap().unwrap();
    let rows: Vec<_> = rows.into_iter().map(|row| row.value.unwrap().concat()).collect();
    assert_eq!(rows, ["two", "one"]);
    // The older version reports the row that it cannot read, and reads the others.
    let rows = tables.rows(&NAMES).unwrap().unwrap();
    assert!(rows[0].value.as_ref().unwrap_err().to_string().contains("version 2"));
    assert_eq!(rows[1].value.as_ref().unwrap(), "one");
}

#[test]
fn written_rows_survive_power_loss() {
    for (at_sync, seed) in (1..=9).flat_map(|at_sync| (0..5).map(move |seed| (at_sync, seed))) {
        let dir = tempfile::tempdir().unwrap();
        let disk = FaultDisk::new();
        let mut options = with_fault(&disk);
        let fatal = watch_fatal(&mut options);
        let store = Store::create(dir.path(), header(), options).unwrap();
        disk.tables().power_off_at_sync(at_sync);
        let written =
            (0..).take_while(|number| put(store.tables(), &name(*number)).is_ok()).count() as u64;
        assert_eq!(fatal.lock().unwrap().len(), 1, "a store that cannot write must stop");
        assert!(matches!(put(store.tables(), &name(0)), Err(StoreFailure::Poisoned { .. })));
        drop(store);
        lose_power(&disk.tables(), dir.path(), "node.redb", seed);
        let found = names(open(dir.path()).unwrap().tables());
        let all = |count: u64| (0..count).map(name).collect::<Vec<_>>();
        assert!(
            found == all(written) || found == all(written + 1),
            "{at_sync} {seed}: {} {written}",
            found.len()
        );
    }
}

#[test]
fn only_a_missing_database_is_recreated() {
    let dir = tempfile::tempdir().unwrap();
    let store = create(dir.path());
    put(store.tables(), &name(1)).unwrap();
    store.close().unwrap();
    let path = dir.path().join("node.redb");
    let whole = fs::read(&path).unwrap();
    let at = whole.windows(1000).position(|bytes| bytes.iter().all(|byte| *byte == b'x')).unwrap();
    let mut damaged = whole.clone();
    damaged[at] ^= 1;
    for wrong in [&damaged[..], b"", b"no database"] {
        fs::write(&path, wrong).unwrap();
        let refused = open(dir.path()).map(|_| ()).unwrap_err();
        assert!(matches!(refused, OpenError::Tables { .. }), "{refused}");
    }
    fs::remove_file(&path).unwrap();
    assert!(open(dir.path()).unwrap().tables().rows(&NAMES).unwrap().is_none());
}

/// Copies a directory that an earlier release wrote. Formats 2 and 3 contain the same rows.
fn of_format(format: u32) -> tempfile::TempDir {
    fn copy(from: PathBuf, to: &Path) {
        fs::create_dir_all(to).unwrap();
        for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
            let to = to.join(entry.file_name());
            if entry.path().is_dir() {
                copy(entry.path(), &to)
            } else {
                fs::copy(entry.path(), to).map(drop).unwrap()
            }
        }
    }
    let dir = tempfile::tempdir().unwrap();
    copy(Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/formats/{format}")), dir.path());
    dir
}

fn open_old(dir: &Path, options: StoreOptions) -> Result<Store, OpenError> {
    let header = Store::header_of(dir).unwrap().unwrap();
    Store::open(dir, header, options)
}

/// All rows of the four tables.
fn everything(store: &Store) -> Value {
    let rows = |name| {
        let rows = store.tables().rows::<Value>(&Table::new(name, 1)).unwrap();
        rows.map(|rows| {
            rows.into_iter()
                .map(|row| (row.key, row.value.unwrap()))
                .collect::<serde_json::Map<_, _>>()
        })
    };
    json!({ "refusals": rows("refusals"), "heads": rows("heads"), "directives": rows("directives"), "receipts": rows("receipts") })
}

#[test]
fn formats_2_and_3_open_with_equal_rows() {
    let expected = everything(&open_old(of_format(3).path(), StoreOptions::default()).unwrap());
    assert_eq!(expected["refusals"]["sued-1"], json!({ "cluster": "sued-1", "generation": 1 }));
    assert_eq!(expected["heads"].as_object().unwrap().keys().collect::<Vec<_>>(), ["1", "3"]);
    let (hash, directive) = expected["directives"].as_object().unwrap().iter().next().unwrap();
    assert!(directive["signed"]["payload"].is_string() && directive.get("v").is_none());
    assert_eq!(expected["receipts"][hash].as_array().unwrap().len(), 3);
    let dir = of_format(2);
    let records = {
        let store = open_old(dir.path(), StoreOptions::default()).unwrap();
        assert_eq!(everything(&store), expected);
        all(store.log()).len()
    };
    assert!(records > 90, "the log must be unchanged: {records} records");
    assert!(!dir.path().join("refusals.json").exists() && !dir.path().join("directives").exists());
    assert_eq!(everything(&open_old(dir.path(), StoreOptions::default()).unwrap()), expected);
}

/// The daemon that wrote this directory had founded a federation, excluded one of three sites, and
/// stopped in an orderly way.
#[test]
fn released_format_4_directory_opens() {
    let dir = of_format(4);
    let store = open_old(dir.path(), StoreOptions::default()).unwrap();

    let log = all(store.log());
    assert_eq!((log.first().unwrap().id.index, log.last().unwrap().id.index), (0, 64));
    let records = store.archive().read(0..65).unwrap().map(Result::unwrap).count();
    assert_eq!(records, 65);

    let mut rows = 0;
    let count = |_: &[u8], version, _: &[u8]| {
        rows += u32::from(version == 1);
        Ok(())
    };
    store.image().read(count).unwrap();
    assert_eq!(rows, 148);

    let tables = everything(&store);
    let keys = |name: &str| {
        tables[name].as_object().unwrap().keys().cloned().collect::<Vec<_>>().join(" ")
    };
    assert_eq!((keys("refusals"), keys("heads")), ("sued-1".to_owned(), "2 3".to_owned()));
    let hash = keys("directives");
    assert_eq!(tables["directives"][&hash]["signed"]["signatures"].as_array().unwrap().len(), 2);
    assert_eq!(tables["receipts"][&hash].as_array().unwrap().len(), 2);

    let lists = store.tables().rows::<Value>(&Table::new("revocation-lists", 1)).unwrap().unwrap();
    assert!(lists.iter().all(|row| row.value.is_ok()) && lists.len() == 3);
}

#[test]
fn interrupted_upgrade_can_be_repeated() {
    let expected = everything(&open_old(of_format(3).path(), StoreOptions::default()).unwrap());
    let mut interrupted = 0;

    // The nth sync of a plain file or directory fails, or the power fails at the nth sync of the
    // database.
    for (nth, of_database) in (1..=12).flat_map(|nth| [(nth, false), (nth, true)]) {
        let dir = of_format(2);
        let disk = FaultDisk::new();
        if of_database {
            disk.tables().power_off_at_sync(nth)
        } else {
            disk.fail_plain_sync(nth)
        }

        let opened = open_old(dir.path(), with_fault(&disk)).map(|store| everything(&store));
        interrupted += usize::from(opened.is_err());
        let is_new = fs::read_to_string(dir.path().join("node.header"))
            .unwrap()
            .starts_with("verbund-store 3");
        if !is_new {
            assert!(
                dir.path().join("refusals.json").exists(),
                "old files must stay until the rows are durable"
            );
        }

        if of_database {
            lose_power(&disk.tables(), dir.path(), "node.redb", nth);
        }
        let again = open_old(dir.path(), StoreOptions::default()).unwrap();
        assert_eq!(everything(&again), expected, "{nth} {of_database}");
        assert!(!dir.path().join("heads.json").exists());
    }

    assert!(interrupted > 8, "only {interrupted} were interrupted");
}

#[test]
fn upgrade_skips_a_damaged_file() {
    let dir = of_format(2);
    fs::write(dir.path().join("refusals.json"), b"[{").unwrap();
    let found = everything(&open_old(dir.path(), StoreOptions::default()).unwrap());
    assert!(found["refusals"].is_null(), "lost refusals must not look like an empty table");
    assert_eq!(found["heads"].as_object().unwrap().len(), 2);
    assert!(dir.path().join("refusals.unusable").exists());
}

#[test]
fn newer_format_is_refused_with_its_release() {
    let dir = tempfile::tempdir().unwrap();
    create(dir.path()).close().unwrap();
    let text = fs::read_to_string(dir.path().join("node.header")).unwrap();
    let body = text.split_once("checksum").unwrap().0.replace("verbund-store 4", "verbund-store 5");
    let later = format!("{body}checksum {:08x}\n", crc32fast::hash(body.as_bytes()));
    fs::write(dir.path().join("node.header"), later).unwrap();
    fs::write(dir.path().join("release"), "7.8.9\n").unwrap();
    let refused = open(dir.path()).map(|_| ()).unwrap_err();
    assert!(matches!(refused, OpenError::OtherFormat { found: 5, newest: 4, .. }));
    assert!(refused.to_string().contains("verbund 7.8.9"), "{refused}");
}
