//! The one door through which an agent deletes objects (I20).
//!
//! A driver deletes only what a [`Deletion`] names. Only this module can create one, and each of its
//! constructors checks the reason why no data is lost, or why its owner wants that.

use serde_json::{Value, json};
use verbund_model::ClusterName;
pub use verbund_model::resource::Clearing;
use verbund_model::resource::{ApiKind, Postgres, Replication, StoredObject};

use crate::object::{Object, ObjectKey, Origin};
use crate::observed::{NamespaceState, ObservedCopy};
use crate::role::Role;
use crate::{names, pods};

/// API groups, with their subgroups, whose custom resources only route, watch or scale.
const GROUPS_WITHOUT_DATA: [&str; 12] = [
    "cert-manager.io",
    "cilium.io",
    "gateway.envoyproxy.io",
    "istio.io",
    "keda.sh",
    "linkerd.io",
    "networking.x-k8s.io",
    "projectcalico.org",
    "projectcontour.io",
    "route.openshift.io",
    "traefik.containo.us",
    "traefik.io",
];

/// The permission to delete one object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deletion {
    key: ObjectKey,
    is_ordered: bool,
}

impl Deletion {
    #[must_use]
    pub const fn key(&self) -> &ObjectKey {
        &self.key
    }

    /// Returns true if the object may lack the owner's label, as the claims of a StatefulSet do.
    #[must_use]
    pub fn may_lack_label(&self) -> bool {
        self.is_ordered && is_claim(&self.key.kind)
    }

    /// Permits what the owner's signed order names. The site's daemon has verified it.
    #[must_use]
    pub fn ordered(order: &Clearing, key: ObjectKey) -> Option<Self> {
        let is_named = order.objects.is_empty()
            || order.objects.contains(&StoredObject::id_of(&key.kind.kind, &key.name));
        let namespace = if key.is_namespace() { Some(&key.name) } else { key.namespace.as_ref() };
        let is_within = namespace.is_none_or(|namespace| namespace == order.workload.as_str());

        (is_named && is_within).then_some(Self { key, is_ordered: true })
    }

    /// Permits an object that holds no data. A Secret counts as data if `has_kept_data`, because
    /// nobody knows which one opens that.
    pub(crate) fn without_data(
        key: ObjectKey,
        observed: &ObservedCopy,
        has_kept_data: bool,
    ) -> Option<Self> {
        let is_needed = has_kept_data && is_secret(&key.kind);
        Self::permit(!is_needed && !key.is_namespace() && !holds_data(&key, observed), key)
    }

    /// Permits a namespace that is known to contain no data.
    pub(crate) fn of_empty(namespace: ObjectKey, observed: &ObservedCopy) -> Option<Self> {
        let is_empty =
            observed.claims.as_ref().is_some_and(|all| all.iter().all(|one| is_ephemeral(one)))
                && !observed.objects.keys().any(|key| holds_data(key, observed))
                && !may_have_unread_data(observed);
        Self::permit(is_empty, namespace)
    }

    /// Permits the namespace of a dry run, which did not exist `before` it.
    #[must_use]
    pub fn of_temporary(namespace: ObjectKey, before: &ObservedCopy) -> Option<Self> {
        Self::permit(before.namespace == NamespaceState::Absent, namespace)
    }

    /// Permits an object that is created again under its name. A StatefulSet leaves its claims to
    /// the next one.
    #[must_use]
    pub fn to_replace(object: &Object) -> Option<Self> {
        let key = object.key.clone();
        let is_safe = is_stateful_set(&key.kind) || !may_own(&key.kind, &object.body);
        Self::permit(is_safe && !key.is_namespace(), key)
    }

    /// Permits an object that its manifest declares for standbys only. It never served the workload.
    pub(crate) fn of_standby_only(key: ObjectKey, live: &Value) -> Option<Self> {
        Self::permit(Role::of(live) == Some(Role::Standby) && !pods::is_storage(&key.kind), key)
    }

    /// Permits a standby's database on which the log no longer counts (data.md 4 and 5).
    pub(crate) fn of_replica(
        key: ObjectKey,
        log: &Replication,
        here: &ClusterName,
    ) -> Option<Self> {
        Self::permit(log.primary != *here && log.complete_until(here).is_none(), key)
    }

    fn permit(is_safe: bool, key: ObjectKey) -> Option<Self> {
        is_safe.then_some(Self { key, is_ordered: false })
    }
}

/// Returns true if deleting an object with this body may delete data.
#[must_use]
pub fn may_own_data(body: &Value) -> bool {
    may_own(&ObjectKey::kind_of(body), body)
}

