//! Moves that people request, and due ones that nodes submit.

use verbund_model::phrase::{self};
use verbund_model::resource::{
    Cause, CopyRole, Lease, Millis, PlacedCopy, Placement, Presence, Waiting, Workload,
};
use verbund_model::{Accepted, ClusterName, Refusal, TicketName, WorkloadName};
use verbund_planner::{Plan, Request, plan};

use super::planning::{Ticket, sound};
use crate::command_context::{CommandContext, Decision, conflict};
use crate::reason::Purpose;
use crate::state::State;

impl CommandContext<'_> {
    pub(crate) fn failover(
        &mut self,
        name: &WorkloadName,
        to: Option<&ClusterName>,
        accept_loss: bool,
    ) -> Decision {
        let workload = self.living(name)?.clone();
        let serving = self.serving_alive(name);
        if let Some(cluster) = serving.filter(|_| !accept_loss) {
            return Err(conflict(phrase::loss_not_accepted(cluster)));
        }

        if accept_loss && self.stop_waiting_for_rows(name, to) {
            return Ok(self.changed());
        }

        let ticket = self.automatic_change(&workload, Purpose::Failover)?;
        let plan =
            self.plan_on(&self.state.index.inventory, name, Cause::Failover, to.cloned(), &ticket)?;
        let accepted = self.accept_loss(&plan.placement, accept_loss)?;
        let files = self.accept_loss_of_files(&plan.placement, accept_loss)?;
        if !self.put_plan(plan, ticket) && accepted.is_none() && files.is_none() {
            return Err(conflict(phrase::nothing_moves(name)));
        }

        if let Some(replication) = accepted {
            self.put(replication);
        }
        if let Some(copy) = files {
            self.put_data_copy(copy);
        }
        Ok(self.changed())
    }

    /// Returns the cluster of an active copy that was not found lost.
    fn serving_alive(&self, name: &WorkloadName) -> Option<ClusterName> {
        let placement = &self.state.find::<Placement>(name)?.value;
        let mut active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        active.find(|copy| self.state.serves(copy)).map(|copy| copy.cluster.clone())
    }

    pub(crate) fn relocate(
        &mut self,
        name: &WorkloadName,
        to: &ClusterName,
        emergency: Option<&str>,
    ) -> Decision {
        let workload = self.living(name)?.clone();
        let ticket = self.planned_change(&workload, Purpose::Relocate, emergency)?;
        self.move_to(name, Cause::Relocate, Some(to.clone()), ticket, emergency.is_some())
    }

    pub(crate) fn failback(&mut self, name: &WorkloadName, emergency: Option<&str>) -> Decision {
        let workload = self.living(name)?.clone();
        let ticket = self.planned_change(&workload, Purpose::Failback, emergency)?;
        self.move_to(name, Cause::Failback, None, ticket, emergency.is_some())
    }

    pub(crate) fn start_drill(&mut self, name: &WorkloadName, emergency: Option<&str>) -> Decision {
        let workload = self.living(name)?.clone();
        let ticket = self.planned_change(&workload, Purpose::Drill, emergency)?;
        self.move_to(name, Cause::Drill, None, ticket, emergency.is_some())
    }

    /// Moves the standby. No window is needed, because no running copy changes.
    pub(crate) fn choose_standby(&mut self, name: &WorkloadName, to: &ClusterName) -> Decision {
        let workload = self.living(name)?.clone();
        let ticket = self.normal_change(&workload, Purpose::Relocate)?;
        let inventory = &self.state.index.inventory;
        let plan = self.plan_on(inventory, name, Cause::Room, Some(to.clone()), &ticket)?;

        if self.put_plan(plan, ticket) {
            return Ok(self.changed());
        }
        Ok(Accepted::Unchanged { version: self.existing::<Placement>(name)?.version })
    }

    /// An `urgent` move does not wait for windows.
    fn move_to(
        &mut self,
        name: &WorkloadName,
        cause: Cause,
        target: Option<ClusterName>,
        ticket: Ticket,
        urgent: bool,
    ) -> Decision {
        let plan = self.plan_on(&self.state.index.inventory, name, cause, target, &ticket)?;
        let closed = self.state.closed_to(self.living(name)?, &plan.placement, self.now);
        if let Some(not_now) = closed.filter(|_| !urgent) {
            return Err(not_now);
        }
        if self.put_plan(plan, ticket) {
            return Ok(self.changed());
        }
        Err(conflict(phrase::nothing_moves(name)))
    }

    /// Replans a workload. The move is due if the rules now demand another placement, so no other
    /// proof is needed.
    pub(crate) fn replan(&mut self, name: &WorkloadName) -> Decision {
        let workload = self.living(name)?.clone();
        let cause = self.state.due_cause(&workload, self.now);
        let ticket = match self.state.find::<Placement>(name) {
            // A move that was requested and is waiting or in progress continues under its own
            // change.
            _ if cause == Cause::Excluded => {
                self.automatic_change(&workload, Purpose::Exclusion)?
            }
            Some(placement) if cause != Cause::EvidenceExpired => {
                self.unfinished_change(&placement.value, &workload)?
            }
            _ => self.automatic_change(&workload, Purpose::Rules)?,
        };
        let plan = self.state.plan_due(&workload, cause, self.now, ticket.name.clone())?;
        if self.put_plan(plan, ticket) {
            return Ok(self.changed());
        }
        Err(conflict(phrase::nothing_due(name)))
    }

    /// Returns the change of an unfinished move. Otherwise returns one for an automatic move.
    fn unfinished_change(
        &self,
        placement: &Placement,
        workload: &Workload,
    ) -> Result<Ticket, Refusal> {
        let waits = placement.waiting.as_ref().is_some_and(|waiting| *waiting != Waiting::Window);
        let unfinished = waits || placement.target.is_some();
        if unfinished && self.state.change(&placement.change).is_some() {
            return Ok(Ticket::existing(placement.change.clone()));
        }
        self.automatic_change(workload, Purpose::Rules)
    }
}

impl State {
    /// Returns true unless an active copy was found lost: its site is lost or excluded, or its
    /// lease has ended.
    pub(crate) fn serves(&self, copy: &PlacedCopy) -> bool {
        let site = self.cluster(&copy.cluster).map(|cluster| &cluster.value.site);
        let presence = site.and_then(|site| self.find::<Presence>(site));
        let lease = self.find::<Lease>(&copy.cluster);
        let ended = copy.generation > 0
            && lease
                .is_some_and(|lease| !lease.value.open || lease.value.generation > copy.generation);
        let excluded = self.is_at_excluded_site(&copy.cluster);
        !presence.is_some_and(|presence| presence.value.lost) && !ended && !excluded
    }

    /// Plans a workload by the rules alone. Running copies move to a better place only while the
    /// windows of both the old and the new place are open.
    pub(crate) fn plan_due(
        &self,
        workload: &Workload,
        cause: Cause,
        now: Millis,
        change: TicketName,
    ) -> Result<Plan, Refusal> {
        let (inventory, held) = (&self.index.inventory, self.is_held(workload, now));
        let mut request =
            Request { workload: workload.name.clone(), cause, now, target: None, change, held };
        let mut found = plan(inventory, &request);
        if !held && found.changed && self.arrives_closed(workload, &found.placement, now) {
            request.held = true;
            found = plan(inventory, &request);
        }
        sound(inventory, found, &request)
    }
}
