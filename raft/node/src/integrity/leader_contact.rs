//! Finds the nodes that do not hear the leader. Without new entries, their heads do not show that.

use std::collections::BTreeMap;
use std::time::Instant;

use verbund_model::NodeId;

use super::known::LAG;

#[derive(Default)]
pub(super) struct LeaderContact {
    /// The leader with which this node is in contact, and since when.
    leader: Option<(NodeId, Instant)>,
    /// The nodes whose last message said that they had not heard a leader for [`LAG`], and when it
    /// arrived.
    without: BTreeMap<NodeId, Instant>,
}

impl LeaderContact {
    /// Notes the leader with which this node is in contact now.
    pub(super) fn follow(&mut self, leader: Option<NodeId>, now: Instant) {
        if self.leader.map(|(known, _)| known) != leader {
            self.leader = leader.map(|leader| (leader, now));
            self.without.clear();
        }
    }

    pub(super) fn note(&mut self, node: NodeId, hears_no_leader: bool, now: Instant) {
        if hears_no_leader {
            self.without.insert(node, now);
        } else {
            self.without.remove(&node);
        }
    }

    /// Returns true if a node has not heard the leader for [`LAG`], although this node has heard it
    /// all that time.
    pub(super) fn misses_leader(&self, node: &NodeId) -> bool {
        let Some(((leader, since), said)) = self.leader.zip(self.without.get(node)) else {
            return false;
        };
        leader != *node && said.duration_since(since) >= LAG
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LEADER: NodeId = NodeId(1);
    const VOTER: NodeId = NodeId(2);

    #[test]
    fn new_leader_gets_time_to_reach_a_voter() {
        let (mut contact, begin) = (LeaderContact::default(), Instant::now());
        contact.note(VOTER, true, begin);
        assert!(!contact.misses_leader(&VOTER), "there is no leader to hear");

        contact.follow(Some(LEADER), begin);
        contact.note(VOTER, true, begin + LAG / 2);
        assert!(!contact.misses_leader(&VOTER));

        contact.follow(Some(LEADER), begin + LAG);
        contact.note(VOTER, true, begin + LAG);
        assert!(contact.misses_leader(&VOTER));

        contact.note(VOTER, false, begin + LAG);
        assert!(!contact.misses_leader(&VOTER));
    }

    #[test]
    fn leader_does_not_miss_itself() {
        let (mut contact, begin) = (LeaderContact::default(), Instant::now());
        contact.follow(Some(LEADER), begin);
        contact.note(LEADER, true, begin + LAG);
        assert!(!contact.misses_leader(&LEADER));
    }
}
