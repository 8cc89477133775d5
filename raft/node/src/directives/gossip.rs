//! Sends directives and receipts to the peers.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use verbund_identity::{Directive, SignedReceipt};
use verbund_model::resource::SignedDirective;
use verbund_model::{Hash, NodeId};

use super::message::{answered, asking, completing, telling};
use crate::directive_store::DirectiveStore;
use crate::local::Local;
use crate::local::proto::DirectivesMessage;
use crate::peers::Peers;

const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// How long to wait for a peer's answer before other nodes are asked to forward the directive. A
/// connection that was just cut still looks open.
const DIRECT_ANSWER_TIMEOUT: Duration = Duration::from_millis(500);

/// The peers with which an exchange is in progress.
#[derive(Default)]
struct Busy(Mutex<BTreeSet<NodeId>>);

impl Busy {
    /// Marks a peer until the returned value is dropped, even if the call is cancelled. Returns
    /// `None` if it is already marked.
    fn mark(&self, peer: NodeId) -> Option<BusyMark<'_>> {
        // Not `then_some`, which would always create a mark, and remove that of another call when
        // it is dropped.
        self.peers().insert(peer).then(|| BusyMark { busy: self, peer })
    }

    fn peers(&self) -> std::sync::MutexGuard<'_, BTreeSet<NodeId>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

struct BusyMark<'a> {
    busy: &'a Busy,
    peer: NodeId,
}

impl Drop for BusyMark<'_> {
    fn drop(&mut self) {
        self.busy.peers().remove(&self.peer);
    }
}

/// Processes the answers of peers.
pub(crate) trait AnswerHandler: Send + Sync {
    /// Returns the nodes with an open connection.
    fn connected(&self) -> BTreeSet<NodeId>;

    fn accept_receipts(&self, peer: NodeId, reply: &DirectivesMessage) -> Result<(), String>;

    /// Accepts directives, receipts and the newest head of this node that the peer has seen.
    fn accept<'a>(
        self: Arc<Self>,
        peer: NodeId,
        reply: &'a DirectivesMessage,
    ) -> BoxFuture<'a, Result<(), String>>;
}

pub(crate) struct DirectiveGossip {
    pub(crate) local: Arc<Local>,
    pub(crate) peers: Arc<Peers>,
    directive_store: Arc<DirectiveStore>,
    busy: Busy,
    /// When a peer last reported another process of this node.
    twin_reported: Mutex<Option<Instant>>,
    answer_handler: OnceLock<Weak<dyn AnswerHandler>>,
}

impl DirectiveGossip {
    pub(crate) fn new(
        local: Arc<Local>,
        peers: Arc<Peers>,
        directive_store: Arc<DirectiveStore>,
    ) -> Self {
        Self {
            local,
            peers,
            directive_store,
            busy: Busy::default(),
            twin_reported: Mutex::default(),
            answer_handler: OnceLock::new(),
        }
    }

