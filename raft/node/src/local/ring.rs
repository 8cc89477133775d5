//! The recent history of this node: the head after each applied index.

use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};

use verbund_identity::Head;

/// The number of latest heads that are kept.
const RECENT: usize = 8192;
/// The number of heads at multiples of [`STEP`] that are kept beyond that.
const MARKS: usize = 256;
/// The heads at multiples of this number are kept longer.
pub(crate) const STEP: u64 = 256;

#[derive(Debug, Default)]
struct Heads {
    recent: VecDeque<Head>,
    marks: VecDeque<Head>,
}

/// The heads of recent indexes. Applying entries adds them, and the exchange of heads compares
/// them.
#[derive(Debug, Default)]
pub(crate) struct Ring(Mutex<Heads>);

impl Ring {
    /// Adds heads in the order of their indexes.
    pub(crate) fn extend(&self, heads: &[Head]) {
        let mut ring = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        for head in heads {
            // Replayed entries are already in the ring. After a snapshot, indexes are missing.
            while ring.recent.back().is_some_and(|last| last.index >= head.index) {
                ring.recent.pop_back();
            }

            ring.recent.push_back(*head);
            if ring.recent.len() > RECENT {
                ring.recent.pop_front();
            }

            if head.index.is_multiple_of(STEP) {
                while ring.marks.back().is_some_and(|last| last.index >= head.index) {
                    ring.marks.pop_back();
                }
                ring.marks.push_back(*head);
                if ring.marks.len() > MARKS {
                    ring.marks.pop_front();
                }
            }
        }
    }

    /// Returns the head after `index`, if it is still kept.
    pub(crate) fn at(&self, index: u64) -> Option<Head> {
        let ring = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let find = |heads: &VecDeque<Head>| {
            heads.binary_search_by_key(&index, |head| head.index).ok().map(|at| heads[at])
        };
        find(&ring.recent).or_else(|| find(&ring.marks))
    }

    pub(crate) fn newest(&self) -> Option<Head> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).recent.back().copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use verbund_model::Hash;

    fn head(index: u64, byte: u8) -> Head {
        Head { index, chain: Hash([byte; 32]), state: Hash([byte; 32]) }
    }

    #[test]
    fn keeps_recent_heads_and_marks() {
        let ring = Ring::default();
        for index in 0..20_000 {
            ring.extend(&[head(index, 1)]);
        }
        assert_eq!(ring.newest(), Some(head(19_999, 1)));
        assert_eq!(ring.at(19_999 - RECENT as u64 + 1), Some(head(19_999 - RECENT as u64 + 1, 1)));
        assert_eq!(ring.at(257), None);
        assert_eq!(ring.at(256), Some(head(256, 1)));
        assert_eq!(ring.at(20_000), None);
    }

    #[test]
    fn replayed_head_replaces_later_ones() {
        let ring = Ring::default();
        ring.extend(&[head(1, 1), head(2, 1), head(1000, 1)]);
        assert_eq!(ring.at(3), None);
        assert_eq!(ring.at(2), Some(head(2, 1)));
        ring.extend(&[head(2, 9)]);
        assert_eq!(ring.at(2), Some(head(2, 9)));
        assert_eq!(ring.at(1000), None);
    }
}
