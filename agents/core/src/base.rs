//! Objects that the agent creates for every workload: the namespace with its Pod Security level,
//! a quota, default resource requests, NetworkPolicies that deny by default, and the ServiceAccount
//! through which the agent acts.

use serde_json::{Map, Value, json};
use verbund_model::resource::{Amounts, FenceLevel};

use crate::desired::DesiredCopy;
use crate::facts::Facts;
use crate::object::{Object, ObjectKey, Origin, owner};
use crate::requests::AgentRequest;
use crate::settings::Settings;
use crate::{manifest, names};

#[must_use]
pub fn namespace_key(workload: &str) -> ObjectKey {
    ObjectKey::new("v1", "Namespace", None, workload)
}

#[must_use]
pub fn quota_key(workload: &str) -> ObjectKey {
    ObjectKey::new("v1", "ResourceQuota", Some(workload), names::QUOTA)
}

#[must_use]
pub fn namespace(facts: &Facts) -> Object {
    Object::seal(namespace_key(&facts.workload), Origin::Base, namespace_body(facts))
}

fn namespace_body(facts: &Facts) -> Value {
    let mut labels = owner(&facts.workload);
    for mode in ["enforce", "warn"] {
        labels.insert(format!("{}{mode}", names::POD_SECURITY), facts.pod_security.as_str().into());
    }
    labels.insert(names::FENCE.to_owned(), facts.fence.clone().into());
    labels.insert(names::FENCED.to_owned(), facts.fenced.to_string().into());
    labels.insert(names::STANDBY.to_owned(), facts.standby.to_string().into());

    let mut body = json!({
        "apiVersion": "v1",
        "kind": "Namespace",
        "metadata": {
            "name": facts.workload,
            "labels": labels,
            "annotations": {
                names::ORGANISATION: facts.organisation,
                names::EPOCH: facts.epoch.to_string(),
                names::STOPPED_EPOCH: facts.stopped.to_string(),
                names::GENERATION: facts.generation.to_string(),
                names::STOP_BUDGET: facts.stop_budget.to_string(),
            },
        },
    });

    for (name, value) in [(names::IMAGES, &facts.images), (names::MIRROR, &facts.mirror)] {
        if !value.is_empty() {
            body["metadata"]["annotations"][name] = value.as_str().into();
        }
    }
    if !facts.federation.is_empty() {
        let annotations = &mut body["metadata"]["annotations"];
        annotations[names::FEDERATION] = facts.federation.as_str().into();
        annotations[names::FEDERATION_GENERATION] = facts.federation_generation.to_string().into();
    }
    if facts.cut_off > 0 {
        body["metadata"]["annotations"][names::CUT_OFF] = facts.cut_off.to_string().into();
    }
    if facts.orphan {
        body["metadata"]["annotations"][names::ORPHAN] = "true".into();
    }

    body
}

/// Returns the namespace with the labels and annotations that the manifests set for it.
#[must_use]
pub fn namespace_of(facts: &Facts, copy: &DesiredCopy) -> Object {
    let mut body = namespace_body(facts);
    let given = manifest::of_namespace(copy).unwrap_or_default();
    for field in ["labels", "annotations"] {
        let is_ours =
            |name: &str| name.starts_with(names::PREFIX) || name.starts_with(names::POD_SECURITY);
        for (name, value) in
            given[field].as_object().into_iter().flatten().filter(|(name, _)| !is_ours(name))
        {
            if let Some(own) = body["metadata"][field].as_object_mut() {
                own.entry(name.clone()).or_insert_with(|| value.clone());
            }
        }
    }
    Object::seal(namespace_key(&facts.workload), Origin::Base, body)
}

