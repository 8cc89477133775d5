//! Decides which peers a node calls in an exchange of heads.
//!
//! A voter calls every node each time. In a large federation, a node without a vote and without
//! news skips every other call. Longer pauses would save little, because idle connections are
//! pinged.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use verbund_model::NodeId;

/// The number of peers that have their turn in each exchange. Only these calls concern the heads of
/// third nodes. Otherwise a node's traffic would grow with the square of the number of nodes.
pub(super) const TURNS: usize = 8;

#[derive(Default)]
pub(super) struct Schedule(BTreeMap<NodeId, Last>);

#[derive(Default)]
struct Last {
    call: Option<Instant>,
    turn: Option<Instant>,
}

impl Schedule {
    /// Returns the peers to call now, and whether it is their turn.
    pub(super) fn next(
        &mut self,
        peers: &[NodeId],
        may_skip: impl Fn(NodeId) -> bool,
        interval: Duration,
        now: Instant,
    ) -> Vec<(NodeId, bool)> {
        self.0 =
            peers.iter().map(|peer| (*peer, self.0.remove(peer).unwrap_or_default())).collect();

        // The time counts, because an unreachable peer lengthens each exchange.
        let is_recent = |call: Instant| now.duration_since(call) < interval * 3 / 2;
        let mut due: Vec<_> = self.0.iter_mut().collect();
        due.retain(|(peer, last)| !(last.call.is_some_and(is_recent) && may_skip(**peer)));
        due.sort_by_key(|(_, last)| last.turn);

        let mut calls = Vec::new();
        for (peer, last) in due {
            let has_turn = calls.len() < TURNS;
            *last = Last { call: Some(now), turn: has_turn.then_some(now).or(last.turn) };
            calls.push((*peer, has_turn));
        }
        calls
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the calls in twelve exchanges with 48 peers, which begin `seconds` apart.
    fn calls(may_skip: bool, seconds: u32) -> Vec<(NodeId, bool)> {
        let (mut schedule, begin) = (Schedule::default(), Instant::now());
        let (peers, second) = ((0..48).map(NodeId).collect::<Vec<_>>(), Duration::from_secs(1));
        let times = (0..12).map(|exchange| begin + exchange * seconds * second);
        times.flat_map(|now| schedule.next(&peers, |_| may_skip, second, now)).collect()
    }

    #[test]
    fn quiet_node_skips_every_other_call() {
        assert_eq!(calls(false, 1).len(), 12 * 48);
        assert_eq!(calls(true, 1).len(), 6 * 48);
    }

    #[test]
    fn slow_exchanges_skip_no_call() {
        assert_eq!(calls(true, 2).len(), 12 * 48);
    }

    #[test]
    fn each_peer_gets_a_turn() {
        let turns = calls(true, 1).into_iter().filter(|(_, has_turn)| *has_turn);
        assert!(turns.map(|(peer, _)| peer.0).eq(0..48));
    }
}
