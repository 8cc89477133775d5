//! The task that exchanges heads, checks clocks and disks, and makes checkpoints.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::join_all;
use openraft::Instant as _;
use openraft::async_runtime::WatchReceiver as _;
use tokio::sync::mpsc;
use verbund_model::NodeId;

use super::HeadTracker;
use super::known::LAG;
use super::schedule::{Schedule, TURNS};
use crate::consensus::raft::Raft;
use crate::local::Local;
use crate::local::alarm::Alarm;
use crate::local::clock::MAX_AHEAD;
use crate::local::proto::HeadsMessage;
use crate::peers::Peers;
use crate::peers::gate::Gate;
use crate::peers::processes::Twice;

pub(crate) struct Exchange {
    pub(crate) local: Arc<Local>,
    pub(crate) head_tracker: Arc<HeadTracker>,
    pub(crate) peers: Arc<Peers>,
    pub(crate) raft: Raft,
    pub(crate) gate: Arc<Gate>,
    /// The queue of peers with which directives are to be exchanged soon.
    pub(crate) directives_due: mpsc::Sender<NodeId>,
}

impl Exchange {
    /// Runs until it is cancelled.
    pub(crate) async fn run(self) {
        let interval = self.head_tracker.settings.interval;
        let mut resigned = false;
        let mut differing = BTreeSet::new();
        let mut schedule = Schedule::default();

        loop {
            tokio::time::sleep(interval).await;
            let head_tracker = self.head_tracker.clone();
            let signed = tokio::task::spawn_blocking(move || {
                head_tracker.clear_if_asked();
                head_tracker.sign_due();
            });
            if signed.await.is_err() {
                tracing::error!("signing log heads panicked; retrying");
            }

            differing = self.with_all(&mut schedule, interval, &differing).await;
            self.head_tracker.judge();
            self.head_tracker.note_lagging(self.leader_in_contact());
            self.head_tracker.held_leases.follow();

            let head_tracker = self.head_tracker.clone();
            let kept = tokio::task::spawn_blocking(move || {
                // If the disk is full, a failed write would stop the node. Both are done later,
                // when there is space.
                if !head_tracker.disk.is_full() {
                    head_tracker.make_checkpoint();
                    head_tracker.keep_witness(false);
                }
            });
            if kept.await.is_err() {
                tracing::error!("writing a checkpoint panicked; retrying");
            }

            resigned = self.watch_clock(resigned).await;
            let disk = &self.head_tracker.disk;
            if disk.refresh() {
                self.local.raise(Alarm::LowDisk { free: disk.free_bytes() });
                self.let_another_lead(interval).await;
            }
            for twice in self.gate.processes.twice(Instant::now()) {
                self.local.raise(twice.alarm());
            }
        }
    }

    /// Returns the leader if this node has just heard it, or leads and has just heard a quorum. If
    /// the leader is gone, this returns `None` well before the other nodes report that they do not
    /// hear it.
    fn leader_in_contact(&self) -> Option<NodeId> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let leader = NodeId(metrics.current_leader?);

