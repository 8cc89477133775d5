//! Checks the values of Verbund's own annotations. Agents do not refuse these mistakes, so that
//! they keep running the workloads that are already in the log.

use serde_json::Value;
use verbund_agent_core::claims::Way;
use verbund_agent_core::claims::databases::FILES;
use verbund_agent_core::deletion::may_own_data;
use verbund_agent_core::files::User;
use verbund_agent_core::names;
use verbund_agent_core::role::Role;
use verbund_model::ClusterName;
use verbund_texts::t;

use super::{faults, leftovers, suite};

/// Fails with every annotation that would have no effect, or would delete data.
pub fn check(objects: &[Value]) -> Result<(), String> {
    faults::all(objects.iter().flat_map(mistakes).collect())
}

fn mistakes(object: &Value) -> Vec<String> {
    let annotations = &object["metadata"]["annotations"];

    let mut all = Vec::new();
    for name in names::IN_MANIFESTS.into_iter().chain([names::HOOK_REMOVE]) {
        let Some(value) = annotations.get(name) else { continue };
        if let Some(allowed) = unmet(name, value.as_str()) {
            let problem = t!("manifest-not-allowed", found = value.to_string(), allowed = allowed);
            all.push(format!(
                "{}: metadata.annotations.{name}: {problem}",
                leftovers::label(object)
            ));
        }
    }

    if annotations[names::REPLACE] == "true" && is_deleted_with_data(object) {
        all.push(t!("annotation-replace", object = leftovers::label(object)));
    }
    all
}

/// Returns the allowed values of an annotation, unless `value` is one of them.
fn unmet(name: &str, value: Option<&str>) -> Option<String> {
    let one_of = |allowed: &[&str]| {
        let quoted: Vec<String> = allowed.iter().map(|word| format!("\"{word}\"")).collect();
        (!value.is_some_and(|value| allowed.contains(&value))).then(|| quoted.join(", "))
    };
    let is_list_of = |is_valid: fn(&str) -> bool| {
        value.is_some_and(|value| {
            value.split(',').map(str::trim).filter(|item| !item.is_empty()).all(is_valid)
        })
    };

    match name {
        names::PRUNE | names::REPLACE | names::TAKE_OVER | names::HOOK_REMOVE => {
            one_of(&["true", "false"])
        }
        names::DATA => one_of(&[&Way::ALL.map(|(word, _)| word)[..], &[FILES]].concat()),
        names::ROLE => one_of(&Role::ALL.map(|(word, _)| word)),
        names::CLUSTERS if !is_list_of(|name| name.parse::<ClusterName>().is_ok()) => {
            Some(t!("annotation-clusters"))
        }
        names::IGNORE if !is_list_of(is_field) => Some(t!("annotation-fields")),
        names::STAGE if !value.is_some_and(suite::is_stage) => Some(t!("annotation-stage")),
        names::FILES_USER if value.and_then(User::parse).is_none() => {
            Some(t!("pod-security-files-user"))
        }
        _ => None,
    }
}

/// Returns true for a JSON pointer, or for names with dots between them.
fn is_field(field: &str) -> bool {
    let is_name = |name: &str| !name.is_empty() && !name.contains(['[', '*', ';', '$', '\\']);
    !field.contains(char::is_whitespace)
        && (field.starts_with('/') || field.split('.').all(is_name))
}

/// Returns true if replacing an object may delete data. A StatefulSet is deleted without its pods
/// and claims.
fn is_deleted_with_data(object: &Value) -> bool {
    may_own_data(object) && object["kind"] != "StatefulSet"
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn checked(api: &str, kind: &str, name: &str, value: Value) -> Result<(), String> {
        let metadata = json!({ "name": "belege", "annotations": { name: value } });
        check(&[json!({ "apiVersion": api, "kind": kind, "metadata": metadata })])
    }

    #[test]
    fn unknown_value_is_refused_with_the_allowed_ones() {
        for (name, right, wrong) in [
            (names::PRUNE, "false", json!("disabled")),
            (names::PRUNE, "true", json!("False")),
            (names::PRUNE, "false", json!(false)),
            (names::REPLACE, "true", json!("yes")),
            (names::TAKE_OVER, "true", Value::Null),
            (names::DATA, "disposable", json!("cache")),
            (names::FILES_USER, "1000:1000", json!("git")),
            (names::ROLE, "both", json!("all")),
            (names::STAGE, "2,web,wait", json!("production")),
            (names::CLUSTERS, "nord-1,nord-2", json!("nord-1 nord-2")),
            (names::IGNORE, "spec.replicas", json!(".spec.replicas")),
            (names::IGNORE, "/spec/ports/0/nodePort", json!("spec.ports[0].nodePort")),
        ] {
            assert_eq!(checked("v1", "Service", name, right.into()), Ok(()));

            let refusal = checked("v1", "Service", name, wrong.clone()).unwrap_err();
            for part in ["Service belege", name, &wrong.to_string(), right] {
                assert!(refusal.contains(part), "{part} is missing: {refusal}");
            }
        }
    }

    #[test]
    fn replace_is_refused_where_it_may_delete_data() {
        for (api, kind, is_refused) in [
            ("v1", "PersistentVolumeClaim", true),
            ("v1", "PersistentVolume", true),
            ("apiextensions.k8s.io/v1", "CustomResourceDefinition", true),
            ("postgresql.cnpg.io/v1", "Cluster", true),
            ("apps/v1", "StatefulSet", false),
            ("route.openshift.io/v1", "Route", false),
            ("apps/v1", "Deployment", false),
        ] {
            let result = checked(api, kind, names::REPLACE, "true".into());
            assert_eq!(result.is_err(), is_refused, "{kind}");
            assert_eq!(checked(api, kind, names::REPLACE, "false".into()), Ok(()));
        }
    }
}
