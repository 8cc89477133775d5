//! The newest head of every other node, on disk. If a node restarts with an old copy of its disk,
//! other nodes send it the newest head that it has signed. Its own signature proves the head.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use verbund_identity::SignedHead;
use verbund_model::NodeId;
use verbund_store::{StoreFailure, Table, Tables};

/// Heads by node.
const HEADS: Table<SignedHead> = Table::new("heads", 1);

#[derive(Debug, Default)]
struct NewestHeads {
    heads: BTreeMap<NodeId, SignedHead>,
    /// The nodes whose newest head is not on disk yet.
    changed: BTreeSet<NodeId>,
    written: Option<Instant>,
}

#[derive(Debug)]
pub(super) struct Witness {
    tables: Tables,
    /// The minimum time between two writes.
    interval: Duration,
    newest: Mutex<NewestHeads>,
}

impl Witness {
    /// Loads the heads of this generation from disk. Unreadable ones are skipped, because other
    /// nodes send them again.
    pub(super) fn open(
        tables: Tables,
        generation: u32,
        interval: Duration,
    ) -> Result<Self, StoreFailure> {
        let rows = tables.rows(&HEADS)?.unwrap_or_default();
        let heads = rows
            .into_iter()
            .filter_map(|row| row.value.ok())
            .filter(|head| head.generation == generation);
        let heads = heads.map(|head| (head.node, head)).collect();
        Ok(Self {
            tables,
            interval,
            newest: Mutex::new(NewestHeads { heads, ..NewestHeads::default() }),
        })
    }

    fn newest(&self) -> MutexGuard<'_, NewestHeads> {
        self.newest.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds a verified head.
    pub(super) fn note(&self, head: &SignedHead) {
        let mut newest = self.newest();
        if newest.heads.get(&head.node).is_none_or(|last| last.head.index < head.head.index) {
            newest.heads.insert(head.node, head.clone());
            newest.changed.insert(head.node);
        }
    }

    /// Returns a node's newest head.
    pub(super) fn of(&self, node: NodeId) -> Option<SignedHead> {
        self.newest().heads.get(&node).cloned()
    }

    /// Returns the index of each node's newest head.
    pub(super) fn indexes(&self) -> BTreeMap<NodeId, u64> {
        self.newest().heads.iter().map(|(node, head)| (*node, head.head.index)).collect()
    }

    /// Writes the new heads, if the last write was long enough ago or `at_once` is set. Blocks on
    /// the disk.
    pub(super) fn keep(&self, at_once: bool) {
        let heads: Vec<(String, SignedHead)> = {
            let mut newest = self.newest();
            let due = at_once || newest.written.is_none_or(|at| at.elapsed() >= self.interval);
            if newest.changed.is_empty() || !due {
                return;
            }
            newest.written = Some(Instant::now());
            let changed = std::mem::take(&mut newest.changed);
            changed
                .iter()
                .filter_map(|node| Some((node.0.to_string(), newest.heads.get(node)?.clone())))
                .collect()
        };
        // A store that cannot write ends the process.
        if let Err(error) =
            self.tables.write(&HEADS, heads.iter().map(|(node, head)| (&node[..], Some(head))))
        {
            tracing::warn!(%error,
                "cannot write other nodes' signed log heads to disk; peers send them again after a restart");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use verbund_identity::Head;
    use verbund_model::{FederationId, Hash};
    use verbund_store::{Header, Store, StoreOptions};

    fn head(node: u64, index: u64) -> SignedHead {
        let head = Head { index, chain: Hash([1; 32]), state: Hash([2; 32]) };
        SignedHead {
            federation: FederationId(Hash([0; 32])),
            generation: 0,
            head,
            node: NodeId(node),
            signature: vec![1],
        }
    }

    #[test]
    fn newest_heads_survive_a_restart() {
        let (dir, header) = (tempfile::tempdir().unwrap(), Header { node: 1, federation: [0; 32] });
        let store = Store::create(dir.path(), header, StoreOptions::default()).unwrap();
        let open = |generation| {
            Witness::open(store.tables().clone(), generation, Duration::from_secs(60)).unwrap()
        };
        let witness = open(0);

        for (node, index) in [(2, 7), (2, 5), (3, 1)] {
            witness.note(&head(node, index));
        }
        witness.keep(false);

        witness.note(&head(3, 9));
        witness.keep(false);
        assert_eq!(
            open(0).indexes(),
            [(NodeId(2), 7), (NodeId(3), 1)].into(),
            "the newer head must not be written yet"
        );

        witness.keep(true);
        assert_eq!(open(0).of(NodeId(3)), Some(head(3, 9)));
        assert_eq!(open(0).of(NodeId(4)), None);

        // Heads of another generation do not count.
        assert!(open(1).indexes().is_empty());
    }
}
