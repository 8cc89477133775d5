//! Replaces an operator of databases: creates the claims that custom resources own.

use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::json;
use tokio::task::JoinHandle;
use verbund_testbed::Site;

use super::volumes::list;

const DEFINITION: &str = include_str!("../../charts/definition.yaml");
/// Pause between two checks.
const LOOK: Duration = Duration::from_secs(3);

/// Installs the custom resource definition in a cluster, and serves its objects until the returned
/// task is aborted.
pub async fn serve(site: &Site) -> Result<JoinHandle<()>> {
    site.apply(DEFINITION).await?;
    let site = site.clone();
    Ok(tokio::spawn(async move {
        loop {
            // The cluster may be down for a while. The next check tries again.
            let _ = look(&site).await;
            tokio::time::sleep(LOOK).await;
        }
    }))
}

async fn look(site: &Site) -> Result<()> {
    for database in list(site, &["databases.test.verbund.de", "--all-namespaces"]).await? {
        let metadata = &database["metadata"];
        let (name, namespace) =
            (metadata["name"].as_str().context("a name")?, &metadata["namespace"]);
        if !metadata["deletionTimestamp"].is_null() {
            continue;
        }

        let owner = json!({
            "apiVersion": database["apiVersion"], "kind": database["kind"], "name": name, "uid": metadata["uid"],
            "controller": true, "blockOwnerDeletion": true,
        });
        let claim = json!({
            "apiVersion": "v1", "kind": "PersistentVolumeClaim",
            "metadata": { "name": format!("{name}-1"), "namespace": namespace, "ownerReferences": [owner] },
            "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } },
        });
        site.apply(&claim.to_string()).await?;
    }
    Ok(())
}
