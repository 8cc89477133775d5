//! The database at one site, as the administrator of its cluster sees it.

use std::collections::BTreeSet;

use anyhow::{Context as _, Result, bail};
use serde_json::{Value, json};
use verbund_testbed::Site;

use crate::operator::until;

const CLUSTER: &str = "clusters.postgresql.cnpg.io/db";
const FENCED: &str = "cnpg.io/fencedInstances";

/// A site, and the namespace of the workload.
#[derive(Clone, Debug)]
pub(super) struct Database(pub(super) Site, pub(super) &'static str);

impl Database {
    /// Runs kubectl in the workload's namespace.
    pub(super) async fn kubectl(&self, arguments: &[&str]) -> Result<String> {
        self.0
            .kubectl(&[&["--namespace", self.1, "--request-timeout", "60s"], arguments].concat())
            .await
    }

    /// Returns the `Cluster` of CloudNativePG.
    pub(super) async fn cluster(&self) -> Result<Value> {
        Ok(serde_json::from_str(&self.kubectl(&["get", CLUSTER, "--output", "json"]).await?)?)
    }

    /// Changes the `Cluster` in one write, without the agent.
    pub(super) async fn patch(&self, patch: &Value) -> Result<()> {
        self.kubectl(&["patch", CLUSTER, "--type", "merge", "--patch", &patch.to_string()])
            .await
            .map(drop)
    }

    /// Returns the name of the pod that is the primary within this site.
    pub(super) async fn primary_pod(&self) -> Result<String> {
        let cluster = self.cluster().await?;
        Ok(cluster["status"]["currentPrimary"]
            .as_str()
            .context("the Cluster has no primary")?
            .to_owned())
    }

    pub(super) async fn instances(&self) -> Result<Vec<String>> {
        Ok(serde_json::from_value(self.cluster().await?["status"]["instanceNames"].take())?)
    }

    /// Returns the instances other than the primary within this site.
    pub(super) async fn replicas(&self) -> Result<Vec<String>> {
        let primary = self.primary_pod().await?;
        Ok(self.instances().await?.into_iter().filter(|name| *name != primary).collect())
    }

    /// Lets CloudNativePG stop PostgreSQL in these instances, and waits until it has.
    pub(super) async fn stop_instances(&self, names: &[String]) -> Result<()> {
        self.kubectl(&["annotate", CLUSTER, &format!("{FENCED}={}", Value::from(names))]).await?;
        for name in names {
            until(&format!("the end of {name}"), async || {
                self.shell_in(name, "! pidof postgres").await
            })
            .await?;
        }
        Ok(())
    }

    /// Reverts [`Self::stop_instances`].
    pub(super) async fn start_instances(&self) -> Result<()> {
        self.kubectl(&["annotate", CLUSTER, &format!("{FENCED}-")]).await.map(drop)
    }

    /// Makes an instance the primary within this site, as `kubectl cnpg promote` does. The operator
    /// takes that back while the instance is not ready.
    pub(super) async fn promote(&self, name: &str) -> Result<()> {
        let patch =
            json!({ "status": { "targetPrimary": name, "phase": "Switchover in progress" } })
                .to_string();

        until(&format!("the promotion of {name}"), async || {
            if self.primary_pod().await? != name {
                self.kubectl(&[
                    "patch",
                    CLUSTER,
                    "--subresource=status",
                    "--type=merge",
                    "--patch",
                    &patch,
                ])
                .await?;
                bail!("it is not the primary yet");
            }
            Ok(())
        })
        .await
    }

    /// While the operator is paused, it does not act on changes of the `Cluster`. Does nothing if
    /// there is no `Cluster`.
    pub(super) async fn pause_operator(&self, is_paused: bool) -> Result<()> {
        let change = if is_paused {
            "cnpg.io/reconciliationLoop=disabled"
        } else {
            "cnpg.io/reconciliationLoop-"
        };
        self.kubectl(&["annotate", "clusters.postgresql.cnpg.io", "--all", change]).await.map(drop)
    }

    /// While the node is cordoned, deleted pods do not return, as if their machines were lost.
    pub(super) async fn cordon(&self, is_closed: bool) -> Result<()> {
        self.0
            .kubectl(&[if is_closed { "cordon" } else { "uncordon" }, self.0.name()])
            .await
            .map(drop)
    }

    pub(super) async fn delete_pods(&self, names: &[String]) -> Result<()> {
        let mut arguments = vec!["delete", "pod", "--grace-period=1", "--timeout=60s"];
        arguments.extend(names.iter().map(String::as_str));
        self.kubectl(&arguments).await.map(drop)
    }

    /// Runs a script in the primary's pod, and returns its output.
    pub(super) async fn shell(&self, script: &str) -> Result<String> {
        self.shell_in(&self.primary_pod().await?, script).await
    }

    pub(super) async fn shell_in(&self, pod: &str, script: &str) -> Result<String> {
        self.kubectl(&["exec", pod, "--container", "postgres", "--", "sh", "-c", script]).await
    }

    /// Creates the tables of pgbench for the application's user, unless they exist.
    pub(super) async fn prepare_pgbench(&self) -> Result<()> {
        let script = "psql -qX app -c 'TABLE pgbench_branches' || PGOPTIONS='-c role=app' pgbench --initialize app";
        self.shell(script).await.map(drop)
    }

    /// Runs SQL statements as the superuser, each in its own transaction. Returns their output.
    pub(super) async fn sql(&self, statements: &[&str]) -> Result<String> {
        let pod = self.primary_pod().await?;
        let mut arguments =
            vec!["exec", &pod, "--container", "postgres", "--", "psql", "-AtX", "--dbname=app"];
        arguments.push("--set=ON_ERROR_STOP=1");
        arguments.extend(statements.iter().flat_map(|statement| ["--command", statement]));
        self.kubectl(&arguments).await
    }

    /// Returns the numbers of all rows.
    pub(super) async fn rows(&self) -> Result<BTreeSet<u64>> {
        let listed = self.sql(&["SELECT number FROM rows"]).await?;
        listed
            .lines()
            .map(|line| line.parse().with_context(|| format!("{line:?} is not a number")))
            .collect()
    }

    /// Returns the uids of the volume claims. A database that is copied again gets new ones.
    pub(super) async fn claims(&self) -> Result<BTreeSet<String>> {
        let listed = self
            .kubectl(&[
                "get",
                "persistentvolumeclaims",
                "--output",
                "jsonpath={.items[*].metadata.uid}",
            ])
            .await?;
        Ok(listed.split_whitespace().map(str::to_owned).collect())
    }

    /// Returns the names of the pods that have not ended.
    pub(super) async fn pods(&self) -> Result<Vec<String>> {
        let running = "--field-selector=status.phase!=Succeeded,status.phase!=Failed";
        let listed = self
            .kubectl(&["get", "pods", running, "--output", "jsonpath={.items[*].metadata.name}"])
            .await?;
        Ok(listed.split_whitespace().map(str::to_owned).collect())
    }

    /// Writes objects, events and logs of the database and the operator to the site's logs, which
    /// outlive the testbed.
    pub(super) async fn save_logs(&self) -> Result<()> {
        let operator = ["logs", "--namespace", "cnpg-system", "deployment/cnpg-controller-manager"];
        let parts: [(&str, &[&str]); 5] = [
            ("database.yaml", &["get", CLUSTER, "--output", "yaml", "--show-managed-fields"]),
            (
                "objects.txt",
                &[
                    "get",
                    "pods,jobs,persistentvolumeclaims,services,secrets,events",
                    "--output",
                    "wide",
                ],
            ),
            (
                "database.log",
                &[
                    "logs",
                    "--selector",
                    "cnpg.io/cluster=db",
                    "--tail=-1",
                    "--prefix",
                    "--all-containers",
                ],
            ),
            ("web.log", &["logs", "--selector", "app=web", "--tail=-1"]),
            ("operator.log", &operator),
        ];
        for (file, arguments) in parts {
            let text = self.kubectl(arguments).await.unwrap_or_else(|error| format!("{error:#}\n"));
            std::fs::write(self.0.directory().join("logs").join(file), text)?;
        }
        Ok(())
    }
}
