//! An HTTP/2 connection to the first site that answers. It is replaced when it breaks.

use std::sync::Arc;
use std::time::Duration;

use ::http::header::{ACCEPT, ACCEPT_LANGUAGE, CONTENT_LENGTH, CONTENT_TYPE};
use ::http::{HeaderMap, HeaderName, HeaderValue, Method, Request, Response};
use http_body_util::{BodyExt as _, Full, LengthLimitError, Limited};
use hyper::body::{Bytes, Incoming};
use hyper::client::conn::http2::SendRequest;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use tokio::sync::{Mutex, watch};
use verbund_api::{PROBLEM_TYPE, ProblemDocument};
use verbund_model::SiteName;
use verbund_texts::{Lang, t};
use verbund_tls::{Alpn, Dialer, LiveIdentity};

use super::error::ApiError;
use super::routes::Routes;

/// Maximum size of an answer that is read into memory, in bytes.
const MAX_ANSWER: usize = if cfg!(test) { 1 << 20 } else { 64 << 20 };

/// HTTP/2 requires an authority, but servers are identified by their pin, not by a name (RFC 6761,
/// 6.4).
const HOST: &str = "verbund.invalid";

/// How long a site may take for a read before another site is asked. A node reports a missing
/// quorum earlier.
const READ_TIMEOUT: Duration = Duration::from_secs(6);

/// A client for the sites of a context.
pub struct Http {
    routes: Arc<Routes>,
    dialer: Dialer,
    identity: Option<Arc<LiveIdentity>>,
    connection: Mutex<Option<Connection>>,
}

/// A connection to the site with the number `at`.
#[derive(Clone)]
struct Connection {
    at: usize,
    sender: SendRequest<Full<Bytes>>,
    /// The reason why the connection broke, if it did.
    fault: watch::Receiver<Option<String>>,
}

impl Connection {
    /// Returns the error for a request without an answer. If the request was never sent, its own
    /// error only reports that the connection is closed. So this waits for the reason. For example,
    /// a site refuses a client certificate only right after the handshake.
    async fn error(mut self, error: &hyper::Error) -> ApiError {
        let text = crate::failure::chain(error);
        // Only a cancelled request has certainly not reached the server.
        if !error.is_canceled() {
            return ApiError::Broken(text);
        }
        let fault = self.fault.wait_for(Option::is_some).await.ok().and_then(|fault| fault.clone());
        ApiError::Unreachable(fault.unwrap_or(text))
    }
}

impl Http {
    /// Creates a client for the sites of a context, with or without a certificate.
    #[must_use]
    pub fn new(routes: Arc<Routes>, identity: Option<Arc<LiveIdentity>>) -> Self {
        Self { routes, dialer: Dialer::default(), identity, connection: Mutex::new(None) }
    }

    /// Records the version of the connected site's directory of sites and nodes.
    pub async fn note_directory(&self, version: u64) {
        if let Some(connection) = self.connection.lock().await.as_ref() {
            self.routes.note_directory(connection.at, version);
        }
    }

    /// Records that the connected site has a quorum, because it answered a linearizable read or
    /// reported it.
    pub async fn note_proof(&self) {
        if let Some(connection) = self.connection.lock().await.as_ref() {
            self.routes.note_proof(connection.at);
        }
    }

    /// Returns the name of the connected site, from its certificate.
    pub async fn site(&self) -> Option<SiteName> {
        let connection = self.connection.lock().await;
        connection.as_ref().and_then(|connection| self.routes.site(connection.at))
    }

    /// Sends a request and returns the response. Fails unless the response is a success.
    pub async fn send(
        &self,
        method: Method,
        path: &str,
        headers: &[(HeaderName, &str)],
        body: Bytes,
    ) -> Result<Response<Incoming>, ApiError> {
        let timeout = if self.routes.has_others() && method == Method::GET {
            READ_TIMEOUT
        } else {
            Duration::MAX
        };
        self.send_within(method, path, headers, body, timeout).await
    }

