//! Detects two processes that run as the same node. This happens if an operator starts a copy of
//! its data directory, or a replaced machine returns. Both processes have the node's keys, so
//! certificates do not distinguish them. Instead, each call contains the start time of its process.
//!
//! Two processes that vote under one id could elect two leaders. So a starting node asks a majority
//! of sites whether another process of the same node still calls them, and does not take part until
//! there is none. If two processes of a node take part nevertheless, the other nodes do not accept
//! either of them as leader.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use verbund_model::NodeId;
use verbund_model::resource::Millis;

use crate::local::alarm::{Alarm, Process};
use crate::local::proto;

/// A process that has not called for this long counts as ended. Nodes call each voter several times
/// a second, and all others every second.
const PROCESS_TIMEOUT: Duration = Duration::from_secs(2);
/// The overlap after which two processes count as running at the same time: each must still call
/// this long after the first call of the other. The last calls of an ended process may arrive after
/// the first calls of its successor.
const TOGETHER: Duration = Duration::from_millis(800);
/// How long two concurrent processes are reported. Nodes without a vote learn of them when heads
/// are exchanged, which takes longer while a node is unreachable.
const KEPT: Duration = Duration::from_secs(6);
/// The maximum number of processes that are remembered for one node.
const MAX_PROCESSES: usize = 4;

/// Two processes that run as one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Twice {
    pub(crate) node: NodeId,
    /// The process that started earlier.
    pub(crate) first: Process,
    /// The process that started later.
    pub(crate) second: Process,
}

#[derive(Debug)]
struct ObservedProcess {
    process: Process,
    /// True if it takes part in elections. False while it waits for a majority of sites.
    votes: bool,
    first: Instant,
    last: Instant,
    /// True if it announced that it stops.
    stopped: bool,
    /// True if it announced that it calls only every other second.
    may_skip: bool,
}

impl ObservedProcess {
    fn together(&self, other: &Self) -> bool {
        self.last >= other.first + TOGETHER && other.last >= self.first + TOGETHER
    }
}

impl From<Twice> for proto::RunsTwice {
    fn from(twice: Twice) -> Self {
        let process = |Process { start, address }| {
            Some(proto::Process { start, address: address.to_string() })
        };
        Self { first: process(twice.first), second: process(twice.second) }
    }
}

impl Twice {
    /// Reads a peer's report about this node. Returns `None` if it is malformed.
    pub(crate) fn read(node: NodeId, told: &proto::RunsTwice) -> Option<Self> {
        let process = |told: &Option<proto::Process>| {
            let told = told.as_ref()?;
            Some(Process { start: told.start, address: told.address.parse().ok()? })
        };
        Some(Self { node, first: process(&told.first)?, second: process(&told.second)? })
    }

    pub(crate) const fn alarm(self) -> Alarm {
        Alarm::RunsTwice { node: self.node, first: self.first, second: self.second }
    }
}

/// The processes from which other nodes call.
#[derive(Debug, Default)]
pub(crate) struct Processes {
    observed: Mutex<BTreeMap<NodeId, Vec<ObservedProcess>>>,
    /// Two processes of this node, as a peer last reported them, and when.
    reported: Mutex<Option<(Twice, Instant)>>,
}

impl Processes {
    fn all(&self) -> MutexGuard<'_, BTreeMap<NodeId, Vec<ObservedProcess>>> {
        self.observed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes a call of `node`, whose certificate was checked. `votes` is false while the process
    /// waits for a majority of sites.
    pub(crate) fn called(&self, node: NodeId, process: Process, votes: bool, now: Instant) {
        let mut all = self.all();
        let observed = all.entry(node).or_default();
        if let Some(known) = observed.iter_mut().find(|known| known.process.start == process.start)
        {
            (known.process, known.votes, known.last) = (process, votes, now);
            return;
        }
        observed.retain(|known| now.saturating_duration_since(known.last) <= KEPT);
        if observed.len() < MAX_PROCESSES {
            observed.push(ObservedProcess {
                process,
                votes,
                first: now,
                last: now,
                stopped: false,
                may_skip: false,
            });
        }
    }

