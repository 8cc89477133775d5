//! Orders of services. The rules of each step are here:
//!
//! | step | by | rules |
//! |---|---|---|
//! | place | customer | [`customer::OrderSpec::place`], and [`request`] for the parameters |
//! | change | customer | [`customer::OrderSpec::step`] |
//! | approve, refuse | provider | [`Found::approve`], [`Found::decline`] |
//! | provide, stop, clear | provider | [`Due::of`] says what is next, and [`fulfil`] does it |
//! | withdraw, give notice, release the data | either | [`ending`] |
//! | write about an incident | either | [`history`] |
//! | report usage | provider | [`report_usage`] |
//!
//! Command line, web interface and portal all call these. The log then decides, in
//! `raft/machine/src`:
//!
//! - `command/order.rs`: `placed` checks a new order. `after` is the table of the steps that each
//!   state allows. `ending` computes the notice period.
//! - `command/order/ties.rs`: the order's workload, and parties that are excluded.
//! - `command/order/history.rs` and `rollback.rs`: what is recorded, and what a refused change undoes.
//! - `command/order/meter.rs`: usage and monthly statements.
//! - `authority.rs`: the role that a step needs.
//!
//! The log cannot read requests and access data: see [`sealed`] and [`key`].

pub mod customer;
pub mod delivery;
pub mod ending;
pub mod fulfil;
pub mod history;
mod jobs;
pub mod key;
pub mod request;
pub mod sealed;
pub mod serve;
pub mod statement;
mod transfer;

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource, now};
use verbund_identity::Precondition;
use verbund_model::catalogue::{Decimal, Order, OrderName, OrderState, OrderStep};
use verbund_model::local::Month;
use verbund_model::resource::{Incident, Millis, OrganisationKey};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Accepted, Command, OrgName, UnitName};
use verbund_texts::{listed, millis_of, t, utc};

use crate::cache::lists::Lists;
use crate::resource;
use crate::status::Waits;
use crate::workloads::ticket;

/// A service needs a restore drill within this time (DVS-014).
const DRILL_INTERVAL: Millis = 365 * 24 * 60 * 60 * 1000;

/// An order, with the version in which it was read.
pub struct Found {
    pub order: Order,
    pub version: u64,
}

impl Found {
    pub fn of(resource: &Resource) -> Result<Self, Failure> {
        Ok(Self { order: from_resource(resource)?, version: resource.metadata.resource_version })
    }

    pub async fn find(client: &Client, name: &OrderName) -> Result<Option<Self>, Failure> {
        client.get(Kind::Order, name.as_str()).await?.map(|read| Self::of(&read.value)).transpose()
    }

    /// Fails if there is no such order.
    pub async fn read(client: &Client, name: &OrderName) -> Result<Self, Failure> {
        Self::find(client, name).await?.ok_or_else(|| resource::none(Kind::Order, name.as_str()))
    }

    /// Returns a step that the log refuses if the order has changed. So nobody approves a change
    /// that they have not seen.
    #[must_use]
    pub fn step(&self, step: OrderStep) -> Change {
        Change {
            precondition: Some(Precondition::Version(self.version)),
            ..change(&self.order.name, step)
        }
    }

    /// Takes a step, so that another one can follow.
    async fn take(&mut self, client: &Client, step: OrderStep) -> Result<Accepted, Failure> {
        let accepted = client.write_if(self.step(step)).await?;
        if let Accepted::Changed { version } = accepted {
            self.version = version;
        }
        Ok(accepted)
    }

    /// Approves the order, or the change that its customer wants.
    #[must_use]
    pub fn approve(&self) -> Change {
        self.step(OrderStep::Approve {})
    }

    /// Refuses the order or its change. An order that is already approved fails instead.
    #[must_use]
    pub fn decline(&self, reason: String) -> Change {
        self.step(self.declining(reason))
    }

    fn declining(&self, reason: String) -> OrderStep {
        match self.order.state {
            OrderState::Providing => OrderStep::Fail { reason },
            _ => OrderStep::Refuse { reason },
        }
    }
}

