//! `delete data`: deletes the data that a workload left on a cluster, objects that have left its
//! manifests, the database or the files of a standby that cannot follow, or kept files. [`preview`]
//! says what is lost, and [`submit`] has the agent delete it.

use std::collections::BTreeSet;
use std::time::Duration;

use verbund_agent_core::{Clearing, DataObject, Question, WorkloadData};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_machine::RECORDED_CLEARINGS;
use verbund_model::resource::{
    Cluster, CopyPhase, CopyRole, DataCopy, Discarded, Files, PlacedCopy, Replication,
};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, Command, WorkloadName};
use verbund_texts::{listed, t};

use super::files::discarded;
use super::{at, is_kept, left, named};
use crate::action::{self, Loss, SubmitError};
use crate::cache::lists::Lists as _;
use crate::members::former::Former;
use crate::workloads::files::{data_copy, snapshots};
use crate::workloads::kept::delete_command;
use crate::workloads::{database, placing, query, unconfirmed};

/// How often to check whether the data is gone.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const MAX_POLLS: u32 = 60;
/// The names of an order are part of its URL.
const MAX_NAMES: usize = 16;

/// What would be deleted.
pub struct Preview {
    clearing: Clearing,
    /// `None` if only files are deleted.
    pub data: Option<WorkloadData>,
    pub files: Option<Discarded>,
    /// The volumes that the storage is known to keep.
    retained: BTreeSet<String>,
    /// True if the cluster has a copy. A standby copies the deleted data again afterwards.
    pub has_copy: bool,
    pub risks: Vec<Risk>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    /// The namespace and the volumes that the workload left are deleted.
    Leftover {
        workload: WorkloadName,
        cluster: ClusterName,
        data: WorkloadData,
    },
    /// Objects that have left the manifests are deleted. The copy continues.
    KeptObjects {
        workload: WorkloadName,
        cluster: ClusterName,
        objects: Vec<DataObject>,
    },
    /// The database of the standby is deleted.
    StandbyDatabase {
        workload: WorkloadName,
        cluster: ClusterName,
    },
    /// The database was kept at a failover, and may have rows that the active one lacks.
    KeptRows,
    /// The content of the standby's volumes, which cannot follow the active ones.
    StandbyFiles(ClusterName),
    /// The cluster ran the workload until a failover, and may have files that no other has.
    LateFiles(ClusterName),
    KeptFiles {
        cluster: ClusterName,
        count: u64,
    },
}

impl action::Risk for Risk {
    fn loss(&self) -> Option<Loss> {
        Some(Loss::DataLoss)
    }

    fn text(&self) -> String {
        match self {
            Self::Leftover { workload, cluster, data } => leftover(workload, cluster, data),
            Self::KeptObjects { workload, cluster, objects } => {
                let heading =
                    t!("clear-objects", workload = workload.as_str(), cluster = cluster.as_str());
                objects.iter().fold(heading, |text, object| format!("{text}\n  {}", named(object)))
            }
            Self::StandbyDatabase { workload, cluster } => {
                t!("clear-standby", workload = workload.as_str(), cluster = cluster.as_str())
            }
            Self::KeptRows => t!("clear-kept"),
            Self::StandbyFiles(cluster) => t!("clear-standby-files", cluster = cluster.as_str()),
            Self::LateFiles(cluster) => t!("clear-late-files", cluster = cluster.as_str()),
            Self::KeptFiles { cluster, count } => {
                t!("clear-kept-files", cluster = cluster.as_str(), count = *count)
            }
        }
    }
}

/// The state of the data when [`submit`] returns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The claims are deleted. The storage still has the volumes with these names.
    Gone(BTreeSet<String>),
    /// The cluster is still deleting it.
    Begun,
}

