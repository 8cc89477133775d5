//! A workload with objects of many kinds. It is applied and runs, drift is repaired, an update
//! prunes objects, and a deletion removes everything.

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use verbund_agent_core::{DesiredCopy, Driver as _, LogQuery};
use verbund_testbed::{Site, until};

use crate::agent::{Agent, PARALLEL, copy};
use crate::samples;

const NAME: &str = "wohngeld";

pub async fn are_applied_repaired_and_deleted(site: &Site, agent: &Agent) -> Result<()> {
    let wanted = copy(NAME, PARALLEL, &samples::all_kinds())?;
    agent.ready(&wanted).await?;
    run(agent, &wanted).await?;
    crate::pods::are_listed_under_their_owners(site, agent, &wanted).await?;
    is_measured(site, agent).await?;
    drift_is_repaired(site, agent, &wanted).await?;
    let updated = update_prunes_removed_objects(site, agent).await?;
    agent.remove(&updated).await?;
    nothing_is_left(site).await
}

/// Checks that the containers of each kind have written their text.
async fn run(agent: &Agent, wanted: &DesiredCopy) -> Result<()> {
    let query = LogQuery {
        workload: wanted.workload.clone(),
        pod: None,
        container: None,
        tail: 10,
        since: None,
        previous: false,
    };
    let words = ["web-runs", "data-runs", "node-runs", "once-ran", "often-ran"];

    let (lines, _) = until("the output of all containers", || async {
        let lines = agent.driver.logs(&query).await?;
        for word in words {
            ensure!(
                lines.iter().any(|line| line.text == word),
                "no container wrote {word}: {lines:?}"
            );
        }
        Ok(lines)
    })
    .await?;

    let web =
        lines.iter().filter(|line| line.text == "web-runs" && line.container == "main").count();
    ensure!(web == 2, "the Deployment has two replicas, but {web} wrote");

    let events = agent.driver.events(&wanted.workload).await?;
    ensure!(
        events.iter().any(|event| event.reason == "Started" && event.time > 0),
        "no event reports the start of a container"
    );
    ensure!(events.is_sorted_by_key(|event| event.time), "events must be in order of time");
    Ok(())
}

async fn is_measured(site: &Site, agent: &Agent) -> Result<()> {
    let measured = agent.driver.measure().await?.observation;
    let version = format!("v{}.", measured.kubernetes);
    ensure!(
        site.kubernetes_version().starts_with(&version),
        "the agent measured another version: {version}"
    );
    ensure!(measured.ready && measured.impairment.is_empty(), "{}", measured.impairment);
    ensure!(
        measured.allocatable.cpu_millis >= 1_000 && measured.allocatable.pods > 10,
        "{:?}",
        measured.allocatable
    );
    ensure!(
        measured.foreign.pods == 0,
        "all pods belong to the workload, but the agent measured {:?}",
        measured.foreign
    );
    ensure!(
        measured.kinds.iter().any(|kind| kind.kind == "Akte"),
        "the agent does not know the kind that the workload defines"
    );
    let present = agent.driver.present().await?;
    ensure!(present.iter().map(|name| name.as_str()).eq([NAME]), "{present:?}");
    Ok(())
}

