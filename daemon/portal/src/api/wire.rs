//! The bodies and queries of the JSON API. Their comments are the texts of its description.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_model::catalogue::{
    Decimal, MonthlyStatement, Offer, OfferVersion, OrderName, OrderState,
};
use verbund_model::local::Month;
use verbund_model::resource::{ChangeTicket, Incident};
use verbund_model::view::{Kind, Resource};
use verbund_model::{CatalogueName, Hash, OrgName, PlanName, SiteName, TicketName, UnitName};
use verbund_operations::services::catalogue::facts::Facts;
use verbund_operations::services::order::Found;
use verbund_operations::services::order::history::{self, MAX_MESSAGE};
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::services::order::request::OrderRequest;
use verbund_operations::services::order::sealed::Access;
use verbund_texts::{t, utc};

pub const MAX_PAGE: usize = 500;

/// A time in UTC (RFC 3339).
#[derive(Serialize, JsonSchema)]
#[schemars(inline, extend("format" = "date-time"))]
pub struct Time(String);

/// A part of a list.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "{T}Page")]
pub struct Page<T> {
    /// The items, ordered by name. There may be fewer than `limit`, or none, although more pages
    /// follow.
    pub items: Vec<T>,
    /// The value of `continue` for the next page. `null` on the last page. An earlier page may be
    /// short, or even empty.
    pub next: Option<String>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListQuery {
    /// Maximum number of items on the page (default: 500).
    #[schemars(range(min = 1, max = MAX_PAGE))]
    pub limit: Option<usize>,
    /// The value of `next` on the previous page. Without a value, the list starts at its beginning.
    #[serde(rename = "continue")]
    pub next: Option<String>,
    /// The part that the client's organisation has (default: customer).
    pub role: Option<Party>,
    /// Only the statements of this month.
    pub month: Option<Month>,
}

/// A party to an order.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Party {
    Customer,
    Provider,
}

#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct StepQuery {
    /// Takes the step only if the order still has this `resourceVersion`.
    pub resource_version: Option<u64>,
}

#[derive(Deserialize, JsonSchema)]
pub struct PlaceQuery {
    /// Places an order again that was refused or withdrawn, or has failed.
    pub again: Option<Flag>,
}

#[derive(PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(inline)]
pub enum Flag {
    True,
    False,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CloseQuery {
    /// The review of a change. An emergency change needs one.
    pub review: Option<String>,
}

/// A service in the catalogue, with the attributes of the Rahmenwerk (5.4).
#[derive(Serialize, JsonSchema)]
pub struct Service {
    pub name: CatalogueName,
    pub offer: Offer,
    /// Changes with every change of the offer. An order that names it binds only to this content.
    pub digest: Hash,
    pub facts: Facts,
}

/// An order of a service.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Order {
    name: OrderName,
    state: OrderState,
    entry: CatalogueName,
    version: OfferVersion,
    plan: PlanName,
    provider: OrgName,
    /// Whether the provider is no longer a member. The service then costs nothing until another
    /// operator takes it over.
    provider_excluded: bool,
    customer: OrgName,
    /// Sites that may process the customer's data. Empty for all sites.
    consent: BTreeSet<SiteName>,
    /// Time at which the order got its state.
    since: Time,
    /// End of the service while the order is `ending`, and of the retention while it is `retained`.
    /// Otherwise `null`.
    until: Option<Time>,
    /// The provider's reason for a refusal, a failure or a notice.
    reason: Option<String>,
    /// How to order again, if the order was refused or withdrawn, or has failed. Otherwise `null`.
    hint: Option<String>,
    /// A change that the provider has not made yet.
    wanted: Option<Wanted>,
    /// SHA-256 of the last export's manifest.
    export_digest: Option<Hash>,
    /// Time of the last restore drill.
    last_drill: Option<Time>,
    /// The parameters and the details of the procurement. `null` in lists, and if the client cannot
    /// open them.
    request: Option<OrderRequest>,
    /// Addresses and credentials. `null` in lists, and while the service cannot be used.
    access: Option<Access>,
    /// Increases with each change of the order.
    resource_version: u64,
}

