//! Turns what a customer wants into the step that places or changes an order.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Deserialize;
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_identity::Precondition;
use verbund_model::catalogue::{OfferVersion, Order, OrderName, OrderState, OrderStep};
use verbund_model::{CatalogueName, Hash, OrgName, PlanName, SiteName};
use verbund_texts::{listed, t};

use super::key::OrderKeys;
use super::request::OrderRequest;
use super::sealed::Place;
use super::{Found, change};
use crate::services::catalogue::{self, Published};

/// An order as its customer writes it.
#[derive(Clone, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct OrderSpec {
    /// Without it, the author's organisation.
    pub customer: Option<OrgName>,
    pub entry: CatalogueName,
    /// Without it, the order's version, or the entry's for a new order.
    pub version: Option<OfferVersion>,
    /// The digest of the offer that the customer has seen. Without it, the offer as it is now.
    pub offer: Option<Hash>,
    pub plan: PlanName,
    #[serde(default)]
    pub consent: BTreeSet<SiteName>,
    #[serde(default)]
    pub request: OrderRequest,
}

/// The fields of an order that its customer changes. `None` keeps what they asked for last.
pub struct Patch {
    pub version: Option<OfferVersion>,
    pub offer: Option<Hash>,
    pub plan: Option<PlanName>,
    pub consent: Option<BTreeSet<SiteName>>,
    pub request: Option<OrderRequest>,
}

/// What placing does if the customer has a refused, withdrawn or failed order of the same name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum IfAbandoned {
    PlaceAgain,
    /// For clients that repeat requests. A late one must not revive the order.
    Keep,
}

