//! The draft of a placement.

use std::borrow::Cow;

use verbund_model::resource::{
    Cause, CopyPhase, CopyRole, DataCopy, FailoverAuthority, PlacedCopy, Placement, Replication,
    Waiting,
};
use verbund_model::{ClusterName, SiteName};

use super::{Authority, empty};
use crate::demand::Demand;
use crate::filter::{Seek, Subject};
use crate::reason::Reason;
use crate::report::{Choice, Lack, Plan, Refused, Report, Request};
use crate::view::ClusterView;
use crate::workspace::Workspace;

/// A placement while it is being planned.
pub(super) struct Draft<'g, 'a> {
    pub(super) workspace: &'g Workspace<'a>,
    pub(super) request: &'g Request,
    pub(super) demand: &'a Demand,
    /// `None` if the place of a database does not limit the plan.
    pub(super) replication: Option<&'a Replication>,
    /// `None` if the place of files or Secrets does not limit the plan.
    pub(super) data_copy: Option<&'a DataCopy>,
    subject: Subject<'a>,
    authority: Authority,
    /// `None` if it has no placement yet.
    before: Option<&'g Placement>,
    /// The new placement.
    pub(super) placement: Placement,
    choices: Vec<Choice>,
    lacks: Vec<Lack>,
}

impl<'g, 'a> Draft<'g, 'a> {
    pub(super) fn new(
        workspace: &'g Workspace<'a>,
        request: &'g Request,
        demand: &'a Demand,
        before: Option<&'g Placement>,
        authority: Authority,
    ) -> Self {
        let mut placement = before.cloned().unwrap_or_else(|| empty(&demand.name, request));
        placement.waiting = None;
        let subject = workspace.subject(demand);
        let (inventory, follows_data) = (workspace.inventory, authority == Authority::AsDemanded);
        let replication = inventory.replication(&demand.name).filter(|_| follows_data);
        let data_copy = inventory.data_copy(&demand.name).filter(|_| follows_data);

        let (choices, lacks) = (vec![], vec![]);
        Self {
            workspace,
            request,
            demand,
            replication,
            data_copy,
            subject,
            authority,
            before,
            placement,
            choices,
            lacks,
        }
    }

    /// Returns true if a person asked for a move.
    pub(super) const fn is_asked(&self) -> bool {
        matches!(
            self.request.cause,
            Cause::Failover | Cause::Relocate | Cause::Failback | Cause::Drill
        )
    }

    /// Returns true if a lost copy may be replaced without another decision by a person.
    pub(super) fn may_replace(&self) -> bool {
        self.moves_by_itself() || self.is_asked()
    }

    /// Returns true if a running copy may move to another place because its own is no longer valid.
    pub(super) fn may_move(&self) -> bool {
        self.moves_by_itself() || self.request.cause == Cause::Applied
    }

    /// Returns true if running copies stay until their maintenance windows open. That does not
    /// apply to a workload that was just changed, because its author has seen the whole plan.
    pub(super) fn is_held(&self) -> bool {
        self.request.held && self.request.cause != Cause::Applied
    }

    pub(super) fn moves_by_itself(&self) -> bool {
        self.authority == Authority::Ignored
            || (self.demand.failover == FailoverAuthority::Automatic
                && self.workspace.inventory.local_claims(&self.demand.name).is_none())
    }

    /// Returns true if a rule or an exclusion has taken a copy away from its local claims in this
    /// plan. Its successor would start empty, so the owner must decide.
    pub(super) fn has_left_claims(&self) -> bool {
        let Some(local) = self.workspace.inventory.local_claims(&self.demand.name) else {
            return false;
        };
        let has_left = |old: &PlacedCopy| {
            old.role == CopyRole::Active
                && local.contains(&old.cluster)
                && self.copy(&old.cluster).is_none_or(|copy| copy.role != CopyRole::Active)
        };

        !self.may_replace()
            && self.request.cause != Cause::Applied
            && self.before.is_some_and(|before| before.copies.iter().any(has_left))
    }

