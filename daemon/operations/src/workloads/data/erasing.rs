//! Deletes the kept data of a workload on all clusters. [`preview`] finds it, and
//! [`clearing::submit`] deletes it on each cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use verbund_agent_core::{Clearing, DataObject};
use verbund_api::wire::CopyFailed;
use verbund_client::Client;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::resource::{CopyRole, Workload};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::t;

use super::clearing::{self, Outcome};
use super::{CopyData, OfMembers, ask, has_data, is_kept, of_members};
use crate::action::Loss;
use crate::cache::lists::Lists as _;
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
    /// The clusters that may have further data.
    pub unknown: Vec<(ClusterName, Unknown)>,
    /// The clusters of former members, which no order reaches.
    pub former: Vec<ClusterName>,
}

/// The reason why the kept data of a cluster is not known.
pub enum Unknown {
    /// With the translated cause.
    NoAnswer(String),
    /// The user may not ask. With the translated cause.
    Refused(String),
    /// The agent lists claims, but not whether they are in use.
    NoUsage,
    /// The data is kept only once the copy has stopped.
    Stopping,
}

impl Unknown {
    fn of(CopyFailed { reason, detail }: CopyFailed) -> Self {
        if reason == "refused" { Self::Refused(detail) } else { Self::NoAnswer(detail) }
    }

    fn text(&self) -> String {
        match self {
            Self::NoAnswer(cause) | Self::Refused(cause) => cause.clone(),
            Self::NoUsage => t!("erase-no-usage"),
            Self::Stopping => t!("erase-stopping"),
        }
    }
}

impl Preview {
    /// Fails if a cluster may still have kept data.
    pub fn check_complete(&self, workload: &WorkloadName) -> Result<(), Failure> {
        let lines = self.unknown_lines();

        // Repeating the command does not help then.
        if self.unknown.iter().any(|(_, reason)| matches!(reason, Unknown::Refused(_))) {
            return Err(Failure::new(lines.join("\n  ")).remedy(t!("erase-refused-remedy")));
        }
        check_nothing_left(workload, &lines)
    }

    fn unknown_lines(&self) -> Vec<String> {
        let line = |(cluster, reason): &(ClusterName, Unknown)| {
            t!("erase-unknown", cluster = cluster.as_str(), reason = reason.text())
        };
        self.unknown.iter().map(line).collect()
    }
}

/// Returns the kept data on each cluster. Data that a copy or a standby uses is never part of it.
/// Fails for a name that never had a workload.
pub async fn preview(client: &Client, workload: &WorkloadName) -> Result<Preview, Failure> {
    // The question is answered from the node's own state. This read brings that up to date.
    let epoch = placing::placement(client, workload).await?.map_or(0, |placement| placement.epoch);
    let OfMembers { copies, former } =
        of_members(client, ask(client, workload, None).await?.copies).await?;
    let (mut clusters, mut unknown) = (Vec::new(), Vec::new());

    for CopyData { cluster, role, found, failed, .. } in copies {
        let Some(data) = found.into_iter().flatten().next() else {
            unknown.extend(failed.map(|failed| (cluster, Unknown::of(failed))));
            continue;
        };

        let is_judged = |object: &DataObject| object.usage.is_some() || object.kind != CLAIM;
        match role {
            Some(CopyRole::Stopping) if has_data(&data) => {
                unknown.push((cluster, Unknown::Stopping));
            }
            Some(_) if data.objects.iter().any(is_kept) => {
                let clearing = Clearing::of_everything(workload.clone(), cluster, epoch);
                clusters.extend(clearing::Preview::of_kept_objects(clearing, data));
            }
            Some(_) if !data.objects.iter().all(is_judged) => {
                unknown.push((cluster, Unknown::NoUsage));
            }
            // A job may not delete data, and needs no order for an empty namespace.
            None if has_data(&data) || !client.is_signed_in() => {
                let found = clearing::preview(client, workload, &cluster, false).await?;
                clusters.extend(found.filter(|one| !one.has_copy));
            }
            _ => {}
        }
    }
    Ok(Preview { clusters, unknown, former })
}

/// The clusters where data was deleted, each with the volumes that its storage still has.
pub type Cleared = BTreeMap<ClusterName, BTreeSet<String>>;

/// Waits until a workload that was just deleted has stopped, and deletes its data. Returns the
/// clusters that had some. Fails unless all of it is gone.
pub(crate) async fn after_deletion(
    client: &Client,
    workload: &WorkloadName,
) -> Result<Cleared, Failure> {
    let mut polls = 0..MAX_POLLS;
    while !has_stopped(client, workload).await? {
        if polls.next().is_none() {
            return Err(not_stopped(workload));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    let (mut cleared, mut attempts) = (Cleared::new(), 1..MAX_ATTEMPTS);
    loop {
        match clear_all(client, workload, &mut cleared).await {
            Ok(()) => return Ok(cleared),
            Err(failure) if failure.exit() == Exit::Unknown => return Err(failure),
            Err(failure) if attempts.next().is_none() => {
                return Err(unfinished(workload, failure.problem().to_owned()));
            }
            Err(_) => tokio::time::sleep(POLL_INTERVAL).await,
        }
    }
}

async fn clear_all(
    client: &Client,
    workload: &WorkloadName,
    cleared: &mut Cleared,
) -> Result<(), Failure> {
    // The check follows the preview, so that no order has the epoch of a later workload.
    let preview = preview(client, workload).await?;
    if !has_stopped(client, workload).await? {
        return Err(not_stopped(workload));
    }

    // One cluster must not keep the order from the others.
    let (mut left, mut refusal) = (preview.unknown_lines(), None);
    for one in &preview.clusters {
        match clearing::submit(client, one, &[Loss::DataLoss]).await.map_err(Failure::from) {
            Ok(Outcome::Gone(retained)) => {
                cleared.entry(one.cluster().clone()).or_default().extend(retained);
            }
            Ok(Outcome::Begun) => left.push(t!("erase-begun", cluster = one.cluster().as_str())),
            Err(failure) if failure.exit() == Exit::Unknown => {
                left.push(failure.problem().to_owned());
            }
            Err(failure) => refusal = Some(failure),
        }
    }

    refusal.map_or_else(|| check_nothing_left(workload, &left), Err)
}

/// Fails with a line for each cluster that may still have data.
fn check_nothing_left(workload: &WorkloadName, lines: &[String]) -> Result<(), Failure> {
    if lines.is_empty() {
        return Ok(());
    }
    Err(unfinished(workload, lines.join("\n  ")))
}

/// Returns true once a deleted workload has no copy left. Fails if it was applied again.
async fn has_stopped(client: &Client, name: &WorkloadName) -> Result<bool, Failure> {
    let workload = client.named::<Workload>(Kind::Workload, name.as_str()).await?;
    if workload.as_ref().is_some_and(|workload| !workload.deleting) {
        return Err(Failure::new(t!("erase-applied", workload = name.as_str()))
            .remedy(t!("clear-look", workload = name.as_str()))
            .exit_with(Exit::Unknown));
    }
    Ok(workload.is_none())
}

fn not_stopped(workload: &WorkloadName) -> Failure {
    unfinished(workload, t!("erase-not-stopped", workload = workload.as_str()))
}

fn unfinished(workload: &WorkloadName, problem: String) -> Failure {
    let command = delete_command(workload, None);
    Failure::new(problem).remedy(t!("erase-remedy", command = command)).exit_with(Exit::Unknown)
}
