//! Plans placements. Apply runs these pure functions on every replica.

mod data;
mod draft;
mod exclusive;
mod files;
mod parallel;
mod standby;
mod suspect;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use verbund_model::resource::{CopyRole, Mode, Placement, VoterFinding, Waiting};
use verbund_model::{ClusterName, SiteName, TicketName, WorkloadName};

use crate::demand::Demand;
use crate::inventory::Inventory;
use crate::report::{Plan, Refused, Report, Request};
use crate::workspace::Workspace;
use draft::Draft;

/// The maximum number of workloads that one entry plans. More would block `apply` for too long.
pub const BATCH: usize = 64;

/// Plans one workload. The caller has proven the cause of the request.
///
/// Returns the placement, which is the old one if nothing changes, and the reasons. This function
/// never fails: if a person's request cannot be met, [`Report::refused`] contains the reason, and
/// the placement stays as it is.
///
/// Before a request with the cause `Released`, the caller removes the copy that a receipt or a
/// person's confirmation proved stopped. Nothing else removes a copy of an exclusive workload.
#[must_use]
pub fn plan(inventory: &Inventory, request: &Request) -> Plan {
    let mut plans = plan_batch(inventory, std::slice::from_ref(request));
    // One request gives one plan.
    plans.pop().unwrap_or_else(|| unknown(request))
}

/// Plans several workloads, one after the other. Each finds the reservations of those before it.
/// Returns one plan for each request, in the same order.
///
/// The time of the first request counts for all. Entries plan at most [`BATCH`] workloads; a dry
/// run may plan any number.
#[must_use]
pub fn plan_batch(inventory: &Inventory, requests: &[Request]) -> Vec<Plan> {
    let demand = |request: &Request| inventory.demands.get(&request.workload).map(Arc::as_ref);
    let demands: Vec<Option<&Demand>> = requests.iter().map(demand).collect();
    let now = requests.first().map_or(0, |request| request.now);
    let mut workspace = Workspace::new(inventory, now, demands.iter().copied().flatten());

    let mut plans: Vec<Plan> = Vec::with_capacity(requests.len());
    // For each workload, by the address of its demand, the last plan that changed it.
    let mut changed: BTreeMap<*const Demand, usize> = BTreeMap::new();

    for (request, demand) in requests.iter().zip(demands) {
        let Some(demand) = demand else {
            plans.push(unknown(request));
            continue;
        };

        let planned =
            changed.get(&std::ptr::from_ref(demand)).map(|number| &plans[*number].placement);
        let before = planned.or_else(|| inventory.placement(&demand.name));
        let plan = plan_one(&workspace, request, demand, before, Authority::AsDemanded);
        if plan.changed {
            workspace.settle(
                demand,
                before.map_or(&[], |before| &before.copies),
                &plan.placement.copies,
            );
            changed.insert(demand, plans.len());
        }
        plans.push(plan);
    }
    plans
}

/// Returns for each request whether [`plan`] would change anything.
///
/// Each request is planned as if it were the only one. That costs much less than calling [`plan`]
/// for each, because the clusters are examined once. The time of the first request counts for all.
#[must_use]
pub fn would_change(inventory: &Inventory, requests: &[Request]) -> Vec<bool> {
    let demand = |request: &Request| inventory.demands.get(&request.workload).map(Arc::as_ref);
    let now = requests.first().map_or(0, |request| request.now);
    let workspace = Workspace::new(inventory, now, requests.iter().filter_map(demand));
    let changes = |request: &Request| {
        let before = inventory.placement(&request.workload);
        demand(request).is_some_and(|demand| {
            plan_one(&workspace, request, demand, before, Authority::AsDemanded).changed
        })
    };
    requests.iter().map(changes).collect()
}

/// Whether a workload's failover setting applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Authority {
    AsDemanded,
    /// Plans what would be possible, without waiting for decisions.
    Ignored,
}

/// Plans one workload whose placement so far is `before`. The caller passes changes on to
/// [`Workspace::settle`].
pub(crate) fn plan_one<'a>(
    workspace: &Workspace<'a>,
    request: &Request,
    demand: &'a Demand,
    before: Option<&Placement>,
    authority: Authority,
) -> Plan {
    let mut draft = Draft::new(workspace, request, demand, before, authority);
    let done = match demand.mode {
        Mode::Exclusive { fence } => exclusive::place(&mut draft, fence),
        Mode::Parallel { copies } => parallel::place(&mut draft, usize::from(copies)),
    };

    match done.and_then(|()| standby::place(&mut draft)) {
        Ok(()) => draft.finish(),
        Err(refused) => draft.refuse(refused),
    }
}

