//! The driver, the decisions of the agent's core, and the manifests in `deploy/kubernetes`, on real
//! clusters with real containers. Needs root.

mod agent;
mod creation;
mod data;
mod dry_run;
mod fence;
mod guard;
mod hooks;
mod kinds;
mod mirror;
mod nodes;
mod pod_security;
mod pods;
#[path = "../faults/registry.rs"]
#[allow(
    dead_code,
    clippy::unwrap_used,
    reason = "the other tests use the rest, and a failure is the message"
)]
mod registry;
mod rights;
mod same;
mod samples;
mod standby;

use std::path::Path;

use anyhow::{Context as _, Result};
use verbund_testbed::{Image, Site, Testbed};

/// The manifests that the operator of a cluster applies before the agent starts.
const DEPLOYED: [&str; 2] = [
    include_str!("../../../../deploy/kubernetes/rbac.yaml"),
    include_str!("../../../../deploy/kubernetes/admission.yaml"),
];

/// Held by each test, because four clusters at once overload a small machine.
static MACHINE: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

/// All checks share one pair of clusters, because starting them takes longest.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "cluster: make test-cluster"]
async fn agent_applies_fences_and_guards_on_real_clusters() -> Result<()> {
    let _alone = MACHINE.lock().await;
    let directory = tempfile::Builder::new().prefix("vak").tempdir_in("/tmp")?;
    let testbed = Testbed::new(directory.path()).await?;
    let sites = testbed.sites(&["mitte", "nord"]).await?;
    let [mitte, nord] = sites.as_slice() else {
        anyhow::bail!("the testbed did not start two sites")
    };
    for site in [mitte, nord] {
        prepare(site).await.with_context(|| format!("preparing {}", site.name()))?;
    }
    let on_mitte = agent::Agent::start(mitte).await?;
    let on_nord = agent::Agent::start(nord).await?;

    for (site, agent) in [(mitte, &on_mitte), (nord, &on_nord)] {
        println!("all kinds at {}", site.name());
        kinds::are_applied_repaired_and_deleted(site, agent)
            .await
            .with_context(|| format!("all kinds at {}", site.name()))?;
    }
    println!("failed pods");
    pods::name_the_cause_of_a_failure(mitte, &on_mitte).await.context("failed pods")?;
    println!("features of charts");
    data::survives_a_move(nord, &on_nord).await.context("features of charts")?;
    println!("creating");
    for (site, agent) in [(mitte, &on_mitte), (nord, &on_nord)] {
        creation::never_replaces_an_object(site, agent).await.context("creating")?;
    }
    println!("a dry run");
    dry_run::predicts_what_applying_does(&on_mitte).await.context("a dry run")?;
    println!("rights");
    rights::end_at_the_namespace(mitte, &on_mitte).await.context("rights")?;
    println!("objects of other managers");
    rights::exclude_objects_managed_by_others(mitte, &on_mitte)
        .await
        .context("objects of other managers")?;
    println!("as with kubectl");
    same::matches_kubectl_apply(mitte, &on_mitte).await.context("as with kubectl")?;
    println!("fencing");
    fence::confirms_that_pods_have_stopped(mitte, &on_mitte).await.context("fencing")?;
    println!("lost nodes");
    nodes::need_a_person_when_they_are_lost(nord).await.context("lost nodes")?;
    println!("replicas at a standby");
    standby::runs_replicas_that_outlive_the_activation(nord, &on_nord)
        .await
        .context("replicas at a standby")?;
    println!("hooks");
    hooks::run_before_the_application(mitte, &on_mitte).await.context("hooks")?;
    println!("a lost registry");
    mirror::starts_pods_without_the_first_registry(&testbed, nord)
        .await
        .context("a lost registry")?;
    println!("a dead API server");
    fence::survives_an_api_server_crash(nord, &on_nord).await.context("a dead API server")?;
    println!("guard");
    guard::stops_real_containers(&testbed, nord).await.context("guard")?;

    drop((on_mitte, on_nord));
    drop(sites);
    testbed.stop().await
}

async fn prepare(site: &Site) -> Result<()> {
    for manifest in DEPLOYED {
        site.apply(manifest).await?;
    }
    site.apply(samples::CLUSTER_KINDS).await?;
    site.load(&Image::busybox()?).await?;
    site.await_admission().await
}

/// Writes a kubeconfig for the agent's own ServiceAccount, which does not have the administrator's
/// rights.
async fn kubeconfig(site: &Site, folder: &Path) -> Result<std::path::PathBuf> {
    let token = site
        .kubectl(&["create", "token", "agent", "--namespace", "verbund-system", "--duration", "2h"])
        .await?;
    let admin = kube::config::Kubeconfig::read_from(site.kubeconfig())?;
    let cluster = admin
        .clusters
        .first()
        .and_then(|named| named.cluster.as_ref())
        .context("the file names a cluster")?;

    let mut to = serde_json::json!({ "server": cluster.server });
    if let Some(data) = &cluster.certificate_authority_data {
        to["certificate-authority-data"] = data.as_str().into();
    }
    if let Some(file) = &cluster.certificate_authority {
        to["certificate-authority"] = file.as_str().into();
    }
    let file = serde_json::json!({
        "apiVersion": "v1", "kind": "Config", "current-context": "agent",
        "clusters": [{ "name": "c", "cluster": to }],
        "users": [{ "name": "agent", "user": { "token": token.trim() } }],
        "contexts": [{ "name": "agent", "context": { "cluster": "c", "user": "agent" } }],
    });

    let path = folder.join("kubeconfig");
    std::fs::write(&path, file.to_string())?;
    Ok(path)
}
