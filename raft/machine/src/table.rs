//! A table of the state: an ordered, persistent map that maintains its part of the state's hash.

use std::fmt::Debug;
use std::ops::RangeBounds;

use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::sum::Sum;

/// A row of a table. Tag, key and value form an entry's bytes: in the stored state, in snapshots
/// and in the state's hash.
pub(crate) trait Row: Clone + PartialEq + Debug + Serialize + DeserializeOwned {
    /// Identifies the table. It is never reused for another one.
    const TAG: u8;
    type Key: Ord + Clone + Debug + Serialize + DeserializeOwned;
}

/// A table. A clone is O(1). Without other clones, changes happen in place.
#[derive(Clone, Debug)]
pub(crate) struct Table<R: Row> {
    rows: OrdMap<R::Key, R>,
    sum: Sum,
}

impl<R: Row> Default for Table<R> {
    fn default() -> Self {
        Self { rows: OrdMap::new(), sum: Sum::default() }
    }
}

/// Returns the bytes of one entry: tag, key, value.
pub(crate) fn row_bytes<R: Row>(key: &R::Key, row: &R) -> Vec<u8> {
    let mut out = Vec::with_capacity(256);
    out.push(R::TAG);
    // Serialising a row never fails, and a vector grows. An empty result would show as a different
    // hash on every replica.
    postcard::serialize_with_flavor(&(key, row), out).unwrap_or_default()
}

/// A change of one entry: the bytes that name it (tag and key), and those of its value, or `None`
/// if it was deleted.
pub type Change = (Vec<u8>, Option<Vec<u8>>);

fn change<R: Row>(key: &R::Key, row: Option<&R>) -> Change {
    // As above.
    let name = postcard::serialize_with_flavor(key, vec![R::TAG]).unwrap_or_default();
    (name, row.map(|row| postcard::to_vec(row).unwrap_or_default()))
}

impl<R: Row> Table<R> {
    pub(crate) fn get(&self, key: &R::Key) -> Option<&R> {
        self.rows.get(key)
    }

    pub(crate) fn contains(&self, key: &R::Key) -> bool {
        self.rows.contains_key(key)
    }

    pub(crate) fn len(&self) -> usize {
        self.rows.len()
    }

    /// Inserts a row, and returns the one that it replaces.
    pub(crate) fn put(&mut self, key: R::Key, row: R) -> Option<R> {
        self.sum.add(&row_bytes(&key, &row));
        let old = self.rows.insert(key.clone(), row);
        if let Some(old) = &old {
            self.sum.subtract(&row_bytes(&key, old));
        }
        old
    }

    /// Removes a row, and returns it.
    pub(crate) fn take(&mut self, key: &R::Key) -> Option<R> {
        let old = self.rows.remove(key)?;
        self.sum.subtract(&row_bytes(key, &old));
        Some(old)
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = (&R::Key, &R)> {
        self.rows.iter()
    }

    pub(crate) fn range(
        &self,
        range: impl RangeBounds<R::Key>,
    ) -> impl DoubleEndedIterator<Item = (&R::Key, &R)> {
        self.rows.range::<_, R::Key>(range)
    }

    /// Returns the rows in which this table differs from `before`, as old and new. The cost depends
    /// on the difference if one table was derived from the other.
    pub(crate) fn differences<'a>(
        &'a self,
        before: &'a Self,
    ) -> impl Iterator<Item = (Option<&'a R>, Option<&'a R>)> {
        before.rows.diff(&self.rows).map(|item| match item {
            DiffItem::Add(_, new) => (None, Some(new)),
            DiffItem::Update { old: (_, old), new: (_, new) } => (Some(old), Some(new)),
            DiffItem::Remove(_, old) => (Some(old), None),
        })
    }

    /// Returns true if a row differs from `before` whose key `matters`. It costs as much as
    /// [`Self::differences`].
    pub(crate) fn differs(&self, before: &Self, matters: impl Fn(&R::Key) -> bool) -> bool {
        before.rows.diff(&self.rows).any(|item| match item {
            DiffItem::Add(key, _)
            | DiffItem::Update { new: (key, _), .. }
            | DiffItem::Remove(key, _) => matters(key),
        })
    }

    /// Returns the changes that turn `before`, or an empty table, into this one. The cost depends
    /// on the difference if one table was derived from the other.
    pub(crate) fn changes<'a>(
        &'a self,
        before: Option<&'a Self>,
    ) -> impl Iterator<Item = Change> + use<'a, R> {
        let all =
            before.is_none().then(|| self.rows.iter().map(|(key, row)| change(key, Some(row))));
        let changed = before.map(|before| {
            before.rows.diff(&self.rows).map(|item| match item {
                DiffItem::Add(key, row) | DiffItem::Update { new: (key, row), .. } => {
                    change(key, Some(row))
                }
                DiffItem::Remove(key, _) => change::<R>(key, None),
            })
        });
        all.into_iter().flatten().chain(changed.into_iter().flatten())
    }

    /// Returns the table's part of the state's hash, as maintained with each change.
    pub(crate) fn sum(&self) -> &Sum {
        &self.sum
    }

    /// Computes the same from every row.
    pub(crate) fn recompute(&self) -> Sum {
        let mut sum = Sum::default();
        self.rows.iter().for_each(|(key, row)| sum.add(&row_bytes(key, row)));
        sum
    }
}
