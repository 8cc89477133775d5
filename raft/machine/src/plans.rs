//! Answers questions about placements: dry runs, reasons, and the workloads of each cluster.
//! Nothing here changes the state.

use std::collections::BTreeSet;
use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_identity::sha256;
use verbund_model::resource::{Cause, CopyRole, Millis, PlacedCopy, Placement, Waiting, Workload};
use verbund_model::{ClusterName, Hash, Phrase, Refusal, SiteName, TicketName, WorkloadName};
use verbund_planner::{Inventory, Plan, Report, Request, SiteLoss, capacity, why};

use crate::command::sound_plan;
use crate::object::Held;
use crate::reader::Reader;
use crate::state::State;

/// A plan that was not carried out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DryRun {
    /// Log index of the state on which the plan is based.
    pub index: u64,
    /// The resulting placement of the workload, with the reasons.
    pub plan: Plan,
    /// Hash of the plan. As `expect` in `applyWorkload`, it ensures that exactly this plan is
    /// carried out.
    pub hash: Hash,
    /// The refusal that the change would get now without an emergency, because no window is open or
    /// there is a freeze. `null` if the change is allowed now.
    pub closed: Option<Refusal>,
}

/// Hashes the part of a plan that counts when it is compared with the one that a person saw: the
/// copies with their roles and epochs, what the workload waits for, and where it goes. Times and
/// names of changes do not count.
#[must_use]
pub fn plan_hash(placement: &Placement) -> Hash {
    type Copies<'a> = Vec<(&'a ClusterName, CopyRole, u64)>;
    let copies: Copies<'_> =
        placement.copies.iter().map(|copy| (&copy.cluster, copy.role, copy.epoch)).collect();
    let waiting: &Option<Waiting> = &placement.waiting;
    let all = ("verbund.plan.v1", &placement.workload, copies, waiting, &placement.target);
    // Writing plain structures to a growing vector cannot fail.
    sha256(&postcard::to_vec(&all).unwrap_or_default())
}

impl State {
    /// Returns the planner's view of the state.
    #[must_use]
    pub const fn inventory(&self) -> &Inventory {
        &self.index.inventory
    }

    /// Returns what `ApplyWorkload` would do at `now`, in the log's time. Fails as the command
    /// would, but does not check the author. If a copy finds no place, the report gives the reasons
    /// for each cluster.
    pub fn plan_dry_run(&self, workload: &Workload, now: Millis) -> Result<DryRun, Refusal> {
        self.check_applied(workload)?;
        let mut plan = self.plan_applied(workload, now, dry_ticket()?)?;
        // A client finds the recipients of a first bundle in these reasons.
        let is_unsealed = workload.spec.bundle().is_some() && self.bundle_key(workload).is_none();
        if !plan.report.lacks.is_empty() || is_unsealed {
            let mut inventory = self.inventory_with(workload, &dry_ticket()?);
            inventory.put_placement(&plan.placement);
            if let Some(Report { sought, clusters, .. }) = why(&inventory, &workload.name, now) {
                (plan.report.sought, plan.report.clusters) = (sought, clusters);
            }
        }
        let closed = self.closed_to(workload, &plan.placement, now);
        Ok(self.dry(plan, closed))
    }

    /// Returns what a move would do at `now`. People cause `Failover`, `Relocate`, `Failback` and
    /// `Drill`. Fails as the command would, but checks neither the author nor whether a loss of
    /// data is accepted.
    pub fn move_dry_run(
        &self,
        workload: &WorkloadName,
        cause: Cause,
        target: Option<ClusterName>,
        now: Millis,
    ) -> Result<DryRun, Refusal> {
        let found = self.living(workload)?;
        let (planned, held, change) =
            (cause != Cause::Failover, self.is_held(found, now), dry_ticket()?);
        let request = Request { workload: workload.clone(), cause, now, target, change, held };
        let plan = sound_plan(&self.index.inventory, &request)?;
        let closed = if planned { self.closed_to(found, &plan.placement, now) } else { None };
        Ok(self.dry(plan, closed))
    }

    fn dry(&self, plan: Plan, closed: Option<Refusal>) -> DryRun {
        DryRun { index: self.applied().index, hash: plan_hash(&plan.placement), plan, closed }
    }

    /// Checks each cluster against each placement rule. Returns `None` if the workload does not
    /// exist.
    #[must_use]
    pub fn why(&self, workload: &WorkloadName, now: Millis) -> Option<Report> {
        why(&self.index.inventory, workload, now)
    }

    /// Returns for each site whether the federation can lose it now, and what would not fit
    /// elsewhere.
    #[must_use]
    pub fn capacity(&self, now: Millis) -> Vec<SiteLoss> {
        dry_ticket()
            .map_or_else(|_| Vec::new(), |change| capacity(&self.index.inventory, now, &change))
    }

    /// Like [`State::capacity`], but names and counts only the workloads that a reader sees.
    #[must_use]
    pub fn capacity_for(&self, reader: &Reader, now: Millis) -> Vec<SiteLoss> {
        let mut all = self.capacity(now);
        if *reader == Reader::Everything {
            return all;
        }

        let is_seen = |name: &WorkloadName| self.sees_workload(reader, name);
        for loss in &mut all {
            loss.would_not_fit.retain(is_seen);
            loss.without_standby.retain(is_seen);
            loss.can_be_lost = loss.would_not_fit.is_empty();

            let count = |role| {
                let copies = self.clusters_of(&loss.site).flat_map(|one| self.desired(&one));
                let seen =
                    copies.filter(|(held, copy)| copy.role == role && is_seen(&held.value.name));
                let names: BTreeSet<_> = seen.map(|(held, _)| held.value.name.clone()).collect();
                u32::try_from(names.len()).unwrap_or(u32::MAX)
            };
            (loss.active, loss.standby) = (count(CopyRole::Active), count(CopyRole::Standby));
        }
        all
    }

    /// Returns the workloads with a copy on a cluster, each with that copy, by name. The cluster's
    /// agent carries this out. A workload that is being deleted is included until its copy has
    /// stopped.
    pub fn desired(
        &self,
        cluster: &ClusterName,
    ) -> impl Iterator<Item = (Held<Workload>, PlacedCopy)> + use<'_> {
        let cluster = cluster.clone();
        self.index.copies.of(&cluster).into_iter().filter_map(move |name| {
            let workload = self.workload(&name)?;
            let copy =
                self.placement(&name)?.value.copies.iter().find(|copy| copy.cluster == cluster)?;
            Some((Arc::clone(workload), copy.clone()))
        })
    }

    /// Returns the clusters of a site, by name.
    pub fn clusters_of(&self, site: &SiteName) -> impl Iterator<Item = ClusterName> + use<> {
        self.index.clusters.of(site).into_iter()
    }

    /// Returns the verdicts with workloads that are still to be planned. `PlanNext` is due for
    /// each.
    pub fn pending_verdicts(&self) -> impl Iterator<Item = u64> + use<'_> {
        self.index.pending.iter().copied()
    }

    /// Returns true if a majority of voters found the site lost and it has not returned.
    #[must_use]
    pub fn is_lost(&self, site: &SiteName) -> bool {
        self.presence(site).is_some_and(|presence| presence.value.lost)
    }
}

/// Returns the name of the change in a plan that is not carried out.
pub(crate) fn dry_ticket() -> Result<TicketName, Refusal> {
    let wrong = |error: verbund_model::id::NameError| Refusal::Malformed {
        reason: Phrase::Text(error.to_string()),
    };
    TicketName::new("dry-run").map_err(wrong)
}
