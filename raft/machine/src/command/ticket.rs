//! Changes: no placement moves without one (Rahmenwerk 5.3.4).

use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{ChangeKind, ChangeTicket, Coverage, Placement, Workload};
use verbund_model::{Accepted, Refusal, TicketName, WorkloadName};

use super::form;
use super::incident::INCIDENT;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::limits::{KEPT_TICKETS, MAX_OPEN_CHANGES};

/// The prefix of the names that the federation gives to changes.
const CHANGE: &str = "chg-";

impl CommandContext<'_> {
    pub(crate) fn open_change(
        &mut self,
        name: &TicketName,
        workload: &WorkloadName,
        description: &str,
        covers: Coverage,
    ) -> Decision {
        let organisation = self.existing::<Workload>(workload)?.value.organisation.clone();
        self.absent::<ChangeTicket>(name)?;
        given_name(name)?;
        form::text("description", description, true)?;
        let open = self
            .changes_of(workload, |change| change.kind == ChangeKind::Standard && !change.closed)
            .count();
        within(phrase::changes_of_workload, open as u64 + 1, MAX_OPEN_CHANGES)?;
        self.put(ChangeTicket {
            name: name.clone(),
            workload: workload.clone(),
            organisation,
            kind: ChangeKind::Standard,
            covers,
            description: description.to_owned(),
            closed: false,
            review: String::new(),
        });
        Ok(self.changed())
    }

    /// An emergency change can only be closed with a review.
    pub(crate) fn close_change(&mut self, name: &TicketName, review: &str) -> Decision {
        let found = self.existing::<ChangeTicket>(name)?;
        if found.value.closed {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        form::text("review", review, found.value.kind == ChangeKind::Emergency)?;
        let closed =
            ChangeTicket { closed: true, review: review.to_owned(), ..found.value.clone() };
        let workload = closed.workload.clone();
        self.put(closed);
        self.forget_changes(&workload);
        Ok(self.changed())
    }

    /// Returns the workload's changes for which `wanted` is true, by name, each with the index of
    /// its last change.
    fn changes_of<F: Fn(&ChangeTicket) -> bool>(
        &self,
        workload: &WorkloadName,
        wanted: F,
    ) -> impl Iterator<Item = (u64, TicketName)> + use<'_, F> {
        let names = self.state.index.changes.of(workload);
        names.into_iter().filter_map(move |name| {
            let change = self.state.find::<ChangeTicket>(&name)?;
            wanted(&change.value).then_some((change.version, name))
        })
    }

    /// Returns the first open standard change that covers this, by name.
    pub(crate) fn standard_change(
        &self,
        workload: &WorkloadName,
        covers: Coverage,
    ) -> Option<TicketName> {
        let mut open = self.changes_of(workload, |change| {
            change.kind == ChangeKind::Standard && change.covers == covers && !change.closed
        });
        open.next().map(|(_, name)| name)
    }

    /// Returns the name of the change that this entry opens for a workload. People cannot choose
    /// such a name.
    pub(crate) fn change_name(&self, workload: &WorkloadName) -> Result<TicketName, Refusal> {
        let name = TicketName::new(format!("{CHANGE}{}-{workload}", self.index));
        name.map_err(|error| conflict(Phrase::Text(error.to_string())))
    }

    /// Deletes the oldest closed changes of a workload, but never the one under which it was last
    /// moved.
    pub(crate) fn forget_changes(&mut self, workload: &WorkloadName) {
        let last =
            self.state.find::<Placement>(workload).map(|placement| placement.value.change.clone());
        let mut closed: Vec<_> = self.changes_of(workload, |change| change.closed).collect();
        closed.sort();
        let surplus = closed.len().saturating_sub(KEPT_TICKETS);
        for (_, name) in
            closed.into_iter().take(surplus).filter(|(_, name)| Some(name) != last.as_ref())
        {
            self.delete::<ChangeTicket>(&name);
        }
    }
}

/// Returns true if the federation has opened the change with this name.
pub(crate) fn is_of_federation(name: &TicketName) -> bool {
    name.as_str().starts_with(CHANGE)
}

/// Fails if the name is reserved for the federation.
pub(super) fn given_name(name: &TicketName) -> Result<(), Refusal> {
    if ![CHANGE, INCIDENT].iter().any(|prefix| name.as_str().starts_with(prefix)) {
        return Ok(());
    }
    Err(invalid("name", phrase::given_names(name, CHANGE, INCIDENT)))
}
