//! Checks roles and tokens: a workload must not get rights with which it could undo its own
//! fencing.

use serde_json::Value;

use super::{Faults, Problem};
use crate::names;
use crate::object::ObjectKey;

/// Verbs that change something.
const WRITES: [&str; 7] =
    ["*", "create", "update", "patch", "delete", "deletecollection", "escalate"];
/// Resources with which a workload could undo its own fencing or get the agent's rights. The status
/// of a quota is protected, too, because the API server admits pods by it.
const PROTECTED: [&str; 6] = [
    "resourcequotas",
    "resourcequotas/status",
    "serviceaccounts/token",
    "namespaces",
    "namespaces/status",
    "namespaces/finalize",
];

/// Checks roles, and Secrets that contain tokens.
pub(super) fn judge(key: &ObjectKey, body: &Value, faults: &mut Faults<'_>) {
    match (key.kind.group.as_str(), key.kind.kind.as_str()) {
        ("rbac.authorization.k8s.io", "Role" | "ClusterRole") => role(body, faults),
        ("", "Secret") if is_agent_token(body) => {
            faults.add("metadata.annotations", Problem::AgentAccount);
        }
        _ => {}
    }
}

fn is_agent_token(body: &Value) -> bool {
    let account = &body["metadata"]["annotations"]["kubernetes.io/service-account.name"];
    body["type"] == "kubernetes.io/service-account-token" && account == names::SERVICE_ACCOUNT
}

fn role(body: &Value, faults: &mut Faults<'_>) {
    for (number, rule) in body["rules"].as_array().into_iter().flatten().enumerate() {
        let words =
            |field: &str| rule[field].as_array().into_iter().flatten().filter_map(Value::as_str);
        let has = |field: &str, wanted: &[&str]| words(field).any(|found| wanted.contains(&found));
        let reaches = |held: &&str| words("resources").any(|resource| covers(resource, held));
        if has("verbs", &WRITES) && has("apiGroups", &["", "*"]) && PROTECTED.iter().any(reaches) {
            faults.add(format!("rules[{number}]"), Problem::Rights);
        }
    }
}

/// Returns true if a rule's `resource` covers `held`, by the rules of the API server: `*` covers
/// everything, `*/status` covers the status of every resource, and a resource without a subresource
/// covers only itself.
fn covers(resource: &str, held: &str) -> bool {
    let subresource = held.split_once('/').map(|(_, subresource)| subresource);
    resource == "*"
        || resource == held
        || (subresource.is_some() && resource.strip_prefix("*/") == subresource)
}
