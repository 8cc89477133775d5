//! The actions of an agent, each with its reason.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use verbund_model::WorkloadName;
use verbund_model::resource::{CopyPhase, DataReport, DatabaseReport, StoredObject};

use crate::content::Content;
use crate::deletion::Deletion;
use crate::object::Object;

/// The reason for an action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Why {
    /// The object does not exist.
    Missing,
    /// The desired state has changed.
    Changed,
    /// A user or another program changed the object in the cluster.
    Drifted {
        /// The first field that differs.
        field: String,
    },
    /// The object has the right digest, but this run of the agent has not applied it yet. Applying
    /// it shows whether another manager changed it.
    Unsure,
    /// The object is no longer in the manifest.
    LeftManifest,
    /// The object cannot be changed in place, so it is recreated.
    Immutable,
    /// The federation requests that the copy stops.
    Stopping,
    /// The federation no longer has a copy here.
    Gone,
    /// The federation wants only a standby here.
    Standby,
    /// The lease is not held or has another generation, or the desired state is older than the
    /// lease.
    NoLease,
    /// The pods had no lease when they started, and the kubelet delays their restart (back-off).
    HadNoLease,
    /// A StatefulSet waits for pods of a version that was replaced before it became ready.
    Stuck,
    /// A StatefulSet or Deployment has no pod. Its controller backs off for up to 16 minutes after
    /// a closed namespace has rejected its pods, but tries again at once after any change.
    NoPods,
    /// The database of a standby cannot follow the primary.
    CannotFollow,
    /// Another site is excluded or suspended, so no data may pass.
    Distrusted,
    /// While these instances of a database run, the operator does not start its primary.
    BlocksPrimary,
    /// It is a step in the life of a snapshot. The application does not depend on it.
    Snapshot,
    /// Nothing needs to change. The action only reports.
    Observed,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Act {
    /// Applies the namespace and then the objects that each namespace contains: quota, default-deny
    /// policy, and ServiceAccount, in this order.
    EnsureNamespace { objects: Vec<Arc<Object>> },
    /// Applies one object of the manifest.
    Apply { object: Arc<Object> },
    /// Removes objects that the agent applied.
    Prune {
        /// In the order in which to remove them.
        objects: Vec<Deletion>,
    },
    /// Prevents pods from starting: marks the namespace as fenced, then sets the quota to zero
    /// pods, unless replicas may run.
    ForbidPods { objects: Vec<Arc<Object>> },
    /// Stops traffic, by applying Services that select no pods.
    CutTraffic { objects: Vec<Arc<Object>> },
    /// Stops all pods of the namespace.
    DeletePods {
        /// The time that they have to stop, in milliseconds.
        grace: u32,
    },
    /// Stops all pods but those of the database.
    StopPods {
        pods: BTreeSet<String>,
        /// The time that they have to stop, in milliseconds.
        grace: u32,
    },
    /// Stops some pods, so that their controllers replace them.
    RestartPods {
        pods: BTreeSet<String>,
        /// The time that they have to stop, in milliseconds.
        grace: u32,
    },
    /// Records in the namespace that this epoch has stopped, before the receipt is signed.
    MarkStopped { object: Arc<Object> },
    /// Sends the federation a signed receipt that this epoch has stopped (lease.md 11).
    SignReceipt { epoch: u64 },
    /// Asks for an early check, because no event announces the next step.
    CheckSoon,
    /// Reports the phase of the copy to the federation.
    Report { epoch: u64, phase: CopyPhase },
    /// Reports on the copy's database to the federation.
    ReportDatabase { report: DatabaseReport },
    /// Reports on the copy's files to the federation.
    ReportData { report: DataReport },
    /// Reports the workload's claims and kept objects to the federation.
    ReportStored { objects: Vec<StoredObject> },
    /// Seals a Secret for the standby, and sends it to the federation.
    SealSecret {
        name: String,
        /// `None` for the key for files, which is generated.
        content: Option<Content>,
        /// True if the log's last revision has the same values.
        same_values: bool,
    },
}

impl Act {
    /// Returns true for a step of fencing, which closes the namespace or ends its pods.
    #[must_use]
    pub const fn is_fencing(&self) -> bool {
        matches!(self, Self::ForbidPods { .. } | Self::CutTraffic { .. }) || self.stops_pods()
    }

    /// Returns true if it changes nothing in the cluster.
    #[must_use]
    pub const fn is_report(&self) -> bool {
        matches!(
            self,
            Self::SignReceipt { .. }
                | Self::CheckSoon
                | Self::Report { .. }
                | Self::ReportDatabase { .. }
                | Self::ReportData { .. }
                | Self::ReportStored { .. }
                | Self::SealSecret { .. }
        )
    }

    /// Returns true for the step of fencing that ends pods.
    #[must_use]
    pub const fn stops_pods(&self) -> bool {
        matches!(self, Self::DeletePods { .. } | Self::StopPods { .. })
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Action {
    pub workload: WorkloadName,
    pub act: Act,
    pub why: Why,
}
