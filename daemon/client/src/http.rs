//! An HTTP/2 connection to the first site that answers. It is replaced when it breaks. Every
//! request of a client passes here, and none reaches a site that is known to be excluded.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ::http::header::{ACCEPT, ACCEPT_LANGUAGE, CONTENT_LENGTH, CONTENT_TYPE};
use ::http::{HeaderMap, HeaderName, HeaderValue, Method, Request, Response, StatusCode};
use http_body_util::{BodyExt as _, Full, LengthLimitError, Limited};
use hyper::body::{Bytes, Incoming};
use hyper::client::conn::http2::SendRequest;
use hyper::rt::Executor;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::sync::{Mutex, OnceCell, watch};
use verbund_api::wire::{OWN_ACCEPT, VERBUND_FORMAT};
use verbund_api::{PROBLEM_TYPE, ProblemDocument};
use verbund_machine::{FORMAT, MIN_FORMAT};
use verbund_model::SiteName;
use verbund_texts::{Lang, t};
use verbund_tls::{Alpn, Dialer, LiveIdentity, PeerConnection};

use super::error::ApiError;
use super::exclusions::Exclusions;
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
pub struct Connection {
    at: usize,
    site: SiteName,
    /// The timeout for reads.
    timeout: Duration,
    sender: SendRequest<Full<Bytes>>,
    /// The reason why the connection broke, if it did.
    fault: watch::Receiver<Option<String>>,
    knows_hostings: Arc<OnceCell<bool>>,
}

/// Runs the tasks of a connection until its site is excluded. That also ends its open streams.
#[derive(Clone)]
struct UntilExcluded(Arc<Exclusions>, SiteName);

impl<F: Future<Output: Send> + Send + 'static> Executor<F> for UntilExcluded {
    fn execute(&self, task: F) {
        let Self(exclusions, site) = self.clone();
        tokio::spawn(async move {
            tokio::select! {
                biased;
                () = exclusions.until(std::slice::from_ref(&site)) => {}
                _ = task => {}
            }
        });
    }
}

impl Connection {
    /// Returns the body of a successful answer, or `None` for any other answer.
    pub async fn get(&self, path: &str) -> Result<Option<Bytes>, ApiError> {
        let request = request(Method::GET, path, &[], Bytes::new())?;
        let response = self.clone().send(request, self.timeout).await?;
        if !response.status().is_success() {
            return Ok(None);
        }

        let body = Limited::new(response.into_body(), MAX_ANSWER).collect();
        let body = tokio::time::timeout(self.timeout, body).await.ok().and_then(Result::ok);
        Ok(body.map(|body| body.to_bytes()))
    }

    /// Fails if an answer with these headers is from a daemon that is too old for this client.
    async fn check_release(&self, headers: &HeaderMap) -> Result<(), ApiError> {
        // SKEW(0.5): it names no format, and is the first release with this kind.
        let ask = async || {
            let path = "/v1/hostings?consistency=stale&limit=1";
            let request = request(Method::GET, path, &[], Bytes::new())?;
            Ok(self.clone().send(request, self.timeout).await?.status() != StatusCode::NOT_FOUND)
        };

        let is_supported = match headers.get(VERBUND_FORMAT) {
            Some(known) => {
                known.to_str().ok().and_then(|known| known.parse().ok()) >= Some(MIN_FORMAT)
            }
            None => *self.knows_hostings.get_or_try_init(ask).await?,
        };
        if is_supported { Ok(()) } else { Err(ApiError::TooOld(self.site.clone())) }
    }

    async fn send(
        mut self,
        request: Request<Full<Bytes>>,
        timeout: Duration,
    ) -> Result<Response<Incoming>, ApiError> {
        match tokio::time::timeout(timeout, self.sender.send_request(request)).await {
            Ok(Ok(response)) => Ok(response),
            Ok(Err(error)) => Err(self.error(&error).await),
            Err(_) => Err(ApiError::Broken(t!("client-deadline", seconds = timeout.as_secs()))),
        }
    }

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

    /// Reads the coordinators, if the connected site is the pinned one. A site that was not told of
    /// its exclusion still knows the coordinators who have signed it. Ignores errors.
    pub async fn learn_coordinators(&self) {
        let open = self.connection.lock().await.clone();
        if let Some(open) = open.filter(|open| self.routes.is_own(open.at)) {
            let asked = Box::pin(self.routes.exclusions().ask_coordinators(&open));
            drop(tokio::time::timeout(READ_TIMEOUT, asked).await);
        }
    }

    /// Returns the name of the connected site, from its certificate.
    pub async fn site(&self) -> Option<SiteName> {
        let connection = self.connection.lock().await;
        connection.as_ref().and_then(|connection| self.routes.site(connection.at))
    }