/// Returns the quota: twice the resources of one copy, so that a rolling update fits. Without
/// `amounts`, the namespace is fenced, and no pods are allowed.
#[must_use]
pub fn quota(workload: &str, amounts: Option<&Amounts>) -> Object {
    let mut hard = Map::new();
    match amounts {
        None => drop(hard.insert("pods".to_owned(), "0".into())),
        Some(amounts) => {
            let pods = if amounts.pods == 0 { 1000 } else { amounts.pods.saturating_mul(2) };
            hard.insert("pods".to_owned(), pods.to_string().into());
            if amounts.cpu_millis > 0 {
                hard.insert(
                    "requests.cpu".to_owned(),
                    format!("{}m", amounts.cpu_millis.saturating_mul(2)).into(),
                );
            }
            if amounts.memory_bytes > 0 {
                let twice = amounts.memory_bytes.saturating_mul(2);
                hard.insert("requests.memory".to_owned(), twice.to_string().into());
            }
            if amounts.storage_bytes > 0 {
                hard.insert(
                    "requests.storage".to_owned(),
                    amounts.storage_bytes.to_string().into(),
                );
            }
            for (name, amount) in &amounts.extended {
                hard.insert(format!("requests.{name}"), amount.to_string().into());
            }
        }
    }

    sealed(workload, "v1", "ResourceQuota", names::QUOTA, json!({ "spec": { "hard": hard } }))
}

/// Returns everything except namespace and quota, in the order of application.
#[must_use]
pub fn rest(copy: &DesiredCopy, settings: &Settings) -> Vec<Object> {
    let workload = copy.workload.as_str();
    let limits = json!({ "spec": { "limits": [
        { "type": "Container", "defaultRequest": AgentRequest::DEFAULT.to_value() }
    ] } });
    let deny = json!({ "spec": { "podSelector": {}, "policyTypes": ["Ingress", "Egress"] } });
    let account = json!({ "automountServiceAccountToken": false });

    vec![
        sealed(workload, "v1", "LimitRange", names::LIMITS, limits),
        sealed(workload, "networking.k8s.io/v1", "NetworkPolicy", names::DEFAULT_DENY, deny),
        sealed(
            workload,
            "networking.k8s.io/v1",
            "NetworkPolicy",
            names::BASE_EGRESS,
            egress(copy, settings),
        ),
        sealed(workload, "v1", "ServiceAccount", names::SERVICE_ACCOUNT, account),
        role_binding(workload),
    ]
}

/// Returns the binding that gives the agent's ServiceAccount its rights in the namespace.
#[must_use]
pub fn role_binding(workload: &str) -> Object {
    let binding = json!({
        "roleRef": { "apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": names::WORKLOAD_ROLE },
        "subjects": [{ "kind": "ServiceAccount", "name": names::SERVICE_ACCOUNT, "namespace": workload }],
    });
    sealed(workload, "rbac.authorization.k8s.io/v1", "RoleBinding", names::ROLE_BINDING, binding)
}

/// Returns the ConfigMap from which a workload can read its epoch and its cluster.
#[must_use]
pub fn epoch_config(copy: &DesiredCopy, cluster: &str) -> Object {
    let workload = copy.workload.as_str();
    let data = json!({ "data": { "workload": workload, "epoch": copy.epoch.to_string(), "cluster": cluster } });
    sealed(workload, "v1", "ConfigMap", names::EPOCH_CONFIG, data)
}

/// Ports of name servers. Many networks apply a policy only after they have replaced the address of
/// a Service by that of a pod. There, OpenShift's name servers listen on port 5353, and Gardener's
/// on 8053.
pub(crate) const NAME_SERVERS: [u16; 3] = [53, 5353, 8053];

/// Allows name servers and, at fence level `guard`, the agent's guard desk.
fn egress(copy: &DesiredCopy, settings: &Settings) -> Value {
    let both =
        |port: u16| ["UDP", "TCP"].map(|protocol| json!({ "protocol": protocol, "port": port }));
    let mut rules =
        vec![json!({ "ports": NAME_SERVERS.into_iter().flat_map(both).collect::<Vec<_>>() })];
    if copy.fence() == Some(FenceLevel::Guard) {
        let port = |port: u16| json!({ "protocol": "UDP", "port": port });
        let ports: Vec<Value> = settings.guard_ports().into_iter().map(port).collect();
        if !ports.is_empty() {
            rules.push(json!({ "ports": ports }));
        }
    }
    json!({ "spec": { "podSelector": {}, "policyTypes": ["Egress"], "egress": rules } })
}

fn sealed(workload: &str, api: &str, kind: &str, name: &str, mut body: Value) -> Object {
    body["apiVersion"] = api.into();
    body["kind"] = kind.into();
    body["metadata"] = json!({ "name": name, "namespace": workload, "labels": owner(workload) });
    Object::seal(ObjectKey::new(api, kind, Some(workload), name), Origin::Base, body)
}
