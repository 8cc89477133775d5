//! Requests to the API server, with time-outs and retries.

use std::sync::Arc;
use std::time::Duration;

use futures::future::OptionFuture;
use http::Request;
use http::header::{HeaderName, HeaderValue};
use http_body_util::BodyExt as _;
use k8s_openapi::api::core::v1::Pod;
use kube::api::{AttachParams, GetParams, ListMeta, ListParams};
use kube::client::Body;
use kube::{Api, Client};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_json::value::RawValue;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWriteExt as _};
use tokio::sync::OnceCell;
use verbund_agent_core::{ObjectPage, names};
use verbund_model::WorkloadName;

use crate::error::KubeError;

const IMPERSONATE: HeaderName = HeaderName::from_static("impersonate-user");
/// Maximum number of bytes that a command in a container may print.
const MAX_OUTPUT: u64 = 65_536;
/// Number of objects in one page of a list.
const PAGE: u32 = 500;
/// Maximum number of pages of one list: a million objects.
const MAX_PAGES: usize = 2_000;
/// The pauses before a request is repeated after a new binding, in milliseconds. RBAC does not
/// apply the binding at once.
const BINDING_PAUSES: [u64; 6] = [0, 50, 100, 200, 400, 800];

/// The account whose rights a request uses.
#[derive(Clone, Copy, Debug)]
pub enum As<'a> {
    /// The agent's own rights.
    Agent,
    /// The rights of a workload's ServiceAccount.
    Workload(&'a WorkloadName),
}

/// The user name under which the API server knows the agent. It is requested once.
#[derive(Default)]
pub struct Identity(pub OnceCell<String>);

#[derive(Clone)]
pub struct Server {
    client: Client,
    timeout: Duration,
    pauses: [Duration; 3],
    identity: Arc<Identity>,
}

impl Server {
    pub fn new(client: Client, timeout: Duration, pause: Duration) -> Self {
        Self { client, timeout, pauses: [pause, pause * 3, pause * 9], identity: Arc::default() }
    }

    /// Allows the agent to act as the ServiceAccount of a workload.
    pub async fn bind(&self, workload: &WorkloadName) -> Result<(), KubeError> {
        self.identity.bind(self, workload).await
    }

    pub const fn client(&self) -> &Client {
        &self.client
    }

    pub const fn timeout(&self) -> Duration {
        self.timeout
    }

    /// Sends a request, retries after transient failures, and parses the answer.
    pub async fn call<T: DeserializeOwned>(
        &self,
        who: As<'_>,
        what: &str,
        request: Request<Vec<u8>>,
    ) -> Result<T, KubeError> {
        read(what, &self.bytes(who, what, request, usize::MAX).await?)
    }

    /// Like [`Self::call`], with the agent's own rights.
    pub async fn own<T: DeserializeOwned>(
        &self,
        what: &str,
        request: Request<Vec<u8>>,
    ) -> Result<T, KubeError> {
        read(what, &self.repeated(what, &request, usize::MAX).await?)
    }

    /// Like [`Self::call`], but returns the last `most` bytes of any answer.
    ///
    /// If the agent may not act for a workload yet, it creates the binding, and repeats the request
    /// until RBAC knows it.
    pub async fn bytes(
        &self,
        who: As<'_>,
        what: &str,
        request: Request<Vec<u8>>,
        most: usize,
    ) -> Result<Vec<u8>, KubeError> {
        let As::Workload(workload) = who else { return self.repeated(what, &request, most).await };

        let mut request = request;
        request.headers_mut().insert(IMPERSONATE, account(workload, what)?);

        let mut last = match self.repeated(what, &request, most).await {
            Err(error) if error.lacks_right() => error,
            done => return done,
        };

        self.bind(workload).await?;
        for pause in BINDING_PAUSES {
            tokio::time::sleep(Duration::from_millis(pause)).await;
            match self.repeated(what, &request, most).await {
                Err(error) if error.lacks_right() => last = error,
                done => return done,
            }
        }
        Err(last)
    }

