//! Workloads. Applying one also places it, and deleting one waits for its last copy.

use std::sync::Arc;

use verbund_model::phrase::{self};
use verbund_model::resource::{
    Cause, ChangeTicket, Consent, CopyRole, ExceptionSubject, FenceLevel, LicenceVeto, Millis,
    Mode, Organisation, Placement, Versioned, Workload,
};
use verbund_model::{Accepted, Command, Hash, OrgName, Refusal, TicketName, WorkloadName};
use verbund_planner::{Inventory, Plan, Request};

use super::planning::sound_plan;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::format::LAST_OWNERS;
use crate::limits::MAX_WORKLOADS;
use crate::plans::plan_hash;
use crate::reason::Purpose;
use crate::state::State;
use crate::tables::{LastEpoch, LastOwner};

impl CommandContext<'_> {
    pub(crate) fn apply_workload(
        &mut self,
        workload: Workload,
        expect: Option<Hash>,
        emergency: Option<&str>,
    ) -> Decision {
        let name = &workload.name.clone();
        self.state.check_applied(&workload)?;
        self.state.check_uploaded(&workload)?;
        let old = self.state.find::<Workload>(name);
        if let Some(old) = old.filter(|old| old.value == workload) {
            return Ok(Accepted::Unchanged { version: old.version });
        }

        // An order only takes a change back.
        if !matches!(self.author.statement.command, Command::Order { .. }) {
            self.state.check_lent_hosts(&self.author.key, &workload)?;
        }

        let new_customer = old.is_some_and(|old| old.value.customer != workload.customer);
        let new_database = old.is_some_and(|old| database(&old.value) != database(&workload));
        let release = self.prepare_release(name, Some(&workload))?;
        let is_release = release.is_some();
        let ticket = match release {
            Some(release) => release,
            None => self.planned_change(&workload, Purpose::Apply, emergency)?,
        };
        let plan = self.state.plan_applied(&workload, self.now, ticket.name.clone())?;

        if is_release {
            self.state.check_release_stays(&plan.placement)?;
        }
        if let Some(expected) = expect {
            let found = plan_hash(&plan.placement);
            if found != expected {
                let (found, expected) = (found.short(), expected.short());
                return Err(conflict(phrase::plan_has_changed(found, expected)));
            }
        }
        let closed = self.state.closed_to(&workload, &plan.placement, self.now);
        if let Some(not_now) = closed.filter(|_| emergency.is_none()) {
            return Err(not_now);
        }

        if new_customer {
            self.delete::<Consent>(name);
        }
        if new_database {
            self.delete_replication(name);
        }
        self.finish_upload(&workload);
        self.apply_data_copy(&workload);
        self.state.ordered_consent(name).into_iter().for_each(|consent| self.put(consent));

        self.state.reuse_name(name);
        self.put(workload);
        self.put_ticket(ticket);
        if plan.changed {
            self.put(plan.placement);
        }
        self.forget_changes(name);
        Ok(self.changed())
    }

    /// Removes standbys at once, and active copies once their agents have stopped them. Without
    /// running copies, the workload is deleted at once.
    pub(crate) fn delete_workload(&mut self, name: &WorkloadName) -> Decision {
        let workload = self.living(name)?.clone();
        self.prepare_release(name, None)?;

        let placement = self.state.find::<Placement>(name).map(|found| found.value.clone());
        let ticket = self.normal_change(&workload, Purpose::Delete)?;
        let change = ticket.name.clone();
        self.note_last_places(name);
        self.put(Workload { deleting: true, ..workload });
        self.put_ticket(ticket);
        if let Some(mut placement) = placement {
            placement.copies.retain(|copy| copy.role != CopyRole::Standby);
            for copy in placement.copies.iter_mut().filter(|copy| copy.role == CopyRole::Active) {
                copy.role = CopyRole::Stopping;
                copy.since = self.now;
            }
            self.put(Placement {
                waiting: None,
                target: None,
                cause: Cause::Applied,
                change,
                ..placement
            });
        }
        self.forget_if_stopped(name);
        Ok(self.changed())
    }

    /// Deletes a workload that is marked for deletion, with everything about it, once no copy is
    /// left. Its stored data stays.
    pub(crate) fn forget_if_stopped(&mut self, name: &WorkloadName) {
        let Some(workload) =
            self.state.find::<Workload>(name).filter(|workload| workload.value.deleting)
        else {
            return;
        };

        let owner = LastOwner(workload.value.organisation.clone());
        if let Some(placement) = self.state.find::<Placement>(name).map(|found| &found.value) {
            if !placement.copies.is_empty() {
                return;
            }
            let epoch = placement.epoch;
            self.state.tables.last_epochs.put(name.clone(), LastEpoch(epoch));
            self.delete::<Placement>(name);
        }

        self.delete::<Consent>(name);
        self.forget_exceptions(&ExceptionSubject::Workload(name.clone()));
        for site in self.state.index.vetoes.of(name) {
            self.delete::<LicenceVeto>(&(site, name.clone()));
        }
        self.delete_bundles(name, &[]);
        self.forget_secrets_without_data(name);
        self.delete_incidents(name);
        for change in self.state.index.changes.of(name) {
            self.delete::<ChangeTicket>(&change);
        }

        self.state.tables.established.take(name);
        self.delete::<Workload>(name);
        if self.state.format() >= LAST_OWNERS {
            self.state.index.usages.count_name(&owner.0, true);
            self.state.tables.last_owners.put(name.clone(), owner);
        }
        self.close_orphaned_order(name);
    }
}

