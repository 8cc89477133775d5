//! Attack 18: the leader, or someone with a site's disk, rewrites the audit log.
//!
//! Expected: all heads from the first altered record on are different, so the signed heads that
//! sites exchange reveal it. Here records are changed, dropped, swapped and inserted.
//! `raft/node/tests/cluster/attacks.rs` tests that members compare heads, stop writes and raise the
//! alarm. `daemon/audit/src/verify/tests.rs` tests how `verbund audit verify` handles rewritten
//! exports, including one that a site has signed. The kit's tests do so with real exports.

use serde_json::json;
use verbund_attacks::world::World;
use verbund_machine::{AuditRecord, RecordedEntry, chain_start};
use verbund_model::{Command, Document, Hash};

/// Makes a few changes. Returns the chain's hash before them, and their records.
fn history(world: &mut World) -> (Hash, Vec<AuditRecord>) {
    let before = world.state.head().chain;
    let record = |number: u64| {
        let command = Command::ApplyCatalogueEntry {
            name: format!("entry-{number}").parse().unwrap(),
            organisation: "kost".parse().unwrap(),
            schema_version: 1,
            document: Document::from_value(&json!({ "number": number })).unwrap(),
        };
        let envelope = world.administrator_says(command).unwrap();
        world.now += 1;
        world.apply_bytes(&envelope.to_bytes()).record
    };
    (before, (0..12).map(record).collect())
}

fn chained(start: Hash, records: &[AuditRecord]) -> Vec<Hash> {
    let mut hash = start;
    records
        .iter()
        .map(|record| {
            hash = record.chain(&hash);
            hash
        })
        .collect()
}

#[test]
fn changed_record_changes_every_later_head() {
    let mut world = World::new().unwrap();
    let (start, honest) = history(&mut world);
    let heads = chained(start, &honest);
    assert_eq!(
        heads.last(),
        Some(&world.state.head().chain),
        "control: records and state have the same chain"
    );

    let at = 5;
    let mut time = honest.clone();
    time[at].time += 1;
    let mut outcome = honest.clone();
    outcome[at].outcome = honest[at + 1].outcome.clone();
    let mut entry = honest.clone();
    let RecordedEntry::Command(bytes) = &mut entry[at].entry else { panic!("a command") };
    *bytes.last_mut().unwrap() ^= 1;
    let mut place = honest.clone();
    place[at].at.term += 1;
    let mut dropped = honest.clone();
    dropped.remove(at);
    let mut exchanged = honest.clone();
    exchanged.swap(at, at + 1);
    let mut put_in = honest.clone();
    put_in.insert(at, honest[at - 1].clone());
    let cases = [
        ("another time", time),
        ("another outcome", outcome),
        ("another entry", entry),
        ("another place in the log", place),
        ("a dropped record", dropped),
        ("two swapped records", exchanged),
        ("an inserted record", put_in),
    ];

    for (what, records) in &cases {
        let theirs = chained(start, records);
        assert_eq!(theirs[..at], heads[..at], "{what}: an earlier head has changed");
        let same =
            theirs.iter().enumerate().skip(at).any(|(place, hash)| heads.get(place) == Some(hash));
        assert!(!same, "{what}: a later head has not changed");
    }

    // The same records do not fit the start of another federation's chain.
    assert_ne!(chain_start(world.state.genesis()), chain_start(b"another genesis"));
    assert_ne!(chained(chain_start(b"another genesis"), &honest).last(), heads.last());
}
