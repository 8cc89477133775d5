//! `/v1/sessions/{key}`: what an author needs to sign its next statement.

use std::sync::Arc;

use axum::Json;
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::extract::{Path, Query, State};
use axum::response::{IntoResponse, Response};
use schemars::JsonSchema;
use serde::Deserialize;
use verbund_model::KeyId;
use verbund_texts::t;

use crate::body::query;
use crate::caller::Caller;
use crate::description::{Description, MARKS};
use crate::port::{Consistency, Federation, Needs};
use crate::problem::{Problem, ProblemKind};
use crate::service::Service;
use crate::wire::SessionDocument;

/// The query for a session.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SessionQuery {
    /// Required freshness of the answer.
    #[serde(default)]
    consistency: Consistency,
}

pub fn describe(to: &mut Description) {
    to.get(
        "/v1/sessions/{key}",
        "getSession",
        "changes",
        "Returns what a client with this key needs to sign its next change.",
    )
    .for_users()
    .reads()
    .path::<KeyId>("key", "The key's id.")
    .query::<SessionQuery>()
    .problems(&[ProblemKind::Malformed, ProblemKind::NotFound])
    .answers::<SessionDocument>(200, "The key's last session.", &MARKS)
    .end();
}

/// Returns the last session of a registered key.
pub async fn session<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    path: Result<Path<String>, PathRejection>,
    parsed: Result<Query<SessionQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    crate::service::reader_name(&caller)?;
    let key = path.ok().and_then(|Path(text)| text.parse::<KeyId>().ok());
    let key =
        key.ok_or_else(|| Problem::with_detail(ProblemKind::Malformed, || t!("problem-key-id")))?;

    let reading = service.read_for(&caller, query(parsed)?.consistency).await?;
    let (state, marks) = (&reading.view.state, reading.headers());
    if state.key(&key).is_none() || state.check(Needs::Key(&key)).is_err() {
        let detail = || t!("problem-no-key", key = key.to_string());
        return Err(Problem::with_detail(ProblemKind::NotFound, detail).headers(&marks));
    }

    let document = SessionDocument {
        federation: state.federation(),
        generation: state.generation(),
        time: state.time(),
        now: Some(service.federation.now()),
        key,
        session: state.session(&key),
    };
    Ok((marks, Json(document)).into_response())
}