impl State {
    /// Returns the organisation of a workload, also after the workload was deleted.
    #[must_use]
    pub fn last_owner(&self, name: &WorkloadName) -> Option<&OrgName> {
        let present = self.workload(name).map(|workload| &workload.value.organisation);
        present.or_else(|| self.tables.last_owners.get(name).map(|owner| &owner.0))
    }

    /// Checks whether a workload may be applied, but not whether it fits anywhere. Fails with the
    /// first problem.
    pub(crate) fn check_applied(&self, workload: &Workload) -> Result<(), Refusal> {
        match self.find::<Workload>(&workload.name) {
            Some(old) if old.value.organisation != workload.organisation => {
                let owner = &old.value.organisation;
                return Err(conflict(self.foreign_workload(&workload.name, owner)));
            }
            Some(_) => self.check_guard_change(self.living(&workload.name)?, workload)?,
            // Volumes outlive a workload, and the next workload of that name could mount them.
            None if self
                .last_owner(&workload.name)
                .is_some_and(|owner| *owner != workload.organisation) =>
            {
                return Err(conflict(phrase::name_was_used(&workload.name)));
            }
            None => {
                let count = self.index.counts_of(&workload.organisation).workloads;
                within(phrase::workloads_of_organisation, count + 1, MAX_WORKLOADS)?;
            }
        }

        if let Some(customer) = &workload.customer
            && self.find::<Organisation>(customer).is_none()
        {
            return Err(invalid("customer", phrase::no_organisation(customer)));
        }
        self.check_workload(&workload.name, &workload.spec)?;
        self.check_hold(workload)?;
        self.check_ordered(workload)?;
        self.check_customer_stays(workload)?;
        self.check_shares(workload)?;
        self.check_hosts(workload)?;
        self.check_names(workload)
    }

    /// Fails if a running workload would change to the fence level `guard`, which cannot fence
    /// copies that were started without it.
    fn check_guard_change(&self, old: &Workload, new: &Workload) -> Result<(), Refusal> {
        let guarded = |workload: &Workload| {
            workload.spec.mode == Mode::Exclusive { fence: FenceLevel::Guard }
        };
        let copies = self.find::<Placement>(&new.name).map_or(&[][..], |found| &found.value.copies);
        let runs = copies.iter().any(|copy| copy.role != CopyRole::Standby);
        if !guarded(old) && guarded(new) && runs {
            return Err(invalid("spec.mode.exclusive.fence", phrase::runs_unguarded()));
        }
        Ok(())
    }

    /// Plans a workload as if it were already in the state.
    pub(crate) fn plan_applied(
        &self,
        workload: &Workload,
        now: Millis,
        change: TicketName,
    ) -> Result<Plan, Refusal> {
        self.check_closed_database_stays(workload, now, &change)?;
        let inventory = self.inventory_with(workload, &change);
        let workload = workload.name.clone();
        sound_plan(
            &inventory,
            &Request { workload, cause: Cause::Applied, now, target: None, change, held: false },
        )
    }

    /// Returns the planner's view of the state with the workload applied.
    pub(crate) fn inventory_with(&self, workload: &Workload, change: &TicketName) -> Inventory {
        let mut inventory: Inventory = self.index.inventory.clone();
        let old = self.find::<Workload>(&workload.name);

        if old.is_some_and(|old| old.value.customer != workload.customer) {
            inventory.remove_consent(&workload.name);
        }
        if old.is_some_and(|old| database(&old.value) != database(workload)) {
            inventory.remove_replication(&workload.name);
        }

        match self.data_copy_with(workload) {
            Some(copy) => inventory.put_data_copy(&copy),
            None => inventory.remove_data_copy(&workload.name),
        }

        inventory.put_workload(workload);
        if let Some(value) = self.uploaded_key(workload).cloned() {
            inventory.put_secret(Arc::new(Versioned { version: 0, created: 0, changed: 0, value }));
        }
        self.ordered_consent(&workload.name)
            .iter()
            .for_each(|consent| inventory.put_consent(consent));
        if let Some(epoch) = self.last_epoch(&workload.name)
            && inventory.placement(&workload.name).is_none()
        {
            inventory.put_placement(&Placement {
                workload: workload.name.clone(),
                epoch,
                copies: Vec::new(),
                waiting: None,
                target: None,
                cause: Cause::Applied,
                home: None,
                change: change.clone(),
            });
        }
        inventory
    }
}

/// Returns the name of a workload's database.
fn database(workload: &Workload) -> Option<&str> {
    workload.spec.data.as_ref()?.postgres.as_deref()
}
