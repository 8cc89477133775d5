//! The status of a running agent, for probes and metrics.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use verbund_agent_core::{DesiredCopy, DesiredRole};
use verbund_model::resource::CopyPhase;

use crate::reporting::Outbox;
use crate::state::Shared;

/// Reports the status of an agent while it runs.
#[derive(Clone)]
pub struct Monitor {
    pub(crate) shared: Arc<Shared>,
    pub(crate) outbox: Arc<Outbox>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgentStatus {
    /// The remaining time of the lease, or `None` if it is not held.
    pub lease: Option<Duration>,
    /// The log index of the desired state that the agent has read, or `None` before the first one.
    pub index: Option<u64>,
    /// Time since the last check of a workload.
    pub looked: Duration,
    /// Number of copies, by role and phase.
    pub copies: BTreeMap<(&'static str, &'static str), usize>,
    /// Changes in the cluster since the agent's start.
    pub changes: u64,
    /// Failed actions since the agent's start.
    pub failures: u64,
    /// Reports since the agent's start that were refused, or could not be sent.
    pub failed_reports: u64,
}

impl Monitor {
    /// Returns true if the work in the cluster is blocked, so that the agent does not renew its lease.
    #[must_use]
    pub fn hangs(&self) -> bool {
        self.shared.hangs()
    }

    #[must_use]
    pub fn status(&self) -> AgentStatus {
        let now = self.shared.clock.tick();
        let since = |then: u64| Duration::from_millis(now.saturating_sub(then));
        let desired = self.shared.desired();

        let mut copies = BTreeMap::new();
        for copy in desired.iter().flat_map(|desired| desired.workloads.values()) {
            let Some(role) = role(copy) else { continue };
            let phase = self.outbox.phase_of(&copy.workload, copy.epoch);
            *copies.entry((role, phase.as_ref().map_or("pending", phase_name))).or_default() += 1;
        }

        let counts = &self.shared.counts;
        AgentStatus {
            lease: self
                .shared
                .lease_until()
                .map(|until| Duration::from_millis(until.saturating_sub(now))),
            index: desired.map(|desired| desired.index),
            looked: since(counts.looked.get()),
            copies,
            changes: counts.changes.get(),
            failures: counts.failures.get(),
            failed_reports: counts.failed_reports.get(),
        }
    }
}

/// Returns the name of the copy's role, or `None` for a copy that has moved away.
const fn role(copy: &DesiredCopy) -> Option<&'static str> {
    match copy.role {
        DesiredRole::Active => Some("active"),
        DesiredRole::Standby => Some("standby"),
        DesiredRole::Stopping => Some("stopping"),
        DesiredRole::Gone { .. } => None,
    }
}

const fn phase_name(phase: &CopyPhase) -> &'static str {
    match phase {
        CopyPhase::Pending => "pending",
        CopyPhase::Starting { .. } => "starting",
        CopyPhase::Ready => "ready",
        CopyPhase::Failed { .. } => "failed",
    }
}
