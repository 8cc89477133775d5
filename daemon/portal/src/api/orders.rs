//! Places, shows and changes an order, and takes its steps.

use http::StatusCode;
use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::catalogue::{OrderName, OrderStep};
use verbund_model::view::Kind;
use verbund_operations::services::order;
use verbund_operations::services::order::customer::OrderSpec;
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::services::order::{Due, Found, fulfil};
use verbund_texts::t;

use super::wire::{NewOrder, Order, OrderPatch, Provided, Reason, StepQuery, Usage};
use crate::exchange::{Call, Reply, not_found};

/// Reads an order of which the client's organisation is a party, with the index of the state.
async fn own(call: &Call<'_>, name: &OrderName) -> Result<(Found, u64), Failure> {
    let read = call.client().get(Kind::Order, name.as_str()).await?.ok_or_else(not_found)?;
    let found = Found::of(&read.value)?;
    let is_party = [&found.order.customer, &found.order.provider].contains(&&call.caller.organisation);
    let is_shown = is_party && call.shows_version(&found.order.entry, Some(&found.order.version)).await;
    if is_shown { Ok((found, read.index)) } else { Err(not_found()) }
}

pub async fn show(call: &Call<'_>, name: &OrderName, status: StatusCode) -> Result<Reply, Failure> {
    let ((found, index), keys) = (own(call, name).await?, call.caller.keys().await?);
    Ok(Reply::json(status, &Order::of(found, keys.as_ref())).at(index))
}

/// Repeating a request changes nothing, even after the order has ended. So a client may retry safely.
pub async fn place(call: &Call<'_>) -> Result<Reply, Failure> {
    let NewOrder { name, customer, entry, version, plan, consent, request } = call.json()?;
    let (client, spec) = (call.client(), OrderSpec { customer, entry, version, plan, consent, request });
    if !call.shows_version(&spec.entry, spec.version.as_ref()).await {
        return Err(not_found());
    }
    let keys = OrderKeys::open(client).await?;
    if client.get(Kind::Order, name.as_str()).await?.is_none() {
        let step = spec.step(client, &keys, &name, None).await.map_err(hidden)?;
        match client.write_if(step.ok_or_else(|| Failure::internal("a new order has no step"))?).await {
            Ok(_) => return show(call, &name, StatusCode::CREATED).await,
            // The same request may have arrived twice at once.
            Err(failure) if failure.kind() == Some(ProblemKind::AlreadyExists) => {}
            Err(failure) => return Err(failure),
        }
    }
    let there = client.get(Kind::Order, name.as_str()).await?.map(|read| Found::of(&read.value)).transpose()?;
    if there.is_some_and(|found| spec.is_that_of(&found.order, &keys)) {
        return show(call, &name, StatusCode::OK).await;
    }
    Err(Failure::new(t!("portal-name-taken", name = name.as_str())).of_kind(ProblemKind::AlreadyExists))
}

/// Makes drafts look like entries that do not exist.
fn hidden(failure: Failure) -> Failure {
    if failure.kind() == Some(ProblemKind::NotFound) { not_found() } else { failure }
}

/// Like [`own`], with the version that the client has seen.
async fn seen(call: &Call<'_>, name: &OrderName) -> Result<Found, Failure> {
    let (query, (found, _)) = (call.query::<StepQuery>()?, own(call, name).await?);
    Ok(Found { version: query.resource_version.unwrap_or(found.version), ..found })
}

pub async fn change(call: &Call<'_>, name: &OrderName) -> Result<Reply, Failure> {
    let patch: OrderPatch = call.json()?;
    let (found, keys) = (seen(call, name).await?, OrderKeys::open(call.client()).await?);
    let (order, (version, plan, request)) = (&found.order, order::latest(&found.order));
    // A request that arrives late must not place a withdrawn order again.
    if order.state.is_final() {
        return Err(Failure::new(t!("order-has-ended", order = name.as_str())).of_kind(ProblemKind::Conflict));
    }
    let request = patch.request.or_else(|| keys.request(order, request));
    let spec = OrderSpec {
        customer: Some(order.customer.clone()),
        entry: order.entry.clone(),
        version: patch.version.or_else(|| Some(version.clone())),
        plan: patch.plan.unwrap_or_else(|| plan.clone()),
        consent: patch.consent.unwrap_or_else(|| order.consent.clone()),
        request: request.ok_or_else(|| Failure::new(t!("portal-request-needed")).of_kind(ProblemKind::Conflict))?,
    };
    if !call.shows_version(&spec.entry, spec.version.as_ref()).await {
        return Err(not_found());
    }
    if let Some(step) = spec.step(call.client(), &keys, name, Some(&found)).await.map_err(hidden)? {
        call.client().write_if(step).await?;
    }
    show(call, name, StatusCode::OK).await
}

/// Takes the step with this name. Without one, ends the order.
pub async fn step(call: &Call<'_>, name: &OrderName, step: Option<&str>) -> Result<Reply, Failure> {
    let reason = || call.json().map(|Reason { reason }| reason);
    let (mut step, access) = match step {
        None => (OrderStep::End {}, None),
        Some("release-data") => (OrderStep::ReleaseData {}, None),
        Some("approve") => (OrderStep::Approve {}, None),
        Some("refuse") => (OrderStep::Refuse { reason: reason()? }, None),
        Some("provided") => (OrderStep::Provided {}, call.json::<Provided>()?.access),
        Some("terminate") => (OrderStep::Terminate { reason: reason()? }, None),
        Some("stopped") => (OrderStep::Stopped {}, None),
        Some("cleared") => (OrderStep::Cleared {}, None),
        Some("usage") => {
            (call.json().map(|Usage { unit, quantity, month }| OrderStep::Usage { unit, quantity, month })?, None)
        }
        Some(_) => return Err(super::no_such_path()),
    };
    let mut found = seen(call, name).await?;
    if let OrderStep::Refuse { reason } = step {
        step = found.declining(reason);
    }
    if let Some(access) = &access {
        fulfil::set_access(call.client(), &mut found, access).await?;
    }
    // A provider may also replace the access data of a running service.
    if access.is_none() || Due::of(&found.order, now()) == Some(Due::Providing) {
        found.take(call.client(), step).await?;
    }
    show(call, name, StatusCode::OK).await
}
