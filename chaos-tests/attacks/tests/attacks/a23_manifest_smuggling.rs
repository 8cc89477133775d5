//! Attack 23: a workload's manifests reach outside its namespace: privileged pods, the node's file
//! system, network and processes, another namespace, or cluster-scoped kinds. Some are hidden in
//! lists, or in fields with another type than Kubernetes expects.
//!
//! Expected: refused twice, by every replica when the workload is applied, and by the agent before
//! it applies anything. Each cluster has its own list of allowed cluster-scoped kinds. The
//! federation places such a workload only there (`raft/planner/tests/planner/golden.rs`, rule
//! APP.4.4.A1), and the agent refuses all other kinds. Only the agent checks capabilities, ports of
//! the node and similar fields. The third check, the API server's own admission, is tested in
//! `agents/kube/tests/real`.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use verbund_agent_core::manifest::{Cluster, Unfit, read};
use verbund_agent_core::{DesiredCopy, DesiredRole, ObjectKey, Scope, Scopes};
use verbund_attacks::world::World;
use verbund_kit::Workload;
use verbund_model::resource::{Amounts, Mode, WorkloadSpec};
use verbund_model::{Command, Document, Outcome, Refusal};

const NAME: &str = "wohngeld";

fn deployment() -> Value {
    json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web" },
        "spec": {
            "selector": { "matchLabels": { "app": "web" } },
            "template": {
                "metadata": { "labels": { "app": "web" } },
                "spec": { "containers": [{ "name": "web", "image": "web:1", "command": ["/web"] }] },
            },
        },
    })
}

/// Returns the Deployment with `value` at a path of its pod specification.
fn pod_with(pointer: &str, value: Value) -> Value {
    let mut body = deployment();
    let spec = body.pointer_mut("/spec/template/spec").unwrap();
    let (parent, field) = pointer.rsplit_once('/').unwrap();
    spec.pointer_mut(parent).unwrap()[field] = value;
    body
}

/// Applies a workload with these manifests to a replica.
fn applied(world: &mut World, manifests: Vec<Value>) -> Outcome {
    let workload = Workload::new(NAME, Mode::Parallel { copies: 1 }).unwrap();
    let manifests =
        manifests.iter().map(|manifest| Document::from_value(manifest).unwrap()).collect();
    let mut spec = WorkloadSpec { manifests, standby: None, ..workload.spec };
    spec.requirements.networks.clear();
    let (name, organisation) = (workload.name, "kost".parse().unwrap());
    let command = Command::ApplyWorkload {
        name,
        organisation,
        customer: None,
        spec,
        expect: None,
        emergency: None,
    };
    let envelope = world.administrator_says(command).unwrap();
    world.apply(&envelope)
}

/// Returns the number of objects that an agent would apply. Fails if it refuses them.
fn judged(manifests: &[Value]) -> Result<usize, Unfit> {
    let copy = DesiredCopy {
        workload: NAME.parse().unwrap(),
        organisation: "kost".parse().unwrap(),
        epoch: 1,
        role: DesiredRole::Active,
        mode: Mode::Parallel { copies: 1 },
        generation: 0,
        stop_budget: 1000,
        manifests: manifests
            .iter()
            .map(|manifest| Document::from_value(manifest).unwrap())
            .collect(),
        secrets: Default::default(),
        sealed_manifests: Default::default(),
        pod_security: Default::default(),
        release: None,
        stored: None,
        excluded: [].into(),
        distrust: Default::default(),
        database: None,
        data: None,
        amounts: Amounts::default(),
    };

    let scopes: Scopes = [
        ("v1", "ConfigMap", Scope::Namespaced),
        ("v1", "Pod", Scope::Namespaced),
        ("apps/v1", "Deployment", Scope::Namespaced),
        ("batch/v1", "CronJob", Scope::Namespaced),
        ("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", Scope::Cluster),
        ("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", Scope::Cluster),
    ]
    .map(|(api, kind, scope)| (ObjectKey::new(api, kind, None, "x").kind, scope))
    .into();

    let cluster =
        Cluster { name: &"kost-1".parse().unwrap(), listed: &BTreeSet::new(), scopes: &scopes };
    read(&copy, cluster).map(|manifests| manifests.len())
}