/// A change of an order.
#[derive(Serialize, JsonSchema)]
pub struct Wanted {
    version: OfferVersion,
    plan: PlanName,
    /// Whether the change needs no approval, or has it.
    approved: bool,
    /// The new request. `null` in lists.
    request: Option<OrderRequest>,
}

impl Order {
    /// Without keys, the sealed parts are left out.
    pub fn of(Found { order, version }: Found, keys: Option<&OrderKeys>) -> Self {
        let open = |part| keys?.request(&order, part);
        let time = |millis| Time(utc(millis));

        Self {
            request: open(&order.request),
            access: keys
                .filter(|_| order.serves(verbund_client::now()))
                .and_then(|keys| keys.access(&order)),
            wanted: order.wanted.as_ref().map(|wanted| Wanted {
                version: wanted.version.clone(),
                plan: wanted.plan.clone(),
                approved: wanted.approved,
                request: open(&wanted.request),
            }),
            hint: order.state.is_abandoned().then(|| t!("portal-order-again")),
            name: order.name,
            state: order.state,
            entry: order.entry,
            version: order.version,
            plan: order.plan,
            provider: order.provider,
            provider_excluded: order.provider_excluded,
            customer: order.customer,
            consent: order.consent,
            since: time(order.since),
            until: order.until.map(time),
            reason: order.reason,
            export_digest: order.export.map(|export| export.digest),
            last_drill: order.drill.map(|drill| time(drill.at)),
            resource_version: version,
        }
    }
}

/// A new order.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewOrder {
    pub name: OrderName,
    /// The client's organisation. It may be left out.
    pub customer: Option<OrgName>,
    pub entry: CatalogueName,
    /// The version that the customer has seen. Without it, the present one.
    pub version: Option<OfferVersion>,
    /// The `digest` of the service that the customer has seen. Without it, the offer as it is now.
    pub offer: Option<Hash>,
    pub plan: PlanName,
    /// Sites that may process the customer's data. Empty for all sites.
    #[serde(default)]
    #[schemars(with = "Vec<SiteName>")]
    pub consent: BTreeSet<SiteName>,
    #[serde(default)]
    pub request: OrderRequest,
}

/// A change of an order. Each field that is given replaces the whole earlier value.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrderPatch {
    /// The order's version, or the present one of its entry.
    pub version: Option<OfferVersion>,
    /// The `digest` of the service that the customer has seen. Without it, the offer as it is now.
    pub offer: Option<Hash>,
    /// Name of the plan.
    pub plan: Option<PlanName>,
    /// Sites that may process the customer's data. Empty for all sites.
    #[schemars(with = "Option<Vec<SiteName>>")]
    pub consent: Option<BTreeSet<SiteName>>,
    /// The parameters and the details of the procurement.
    pub request: Option<OrderRequest>,
}

/// A provider's reason.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Reason {
    /// Every member can read it.
    #[schemars(length(min = 1, max = 1000))]
    pub reason: String,
}

/// The report that a service is set up or changed.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Provided {
    /// Addresses and credentials. Without them, the present ones stay.
    pub access: Option<Access>,
}

/// The quantity of a unit that the federation does not measure.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Usage {
    pub unit: UnitName,
    /// Quantity of the whole month so far. It replaces the one that was reported before.
    pub quantity: Decimal,
    /// A closed month that is corrected. Without it, the running month.
    pub month: Option<Month>,
}

/// The usage, costs and availability of an order in one month.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Statement {
    order: OrderName,
    month: Month,
    entry: CatalogueName,
    customer: OrgName,
    provider: OrgName,
    /// Whether the month is over. A closed statement never changes.
    closed: bool,
    /// Time up to which the figures count.
    until: Time,
    /// One line for each price of each plan that the order had.
    lines: Vec<Line>,
    /// Sum of the lines' costs, net, in euros.
    total: Decimal,
    /// Availability in percent. `null` if nothing was measured.
    availability: Option<Decimal>,
    /// Milliseconds without a ready copy after a planned change or move.
    planned_downtime_millis: u64,
    /// All other milliseconds without a ready copy.
    downtime_millis: u64,
    /// Milliseconds that were not measured, because the federation had no quorum or no report of the
    /// service. They do not count as available.
    unmeasured_millis: u64,
}

