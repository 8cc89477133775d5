//! Connections to other nodes, by node id. Either side may have dialled.

use std::collections::BTreeMap;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::Stream;
use tokio::sync::{mpsc, watch};
use verbund_identity::{SpiffeId, Subject};
use verbund_model::NodeId;

use crate::acceptor::{Accepted, Acceptor};
use crate::address::Address;
use crate::alpn::Alpn;
use crate::connector::{ConnectError, Connector};
use crate::dialer::{DialError, Dialer, TlsCredentials};
use crate::keeper::{KeepSettings, Keeper};
use crate::peer_connection::PeerConnection;
use crate::verifier::Expected;
use crate::waiting::Waiting;

/// The name and addresses of a node, according to the replicated state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Route {
    /// The name that its certificate must have.
    pub id: SpiffeId,
    /// Addresses of its peer listener. If there are none, the node does not accept inbound
    /// connections and opens reverse connections instead.
    pub addresses: Vec<Address>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerConnectionsSettings {
    pub dialer: Dialer,
    /// How long a caller waits for a reverse connection from a node without a listener.
    pub reverse_wait: Duration,
    /// Maximum number of idle reverse connections from one peer.
    pub waiting_per_peer: usize,
    /// The settings for keeping this node's own reverse connections open.
    pub keep: KeepSettings,
}

impl Default for PeerConnectionsSettings {
    fn default() -> Self {
        Self {
            dialer: Dialer::default(),
            reverse_wait: Duration::from_secs(5),
            waiting_per_peer: 8,
            keep: KeepSettings::default(),
        }
    }
}

/// Connections on which this node serves HTTP/2, for tonic's `serve_with_incoming`. This stream
/// never fails.
#[derive(Debug)]
pub struct Incoming(mpsc::Receiver<PeerConnection>);

impl Stream for Incoming {
    type Item = io::Result<PeerConnection>;

    fn poll_next(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<io::Result<PeerConnection>>> {
        self.get_mut().0.poll_recv(cx).map(|connection| connection.map(Ok))
    }
}

/// Connections to serve.
#[derive(Debug)]
pub struct Inbound {
    /// Connections of members, including reverse connections that this node opened.
    pub peers: Incoming,
    /// Connections of joining sites, which have no certificate yet. Serve only what
    /// [`crate::may_call`] allows without a name.
    pub joins: Incoming,
}

pub(crate) struct Inner {
    pub(crate) credentials: TlsCredentials,
    pub(crate) settings: PeerConnectionsSettings,
    pub(crate) routes: watch::Sender<Arc<BTreeMap<NodeId, Route>>>,
    pub(crate) peers: mpsc::Sender<PeerConnection>,
    waiting: Arc<Waiting>,
    joins: mpsc::Sender<PeerConnection>,
}

/// All connections to and from other nodes; clones share them.
#[derive(Clone)]
pub struct PeerConnections(pub(crate) Arc<Inner>);

impl std::fmt::Debug for PeerConnections {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PeerConnections")
            .field("credentials", &self.0.credentials)
            .finish_non_exhaustive()
    }
}

impl PeerConnections {
    /// Starts without routes. Also returns the connections to serve.
    #[must_use]
    pub fn new(credentials: TlsCredentials, settings: PeerConnectionsSettings) -> (Self, Inbound) {
        let (peers, peer_connections) = mpsc::channel(16);
        let (joins, join_connections) = mpsc::channel(16);
        let waiting = Waiting::new(settings.waiting_per_peer);
        let routes = watch::Sender::new(Arc::default());
        let inner = Inner { credentials, settings, routes, peers, waiting, joins };
        (
            Self(Arc::new(inner)),
            Inbound { peers: Incoming(peer_connections), joins: Incoming(join_connections) },
        )
    }