    /// Like [`Http::send`], with a timeout. After it, the next request uses a new connection.
    pub async fn send_within(
        &self,
        method: Method,
        path: &str,
        headers: &[(HeaderName, &str)],
        body: Bytes,
        timeout: Duration,
    ) -> Result<Response<Incoming>, ApiError> {
        let mut connection = self.connection().await?;

        let mut request = Request::builder()
            .method(method)
            .uri(format!("https://{HOST}{path}"))
            .header(verbund_api::wire::VERBUND_FORMAT, verbund_machine::FORMAT)
            .header(ACCEPT, "application/json, */*;q=0.1");
        let language =
            if verbund_texts::lang() == Lang::De { "de, en;q=0.5" } else { "en, de;q=0.5" };
        request = request.header(ACCEPT_LANGUAGE, language);
        for (name, value) in headers {
            request = request.header(name, *value);
        }
        let request = request.body(Full::new(body)).map_err(|e| ApiError::Odd(e.to_string()))?;

        let response = match tokio::time::timeout(timeout, connection.sender.send_request(request))
            .await
        {
            Ok(Ok(response)) => response,
            Err(_) => {
                self.forget().await;
                return Err(ApiError::Broken(t!("client-deadline", seconds = timeout.as_secs())));
            }
            Ok(Err(error)) => {
                self.forget().await;
                return Err(connection.error(&error).await);
            }
        };

        if response.status().is_success() {
            return Ok(response);
        }
        Err(self.problem(response).await)
    }

    /// Sends a request whose answer is JSON. Returns its headers and the value.
    pub async fn json<T: serde::de::DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        content: Option<(&str, Bytes)>,
    ) -> Result<(HeaderMap, T), ApiError> {
        let (kind, body) = content.unzip();
        let headers: Vec<(HeaderName, &str)> =
            kind.map(|kind| (CONTENT_TYPE, kind)).into_iter().collect();
        let response = self.send(method, path, &headers, body.unwrap_or_default()).await?;
        let mut headers = response.headers().clone();
        let bytes = self.body(response).await?;
        headers.insert(CONTENT_LENGTH, bytes.len().into());
        let value = serde_json::from_slice(&bytes).map_err(|e| ApiError::Odd(e.to_string()))?;
        Ok((headers, value))
    }

    /// Reads the whole body of a response.
    pub async fn body(&self, response: Response<Incoming>) -> Result<Bytes, ApiError> {
        match Limited::new(response.into_body(), MAX_ANSWER).collect().await {
            Ok(body) => Ok(body.to_bytes()),
            Err(error) => {
                self.forget().await;
                Err(if error.is::<LengthLimitError>() {
                    ApiError::Large
                } else {
                    ApiError::Broken(error.to_string())
                })
            }
        }
    }

    /// Drops the connection and starts with another site next time, because this node cannot serve
    /// at the moment.
    pub async fn turn_elsewhere(&self) {
        self.routes.turn();
        self.forget().await;
    }

    async fn forget(&self) {
        *self.connection.lock().await = None;
    }

    async fn problem(&self, response: Response<Incoming>) -> ApiError {
        let status = response.status();
        let is_problem =
            response.headers().get(CONTENT_TYPE) == Some(&HeaderValue::from_static(PROBLEM_TYPE));
        let bytes = match self.body(response).await {
            Ok(bytes) => bytes,
            Err(error) => return error,
        };
        match serde_json::from_slice::<ProblemDocument>(&bytes) {
            Ok(problem) if is_problem => ApiError::Problem(Box::new(problem.with_phrases())),
            _ => ApiError::Odd(format!("HTTP {status}")),
        }
    }

    async fn connection(&self) -> Result<Connection, ApiError> {
        let mut connection = self.connection.lock().await;
        if let Some(open) = connection.as_ref().filter(|connection| !connection.sender.is_closed())
        {
            return Ok(open.clone());
        }

        let dial = |addresses: Vec<_>, pinned| async move {
            self.dialer.dial_pinned(&addresses, &pinned, Alpn::H2, self.identity.as_ref()).await
        };
        let (at, line) = self.routes.race(dial).await?;
        if let Some(peer) = line.peer() {
            self.routes.note_site(at, &peer.id.trust_domain.site);
        }

        let handshake = hyper::client::conn::http2::Builder::new(TokioExecutor::new())
            .timer(TokioTimer::new())
            .keep_alive_interval(Duration::from_secs(10))
            .keep_alive_timeout(Duration::from_secs(10))
            .handshake(TokioIo::new(line));
        let (sender, driver) =
            handshake.await.map_err(|e| ApiError::Unreachable(crate::failure::chain(&e)))?;

        let (broken, fault) = watch::channel(None);
        // The task ends with the connection.
        tokio::spawn(async move {
            if let Err(error) = driver.await {
                broken.send_replace(Some(crate::failure::chain(&error)));
            }
        });

        let made = Connection { at, sender, fault };
        *connection = Some(made.clone());
        Ok(made)
    }
}