/// A quantity with its net price and cost, in euros.
#[derive(Serialize, JsonSchema)]
pub struct Line {
    provider: OrgName,
    version: OfferVersion,
    plan: PlanName,
    unit: UnitName,
    price: Decimal,
    quantity: Decimal,
    cost: Decimal,
    /// The closed month that this line corrects. `null` for other lines.
    corrects: Option<Month>,
}

impl From<MonthlyStatement> for Statement {
    fn from(of: MonthlyStatement) -> Self {
        let lines = of.lines.into_iter().map(|line| Line {
            provider: line.provider,
            version: line.version,
            plan: line.plan,
            unit: line.unit,
            price: line.price,
            quantity: line.quantity,
            cost: line.cost,
            corrects: line.corrects,
        });

        Self {
            lines: lines.collect(),
            order: of.order,
            month: of.month,
            entry: of.entry,
            customer: of.customer,
            provider: of.provider,
            closed: of.closed,
            until: Time(utc(of.until)),
            total: of.total,
            availability: of.availability,
            planned_downtime_millis: of.planned_downtime_millis,
            downtime_millis: of.downtime_millis,
            unmeasured_millis: of.unmeasured_millis,
        }
    }
}

/// A new incident or change.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewTicket {
    /// A name that no other incident or change has. It must not begin like the names that the
    /// federation gives.
    pub name: TicketName,
    /// Name of the order or workload.
    pub order: OrderName,
    /// What has happened, or what is planned. Every member can read it.
    #[schemars(length(min = 1, max = 1000))]
    pub text: String,
}

/// A message about an incident of an order. Only customer and provider can read it.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewMessage {
    #[schemars(length(min = 1, max = MAX_MESSAGE))]
    pub text: String,
    /// Whether the incident is resolved. A message without it opens a resolved incident again.
    #[serde(default)]
    pub closes: bool,
}

/// A message about an incident of an order.
#[derive(Serialize, JsonSchema)]
pub struct Message {
    /// Name of the organisation that wrote it.
    from: OrgName,
    at: Time,
    /// `null` if the client cannot open it.
    pub text: Option<String>,
    /// Whether it reported the incident as resolved.
    closes: bool,
}

impl From<history::Message<'_>> for Message {
    fn from(history::Message { event, text, closes, .. }: history::Message<'_>) -> Self {
        Self { from: event.organisation.clone(), at: Time(utc(event.at)), text, closes }
    }
}

/// An incident or a change.
#[derive(Serialize, JsonSchema)]
pub struct Ticket {
    pub name: TicketName,
    /// Name of the order or workload.
    pub order: OrderName,
    /// Name of the organisation that must act.
    pub organisation: OrgName,
    /// What has happened, or what is planned.
    pub text: String,
    /// Whether the incident is resolved, or the change is closed.
    pub closed: bool,
    /// Time at which it was opened.
    created: Time,
    /// Its number in the client's ticket system. `null` if none is known.
    pub reference: Option<String>,
    /// The sealed conversation about an incident, the oldest message first.
    pub messages: Vec<Message>,
    /// The text of the newest message, or else `text`. It is meant for templates.
    pub latest: String,
}

impl Ticket {
    pub fn of(resource: &Resource) -> Result<Self, Failure> {
        let (name, order, organisation, text, closed) = if resource.kind == Kind::Incident {
            let Incident { name, workload, organisation, reason, resolved, .. } =
                from_resource(resource)?;
            (name, workload, organisation, reason, resolved)
        } else {
            let ChangeTicket { name, workload, organisation, description, closed, .. } =
                from_resource(resource)?;
            (name, workload, organisation, description, closed)
        };
        Ok(Self {
            name,
            order,
            organisation,
            latest: text.clone(),
            messages: Vec::new(),
            text,
            closed,
            created: Time(resource.metadata.created.clone()),
            reference: None,
        })
    }
}
