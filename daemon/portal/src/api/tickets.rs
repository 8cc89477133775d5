//! Lists, opens and closes incidents and changes.

use std::sync::Arc;

use http::StatusCode;
use verbund_client::failure::Failure;
use verbund_model::catalogue::Order;
use verbund_model::view::{Kind, Resource};
use verbund_model::{OrgName, TicketName};
use verbund_operations::cache::mirror::Mirror;
use verbund_operations::workloads::ticket;

use super::lists::Listed;
use super::orders::name_taken;
use super::wire::{CloseQuery, NewTicket, Ticket};
use crate::exchange::{Call, Reply, not_found};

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
    if !is_visible(&call.portal.mirror, &ticket, &call.caller.organisation)
        || !call.shows_order(&ticket.order).await
    {
        return Ok(None);
    }
    with_reference(call, resource, ticket).map(Some)
}

fn with_reference(call: &Call, resource: &Resource, mut ticket: Ticket) -> Result<Ticket, Failure> {
    let own = call.portal.subscriptions.iter().filter(|one| one.caller.name == call.caller.name);
    let mut references = own.filter_map(|one| one.reference(&call.portal, resource).transpose());
    ticket.reference = references.next().transpose()?;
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
    Ok(Reply::json(status, &with_reference(call, &read.value, Ticket::of(&read.value)?)?)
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
        _ => ticket::open_change(name.clone(), workload, text),
    };
    client.write_if(opening).await?;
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
    call.client().write_if(closing).await?;
    show(&call, kind, &name, StatusCode::OK).await
}