    /// Sends a request and returns the response. Fails unless the response is a success. Its
    /// extensions contain the name of the site.
    pub async fn send(
        &self,
        method: Method,
        path: &str,
        headers: &[(HeaderName, &str)],
        body: Bytes,
    ) -> Result<Response<Incoming>, ApiError> {
        let timeout = if method == Method::GET { self.read_timeout() } else { Duration::MAX };
        self.send_within(method, path, headers, body, timeout).await
    }

    fn read_timeout(&self) -> Duration {
        if self.routes.has_others() { READ_TIMEOUT } else { Duration::MAX }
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
        // Connecting needs a large future. Unboxed, it would be part of that of every caller, and a
        // command with many parallel requests would overflow the stack.
        let connection = Box::pin(self.connection()).await?;
        let site = connection.site.clone();

        // The answer to a write is its outcome, whoever gives it.
        let (is_read, request) = (method == Method::GET, request(method, path, headers, body)?);
        let answer = async {
            let response = connection.clone().send(request, timeout).await?;
            if is_read {
                connection.check_release(response.headers()).await?;
            }
            Ok(response)
        };
        let mut response = match Box::pin(answer).await {
            Ok(response) => response,
            Err(error) => {
                self.forget().await;
                return Err(error);
            }
        };
        if !response.status().is_success() {
            return Err(self.problem(response).await);
        }

        if self.identity.is_some() {
            self.routes.note_answer(&site);
        }
        response.extensions_mut().insert(site);
        Ok(response)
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

    /// Returns a connection to a site that is not excluded. Before a new one is used for reading,
    /// its site is asked for exclusions.
    pub(crate) async fn connection(&self) -> Result<Connection, ApiError> {
        let (mut connection, exclusions) = (self.connection.lock().await, self.routes.exclusions());
        let is_usable =
            |open: &Connection| !open.sender.is_closed() && exclusions.get(&open.site).is_none();
        if let Some(open) = connection.clone().filter(is_usable) {
            return Ok(open);
        }

        let dial = |addresses: Vec<_>, pinned| async move {
            self.dialer.dial_pinned(&addresses, &pinned, Alpn::H2, self.identity.as_ref()).await
        };
        let mut found = BTreeMap::new();
        loop {
            let (at, line) = self.routes.race(&found, dial).await?;
            let site = self.name(at, &line)?;
            let opened = match exclusions.get(&site) {
                Some(exclusion) => Err(self.routes.refusal(&exclusion)),
                None => self.open(at, site.clone(), line).await,
            };

            let Some(exclusion) = exclusions.get(&site) else {
                return Ok(connection.insert(opened?).clone());
            };
            found.insert(at, exclusion);
        }
    }

    /// Returns the name of the site at the other end.
    fn name(&self, at: usize, line: &PeerConnection) -> Result<SiteName, ApiError> {
        let peer = line.peer().ok_or_else(|| ApiError::Odd("no certificate".to_owned()))?;
        let site = &peer.id.trust_domain.site;
        self.routes.note_site(at, site);
        Ok(if self.routes.is_own(at) {
            self.routes.exclusions().name_own(site)
        } else {
            site.clone()
        })
    }

    async fn open(
        &self,
        at: usize,
        site: SiteName,
        line: PeerConnection,
    ) -> Result<Connection, ApiError> {
        let exclusions = self.routes.exclusions();
        let tasks = UntilExcluded(Arc::clone(exclusions), site.clone());
        let handshake = hyper::client::conn::http2::Builder::new(tasks.clone())
            .timer(TokioTimer::new())
            .keep_alive_interval(Duration::from_secs(10))
            .keep_alive_timeout(Duration::from_secs(10))
            .handshake(TokioIo::new(line));
        let (sender, driver) =
            handshake.await.map_err(|e| ApiError::Unreachable(crate::failure::chain(&e)))?;

        let (broken, fault) = watch::channel(None);
        // The task ends with the connection.
        tasks.execute(async move {
            if let Err(error) = driver.await {
                broken.send_replace(Some(crate::failure::chain(&error)));
            }
        });

        let (timeout, knows_hostings) = (self.read_timeout(), Arc::default());
        let made = Connection { at, site, timeout, sender, fault, knows_hostings };
        if self.identity.is_some() {
            exclusions.ask(&made, (!self.routes.is_own(at)).then_some(&made.site)).await?;
        }
        Ok(made)
    }
}

fn request(
    method: Method,
    path: &str,
    headers: &[(HeaderName, &str)],
    body: Bytes,
) -> Result<Request<Full<Bytes>>, ApiError> {
    let language = if verbund_texts::lang() == Lang::De { "de, en;q=0.5" } else { "en, de;q=0.5" };
    let mut request = Request::builder()
        .method(method)
        .uri(format!("https://{HOST}{path}"))
        .header(VERBUND_FORMAT, FORMAT)
        .header(ACCEPT, OWN_ACCEPT)
        .header(ACCEPT_LANGUAGE, language);
    for (name, value) in headers {
        request = request.header(name, *value);
    }
    request.body(Full::new(body)).map_err(|e| ApiError::Odd(e.to_string()))
}
