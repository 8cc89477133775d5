//! Places, shows and changes an order, and takes its steps.

use std::sync::Arc;

use http::StatusCode;
use serde_json::Value;
use verbund_api::ProblemKind;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::catalogue::{OrderName, OrderStep};
use verbund_model::resource::UserRole;
use verbund_model::view::Kind;
use verbund_operations::action::Loss;
use verbund_operations::services::catalogue::two_readings;
use verbund_operations::services::order::customer::{IfAbandoned, OrderSpec, Patch, Placing};
use verbund_operations::services::order::ending::{self, Request};
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::services::order::{Found, fulfil};
use verbund_texts::t;

use super::wire::{
    Flag, NewOrder, Order, OrderPatch, PlaceQuery, Provided, Reason, StepQuery, Usage,
};
use crate::exchange::{Call, Reply, not_found};

/// Reads an order of which the client's organisation is a party, with the index of the state.
async fn own(call: &Call, name: &OrderName) -> Result<(Found, u64), Failure> {
    let read = call.client().get(Kind::Order, name.as_str()).await?.ok_or_else(not_found)?;
    let found = Found::of(&read.value)?;
    let is_shown = call.is_party(&found.order)
        && call.shows_version(&found.order.entry, Some(&found.order.version)).await;
    if is_shown { Ok((found, read.index)) } else { Err(not_found()) }
}

pub async fn get(call: Arc<Call>) -> Result<Reply, Failure> {
    show(&call, &call.name()?, StatusCode::OK).await
}

async fn show(call: &Call, name: &OrderName, status: StatusCode) -> Result<Reply, Failure> {
    let ((found, index), keys) = (own(call, name).await?, call.caller.keys().await?);
    keys.iter().for_each(|_| call.note_opened(name.as_str()));
    Ok(Reply::json(status, &Order::of(found, keys.as_ref())).at(index))
}

/// Repeating a request changes nothing, even after the order has ended. So a client may retry
/// safely, unless it asks to order again.
pub async fn place(call: Arc<Call>) -> Result<Reply, Failure> {
    call.needs(&[UserRole::CloudServiceKunde])?;
    let is_again = call.query::<PlaceQuery>()?.again == Some(Flag::True);
    let NewOrder { name, customer, entry, version, offer, plan, consent, request } = call.json()?;
    let (client, spec) =
        (call.client(), OrderSpec { customer, entry, version, offer, plan, consent, request });
    if !call.shows_version(&spec.entry, spec.version.as_ref()).await {
        return Err(not_found());
    }

    let keys = OrderKeys::open(client).await?;
    let abandoned = if is_again { IfAbandoned::PlaceAgain } else { IfAbandoned::Keep };
    let there = match spec.place(client, &keys, &name, abandoned).await.map_err(hidden)? {
        Placing::Exists(order) => *order,
        Placing::New(step) => match call.writer().await?.write_if(*step).await {
            Ok(_) => return show(&call, &name, StatusCode::CREATED).await,
            // The same request may have arrived twice at once.
            Err(failure) if failure.kind() == Some(ProblemKind::AlreadyExists) => {
                Found::find(client, &name).await?.ok_or_else(|| name_taken(&name))?.order
            }
            Err(failure) => return Err(failure),
        },
    };

    if spec.is_that_of(&there, &keys) {
        return show(&call, &name, StatusCode::OK).await;
    }
    if there.state.is_abandoned() && there.customer == keys.organisation {
        return Err(Failure::new(t!("portal-order-again")).of_kind(ProblemKind::AlreadyExists));
    }
    Err(name_taken(&name))
}

pub fn name_taken(name: &impl ToString) -> Failure {
    Failure::new(t!("portal-name-taken", name = name.to_string()))
        .of_kind(ProblemKind::AlreadyExists)
}

/// Makes drafts look like entries that do not exist.
fn hidden(failure: Failure) -> Failure {
    if failure.kind() == Some(ProblemKind::NotFound) { not_found() } else { failure }
}

/// Like [`own`], with the version that the client has seen.
async fn seen(call: &Call, name: &OrderName) -> Result<Found, Failure> {
    let (query, (found, _)) = (call.query::<StepQuery>()?, own(call, name).await?);
    Ok(Found { version: query.resource_version.unwrap_or(found.version), ..found })
}

pub async fn change(call: Arc<Call>) -> Result<Reply, Failure> {
    let name: &OrderName = &call.name()?;
    let OrderPatch { version, offer, plan, consent, request } = call.json()?;
    let (found, keys) = (seen(&call, name).await?, OrderKeys::open(call.client()).await?);

    let spec =
        OrderSpec::patched(&found.order, &keys, Patch { version, offer, plan, consent, request })?;
    if !call.shows_version(&spec.entry, spec.version.as_ref()).await {
        return Err(not_found());
    }

    if let Some(step) = spec.step(call.client(), &keys, name, Some(&found)).await.map_err(hidden)? {
        call.writer().await?.write_if(step).await?;
    }
    show(&call, name, StatusCode::OK).await
}

/// A function that reads a step from a request.
type ReadStep = fn(&Call) -> Result<OrderStep, Failure>;

/// The steps below `/v1/orders/NAME`.
pub const STEPS: [(&str, ReadStep); 8] = [
    ("release-data", |_| Ok(OrderStep::ReleaseData {})),
    ("approve", |_| Ok(OrderStep::Approve {})),
    ("refuse", |call| call.json().map(|Reason { reason }| OrderStep::Refuse { reason })),
    ("provided", |_| Ok(OrderStep::Provided {})),
    ("terminate", |call| call.json().map(|Reason { reason }| OrderStep::Terminate { reason })),
    ("stopped", |_| Ok(OrderStep::Stopped {})),
    ("cleared", |_| Ok(OrderStep::Cleared {})),
    ("usage", |call| {
        let Usage { unit, quantity, month } = call.json()?;
        if let Some(doubt) = call.json::<Value>()?["quantity"]
            .as_str()
            .and_then(|typed| two_readings("quantity", typed))
        {
            tracing::warn!(client = call.caller.name, request = call.id, "{doubt}");
        }
        Ok(OrderStep::Usage { unit, quantity, month })
    }),
];

pub async fn step(call: Arc<Call>, read: ReadStep) -> Result<Reply, Failure> {
    let name: &OrderName = &call.name()?;
    let step = read(&call)?;
    let access =
        if matches!(step, OrderStep::Provided {}) { call.json::<Provided>()?.access } else { None };

    let (mut found, client) = (seen(&call, name).await?, &call.writer().await?);
    match step {
        OrderStep::Approve {} => client.write_if(found.approve()).await.map(drop)?,
        OrderStep::Refuse { reason } => client.write_if(found.decline(reason)).await.map(drop)?,
        OrderStep::Provided {} => {
            fulfil::provided(client, &mut found, access.as_ref()).await.map(drop)?
        }
        OrderStep::End {} => end(client, &found, Request::End).await?,
        OrderStep::Terminate { reason } => {
            end(client, &found, Request::Terminate { reason }).await?
        }
        OrderStep::ReleaseData {} => end(client, &found, Request::ReleaseData).await?,
        other => client.write_if(found.step(other)).await.map(drop)?,
    }
    show(&call, name, StatusCode::OK).await
}

/// Ends an order. A client that calls `release-data` accepts the loss by doing so.
async fn end(client: &Client, found: &Found, request: Request) -> Result<(), Failure> {
    let preview = ending::preview(&found.order, request)?;
    ending::submit(client, &preview, Some(found.version), &[Loss::DataLoss]).await?;
    Ok(())
}
