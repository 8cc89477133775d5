//! Clusters that refuse the Pod Security level of a workload placed there.

use std::sync::Arc;

use verbund_agent_core::pod_security::LEVEL_REFUSED;
use verbund_model::resource::{CopyPhase, Placement};
use verbund_model::view::Kind;
use verbund_texts::t;

use super::StatusIssue;

pub(super) fn issues(placements: &[Arc<Placement>]) -> Vec<StatusIssue> {
    let mut all = Vec::new();
    for Placement { workload, copies, .. } in placements.iter().map(Arc::as_ref) {
        for copy in copies {
            if let CopyPhase::Starting { reason } | CopyPhase::Failed { reason } = &copy.phase
                && reason.contains(LEVEL_REFUSED)
            {
                let (name, cluster) = (workload.as_str(), copy.cluster.as_str());
                let text = t!("pod-security-status", workload = name, cluster = cluster);
                all.push(StatusIssue::warning(text).about(Kind::Workload, &name));
            }
        }
    }
    all
}
