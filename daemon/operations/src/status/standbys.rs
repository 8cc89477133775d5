//! Standbys with a gap that the state shows.

use std::rc::Rc;

use verbund_model::resource::{Cluster, CopyRole, Placement};
use verbund_model::view::Kind;

use super::StatusIssue;
use crate::failure::Failure;
use crate::lists::Lists;
use crate::silence::Silences;
use crate::standby::{Check, Facts, Outline, Readiness, assess};
use crate::t;

/// The maximum number of workloads that are shown. Further ones are counted.
const SHOWN: usize = 5;

/// Returns the worst gap of each workload that runs. Workloads that wait for something are reported for that.
pub(super) async fn issues(
    lists: &impl Lists,
    placements: &[Rc<Placement>],
    clusters: Vec<Rc<Cluster>>,
    silences: Silences,
) -> Result<Vec<StatusIssue>, Failure> {
    let runs = |placement: &&Rc<Placement>| {
        let mut active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        placement.waiting.is_none() && active.any(|copy| silences.of_cluster(&copy.cluster).is_none())
    };
    let running: Vec<Rc<Placement>> = placements.iter().filter(runs).cloned().collect();
    if running.is_empty() {
        return Ok(Vec::new());
    }
    let workloads = Outline::with_standby(lists).await?;
    let facts = Facts::read(lists, &workloads, running, clusters, silences).await?;
    let worst = |workload: &Outline| {
        let Readiness { workload, checks, .. } = assess(&facts, workload, None);
        Some((workload, checks.into_iter().filter(|check| check.warns).max_by_key(|check| check.state)?))
    };
    let running = workloads.iter().filter(|workload| facts.placements.contains_key(&workload.name));
    let mut gaps: Vec<(_, Check)> = running.filter_map(worst).collect();
    gaps.sort_by_key(|(_, check)| std::cmp::Reverse(check.state));
    let issue = |(workload, check): &(verbund_model::WorkloadName, Check)| {
        let text =
            t!("status-standby", workload = workload.to_string(), subject = check.subject.label(), gap = check.text());
        StatusIssue::worth(text).about(Kind::Workload, workload)
    };
    let more = gaps.len().saturating_sub(SHOWN);
    let rest = (more > 0).then(|| StatusIssue::worth(t!("status-standby-more", count = more)));
    Ok(gaps.iter().take(SHOWN).map(issue).chain(rest).collect())
}
