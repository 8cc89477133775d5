//! Accepts connections, and limits their number.
//!
//! `axum::serve` has no limits for connections or headers.

use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use parking_lot::Mutex;
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use verbund_client::failure::Failure;
use verbund_model::resource::Network;
use verbund_operations::web::safe_url;
use verbund_texts::t;
use verbund_tls::{ConnectionSlot, Gate, Limits};

use crate::config::{ListenConfig, PortalConfig};
use crate::exchange::READ_TIMEOUT;
use crate::{Portal, routing};

/// Open connections of one listener. Further ones wait.
const MAX_CONNECTIONS: usize = 512;
/// Open connections of one address on which no client has logged in. Further ones are closed at
/// once.
const MAX_ANONYMOUS_PER_ADDRESS: usize = MAX_CONNECTIONS / 2;

pub struct Listener {
    socket: TcpListener,
    tls: Option<TlsAcceptor>,
    pub entrance: Arc<Entrance>,
}

/// What requests need to know of their listener.
pub struct Entrance {
    pub network: Network,
    /// The origin under which users reach it, such as `https://cloud.kiel.example`.
    pub url: Option<String>,
}

impl Listener {
    /// Fails for plain HTTP outside loopback, because clients send their passwords.
    pub async fn bind(settings: &ListenConfig, config: &PortalConfig) -> Result<Self, Failure> {
        let address = settings.address.to_string();
        let failed = |reason: String| {
            Failure::new(t!("portal-listen", address = address.as_str(), reason = reason))
        };

        let tls = match (&settings.certificate, &settings.key) {
            (Some(certificate), Some(key)) => {
                let tls = acceptor(&config.text(certificate)?, &config.text(key)?);
                Some(tls.map_err(|failure| {
                    failed(t!("portal-certificate", reason = failure.problem()))
                })?)
            }
            (None, None) if settings.address.ip().is_loopback() => None,
            _ => return Err(failed(t!("portal-needs-tls"))),
        };

        let url = settings.url.as_deref().map(|text| {
            let url = safe_url(text).filter(|url| url.path() == "/" && url.query().is_none());
            url.map(|url| url.origin().ascii_serialization())
                .ok_or_else(|| failed(t!("sign-in-url-form")))
        });
        let entrance = Arc::new(Entrance { network: settings.network, url: url.transpose()? });

        let socket = TcpListener::bind(settings.address)
            .await
            .map_err(|error| failed(verbund_errors::io(&error)))?;
        Ok(Self { socket, tls, entrance })
    }

    pub async fn serve(self, portal: &Arc<Portal>) {
        let scheme = if self.tls.is_some() { "https" } else { "http" };
        let url = self
            .socket
            .local_addr()
            .map(|address| format!("{scheme}://{address}"))
            .unwrap_or_default();
        tracing::info!(
            "{}",
            t!("portal-listening", url = url, network = self.entrance.network.as_str())
        );

        let (places, addresses) = (Arc::new(Semaphore::new(MAX_CONNECTIONS)), AddressLimit::new());
        while let Ok(place) = Arc::clone(&places).acquire_owned().await {
            let (stream, remote) = match self.socket.accept().await {
                Ok(accepted) => accepted,
                Err(error) => {
                    // For example too many open files.
                    tracing::warn!(%error, "cannot accept a connection; retrying");
                    tokio::time::sleep(Duration::from_millis(200)).await;
                    continue;
                }
            };
            let Ok(slot) = addresses.enter(remote.ip()) else { continue };

            let (portal, tls, entrance) =
                (Arc::clone(portal), self.tls.clone(), Arc::clone(&self.entrance));
            tokio::spawn(async move {
                match tls {
                    None => converse(&portal, &entrance, remote.ip(), stream, slot).await,
                    Some(tls) => {
                        if let Ok(Ok(stream)) = timeout(READ_TIMEOUT, tls.accept(stream)).await {
                            converse(&portal, &entrance, remote.ip(), stream, slot).await;
                        }
                    }
                }
                drop(place);
            });
        }
    }
}

/// The limit that stops one address from taking all connections.
///
/// A reverse proxy has one address for all its clients. So loopback has no limit, and a connection
/// counts only until a client logs in on it.
struct AddressLimit(Arc<Gate>);

struct TooManyConnections;

impl AddressLimit {
    fn new() -> Self {
        Self(Gate::new(Limits {
            connections: usize::MAX,
            connections_per_source: MAX_ANONYMOUS_PER_ADDRESS,
            handshakes: usize::MAX,
            handshakes_per_source: usize::MAX,
            ..Limits::default()
        }))
    }

    /// Counts a connection until its slot is dropped. One from loopback needs no slot.
    fn enter(&self, address: IpAddr) -> Result<Option<ConnectionSlot>, TooManyConnections> {
        if address.to_canonical().is_loopback() {
            return Ok(None);
        }
        self.0.enter(address).map(Some).ok_or(TooManyConnections)
    }
}

fn acceptor(certificates: &str, key: &str) -> Result<TlsAcceptor, Failure> {
    let chain =
        CertificateDer::pem_slice_iter(certificates.as_bytes()).collect::<Result<_, _>>()?;
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let builder = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&rustls::version::TLS13])?;
    let config = builder
        .with_no_client_auth()
        .with_single_cert(chain, PrivateKeyDer::from_pem_slice(key.as_bytes())?)?;
    Ok(Arc::new(config).into())
}

async fn converse(
    portal: &Arc<Portal>,
    entrance: &Entrance,
    address: IpAddr,
    stream: impl AsyncRead + AsyncWrite + Unpin,
    slot: Option<ConnectionSlot>,
) {
    let slot = Mutex::new(slot);
    let service = service_fn(|request| async {
        let logged_in = || *slot.lock() = None;
        Ok::<_, Infallible>(routing::answer(portal, entrance, address, request, logged_in).await)
    });

    let mut builder = http1::Builder::new();
    builder.timer(TokioTimer::new()).header_read_timeout(READ_TIMEOUT).max_buf_size(64 * 1024);
    // A client that closes the connection is not an error.
    let _ended = builder.serve_connection(TokioIo::new(stream), service).await;
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the slots that an address gets when it asks for all connections.
    fn fill(limit: &AddressLimit, address: &str) -> Vec<Option<ConnectionSlot>> {
        (0..MAX_CONNECTIONS).filter_map(|_| limit.enter(address.parse().unwrap()).ok()).collect()
    }

    #[test]
    fn one_address_cannot_take_all_connections() {
        let limit = AddressLimit::new();
        let mut held = fill(&limit, "192.0.2.1");
        assert_eq!(held.len(), MAX_ANONYMOUS_PER_ADDRESS);
        assert_eq!(fill(&limit, "192.0.2.2").len(), MAX_ANONYMOUS_PER_ADDRESS);

        held.pop();
        assert_eq!(fill(&limit, "192.0.2.1").len(), 1);
    }

    #[test]
    fn loopback_has_no_limit() {
        for address in ["127.0.0.1", "::1", "::ffff:127.0.0.1"] {
            assert_eq!(fill(&AddressLimit::new(), address).len(), MAX_CONNECTIONS, "{address}");
        }
    }
}
