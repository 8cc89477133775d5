//! Determines the effect of losing each site.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::resource::{Cause, CopyRole, Millis, PlacedCopy, Placement};
use verbund_model::{SiteName, TicketName, WorkloadName};

use crate::demand::Demand;
use crate::inventory::Inventory;
use crate::plan::{Authority, plan_one};
use crate::report::{Lack, Request};
use crate::workspace::Workspace;

/// The consequences of losing one site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SiteLoss {
    /// Name of the site.
    pub site: SiteName,
    /// Whether there would be another place for every active copy at the site.
    pub can_be_lost: bool,
    /// Number of workloads with an active copy at the site.
    pub active: u32,
    /// Number of workloads with a standby at the site.
    pub standby: u32,
    /// Workloads for whose active copies there would be no other place, the most urgent first.
    pub would_not_fit: Vec<WorkloadName>,
    /// Workloads that would continue, but without a standby, the most urgent first.
    pub without_standby: Vec<WorkloadName>,
}

/// Returns the effect of losing each member site, in the order of names.
///
/// Workloads are planned as after the loss, without waiting for decisions, and with every old copy
/// there proven stopped. `change` is only a name for the trial plans.
#[must_use]
pub fn capacity(inventory: &Inventory, now: Millis, change: &TicketName) -> Vec<SiteLoss> {
    // One workspace for all sites. Each loss is tried there and undone, so that filters and
    // distances are computed once.
    let mut workspace = Workspace::of_all(inventory, now);
    let hits = hits(inventory);
    let members = inventory.sites.keys().filter(|site| !inventory.is_excluded(site));
    members
        .map(|site| loss(&mut workspace, site, hits.get(site).map_or(&[], Vec::as_slice), change))
        .collect()
}

/// A workload with an active copy or a standby at a site.
#[derive(Clone, Copy)]
struct Hit<'a> {
    demand: &'a Demand,
    placement: &'a Placement,
}

/// Returns for each site the workloads that its loss affects, the most urgent first, then by name.
fn hits(inventory: &Inventory) -> BTreeMap<&SiteName, Vec<Hit<'_>>> {
    let mut hits: BTreeMap<&SiteName, Vec<Hit<'_>>> = BTreeMap::new();
    for (name, placement) in &inventory.placements {
        let Some(demand) = inventory.demands.get(name) else { continue };
        for copy in placement.copies.iter().filter(|copy| copy.role != CopyRole::Stopping) {
            let Some(site) = inventory.site_of(&copy.cluster) else { continue };
            let hits = hits.entry(site).or_default();
            if hits.last().is_none_or(|last| last.demand.name != *name) {
                hits.push(Hit { demand, placement });
            }
        }
    }
    // The sort is stable, so workloads with the same priority stay in the order of names.
    hits.values_mut().for_each(|hits| hits.sort_by_key(|hit| Reverse(hit.demand.priority)));
    hits
}

fn loss<'a>(
    workspace: &mut Workspace<'a>,
    site: &'a SiteName,
    hits: &[Hit<'a>],
    change: &TicketName,
) -> SiteLoss {
    let clusters = workspace.inventory.site_clusters.get(site);
    let is_here =
        |copy: &PlacedCopy| clusters.is_some_and(|clusters| clusters.contains(&copy.cluster));
    let has = |hit: &Hit<'_>, role| {
        hit.placement.copies.iter().any(|copy| copy.role == role && is_here(copy))
    };
    let count =
        |role| u32::try_from(hits.iter().filter(|hit| has(hit, role)).count()).unwrap_or(u32::MAX);
    let lacked: Vec<Vec<Lack>> =
        hits.iter().map(|hit| workspace.lacks(hit.demand, &hit.placement.copies)).collect();

    workspace.lose(site);
    let left = hits.iter().map(|hit| {
        let mut left = hit.placement.clone();
        left.copies.retain(|copy| !is_here(copy));
        workspace.settle(hit.demand, &hit.placement.copies, &left.copies);
        left
    });
    let left: Vec<Placement> = left.collect();

    let (mut would_not_fit, mut without_standby) = (vec![], vec![]);
    for ((hit, left), lacked) in hits.iter().zip(left).zip(lacked) {
        let (workload, now) = (hit.demand.name.clone(), workspace.now);
        let request = Request {
            workload,
            cause: Cause::Released,
            now,
            target: None,
            change: change.clone(),
            held: false,
        };
        let after = plan_one(workspace, &request, hit.demand, Some(&left), Authority::Ignored)
            .placement
            .copies;
        workspace.settle(hit.demand, &left.copies, &after);
        let lacks = workspace.lacks(hit.demand, &after);
        // The trial also begins moves that have other causes, such as a suspension.
        let is_hit = has(hit, CopyRole::Active);
        if is_hit && lacks.contains(&Lack::Active) && !lacked.contains(&Lack::Active) {
            would_not_fit.push(hit.demand.name.clone());
        } else if lacks.contains(&Lack::Standby) && !lacked.contains(&Lack::Standby) {
            without_standby.push(hit.demand.name.clone());
        }
    }

    workspace.undo();
    SiteLoss {
        site: site.clone(),
        can_be_lost: would_not_fit.is_empty(),
        active: count(CopyRole::Active),
        standby: count(CopyRole::Standby),
        would_not_fit,
        without_standby,
    }
}
