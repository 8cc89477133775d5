//! Measures from outside how long a service gives no answer: requests its address ten times a second, each time with a new name
//! lookup and a new connection, as a new visitor would.

use std::error::Error;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use http_body_util::Empty;
use hyper::Uri;
use hyper::body::Bytes;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use rustls::{ClientConfig, RootCertStore};
use serde::Serialize;
use tokio::task::JoinSet;
use tokio::time::MissedTickBehavior;

use crate::failure::Failure;
use crate::t;

/// Time between the beginnings of two requests.
const INTERVAL: Duration = Duration::from_millis(100);
/// Time after which a request counts as unanswered.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// How long to wait for a good answer after a drill.
pub const LAST_WAIT: Duration = Duration::from_secs(30);

/// The web address of a service.
#[derive(Clone)]
pub struct Service {
    uri: Uri,
    http: Client<HttpsConnector<HttpConnector>, Empty<Bytes>>,
}

/// The longest time for which a service gave no good answer. Good answers have a status below 400.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Outage {
    pub url: String,
    /// Milliseconds from a good answer to the next one, or to the end of the measurement.
    pub longest: u64,
    /// Whether the last request got a good answer.
    pub over: bool,
    pub requests: u64,
    pub failed: u64,
    /// Why the first of the failed requests failed.
    pub reason: Option<String>,
}

impl Service {
    /// Fails unless `url` is an `http` or `https` address.
    pub fn new(url: &str) -> Result<Self, Failure> {
        let wrong = || Failure::usage(t!("drill-url-wrong", url = url));
        let uri: Uri = url.parse().map_err(|_| wrong())?;
        if uri.host().is_none() || !matches!(uri.scheme_str(), Some("http" | "https")) {
            return Err(wrong());
        }
        let connector = HttpsConnectorBuilder::new().with_tls_config(tls_of_visitors()?).https_or_http().enable_http1();
        // Without idle connections, each request opens a new one.
        let http = Client::builder(TokioExecutor::new()).pool_max_idle_per_host(0).build(connector.build());
        Ok(Self { uri, http })
    }

    /// Fails if the service gives no good answer now.
    pub async fn check(&self) -> Result<(), Failure> {
        self.request().await.map_err(|reason| {
            let said = t!("drill-url-silent", url = self.uri.to_string(), reason = reason);
            Failure::new(said).remedy(t!("drill-url-silent-remedy"))
        })
    }

    /// Requests the address once. Fails with the reason if there is no good answer.
    async fn request(&self) -> Result<(), String> {
        match tokio::time::timeout(REQUEST_TIMEOUT, self.http.get(self.uri.clone())).await {
            Err(_) => Err(t!("drill-url-timeout", seconds = REQUEST_TIMEOUT.as_secs())),
            Ok(Err(error)) => Err(first_cause(&error)),
            Ok(Ok(answer)) if answer.status().as_u16() < 400 => Ok(()),
            Ok(Ok(answer)) => Err(t!("drill-url-status", status = answer.status().as_u16())),
        }
    }

    /// Requests the address until the measurement ends.
    pub fn measure(self) -> Measurement {
        let answers = Arc::new(Mutex::new(Answers::new(Instant::now())));
        let (url, noted) = (self.uri.to_string(), Arc::clone(&answers));
        let mut task = JoinSet::new();
        task.spawn(async move {
            let mut ticks = tokio::time::interval(INTERVAL);
            ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
            let mut requests = JoinSet::new();
            loop {
                tokio::select! {
                    _ = ticks.tick() => {
                        let service = self.clone();
                        requests.spawn(async move { service.request().await });
                    }
                    Some(Ok(answer)) = requests.join_next() => {
                        noted.lock().unwrap_or_else(PoisonError::into_inner).note(answer, Instant::now());
                    }
                }
            }
        });
        Measurement { url, answers, _task: task }
    }
}

/// Returns the first cause of an error. The errors around it only name the library's steps.
fn first_cause(error: &(dyn Error + 'static)) -> String {
    error.source().map_or_else(|| verbund_errors::chain(error), first_cause)
}

/// Returns the TLS settings of a browser: any server with a certificate that this machine trusts.
pub fn tls_of_visitors() -> Result<ClientConfig, Failure> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let config = ClientConfig::builder_with_provider(provider).with_protocol_versions(rustls::DEFAULT_VERSIONS);
    let config = config.map_err(|error| Failure::new(verbund_errors::chain(&error)))?;
    Ok(config.with_root_certificates(roots).with_no_client_auth())
}

