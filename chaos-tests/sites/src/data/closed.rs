//! Checks who can reach the workload, with NetworkPolicies that kube-router enforces.

use anyhow::{Result, ensure};
use serde_json::json;

use super::case::Outcome;
use super::database::Database;
use super::trial::{Roles, Trial};
use super::workload::NAME;
use crate::operator::until;

/// A port of the stranger that no policy opens.
const OTHER_PORT: u16 = 7000;

/// A pod in another namespace.
struct Stranger {
    database: Database,
    address: String,
}

impl Stranger {
    async fn start(database: Database) -> Result<Self> {
        let listen = format!("trap 'exit 0' TERM; httpd -f -p {OTHER_PORT} & wait");
        let image = "--image=verbund.de/testbed/busybox:1";
        database
            .0
            .kubectl(&["run", "stranger", image, "--command", "--", "sh", "-c", &listen])
            .await?;
        database
            .0
            .kubectl(&["wait", "pod/stranger", "--for=condition=Ready", "--timeout=2m"])
            .await?;

        let address = database
            .0
            .kubectl(&["get", "pod/stranger", "--output=jsonpath={.status.podIP}"])
            .await?;
        Ok(Self { database, address })
    }

    async fn reaches(&self, pod: &str, port: u16) -> Result<bool> {
        let address = self
            .database
            .kubectl(&["get", "pod", pod, "--output=jsonpath={.status.podIP}"])
            .await?;
        let answer = self
            .database
            .0
            .kubectl(&["exec", "stranger", "--", "sh", "-c", &probe(&address, port)])
            .await?;
        Ok(answer.contains("open"))
    }

    /// Returns which ways are open: to the operator's port, to the application, and from the
    /// database to the stranger.
    async fn open_ways(&self) -> Result<[bool; 3]> {
        let (primary, pods) = (self.database.primary_pod().await?, self.database.pods().await?);
        let web = pods.iter().find(|pod| pod.starts_with("web")).map_or("web", String::as_str);
        let back = self.database.shell(&probe(&self.address, OTHER_PORT)).await?;

        Ok([
            self.reaches(&primary, 8000).await?,
            self.reaches(web, 8080).await?,
            back.contains("open"),
        ])
    }
}

fn probe(address: &str, port: u16) -> String {
    format!("nc -w 2 {address} {port} -e true && echo open; true")
}

pub(super) async fn closed_by_default(trial: &Trial, roles: Roles) -> Result<Outcome> {
    let database = trial.database(roles.active)?;
    let stranger = Stranger::start(database.clone()).await?;
    let primary = database.primary_pod().await?;
    until("the stranger reaching PostgreSQL", async || {
        ensure!(stranger.reaches(&primary, 5432).await?, "port 5432 is closed");
        Ok(())
    })
    .await?;
    let ways = stranger.open_ways().await?;

    // As a control, a policy opens everything.
    let open = json!({
        "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": { "name": "open", "namespace": NAME },
        "spec": { "podSelector": {}, "ingress": [{}], "egress": [{}], "policyTypes": ["Ingress", "Egress"] },
    });
    database.0.apply(&open.to_string()).await?;
    until("the control opening all ways", async || {
        let ways = stranger.open_ways().await?;
        ensure!(ways == [true; 3], "{ways:?}");
        Ok(())
    })
    .await?;
    database.kubectl(&["delete", "networkpolicy/open"]).await?;
    database.0.kubectl(&["delete", "pod/stranger", "--wait=false"]).await?;

    let login =
        "psql -wX 'host=db-rw user=app sslmode=disable password=guessed' -c 'SELECT 1' 2>&1; true";
    let answer = database.shell(login).await?;
    ensure!(
        ways == [false; 3],
        "OPEN: to the operator's port, to the application, to a stranger: {ways:?}"
    );
    ensure!(
        answer.contains("pg_hba.conf rejects"),
        "OPEN: PostgreSQL checks passwords without TLS: {answer}"
    );
    Ok(Outcome::default())
}
