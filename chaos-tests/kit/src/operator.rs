//! A Softwarebetreiber who applies many workloads at the same time.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};
use verbund_api::wire::StreamAnswer;
use verbund_model::resource::{CopyRole, FailoverAuthority, Mode, WorkloadSpec};
use verbund_model::{Accepted, Command, OrgName, Outcome, SiteName, WorkloadName};

use crate::api::EnvelopeStream;
use crate::author::{Author, Session};
use crate::federation::Federation;
use crate::federation::clusters::NETWORK;
use crate::placements::{All, Placed, Placements};

/// How long it may take until workloads are settled where they are wanted.
const SETTLE: Duration = Duration::from_secs(120);
/// Number of commands per signature.
const BATCH: usize = 64;

/// A workload of the first organisation.
#[derive(Clone, Debug)]
pub struct Workload {
    pub name: WorkloadName,
    pub spec: WorkloadSpec,
}

impl Workload {
    /// Returns a small workload that any cluster can run, with a standby at least 200 km away and
    /// automatic failover.
    pub fn new(name: &str, mode: Mode) -> Result<Self> {
        let spec = serde_json::from_value(json!({
            "requirements": {
                "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal", "stage": "production",
                "networks": [NETWORK], "important": true,
                "amounts": { "cpuMillis": 10, "memoryBytes": 16 << 20, "pods": 1 },
            },
            "mode": mode, "standby": { "distance": "georedundant" }, "stopBudget": 1000, "failover": "automatic",
            "manifests": [deployment()],
        }));
        Ok(Self {
            name: WorkloadName::new(name)?,
            spec: spec.context("a workload's specification")?,
        })
    }

    /// Sets the authority for a failover, and how much data may be lost in one, in seconds.
    #[must_use]
    pub const fn moved_by(mut self, failover: FailoverAuthority, rpo: u32) -> Self {
        (self.spec.failover, self.spec.rpo) = (failover, rpo);
        self
    }

    /// Allows only these sites (by name). An empty list allows any.
    pub fn only_at(mut self, sites: &[&str]) -> Result<Self> {
        let sites =
            sites.iter().map(|site| site.parse()).collect::<Result<BTreeSet<SiteName>, _>>();
        self.spec.requirements.sites = sites.context("a site's name")?;
        Ok(self)
    }
}

/// Returns a Deployment with one sleeping pod that complies with the Pod Security level
/// `restricted`.
fn deployment() -> Value {
    json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web" },
        "spec": {
            "replicas": 1,
            "selector": { "matchLabels": { "app": "web" } },
            "template": {
                "metadata": { "labels": { "app": "web" } },
                "spec": {
                    "securityContext": {
                        "runAsNonRoot": true, "runAsUser": 10001, "seccompProfile": { "type": "RuntimeDefault" },
                    },
                    "containers": [{
                        "name": "web",
                        "image": format!("registry.example/web@sha256:{}", "0".repeat(64)),
                        "command": ["/bin/sleep", "infinity"],
                        "resources": {
                            "requests": { "cpu": "10m", "memory": "16Mi" }, "limits": { "cpu": "10m", "memory": "16Mi" },
                        },
                        "securityContext": {
                            "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] },
                        },
                    }],
                },
            },
        },
    })
}

/// A Softwarebetreiber of the first organisation with an open session.
pub struct Operator {
    pub author: Author,
    session: Session,
}

impl Operator {
    /// Creates the user, and opens a session through the site at `site`.
    pub async fn new(federation: &Federation, user: &str, site: usize) -> Result<Self> {
        Self::of(federation, federation.new_operator(user)?, site).await
    }

    /// Opens a session for a user with any role.
    pub async fn of(federation: &Federation, author: Author, site: usize) -> Result<Self> {
        let operator = Self { author, session: Session::opened(1, 0) };
        let open = operator.author.statement((1, 0), None, Command::OpenSession {});
        let stream = operator.stream(federation, site).await?;
        accepted(stream.submit(&operator.author.sign(&open)?).await?)
            .context("opening a session")?;
        Ok(operator)
    }

