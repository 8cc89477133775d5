//! Idle reverse connections that peers have opened to this node.

use std::collections::{BTreeMap, VecDeque};
use std::future::poll_fn;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::{Notify, oneshot};
use verbund_identity::SpiffeId;

use crate::peer_connection::PeerConnection;

struct Parked {
    number: u64,
    claim: oneshot::Sender<oneshot::Sender<PeerConnection>>,
}

/// Idle connections by peer. Ended ones are removed automatically.
pub(crate) struct Waiting {
    most: usize,
    parked: Mutex<BTreeMap<SpiffeId, VecDeque<Parked>>>,
    next: AtomicU64,
    arrived: Notify,
}

impl Waiting {
    /// Keeps at most `most` connections for each peer. A further one replaces the oldest.
    pub(crate) fn new(most: usize) -> Arc<Self> {
        Arc::new(Self {
            most,
            parked: Mutex::default(),
            next: AtomicU64::new(0),
            arrived: Notify::new(),
        })
    }

    pub(crate) fn count(&self, id: &SpiffeId) -> usize {
        self.parked().get(id).map_or(0, VecDeque::len)
    }

    /// Keeps `connection` until it is taken or ends.
    pub(crate) fn park(self: &Arc<Self>, id: SpiffeId, mut connection: PeerConnection) {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let (claim, claimed) = oneshot::channel::<oneshot::Sender<PeerConnection>>();

        {
            let mut parked = self.parked();
            let queue = parked.entry(id.clone()).or_default();
            queue.push_back(Parked { number, claim });
            if queue.len() > self.most {
                // Dropping the claim makes the connection's task close it.
                queue.pop_front();
            }
        }

        // A weak reference, so that dropping the pool drops the claims and thereby ends the tasks.
        let pool = Arc::downgrade(self);
        tokio::spawn(async move {
            tokio::select! {
                biased;
                claim = claimed => if let Ok(taker) = claim
                    && let Err(connection) = taker.send(connection)
                    && let Some(pool) = pool.upgrade()
                {
                    // The task that wanted the connection has ended.
                    pool.park(id, connection);
                },
                error = poll_fn(|cx| connection.poll_dead(cx)) => {
                    tracing::debug!(peer = %id, %error, "an idle reverse connection ended");
                    if let Some(pool) = pool.upgrade() {
                        pool.forget(&id, number);
                    }
                }
            }
        });

        self.arrived.notify_waiters();
    }

    /// Takes the newest idle connection of `id`, if there is one.
    pub(crate) async fn take(&self, id: &SpiffeId) -> Option<PeerConnection> {
        loop {
            let parked = self.pop(id)?;
            let (give, given) = oneshot::channel();
            // Both steps fail if the connection ends at this moment. Then try the next one.
            if parked.claim.send(give).is_ok()
                && let Ok(connection) = given.await
            {
                return Some(connection);
            }
        }
    }

    /// Waits for an idle connection of `id` and takes it.
    pub(crate) async fn wait(&self, id: &SpiffeId) -> PeerConnection {
        loop {
            let mut arrival = std::pin::pin!(self.arrived.notified());
            // Register for the notification before checking, so that no arrival is missed.
            arrival.as_mut().enable();
            if let Some(connection) = self.take(id).await {
                return connection;
            }
            arrival.await;
        }
    }

    fn pop(&self, id: &SpiffeId) -> Option<Parked> {
        let mut parked = self.parked();
        let queue = parked.get_mut(id)?;
        let newest = queue.pop_back();
        if queue.is_empty() {
            parked.remove(id);
        }
        newest
    }

    fn forget(&self, id: &SpiffeId, number: u64) {
        let mut parked = self.parked();
        if let Some(queue) = parked.get_mut(id) {
            queue.retain(|entry| entry.number != number);
            if queue.is_empty() {
                parked.remove(id);
            }
        }
    }

    fn parked(&self) -> MutexGuard<'_, BTreeMap<SpiffeId, VecDeque<Parked>>> {
        self.parked.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
