//! Tests for all routes: headers, languages, unknown paths, limits, health.

use std::time::Duration;

use axum::body::Body;
use http::Method;
use verbund_api::port::ReadError;
use verbund_api::{Caller, Localised, Settings};

use crate::client::{Client, request};

#[tokio::test]
async fn every_answer_has_the_security_headers() {
    let client = Client::new();
    let mut names = std::collections::BTreeSet::new();
    for path in ["/livez", "/v1/sites", "/v1/nothing", "/v1/genesis"] {
        let answer = client.get(path).await;
        assert_eq!(answer.header("x-content-type-options"), Some("nosniff"));
        assert_eq!(answer.header("cache-control"), Some("no-store"));
        assert_eq!(answer.header("referrer-policy"), Some("no-referrer"));
        assert!(
            answer.header("content-security-policy").unwrap().starts_with("default-src 'none'")
        );
        assert!(!answer.headers.keys().any(|k| k.as_str().starts_with("access-control-")));
        assert_eq!(answer.header("x-accel-buffering"), None, "complete answers may be buffered");
        names.insert(answer.header("verbund-request").unwrap().to_owned());
    }
    assert_eq!(names.len(), 4);
}

#[tokio::test]
async fn problems_are_in_the_callers_language() {
    let client = Client::new();
    let english = client.get("/v1/sites/there-is-none").await;
    assert_eq!(english.header("content-language"), Some("en"));
    assert_eq!(english.header("vary"), Some("accept-language"));
    assert_eq!(english.problem("not-found").title, "Does not exist");
    assert_eq!(english.problem("not-found").detail, "Site there-is-none does not exist.");
    let german = client
        .get_with("/v1/sites/there-is-none", &[("accept-language", "de-DE,de;q=0.9,en;q=0.8")])
        .await;
    assert_eq!(german.header("content-language"), Some("de"));
    assert_eq!(german.problem("not-found").title, "Nicht vorhanden");
    assert_eq!(german.problem("not-found").detail, "Site there-is-none gibt es nicht.");
    let wrong = client
        .get_with("/v1/sites?limt=3", &[("accept-language", "de")])
        .await
        .problem("bad-query")
        .detail;
    assert!(
        wrong.starts_with(
            "Ungültige Anfrageparameter: das Feld „limt“ gibt es hier nicht; möglich: "
        ),
        "{wrong}"
    );
    let wrong = client.get("/v1/sites?limt=3").await.problem("bad-query").detail;
    assert!(wrong.starts_with("Invalid query parameters: limt: unknown field `limt`"), "{wrong}");
}

#[tokio::test]
async fn long_lists_are_compressed_on_request() {
    let client = Client::new();
    for number in 0..100 {
        client.memory.site(&format!("site-{number}"));
    }
    let plain = client.get("/v1/sites").await;
    assert_eq!(plain.header("content-encoding"), None);
    let request = request(
        Method::GET,
        "/v1/sites",
        client.user.caller(),
        &[("accept-encoding", "gzip")],
        Body::empty(),
    );
    let answer = client.send(request).await;
    assert_eq!(answer.headers()["content-encoding"], "gzip");
    let packed = http_body_util::BodyExt::collect(answer.into_body()).await.unwrap().to_bytes();
    assert!(
        packed.starts_with(&[0x1f, 0x8b]) && packed.len() * 5 < plain.body.len(),
        "{}",
        packed.len()
    );
    let watch = watch_request(&client);
    assert_eq!(
        client.send(watch).await.headers().get("content-encoding"),
        None,
        "compression would delay events"
    );
}

fn watch_request(client: &Client) -> http::Request<Body> {
    request(
        Method::GET,
        "/v1/watch?kinds=sites",
        client.user.caller(),
        &[("accept-encoding", "gzip")],
        Body::empty(),
    )
}

