//! Bodies of requests and answers that are not types of the model. Clients use the same types.

use data_encoding::BASE64URL_NOPAD;
use http::HeaderName;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use serde_json::value::RawValue;
use verbund_agent_core::Question;
use verbund_identity::{AskedBy, LoginRequest};
use verbund_model::resource::{CopyRole, Der, EvidenceSubject, Millis};
use verbund_model::{
    ClusterName, Document, FederationId, KeyId, Outcome, PublicKey, Refusal, SecretName, SiteName,
    WorkloadName,
};

use crate::port::SessionInfo;

/// A part of the state that a watch leaves out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Omit {
    /// The manifests of workloads.
    Manifests,
    /// In the first state: closed incidents, and closed changes except for the latest.
    Closed,
}

impl Omit {
    pub const ALL: [Self; 2] = [Self::Manifests, Self::Closed];

    /// Returns the word for queries.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Manifests => "manifests",
            Self::Closed => "closed",
        }
    }
}

/// The `Accept` header by which daemons recognise Verbund's own clients of every release.
pub const OWN_ACCEPT: &str = "application/json, */*;q=0.1";

/// The header with the newest log format that the sender of a request or an answer knows.
pub const VERBUND_FORMAT: HeaderName = HeaderName::from_static("verbund-format");

/// The header with the proof of who asks a question about a workload, as [`write_asked`] writes it.
pub const VERBUND_ASKED: HeaderName = HeaderName::from_static("verbund-asked");
/// Maximum size of that header in bytes.
const MAX_ASKED: usize = 24 * 1024;

/// Returns the value of [`VERBUND_ASKED`]: the proof in JSON, as base64url without padding.
#[must_use]
pub fn write_asked(by: &AskedBy) -> String {
    // Serialising strings and numbers cannot fail.
    BASE64URL_NOPAD.encode(&serde_json::to_vec(by).unwrap_or_default())
}

/// Parses the value of [`VERBUND_ASKED`].
#[must_use]
pub fn read_asked(value: &[u8]) -> Option<AskedBy> {
    if value.len() > MAX_ASKED {
        return None;
    }
    serde_json::from_slice(&BASE64URL_NOPAD.decode(value).ok()?).ok()
}

/// Returns the bytes of a question that the caller signs: its JSON.
#[must_use]
pub fn question_bytes(question: &Question) -> Vec<u8> {
    // Serialising strings and numbers cannot fail.
    serde_json::to_vec(question).unwrap_or_default()
}

/// A request for the report about a cluster or a site. The caller signs all fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ReportQuery {
    /// The cluster or site.
    pub subject: EvidenceSubject,
    /// Selects the last stored report until this time, in milliseconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Millis>,
    /// A random number that starts a new measurement. Repeat the request until it has a report.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<u32>,
    /// A rule set that is measured instead of those in force. The result is not stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trial: Option<Document>,
}

impl ReportQuery {
    /// Returns the bytes that the caller signs. No question about a workload has these bytes.
    #[must_use]
    pub fn bytes(&self) -> Vec<u8> {
        // Serialising strings and numbers cannot fail.
        serde_json::to_vec(self).unwrap_or_default()
    }
}

/// The report about a cluster or a site.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ReportAnswer {
    /// The report, with the bytes whose SHA-256 is in the evidence. Absent if there is none yet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<verbund_rules::Report>")]
    pub report: Option<Box<RawValue>>,
    /// Whether the report only has the lines about the caller's own workloads.
    pub partial: bool,
    /// The reason why the site or the agent did not answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<CopyFailed>,
}

/// The most bytes of a workload in a dry run. A question between nodes has at most 512 KiB.
pub const MAX_DRY_RUN: usize = 480 * 1024;

/// An owner's request for the bundle of its workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BundleQuery {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Name of the workload's present bundle.
    pub bundle: SecretName,
    /// A sealing key (P-384) that the caller has created for this request.
    pub key: PublicKey,
}

impl BundleQuery {
    /// Returns the bytes that the caller signs. No other question has these bytes.
    #[must_use]
    pub fn bytes(&self) -> Vec<u8> {
        // Serialising strings cannot fail.
        serde_json::to_vec(self).unwrap_or_default()
    }
}

/// A bundle that only the caller can open.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OwnBundle {
    /// The bundle's key, sealed for the caller's (HPKE, RFC 9180).
    pub key: Der,
    /// The encrypted manifests.
    pub ciphertext: Der,
}

/// The answer to a request for a bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct BundleAnswer {
    /// The bundle. `null` if no recipient has opened its key.
    pub found: Option<OwnBundle>,
    /// The reason of a recipient that has not opened the key.
    pub failed: Option<CopyFailed>,
}

