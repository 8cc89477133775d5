//! Lists, opens and closes incidents and changes, and sends messages about incidents.

use std::sync::Arc;

use http::StatusCode;
use verbund_client::failure::Failure;
use verbund_model::catalogue::{IncidentMessage, Order, OrderName};
use verbund_model::resource::Coverage;
use verbund_model::resource::{SignIn, UserRole};
use verbund_model::view::{Kind, Resource};
use verbund_model::{OrgName, TicketName};
use verbund_operations::cache::mirror::Mirror;
use verbund_operations::services::order::Found;
use verbund_operations::services::order::history::{self, Draft, Party};
use verbund_operations::workloads::ticket;

use super::lists::Listed;
use super::orders::name_taken;
use super::wire::{CloseQuery, Message, NewMessage, NewTicket, Ticket};
use crate::Portal;
use crate::exchange::{Call, Reply, not_found};
use crate::gate::Caller;

/// Returns true if an organisation must act on a ticket, or is the customer of its order.
pub fn is_visible(mirror: &Mirror, ticket: &Ticket, organisation: &OrgName) -> bool {
    let order = mirror.one_typed::<Order>(Kind::Order, ticket.order.as_str());
    ticket.organisation == *organisation
        || order.is_some_and(|order| {
            order.customer == *organisation && order.provider == ticket.organisation
        })
}

/// Returns a ticket with its reference, if the client may see it.
async fn shown(call: &Call, resource: &Resource) -> Result<Option<Ticket>, Failure> {
    let ticket = Ticket::of(resource)?;
    if !is_visible(call.mirror(), &ticket, &call.caller.organisation)
        || !call.shows_order(&ticket.order).await
        || !is_lent(call, &ticket.order)
    {
        return Ok(None);
    }
    completed(call, resource, ticket).await.map(Some)
}

/// Returns false if a token has no role for this order or workload.
fn is_lent(call: &Call, name: &OrderName) -> bool {
    let is_party = || {
        call.mirror()
            .one_typed::<Order>(Kind::Order, name.as_str())
            .is_some_and(|order| call.is_party(&order))
    };
    call.borrowed
        .as_ref()
        .is_none_or(|one| SignIn::matches(&one.grant.workloads, name) || is_party())
}

/// Adds the sealed conversation to an incident of an order that the client `may_open`. The first
/// message replaces the text that only points to it.
pub async fn add_messages(
    portal: &Portal,
    caller: &Caller,
    kind: Kind,
    ticket: &mut Ticket,
    may_open: impl Fn(&Order) -> bool,
) -> Result<(), Failure> {
    let order = portal.mirror(caller).one_typed::<Order>(Kind::Order, ticket.order.as_str());
    let Some(order) = order.filter(|order| kind == Kind::Incident && may_open(order)) else {
        return Ok(());
    };

    // The first read lets the site catch up, so that the second has the newest message.
    let keys = caller.keys().await?;
    let events = history::read(&caller.client, &order.name).await?;
    let messages = history::conversation(&order, &events, &ticket.name, keys.as_ref());
    ticket.messages = messages.into_iter().map(Message::from).collect();

    let text = |message: Option<&Message>| message?.text.clone();
    if let Some(first) =
        text(ticket.messages.first()).filter(|_| ticket.text == IncidentMessage::REASON)
    {
        ticket.text = first;
    }
    ticket.latest = text(ticket.messages.last()).unwrap_or_else(|| ticket.text.clone());
    Ok(())
}

/// Adds what is not in the resource: the messages and the reference.
async fn completed(
    call: &Call,
    resource: &Resource,
    mut ticket: Ticket,
) -> Result<Ticket, Failure> {
    let own = call.portal.subscriptions.iter().filter(|one| one.caller.name == call.caller.name);
    let mut references = own.filter_map(|one| one.reference(&call.portal, resource).transpose());
    ticket.reference = references.next().transpose()?;

    add_messages(&call.portal, &call.caller, resource.kind, &mut ticket, |order| {
        call.is_party(order)
    })
    .await?;
    if !ticket.messages.is_empty() {
        call.note_opened(ticket.order.as_str());
    }
    Ok(ticket)
}

pub async fn list(call: Arc<Call>, kind: Kind) -> Result<Reply, Failure> {
    let (listed, mut items) = (Listed::read(&call, kind).await?, Vec::new());
    for resource in &listed.resources {
        items.extend(shown(&call, resource).await?);
    }
    Ok(listed.reply(items))
}

/// Shows a ticket that the client has just opened or closed.
async fn show(
    call: &Call,
    kind: Kind,
    name: &TicketName,
    status: StatusCode,
) -> Result<Reply, Failure> {
    let read = call.client().get(kind, name.as_str()).await?.ok_or_else(not_found)?;
    Ok(Reply::json(status, &completed(call, &read.value, Ticket::of(&read.value)?).await?)
        .at(read.index))
}

pub async fn open(call: Arc<Call>, kind: Kind) -> Result<Reply, Failure> {
    let (NewTicket { name, order: workload, text }, client) = (call.json()?, call.client());
    if !call.shows_order(&workload).await {
        return Err(not_found());
    }

    if let Some(read) = client.get(kind, name.as_str()).await? {
        if shown(&call, &read.value)
            .await?
            .is_some_and(|there| (&there.order, &there.text) == (&workload, &text))
        {
            return show(&call, kind, &name, StatusCode::OK).await;
        }
        return Err(name_taken(&name));
    }

    let opening = match kind {
        Kind::Incident => {
            let reporter = ticket::Reporter::Of(call.caller.organisation.clone());
            ticket::open_incident(client, name.clone(), workload, text, reporter).await?
        }
        _ => ticket::open_change(name.clone(), workload, text, Coverage::Failovers),
    };
    call.writer().await?.write_if(opening).await?;
    show(&call, kind, &name, StatusCode::CREATED).await
}

pub async fn close(call: Arc<Call>, kind: Kind) -> Result<Reply, Failure> {
    let name: TicketName = call.name()?;
    let review = call.query::<CloseQuery>()?.review.unwrap_or_default();
    let read = call.client().get(kind, name.as_str()).await?.ok_or_else(not_found)?;
    shown(&call, &read.value).await?.ok_or_else(not_found)?;

    let closing = match kind {
        Kind::Incident => ticket::close_incident(name.clone()),
        _ => ticket::close_change(name.clone(), review),
    };
    call.writer().await?.write_if(closing).await?;
    show(&call, kind, &name, StatusCode::OK).await
}

/// Sends a message about an incident. If the organisation is both parties, it writes as the provider.
pub async fn message(call: Arc<Call>) -> Result<Reply, Failure> {
    let (name, NewMessage { text, closes }): (TicketName, _) = (call.name()?, call.json()?);
    let read = call.client().get(Kind::Incident, name.as_str()).await?.ok_or_else(not_found)?;
    let ticket = shown(&call, &read.value).await?.ok_or_else(not_found)?;
    let order = Found::find(call.client(), &ticket.order).await?.ok_or_else(not_found)?.order;

    let is_provider = order.provider == call.caller.organisation
        && call.needs(&[UserRole::CloudServiceAnbieter]).is_ok();
    let party = if is_provider { Party::Provider } else { Party::Customer };
    let (step, _) = history::write(
        call.client(),
        &order,
        Draft { party, incident: Some(name.clone()), text, closes },
    )
    .await?;
    call.writer().await?.write_if(step).await?;
    show(&call, Kind::Incident, &name, StatusCode::OK).await
}
