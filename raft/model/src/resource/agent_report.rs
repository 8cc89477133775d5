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
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "not_empty")]
    #[schemars(with = "Vec<String>", length(min = 1))]
    pub retained: Vec<String>,
}

/// A release that lacks the field rejects an empty list, too. Replicas must agree on that.
fn not_empty<'de, D: serde::Deserializer<'de>>(from: D) -> Result<Vec<String>, D::Error> {
    let list = Some(Vec::deserialize(from)?).filter(|list| !list.is_empty());
    list.ok_or_else(|| serde::de::Error::invalid_length(0, &"at least one name"))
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
