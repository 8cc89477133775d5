//! Points to the one decision for all workloads that wait because of the same lost site.

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_model::SiteName;
use verbund_model::resource::{Cluster, Placement, Presence, Site, Waiting};
use verbund_model::view::Kind;
use verbund_texts::t;

use super::StatusIssue;
use crate::cache::lists::Lists;
use crate::workloads::moves::LostSites;

pub(super) async fn issues(
    lists: &impl Lists,
    placements: &[Arc<Placement>],
    clusters: &[Arc<Cluster>],
) -> Result<Vec<StatusIssue>, Failure> {
    if placements.iter().filter(|one| one.waiting == Some(Waiting::Person)).count() < 2 {
        return Ok(Vec::new());
    }
    let sites = lists.all_typed::<Site>(Kind::Site).await?;
    let lost = LostSites::of(&sites, &lists.all_typed::<Presence>(Kind::Presence).await?, clusters);

    let mut counts = BTreeMap::<&SiteName, usize>::new();
    for site in placements.iter().filter_map(|placement| lost.awaited(placement)) {
        *counts.entry(site).or_default() += 1;
    }

    let issue = |(site, count): (&SiteName, usize)| {
        let text = t!("deciding-status", count = count, site = site.as_str());
        StatusIssue::error(text).about(Kind::Presence, site).about_workloads()
    };
    Ok(counts.into_iter().filter(|(_, count)| *count > 1).map(issue).collect())
}