    /// Runs a command in a container, with the workload's rights, and returns its output. Fails
    /// unless it exits with 0. The command sees no end of its input, so it must exit by itself.
    pub async fn exec(
        &self,
        workload: &WorkloadName,
        pod: &str,
        container: &str,
        command: &[&str],
        input: &str,
    ) -> Result<String, KubeError> {
        let what = format!("running {} in {workload}/{pod}", command.first().unwrap_or(&""));
        let (client, account) = (self.client.clone(), account(workload, &what)?);
        let impersonating = tower::service_fn(move |mut request: Request<Body>| {
            request.headers_mut().insert(IMPERSONATE, account.clone());
            let client = client.clone();
            async move { client.send(request).await }
        });
        let pods: Api<Pod> = Api::default_namespaced(Client::new(impersonating, workload.as_str()));

        let ended = async {
            let params = AttachParams::default().container(container).stdin(true);
            let process = pods.exec(pod, command.to_vec(), &params).await;
            let mut process = process.map_err(|error| KubeError::of(&what, error))?;

            let failed = |why: std::io::Error| KubeError::Answer {
                what: what.clone(),
                why: why.to_string(),
            };
            let mut stdin = process.stdin();
            if let Some(stdin) = &mut stdin {
                stdin.write_all(input.as_bytes()).await.map_err(failed)?;
            }
            let printed = tokio::try_join!(printed(process.stdout()), printed(process.stderr()));
            let printed = printed.map_err(failed)?;
            Ok((OptionFuture::from(process.take_status()).await.flatten(), printed))
        };
        let silent = |_| KubeError::Silent { what: what.clone(), seconds: self.timeout.as_secs() };
        let status: Result<_, KubeError> =
            tokio::time::timeout(self.timeout, ended).await.map_err(silent)?;

        match status? {
            (Some(status), (output, _)) if status.status.as_deref() == Some("Success") => {
                Ok(output)
            }
            (status, (_, errors)) => {
                let why = status.and_then(|status| status.message);
                let why = format!("{} {errors}", why.as_deref().unwrap_or("no result"));
                Err(KubeError::Answer { what, why: why.trim().to_owned() })
            }
        }
    }

    /// Sends a request, and retries after transient failures.
    async fn repeated(
        &self,
        what: &str,
        request: &Request<Vec<u8>>,
        most: usize,
    ) -> Result<Vec<u8>, KubeError> {
        for pause in self.pauses {
            let wait = match self.once(what, again(request), most).await {
                Err(error) if error.is_transient() => {
                    tracing::debug!(%error, "request to the API server failed; retrying");
                    error.wait()
                }
                done => return done,
            };
            tokio::time::sleep(pause.max(wait)).await;
        }
        self.once(what, again(request), most).await
    }

    async fn once(
        &self,
        what: &str,
        request: Request<Vec<u8>>,
        most: usize,
    ) -> Result<Vec<u8>, KubeError> {
        let answered = async {
            let answer = self
                .client
                .send(request.map(Body::from))
                .await
                .map_err(|error| KubeError::of(what, error))?;
            let (parts, body) = answer.into_parts();
            let body = end_of(body, most).await.map_err(|error| KubeError::of(what, error))?;
            let is_refused = parts.status.is_client_error() || parts.status.is_server_error();
            if is_refused { Err(KubeError::refused(what, &parts, &body)) } else { Ok(body) }
        };
        let silent =
            |_| KubeError::Silent { what: what.to_owned(), seconds: self.timeout.as_secs() };
        tokio::time::timeout(self.timeout, answered).await.map_err(silent)?
    }

