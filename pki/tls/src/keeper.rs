//! Keeps reverse connections open. A node without a listener dials its peers and serves their calls
//! on these connections.

use std::sync::Arc;
use std::time::Duration;

use rand::RngExt as _;
use tokio::sync::Notify;
use tokio::task::AbortHandle;
use tokio::time::Instant;
use verbund_model::NodeId;

use crate::alpn::Alpn;
use crate::backoff::Backoff;
use crate::peer_connection::PeerConnection;
use crate::peer_connections::PeerConnections;
use crate::switch::Switch;

/// A connection that ends sooner counts as a failure, so that the next one is delayed.
const STABLE_AGE: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeepSettings {
    /// Number of idle connections to keep ready for the peer.
    pub spares: usize,
    /// Maximum number of reverse connections to one peer.
    pub most: usize,
    /// Approximate age at which an idle connection is replaced, because proxies and firewalls drop
    /// idle connections.
    pub refresh: Duration,
    /// Delay after the first failure. Doubles with each further one.
    pub backoff: Duration,
    /// Maximum delay.
    pub backoff_most: Duration,
}

impl Default for KeepSettings {
    fn default() -> Self {
        Self {
            spares: 1,
            most: 8,
            refresh: Duration::from_secs(45),
            backoff: Duration::from_millis(100),
            backoff_most: Duration::from_secs(3),
        }
    }
}

/// Keeps reverse connections to one node open. Dropping it closes the idle ones.
#[derive(Debug)]
pub struct Keeper(AbortHandle);

impl Drop for Keeper {
    fn drop(&mut self) {
        self.0.abort();
    }
}

impl Keeper {
    pub(crate) fn start(connections: PeerConnections, node: NodeId) -> Self {
        Self(tokio::spawn(Work::new(connections, node).run()).abort_handle())
    }
}

struct ReverseConnection {
    switch: Arc<Switch>,
    since: Instant,
    stale_at: Instant,
}

impl ReverseConnection {
    fn is_spare(&self) -> bool {
        !self.switch.is_used() && !self.switch.is_ended()
    }
}

impl Drop for ReverseConnection {
    fn drop(&mut self) {
        self.switch.retire("the reverse connection is no longer needed");
    }
}

struct Work {
    connections: PeerConnections,
    node: NodeId,
    settings: KeepSettings,
    kept: Vec<ReverseConnection>,
    changed: Arc<Notify>,
    backoff: Backoff,
    not_before: Instant,
}

impl Work {
    fn new(connections: PeerConnections, node: NodeId) -> Self {
        let settings = connections.0.settings.keep;
        let (changed, not_before) = (Arc::default(), Instant::now());
        let backoff = Backoff::new(settings.backoff, settings.backoff_most);
        Self { connections, node, settings, kept: Vec::new(), changed, backoff, not_before }
    }

    async fn run(mut self) {
        let mut routes = self.connections.0.routes.subscribe();
        loop {
            self.prune();

            let now = Instant::now();
            let fresh = |kept: &&ReverseConnection| kept.is_spare() && now < kept.stale_at;
            let spares = self.kept.iter().filter(fresh).count();
            let used = self.kept.iter().filter(|kept| kept.switch.is_used()).count();
            let wanted = spares < self.settings.spares && spares + used < self.settings.most;

            if !wanted {
                // Close old idle connections only once there are new ones.
                self.kept.retain(|kept| !kept.is_spare() || now < kept.stale_at);
            } else if now >= self.not_before {
                self.add().await;
                continue;
            }

            let spares = self.kept.iter().filter(|kept| kept.is_spare());
            let wake =
                if wanted { Some(self.not_before) } else { spares.map(|kept| kept.stale_at).min() };
            tokio::select! {
                () = self.changed.notified() => {}
                // This cannot fail, because `connections` owns the sender.
                _ = routes.changed() => {
                    self.backoff.reset();
                    self.not_before = Instant::now();
                }
                () = sleep_until(wake) => {}
            }
        }
    }

    /// Removes ended connections, and counts those that ended too soon as failures.
    fn prune(&mut self) {
        let ended = |kept: &mut ReverseConnection| kept.switch.is_ended();
        for kept in self.kept.extract_if(.., ended).collect::<Vec<_>>() {
            if kept.since.elapsed() < STABLE_AGE {
                self.fail();
            } else {
                self.backoff.reset();
            }
        }
    }

    async fn add(&mut self) {
        let error = match self.connections.route(self.node) {
            None => format!("no route to node {}", self.node),
            Some(route) => match self.connections.dial(&route, Alpn::Reverse).await {
                Ok(connection) => return self.keep(connection).await,
                Err(error) => error.to_string(),
            },
        };
        self.fail();
        if self.backoff.failures() == 1 {
            tracing::warn!(node = %self.node, %error,
                "cannot open a reverse connection, so the node cannot call this one; retrying");
        } else {
            tracing::debug!(node = %self.node, %error, failures = self.backoff.failures(),
                "still cannot open a reverse connection; retrying");
        }
    }

    async fn keep(&mut self, connection: PeerConnection) {
        let since = Instant::now();
        let switch = connection.switch().clone();
        switch.observe(self.changed.clone());
        let stale_at = since + self.settings.refresh.mul_f64(rand::rng().random_range(0.75..1.25));
        // If the server has ended, this drops the connection, and `prune` removes it.
        let _ = self.connections.0.peers.send(connection).await;
        self.kept.push(ReverseConnection { switch, since, stale_at });
        tracing::debug!(node = %self.node, "reverse connection open");
    }

    fn fail(&mut self) {
        self.not_before = Instant::now() + self.backoff.next_delay();
    }
}

async fn sleep_until(at: Option<Instant>) {
    match at {
        Some(at) => tokio::time::sleep_until(at).await,
        None => std::future::pending().await,
    }
}
