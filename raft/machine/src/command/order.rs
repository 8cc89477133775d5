//! Orders: the steps of customers and providers, and the states in which they are possible.

mod gaps;
mod history;
mod meter;
mod rollback;
mod ties;

use std::collections::BTreeSet;

use verbund_model::catalogue::{
    Approval, LifeCycle, Offer, OfferVersion, Order, OrderExport, OrderName, OrderState, OrderStep,
    OrderTerms, RestoreDrill, SealedPart, WantedChange,
};
use verbund_model::phrase::{self, Phrase};
use verbund_model::resource::{CatalogueEntry, Consent, Millis, Site, Workload};
use verbund_model::{Accepted, CatalogueName, Hash, OrgName, PlanName, Refusal, SiteName};

use self::history::changes_only_consent;
pub(crate) use self::rollback::BeforeChange;
pub(super) use self::ties::check_promises;
use super::form;
use super::sealing::check_sealed_keys;
use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::format::ORDER_HISTORY;
use crate::limits::{MAX_LIST, MAX_ORDERS, MAX_SEALED_PART_BYTES};
use crate::object::label;

impl CommandContext<'_> {
    pub(crate) fn order(&mut self, name: &OrderName, step: &OrderStep) -> Decision {
        if let OrderStep::Place { customer, entry, version, plan, consent, request, offer } = step {
            let placed = self.placed(name, customer, (entry, version, plan), consent, request)?;
            self.check_shown(entry, version, *offer)?;
            self.record_step(&placed, step);
            self.put_order(placed);
            return Ok(self.changed());
        }

        let found = self.existing::<Order>(name)?;
        let (version, order) = (found.version, found.value.clone());
        if *step == (OrderStep::End {}) && self.stop_orphaned_workload(name)? {
            self.record_step(&order, step);
            return Ok(self.changed());
        }
        match step {
            OrderStep::Usage { unit, quantity, month } => {
                return self.report_usage(&order, unit, *quantity, *month);
            }
            OrderStep::Report(message) | OrderStep::Reply(message) => {
                return self.write_message(&order, step, message);
            }
            _ => {}
        }

        let next = self.after(&order, step)?;
        if next == order {
            return Ok(Accepted::Unchanged { version });
        }

        if next.consent != order.consent && self.state.workload(name).is_some() {
            self.put(Consent {
                customer: next.customer.clone(),
                workload: name.clone(),
                sites: next.consent.clone(),
            });
        }
        self.record_step(&order, step);
        let taken_back = self.taken_back(&order, &next);
        let refused = self.put_order(next).filter(|_| matches!(step, OrderStep::Refuse { .. }));
        if let Some(before) = refused.or(taken_back) {
            self.roll_back(before);
        }
        Ok(self.changed())
    }

    /// Stores an order. Deletes the versions that only its former content needed. If that ends an
    /// approved change, returns the workload as it was before.
    fn put_order(&mut self, order: Order) -> Option<BeforeChange> {
        let before = self.state.order(&order.name).map(|held| held.value.entry.clone());
        let workload = self.follow_change(&order);

        self.put(order);
        before.iter().for_each(|entry| self.forget_versions(entry));
        workload
    }

    /// Fails unless a version has the digest that the customer has seen, if the step names one.
    fn check_shown(
        &self,
        entry: &CatalogueName,
        version: &OfferVersion,
        shown: Option<Hash>,
    ) -> Result<(), Refusal> {
        if shown.is_none() || shown == self.state.offer_digest(entry, version) {
            return Ok(());
        }
        Err(conflict(phrase::offer_has_changed(entry)))
    }

    /// Returns the order after a step. Fails if its state does not allow the step.
    fn after(&self, order: &Order, step: &OrderStep) -> Result<Order, Refusal> {
        use {OrderState as O, OrderStep as S};
        let (name, now, same) = (&order.name, self.now, order.clone());
        let checked =
            |reason: &String| form::text("reason", reason, true).map(|()| Some(reason.clone()));
        let is_over = || match order.until.filter(|until| *until > now) {
            Some(until) => Err(conflict(phrase::order_runs_until(name, Phrase::Time(until)))),
            None => Ok(()),
        };
        let has_workload = self.state.workload(name).is_some();
        let has_history = self.state.format() >= ORDER_HISTORY;
        let wanted = order.wanted.as_ref().filter(|_| order.serves(now));
        Ok(match (step, order.state, wanted) {
            (S::Change { consent, .. }, ..)
                if order.serves(now) && has_history && changes_only_consent(order, step) =>
            {
                Order { consent: self.checked_consent(consent)?, ..same }
            }
            (S::Change { version, plan, consent, request, offer }, ..) if order.serves(now) => {
                let wanted = Some(self.wanted(order, version, plan, request)?);
                self.check_shown(&order.entry, version, *offer)?;
                Order { wanted, consent: self.checked_consent(consent)?, reason: None, ..same }
            }
            (S::End {}, O::Waiting, _) => self.entering(order, O::Withdrawn, None),
            // The reason for a refused change would read like one for the notice.
            (S::End {}, O::Active, _) if has_history => {
                Order { reason: None, ..self.ending(order) }
            }
            (S::End {}, O::Providing | O::Active, _) => self.ending(order),
            (S::End {}, O::Ending, _) if order.provider_excluded && !has_workload => {
                self.ending(order)
            }
            (S::End {}, state, _)
                if state.is_final() || matches!(state, O::Ending | O::Retained) =>
            {
                same
            }
            (S::ReleaseData {}, O::Retained, _) => {
                Order { until: order.until.min(Some(now)), ..same }
            }

            (S::Approve {}, O::Waiting, _) => self.entering(order, O::Providing, None),
            (S::Approve {}, _, Some(wanted)) => {
                Order { wanted: Some(WantedChange { approved: true, ..wanted.clone() }), ..same }
            }
            (S::Refuse { reason }, O::Waiting, _) => {
                Order { reason: checked(reason)?, ..self.entering(order, O::Refused, None) }
            }
            (S::Refuse { reason }, _, Some(_)) => {
                Order { reason: checked(reason)?, wanted: None, ..same }
            }
            (S::SetAccess { access }, state, _) if state == O::Providing || order.serves(now) => {
                self.check_sealed_part("access", access, [&order.customer, &order.provider])?;
                Order { access: Some(access.clone()), ..same }
            }
            (S::Provided {}, O::Providing, _) if order.access.is_none() => {
                return Err(conflict(phrase::order_lacks_access(name)));
            }
            (S::Provided {}, O::Providing, _) => Order {
                activated: Some(now),
                has_workload,
                ..self.entering(order, O::Active, None)
            },
            (S::Provided {}, _, Some(wanted)) => {
                self.check_room_for_lines(name)?;
                let WantedChange { version, plan, request, .. } = wanted.clone();
                let offer = self.state.offer(&order.entry, &version);
                if let (Some(offer), Some(workload)) = (&offer, self.state.workload(name)) {
                    check_promises(&order.entry, offer, &workload.value)?;
                }
                let shared_workload = offer.and_then(|offer| offer.workload);
                Order {
                    version,
                    plan,
                    request,
                    has_workload,
                    shared_workload,
                    wanted: None,
                    ..same
                }
            }
            // A workload may have left data, which the next attempt must not find.
            (S::Fail { reason }, O::Providing, _) if self.state.last_owner(name).is_some() => {
                Order { reason: checked(reason)?, ..self.ending(order) }
            }
            (S::Fail { reason }, O::Providing, _) => {
                Order { reason: checked(reason)?, ..self.entering(order, O::Failed, None) }
            }
            (S::Terminate { reason }, O::Active, _) => {
                Order { reason: checked(reason)?, ..self.ending(order) }
            }
            (S::Stopped {}, O::Ending, _) => {
                is_over()?;
                if has_workload {
                    return Err(conflict(phrase::order_has_workload(name)));
                }
                self.entering(order, O::Retained, Some(now + self.retention(order)))
            }
            (S::Cleared {}, O::Retained, _) => {
                is_over().map(|()| self.entering(order, last_state(order), None))?
            }
            (S::Exported { digest }, ..) if order.serves(now) => {
                let wanted = wanted.map(|wanted| WantedChange { exported: true, ..wanted.clone() });
                Order { export: Some(OrderExport { digest: *digest, at: now }), wanted, ..same }
            }
            (S::Drilled { seconds }, ..) if order.serves(now) => {
                Order { drill: Some(RestoreDrill { at: now, seconds: *seconds }), ..same }
            }
            _ => return Err(not_possible(order)),
        })
    }

    /// Returns the order in another state. Access data and a wanted change stay only while there is
    /// a service.
    fn entering(&self, order: &Order, state: OrderState, until: Option<Millis>) -> Order {
        let mut next = Order { state, since: self.now, until, ..order.clone() };
        if !next.serves(self.now) {
            (next.access, next.wanted) = (None, None);
        }
        next
    }

    /// Returns the order after notice was given. The periods count only if it is active, between
    /// two members.
    fn ending(&self, order: &Order) -> Order {
        if !self.is_member(&order.provider) && self.state.workload(&order.name).is_none() {
            return self.entering(order, OrderState::Closed, None);
        }
        let binds = self.is_member(&order.provider) && self.is_member(&order.customer);
        let activated = order.activated.filter(|_| binds);
        let until = activated.map_or(self.now, |since| self.terms(order).end(since, self.now));
        self.entering(order, OrderState::Ending, Some(until))
    }

    fn terms(&self, order: &Order) -> OrderTerms {
        self.state.offer(&order.entry, &order.version).map(|offer| offer.terms).unwrap_or_default()
    }

    /// Returns how long the data is kept. An order that was never active has none.
    fn retention(&self, order: &Order) -> Millis {
        order.activated.map_or(0, |_| self.terms(order).retention())
    }

    fn is_member(&self, organisation: &OrgName) -> bool {
        self.state.organisation(organisation).is_some_and(|found| found.value.standing.is_member())
    }

    /// Returns a new order.
    fn placed(
        &self,
        name: &OrderName,
        customer: &OrgName,
        (entry, version, plan): (&CatalogueName, &OfferVersion, &PlanName),
        consent: &BTreeSet<SiteName>,
        request: &SealedPart,
    ) -> Result<Order, Refusal> {
        let is_again = |old: &Order| old.customer == *customer && old.state.is_abandoned();
        if !self.state.order(name).is_some_and(|old| is_again(&old.value)) {
            self.absent::<Order>(name)?;
            within(
                phrase::orders_of_organisation,
                self.state.index.counts_of(customer).orders + 1,
                MAX_ORDERS,
            )?;
        }
        self.absent::<Workload>(name)?;

        let (provider, offer) = self.orderable(entry, version)?;
        // The volumes of a deleted workload stay. Only those of this order's earlier attempt are
        // known to be cleared.
        if self
            .state
            .last_owner(name)
            .is_some_and(|owner| owner != provider || self.state.order(name).is_none())
        {
            return Err(conflict(phrase::name_was_used(name)));
        }
        let state = if approval(&offer, plan)? == Approval::Manual {
            OrderState::Waiting
        } else {
            OrderState::Providing
        };
        self.check_sealed_part("request", request, [customer, provider])?;

        Ok(Order {
            name: name.clone(),
            customer: customer.clone(),
            entry: entry.clone(),
            version: version.clone(),
            plan: plan.clone(),
            consent: self.checked_consent(consent)?,
            request: request.clone(),
            provider: provider.clone(),
            provider_excluded: false,
            has_workload: false,
            shared_workload: offer.workload,
            state,
            since: self.now,
            until: None,
            activated: None,
            reason: None,
            access: None,
            wanted: None,
            export: None,
            drill: None,
        })
    }

    /// Returns the provider and the offer of an entry. Fails unless this version can be ordered
    /// now.
    fn orderable(
        &self,
        entry: &CatalogueName,
        version: &OfferVersion,
    ) -> Result<(&OrgName, Offer), Refusal> {
        self.existing::<CatalogueEntry>(entry)?;
        let (found, offer) =
            self.state.offered(entry).ok_or_else(|| conflict(phrase::entry_is_draft(entry)))?;
        self.state.check_organisation(&found.organisation)?;
        if offer.version != *version {
            return Err(conflict(phrase::other_version(entry, &offer.version)));
        }
        if offer.life_cycle(self.now) != LifeCycle::Orderable {
            let last = offer.orderable_until.unwrap_or(offer.supported_until);
            return Err(conflict(phrase::orderable_between(entry, offer.orderable_from, last)));
        }
        Ok((&found.organisation, offer))
    }

    /// Returns a change within the order's version, or to the present version of the same
    /// provider's entry.
    fn wanted(
        &self,
        order: &Order,
        version: &OfferVersion,
        plan: &PlanName,
        request: &SealedPart,
    ) -> Result<WantedChange, Refusal> {
        self.state.check_organisation(&order.provider)?;

        let offer =
            match self.state.offer(&order.entry, version).filter(|_| *version == order.version) {
                Some(offer) => offer,
                None => match self.orderable(&order.entry, version)? {
                    (provider, offer) if *provider == order.provider => offer,
                    (other, _) => {
                        return Err(conflict(phrase::entry_of_another(&order.entry, other)));
                    }
                },
            };
        let present = self.state.offer(&order.entry, &order.version);
        let is_bound = self.state.format() >= ORDER_HISTORY
            && present.is_some_and(|present| present.binds(order, (&offer, plan), self.now));
        let approved = approval(&offer, plan)? == Approval::Automatic && !is_bound;
        self.check_sealed_part("request", request, [&order.customer, &order.provider])?;

        Ok(WantedChange {
            version: version.clone(),
            plan: plan.clone(),
            request: request.clone(),
            approved,
            exported: false,
        })
    }

    fn checked_consent(&self, sites: &BTreeSet<SiteName>) -> Result<BTreeSet<SiteName>, Refusal> {
        within(|| phrase::number_of("consent"), sites.len() as u64, MAX_LIST)?;
        sites.iter().try_for_each(|site| self.existing::<Site>(site).map(drop))?;
        Ok(sites.clone())
    }

    /// Fails unless a part is sealed for the present keys of exactly these organisations.
    fn check_sealed_part(
        &self,
        field: &str,
        part: &SealedPart,
        parties: [&OrgName; 2],
    ) -> Result<(), Refusal> {
        within(
            || phrase::ciphertext_bytes(field),
            part.ciphertext.0.len() as u64,
            MAX_SEALED_PART_BYTES,
        )?;
        check_sealed_keys(field, part.recipients.values())?;
        for party in parties {
            let key = self
                .state
                .organisation_key(party)
                .ok_or_else(|| conflict(phrase::lacks_organisation_key(party)))?;
            let is_current =
                part.recipients.get(party).is_some_and(|recipient| recipient.key == key.value.key);
            if !is_current || part.recipients.keys().any(|name| !parties.contains(&name)) {
                return Err(invalid(field, phrase::sealed_for_parties()));
            }
        }
        Ok(())
    }
}

/// Returns whether a plan needs approval. Fails if the offer does not have it.
fn approval(offer: &Offer, name: &PlanName) -> Result<Approval, Refusal> {
    offer.plan(name).map(|plan| plan.approval).ok_or_else(|| {
        let all: Vec<&str> = offer.plans.iter().map(|plan| plan.name.as_str()).collect();
        invalid("plan", phrase::no_such_plan(name, all.join(", ")))
    })
}

/// Returns the state of an order whose data is deleted. One that was never active can be placed
/// again.
const fn last_state(order: &Order) -> OrderState {
    match (order.activated, &order.reason) {
        (Some(_), _) => OrderState::Closed,
        (None, Some(_)) => OrderState::Failed,
        (None, None) => OrderState::Withdrawn,
    }
}

fn not_possible(order: &Order) -> Refusal {
    conflict(phrase::step_not_possible(label::<Order>(&order.name), order.state.as_str()))
}
