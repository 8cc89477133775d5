//! Asks the agents for the objects and pods of a workload.

use verbund_agent_core::{Inventory, Question};
use verbund_api::wire::Answers;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::{ClusterName, WorkloadName};

use super::query;

/// Asks all copies, or the one on `cluster`. Fails if no agent could be asked, or if all refused.
pub async fn ask(
    client: &Client,
    workload: &WorkloadName,
    cluster: Option<&ClusterName>,
) -> Result<Answers<Inventory>, Failure> {
    query::ask(client, &Question::Pods(workload.clone()), cluster).await
}
