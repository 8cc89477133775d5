//! Finds the objects of a workload that claim volumes, and how their owner wants the data handled
//! when the workload moves.
//!
//! Only the volumes in `data` follow a workload. For all others, a copy in another cluster starts
//! with empty ones, or with those that an earlier copy left there. Only the owner knows whether
//! that is enough.

use serde_json::Value;
use verbund_model::Document;
use verbund_model::resource::{ApiKind, Data, WorkloadSpec};

use crate::files::volumes::of_stateful_set;
use crate::names;
use crate::object::{ObjectKey, declared};

/// The effect on an object's data when its workload moves to another cluster. The object's
/// annotation [`names::DATA`] declares it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Way {
    /// The data may be lost, as in a cache.
    Disposable,
    /// The application replicates its data itself.
    Replicated,
}

impl Way {
    /// All values of the annotation.
    pub const ALL: [(&str, Self); 2] =
        [("disposable", Self::Disposable), ("replicated", Self::Replicated)];

    /// Reads the annotation of an object. Returns `None` if it is missing or unknown.
    #[must_use]
    pub fn of(body: &Value) -> Option<Self> {
        declared(body, names::DATA, &Self::ALL)
    }
}

/// An object that claims volumes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Claim {
    /// Its kind and name, such as `StatefulSet db`.
    pub object: String,
    /// `None` if the owner did not declare it.
    pub way: Option<Way>,
}

/// Returns the objects of a workload that claim volumes, in the order of the manifests. The
/// database and the volumes in `data` are left out, because they follow the workload.
#[must_use]
pub fn of(spec: &WorkloadSpec) -> Vec<Claim> {
    claims(&spec.manifests, spec.data.as_ref())
}

/// Returns kind and name of the objects in [`of`] that do not declare what happens to their data.
#[must_use]
pub fn staying(spec: &WorkloadSpec) -> Vec<String> {
    of(spec).into_iter().filter(|claim| claim.way.is_none()).map(|claim| claim.object).collect()
}

fn claims(manifests: &[Document], data: Option<&Data>) -> Vec<Claim> {
    // Most workloads claim no volumes, and searching the text for a word is faster than parsing it.
    let may = |document: &&Document| {
        document.as_str().contains("olume") || document.as_str().contains("torage")
    };
    let bodies = manifests.iter().filter(may).map(Document::to_value);
    let mut found = Vec::new();
    bodies.for_each(|body| find(&body, data, &mut found));
    found
}

/// Returns true if all volumes of an object follow the workload.
fn follows(body: &Value, data: &Data) -> bool {
    match body["kind"].as_str() {
        Some("PersistentVolumeClaim") => {
            body["metadata"]["name"].as_str().is_some_and(|name| data.volumes.contains(name))
        }
        Some("StatefulSet") => of_stateful_set(body).all(|(name, _)| data.volumes.contains(&name)),
        _ => data.database().is_some_and(|database| database.is_cluster(body)),
    }
}

fn find(body: &Value, data: Option<&Data>, found: &mut Vec<Claim>) {
    let kind = body["kind"].as_str().unwrap_or_default();
    if let Some(items) = body["items"].as_array().filter(|_| kind.ends_with("List")) {
        return items.iter().for_each(|item| find(item, data, found));
    }
    let name = body["metadata"]["name"].as_str().unwrap_or_default();
    let key = ObjectKey::new(body["apiVersion"].as_str().unwrap_or_default(), kind, None, name);
    if does_claim(&key.kind, &body["spec"]) && !data.is_some_and(|data| follows(body, data)) {
        found.push(Claim { object: format!("{kind} {name}"), way: Way::of(body) });
    }
}

/// Returns true if an object of this kind, with this `spec`, claims volumes that outlive its pods.
fn does_claim(kind: &ApiKind, spec: &Value) -> bool {
    match (kind.group.as_str(), kind.kind.as_str()) {
        ("", "PersistentVolumeClaim") => true,
        ("apps", "StatefulSet") => is_given(&spec["volumeClaimTemplates"]),
        (group, _) => is_custom(group) && names_storage(spec),
    }
}

/// Returns true if an API group belongs to an operator, not to Kubernetes itself.
pub(crate) fn is_custom(group: &str) -> bool {
    group.contains('.') && !group.ends_with(".k8s.io")
}

