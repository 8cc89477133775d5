//! Placements: planned by the rules inside apply, verified by the independent checker, and never
//! moved without a change.

use verbund_model::phrase::{self, Phrase, ToPhrase as _, Whole};
use verbund_model::resource::{
    Cause, ChangeKind, ChangeTicket, CopyRole, Coverage, PlacedCopy, Placement, Workload,
};
use verbund_model::{ClusterName, Refusal, TicketName, WorkloadName};
use verbund_planner::{Inventory, Plan, Refused, Request, check, plan};

use super::form;
use crate::command_context::{CommandContext, conflict};
use crate::format::STANDBYS_ARE_ROUTINE;
use crate::object::label;
use crate::reason::{ChangeReason, Purpose};
use crate::state::State;

/// How many reasons a refusal names for a cluster that does not fit.
const SHOWN: usize = 3;

/// The change under which a workload is moved: an existing one, or one that this entry opens if
/// anything moves.
#[derive(Clone, Debug)]
pub(crate) struct Ticket {
    pub(crate) name: TicketName,
    new: Option<ChangeTicket>,
}

impl Ticket {
    pub(crate) const fn existing(name: TicketName) -> Self {
        Self { name, new: None }
    }

    /// Turns the change into one that needs no review.
    fn routine(mut self) -> Self {
        if let Some(new) = &mut self.new {
            (new.kind, new.closed) = (ChangeKind::Normal, true);
        }
        self
    }
}

impl CommandContext<'_> {
    /// Prepares a change that its author approves by requesting it. It is closed from the start.
    pub(crate) fn normal_change(
        &self,
        workload: &Workload,
        purpose: Purpose,
    ) -> Result<Ticket, Refusal> {
        self.new_change(workload, ChangeKind::Normal, &purpose.into())
    }

    /// Prepares a normal change, or an emergency change with a reason if the move cannot wait for a
    /// window.
    pub(crate) fn planned_change(
        &self,
        workload: &Workload,
        purpose: Purpose,
        emergency: Option<&str>,
    ) -> Result<Ticket, Refusal> {
        let Some(reason) = emergency else { return self.normal_change(workload, purpose) };
        form::text("emergency", reason, true)?;
        let reason = ChangeReason { emergency: Some(reason.to_owned()), ..purpose.into() };
        self.new_change(workload, ChangeKind::Emergency, &reason)
    }

    /// Returns the change for an automatic move: the standard change that was approved before, or
    /// an emergency change that is reviewed afterwards. A standard change does not cover a freeze.
    pub(crate) fn automatic_change(
        &self,
        workload: &Workload,
        purpose: Purpose,
    ) -> Result<Ticket, Refusal> {
        let freeze = self.state.freeze_of(workload, self.now);
        let standard = self.standard_change(&workload.name, Coverage::Failovers);
        match standard.filter(|_| freeze.is_none()) {
            Some(name) => Ok(Ticket::existing(name)),
            None => self.new_change(
                workload,
                ChangeKind::Emergency,
                &ChangeReason { freeze, ..purpose.into() },
            ),
        }
    }

    pub(super) fn new_change(
        &self,
        workload: &Workload,
        kind: ChangeKind,
        reason: &ChangeReason,
    ) -> Result<Ticket, Refusal> {
        let name = self.change_name(&workload.name)?;
        let new = ChangeTicket {
            name: name.clone(),
            workload: workload.name.clone(),
            organisation: workload.organisation.clone(),
            kind,
            covers: Coverage::default(),
            description: self.state.kept(reason),
            closed: kind != ChangeKind::Emergency,
            review: String::new(),
        };
        Ok(Ticket { name, new: Some(new) })
    }

    /// Plans a workload on `inventory`. Moves that are not necessary wait for their windows.
    pub(crate) fn plan_on(
        &self,
        inventory: &Inventory,
        workload: &WorkloadName,
        cause: Cause,
        target: Option<ClusterName>,
        ticket: &Ticket,
    ) -> Result<Plan, Refusal> {
        let (change, now) = (ticket.name.clone(), self.now);
        let held = self.living(workload).is_ok_and(|workload| self.state.is_held(workload, now));
        sound_plan(
            inventory,
            &Request { workload: workload.clone(), cause, now, target, change, held },
        )
    }

    /// Stores a plan with its change. Returns false if the plan changes nothing.
    pub(crate) fn put_plan(&mut self, plan: Plan, ticket: Ticket) -> bool {
        if !plan.changed {
            return false;
        }

        let mut placement = plan.placement;
        let before = self.state.find::<Placement>(&placement.workload).map(|found| &found.value);
        match before.filter(|before| before.copies == placement.copies) {
            // No copy moves, so the previous change stays.
            Some(before) => placement.change = before.change.clone(),
            // If running copies stay and only a standby is new, there is no emergency to review.
            None if self.state.format() >= STANDBYS_ARE_ROUTINE
                && before.is_some_and(|before| runs_on(before, &placement)) =>
            {
                self.put_ticket(ticket.routine());
            }
            None => self.put_ticket(ticket),
        }

        let workload = placement.workload.clone();
        self.put(placement);
        self.forget_changes(&workload);
        true
    }

    /// Opens the ticket's change, if it is a new one.
    pub(crate) fn put_ticket(&mut self, ticket: Ticket) {
        if let Some(new) = ticket.new {
            self.put(new);
        }
    }

    pub(crate) fn living(&self, name: &WorkloadName) -> Result<&Workload, Refusal> {
        self.state.living(name)
    }
}

