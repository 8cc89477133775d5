//! The node's own clock, which tests can replace, and the time on which most voters agree.
//!
//! Sites may share a time server, so a majority of clocks can be wrong together. After one entry
//! from the future, every envelope has expired. So each node compares its clock with the boot
//! clock, and ignores a jump ahead until it is confirmed.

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
    /// True if this node has no vote.
    is_learner: bool,
    /// Each node's clock, and when it was reported.
    clocks: BTreeMap<NodeId, (Reading, Tick)>,
    /// When each node last refused an entry of this leader because of its timestamp.
    refusals: BTreeMap<NodeId, Tick>,
    accepted: Option<Accepted>,
    /// The nodes that have reported a jump since then. A restart makes them forget it.
    jumped: BTreeSet<NodeId>,
}

#[derive(Clone, Copy)]
struct Reading {
    clock: Millis,
    /// The same without an unconfirmed jump.
    steady: Millis,
}

/// The last reading of this node's clock that was not an unconfirmed jump.
#[derive(Clone, Copy)]
struct Accepted {
    clock: Millis,
    /// The reading if the clock had never been set back. A return to it is not a jump.
    highest: Millis,
    at: Tick,
}

const fn agree(one: Millis, other: Millis) -> bool {
    one.abs_diff(other) <= TOLERANCE
}

impl Reports {
    /// Returns the current reading of each node's clock, and the age of its report.
    fn readings(&self, now: Tick) -> impl Iterator<Item = (NodeId, Reading, Tick)> {
        self.clocks.iter().map(move |(node, (reading, heard))| {
            let ago = now.saturating_sub(*heard);
            let [clock, steady] =
                [reading.clock, reading.steady].map(|time| time.saturating_add(ago));
            (*node, Reading { clock, steady }, ago)
        })
    }

    /// Returns the recent readings of the other voters.
    fn of_voters(&self, now: Tick) -> impl Iterator<Item = Reading> {
        self.readings(now).filter_map(|(node, reading, ago)| {
            (ago <= FRESH && self.voters.contains(&node)).then_some(reading)
        })
    }

    /// Returns the readings that can confirm a jump. The only voter uses those of all other nodes,
    /// but they cannot move its time.
    fn witnesses(&self, now: Tick) -> Vec<Reading> {
        if self.voters.is_empty() {
            self.readings(now).map(|(_, reading, _)| reading).collect()
        } else {
            self.of_voters(now).collect()
        }
    }

    /// Returns true if most other clocks show `own` without a jump, so this one was corrected. A
    /// common jump is confirmed once it `has_lasted` as long as it is wide: if it is wrong after
    /// all, writes stop for no longer than the voters have waited.
    fn confirms(&self, own: Millis, has_lasted: bool, now: Tick) -> bool {
        let is_only_node = self.voters.is_empty() && self.clocks.is_empty();
        let witnesses = self.witnesses(now);
        let confirms =
            |other: &&Reading| agree(own, other.steady) || (has_lasted && agree(own, other.clock));

        // After a common jump, the restart of the only voter that answers must not confirm it.
        let is_common = !has_lasted && !self.jumped.is_disjoint(&self.voters);
        let all = if is_common { self.voters.len() } else { witnesses.len() };

        is_only_node || witnesses.iter().filter(confirms).count() * 2 > all
    }

    /// Returns `own`, unless it has jumped ahead without confirmation. Then the time continues from
    /// before the jump.
    fn steady(&mut self, own: Millis, now: Tick) -> Millis {
        let last = self.accepted.unwrap_or(Accepted { clock: own, highest: own, at: now });
        let ago = now.saturating_sub(last.at);
        let highest = last.highest.saturating_add(ago);

        let jump = own.saturating_sub(highest);
        if jump > TOLERANCE && !self.confirms(own, ago >= jump, now) {
            return last.clock.saturating_add(ago);
        }

        let highest = if agree(own, highest) { own } else { highest.max(own) };
        self.accepted = Some(Accepted { clock: own, highest, at: now });
        self.jumped.clear();
        own
    }

