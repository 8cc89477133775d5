//! Explains why a workload runs where it runs: tries every cluster with every rule.

use verbund_model::resource::{CopyRole, Millis, Placement};
use verbund_model::{ClusterName, WorkloadName};

use crate::filter::{Seek, Subject};
use crate::inventory::Inventory;
use crate::report::{ClusterReport, Lack, Report, Tried};
use crate::rule::Rule;
use crate::workspace::Workspace;

/// Tries every cluster as a place for what the workload lacks: an active copy, else a standby, else
/// another active copy. `None` if there is no such workload.
#[must_use]
pub fn why(inventory: &Inventory, workload: &WorkloadName, now: Millis) -> Option<Report> {
    let demand = inventory.demands.get(workload)?;
    // Every cluster is tried, so the workspace needs every group.
    let workspace = Workspace::of_all(inventory, now);
    let placement = inventory.placement(workload);
    let subject = workspace.subject(demand);

    let lacks = workspace.lacks(demand, placement.map_or(&[], |placement| &placement.copies));
    let sought = match lacks.first() {
        Some(Lack::Standby) => CopyRole::Standby,
        _ => CopyRole::Active,
    };

    let clusters = inventory.clusters.keys().filter_map(|cluster| {
        let seek = search_for(&workspace, &subject, placement, sought, cluster);
        tried(&workspace, &seek, cluster)
    });
    Some(Report {
        workload: workload.clone(),
        refused: None,
        choices: vec![],
        lacks,
        sought,
        clusters: clusters.collect(),
    })
}

/// Creates the search with which `cluster` is tried: for a standby beside the active copies, a
/// parallel copy beside those at other clusters, or an exclusive copy instead of the existing one.
fn search_for<'s>(
    workspace: &Workspace<'s>,
    subject: &'s Subject<'s>,
    placement: Option<&'s Placement>,
    role: CopyRole,
    cluster: &ClusterName,
) -> Seek<'s> {
    let (demand, holds) =
        (subject.demand, placement.map_or(&[][..], |placement| &placement.copies));
    let others = holds.iter().filter(|copy| match role {
        CopyRole::Standby => copy.role == CopyRole::Active,
        _ => copy.role == CopyRole::Active && copy.cluster != *cluster && !demand.is_exclusive(),
    });

    Seek {
        subject,
        role,
        others: others.filter_map(|copy| workspace.other(demand, &copy.cluster)).collect(),
        holds,
        avoid: &[],
        home: placement.and_then(|placement| placement.home.as_ref()),
    }
}

fn tried(
    workspace: &Workspace<'_>,
    seek: &Seek<'_>,
    cluster: &ClusterName,
) -> Option<ClusterReport> {
    let reasons = workspace.reasons(seek, cluster)?;
    let of = |rule: Rule| reasons.iter().filter(|reason| reason.rule() == rule).cloned().collect();
    let tried = |rule: &Rule| Tried {
        rule: *rule,
        standard: rule.standard().to_owned(),
        reasons: of(*rule),
    };
    let site = workspace.inventory.site_of(cluster)?;
    // These rules would only lengthen the list where they do not apply.
    let is_shown = |rule: &&Rule| match rule {
        Rule::DvsCluster | Rule::DvsSite => seek.subject.measured.is_some(),
        Rule::Hosting | Rule::Stopped | Rule::Share => {
            workspace.inventory.hostings.contains_key(site)
        }
        _ => true,
    };
    Some(ClusterReport {
        cluster: cluster.clone(),
        site: site.clone(),
        holds: seek.holds.iter().find(|copy| copy.cluster == *cluster).map(|copy| copy.role),
        tried: Rule::ALL.iter().filter(is_shown).map(tried).collect(),
        score: if reasons.is_empty() { workspace.score(seek, cluster) } else { None },
    })
}
