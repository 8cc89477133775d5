//! Reads request bodies, queries and names in paths, with limits on size and time.

use std::time::Duration;

use axum::body::Body;
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::extract::{Path, Query};
use bytes::{Bytes, BytesMut};
use futures::StreamExt as _;
use http::HeaderMap;
use http::header::{CONTENT_ENCODING, CONTENT_TYPE};
use serde::de::DeserializeOwned;
use verbund_model::WorkloadName;
use verbund_model::id::NameError;
use verbund_texts::{parse_error, t};

use crate::problem::{Problem, ProblemKind};

/// Returns the media type of a body without its parameters, in lower case.
#[must_use]
pub fn media_type(headers: &HeaderMap) -> String {
    let value = headers.get(CONTENT_TYPE).and_then(|v| v.to_str().ok()).unwrap_or_default();
    value.split(';').next().unwrap_or_default().trim().to_ascii_lowercase()
}

/// Returns which of `wanted` is the type of the body. Fails for other types, and for a
/// `Content-Encoding`, which is not supported.
pub fn expect_type(headers: &HeaderMap, wanted: &[&'static str]) -> Result<&'static str, Problem> {
    let got = media_type(headers);
    let coded = headers.get(CONTENT_ENCODING).is_some_and(|v| v != "identity");
    wanted.iter().find(|w| **w == got && !coded).copied().ok_or_else(|| {
        let detail = || t!("problem-media-type", accepted = wanted.join(", "));
        Problem::with_detail(ProblemKind::UnsupportedMediaType, detail)
            .with("accepted", wanted.to_vec())
    })
}

/// Reads the whole body. Fails if it has more than `limit` bytes, or does not arrive within
/// `timeout`.
pub async fn collect(body: Body, limit: usize, timeout: Duration) -> Result<Bytes, Problem> {
    let read = async {
        let mut chunks = body.into_data_stream();
        let mut whole = BytesMut::new();
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.map_err(|_| broken())?;
            if whole.len() + chunk.len() > limit {
                return Err(too_large(limit));
            }
            whole.extend_from_slice(&chunk);
        }
        Ok(whole.freeze())
    };
    tokio::time::timeout(timeout, read).await.unwrap_or_else(|_| Err(body_timeout()))
}

/// Reads a JSON body of at most `limit` bytes. Fails if it has another media type, is too large,
/// does not arrive within `timeout`, or is not a valid `T`.
pub async fn json<T: DeserializeOwned>(
    headers: &HeaderMap,
    body: Body,
    limit: usize,
    timeout: Duration,
) -> Result<T, Problem> {
    expect_type(headers, &["application/json"])?;
    let bytes = collect(body, limit, timeout).await?;
    serde_json::from_slice(&bytes).map_err(|error| malformed(&error.to_string()))
}

pub fn too_large(limit: usize) -> Problem {
    Problem::with_detail(ProblemKind::TooLarge, || t!("problem-body-too-large", limit = limit))
        .with("limit", limit)
}

/// Returns the problem for a body that was cut off.
pub fn broken() -> Problem {
    malformed_because(|| t!("problem-malformed-incomplete"))
}

pub fn body_timeout() -> Problem {
    Problem::with_detail(ProblemKind::BodyTimeout, || t!("problem-body-timeout"))
}

/// Returns the problem for a body that cannot be parsed. `error` is the parser's message.
pub fn malformed(error: &str) -> Problem {
    malformed_because(|| explained(error))
}

/// Returns the problem for a body that cannot be read for the reason that `reason` returns in
/// either language.
pub fn malformed_because(reason: impl Fn() -> String) -> Problem {
    Problem::with_detail(ProblemKind::Malformed, || t!("problem-malformed", reason = reason()))
}

/// Returns the problem for a parameter. `reason` returns what is wrong with it, to be read after
/// its name.
pub fn bad_query(parameter: &str, reason: impl Fn() -> String) -> Problem {
    Problem::with_detail(ProblemKind::BadQuery, || format!("{parameter}: {}", reason()))
        .with("parameter", parameter)
}

/// Returns a parser's message in the current language. It may contain text of the caller, so its
/// length is limited.
fn explained(error: &str) -> String {
    parse_error(error).chars().take(300).collect()
}

/// Returns the parsed query. Fails for unknown and repeated parameters.
pub fn query<T>(parsed: Result<Query<T>, QueryRejection>) -> Result<T, Problem> {
    parsed.map(|Query(query)| query).map_err(|rejection| {
        let text = rejection.body_text();
        // Drop axum's prefix: only serde's reason helps the caller.
        let reason = text.split_once("query string: ").map_or(text.as_str(), |(_, reason)| reason);
        Problem::with_detail(ProblemKind::BadQuery, || {
            t!("problem-bad-query", reason = explained(reason))
        })
    })
}

/// Returns the workload that a path names.
pub fn workload_name(path: Result<Path<String>, PathRejection>) -> Result<WorkloadName, Problem> {
    let name = path.ok().map(|Path(name)| name).unwrap_or_default();
    name.parse().map_err(|error: NameError| {
        let error = error.to_string();
        Problem::with_detail(ProblemKind::Malformed, || {
            t!("problem-path-name", reason = explained(&error))
        })
    })
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;

    use super::*;

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[expect(dead_code, reason = "only the errors are looked at")]
    struct Parameters {
        limit: u64,
        from: Option<WorkloadName>,
    }

    #[test]
    fn serde_errors_are_translated_to_german() {
        for (text, german) in [
            (
                r#"{"limt":1}"#,
                "das Feld „limt“ gibt es hier nicht; möglich: `limit` oder `from` (Zeile 1, Spalte 7)",
            ),
            (r#"{"limit":1,"limit":1}"#, "das Feld „limit“ steht zweimal da (Zeile 1, Spalte 18)"),
            ("{}", "das Feld „limit“ fehlt (Zeile 1, Spalte 2)"),
            (r#"{"limit":"#, "der Text endet zu früh (Zeile 1, Spalte 9)"),
            (
                r#"{"limit":"x"}"#,
                "hier steht der Text \"x\", verlangt ist eine ganze Zahl ab 0 (Zeile 1, Spalte 12)",
            ),
        ] {
            let error = serde_json::from_str::<Parameters>(text).unwrap_err().to_string();
            let detail = malformed(&error).detail().clone();
            assert_eq!(detail.de, format!("Der Inhalt kann nicht gelesen werden: {german}"));
            assert_eq!(detail.en, format!("Cannot read the body: {error}"));
        }
        let name = serde_json::from_str::<Parameters>(r#"{"limit":1,"from":"Kfz"}"#).unwrap_err();
        let detail = malformed(&name.to_string()).detail().de.clone();
        assert!(detail.contains("„Kfz“ ist kein gültiger Name. Erlaubt sind 1 bis "), "{detail}");
    }
}
