//! Workloads of a Softwarebetreiber, and their requirements.

mod stored;

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Data, DistanceClass, Maintenance, Postgres, Requirements, ServedName};
use crate::document::Document;
use crate::id::{ClusterName, OrgName, SecretName, SiteName, WorkloadName};

/// The fence level of an exclusive workload. It determines what stops the old copy when its cluster
/// cannot be reached.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum FenceLevel {
    /// The data store rejects writes with an older epoch.
    Data,
    /// `verbund guard`, process 1 in each container, ends the program before the lease expires.
    Guard,
    /// The agent stops the copy and signs a receipt. A new copy starts only after this receipt or a
    /// person's confirmation.
    Agent,
}

/// The number of active copies that a workload may have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Mode {
    /// One active copy, never two.
    Exclusive {
        /// The fence level, which determines what stops the old copy when its cluster cannot be
        /// reached.
        fence: FenceLevel,
    },
    /// Several active copies, each at another site.
    Parallel {
        /// Number of copies, from 1 to 8.
        copies: u8,
    },
}

/// The decision about a failover when the workload's site is lost.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum FailoverAuthority {
    /// The workload moves by itself, under an open standard change or an emergency change.
    Automatic,
    /// The workload waits for a person's decision. An incident asks for it.
    Ask,
    /// The workload waits until a person requests a failover. No incident asks for it.
    Manual,
    /// Like `automatic`. A database also fails over by itself if it is proven to lose the rows of
    /// at most `rpo` seconds.
    WithinRpo,
}

impl FailoverAuthority {
    /// Returns true if the workload can fail over without a person.
    #[must_use]
    pub const fn is_automatic(self) -> bool {
        matches!(self, Self::Automatic | Self::WithinRpo)
    }
}

/// A reserved place for a failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Standby {
    /// Required distance from the active copy.
    pub distance: DistanceClass,
}

/// The desired state of a workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "WorkloadSpec")]
pub struct WorkloadSpec {
    /// Requirements for the clusters that run the workload.
    pub requirements: Requirements,
    /// Whether the workload is exclusive or parallel.
    pub mode: Mode,
    /// A reserved place for a failover. Without it, Verbund looks for a place when it is needed.
    #[serde(default)]
    pub standby: Option<Standby>,
    /// Order after a large loss. Workloads with a higher number start first.
    #[serde(default)]
    pub priority: u16,
    /// Milliseconds that the containers need to stop.
    pub stop_budget: u32,
    /// Seconds for which the workload may be unavailable (RTO). 0 if it is not stated.
    #[serde(default)]
    pub rto: u32,
    /// Seconds of recent writes that a failover may lose (RPO). 0 if nothing may be lost. With
    /// `data.volumes` it is at least 30, with `data.snapshots` at least 60, and limits only these.
    #[serde(default)]
    pub rpo: u32,
    /// The decision about a failover when the workload's site is lost.
    pub failover: FailoverAuthority,
    /// The data that follows the workload to its standby. A database needs the fence level `data`.
    #[serde(
        default,
        skip_serializing_if = "Option::is_none",
        deserialize_with = "stored::some_data"
    )]
    #[schemars(with = "Data")]
    pub data: Option<Data>,
    /// DNS names that lead to the active copies, from 1 to 64 (before log format 8: to 8).
    #[serde(
        default,
        skip_serializing_if = "Vec::is_empty",
        deserialize_with = "stored::some_names"
    )]
    pub names: Vec<ServedName>,
    /// Clusters whose running copies keep the version that they have, from 1 to 8. Only for a
    /// parallel workload.
    #[serde(
        default,
        skip_serializing_if = "BTreeSet::is_empty",
        deserialize_with = "stored::some_clusters"
    )]
    pub hold: BTreeSet<ClusterName>,
    /// Times at which planned moves may happen.
    #[serde(default)]
    pub maintenance: Maintenance,
    /// Names of the secrets that the workload needs. It runs only at sites that can open all of
    /// them.
    #[serde(default)]
    pub secrets: BTreeSet<SecretName>,
    /// Names of secrets that contain further manifests. Only sites that can open them can read
    /// these manifests.
    #[serde(default)]
    pub sealed_manifests: BTreeSet<SecretName>,
    /// Kubernetes objects to apply, such as a Deployment. If they are in a bundle, the only item is
    /// an object with the field `bundle`.
    pub manifests: Vec<Document>,
}

impl WorkloadSpec {
    /// Returns everything that its site must be able to open: secrets and sealed manifests.
    pub fn sealed(&self) -> impl Iterator<Item = &SecretName> {
        self.secrets.iter().chain(&self.sealed_manifests)
    }

    #[must_use]
    pub fn database(&self) -> Option<Postgres> {
        self.data.as_ref()?.database()
    }

    /// Returns `data` if it names volumes, Secrets or ConfigMaps.
    #[must_use]
    pub fn copied(&self) -> Option<&Data> {
        self.data.as_ref().filter(|data| data.has_copies())
    }

    #[must_use]
    pub fn copies_files(&self) -> bool {
        self.data.as_ref().is_some_and(Data::has_claims)
    }

    /// Returns the seconds of rows that a failover may lose. With volumes, `rpo` is for files only.
    #[must_use]
    pub fn database_rpo(&self) -> u32 {
        if self.copies_files() { 0 } else { self.rpo }
    }

    /// Returns true if it has one of the fields that exist from log format 6 on.
    #[must_use]
    pub const fn has_data_or_names(&self) -> bool {
        self.data.is_some() || !self.names.is_empty()
    }
}

/// A workload, which is a Fachverfahren or another software solution.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "WorkloadDocument")]
pub struct Workload {
    /// Name of the workload, unique in the federation.
    pub name: WorkloadName,
    /// Name of the organisation that runs the workload.
    pub organisation: OrgName,
    /// Name of the organisation whose data the workload processes, if it is another one. It must
    /// give its consent (Rahmenwerk 4.2).
    pub customer: Option<OrgName>,
    /// The desired state of the workload.
    pub spec: WorkloadSpec,
    /// Whether the workload was deleted and is waiting for its last copy to stop.
    pub deleting: bool,
}

/// A customer's consent to the processing of its data at certain sites.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "ConsentDocument")]
pub struct Consent {
    /// Name of the customer's organisation.
    pub customer: OrgName,
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Names of the sites. Empty for all sites.
    pub sites: BTreeSet<SiteName>,
}