/// Returns true if deleting an existing object may delete data. Kubernetes deletes a claim together
/// with its owner.
pub(crate) fn holds_data(key: &ObjectKey, observed: &ObservedCopy) -> bool {
    let live = observed.live(key).unwrap_or(&Value::Null);
    let owns = |claim: &Value| !is_ephemeral(claim) && is_owned_by(claim, key);

    may_own(&key.kind, live)
        || observed
            .claims
            .as_ref()
            .map_or(pods::may_hold_data(&key.kind), |claims| claims.iter().any(|claim| owns(claim)))
}

pub(crate) fn may_have_unread_data(observed: &ObservedCopy) -> bool {
    observed.unread.keys().any(|kind| may_own(kind, &Value::Null))
}

/// Only an operator knows what its custom resources own, so all count that are not known as
/// harmless. A definition (CRD) takes all its objects with it.
fn may_own(kind: &ApiKind, body: &Value) -> bool {
    let is_within = |group: &str| {
        kind.group.strip_suffix(group).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
    };

    match (kind.group.as_str(), kind.kind.as_str()) {
        ("apps", "StatefulSet") => policies(body).any(|policy| policy == "Delete"),
        ("monitoring.coreos.com", name) => {
            matches!(name, "Prometheus" | "PrometheusAgent" | "Alertmanager" | "ThanosRuler")
        }
        (Postgres::GROUP, "Pooler" | "ImageCatalog" | "ScheduledBackup") => false,
        _ if pods::is_storage(kind) => true,
        // The agent's own snapshots only repeat a volume for one pass.
        ("snapshot.storage.k8s.io" | "groupsnapshot.storage.k8s.io", _) => {
            body["metadata"]["labels"][names::SNAPSHOT].is_null()
        }
        ("objectstorage.k8s.io" | "app.k8s.io", _) => true,
        _ => {
            pods::may_hold_data(kind)
                && !is_within("k8s.io")
                && !GROUPS_WITHOUT_DATA.into_iter().any(is_within)
        }
    }
}

/// Makes a StatefulSet keep its claims. Otherwise Kubernetes would delete them when an apply lowers
/// its replicas.
pub(crate) fn retain_claims(body: &mut Value) {
    if !is_stateful_set(&ObjectKey::kind_of(body)) || Role::of(body) == Some(Role::Standby) {
        return;
    }

    let policies = body.pointer_mut(RETENTION).and_then(Value::as_object_mut);
    for policy in policies.into_iter().flat_map(serde_json::Map::values_mut) {
        if *policy == "Delete" {
            *policy = "Retain".into();
        }
    }
}

/// Returns a StatefulSet without replicas that keeps its claims, or `None` if it has no replicas
/// already. It is for one that has left the manifests, but cannot be deleted because it owns claims.
pub(crate) fn halted(key: &ObjectKey, live: &Value) -> Option<Object> {
    if !is_stateful_set(&key.kind) || live["spec"]["replicas"] == 0 {
        return None;
    }

    let (labels, annotations) = (&live["metadata"]["labels"], &live["metadata"]["annotations"]);
    let mut body = json!({
        "apiVersion": key.api_version(), "kind": key.kind.kind, "spec": live["spec"],
        "metadata": {
            "name": key.name, "namespace": key.namespace, "labels": labels, "annotations": annotations,
        },
    });
    body["spec"]["replicas"] = 0.into();
    retain_claims(&mut body);
    Some(Object::seal(key.clone(), Origin::Manifest, body))
}

const RETENTION: &str = "/spec/persistentVolumeClaimRetentionPolicy";

fn policies(set: &Value) -> impl Iterator<Item = &Value> {
    set.pointer(RETENTION).and_then(Value::as_object).into_iter().flat_map(serde_json::Map::values)
}

pub(crate) fn owners(live: &Value) -> impl Iterator<Item = &Value> {
    live["metadata"]["ownerReferences"].as_array().into_iter().flatten()
}

pub(crate) fn is_owned_by(live: &Value, key: &ObjectKey) -> bool {
    owners(live).any(|owner| owner["kind"] == *key.kind.kind && owner["name"] == *key.name)
}

/// Returns true for the claim of an `ephemeral` volume, which lives only as long as its pod.
pub(crate) fn is_ephemeral(claim: &Value) -> bool {
    let name = claim["metadata"]["name"].as_str().unwrap_or_default();
    owners(claim).any(|owner| {
        owner["kind"] == "Pod"
            && owner["name"].as_str().is_some_and(|pod| name.starts_with(&format!("{pod}-")))
    })
}

pub(crate) fn is_claim(kind: &ApiKind) -> bool {
    kind.group.is_empty() && kind.kind == "PersistentVolumeClaim"
}

pub(crate) fn is_stateful_set(kind: &ApiKind) -> bool {
    kind.group == "apps" && kind.kind == "StatefulSet"
}

pub(crate) fn is_secret(kind: &ApiKind) -> bool {
    kind.group.is_empty() && kind.kind == "Secret"
}
