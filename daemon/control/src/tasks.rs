//! Determines the tasks of the leader from the state and this node's observations.

use std::collections::{BTreeMap, BTreeSet};

use verbund_lease::{
    ExpiryReport, Generation, LeaseFacts, LeaseStep, Standing, Strictness, Terms, Voters,
};
use verbund_machine::{MIN_FORMAT, State};
use verbund_model::resource::{Cluster, Millis, SignedDirective, VoterFinding};
use verbund_model::{ClusterName, Hash, KeyId, NodeId, SiteName, SuspensionName, WorkloadName};

/// Observations of this node itself, in addition to the state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LocalObservations {
    /// For each active site, whether it is reachable.
    pub standings: BTreeMap<SiteName, Standing>,
    /// Whether each node is silent or appends nothing. Nodes are left out while that is unclear.
    pub stalled: BTreeMap<NodeId, bool>,
    /// Time since the agent of each cluster last asked this node for its lease, in milliseconds.
    pub asked: BTreeMap<ClusterName, u64>,
    /// The voters' reports of leases that they refuse or have not granted for some time.
    pub reports: BTreeMap<NodeId, ExpiryReport>,
    /// Directives that are in effect here and that the log can record now, by their hash.
    pub directives: BTreeMap<Hash, SignedDirective>,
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
    /// End a node's announced absence.
    EndAbsence(NodeId),
    /// Close the next statements whose month is over.
    CloseMonth,
    /// Confirm the observations of the agents that report only changes.
    Confirm { except: BTreeSet<ClusterName> },
}

impl Task {
    /// Returns true if it can start a workload at another site.
    pub(crate) const fn may_fail_over(&self) -> bool {
        matches!(
            self,
            Self::Ask(VoterFinding::LeaseEnded { .. } | VoterFinding::Unreachable { .. })
                | Self::Replan(_)
        )
    }
}

/// Returns the due tasks, the most urgent first. Does not include the batches of verdicts, because
/// other tasks must not delay them. The voters and apply decide about the result of each task. Once
/// a task was carried out, the new state no longer requires it.
#[must_use]
pub fn tasks(state: &State, observations: &LocalObservations) -> Vec<Task> {
    let open = observations.directives.keys().filter(|hash| state.directive(hash).is_none());
    let record = open.map(|hash| Task::Record(*hash));
    record
        .chain(sites(state, observations))
        .chain(leases(state, observations))
        .chain(nodes(state, observations))
        .collect()
}

/// Returns the changes of coordinators that are due at `now`. An appointment comes first, because
/// it replaces the whole set.
pub(crate) fn coordinators(state: &State, now: Millis) -> Vec<Task> {
    let due = state.appointments().filter(|one| state.is_due_appointment(&one.value, now));
    if let Some(first) = due.min_by_key(|one| (one.value.effective, one.value.hash)) {
        return vec![Task::Install(first.value.hash)];
    }
    state
        .coordinators()
        .filter(|life| life.leaves <= now)
        .map(|life| Task::Retire(life.key))
        .collect()
}

/// Returns the suspensions that should have ended by `now`.
pub(crate) fn ended_suspensions(state: &State, now: Millis) -> Vec<Task> {
    let all = state.suspensions().map(|held| &held.value);
    all.filter(|one| one.until.is_some_and(|until| until <= now))
        .map(|one| Task::Resume(one.name.clone()))
        .collect()
}

/// Returns questions about sites that stopped answering, and about lost sites that are reachable
/// again.
fn sites<'a>(
    state: &'a State,
    observations: &'a LocalObservations,
) -> impl Iterator<Item = Task> + 'a {
    observations.standings.iter().filter_map(|(site, standing)| {
        let (presence, lost) =
            state.presence(site).map_or((0, false), |held| (held.value.number, held.value.lost));
        let site = site.clone();
        match standing {
            Standing::Silent { .. } if !lost => {
                Some(Task::Ask(VoterFinding::Unreachable { site, presence }))
            }
            Standing::Reachable if lost => {
                Some(Task::Ask(VoterFinding::Returned { site, presence }))
            }
            _ => None,
        }
    })
}

/// Returns questions about stalled nodes that another one could replace as a voter, and about those
/// that follow the log again. A verdict about a whole site covers its nodes.
fn nodes<'a>(
    state: &'a State,
    observations: &'a LocalObservations,
) -> impl Iterator<Item = Task> + 'a {
    let blocks_a_vote = |node: &NodeId| {
        let planned = state.voter_target(state.applied().index);
        let has_learners = !state.membership().0.learners.is_empty();
        let is_present = state.node(node).is_some_and(|node| !state.is_lost(&node.value.site));
        has_learners && is_present && planned.is_some_and(|planned| planned.contains(node))
    };

    let is_news = move |(node, stalled): &(&NodeId, &bool)| {
        state.format() >= MIN_FORMAT
            && state.is_stalled(**node) != **stalled
            && (!**stalled || blocks_a_vote(node))
    };
    let news = observations.stalled.iter().filter(is_news);
    news.map(|(node, _)| Task::Ask(state.next_finding_about(*node)))
}

/// Returns L + m in milliseconds. A voter never states earlier than that that a lease has ended.
fn hold(state: &State) -> u64 {
    let held = state.timings();
    let (hold, hold_before) = (Terms::now(&held.value).hold(), Terms::before(&held.value).hold());
    let live = state.time() < held.changed.saturating_add(hold_before);
    if live { hold.max(hold_before) } else { hold }
}

/// Returns questions about leases that voters no longer grant, and new leases for clusters whose
/// agents ask for one.
fn leases<'a>(
    state: &'a State,
    observations: &'a LocalObservations,
) -> impl Iterator<Item = Task> + 'a {
    let voters = Voters::new(state.membership().0.configs.clone());
    state.clusters().filter_map(move |cluster| {
        let step = lease_facts(state, observations, &cluster.value, &voters).step()?;
        let cluster = cluster.value.name.clone();
        Some(match step {
            LeaseStep::Open(Generation(generation)) => Task::Open { cluster, generation },
            LeaseStep::AskEnded(Generation(generation)) => {
                Task::Ask(VoterFinding::LeaseEnded { cluster, generation })
            }
        })
    })
}

pub(crate) fn lease_facts<'a>(
    state: &State,
    observations: &'a LocalObservations,
    cluster: &'a Cluster,
    voters: &'a Voters,
) -> LeaseFacts<'a> {
    let lease = state.lease(&cluster.name).map(|lease| &lease.value);

    LeaseFacts {
        cluster: &cluster.name,
        generation: Generation(lease.map_or(0, |lease| lease.generation)),
        open: lease.is_some_and(|lease| lease.open),
        hold: hold(state),
        site_present: !state.is_lost(&cluster.site) && !state.is_excluded_site(&cluster.site),
        // Voters do not answer an excluded site, so its requests do not count.
        asked: observations
            .asked
            .get(&cluster.name)
            .copied()
            .filter(|_| !state.is_excluded_site(&cluster.site)),
        voters,
        strictness: if state.timings().value.timings.one_liar {
            Strictness::OneLiar
        } else {
            Strictness::Majority
        },
        reports: &observations.reports,
    }
}
