//! A handle through which an agent answers questions while it runs.

use std::sync::Arc;

use verbund_agent_core::{Clearing, Driver, ServerDryRun, TriedObject};

use crate::dry_run::dry_run;
use crate::state::Shared;

/// Answers questions about workloads. Clones share the agent.
#[derive(Clone)]
pub struct Answering(pub(crate) Arc<Shared>);

impl Answering {
    /// Removes everything that an earlier copy of the workload left here, at its owner's request.
    /// If the agent restarts, the owner must repeat the request.
    ///
    /// Fails if the request is for another cluster, if a copy of the workload is wanted here, or if
    /// the agent has not read the desired state yet.
    pub fn clear(&self, clearing: &Clearing) -> Result<(), String> {
        self.check_cluster(clearing)?;
        self.0.clear(clearing)?;
        tracing::info!(workload = %clearing.workload,
            "removing what an earlier copy left here, as requested by the workload's owner");
        Ok(())
    }

    pub(crate) fn check_cluster(&self, Clearing { cluster, .. }: &Clearing) -> Result<(), String> {
        if *cluster != self.0.config.cluster {
            return Err(format!("the request is for cluster {cluster}, not for this one"));
        }
        Ok(())
    }

    /// Returns the result that applying each object of a workload would have.
    pub async fn dry_run<D: Driver>(
        &self,
        driver: &Arc<D>,
        asked: ServerDryRun,
    ) -> Result<Vec<TriedObject>, String> {
        dry_run(driver.clone(), self.0.clone(), asked).await
    }
}