    /// Returns the cluster whose data counts, if the workload runs only where its data is.
    pub(super) fn data_source(&self) -> Option<&'a ClusterName> {
        let primary = self.replication.map(|replication| &replication.primary);
        primary.or(self.data_copy.map(|copy| &copy.source))
    }

    /// Returns true if the workload already had permission to continue, and only waited for a
    /// place.
    pub(super) fn waited_for_place(&self) -> bool {
        self.waited() == Some(&Waiting::NotPlaceable)
    }

    /// Returns true if the workload waited for a person's decision.
    pub(super) fn waited_for_person(&self) -> bool {
        self.waited() == Some(&Waiting::Person)
    }

    /// Returns what the workload waited for before this plan.
    pub(super) fn waited(&self) -> Option<&Waiting> {
        self.before?.waiting.as_ref()
    }

    /// Returns the clusters with a copy of this role, in the order of names.
    pub(super) fn at(&self, role: CopyRole) -> impl Iterator<Item = &ClusterName> {
        self.placement.copies.iter().filter(move |copy| copy.role == role).map(|copy| &copy.cluster)
    }

    /// The same as a list, so that the caller can change copies.
    pub(super) fn of_role(&self, role: CopyRole) -> Vec<ClusterName> {
        self.at(role).cloned().collect()
    }

    pub(super) fn copy(&self, cluster: &ClusterName) -> Option<&PlacedCopy> {
        self.placement.copies.iter().find(|copy| copy.cluster == *cluster)
    }

    /// Returns true if this plan activated the copy.
    pub(super) fn is_new(&self, cluster: &ClusterName) -> bool {
        self.copy(cluster)
            .is_some_and(|copy| copy.epoch > self.before.map_or(0, |before| before.epoch))
    }

    fn copy_mut(&mut self, cluster: &ClusterName) -> Option<&mut PlacedCopy> {
        self.placement.copies.iter_mut().find(|copy| copy.cluster == *cluster)
    }

    /// Returns a cluster, with everything that this batch has reserved there.
    pub(super) fn view(&self, cluster: &ClusterName) -> Option<Cow<'_, ClusterView<'a>>> {
        self.workspace.view(self.demand, cluster)
    }

    pub(super) fn site_of(&self, cluster: &ClusterName) -> Option<&'a SiteName> {
        self.view(cluster).map(|view| view.site_name())
    }

    /// Returns true if a majority of voters found the cluster's site lost.
    pub(super) fn is_lost(&self, cluster: &ClusterName) -> bool {
        self.workspace.is_lost(self.demand, cluster)
    }

    /// Returns the last generation of a cluster's lease, and true if it is open.
    pub(super) fn lease(&self, cluster: &ClusterName) -> Option<(u64, bool)> {
        self.workspace.lease(self.demand, cluster)
    }

    /// Returns the open generation of a cluster's lease.
    pub(super) fn open_generation(&self, cluster: &ClusterName) -> Option<u64> {
        self.lease(cluster).and_then(|(generation, open)| open.then_some(generation))
    }

    /// Creates a search for a copy of `role` beside the copies at `others`, but not at `avoid`.
    pub(super) fn seek<'s>(
        &'s self,
        role: CopyRole,
        others: &[ClusterName],
        avoid: &'s [ClusterName],
    ) -> Seek<'s> {
        Seek {
            subject: &self.subject,
            role,
            others: others
                .iter()
                .filter_map(|other| self.workspace.other(self.demand, other))
                .collect(),
            holds: self.before.map_or(&[], |before| &before.copies),
            avoid,
            home: self.placement.home.as_ref(),
        }
    }

    /// Returns why a cluster is not a place for an active copy beside `others`. `None` if it fits.
    pub(super) fn unfit(&self, cluster: &ClusterName, others: &[ClusterName]) -> Option<Refused> {
        let seek = self.seek(CopyRole::Active, others, &[]);
        match self.workspace.reasons(&seek, cluster) {
            None => Some(Refused::UnknownCluster { cluster: cluster.clone() }),
            Some(reasons) if !reasons.is_empty() => {
                Some(Refused::Unfit { cluster: cluster.clone(), reasons })
            }
            Some(_) if !self.gets_rows_at(cluster) => {
                Some(Refused::LacksData { cluster: cluster.clone() })
            }
            Some(_) if !self.gets_files_at(cluster) => {
                Some(Refused::LacksFiles { cluster: cluster.clone() })
            }
            Some(_) => None,
        }
    }

    /// Returns why the place of a copy is no longer valid, without temporary reasons. `None` if the
    /// cluster no longer exists.
    pub(super) fn misfits(&self, cluster: &ClusterName) -> Option<Vec<Reason>> {
        let seek = self.seek(CopyRole::Active, &[], &[]);
        let mut reasons = self.workspace.reasons(&seek, cluster)?;
        reasons.retain(|reason| !reason.rule().is_momentary());
        Some(reasons)
    }

    /// Returns true if a copy must not stay where it is, even if there is no other place.
    pub(super) fn must_leave(&self, cluster: &ClusterName) -> bool {
        self.misfits(cluster)
            .is_none_or(|reasons| reasons.iter().any(|reason| reason.rule().binds_what_runs()))
    }

    /// Returns true if a copy should move because its place is no longer valid, or has no room for
    /// it after its owner changed its demands.
    pub(super) fn should_leave(&self, cluster: &ClusterName) -> bool {
        let seek = self.seek(CopyRole::Active, &[], &[]);
        let crowded = |reason: &Reason| {
            matches!(reason, Reason::Capacity { .. } | Reason::ExtendedResource { .. })
        };
        let applied = self.request.cause == Cause::Applied;
        let matters =
            |reason: &Reason| !reason.rule().is_momentary() || (applied && crowded(reason));
        self.workspace.reasons(&seek, cluster).is_none_or(|reasons| reasons.iter().any(matters))
    }

    /// Returns a place for an active copy beside `others`. Kept data comes first, then a standby.
    pub(super) fn find(
        &self,
        others: &[ClusterName],
        avoid: &[ClusterName],
    ) -> Option<ClusterName> {
        let fits = |cluster: &&ClusterName| {
            !avoid.contains(cluster) && self.unfit(cluster, others).is_none()
        };
        let standby = self.at(CopyRole::Standby).find(fits);
        if let Some(source) = self.data_source() {
            return standby.or(Some(source).filter(fits)).cloned();
        }
        let best = || {
            self.workspace
                .best(&self.seek(CopyRole::Active, others, avoid))
                .map(|(cluster, _)| cluster)
        };
        let kept = self.places_with_kept_data().find(fits);
        kept.or(standby).or_else(best).cloned()
    }

    /// Returns the clusters where a deleted workload of this name ran last and left data, unless
    /// this one has already run.
    fn places_with_kept_data(&self) -> impl Iterator<Item = &ClusterName> {
        let is_new = self.before.is_none_or(|before| {
            before.home.is_none() && before.copies.iter().all(|copy| copy.role == CopyRole::Standby)
        });
        self.workspace.inventory.last_places_with_data(&self.demand.name).filter(move |_| is_new)
    }

    /// Activates a copy, with a new epoch and under the open generation.
    pub(super) fn activate(&mut self, cluster: &ClusterName, others: &[ClusterName]) {
        self.choose(CopyRole::Active, cluster, others);
        self.placement.epoch += 1;
        let epoch = self.placement.epoch;
        let exclusive = self.demand.is_exclusive();
        let generation = self.open_generation(cluster).filter(|_| exclusive).unwrap_or(0);
        self.set(cluster, CopyRole::Active, epoch, generation);
    }

    /// Reserves a place for a standby.
    pub(super) fn reserve(&mut self, cluster: &ClusterName, others: &[ClusterName]) {
        if self.copy(cluster).is_none() {
            self.choose(CopyRole::Standby, cluster, others);
            self.set(cluster, CopyRole::Standby, 0, 0);
        }
    }

    /// Starts to stop a copy, and remembers its place for a failback.
    pub(super) fn stop(&mut self, cluster: &ClusterName) {
        let now = self.request.now;
        if let Some(copy) = self.copy_mut(cluster) {
            copy.role = CopyRole::Stopping;
            copy.since = now;
            self.placement.home = Some(cluster.clone());
        }
    }

    /// Removes a copy that never ran, or that no agent can stop.
    pub(super) fn drop_copy(&mut self, cluster: &ClusterName) {
        self.placement.copies.retain(|copy| copy.cluster != *cluster);
    }

    /// Frees a reserved place.
    pub(super) fn drop_standby(&mut self, cluster: &ClusterName) {
        self.placement
            .copies
            .retain(|copy| copy.cluster != *cluster || copy.role != CopyRole::Standby);
    }

    fn set(&mut self, cluster: &ClusterName, role: CopyRole, epoch: u64, generation: u64) {
        let cluster = cluster.clone();
        let copy = PlacedCopy {
            cluster,
            role,
            epoch,
            generation,
            since: self.request.now,
            phase: CopyPhase::Pending,
        };
        match self.placement.copies.binary_search_by(|other| other.cluster.cmp(&copy.cluster)) {
            Ok(at) => self.placement.copies[at] = copy,
            Err(at) => self.placement.copies.insert(at, copy),
        }
    }

    fn choose(&mut self, role: CopyRole, cluster: &ClusterName, others: &[ClusterName]) {
        let seek = self.seek(role, others, &[]);
        let score = self.workspace.score(&seek, cluster).unwrap_or_default();
        self.choices.push(Choice { cluster: cluster.clone(), role, score });
    }

    pub(super) fn wait(&mut self, waiting: Waiting) {
        self.placement.waiting = Some(waiting);
    }

    /// Waits for a window, unless the workload waits for something more urgent.
    pub(super) fn wait_for_window(&mut self) {
        self.placement.waiting.get_or_insert(Waiting::Window);
    }

    pub(super) fn lack(&mut self, lack: Lack) {
        self.lacks.push(lack);
    }

    /// Returns the plan. An unchanged placement keeps its cause and its change ticket.
    pub(super) fn finish(mut self) -> Plan {
        let missing =
            self.placement.waiting.as_ref().is_some_and(|waiting| *waiting != Waiting::Window);
        if missing && !self.lacks.contains(&Lack::Active) {
            self.lacks.insert(0, Lack::Active);
        }
        let changed = self.before != Some(&self.placement);
        if changed {
            self.placement.cause = self.request.cause.clone();
            self.placement.change = self.request.change.clone();
        }
        let report = self.report(None);
        Plan { placement: self.placement, changed, report }
    }

    /// Returns a plan that leaves everything as it is.
    pub(super) fn refuse(mut self, refused: Refused) -> Plan {
        self.choices.clear();
        let report = self.report(Some(refused));
        let placement =
            self.before.cloned().unwrap_or_else(|| empty(&self.demand.name, self.request));
        Plan { placement, changed: false, report }
    }

    fn report(&mut self, refused: Option<Refused>) -> Report {
        Report {
            workload: self.demand.name.clone(),
            refused,
            choices: std::mem::take(&mut self.choices),
            lacks: std::mem::take(&mut self.lacks),
            sought: CopyRole::Active,
            clusters: vec![],
        }
    }
}
