//! Opens connections to a server with a known name, over several addresses and optionally through a
//! proxy.

use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::time::Duration;

use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio::net::TcpStream;
use tokio_rustls::{TlsConnector, client};

use crate::address::Address;
use crate::alpn::Alpn;
use crate::config::{self, Why};
use crate::identity::LiveIdentity;
use crate::peer::Direction;
use crate::peer_connection::{Agreed, PeerConnection};
use crate::pin::{self, AsOf, Pinned};
use crate::proxy::{Proxy, ProxyError};
use crate::race::race;
use crate::tcp::{self, STAGGER};
use crate::trust::Trust;
use crate::trust_error::TrustError;
use crate::verifier::Expected;

/// Maximum number of addresses to try for one target.
const MAX_ADDRESSES: usize = 16;

/// The credentials of one side of a mutual TLS connection: the trust with which it verifies the
/// peer, and its own identity.
#[derive(Clone, Debug)]
pub struct TlsCredentials {
    pub trust: Arc<Trust>,
    pub identity: Arc<LiveIdentity>,
}

/// The reason why an address failed.
#[derive(Debug, thiserror::Error)]
pub enum AttemptError {
    #[error("cannot resolve the name: {0}")]
    Resolve(io::Error),
    #[error("cannot connect: {0}")]
    Connect(io::Error),
    #[error(transparent)]
    Proxy(#[from] ProxyError),
    /// The server's certificate is not trusted. Nothing was sent to it, not even this node's
    /// certificate.
    #[error(transparent)]
    Untrusted(#[from] TrustError),
    #[error("TLS handshake failed: {0}")]
    Tls(io::Error),
    /// The server did not select the requested protocol.
    #[error(
        "the server does not support {0}; check that the port belongs to the right Verbund listener"
    )]
    Alpn(Alpn),
    #[error("no answer within {} ms", .0.as_millis())]
    Timeout(Duration),
}

/// All addresses failed.
#[derive(Debug, thiserror::Error)]
#[error("cannot reach {target} over {alpn}: {}", list(.attempts))]
pub struct DialError {
    /// The expected server.
    pub target: String,
    pub alpn: Alpn,
    /// The error of each address.
    pub attempts: Vec<(Address, AttemptError)>,
}

fn list(attempts: &[(Address, AttemptError)]) -> String {
    if attempts.is_empty() {
        return "no address is known".to_owned();
    }
    attempts
        .iter()
        .map(|(address, error)| format!("{address}: {error}"))
        .collect::<Vec<_>>()
        .join("; ")
}

/// Settings for opening connections.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dialer {
    pub proxy: Option<Proxy>,
    /// Time limit for one address, including the TLS handshake.
    pub timeout: Duration,
    /// Delay before the next address is tried in parallel (RFC 8305, 5).
    pub stagger: Duration,
}

impl Default for Dialer {
    fn default() -> Self {
        Self { proxy: None, timeout: Duration::from_secs(5), stagger: STAGGER }
    }
}

impl Dialer {
    /// Tries `addresses` in order until one answers with the expected name. Both sides verify each
    /// other's certificate. Fails with the errors of all addresses.
    pub async fn dial(
        &self,
        credentials: &TlsCredentials,
        addresses: &[Address],
        expected: &Expected,
        alpn: Alpn,
    ) -> Result<PeerConnection, DialError> {
        self.race(addresses, expected.to_string(), alpn, |address| async move {
            let (config, why) =
                config::towards(&credentials.trust, &credentials.identity, expected.clone(), alpn)
                    .map_err(|e| AttemptError::Tls(io::Error::other(e)))?;
            let (tls, agreed) = self.handshake(address, config, &why, alpn).await?;
            Ok(PeerConnection::of_member(tls.into(), &agreed, &credentials.trust)?)
        })
        .await
    }

    /// Connects to a server that is only known by the pin of its anchor. Sends a client certificate
    /// if `identity` is given.
    pub async fn dial_pinned(
        &self,
        addresses: &[Address],
        pinned: &Pinned,
        alpn: Alpn,
        identity: Option<&Arc<LiveIdentity>>,
    ) -> Result<PeerConnection, DialError> {
        self.dial_as_of(addresses, (pinned, pin::now), alpn, identity).await
    }

