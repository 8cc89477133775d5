//! Collects a node's status from its parts.

use std::sync::Arc;
use std::time::Instant;

use openraft::async_runtime::WatchReceiver as _;
use verbund_machine::{Held, voter_plan};
use verbund_model::NodeId;
use verbund_model::resource::{Millis, Node, Site};

use super::{Inner, NodeHandle};
use crate::api::status::{Connection, PeerStatus, Role, Status};
use crate::local::Local;
use crate::local::alarm::{Alarm, RaisedAlarm};
use crate::local::clock::MAX_AHEAD;

impl NodeHandle {
    #[must_use]
    pub fn id(&self) -> NodeId {
        self.0.local.id
    }

    /// Returns true if this node leads, as far as it knows. Much cheaper than [`Self::status`].
    #[must_use]
    pub fn leads(&self) -> bool {
        role(&self.0.raft.metrics().borrow_watched()) == Role::Leader
    }

    /// Returns whether each node is silent or appends nothing, as far as this voter is sure.
    pub async fn stalled(&self) -> std::collections::BTreeMap<NodeId, bool> {
        self.0.lease_voter.stalled().await
    }

    /// Waits until this node leads. Never returns once Raft has stopped.
    pub async fn until_leading(&self) {
        let mut metrics = self.0.raft.server_metrics();
        while metrics.borrow_watched().state != openraft::ServerState::Leader {
            if metrics.changed().await.is_err() {
                return std::future::pending().await;
            }
        }
    }

    /// Returns the voters' reports of leases that they refuse or have not granted for some time.
    /// Only the leader collects them.
    pub async fn expiry_reports(
        &self,
    ) -> std::collections::BTreeMap<NodeId, verbund_lease::ExpiryReport> {
        self.0.lease_voter.reports().await
    }

    #[must_use]
    pub fn status(&self) -> Status {
        let Inner { local, raft, trust, gate, head_tracker, disk, .. } = &*self.0;
        let state = local.published.state();
        let age = self.age();
        let metrics = raft.metrics().borrow_watched().clone();
        let membership = crate::consensus::raft::to_machine(metrics.membership_config.membership());
        let voters = membership.voters();

        let ahead = local.clock_ahead();
        let heard = head_tracker.heard();
        let delays = head_tracker.delays();
        let low_disks = head_tracker.low_disks();
        let lagging = head_tracker.lagging();

        let peer = |(node, site): (&Held<Node>, &Held<_>)| {
            let site: &Site = &site.value;
            let id = node.value.id;
            let matched = metrics
                .replication
                .as_ref()
                .and_then(|all| all.get(&id.0))
                .map(|at| at.map_or(0, |at| at.index));
            PeerStatus {
                node: id,
                site: site.name.clone(),
                votes: voters.contains(&id),
                matched,
                lag: matched.map(|at| metrics.last_log_index.unwrap_or(0).saturating_sub(at)),
                clock_ahead: ahead.get(&id).copied(),
                lags_since: lagging.get(&id).copied(),
                heard: heard.get(&id).map(|(ago, _)| *ago),
                delay: delays.get(&id).copied(),
                signed: heard.get(&id).and_then(|(_, index)| *index),
                low_disk: low_disks.get(&id).copied(),
                waits: gate.processes.waits(id, Instant::now()),
            }
        };
        let peers =
            state.active_nodes().filter(|(node, _)| node.value.id != local.id).map(peer).collect();

        let connection = |peer: Arc<verbund_tls::Peer>| Connection {
            peer: peer.id.clone(),
            direction: peer.direction,
            remote: peer.remote,
        };

        let now = local.clock.now();
        let is_over = |raised: &RaisedAlarm| {
            is_over(&self.0, &raised.alarm) && !is_fresh_clock_alarm(raised, now)
        };
        let (over, alarms): (Vec<_>, Vec<_>) = local.alarms.all().into_iter().partition(is_over);
        let is_copy = |raised: &RaisedAlarm| {
            matches!(raised.alarm, Alarm::RunsTwice { .. })
                && now.saturating_sub(raised.last) < COPY_KEPT
        };

        Status {
            node: local.id,
            started: local.start,
            role: role(&metrics),
            leader: metrics.current_leader.map(NodeId),
            term: metrics.current_term,
            last: metrics.last_log_index,
            committed: metrics.local_committed.map(|id| id.index),
            head: state.head(),
            snapshot: metrics.snapshot.map(|id| id.index),
            purged: metrics.purged.map(|id| id.index),
            age,
            voters: membership.configs,
            learners: membership.learners,
            warnings: voter_plan(&state).warnings,
            peers,
            alarms,
            ended_copies: over.into_iter().filter(is_copy).collect(),
            writes_stopped: local.alarms.writes_stopped(),
            connections: trust.connections().into_iter().map(connection).collect(),
            free_bytes: disk.free_bytes(),
            low_disk: disk.is_low(),
            full_disk: disk.is_full(),
        }
    }
}

/// How long the status still lists an ended second process of a node, in milliseconds.
const COPY_KEPT: Millis = 7 * 24 * 60 * 60 * 1000;
/// How long an alarm about a clock stays after it was last raised, in milliseconds. A node may send
/// wrong timestamps although its clock looks right.
const CLOCK_KEPT: Millis = 10_000;

/// Returns true if the cause of an alarm is gone. Alarms that an operator must clear stay.
fn is_over(Inner { local, gate, disk, .. }: &Inner, alarm: &Alarm) -> bool {
    let now = Instant::now();
    let twice = match alarm {
        Alarm::LowDisk { .. } => return !disk.is_low(),
        Alarm::ClockAhead { node, .. } => return is_clock_right(local, *node),
        Alarm::RunsTwice { node, .. } if *node == local.id => gate.processes.reported(now),
        Alarm::RunsTwice { node, .. } => gate.processes.runs_twice(*node, now),
        _ => return false,
    };
    twice.is_none_or(|twice| twice.alarm() != *alarm)
}

/// Returns true if a node's clock is not ahead, or the node is no longer a member.
fn is_clock_right(local: &Local, node: NodeId) -> bool {
    let is_member = || local.published.state().active_node(&node).is_some();
    local.clock_error(node).map_or_else(|| !is_member(), |error| error <= MAX_AHEAD.cast_signed())
}

/// Returns true if the alarm is about a clock and was raised a moment ago.
fn is_fresh_clock_alarm(raised: &RaisedAlarm, now: Millis) -> bool {
    // The difference counts in both directions, because this node's own clock may have been set
    // back.
    matches!(raised.alarm, Alarm::ClockAhead { .. }) && now.abs_diff(raised.last) <= CLOCK_KEPT
}

fn role(metrics: &openraft::RaftMetrics<crate::consensus::raft::Types>) -> Role {
    use openraft::ServerState;
    if metrics.running_state.is_err() {
        return Role::Stopped;
    }
    match metrics.state {
        ServerState::Leader => Role::Leader,
        ServerState::Follower => Role::Follower,
        ServerState::Candidate => Role::Candidate,
        ServerState::Learner => Role::Learner,
        ServerState::Shutdown => Role::Stopped,
    }
}
