//! Snapshots are either complete or rejected, and restore the same state.

use verbund_machine::{LogEntry, Restore, RestoreError, State};
use verbund_model::Command;

use crate::federation::Federation;
use crate::support::build::{at, document, name};

fn busy() -> Federation {
    let mut federation = Federation::new();
    let author = federation.organisation("amt");
    let asking = federation.ask("west", "amt", "DE-NW");
    federation.admit(&asking);
    federation.ask("ost", "amt", "DE-SN");
    federation.invitation("sued", "amt");

    for number in 0..20 {
        let command = Command::ApplyCatalogueEntry {
            name: name(&format!("dienst-{number}")),
            organisation: name("amt"),
            schema_version: 1,
            // The shortest decimal form of these numbers must be parsed to exactly the same bits.
            document: document(
                r#"{"a":0.1,"b":1.7976931348623157e308,"c":2.2250738585072011e-308,"z":1,"y":[3.3333333333333335]}"#,
            ),
        };
        federation.act(&author, command);
    }

    federation
}

fn restore(records: &[Vec<u8>]) -> Result<State, RestoreError> {
    let mut restore = Restore::new();
    records.iter().try_for_each(|record| restore.push(record))?;
    restore.finish()
}

#[test]
fn restored_state_continues_like_the_original() {
    let mut federation = busy();
    let records: Vec<Vec<u8>> = federation.state.records().collect();
    let mut restored = restore(&records).unwrap();
    assert_eq!(restored.head(), federation.state.head());
    assert_eq!(restored.recompute_hash(), federation.state.head().state);
    assert_eq!((restored.time(), restored.applied(), restored.entries()), {
        let state = &federation.state;
        (state.time(), state.applied(), state.entries())
    });
    assert_eq!(restored.membership(), federation.state.membership());
    assert!(restored.records().eq(records));
    federation.index += 1;
    let first = federation.state.apply(at(federation.index), LogEntry::Blank, &federation.verifier);
    assert_eq!(restored.apply(at(federation.index), LogEntry::Blank, &federation.verifier), first);
    assert_eq!(restored.head(), federation.state.head());
}

#[test]
fn clone_is_unaffected_by_later_entries() {
    let mut federation = busy();
    let before = federation.state.clone();
    let (head, records) = (before.head(), before.records().collect::<Vec<_>>());
    federation.organisation("anderes-amt");
    assert_ne!(federation.state.head(), head);
    assert_eq!(before.head(), head);
    assert_eq!(before.recompute_hash(), head.state);
    assert!(before.records().eq(records));
}

#[test]
fn changed_records_update_a_stored_snapshot() {
    let mut federation = busy();
    let mut rows = std::collections::BTreeMap::new();
    let mut change = |before: Option<&State>, state: &State| {
        let changes: Vec<_> = state.changed_records(before).collect();
        for (name, rest) in &changes {
            match rest {
                Some(rest) => drop(rows.insert(name.clone(), rest.clone())),
                None => assert!(rows.remove(name).is_some(), "only stored rows may be removed"),
            }
        }
        let records: Vec<Vec<u8>> =
            rows.iter().map(|(name, rest)| [&name[..], rest].concat()).collect();
        assert_eq!(restore(&records).unwrap().head(), state.head());
        changes
    };

    let before = federation.state.clone();
    change(None, &before);
    assert_eq!(change(Some(&before), &before).len(), 2, "only header and trailer may be written");

    federation.organisation("anderes-amt");
    assert!(change(Some(&before), &federation.state).len() < 30);

    // In the other direction, records that the older state does not have are removed.
    assert!(change(Some(&federation.state), &before).iter().any(|(_, rest)| rest.is_none()));
}

#[test]
fn incomplete_or_damaged_snapshot_is_rejected() {
    let records: Vec<Vec<u8>> = busy().state.records().collect();
    let last = records.len() - 1;
    let edit = |change: &dyn Fn(&mut Vec<Vec<u8>>)| {
        let mut edited = records.clone();
        change(&mut edited);
        restore(&edited).unwrap_err()
    };

    assert!(restore(&records).is_ok());
    assert!(matches!(edit(&|r| drop(r.pop())), RestoreError::Cut { .. }));
    assert!(matches!(edit(&|r| r.clear()), RestoreError::Cut { records: 0 }));
    assert!(matches!(
        edit(&|r| drop(r.remove(5))),
        RestoreError::Damaged { what: "number of entries", .. }
    ));
    assert!(matches!(
        edit(&|r| drop(r.remove(0))),
        RestoreError::Order { wanted: "the header", .. }
    ));
    assert!(matches!(
        edit(&|r| r.push(r[1].clone())),
        RestoreError::Order { wanted: "nothing", .. }
    ));
    assert!(matches!(edit(&|r| r.insert(3, r[1].clone())), RestoreError::Record { record: 3, .. }));
    assert!(matches!(edit(&|r| r.insert(3, r[0].clone())), RestoreError::Order { record: 3, .. }));
    assert!(matches!(edit(&|r| r[0][1] = 99), RestoreError::Format { found: 99 }));
    assert!(matches!(edit(&|r| r[4][0] = 200), RestoreError::Record { record: 4, .. }));
    assert!(matches!(edit(&|r| r.swap(0, last)), RestoreError::Order { .. }));
    assert!(matches!(edit(&|r| r[0][2] ^= 1), RestoreError::Damaged { what: "header", .. }));

    // The order of entries in a snapshot does not matter.
    let mut turned = records.clone();
    turned[1..last].reverse();
    assert_eq!(restore(&turned).unwrap().head(), restore(&records).unwrap().head());
}

/// Readers, snapshots and the planner use their copies in other threads.
#[test]
fn state_can_be_sent_to_other_threads() {
    fn shared<T: Send + Sync + Clone + 'static>(_: &T) {}
    let federation = busy();
    shared(&federation.state);
    let (copy, head) = (federation.state.clone(), federation.state.head());
    let count = std::thread::spawn(move || (copy.head(), copy.records().count())).join().unwrap();
    assert_eq!(count, (head, federation.state.records().count()));
}
