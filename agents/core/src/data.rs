//! Objects of a workload in a cluster that may hold data, as users see them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use verbund_model::WorkloadName;
use verbund_model::resource::{StoredObject, Usage};

use crate::facts::Facts;
use crate::names;
use crate::object::ObjectKey;
use crate::observed::{NamespaceState, ObservedCopy, ObservedVolume};
use crate::stored::Stock;
use crate::{base, pods};

/// The objects in a workload's namespace that may contain data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct WorkloadData {
    /// Last epoch that ran in this cluster. 0 if none ran yet; the volumes are then empty.
    pub epoch: u64,
    /// Time since which no pod may start in the namespace (RFC 3339, by the cluster's clock).
    /// `null` if pods may start, or if the cluster does not report the time.
    pub closed: Option<String>,
    /// Reason why the removal of the namespace is not complete, as reported by the cluster. `null`
    /// if the namespace is not being removed.
    pub removing: Option<String>,
    /// Volume claims, and other objects that may contain data or that would delete data together
    /// with themselves.
    pub objects: Vec<DataObject>,
}

/// An object that may contain data.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DataObject {
    /// Kind of the object, such as `PersistentVolumeClaim`.
    pub kind: String,
    /// Name of the object.
    pub name: String,
    /// Size of a claim's volume, or the requested size if there is no volume yet. `null` for other
    /// objects.
    pub size: Option<String>,
    /// Storage class of a claim. `null` for other objects.
    pub class: Option<String>,
    /// Phase from the object's status, such as `Bound`. `Retained` for a `PersistentVolume` that
    /// the storage keeps when its claim is deleted.
    pub phase: Option<String>,
    /// Time at which the object was created (RFC 3339, by the cluster's clock).
    pub created: Option<String>,
    /// Whether the workload uses the object. Absent unless it was asked for, and while the agent
    /// does not know.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub usage: Option<Usage>,
}

impl DataObject {
    const RETAINED: &str = "Retained";

    /// Returns true for a volume that no order deletes.
    #[must_use]
    pub fn is_retained(&self) -> bool {
        self.phase.as_deref() == Some(Self::RETAINED)
    }

    /// Returns `Kind/name`.
    #[must_use]
    pub fn id(&self) -> String {
        StoredObject::id_of(&self.kind, &self.name)
    }
}

impl WorkloadData {
    /// Collects the objects that may hold data. `claims` are all volume claims in the namespace,
    /// because those of a StatefulSet lack the owner's label. Returns `None` if the cluster has no
    /// object of the workload.
    #[must_use]
    pub fn of(workload: &WorkloadName, observed: &ObservedCopy, claims: &[Value]) -> Option<Self> {
        let facts = match &observed.namespace {
            NamespaceState::Ours(namespace) => Some(Facts::read(&namespace.live)),
            NamespaceState::Terminating { .. } => None,
            // Volumes and definitions (CRDs) outlive the namespace.
            NamespaceState::Absent
                if observed.objects.keys().any(|key| pods::is_storage(&key.kind)) =>
            {
                None
            }
            NamespaceState::Absent | NamespaceState::Foreign => return None,
        };
        let quota = base::quota_key(workload.as_str());
        let quota = observed.objects.iter().find(|(key, _)| key.identity() == quota.identity());
        let closed = facts.as_ref().filter(|facts| facts.fenced && !facts.standby).and(quota);

        let mut objects: Vec<DataObject> = claims.iter().map(claim).collect();
        let is_other = |key: &ObjectKey| {
            key.kind.kind != "PersistentVolumeClaim" && pods::may_hold_data(&key.kind)
        };
        let others = observed.objects.iter().filter(|(key, _)| is_other(key));
        objects.extend(others.map(|(key, object)| other(&key.kind.kind, &object.live)));
        objects.sort();

        Some(Self {
            epoch: facts.map_or(0, |facts| facts.epoch),
            closed: closed.and_then(|(_, quota)| applied_at(&quota.live)),
            removing: match &observed.namespace {
                NamespaceState::Terminating { waits_for } => Some(waits_for.clone()),
                _ => None,
            },
            objects,
        })
    }

    /// Adds the volumes that outlive their claims, unless the manifests have them.
    pub fn mark_retained(&mut self, volumes: &[ObservedVolume]) {
        for volume in volumes.iter().filter(|volume| volume.is_retained) {
            let object = DataObject {
                name: volume.name.clone(),
                phase: Some(DataObject::RETAINED.to_owned()),
                ..other("PersistentVolume", &Value::Null)
            };
            if !self.objects.iter().any(|known| known.id() == object.id()) {
                self.objects.push(object);
            }
        }
        self.objects.sort();
    }

