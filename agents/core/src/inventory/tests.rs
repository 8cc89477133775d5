use std::sync::Arc;

use serde_json::json;

use super::*;
use crate::object::ObjectKey;
use crate::observed::ObservedObject;
use crate::{AgentAnswer, names};

fn observed(objects: &[(&str, &str, &str, Value)]) -> ObservedCopy {
    let one = |(version, kind, name, body): &(&str, &str, &str, Value)| {
        let mut body = body.clone();
        body["metadata"] =
            json!({ "labels": { names::WORKLOAD: "kfz" }, "annotations": { names::APPLIED: "1" } });
        let there = ObservedObject { live: Arc::new(body), ..ObservedObject::default() };
        (ObjectKey::new(version, kind, Some("kfz"), name), there)
    };
    ObservedCopy { objects: objects.iter().map(one).collect(), ..ObservedCopy::default() }
}

/// Returns a pod with the init container `migrate` and the container `web`.
fn pod(phase: &str, init: &Value, main: &Value) -> Value {
    let named = |name: &str, status: &Value| {
        let mut status = status.clone();
        status["name"] = name.into();
        [status]
    };
    let ready = if main["ready"] == true { "True" } else { "False" };
    json!({
        "metadata": { "name": "web-0" },
        "spec": { "initContainers": [{ "name": "migrate" }], "containers": [{ "name": "web", "image": "web:1" }] },
        "status": {
            "phase": phase, "conditions": [{ "type": "Ready", "status": ready }],
            "initContainerStatuses": named("migrate", init), "containerStatuses": named("web", main),
        },
    })
}

fn waiting(reason: &str) -> Value {
    json!({ "state": { "waiting": { "reason": reason } } })
}

fn ended(reason: &str, code: i64) -> Value {
    json!({ "state": { "terminated": { "reason": reason, "exitCode": code, "message": "geheim" } } })
}

fn running(ready: bool) -> Value {
    json!({ "ready": ready, "state": { "running": {} } })
}

fn owned(kind: &str, owner: &str, name: &str) -> Value {
    let mut pod = pod("Running", &ended("Completed", 0), &running(true));
    pod["metadata"] = json!({ "name": name, "ownerReferences": [{ "kind": kind, "name": owner, "controller": true }] });
    pod
}

#[test]
fn status_names_the_cause() {
    use Health::{Done, Failed, Ready, Waiting};
    let (done, next) = (ended("Completed", 0), waiting("PodInitializing"));
    let with = |field: &str, value: Value| {
        let mut pod = pod("Running", &done, &running(true));
        pod[field] = value;
        pod
    };
    let unscheduled =
        json!({ "type": "PodScheduled", "status": "False", "reason": "Unschedulable" });

    for (pod, health, status) in [
        (pod("Running", &done, &running(true)), Ready, "Running"),
        (pod("Running", &done, &running(false)), Waiting, "Running"),
        (pod("Pending", &done, &next), Waiting, "PodInitializing"),
        (pod("Pending", &running(false), &next), Waiting, "Init:0/1"),
        (pod("Pending", &ended("Error", 1), &next), Failed, "Init:Error"),
        (pod("Pending", &waiting("CrashLoopBackOff"), &next), Failed, "Init:CrashLoopBackOff"),
        (pod("Pending", &done, &waiting("ImagePullBackOff")), Failed, "ImagePullBackOff"),
        (pod("Running", &done, &waiting("CrashLoopBackOff")), Failed, "CrashLoopBackOff"),
        (pod("Running", &done, &ended("OOMKilled", 137)), Failed, "OOMKilled"),
        (pod("Failed", &done, &ended("", 3)), Failed, "ExitCode:3"),
        (pod("Succeeded", &done, &done), Done, "Completed"),
        (with("status", json!({ "conditions": [unscheduled] })), Failed, "Unschedulable"),
        (with("status", json!({ "phase": "Failed", "reason": "Evicted" })), Failed, "Evicted"),
        (with("metadata", json!({ "deletionTimestamp": "now" })), Waiting, "Terminating"),
        (json!({}), Waiting, "Pending"),
    ] {
        let read = LivePod::of(&pod);
        assert_eq!((read.health, read.status.as_str()), (health, status), "{pod}");
    }
}

