//! Accepts connections, and hands each request to the interface that its path names.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use http::{Request, StatusCode};
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use verbund_api::{VERBUND_REQUEST, preferred_language};
use verbund_client::failure::Failure;
use verbund_model::resource::Network;
use verbund_texts::{in_language, t};

use crate::config::{ListenConfig, PortalConfig};
use crate::exchange::{Call, READ_TIMEOUT, Reply};
use crate::{Portal, api, broker, gate, log};

/// Open connections of one listener. Further ones wait.
const MAX_CONNECTIONS: usize = 512;

pub struct Listener {
    socket: TcpListener,
    tls: Option<TlsAcceptor>,
    network: Network,
}

impl Listener {
    /// Fails for plain HTTP outside loopback, because clients send their passwords.
    pub async fn bind(settings: &ListenConfig, config: &PortalConfig) -> Result<Self, Failure> {
        let address = settings.address.to_string();
        let failed = |reason: String| Failure::new(t!("portal-listen", address = address.as_str(), reason = reason));
        let tls = match (&settings.certificate, &settings.key) {
            (Some(certificate), Some(key)) => {
                let tls = acceptor(&config.text(certificate)?, &config.text(key)?);
                Some(tls.map_err(|failure| failed(t!("portal-certificate", reason = failure.problem())))?)
            }
            (None, None) if settings.address.ip().is_loopback() => None,
            _ => return Err(failed(t!("portal-needs-tls"))),
        };
        let socket = TcpListener::bind(settings.address).await.map_err(|error| failed(verbund_errors::io(&error)))?;
        Ok(Self { socket, tls, network: settings.network })
    }

    pub async fn serve(self, portal: &Arc<Portal>) {
        let scheme = if self.tls.is_some() { "https" } else { "http" };
        let url = self.socket.local_addr().map(|address| format!("{scheme}://{address}")).unwrap_or_default();
        log(&t!("portal-listening", url = url, network = self.network.as_str()));
        let places = Arc::new(Semaphore::new(MAX_CONNECTIONS));
        while let Ok(place) = Arc::clone(&places).acquire_owned().await {
            let stream = match self.socket.accept().await {
                Ok((stream, _)) => stream,
                Err(error) => {
                    // For example too many open files.
                    log(&verbund_errors::io(&error));
                    tokio::time::sleep(Duration::from_millis(200)).await;
                    continue;
                }
            };
            let (portal, tls, network) = (Arc::clone(portal), self.tls.clone(), self.network);
            tokio::task::spawn_local(async move {
                match tls {
                    None => converse(&portal, network, stream).await,
                    Some(tls) => {
                        if let Ok(Ok(stream)) = timeout(READ_TIMEOUT, tls.accept(stream)).await {
                            converse(&portal, network, stream).await;
                        }
                    }
                }
                drop(place);
            });
        }
    }
}

fn acceptor(certificates: &str, key: &str) -> Result<TlsAcceptor, Failure> {
    let chain = CertificateDer::pem_slice_iter(certificates.as_bytes()).collect::<Result<_, _>>()?;
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let builder = ServerConfig::builder_with_provider(provider).with_protocol_versions(&[&rustls::version::TLS13])?;
    let config =
        builder.with_no_client_auth().with_single_cert(chain, PrivateKeyDer::from_pem_slice(key.as_bytes())?)?;
    Ok(Arc::new(config).into())
}

async fn converse(portal: &Portal, network: Network, stream: impl AsyncRead + AsyncWrite + Unpin) {
    let service = service_fn(|request: Request<Incoming>| async {
        let (language, id) = (preferred_language(request.headers()), format!("{:016x}", rand::random::<u64>()));
        let reply = in_language(|| language, answer(portal, network, request, &id)).await;
        Ok::<_, Infallible>(reply.header(VERBUND_REQUEST, &id).into_response())
    });
    let mut builder = http1::Builder::new();
    builder.timer(TokioTimer::new()).header_read_timeout(READ_TIMEOUT).max_buf_size(64 * 1024);
    // A client that closes the connection is not an error.
    let _ended = builder.serve_connection(TokioIo::new(stream), service).await;
}

async fn answer(portal: &Portal, network: Network, request: Request<Incoming>, id: &str) -> Reply {
    if request.uri().path() == "/livez" {
        return Reply::bytes(StatusCode::OK, "text/plain", b"ok\n".to_vec());
    }
    let is_broker = request.uri().path().starts_with("/v2/");
    let answer = async {
        let caller = gate::admit(&portal.callers, request.headers())?;
        let call = Call::read(portal, caller, network, request).await?;
        let answer = if is_broker { broker::answer(&call).await } else { api::answer(&call, id).await };
        answer.map_err(|failure| call.explained(failure, id))
    };
    match answer.await {
        Ok(reply) => reply,
        Err(failure) if is_broker => broker::error(&failure),
        Err(failure) => Reply::problem(&failure, id),
    }
}
