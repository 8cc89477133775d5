//! Short backups: the state at one index, which a majority of sites signs as a whole.
//!
//! Nodes keep only their newest state, and the log does not wait. So each node first holds its
//! current state. The node that makes the backup then chooses an index that is not before any of
//! these. The others replay their records up to that index, and sign the result.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream::{BoxStream, FuturesUnordered};
use tokio::task::{AbortHandle, spawn_blocking};
use tokio::time::{Instant, timeout, timeout_at};
use verbund_api::port::AuditError;
use verbund_audit::{ExportWriter, StateSignature, state_digest};
use verbund_keys::{AwsVerifier, Signer};
use verbund_machine::State;
use verbund_model::resource::Der;
use verbund_model::{Hash, NodeId};
use verbund_node::NodeHandle;

use crate::peer_query::{PeerQuery, reachable};
use crate::records::{self, Maker};
use crate::retention::replay;

/// How long each step waits for a node that is slower than the others.
const GRACE: Duration = Duration::from_secs(2);
/// How long a state is held if its signature is never requested.
const HOLD: Duration = Duration::from_secs(20);
/// A node that is more entries ahead is not waited for.
const MAX_AHEAD: u64 = 10_000;
/// After a signature, the same node waits this many times as long for its next one.
const REST: u32 = 4;

/// Streams a short backup. Fails if no majority of sites signs. A node must not make two at the same
/// time, because its peers hold only one state for it.
pub async fn export(
    node: &NodeHandle,
    maker: Maker,
) -> Result<BoxStream<'static, io::Result<Bytes>>, AuditError> {
    let hold = async |peer| {
        let index = timeout(GRACE, PeerQuery::HoldState {}.ask(node, peer)).await.ok()?.ok()?;
        Some((peer, index))
    };
    let held = join_all(reachable(node).into_iter().map(hold)).await;
    let held: BTreeMap<NodeId, u64> = held.into_iter().flatten().collect();

    // A peer that names an index which never arrives only loses its own signature.
    let limit = node.read_stale().0.applied().index + MAX_AHEAD;
    let newest = held.values().copied().filter(|index| *index <= limit).max();
    node.wait_applied(newest.unwrap_or(0), GRACE).await;
    let (state, _) = node.read_stale();
    let peers: Vec<NodeId> = held.into_keys().collect();
    check_majority(&state, peers.iter().copied().chain([maker.node]))?;
    let signatures = collect(node, &state, peers, maker.key.clone()).await?;

    Ok(records::stream(move |out| {
        let mut export =
            ExportWriter::from_snapshot(out, state.genesis(), &state.head(), state.records())?;
        signatures.iter().try_for_each(|signed| export.state_signature(signed))?;

        let federation = &state.federation().value;
        let end = (federation.id, federation.generation, state.head());
        export.manifest(|bytes, sha256| maker.sign(end, state.time(), bytes, sha256))?;
        export.finish()?;
        Ok(())
    }))
}

/// Returns the valid signatures of this node and its `peers`. Fails unless they are a majority.
async fn collect(
    node: &NodeHandle,
    state: &Arc<State>,
    peers: Vec<NodeId>,
    key: Arc<dyn Signer>,
) -> Result<Vec<StateSignature>, AuditError> {
    let (began, index, me) = (Instant::now(), state.applied().index, node.id());
    let ask = |peer| {
        let node = node.clone();
        tokio::spawn(async move {
            let answer = PeerQuery::SignState { index }.ask(&node, peer).await;
            answer.map(|Der(signature)| StateSignature { node: peer, signature })
        })
    };
    let mut asked: FuturesUnordered<_> = peers.into_iter().map(ask).collect();

    let own = state.clone();
    let own = spawn_blocking(move || sign(&own, me, &*key)).await;
    let (digest, signature) = own
        .unwrap_or_else(|panic| Err(panic.into()))
        .map_err(|error| AuditError::Failed { reason: error.to_string() })?;

    let (mut all, mut deadline) = (vec![StateSignature { node: me, signature }], began + HOLD);
    loop {
        // Wait beyond the majority, because a site trusts a backup that it has signed itself.
        let majority = check_majority(state, all.iter().map(|signed| signed.node));
        if majority.is_ok() {
            deadline = deadline.min(Instant::now() + began.elapsed().max(GRACE));
        }

        match timeout_at(deadline, asked.next()).await {
            Ok(Some(Ok(Ok(signed)))) if signed.check(state, &digest, &AwsVerifier).is_some() => {
                all.push(signed);
            }
            Ok(Some(Ok(Ok(StateSignature { node: peer, .. })))) => {
                tracing::warn!(%peer, index, "a node signed another state; leaving it out of the short backup");
            }
            Ok(Some(Ok(Err(error)))) => {
                tracing::info!(%error, "a node did not sign; leaving it out of the short backup");
            }
            _ => return majority.map(|()| all),
        }
    }
}