    /// Notes whether the process of `node` that has just called may skip its next call.
    pub(crate) fn may_skip(&self, node: NodeId, may_skip: bool) {
        let mut all = self.all();
        if let Some(known) = all.get_mut(&node).into_iter().flatten().max_by_key(|one| one.last) {
            known.may_skip = may_skip;
        }
    }

    /// Notes that a process announced its stop.
    pub(crate) fn stops(&self, node: NodeId, start: Millis) {
        let mut all = self.all();
        let known =
            all.get_mut(&node).into_iter().flatten().find(|known| known.process.start == start);
        if let Some(known) = known {
            known.stopped = true;
        }
    }

    /// Returns true if another process of `node` called a moment ago.
    pub(crate) fn beside(&self, node: NodeId, start: Millis, now: Instant) -> bool {
        let all = self.all();
        let mut others =
            all.get(&node).into_iter().flatten().filter(|known| known.process.start != start);
        others.any(|other| {
            let timeout = if other.may_skip { 2 * PROCESS_TIMEOUT } else { PROCESS_TIMEOUT };
            !other.stopped && now.saturating_duration_since(other.last) <= timeout
        })
    }

    /// Notes that a peer sees two processes of this node.
    pub(crate) fn note_report(&self, twice: Twice, now: Instant) {
        *self.reported.lock().unwrap_or_else(PoisonError::into_inner) = Some((twice, now));
    }

    /// Returns the two processes of this node that a peer recently reported.
    pub(crate) fn reported(&self, now: Instant) -> Option<Twice> {
        let reported = self.reported.lock().unwrap_or_else(PoisonError::into_inner);
        reported
            .filter(|(_, at)| now.saturating_duration_since(*at) <= KEPT)
            .map(|(twice, _)| twice)
    }

    /// Returns all nodes that run as two processes.
    pub(crate) fn twice(&self, now: Instant) -> Vec<Twice> {
        self.all()
            .iter()
            .filter_map(|(node, observed)| twice(*node, observed, now, |_| true))
            .collect()
    }

    /// Returns the two processes of `node`, if there are two.
    pub(crate) fn runs_twice(&self, node: NodeId, now: Instant) -> Option<Twice> {
        twice(node, self.all().get(&node)?, now, |_| true)
    }

    /// Returns true if all running processes of `node` still wait for a majority of sites.
    pub(crate) fn waits(&self, node: NodeId, now: Instant) -> bool {
        let all = self.all();
        let lives =
            |known: &&ObservedProcess| now.saturating_duration_since(known.last) <= PROCESS_TIMEOUT;
        let mut living = all.get(&node).into_iter().flatten().filter(lives).peekable();
        living.peek().is_some() && living.all(|known| !known.votes)
    }

    /// Returns true if two processes of `node` take part in elections, so neither may lead.
    pub(crate) fn both_vote(&self, node: NodeId, now: Instant) -> bool {
        self.all()
            .get(&node)
            .is_some_and(|observed| twice(node, observed, now, |known| known.votes).is_some())
    }
}