    fn federation_time(&mut self, own: Millis, now: Tick) -> Millis {
        let own = self.steady(own, now);
        let mut clocks: Vec<Millis> = self.of_voters(now).map(|other| other.steady).collect();
        if !self.is_learner || clocks.is_empty() {
            clocks.push(own);
        }
        clocks.sort_unstable();

        let median = clocks[(clocks.len() - 1) / 2];
        if agree(own, median) { own } else { median }
    }
}

impl PeerClocks {
    fn reports(&self) -> MutexGuard<'_, Reports> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes the current reading of another node's clock, which includes an unconfirmed `jump`.
    pub(crate) fn note(&self, node: NodeId, clock: Millis, jump: Millis) {
        let reading = Reading { clock, steady: clock.saturating_sub(jump) };
        let mut reports = self.reports();
        reports.clocks.insert(node, (reading, boottime()));
        reports.jumped.extend((jump > 0).then_some(node));
    }

    /// Returns how far this node's clock has jumped ahead without confirmation.
    pub(crate) fn jump(&self, own: Millis) -> Millis {
        own.saturating_sub(self.reports().steady(own, boottime()))
    }

    /// Returns how far `own` is ahead of the federation's time, if another clock has made the same
    /// jump, or if no other node answers.
    pub(crate) fn common_jump(&self, own: Millis) -> Option<Millis> {
        let (mut reports, now) = (self.reports(), boottime());
        let ahead = own.saturating_sub(reports.federation_time(own, now));
        let has_jumped = |other: &Reading| {
            agree(own, other.clock) && (!agree(own, other.steady) || !reports.jumped.is_empty())
        };
        let is_alone = reports.readings(now).all(|(_, _, ago)| ago > FRESH);

        (ahead > TOLERANCE && (is_alone || reports.witnesses(now).iter().any(has_jumped)))
            .then_some(ahead)
    }

    /// Accepts this node's clock as it is now.
    pub(crate) fn confirm(&self, own: Millis) {
        self.reports().accepted = Some(Accepted { clock: own, highest: own, at: boottime() });
    }

    /// Sets the voters, and forgets nodes that are no longer members.
    pub(crate) fn follow(
        &self,
        me: NodeId,
        mut voters: BTreeSet<NodeId>,
        is_gone: impl Fn(&NodeId) -> bool,
    ) {
        let mut reports = self.reports();
        reports.is_learner = !voters.remove(&me);
        reports.voters = voters;
        reports.clocks.retain(|node, _| !is_gone(node));
        reports.refusals.retain(|node, _| !is_gone(node));
    }

    /// Notes that a node refuses an entry of this leader because of its timestamp.
    pub(crate) fn note_refusal(&self, by: NodeId) {
        self.reports().refusals.insert(by, boottime());
    }

    /// Returns true if a node has recently refused a timestamp in this node's log.
    pub(crate) fn is_refused(&self) -> bool {
        self.reports().refusals.values().any(|at| boottime().saturating_sub(*at) <= FRESH)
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
            .map(|(node, other, _)| (node, difference(own, other.clock)))
            .collect()
    }

    /// Returns the federation's time. That is `own`, unless it differs from the median of the
    /// voters' clocks by more than [`TOLERANCE`]. Then it is the median, or the earlier of the two
    /// in the middle. All clocks count without their unconfirmed jumps.
    ///
    /// So a leader whose clock jumps still creates timestamps that followers accept, and a follower
    /// with a wrong clock still accepts entries.
    pub(crate) fn federation_time(&self, own: Millis) -> Millis {
        self.reports().federation_time(own, boottime())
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
        clocks.follow(NodeId(1), nodes.clone().chain([NodeId(1)]).collect(), |_| false);
        nodes.zip(others).for_each(|(node, clock)| clocks.note(node, *clock, 0));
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
        clocks.follow(NodeId(1), [1, 2, 3].map(NodeId).into(), |_| false);
        clocks.note_refusal(NodeId(2));
        assert!(!clocks.majority_refuses());
        clocks.note_refusal(NodeId(3));
        assert!(clocks.majority_refuses());
    }

