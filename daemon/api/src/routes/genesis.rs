//! `/v1/genesis`: the genesis document, byte for byte, so that anybody can compute the federation's
//! id.

use std::sync::Arc;

use axum::extract::State;
use axum::response::Response;
use http::HeaderMap;
use http::header::CONTENT_TYPE;
use verbund_identity::Genesis;

use crate::conditional::{etag, tagged};
use crate::description::Description;
use crate::port::{Consistency, Federation};
use crate::problem::Problem;
use crate::service::Service;

pub fn describe(to: &mut Description) {
    to.get(
        "/v1/genesis",
        "getGenesis",
        "operation",
        "Returns the genesis document, byte for byte.",
    )
    .reads()
    .unless_known(&["ETag"])
    .answers::<Genesis>(200, "The document. Its SHA-256 hash is the federation's id.", &["ETag"])
    .end();
}

/// Returns the document. It never changes, so any state will do.
pub async fn genesis<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let reading = service.read(Consistency::Stale).await?;
    let state = &reading.view.state;
    let body = ([(CONTENT_TYPE, "application/json")], state.genesis());
    Ok(tagged(&headers, etag(state.federation()), HeaderMap::new(), body))
}
