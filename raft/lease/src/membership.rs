//! Sets of voters and their majorities.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use verbund_model::NodeId;

/// The voters of one membership. There is one set, or two while the membership changes (joint).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Voters {
    /// If there is no set, there is no majority.
    pub configs: Vec<BTreeSet<NodeId>>,
}

impl Voters {
    /// Creates a membership with these sets.
    #[must_use]
    pub const fn new(configs: Vec<BTreeSet<NodeId>>) -> Self {
        Self { configs }
    }

    /// Creates a membership with one set.
    pub fn uniform(voters: impl IntoIterator<Item = NodeId>) -> Self {
        Self { configs: vec![voters.into_iter().collect()] }
    }

    /// Returns true if `node` is in any of the sets.
    #[must_use]
    pub fn contains(&self, node: NodeId) -> bool {
        self.configs.iter().any(|set| set.contains(&node))
    }

    /// Returns true if `nodes` are a majority of **each** set. Always false without sets, or with
    /// an empty set.
    #[must_use]
    pub fn is_majority(&self, nodes: &BTreeSet<NodeId>) -> bool {
        !self.configs.is_empty()
            && self.configs.iter().all(|set| set.intersection(nodes).count() >= majority(set.len()))
    }
}

/// Returns the smallest number that is more than half of `size`. For an empty set that is 1, which
/// cannot be reached.
pub(crate) const fn majority(size: usize) -> usize {
    size / 2 + 1
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn set(nodes: impl IntoIterator<Item = u64>) -> BTreeSet<NodeId> {
        nodes.into_iter().map(NodeId).collect()
    }

    #[test]
    fn joint_membership_needs_both_majorities() {
        let joint = Voters::new(vec![set([1, 2, 3]), set([1, 2, 4])]);
        assert!(joint.is_majority(&set([1, 2])));
        assert!(joint.is_majority(&set([1, 3, 4])));
        assert!(!joint.is_majority(&set([1, 3])));
        assert!(!joint.is_majority(&set([2, 4])));
        assert!(!joint.is_majority(&set([3, 4])));
    }

    #[test]
    fn empty_set_has_no_majority() {
        assert!(!Voters::default().is_majority(&set([1])));
        assert!(!Voters::new(vec![set([])]).is_majority(&set([])));
        assert!(!Voters::new(vec![set([1]), set([])]).is_majority(&set([1])));
    }

    #[test]
    fn single_voter_is_a_majority() {
        assert!(Voters::uniform([NodeId(1)]).is_majority(&set([1, 9])));
        assert!(!Voters::uniform([NodeId(1)]).is_majority(&set([9])));
    }

    prop_compose! {
        fn some_set()(bits in 0u64..256) -> BTreeSet<NodeId> {
            (0..8).filter(|bit| bits >> bit & 1 == 1).map(NodeId).collect()
        }
    }

    proptest! {
        /// The safety of the whole protocol depends on this property.
        #[test]
        fn two_majorities_share_a_voter(a in some_set(), b in some_set(), one in some_set(), two in some_set()) {
            let voters = Voters::new(vec![one, two]);
            if voters.is_majority(&a) && voters.is_majority(&b) {
                prop_assert!(a.intersection(&b).any(|node| voters.contains(*node)));
            }
        }

        /// This also holds while the membership changes. A majority of both sets shares a voter
        /// with each majority of one set.
        #[test]
        fn joint_majority_overlaps_each_side(a in some_set(), b in some_set(), one in some_set(), two in some_set()) {
            let joint = Voters::new(vec![one.clone(), two.clone()]);
            for side in [one, two] {
                if joint.is_majority(&a) && Voters::new(vec![side]).is_majority(&b) {
                    prop_assert!(a.intersection(&b).next().is_some());
                }
            }
        }
    }
}
