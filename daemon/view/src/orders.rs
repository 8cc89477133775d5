//! An order with its request and its monthly statements.

use serde_json::Value;
use verbund_model::catalogue::{
    Decimal, MonthlyStatement, Order, OrderAct, OrderEvent, OrderState, StatementLine, Unit,
};
use verbund_operations::services::order::ending::Outlook;
use verbund_operations::services::order::request::OrderRequest;
use verbund_operations::services::order::state_word;
use verbund_texts::{age, listed, local, t};

use crate::{Table, numbers};

/// Returns the state of an order, and whether a change is under way.
#[must_use]
pub fn state(order: &Order) -> String {
    let state = state_word(order.state);
    match &order.wanted {
        Some(wanted) if wanted.approved => t!("order-being-changed", state = state),
        Some(_) => t!("order-change-waits", state = state),
        None if order.provider_excluded => t!("order-state-orphaned", state = state),
        None => state,
    }
}

/// Says what the state means, and what happens next.
#[must_use]
pub fn meaning(order: &Order) -> String {
    meaning_with(order, order.provider.as_str())
}

/// Like [`meaning`], with another name for the provider.
#[must_use]
pub fn meaning_with(order: &Order, provider: &str) -> String {
    let until = order.until.map(local).unwrap_or_default();

    match order.state {
        OrderState::Failed | OrderState::Closed if order.provider_excluded => {
            t!("order-means-ended-orphaned", provider = provider)
        }
        OrderState::Active | OrderState::Ending
            if order.provider_excluded && order.serves(verbund_client::now()) =>
        {
            t!("order-means-orphaned", provider = provider)
        }
        OrderState::Ending | OrderState::Retained if order.activated.is_none() => {
            t!("order-means-cleaning", provider = provider)
        }
        OrderState::Waiting => t!("order-means-waiting", provider = provider),
        OrderState::Providing if is_overdue(order) => {
            t!("order-means-overdue", provider = provider, since = local(order.since))
        }
        OrderState::Providing => t!("order-means-providing", provider = provider),
        OrderState::Active => order.refused_change().map_or_else(
            || t!("order-means-active"),
            |reason| {
                t!(
                    "order-means-change-refused",
                    provider = provider,
                    reason = reason.replace('\n', " ")
                )
            },
        ),
        OrderState::Ending => t!("order-means-ending", until = until),
        OrderState::Retained => t!("order-means-retained", provider = provider, until = until),
        OrderState::Closed => t!("order-means-closed"),
        OrderState::Refused => t!("order-means-refused", provider = provider),
        OrderState::Withdrawn => t!("order-means-withdrawn"),
        OrderState::Failed => t!("order-means-failed", provider = provider),
    }
}

/// Returns true if nothing shows that the provider has begun to set a service up. A delivery stores
/// the access data first, within seconds.
#[must_use]
pub fn is_overdue(order: &Order) -> bool {
    const PATIENCE: u64 = 60_000;
    order.state == OrderState::Providing
        && order.access.is_none()
        && order.since + PATIENCE < verbund_client::now()
}

/// Says when the service stops after notice, what it costs until then, and when the data is deleted.
#[must_use]
pub fn outlook(Outlook { stops, deleted, remaining }: Outlook) -> Vec<String> {
    let stop =
        stops.map_or_else(|| t!("order-stops-at-once"), |at| t!("order-stops-at", at = local(at)));
    let costs = (remaining > Decimal::ZERO)
        .then(|| t!("order-costs-remain", euros = numbers::euros(remaining)));
    [stop].into_iter().chain(costs).chain([t!("order-data-deleted", at = local(deleted))]).collect()
}

