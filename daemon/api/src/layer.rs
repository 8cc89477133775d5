//! The outermost layer. It limits requests, renders problems in the caller's language, and adds the
//! headers that every answer has.

use std::sync::Arc;

use axum::body::HttpBody as _;
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use http::header::{
    CACHE_CONTROL, CONTENT_SECURITY_POLICY, REFERRER_POLICY, X_CONTENT_TYPE_OPTIONS,
};
use http::{HeaderMap, HeaderName, HeaderValue, Method};
use verbund_texts::{Lang, t};

use crate::language::preferred_language;
use crate::port::Federation;
use crate::problem::{Problem, ProblemKind};
use crate::service::Service;
use crate::wire::VERBUND_FORMAT;

/// Turns off buffering in nginx, which otherwise collects 4 to 8 KiB before it forwards anything. A
/// watch may take hours to produce that much.
const X_ACCEL_BUFFERING: HeaderName = HeaderName::from_static("x-accel-buffering");

/// The header with the id of a request, which is also in the daemon's log.
pub const VERBUND_REQUEST: HeaderName = HeaderName::from_static("verbund-request");

/// Request id, for problem documents that a handler writes into an open stream.
#[derive(Clone, Debug)]
pub struct Instance(pub String);

pub async fn handle<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    mut request: Request,
    next: Next,
) -> Response {
    let language = preferred_language(request.headers());
    let instance = service.next_instance();
    let (method, path) = (request.method().clone(), request.uri().path().to_owned());
    request.extensions_mut().insert(language);
    request.extensions_mut().insert(Instance(instance.clone()));
    let response = match admit(&service, request.headers()) {
        Ok(_place) => next.run(request).await,
        Err(problem) => problem.into_response(),
    };
    let response = render(response, &method, &path, language, &instance);
    finish(response, &instance)
}

fn admit<F: Federation>(
    service: &Service<F>,
    headers: &HeaderMap,
) -> Result<impl Drop + use<F>, Problem> {
    // A page of another origin could make a browser use its client certificate here. Only browsers
    // send this header.
    let site = headers.get("sec-fetch-site").map(HeaderValue::as_bytes);
    if matches!(site, Some(b"cross-site" | b"same-site")) {
        return Err(Problem::with_detail(ProblemKind::CrossOrigin, || t!("problem-cross-origin")));
    }
    crate::too_old::check(headers)?;
    service.gate.request()
}

fn render(
    response: Response,
    method: &Method,
    path: &str,
    language: Lang,
    instance: &str,
) -> Response {
    let status = response.status();
    let Some(problem) = response.extensions().get::<Arc<Problem>>().cloned() else {
        tracing::debug!(%method, path, status = status.as_u16(), instance, "request");
        return response;
    };

    if status.is_server_error() {
        tracing::warn!(%method, path, status = status.as_u16(), problem = problem.kind().name(), instance, "request failed");
    } else {
        tracing::debug!(%method, path, status = status.as_u16(), problem = problem.kind().name(), instance, "request");
    }

    let mut rendered = problem.render(language, instance);
    // Keep headers that the problem does not know, such as `Allow` of a 405.
    for (name, value) in response.headers() {
        if !rendered.headers().contains_key(name) && name != http::header::CONTENT_LENGTH {
            rendered.headers_mut().append(name, value.clone());
        }
    }
    rendered
}

fn finish(mut response: Response, instance: &str) -> Response {
    let is_stream = response.body().size_hint().exact().is_none();
    let headers = response.headers_mut();
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert(REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
    headers.insert(
        CONTENT_SECURITY_POLICY,
        HeaderValue::from_static("default-src 'none'; frame-ancestors 'none'"),
    );
    headers.insert(VERBUND_FORMAT, verbund_machine::FORMAT.into());
    if is_stream {
        headers.insert(X_ACCEL_BUFFERING, HeaderValue::from_static("no"));
    }
    if let Ok(instance) = HeaderValue::from_str(instance) {
        headers.insert(VERBUND_REQUEST, instance);
    }
    response
}
