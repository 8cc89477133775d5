//! `/livez` and `/readyz`: for the service manager and for load balancers.

use std::sync::Arc;

use axum::extract::State;
use serde_json::{Value, json};

use crate::description::Description;
use crate::port::{Consistency, Federation};
use crate::problem::Problem;
use crate::service::Service;

pub fn describe_live(to: &mut Description) {
    to.get("/livez", "getLive", "operation", "Checks whether the process is alive.")
        .answers_as((200, "Yes."), "text/plain", ok(), &[])
        .end();
}

/// Answers as long as the process runs.
pub async fn live() -> &'static str {
    "ok\n"
}

pub fn describe_ready(to: &mut Description) {
    to.get(
        "/readyz",
        "getReady",
        "operation",
        "Checks whether the node answers reads, at least stale ones.",
    )
    .reads()
    .answers_as((200, "Yes."), "text/plain", ok(), &[])
    .end();
}

/// Succeeds if the node answers reads, even if only stale ones. A site without a quorum stays
/// ready.
pub async fn ready<F: Federation>(
    State(service): State<Arc<Service<F>>>,
) -> Result<&'static str, Problem> {
    service.read(Consistency::Stale).await?;
    Ok("ok\n")
}

/// Returns the schema of the answer.
fn ok() -> Value {
    json!({"type": "string", "const": "ok\n"})
}
