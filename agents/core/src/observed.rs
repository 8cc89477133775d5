//! The observed state of a cluster, as a driver reports it.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::Value;
use verbund_model::WorkloadName;
use verbund_model::resource::ApiKind;

use crate::object::ObjectKey;

/// State of a workload's namespace.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum NamespaceState {
    #[default]
    Absent,
    /// It exists, but lacks the owner's label or names another workload.
    Foreign,
    /// It is being deleted.
    Terminating {
        /// The reason why its deletion is not complete. Empty if the cluster does not report one.
        waits_for: String,
    },
    /// It belongs to the workload.
    Ours(ObservedObject),
}

/// Whether an object has changed since this agent last applied it. That is known from the field
/// owners that the cluster records. Comparing values would not work, because the API server changes
/// them (versions, quantities, defaults, webhooks).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Since {
    /// This agent has not applied it since it started. Applying it again shows whether it has
    /// changed, and has no effect if the object is as desired.
    #[default]
    Unknown,
    /// The agent still owns every field that it applied.
    Kept,
    /// Another manager changed or removed a field.
    Changed {
        /// The path of that field.
        field: String,
    },
}

/// An object with the owner's label of a workload, in any namespace. A driver reports all of them.
/// Controllers copy labels, so `reconcile` decides which of them the agent applied.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ObservedObject {
    /// Its whole body, as read from the cluster.
    pub live: Arc<Value>,
    pub since: Since,
}

/// A pod in a workload's namespace, including pods that the agent did not create. It counts until
/// the API server removes it. If it was removed without confirmation by the kubelet (by force, or
/// with its node), the driver keeps it with `confirmed` false.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedPod {
    pub name: String,
    /// Its annotation [`crate::names::EPOCH`], or 0 if it has none.
    pub epoch: u64,
    /// True if it may run at a standby, see [`crate::role`].
    pub is_replica: bool,
    /// True if it may run nowhere else.
    pub is_standby_only: bool,
    /// True if it has a deletion timestamp.
    pub terminating: bool,
    /// True if all its containers have ended permanently, as reported by the kubelet (phase
    /// Succeeded or Failed), or by a person for a lost node.
    pub ended: bool,
    /// True if it belongs to a Job for snapshots, and that Job's container has exited with 0.
    pub succeeded: bool,
    /// The name of its init container that runs, or has failed.
    pub initializing: Option<String>,
    pub ready: bool,
    /// True if a container failed only because it had no lease, and the kubelet now delays its
    /// restart (back-off), or never restarts it.
    pub had_no_lease: bool,
    /// Its annotation [`crate::names::HOOK_RUN`].
    pub hook_run: Option<String>,
    /// The version of its StatefulSet or DaemonSet from which it was created.
    pub revision: Option<String>,
    /// False if the pod vanished without confirmation by the kubelet. Then it may still be running.
    pub confirmed: bool,
    /// True if it was deleted, and no kubelet will confirm its end. Then `trouble` tells how a
    /// person can.
    pub stranded: bool,
    /// Its problem, such as `container web: CrashLoopBackOff: …`. Empty if it has none.
    pub trouble: String,
    /// The name of its node, once it has one.
    pub node: Option<String>,
    /// The IP address of that node.
    pub node_address: Option<String>,
    /// The names of the volume claims that it uses.
    pub claims: Vec<String>,
}

/// A `PersistentVolume` that is bound to a claim of a workload, or was.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObservedVolume {
    pub name: String,
    pub claim: String,
    /// True if that claim is gone, even if another one has its name now.
    pub is_released: bool,
    /// True if it outlives its claim: by the policy `Retain`, or because nothing has deleted it.
    pub is_retained: bool,
}

/// Everything in the cluster that belongs to one workload.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ObservedCopy {
    pub namespace: NamespaceState,
    /// Its objects, including cluster-scoped ones, but without the namespace.
    pub objects: BTreeMap<ObjectKey, ObservedObject>,
    pub pods: Vec<ObservedPod>,
    /// The bodies of objects that a manifest names, but that exist without the owner's label. A
    /// driver looks only for the keys that it was given.
    pub foreign: BTreeMap<ObjectKey, Arc<Value>>,
    /// Kinds whose objects could not be read, each with the reason. A broken webhook or aggregated
    /// API must not block other kinds.
    pub unread: BTreeMap<ApiKind, String>,
    /// The bodies of all volume claims in its namespace, also of those without the owner's label.
    /// `None` if they could not be read.
    pub claims: Option<Vec<Arc<Value>>>,
}

impl ObservedCopy {
    /// Returns why objects of this kind could not be read.
    pub(crate) fn unread(&self, kind: &ApiKind) -> Option<&str> {
        let same =
            |(other, _): &(&ApiKind, &String)| other.group == kind.group && other.kind == kind.kind;
        self.unread.iter().find(same).map(|(_, why)| why.as_str())
    }

    /// Returns the body of an object, with or without the owner's label.
    pub(crate) fn live(&self, key: &ObjectKey) -> Option<&Value> {
        if let Some(object) = self.objects.get(key) {
            return Some(&object.live);
        }

        // It may exist in another API version.
        let own = self.objects.iter().map(|(key, object)| (key, &object.live));
        let mut all = own.chain(&self.foreign);
        all.find(|(other, _)| other.identity() == key.identity()).map(|(_, live)| &**live)
    }

    /// Leaves out vanished and stranded pods of epochs before `floor`, because they have stopped by
    /// now.
    pub(crate) fn since(&self, floor: u64) -> Cow<'_, Self> {
        let is_over =
            |pod: &ObservedPod| (!pod.confirmed || pod.stranded) && (1..floor).contains(&pod.epoch);
        if !self.pods.iter().any(is_over) {
            return Cow::Borrowed(self);
        }
        let mut left = self.clone();
        left.pods.retain(|pod| !is_over(pod));
        Cow::Owned(left)
    }
}

/// The observed state of each requested workload.
pub type Observed = BTreeMap<WorkloadName, Arc<ObservedCopy>>;
