//! `delete data`: deletes the data that a workload left on a cluster, or the database of a standby
//! that cannot follow. [`preview`] says what is lost, and [`submit`] has the agent delete it.

use std::time::Duration;

use verbund_agent_core::{Clearing, Question, WorkloadData};
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_model::resource::{CopyPhase, CopyRole, PlacedCopy, Replication};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::t;

use super::{at, left, named, taken};
use crate::action::{self, Loss, SubmitError};
use crate::workloads::{database, placing, query};

/// How often to check whether the data is gone.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const MAX_POLLS: u32 = 60;

/// What would be deleted.
pub struct Preview {
    clearing: Clearing,
    pub data: WorkloadData,
    /// True if the cluster has the standby, which copies the active database again afterwards.
    pub is_standby: bool,
    pub risks: Vec<Risk>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    /// The namespace and the volumes that the workload left are deleted.
    Leftover { workload: WorkloadName, cluster: ClusterName, data: WorkloadData },
    /// The database of the standby is deleted.
    StandbyDatabase { workload: WorkloadName, cluster: ClusterName },
    /// The database was kept at a failover, and may have rows that the active one lacks.
    KeptRows,
}

impl action::Risk for Risk {
    fn loss(&self) -> Option<Loss> {
        Some(Loss::DataLoss)
    }

    fn text(&self) -> String {
        match self {
            Self::Leftover { workload, cluster, data } => leftover(workload, cluster, data),
            Self::StandbyDatabase { workload, cluster } => {
                t!("clear-standby", workload = workload.as_str(), cluster = cluster.as_str())
            }
            Self::KeptRows => t!("clear-kept"),
        }
    }
}

/// The state of the data when [`submit`] returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Gone,
    /// The cluster is still deleting it.
    Begun,
}

/// Returns what would be deleted, or `None` if there is no data. Fails if a copy needs the data, or
/// if the cluster's agent does not answer.
pub async fn preview(
    client: &Client,
    workload: &WorkloadName,
    cluster: &ClusterName,
) -> Result<Option<Preview>, Failure> {
    // A deleted workload may have left data, too.
    let replication = match client.get(Kind::Workload, workload.as_str()).await? {
        Some(read) => database::replication(client, &from_resource(&read.value)?).await?,
        None => None,
    };
    let placement = placing::placement(client, workload).await?;
    let mut copies = placement.iter().flat_map(|placement| &placement.copies);
    let role = copies.find(|copy| copy.cluster == *cluster).map(|copy| copy.role);

    if let Some(role) = role.filter(|role| needs_data(*role, replication.as_ref())) {
        let (workload, cluster, role) = (workload.as_str(), cluster.as_str(), placing::role(role));
        let problem = t!("clear-wanted", workload = workload, cluster = cluster, role = role);
        return Err(Failure::new(problem));
    }
    let found = at(client, workload, cluster).await.map_err(|reason| unknown(cluster, reason))?;
    let Some(data) = found else { return Ok(None) };

    let epoch = placement.map_or(0, |placement| placement.epoch);
    let clearing = Clearing { workload: workload.clone(), cluster: cluster.clone(), epoch };
    let is_kept =
        replication.is_some_and(|all| all.copies.get(cluster).is_some_and(|one| one.kept));
    let (workload, cluster) = (workload.clone(), cluster.clone());
    let mut risks = vec![match role {
        Some(_) => Risk::StandbyDatabase { workload, cluster },
        None => Risk::Leftover { workload, cluster, data: data.clone() },
    }];
    risks.extend(is_kept.then_some(Risk::KeptRows));
    Ok(Some(Preview { clearing, data, is_standby: role.is_some(), risks }))
}

/// Has the agent delete the data, and waits up to a minute until it is gone. Fails if its loss is
/// not accepted.
pub async fn submit(
    client: &Client,
    preview: &Preview,
    accepted: &[Loss],
) -> Result<Outcome, SubmitError<Risk>> {
    action::check(&preview.risks, accepted)?;

    let (question, cluster) =
        (Question::Clear(preview.clearing.clone()), &preview.clearing.cluster);
    let answers = query::ask(client, &question, Some(cluster)).await?;
    taken(answers).map_err(|reason| unknown(cluster, reason))?;

    for _ in 0..MAX_POLLS {
        if is_gone(client, preview).await {
            return Ok(Outcome::Gone);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(Outcome::Begun)
}

/// Returns true for every copy but a standby that does not follow a serving database.
fn needs_data(role: CopyRole, replication: Option<&Replication>) -> bool {
    let is_detached = replication.is_some_and(|one| one.serving && one.follower().is_none());
    role != CopyRole::Standby || !is_detached
}

/// Returns true if the data is gone. A standby gets a new database at once, so there it is enough
/// that the agent no longer reports a failure.
async fn is_gone(client: &Client, preview: &Preview) -> bool {
    let Clearing { workload, cluster, .. } = &preview.clearing;
    let has_failed = |copy: &PlacedCopy| {
        copy.cluster == *cluster && matches!(copy.phase, CopyPhase::Failed { .. })
    };

    if preview.is_standby
        && let Ok(placement) = placing::placement(client, workload).await
        && placement.as_ref().is_none_or(|placement| !placement.copies.iter().any(has_failed))
    {
        return true;
    }
    at(client, workload, cluster).await == Ok(None)
}

fn unknown(cluster: &ClusterName, reason: String) -> Failure {
    Failure::new(t!("clear-unknown", cluster = cluster.as_str(), reason = reason))
}

fn leftover(workload: &WorkloadName, cluster: &ClusterName, data: &WorkloadData) -> String {
    let mut objects: Vec<String> = data.objects.iter().map(named).collect();
    if objects.is_empty() {
        objects.push(t!("data-namespace-only"));
    }

    let heading = t!("clear-loses", workload = workload.as_str(), cluster = cluster.as_str());
    let since = left(data).map(|ago| format!("\n{}", t!("clear-left", ago = ago)));
    format!("{heading}\n  {}{}", objects.join("\n  "), since.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workloads::database::tests::replication;

    #[test]
    fn only_a_detached_standby_gives_up_its_data() {
        let (current, detached) = (replication("current", Some(5)), replication("detached", None));
        let not_serving = Replication { serving: false, ..detached.clone() };

        assert!(!needs_data(CopyRole::Standby, Some(&detached)));
        for replication in [None, Some(&current), Some(&not_serving)] {
            assert!(needs_data(CopyRole::Standby, replication), "{replication:?}");
        }
        for role in [CopyRole::Active, CopyRole::Stopping] {
            assert!(needs_data(role, Some(&detached)), "{role:?}");
        }
    }
}
