//! Reviews of evidence by coordinators.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::id::{EvidenceName, KeyId};

/// A coordinator's review of evidence. Rejected evidence is invalid until a coordinator accepts it
/// or its replacement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct EvidenceReview {
    /// Name of the evidence.
    pub evidence: EvidenceName,
    /// Resource version of the reviewed evidence. The evidence may have been replaced since.
    pub version: u64,
    /// Whether the evidence was accepted.
    pub accepted: bool,
    /// Reason for the decision. Empty if the evidence was accepted without a remark.
    pub reason: String,
    /// Id of the coordinator's key.
    pub by: KeyId,
}
