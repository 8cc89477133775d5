//! `/v1/formats`: the log formats that are enabled, and those that each node supports.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::response::{IntoResponse, Response};

use crate::caller::Caller;
use crate::description::{Description, MARKS};
use crate::port::{Consistency, Federation, Formats};
use crate::problem::Problem;
use crate::service::{Service, reader_name};

pub fn describe(to: &mut Description) {
    to.get(
        "/v1/formats",
        "getFormats",
        "operation",
        "Returns the log formats that are enabled, and those that each node supports.",
    )
    .for_users()
    .reads()
    .answers::<Formats>(200, "The formats.", &MARKS)
    .end();
}

pub async fn formats<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let marks = service.read_for(&caller, Consistency::Stale).await?.headers();
    let formats =
        service.in_time(service.federation.formats()).await.ok_or_else(Problem::timeout)?;
    Ok((marks, Json(formats)).into_response())
}