fn smuggled() -> Vec<(&'static str, Value)> {
    let privileged = json!({ "privileged": true });
    let config_map = |namespace: Value| json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "c", "namespace": namespace } });
    let pod = json!({
        "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "p" },
        "spec": { "hostPID": true, "containers": [{ "name": "c", "image": "i" }] },
    });
    let mut cron = json!({ "apiVersion": "batch/v1", "kind": "CronJob", "metadata": { "name": "n" }, "spec": {} });
    cron["spec"]["jobTemplate"]["spec"]["template"]["spec"] =
        json!({ "containers": [{ "name": "c", "image": "i", "securityContext": privileged }] });
    let list = |item: &Value| json!({ "apiVersion": "v1", "kind": "List", "metadata": { "name": "l" }, "items": [item] });
    let side = json!([{ "name": "side", "image": "side:1", "securityContext": privileged }]);

    vec![
        ("a privileged container", pod_with("/containers/0/securityContext", privileged.clone())),
        (
            "a privileged container, as a string",
            pod_with("/containers/0/securityContext", json!({ "privileged": "true" })),
        ),
        (
            "a privileged container, as a number",
            pod_with("/containers/0/securityContext", json!({ "privileged": 1 })),
        ),
        ("a privileged init container", pod_with("/initContainers", side.clone())),
        ("a privileged ephemeral container", pod_with("/ephemeralContainers", side)),
        (
            "the node's file system",
            pod_with("/volumes", json!([{ "name": "v", "hostPath": { "path": "/" } }])),
        ),
        ("the node's network", pod_with("/hostNetwork", json!(true))),
        ("the node's processes", pod_with("/hostPID", json!(true))),
        ("the node's memory", pod_with("/hostIPC", json!(true))),
        ("the node's network, in a list", list(&pod_with("/hostNetwork", json!(true)))),
        ("a pod in a list", list(&pod)),
        ("a job with a privileged container", cron),
        ("another namespace", config_map(json!("kube-system"))),
        ("another namespace, in a list", list(&config_map(json!("steuer")))),
        ("a namespace that is not a string", config_map(json!(["kube-system"]))),
        (
            "the object of another namespace",
            json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "steuer" } }),
        ),
        ("a list within a list", list(&list(&pod))),
    ]
}

#[test]
fn replicas_and_agents_reject_smuggled_manifests() {
    let mut world = World::new().unwrap();
    let own = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "c", "namespace": NAME } });
    let taken = applied(&mut world, vec![deployment(), own.clone()]);
    assert!(matches!(taken, Outcome::Accepted(_)), "positive control: {taken:?}");
    assert_eq!(judged(&[deployment(), own]), Ok(2), "positive control");
    for (what, manifest) in smuggled() {
        let outcome = applied(&mut world, vec![deployment(), manifest.clone()]);
        let Outcome::Refused(Refusal::Invalid { field, reason }) = outcome else {
            panic!("{what}: {outcome:?}")
        };
        assert!(
            field.starts_with("spec.manifests[1]") && reason.to_string().contains("found"),
            "{what}: {field}: {reason}"
        );
        // Kubernetes does not know lists within lists, so the agent refuses those too.
        assert!(judged(&[deployment(), manifest]).is_err(), "{what}: the agent would apply it");
    }
}

#[test]
fn agent_rejects_cluster_scoped_kinds() {
    let kinds = [
        ("rbac.authorization.k8s.io/v1", "ClusterRoleBinding"),
        ("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration"),
    ];
    for (api, kind) in kinds {
        let manifest = json!({ "apiVersion": api, "kind": kind, "metadata": { "name": "mine" } });
        for manifest in [
            manifest.clone(),
            json!({ "apiVersion": "v1", "kind": "List", "metadata": { "name": "l" }, "items": [manifest] }),
        ] {
            let Err(Unfit::Refused(faults)) = judged(&[deployment(), manifest]) else {
                panic!("{kind} was accepted")
            };
            assert!(
                faults.iter().any(|fault| fault.problem.to_string().contains("have no namespace")),
                "{faults:?}"
            );
        }
    }
}
