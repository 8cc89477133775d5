//! Turns what a customer wants into the step that places or changes an order.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Deserialize;
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_identity::Precondition;
use verbund_model::catalogue::{OfferVersion, Order, OrderName, OrderState, OrderStep};
use verbund_model::{CatalogueName, OrgName, PlanName, SiteName};
use verbund_texts::{listed, t};

use super::key::OrderKeys;
use super::request::OrderRequest;
use super::sealed::Place;
use super::{Found, change, latest};
use crate::services::catalogue;

/// An order as its customer writes it.
#[derive(Clone, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct OrderSpec {
    /// Without it, the author's organisation.
    pub customer: Option<OrgName>,
    pub entry: CatalogueName,
    /// Without it, the order's version, or the entry's for a new order.
    pub version: Option<OfferVersion>,
    pub plan: PlanName,
    #[serde(default)]
    pub consent: BTreeSet<SiteName>,
    #[serde(default)]
    pub request: OrderRequest,
}

/// Does not show the request.
impl std::fmt::Debug for OrderSpec {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "OrderSpec({}, {})", self.entry, self.plan)
    }
}

impl OrderSpec {
    /// Returns what the customer asked for last, or `None` if the keys cannot open it.
    #[must_use]
    pub fn of(order: &Order, keys: &OrderKeys) -> Option<Self> {
        let (version, plan, request) = latest(order);
        Some(Self {
            customer: Some(order.customer.clone()),
            entry: order.entry.clone(),
            version: Some(version.clone()),
            plan: plan.clone(),
            consent: order.consent.clone(),
            request: keys.request(order, request)?,
        })
    }

    /// Returns true if the customer has asked for exactly this, and the present provider can read
    /// it.
    #[must_use]
    pub fn is_that_of(&self, order: &Order, keys: &OrderKeys) -> bool {
        let is_same = |now: Self| {
            (&now.entry, &now.plan, &now.consent, &now.request)
                == (&self.entry, &self.plan, &self.consent, &self.request)
                && (self.version.is_none() || self.version == now.version)
        };
        order.customer == keys.organisation
            && latest(order).2.recipients.contains_key(&order.provider)
            && Self::of(order, keys).is_some_and(is_same)
    }

    /// Returns the step that makes an order match this, or `None` if it does already. An order that
    /// was refused, withdrawn or has failed is placed again. Fails before anything is sealed if the
    /// request does not fit the plan.
    pub async fn step(
        &self,
        client: &Client,
        keys: &OrderKeys,
        name: &OrderName,
        now: Option<&Found>,
    ) -> Result<Option<Change>, Failure> {
        let customer = &keys.organisation;
        if let Some(other) = self.customer.as_ref().filter(|other| *other != customer) {
            let problem =
                t!("order-other-customer", customer = other.as_str(), own = customer.as_str());
            return Err(Failure::new(problem).of_kind(ProblemKind::NotAuthorised));
        }
        let conflict = |problem| Err(Failure::new(problem).of_kind(ProblemKind::Conflict));
        let running = match now.map(|found| &found.order) {
            Some(order) if order.customer != *customer => {
                return conflict(t!("order-name-taken", order = name.as_str()));
            }
            Some(order) if order.state.is_abandoned() => None,
            Some(order) if order.entry != self.entry => {
                return conflict(t!(
                    "order-other-entry",
                    order = name.as_str(),
                    entry = order.entry.as_str()
                ));
            }
            Some(order)
                if matches!(order.state, OrderState::Closed | OrderState::Retained)
                    || order.is_over(verbund_client::now()) =>
            {
                return conflict(t!("order-has-ended", order = name.as_str()));
            }
            Some(order) if self.is_that_of(order, keys) => return Ok(None),
            Some(order) if order.provider_excluded => {
                return conflict(t!("order-provider-excluded", provider = order.provider.as_str()));
            }
            other => other,
        };
        let version = self.version.as_ref().or(running.map(|order| latest(order).0));
        let (offered_by, offer) = catalogue::offer(client, &self.entry, version).await?;
        let faults = match offer.plan(&self.plan) {
            Some(plan) => self.request.faults(plan),
            None => vec![t!(
                "order-no-plan",
                plan = self.plan.as_str(),
                plans = listed(offer.plans.iter().map(|plan| &plan.name))
            )],
        };
        if !faults.is_empty() {
            let problem = t!("order-faults", order = name.as_str(), faults = faults.join("; "));
            return Err(Failure::new(problem).of_kind(ProblemKind::Invalid));
        }
        let provider = running.map_or(&offered_by, |order| &order.provider);
        let request = Place::request(name, customer).seal(client, provider, &self.request).await?;
        let (version, plan, consent) =
            (offer.version.clone(), self.plan.clone(), self.consent.clone());
        let step = match running {
            Some(_) => OrderStep::Change { version, plan, consent, request },
            None => OrderStep::Place {
                customer: customer.clone(),
                entry: self.entry.clone(),
                version,
                plan,
                consent,
                request,
            },
        };
        let precondition =
            Some(now.map_or(Precondition::Absent, |found| Precondition::Version(found.version)));
        Ok(Some(Change { precondition, ..change(name, step) }))
    }
}
