//! Findings: weaknesses at a site. Everyone may know that there is one. Details that help an
//! attacker are sealed to those who fix it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Sealed;
use crate::id::{FindingName, SiteName};

/// A reported weakness at a site. It is deleted when the weakness has been fixed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "FindingDocument")]
pub struct ReportedFinding {
    /// Name of the finding.
    pub name: FindingName,
    /// Name of the affected site.
    pub site: SiteName,
    /// Summary that every member can read.
    pub summary: String,
    /// Details that only the recipients can open, as files by name. `null` if there are no further
    /// details.
    pub sealed: Option<Sealed>,
}
