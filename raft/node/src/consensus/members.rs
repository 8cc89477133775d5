//! Changes the members of the Raft group to match the state. Only the leader does that.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use openraft::ChangeMembers;
use openraft::raft::ChangeMembershipRequest;
use verbund_machine::{State, voter_plan};
use verbund_model::NodeId;
use verbund_model::resource::NodeStanding;

use crate::consensus::raft::{Membership, Payload, Raft, Types};
use crate::local::Local;

const LOOK: Duration = Duration::from_millis(300);
/// A learner has received enough if it lacks at most this many entries.
const NEAR: u64 = 512;
/// A learner has applied enough if it lacks at most this many of the entries that the leader had
/// applied [`HEAD_AGE`] ago.
const NEAR_APPLIED: u64 = 32;
/// The age that the newest signed head of a healthy node can have.
const HEAD_AGE: Duration = Duration::from_secs(3);

/// How far the members have come.
struct Progress {
    /// The last index that each member has received.
    matched: BTreeMap<u64, u64>,
    /// The last index that each member has applied, according to its signed heads.
    applied: BTreeMap<NodeId, u64>,
    /// The last index of the leader's log.
    last: u64,
    /// The index that the leader had applied [`HEAD_AGE`] ago. Under steady writes, no head shows a
    /// later one.
    recent: u64,
    /// The index of the last change of members.
    members: u64,
}

impl Progress {
    /// Returns true if a learner may vote. A node accepts a change of members only after it has
    /// applied the entries before. So a voter that has only received them would block all writes
    /// until then.
    fn has_caught_up(&self, node: u64) -> bool {
        let has_received = self.matched.get(&node).is_some_and(|at| at + NEAR >= self.last);
        let needed = self.members.max(self.recent.saturating_sub(NEAR_APPLIED));
        has_received && self.applied.get(&NodeId(node)).is_some_and(|at| *at >= needed)
    }
}

/// The members that the state requires.
struct Wanted {
    active: BTreeSet<u64>,
    removed: BTreeSet<u64>,
    voters: BTreeSet<u64>,
}

impl Wanted {
    fn of(state: &State) -> Self {
        let nodes = |standing: NodeStanding| {
            state
                .nodes()
                .filter(|node| node.value.standing == standing)
                .map(|node| node.value.id.0)
                .collect()
        };
        let voters = voter_plan(state).voters.iter().map(|NodeId(node)| *node).collect();
        Self { active: nodes(NodeStanding::Active), removed: nodes(NodeStanding::Removed), voters }
    }
}

/// The next change towards the members that the state requires.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Step {
    /// Adds members that receive the log, but do not vote yet.
    AddLearners(BTreeSet<u64>),
    /// Makes exactly these nodes voters. The previous voters become learners, or leave the group.
    Voters {
        voters: BTreeSet<u64>,
        /// True if the previous voters stay as learners.
        keep: bool,
    },
    /// Completes a joint membership, whose leader was lost halfway.
    Finish { keep: bool },
    /// Removes members, which then no longer receive the log.
    Drop(BTreeSet<u64>),
}

pub(crate) struct Members {
    pub(crate) local: Arc<Local>,
    pub(crate) raft: Raft,
    /// Returns the index of each other node's newest signed head.
    pub(crate) signed: Box<dyn Fn() -> BTreeMap<NodeId, u64> + Send + Sync>,
}

impl Members {
    /// Runs until it is cancelled.
    pub(crate) async fn run(self) {
        let mut applied = self.local.published.subscribe();
        let mut looks: VecDeque<(Instant, u64)> = VecDeque::new();
        loop {
            // The applied index changes with every write, so do not check each time.
            tokio::time::sleep(LOOK).await;
            if self.raft.current_leader().await == Some(self.local.id.0) {
                looks.retain(|(at, _)| at.elapsed() <= HEAD_AGE);
                looks.push_back((Instant::now(), self.local.published.index()));
                self.look(looks[0].1).await;
            } else if applied.changed().await.is_err() {
                return;
            }
        }
    }

    async fn look(&self, recent: u64) {
        if self.local.alarms.writes_stopped() || self.local.alarms.halted() {
            return;
        }
        let state = self.local.published.state();
        let under_way = self.raft.with_raft_state(|raft| {
            let members = &raft.membership_state;
            let settled = members.committed().log_id() == members.effective().log_id();
            let changed = members.effective().log_id().as_ref().map_or(0, |id| id.index);
            (settled, changed, members.effective().membership().clone())
        });
        let Ok((true, members, membership)) = under_way.await else { return };
        // Followers reject a change whose basis is older than the last one.
        if state.applied().index < members {
            return;
        }

        let (matched, last) = self.matched();
        let mut applied = (self.signed)();
        applied.insert(self.local.id, state.applied().index);
        let progress = Progress { matched, applied, last, recent, members };
        let Some(step) = next_step(&Wanted::of(&state), &membership, &progress) else {
            return self.hand_over_without_vote(&membership, &progress).await;
        };
        let basis = state.applied().index;
        if let Err(error) = self.take(&step, basis).await {
            tracing::warn!(?step, basis, %error, "cannot change the Raft members; retrying");
        }
    }

