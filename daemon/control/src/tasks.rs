//! Determines the tasks of the leader from the state and this node's observations.

use std::collections::BTreeMap;

use verbund_lease::{Standing, Terms};
use verbund_machine::State;
use verbund_model::resource::{Millis, SignedDirective, VoterFinding};
use verbund_model::{ClusterName, Hash, KeyId, SiteName, SuspensionName, WorkloadName};

/// An agent counts as alive for this long after it asked for its lease, in milliseconds.
const LIVES: u64 = 3_000;

/// Observations of this node itself, in addition to the state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LocalObservations {
    /// For each active site, whether it is reachable.
    pub standings: BTreeMap<SiteName, Standing>,
    /// Time since the agent of each cluster last asked this node for its lease, in milliseconds.
    pub asked: BTreeMap<ClusterName, u64>,
    /// Directives that are in effect here and that the log can record now, by their hash.
    pub directives: BTreeMap<Hash, SignedDirective>,
}

impl LocalObservations {
    #[must_use]
    pub fn lives(&self, cluster: &ClusterName) -> bool {
        self.asked.get(cluster).is_some_and(|age| *age <= LIVES)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Task {
    /// Ask the voters whether they have the same finding.
    Ask(VoterFinding),
    /// Open the next generation of a cluster's lease.
    Open { cluster: ClusterName, generation: u64 },
    /// Record a directive in the log. It is already in effect.
    Record(Hash),
    /// Replan a workload for which something is due (see [`State::is_due`]).
    Replan(WorkloadName),
    /// Remove a coordinator's key that lapsed long ago.
    Retire(KeyId),
    /// Install the coordinators that the sites appointed.
    Install(Hash),
    /// End a suspension whose time is over.
    Resume(SuspensionName),
    /// Close the next statements whose month is over.
    CloseMonth,
}

/// Returns the due tasks, the most urgent first. Does not include the batches of verdicts, because other tasks must not delay
/// them. The voters and apply decide about the result of each task. Once a task was carried out, the new state no longer requires
/// it.
#[must_use]
pub fn tasks(state: &State, observations: &LocalObservations) -> Vec<Task> {
    let open = observations.directives.keys().filter(|hash| state.directive(hash).is_none());
    let record = open.map(|hash| Task::Record(*hash));
    record.chain(sites(state, observations)).chain(leases(state, observations)).collect()
}

/// Returns the changes of coordinators that are due at `now`. An appointment comes first, because it replaces the whole set.
pub(crate) fn coordinators(state: &State, now: Millis) -> Vec<Task> {
    let due = state.appointments().filter(|one| state.is_due_appointment(&one.value, now));
    if let Some(first) = due.min_by_key(|one| (one.value.effective, one.value.hash)) {
        return vec![Task::Install(first.value.hash)];
    }
    state.coordinators().filter(|life| life.leaves <= now).map(|life| Task::Retire(life.key)).collect()
}

/// Returns the suspensions that should have ended by `now`.
pub(crate) fn ended_suspensions(state: &State, now: Millis) -> Vec<Task> {
    let all = state.suspensions().map(|held| &held.value);
    all.filter(|one| one.until.is_some_and(|until| until <= now)).map(|one| Task::Resume(one.name.clone())).collect()
}

/// Returns questions about sites that stopped answering, and about lost sites that are reachable again.
fn sites<'a>(state: &'a State, observations: &'a LocalObservations) -> impl Iterator<Item = Task> + 'a {
    observations.standings.iter().filter_map(|(site, standing)| {
        let (presence, lost) = state.presence(site).map_or((0, false), |held| (held.value.number, held.value.lost));
        let site = site.clone();
        match standing {
            Standing::Silent { .. } if !lost => Some(Task::Ask(VoterFinding::Unreachable { site, presence })),
            Standing::Reachable if lost => Some(Task::Ask(VoterFinding::Returned { site, presence })),
            _ => None,
        }
    })
}

/// Returns L + m in milliseconds. A voter never states earlier than that that a lease has ended. Asking too early only costs a
/// round of messages.
fn hold(state: &State) -> u64 {
    let held = state.timings();
    let (hold, hold_before) = (Terms::now(&held.value).hold(), Terms::before(&held.value).hold());
    let live = state.time() < held.changed.saturating_add(hold_before);
    if live { hold.max(hold_before) } else { hold }
}

/// Returns questions about leases that no agent holds any longer, and new leases for clusters whose agents ask for one.
fn leases<'a>(state: &'a State, observations: &'a LocalObservations) -> impl Iterator<Item = Task> + 'a {
    let hold = hold(state);
    state.clusters().filter_map(move |cluster| {
        let name = &cluster.value.name;
        let lease = state.lease(name).map(|lease| (lease.value.generation, lease.value.open));
        match lease {
            Some((generation, true)) => {
                // This node may have started only now, so it may have missed requests. The voters know when they last answered.
                let excluded = state.is_excluded_site(&cluster.value.site);
                let silent = excluded || observations.asked.get(name).is_none_or(|age| *age >= hold);
                silent.then(|| Task::Ask(VoterFinding::LeaseEnded { cluster: name.clone(), generation }))
            }
            closed => {
                let generation = closed.map_or(0, |(generation, _)| generation) + 1;
                let site = &cluster.value.site;
                let may = !state.is_lost(site) && !state.is_excluded_site(site) && observations.lives(name);
                may.then(|| Task::Open { cluster: name.clone(), generation })
            }
        }
    })
}
