//! Replicas at a standby: they run before the activation, and it does not restart them.

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use verbund_agent_core::{DesiredCopy, DesiredRole};
use verbund_model::resource::{FenceLevel, Mode};
use verbund_testbed::Site;

use crate::agent::{Agent, copy};
use crate::samples;

const NAME: &str = "melderegister";

/// Returns the ids of the pods that belong to a Deployment.
async fn pods(site: &Site, app: &str) -> Result<Vec<String>> {
    let selector = format!("app={app}");
    let list =
        site.kubectl(&["get", "pods", "--namespace", NAME, "-l", &selector, "-o", "json"]).await?;
    let list: Value = serde_json::from_str(&list)?;
    let items = list["items"].as_array().context("a list of pods")?;
    Ok(items.iter().filter_map(|pod| pod["metadata"]["uid"].as_str()).map(str::to_owned).collect())
}

pub async fn runs_replicas_that_outlive_the_activation(site: &Site, agent: &Agent) -> Result<()> {
    let web = samples::one("web");
    let replica = samples::one("db").replacen(
        "name: db",
        "name: db, annotations: {verbund.de/role: both}",
        1,
    );
    let wanted = copy(
        NAME,
        Mode::Exclusive { fence: FenceLevel::Agent },
        &format!("{web}\n---\n{replica}"),
    )?;

    let standby = DesiredCopy { role: DesiredRole::Standby, epoch: 0, ..wanted.clone() };
    agent.ready(&standby).await?;
    let before = pods(site, "db").await?;
    ensure!(
        before.len() == 1 && pods(site, "web").await?.is_empty(),
        "only the replica may run: {before:?}"
    );
    other_pods_are_denied(site).await?;

    let active = DesiredCopy { epoch: 3, ..wanted };
    agent.ready(&active).await?;
    ensure!(pods(site, "db").await? == before, "the activation restarted the replica");
    ensure!(pods(site, "web").await?.len() == 1);
    agent.remove(&active).await
}

async fn other_pods_are_denied(site: &Site) -> Result<()> {
    let pod = |name: &str, labels: &str| {
        let main = samples::container("main", "true");
        format!(
            "apiVersion: v1\nkind: Pod\nmetadata: {{name: {name}, namespace: {NAME}, labels: {labels}}}\nspec: {{restartPolicy: Never, containers: [{main}]}}"
        )
    };
    let told = site
        .apply(&pod("other", "{}"))
        .await
        .err()
        .context("another pod started at the standby")?;
    ensure!(format!("{told:#}").contains("fenced this namespace"), "{told:#}");
    // Control: an operator's pod with the label is accepted.
    site.apply(&pod("replica", "{verbund.de/role: both}")).await?;
    site.kubectl(&["delete", "pod", "replica", "--namespace", NAME, "--grace-period=1"])
        .await
        .map(drop)
}
