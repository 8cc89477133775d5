//! Checks that a watch of a key's share stays complete.

use std::collections::{BTreeMap, BTreeSet};

use verbund_machine::{Among, Detail, State, StateEvent};
use verbund_model::KeyId;
use verbund_model::view::{Change, Kind, Resource};

pub type Resources = BTreeMap<(Kind, String), Resource>;

/// A client that keeps a copy of its share, and lists again only when it is told to.
pub struct Watcher {
    key: KeyId,
    copy: Resources,
}

impl Watcher {
    pub fn new(state: &State, key: KeyId) -> Self {
        Self { key, copy: listed(state, &key) }
    }

    /// Applies the events of an entry. Panics if the copy then differs from the lists.
    pub fn follow(&mut self, state: &State, events: &[StateEvent]) {
        let (reader, listed) = (state.reader(&self.key), listed(state, &self.key));
        if state.share_changed(&self.key) == state.applied().index {
            self.copy = listed;
            return;
        }

        for event in events {
            let Some(shown) = state.shown(&reader, &event.object, Detail::Whole) else { continue };
            let key = (shown.kind, shown.metadata.name.clone());
            match event.change {
                Change::Deleted => drop(self.copy.remove(&key)),
                _ => drop(self.copy.insert(key, shown)),
            }
        }

        let all = self.copy.keys().chain(listed.keys());
        let wrong: BTreeSet<_> = all.filter(|key| self.copy.get(key) != listed.get(key)).collect();
        assert!(wrong.is_empty(), "the watch of {reader:?} misses {wrong:?}");
    }
}

/// Returns all resources that a key sees.
pub fn listed(state: &State, key: &KeyId) -> Resources {
    let reader = state.reader(key);
    let of = |kind: &Kind| state.list_for(&reader, (*kind, &Among::All, Detail::Whole), None, 999);
    Kind::ALL.iter().flat_map(of).map(|one| ((one.kind, one.metadata.name.clone()), one)).collect()
}