#[test]
fn sidecar_counts_as_a_container() {
    let mut sidecar = running(true);
    sidecar["restartCount"] = 2.into();
    let mut body = pod("Running", &sidecar, &running(true));
    body["spec"]["initContainers"][0]["restartPolicy"] = "Always".into();

    let read = LivePod::of(&body);
    assert_eq!((read.health, read.restarts), (Health::Ready, 2));
    assert_eq!(read.ready, ReadyCount { ready: 2, wanted: 2 });
}

#[test]
fn restarted_container_keeps_the_reason_of_its_last_exit() {
    let mut main = running(true);
    (main["lastState"], main["restartCount"]) =
        (ended("OOMKilled", 137)["state"].clone(), 4.into());

    let read = LivePod::of(&pod("Running", &ended("Completed", 0), &main));
    let exit = ContainerExit { reason: "OOMKilled".to_owned(), code: 137 };
    assert_eq!((read.restarts, read.containers[1].exit.as_ref()), (4, Some(&exit)));
}

#[test]
fn pods_are_listed_under_their_owners() {
    let observed = observed(&[
        ("apps/v1", "Deployment", "web", json!({})),
        ("apps/v1", "Deployment", "web-admin", json!({})),
        ("batch/v1", "CronJob", "backup", json!({})),
        ("batch/v1", "Job", "backup-1", json!({})),
    ]);
    let pods = [
        owned("ReplicaSet", "web-5d9c", "a"),
        owned("ReplicaSet", "web-admin-77f", "b"),
        owned("Job", "backup-29000000", "c"),
        owned("Job", "backup-1", "d"),
        owned("Cluster", "db", "e"),
        json!({ "metadata": { "name": "f" } }),
    ];

    let objects = Inventory::of("kfz", &observed, &pods).objects;
    let lines = objects.iter().flat_map(|one| {
        one.pods.iter().map(move |pod| format!("{} {} {}", pod.name, one.kind, one.name))
    });
    let mut lines: Vec<String> = lines.collect();
    lines.sort();
    let wanted = "a Deployment web, b Deployment web-admin, c CronJob backup, d Job backup-1, e Cluster db, f Pod f";
    assert_eq!(lines.join(", "), wanted);
}

#[test]
fn content_of_secrets_and_output_of_containers_are_left_out() {
    let observed = observed(&[("v1", "Secret", "zugang", json!({ "data": { "a": "geheim" } }))]);
    let mut failed = pod("Failed", &ended("Completed", 0), &ended("Error", 1));
    failed["spec"]["containers"][0]["env"] = json!([{ "name": "PASSWORD", "value": "geheim" }]);

    let text = json!(Inventory::of("kfz", &observed, &[failed])).to_string();
    assert!(
        text.contains("zugang") && text.contains("web:1") && !text.contains("geheim"),
        "{text}"
    );
}

#[test]
fn bounded_answer_keeps_the_failed_pod() {
    let mut pods: Vec<Value> =
        (0..1_000).map(|at| owned("Job", &format!("j{}", at % 10), &format!("p{at}"))).collect();
    pods[999]["status"]["containerStatuses"][0]["state"] = waiting("ErrImagePull")["state"].clone();

    let answer = AgentAnswer::Pods(vec![Inventory::of("kfz", &ObservedCopy::default(), &pods)]);
    let AgentAnswer::Pods(found) = answer.bounded(2_000) else { unreachable!() };
    let Inventory { objects, omitted, .. } = &found[0];
    assert_eq!(objects[0].pods[0].name, "p999");
    assert_eq!(omitted + objects.iter().map(|one| 1 + one.pods.len() as u64).sum::<u64>(), 1_010);
}