fn check_majority(state: &State, nodes: impl Iterator<Item = NodeId>) -> Result<(), AuditError> {
    let all: BTreeSet<_> = state.active_nodes().map(|(_, site)| &site.value.name).collect();
    let signers: BTreeSet<_> =
        nodes.filter_map(|node| Some(&state.active_node(&node)?.1.value.name)).collect();

    let (signed, sites) = (signers.len(), all.len());
    if signed * 2 > sites { Ok(()) } else { Err(AuditError::FewSigned { signed, sites }) }
}

/// Returns the state's digest and its signature. Reads the whole state, and blocks on the key.
fn sign(state: &State, node: NodeId, key: &dyn Signer) -> io::Result<(Hash, Vec<u8>)> {
    let digest = state_digest(state);
    Ok((digest, key.sign(&StateSignature::message(&digest, node)).map_err(io::Error::other)?))
}

/// For each asking node, its state and the task that drops it.
type Held = BTreeMap<NodeId, (Arc<State>, AbortHandle)>;

/// Signs this node's state for the short backups of other nodes.
pub struct StateSigner {
    node: NodeHandle,
    key: Arc<dyn Signer>,
    held: Mutex<Held>,
    /// The lock is held while signing, so that peers cannot occupy more than one core.
    last: Arc<tokio::sync::Mutex<Last>>,
}

#[derive(Default)]
struct Last {
    /// The last index that was signed, with its signature. Sites often back up at the same time.
    signed: Option<(u64, Der)>,
    /// When each node gets its next signature at the earliest.
    rests: BTreeMap<NodeId, Instant>,
}

impl StateSigner {
    pub fn new(node: NodeHandle, key: Arc<dyn Signer>) -> Self {
        Self { node, key, held: Mutex::default(), last: Arc::default() }
    }

    fn held(&self) -> MutexGuard<'_, Held> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps the current state for `asker`, and returns its index.
    pub fn hold(self: &Arc<Self>, asker: NodeId) -> u64 {
        let (state, signer) = (self.node.read_stale().0, self.clone());
        let index = state.applied().index;
        let expiry = tokio::spawn(async move {
            tokio::time::sleep(HOLD).await;
            signer.held().remove(&asker);
        });

        if let Some((_, earlier)) = self.held().insert(asker, (state, expiry.abort_handle())) {
            earlier.abort();
        }
        index
    }

    /// Signs the state at `index`, which follows from the one that is held for `asker`.
    pub async fn sign(&self, asker: NodeId, index: u64) -> Result<Der, String> {
        let (state, expiry) = self.held().remove(&asker).ok_or("no state is held")?;
        expiry.abort();
        let possible = state.applied().index..=self.node.read_stale().0.applied().index + MAX_AHEAD;
        if !possible.contains(&index) || !self.node.wait_applied(index, GRACE).await {
            return Err(format!("the state at index {index} is not available"));
        }

        let mut last = loop {
            let last = self.last.clone().lock_owned().await;
            if let Some((_, signature)) = last.signed.as_ref().filter(|(at, _)| *at == index) {
                return Ok(signature.clone());
            }
            let rest = last.rests.get(&asker).copied().filter(|until| *until > Instant::now());
            let Some(until) = rest else { break last };
            drop(last);
            tokio::time::sleep_until(until).await;
        };

        let (node, key) = (self.node.clone(), self.key.clone());
        let signed = spawn_blocking(move || -> io::Result<Der> {
            let began = Instant::now();
            let (next, mut state) = (state.applied().index + 1, Arc::unwrap_or_clone(state));
            replay(&node.archive(), &mut state, next, index)?;
            let signature = Der(sign(&state, node.id(), &*key)?.1);
            last.signed = Some((index, signature.clone()));
            last.rests.insert(asker, Instant::now() + REST * began.elapsed());
            Ok(signature)
        });
        signed.await.unwrap_or_else(|panic| Err(panic.into())).map_err(|error| error.to_string())
    }
}