    /// Sets who processes the peers' answers. Only the first call has an effect.
    pub(crate) fn answer_to<H: AnswerHandler + 'static>(&self, handler: &Arc<H>) {
        let handler: Weak<H> = Arc::downgrade(handler);
        let _ = self.answer_handler.set(handler);
    }

    fn answer_handler(&self) -> Option<Arc<dyn AnswerHandler>> {
        self.answer_handler.get().and_then(Weak::upgrade)
    }

    /// Returns all other members that no directive excludes.
    pub(crate) fn others(&self) -> Vec<NodeId> {
        let state = self.local.published.state();
        let directive_store = &self.directive_store;
        let others = state.active_nodes().filter(|(node, _)| node.value.id != self.local.id);
        let trusted = others.filter(|(node, site)| {
            !directive_store.distrusts_node(node.value.id, &site.value.name)
        });
        trusted.map(|(node, _)| node.value.id).collect()
    }

    /// Sends a directive to every peer. Peers that can reach other nodes forward it to those that
    /// this node cannot reach. Each peer answers with its own receipt, and this node sends all
    /// receipts to all peers later. If every peer sent its receipt to all others at once, that
    /// would delay the closing of connections. Returns at once.
    pub(super) fn tell(self: &Arc<Self>, signed: SignedDirective) {
        let Some(handler) = self.answer_handler() else { return };
        let (gossip, connected) = (self.clone(), handler.connected());
        let others: BTreeSet<NodeId> = self.others().into_iter().collect();
        let mut calls = self.send(others.clone(), &telling(&signed, &(&others - &connected)));
        tokio::spawn(async move {
            let mut unanswered = others.clone();
            let answers = async {
                while let Some(told) = calls.join_next().await {
                    unanswered.retain(|peer| !matches!(told, Ok(Some(who)) if who == *peer));
                }
            };
            let _ = tokio::time::timeout(DIRECT_ANSWER_TIMEOUT, answers).await;
            calls.detach_all();
            let receipts = gossip.directive_store.receipts(&Directive::hash_of(&signed));
            let outcome = DirectivesMessage {
                receipts: answered(&receipts).receipts,
                ..telling(&signed, &unanswered)
            };
            gossip.send(others, &outcome).detach_all();
        });
    }

    /// Forwards a directive to those nodes of `to` that have not received it from this one. Returns
    /// at once.
    pub(super) fn pass_on(self: &Arc<Self>, directive: &Hash, to: &[u64]) {
        let directive_store = &self.directive_store;
        let Some(signed) = directive_store.signed(directive).filter(|_| !to.is_empty()) else {
            return;
        };
        let to = self.others().into_iter().filter(|peer| {
            to.contains(&peer.0) && directive_store.note_passed_on(directive, *peer)
        });
        let mut calls = self.send(to, &telling(&signed, &BTreeSet::new()));
        self.local.counters.directives_passed_on.add(calls.len() as u64);
        calls.detach_all();
    }

    /// Sends a receipt to every peer. Returns at once.
    pub(super) fn answer(self: &Arc<Self>, signed: SignedReceipt) {
        self.send(self.others(), &answered(&[signed])).detach_all();
    }

    /// Sends a message to these peers, and accepts the receipts in their answers. The tasks return
    /// the peers that have answered.
    fn send(
        self: &Arc<Self>,
        to: impl IntoIterator<Item = NodeId>,
        message: &DirectivesMessage,
    ) -> JoinSet<Option<NodeId>> {
        let tell = |peer| {
            let (gossip, message) = (self.clone(), message.clone());
            async move {
                let told = gossip.say(peer, peer, message).await;
                // The next exchange repeats it.
                let late = |why| {
                    tracing::debug!(%peer, why,
                        "cannot send a directive or receipt to a peer; the next exchange repeats it")
                };
                told.map_err(late).is_ok().then_some(peer)
            }
        };
        to.into_iter().map(tell).collect()
    }

    /// Sends a message to a peer, and accepts the receipts in its answer.
    async fn say(
        &self,
        route: NodeId,
        peer: NodeId,
        message: DirectivesMessage,
    ) -> Result<(), String> {
        let reply = self.call(route, peer, message).await?;
        self.answer_handler().map_or(Ok(()), |handler| handler.accept_receipts(peer, &reply))
    }

    async fn call(
        &self,
        route: NodeId,
        peer: NodeId,
        message: DirectivesMessage,
    ) -> Result<DirectivesMessage, String> {
        let request = self.peers.request(peer, message, Some(ANSWER_TIMEOUT));
        let mut client = self.peers.directives(route);
        match tokio::time::timeout(ANSWER_TIMEOUT, client.exchange(request)).await {
            Ok(Ok(reply)) => Ok(reply.into_inner()),
            Ok(Err(status)) => Err(status.to_string()),
            Err(_) => Err("timed out".to_owned()),
        }
    }

    /// Exchanges missing directives with a peer. Returns true if the peer answered, does not see
    /// another process of this node, and both sides have the directives on disk. The answer also
    /// shows whether this node runs on an old copy of its disk, as far as the peer knows.
    pub(super) async fn exchange_with(&self, peer: NodeId) -> bool {
        self.exchange_over(peer, peer).await
    }

    /// Like [`Self::exchange_with`], for a node of another generation, whose route is stored under
    /// another id than its own.
    pub(crate) async fn exchange_over(&self, route: NodeId, peer: NodeId) -> bool {
        let Some(handler) = self.answer_handler() else { return false };
        let Some(_mark) = self.busy.mark(route) else { return false };
        let met = self.exchange(handler, route, peer).await;
        met.inspect_err(
            |why| tracing::debug!(%peer, why, "cannot exchange directives with a peer; retrying"),
        )
        .is_ok()
    }

    async fn exchange(
        &self,
        handler: Arc<dyn AnswerHandler>,
        route: NodeId,
        peer: NodeId,
    ) -> Result<(), String> {
        let reply = self.call(route, peer, asking(&self.directive_store)).await?;
        handler.accept(peer, &reply).await?;
        if let Some(message) = completing(&self.directive_store, &reply) {
            self.say(route, peer, message).await?;
        }
        if reply.beside && self.waits_for_others() {
            *self.twin_reported.lock().unwrap_or_else(PoisonError::into_inner) =
                Some(Instant::now());
            return Err("another process of this node called that peer a moment ago".to_owned());
        }
        Ok(())
    }

    /// Returns true if a peer has just reported another process of this node.
    pub(super) fn has_twin(&self) -> bool {
        let reported = self.twin_reported.lock().unwrap_or_else(PoisonError::into_inner);
        reported.is_some_and(|at| at.elapsed() < ANSWER_TIMEOUT)
    }

    #[cfg(not(feature = "tamper"))]
    const fn waits_for_others(&self) -> bool {
        true
    }

    #[cfg(feature = "tamper")]
    fn waits_for_others(&self) -> bool {
        self.local.defends(crate::local::tamper::Defence::Alone)
    }

    /// Exchanges directives with each peer in the queue. Runs until it is cancelled.
    pub(crate) async fn run(self: Arc<Self>, mut due: mpsc::Receiver<NodeId>) {
        while let Some(peer) = due.recv().await {
            if !self.others().contains(&peer) {
                continue;
            }
            let gossip = self.clone();
            tokio::spawn(async move { gossip.exchange_with(peer).await });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn peer_is_busy_until_its_call_ends() {
        let busy = Busy::default();
        let first = busy.mark(NodeId(1));
        assert!(
            first.is_some() && busy.mark(NodeId(1)).is_none() && busy.mark(NodeId(1)).is_none()
        );
        assert!(busy.mark(NodeId(2)).is_some(), "another peer is free");
        drop(first);
        assert!(busy.mark(NodeId(1)).is_some());
    }
}
