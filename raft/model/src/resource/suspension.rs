//! Suspensions: members without rights, until a coordinator ends the suspension or its date has
//! passed.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Millis;
use crate::id::{OrgName, SiteName, SuspensionName};

/// A suspension of organisations or sites. Users of a suspended organisation cannot change
/// anything. Nothing new is placed at a suspended site, and running workloads leave by planned
/// moves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "SuspensionDocument")]
pub struct Suspension {
    /// Name of the suspension.
    pub name: SuspensionName,
    /// Names of the suspended organisations.
    #[serde(default)]
    pub organisations: BTreeSet<OrgName>,
    /// Names of the suspended sites.
    #[serde(default)]
    pub sites: BTreeSet<SiteName>,
    /// Reason for the suspension.
    pub reason: String,
    /// Automatic end of the suspension. Commands contain milliseconds since 1970, resources an RFC
    /// 3339 time. `null` if the suspension lasts until a coordinator deletes it.
    #[serde(default)]
    pub until: Option<Millis>,
}
