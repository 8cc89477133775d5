//! Accepts connections on a listener. Limits the number and duration of TLS handshakes.

use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use arc_swap::ArcSwap;
use futures::Stream;
use rustls::ServerConfig;
use rustls::crypto::CryptoProvider;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::task::{AbortHandle, JoinSet};
use tokio_rustls::LazyConfigAcceptor;

use crate::alpn::Alpn;
use crate::config;
use crate::identity::LiveIdentity;
use crate::limits::{ConnectionSlot, Counters, Gate, Limits};
use crate::peer::{Direction, Peer};
use crate::peer_connection::{Agreed, PeerConnection};
use crate::socket;
use crate::trust::Trust;
use crate::trust_error::TrustError;

/// Purpose of a listener. It decides which protocols are offered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Listener {
    /// For nodes, which need a certificate, and for joining sites, which have none.
    Peers {
        /// True if sites can join through this listener.
        joining: bool,
    },
    /// For administration, agents and the portal: HTTP, with an optional certificate.
    Admin,
}

/// A connection after its handshake.
#[derive(Debug)]
pub struct Accepted {
    pub stream: PeerConnection,
    /// The caller, if it has a certificate.
    pub peer: Option<Arc<Peer>>,
    /// The negotiated protocol.
    pub alpn: Alpn,
}

/// Accepts connections until it is dropped. This [`Stream`] never fails.
#[derive(Debug)]
pub struct Acceptor {
    local: SocketAddr,
    gate: Arc<Gate>,
    accepted: mpsc::Receiver<Accepted>,
    task: AbortHandle,
}

/// The reason why a handshake failed.
#[derive(Debug, thiserror::Error)]
enum HandshakeError {
    #[error("TLS handshake failed: {0}")]
    Tls(#[from] io::Error),
    /// The caller keeps its slot until it has received the TLS alert.
    #[error("TLS handshake failed: {error}")]
    Refused { error: io::Error, caller: Box<(TcpStream, ConnectionSlot)> },
    #[error("the caller must offer exactly one protocol of this listener")]
    Alpn,
    #[error("joining is disabled at this listener, or too many sites are joining")]
    Join,
    #[error("too many callers without a certificate")]
    Anonymous,
    #[error("this node supports no algorithm of the current crypto profile: {0}")]
    Profile(rustls::Error),
    #[error(transparent)]
    Trust(#[from] TrustError),
}

struct Server {
    listener: Listener,
    trust: Arc<Trust>,
    identity: Arc<LiveIdentity>,
    gate: Arc<Gate>,
    configs: ArcSwap<Configs>,
}

/// TLS configurations for the current crypto profile.
struct Configs {
    provider: Arc<CryptoProvider>,
    /// For [`Alpn::Peer`] and [`Alpn::Reverse`], or for the administration listener.
    main: Arc<ServerConfig>,
    join: Arc<ServerConfig>,
}

impl Configs {
    fn new(
        kind: Listener,
        trust: &Arc<Trust>,
        identity: &Arc<LiveIdentity>,
    ) -> Result<Self, rustls::Error> {
        // Read the provider first: if the profile changes in the meantime, the next handshake
        // notices it.
        let provider = trust.provider();
        let main = match kind {
            Listener::Peers { .. } => config::for_peers(trust, identity)?,
            Listener::Admin => config::for_admin(trust, identity)?,
        };
        Ok(Self { provider, main, join: config::for_joiners(trust, identity)? })
    }
}

impl Acceptor {
    /// Starts accepting on a bound listener. Must be called within a tokio runtime. Fails if the
    /// crypto profile contains no supported algorithm.
    pub fn start(
        listener: TcpListener,
        kind: Listener,
        trust: Arc<Trust>,
        identity: &Arc<LiveIdentity>,
        limits: Limits,
    ) -> io::Result<Self> {
        let local = listener.local_addr()?;
        let configs = Configs::new(kind, &trust, identity);
        let configs = configs.map_err(|why| io::Error::other(HandshakeError::Profile(why)))?;
        let (gate, identity) = (Gate::new(limits), identity.clone());
        let configs = ArcSwap::from_pointee(configs);
        let server =
            Arc::new(Server { listener: kind, trust, identity, gate: gate.clone(), configs });
        let (sender, accepted) = mpsc::channel(16);
        let task = tokio::spawn(accept(listener, server, sender)).abort_handle();
        Ok(Self { local, gate, accepted, task })
    }

    #[must_use]
    pub fn local_addr(&self) -> SocketAddr {
        self.local
    }

    #[must_use]
    pub fn counters(&self) -> Counters {
        self.gate.counters()
    }

    /// Returns a function that reads [`Acceptor::counters`], even after the acceptor was moved.
    pub fn watch_counters(&self) -> impl Fn() -> Counters + Send + Sync + 'static {
        let gate = self.gate.clone();
        move || gate.counters()
    }

    pub async fn next(&mut self) -> Option<Accepted> {
        self.accepted.recv().await
    }
}

impl Drop for Acceptor {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Stream for Acceptor {
    type Item = Accepted;