pub enum Placing {
    New(Box<Change>),
    /// The name belongs to this order, which stays as it is.
    Exists(Box<Order>),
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
        let (version, plan, request) = order.latest();
        Some(Self {
            customer: Some(order.customer.clone()),
            entry: order.entry.clone(),
            version: Some(version.clone()),
            offer: None,
            plan: plan.clone(),
            consent: order.consent.clone(),
            request: keys.request(order, request)?,
        })
    }

    /// Like [`Self::of`], but ignores a change that waits.
    #[must_use]
    pub fn present(order: &Order, keys: &OrderKeys) -> Option<Self> {
        Self::of(&Order { wanted: None, ..order.clone() }, keys)
    }

    /// Returns what the customer asked for last, with a patch. Fails if the order has ended, so that
    /// a late patch does not place it again.
    pub fn patched(order: &Order, keys: &OrderKeys, patch: Patch) -> Result<Self, Failure> {
        if order.state.is_final() {
            return Err(conflict(t!("order-has-ended", order = order.name.as_str())));
        }

        let (version, plan, request) = order.latest();
        let request = patch.request.or_else(|| keys.request(order, request));
        Ok(Self {
            customer: Some(order.customer.clone()),
            entry: order.entry.clone(),
            version: patch.version.or_else(|| Some(version.clone())),
            offer: patch.offer,
            plan: patch.plan.unwrap_or_else(|| plan.clone()),
            consent: patch.consent.unwrap_or_else(|| order.consent.clone()),
            request: request.ok_or_else(|| conflict(t!("portal-request-needed")))?,
        })
    }

    /// Switches to another plan, and drops the parameters that it does not have.
    pub async fn switch_plan(
        &mut self,
        client: &Client,
        version: OfferVersion,
        plan: PlanName,
    ) -> Result<(), Failure> {
        let (_, offer) = catalogue::offer(client, &self.entry, Some(&version)).await?;
        self.request.parameters.retain(|name, _| {
            offer.plan(&plan).is_some_and(|plan| plan.parameters.properties.contains_key(name))
        });

        (self.version, self.plan) = (Some(version), plan);
        Ok(())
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
            && order.latest().2.recipients.contains_key(&order.provider)
            && Self::of(order, keys).is_some_and(is_same)
    }

    /// Returns true if this differs from an order in nothing but the sites. The provider is then not
    /// asked.
    #[must_use]
    pub fn changes_only_consent(&self, order: &Order, keys: &OrderKeys) -> bool {
        Self { consent: order.consent.clone(), ..self.clone() }.is_that_of(order, keys)
    }

    /// Returns the step that places a new order. Unlike [`Self::step`], it never changes one.
    pub async fn place(
        &self,
        client: &Client,
        keys: &OrderKeys,
        name: &OrderName,
        abandoned: IfAbandoned,
    ) -> Result<Placing, Failure> {
        let now = Found::find(client, name).await?;
        self.place_over(client, keys, name, now.as_ref(), abandoned).await
    }

    /// Like [`Self::place`], for a caller that may see only some orders. `now` is the one that it
    /// sees under this name. If it does not see an existing one, the log refuses the step.
    pub async fn place_over(
        &self,
        client: &Client,
        keys: &OrderKeys,
        name: &OrderName,
        now: Option<&Found>,
        abandoned: IfAbandoned,
    ) -> Result<Placing, Failure> {
        let is_free = |order: &Order| {
            abandoned == IfAbandoned::PlaceAgain
                && order.state.is_abandoned()
                && order.customer == keys.organisation
        };
        if let Some(found) = now.filter(|found| !is_free(&found.order)) {
            return Ok(Placing::Exists(Box::new(found.order.clone())));
        }

        let step = self.step(client, keys, name, now).await?;
        let step = step.ok_or_else(|| Failure::internal("a new order has no step"))?;
        Ok(Placing::New(Box::new(step)))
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

        let running = match now.map(|found| &found.order) {
            Some(order) if order.customer != *customer => {
                return Err(conflict(t!("order-name-taken", order = name.as_str())));
            }
            Some(order) if order.state.is_abandoned() => None,
            Some(order) if order.entry != self.entry => {
                return Err(conflict(t!(
                    "order-other-entry",
                    order = name.as_str(),
                    entry = order.entry.as_str()
                )));
            }
            Some(order)
                if matches!(order.state, OrderState::Closed | OrderState::Retained)
                    || order.is_over(verbund_client::now()) =>
            {
                return Err(conflict(t!("order-has-ended", order = name.as_str())));
            }
            Some(order) if self.is_that_of(order, keys) => return Ok(None),
            // The customer's consent is not the provider's to give.
            Some(order) if order.provider_excluded && !self.changes_only_consent(order, keys) => {
                return Err(conflict(t!(
                    "order-provider-excluded",
                    provider = order.provider.as_str()
                )));
            }
            other => other,
        };

        let version = self.version.as_ref().or(running.map(|order| order.latest().0));
        let Published { provider: offered_by, offer, digest } =
            catalogue::published(client, &self.entry, version).await?;
        if self.offer.is_some_and(|shown| shown != digest) {
            return Err(conflict(t!("order-offer-changed", entry = self.entry.as_str())));
        }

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

        let request = match running {
            Some(order) if self.changes_only_consent(order, keys) => order.latest().2.clone(),
            _ => {
                let provider = running.map_or(&offered_by, |order| &order.provider);
                Place::request(name, customer).seal(client, provider, &self.request).await?
            }
        };

        let (version, plan, consent) =
            (offer.version.clone(), self.plan.clone(), self.consent.clone());
        let offer = Some(digest);
        let step = match running {
            Some(_) => OrderStep::Change { version, plan, consent, request, offer },
            None => OrderStep::Place {
                customer: customer.clone(),
                entry: self.entry.clone(),
                version,
                plan,
                consent,
                request,
                offer,
            },
        };

        let precondition =
            Some(now.map_or(Precondition::Absent, |found| Precondition::Version(found.version)));
        Ok(Some(Change { precondition, ..change(name, step) }))
    }
}

fn conflict(problem: String) -> Failure {
    Failure::new(problem).of_kind(ProblemKind::Conflict)
}