/// Describes a step in the history of an order.
#[must_use]
pub fn event(event: &OrderEvent) -> String {
    let plan =
        t!("order-plan-value", plan = event.plan.as_str(), version = event.version.to_string());
    let closes = event.message.as_ref().is_some_and(|message| message.closes);

    let text = match event.act {
        OrderAct::Placed => t!("order-act-placed", plan = plan),
        OrderAct::ChangeRequested => t!("order-act-change-requested", plan = plan),
        OrderAct::ConsentChanged => t!("order-act-consent-changed"),
        OrderAct::Withdrawn => t!("order-act-withdrawn"),
        OrderAct::Notice => t!("order-act-notice"),
        OrderAct::DataReleased => t!("order-act-data-released"),
        OrderAct::Approved => t!("order-act-approved", plan = plan),
        OrderAct::Refused => t!("order-act-refused"),
        OrderAct::ChangeRefused => t!("order-act-change-refused"),
        OrderAct::AccessSet => t!("order-act-access-set"),
        OrderAct::Provided => t!("order-act-provided"),
        OrderAct::Changed => t!("order-act-changed", plan = plan),
        OrderAct::Stopped => t!("order-act-stopped"),
        OrderAct::Cleared => t!("order-act-cleared"),
        OrderAct::Exported => t!("order-act-exported"),
        OrderAct::Drilled => t!("order-act-drilled"),
        OrderAct::Reported | OrderAct::Replied if closes => t!("order-act-closed-incident"),
        OrderAct::Reported | OrderAct::Replied => t!("order-act-message"),
    };
    event.reason.as_ref().map_or_else(|| text.clone(), |reason| format!("{text}: {reason}"))
}

/// Returns the quantity of a line. A part of a month is a time, because `0.000157` says nothing.
fn quantity(statement: &MonthlyStatement, line: &StatementLine) -> String {
    const DAY: u64 = 24 * 60 * 60 * 1000;
    let is_part = Unit::named(&line.unit) == Some(Unit::Month) && line.quantity < Decimal::whole(1);
    let Some(millis) = u64::try_from(line.measure.0).ok().filter(|_| is_part) else {
        return numbers::quantity(line.quantity);
    };

    let days = (statement.month.end() - statement.month.start() + DAY / 2) / DAY;
    let time = match millis {
        0..DAY => age(millis),
        _ => t!(
            "statement-days",
            days = numbers::quantity(Decimal::from_millionths(
                i128::from(millis * 10 / DAY) * 100_000
            ))
        ),
    };
    t!("statement-part-of-month", time = time, days = days)
}

/// Returns what every member can see of an order.
#[must_use]
pub fn facts(order: &Order) -> Table {
    let plan = |plan: &str, version: String| t!("order-plan-value", plan = plan, version = version);
    let drill = order
        .drill
        .map(|drill| format!("{} ({})", local(drill.at), age(u64::from(drill.seconds) * 1000)));

    let all = [
        (t!("column-entry"), Some(order.entry.to_string())),
        (t!("column-plan"), Some(plan(order.plan.as_str(), order.version.to_string()))),
        (
            t!("order-wanted"),
            order
                .wanted
                .as_ref()
                .map(|wanted| plan(wanted.plan.as_str(), wanted.version.to_string())),
        ),
        (t!("page-provider"), Some(order.provider.to_string())),
        (t!("column-customer"), Some(order.customer.to_string())),
        (t!("column-state"), Some(state(order))),
        (t!("column-since"), Some(local(order.since))),
        (t!("column-until"), order.until.map(local)),
        (t!("order-reason"), order.reason.as_ref().map(|reason| reason.replace('\n', " "))),
        (
            t!("order-consent"),
            Some(if order.consent.is_empty() {
                t!("order-all-sites")
            } else {
                listed(&order.consent)
            }),
        ),
        (
            t!("order-export"),
            order
                .export
                .as_ref()
                .map(|export| format!("{} (SHA-256 {})", local(export.at), export.digest)),
        ),
        (t!("offer-last-drill"), drill),
    ];
    present(all)
}

fn present(all: impl IntoIterator<Item = (String, Option<String>)>) -> Table {
    let mut table = Table::plain();
    all.into_iter()
        .filter_map(|(name, value)| Some((name, value?)))
        .for_each(|(name, value)| table.fact(name, value));
    table
}

