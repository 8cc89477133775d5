//! Reads the state of pods and their containers.

use std::net::IpAddr;

use serde_json::Value;
use verbund_agent_core::files::protocol::{CHECK_CONTAINER, CONTAINER};
use verbund_agent_core::role::{is_replica, is_standby_only};
use verbund_agent_core::{ObservedPod, hooks, names};

/// Converts a pod to the type that the agent's core uses.
pub fn observed(pod: &Value) -> ObservedPod {
    let metadata = &pod["metadata"];
    let epoch = metadata["annotations"][names::EPOCH]
        .as_str()
        .and_then(|epoch| epoch.parse().ok())
        .unwrap_or(0);
    let text = |value: &Value| value.as_str().filter(|text| !text.is_empty()).map(str::to_owned);
    let volumes = pod["spec"]["volumes"].as_array().into_iter().flatten();

    ObservedPod {
        name: metadata["name"].as_str().unwrap_or_default().to_owned(),
        epoch,
        is_replica: is_replica(pod),
        is_standby_only: is_standby_only(pod),
        terminating: is_terminating(pod),
        ended: has_ended(pod),
        succeeded: has_succeeded(pod),
        initializing: unfinished_init_container(pod).and_then(|container| text(&container["name"])),
        ready: is_ready(pod),
        had_no_lease: had_no_lease(pod),
        hook_run: hooks::run_of(pod).map(str::to_owned),
        revision: text(&metadata["labels"]["controller-revision-hash"]),
        confirmed: true,
        stranded: false,
        trouble: trouble(pod),
        node: text(&pod["spec"]["nodeName"]),
        node_address: text(&pod["status"]["hostIP"]),
        claims: volumes
            .filter_map(|one| text(&one["persistentVolumeClaim"]["claimName"]))
            .collect(),
    }
}

pub fn is_terminating(pod: &Value) -> bool {
    !pod["metadata"]["deletionTimestamp"].is_null()
}

/// Returns true if the pod was assigned to a node.
pub fn is_bound(pod: &Value) -> bool {
    !node(pod).is_empty()
}

/// Returns the name of a pod's node. Empty if it has none.
pub fn node(pod: &Value) -> &str {
    pod["spec"]["nodeName"].as_str().unwrap_or_default()
}

/// Returns the addresses of a pod. Omits that of its node, because forwarded connections use it too.
pub fn addresses(pod: &Value) -> Vec<IpAddr> {
    let is_live = ["Pending", "Running"].map(Some).contains(&pod["status"]["phase"].as_str());
    let all = pod["status"]["podIPs"].as_array();
    let own = all.filter(|_| is_live && pod["spec"]["hostNetwork"] != true).into_iter().flatten();
    own.filter_map(|one| one["ip"].as_str()?.parse().ok()).collect()
}

/// Returns true if a pod belongs to a StatefulSet, or to a `Cluster` of CloudNativePG.
pub fn is_stateful(pod: &Value) -> bool {
    let mut owners = pod["metadata"]["ownerReferences"].as_array().into_iter().flatten();
    owners.any(|owner| owner["kind"] == "StatefulSet" || owner["kind"] == "Cluster")
}

/// Returns true if a pod only copies files between the sites.
pub fn is_copier(pod: &Value) -> bool {
    is_replica(pod) && pod["metadata"]["labels"][names::FILES].is_string()
}

/// Returns true if the garbage collector has ended a pod, because its Node object was deleted.
pub fn is_given_up(pod: &Value) -> bool {
    let mut conditions = pod["status"]["conditions"].as_array().into_iter().flatten();
    conditions.any(|c| c["type"] == "DisruptionTarget" && c["reason"] == "DeletionByPodGC")
}

/// Returns true if the kubelet has confirmed that no container of the pod runs or can run again.
/// For that, the pod must be in a final phase, and each container that has a status must have
/// ended.
///
/// The kubelet sets that phase once all containers of a pod are down (since Kubernetes 1.27 also
/// for deleted pods). The garbage collector sets it too, for pods of lost nodes, but it does not
/// change the status of containers. A pod without a node that is being deleted never ran, because
/// the API server no longer assigns it to a node.
pub fn has_ended(pod: &Value) -> bool {
    if !is_bound(pod) {
        return is_terminating(pod);
    }
    let status = &pod["status"];
    if status["phase"] != "Succeeded" && status["phase"] != "Failed" {
        return false;
    }
    if is_given_up(pod) {
        return false;
    }
    let kinds = ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"];
    let mut statuses = kinds.iter().flat_map(|kind| status[*kind].as_array().into_iter().flatten());
    statuses.all(|container| !container["state"]["terminated"].is_null() || never_ran(container))
}

