//! Exchanges lists between nodes, over their open connection if there is one. Otherwise the client
//! dials without a certificate, which counts towards the server's limit for joining sites.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::extract::{DefaultBodyLimit, Extension, State};
use axum::routing::post;
use axum::{Json, Router};
use futures::future::join_all;
use rand::RngExt as _;
use tokio::sync::watch;
use verbund_identity::TrustDomain;
use verbund_join::client::exchange_lists;
use verbund_join::protocol::{BroughtList, JoinRefusal, ListsMessage, MAX_MESSAGE};
use verbund_model::resource::Der;
use verbund_model::{Hash, KeyId, NodeId};
use verbund_node::NodeHandle;
use verbund_tls::{Dialer, HeldList};

use super::Lists;
use crate::join::Refused;
use crate::join::limiter::Limiter;
use crate::peer_query::{PeerQuery, reachable};
use crate::standing::contacts_of;

/// Interval between two rounds with all other nodes, while no list is new here.
const INTERVAL: Duration = Duration::from_secs(5 * 60);
/// Interval between two attempts to reach a node.
const RETRY_DELAY: Duration = Duration::from_secs(15);
/// Time limit for an exchange over an open connection.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
/// Limits for the requests in a time window, per address and in total.
const WINDOW: Duration = Duration::from_secs(10);
const PER_ADDRESS: u32 = 50;
const IN_ALL: u32 = 200;
/// Maximum number of DER bytes in one message. In base64, they are still below the message's limit.
const MAX_DER: usize = 600 * 1024;
/// Maximum number of lists in one message, and of numbers in `held`.
const MAX_LISTS: usize = 512;

#[derive(Clone)]
struct Answering {
    lists: Arc<Lists>,
    limiter: Arc<Mutex<Limiter>>,
}

/// Returns the route, which belongs beside those of the join protocol. Each request carries its
/// source address as an extension.
pub fn router(lists: Arc<Lists>) -> Router {
    let limiter = Limiter::new(WINDOW, PER_ADDRESS, IN_ALL, Instant::now());
    Router::new()
        .route("/revocations/v1/exchange", post(answer))
        .layer(DefaultBodyLimit::max(MAX_MESSAGE))
        .with_state(Answering { lists, limiter: Arc::new(Mutex::new(limiter)) })
}

async fn answer(
    State(answering): State<Answering>,
    Extension(source): Extension<IpAddr>,
    Json(message): Json<ListsMessage>,
) -> Result<Json<ListsMessage>, Refused> {
    {
        // The counters are still usable if a thread panicked while it held the lock.
        let mut limiter = answering.limiter.lock().unwrap_or_else(PoisonError::into_inner);
        let admitted = limiter.admit(source, Instant::now());
        admitted.map_err(|left| JoinRefusal::TooMany { seconds: left.as_secs() + 1 })?;
    }

    let reply = reply(&answering.lists, &message);
    Ok(Json(reply.map_err(|reason| JoinRefusal::Malformed { reason })?))
}

/// Adds the lists of a message, and returns those that its sender lacks.
pub fn reply(lists: &Lists, message: &ListsMessage) -> Result<ListsMessage, String> {
    if message.lists.len() > MAX_LISTS || message.held.len() > MAX_LISTS {
        return Err(format!("too many lists; at most {MAX_LISTS} are allowed"));
    }

    for brought in &message.lists {
        take(lists, brought);
    }
    Ok(missing(&lists.all(), &message.held))
}

fn take(lists: &Lists, brought: &BroughtList) {
    let domain =
        TrustDomain { site: brought.site.clone(), federation: lists.own.federation.clone() };
    if let Err(error) =
        super::super::start::waiting(|| lists.take(&domain, &brought.list.0, &brought.issuer.0))
    {
        // Two nodes may have different lists, and anyone can send anything.
        tracing::debug!(%domain, %error, "ignoring a received revocation list");
    }
}

/// Returns the numbers of all lists here, and the lists that a node with the numbers in `there`
/// lacks, as far as they fit into a message. An older list that stays in force beside a newer one
/// is always included, because `there` contains only the newest number of each CA. That ends once
/// the CA has signed a list with all revocations.
fn missing(here: &[HeldList], there: &BTreeMap<KeyId, u64>) -> ListsMessage {
    let mut message = ListsMessage::default();
    let mut room = MAX_DER;
    for held in here {
        let newest = *message.held.entry(held.list.issuer).or_insert(held.list.number);
        let known = newest == held.list.number
            && there.get(&held.list.issuer).is_some_and(|number| *number >= newest);
        let size = held.der.len() + held.issuer.len();
        if !known && size <= room && message.lists.len() < MAX_LISTS {
            room -= size;
            let (issuer, list) = (Der(held.issuer.clone()), Der(held.der.clone()));
            message.lists.push(BroughtList { site: held.domain.site.clone(), issuer, list });
        }
    }
    message
}

/// Exchanges lists with all other nodes, as a client.
pub struct Exchange {
    pub lists: Arc<Lists>,
    pub node: NodeHandle,
    pub dialer: Dialer,
}

