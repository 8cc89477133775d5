//! Finds the nodes that are silent or cannot write, so that they give up their votes.
//!
//! Lagging does not count: a leader could withhold entries, and so choose the voters.

use std::collections::BTreeMap;

use verbund_lease::Tick;
use verbund_machine::State;
use verbund_model::NodeId;

use crate::integrity::HeadTracker;
use crate::local::Local;

/// The least time until a node counts as stalled, in milliseconds. A restart or a loss of its whole
/// site is settled before.
const STALLED_AFTER: Tick = 25_000;
/// The time until a stalled node counts as following the log again.
const FOLLOWS_AFTER: Tick = 10_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Condition {
    Follows,
    /// The node is silent, or its disk is full or hangs.
    Stuck,
}

/// The condition of each node, and when it began.
#[derive(Default)]
pub(super) struct Progress(BTreeMap<NodeId, (Condition, Tick)>);

impl Progress {
    pub(super) fn look(&mut self, local: &Local, heads: &HeadTracker, state: &State, now: Tick) {
        let voters = state.membership().0.voters();
        if !voters.contains(&local.id) {
            return self.0.clear();
        }

        // A voter that is cut off itself learns nothing about the others.
        let mut working = heads.working();
        working.insert(local.id);
        if voters.intersection(&working).count() * 2 <= voters.len() {
            return self.0.clear();
        }

        let condition =
            |node| if working.contains(&node) { Condition::Follows } else { Condition::Stuck };
        let nodes = state.active_nodes().map(|(node, _)| node.value.id);
        self.note(nodes.map(|node| (node, condition(node))), now);
    }

    fn note(&mut self, conditions: impl Iterator<Item = (NodeId, Condition)>, now: Tick) {
        let dated = |(node, condition)| {
            let unchanged = self.0.get(&node).filter(|(before, _)| *before == condition);
            (node, unchanged.copied().unwrap_or((condition, now)))
        };
        self.0 = conditions.map(dated).collect();
    }

    /// Returns whether each node is stalled, and leaves out those whose condition is too young.
    /// `site_lost_after` is the longest time until a silent site counts as lost.
    pub(super) fn stalled(&self, site_lost_after: Tick, now: Tick) -> BTreeMap<NodeId, bool> {
        let decided = |(node, (condition, since)): (&NodeId, &(Condition, Tick))| {
            let is_stalled = *condition == Condition::Stuck;
            let wait = if is_stalled { STALLED_AFTER.max(site_lost_after) } else { FOLLOWS_AFTER };
            (now.saturating_sub(*since) >= wait).then_some((*node, is_stalled))
        };
        self.0.iter().filter_map(decided).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::Condition::{Follows, Stuck};
    use super::*;

    /// Returns the result after one condition every 10 s.
    fn is_stalled(conditions: &[Condition]) -> Option<bool> {
        let (mut progress, mut now) = (Progress::default(), 0);
        for condition in conditions {
            now += 10_000;
            progress.note([(NodeId(2), *condition)].into_iter(), now);
        }
        progress.stalled(17_000, now).get(&NodeId(2)).copied()
    }

    #[test]
    fn stuck_node_stalls_after_the_wait() {
        assert_eq!(is_stalled(&[Stuck; 3]), None);
        assert_eq!(is_stalled(&[Stuck; 4]), Some(true));
    }

    #[test]
    fn answer_restarts_the_wait() {
        assert_eq!(is_stalled(&[Stuck, Stuck, Follows, Stuck, Stuck]), None);
    }

    #[test]
    fn one_answer_does_not_end_a_stall() {
        assert_eq!(is_stalled(&[Stuck, Follows]), None);
        assert_eq!(is_stalled(&[Stuck, Follows, Follows]), Some(false));
    }
}