    /// Hands leadership over if this node has lost its vote. openraft lets a learner keep leading,
    /// so a site that leaves or is suspended would still order all entries.
    async fn hand_over_without_vote(&self, membership: &Membership, progress: &Progress) {
        if membership.voter_ids().any(|voter| voter == self.local.id.0) {
            return;
        }

        if let Some(next) = membership.voter_ids().max_by_key(|voter| progress.matched.get(voter)) {
            tracing::info!(next = %NodeId(next), "this node no longer votes; handing leadership over");
            // It fails only if Raft has stopped.
            let _ = self.raft.trigger().transfer_leader(next).await;
        }
    }

    /// Returns how far each member's log matches, and the last index of this node's own.
    fn matched(&self) -> (BTreeMap<u64, u64>, u64) {
        use openraft::async_runtime::WatchReceiver as _;
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let last = metrics.last_log_index.unwrap_or(0);
        let of = |(node, id): (&u64, &Option<crate::consensus::raft::LogId>)| {
            id.as_ref().map(|id| (*node, id.index))
        };
        let mut matched: BTreeMap<u64, u64> = metrics
            .replication
            .as_ref()
            .map(|all| all.iter().filter_map(of).collect())
            .unwrap_or_default();
        matched.insert(self.local.id.0, last);
        (matched, last)
    }

    async fn take(&self, step: &Step, basis: u64) -> Result<(), String> {
        let nodes = |nodes: &BTreeSet<u64>| {
            nodes.iter().map(|node| (*node, ())).collect::<BTreeMap<_, _>>()
        };
        let change: ChangeMembers<u64, ()> = match step {
            Step::AddLearners(learners) => ChangeMembers::AddNodes(nodes(learners)),
            Step::Voters { voters, .. } => ChangeMembers::ReplaceAllVoters(voters.clone()),
            Step::Finish { .. } => ChangeMembers::AddVoterIds(BTreeSet::new()),
            Step::Drop(removed) => ChangeMembers::RemoveNodes(removed.clone()),
        };

        tracing::info!(?step, basis, "changing the Raft members");
        let keep = !matches!(step, Step::Voters { keep: false, .. } | Step::Finish { keep: false });
        let request = ChangeMembershipRequest::<Types>::new(change, keep);
        let request = request.with_payload(Payload::with_basis(basis), Payload::with_basis(basis));

        // A follower may delay the change. It must not block this loop.
        let changed = tokio::time::timeout(
            Duration::from_secs(10),
            self.raft.change_membership_with_payload(request),
        );
        match changed.await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(error)) => Err(error.to_string()),
            Err(_) => Err("not committed in time".to_owned()),
        }
    }
}

/// Returns the next change, if one is necessary.
fn next_step(wanted: &Wanted, membership: &Membership, progress: &Progress) -> Option<Step> {
    let configs = membership.get_joint_config();
    // If a voter was removed, all previous voters leave the group, because followers do not accept
    // a removed node as a learner. The next step adds the active ones among them again.
    let keep = configs.iter().all(|voters| voters.is_disjoint(&wanted.removed));
    if configs.len() > 1 {
        return Some(Step::Finish { keep });
    }

    let members: BTreeSet<u64> = membership.nodes().map(|(node, ())| *node).collect();
    let missing = &wanted.active - &members;
    if !missing.is_empty() {
        return Some(Step::AddLearners(missing));
    }

    let voters = configs.first().cloned().unwrap_or_default();
    if !wanted.voters.is_empty() && wanted.voters != voters {
        // Switch to all planned voters together, when they have caught up.
        let ready = |node: &u64| voters.contains(node) || progress.has_caught_up(*node);
        return wanted
            .voters
            .iter()
            .all(ready)
            .then(|| Step::Voters { voters: wanted.voters.clone(), keep });
    }

    let gone = &(&wanted.removed & &members) - &voters;
    (!gone.is_empty()).then_some(Step::Drop(gone))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn has_caught_up(applied: u64, members: u64, recent: u64, last: u64) -> bool {
        Progress {
            matched: [(2, last)].into(),
            applied: [(NodeId(2), applied)].into(),
            last,
            recent,
            members,
        }
        .has_caught_up(2)
    }

    #[test]
    fn interrupted_change_does_not_keep_a_removed_voter_as_learner() {
        let joint = Membership::new_with_defaults(vec![[1, 2, 3].into(), [2, 3, 4].into()], []);
        let progress =
            Progress { matched: [].into(), applied: [].into(), last: 0, recent: 0, members: 0 };
        let step = |removed: &[u64]| {
            let removed: BTreeSet<u64> = removed.iter().copied().collect();
            let wanted = Wanted {
                active: &BTreeSet::from([1, 2, 3, 4]) - &removed,
                removed,
                voters: [2, 3, 4].into(),
            };
            next_step(&wanted, &joint, &progress)
        };

        assert_eq!(step(&[1]), Some(Step::Finish { keep: false }));
        assert_eq!(step(&[]), Some(Step::Finish { keep: true }));
    }

    #[test]
    fn learner_must_have_applied_the_last_change_of_members() {
        assert!(!has_caught_up(629, 630, 636, 636));
        assert!(has_caught_up(630, 630, 636, 636));
    }

    #[test]
    fn learner_must_have_applied_recent_entries() {
        assert!(!has_caught_up(300, 278, 636, 636), "it has only received them");
        assert!(
            has_caught_up(50_000, 278, 45_000, 60_000),
            "under steady writes, its head is thousands of entries old"
        );
    }
}
