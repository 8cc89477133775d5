//! The effects of a site's hosting, before it is applied. Nothing here changes the state.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::resource::{CopyRole, Hosting, Millis, PlacedCopy, Placement, Waiting};
use verbund_model::{ClusterName, Refusal, WorkloadName};
use verbund_planner::{Inventory, Reason, Request, plan_batch};

use crate::plans::dry_ticket;
use crate::state::State;

/// The effects of a hosting.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HostingPlan {
    /// The copies at the site that it affects, ordered by workload.
    pub copies: Vec<HostedCopy>,
    /// Positions in `allow` of the entries whose workloads already reserve more than their
    /// `amounts`. These workloads stay.
    pub exceeded: Vec<usize>,
}

/// The effect of a hosting on one copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HostedCopy {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Name of the cluster at the site.
    pub cluster: ClusterName,
    /// Role of the copy.
    pub role: CopyRole,
    /// What happens to the copy.
    pub effect: HostingEffect,
    /// Name of the cluster that is planned instead. `null` if there is none.
    pub to: Option<ClusterName>,
}

/// What a hosting does to a copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum HostingEffect {
    /// The site stops it at once.
    Stops,
    /// It leaves. An active copy waits for its maintenance window.
    Leaves,
    /// It is no longer hosted, but has no other place, or only its owner may move it.
    Stays,
    /// It is placed at the site, because its workload lacks a copy.
    Arrives,
}

impl State {
    /// Returns what applying a hosting would do at `now`. Fails as the command would, but does not
    /// check the author.
    pub fn hosting_plan(&self, hosting: &Hosting, now: Millis) -> Result<HostingPlan, Refusal> {
        self.check_hosting(hosting)?;
        let (site, change) = (&hosting.name, dry_ticket()?);
        let mut inventory = self.inventory().clone();
        inventory.put_hosting(hosting);

        let clusters: BTreeSet<ClusterName> = self.clusters_of(site).collect();
        let mut names: BTreeSet<&WorkloadName> = inventory.unsettled().collect();
        for cluster in &clusters {
            let residents = inventory.residents(cluster);
            names.extend(residents.filter(|name| inventory.unwelcome(name, cluster).is_some()));
        }
        let request = |name: &WorkloadName| {
            let (cause, change) = (self.due_cause(self.living(name).ok()?, now), change.clone());
            Some(Request { workload: name.clone(), cause, now, target: None, change, held: false })
        };
        let requests: Vec<Request> = names.into_iter().filter_map(request).collect();

        let plans = plan_batch(&inventory, &requests);
        let copies = plans.iter().flat_map(|plan| effects(&inventory, &plan.placement));
        Ok(HostingPlan {
            copies: copies.filter(|copy| clusters.contains(&copy.cluster)).collect(),
            exceeded: inventory.exceeded_shares(site),
        })
    }
}

/// Compares a planned placement with the one in the inventory.
fn effects(inventory: &Inventory, after: &Placement) -> Vec<HostedCopy> {
    let workload = &after.workload;
    let before = inventory.placement(workload).map_or(&[][..], |placement| &placement.copies);
    let has = |copies: &[PlacedCopy], copy: &PlacedCopy| {
        copies.iter().any(|one| (&one.cluster, one.role) == (&copy.cluster, copy.role))
    };
    let effect = |copy: &PlacedCopy, effect, to: Option<&PlacedCopy>| HostedCopy {
        workload: workload.clone(),
        cluster: copy.cluster.clone(),
        role: copy.role,
        effect,
        to: to.map(|to| to.cluster.clone()),
    };

    // The successor of an exclusive copy is still a standby while that one stops.
    let successor = |old: &PlacedCopy| {
        let is_fenced = matches!(after.waiting, Some(Waiting::Fence { .. }));
        let mut standbys = after.copies.iter().filter(|copy| copy.role == CopyRole::Standby);
        let next = standbys.find(|copy| after.target.as_ref().is_none_or(|to| *to == copy.cluster));
        let new = after.copies.iter().find(|copy| copy.role == old.role && !has(before, copy));
        new.or(next.filter(|_| is_fenced && old.role == CopyRole::Active))
    };
    let leaving = before.iter().filter(|old| old.role != CopyRole::Stopping).filter_map(|old| {
        Some(match inventory.unwelcome(workload, &old.cluster)? {
            Reason::Stopped { .. } => effect(old, HostingEffect::Stops, successor(old)),
            _ if has(&after.copies, old) => effect(old, HostingEffect::Stays, None),
            _ => effect(old, HostingEffect::Leaves, successor(old)),
        })
    });

    let arriving =
        after.copies.iter().filter(|new| before.iter().all(|old| old.cluster != new.cluster));
    leaving.chain(arriving.map(|new| effect(new, HostingEffect::Arrives, None))).collect()
}