async fn drift_is_repaired(site: &Site, agent: &Agent, wanted: &DesiredCopy) -> Result<()> {
    let inside = ["--namespace", NAME];
    site.kubectl(&[&inside[..], &["delete", "configmap", "settings"]].concat()).await?;
    site.kubectl(
        &[&inside[..], &["patch", "configmap", "leaves", "--patch", r#"{"data":{"is":"gone"}}"#]]
            .concat(),
    )
    .await?;
    site.kubectl(&[&inside[..], &["scale", "deployment", "web", "--replicas", "1"]].concat())
        .await?;
    site.kubectl(
        &[
            &inside[..],
            &["patch", "service", "web", "--patch", r#"{"spec":{"selector":{"app":"evil"}}}"#],
        ]
        .concat(),
    )
    .await?;

    agent.ready(wanted).await?;

    let field = async |kind: &str, name: &str, path: &str| {
        site.kubectl(
            &[&inside[..], &["get", kind, name, "-o", &format!("jsonpath={path}")]].concat(),
        )
        .await
    };
    ensure!(field("configmap", "settings", "{.data.colour}").await? == "blue");
    ensure!(field("configmap", "leaves", "{.data.is}").await? == "here");
    ensure!(field("deployment", "web", "{.spec.replicas}").await? == "2");
    ensure!(field("service", "web", "{.spec.selector.app}").await? == "web");
    Ok(())
}

async fn update_prunes_removed_objects(site: &Site, agent: &Agent) -> Result<DesiredCopy> {
    // An object in the same namespace that does not belong to the workload.
    site.kubectl(&[
        "--namespace",
        NAME,
        "create",
        "configmap",
        "strangers",
        "--from-literal",
        "a=b",
    ])
    .await?;
    let manifest = samples::all_kinds();
    let leaves = ["name: leaves", "kind: StatefulSet", "kind: Akte\n"];
    let stays: Vec<&str> = manifest
        .split("---")
        .filter(|document| !leaves.iter().any(|leaf| document.contains(leaf)))
        .collect();
    ensure!(
        stays.len() == manifest.split("---").count() - leaves.len(),
        "three objects must be removed from the manifest"
    );

    let updated = copy(NAME, PARALLEL, &stays.join("---"))?;
    agent.ready(&updated).await?;

    let kinds = "configmaps,statefulsets,akten,services,secrets,deployments,daemonsets,jobs,cronjobs,ingresses,networkpolicies,roles";
    let left = site.kubectl(&["--namespace", NAME, "get", kinds, "-o", "name"]).await?;
    for name in ["configmap/leaves", "statefulset.apps/data"] {
        ensure!(
            !left.lines().any(|line| line == name),
            "{name} is no longer in the manifest, but still exists"
        );
    }

    let there = [
        // A custom resource may own data, so it stays until its owner orders its deletion.
        "akte.example.de/eins",
        "configmap/settings",
        "configmap/strangers",
        "service/web",
        "secret/access",
        "deployment.apps/web",
        "daemonset.apps/node",
        "job.batch/once",
        "cronjob.batch/often",
        "ingress.networking.k8s.io/web",
        "networkpolicy.networking.k8s.io/web",
        "role.rbac.authorization.k8s.io/reader",
    ];
    for name in there {
        ensure!(left.lines().any(|line| line == name), "{name} was deleted by mistake: {left}");
    }
    Ok(updated)
}

async fn nothing_is_left(site: &Site) -> Result<()> {
    let namespaces = site.kubectl(&["get", "namespaces", "-o", "name"]).await?;
    ensure!(!namespaces.contains(NAME), "{namespaces}");
    let kinds = site.kubectl(&["api-resources", "--verbs", "list", "-o", "name"]).await?;
    let kinds: Vec<&str> = kinds.lines().filter(|kind| !kind.starts_with("events")).collect();
    ensure!(kinds.len() > 40, "the cluster must have more kinds than {kinds:?}");
    let all = kinds.join(",");
    let left = site
        .kubectl(&["get", &all, "--all-namespaces", "-l", "verbund.de/workload", "-o", "json"])
        .await?;
    let left: Value = serde_json::from_str(&left)?;
    let left = left["items"].as_array().context("a list")?;

    // Kubernetes 1.30.3 sends some empty lists without `items`, and kubectl shows those as objects
    // without a name.
    let objects = left.iter().filter(|item| item["metadata"]["name"].is_string());
    let names: Vec<String> =
        objects.map(|item| format!("{} {}", item["kind"], item["metadata"]["name"])).collect();
    ensure!(names.is_empty(), "left: {names:?}");
    Ok(())
}