    fn poll_next(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Accepted>> {
        self.get_mut().accepted.poll_recv(cx)
    }
}

/// Accepts connections in a loop. Ends all running handshakes when it ends.
async fn accept(listener: TcpListener, server: Arc<Server>, sender: mpsc::Sender<Accepted>) {
    let mut handshakes = JoinSet::new();

    loop {
        tokio::select! {
            arrival = listener.accept() => match arrival {
                Ok((stream, remote)) => {
                    if let Some(slot) = server.gate.enter(remote.ip()) {
                        handshakes.spawn(serve(server.clone(), stream, remote, slot, sender.clone()));
                    }
                }
                Err(error) => {
                    // Probably out of file descriptors: wait for free ones instead of spinning.
                    tracing::warn!(%error, "cannot accept a connection; retrying");
                    tokio::time::sleep(Duration::from_millis(100)).await;
                }
            },
            Some(_) = handshakes.join_next() => {}
            () = sender.closed() => return,
        }
    }
}

async fn serve(
    server: Arc<Server>,
    stream: TcpStream,
    remote: SocketAddr,
    slot: ConnectionSlot,
    sender: mpsc::Sender<Accepted>,
) {
    let whole = async {
        match server.handshake(stream, remote, slot).await {
            Ok(stream) => {
                server.gate.established();
                let (peer, alpn) = (stream.peer().cloned(), stream.caller().alpn);
                // This fails only if the acceptor was dropped.
                let _ = sender.send(Accepted { stream, peer, alpn }).await;
                None
            }
            Err(error) => {
                server.gate.failed();
                tracing::debug!(%remote, %error, "rejected a connection");
                if let HandshakeError::Refused { caller, .. } = error { Some(caller) } else { None }
            }
        }
    };

    match tokio::time::timeout(server.gate.limits.handshake, whole).await {
        Ok(None) => {}
        Ok(Some(caller)) => {
            let (stream, _slot) = *caller;
            socket::finish(stream).await;
        }
        Err(_) => {
            server.gate.failed();
            tracing::debug!(%remote, "TLS handshake timed out");
        }
    }
}

impl Server {
    /// Returns the configurations for the current crypto profile. Fails if it contains no supported
    /// algorithm.
    fn configs(&self) -> Result<Arc<Configs>, HandshakeError> {
        let current = self.configs.load_full();
        if Arc::ptr_eq(&current.provider, &self.trust.provider()) {
            return Ok(current);
        }
        let new = Arc::new(
            Configs::new(self.listener, &self.trust, &self.identity)
                .map_err(HandshakeError::Profile)?,
        );
        self.configs.store(new.clone());
        Ok(new)
    }

    async fn handshake(
        &self,
        stream: TcpStream,
        remote: SocketAddr,
        mut slot: ConnectionSlot,
    ) -> Result<PeerConnection, HandshakeError> {
        socket::prepare(&stream)?;
        let hello = LazyConfigAcceptor::new(rustls::server::Acceptor::default(), stream).await?;
        let config = match self.wanted(&hello.client_hello())? {
            Some(Alpn::Join) if !self.gate.join() => return Err(HandshakeError::Join),
            Some(Alpn::Join) => self.configs()?.join.clone(),
            // Use the main configuration even for an unknown protocol, so that the client gets the
            // right alert (RFC 7301, 3.2).
            _ => self.configs()?.main.clone(),
        };

        let tls = match hello.into_stream(config).into_fallible().await {
            Ok(tls) => tls,
            Err((error, stream)) => {
                return Err(HandshakeError::Refused { error, caller: Box::new((stream, slot)) });
            }
        };

        let state = tls.get_ref().1;
        let alpn = match (self.listener, state.alpn_protocol()) {
            // ALPN is optional (RFC 7301). Proxies, scanners and many HTTP libraries do not send it
            // and expect HTTP/1.1.
            (Listener::Admin, None) => Alpn::Http1,
            (_, agreed) => agreed.and_then(Alpn::from_wire).ok_or(HandshakeError::Alpn)?,
        };

        let named = state.peer_certificates().is_some();
        let agreed = Agreed { remote, alpn, direction: Direction::Accepted };
        let mut connection = if named {
            PeerConnection::of_member(tls.into(), &agreed, &self.trust)?
        } else if slot.count_as_anonymous() {
            PeerConnection::anonymous(tls.into(), &agreed, &self.trust)?
        } else {
            return Err(HandshakeError::Anonymous);
        };

        slot.settle();
        connection.hold(slot);
        Ok(connection)
    }

    /// Returns the protocol that the client offers, or `None` if it is unknown or not relevant
    /// here. Clients of a peer listener may only offer one protocol. Otherwise, a client could fall
    /// back from a protocol with a client certificate to the one without.
    fn wanted(
        &self,
        hello: &rustls::server::ClientHello<'_>,
    ) -> Result<Option<Alpn>, HandshakeError> {
        let offered: Vec<Option<Alpn>> =
            hello.alpn().into_iter().flatten().map(Alpn::from_wire).collect();
        match (self.listener, offered.as_slice()) {
            (Listener::Admin, _) => Ok(None),
            (Listener::Peers { joining: false }, [Some(Alpn::Join)]) => Err(HandshakeError::Join),
            // Without ALPN, the handshake asks for a certificate, so that the client gets an alert.
            (Listener::Peers { .. }, []) => Ok(None),
            (Listener::Peers { .. }, [one]) => Ok(*one),
            (Listener::Peers { .. }, _) => Err(HandshakeError::Alpn),
        }
    }
}
