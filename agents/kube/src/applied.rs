//! Detects changes that other managers make to the agent's objects. For every field, the API server
//! records the last writer (`managedFields`). Its answer to an apply shows which fields belong to
//! the agent. As long as that stays the same, the fields are unchanged. Values are not compared, so
//! versions, defaults, quantities and webhooks do not look like changes.

use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use serde_json::{Value, json};
use verbund_agent_core::{ObjectKey, Since, names};
use verbund_model::WorkloadName;

/// The tools from which objects are taken over.
const FORMER_MANAGERS: [&str; 6] = [
    "helm",
    "argocd-controller",
    "kustomize-controller",
    "helm-controller",
    "kubectl-client-side-apply",
    "before-first-apply",
];

/// Group, kind, namespace and name. The version is not included, because all versions show the same
/// object.
type Identity = (String, String, Option<String>, String);

/// The fields that belonged to the agent after each apply of this run, as the API server returned
/// them.
#[derive(Default)]
pub struct Applied(Mutex<HashMap<Identity, Box<str>>>);

impl Applied {
    /// Records the API server's answer to an apply.
    pub fn note(&self, key: &ObjectKey, answer: &Value) {
        self.lock().insert(identity(key), owned(answer).to_string().into());
    }

    /// Returns whether another manager has changed an object since it was applied.
    pub fn since(&self, key: &ObjectKey, live: &Value) -> Since {
        let before = match self.lock().get(&identity(key)) {
            None => return Since::Unknown,
            Some(before) if **before == *owned(live).to_string() => return Since::Kept,
            Some(before) => before.clone(),
        };
        let before: Value = serde_json::from_str(&before).unwrap_or_default();
        let mut path = Vec::new();
        if lost(&before, owned(live), &mut path) {
            Since::Changed { field: path.join(".") }
        } else {
            Since::Kept
        }
    }

    /// Returns true if a field belongs to the agent. The field is given as a JSON pointer. Items of
    /// lists have no such pointers, and count as fields of others.
    pub fn is_own(live: &Value, pointer: &str) -> bool {
        let mut parts = pointer
            .split('/')
            .skip(1)
            .map(|part| format!("f:{}", part.replace("~1", "/").replace("~0", "~")));
        parts.try_fold(owned(live), |fields, part| fields.get(&part)).is_some()
    }

    pub fn forget(&self, key: &ObjectKey) {
        self.lock().remove(&identity(key));
    }

    /// Forgets all objects in a workload's namespace.
    pub fn forget_namespace(&self, workload: &WorkloadName) {
        self.lock()
            .retain(|(_, _, namespace, _), _| namespace.as_deref() != Some(workload.as_str()));
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<Identity, Box<str>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns a patch that ends the claims of deployment tools to an object's fields, if there are any.
/// A field that one of them still shares with the agent would stay when it leaves the manifest.
pub fn without_former_managers(live: &Value) -> Option<Value> {
    let entries = live["metadata"]["managedFields"].as_array()?;
    let is_former = |entry: &&Value| FORMER_MANAGERS.iter().any(|name| entry["manager"] == *name);

    let kept: Vec<&Value> = entries.iter().filter(|entry| !is_former(entry)).collect();
    (kept.len() < entries.len()).then(|| json!({ "metadata": { "managedFields": kept } }))
}

fn identity(key: &ObjectKey) -> Identity {
    let (group, kind, namespace, name) = key.identity();
    (group.to_owned(), kind.to_owned(), namespace.map(str::to_owned), name.to_owned())
}

/// Returns the fields that belong to the agent since its last apply.
fn owned(live: &Value) -> &Value {
    let entries = live["metadata"]["managedFields"].as_array();
    let is_ours = |entry: &&Value| {
        entry["manager"] == names::FIELD_MANAGER
            && entry["operation"] == "Apply"
            && entry["subresource"].is_null()
    };
    entries.into_iter().flatten().find(is_ours).map_or(&Value::Null, |entry| &entry["fieldsV1"])
}

/// Returns true if `now` lacks a field of `before`. The location of the field is then in `path`.
fn lost(before: &Value, now: &Value, path: &mut Vec<String>) -> bool {
    before.as_object().into_iter().flatten().filter(|(name, _)| *name != ".").any(
        |(name, within)| {
            path.push(readable(name));
            let is_lost = now.get(name).is_none_or(|now| lost(within, now, path));
            if !is_lost {
                path.pop();
            }
            is_lost
        },
    )
}

/// `f:replicas` is a field, `k:{"name":"web"}` a list item by its key, and `v:"a"` a list item by
/// its value.
fn readable(name: &str) -> String {
    match name.split_once(':') {
        Some(("f", field)) => field.to_owned(),
        Some((_, item)) => format!("[{item}]"),
        None => name.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn live(fields: &Value) -> Value {
        json!({ "metadata": { "managedFields": [
            { "manager": "kube-controller-manager", "operation": "Update", "fieldsV1": { "f:status": {} } },
            { "manager": "verbund", "operation": "Apply", "fieldsV1": fields },
        ] } })
    }

    fn since(after_apply: &Value, later: &Value) -> Since {
        let (applied, key) =
            (Applied::default(), ObjectKey::new("apps/v1", "Deployment", Some("a"), "web"));
        assert_eq!(applied.since(&key, &live(later)), Since::Unknown);
        applied.note(&key, &live(after_apply));
        // Another version shows the same object.
        applied.since(&ObjectKey::new("apps/v1beta1", "Deployment", Some("a"), "web"), &live(later))
    }

    #[test]
    fn reports_the_field_that_another_manager_took_over() {
        let mounts = json!({ "k:{\"mountPath\":\"/a\"}": { ".": {}, "f:name": {} }, "k:{\"mountPath\":\"/b\"}": { ".": {}, "f:name": {} } });
        let all = json!({ "f:spec": { "f:replicas": {}, "f:volumeMounts": mounts } });
        assert_eq!(since(&all, &all), Since::Kept);
        let scaled = json!({ "f:spec": { "f:volumeMounts": mounts } });
        assert_eq!(since(&all, &scaled), Since::Changed { field: "spec.replicas".to_owned() });
        let mut removed = all.clone();
        removed["f:spec"]["f:volumeMounts"]
            .as_object_mut()
            .unwrap()
            .remove("k:{\"mountPath\":\"/b\"}");
        let field = "spec.volumeMounts.[{\"mountPath\":\"/b\"}]".to_owned();
        assert_eq!(since(&all, &removed), Since::Changed { field });
    }

    #[test]
    fn object_without_managed_fields_counts_as_unchanged() {
        assert_eq!(since(&Value::Null, &Value::Null), Since::Kept);
    }

    #[test]
    fn removed_object_is_forgotten() {
        let (applied, key) =
            (Applied::default(), ObjectKey::new("v1", "ConfigMap", Some("a"), "x"));
        let of_cluster = ObjectKey::new("v1", "PersistentVolume", None, "x");
        let object = live(&json!({ "f:data": {} }));
        for key in [&key, &of_cluster] {
            applied.note(key, &object);
        }
        applied.forget_namespace(&WorkloadName::new("a").unwrap());
        assert_eq!(applied.since(&key, &object), Since::Unknown);
        assert_eq!(applied.since(&of_cluster, &object), Since::Kept);
        applied.forget(&of_cluster);
        assert_eq!(applied.since(&of_cluster, &object), Since::Unknown);
    }
}
