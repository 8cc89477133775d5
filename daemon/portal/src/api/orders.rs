//! Places, shows and changes an order, and takes its steps.

use std::sync::Arc;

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
async fn own(call: &Call, name: &OrderName) -> Result<(Found, u64), Failure> {
    let read = call.client().get(Kind::Order, name.as_str()).await?.ok_or_else(not_found)?;
    let found = Found::of(&read.value)?;
    let is_party =
        [&found.order.customer, &found.order.provider].contains(&&call.caller.organisation);
    let is_shown =
        is_party && call.shows_version(&found.order.entry, Some(&found.order.version)).await;
    if is_shown { Ok((found, read.index)) } else { Err(not_found()) }
}

pub async fn get(call: Arc<Call>) -> Result<Reply, Failure> {
    show(&call, &call.name()?, StatusCode::OK).await
}

async fn show(call: &Call, name: &OrderName, status: StatusCode) -> Result<Reply, Failure> {
    let ((found, index), keys) = (own(call, name).await?, call.caller.keys().await?);
    Ok(Reply::json(status, &Order::of(found, keys.as_ref())).at(index))
}

/// Repeating a request changes nothing, even after the order has ended. So a client may retry
/// safely.
pub async fn place(call: Arc<Call>) -> Result<Reply, Failure> {
    let NewOrder { name, customer, entry, version, plan, consent, request } = call.json()?;
    let (client, spec) =
        (call.client(), OrderSpec { customer, entry, version, plan, consent, request });
    if !call.shows_version(&spec.entry, spec.version.as_ref()).await {
        return Err(not_found());
    }

    let keys = OrderKeys::open(client).await?;
    if client.get(Kind::Order, name.as_str()).await?.is_none() {
        let step = spec.step(client, &keys, &name, None).await.map_err(hidden)?;
        match client
            .write_if(step.ok_or_else(|| Failure::internal("a new order has no step"))?)
            .await
        {
            Ok(_) => return show(&call, &name, StatusCode::CREATED).await,
            // The same request may have arrived twice at once.
            Err(failure) if failure.kind() == Some(ProblemKind::AlreadyExists) => {}
            Err(failure) => return Err(failure),
        }
    }

    let there = client
        .get(Kind::Order, name.as_str())
        .await?
        .map(|read| Found::of(&read.value))
        .transpose()?;
    if there.is_some_and(|found| spec.is_that_of(&found.order, &keys)) {
        return show(&call, &name, StatusCode::OK).await;
    }
    Err(Failure::new(t!("portal-name-taken", name = name.as_str()))
        .of_kind(ProblemKind::AlreadyExists))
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
    let patch: OrderPatch = call.json()?;
    let (found, keys) = (seen(&call, name).await?, OrderKeys::open(call.client()).await?);
    let (order, (version, plan, request)) = (&found.order, order::latest(&found.order));
    // A request that arrives late must not place a withdrawn order again.
    if order.state.is_final() {
        return Err(Failure::new(t!("order-has-ended", order = name.as_str()))
            .of_kind(ProblemKind::Conflict));
    }

    let request = patch.request.or_else(|| keys.request(order, request));
    let spec = OrderSpec {
        customer: Some(order.customer.clone()),
        entry: order.entry.clone(),
        version: patch.version.or_else(|| Some(version.clone())),
        plan: patch.plan.unwrap_or_else(|| plan.clone()),
        consent: patch.consent.unwrap_or_else(|| order.consent.clone()),
        request: request.ok_or_else(|| {
            Failure::new(t!("portal-request-needed")).of_kind(ProblemKind::Conflict)
        })?,
    };
    if !call.shows_version(&spec.entry, spec.version.as_ref()).await {
        return Err(not_found());
    }

    if let Some(step) = spec.step(call.client(), &keys, name, Some(&found)).await.map_err(hidden)? {
        call.client().write_if(step).await?;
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
        call.json().map(|Usage { unit, quantity, month }| OrderStep::Usage {
            unit,
            quantity,
            month,
        })
    }),
];

pub async fn step(call: Arc<Call>, read: ReadStep) -> Result<Reply, Failure> {
    let name: &OrderName = &call.name()?;
    let mut step = read(&call)?;
    let access =
        if matches!(step, OrderStep::Provided {}) { call.json::<Provided>()?.access } else { None };

    let mut found = seen(&call, name).await?;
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
    show(&call, name, StatusCode::OK).await
}