#[must_use]
pub fn state_word(state: OrderState) -> String {
    match state {
        OrderState::Waiting => t!("order-state-waiting"),
        OrderState::Providing => t!("order-state-providing"),
        OrderState::Active => t!("order-state-active"),
        OrderState::Ending => t!("order-state-ending"),
        OrderState::Retained => t!("order-state-retained"),
        OrderState::Closed => t!("order-state-closed"),
        OrderState::Refused => t!("order-state-refused"),
        OrderState::Withdrawn => t!("order-state-withdrawn"),
        OrderState::Failed => t!("order-state-failed"),
    }
}

/// Reports the quantity of a unit that an order has used. `None` is the running month.
#[must_use]
pub fn report_usage(
    name: &OrderName,
    unit: UnitName,
    quantity: Decimal,
    month: Option<Month>,
) -> Change {
    change(name, OrderStep::Usage { unit, quantity, month })
}

/// Returns a step with its description.
fn change(name: &OrderName, step: OrderStep) -> Change {
    let about = t!("about-order", order = name.as_str(), step = step_word(&step));
    Change { about, command: Command::Order { name: name.clone(), step }, precondition: None }
}

/// Describes a step in a few words.
#[must_use]
pub fn step_word(step: &OrderStep) -> String {
    match step {
        OrderStep::Place { entry, plan, .. } => {
            t!("order-step-place", entry = entry.as_str(), plan = plan.as_str())
        }
        OrderStep::Change { plan, .. } => t!("order-step-change", plan = plan.as_str()),
        OrderStep::End {} => t!("order-step-end"),
        OrderStep::ReleaseData {} => t!("order-step-release"),
        OrderStep::Approve {} => t!("order-step-approve"),
        OrderStep::Refuse { .. } => t!("order-step-refuse"),
        OrderStep::SetAccess { .. } => t!("order-step-access"),
        OrderStep::Provided {} => t!("order-step-provided"),
        OrderStep::Fail { .. } => t!("order-step-fail"),
        OrderStep::Terminate { .. } => t!("order-step-terminate"),
        OrderStep::Stopped {} => t!("order-step-stopped"),
        OrderStep::Cleared {} => t!("order-step-cleared"),
        OrderStep::Usage { unit, quantity, .. } => {
            t!("order-step-usage", unit = unit.as_str(), quantity = quantity.to_string())
        }
        OrderStep::Exported { .. } => t!("order-step-exported"),
        OrderStep::Drilled { .. } => t!("order-step-drilled"),
        OrderStep::Report(message) | OrderStep::Reply(message) => {
            t!("order-step-message", incident = message.incident.as_str())
        }
    }
}

/// What a provider has to do about an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Due {
    /// A person must approve or refuse the order, or its change.
    Approval,
    /// The service must be set up or changed.
    Providing,
    /// The order has a new provider, who must set new access data.
    Access,
    Stopping,
    Clearing,
    /// There was no restore drill for a year.
    Drill,
    /// The order has an open incident.
    Incident,
}

impl Due {
    #[must_use]
    pub fn of(order: &Order, now: Millis) -> Option<Self> {
        let serves = order.serves(now);
        let proven = order.drill.map(|drill| drill.at).or(order.activated).unwrap_or(now);
        Some(match (order.state, order.wanted.as_ref().filter(|_| serves)) {
            (OrderState::Waiting, _) => Self::Approval,
            (OrderState::Providing, _) => Self::Providing,
            _ if serves && order.access.is_none() => Self::Access,
            (_, Some(wanted)) if wanted.approved => Self::Providing,
            (_, Some(_)) => Self::Approval,
            (OrderState::Ending, _) if !serves => Self::Stopping,
            (OrderState::Retained, _) if order.is_over(now) => Self::Clearing,
            // A drill needs a workload that can be copied.
            _ if serves && order.has_workload && now.saturating_sub(proven) > DRILL_INTERVAL => {
                Self::Drill
            }
            _ => return None,
        })
    }

