//! The history of an order, and the sealed conversation about its incidents.

use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, from_resource};
use verbund_model::TicketName;
use verbund_model::catalogue::{
    IncidentMessage, Order, OrderAct, OrderEvent, OrderName, OrderStep,
};
use verbund_model::view::Kind;
use verbund_texts::t;

use super::change;
use super::key::OrderKeys;
use super::sealed::Place;

/// The most characters of a message. Even with four bytes each, they fit into the log.
pub const MAX_MESSAGE: usize = 2_000;

/// A side of an order. An organisation that orders its own service is on both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Party {
    Customer,
    Provider,
}

/// What one side writes about an incident.
pub struct Draft {
    pub party: Party,
    /// `None` opens a new incident.
    pub incident: Option<TicketName>,
    pub text: String,
    pub closes: bool,
}

/// A message as its reader sees it.
pub struct Message<'a> {
    pub event: &'a OrderEvent,
    pub party: Party,
    /// `None` if it is not sealed for the reader.
    pub text: Option<String>,
    pub closes: bool,
}

/// Returns the steps of an order, the oldest first. Works without a quorum.
pub async fn read(client: &Client, order: &OrderName) -> Result<Vec<OrderEvent>, Failure> {
    client
        .list_numbered(Kind::OrderEvent, order.as_str())
        .await?
        .iter()
        .map(from_resource)
        .collect()
}

/// Returns the messages about an incident, the oldest first.
#[must_use]
pub fn conversation<'a>(
    order: &Order,
    history: &'a [OrderEvent],
    incident: &TicketName,
    keys: Option<&OrderKeys>,
) -> Vec<Message<'a>> {
    let opened = |event: &'a OrderEvent| {
        let message = event.message.as_ref().filter(|message| message.incident == *incident)?;
        Some(Message {
            event,
            party: if event.act == OrderAct::Reported { Party::Customer } else { Party::Provider },
            text: keys.and_then(|keys| keys.message(order, &message.text)),
            closes: message.closes,
        })
    };
    history.iter().filter_map(opened).collect()
}

/// Seals a message. Returns its step, and the name of its incident.
pub async fn write(
    client: &Client,
    order: &Order,
    Draft { party, incident, text, closes }: Draft,
) -> Result<(Change, TicketName), Failure> {
    let text = text.replace("\r\n", "\n");
    let (text, length) = (text.trim(), text.trim().chars().count());
    if !(1..=MAX_MESSAGE).contains(&length)
        || text.contains(|c: char| c.is_control() && !"\n\t".contains(c))
    {
        let problem = t!("order-message-form", most = MAX_MESSAGE, found = length);
        return Err(Failure::new(problem).of_kind(ProblemKind::Invalid));
    }

    let incident = incident.map_or_else(|| new_incident(&order.name), Ok)?;
    let text = Place::message(order).seal(client, &order.provider, &text).await?;
    let message = IncidentMessage { incident: incident.clone(), text, closes };
    let step = match party {
        Party::Customer => OrderStep::Report(message),
        Party::Provider => OrderStep::Reply(message),
    };
    Ok((change(&order.name, step), incident))
}

/// Returns a free name for an incident of an order.
pub fn new_incident(order: &OrderName) -> Result<TicketName, Failure> {
    Ok(format!("report-{order}-{:08x}", rand::random::<u32>()).parse()?)
}