impl State {
    /// Returns the workload. Fails if it is being deleted.
    pub(crate) fn living(&self, name: &WorkloadName) -> Result<&Workload, Refusal> {
        let found = self
            .find::<Workload>(name)
            .ok_or_else(|| Refusal::NotFound { what: label::<Workload>(name) })?;
        if found.value.deleting {
            return Err(conflict(phrase::workload_is_stopped(label::<Workload>(name))));
        }
        Ok(&found.value)
    }
}

/// Returns true if all copies except standbys are unchanged.
fn runs_on(before: &Placement, after: &Placement) -> bool {
    let serving = |placement: &Placement| -> Vec<PlacedCopy> {
        placement.copies.iter().filter(|copy| copy.role != CopyRole::Standby).cloned().collect()
    };
    serving(before) == serving(after)
}

/// Plans a request, and verifies the plan. Fails if the request cannot be met, or if the checker
/// disagrees with the planner.
pub(crate) fn sound_plan(inventory: &Inventory, request: &Request) -> Result<Plan, Refusal> {
    sound(inventory, plan(inventory, request), request)
}

/// Fails unless a plan meets its request and keeps every hard rule.
pub(crate) fn sound(inventory: &Inventory, plan: Plan, request: &Request) -> Result<Plan, Refusal> {
    if let Some(refused) = &plan.report.refused {
        return Err(refused_move(&request.workload, refused));
    }
    if plan.changed {
        check(inventory, &plan.placement, request.now).map_err(|violation| {
            conflict(phrase::plan_breaks_rule(&request.workload, violation.to_string()))
        })?;
    }
    Ok(plan)
}

fn refused_move(workload: &WorkloadName, refused: &Refused) -> Refusal {
    let what = match refused {
        Refused::UnknownWorkload => return Refusal::NotFound { what: label::<Workload>(workload) },
        Refused::UnknownCluster { cluster } => {
            return Refusal::NotFound { what: label::<verbund_model::resource::Cluster>(cluster) };
        }
        Refused::Unfit { cluster, reasons } => {
            let shown =
                reasons.iter().take(SHOWN).map(|reason| Whole(reason.to_phrase())).collect();
            let shown = Phrase::Sentences(shown);
            let more = reasons.len().saturating_sub(SHOWN);
            phrase::does_not_fit(
                cluster,
                workload,
                if more == 0 { shown } else { phrase::and_more(shown, more) },
            )
        }
        Refused::AlreadyThere { cluster } => phrase::already_there(workload, cluster),
        Refused::NoPlace => phrase::no_other_cluster(workload),
        Refused::NoStandby => phrase::no_standby(workload),
        Refused::NoHome => phrase::never_moved(workload),
        Refused::NotActive => phrase::not_active(workload),
        Refused::LacksData { cluster } => phrase::lacks_data(cluster, workload),
        Refused::LacksFiles { cluster } => phrase::lacks_copy(cluster, workload),
        Refused::SuspectData { cluster } => phrase::data_is_suspect(workload, cluster),
        Refused::ClosedDatabase => phrase::database_is_closed(workload),
        Refused::NoTarget => phrase::no_target(workload),
    };

    conflict(what)
}