/// Returns what would be deleted, or `None` if there is no such data. With `kept_files`, that includes
/// late and kept files. Fails if a copy needs the data, or if the cluster's agent does not answer.
pub async fn preview(
    client: &Client,
    workload: &WorkloadName,
    cluster: &ClusterName,
    kept_files: bool,
) -> Result<Option<Preview>, Failure> {
    // A deleted workload may have left data, too.
    let (replication, copy, may_return) =
        match client.get(Kind::Workload, workload.as_str()).await? {
            Some(read) => {
                let found: verbund_model::resource::Workload = from_resource(&read.value)?;
                let replication = database::replication(client, &found).await?;
                let may_return = !found.spec.copied().is_some_and(snapshots::are_all);
                (replication, data_copy(client, &found).await?, may_return)
            }
            None => (None, None, true),
        };
    let placement = placing::placement(client, workload).await?;
    let mut copies = placement.iter().flat_map(|placement| &placement.copies);
    let placed = copies.find(|copy| copy.cluster == *cluster);
    if let Some(stopping) = placed.filter(|copy| copy.role == CopyRole::Stopping) {
        return Err(still_stopping(workload, stopping));
    }
    let role = placed.map(|copy| copy.role);
    let epoch = placement.as_ref().map_or(0, |placement| placement.epoch);
    let clearing = Clearing::of_everything(workload.clone(), cluster.clone(), epoch);

    // At a standby, the same command gives up its database or its files.
    if role == Some(CopyRole::Active) && !kept_files {
        let data =
            at(client, workload, cluster).await.map_err(|reason| unknown(cluster, reason))?;
        if let Some(kept) = data.and_then(|data| Preview::of_kept_objects(clearing.clone(), data)) {
            return Ok(Some(kept));
        }
    }

    let known = copy.and_then(|copy| copy.clusters.get(cluster).copied());
    let files = discarded(role, known.unwrap_or_default(), kept_files)
        .map_err(|obstacle| obstacle.failure(workload, cluster, may_return))?;
    let has_kept_rows =
        replication.as_ref().is_some_and(|all| all.copies.get(cluster).is_some_and(|one| one.kept));

    let clears = match role {
        None => files.is_none() || !has_left(client, cluster).await?,
        Some(role) => !needs_data(role, replication.as_ref()) && (has_kept_rows || !kept_files),
    };
    if let Some(role) = role.filter(|_| !clears && files.is_none() && !kept_files) {
        return Err(in_use(workload, cluster, role, known.unwrap_or_default()));
    }

    let data = if clears { at(client, workload, cluster).await } else { Ok(None) };
    if data.is_err() && has_left(client, cluster).await? {
        return Err(Failure::new(t!("clear-no-member", cluster = cluster.as_str()))
            .remedy(t!("clear-no-member-remedy")));
    }
    let mut data = data.map_err(|reason| unknown(cluster, reason))?;
    let retained = data.as_mut().map(take_retained).unwrap_or_default();
    if data.is_none() && files.is_none() {
        return Ok(None);
    }

    // The log must also forget the age of a copy that is deleted.
    let files = files.or(known.filter(|_| role.is_none()).map(|_| Discarded::Everything));

    let mut preview =
        Preview { clearing, data, files, retained, has_copy: role.is_some(), risks: Vec::new() };
    preview.risks = preview.find_risks(has_kept_rows, known.unwrap_or_default());
    Ok(Some(preview))
}

impl Preview {
    /// Returns the deletion of the objects that a copy no longer uses, if there are any.
    pub(super) fn of_kept_objects(mut clearing: Clearing, mut data: WorkloadData) -> Option<Self> {
        let retained = take_retained(&mut data);
        data.objects.retain(is_kept);
        // The agent deletes Secrets by itself, once no data needs them.
        let named = data.objects.iter().filter(|object| object.kind != "Secret");
        clearing.objects = named.map(DataObject::id).collect();

        let Clearing { workload, cluster, .. } = clearing.clone();
        let risks = vec![Risk::KeptObjects { workload, cluster, objects: data.objects.clone() }];
        let preview =
            Self { clearing, data: Some(data), files: None, retained, has_copy: true, risks };
        // Without names, the order would be for everything.
        (!preview.objects().is_empty()).then_some(preview)
    }

