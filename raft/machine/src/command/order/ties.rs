//! What ties an order to its workload and to the membership of its two organisations.

use std::collections::BTreeSet;

use verbund_model::catalogue::{Offer, Order, OrderName, OrderState};
use verbund_model::phrase::{self};
use verbund_model::resource::{Access, Consent, Workload};
use verbund_model::{CatalogueName, OrgName, Refusal, WorkloadName};

use crate::command_context::{CommandContext, conflict, invalid};
use crate::state::State;

impl State {
    /// Returns the order with this name, unless it has ended.
    pub(crate) fn open_order(&self, name: &OrderName) -> Option<&Order> {
        self.order(name).map(|held| &held.value).filter(|order| !order.state.is_final())
    }

    /// Fails if a workload has the name of an order, but not its parties, or does not keep the
    /// promises to its customers.
    pub(crate) fn check_ordered(&self, workload: &Workload) -> Result<(), Refusal> {
        let name = &workload.name;
        self.check_shared(workload)?;
        let Some(order) = self.open_order(name) else { return Ok(()) };
        if workload.organisation != order.provider && self.access() == Access::NeedToKnow {
            return Err(conflict(phrase::name_of_another(name)));
        }
        if workload.organisation != order.provider
            || workload.customer.as_ref() != Some(&order.customer)
        {
            return Err(conflict(phrase::workload_of_order(
                name,
                &order.provider,
                &order.customer,
            )));
        }
        if matches!(order.state, OrderState::Waiting | OrderState::Retained) {
            return Err(super::not_possible(order));
        }
        // While a change is being made, the workload may have either version.
        let offers = order.versions().filter_map(|version| self.offer(&order.entry, version));
        offers
            .map(|offer| check_promises(&order.entry, &offer, workload))
            .reduce(Result::or)
            .unwrap_or(Ok(()))
    }

    /// Fails if a workload breaks a promise to one of the orders that share it.
    fn check_shared(&self, workload: &Workload) -> Result<(), Refusal> {
        let sharing = self.index.orders.sharing.of(&workload.name);
        let orders = sharing.iter().filter_map(|name| self.open_order(name));
        let own = orders.filter(|order| order.provider == workload.organisation);
        let versions: BTreeSet<_> = own.map(|order| (&order.entry, &order.version)).collect();
        let mut offers = versions
            .into_iter()
            .filter_map(|(entry, version)| Some((entry, self.offer(entry, version)?)));
        offers.try_for_each(|(entry, offer)| check_promises(entry, &offer, workload))
    }

    /// Returns the consent that a new workload gets from its order. That happens only while the
    /// order is being provided. Otherwise the provider could restore a withdrawn consent by
    /// creating the workload again.
    pub(crate) fn ordered_consent(&self, name: &WorkloadName) -> Option<Consent> {
        let order = self.open_order(name).filter(|order| order.state == OrderState::Providing)?;
        let consent = Consent {
            customer: order.customer.clone(),
            workload: name.clone(),
            sites: order.consent.clone(),
        };
        self.workload(name).is_none().then_some(consent)
    }
}

/// Fails with the first requirement of a workload that does not keep a promise of an offer.
pub(crate) fn check_promises(
    entry: &CatalogueName,
    offer: &Offer,
    workload: &Workload,
) -> Result<(), Refusal> {
    let (promises, requirements) = (&offer.promises, &workload.spec.requirements);
    let kept = [
        ("zone", requirements.zone == promises.zone),
        ("schutzbedarf", requirements.schutzbedarf == promises.schutzbedarf),
        ("confidentiality", requirements.confidentiality >= promises.confidentiality),
        ("stage", requirements.stage == promises.stage),
        ("networks", requirements.networks.is_superset(&promises.networks)),
        ("evidence", requirements.evidence.is_superset(&promises.evidence)),
    ];
    match kept.into_iter().find(|(_, kept)| !kept) {
        Some((field, _)) => {
            Err(invalid(&format!("spec.requirements.{field}"), phrase::breaks_promise(entry)))
        }
        None => Ok(()),
    }
}

impl CommandContext<'_> {
    /// Updates the orders of organisations that are no longer members. A customer's service
    /// continues after its provider is excluded, because another operator may take the workload
    /// over.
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
                _ if order.serves(self.now) && self.is_member(&order.customer) => {
                    Order { wanted: None, ..order.clone() }
                }
                OrderState::Retained if has_provider => continue,
                _ => self.ending(order),
            };
            self.put_order(Order { provider_excluded: !has_provider, ..next });
        }
    }

    /// Deletes the workload of an order that its customer ends, if the provider is excluded and
    /// cannot do that. Returns true if it did.
    pub(super) fn stop_orphaned_workload(&mut self, name: &OrderName) -> Result<bool, Refusal> {
        let is_orphaned = self.state.open_order(name).is_some_and(|order| order.provider_excluded);
        if !is_orphaned || self.living(name).is_err() {
            return Ok(false);
        }
        self.delete_workload(name)?;
        // The order is closed already if no copy ran.
        if let Some(order) = self.state.open_order(name) {
            self.put_order(self.ending(order));
        }
        Ok(true)
    }

    /// Makes the new operator of a workload the provider of its order, and of the orders that share
    /// it. The former provider knows the access data, so it is dropped.
    pub(crate) fn hand_orders_over(
        &mut self,
        workload: &WorkloadName,
        from: &OrgName,
        to: &OrgName,
    ) {
        for name in self.state.index.orders.sharing.of(workload).update(workload.clone()) {
            if let Some(order) =
                self.state.open_order(&name).filter(|order| order.provider == *from)
            {
                self.put(Order {
                    provider: to.clone(),
                    provider_excluded: false,
                    access: None,
                    ..order.clone()
                });
            }
        }
    }

    /// Closes the order of a deleted workload if its provider was excluded, because nobody else
    /// could do that.
    pub(crate) fn close_orphaned_order(&mut self, name: &WorkloadName) {
        if let Some(order) = self.state.open_order(name).filter(|order| order.provider_excluded) {
            self.put_order(self.entering(order, OrderState::Closed, None));
        }
    }
}
