//! Deletes the kept data of a workload on all clusters. [`preview`] finds it, and
//! [`clearing::submit`] deletes it on each cluster.

use std::time::Duration;

use verbund_agent_core::{Clearing, DataObject};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, read_all};
use verbund_model::resource::Cluster;
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{listed, t};

use super::clearing::{self, Outcome};
use super::{CopyData, has_data, is_kept};
use crate::action::Loss;
use crate::members::former::Former;
use crate::workloads::kept::{CLAIM, delete_command};
use crate::workloads::placing;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How often to check whether a deleted workload has stopped.
const MAX_POLLS: u32 = 600;
/// An agent learns of a deletion a moment after the client, and refuses the order until then.
const MAX_ATTEMPTS: u32 = 6;

/// What would be deleted.
pub struct Preview {
    pub clusters: Vec<clearing::Preview>,
    /// The clusters that may have kept data, but do not answer, or do not know what is in use.
    pub unknown: Vec<ClusterName>,
}

impl Preview {
    /// Fails if a cluster may still have kept data.
    pub fn check_complete(&self, workload: &WorkloadName) -> Result<(), Failure> {
        if self.unknown.is_empty() {
            return Ok(());
        }
        Err(unfinished(workload, t!("erase-unknown", clusters = listed(&self.unknown))))
    }
}

/// Returns the kept data on each cluster. Data that a copy or a standby uses is never part of it.
pub async fn preview(client: &Client, workload: &WorkloadName) -> Result<Preview, Failure> {
    let copies = super::everywhere(client, workload).await.map_err(Failure::new)?;
    let epoch = placing::placement(client, workload).await?.map_or(0, |placement| placement.epoch);
    let (mut clusters, mut unknown, mut others) = (Vec::new(), Vec::new(), Vec::new());

    for CopyData { cluster, role, found, failed, .. } in copies {
        let is_judged = |object: &DataObject| object.usage.is_some() || object.kind != CLAIM;
        match (role, found.and_then(|found| found.into_iter().next())) {
            (Some(_), Some(data)) if data.objects.iter().any(is_kept) => {
                let clearing = Clearing::of_everything(workload.clone(), cluster, epoch);
                clusters.extend(clearing::Preview::of_kept_objects(clearing, data));
            }
            (Some(_), Some(data)) if !data.objects.iter().all(is_judged) => unknown.push(cluster),
            // A job may not delete data, and needs no order for an empty namespace.
            (None, Some(data)) if has_data(&data) || !client.is_signed_in() => {
                let found = clearing::preview(client, workload, &cluster, false).await?;
                clusters.extend(found.filter(|one| !one.has_copy));
            }
            (Some(_), None) if failed.is_some() => unknown.push(cluster),
            (None, None) if failed.is_some() => others.push(cluster),
            _ => {}
        }
    }

    unknown.extend(may_have_data(client, others).await?);
    Ok(Preview { clusters, unknown })
}

/// Waits until a workload that was just deleted has stopped, and deletes its data. Returns the
/// clusters that had some. Fails unless all of it is gone.
pub(crate) async fn after_deletion(
    client: &Client,
    workload: &WorkloadName,
) -> Result<Vec<ClusterName>, Failure> {
    let mut polls = 0..MAX_POLLS;
    while client.get(Kind::Workload, workload.as_str()).await?.is_some() {
        if polls.next().is_none() {
            return Err(unfinished(
                workload,
                t!("erase-not-stopped", workload = workload.as_str()),
            ));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    let (mut cleared, mut attempts) = (Vec::new(), 1..MAX_ATTEMPTS);
    loop {
        match clear_all(client, workload, &mut cleared).await {
            Ok(()) => return Ok(cleared),
            Err(failure) if failure.exit() == Exit::Unknown || attempts.next().is_none() => {
                return Err(unfinished(workload, failure.problem().to_owned()));
            }
            Err(_) => tokio::time::sleep(POLL_INTERVAL).await,
        }
    }
}

async fn clear_all(
    client: &Client,
    workload: &WorkloadName,
    cleared: &mut Vec<ClusterName>,
) -> Result<(), Failure> {
    let preview = preview(client, workload).await?;

    // Somebody may have applied the workload again.
    for one in preview.clusters.iter().filter(|one| !one.has_copy) {
        if clearing::submit(client, one, &[Loss::DataLoss]).await? == Outcome::Begun {
            return Err(unfinished(workload, t!("erase-begun", cluster = one.cluster().as_str())));
        }
        cleared.push(one.cluster().clone());
    }
    preview.check_complete(workload)
}

/// Returns those of the clusters that may have data. A missing report in the log proves nothing,
/// because a recovery may have dropped it. Clusters of former members never answer again.
async fn may_have_data(
    client: &Client,
    mut names: Vec<ClusterName>,
) -> Result<Vec<ClusterName>, Failure> {
    if names.is_empty() {
        return Ok(names);
    }

    let former = Former::read(client).await?;
    let mut clusters: Vec<Cluster> = read_all(client, Kind::Cluster).await?;
    clusters.retain(|one| one.observation.is_some() && !former.sites.contains(&one.site));
    names.retain(|name| clusters.iter().any(|one| one.name == *name));
    Ok(names)
}

fn unfinished(workload: &WorkloadName, problem: String) -> Failure {
    let command = delete_command(workload, None);
    Failure::new(problem).remedy(t!("erase-remedy", command = command)).exit_with(Exit::Unknown)
}
