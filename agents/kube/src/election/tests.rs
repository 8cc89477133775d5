//! Candidates with one API server that stores one Lease object, in virtual time.

use std::sync::{Arc, Mutex};

use http::{Method, Request, Response};
use kube::client::Body;
use serde_json::{Value, json};

use super::*;

/// An API server that stores the object once it is created. Clones share it.
#[derive(Clone, Default)]
struct Server(Arc<Mutex<ServerState>>);

#[derive(Default)]
struct ServerState {
    lease: Option<Value>,
    version: u64,
    away: bool,
}

impl Server {
    fn election(&self, identity: &str) -> Election {
        let server = self.clone();
        let service = tower::service_fn(move |request: Request<Body>| {
            let server = server.clone();
            async move {
                let (parts, body) = request.into_parts();
                let body = body.collect_bytes().await.map_err(std::io::Error::other)?;
                server.answer(&parts.method, serde_json::from_slice(&body).unwrap_or_default())
            }
        });
        Election::new(
            Client::new(service, "verbund-system"),
            identity.to_owned(),
            PathBuf::from("/nonexistent/file"),
        )
    }

    fn away(&self, away: bool) {
        self.0.lock().unwrap().away = away;
    }

    fn answer(&self, method: &Method, mut body: Value) -> std::io::Result<Response<Body>> {
        let kept = &mut *self.0.lock().unwrap();
        if kept.away {
            return Err(std::io::ErrorKind::ConnectionRefused.into());
        }

        let version = |lease: &Value| lease["metadata"]["resourceVersion"].clone();
        let refused = |code: u16| {
            let reason = if code == 404 { "NotFound" } else { "Conflict" };
            (
                code,
                json!({ "kind": "Status", "apiVersion": "v1", "status": "Failure", "code": code, "reason": reason }),
            )
        };
        let (code, answer) = match (method, &kept.lease) {
            (&Method::GET, Some(lease)) => (200, lease.clone()),
            (&Method::GET | &Method::PUT, None) => refused(404),
            (&Method::POST, Some(_)) => refused(409),
            (&Method::PUT, Some(lease)) if version(lease) != version(&body) => refused(409),
            _ => {
                kept.version += 1;
                body["metadata"]["resourceVersion"] = kept.version.to_string().into();
                kept.lease = Some(body.clone());
                (200, body)
            }
        };

        let response = Response::builder().status(code).header("content-type", "application/json");
        response.body(Body::from(answer.to_string().into_bytes())).map_err(std::io::Error::other)
    }
}

/// Returns how long `election` takes to win.
async fn wait(election: &mut Election) -> Duration {
    let began = Instant::now();
    election.won().await;
    began.elapsed()
}

#[tokio::test(start_paused = true)]
async fn standby_takes_over_when_the_holder_is_gone() {
    let server = Server::default();
    let (mut one, mut two) = (server.election("one"), server.election("two"));
    assert_eq!(wait(&mut one).await, Duration::ZERO);
    let works = tokio::spawn(async move { one.lost(|| false).await });
    assert!(
        timeout(Duration::from_secs(60), two.won()).await.is_err(),
        "the second agent was elected while the first one works"
    );
    works.abort();
    let waited = wait(&mut two).await;
    assert!(
        waited >= Duration::from_millis(1_500) && waited <= LEASE_DURATION + RENEW_INTERVAL,
        "{waited:?}"
    );
}

#[tokio::test(start_paused = true)]
async fn released_lease_is_taken_at_once() {
    let server = Server::default();
    let (mut one, mut two) = (server.election("one"), server.election("two"));
    one.won().await;
    one.give_up().await;
    assert_eq!(wait(&mut two).await, Duration::ZERO);
}

#[tokio::test(start_paused = true)]
async fn replaced_holder_learns_who_replaced_it() {
    let server = Server::default();
    let (mut one, mut two) = (server.election("one"), server.election("two"));
    one.won().await;
    // The first agent pauses for longer than the lease lasts.
    two.won().await;
    assert_eq!(one.lost(|| false).await, "two");
}

#[tokio::test(start_paused = true)]
async fn successor_receives_the_shared_file() {
    let server = Server::default();
    let folder = tempfile::tempdir().unwrap();
    let of = |name: &str| {
        let shared = folder.path().join(name);
        (Election { shared: shared.clone(), ..server.election(name) }, shared)
    };
    let ((mut one, ones), (mut two, twos), (three, threes)) = (of("one"), of("two"), of("three"));

    one.take_over().await.unwrap();
    assert!(!ones.exists(), "the first agent must not get a file");

    fs::write(&ones, "first").await.unwrap();
    one.won().await;
    two.take_over().await.unwrap();
    assert_eq!(fs::read_to_string(&twos).await.unwrap(), "first");

    one.give_up().await;
    fs::write(&twos, "second").await.unwrap();
    two.won().await;
    three.take_over().await.unwrap();
    assert_eq!(fs::read_to_string(&threes).await.unwrap(), "second");
}

#[tokio::test(start_paused = true)]
async fn api_server_outage_does_not_change_the_holder() {
    let server = Server::default();
    let (mut one, mut two) = (server.election("one"), server.election("two"));
    one.won().await;
    let works = tokio::spawn(async move { one.lost(|| false).await });
    let stands_by = tokio::spawn(async move { two.won().await });
    for _ in 0..10 {
        tokio::time::sleep(Duration::from_millis(3_300)).await;
        server.away(true);
        tokio::time::sleep(Duration::from_secs(30)).await;
        server.away(false);
    }
    tokio::time::sleep(Duration::from_secs(10)).await;
    assert!(!works.is_finished() && !stands_by.is_finished());
}

#[tokio::test(start_paused = true)]
async fn standby_takes_over_from_a_holder_that_hangs() {
    let server = Server::default();
    let (mut one, mut two) = (server.election("one"), server.election("two"));
    one.won().await;

    let hangs = tokio::spawn(async move { one.lost(|| true).await });
    timeout(LEASE_DURATION + RENEW_INTERVAL, two.won()).await.unwrap();
    assert_eq!(hangs.await.unwrap(), "two");
}
