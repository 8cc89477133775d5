//! Asks the agents for the objects and pods of a workload.

use verbund_agent_core::{Inventory, Question};
use verbund_api::ProblemKind;
use verbund_api::wire::Answers;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::t;

use super::query;

/// Asks all copies, or the one on `cluster`. Fails if no agent could be asked, or if all refused.
pub async fn ask(
    client: &Client,
    workload: &WorkloadName,
    cluster: Option<&ClusterName>,
) -> Result<Answers<Inventory>, Failure> {
    let answers = client.ask_agents(&Question::Pods(workload.clone()), cluster).await?;
    answers.map_err(|error| match error.kind() {
        Some(ProblemKind::NoSuchPath) => Failure::new(t!("pods-daemon-older")),
        _ => query::failure(error, workload),
    })
}
