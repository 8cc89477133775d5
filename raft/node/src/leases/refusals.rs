//! The lease generations that this voter refuses permanently, on disk (lease.md 5 and 13).

use verbund_lease::{Memory, Refusal};
use verbund_store::{StoreFailure, Table, Tables};

/// Refusals by cluster.
const REFUSALS: Table<Refusal> = Table::new("refusals", 1);

/// Loads the refusals of earlier runs. If the log has entries but this table was never written,
/// refusals may be lost. Then this voter does not grant leases or sign findings.
pub(crate) fn recall(tables: &Tables, log_has_begun: bool) -> Result<Memory, StoreFailure> {
    let Some(rows) = tables.rows(&REFUSALS)? else {
        if log_has_begun {
            tracing::error!(
                "this node has lost its record of refused leases, so it grants none; replace it by a new node"
            );
            return Ok(Memory::Lost);
        }
        tables.write(&REFUSALS, [])?;
        return Ok(Memory::Intact(Vec::new()));
    };

    let refusals: Result<_, _> = rows.into_iter().map(|row| row.value).collect();
    Ok(refusals.map_or_else(
        |error| {
            tracing::error!(%error,
                "cannot read the lease refusals; this node grants no leases, replace it by a new one");
            Memory::Lost
        },
        Memory::Intact,
    ))
}

/// Writes a refusal to disk. If that fails, the process must end before it sends any statement.
pub(super) fn keep(tables: &Tables, refusal: &Refusal) -> Result<(), StoreFailure> {
    tables.write(&REFUSALS, [(refusal.cluster.as_str(), Some(refusal))])
}

#[cfg(test)]
mod tests {
    use super::*;
    use verbund_lease::Generation;
    use verbund_store::{Header, Store, StoreOptions};

    #[test]
    fn refusals_survive_a_restart() {
        let (dir, header) = (tempfile::tempdir().unwrap(), Header { node: 1, federation: [0; 32] });
        let store = Store::create(dir.path(), header, StoreOptions::default()).unwrap();
        assert_eq!(
            recall(store.tables(), true).unwrap(),
            Memory::Lost,
            "a used log without the table has lost its refusals"
        );
        assert_eq!(recall(store.tables(), false).unwrap(), Memory::Intact(Vec::new()));

        let refusal = |generation| Refusal {
            cluster: "nord-1".parse().unwrap(),
            generation: Generation(generation),
        };
        keep(store.tables(), &refusal(6)).unwrap();
        keep(store.tables(), &refusal(7)).unwrap();
        store.close().unwrap();

        let store = Store::open(dir.path(), header, StoreOptions::default()).unwrap();
        assert_eq!(recall(store.tables(), true).unwrap(), Memory::Intact(vec![refusal(7)]));

        // A row from a later release.
        let later: Table<u8> = Table::new("refusals", 9);
        store.tables().write(&later, [("nord-1", Some(&1))]).unwrap();
        assert_eq!(recall(store.tables(), true).unwrap(), Memory::Lost);
    }
}
