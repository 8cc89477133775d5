//! The router and the description of its routes. Each group of routes has a file, with each route's
//! description beside its handler.

mod asked;
mod audit;
mod certificates;
mod directives;
mod envelopes;
mod formats;
mod genesis;
mod health;
mod openapi;
pub(crate) mod planning;
mod resources;
mod sessions;
mod status;
mod stream;
mod watch;

use std::sync::Arc;

use axum::Router;
use axum::middleware::from_fn_with_state;
use axum::routing::{get, post};
use http::header::CONTENT_TYPE;
use http::{Extensions, HeaderMap, StatusCode, Version};
use tower_http::compression::CompressionLayer;
use tower_http::compression::predicate::{Predicate as _, SizeAbove};
use verbund_texts::t;

use crate::description::Description;
use crate::layer;
use crate::port::Federation;
use crate::problem::{Problem, ProblemKind};
use crate::service::Service;
use crate::settings::Settings;

/// Minimum size of a compressed answer in bytes. Smaller ones fit into a packet or two.
const COMPRESSED: u64 = 2048;

/// Creates the API over a federation. The listener must add a [`crate::Caller`] to each request's
/// extensions.
pub fn router<F: Federation>(federation: Arc<F>, settings: Settings) -> Router {
    let service = Arc::new(Service::new(federation, settings));

    Router::new()
        .route("/livez", get(health::live))
        .route("/readyz", get(health::ready::<F>))
        .route("/v1/openapi.json", get(openapi::document))
        .route("/v1/status", get(status::status::<F>))
        .route("/v1/genesis", get(genesis::genesis::<F>))
        .route("/v1/envelopes", post(envelopes::submit::<F>))
        .route("/v1/envelopes/stream", post(stream::submit_stream::<F>))
        .route("/v1/certificates", post(certificates::issue::<F>))
        .route("/v1/sessions/{key}", get(sessions::session::<F>))
        .route("/v1/plan", get(planning::moved::<F>).post(planning::apply::<F>))
        .route("/v1/why/{workload}", get(planning::why::<F>))
        .route("/v1/capacity", get(planning::capacity::<F>))
        .route("/v1/formats", get(formats::formats::<F>))
        .route("/v1/crypto/plan", post(planning::crypto::<F>))
        .route("/v1/hosting/plan", post(planning::hosting::<F>))
        .route("/v1/directives/impact", post(directives::impact::<F>))
        .route("/v1/directives/log-end", get(directives::log_end::<F>))
        .route("/v1/directives/live", get(directives::list::<F>).post(directives::submit::<F>))
        .route("/v1/directives/live/watch", get(directives::watch::<F>))
        .route("/v1/directives/live/{directive}", get(directives::get::<F>))
        .route("/v1/workloads/{name}/logs", get(asked::logs::<F>))
        .route("/v1/workloads/{name}/events", get(asked::events::<F>))
        .route("/v1/workloads/{name}/rollout", get(asked::rollout::<F>))
        .route("/v1/workloads/{name}/pods", get(asked::pods::<F>))
        .route("/v1/workloads/{name}/data", get(asked::data::<F>).delete(asked::clear::<F>))
        .route("/v1/workloads/{name}/dry-run", post(asked::dry_run::<F>))
        .route("/v1/workloads/{name}/proof", post(asked::prove::<F>))
        .route("/v1/reports", post(asked::report::<F>))
        .route("/v1/bundles", post(asked::bundle::<F>))
        .route("/v1/audit/export", get(audit::export::<F>))
        .route("/v1/watch", get(watch::watch::<F>))
        .route("/v1/{kind}", get(resources::list::<F>))
        .route("/v1/{kind}/{name}", get(resources::get::<F>))
        .fallback(no_such_path)
        .method_not_allowed_fallback(method_not_allowed)
        .layer(from_fn_with_state(Arc::clone(&service), layer::handle::<F>))
        .layer(CompressionLayer::new().compress_when(SizeAbove::new(COMPRESSED).and(is_json)))
        .with_state(service)
}

/// Describes every route, in the order of the router.
pub fn describe(to: &mut Description) {
    health::describe_live(to);
    health::describe_ready(to);
    openapi::describe(to);
    status::describe(to);
    genesis::describe(to);

    envelopes::describe(to);
    stream::describe(to);
    certificates::describe(to);
    sessions::describe(to);

    planning::describe_moved(to);
    planning::describe_apply(to);
    planning::describe_why(to);
    planning::describe_capacity(to);
    formats::describe(to);
    planning::describe_crypto(to);
    planning::describe_hosting(to);

    directives::describe_impact(to);
    directives::describe_log_end(to);
    directives::describe_list(to);
    directives::describe_submit(to);
    directives::describe_watch(to);
    directives::describe_get(to);

    asked::describe_logs(to);
    asked::describe_events(to);
    asked::describe_rollout(to);
    asked::describe_pods(to);
    asked::describe_data(to);
    asked::describe_clear(to);
    asked::describe_dry_run(to);
    asked::describe_proof(to);
    asked::describe_report(to);
    asked::describe_bundle(to);

    audit::describe(to);
    watch::describe(to);
    resources::describe(to);
}

/// Returns true for the answers to compress, which are those in JSON. A stream must send each item
/// at once, and an audit export must arrive exactly as it was hashed.
fn is_json(_: StatusCode, _: Version, headers: &HeaderMap, _: &Extensions) -> bool {
    headers.get(CONTENT_TYPE).is_some_and(|media| media.as_bytes().starts_with(b"application/json"))
}

async fn no_such_path() -> Problem {
    Problem::with_detail(ProblemKind::NoSuchPath, || t!("problem-no-such-path"))
}

async fn method_not_allowed() -> Problem {
    Problem::with_detail(ProblemKind::MethodNotAllowed, || t!("problem-method-not-allowed"))
}
