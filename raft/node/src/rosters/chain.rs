//! The rosters that a node keeps for others, on disk.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::sync::Arc;

use verbund_store::{DiskWatch, Store, StoreFailure, Table, Tables};

use crate::peers::roster::SignedRoster;

/// Rosters by their index.
const ROSTERS: Table<SignedRoster> = Table::new("rosters", 1);

/// A roster stays only if one of its signers has signed no later one. So this many nodes can go for
/// good before the oldest roster is dropped.
pub(super) const MAX_ROSTERS: usize = 64;

pub(super) struct Chain {
    held: BTreeMap<u64, SignedRoster>,
    /// The indexes at which the disk differs.
    changed: BTreeSet<u64>,
    tables: Tables,
    disk: Arc<DiskWatch>,
}

impl Chain {
    /// Loads the rosters of this generation. The next write removes all others.
    pub(super) fn open(store: &Store, generation: u32) -> Result<Self, StoreFailure> {
        let (mut held, mut changed) = (BTreeMap::new(), BTreeSet::new());
        let is_current = |signed: &SignedRoster| {
            signed.read().is_some_and(|roster| roster.generation == generation)
        };

        for row in store.tables().rows(&ROSTERS)?.unwrap_or_default() {
            let Ok(index) = row.key.parse() else { continue };
            match row.value.ok().filter(is_current) {
                Some(signed) => drop(held.insert(index, signed)),
                None => drop(changed.insert(index)),
            }
        }

        Ok(Self { held, changed, tables: store.tables().clone(), disk: store.disk().clone() })
    }

    pub(super) fn get(&self, index: u64) -> Option<&SignedRoster> {
        self.held.get(&index)
    }

    pub(super) fn after(&self, index: u64) -> impl Iterator<Item = &SignedRoster> {
        self.held.range((Bound::Excluded(index), Bound::Unbounded)).map(|(_, signed)| signed)
    }

    /// Adds a roster whose signatures are valid. Of two different ones for an index, the first stays.
    pub(super) fn add(&mut self, index: u64, mut signed: SignedRoster) {
        if let Some(held) = self.held.get(&index) {
            signed.signatures.extend(held.signatures.clone());
            if signed.roster != held.roster || signed == *held {
                return;
            }
        }
        self.held.insert(index, signed);
        self.changed.insert(index);

        while let Some(needless) = self.needless() {
            self.held.remove(&needless);
            self.changed.insert(needless);
        }
    }

    /// Returns a roster whose signers have all signed the same later one, or else the oldest beyond
    /// the limit.
    fn needless(&self) -> Option<u64> {
        let covered = self.held.iter().find(|(index, signed)| {
            self.after(**index).any(|later| {
                signed.signatures.keys().all(|node| later.signatures.contains_key(node))
            })
        });
        let oldest = self.held.first_key_value().filter(|_| self.held.len() > MAX_ROSTERS);
        covered.or(oldest).map(|(index, _)| *index)
    }

    /// Writes the changes, unless the disk is full: a failed write would stop the node.
    pub(super) fn write(&mut self) {
        if self.changed.is_empty() || self.disk.is_full() {
            return;
        }

        let changed = std::mem::take(&mut self.changed);
        let rows: Vec<_> = changed.iter().map(|at| (at.to_string(), self.held.get(at))).collect();
        let rows = rows.iter().map(|(key, signed)| (key.as_str(), *signed));
        if let Err(error) = self.tables.write(&ROSTERS, rows) {
            tracing::debug!(%error, "store closed; collecting the rosters again after a restart");
        }
    }
}

#[cfg(test)]
mod tests {
    use verbund_model::NodeId;
    use verbund_model::resource::Der;
    use verbund_store::{Header, StoreOptions};

    use super::*;

    /// Adds rosters with these indexes and signers, and returns the indexes that stay.
    fn kept(rosters: impl IntoIterator<Item = (u64, Vec<u64>)>) -> Vec<u64> {
        let (dir, header) = (tempfile::tempdir().unwrap(), Header { node: 1, federation: [0; 32] });
        let store = Store::create(dir.path(), header, StoreOptions::default()).unwrap();
        let mut chain = Chain::open(&store, 0).unwrap();

        for (index, signers) in rosters {
            let signatures = signers.into_iter().map(|id| (NodeId(id), Der(vec![]))).collect();
            chain.add(index, SignedRoster { roster: index.to_string(), signatures });
        }
        chain.held.into_keys().collect()
    }

    #[test]
    fn roster_stays_until_all_its_signers_have_signed_a_later_one() {
        assert_eq!(kept([(5, vec![1, 2]), (9, vec![1, 3])]), [5, 9]);
        assert_eq!(kept([(5, vec![1, 2]), (9, vec![1, 3]), (9, vec![2])]), [9]);
    }

    #[test]
    fn oldest_rosters_go_beyond_the_limit() {
        let kept = kept((1..=100).map(|index| (index, vec![index])));
        assert_eq!((kept.len(), kept.last()), (MAX_ROSTERS, Some(&100)));
    }
}
