//! `POST /v1/certificates`: issues a certificate for read access, for a request signed with a
//! registered key.

use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use http::{HeaderMap, StatusCode};
use verbund_identity::LoginRequest;
use verbund_identity::login::{LOGIN_WINDOW, MAX_CSR, common_name, login_name};
use verbund_model::Refusal;
use verbund_model::phrase::{self, Phrase};
use verbund_model::view::Kind;
use verbund_texts::t;

use crate::body::json;
use crate::description::Description;
use crate::port::{CertificateOrder, Consistency, Federation, IssuedCertificate, ReadState};
use crate::problem::{Problem, ProblemKind};
use crate::service::Service;

/// Maximum size of a request's body in bytes: PEM within JSON, where each line end takes two.
const MAX_BODY: usize = 2 * MAX_CSR + 2048;

pub fn describe(to: &mut Description) {
    to.post(
        "/v1/certificates",
        "issueCertificate",
        "access",
        "Issues a user certificate for a request signed with a registered key.",
    )
    .reads()
    .body::<LoginRequest>()
    .problems(&[
        ProblemKind::BadSignature,
        ProblemKind::CaUnavailable,
        ProblemKind::Clock,
        ProblemKind::CsrRefused,
        ProblemKind::KeyRevoked,
        ProblemKind::NotAuthorised,
        ProblemKind::UnknownKey,
        ProblemKind::WrongFederation,
    ])
    .answers::<IssuedCertificate>(201, "Issued.", &[])
    .end();
}

pub async fn issue<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    let request: LoginRequest =
        json(&headers, body, MAX_BODY, service.settings.body_timeout).await?;
    let _place = service.gate.login()?;
    // A stale read is enough: a site without a quorum must not lock its own users out.
    let mut reading = service.read(Consistency::Stale).await?;
    // A portal has written a sign-in only a moment before, perhaps at another site.
    if reading.view.state.key(&request.key).is_none() {
        reading = service.read(Consistency::Linearizable).await.unwrap_or(reading);
    }

    let order = check(&*service.federation, reading.view.state, request)?;
    let issued = service
        .in_time(service.federation.issue_certificate(order))
        .await
        .ok_or_else(Problem::timeout)??;
    Ok((StatusCode::CREATED, Json(issued)).into_response())
}

/// Checks that the request may have a certificate, and returns what to issue.
fn check<F: Federation>(
    federation: &F,
    state: Arc<dyn ReadState>,
    request: LoginRequest,
) -> Result<CertificateOrder, Problem> {
    if request.csr.len() > MAX_CSR {
        let (found, limit) = (request.csr.len() as u64, MAX_CSR as u64);
        return Err(Refusal::TooLarge { what: Phrase::Text("csr".to_owned()), found, limit }.into());
    }
    if request.federation != state.federation() {
        return Err(Refusal::WrongFederation { found: request.federation }.into());
    }
    let now = federation.now();
    if !request.is_fresh(now) {
        return Err(clocks_differ(request.time, now));
    }

    let key = state.key(&request.key).ok_or(Refusal::UnknownKey { key: request.key })?;
    if !federation.verifier().verify(&key.key, &request.signed_message(), &request.signature) {
        return Err(Refusal::BadSignature { key: request.key }.into());
    }
    if key.revoked {
        return Err(Refusal::KeyRevoked { key: request.key }.into());
    }
    let (Some(common_name), Some(name)) = (common_name(&key.owner), login_name(&request.key))
    else {
        let author = Phrase::Resource(Kind::Key, request.key.to_string());
        let needed = phrase::user_or_coordinator();
        return Err(Refusal::NotAuthorised { author, needed }.into());
    };

    let sign_in = state.read_by(&request.key).get(Kind::SignIn, &request.key.to_string());
    let until = sign_in.and_then(|one| verbund_texts::millis_of(one.spec["until"].as_str()?));
    Ok(CertificateOrder {
        csr: request.csr,
        name,
        common_name,
        owner: key.owner,
        key: request.key,
        until,
    })
}

fn clocks_differ(time: u64, now: u64) -> Problem {
    let minutes = LOGIN_WINDOW / 60_000;
    Problem::with_detail(ProblemKind::Clock, || t!("problem-clock", minutes = minutes))
        .with("time", time)
        .with("now", now)
}
