//! The node's own clock, which tests can replace, and the time on which most voters agree.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use verbund_lease::Tick;
use verbund_model::NodeId;
use verbund_model::resource::Millis;

use crate::local::boottime::boottime;

/// Provides the time with which a leader stamps entries and followers check these timestamps.
/// Applying entries never uses it.
pub trait Clock: Send + Sync {
    /// Returns the time in milliseconds since 1970, UTC.
    fn now(&self) -> Millis;
}

#[derive(Debug, Clone, Copy, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn now(&self) -> Millis {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        Millis::try_from(since.as_millis()).unwrap_or(Millis::MAX)
    }
}

/// How far a timestamp may be ahead of the federation's time, in milliseconds.
pub(crate) const MAX_AHEAD: Millis = 30_000;

/// How far two clocks may differ and still agree, in milliseconds.
const TOLERANCE: Millis = MAX_AHEAD / 2;

/// How long a reported clock counts, in milliseconds.
const FRESH: Tick = 10_000;

/// How long a refusal counts, in milliseconds. A leader sends a refused entry again several times a
/// second.
const REFUSED: Tick = 2_000;

/// The clocks of the other nodes, as they last reported them.
#[derive(Default)]
pub(crate) struct PeerClocks(Mutex<Reports>);

#[derive(Default)]
struct Reports {
    /// The other voters. Only their clocks count.
    voters: BTreeSet<NodeId>,
    /// Each node's clock, and when it was reported.
    clocks: BTreeMap<NodeId, (Millis, Tick)>,
    /// When each node last refused an entry of this leader because of its timestamp.
    refusals: BTreeMap<NodeId, Tick>,
    /// The federation's time when it was last asked for, and when that was.
    last_time: Option<(Millis, Tick)>,
}

impl Reports {
    /// Returns the current reading of each node's clock, and the age of its report.
    fn readings(&self, now: Tick) -> impl Iterator<Item = (NodeId, Millis, Tick)> {
        self.clocks.iter().map(move |(node, (clock, heard))| {
            let ago = now.saturating_sub(*heard);
            (*node, clock.saturating_add(ago), ago)
        })
    }

    /// Returns `own`, or the median of the voters' clocks if the two disagree.
    fn time_of_voters(&self, own: Millis, now: Tick) -> Millis {
        let counts = |(node, clock, ago): (NodeId, Millis, Tick)| {
            (ago <= FRESH && self.voters.contains(&node)).then_some(clock)
        };
        let mut clocks: Vec<Millis> = self.readings(now).filter_map(counts).chain([own]).collect();
        clocks.sort_unstable();

        let median = clocks[(clocks.len() - 1) / 2];
        if own.abs_diff(median) > TOLERANCE { median } else { own }
    }

    /// Returns `own`, unless it has jumped ahead and no other node's clock agrees. Then the time
    /// continues from before the jump.
    ///
    /// The only voter commits alone, and the log's time never goes back: after one entry from the
    /// future, the other nodes would append nothing until that day. Their clocks only confirm a
    /// jump, so they cannot move the time.
    fn time_of_only_voter(&self, own: Millis, now: Tick) -> Millis {
        let steady =
            self.last_time.map_or(own, |(time, at)| time.saturating_add(now.saturating_sub(at)));
        let has_jumped = own > steady.saturating_add(TOLERANCE);
        let is_confirmed = || {
            self.clocks.is_empty()
                || self.readings(now).any(|(_, clock, _)| own.abs_diff(clock) <= TOLERANCE)
        };

        if has_jumped && !is_confirmed() { steady } else { own }
    }
}

impl PeerClocks {
    fn reports(&self) -> MutexGuard<'_, Reports> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes the current reading of another node's clock.
    pub(crate) fn note(&self, node: NodeId, clock: Millis) {
        self.reports().clocks.insert(node, (clock, boottime()));
    }

    /// Sets the other voters, and forgets nodes that are no longer members.
    pub(crate) fn follow(&self, voters: BTreeSet<NodeId>, is_gone: impl Fn(&NodeId) -> bool) {
        let mut reports = self.reports();
        reports.voters = voters;
        reports.clocks.retain(|node, _| !is_gone(node));
        reports.refusals.retain(|node, _| !is_gone(node));
    }

    /// Notes that a node refuses an entry of this leader because of its timestamp.
    pub(crate) fn note_refusal(&self, by: NodeId) {
        self.reports().refusals.insert(by, boottime());
    }

    /// Returns true if so many voters refuse this leader's timestamps that they can elect another
    /// leader.
    pub(crate) fn majority_refuses(&self) -> bool {
        let (reports, now) = (self.reports(), boottime());
        let refuses = |voter: &&NodeId| {
            reports.refusals.get(voter).is_some_and(|at| now.saturating_sub(*at) <= REFUSED)
        };
        reports.voters.iter().filter(refuses).count() * 2 > reports.voters.len() + 1
    }