/// Returns true if a container of a pod in a final phase never started. Such a container is waiting
/// and has no ID.
fn never_ran(container: &Value) -> bool {
    !container["state"]["waiting"].is_null()
        && container["containerID"].as_str().is_none_or(str::is_empty)
}

/// The pod's phase follows only seconds later, and never if a sidecar was injected.
fn has_succeeded(pod: &Value) -> bool {
    let mut containers = pod["status"]["containerStatuses"].as_array().into_iter().flatten();
    let own = containers.find(|one| one["name"] == CONTAINER || one["name"] == CHECK_CONTAINER);
    pod["spec"]["restartPolicy"] == "Never"
        && own.is_some_and(|own| own["state"]["terminated"]["exitCode"] == 0)
}

fn unfinished_init_container(pod: &Value) -> Option<&Value> {
    let mut all = pod["status"]["initContainerStatuses"].as_array().into_iter().flatten();
    all.find(|container| {
        let state = &container["state"];
        state["running"].is_object()
            || state["terminated"]["exitCode"].as_i64().is_some_and(|code| code != 0)
    })
}

fn is_ready(pod: &Value) -> bool {
    let conditions = pod["status"]["conditions"].as_array().map_or(&[][..], Vec::as_slice);
    conditions.iter().any(|condition| condition["type"] == "Ready" && condition["status"] == "True")
}

/// Returns true if a container had no lease, and the kubelet delays its restart or has given the pod
/// up. Either its guard stopped the program, or the container was stopped while the guard waited.
fn had_no_lease(pod: &Value) -> bool {
    ["initContainerStatuses", "containerStatuses"].into_iter().any(|kind| {
        pod["status"][kind].as_array().into_iter().flatten().any(|container| {
            let says_so = |state: &str| {
                let message = container[state]["terminated"]["message"].as_str();
                message.is_some_and(|message| message.starts_with(names::NO_LEASE))
            };
            (container["state"]["waiting"]["reason"] == "CrashLoopBackOff" && says_so("lastState"))
                || (pod["status"]["phase"] == "Failed" && says_so("state"))
        })
    })
}

/// Reasons for which containers wait during a normal start.
const USUAL: [&str; 2] = ["ContainerCreating", "PodInitializing"];

/// Returns the problem of a pod in one sentence, or an empty text if it has none.
fn trouble(pod: &Value) -> String {
    let status = &pod["status"];
    for kind in ["initContainerStatuses", "containerStatuses"] {
        for container in status[kind].as_array().into_iter().flatten() {
            if let Some(text) = container_trouble(container) {
                return text;
            }
        }
    }
    let unscheduled = status["conditions"].as_array().into_iter().flatten();
    for condition in unscheduled {
        if condition["type"] == "PodScheduled" && condition["status"] == "False" {
            return sentence("not scheduled", condition);
        }
    }
    if status["phase"] == "Failed" { sentence("failed", status) } else { String::new() }
}

fn container_trouble(container: &Value) -> Option<String> {
    let name = container["name"].as_str().unwrap_or_default();
    let waiting = &container["state"]["waiting"];
    if let Some(reason) = waiting["reason"].as_str().filter(|reason| !USUAL.contains(reason)) {
        let last = &container["lastState"]["terminated"]["exitCode"];
        let last =
            last.as_i64().map(|code| format!(" (last exit code {code})")).unwrap_or_default();
        let what = format!("container {name}: {reason}{last}");
        return Some(match waiting["message"].as_str() {
            Some(message) if !message.is_empty() => format!("{what}: {}", short(message)),
            _ => what,
        });
    }

    let ended = &container["state"]["terminated"];
    match ended["exitCode"].as_i64() {
        None | Some(0) => None,
        Some(code) => Some(format!(
            "container {name}: {}, exit code {code}",
            ended["reason"].as_str().unwrap_or("ended")
        )),
    }
}

fn sentence(what: &str, of: &Value) -> String {
    let parts = [Some(what), of["reason"].as_str(), of["message"].as_str()];
    let parts: Vec<String> =
        parts.into_iter().flatten().filter(|part| !part.is_empty()).map(short).collect();
    parts.join(": ")
}

/// Limits texts that others wrote to 300 characters.
fn short(text: &str) -> String {
    text.chars().take(300).collect()
}

#[cfg(test)]
mod tests;