    pub const fn cluster(&self) -> &ClusterName {
        &self.clearing.cluster
    }

    /// Returns the objects that the order names. Empty if it is for everything, or for the data of a
    /// standby.
    pub fn objects(&self) -> &[String] {
        &self.clearing.objects
    }

    fn orders(&self) -> Vec<Clearing> {
        if self.objects().is_empty() {
            return self.data.iter().map(|_| self.clearing.clone()).collect();
        }
        let part =
            |objects: &[String]| Clearing { objects: objects.to_vec(), ..self.clearing.clone() };
        self.objects().chunks(MAX_NAMES).map(part).collect()
    }

    fn find_risks(&self, has_kept_rows: bool, files: Files) -> Vec<Risk> {
        let Clearing { workload, cluster, .. } = self.clearing.clone();
        let mut risks = Vec::new();

        if let Some(data) = self.data.clone() {
            let (workload, cluster) = (workload, cluster.clone());
            risks.push(if self.has_copy {
                Risk::StandbyDatabase { workload, cluster }
            } else {
                Risk::Leftover { workload, cluster, data }
            });
            risks.extend(has_kept_rows.then_some(Risk::KeptRows));
        }

        let Some(what) = self.files else { return risks };
        if what != Discarded::KeptFiles {
            risks.extend(self.has_copy.then(|| Risk::StandbyFiles(cluster.clone())));
            risks.extend(files.may_have_late_files.then(|| Risk::LateFiles(cluster.clone())));
        }
        if what != Discarded::Copy && files.kept > 0 {
            risks.push(Risk::KeptFiles { cluster, count: files.kept });
        }
        risks
    }
}

