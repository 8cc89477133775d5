//! An owner's order to delete data.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::id::{ClusterName, WorkloadName};

/// An order to delete data of a workload in a cluster. The caller signs all fields. So no site can
/// redirect the order to another cluster, and it cannot be used again for a later copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Clearing {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Name of the cluster.
    pub cluster: ClusterName,
    /// Last epoch of the workload. The order becomes void when the workload is activated again in
    /// any cluster.
    pub epoch: u64,
    /// The kept objects to delete, each as `Kind/name`. If there are none, the order is for
    /// everything that a former copy left.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub objects: Vec<String>,
}

impl Clearing {
    #[must_use]
    pub const fn of_everything(workload: WorkloadName, cluster: ClusterName, epoch: u64) -> Self {
        Self { workload, cluster, epoch, objects: Vec::new() }
    }
}