    /// Adds the usage of each claim, and marks or adds the other objects that are kept.
    #[must_use]
    pub fn with_usage(mut self, stock: &Stock) -> Self {
        for (key, live) in stock.kept() {
            if !self.objects.iter().any(|one| one.kind == key.kind.kind && one.name == key.name) {
                self.objects.push(other(&key.kind.kind, live));
            }
        }
        for object in &mut self.objects {
            object.usage = stock.usage(&object.kind, &object.name);
        }

        self.objects
            .retain(|object| object.kind != "PersistentVolumeClaim" || object.usage.is_some());
        self.objects.sort();
        self
    }
}

/// Returns when the agent last changed an object, as recorded by the API server.
fn applied_at(live: &Value) -> Option<String> {
    let fields = live["metadata"]["managedFields"].as_array()?;
    let own = fields
        .iter()
        .find(|one| one["manager"] == names::FIELD_MANAGER && one["subresource"].is_null());
    text(&own?["time"])
}

fn claim(live: &Value) -> DataObject {
    let has = text(&live["status"]["capacity"]["storage"]);
    DataObject {
        size: has.or_else(|| text(&live["spec"]["resources"]["requests"]["storage"])),
        class: text(&live["spec"]["storageClassName"]),
        ..other("PersistentVolumeClaim", live)
    }
}

fn other(kind: &str, live: &Value) -> DataObject {
    DataObject {
        kind: kind.to_owned(),
        name: text(&live["metadata"]["name"]).unwrap_or_default(),
        size: None,
        class: None,
        phase: text(&live["status"]["phase"]),
        created: text(&live["metadata"]["creationTimestamp"]),
        usage: None,
    }
}

fn text(value: &Value) -> Option<String> {
    value.as_str().filter(|text| !text.is_empty()).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::json;

    use super::*;
    use crate::observed::{ObservedObject, Since};

    fn object(live: Value) -> ObservedObject {
        ObservedObject { live: Arc::new(live), since: Since::Kept }
    }

    fn namespace(epoch: u64, fenced: bool) -> NamespaceState {
        let (epoch, fenced) = (epoch.to_string(), fenced.to_string());
        NamespaceState::Ours(object(json!({ "metadata": {
            "labels": { names::WORKLOAD: "kfz", names::FENCED: fenced },
            "annotations": { names::EPOCH: epoch },
        } })))
    }

    fn observed(namespace: NamespaceState) -> ObservedCopy {
        let fields = json!([{ "manager": "kube-controller-manager", "subresource": "status", "time": "2026-11-22T17:00:00Z" },
            { "manager": names::FIELD_MANAGER, "time": "2026-11-22T16:04:31Z" }]);
        let own = |key: ObjectKey, live: Value| (key, object(live));
        let named =
            |api: &str, kind: &str, name: &str| ObjectKey::new(api, kind, Some("kfz"), name);
        let objects = [
            own(base::quota_key("kfz"), json!({ "metadata": { "managedFields": fields } })),
            own(named("apps/v1", "Deployment", "web"), json!({ "metadata": { "name": "web" } })),
            own(
                named("postgresql.cnpg.io/v1", "Cluster", "db"),
                json!({ "metadata": { "name": "db" }, "status": { "phase": "healthy" } }),
            ),
        ];
        ObservedCopy { namespace, objects: objects.into(), ..ObservedCopy::default() }
    }

    #[test]
    fn lists_claims_and_custom_resources() {
        let claim = json!({ "metadata": { "name": "data-db-0", "creationTimestamp": "2026-11-01T00:00:00Z" },
            "spec": { "storageClassName": "fast", "resources": { "requests": { "storage": "1Gi" } } },
            "status": { "phase": "Bound", "capacity": { "storage": "2Gi" } } });
        let workload = "kfz".parse().unwrap();

        let data = WorkloadData::of(&workload, &observed(namespace(4, true)), &[claim]).unwrap();
        assert_eq!(
            (data.epoch, data.closed.as_deref(), &data.removing),
            (4, Some("2026-11-22T16:04:31Z"), &None)
        );

        let text = |text: &str| Some(text.to_owned());
        let database = DataObject {
            kind: "Cluster".to_owned(),
            name: "db".to_owned(),
            size: None,
            class: None,
            phase: text("healthy"),
            created: None,
            usage: None,
        };
        let claim = DataObject {
            kind: "PersistentVolumeClaim".to_owned(),
            name: "data-db-0".to_owned(),
            size: text("2Gi"),
            class: text("fast"),
            phase: text("Bound"),
            created: text("2026-11-01T00:00:00Z"),
            usage: None,
        };
        assert_eq!(data.objects, [database, claim]);
    }

    #[test]
    fn only_a_fenced_namespace_counts_as_closed() {
        let workload = "kfz".parse().unwrap();
        let at = |namespace| WorkloadData::of(&workload, &observed(namespace), &[]);
        assert_eq!(at(namespace(4, false)).unwrap().closed, None);
        assert!(at(NamespaceState::Absent).is_none() && at(NamespaceState::Foreign).is_none());
        let removing =
            at(NamespaceState::Terminating { waits_for: "a finalizer".to_owned() }).unwrap();
        assert_eq!(removing.removing.as_deref(), Some("a finalizer"));
    }
}
