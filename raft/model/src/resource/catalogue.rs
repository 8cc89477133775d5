//! Catalogue entries and policies.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::EvidenceKind;
use crate::document::Document;
use crate::id::{CatalogueName, OrgName, PolicyName};

/// An entry of the service catalogue (Servicekatalog).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CatalogueEntry {
    /// Name of the entry, unique in the federation.
    pub name: CatalogueName,
    /// Name of the organisation that offers the service.
    pub organisation: OrgName,
    /// Version of the schema that the document follows.
    pub schema_version: u32,
    /// Description of the offered service.
    pub document: Document,
}

/// A policy of the federation, on which m coordinators have agreed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Policy {
    /// Name of the policy.
    pub name: PolicyName,
    /// Content of the policy.
    pub document: Document,
}

impl Policy {
    /// Name of the policy whose list `evidence` every new copy demands.
    pub const MINIMUM: &str = "minimum";

    /// Returns the kinds of measured evidence that the document lists.
    #[must_use]
    pub fn demanded(&self) -> BTreeSet<EvidenceKind> {
        let document = self.document.to_value();
        let listed = document["evidence"].as_array().map_or(&[][..], Vec::as_slice);
        let is_listed = |kind: &EvidenceKind| listed.iter().any(|word| word == kind.as_str());
        EvidenceKind::MEASURED.into_iter().filter(is_listed).collect()
    }
}
