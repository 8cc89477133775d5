//! Statements as readers see them. The log counts only up to the last change of an order, so they
//! count the rest.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::json;
use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_model::catalogue::{MonthlyStatement, Order, OrderName};
use verbund_model::resource::Millis;
use verbund_model::view::Resource;

use super::key::OrderKeys;
use super::request::OrderRequest;

/// Returns a statement with its figures at the last full minute. So customer and provider see the
/// same ones.
#[must_use]
pub fn at(statement: &MonthlyStatement, now: Millis) -> Cow<'_, MonthlyStatement> {
    let mut statement = Cow::Borrowed(statement);
    if !statement.closed {
        statement.to_mut().advance(now - now % 60_000);
    }
    statement
}

/// Like [`at`], for the resource of a statement.
pub fn refresh(resource: &mut Resource, now: Millis) -> Result<(), Failure> {
    let stored: MonthlyStatement = from_resource(resource)?;
    let statement = at(&stored, now);
    let mut all = json!(statement);
    all["until"] = json!(verbund_texts::utc(statement.until));
    for (field, value) in resource.status.as_object_mut().into_iter().flatten() {
        *value = all[field.as_str()].take();
    }
    Ok(())
}

/// The requests of orders, by name. Invoices need their Leitweg-ID and their reference.
pub type Requests = BTreeMap<OrderName, OrderRequest>;

/// Opens the requests of the orders, as far as the keys can.
pub async fn requests(keys: &OrderKeys, orders: impl Iterator<Item = Arc<Order>>) -> Requests {
    let mut all = Requests::new();
    for order in orders {
        all.extend(
            keys.request(&order, &order.request).map(|request| (order.name.clone(), request)),
        );
        // Opening thousands of them takes seconds, and other requests share this thread.
        tokio::task::yield_now().await;
    }
    all
}
