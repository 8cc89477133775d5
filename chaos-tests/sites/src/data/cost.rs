//! Measures with pgbench what a synchronous standby costs, beside a database of CloudNativePG at
//! one site.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use verbund_kit::bench::render;

use super::case::Outcome;
use super::database::Database;
use super::trial::{Roles, Trial};
use super::workload::NAME;
use crate::operator::until;

/// Delays between the sites, in milliseconds in each direction.
const DELAYS: [u64; 3] = [0, 10, 30];
const CLIENTS: [u32; 2] = [1, 10];
/// Name of the `Cluster` without a standby.
const ALONE: &str = "alone";
/// With fewer branches than clients, transactions would mostly wait for each other's locks.
const PREPARE: &str = "psql -qX -c 'CREATE DATABASE bench'; pgbench -iqs 10 bench";

pub(super) async fn measure(trial: &mut Trial, roles: Roles) -> Result<Outcome> {
    let mut document = trial.document(1);
    let mut alone = document["spec"]["manifests"][0].clone();
    alone["metadata"]["name"] = ALONE.into();
    alone["metadata"]["annotations"]["verbund.de/data"] = "disposable".into();

    // The agent's policy would block the second database, and the proxy that adds the delay.
    let open = json!({
        "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": { "name": ALONE },
        "spec": { "podSelector": {}, "ingress": [{}], "egress": [{}] },
    });
    document["spec"]["manifests"].as_array_mut().context("no manifests")?.extend([alone, open]);
    trial.change(document).await?;

    let (database, pod) = (trial.database(roles.active)?, format!("{ALONE}-1"));
    until("the database without a standby", async || database.shell_in(&pod, PREPARE).await)
        .await?;
    let mut lines = vec![line(&database, &pod, "CloudNativePG at one site".to_owned()).await?];

    database.shell(PREPARE).await?;
    for delay in DELAYS {
        set_delay(trial, roles, delay).await?;
        lines.push(
            line(&database, &database.primary_pod().await?, format!("rpo: 0, {delay} ms each way"))
                .await?,
        );
    }

    set_delay(trial, roles, 0).await?;
    database.sql(&["DROP DATABASE bench"]).await?;
    delete_second_database(trial, &database).await?;

    let head = ["", "1 client: ms", "per second", "10 clients: ms", "per second"];
    Ok(Outcome { reported: render("Transactions of pgbench", &head, &lines), ..Outcome::default() })
}

/// Deletes the `Cluster` without a standby. Otherwise it would be kept, and run during later cases.
async fn delete_second_database(trial: &mut Trial, database: &Database) -> Result<()> {
    trial.change(trial.document(1)).await?;

    // The command finds nothing to delete until the agent has the new manifests.
    let claim = format!("persistentvolumeclaim/{ALONE}-1");
    until("the deletion of the database without a standby", async || {
        trial.run(&["delete", "data", NAME, "--yes"])?;
        let left = database.kubectl(&["get", &claim, "--ignore-not-found"]).await?;
        ensure!(left.trim().is_empty(), "{left}");
        Ok(())
    })
    .await
}

async fn set_delay(trial: &mut Trial, roles: Roles, millis: u64) -> Result<()> {
    let (active, standby) =
        (trial.federation.name(roles.active), trial.federation.name(roles.standby));
    trial.federation.testbed.delay(active, standby, Duration::from_millis(millis))?;

    // Only new connections get the delay.
    trial
        .database(roles.active)?
        .sql(&["SELECT pg_terminate_backend(pid) FROM pg_stat_replication"])
        .await?;
    tokio::time::sleep(Duration::from_secs(10)).await;
    trial.settled().await.map(drop)
}

/// Returns the name, and the latency and the rate for each number of clients.
async fn line(database: &Database, pod: &str, name: String) -> Result<Vec<String>> {
    let mut line = vec![name];
    for clients in CLIENTS {
        let output =
            database.shell_in(pod, &format!("pgbench --client {clients} --time 15 bench")).await?;
        for label in ["latency average = ", "tps = "] {
            let number = output
                .split(label)
                .nth(1)
                .and_then(|rest| rest.split(' ').next()?.parse::<f64>().ok());
            line.push(format!(
                "{:.1}",
                number.with_context(|| format!("no {label:?} in {output}"))?
            ));
        }
    }
    Ok(line)
}