    async fn stream(&self, federation: &Federation, site: usize) -> Result<EnvelopeStream> {
        EnvelopeStream::open(&mut federation.connect(site, &self.author).await?).await
    }

    /// Applies workloads through a site. Fails if one is refused.
    pub async fn apply(
        &self,
        federation: &Federation,
        site: usize,
        workloads: &[Workload],
    ) -> Result<()> {
        let owner = OrgName::new("o1")?;
        let command = |Workload { name, spec }: Workload| {
            let (organisation, customer, expect, emergency) = (owner.clone(), None, None, None);
            Command::ApplyWorkload { name, organisation, customer, spec, expect, emergency }
        };
        self.submit(federation, site, workloads.iter().cloned().map(command).collect()).await
    }

    /// Submits commands through a site, many with one signature. Fails if one is refused.
    pub async fn submit(
        &self,
        federation: &Federation,
        site: usize,
        commands: Vec<Command>,
    ) -> Result<()> {
        let stream = self.stream(federation, site).await?;
        for batch in commands.chunks(BATCH) {
            let statement = |command: &Command| {
                self.author.statement(self.session.take(), None, command.clone())
            };
            let envelopes =
                self.author.sign_batch(&batch.iter().map(statement).collect::<Vec<_>>())?;
            let sent = envelopes
                .iter()
                .map(|envelope| stream.send(envelope))
                .collect::<Result<Vec<_>, _>>()?;
            for (pending, command) in sent.into_iter().zip(batch) {
                accepted(pending.answer().await?)
                    .with_context(|| format!("{:.120}", format!("{command:?}")))?;
            }
        }
        Ok(())
    }

    /// Runs workloads at one site, each with a standby at another, then lets them move anywhere.
    pub async fn settle_at(
        &self,
        federation: &Federation,
        site: usize,
        workloads: &[Workload],
    ) -> Result<()> {
        let via = federation.another(site)?;
        let (at, cluster) =
            (&federation.sites[site].name, &federation.sites[site].clusters[0].name);
        let bound = workloads
            .iter()
            .map(|workload| workload.clone().only_at(&[at]))
            .collect::<Result<Vec<_>>>()?;
        let mut placements = Placements::follow(federation, via, &self.author).await?;
        let each = |now: &All, holds: &dyn Fn(&Placed) -> bool| {
            workloads.iter().try_for_each(|Workload { name, .. }| {
                let placed = now.get(name).with_context(|| format!("{name} has no placement"))?;
                ensure!(holds(placed), "{name} does not rest at {cluster}: {placed:?}");
                Ok(())
            })
        };

        self.apply(federation, via, &bound).await?;
        // Wait until the cluster has a lease, because an exclusive workload may not start there
        // before. Without the restriction, it would start elsewhere.
        let there = |now: &All| each(now, &|placed| placed.is_at(cluster, CopyRole::Active));
        placements.until("workloads where they are bound to", SETTLE, there).await?;

        self.apply(federation, via, workloads).await?;
        let settled = |now: &All| {
            each(now, &|placed| placed.is_settled() && placed.serving() == Some(cluster))
        };
        placements.until("workloads at rest where they are wanted", SETTLE, settled).await?;
        Ok(())
    }
}

fn accepted(answer: StreamAnswer) -> Result<Accepted> {
    match answer {
        StreamAnswer::Outcome { outcome: Outcome::Accepted(accepted), .. } => Ok(accepted),
        other => bail!("not accepted: {other:?}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn workload_specification_is_valid() {
        let workload =
            Workload::new("w", Mode::Parallel { copies: 1 }).unwrap().only_at(&["s1"]).unwrap();
        assert_eq!(workload.spec.requirements.sites.len(), 1);
        assert_eq!(workload.spec.manifests.len(), 1);
        assert!(workload.only_at(&["No Site"]).is_err());
    }
}