    /// Returns true if `order serve` leaves this work to a person.
    #[must_use]
    pub const fn needs_a_person(self, order: &Order) -> bool {
        order.is_by_hand() || matches!(self, Self::Approval | Self::Drill | Self::Incident)
    }

    /// Describes the work for this number of orders.
    #[must_use]
    pub fn text(self, count: usize) -> String {
        match self {
            Self::Approval => t!("order-due-approval", count = count),
            Self::Providing => t!("order-due-providing", count = count),
            Self::Access => t!("order-due-access", count = count),
            Self::Stopping => t!("order-due-stopping", count = count),
            Self::Clearing => t!("order-due-clearing", count = count),
            Self::Drill => t!("order-due-drill", count = count),
            Self::Incident => t!("order-due-incident", count = count),
        }
    }

    /// Returns the command that does the work.
    #[must_use]
    pub fn command(self, order: &Order) -> String {
        let name = &order.name;
        match self {
            Self::Approval => format!("verbund approve order {name}"),
            Self::Drill => format!("verbund order fulfil {name} --drill -f delivery.yaml"),
            Self::Incident => format!("verbund describe order {name}"),
            Self::Access if order.is_by_hand() => {
                format!("verbund order fulfil {name} --access access.yaml")
            }
            _ if order.is_by_hand() => format!("verbund order fulfil {name}"),
            _ => format!("verbund order fulfil {name} -f delivery.yaml"),
        }
    }
}

/// Returns what waits for the reader's organisation as a provider. Each kind of work has one entry,
/// for its oldest order.
pub async fn waiting(lists: &impl Lists) -> Result<Vec<(Due, Waits)>, Failure> {
    const NAMED: usize = 5;
    let Some(own) = lists.own_organisation().await? else { return Ok(Vec::new()) };
    // Without the key, an organisation has no orders. Asking for it spares most readers the long
    // list.
    if !lists
        .all_typed::<OrganisationKey>(Kind::OrganisationKey)
        .await?
        .iter()
        .any(|key| key.organisation == own)
    {
        return Ok(Vec::new());
    }

    let all = lists
        .remembered(format!("work of {own}"), &[Kind::Order, Kind::Incident], work_of(lists, &own))
        .await?;

    let waits = all.iter().filter_map(|(&due, orders)| {
        let (since, oldest) = orders.iter().min_by_key(|(since, _)| since)?;
        let names = listed(orders.iter().take(NAMED).map(|(_, order)| &order.name))
            + if orders.len() > NAMED { ", …" } else { "" };
        let (text, command) =
            (format!("{} ({names})", due.text(orders.len())), due.command(oldest));
        Some((
            due,
            Waits {
                name: oldest.name.to_string(),
                since: utc(*since),
                text,
                command,
                mine: true,
                urgent: false,
            },
        ))
    });
    Ok(waits.collect())
}

/// Returns the orders for which a provider has work, by its kind. Each has the time since which it
/// waits.
async fn work_of(
    lists: &impl Lists,
    own: &OrgName,
) -> Result<BTreeMap<Due, Vec<(Millis, Arc<Order>)>>, Failure> {
    let (now, mut all) = (now(), BTreeMap::<Due, Vec<_>>::new());
    let mut troubled = BTreeMap::<OrderName, Millis>::new();
    let incidents = lists.matching(Kind::Incident, ticket::OPEN_INCIDENTS).await?;
    for resource in incidents.iter().filter(|one| ticket::is_open(one)) {
        let opened = millis_of(&resource.metadata.created).unwrap_or(now);
        let first = troubled.entry(from_resource::<Incident>(resource)?.workload).or_insert(opened);
        *first = opened.min(*first);
    }

    let selector = format!("status.provider={own},status.state!=closed");
    for order in
        lists.selected(Kind::Order, &selector, |order: &Order| order.provider == *own).await?
    {
        let step = Due::of(&order, now).map(|due| (due, order.since));
        let incident = troubled.get(&order.name).map(|opened| (Due::Incident, *opened));
        for (due, since) in step.into_iter().chain(incident) {
            all.entry(due).or_default().push((since, Arc::clone(&order)));
        }
    }
    Ok(all)
}