/// The results for each copy of a workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "{T}Answers")]
pub struct Answers<T> {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// One element for each copy, ordered by cluster name. Empty if the workload has no copy.
    pub copies: Vec<CopyFound<T>>,
}

/// The results for one copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "{T}Copy")]
pub struct CopyFound<T> {
    /// Name of the cluster that has the copy.
    pub cluster: ClusterName,
    /// Name of the cluster's site.
    pub site: SiteName,
    /// Role of the copy. `null` if the cluster no longer has a copy, which only occurs in answers
    /// about remaining data.
    pub role: Option<CopyRole>,
    /// The results. `null` if there are none; `failed` then contains the reason.
    pub found: Option<Vec<T>>,
    /// Reason why there are no results. `null` if there are results.
    pub failed: Option<CopyFailed>,
}

/// Reason why there are no results for a copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CopyFailed {
    /// Kind of failure, for programs.
    #[schemars(extend("enum" = ["refused", "notConnected", "silent", "older", "failed", "unreachable"]))]
    pub reason: String,
    /// Description of the failure, in the language of the request.
    pub detail: String,
}

/// The media type of an envelope in binary form.
pub const ENVELOPE_TYPE: &str = "application/vnd.verbund.envelope";
/// The media type of a stream of envelopes: each a length (u32, big-endian) and an envelope in
/// binary form.
pub const ENVELOPES_TYPE: &str = "application/vnd.verbund.envelopes";
/// The media type of a stream of results: each a length (u32, big-endian) and a [`StreamResult`] in
/// postcard.
pub const RESULTS_TYPE: &str = "application/vnd.verbund.results";
/// The same with each [`StreamResult`] in JSON.
pub const RESULTS_JSON_TYPE: &str = "application/vnd.verbund.results+json";
/// The media type of an audit export.
pub const AUDIT_TYPE: &str = "application/vnd.verbund.audit";

/// A page of resources.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ResourceList {
    /// API version, which is `verbund.de/v1`.
    pub api_version: String,
    /// Kind of the resources with the suffix `List`, such as `SiteList`.
    pub kind: String,
    /// Position and age of the page.
    pub metadata: ListMetadata,
    /// The resources, ordered by name. With the parameter `fields`, each contains only the selected
    /// fields.
    pub items: Vec<Value>,
}

/// Position and age of a page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ListMetadata {
    /// Log index of the state that the page shows. Successive pages may show different states.
    pub index: u64,
    /// The log's time of that state, in milliseconds since 1970.
    pub time: Millis,
    /// Value of the parameter `continue` for the next page. Absent on the last page.
    #[serde(default, rename = "continue", skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// The values that an author needs to sign the next statement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SessionDocument {
    /// Id of the federation.
    pub federation: FederationId,
    /// Generation of the federation.
    pub generation: u32,
    /// The log's time, in milliseconds since 1970. This is the time of the last entry, which may be
    /// old.
    pub time: Millis,
    /// The node's clock, in milliseconds since 1970. The `notAfter` of a statement may be at most
    /// 15 minutes ahead of it.
    // SKEW(0.5): its daemons leave it out for Verbund's own clients.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(!skip_serializing_if, required)]
    pub now: Option<Millis>,
    /// Id of the author's key.
    pub key: KeyId,
    /// The key's session with the highest number. `null` if the key never had a session.
    pub session: Option<SessionInfo>,
}

/// The body of `POST /v1/certificates`.
pub type CertificateRequest = LoginRequest;

/// The data of a `bookmark` event in a watch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Bookmark {
    /// Log index up to which all changes have been sent, including those at this index.
    pub index: u64,
    /// Whether this bookmark ends the snapshot with which the watch began.
    pub snapshot: bool,
}

/// The result of one envelope in a stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct StreamResult {
    /// Position of the envelope in the stream, from 0.
    pub ordinal: u64,
    /// Outcome of the envelope, or the problem that prevented one.
    pub answer: StreamAnswer,
}

/// The answer to one signed command in a stream: its outcome in the log, or the problem that
/// prevented an outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum StreamAnswer {
    /// The envelope has an outcome in the log.
    Outcome {
        /// Log index of the entry.
        index: u64,
        /// Outcome of the command.
        outcome: Outcome,
    },
    /// The envelope has no outcome in the log. Nothing was changed, except possibly with the
    /// problem `outcome-unknown`.
    Failed {
        /// Name of the problem, as at the end of its `type`.
        problem: String,
        /// HTTP status code that a single request would have received.
        status: u16,
        /// Description of the problem, in the language of the request.
        detail: String,
        /// The refusal, if the node refused the envelope before it reached the log. Otherwise
        /// `null`.
        refusal: Option<Refusal>,
    },
}
