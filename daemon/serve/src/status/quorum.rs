//! Whether the federation has a quorum, as this daemon sees it.

use std::collections::BTreeSet;

use verbund_api::status::Quorum;
use verbund_model::NodeId;
use verbund_node::{PeerStatus, Status};

/// Returns the status of the quorum. `connected` contains the nodes that this one reaches,
/// including itself. `fresh` is true if it heard of its leader recently.
pub fn quorum(seen: &Status, connected: &BTreeSet<NodeId>, fresh: bool) -> Quorum {
    let agreeing = connected - &silent_votes(seen);
    let count = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
    // While the voters change, both the old and the new set need a majority. The one with fewer
    // votes to spare counts.
    let sets = seen.voters.iter().map(|set| {
        let needed = set.len() / 2 + 1;
        let reachable = set.intersection(&agreeing).count();
        (reachable as i64 - needed as i64, set.len(), reachable, needed)
    });
    let (_, voters, reachable, needed) = sets.min().unwrap_or((0, 0, 0, 1));
    Quorum {
        held: fresh && seen.leader.is_some() && reachable >= needed,
        voters: count(voters),
        reachable: count(reachable),
        needed: count(needed),
        spare: count(reachable.saturating_sub(needed)),
    }
}

/// Returns the nodes that answer, but take no part or receive no entries, so that they cannot vote
/// for anything.
fn silent_votes(seen: &Status) -> BTreeSet<NodeId> {
    let silent = |peer: &&PeerStatus| {
        peer.waits || peer.lags_since.is_some() || peer.low_disk.is_some_and(|disk| disk.full)
    };
    let others = seen.peers.iter().filter(silent).map(|peer| peer.node);
    others.chain(seen.full_disk.then_some(seen.node)).collect()
}

#[cfg(test)]
mod tests {
    use verbund_identity::Head;
    use verbund_model::Hash;
    use verbund_node::{LowDisk, Role};

    use super::*;

    fn nodes(ids: impl IntoIterator<Item = u64>) -> BTreeSet<NodeId> {
        ids.into_iter().map(NodeId).collect()
    }

    fn peer(node: u64) -> PeerStatus {
        PeerStatus {
            node: NodeId(node),
            site: "sued".parse().unwrap(),
            votes: true,
            matched: None,
            lag: None,
            clock_ahead: None,
            lags_since: None,
            heard: None,
            delay: None,
            signed: None,
            low_disk: None,
            waits: false,
        }
    }

    /// Returns the status of node 1, which leads nodes 2 and 3.
    fn leader() -> Status {
        Status {
            node: NodeId(1),
            started: 0,
            role: Role::Leader,
            leader: Some(NodeId(1)),
            term: 1,
            last: None,
            committed: None,
            head: Head { index: 1, chain: Hash([0; 32]), state: Hash([0; 32]) },
            snapshot: None,
            purged: None,
            age: None,
            voters: vec![nodes(1..=3)],
            learners: BTreeSet::new(),
            warnings: Vec::new(),
            peers: vec![peer(2), peer(3)],
            alarms: Vec::new(),
            ended_copies: Vec::new(),
            writes_stopped: false,
            connections: Vec::new(),
            free_bytes: 1 << 30,
            low_disk: false,
            full_disk: false,
        }
    }

    fn counted(quorum: &Quorum) -> (bool, u32, u32) {
        (quorum.held, quorum.reachable, quorum.spare)
    }

    #[test]
    fn nodes_that_cannot_vote_are_not_counted() {
        let (all, mut seen) = (nodes(1..=3), leader());
        assert_eq!(counted(&quorum(&seen, &all, true)), (true, 3, 1));
        seen.peers[0].low_disk = Some(LowDisk { since: 0, full: false });
        assert_eq!(
            counted(&quorum(&seen, &all, true)),
            (true, 3, 1),
            "a node with little disk space still counts"
        );
        seen.peers[0].low_disk = Some(LowDisk { since: 0, full: true });
        assert_eq!(counted(&quorum(&seen, &all, true)), (true, 2, 0));
        assert_eq!(
            counted(&quorum(&seen, &nodes(1..=2), true)),
            (false, 1, 0),
            "node 3 is not connected"
        );
        seen.peers[1].waits = true;
        assert_eq!(counted(&quorum(&seen, &all, true)), (false, 1, 0));
        seen.peers[1].waits = false;
        seen.peers[1].lags_since = Some(1);
        assert_eq!(
            counted(&quorum(&seen, &all, true)),
            (false, 1, 0),
            "node 3 receives no entries"
        );
        seen.full_disk = true;
        assert_eq!(
            counted(&quorum(&seen, &all, true)),
            (false, 0, 0),
            "the disk of node 1 is full, too"
        );
    }

    #[test]
    fn weaker_voter_set_determines_the_quorum() {
        let seen = Status { voters: vec![nodes(1..=3), nodes([1, 4, 5])], ..leader() };
        let quorum = |connected| quorum(&seen, &nodes(connected), true);
        assert_eq!(
            counted(&quorum(vec![1, 2, 3])),
            (false, 1, 0),
            "too few of the new voters are connected"
        );
        assert_eq!(counted(&quorum(vec![1, 2, 3, 4])), (true, 2, 0));
        assert_eq!(counted(&quorum(vec![1, 2, 3, 4, 5])), (true, 3, 1));
    }

    #[test]
    fn no_quorum_without_a_leader() {
        let (all, seen) = (nodes(1..=3), leader());
        assert!(!quorum(&seen, &all, false).held);
        assert!(!quorum(&Status { leader: None, ..seen }, &all, true).held);
    }
}
