//! Exchanges lists between nodes. The client shows no certificate, the server is authenticated by
//! its anchor, and each list is signed.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::extract::{DefaultBodyLimit, Extension, State};
use axum::routing::post;
use axum::{Json, Router};
use rand::RngExt as _;
use tokio::sync::watch;
use verbund_identity::TrustDomain;
use verbund_join::client::{JoinError, exchange_lists};
use verbund_join::protocol::{BroughtList, JoinRefusal, ListsMessage, MAX_MESSAGE};
use verbund_model::KeyId;
use verbund_model::resource::Der;
use verbund_node::NodeHandle;
use verbund_tls::{Address, Dialer, HeldList, Pinned};

use super::Lists;
use crate::join::Refused;
use crate::join::limiter::Limiter;
use crate::standing::members;

/// Interval between two rounds with all other nodes, while no list is new here.
const INTERVAL: Duration = Duration::from_secs(5 * 60);
/// Interval between two rounds while some node cannot be reached.
const RETRY_DELAY: Duration = Duration::from_secs(15);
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

    if message.lists.len() > MAX_LISTS || message.held.len() > MAX_LISTS {
        return Err(Refused(JoinRefusal::Malformed {
            reason: format!("too many lists; at most {MAX_LISTS} are allowed"),
        }));
    }

    for brought in &message.lists {
        take(&answering.lists, brought);
    }
    Ok(Json(missing(&answering.lists.all(), &message.held)))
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
    /// Exchanges lists with every node that accepts connections, at once when a list is new here,
    /// else at intervals. Returns on `stop`.
    pub async fn run(self, mut stop: watch::Receiver<bool>) {
        let mut changed = self.lists.subscribe();
        loop {
            changed.mark_unchanged();
            let all = self.round().await;
            let pause = if all { INTERVAL } else { RETRY_DELAY }
                .mul_f64(rand::rng().random_range(0.75..1.25));
            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                // This never fails, because `lists` holds the sender.
                _ = changed.changed() => {}
                _ = stop.wait_for(|stop| *stop) => return,
            }
        }
    }

    /// Returns true if every site that accepts connections was reached.
    async fn round(&self) -> bool {
        let me = self.node.id();
        let (state, _) = self.node.read_stale();
        let mut failed = BTreeSet::new();
        let mut reached = BTreeSet::new();

        for (site, addresses, pinned) in members(&state, me) {
            // A site may have several anchors, of which its node shows one.
            let place = (site, addresses.clone());
            if reached.contains(&place) {
                continue;
            }
            match self.meet(&addresses, &pinned).await {
                Ok(()) => {
                    failed.remove(&place);
                    reached.insert(place);
                }
                Err(error) => {
                    tracing::debug!(site = %place.0, %error, "cannot exchange revocation lists with a site; retrying");
                    failed.insert(place);
                }
            }
        }

        failed.is_empty()
    }

    async fn meet(&self, addresses: &[Address], pinned: &Pinned) -> Result<(), JoinError> {
        // The first response shows what the other node has. What it lacks is sent with the second
        // request.
        let asking =
            ListsMessage { lists: Vec::new(), ..missing(&self.lists.all(), &BTreeMap::new()) };
        let reply = exchange_lists(&self.dialer, addresses, pinned, &asking).await?;
        for brought in reply.lists.iter().take(MAX_LISTS) {
            take(&self.lists, brought);
        }
        let telling = missing(&self.lists.all(), &reply.held);
        if !telling.lists.is_empty() {
            exchange_lists(&self.dialer, addresses, pinned, &telling).await?;
        }
        Ok(())
    }
}
