//! Error answers: problem details (RFC 9457) with stable types, in German or English.
//!
//! A handler returns a [`Problem`] without knowing the caller's language; the outermost layer
//! renders it.

mod directive;
mod kind;
mod map;

pub use kind::ProblemKind;

use axum::body::Body;
use axum::response::{IntoResponse, Response};
use http::header::{CONTENT_LANGUAGE, CONTENT_TYPE, VARY};
use http::{HeaderName, HeaderValue};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use verbund_model::Refusal;
use verbund_texts::Lang;

use crate::language::Localised;

/// The media type of problem details.
pub const PROBLEM_TYPE: &str = "application/problem+json";

/// The field with a refusal's sentences as names with values.
const PHRASES: &str = "phrases";

/// Details of a problem (RFC 9457). `type` is `urn:verbund:problem:<name>`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Problem")]
pub struct ProblemDocument {
    /// Kind of problem, for programs. These names never change.
    #[serde(rename = "type")]
    #[schemars(extend("enum" = ProblemKind::types()))]
    pub kind: String,
    /// Kind of problem, in the caller's language.
    pub title: String,
    /// HTTP status code.
    pub status: u16,
    /// Cause of this problem and what to do, in the caller's language.
    pub detail: String,
    /// Id of this occurrence. The header `Verbund-Request` and the daemon's log contain the same
    /// id.
    pub instance: String,
    /// The refusal in a form for programs. Absent if the problem is not a refused change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<Refusal>,
    /// Log index of the refused entry. Absent if the request did not reach the log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub index: Option<u64>,
    /// More fields, depending on `type`. For example, `phrases` contains a refusal's sentences as
    /// names with values, so that clients can word them.
    #[serde(flatten)]
    pub more: Map<String, Value>,
}

/// An error before it is rendered in a language.
#[derive(Clone, Debug)]
pub struct Problem {
    kind: ProblemKind,
    // Boxed to keep results with a problem small.
    content: Box<Content>,
}

#[derive(Clone, Debug)]
struct Content {
    detail: Localised,
    refusal: Option<Refusal>,
    index: Option<u64>,
    more: Map<String, Value>,
    headers: Vec<(HeaderName, HeaderValue)>,
}

impl ProblemDocument {
    /// Adds the phrases to the refusal ([`Refusal::with_phrases`]), so that clients can word it
    /// themselves.
    #[must_use]
    pub fn with_phrases(mut self) -> Self {
        let phrases =
            self.more.remove(PHRASES).and_then(|phrases| serde_json::from_value(phrases).ok());
        self.refusal =
            self.refusal.map(|refusal| refusal.with_phrases(phrases.unwrap_or_default()));
        self
    }
}

impl Problem {
    #[must_use]
    pub fn new(kind: ProblemKind, detail: Localised) -> Self {
        let content =
            Content { detail, refusal: None, index: None, more: Map::new(), headers: Vec::new() };
        Self { kind, content: Box::new(content) }
    }

    /// Creates a problem whose detail is what `text` returns in either language.
    #[must_use]
    pub fn with_detail(kind: ProblemKind, text: impl Fn() -> String) -> Self {
        Self::new(kind, verbund_texts::both(text))
    }

    #[must_use]
    pub const fn kind(&self) -> ProblemKind {
        self.kind
    }

    #[must_use]
    pub fn detail(&self) -> &Localised {
        &self.content.detail
    }

    /// Adds a field for programs.
    #[must_use]
    pub fn with(mut self, field: &str, value: impl Into<Value>) -> Self {
        self.content.more.insert(field.to_owned(), value.into());
        self
    }

    #[must_use]
    pub fn header(mut self, name: HeaderName, value: impl Into<HeaderValue>) -> Self {
        self.content.headers.push((name, value.into()));
        self
    }

    #[must_use]
    pub fn headers(mut self, headers: &http::HeaderMap) -> Self {
        self.content
            .headers
            .extend(headers.iter().map(|(name, value)| (name.clone(), value.clone())));
        self
    }

    /// Adds the index of the log entry that was refused.
    #[must_use]
    pub fn at(mut self, index: u64) -> Self {
        self.content.index = Some(index);
        self
    }

    /// Returns the problem document in one language.
    #[must_use]
    pub fn document(&self, language: Lang, instance: &str) -> ProblemDocument {
        ProblemDocument {
            kind: self.kind.urn(),
            title: self.kind.title(language),
            status: self.kind.status().as_u16(),
            detail: self.content.detail.get(language).to_owned(),
            instance: instance.to_owned(),
            refusal: self.content.refusal.clone(),
            index: self.content.index,
            more: self.content.more.clone(),
        }
    }

    /// Returns the whole response in one language.
    #[must_use]
    pub fn render(&self, language: Lang, instance: &str) -> Response {
        // Serialising strings and numbers cannot fail.
        let body = serde_json::to_vec(&self.document(language, instance)).unwrap_or_default();
        let mut response = Response::new(Body::from(body));
        *response.status_mut() = self.kind.status();
        let headers = response.headers_mut();
        headers.insert(CONTENT_TYPE, HeaderValue::from_static(PROBLEM_TYPE));
        headers.insert(CONTENT_LANGUAGE, HeaderValue::from_static(language.tag()));
        headers.insert(VARY, HeaderValue::from_static("accept-language"));
        for (name, value) in &self.content.headers {
            headers.insert(name, value.clone());
        }
        response
    }
}

impl IntoResponse for Problem {
    /// Returns an empty response that carries the problem to the layer that renders it.
    fn into_response(self) -> Response {
        let mut response = Response::new(Body::empty());
        *response.status_mut() = self.kind.status();
        response.extensions_mut().insert(std::sync::Arc::new(self));
        response
    }
}