impl Exchange {
    /// Exchanges lists with every node, at once when a list is new here, else at intervals. Returns
    /// on `stop`.
    pub async fn run(self, mut stop: watch::Receiver<bool>) {
        let others = || {
            let (state, _) = self.node.read_stale();
            let all = state.active_nodes().map(|(node, _)| node.value.id);
            all.filter(|node| *node != self.node.id()).collect()
        };
        tokio::select! {
            () = repeat(self.lists.subscribe(), others, |due| self.round(due)) => {}
            _ = stop.wait_for(|stop| *stop) => {}
        }
    }

    /// Exchanges lists with these nodes, and returns those that were not reached.
    async fn round(&self, due: BTreeSet<NodeId>) -> BTreeSet<NodeId> {
        let (connected, digest) = (reachable(&self.node), self.lists.digest());
        let each = due.into_iter().map(async |peer| {
            let asked = tokio::time::timeout(ANSWER_TIMEOUT, self.ask(peer, digest));
            let is_done = connected.contains(&peer) && matches!(asked.await, Ok(Ok(())));
            (!is_done && !self.dial(peer).await).then_some(peer)
        });
        join_all(each).await.into_iter().flatten().collect()
    }

    /// Exchanges lists over the open connection, unless the peer's have the same `digest`.
    async fn ask(&self, peer: NodeId, digest: Hash) -> Result<(), verbund_node::NoAnswer> {
        let theirs: Hash = PeerQuery::ListsDigest {}.ask(&self.node, peer).await?;
        if theirs == digest {
            return Ok(());
        }
        self.meet(|message| async move { PeerQuery::Lists(message).ask(&self.node, peer).await })
            .await
    }

    /// Exchanges lists over a new connection. Returns true if that succeeded.
    async fn dial(&self, peer: NodeId) -> bool {
        // A site may have several anchors, of which its node shows one.
        let ways = contacts_of(&self.node.read_stale().0, |node| node == peer);
        for (site, addresses, pinned) in &ways {
            let send = |message| async move {
                exchange_lists(&self.dialer, addresses, pinned, &message).await
            };
            match self.meet(send).await {
                Ok(()) => return true,
                Err(error) => {
                    tracing::debug!(%site, %error, "cannot exchange revocation lists with a site; retrying")
                }
            }
        }
        false
    }

    async fn meet<E, F: Future<Output = Result<ListsMessage, E>>>(
        &self,
        send: impl Fn(ListsMessage) -> F,
    ) -> Result<(), E> {
        // The first response shows what the other node has. What it lacks is sent with the second
        // request.
        let asking =
            ListsMessage { lists: Vec::new(), ..missing(&self.lists.all(), &BTreeMap::new()) };
        let reply = send(asking).await?;
        for brought in reply.lists.iter().take(MAX_LISTS) {
            take(&self.lists, brought);
        }
        let telling = missing(&self.lists.all(), &reply.held);
        if !telling.lists.is_empty() {
            send(telling).await?;
        }
        Ok(())
    }
}

/// Runs a `round` with all `others` after each change and at intervals. In between, retries only the
/// nodes that the last round returned. Never returns.
async fn repeat<F: Future<Output = BTreeSet<NodeId>>>(
    mut changed: watch::Receiver<u64>,
    others: impl Fn() -> BTreeSet<NodeId>,
    round: impl Fn(BTreeSet<NodeId>) -> F,
) {
    let about =
        |pause: Duration| tokio::time::sleep(pause.mul_f64(rand::rng().random_range(0.75..1.25)));
    loop {
        changed.mark_unchanged();
        let mut failed = round(others()).await;

        let retries = async {
            while !failed.is_empty() {
                about(RETRY_DELAY).await;
                failed = round(std::mem::take(&mut failed)).await;
            }
            std::future::pending().await
        };
        tokio::select! {
            () = retries => {}
            () = about(INTERVAL) => {}
            // This never fails, because `Lists` holds the sender.
            _ = changed.changed() => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn only_the_failed_node_is_retried() {
        let (lists, calls) = (watch::Sender::new(0), Mutex::new([0; 2]));
        let round = |due: BTreeSet<NodeId>| {
            due.iter().for_each(|node| calls.lock().unwrap()[node.0 as usize] += 1);
            std::future::ready([NodeId(1)].into())
        };

        let check = async {
            tokio::time::sleep(INTERVAL / 2).await;
            assert!(matches!(*calls.lock().unwrap(), [1, 8..=14]), "{calls:?}");

            lists.send_replace(1);
            tokio::time::sleep(Duration::from_secs(1)).await;
            assert_eq!(calls.lock().unwrap()[0], 2, "a new list must go to all nodes at once");

            tokio::time::sleep(INTERVAL.mul_f64(1.3)).await;
            assert_eq!(calls.lock().unwrap()[0], 3, "retries must not delay the next round");
        };
        tokio::select! {
            () = repeat(lists.subscribe(), || [NodeId(0), NodeId(1)].into(), round) => {}
            () = check => {}
        }
    }
}