/// Returns a parameter's value as people type it.
#[must_use]
pub fn value(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// Returns a request without the logins in it.
#[must_use]
pub fn request(request: &OrderRequest) -> Table {
    let parameters =
        request.parameters.iter().map(|(name, one)| format!("{name} = {}", value(one)));
    present([
        (t!("offer-parameters"), Some(listed(parameters))),
        (t!("order-served-authority"), request.served_authority.clone()),
        (t!("order-leitweg"), request.leitweg_id.clone()),
        (t!("order-reference"), request.reference.clone()),
        (t!("order-ground"), request.ground.clone()),
        (t!("order-export-to"), request.export.as_ref().map(|to| to.repository.clone())),
        (t!("order-import-from"), request.import.as_ref().map(|from| from.repository.clone())),
    ])
}

/// Returns the availability, with the time that it does not cover.
#[must_use]
pub fn availability(statement: &MonthlyStatement) -> String {
    match (statement.availability.map(numbers::percent), statement.unmeasured_millis) {
        (None, _) => t!("offer-unmeasured"),
        (Some(share), 0) => share,
        (Some(share), millis) => {
            t!("statement-partly-measured", availability = share, time = age(millis))
        }
    }
}

/// Returns the sums of a statement.
#[must_use]
pub fn sums(statement: &MonthlyStatement) -> Table {
    let state = if statement.closed {
        t!("statement-closed")
    } else {
        t!("statement-running", until = local(statement.until))
    };
    let downtime = |millis| {
        statement
            .availability
            .map(|_| if millis == 0 { t!("statement-no-downtime") } else { age(millis) })
    };

    present([
        (t!("column-month"), Some(format!("{} ({state})", statement.month))),
        (t!("page-provider"), Some(statement.provider.to_string())),
        (t!("column-customer"), Some(statement.customer.to_string())),
        (t!("column-net-costs"), Some(numbers::euros(statement.total))),
        (t!("column-availability"), Some(availability(statement))),
        (t!("statement-downtime"), downtime(statement.downtime_millis)),
        (t!("statement-planned"), downtime(statement.planned_downtime_millis)),
        (
            t!("statement-unmeasured"),
            Some(statement.unmeasured_millis).filter(|millis| *millis > 0).map(age),
        ),
    ])
}

/// Returns a row for each line of a statement.
#[must_use]
pub fn lines(statement: &MonthlyStatement) -> Table {
    let heading = [
        t!("statement-unit"),
        t!("column-plan"),
        t!("statement-quantity"),
        t!("statement-price"),
        t!("column-net-costs"),
    ];

    let mut table = Table::new(heading.into());
    for line in &statement.lines {
        let unit = numbers::unit(&line.unit);
        table.row(vec![
            line.corrects.map_or_else(
                || unit.clone(),
                |month| t!("statement-correction", unit = unit.as_str(), month = month.to_string()),
            ),
            t!("order-plan-value", plan = line.plan.as_str(), version = line.version.to_string()),
            quantity(statement, line),
            numbers::euros(line.price),
            numbers::euros(line.cost),
        ]);
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_that_nobody_delivers_says_since_when_it_waits() {
        let order = serde_json::json!({
            "name": "db", "customer": "kiel", "entry": "e", "version": "1", "plan": "s", "consent": [],
            "request": { "ciphertext": "AQ==", "recipients": {} }, "provider": "dataport",
            "providerExcluded": false, "hasWorkload": false, "state": "providing", "since": 1,
        });
        let old: Order = serde_json::from_value(order).unwrap();
        assert!(meaning(&old).contains(&format!("has waited since {}", local(1))));

        let begun = Order { access: Some(old.request.clone()), ..old.clone() };
        let new = Order { since: verbund_client::now(), ..old };
        assert!(!is_overdue(&begun) && !is_overdue(&new));
    }

    #[test]
    fn german_has_its_own_units_and_days() {
        let (unit, date) = ("seite".parse().unwrap(), "2039-11-08".parse().unwrap());
        let both = || [numbers::unit(&unit), verbund_texts::day(date)];

        assert_eq!(verbund_texts::within(verbund_texts::Lang::De, both), ["Seite", "08.11.2039"]);
        assert_eq!(both(), ["seite", "2039-11-08"]);
    }

    #[test]
    fn availability_names_the_time_that_was_not_measured() {
        let statement = serde_json::json!({
            "order": "db", "month": "2027-01", "customer": "a", "provider": "b", "entry": "e", "closed": true, "until": 1,
            "lines": [], "total": "0", "measuredMillis": 1, "plannedDowntimeMillis": 0, "downtimeMillis": 0,
            "availability": "100", "meter": null,
        });
        let whole: MonthlyStatement = serde_json::from_value(statement).unwrap();
        assert!(!sums(&whole).render().to_lowercase().contains("measured"));

        let partly = MonthlyStatement { unmeasured_millis: 5 * 86_400_000, ..whole.clone() };
        assert_eq!(availability(&partly), format!("{}, 5 d not measured", availability(&whole)));
        assert!(sums(&partly).render().to_lowercase().contains("not measured"));
    }
}
