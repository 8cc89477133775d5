//! Statements as readers see them. The log counts only up to the last change of an order, so they
//! count the rest.

use std::borrow::Cow;

use serde_json::json;
use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_model::catalogue::MonthlyStatement;
use verbund_model::resource::Millis;
use verbund_model::view::Resource;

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