/// Has the agent delete the data, and waits up to a minute until it is gone. Fails if its loss is
/// not accepted.
#[expect(clippy::result_large_err, reason = "a command calls it once")]
pub async fn submit(
    client: &Client,
    preview: &Preview,
    accepted: &[Loss],
) -> Result<Outcome, SubmitError<Risk>> {
    action::check(&preview.risks, accepted)?;
    let Clearing { workload, cluster, .. } = preview.clearing.clone();

    for order in preview.orders() {
        send(client, order).await?;
    }
    if let Some(what) = preview.files {
        let about = t!("about-discard", workload = workload.as_str(), cluster = cluster.as_str());
        client.write(about, Command::DiscardFiles { workload, cluster, what }).await?;
    }

    let mut retained = preview.retained.clone();
    for _ in 0..MAX_POLLS {
        if is_gone(client, preview, &mut retained).await && are_files_gone(client, preview).await {
            return Ok(Outcome::Gone(retained));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(Outcome::Begun)
}

/// Writes an order into the log, and sends it to the agent. Does not wait until the data is gone. If
/// no answer arrives, the outcome is unknown, because the agent may carry the order out nevertheless.
pub(crate) async fn send(client: &Client, order: Clearing) -> Result<(), Failure> {
    let (workload, cluster) = (order.workload.clone(), order.cluster.clone());
    if client.has_format(RECORDED_CLEARINGS).await? {
        let about = t!("about-clear", workload = workload.as_str(), cluster = cluster.as_str());
        client.write(about, Command::DeleteData(order.clone())).await?;
    }

    let unanswered = |reason: &str| {
        Failure::new(t!("clear-unanswered", cluster = cluster.as_str(), reason = reason))
            .remedy(t!("clear-look", workload = workload.as_str()))
            .exit_with(Exit::Unknown)
    };

    let answers =
        match query::ask::<WorkloadData>(client, &Question::Clear(order), Some(&cluster)).await {
            Err(failure) if failure.is_unreachable() || failure.is_passing() => {
                return Err(unanswered(failure.problem()));
            }
            answers => answers?,
        };

    let Some(failed) = answers.copies.into_iter().find_map(|copy| copy.failed) else {
        return Ok(());
    };
    Err(match failed.reason.as_str() {
        "silent" | "unreachable" => unanswered(&failed.detail),
        _ => Failure::new(failed.detail),
    })
}

/// Returns true if the cluster is removed or excluded, so that its agent never answers.
async fn has_left(client: &Client, cluster: &ClusterName) -> Result<bool, Failure> {
    let former = Former::read(client).await?;
    let cluster = client.named::<Cluster>(Kind::Cluster, cluster.as_str()).await?;
    Ok(cluster.is_none_or(|cluster| former.sites.contains(&cluster.site)))
}

/// Returns true if the agent has carried out the order to discard files.
async fn are_files_gone(client: &Client, preview: &Preview) -> bool {
    let Clearing { workload, cluster, .. } = &preview.clearing;
    let is_done = |copy: DataCopy| copy.files_at(cluster).discard.is_none();

    preview.files.is_none()
        || crate::workloads::files::read(client, workload)
            .await
            .is_ok_and(|copy| copy.is_none_or(is_done))
}

/// Returns true for every copy but a standby that does not follow a serving database.
fn needs_data(role: CopyRole, replication: Option<&Replication>) -> bool {
    let is_detached = replication.is_some_and(|one| one.serving && one.follower().is_none());
    role != CopyRole::Standby || !is_detached
}

/// Returns true if the data is gone. A standby gets a new database at once, so there it is enough
/// that the agent no longer reports a failure. Adds the volumes that turn out to stay.
async fn is_gone(client: &Client, preview: &Preview, retained: &mut BTreeSet<String>) -> bool {
    if preview.data.is_none() {
        return true;
    }

    let Clearing { workload, cluster, .. } = &preview.clearing;
    let mut found = at(client, workload, cluster).await;
    retained.extend(found.iter_mut().flatten().flat_map(take_retained));

    if !preview.objects().is_empty() {
        let is_named = |object: &DataObject| preview.objects().contains(&object.id());
        return found.is_ok_and(|data| !data.iter().flat_map(|data| &data.objects).any(is_named));
    }

    let has_failed = |copy: &PlacedCopy| {
        copy.cluster == *cluster && matches!(copy.phase, CopyPhase::Failed { .. })
    };

    if preview.has_copy
        && let Ok(placement) = placing::placement(client, workload).await
        && placement.as_ref().is_none_or(|placement| !placement.copies.iter().any(has_failed))
    {
        return true;
    }
    found == Ok(None)
}

/// Takes out the volumes that no order deletes, and returns their names.
fn take_retained(data: &mut WorkloadData) -> BTreeSet<String> {
    data.objects.extract_if(.., |object| object.is_retained()).map(|object| object.name).collect()
}

/// Describes that a cluster has no data left, or which volumes its storage still has.
#[must_use]
pub fn done_text(workload: &str, cluster: &ClusterName, retained: &BTreeSet<String>) -> String {
    let cluster = cluster.as_str();
    if retained.is_empty() {
        return t!("clear-done", workload = workload, cluster = cluster);
    }
    t!("clear-retained", workload = workload, cluster = cluster, volumes = listed(retained))
}

fn in_use(workload: &WorkloadName, cluster: &ClusterName, role: CopyRole, files: Files) -> Failure {
    let remedy = match role {
        _ if files.kept > 0 => t!("clear-wanted-files"),
        CopyRole::Active => t!("clear-wanted-none"),
        _ => t!("data-clear-with", command = delete_command(workload, None)),
    };

    let (workload, cluster, role) = (workload.as_str(), cluster.as_str(), placing::role(role));
    Failure::new(t!("clear-wanted", workload = workload, cluster = cluster, role = role))
        .remedy(remedy)
}

fn still_stopping(workload: &WorkloadName, copy: &PlacedCopy) -> Failure {
    let command = unconfirmed::confirmation(workload, &copy.cluster, copy.epoch);
    let (workload, cluster) = (workload.as_str(), copy.cluster.as_str());
    Failure::new(t!("clear-stopping", workload = workload, cluster = cluster))
        .remedy(t!("clear-stopping-remedy", command = command))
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
