//! Which callers may use which routes.

use verbund_api::Caller;
use verbund_model::resource::KeyOwner;

use crate::client::Client;
use crate::people::Person;

const GUARDED: &[&str] = &["/v1/sites", "/v1/sites/nord", "/v1/watch", "/v1/audit/export"];

fn node() -> Caller {
    Caller::from_certificate(Some("spiffe://nord.dvc/node/0.1".parse().unwrap()))
}

#[tokio::test]
async fn resources_require_a_user_certificate() {
    let client = Client::new();
    client.memory.site("nord");
    let session = format!("/v1/sessions/{}", client.user.key_id());
    for path in GUARDED.iter().copied().chain([session.as_str()]) {
        let refused = client.get_as(Caller::Anonymous, path, &[]).await;
        let problem = refused.problem("unauthenticated");
        assert!(problem.detail.contains("/v1/certificates"), "{path}");
        assert!(refused.header("www-authenticate").is_some());
        client.get_as(node(), path, &[]).await.problem("not-authorised");
        if path != "/v1/watch" {
            assert_eq!(client.get(path).await.status, 200, "{path}");
        }
    }
}

#[tokio::test]
async fn request_without_caller_is_anonymous() {
    let client = Client::new();
    let bare = http::Request::get("/v1/sites").body(axum::body::Body::empty()).unwrap();
    client.ask(bare).await.problem("unauthenticated");
}

#[tokio::test]
async fn open_routes_need_no_certificate() {
    let client = Client::new();
    for path in ["/livez", "/readyz", "/v1/openapi.json", "/v1/genesis", "/v1/status"] {
        for caller in [Caller::Anonymous, node(), client.user.caller()] {
            assert_eq!(client.get_as(caller, path, &[]).await.status, 200, "{path}");
        }
    }
}

#[tokio::test]
async fn only_users_get_the_full_status() {
    let client = Client::new();
    for caller in [Caller::Anonymous, node()] {
        let status = client.get_as(caller, "/v1/status", &[]).await.json();
        let fields: Vec<_> = status.as_object().unwrap().keys().cloned().collect();
        assert_eq!(fields, ["federation", "now", "site"]);
    }
    let full = client.get("/v1/status?delays=true").await;
    assert_eq!(
        serde_json::from_slice::<verbund_api::Status>(&full.body).unwrap(),
        crate::memory::status()
    );
}

#[tokio::test]
async fn only_our_own_old_clients_are_refused() {
    let (client, own) = (Client::new(), ("accept", verbund_api::wire::OWN_ACCEPT));

    for old in [&[own][..], &[own, ("verbund-format", "7")]] {
        let answer = client.get_with("/v1/sites", old).await;
        answer.problem("bad-header");
        assert!(answer.json()["detail"].as_str().unwrap().contains(env!("CARGO_PKG_VERSION")));
    }
    for other in [&[][..], &[("verbund-format", "7")], &[own, ("verbund-format", "8")]] {
        assert_eq!(client.get_with("/v1/sites", other).await.status, 200);
    }
}

#[tokio::test]
async fn unregistered_and_revoked_keys_are_unauthenticated() {
    let client = Client::new();
    let stranger = Person::new(9);
    client.get_as(stranger.caller(), "/v1/sites", &[]).await.problem("unauthenticated");
    client.get_as(stranger.caller(), "/v1/status", &[]).await.problem("unauthenticated");

    let coordinator = Person::new(10);
    client.memory.register(&coordinator, KeyOwner::Coordinator);
    assert_eq!(client.get_as(coordinator.caller(), "/v1/sites", &[]).await.status, 200);

    let invitation = Person::new(11);
    client.memory.register(&invitation, KeyOwner::Invitation);
    client.get_as(invitation.caller(), "/v1/sites", &[]).await.problem("unauthenticated");

    assert_eq!(client.get("/v1/sites").await.status, 200);
    client.memory.revoke(&client.user);
    for path in ["/v1/sites", "/v1/sites/nord", "/v1/watch", "/v1/audit/export", "/v1/status"] {
        client.get(path).await.problem("unauthenticated");
    }
}

#[tokio::test]
async fn certificate_name_must_match_a_key() {
    let client = Client::new();
    let digits = client.user.key_id().to_string();
    let names = [
        &digits[..39],
        "u",
        "z",
        &"0".repeat(40),
        &"f".repeat(40),
        &format!("{}-", &digits[..38])[..38],
    ];
    for name in names {
        let caller =
            Caller::from_certificate(format!("spiffe://nord.dvc/user/{name}").parse().ok());
        client.get_as(caller, "/v1/sites", &[]).await.problem("unauthenticated");
    }
}

#[tokio::test]
async fn pages_of_other_origins_are_refused() {
    let client = Client::new();
    for site in ["cross-site", "same-site"] {
        client.get_with("/v1/sites", &[("sec-fetch-site", site)]).await.problem("cross-origin");
    }
    for site in ["same-origin", "none"] {
        assert_eq!(client.get_with("/v1/sites", &[("sec-fetch-site", site)]).await.status, 200);
    }
}