        let age = if leader == self.local.id {
            metrics.last_quorum_acked.as_ref()?.elapsed()
        } else {
            self.local.published.age()?
        };
        (age < LAG / 2).then_some(leader)
    }

    /// Exchanges heads with all peers. `differing` are the peers whose receipts differed last time.
    /// Returns those whose receipts differ now.
    async fn with_all(
        &self,
        schedule: &mut Schedule,
        interval: Duration,
        differing: &BTreeSet<NodeId>,
    ) -> BTreeSet<NodeId> {
        let state = self.local.published.state();
        let others = state
            .active_nodes()
            .map(|(node, _)| node.value.id)
            .filter(|node| *node != self.local.id);
        let others: Vec<NodeId> = others.collect();
        let timeout = interval.clamp(Duration::from_millis(500), Duration::from_secs(2));

        let voters = state.membership().0.voters();
        let skips = others.len() > TURNS && !voters.contains(&self.local.id);
        let is_quiet = |node| {
            skips && !differing.contains(&node) && self.head_tracker.known_heads().is_quiet()
        };
        let calls = schedule.next(&others, is_quiet, interval, Instant::now());

        let each = calls.into_iter().map(async |(node, turn)| {
            let mut request = self.head_tracker.request(node, turn, &others);
            // A voter still gets this node's heartbeats.
            request.may_skip = skips && !voters.contains(&node);
            (node, self.with(node, request, timeout).await)
        });
        let differ = join_all(each).await;
        let differing_now: BTreeSet<NodeId> =
            differ.into_iter().filter_map(|(node, differs)| differs.then_some(node)).collect();
        differing_now.intersection(differing).for_each(|node| self.exchange_directives(*node));
        differing_now
    }

    /// Exchanges heads with a peer. Returns true if its receipts differ from this node's. That is
    /// normal right after a directive, so only a difference that persists leads to an exchange of
    /// directives. Differing directives are exchanged at once.
    async fn with(&self, node: NodeId, request: HeadsMessage, timeout: Duration) -> bool {
        let request = self.peers.request(node, request, Some(timeout));
        let mut client = self.peers.heads(node);
        let sent = Instant::now();

        match tokio::time::timeout(timeout, client.exchange(request)).await {
            Ok(Ok(reply)) => {
                self.head_tracker.note_took(node, sent.elapsed());
                let reply = reply.get_ref();
                self.head_tracker.take(node, reply);
                self.head_tracker.known_heads().note_answer(node);
                // The peer could lie, so it only causes an alarm.
                if let Some(twice) =
                    reply.twice.as_ref().and_then(|twice| Twice::read(self.local.id, twice))
                {
                    self.local.raise(twice.alarm());
                    self.gate.processes.note_report(twice, Instant::now());
                }

                let [directives, receipts] = self.head_tracker.directive_store.digests();
                if reply.directives != directives.0.as_slice() {
                    self.exchange_directives(node);
                    return false;
                }
                return reply.receipts != receipts.0.as_slice();
            }
            Ok(Err(status)) => {
                tracing::debug!(peer = %node, %status, "cannot exchange log heads with a peer; retrying")
            }
            Err(_) => {
                tracing::debug!(peer = %node, "exchange of log heads with a peer timed out; retrying")
            }
        }
        false
    }

    fn exchange_directives(&self, peer: NodeId) {
        // If the queue is full, the next exchange of heads asks again.
        let _ = self.directives_due.try_send(peer);
    }

    /// Hands leadership over if the disk is nearly full, because such a leader refuses all writes.
    /// If no other voter has space, this node keeps leading, so that reads still work.
    async fn let_another_lead(&self, interval: Duration) {
        // Only a leader knows how far the others' logs match.
        let Some(matched) = self.raft.metrics().borrow_watched().replication.clone() else {
            return;
        };
        let voters = self.local.published.state().membership().0.voters();
        let with_room = self.head_tracker.with_room(2 * interval);
        let able = voters.into_iter().filter(|voter| with_room.contains(voter));
        if let Some(next) =
            able.max_by_key(|voter| matched.get(&voter.0).map(|at| at.map_or(0, |at| at.index)))
        {
            tracing::warn!(%next, "disk nearly full; handing leadership over to a node with free space");
            // It fails only if Raft has stopped.
            let _ = self.raft.trigger().transfer_leader(next.0).await;
        }
    }

    /// Makes a leader resign if its clock is ahead of most other voters' clocks, or most of them
    /// refuse its entries because of their timestamps. The next leader drops those entries. This
    /// node does not run for election until both problems are solved. Returns true if it has
    /// resigned.
    async fn watch_clock(&self, resigned: bool) -> bool {
        let state = self.local.published.state();
        let voters = state.membership().0.voters();
        let others: Vec<NodeId> =
            voters.into_iter().filter(|voter| *voter != self.local.id).collect();

        // A node that the state does not contain may be a new member.
        let active: BTreeSet<NodeId> =
            state.active_nodes().map(|(node, _)| node.value.id).collect();
        let is_gone = |node: &NodeId| !active.contains(node) && state.node(node).is_some();
        self.local.peer_clocks.follow(self.local.id, state.membership().0.voters(), is_gone);
        self.head_tracker.forget(is_gone);
        // Read the time regularly, so that an idle node also notices a jump of its clock.
        self.local.federation_time();

        let ahead = self.local.clock_ahead();
        let limit = MAX_AHEAD.cast_signed();
        let behind: Vec<(NodeId, i64)> = others
            .iter()
            .filter_map(|node| ahead.get(node).map(|ahead| (*node, *ahead)))
            .filter(|(_, ahead)| *ahead > limit)
            .collect();
        let too_far = !others.is_empty() && behind.len() * 2 > others.len();
        let refused = self.local.peer_clocks.majority_refuses();

        if refused && !resigned {
            tracing::warn!(
                "most voters reject this leader's entries because of their timestamps; handing leadership over, check \
                 the clock"
            );
        }
        if too_far {
            for (seen_by, ahead) in &behind {
                let ahead = u64::try_from(*ahead).unwrap_or(0);
                self.local.raise(Alarm::ClockAhead {
                    node: self.local.id,
                    ahead,
                    seen_by: *seen_by,
                });
            }
        }

        if too_far || refused {
            let leads = self.raft.current_leader().await == Some(self.local.id.0);
            // Without heartbeats the others elect a leader, which this node follows as usual.
            self.raft.runtime_config().elect(false);
            self.raft.runtime_config().heartbeat(!leads);
            return true;
        }

        if resigned && self.local.participation.has_heard() {
            self.raft.runtime_config().elect(true);
            self.raft.runtime_config().heartbeat(true);
        }
        false
    }
}
