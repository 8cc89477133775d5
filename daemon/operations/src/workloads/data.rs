//! The data that a workload has on clusters. [`clearing`] deletes what it left behind.

pub mod clearing;
mod files;

use verbund_agent_core::{DataObject, Question, WorkloadData};
use verbund_api::ProblemKind;
use verbund_api::wire::{Answers, CopyFound};
use verbund_client::{Client, now};
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::{age, t};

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

async fn ask(
    client: &Client,
    workload: &WorkloadName,
    cluster: Option<&ClusterName>,
) -> Result<Answers<WorkloadData>, String> {
    match client.ask_agents(&Question::Data(workload.clone()), cluster).await {
        Ok(Ok(answers)) => Ok(answers),
        Ok(Err(error)) if error.kind() == Some(ProblemKind::NoSuchPath) => {
            Err(t!("data-older-daemon"))
        }
        Ok(Err(error)) => Err(error.to_string()),
        Err(failure) => Err(failure.to_string()),
    }
}

/// Returns the answer of the only cluster that was asked.
pub fn taken(answers: Answers<WorkloadData>) -> Result<Option<WorkloadData>, String> {
    let Some(copy) = answers.copies.into_iter().next() else { return Ok(None) };
    match copy.failed {
        Some(failed) => Err(failed.detail),
        None => Ok(copy.found.and_then(|found| found.into_iter().next())),
    }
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