#[tokio::test]
async fn unknown_paths_and_methods_are_refused() {
    let client = Client::new();
    for path in [
        "/",
        "/v1",
        "/v2/sites",
        "/v1/sites/a/b",
        "/v1/Site",
        "/v1/Sites",
        "/v1/sites%20",
        "/v1/%ff",
    ] {
        client.get(path).await.problem("no-such-path");
    }
    for (method, path) in [
        (Method::POST, "/v1/sites"),
        (Method::DELETE, "/v1/sites/nord"),
        (Method::GET, "/v1/envelopes/stream"),
        (Method::PUT, "/livez"),
        (Method::OPTIONS, "/v1/envelopes"),
    ] {
        let answer = client
            .ask(request(method.clone(), path, client.user.caller(), &[], Body::empty()))
            .await;
        answer.problem("method-not-allowed");
        assert!(answer.header("allow").is_some(), "{method} {path}");
    }
    let problem = client.get("/v1/servers").await.problem("no-such-path");
    assert!(problem.more["kinds"].as_array().unwrap().iter().any(|k| k == "sites"));
}

#[tokio::test]
async fn node_without_state_is_alive_but_not_ready() {
    let client = Client::new();
    assert_eq!(client.get_as(Caller::Anonymous, "/livez", &[]).await.body, "ok\n");
    assert_eq!(client.get_as(Caller::Anonymous, "/readyz", &[]).await.body, "ok\n");
    client.memory.faults.lock().unwrap().read = Some(ReadError::NoQuorum);
    assert_eq!(
        client.get("/readyz").await.status,
        200,
        "a site without a quorum answers stale reads"
    );
    client.memory.faults.lock().unwrap().read = Some(ReadError::Starting);
    client.get("/readyz").await.problem("starting");
    let told = Localised::new("Die Uhr geht 10 min vor.", "The clock is 10 min ahead.");
    client.memory.faults.lock().unwrap().read = Some(ReadError::Clocks { told });
    let why = client.get("/readyz").await.problem("starting").detail;
    assert!(why.contains("10 min ahead"), "{why}");
    assert_eq!(client.get("/livez").await.status, 200);
    assert_eq!(
        client.get("/v1/status").await.json()["term"],
        3,
        "a node without a state still returns its status"
    );
}

#[tokio::test(start_paused = true)]
async fn unanswered_read_times_out() {
    let client = Client::new();
    client.memory.faults.lock().unwrap().hang = true;
    let begun = tokio::time::Instant::now();
    let answer = client.get("/v1/sites").await;
    answer.problem("timeout");
    assert_eq!(answer.header("retry-after"), Some("1"));
    assert_eq!(begun.elapsed(), Duration::from_secs(30));
}

#[tokio::test(start_paused = true)]
async fn concurrent_requests_are_limited() {
    let client = Client::with(Settings { max_requests: 2, ..Settings::default() });
    client.memory.faults.lock().unwrap().hang = true;
    let hanging: Vec<_> = (0..2)
        .map(|_| {
            let (router, caller) = (client.router.clone(), client.user.caller());
            tokio::spawn(tower::ServiceExt::oneshot(
                router,
                request(Method::GET, "/v1/sites", caller, &[], Body::empty()),
            ))
        })
        .collect();

    // Let both tasks run until they wait.
    tokio::task::yield_now().await;
    client.get("/livez").await.problem("busy");

    for task in hanging {
        assert_eq!(task.await.unwrap().unwrap().status(), 504);
    }
    assert_eq!(client.get("/livez").await.status, 200);
}

#[tokio::test]
async fn genesis_is_served_byte_for_byte() {
    let client = Client::new();
    let answer = client.get_as(Caller::Anonymous, "/v1/genesis", &[]).await;
    assert_eq!(answer.body, crate::memory::GENESIS);
    let tag = format!("\"{}\"", crate::memory::federation_id());
    assert_eq!(answer.header("etag"), Some(tag.as_str()));
    let again = client.get_as(Caller::Anonymous, "/v1/genesis", &[("if-none-match", &tag)]).await;
    assert_eq!((again.status.as_u16(), again.body.len()), (304, 0));
    client.memory.faults.lock().unwrap().read = Some(ReadError::Stopping);
    client.get("/v1/genesis").await.problem("stopping");
}

#[tokio::test]
async fn head_returns_headers_without_a_body() {
    let client = Client::new();
    client.memory.site("nord");
    let head = client
        .ask(request(Method::HEAD, "/v1/sites/nord", client.user.caller(), &[], Body::empty()))
        .await;
    assert_eq!(
        (head.status.as_u16(), head.header("etag"), head.body.len()),
        (200, Some("\"2\""), 0)
    );
}
