//! The data that a workload has on clusters. [`clearing`] deletes kept data on one of them, and
//! [`erasing`] on all.

pub mod clearing;
pub mod erasing;
mod files;

use verbund_agent_core::deletion::may_own_data;
use verbund_agent_core::{DataObject, Question, WorkloadData, claims};
use verbund_api::ProblemKind;
use verbund_api::wire::{Answers, CopyFound};
use verbund_client::failure::Failure;
use verbund_client::{Client, now, read_all};
use verbund_machine::MIN_FORMAT;
use verbund_model::resource::{Cluster, Usage, Workload};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{age, listed, t};

use super::kept::CLAIM;
use super::query;
use crate::members::former::Former;

/// The answer of one cluster.
pub type CopyData = CopyFound<WorkloadData>;

/// Returns the workload's data on each cluster where it may have left some, and nothing for a name
/// that never had a workload. So a failure never means that there is no data.
pub async fn everywhere(
    client: &Client,
    workload: &WorkloadName,
) -> Result<Vec<CopyData>, Failure> {
    match ask(client, workload, None).await {
        Err(failure) if failure.kind() == Some(ProblemKind::NotFound) => Ok(Vec::new()),
        answers => Ok(answers?.copies),
    }
}

/// Returns the workload's data on one cluster, if there is any. Fails with a translated message if
/// that is not known.
pub async fn at(
    client: &Client,
    workload: &WorkloadName,
    cluster: &ClusterName,
) -> Result<Option<WorkloadData>, String> {
    taken(
        ask(client, workload, Some(cluster))
            .await
            .map_err(|failure| failure.problem().to_owned())?,
    )
}

async fn ask(
    client: &Client,
    workload: &WorkloadName,
    cluster: Option<&ClusterName>,
) -> Result<Answers<WorkloadData>, Failure> {
    query::ask(client, &Question::Stored(workload.clone()), cluster).await
}

/// Fails if the deletion of a workload may delete its data, too.
// SKEW(0.5): a daemon of 0.5 accepts a deletion in any log format. Below `MIN_FORMAT`, another site
// may run a daemon that deletes the volumes with the workload.
pub(crate) async fn check_outlives_deletion(client: &Client) -> Result<(), Failure> {
    if client.has_format(MIN_FORMAT).await? {
        return Ok(());
    }
    Err(Failure::usage(t!("delete-needs-format", format = MIN_FORMAT))
        .remedy(t!("client-format-remedy")))
}

/// Returns the answer of the only cluster that was asked.
fn taken(answers: Answers<WorkloadData>) -> Result<Option<WorkloadData>, String> {
    let Some(copy) = answers.copies.into_iter().next() else { return Ok(None) };
    match copy.failed {
        Some(failed) => Err(failed.detail),
        None => Ok(copy.found.and_then(|found| found.into_iter().next())),
    }
}

/// The answers that a deletion depends on.
pub(crate) struct OfMembers {
    pub copies: Vec<CopyData>,
    /// The clusters of former members. They may have data, but never answer again.
    pub former: Vec<ClusterName>,
}

/// Leaves out the missing answers that nobody must wait for: of former members, and of clusters
/// that never had an agent. Any other cluster may have data, even without a report in the log,
/// because a recovery may have dropped that.
pub(crate) async fn of_members(
    client: &Client,
    mut copies: Vec<CopyData>,
) -> Result<OfMembers, Failure> {
    if copies.iter().all(|copy| copy.failed.is_none()) {
        return Ok(OfMembers { copies, former: Vec::new() });
    }

    let clusters: Vec<Cluster> = read_all(client, Kind::Cluster).await?;
    let had_agent = |copy: &CopyData| {
        clusters.iter().any(|one| one.name == copy.cluster && one.observation.is_some())
    };
    let is_optional = |copy: &CopyData| copy.failed.is_some() && copy.role.is_none();
    copies.retain(|copy| !is_optional(copy) || had_agent(copy));

    let sites = Former::read(client).await?.sites;
    let former = copies.extract_if(.., |copy| is_optional(copy) && sites.contains(&copy.site));
    let former = former.map(|copy| copy.cluster).collect();
    Ok(OfMembers { copies, former })
}

/// Describes that these clusters of former members may keep data.
#[must_use]
pub fn left_at_former(workload: &WorkloadName, clusters: &[ClusterName]) -> String {
    t!("erase-former", workload = workload.as_str(), clusters = listed(clusters))
}

/// Returns true if the workload's document asks for storage, or has an object that may own some. A
/// bundle that was not opened may have one.
pub(crate) fn declares_volumes(Workload { spec, .. }: &Workload) -> bool {
    spec.data.is_some()
        || spec.bundle().is_some()
        || spec.requirements.amounts.storage_bytes > 0
        || !claims::of(spec).is_empty()
        || spec.manifests.iter().any(|manifest| may_own_data(&manifest.to_value()))
}

/// Returns true if the cluster has answered with a claim.
pub(crate) fn has_claim(copy: &CopyData) -> bool {
    copy.found.iter().flatten().flat_map(|data| &data.objects).any(|object| object.kind == CLAIM)
}

/// Returns true if no copy uses the object.
pub fn is_kept(object: &DataObject) -> bool {
    object.usage == Some(Usage::Kept)
}

/// Returns true if there is more than a namespace, routes and the like.
pub fn has_data(data: &WorkloadData) -> bool {
    data.objects.iter().any(|object| object.usage.is_some() || object.kind == CLAIM)
}

/// Describes how long ago the last copy stopped there. Returns `None` if no copy ran there, or if
/// one may still run.
pub fn left(data: &WorkloadData) -> Option<String> {
    let closed: jiff::Timestamp = data.closed.as_ref().filter(|_| data.epoch > 0)?.parse().ok()?;
    Some(age(now().saturating_sub(u64::try_from(closed.as_millisecond()).ok()?)))
}

/// Returns an object with its size, for a sentence.
pub fn named(object: &DataObject) -> String {
    let size = object.size.as_ref().map(|size| format!(" ({size})")).unwrap_or_default();
    format!("{} {}{size}", object.kind, object.name)
}
