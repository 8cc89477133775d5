//! `POST /v1/envelopes`: submits one change.

use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use http::header::ETAG;
use http::{HeaderMap, HeaderValue, StatusCode};
use serde_json::json;
use verbund_identity::envelope::MAX_ENVELOPE;
use verbund_identity::{Envelope, EnvelopeError, Statement};
use verbund_model::{Accepted, Outcome};

use crate::body::{collect, expect_type, malformed, too_large};
use crate::conditional::{check_restated, etag, restates};
use crate::description::Description;
use crate::port::{Federation, SubmitError, Submitted};
use crate::problem::{Problem, ProblemKind};
use crate::service::{Service, VERBUND_INDEX};
use crate::wire::ENVELOPE_TYPE;

/// Maximum size of an envelope in JSON, in bytes: base64 takes four for three, and the field names
/// some more.
const MAX_JSON: usize = MAX_ENVELOPE / 3 * 4 + 4096;

pub fn describe(to: &mut Description) {
    let binary = json!({"description": format!("The envelope in its binary form, at most {MAX_ENVELOPE} bytes.")});

    to.post("/v1/envelopes", "submitEnvelope", "changes", "Submits a signed change and waits for its outcome.")
        .more(
            "The envelope is signed, so no login is needed. Sending the same envelope again is safe: it takes effect \
             only once and returns the first outcome.",
        )
        .common(&["IdempotencyKey", "IfMatch", "IfAbsent"])
        .body::<Envelope>()
        .body_as(ENVELOPE_TYPE, binary)
        .problems(&[
            ProblemKind::AlgorithmRetired,
            ProblemKind::AlreadyExists,
            ProblemKind::BadDirective,
            ProblemKind::BadHeader,
            ProblemKind::BadProof,
            ProblemKind::BadSignature,
            ProblemKind::Conflict,
            ProblemKind::Excluded,
            ProblemKind::Expired,
            ProblemKind::IdempotencyKeyMismatch,
            ProblemKind::Invalid,
            ProblemKind::InvitationSpent,
            ProblemKind::KeyLapsed,
            ProblemKind::KeyRevoked,
            ProblemKind::LowDisk,
            ProblemKind::NoLeader,
            ProblemKind::NoSession,
            ProblemKind::NotAuthorised,
            ProblemKind::NotEnabled,
            ProblemKind::NotFound,
            ProblemKind::NotNow,
            ProblemKind::OutcomeUnknown,
            ProblemKind::OverBudget,
            ProblemKind::PreconditionMismatch,
            ProblemKind::SequenceReused,
            ProblemKind::SequenceTooOld,
            ProblemKind::SessionNotNew,
            ProblemKind::Stopping,
            ProblemKind::Suspended,
            ProblemKind::TooManySessions,
            ProblemKind::UnknownKey,
            ProblemKind::ValidTooLong,
            ProblemKind::VersionMismatch,
            ProblemKind::WritesStopped,
            ProblemKind::WrongFederation,
            ProblemKind::WrongGeneration,
        ])
        .answers::<Submitted>(200, "Accepted.", &["Verbund-Index", "ETag"])
        .answers::<Submitted>(202, "Accepted; further approvals are required.", &["Verbund-Index"])
        .end();
}

/// Submits an envelope and returns its outcome.
pub async fn submit<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    let (envelope, bytes) = receive(&service, &headers, body).await?;
    if restates(&headers) {
        let statement =
            Statement::from_payload(&envelope.payload).map_err(|e| malformed(&e.to_string()))?;
        check_restated(&headers, &statement)?;
    }
    let submitted = service.in_time(service.federation.submit(bytes)).await;
    answer(submitted.unwrap_or(Err(SubmitError::OutcomeUnknown))?)
}

/// Reads an envelope from the body. Also returns its binary form.
async fn receive<F: Federation>(
    service: &Service<F>,
    headers: &HeaderMap,
    body: Body,
) -> Result<(Envelope, Bytes), Problem> {
    let timeout = service.settings.body_timeout;
    if expect_type(headers, &["application/json", ENVELOPE_TYPE])? == ENVELOPE_TYPE {
        let bytes = collect(body, MAX_ENVELOPE, timeout).await?;
        return Ok((parse(&bytes)?, bytes));
    }
    let json = collect(body, MAX_JSON, timeout).await?;
    let envelope: Envelope =
        serde_json::from_slice(&json).map_err(|e| malformed(&e.to_string()))?;
    let bytes = envelope.to_bytes();
    if bytes.len() > MAX_ENVELOPE {
        return Err(too_large(MAX_ENVELOPE));
    }
    Ok((envelope, bytes.into()))
}

/// Parses an envelope from its binary form.
pub fn parse(bytes: &[u8]) -> Result<Envelope, Problem> {
    Envelope::from_bytes(bytes).map_err(|error| match error {
        EnvelopeError::TooLarge { .. } => too_large(MAX_ENVELOPE),
        EnvelopeError::Form { .. } => malformed(&error.to_string()),
    })
}

fn answer(submitted: Submitted) -> Result<Response, Problem> {
    let index = HeaderValue::from(submitted.index);
    let accepted = match &submitted.outcome {
        Outcome::Accepted(accepted) => accepted,
        Outcome::Refused(refusal) => {
            return Err(Problem::from(refusal.clone())
                .at(submitted.index)
                .header(VERBUND_INDEX, index));
        }
    };

    let mut headers = HeaderMap::new();
    headers.insert(VERBUND_INDEX, index);
    let status = match accepted {
        Accepted::Changed { version } | Accepted::Unchanged { version } => {
            headers.insert(ETAG, etag(version));
            StatusCode::OK
        }
        // Nothing was changed yet: further approvals are required.
        Accepted::Waiting { .. } => StatusCode::ACCEPTED,
        Accepted::SessionOpened { .. } | Accepted::Admitted { .. } | Accepted::Proven { .. } => {
            StatusCode::OK
        }
    };
    Ok((status, headers, Json(submitted)).into_response())
}
