//! Publishes data for everyone. Plain HTTP serves the revocation lists and CA certificates to which
//! certificates point (RFC 5280, 4.2.1.13, 4.2.2.1 and 8). HTTPS with the node's own certificate
//! serves the bundle of each known trust domain (SPIFFE Trust Domain and Bundle, 5.2: profile
//! `https_spiffe`).

mod bundle;

use std::sync::{Arc, Mutex, PoisonError};

use axum::Router;
use axum::extract::{Path, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use axum::http::{HeaderName, HeaderValue, StatusCode};
use axum::response::{IntoResponse as _, Response};
use axum::routing::get;
use verbund_identity::{CaCertificate, TrustDomain, key_id};
use verbund_keys::{SiteKeys, certificate_path, list_path};
use verbund_model::KeyId;
use verbund_node::NodeHandle;
use verbund_tls::Trust;

use super::lists::Lists;
use super::start::Started;

/// How long clients may cache a list or a certificate, in seconds.
const MAX_AGE: &str = "max-age=900";

#[derive(Clone)]
pub struct Published(Arc<Sources>);

struct Sources {
    lists: Arc<Lists>,
    keys: Arc<Mutex<SiteKeys>>,
    node: NodeHandle,
    trust: Arc<Trust>,
}

impl Published {
    pub fn new(started: &Started) -> Self {
        let (lists, keys) = (started.lists.clone(), started.keys.clone());
        let (node, trust) = (started.node.clone(), started.trust.clone());
        Self(Arc::new(Sources { lists, keys, node, trust }))
    }
}

/// Returns the routes of the plain listener.
pub fn plain(published: Published) -> Router {
    let router =
        Router::new().route("/crl/{file}", get(list)).route("/ca/{file}", get(certificate));
    router.fallback(|| async { missing() }).with_state(published)
}

/// Returns the routes of the bundle listener.
pub fn bundles(published: Published) -> Router {
    Router::new()
        .route("/bundle/{domain}", get(bundle))
        .fallback(|| async { missing() })
        .with_state(published)
}

async fn list(State(published): State<Published>, Path(file): Path<String>) -> Response {
    let named = |ca: &KeyId| list_path(ca).ends_with(&format!("/{file}"));
    match published.0.lists.all().into_iter().find(|held| named(&held.list.issuer)) {
        Some(held) => body("application/pkix-crl", MAX_AGE, held.der),
        None => missing(),
    }
}

async fn certificate(State(published): State<Published>, Path(file): Path<String>) -> Response {
    let named = |der: &[u8]| {
        let id = CaCertificate::from_der(der).map(|ca| key_id(&ca.key));
        id.is_ok_and(|id| certificate_path(&id).ends_with(&format!("/{file}")))
    };
    match published.0.authorities().into_iter().find(|der| named(der)) {
        Some(der) => body("application/pkix-cert", MAX_AGE, der),
        None => missing(),
    }
}

impl Sources {
    /// Returns the certificates of this site's CAs, of the CAs whose lists are known here, and all
    /// anchors.
    fn authorities(&self) -> Vec<Vec<u8>> {
        // A panic while the lock was held leaves the keys as they were.
        let keys = self.keys.lock().unwrap_or_else(PoisonError::into_inner);
        let mut all: Vec<Vec<u8>> = keys.cas().map(|ca| ca.certificate().der().to_vec()).collect();
        all.push(keys.anchor_certificate().der().to_vec());
        drop(keys);
        all.extend(self.lists.all().into_iter().map(|held| held.issuer));
        let (state, _) = self.node.read_stale();
        all.extend(
            state.sites().flat_map(|site| &site.value.anchors).map(|anchor| anchor.0.clone()),
        );
        all
    }
}

/// Serves the bundle of one trust domain, as this node's state has it. It is never merged with
/// another domain's.
async fn bundle(State(published): State<Published>, Path(domain): Path<String>) -> Response {
    let (state, _) = published.0.node.read_stale();
    let federation = &state.federation().value.name;
    let of_domain = |name: &verbund_model::SiteName| TrustDomain {
        site: name.clone(),
        federation: federation.clone(),
    };
    let Some(site) = state.sites().find(|site| of_domain(&site.value.name).to_string() == domain)
    else {
        return missing();
    };

    // This node's trust follows a directive at once, before the log contains it.
    let is_out = !site.value.standing.is_member()
        || published.0.trust.bundle().excluded_sites.contains(&site.value.name);
    // For clients, a bundle without keys means that the domain is no longer trusted (SPIFFE Trust
    // Domain and Bundle, 4.1.3). After an error, they would continue to use their last one.
    let anchors = site.value.anchors.iter().filter(|_| !is_out).map(|anchor| anchor.0.as_slice());
    // The founding site's version is 0 until its first change, but a sequence starts at 1. An
    // exclusion counts as a change.
    let sequence = site.version + 1 + u64::from(is_out);

    match bundle::document(sequence, &anchors.collect::<Vec<_>>()) {
        Ok(document) => body("application/json", "no-cache", document),
        Err(error) => {
            tracing::error!(%domain, %error,
                "cannot encode a site's SPIFFE trust bundle; systems outside the federation cannot fetch it");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    }
}

fn body(kind: &'static str, age: &'static str, bytes: Vec<u8>) -> Response {
    let header = |name: HeaderName, value: &'static str| (name, HeaderValue::from_static(value));
    let headers = [
        header(CONTENT_TYPE, kind),
        header(CACHE_CONTROL, age),
        header(X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (headers, bytes).into_response()
}

fn missing() -> Response {
    let text = body("text/plain", "no-cache", b"nothing is published under this name\n".to_vec());
    (StatusCode::NOT_FOUND, text).into_response()
}
