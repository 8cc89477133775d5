//! The objects and pods that the agent reports, with its own rights, agree with `kubectl get pods`.

use std::collections::BTreeSet;

use anyhow::{Context as _, Result, ensure};
use verbund_agent_core::inventory::{Health, Inventory, LivePod};
use verbund_agent_core::{DesiredCopy, Driver as _};
use verbund_testbed::{Site, until};

use crate::agent::{Agent, PARALLEL, copy};
use crate::samples::{container, says};

/// Reads as the agent does for a question, which names no wanted objects.
async fn inventory(agent: &Agent, copy: &DesiredCopy) -> Result<Inventory> {
    let workload = &copy.workload;
    let observed = agent.driver.observe(&[(workload.clone(), BTreeSet::new())].into()).await?;
    let observed = observed.get(workload).context("the answer lacks the workload")?;
    Ok(Inventory::of(workload.as_str(), observed, &agent.driver.pod_bodies(workload).await?))
}

fn first_pod<'a>(inventory: &'a Inventory, kind: &str, name: &str) -> Result<&'a LivePod> {
    let object = inventory.objects.iter().find(|one| one.kind == kind && one.name == name);
    object.and_then(|one| one.pods.first()).with_context(|| format!("{kind} {name}: {inventory:?}"))
}

/// Fails unless kubectl prints the same ready containers, status and restarts.
async fn agrees_with_kubectl(site: &Site, copy: &DesiredCopy, pod: &LivePod) -> Result<()> {
    let get = ["--namespace", copy.workload.as_str(), "get", "pod", &pod.name, "--no-headers"];
    let line = site.kubectl(&get).await?;
    let theirs: Vec<&str> = line.split_whitespace().skip(1).take(3).collect();

    let status = if pod.status == "Unschedulable" { "Pending" } else { pod.status.as_str() };
    let ours = format!("{}/{} {status} {}", pod.ready.ready, pod.ready.wanted, pod.restarts);
    ensure!(theirs.join(" ") == ours, "kubectl prints {line}, and the agent reports {pod:?}");
    Ok(())
}

/// Checks the workload with objects of all kinds, once each has run a container.
pub async fn are_listed_under_their_owners(
    site: &Site,
    agent: &Agent,
    copy: &DesiredCopy,
) -> Result<()> {
    let owners = [
        ("Deployment", "web", Health::Ready),
        ("StatefulSet", "data", Health::Ready),
        ("DaemonSet", "node", Health::Ready),
        ("Job", "once", Health::Done),
        ("CronJob", "often", Health::Done),
    ];
    let check = || async {
        let found = inventory(agent, copy).await?;
        for (kind, name, health) in owners {
            let pod = first_pod(&found, kind, name)?;
            ensure!(pod.health == health && pod.containers[0].image.contains("busybox"), "{pod:?}");
            agrees_with_kubectl(site, copy, pod).await?;
        }
        ensure!(found.objects.iter().any(|one| one.kind == "Secret"), "{found:?}");
        Ok(())
    };
    until("the pods under their owners", check).await.map(drop)
}

pub async fn name_the_cause_of_a_failure(site: &Site, agent: &Agent) -> Result<()> {
    let (runs, fails) = (container("main", &says("runs")), container("fails", "exit 3"));
    let absent = runs.replace("busybox:1", "absent:1");
    let cases = [
        ("crash", format!("containers: [{fails}]"), ["CrashLoopBackOff", "Error"]),
        (
            "init",
            format!("initContainers: [{fails}], containers: [{runs}]"),
            ["Init:CrashLoopBackOff", "Init:Error"],
        ),
        ("image", format!("containers: [{absent}]"), ["ErrImageNeverPull"; 2]),
        (
            "node",
            format!("nodeSelector: {{disk: none}}, containers: [{runs}]"),
            ["Unschedulable"; 2],
        ),
    ];
    let manifests = cases.iter().map(|(name, spec, _)| {
        format!(
            "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, spec: {{selector: {{matchLabels: {{app: {name}}}}}, \
             template: {{metadata: {{labels: {{app: {name}}}}}, spec: {{terminationGracePeriodSeconds: 1, {spec}}}}}}}}}"
        )
    });
    let copy = copy("kaputt", PARALLEL, &manifests.collect::<Vec<_>>().join("\n---\n"))?;
    agent.until(&copy, "all pods created", |turn| turn.observed.pods.len() == cases.len()).await?;

    for (name, _, statuses) in &cases {
        let check = || async {
            let found = inventory(agent, &copy).await?;
            let pod = first_pod(&found, "Deployment", name)?;
            ensure!(pod.health == Health::Failed && statuses.contains(&&*pod.status), "{pod:?}");

            let first = &pod.containers[0];
            let has_code = first.exit.as_ref().is_some_and(|exit| exit.code == 3);
            ensure!(first.name != "fails" || (has_code && pod.restarts > 0), "{pod:?}");
            agrees_with_kubectl(site, &copy, pod).await
        };
        until(&format!("the failure of {name}"), check).await?;
    }
    agent.remove(&copy).await
}
