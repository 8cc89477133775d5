//! Signs, collects and fetches rosters ([`crate::peers::roster`]).
//!
//! After each change of the members, every current and planned voter collects the signatures of all
//! nodes. A node without a leader asks its peers for rosters. The daemon offers them to nodes that do
//! not answer, because those may not trust this one yet.

mod chain;
pub(crate) mod service;

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::future::join_all;
use verbund_identity::SignatureVerifier as _;
use verbund_model::NodeId;
use verbund_model::resource::Der;
use verbund_store::{Store, StoreFailure};
use verbund_tls::Backoff;

use crate::local::{HeadSigner, Local, proto};
use crate::peers::roster::{Roster, SignedRoster, index_of, key_of};
use crate::peers::transport::Transport;
use chain::{Chain, MAX_ROSTERS};

const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// The least time between two looks at the state, and the first delay before a node is asked again.
const LOOK: Duration = Duration::from_millis(100);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(30);

pub(crate) struct Rosters {
    local: Arc<Local>,
    transport: Arc<Transport>,
    signer: Arc<dyn HeadSigner>,
    chain: Mutex<Chain>,
}

impl Rosters {
    pub(crate) fn open(
        transport: Arc<Transport>,
        signer: Arc<dyn HeadSigner>,
        store: &Store,
    ) -> Result<Arc<Self>, StoreFailure> {
        let local = transport.local.clone();
        let chain = Mutex::new(Chain::open(store, local.generation)?);
        Ok(Arc::new(Self { local, transport, signer, chain }))
    }

    fn chain(&self) -> MutexGuard<'_, Chain> {
        self.chain.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the rosters of this node, the oldest first.
    pub(crate) fn all(&self) -> Vec<SignedRoster> {
        self.chain().after(0).cloned().collect()
    }

    /// Signs the roster of the current state, once. Blocks on the key.
    fn sign(&self) {
        let (state, me) = (self.local.published.state(), self.local.id);
        let (mut chain, index) = (self.chain(), index_of(&state));
        if chain.get(index).is_some_and(|held| held.signatures.contains_key(&me)) {
            return;
        }

        let mut signed = SignedRoster::unsigned(&Roster::of(&state));
        match self.signer.sign(&signed.message()) {
            Ok(signature) => drop(signed.signatures.insert(me, Der(signature))),
            Err(error) => tracing::warn!(%error, "cannot sign the list of members; retrying"),
        }
        chain.add(index, signed);
    }

    /// Collects signatures after each change of the members. Runs until it is cancelled.
    pub(crate) async fn collect(self: Arc<Self>) {
        let mut applied = self.local.published.subscribe();
        loop {
            let roster = Roster::of(&self.local.published.state());
            let collecting = async {
                if roster.has_voter(self.local.id) {
                    let others = roster.nodes().filter(|(node, _)| *node != self.local.id);
                    join_all(others.map(|(node, _)| self.collect_from(node, &roster))).await;
                }
                std::future::pending().await
            };
            let changed = async {
                while index_of(&self.local.published.state()) == roster.index {
                    tokio::time::sleep(LOOK).await;
                    // It fails only without a sender, which `local` holds.
                    let _ = applied.changed().await;
                }
            };

            tokio::select! {
                () = collecting => {}
                () = changed => {}
            }
        }
    }

    /// Asks a node until it has sent the current roster. Earlier ones are taken only from voters,
    /// because this node cannot compare them with its state.
    async fn collect_from(self: &Arc<Self>, peer: NodeId, current: &Roster) {
        let index = current.index;
        let after = if current.has_voter(peer) { 0 } else { index.saturating_sub(1) };
        let mut backoff = Backoff::new(LOOK, MAX_RETRY_DELAY);

        loop {
            let fetched = self.fetch(peer, after, index).await;
            let is_done = fetched.last().is_some_and(|(at, _)| *at == index);

            let rosters = self.clone();
            // A panic was logged where it happened.
            let _ = tokio::task::spawn_blocking(move || rosters.keep(fetched)).await;
            if is_done {
                return;
            }
            tokio::time::sleep(backoff.next_delay()).await;
        }
    }

    /// Stores rosters with their valid signatures. Blocks on the key and the disk.
    fn keep(&self, fetched: Vec<(u64, SignedRoster)>) {
        self.sign();

        let state = self.local.published.state();
        for (index, mut signed) in fetched {
            let held = self.chain().get(index).filter(|held| held.roster == signed.roster).cloned();
            let checked = held.map(|held| held.signatures).unwrap_or_default();

            let message = signed.message();
            signed.signatures.retain(|node, signature| {
                let is_valid = |key| self.local.verifier.verify(key, &message, &signature.0);
                checked.get(node) == Some(&*signature)
                    || key_of(&state, *node).is_some_and(is_valid)
            });
            self.chain().add(index, signed);
        }

        self.chain().write();
    }

    /// Asks all known nodes for rosters that are newer than the state, and uses those that are
    /// proven.
    pub(crate) async fn catch_up(&self) {
        let peers: BTreeSet<NodeId> = self.transport.connections.routes().keys().copied().collect();
        let ask = async |peer| {
            for (_, signed) in self.fetch(peer, self.local.published.index(), u64::MAX).await {
                self.transport.take_roster(&signed);
            }
        };
        join_all(peers.into_iter().map(ask)).await;
    }

    /// Returns a peer's rosters after one index and up to another, as far as it answers. Their
    /// signatures are not checked.
    async fn fetch(&self, peer: NodeId, mut after: u64, last: u64) -> Vec<(u64, SignedRoster)> {
        let mut fetched = Vec::new();
        while fetched.len() < MAX_ROSTERS
            && after < last
            && let Some((index, signed)) = self.fetch_next(peer, after).await
            && index <= last
        {
            after = index;
            fetched.push((index, signed));
        }
        fetched
    }

    async fn fetch_next(&self, peer: NodeId, after: u64) -> Option<(u64, SignedRoster)> {
        let peers = &self.transport.peers;
        let request = peers.request(peer, proto::RosterRequest { after }, Some(ANSWER_TIMEOUT));
        let mut client = peers.rosters(peer);
        let reply = tokio::time::timeout(ANSWER_TIMEOUT, client.next(request)).await.ok()?.ok()?;

        let signed: SignedRoster = serde_json::from_slice(&reply.get_ref().roster).ok()?;
        let index = signed.read()?.index;
        (index > after).then_some((index, signed))
    }
}