    /// Returns by how many milliseconds `own` is ahead of each other clock.
    pub(crate) fn ahead(&self, own: Millis) -> BTreeMap<NodeId, i64> {
        self.reports()
            .readings(boottime())
            .map(|(node, clock, _)| (node, difference(own, clock)))
            .collect()
    }

    /// Returns the federation's time. That is `own`, unless it differs from the median of the
    /// voters' clocks by more than [`TOLERANCE`]. Then it is the median, or the earlier of the two
    /// in the middle.
    ///
    /// So a leader whose clock jumps still creates timestamps that followers accept, and a follower
    /// with a wrong clock still accepts entries.
    pub(crate) fn federation_time(&self, own: Millis) -> Millis {
        let (mut reports, now) = (self.reports(), boottime());
        let is_only_voter = reports.voters.is_empty();

        let time = if is_only_voter {
            reports.time_of_only_voter(own, now)
        } else {
            reports.time_of_voters(own, now)
        };
        reports.last_time = Some((time, now));
        time
    }
}

/// Returns by how many milliseconds `one` is ahead of `other`.
pub(crate) fn difference(one: Millis, other: Millis) -> i64 {
    let signed = |millis: Millis| i64::try_from(millis).unwrap_or(i64::MAX);
    signed(one).saturating_sub(signed(other))
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Millis = 3_600_000;
    const NOW: Millis = 1_000 * HOUR;

    /// Returns the federation's time at a node whose clock shows `own`, while the other voters'
    /// clocks show `others`.
    fn time(own: Millis, others: &[Millis]) -> Millis {
        let clocks = PeerClocks::default();
        let nodes = (2..).map(NodeId).take(others.len());
        clocks.follow(nodes.clone().collect(), |_| false);
        nodes.zip(others).for_each(|(node, clock)| clocks.note(node, *clock));
        clocks.federation_time(own)
    }

    /// The clocks advance during a test.
    fn is_about(time: Millis, expected: Millis) -> bool {
        time.abs_diff(expected) < 10_000
    }

    #[test]
    fn node_without_peers_uses_its_own_clock() {
        assert_eq!(time(NOW, &[]), NOW);
    }

    #[test]
    fn small_difference_keeps_the_local_clock() {
        assert_eq!(time(NOW + 14_000, &[NOW, NOW]), NOW + 14_000);
    }

    #[test]
    fn majority_overrules_a_wrong_local_clock() {
        assert!(is_about(time(NOW + HOUR, &[NOW, NOW]), NOW));
        assert!(is_about(time(NOW - HOUR, &[NOW, NOW]), NOW));
    }

    #[test]
    fn one_wrong_peer_changes_nothing() {
        assert_eq!(time(NOW, &[NOW, NOW + HOUR]), NOW);
        assert_eq!(time(NOW, &[NOW, 0]), NOW);
    }

    #[test]
    fn earlier_of_two_clocks_is_used() {
        assert!(is_about(time(NOW + HOUR, &[NOW]), NOW));
        assert_eq!(time(NOW, &[NOW + HOUR]), NOW);
    }

    #[test]
    fn refusals_count_only_from_a_majority() {
        let clocks = PeerClocks::default();
        clocks.follow([2, 3].map(NodeId).into(), |_| false);
        clocks.note_refusal(NodeId(2));
        assert!(!clocks.majority_refuses());
        clocks.note_refusal(NodeId(3));
        assert!(clocks.majority_refuses());
    }

    #[test]
    fn clocks_of_non_voters_do_not_count() {
        let clocks = PeerClocks::default();
        [2, 3].into_iter().for_each(|node| clocks.note(NodeId(node), NOW));
        assert_eq!(clocks.federation_time(NOW + HOUR), NOW + HOUR);
    }

    #[test]
    fn only_voter_follows_a_jump_ahead_once_another_clock_agrees() {
        let clocks = PeerClocks::default();
        clocks.note(NodeId(2), NOW);
        clocks.federation_time(NOW);

        assert!(is_about(clocks.federation_time(NOW + HOUR), NOW));
        assert!(
            is_about(clocks.federation_time(NOW + HOUR), NOW),
            "the next reading must ignore the jump, too"
        );

        clocks.note(NodeId(2), NOW + HOUR);
        assert_eq!(clocks.federation_time(NOW + HOUR), NOW + HOUR);
    }

    #[test]
    fn only_node_follows_every_jump() {
        let clocks = PeerClocks::default();
        clocks.federation_time(NOW);

        assert_eq!(clocks.federation_time(NOW + HOUR), NOW + HOUR);
    }
}
