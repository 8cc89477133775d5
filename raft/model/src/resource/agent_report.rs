//! The contents of the commands with which agents and nodes report about their clusters.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Amounts, StoredObject};
use crate::id::{ClusterName, WorkloadName};

/// The claims and kept objects of a workload in one cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct StoredReport {
    /// Name of the cluster.
    pub cluster: ClusterName,
    /// Name of the workload. It may have been deleted.
    pub workload: WorkloadName,
    /// The objects, at most 256. An empty list means that none is left.
    pub objects: Vec<StoredObject>,
    /// Names of the volumes that the storage has kept although their claims are deleted, at most
    /// 256. Only the cluster's operator can delete them. Needs log format 9.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub retained: Vec<String>,
}

impl StoredReport {
    /// The log format from which reports name retained volumes.
    pub const RETAINED_FROM: u32 = 9;
}

/// The parts of an observation that change often. For the next seven hours, the agent reports only
/// changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ObservationUpdate {
    /// Name of the cluster.
    pub cluster: ClusterName,
    /// Resources that the ready Kubernetes nodes offer.
    pub allocatable: Amounts,
    /// Resources that pods outside of the federation's workloads request.
    pub foreign: Amounts,
    /// Whether the API server answers and the Kubernetes nodes run pods.
    pub ready: bool,
    /// Problem of the cluster. Empty if there is none.
    pub impairment: String,
}

/// Whether the objects of a workload in one cluster keep the binding rules.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RulesReport {
    /// Name of the cluster.
    pub cluster: ClusterName,
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Whether the workload keeps all binding rules again.
    pub kept: bool,
}
