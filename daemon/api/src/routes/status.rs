//! `/v1/status`: the whole status for users. Everybody else learns only which federation and site
//! this is.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::response::{IntoResponse, Response};

use crate::caller::Caller;
use crate::description::Description;
use crate::port::{Consistency, Federation, Reader};
use crate::problem::{Problem, ProblemKind};
use crate::service::Service;
use crate::status::Status;

pub fn describe(to: &mut Description) {
    to.get(
        "/v1/status",
        "getStatus",
        "operation",
        "Returns the status of the federation and of this node.",
    )
    .more_for_users()
    .problems(&[ProblemKind::Stopping, ProblemKind::Timeout])
    .answers::<Status>(
        200,
        "The status; callers without a user certificate get only a part of it.",
        &[],
    )
    .end();
}

pub async fn status<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
) -> Result<Response, Problem> {
    let reader = match &caller {
        Caller::Anonymous | Caller::Other(_) => None,
        Caller::User(_) => match service.read_for(&caller, Consistency::Stale).await {
            Ok(reading) => Some(reading.view.state.reader().clone()),
            // Without a state, no key can be looked up. The certificate alone is enough then, so
            // that a node that waits for its admission can be asked why.
            Err(problem) if problem.kind() == ProblemKind::Starting => Some(Reader::Nobody),
            Err(problem) => return Err(problem),
        },
    };

    let status = service.federation.status(reader.as_ref().unwrap_or(&Reader::Nobody));
    let status = service.in_time(status).await.ok_or_else(Problem::timeout)?;
    Ok(match reader {
        Some(_) => Json(status).into_response(),
        None => Json(status.public()).into_response(),
    })
}
