//! Questions about a workload to the agents of the clusters where it runs.

use verbund_agent_core::Question;
use verbund_api::ProblemKind;
use verbund_api::wire::{Answers, CopyFound};
use verbund_client::failure::Failure;
use verbund_client::{ApiError, Client};
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::t;

/// Interval between two questions for new data.
pub const AGAIN: std::time::Duration = std::time::Duration::from_secs(2);

/// Asks the agents once. Fails if no agent could be asked, or if all refused.
pub async fn ask<T: serde::de::DeserializeOwned>(
    client: &Client,
    question: &Question,
    cluster: Option<&ClusterName>,
) -> Result<Answers<T>, Failure> {
    client.ask_agents(question, cluster).await?.map_err(|error| failure(error, question.workload()))
}

/// Returns the failure for the user.
pub fn failure(error: ApiError, workload: &WorkloadName) -> Failure {
    error.failure(t!("asking-tried", workload = workload.to_string()))
}

/// Returns true if the copy does not exist, or no longer exists.
pub fn is_gone(error: &ApiError) -> bool {
    error.kind() == Some(ProblemKind::NotFound)
}

/// Returns the reason why a copy did not answer, if it did not.
pub fn failed<T>(copy: &CopyFound<T>) -> Option<String> {
    let failed = copy.failed.as_ref()?;
    let (cluster, site) = (copy.cluster.to_string(), copy.site.to_string());
    Some(t!("asking-failed", cluster = cluster, site = site, detail = failed.detail.as_str()))
}
