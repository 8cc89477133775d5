//! Records the steps of an order, and the messages about its incidents.

use verbund_model::catalogue::{
    IncidentMessage, Order, OrderAct, OrderEvent, OrderName, OrderState, OrderStep,
};
use verbund_model::phrase;
use verbund_model::resource::{Incident, KeyOwner};

use crate::command_context::{CommandContext, Decision, conflict, within};
use crate::format::ORDER_HISTORY;
use crate::limits::{
    KEPT_ORDER_MESSAGES, KEPT_ORDER_STEPS, MAX_MESSAGE_BYTES, MAX_ORDER_PART_BYTES,
    MAX_SEALED_PART_BYTES,
};
use crate::state::State;

impl State {
    /// Returns the history of an order, the oldest step first.
    fn history(&self, order: &OrderName) -> impl DoubleEndedIterator<Item = &OrderEvent> {
        let all = self.tables.order_events.range((order.clone(), 0)..=(order.clone(), u64::MAX));
        all.map(|(_, held)| &held.value)
    }
}

impl CommandContext<'_> {
    /// Adds a step to the history. `before` is the order as the step found it, or a new one.
    pub(super) fn record_step(&mut self, before: &Order, step: &OrderStep) {
        let KeyOwner::User { organisation, user } = &self.author.owner else { return };
        let Some(act) = act(before, step).filter(|_| self.state.format() >= ORDER_HISTORY) else {
            return;
        };

        let (version, plan) = match step {
            OrderStep::Change { version, plan, .. } => (version, plan),
            OrderStep::Approve {} | OrderStep::Refuse { .. } | OrderStep::Provided {} => {
                let (version, plan, _) = before.latest();
                (version, plan)
            }
            _ => (&before.version, &before.plan),
        };
        let (reason, message) = match step {
            OrderStep::Refuse { reason }
            | OrderStep::Fail { reason }
            | OrderStep::Terminate { reason } => (Some(reason.clone()), None),
            OrderStep::Report(message) | OrderStep::Reply(message) => (None, Some(message.clone())),
            _ => (None, None),
        };
        let sign_in = self.state.sign_in(&self.author.key);
        let is_message = message.is_some();

        self.put(OrderEvent {
            order: before.name.clone(),
            index: self.index,
            at: self.now,
            act,
            organisation: organisation.clone(),
            author: sign_in.map_or(user, |held| &held.value.subject).clone(),
            version: version.clone(),
            plan: plan.clone(),
            reason,
            message,
        });

        // Each has its own limit, so that a long conversation does not push out who ordered.
        let kept = if is_message { KEPT_ORDER_MESSAGES } else { KEPT_ORDER_STEPS };
        let same =
            self.state.history(&before.name).filter(|one| one.message.is_some() == is_message);
        let oldest = same.rev().nth(kept).map(|one| one.index);
        if let Some(index) = oldest {
            self.delete::<OrderEvent>(&(before.name.clone(), index));
        }
    }

    pub(super) fn forget_history(&mut self, order: &OrderName) {
        for index in self.state.history(order).map(|one| one.index).collect::<Vec<_>>() {
            self.delete::<OrderEvent>(&(order.clone(), index));
        }
    }

    /// Opens an incident of an order with a message, or adds the message to it.
    pub(super) fn write_message(
        &mut self,
        order: &Order,
        step: &OrderStep,
        IncidentMessage { incident: name, text, closes }: &IncidentMessage,
    ) -> Decision {
        let most = MAX_MESSAGE_BYTES + MAX_SEALED_PART_BYTES - MAX_ORDER_PART_BYTES;
        within(|| phrase::ciphertext_bytes("text"), text.ciphertext.0.len() as u64, most)?;
        self.check_sealed_part("text", text, [&order.customer, &order.provider])?;

        if self.state.incident(name).is_none() && !closes {
            self.state.open_order(&order.name).ok_or_else(|| super::not_possible(order))?;
            self.report_incident(name, &order.name, IncidentMessage::REASON, None)?;
        } else {
            let found = self.existing::<Incident>(name)?.value.clone();
            if found.workload != order.name || found.organisation != order.provider {
                return Err(conflict(phrase::incident_of_another(name, &order.name)));
            }
            // The new version of the incident tells its watchers of the message.
            let resolved = self.resolved_after_message(&found, *closes)?;
            self.put(Incident { resolved, ..found });
        }

        self.record_step(order, step);
        Ok(self.changed())
    }
}

/// Returns true if a step repeats what the customer asked for last, except for the sites.
pub(super) fn changes_only_consent(order: &Order, step: &OrderStep) -> bool {
    matches!(step, OrderStep::Change { version, plan, request, .. } if (version, plan, request) == order.latest())
}

/// Returns `None` for a step that the statements show.
fn act(before: &Order, step: &OrderStep) -> Option<OrderAct> {
    use {OrderAct as A, OrderStep as S};
    let is_new = matches!(before.state, OrderState::Waiting | OrderState::Providing);

    Some(match step {
        S::Place { .. } => A::Placed,
        S::Change { .. } if changes_only_consent(before, step) => A::ConsentChanged,
        S::Change { .. } => A::ChangeRequested,
        S::End {} if is_new => A::Withdrawn,
        S::End {} | S::Terminate { .. } => A::Notice,
        S::ReleaseData {} => A::DataReleased,
        S::Approve {} => A::Approved,
        S::Refuse { .. } if !is_new => A::ChangeRefused,
        S::Refuse { .. } | S::Fail { .. } => A::Refused,
        S::SetAccess { .. } => A::AccessSet,
        S::Provided {} if is_new => A::Provided,
        S::Provided {} => A::Changed,
        S::Stopped {} => A::Stopped,
        S::Cleared {} => A::Cleared,
        S::Exported { .. } => A::Exported,
        S::Drilled { .. } => A::Drilled,
        S::Report(_) => A::Reported,
        S::Reply(_) => A::Replied,
        S::Usage { .. } => return None,
    })
}