    /// Connects to a pinned server to ask only for its time. Also accepts certificates that are
    /// expired or not yet valid, because the local clock may be wrong. Do not trust any other
    /// answer.
    pub async fn dial_for_the_time(
        &self,
        addresses: &[Address],
        pinned: &Pinned,
        alpn: Alpn,
    ) -> Result<PeerConnection, DialError> {
        self.dial_as_of(addresses, (pinned, pin::when_issued), alpn, None).await
    }

    async fn dial_as_of(
        &self,
        addresses: &[Address],
        (pinned, as_of): (&Pinned, AsOf),
        alpn: Alpn,
        identity: Option<&Arc<LiveIdentity>>,
    ) -> Result<PeerConnection, DialError> {
        let target = format!("the server with the trust anchor {}", pinned.pin);
        self.race(addresses, target, alpn, |address| async move {
            let (config, why) = config::towards_pinned((pinned.clone(), as_of), identity, alpn)
                .map_err(|e| AttemptError::Tls(io::Error::other(e)))?;
            let (tls, agreed) = self.handshake(address, config, &why, alpn).await?;
            let chain = tls.get_ref().1.peer_certificates().unwrap_or_default();
            let verified = pinned.verify(chain, as_of(chain))?;
            Ok(PeerConnection::pinned(tls.into(), &agreed, verified))
        })
        .await
    }

    /// Tries the addresses one after the other. Starts the next attempt when one fails or takes too
    /// long.
    async fn race<'a, F>(
        &self,
        addresses: &'a [Address],
        target: String,
        alpn: Alpn,
        attempt: impl Fn(&'a Address) -> F,
    ) -> Result<PeerConnection, DialError>
    where
        F: Future<Output = Result<PeerConnection, AttemptError>>,
    {
        let limited = |address: &'a Address| {
            let limited = tokio::time::timeout(self.timeout, attempt(address));
            async move {
                let outcome = limited.await.unwrap_or(Err(AttemptError::Timeout(self.timeout)));
                outcome.map_err(|error| (address.clone(), error))
            }
        };

        let connected = race(addresses.iter().take(MAX_ADDRESSES), self.stagger, limited).await;
        connected.map_err(|attempts| DialError { target, alpn, attempts })
    }

    async fn handshake(
        &self,
        address: &Address,
        config: Arc<ClientConfig>,
        why: &Why,
        alpn: Alpn,
    ) -> Result<(client::TlsStream<TcpStream>, Agreed), AttemptError> {
        let stream = self.connect(address).await?;
        let remote = stream.peer_addr().map_err(AttemptError::Connect)?;
        // rustls requires a name, but it is neither sent nor compared.
        let name = ServerName::from(IpAddr::V4(Ipv4Addr::UNSPECIFIED));
        let refused = |error| {
            why.get().map_or(AttemptError::Tls(error), |why| AttemptError::Untrusted(why.clone()))
        };
        let tls = TlsConnector::from(config).connect(name, stream).await.map_err(refused)?;
        if tls.get_ref().1.alpn_protocol().and_then(Alpn::from_wire) != Some(alpn) {
            return Err(AttemptError::Alpn(alpn));
        }
        Ok((tls, Agreed { remote, alpn, direction: Direction::Dialled }))
    }

    async fn connect(&self, address: &Address) -> Result<TcpStream, AttemptError> {
        let proxy = self.proxy.as_ref().filter(|proxy| proxy.serves(address.host()));
        let Some(proxy) = proxy else { return tcp::connect(address).await };
        let mut stream = tcp::connect(&proxy.address).await.map_err(|error| match error {
            AttemptError::Resolve(source) | AttemptError::Connect(source) => {
                AttemptError::Proxy(ProxyError::Io { proxy: proxy.address.clone(), source })
            }
            other => other,
        })?;
        // Shorter than the timeout of the whole attempt, whose error would not name the proxy.
        let within = self.timeout.mul_f32(0.8);
        let silent = |_| ProxyError::Silent {
            proxy: proxy.address.clone(),
            target: address.clone(),
            within,
        };
        tokio::time::timeout(within, proxy.tunnel(&mut stream, address))
            .await
            .map_err(silent)??;
        Ok(stream)
    }
}
