//! The data that a workload has on clusters. [`clearing`] deletes kept data on one of them, and
//! [`erasing`] on all.

pub mod clearing;
pub mod erasing;
mod files;

use std::collections::BTreeSet;

use verbund_agent_core::{DataObject, Question, WorkloadData};
use verbund_api::ProblemKind;
use verbund_api::wire::{Answers, CopyFound};
use verbund_client::failure::Failure;
use verbund_client::{Client, now};
use verbund_machine::STORED_DATA;
use verbund_model::resource::Usage;
use verbund_model::{ClusterName, SiteName, WorkloadName};
use verbund_texts::{age, listed, t};

use super::kept::CLAIM;
use super::query;

/// The answer of one cluster.
pub type CopyData = CopyFound<WorkloadData>;

/// Returns the workload's data on each cluster where it may have left some. Fails with a translated
/// message if that is not known.
pub async fn everywhere(client: &Client, workload: &WorkloadName) -> Result<Vec<CopyData>, String> {
    Ok(ask(client, workload, None).await?.copies)
}

/// Returns the workload's data on one cluster, if there is any. Fails with a translated message if
/// that is not known.
pub async fn at(
    client: &Client,
    workload: &WorkloadName,
    cluster: &ClusterName,
) -> Result<Option<WorkloadData>, String> {
    taken(ask(client, workload, Some(cluster)).await?)
}

/// Asks with the usage of objects. Daemons and agents of earlier releases answer only without it.
async fn ask(
    client: &Client,
    workload: &WorkloadName,
    cluster: Option<&ClusterName>,
) -> Result<Answers<WorkloadData>, String> {
    let ask = async |question| client.ask_agents::<WorkloadData>(&question, cluster).await;
    let is_older =
        |copy: &CopyData| copy.failed.as_ref().is_some_and(|failed| failed.reason == "older");

    let new = match ask(Question::Stored(workload.clone()))
        .await
        .map_err(|failure| failure.to_string())?
    {
        Ok(answers) if !answers.copies.iter().any(is_older) => return Ok(answers),
        Ok(answers) => answers.copies,
        Err(error) if query::is_gone(&error) => return Err(error.to_string()),
        Err(_) => Vec::new(),
    };

    let mut answers = match ask(Question::Data(workload.clone())).await {
        Ok(Ok(answers)) => answers,
        Ok(Err(error)) if error.kind() == Some(ProblemKind::NoSuchPath) => {
            return Err(t!("data-older-daemon"));
        }
        Ok(Err(error)) => return Err(error.to_string()),
        Err(failure) => return Err(failure.to_string()),
    };
    for better in new.into_iter().filter(|copy| copy.failed.is_none()) {
        if let Some(copy) = answers.copies.iter_mut().find(|copy| copy.cluster == better.cluster) {
            *copy = better;
        }
    }
    Ok(answers)
}

/// Returns the answer of the only cluster that was asked.
pub fn taken(answers: Answers<WorkloadData>) -> Result<Option<WorkloadData>, String> {
    let Some(copy) = answers.copies.into_iter().next() else { return Ok(None) };
    match copy.failed {
        Some(failed) => Err(failed.detail),
        None => Ok(copy.found.and_then(|found| found.into_iter().next())),
    }
}

/// Fails if a daemon of an earlier release would delete the workload's data together with it.
pub async fn check_outlives_deletion(
    client: &Client,
    workload: &WorkloadName,
) -> Result<(), Failure> {
    let formats = client.formats().await.ok().filter(|formats| formats.switched_on < STORED_DATA);
    let nodes = formats.map(|formats| formats.nodes).unwrap_or_default();
    let is_old = |site: &SiteName| {
        nodes
            .iter()
            .any(|node| node.site == *site && node.known.is_some_and(|known| known < STORED_DATA))
    };
    if !nodes.iter().any(|node| is_old(&node.site)) {
        return Ok(());
    }

    let is_at_risk = |copy: &&CopyData| {
        let mut objects = copy.found.iter().flatten().flat_map(|data| &data.objects);
        let is_unknown = copy.failed.is_some() && copy.role.is_some();
        is_old(&copy.site) && (is_unknown || objects.any(|one| one.kind == CLAIM))
    };
    let copies = everywhere(client, workload).await.unwrap_or_default();
    let sites: BTreeSet<&SiteName> =
        copies.iter().filter(is_at_risk).map(|copy| &copy.site).collect();
    if sites.is_empty() {
        return Ok(());
    }

    let problem = t!("delete-older-site", workload = workload.as_str(), sites = listed(sites));
    Err(Failure::usage(problem).remedy(t!("delete-older-site-remedy")))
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