    /// Returns one object, or `None` if it does not exist.
    pub async fn get(
        &self,
        who: As<'_>,
        path: &str,
        name: &str,
    ) -> Result<Option<Value>, KubeError> {
        let what = format!("reading {path}/{name}");
        let request = kube::core::Request::new(path).get(name, &GetParams::default());
        match self.call(who, &what, built(&what, request)?).await {
            Ok(value) => Ok(Some(value)),
            Err(error) if error.is_missing() => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Returns all objects of a list, in as many pages as necessary. They are read from the store,
    /// not from a cache.
    pub async fn list(
        &self,
        who: As<'_>,
        path: &str,
        labels: Option<&str>,
    ) -> Result<Vec<Value>, KubeError> {
        let what = format!("listing {path}");
        let mut all = Vec::new();
        let mut from = String::new();

        for _ in 0..MAX_PAGES {
            let mut params = ListParams::default().limit(PAGE);
            params.label_selector = labels.map(str::to_owned);
            if !from.is_empty() {
                params = params.continue_token(&from);
            }
            let request = built(&what, kube::core::Request::new(path).list(&params))?;

            let mut page: Value = match self.call(who, &what, request).await {
                // The store no longer has the version at which the list began, so the list starts
                // again.
                Err(KubeError::Refused { code: 410, .. }) if !from.is_empty() => {
                    (all, from) = (Vec::new(), String::new());
                    continue;
                }
                page => page?,
            };

            if let Value::Array(items) = page["items"].take() {
                all.extend(items);
            }
            match page["metadata"]["continue"].as_str() {
                Some(token) if !token.is_empty() => token.clone_into(&mut from),
                _ => return Ok(all),
            }
        }

        Err(KubeError::Answer { what, why: "the list has too many pages".to_owned() })
    }
}

/// Returns what a command has printed to one of its streams.
async fn printed(stream: Option<impl AsyncRead + Unpin>) -> std::io::Result<String> {
    let mut bytes = Vec::new();
    if let Some(stream) = stream {
        stream.take(MAX_OUTPUT).read_to_end(&mut bytes).await?;
    }
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Returns the user name of a workload's ServiceAccount.
fn account(workload: &WorkloadName, what: &str) -> Result<HeaderValue, KubeError> {
    // A workload's name has only letters, digits and hyphens.
    HeaderValue::from_str(&format!("system:serviceaccount:{workload}:{}", names::SERVICE_ACCOUNT))
        .map_err(|why| KubeError::Answer { what: what.to_owned(), why: why.to_string() })
}

/// Returns one page of a list, with the agent's own rights.
pub async fn page(
    server: &Server,
    path: &str,
    from: Option<&str>,
) -> Result<ObjectPage, KubeError> {
    #[derive(Deserialize)]
    struct List {
        metadata: ListMeta,
        items: Option<Vec<Box<RawValue>>>,
    }

    let what = format!("listing {path}");
    let mut params = ListParams::default().limit(PAGE);
    params.continue_token = from.map(str::to_owned);
    let request = built(&what, kube::core::Request::new(path).list(&params))?;

    let List { metadata, items } = server.own(&what, request).await?;
    let next = metadata.continue_.filter(|token| !token.is_empty());
    Ok(ObjectPage { objects: items.unwrap_or_default(), next })
}

/// Reads a body to its end, and returns its last `most` bytes.
async fn end_of(mut body: Body, most: usize) -> Result<Vec<u8>, kube::Error> {
    let mut kept = Vec::new();
    while let Some(frame) = body.frame().await {
        if let Ok(data) = frame?.into_data() {
            kept.extend_from_slice(&data);
        }
        // Move the data once for each `most` bytes, not with each frame.
        if kept.len() / 2 > most {
            kept.drain(..kept.len() - most);
        }
    }
    kept.drain(..kept.len().saturating_sub(most));
    Ok(kept)
}

fn read<T: DeserializeOwned>(what: &str, bytes: &[u8]) -> Result<T, KubeError> {
    serde_json::from_slice(bytes)
        .map_err(|why| KubeError::Answer { what: what.to_owned(), why: why.to_string() })
}

/// Copies a request, so that it can be sent again.
fn again(request: &Request<Vec<u8>>) -> Request<Vec<u8>> {
    let mut copy = Request::new(request.body().clone());
    copy.method_mut().clone_from(request.method());
    copy.uri_mut().clone_from(request.uri());
    copy.headers_mut().clone_from(request.headers());
    copy
}

/// Converts the result of building a request with kube-rs.
pub fn built(
    what: &str,
    request: Result<Request<Vec<u8>>, kube::core::request::Error>,
) -> Result<Request<Vec<u8>>, KubeError> {
    request.map_err(|why| KubeError::Answer { what: what.to_owned(), why: why.to_string() })
}
