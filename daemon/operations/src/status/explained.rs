//! Workloads that wait for something that their placement alone describes wrongly.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_machine::planner::Protection;
use verbund_model::ClusterName;
use verbund_model::resource::{CopyRole, Placement, Waiting};
use verbund_model::view::Kind;
use verbund_texts::t;

use super::StatusIssue;
use super::causes::merged;
use crate::cache::lists::Lists;
use crate::workloads::placing;
use crate::workloads::secret::lacking;
use crate::workloads::secret::outline::{Needs, Source};

/// Removes the workloads that only wait for the end of a lease, or for a secret that was never set.
/// Returns their issues. `is_gone` is true for a cluster that sends no receipt.
pub(super) async fn take(
    lists: &impl Lists,
    placements: &mut Vec<Arc<Placement>>,
    is_gone: impl Fn(&ClusterName) -> bool,
) -> Result<Vec<StatusIssue>, Failure> {
    let is_down = |placement: &Placement| {
        let has_cause = match &placement.waiting {
            Some(Waiting::Fence { cluster }) => is_gone(cluster),
            waiting => *waiting == Some(Waiting::NotPlaceable),
        };
        has_cause && placement.copies.iter().all(|copy| copy.role != CopyRole::Active)
    };
    if !placements.iter().any(|placement| is_down(placement)) {
        return Ok(Vec::new());
    }

    let workloads = lists.parts(Kind::Workload, &Needs::FIELDS).await?;
    let workloads: BTreeMap<&str, _> =
        workloads.iter().map(|one| (one.metadata.name.as_str(), one)).collect();
    let secrets = lists.parts(Kind::Secret, &["revision"]).await?;
    let secrets: BTreeSet<&str> = secrets.iter().map(|one| one.metadata.name.as_str()).collect();

    let explain = |placement: &Placement| {
        let (workload, waiting) = (&placement.workload, placement.waiting.as_ref()?);
        let needs = Needs::parse(workloads.get(workload.as_str())?).ok()?;
        let protection = Protection::of(&needs.mode);
        if let Some(cluster) = placing::awaited_lease(waiting, protection) {
            return Some((Some(cluster.clone()), placing::waiting_with(waiting, protection)));
        }

        let mut given = needs.sealed().filter(|name| needs.source(name) == Source::Given);
        let unset = given.find(|name| !secrets.contains(format!("{workload}.{name}").as_str()))?;
        (*waiting == Waiting::NotPlaceable).then(|| (None, lacking::unset(workload, &needs, unset)))
    };

    let mut all = Vec::new();
    placements.retain(|placement| {
        let Some((cause, waiting)) = is_down(placement).then(|| explain(placement)).flatten()
        else {
            return true;
        };
        let workload = &placement.workload;
        let text = t!("status-placing-nowhere", workload = workload.as_str(), waiting = waiting);
        all.push((cause, StatusIssue::error(text).about(Kind::Workload, workload)));
        false
    });
    Ok(merged(all))
}