    #[test]
    fn clocks_of_non_voters_do_not_count() {
        let clocks = PeerClocks::default();
        [2, 3].into_iter().for_each(|node| clocks.note(NodeId(node), NOW, 0));
        assert_eq!(clocks.federation_time(NOW + HOUR), NOW + HOUR);
    }

    #[test]
    fn only_voter_follows_a_jump_ahead_once_another_clock_agrees() {
        let clocks = PeerClocks::default();
        clocks.note(NodeId(2), NOW, 0);
        clocks.federation_time(NOW);

        assert!(is_about(clocks.federation_time(NOW + HOUR), NOW));
        assert!(
            is_about(clocks.federation_time(NOW + HOUR), NOW),
            "the next reading must ignore the jump, too"
        );

        clocks.note(NodeId(2), NOW + HOUR, 0);
        assert_eq!(clocks.federation_time(NOW + HOUR), NOW + HOUR);
    }

    /// Returns one of three voters, whose clock was right at tick 0.
    fn voter() -> Reports {
        let mut reports = Reports { voters: [2, 3].map(NodeId).into(), ..Reports::default() };
        reports.federation_time(NOW, 0);
        reports
    }

    /// Returns the time at `tick` if all clocks show `clock`, and the others report `jumps`.
    fn time_at(reports: &mut Reports, tick: Tick, clock: Millis, jumps: [Millis; 2]) -> Millis {
        for (node, jump) in (2..).map(NodeId).zip(jumps) {
            reports.clocks.insert(node, (Reading { clock, steady: clock - jump }, tick));
        }
        reports.federation_time(clock, tick)
    }

    #[test]
    fn common_jump_counts_after_its_own_length() {
        let mut voter = voter();
        for tick in [1, HOUR - 1] {
            assert_eq!(time_at(&mut voter, tick, NOW + HOUR + tick, [HOUR; 2]), NOW + tick);
        }

        time_at(&mut voter, HOUR, NOW + 2 * HOUR, [HOUR; 2]);
        assert_eq!(voter.steady(NOW + 2 * HOUR, HOUR), NOW + 2 * HOUR);
    }

    #[test]
    fn one_restarted_voter_does_not_confirm_a_jump() {
        assert_eq!(time_at(&mut voter(), 0, NOW + HOUR, [0, HOUR]), NOW);
        assert_eq!(time_at(&mut voter(), 0, NOW + HOUR, [0, 0]), NOW + HOUR);
    }

    #[test]
    fn only_other_voter_confirms_unless_it_has_jumped_itself() {
        for (jump, expected) in [(0, NOW + HOUR), (HOUR, NOW)] {
            let clocks = PeerClocks::default();
            clocks.follow(NodeId(1), [1, 2, 3].map(NodeId).into(), |_| false);
            clocks.federation_time(NOW);

            clocks.note(NodeId(2), NOW + HOUR, jump);
            clocks.note(NodeId(2), NOW + HOUR, 0);
            assert!(is_about(clocks.federation_time(NOW + HOUR), expected));
            assert_eq!(clocks.common_jump(NOW + HOUR).is_some(), jump > 0);
        }
    }

    #[test]
    fn return_after_a_jump_back_is_not_a_jump() {
        let mut voter = voter();
        assert_eq!(voter.steady(NOW - HOUR, 0), NOW - HOUR);
        assert_eq!(voter.steady(NOW, 0), NOW);
        assert_eq!(voter.steady(NOW + HOUR, 0), NOW);
    }

    #[test]
    fn slow_learner_uses_the_clock_of_the_only_voter() {
        let clocks = PeerClocks::default();
        clocks.follow(NodeId(2), [NodeId(1)].into(), |_| false);
        clocks.note(NodeId(1), NOW, 0);
        assert!(is_about(clocks.federation_time(NOW - HOUR), NOW));
    }

    #[test]
    fn only_node_follows_every_jump() {
        let clocks = PeerClocks::default();
        clocks.federation_time(NOW);

        assert_eq!(clocks.federation_time(NOW + HOUR), NOW + HOUR);
    }
}