/// Returns the plan for a workload that does not exist.
fn unknown(request: &Request) -> Plan {
    Plan {
        placement: empty(&request.workload, request),
        changed: false,
        report: Report {
            workload: request.workload.clone(),
            refused: Some(Refused::UnknownWorkload),
            choices: vec![],
            lacks: vec![],
            sought: CopyRole::Active,
            clusters: vec![],
        },
    }
}

/// Returns the placement of a workload that runs nowhere.
fn empty(workload: &WorkloadName, request: &Request) -> Placement {
    Placement {
        workload: workload.clone(),
        epoch: 0,
        copies: vec![],
        waiting: None,
        target: None,
        cause: request.cause.clone(),
        home: None,
        change: request.change.clone(),
    }
}

/// Returns the workloads that a finding affects, the most urgent first, then by name.
///
/// - An ended lease: exclusive workloads with an active copy of that generation or an older one
///   there.
/// - An unreachable site: parallel workloads and those with `data` with an active copy there, and
///   all with a standby there. Other exclusive copies there wait until their cluster's lease ends,
///   which is another finding.
/// - A site that returned: workloads that lack something.
#[must_use]
pub fn lost(inventory: &Inventory, finding: &VoterFinding) -> Vec<WorkloadName> {
    let found: Vec<Arc<Demand>> = match finding {
        VoterFinding::LeaseEnded { cluster, generation } => {
            concerned(inventory, cluster, |demand, role, under| {
                demand.is_exclusive() && role == CopyRole::Active && under <= *generation
            })
        }
        VoterFinding::Unreachable { site, .. } => {
            let clusters = inventory.site_clusters.get(site).into_iter().flatten();
            let concerns = |demand: &Demand, role, _| match role {
                CopyRole::Active => !demand.is_exclusive() || demand.data_wait.is_some(),
                CopyRole::Standby => true,
                CopyRole::Stopping => false,
            };
            clusters.flat_map(|cluster| concerned(inventory, cluster, concerns)).collect()
        }
        VoterFinding::NodeProgress { .. } => Vec::new(),
        VoterFinding::Returned { .. } => {
            inventory.unsettled().filter_map(|name| inventory.demands.get(name).cloned()).collect()
        }
    };

    urgent_first(found)
}

/// Returns the workloads with an active copy or a standby at excluded sites, the most urgent first,
/// then by name.
#[must_use]
pub fn excluded(inventory: &Inventory, sites: &BTreeSet<SiteName>) -> Vec<WorkloadName> {
    let clusters = sites.iter().filter_map(|site| inventory.site_clusters.get(site)).flatten();
    let concerns = |_: &Demand, role, _| role != CopyRole::Stopping;
    urgent_first(clusters.flat_map(|cluster| concerned(inventory, cluster, concerns)).collect())
}

/// Returns the names of workloads, the most urgent first, then by name, each once.
fn urgent_first(mut found: Vec<Arc<Demand>>) -> Vec<WorkloadName> {
    found.sort_by(|a, b| b.priority.cmp(&a.priority).then_with(|| a.name.cmp(&b.name)));
    found.dedup_by(|a, b| a.name == b.name);
    found.iter().map(|demand| demand.name.clone()).collect()
}

/// Returns the workloads with a copy on a cluster for which `concerns` returns true.
fn concerned(
    inventory: &Inventory,
    cluster: &ClusterName,
    concerns: impl Fn(&Demand, CopyRole, u64) -> bool,
) -> Vec<Arc<Demand>> {
    let is = |name: &&WorkloadName, demand: &Demand| {
        let copies = inventory.placement(name).map_or(&[][..], |placement| &placement.copies);
        copies
            .iter()
            .any(|copy| copy.cluster == *cluster && concerns(demand, copy.role, copy.generation))
    };
    let residents = inventory.residents(cluster);
    residents
        .filter_map(|name| inventory.demands.get(name).filter(|demand| is(&name, demand)).cloned())
        .collect()
}

/// Returns the placement of a workload that a verdict affects but that is planned later, marked as
/// waiting for its turn. `None` if it already waits for something.
#[must_use]
pub fn turn(
    inventory: &Inventory,
    workload: &WorkloadName,
    change: &TicketName,
) -> Option<Placement> {
    let placement = inventory.placement(workload)?;
    (placement.waiting.is_none()).then(|| Placement {
        waiting: Some(Waiting::Turn),
        change: change.clone(),
        ..placement.clone()
    })
}
