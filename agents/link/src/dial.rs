//! Connects to one of the site's daemons.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use http::Uri;
use hyper_util::rt::TokioIo;
use tokio::sync::Notify;
use tonic::transport::{Channel, Endpoint};
use tower::Service;
use verbund_identity::Subject;
use verbund_tls::{
    Address, Alpn, DialError, Dialer, Expected, PeerConnection, Pinned, TlsCredentials,
};

/// Interval of keep-alive pings on an idle connection, and the limit for their answers.
const KEEPALIVE: Duration = Duration::from_secs(2);

/// The identity with which an agent connects.
#[derive(Clone, Debug)]
pub enum DialAs {
    /// With its certificate. The agent trusts its site's anchors.
    Agent(TlsCredentials),
    /// Without a certificate, to request one. The agent trusts the pinned anchor of its site.
    Nobody(Pinned),
}

/// The daemons to which an agent connects, and the identity that it uses.
#[derive(Clone, Debug)]
pub struct DialTarget {
    pub who: DialAs,
    pub dialer: Dialer,
    /// The daemons' addresses for agents.
    pub addresses: Vec<Address>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum ConnectError {
    #[error(transparent)]
    Dial(#[from] DialError),
    #[error("{0} answered, but it is not a node of this site")]
    NoNode(String),
}

/// A connection to a daemon. It is opened when it is first used. If it breaks, it is opened again
/// with the next address.
#[derive(Clone, Debug)]
pub struct Dialled {
    pub channel: Channel,
    /// Notified at each attempt to open the connection.
    pub(crate) attempts: Arc<Notify>,
}

impl DialTarget {
    /// Prepares a connection. Must be called within a tokio runtime.
    #[must_use]
    pub fn dial(self) -> Dialled {
        let attempts = Arc::new(Notify::new());
        let connector =
            Connector { target: Arc::new(self), turn: Arc::default(), attempts: attempts.clone() };
        // The connector ignores this address and uses its own.
        let endpoint = Endpoint::from_static("http://daemon.invalid")
            .http2_keep_alive_interval(KEEPALIVE)
            .keep_alive_timeout(KEEPALIVE)
            .keep_alive_while_idle(true);
        Dialled { channel: endpoint.connect_with_connector_lazy(connector), attempts }
    }
}

#[derive(Clone)]
struct Connector {
    target: Arc<DialTarget>,
    /// The position of the address to try first. It advances with each connection, so that the
    /// agent does not stay with a daemon that answers but cannot help.
    turn: Arc<AtomicUsize>,
    attempts: Arc<Notify>,
}

impl Service<Uri> for Connector {
    type Response = TokioIo<PeerConnection>;
    type Error = ConnectError;
    type Future = BoxFuture<'static, Result<TokioIo<PeerConnection>, ConnectError>>;

    fn poll_ready(&mut self, _cx: &mut Context<'_>) -> Poll<Result<(), ConnectError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, _uri: Uri) -> Self::Future {
        self.attempts.notify_one();
        let (target, turn) = (self.target.clone(), self.turn.fetch_add(1, Ordering::Relaxed));
        async move {
            let mut addresses = target.addresses.clone();
            if !addresses.is_empty() {
                let first = turn % addresses.len();
                addresses.rotate_left(first);
            }

            let line = match &target.who {
                DialAs::Agent(credentials) => {
                    let expected = Expected::Domain(credentials.identity.id().trust_domain);
                    target.dialer.dial(credentials, &addresses, &expected, Alpn::H2).await?
                }
                DialAs::Nobody(pinned) => {
                    target.dialer.dial_pinned(&addresses, pinned, Alpn::H2, None).await?
                }
            };

            let is_node =
                line.peer().is_some_and(|peer| matches!(peer.id.subject, Subject::Node(_)));
            if !is_node {
                let who =
                    line.peer().map_or_else(|| "a stranger".to_owned(), |peer| peer.id.to_string());
                return Err(ConnectError::NoNode(who));
            }
            Ok(TokioIo::new(line))
        }
        .boxed()
    }
}
