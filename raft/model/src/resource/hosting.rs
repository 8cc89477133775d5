//! A site's decision about whose workloads it runs.

use std::collections::BTreeSet;
use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::id::{ClusterName, NameError, OrgName, SiteName, WorkloadName};

/// The organisations whose workloads a site runs, and the workloads that it has stopped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "HostingDocument")]
pub struct Hosting {
    /// Name of the site.
    pub name: SiteName,
    /// The organisations that the site hosts. Without this field it hosts all, and with an empty
    /// list none.
    #[serde(default = "everybody")]
    pub allow: Vec<Allowance>,
    /// Names of workloads that must not run at the site. Their data stays.
    #[serde(default)]
    pub stop: BTreeSet<WorkloadName>,
}

impl Hosting {
    /// Returns the hosting of a site that has none.
    #[must_use]
    pub fn open(site: SiteName) -> Self {
        Self { name: site, allow: everybody(), stop: BTreeSet::new() }
    }
}

fn everybody() -> Vec<Allowance> {
    let (clusters, amounts) = (BTreeSet::new(), Share::default());
    vec![Allowance { organisation: Guest(None), clusters, amounts }]
}

/// The permission for an organisation to run workloads at a site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Allowance {
    /// Name of the organisation, which includes its sub-organisations, or `*` for all. The entry of
    /// the nearest organisation counts.
    #[schemars(with = "String")]
    pub organisation: Guest,
    /// Names of the clusters. Empty for all clusters of the site.
    #[serde(default)]
    pub clusters: BTreeSet<ClusterName>,
    /// The most that all workloads of this entry may reserve together.
    #[serde(default)]
    pub amounts: Share,
}

/// An organisation, or all organisations (`*`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Guest(pub Option<OrgName>);

impl TryFrom<String> for Guest {
    type Error = NameError;

    fn try_from(text: String) -> Result<Self, NameError> {
        (text != "*").then(|| text.parse()).transpose().map(Self)
    }
}

impl From<Guest> for String {
    fn from(guest: Guest) -> Self {
        guest.to_string()
    }
}

impl fmt::Display for Guest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.as_ref().map_or("*", OrgName::as_str))
    }
}

/// Limits of compute resources.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Share {
    /// CPU in thousandths of a core. `null` for no limit.
    pub cpu_millis: Option<u64>,
    /// Memory in bytes. `null` for no limit.
    pub memory_bytes: Option<u64>,
    /// Persistent storage in bytes. `null` for no limit.
    pub storage_bytes: Option<u64>,
    /// Number of pods. `null` for no limit.
    pub pods: Option<u64>,
}

impl Share {
    /// Returns the limits in the order of the fields.
    #[must_use]
    pub const fn limits(&self) -> [Option<u64>; 4] {
        [self.cpu_millis, self.memory_bytes, self.storage_bytes, self.pods]
    }
}