/// Requests that are being made. Dropping it ends them.
pub struct Measurement {
    url: String,
    answers: Arc<Mutex<Answers>>,
    _task: JoinSet<()>,
}

impl Measurement {
    /// Waits for one more good answer, but not longer than `most`, and returns the result.
    pub async fn end(self, most: Duration) -> Outage {
        let begun = Instant::now();
        loop {
            let answers = self.answers.lock().unwrap_or_else(PoisonError::into_inner).clone();
            if answers.last > begun || begun.elapsed() >= most {
                return answers.outage(self.url, Instant::now());
            }
            tokio::time::sleep(INTERVAL).await;
        }
    }
}

/// The answers so far.
#[derive(Clone)]
struct Answers {
    /// When the last good one arrived. At first, the beginning of the measurement.
    last: Instant,
    /// Whether the newest one was good.
    over: bool,
    longest: Duration,
    requests: u64,
    failed: u64,
    reason: Option<String>,
}

impl Answers {
    const fn new(begun: Instant) -> Self {
        Self { last: begun, over: true, longest: Duration::ZERO, requests: 0, failed: 0, reason: None }
    }

    fn note(&mut self, answer: Result<(), String>, now: Instant) {
        self.requests += 1;
        self.over = answer.is_ok();
        match answer {
            Ok(()) => {
                self.longest = self.longest.max(now.duration_since(self.last));
                self.last = now;
            }
            Err(reason) => {
                self.failed += 1;
                self.reason.get_or_insert(reason);
            }
        }
    }

    fn outage(self, url: String, now: Instant) -> Outage {
        let Self { last, over, longest, requests, failed, reason } = self;
        let longest = u64::try_from(longest.max(now.duration_since(last)).as_millis()).unwrap_or(u64::MAX);
        Outage { url, longest, over, requests, failed, reason }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    use super::*;

    #[test]
    fn longest_gap_between_good_answers_counts() {
        let begun = Instant::now();
        let at = |ms: u64| begun + Duration::from_millis(ms);
        let mut answers = Answers::new(begun);
        answers.note(Ok(()), at(100));
        answers.note(Err("refused".to_owned()), at(200));
        answers.note(Err("reset".to_owned()), at(300));
        answers.note(Ok(()), at(900));
        answers.note(Ok(()), at(1_000));
        let over = answers.clone().outage("u".to_owned(), at(1_050));
        assert_eq!((over.longest, over.over, over.requests, over.failed), (800, true, 5, 2));
        assert_eq!(over.reason.as_deref(), Some("refused"));
        answers.note(Err("no answer".to_owned()), at(3_000));
        let open = answers.outage("u".to_owned(), at(31_000));
        assert_eq!((open.longest, open.over), (30_000, false));
    }

    #[test]
    fn only_web_addresses_are_accepted() {
        for url in ["kfz.example", "ftp://kfz.example", "https://", "", "/x", "https://a b"] {
            assert!(Service::new(url).is_err(), "{url}");
        }
        for url in ["http://[::1]:8080/x?y=1", "https://kfz.example"] {
            assert!(Service::new(url).is_ok(), "{url}");
        }
    }

    #[tokio::test]
    async fn service_that_fails_for_a_while_is_measured() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}/", listener.local_addr().unwrap());
        let served = Arc::new(AtomicUsize::new(0));
        let count = Arc::clone(&served);
        let server = tokio::spawn(async move {
            loop {
                let (mut stream, _) = listener.accept().await.unwrap();
                let status = if (3..6).contains(&count.fetch_add(1, Ordering::SeqCst)) { "503 No" } else { "200 OK" };
                let _ = stream.read(&mut [0; 1024]).await;
                let answer = format!("HTTP/1.1 {status}\r\ncontent-length: 0\r\n\r\n");
                let _ = stream.write_all(answer.as_bytes()).await;
            }
        });
        let service = Service::new(&url).unwrap();
        service.check().await.unwrap();
        let measurement = service.clone().measure();
        while served.load(Ordering::SeqCst) < 8 {
            tokio::time::sleep(INTERVAL).await;
        }
        let outage = measurement.end(LAST_WAIT).await;
        assert_eq!((outage.over, outage.failed), (true, 3), "{outage:?}");
        assert!(outage.reason.is_some_and(|reason| reason.contains("503")));
        server.abort();
        let _ = server.await;
        assert!(service.check().await.is_err());
    }
}
