//! Files that a failover has left behind.

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_model::ClusterName;
use verbund_model::resource::{Cluster, Data, DataCopy, Files, Placement, Replication};
use verbund_model::view::Kind;
use verbund_texts::t;

use super::StatusIssue;
use super::causes::merged;
use crate::cache::lists::Lists;
use crate::workloads::files::late::{LateFiles, Reach, State};
use crate::workloads::silence::Silences;
use crate::workloads::standby::Outline;

/// Returns an issue for each cluster with files that the application lacks. `members` are the
/// clusters that are not excluded.
pub(super) async fn issues(
    lists: &impl Lists,
    placements: &[Arc<Placement>],
    members: &[Arc<Cluster>],
    silences: &Silences,
) -> Result<Vec<StatusIssue>, Failure> {
    let reach = |name: &ClusterName| match silences.of_cluster(name) {
        _ if !members.iter().any(|cluster| cluster.name == *name) => Reach::Gone,
        Some(_) => Reach::Silent,
        None => Reach::Answers,
    };

    let copies = lists.all_typed::<DataCopy>(Kind::DataCopy).await?;
    if !copies.iter().flat_map(|copy| copy.clusters.values()).any(Files::has_late_or_kept) {
        return Ok(Vec::new());
    }

    let outlines = Outline::with_standby(lists).await?.into_iter();
    let data: BTreeMap<_, _> = outlines.filter_map(|one| Some((one.name, one.data?))).collect();
    let placements: BTreeMap<_, _> = placements.iter().map(|one| (&one.workload, one)).collect();
    let none = Data::default();
    let of_copy = |copy: &Arc<DataCopy>| {
        let placement = placements.get(&copy.workload)?;
        Some(LateFiles::of(copy, data.get(&copy.workload).unwrap_or(&none), Some(placement), reach))
    };
    let all: Vec<LateFiles> = copies.iter().filter_map(of_copy).flatten().collect();

    let databases = lists.all_typed::<Replication>(Kind::Replication).await?;
    let issue = |late: &LateFiles| {
        let is_missing = matches!(late.state, State::Away | State::Comparing | State::Uncompared);
        let has_snapshots = !late.data.snapshots.is_empty();
        let has_rows = |one: &Arc<Replication>| {
            one.workload == late.workload && !one.copies.values().any(|copy| copy.kept)
        };

        let (workload, files) = (late.workload.as_str(), late.text());
        let text = if is_missing && !has_snapshots && databases.iter().any(has_rows) {
            t!("status-late-with-rows", workload = workload, files = files)
        } else {
            t!("status-late", workload = workload, files = files)
        };
        (
            (late.cluster.clone(), late.state, has_snapshots),
            StatusIssue::warning(text).about(Kind::Workload, &workload),
        )
    };
    Ok(merged(all.iter().map(issue)))
}
