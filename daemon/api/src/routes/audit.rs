//! `/v1/audit/export`: a part of the audit archive for `verbund audit verify`.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use axum::response::{IntoResponse, Response};
use http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;
use verbund_model::Hash;
use verbund_texts::t;

use crate::body::{bad_query, query};
use crate::caller::Caller;
use crate::description::Description;
use crate::port::{Consistency, ExportRange, Federation, Needs};
use crate::problem::{Problem, ProblemKind};
use crate::service::{Service, reader_name};
use crate::wire::AUDIT_TYPE;

/// The query for an export of the audit log. The export includes the entries at both indexes.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExportQuery {
    /// First log index of the export. Without it, the export begins with the first entry that the
    /// node has.
    from: Option<u64>,
    /// Last log index of the export. Without it, the export ends with the newest entry that the
    /// node can export.
    to: Option<u64>,
    /// Whether the node adds a signed manifest at the end. This makes the export a backup.
    #[serde(default)]
    manifest: bool,
    /// Whether the backup contains only the current state, signed by a majority of sites, instead
    /// of the history. Requires `manifest`, and allows no other parameter.
    #[serde(default)]
    short: bool,
    /// Index up to which the caller has verified the audit log. The export then contains only later
    /// entries, and cannot be verified on its own. Requires `chain`.
    after: Option<u64>,
    /// Hash of the audit log at the index `after`, from the head that the caller has verified.
    chain: Option<Hash>,
}

pub fn describe(to: &mut Description) {
    to.get(
        "/v1/audit/export",
        "exportAudit",
        "audit",
        "Exports a part of the audit log, for verbund audit verify.",
    )
    .for_users()
    .reads()
    .query::<ExportQuery>()
    .problems(&[ProblemKind::Internal, ProblemKind::RangeNotHeld, ProblemKind::TooManyStreams])
    .answers_as(
        (200, "The export. An incomplete body is not a valid export."),
        AUDIT_TYPE,
        json!({}),
        &[],
    )
    .end();
}

/// Streams the export. After an error, the body ends early, so that clients notice the missing
/// part.
pub async fn export<F: Federation>(
    State(service): State<Arc<Service<F>>>,
    caller: Caller,
    parsed: Result<Query<ExportQuery>, QueryRejection>,
) -> Result<Response, Problem> {
    reader_name(&caller)?;
    let asked = query(parsed)?;
    if let (Some(from), Some(to)) = (asked.from, asked.to)
        && from > to
    {
        return Err(bad_query("from", || t!("problem-query-after-to")));
    }
    let after = match (asked.after, asked.chain) {
        (Some(index), Some(chain)) => Some((index, chain)),
        (None, None) => None,
        _ => return Err(bad_query("after", || t!("problem-query-needs-chain"))),
    };
    if after.is_some() && (asked.from.is_some() || asked.manifest) {
        return Err(bad_query("after", || t!("problem-query-after-alone")));
    }
    if asked.short && (!asked.manifest || asked.from.or(asked.to).is_some()) {
        return Err(bad_query("short", || t!("problem-query-short-alone")));
    }

    // A stale read is enough, so that a site without a quorum can still export its archive.
    let reading = service.read_for(&caller, Consistency::Stale).await?;
    reading.check(Needs::Everything)?;

    let place = service.gate.stream(&caller)?;
    let export = service.federation.audit_export(ExportRange {
        from: asked.from,
        to: asked.to,
        after,
        manifest: asked.manifest,
        short: asked.short,
    });
    let chunks = service.in_time(export).await.ok_or_else(Problem::timeout)??;
    let ExportQuery { from, to, after, manifest: backup, short, .. } = asked;
    tracing::info!(key = %reading.key, from, to, after, backup, short, "exporting the audit log");

    let guarded = futures::StreamExt::map(chunks, move |chunk| {
        let _held = &place;
        chunk
    });
    let headers = [
        (CONTENT_TYPE, AUDIT_TYPE),
        (CONTENT_DISPOSITION, "attachment; filename=\"verbund-audit.export\""),
    ];
    Ok((headers, Body::from_stream(guarded)).into_response())
}
