//! What ties an order to its workload and to the membership of its two organisations.

use std::collections::BTreeSet;

use verbund_model::catalogue::{OrderName, OrderState, Promises, ServiceOrder};
use verbund_model::phrase::{self};
use verbund_model::resource::{Consent, Requirements, Workload};
use verbund_model::{OrgName, Refusal, WorkloadName};

use crate::command_context::{CommandContext, conflict, invalid};
use crate::state::State;

impl State {
    /// Returns the order with this name, unless it has ended.
    pub(crate) fn open_order(&self, name: &OrderName) -> Option<&ServiceOrder> {
        self.order(name).map(|held| &held.value).filter(|order| !order.state.is_final())
    }

    /// Fails if a workload has the name of an order, but not its parties, or does not keep the promises of its entry.
    pub(crate) fn check_ordered(&self, workload: &Workload) -> Result<(), Refusal> {
        let Some(order) = self.open_order(&workload.name) else { return Ok(()) };
        if workload.organisation != order.provider || workload.customer.as_ref() != Some(&order.customer) {
            return Err(conflict(phrase::workload_of_order(&order.name, &order.provider, &order.customer)));
        }
        if matches!(order.state, OrderState::Waiting | OrderState::Retained) {
            return Err(super::not_possible(order));
        }
        // While a change is being made, the workload may have either version.
        let offers = order.versions().filter_map(|version| self.offer(&order.entry, version));
        let broken: Option<Vec<_>> = offers.map(|offer| broken(&offer.promises, &workload.spec.requirements)).collect();
        match broken.and_then(|mut all| all.pop()) {
            Some(field) => Err(invalid(&format!("spec.requirements.{field}"), phrase::breaks_promise(&order.entry))),
            None => Ok(()),
        }
    }

    /// Returns the consent that a new workload gets from its order. That happens only while the order is being provided.
    /// Otherwise the provider could restore a withdrawn consent by creating the workload again.
    pub(crate) fn ordered_consent(&self, name: &WorkloadName) -> Option<Consent> {
        let order = self.open_order(name).filter(|order| order.state == OrderState::Providing)?;
        let consent =
            Consent { customer: order.customer.clone(), workload: name.clone(), sites: order.consent.clone() };
        self.workload(name).is_none().then_some(consent)
    }
}

/// Returns the first requirement that does not keep a promise.
fn broken(promises: &Promises, requirements: &Requirements) -> Option<&'static str> {
    let kept = [
        ("zone", requirements.zone == promises.zone),
        ("schutzbedarf", requirements.schutzbedarf == promises.schutzbedarf),
        ("confidentiality", requirements.confidentiality >= promises.confidentiality),
        ("stage", requirements.stage == promises.stage),
        ("networks", requirements.networks.is_superset(&promises.networks)),
        ("evidence", requirements.evidence.is_superset(&promises.evidence)),
    ];
    kept.into_iter().find(|(_, kept)| !kept).map(|(field, _)| field)
}

impl CommandContext<'_> {
    /// Updates the orders of organisations that are no longer members. A customer's service continues after its provider
    /// is excluded, because another operator may take the workload over.
    pub(crate) fn end_orders_of(&mut self, organisations: &BTreeSet<OrgName>) {
        let names: BTreeSet<OrderName> =
            organisations.iter().flat_map(|one| self.state.index.orders.open.of(one)).collect();
        for name in &names {
            let Some(order) = self.state.open_order(name) else { continue };
            let has_provider = self.is_member(&order.provider);
            let next = match order.state {
                OrderState::Waiting | OrderState::Providing if !has_provider => {
                    self.entering(order, OrderState::Failed, None)
                }
                OrderState::Waiting => self.entering(order, OrderState::Withdrawn, None),
                OrderState::Active if self.is_member(&order.customer) => ServiceOrder { wanted: None, ..order.clone() },
                OrderState::Retained if has_provider => continue,
                _ => self.ending(order),
            };
            self.put_order(next);
        }
    }

    /// Makes the new operator of a workload the provider of its order. The former provider knows the access data, so it
    /// is dropped.
    pub(crate) fn hand_order_over(&mut self, name: &WorkloadName, to: &OrgName) {
        if let Some(order) = self.state.open_order(name) {
            self.put(ServiceOrder { provider: to.clone(), access: None, ..order.clone() });
        }
    }

    /// Closes the order of a deleted workload if its provider was excluded, because nobody else could do that.
    pub(crate) fn close_orphaned_order(&mut self, name: &WorkloadName) {
        if let Some(order) = self.state.open_order(name).filter(|order| !self.is_member(&order.provider)) {
            self.put_order(self.entering(order, OrderState::Closed, None));
        }
    }
}