/// Returns true if a custom resource requests storage anywhere. Operators have no common schema for
/// that, but use these field names.
fn names_storage(value: &Value) -> bool {
    const FIELDS: [&str; 5] = [
        "storage",
        "storageClass",
        "storageClassName",
        "volumeClaimTemplate",
        "volumeClaimTemplates",
    ];
    match value {
        Value::Object(fields) => fields.iter().any(|(name, value)| {
            // A volume below `ephemeral` is deleted with its pod.
            name != "ephemeral"
                && (FIELDS.contains(&name.as_str()) && is_given(value) || names_storage(value))
        }),
        Value::Array(items) => items.iter().any(names_storage),
        _ => false,
    }
}

fn is_given(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => false,
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        // Strimzi uses this type for storage without a volume.
        Value::Object(fields) => {
            !fields.is_empty() && fields.get("type").is_none_or(|kind| kind != "ephemeral")
        }
        Value::Bool(true) | Value::Number(_) => true,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn found(bodies: &[Value]) -> Vec<(String, Option<Way>)> {
        let documents: Vec<Document> =
            bodies.iter().map(|body| Document::from_value(body).unwrap()).collect();
        claims(&documents, None).into_iter().map(|claim| (claim.object, claim.way)).collect()
    }

    fn object(api: &str, kind: &str, spec: &Value) -> Value {
        json!({ "apiVersion": api, "kind": kind, "metadata": { "name": "x" }, "spec": spec })
    }

    #[test]
    fn finds_claims_of_kubernetes_and_operator_kinds() {
        let template = json!([{ "metadata": { "name": "data" }, "spec": {} }]);
        let claiming = [
            object("v1", "PersistentVolumeClaim", &json!({ "resources": {} })),
            object("apps/v1", "StatefulSet", &json!({ "volumeClaimTemplates": template })),
            object(
                "postgresql.cnpg.io/v1",
                "Cluster",
                &json!({ "instances": 3, "storage": { "size": "1Gi" } }),
            ),
            object(
                "monitoring.coreos.com/v1",
                "Prometheus",
                &json!({ "a": [{ "volumeClaimTemplate": { "spec": {} } }] }),
            ),
            object(
                "minio.min.io/v2",
                "Tenant",
                &json!({ "pools": [{ "storageClassName": "fast" }] }),
            ),
        ];
        let objects: Vec<String> = found(&claiming).into_iter().map(|(object, _)| object).collect();
        assert_eq!(
            objects,
            ["PersistentVolumeClaim x", "StatefulSet x", "Cluster x", "Prometheus x", "Tenant x"]
        );
    }

    #[test]
    fn ignores_ephemeral_and_unrelated_storage() {
        let ephemeral = json!({ "template": { "spec": { "volumes": [{ "name": "t", "ephemeral": { "volumeClaimTemplate": { "spec": {} } } }] } } });
        let none = [
            object("apps/v1", "StatefulSet", &json!({ "volumeClaimTemplates": [] })),
            object("apps/v1", "Deployment", &ephemeral),
            object("example.org/v1", "App", &ephemeral),
            object("storage.k8s.io/v1", "StorageClass", &json!({ "storage": "x" })),
            object(
                "kafka.strimzi.io/v1",
                "Kafka",
                &json!({ "storage": { "type": "ephemeral" }, "storageClass": null }),
            ),
            json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "x" }, "data": { "storage": "x" } }),
        ];
        assert!(found(&none).is_empty(), "{:?}", found(&none));
    }

    #[test]
    fn reads_the_data_annotation_of_claims() {
        let said = |way: &str| {
            let mut body = object("v1", "PersistentVolumeClaim", &json!({}));
            body["metadata"]["annotations"] = json!({ names::DATA: way });
            body
        };
        let all = [said("disposable"), said("replicated"), said("Disposable"), said("")];
        // Also within a list, as kubectl writes it.
        let listed = found(&[json!({ "apiVersion": "v1", "kind": "List", "items": all })]);
        let ways: Vec<Option<Way>> = listed.into_iter().map(|(_, way)| way).collect();
        assert_eq!(ways, [Some(Way::Disposable), Some(Way::Replicated), None, None]);
    }

    #[test]
    fn only_the_database_in_data_is_left_out() {
        let cluster = |api: &str| object(api, "Cluster", &json!({ "storage": { "size": "1Gi" } }));
        let all = [cluster("postgresql.cnpg.io/v1"), cluster("other.example/v1")];
        let documents = all.map(|body| Document::from_value(&body).unwrap());
        assert_eq!(claims(&documents, None).len(), 2);
        assert_eq!(
            claims(&documents, Some(&Data { postgres: Some("x".to_owned()), ..Data::default() }))
                .len(),
            1
        );
    }
}
