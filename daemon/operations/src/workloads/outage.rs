//! Measures from outside how long a service gives no answer: requests its address ten times a
//! second, each time with a new name lookup and a new connection, as a new visitor would.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use hyper::Uri;
use reqwest::{Method, Request, Url};
use serde::Serialize;
use tokio::task::JoinSet;
use tokio::time::MissedTickBehavior;
use verbund_client::failure::Failure;
use verbund_texts::t;
use verbund_tls::Proxy;

use crate::web::WebClient;

/// Time between the beginnings of two requests.
const INTERVAL: Duration = Duration::from_millis(100);
/// Time after which a request counts as unanswered.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// How long to wait for a good answer after a drill.
pub const LAST_WAIT: Duration = Duration::from_secs(30);

/// The web address of a service.
#[derive(Clone)]
pub struct Service {
    url: Url,
    http: WebClient,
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
    pub fn new(url: &str, proxy: Option<Proxy>) -> Result<Self, Failure> {
        let wrong = || Failure::usage(t!("drill-url-wrong", url = url));
        let uri: Uri = url.parse().map_err(|_| wrong())?;
        if uri.host().is_none() || !matches!(uri.scheme_str(), Some("http" | "https")) {
            return Err(wrong());
        }

        Ok(Self { url: url.parse().map_err(|_| wrong())?, http: WebClient::new(proxy)? })
    }

    /// Fails if the service gives no good answer now.
    pub async fn check(&self) -> Result<(), Failure> {
        self.request().await.map_err(|reason| {
            let said = t!("drill-url-silent", url = self.url.to_string(), reason = reason);
            Failure::new(said).remedy(t!("drill-url-silent-remedy"))
        })
    }

    /// Requests the address once. Fails with the reason if there is no good answer.
    async fn request(&self) -> Result<(), String> {
        let request = Request::new(Method::GET, self.url.clone());
        let failed = |reason| Err(self.http.explain(&self.url, reason));

        match tokio::time::timeout(REQUEST_TIMEOUT, self.http.send(request)).await {
            Err(_) => failed(t!("drill-url-timeout", seconds = REQUEST_TIMEOUT.as_secs())),
            Ok(Err(reason)) => Err(reason),
            Ok(Ok(answer)) if answer.status().as_u16() < 400 => Ok(()),
            Ok(Ok(answer)) => failed(t!("drill-url-status", status = answer.status().as_u16())),
        }
    }

    /// Requests the address until the measurement ends.
    pub fn measure(self) -> Measurement {
        let answers = Arc::new(Mutex::new(Answers::new(Instant::now())));
        let (url, noted) = (self.url.to_string(), Arc::clone(&answers));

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
        Self {
            last: begun,
            over: true,
            longest: Duration::ZERO,
            requests: 0,
            failed: 0,
            reason: None,
        }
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
        let longest =
            u64::try_from(longest.max(now.duration_since(last)).as_millis()).unwrap_or(u64::MAX);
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
            assert!(Service::new(url, None).is_err(), "{url}");
        }
        for url in ["http://[::1]:8080/x?y=1", "https://kfz.example"] {
            assert!(Service::new(url, None).is_ok(), "{url}");
        }
    }

    #[tokio::test]
    async fn service_is_requested_through_the_proxy() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let proxy =
            crate::web::proxy(&listener.local_addr().unwrap().to_string(), None, &[]).unwrap();
        let service = Service::new("http://kfz.example/start", Some(proxy)).unwrap();

        let answer = async {
            let (mut stream, _) = listener.accept().await.unwrap();
            let mut request = [0; 1024];
            let length = stream.read(&mut request).await.unwrap();
            assert!(request[..length].starts_with(b"GET http://kfz.example/start HTTP/1.1"));
            stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n").await.unwrap();
        };
        tokio::try_join!(service.check(), futures::FutureExt::map(answer, Ok)).unwrap();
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
                let status = if (3..6).contains(&count.fetch_add(1, Ordering::SeqCst)) {
                    "503 No"
                } else {
                    "200 OK"
                };
                let _ = stream.read(&mut [0; 1024]).await;
                let answer = format!("HTTP/1.1 {status}\r\ncontent-length: 0\r\n\r\n");
                let _ = stream.write_all(answer.as_bytes()).await;
            }
        });

        let service = Service::new(&url, None).unwrap();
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
