//! Fencing closes the quota first and then stops the pods. A copy has stopped when the kubelet has
//! confirmed it.

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use verbund_agent_core::{DesiredCopy, DesiredRole, Driver as _};
use verbund_model::resource::{FenceLevel, Mode};
use verbund_testbed::{Component, Site, until};

use crate::agent::{Agent, PARALLEL, copy};
use crate::samples;

const NAME: &str = "register";
const EXCLUSIVE: Mode = Mode::Exclusive { fence: FenceLevel::Agent };

async fn pods(site: &Site) -> Result<Vec<Value>> {
    let list = site.kubectl(&["get", "pods", "--namespace", NAME, "-o", "json"]).await?;
    let mut list: Value = serde_json::from_str(&list)?;
    serde_json::from_value(list["items"].take()).context("a list of pods")
}

fn stopping(copy: &DesiredCopy) -> DesiredCopy {
    DesiredCopy { role: DesiredRole::Stopping, ..copy.clone() }
}

pub async fn confirms_that_pods_have_stopped(site: &Site, agent: &Agent) -> Result<()> {
    let wanted = copy(NAME, EXCLUSIVE, &samples::one("web"))?;
    agent.ready(&wanted).await?;
    no_receipt_without_the_kubelet(site, agent, &wanted).await?;
    fenced_namespace_starts_no_pods(site).await?;
    let again = DesiredCopy { epoch: 2, ..wanted };
    agent.ready(&again).await?;
    ensure!(
        pods(site)
            .await?
            .iter()
            .all(|pod| pod["metadata"]["annotations"]["verbund.de/epoch"] == "2")
    );
    older_epoch_is_denied(site).await?;
    pod_deleted_by_force_gets_no_receipt(site, agent, &again).await?;
    // A new agent does not know of the vanished pod. An operator would have checked the node
    // before.
    Agent::start(site).await?.remove(&again).await
}

/// While the kubelet does not answer, the containers may still run. So there is no receipt, even if
/// a user deletes the pod by force. There is one as soon as the kubelet answers again.
async fn no_receipt_without_the_kubelet(
    site: &Site,
    agent: &Agent,
    wanted: &DesiredCopy,
) -> Result<()> {
    site.pause(Component::Kubelet)?;
    let stop = stopping(wanted);
    let turn = agent.until(&stop, "all pods terminating", |turn| {
        !turn.observed.pods.is_empty() && turn.observed.pods.iter().all(|pod| pod.terminating)
    });
    turn.await?;
    site.kubectl(&[
        "delete",
        "pods",
        "--all",
        "--force",
        "--grace-period=0",
        "--wait=false",
        "--namespace",
        NAME,
    ])
    .await?;

    for _ in 0..10 {
        let turn = agent.turn(&stop, 60_000).await?;
        ensure!(!turn.receipt, "the agent signed a receipt without the kubelet's confirmation");
        ensure!(
            turn.observed.pods.iter().any(|pod| !pod.ended),
            "the agent ignores a pod that may still run"
        );
    }
    ensure!(
        !pods(site).await?.is_empty(),
        "the finalizer must keep the pod until its end was read"
    );

    site.resume(Component::Kubelet)?;
    agent.until(&stop, "a receipt after the kubelet's confirmation", |turn| turn.receipt).await?;
    until("the deletion of the pods", || async {
        ensure!(pods(site).await?.is_empty(), "the pods still exist");
        Ok(())
    })
    .await?;
    Ok(())
}

/// Nothing starts in a fenced namespace, even if a user scales up a Deployment or creates a pod.
async fn fenced_namespace_starts_no_pods(site: &Site) -> Result<()> {
    site.kubectl(&["scale", "deployment", "web", "--replicas", "3", "--namespace", NAME]).await?;
    until("the controller is refused", || async {
        let events = site.kubectl(&["get", "events", "--namespace", NAME, "-o", "json"]).await?;
        let refused = events.contains("exceeded quota")
            || events.contains("Verbund has fenced this namespace");
        ensure!(refused, "no pod was refused yet");
        Ok(())
    })
    .await?;
    ensure!(pods(site).await?.is_empty(), "a pod started in a fenced namespace");
    Ok(())
}

async fn older_epoch_is_denied(site: &Site) -> Result<()> {
    let pod = |epoch: u8| {
        let main = samples::container("main", "true");
        format!(
            "apiVersion: v1\nkind: Pod\nmetadata: {{name: p{epoch}, namespace: {NAME}, annotations: {{verbund.de/epoch: '{epoch}'}}}}\nspec: {{restartPolicy: Never, containers: [{main}]}}"
        )
    };
    let told = site.apply(&pod(1)).await.err().context("a pod of an older epoch was accepted")?;
    ensure!(format!("{told:#}").contains("epoch 1"), "{told:#}");
    // Control: the same pod is accepted with the active epoch.
    site.apply(&pod(2)).await?;
    site.kubectl(&["delete", "pod", "p2", "--namespace", NAME, "--grace-period=1"]).await.map(drop)
}

/// A user deletes a pod without the agent's finalizer by force, while the kubelet does not answer.
async fn pod_deleted_by_force_gets_no_receipt(
    site: &Site,
    agent: &Agent,
    wanted: &DesiredCopy,
) -> Result<()> {
    site.pause(Component::Kubelet)?;
    site.kubectl(&[
        "delete",
        "pods",
        "-l",
        "app=web",
        "--force",
        "--grace-period=0",
        "--wait=false",
        "--namespace",
        NAME,
    ])
    .await?;

    let vanished = agent.until(wanted, "a pod that vanished is kept as unconfirmed", |turn| {
        turn.observed.pods.iter().any(|pod| !pod.confirmed && !pod.ended)
    });
    vanished.await?;

    let stop = stopping(wanted);
    for _ in 0..5 {
        ensure!(
            !agent.turn(&stop, 60_000).await?.receipt,
            "the agent signed a receipt for a vanished pod"
        );
    }

    site.resume(Component::Kubelet)?;
    Ok(())
}

/// The API server crashes and starts again. Operations fail in the meantime, and the watches
/// continue afterwards.
pub async fn survives_an_api_server_crash(site: &Site, agent: &Agent) -> Result<()> {
    let wanted = copy("stadtplan", PARALLEL, &samples::one("web"))?;
    agent.ready(&wanted).await?;
    site.kill(Component::ApiServer)?;
    let dead = agent.driver.measure().await;
    ensure!(dead.is_err(), "a dead API server was measured");
    site.start(Component::ApiServer)?;
    until("measured again", || async { Ok(agent.driver.measure().await.map(drop)?) }).await?;
    let bigger =
        copy("stadtplan", PARALLEL, &samples::one("web").replace("replicas: 1", "replicas: 2"))?;
    let turn = agent.ready(&bigger).await?;
    ensure!(turn.observed.pods.len() == 2);
    agent.remove(&bigger).await
}
