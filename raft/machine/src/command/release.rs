//! Releases: a sign-in changes production only under a standard change, and never in a freeze
//! (Rahmenwerk 5.3.5).

use verbund_model::phrase;
use verbund_model::resource::{
    ChangeKind, Cluster, CopyRole, Coverage, Mode, PlacedCopy, Placement, Stage, Workload,
};
use verbund_model::{Command, Refusal, WorkloadName};

use super::planning::Ticket;
use super::release_fields::check_lent_fields;
use crate::command_context::{CommandContext, conflict, invalid, within};
use crate::format::LISTED_RELEASES;
use crate::limits::MAX_COPIES;
use crate::reason::{FreezeReason, Purpose};
use crate::state::State;

impl CommandContext<'_> {
    /// Prepares the record of a release, if a sign-in changes production. `new` is the workload
    /// afterwards. Fails if a person must make or allow this change.
    pub(super) fn prepare_release(
        &self,
        name: &WorkloadName,
        new: Option<&Workload>,
    ) -> Result<Option<Ticket>, Refusal> {
        let Some(sign_in) = self.state.sign_in(&self.author.key) else { return Ok(None) };
        // The rules of orders decide when a step ends a workload or takes a change back.
        if matches!(self.author.statement.command, Command::Order { .. }) {
            return Ok(None);
        }

        let old = self.state.workload(name).map(|held| &held.value);
        check_lent_stage(old, new)?;
        if let Some(old) = old.filter(|_| self.state.format() >= LISTED_RELEASES) {
            check_lent_fields(old, new, self.state.format())?;
        }

        let Some((old, new)) = old.zip(new).filter(|(old, _)| is_production(old)) else {
            return Ok(None);
        };

        let freeze = [old, new].into_iter().find_map(|one| self.state.freeze_of(one, self.now));
        if let Some(FreezeReason { of, reason }) = freeze {
            return Err(conflict(phrase::release_in_freeze(name, of, reason)));
        }

        let mut coming = old.spec.maintenance.freezes.iter().filter(|one| one.end() > self.now);
        if let Some(freeze) = coming.find(|one| !new.spec.maintenance.freezes.contains(one)) {
            return Err(conflict(phrase::release_drops_freeze(name, &freeze.reason)));
        }

        let change = self.standard_change(name, Coverage::Releases);
        let change = change.ok_or_else(|| conflict(phrase::release_needs_change(name)))?;

        let purpose = Purpose::Release { change, source: sign_in.value.source.clone() };
        self.new_change(new, ChangeKind::Standard, &purpose.into()).map(Some)
    }

    /// Stores the record of a release that leaves the workload's document as it is.
    pub(super) fn put_release(&mut self, workload: &WorkloadName, release: Option<Ticket>) {
        if let Some(ticket) = release {
            self.put_ticket(ticket);
            self.forget_changes(workload);
        }
    }
}

impl State {
    /// Fails if the plan of a release takes a running copy away from its cluster. Listed fields can
    /// cause that, such as amounts for which the cluster has no room.
    pub(super) fn check_release_stays(&self, planned: &Placement) -> Result<(), Refusal> {
        let before = self.placement(&planned.workload);
        let Some(before) = before.filter(|_| self.format() >= LISTED_RELEASES) else {
            return Ok(());
        };

        let is_active = |copy: &&PlacedCopy| copy.role == CopyRole::Active;
        let stays = |copy: &PlacedCopy| {
            planned.copies.iter().filter(is_active).any(|after| after.cluster == copy.cluster)
        };
        let mut active = before.value.copies.iter().filter(is_active);
        active.find(|copy| self.serves(copy) && !stays(copy)).map_or(Ok(()), |copy| {
            Err(conflict(phrase::release_moves_copy(&planned.workload, &copy.cluster)))
        })
    }

    /// Fails if a workload cannot be held like this. A cluster that was held before may be gone.
    pub(super) fn check_hold(&self, workload: &Workload) -> Result<(), Refusal> {
        let hold = &workload.spec.hold;
        if !hold.is_empty() && !matches!(workload.spec.mode, Mode::Parallel { .. }) {
            return Err(invalid("spec.hold", phrase::hold_needs_parallel()));
        }
        within(|| phrase::number_of("spec.hold"), hold.len() as u64, MAX_COPIES.into())?;

        let before = self.workload(&workload.name).map(|held| &held.value.spec.hold);
        let mut added = hold.iter().filter(|name| before.is_none_or(|all| !all.contains(*name)));
        let unknown = added.find(|name| self.find::<Cluster>(name).is_none());
        unknown.map_or(Ok(()), |name| Err(invalid("spec.hold", phrase::no_cluster_to_hold(name))))
    }
}

/// Fails if a workload would enter or leave production, which a sign-in may not cause. `None`
/// stands for a workload that does not exist.
pub fn check_lent_stage(old: Option<&Workload>, new: Option<&Workload>) -> Result<(), Refusal> {
    match old.or(new) {
        Some(one) if old.is_some_and(is_production) != new.is_some_and(is_production) => {
            Err(conflict(phrase::release_needs_person(&one.name)))
        }
        _ => Ok(()),
    }
}

pub(super) fn is_production(workload: &Workload) -> bool {
    workload.spec.requirements.stage == Stage::Production
}
