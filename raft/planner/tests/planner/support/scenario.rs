//! Scenarios: a state, and steps that happen one after another. The output is text.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use serde::Deserialize;
use verbund_model::resource::{
    Cause, CopyPhase, CopyRole, Lease, Placement, Presence, VoterFinding,
};
use verbund_model::{ClusterName, SiteName, WorkloadName};
use verbund_planner::{
    Inventory, Plan, Request, capacity, check, excluded, lost, plan, plan_batch, why,
};

use super::render;
use super::state::{NOW, SiteText, State, change};

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Scenario {
    /// The purpose of the scenario.
    pub shows: String,
    pub state: State,
    pub steps: Vec<Step>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Step {
    /// Plans a workload, and applies the plan after the checker has accepted it.
    Plan {
        workload: WorkloadName,
        #[serde(default = "applied")]
        cause: Cause,
        #[serde(default)]
        target: Option<ClusterName>,
    },
    /// Plans all workloads that a finding affects, in one batch.
    Batch {
        finding: VoterFinding,
    },
    /// Tries every cluster as a place for the workload.
    Why {
        workload: WorkloadName,
    },
    /// Records that a site is lost, or that it has returned.
    Lose {
        site: SiteName,
    },
    Return {
        site: SiteName,
    },
    /// Ends a cluster's lease, or opens its next generation.
    End {
        cluster: ClusterName,
    },
    Open {
        cluster: ClusterName,
    },
    /// Proves that a copy has stopped, by a receipt or by a person's confirmation.
    Receipt {
        workload: WorkloadName,
        cluster: ClusterName,
    },
    /// Reports as the agent that a copy is ready.
    Ready {
        workload: WorkloadName,
        cluster: ClusterName,
    },
    /// Adds to the state, or changes it.
    Put(Box<State>),
    /// Excludes sites. All affected workloads are planned in one batch.
    Exclude {
        sites: BTreeMap<SiteName, SiteText>,
    },
    /// Removes a cluster.
    Remove {
        cluster: ClusterName,
    },
    /// Reports whether each site can be lost.
    Capacity,
}

fn applied() -> Cause {
    Cause::Applied
}

/// Runs a scenario and returns its output. Panics if the checker refuses a plan.
pub fn run(scenario: &Scenario) -> String {
    let mut inventory = Inventory::default();
    scenario.state.put(&mut inventory);
    let mut out = String::new();
    for step in &scenario.steps {
        run_step(step, &mut inventory, &mut out);
    }
    out
}

fn request(workload: &WorkloadName, cause: Cause, target: Option<ClusterName>) -> Request {
    Request { workload: workload.clone(), cause, now: NOW, target, change: change(), held: false }
}

fn run_step(step: &Step, inventory: &mut Inventory, out: &mut String) {
    match step {
        Step::Plan { workload, cause, target } => {
            let plan = plan(inventory, &request(workload, cause.clone(), target.clone()));
            let before = inventory.placement(workload).cloned();
            render::plan(&plan, cause, before.as_ref(), out);
            settle(&plan, inventory);
        }
        Step::Batch { finding } => {
            let names = lost(inventory, finding);
            let cause = || Cause::Verdict { index: 7 };
            let requests: Vec<Request> =
                names.iter().map(|name| request(name, cause(), None)).collect();
            writeln!(out, "concerned: {}", render::names(names.iter())).unwrap();
            for plan in plan_batch(inventory, &requests) {
                let before = inventory.placement(&plan.placement.workload).cloned();
                render::plan(&plan, &cause(), before.as_ref(), out);
                settle(&plan, inventory);
            }
        }
        Step::Exclude { sites } => {
            let names: BTreeSet<SiteName> = sites.keys().cloned().collect();
            writeln!(out, "excluded: {}\n", render::names(names.iter())).unwrap();
            State { sites: sites.clone(), ..State::default() }.put(inventory);
            let concerned = excluded(inventory, &names);
            let requests: Vec<Request> =
                concerned.iter().map(|name| request(name, Cause::Excluded, None)).collect();
            writeln!(out, "concerned: {}", render::names(concerned.iter())).unwrap();
            for plan in plan_batch(inventory, &requests) {
                let before = inventory.placement(&plan.placement.workload).cloned();
                render::plan(&plan, &Cause::Excluded, before.as_ref(), out);
                settle(&plan, inventory);
            }
        }
        Step::Why { workload } => {
            render::why(&why(inventory, workload, NOW).expect("the workload is there"), out)
        }
        Step::Lose { site } => presence(site, true, inventory, out),
        Step::Return { site } => presence(site, false, inventory, out),
        Step::End { cluster } => lease(cluster, inventory, out, |lease| lease.open = false),
        Step::Open { cluster } => lease(cluster, inventory, out, |lease| {
            lease.generation += 1;
            lease.open = true;
        }),
        Step::Receipt { workload, cluster } => {
            writeln!(out, "a receipt for {workload} at {cluster}\n").unwrap();
            change_placement(workload, inventory, |placement| {
                placement.copies.retain(|c| c.cluster != *cluster)
            });
        }
        Step::Ready { workload, cluster } => {
            writeln!(out, "{workload} is ready at {cluster}\n").unwrap();
            change_placement(workload, inventory, |placement| {
                let copy = placement.copies.iter_mut().find(|copy| copy.cluster == *cluster);
                copy.expect("a copy is there").phase = CopyPhase::Ready;
            });
        }
        Step::Put(state) => state.put(inventory),
        Step::Remove { cluster } => {
            writeln!(out, "the cluster {cluster} is removed\n").unwrap();
            inventory.remove_cluster(cluster);
        }
        Step::Capacity => render::capacity(&capacity(inventory, NOW, &change()), out),
    }
}

fn settle(plan: &Plan, inventory: &mut Inventory) {
    if plan.changed {
        let placement = &plan.placement;
        check(inventory, placement, NOW)
            .unwrap_or_else(|violation| panic!("{violation}: {placement:#?}"));
        inventory.put_placement(placement);
    }
}

fn presence(site: &SiteName, lost: bool, inventory: &mut Inventory, out: &mut String) {
    writeln!(out, "the site {site} is {}\n", if lost { "lost" } else { "there again" }).unwrap();
    inventory.put_presence(&Presence { site: site.clone(), number: 2, lost });
}

fn lease(
    cluster: &ClusterName,
    inventory: &mut Inventory,
    out: &mut String,
    change: impl Fn(&mut Lease),
) {
    let mut lease = inventory.lease(cluster).cloned().expect("the cluster has a lease");
    change(&mut lease);
    let word = if lease.open { "open" } else { "ended" };
    writeln!(out, "generation {} of {cluster} is {word}\n", lease.generation).unwrap();
    inventory.put_lease(&lease);
}

fn change_placement(
    workload: &WorkloadName,
    inventory: &mut Inventory,
    change: impl Fn(&mut Placement),
) {
    let mut placement = inventory.placement(workload).cloned().expect("the workload is placed");
    change(&mut placement);
    inventory.put_placement(&placement);
}

/// Returns the word for a role.
pub fn role(role: CopyRole) -> &'static str {
    match role {
        CopyRole::Active => "active",
        CopyRole::Standby => "standby",
        CopyRole::Stopping => "stopping",
    }
}
