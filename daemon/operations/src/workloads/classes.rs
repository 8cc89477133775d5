//! Finds the ingress classes and storage classes that a workload's manifests need, and that a
//! cluster lacks.
//!
//! Agents report the names of classes, but not which one is the default. So a missing default is
//! found only in a cluster without any class.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_model::Document;
use verbund_model::resource::{Cluster, Postgres, Workload};
use verbund_texts::{listed, t};

use crate::documents::document::manifests::is_for;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ClassKind {
    Ingress,
    Storage,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct MissingClass {
    pub kind: ClassKind,
    /// `None` for the cluster's default.
    pub name: Option<String>,
    /// The classes of this kind that the cluster has.
    found: BTreeSet<String>,
}

impl MissingClass {
    #[must_use]
    pub fn text(&self, cluster: &str) -> String {
        let found = listed(&self.found);
        match (self.kind, self.name.as_deref()) {
            (ClassKind::Ingress, None) => t!("class-no-ingress", cluster = cluster),
            (ClassKind::Storage, None) => t!("class-no-storage", cluster = cluster),
            (ClassKind::Ingress, Some(name)) => {
                t!("class-ingress", cluster = cluster, name = name, found = found)
            }
            (ClassKind::Storage, Some(name)) => {
                t!("class-storage", cluster = cluster, name = name, found = found)
            }
        }
    }
}

/// Returns the manifests that may need or define a class. Searching a text is faster than parsing it.
pub(crate) fn candidates(workload: &Workload) -> impl Iterator<Item = &Document> {
    let words = ["Ingress", "VolumeClaim", "volumeClaim", "torage"];
    let all = workload.spec.manifests.iter();
    all.filter(move |manifest| words.iter().any(|word| manifest.as_str().contains(word)))
}

/// Returns nothing for a cluster that has not been measured.
#[must_use]
pub fn missing(workload: &Workload, cluster: &Cluster) -> BTreeSet<MissingClass> {
    let Some(seen) = &cluster.observation else { return BTreeSet::new() };
    let mut objects: Vec<Value> = candidates(workload).map(Document::to_value).collect();
    objects.retain(|object| is_for(object, Some(cluster.name.as_str())));

    let lacks = |(kind, name): (ClassKind, Option<&str>)| {
        let (found, definition) = match kind {
            ClassKind::Ingress => (&seen.ingress_classes, "IngressClass"),
            ClassKind::Storage => (&seen.storage_classes, "StorageClass"),
        };
        let own = objects.iter().filter(|object| object["kind"] == definition);
        let own = own.filter_map(|object| object["metadata"]["name"].as_str());

        let mut all = found.iter().map(String::as_str).chain(own);
        let exists = all.any(|one| name.is_none_or(|name| name == one));
        (!exists).then(|| MissingClass {
            kind,
            name: name.map(str::to_owned),
            found: found.clone(),
        })
    };
    objects.iter().flat_map(needed).filter_map(lacks).collect()
}

/// Returns the classes that an object needs. `None` stands for the default.
fn needed(object: &Value) -> Vec<(ClassKind, Option<&str>)> {
    let spec = &object["spec"];
    let is_database =
        object["apiVersion"].as_str().is_some_and(|api| api.starts_with(Postgres::GROUP));

    let storage: Vec<Option<&str>> = match object["kind"].as_str() {
        Some("Ingress") => {
            // Controllers accept this annotation without an IngressClass.
            let is_annotated =
                object["metadata"]["annotations"]["kubernetes.io/ingress.class"].is_string();
            let name = spec["ingressClassName"].as_str();
            return Vec::from_iter(
                (name.is_some() || !is_annotated).then_some((ClassKind::Ingress, name)),
            );
        }
        Some("PersistentVolumeClaim") => of_claim(spec).into_iter().collect(),
        Some("StatefulSet") => items(&spec["volumeClaimTemplates"])
            .filter_map(|claim| of_claim(&claim["spec"]))
            .collect(),
        Some("Cluster") if is_database => {
            let tablespaces = items(&spec["tablespaces"]).map(|one| &one["storage"]);
            let all = tablespaces.chain([&spec["storage"], &spec["walStorage"]]);
            all.filter(|storage| storage.is_object()).filter_map(of_database).collect()
        }
        _ => Vec::new(),
    };
    storage.into_iter().map(|name| (ClassKind::Storage, name)).collect()
}

/// Returns `None` for a claim that binds an existing volume, and so needs no class.
fn of_claim(spec: &Value) -> Option<Option<&str>> {
    let name = spec["storageClassName"].as_str();
    (name != Some("") && spec["volumeName"].is_null() && spec["selector"].is_null()).then_some(name)
}

fn of_database(storage: &Value) -> Option<Option<&str>> {
    match storage["storageClass"].as_str() {
        Some(name) => (!name.is_empty()).then_some(Some(name)),
        None => of_claim(&storage["pvcTemplate"]),
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn objects_name_their_classes() {
        let object = |kind: &str, spec: Value| json!({ "apiVersion": "postgresql.cnpg.io/v1", "kind": kind, "spec": spec });
        let fast = || json!({ "storageClassName": "fast" });
        let storage = |name| (ClassKind::Storage, name);

        let table = [
            (
                object("Ingress", json!({ "ingressClassName": "nginx" })),
                vec![(ClassKind::Ingress, Some("nginx"))],
            ),
            (object("Ingress", json!({})), vec![(ClassKind::Ingress, None)]),
            (object("PersistentVolumeClaim", fast()), vec![storage(Some("fast"))]),
            (object("PersistentVolumeClaim", json!({ "storageClassName": "" })), vec![]),
            (object("PersistentVolumeClaim", json!({ "volumeName": "nfs" })), vec![]),
            (
                object(
                    "StatefulSet",
                    json!({ "volumeClaimTemplates": [{ "spec": fast() }, { "spec": {} }] }),
                ),
                vec![storage(Some("fast")), storage(None)],
            ),
            (
                object(
                    "Cluster",
                    json!({ "storage": { "storageClass": "db" }, "walStorage": { "pvcTemplate": fast() } }),
                ),
                vec![storage(Some("db")), storage(Some("fast"))],
            ),
        ];
        for (object, expected) in &table {
            assert_eq!(needed(object), *expected, "{object}");
        }
    }
}