fn twice(
    node: NodeId,
    observed: &[ObservedProcess],
    now: Instant,
    which: impl Fn(&ObservedProcess) -> bool,
) -> Option<Twice> {
    let lives = |known: &&ObservedProcess| {
        !known.stopped && now.saturating_duration_since(known.last) <= KEPT && which(known)
    };
    let mut living: Vec<&ObservedProcess> = observed.iter().filter(lives).collect();
    living.sort_by_key(|known| known.process.start);
    let mut pairs = living
        .iter()
        .enumerate()
        .flat_map(|(at, one)| living[at + 1..].iter().map(move |other| (one, other)));
    let (first, second) = pairs.find(|(one, other)| one.together(other))?;
    Some(Twice { node, first: first.process, second: second.process })
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODE: NodeId = NodeId(7);

    fn process(start: u64) -> Process {
        Process { start, address: [10, 0, 0, u8::try_from(start).unwrap()].into() }
    }

    fn at(begin: Instant, millis: u64) -> Instant {
        begin + Duration::from_millis(millis)
    }

    #[test]
    fn process_that_skips_a_call_still_runs() {
        let (processes, node, now) = (Processes::default(), NodeId(2), Instant::now());
        let first = Process { start: 1, address: "192.0.2.1".parse().unwrap() };
        processes.called(node, first, true, now);
        assert!(!processes.beside(node, 2, now + Duration::from_secs(3)));

        processes.may_skip(node, true);
        assert!(processes.beside(node, 2, now + Duration::from_secs(3)));
        assert!(!processes.beside(node, 2, now + Duration::from_secs(5)));
    }

    #[test]
    fn restart_is_not_a_second_process() {
        let (processes, begin) = (Processes::default(), Instant::now());
        for millis in (0..2_000).step_by(400) {
            processes.called(NODE, process(1), true, at(begin, millis));
        }
        // The first process was killed, and the node restarted at once. A late call of the first
        // process arrives.
        processes.called(NODE, process(2), false, at(begin, 2_100));
        processes.called(NODE, process(1), true, at(begin, 2_200));
        for millis in (2_300..6_000).step_by(100) {
            processes.called(NODE, process(2), true, at(begin, millis));
            assert!(processes.twice(at(begin, millis)).is_empty(), "{millis}");
            assert_eq!(processes.beside(NODE, 2, at(begin, millis)), millis <= 4_200, "{millis}");
        }
    }

    #[test]
    fn announced_stop_ends_the_wait() {
        let (processes, begin) = (Processes::default(), Instant::now());
        processes.called(NODE, process(1), true, begin);
        assert!(processes.beside(NODE, 2, begin), "control: both processes run");
        processes.stops(NODE, 1);
        processes.called(NODE, process(1), true, at(begin, 10));
        assert!(
            !processes.beside(NODE, 2, at(begin, 50)) && !processes.beside(NodeId(8), 2, begin)
        );
        // The next process calls at once, but does not take part yet.
        let later = at(begin, 5_000);
        processes.called(NODE, process(2), false, later);
        assert!(processes.waits(NODE, later) && !processes.waits(NodeId(8), later));
        processes.called(NODE, process(2), true, later);
        assert!(!processes.waits(NODE, later));
    }

    #[test]
    fn concurrent_processes_are_detected_until_one_ends() {
        let (processes, begin) = (Processes::default(), Instant::now());
        for millis in (0..4_000).step_by(400) {
            processes.called(NODE, process(1), true, at(begin, millis));
            if millis >= 800 {
                processes.called(NODE, process(2), false, at(begin, millis + 100));
            }
        }

        let now = at(begin, 4_000);
        let twice = Twice { node: NODE, first: process(1), second: process(2) };
        assert_eq!(
            (processes.twice(now), processes.runs_twice(NODE, now)),
            (vec![twice], Some(twice))
        );

        // The copy still waits, so the other process may lead.
        assert!(!processes.both_vote(NODE, now));
        processes.called(NODE, process(2), true, now);
        assert!(processes.both_vote(NODE, now));

        // After the copy was stopped, only the other process calls.
        let later = at(begin, 11_000);
        processes.called(NODE, process(1), true, later);
        assert!(processes.twice(later).is_empty() && !processes.both_vote(NODE, later));
    }

    #[test]
    fn number_of_processes_is_limited() {
        let (processes, now) = (Processes::default(), Instant::now());
        (0..100).for_each(|start| processes.called(NODE, process(start), true, now));
        assert_eq!(processes.all()[&NODE].len(), MAX_PROCESSES);
    }
}
