//! Snapshots, which arrive from a leader and in backups.

use verbund_identity::sha256;
use verbund_machine::{Restore, RestoreError, State};
use verbund_model::Hash;
use verbund_node::fuzzing::{read_snapshot, write_snapshot};

use crate::Target;
use crate::federation::Federation;
use crate::market::Market;

/// A changed stream is rejected, in whatever pieces it arrives.
pub fn stream() -> Target {
    let state = Federation::new().state;
    let real = write_snapshot(&state);
    Target::new([real.clone()], move |input| {
        let read = |size| read_snapshot(&state, input.chunks(size)).ok().map(|state| state.head());
        let whole = read(usize::MAX);
        assert_eq!(read(1 + input.len() % 97), whole);
        assert_eq!(whole, (input == real).then(|| state.head()));
        whole.is_some()
    })
}

/// A sender can replace a record and correct the hashes. The first byte of the input chooses the
/// record.
pub fn row() -> Target {
    let mut market = Market::new();
    market.activate(&[]);
    let mut records: Vec<Vec<u8>> = market.scenario.federation.state.records().collect();
    records.pop();
    // One record of each table is enough.
    records.dedup_by_key(|record| record[0]);

    let seeds: Vec<Vec<u8>> =
        (0..).zip(&records).map(|(number, record)| [&[number], &record[..]].concat()).collect();
    Target::new(seeds, move |input| {
        let Some((number, record)) = input.split_first() else { return false };
        let mut forged: Vec<&[u8]> = records.iter().map(Vec::as_slice).collect();
        forged[usize::from(*number) % records.len()] = record;

        let Err(RestoreError::Damaged { what: "state hash", found, .. }) =
            restore(&forged, Hash([0; 32]))
        else {
            return false;
        };
        let Ok(state) = restore(&forged, found.parse().unwrap()) else { return false };
        assert_eq!(state.recompute_hash(), state.head().state);
        true
    })
}

/// Restores a header and rows, with a trailer that names this hash of the state.
fn restore(records: &[&[u8]], hash: Hash) -> Result<State, RestoreError> {
    let trailer = postcard::serialize_with_flavor(
        &(records.len() as u64 - 1, hash, sha256(records[0])),
        vec![0xff],
    )
    .unwrap();
    let mut restore = Restore::new();
    records.iter().try_for_each(|record| restore.push(record))?;
    restore.push(&trailer)?;
    restore.finish()
}
