//! A scripted server with TLS on loopback.

use std::collections::HashMap;
use std::convert::Infallible;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use data_encoding::HEXLOWER;
use futures::stream;
use http::header::{AUTHORIZATION, LINK, LOCATION, RETRY_AFTER, WWW_AUTHENTICATE};
use http::{Method, Request, Response};
use http_body_util::{BodyExt as _, Full, StreamBody, combinators::BoxBody};
use hyper::body::{Bytes, Frame, Incoming};
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use rustls::pki_types::PrivateKeyDer;
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

#[derive(Clone)]
pub enum Says {
    Json(Value),
    /// A part of a list, and the address of the next part.
    Page(Value, String),
    Status(u16),
    /// 429, which requests a pause of this number of seconds.
    Busy(u32),
    /// 401, with this challenge.
    Login(String),
    /// A redirect to this address.
    Elsewhere(String),
    /// A body without an end.
    Endless,
}

/// Returns the digest of a document as this server writes it.
pub fn digest(document: &Value) -> String {
    format!("sha256:{}", HEXLOWER.encode(&Sha256::digest(document.to_string())))
}

#[derive(Default)]
struct Script {
    says: Mutex<HashMap<String, Says>>,
    /// By path, the answers to requests that do not have this `Authorization` header.
    unless: Mutex<HashMap<String, (String, Says)>>,
    /// Method, path and `Authorization` header of each request.
    asked: Mutex<Vec<String>>,
}

pub struct Https {
    port: u16,
    script: Arc<Script>,
    folder: tempfile::TempDir,
}

impl Https {
    pub async fn start() -> Self {
        Self::start_as("127.0.0.1").await
    }

    /// Like [`Self::start`], with a certificate for `name`.
    pub async fn start_as(name: &str) -> Self {
        use rustls::pki_types::{CertificateDer, pem::PemObject as _};
        let folder = tempfile::tempdir().unwrap();
        let (certificate, key) = crate::registry::certificate(folder.path(), name);
        let chain =
            CertificateDer::pem_file_iter(certificate).unwrap().collect::<Result<_, _>>().unwrap();
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let config = rustls::ServerConfig::builder_with_provider(provider);
        let config =
            config.with_protocol_versions(rustls::DEFAULT_VERSIONS).unwrap().with_no_client_auth();
        let config =
            config.with_single_cert(chain, PrivateKeyDer::from_pem_file(key).unwrap()).unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let port = listener.local_addr().unwrap().port();
        let script = Arc::<Script>::default();
        tokio::spawn(serve(listener, TlsAcceptor::from(Arc::new(config)), Arc::clone(&script)));
        Self { port, script, folder }
    }

    pub fn host(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }

    pub fn ca(&self) -> PathBuf {
        self.folder.path().join("certificate.pem")
    }

    pub fn says(&self, path: &str, says: Says) {
        self.script
            .says
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(path.to_owned(), says);
    }

    /// Sets the answer to requests for a path whose `Authorization` header is not `shown`.
    pub fn says_unless(&self, path: &str, shown: &str, says: Says) {
        let mut unless = self.script.unless.lock().unwrap_or_else(PoisonError::into_inner);
        unless.insert(path.to_owned(), (shown.to_owned(), says));
    }

    pub fn asked(&self) -> usize {
        self.count("")
    }

    /// Counts the requests whose method, path and `Authorization` header, joined by spaces, contain
    /// `part`.
    pub fn count(&self, part: &str) -> usize {
        let asked = self.script.asked.lock().unwrap_or_else(PoisonError::into_inner);
        asked.iter().filter(|request| request.contains(part)).count()
    }
}

async fn serve(listener: TcpListener, tls: TlsAcceptor, script: Arc<Script>) {
    while let Ok((stream, _)) = listener.accept().await {
        let (tls, script) = (tls.clone(), Arc::clone(&script));
        tokio::spawn(async move {
            let Ok(stream) = tls.accept(stream).await else { return };
            let service = service_fn(|request| {
                std::future::ready(Ok::<_, Infallible>(script.answer(&request)))
            });
            let _ended = hyper::server::conn::http1::Builder::new()
                .serve_connection(TokioIo::new(stream), service)
                .await;
        });
    }
}

impl Script {
    fn answer(&self, request: &Request<Incoming>) -> Response<BoxBody<Bytes, Infallible>> {
        let path = request.uri().path_and_query().unwrap().as_str();
        let shown = request.headers().get(AUTHORIZATION).map(|value| value.to_str().unwrap());
        let line = format!("{} {path} {}", request.method(), shown.unwrap_or_default());
        self.asked.lock().unwrap_or_else(PoisonError::into_inner).push(line);

        let unless = self.unless.lock().unwrap_or_else(PoisonError::into_inner).get(path).cloned();
        let says = match unless {
            Some((wanted, says)) if shown != Some(&wanted) => Some(says),
            _ => self.says.lock().unwrap_or_else(PoisonError::into_inner).get(path).cloned(),
        };
        let (response, text) =
            (Response::builder(), |text: String| Full::new(Bytes::from(text)).boxed());
        let response = match says.unwrap_or(Says::Status(if request.method() == Method::PUT {
            201
        } else {
            404
        })) {
            Says::Json(value) => response
                .header("docker-content-digest", digest(&value))
                .body(text(value.to_string())),
            Says::Page(value, next) => response
                .header(LINK, format!("<{next}>; rel=\"next\""))
                .body(text(value.to_string())),
            Says::Status(status) => response.status(status).body(text(String::new())),
            Says::Busy(seconds) => {
                response.status(429).header(RETRY_AFTER, seconds).body(text(String::new()))
            }
            Says::Login(wanted) => {
                response.status(401).header(WWW_AUTHENTICATE, wanted).body(text(String::new()))
            }
            Says::Elsewhere(place) => {
                response.status(307).header(LOCATION, place).body(text(String::new()))
            }
            Says::Endless => {
                let frames =
                    stream::repeat_with(|| Ok(Frame::data(Bytes::from_static(&[b' '; 65_536]))));
                response.body(StreamBody::new(frames).boxed())
            }
        };
        response.unwrap()
    }
}