    /// Replaces the routes of all nodes. Does not close connections; [`crate::Trust::set_bundle`]
    /// does.
    pub fn set_routes(&self, routes: BTreeMap<NodeId, Route>) {
        self.0.routes.send_if_modified(|current| {
            let modified = **current != routes;
            if modified {
                *current = Arc::new(routes);
            }
            modified
        });
    }

    /// Returns the name of this node.
    #[must_use]
    pub fn own(&self) -> SpiffeId {
        self.0.credentials.identity.id()
    }

    #[must_use]
    pub fn route(&self, node: NodeId) -> Option<Route> {
        self.0.routes.borrow().get(&node).cloned()
    }

    #[must_use]
    pub fn routes(&self) -> Arc<BTreeMap<NodeId, Route>> {
        self.0.routes.borrow().clone()
    }

    /// Processes all connections of an acceptor until it ends. Spawn this for each listener.
    pub async fn serve(&self, mut acceptor: Acceptor) {
        while let Some(accepted) = acceptor.next().await {
            self.accept(accepted).await;
        }
    }

    /// Passes an accepted connection on, depending on its protocol.
    pub async fn accept(&self, accepted: Accepted) {
        let inner = &self.0;
        match (accepted.alpn, accepted.peer) {
            (Alpn::Peer, Some(_)) => {
                // If the server has ended, dropping the connection closes it.
                let _ = inner.peers.send(accepted.stream).await;
            }
            (Alpn::Reverse, Some(peer)) if matches!(peer.id.subject, Subject::Node(_)) => {
                inner.waiting.park(peer.id.clone(), accepted.stream);
            }
            (Alpn::Reverse, Some(peer)) => {
                tracing::warn!(peer = %peer.id, "rejected a reverse connection, because the caller is not a node");
            }
            (Alpn::Join, None) => {
                // Do not wait for a free place. If there is none, a connection without a
                // certificate is dropped.
                let _ = inner.joins.try_send(accepted.stream);
            }
            _ => {}
        }
    }

    /// Returns a connector for an HTTP/2 client, such as tonic's
    /// `Endpoint::connect_with_connector_lazy`. It ignores the address of the endpoint.
    #[must_use]
    pub fn connector(&self, node: NodeId) -> Connector {
        Connector { connections: self.clone(), node }
    }

    /// Connects to `node`. Uses an idle reverse connection if there is one, and dials otherwise.
    pub async fn connect(&self, node: NodeId) -> Result<PeerConnection, ConnectError> {
        let inner = &self.0;
        let route = self.route(node).ok_or(ConnectError::Unknown { node })?;
        if let Some(connection) = inner.waiting.take(&route.id).await {
            return Ok(connection);
        }
        if route.addresses.is_empty() {
            let wait = inner.settings.reverse_wait;
            let waited = tokio::time::timeout(wait, inner.waiting.wait(&route.id)).await;
            return waited.map_err(|_| ConnectError::NotCalledBack { node, id: route.id, wait });
        }
        tokio::select! {
            connection = inner.waiting.wait(&route.id) => Ok(connection),
            connection = self.dial(&route, Alpn::Peer) => Ok(connection?),
        }
    }

    /// Keeps reverse connections to `node` open, so that it can call this node without an inbound
    /// connection. Ends when the keeper is dropped. Must be called within a tokio runtime.
    #[must_use]
    pub fn keep_reverse(&self, node: NodeId) -> Keeper {
        Keeper::start(self.clone(), node)
    }

    /// Returns the number of idle reverse connections from `id`.
    #[must_use]
    pub fn waiting(&self, id: &SpiffeId) -> usize {
        self.0.waiting.count(id)
    }

    pub(crate) async fn dial(
        &self,
        route: &Route,
        alpn: Alpn,
    ) -> Result<PeerConnection, DialError> {
        let inner = &self.0;
        let expected = Expected::Id(route.id.clone());
        inner.settings.dialer.dial(&inner.credentials, &route.addresses, &expected, alpn).await
    }
}
