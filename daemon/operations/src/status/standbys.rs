//! Standbys with a gap that the state shows.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_model::WorkloadName;
use verbund_model::resource::{Cluster, CopyRole, Placement};
use verbund_model::view::Kind;
use verbund_texts::t;

use super::StatusIssue;
use super::causes::merged;
use crate::cache::lists::Lists;
use crate::workloads::silence::Silences;
use crate::workloads::standby::{Check, Facts, Outline, Readiness, assess};

/// Returns the gaps of standbys, one issue for each kind of gap.
pub(super) async fn issues(
    lists: &impl Lists,
    placements: &[Arc<Placement>],
    clusters: Vec<Arc<Cluster>>,
    silences: Silences,
) -> Result<Vec<StatusIssue>, Failure> {
    let issue = |(workload, check): (WorkloadName, Check)| {
        let subject = check.subject.label();
        let text = t!(
            "status-standby",
            workload = workload.to_string(),
            subject = subject.as_str(),
            gap = check.text()
        );
        (
            (Reverse(check.state), subject),
            StatusIssue::warning(text).about(Kind::Workload, &workload),
        )
    };

    Ok(merged(gaps(lists, placements, clusters, silences).await?.into_iter().map(issue)))
}

/// Returns the worst gap of each workload that runs. Workloads that wait for something are reported
/// for that.
pub async fn gaps(
    lists: &impl Lists,
    placements: &[Arc<Placement>],
    clusters: Vec<Arc<Cluster>>,
    silences: Silences,
) -> Result<BTreeMap<WorkloadName, Check>, Failure> {
    let runs = |placement: &&Arc<Placement>| {
        let mut active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        placement.waiting.is_none()
            && active.any(|copy| silences.of_cluster(&copy.cluster).is_none())
    };
    let running: Vec<Arc<Placement>> = placements.iter().filter(runs).cloned().collect();
    if running.is_empty() {
        return Ok(BTreeMap::new());
    }

    let workloads = Outline::with_standby(lists).await?;
    let mut facts = Facts::read(lists, &workloads, running, clusters, silences).await?;
    facts.read_documents(lists, &workloads).await?;

    let worst = |workload: &Outline| {
        let Readiness { workload, checks, .. } = assess(&facts, workload, None);
        Some((
            workload,
            checks.into_iter().filter(|check| check.warns).max_by_key(|check| check.state)?,
        ))
    };
    let running = workloads.iter().filter(|workload| facts.placements.contains_key(&workload.name));
    Ok(running.filter_map(worst).collect())
}
