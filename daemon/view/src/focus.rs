//! Statements as CSV in the format FOCUS 1.2, which tools for cloud costs read. It is the same in
//! every language.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_model::OrgName;
use verbund_model::catalogue::{Category, Decimal, MonthlyStatement, Offer, StatementLine, Unit};
use verbund_model::resource::{Millis, Organisation};
use verbund_model::view::Kind;
use verbund_operations::cache::lists::Lists;
use verbund_operations::services::catalogue;
use verbund_operations::services::order::request::OrderRequest;
use verbund_operations::services::order::statement::Requests;

use crate::sheet::as_text;

/// A line of a statement with everything that its columns need.
struct Charge<'a> {
    statement: &'a MonthlyStatement,
    line: &'a StatementLine,
    /// `None` if the version is no longer kept.
    offer: Option<&'a Offer>,
    organisations: &'a [Arc<Organisation>],
    /// `None` if the reader cannot open it.
    request: Option<&'a OrderRequest>,
}

type Column = (&'static str, fn(&Charge<'_>) -> String);

const COLUMNS: &[Column] = &[
    ("AvailabilityZone", |_| String::new()),
    ("BilledCost", |it| it.line.cost.with_decimals(2)),
    ("BillingAccountId", |it| it.statement.customer.to_string()),
    ("BillingAccountName", |it| it.name(&it.statement.customer)),
    ("BillingCurrency", |_| "EUR".to_owned()),
    ("BillingPeriodEnd", |it| time(it.statement.month.end())),
    ("BillingPeriodStart", |it| time(it.statement.month.start())),
    // A fee for the set-up is not a "Purchase": tools would take it for a prepayment of later
    // charges.
    ("ChargeCategory", |_| "Usage".to_owned()),
    ("ChargeClass", |it| it.line.corrects.map(|_| "Correction").unwrap_or_default().to_owned()),
    ("ChargeDescription", |it| {
        format!("{} {}, {}: {}", it.statement.entry, it.line.version, it.line.plan, it.line.unit)
    }),
    ("ChargeFrequency", |it| it.frequency().to_owned()),
    ("ChargePeriodEnd", |it| time(it.line.corrects.unwrap_or(it.statement.month).end())),
    ("ChargePeriodStart", |it| time(it.line.corrects.unwrap_or(it.statement.month).start())),
    ("ConsumedQuantity", |it| it.line.quantity.with_decimals(1)),
    ("ConsumedUnit", |it| it.unit()),
    ("ContractedCost", |it| product(it.line.price, it.line.quantity)),
    ("ContractedUnitPrice", |it| it.line.price.with_decimals(2)),
    ("EffectiveCost", |it| it.line.cost.with_decimals(2)),
    // The provider writes the invoice.
    ("InvoiceId", |_| String::new()),
    ("InvoiceIssuerName", |it| it.name(&it.line.provider)),
    ("ListCost", |it| product(it.line.price, it.line.quantity)),
    ("ListUnitPrice", |it| it.line.price.with_decimals(2)),
    ("PricingCategory", |_| "Standard".to_owned()),
    ("PricingQuantity", |it| it.line.quantity.with_decimals(1)),
    ("PricingUnit", |it| it.unit()),
    ("ProviderName", |it| it.name(&it.line.provider)),
    ("PublisherName", |it| it.name(&it.line.provider)),
    ("ResourceId", |it| format!("orders/{}", it.statement.order)),
    ("ResourceName", |it| it.statement.order.to_string()),
    ("ResourceType", |_| "Order".to_owned()),
    ("ServiceCategory", |it| it.category().to_string()),
    ("ServiceName", |it| {
        it.offer
            .map_or_else(|| it.statement.entry.to_string(), |offer| as_text(offer.title.clone()))
    }),
    ("ServiceSubcategory", |it| format!("Other ({})", it.category())),
    ("SkuId", |it| format!("{}/{}/{}", it.statement.entry, it.line.plan, it.line.unit)),
    ("SkuMeter", |it| it.line.unit.to_string()),
    ("SkuPriceId", |it| {
        format!("{}/{}/{}/{}", it.statement.entry, it.line.plan, it.line.unit, it.line.version)
    }),
    // FOCUS allows further columns with this prefix.
    ("x_LeitwegId", |it| it.requested(|request| &request.leitweg_id)),
    ("x_OrderReference", |it| it.requested(|request| &request.reference)),
];

impl Charge<'_> {
    fn name(&self, organisation: &OrgName) -> String {
        let found = self.organisations.iter().find(|one| one.name == *organisation);
        found.map_or_else(|| organisation.to_string(), |one| as_text(one.display_name.clone()))
    }

    fn requested(&self, field: fn(&OrderRequest) -> &Option<String>) -> String {
        self.request.and_then(|request| field(request).clone()).map(as_text).unwrap_or_default()
    }

    fn category(&self) -> Category {
        self.offer.map_or(Category::Other, |offer| offer.category)
    }

    fn frequency(&self) -> &'static str {
        match Unit::named(&self.line.unit) {
            Some(Unit::Once) => "One-Time",
            Some(Unit::Month) => "Recurring",
            _ => "Usage-Based",
        }
    }

    /// Returns the unit in the words of FOCUS. `SkuMeter` has the name of a reported unit.
    fn unit(&self) -> String {
        match Unit::named(&self.line.unit) {
            Some(Unit::Month) => "Months",
            Some(Unit::CpuHour) => "Core-Hours",
            Some(Unit::MemoryGibHour | Unit::StorageGibHour) => "GiB-Hours",
            Some(Unit::Once) | None => "Units",
        }
        .to_owned()
    }
}

fn time(millis: Millis) -> String {
    verbund_texts::utc(millis).replace(".000Z", "Z")
}

/// Returns the exact product, with up to 12 decimals.
fn product(price: Decimal, quantity: Decimal) -> String {
    const WHOLE: u128 = 1_000_000_000_000;
    let product = price.millionths() * quantity.millionths();
    let (sign, size) = (if product < 0 { "-" } else { "" }, product.unsigned_abs());
    let fraction = format!("{:012}", size % WHOLE);
    format!("{sign}{}.{:0<2}", size / WHOLE, fraction.trim_end_matches('0'))
}

/// Returns a row for each line of the statements, below a heading.
pub async fn csv(
    lists: &impl Lists,
    statements: &[MonthlyStatement],
    requests: &Requests,
) -> Result<Vec<u8>, Failure> {
    let (organisations, mut offers) = (lists.all_typed(Kind::Organisation).await?, BTreeMap::new());
    let mut out = csv::Writer::from_writer(Vec::new());
    out.write_record(COLUMNS.iter().map(|(name, _)| name))?;

    for statement in statements {
        for line in &statement.lines {
            let offer = match offers.entry((&statement.entry, &line.version)) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(place) => place.insert(offer(lists, statement, line).await?),
            };
            let charge = Charge {
                statement,
                line,
                offer: offer.as_deref(),
                organisations: &organisations,
                request: requests.get(&statement.order),
            };
            out.write_record(COLUMNS.iter().map(|(_, cell)| cell(&charge)))?;
        }
    }
    Ok(out.into_inner().map_err(csv::IntoInnerError::into_error)?)
}

/// Returns the version of a line, or the entry's present one if that version is no longer kept.
async fn offer(
    lists: &impl Lists,
    statement: &MonthlyStatement,
    line: &StatementLine,
) -> Result<Option<Arc<Offer>>, Failure> {
    for version in [Some(&line.version), None] {
        match catalogue::offer(lists, &statement.entry, version).await {
            Ok((_, offer)) => return Ok(Some(offer)),
            Err(failure) if failure.kind() == Some(verbund_api::ProblemKind::NotFound) => {}
            Err(failure) => return Err(failure),
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn list_cost_is_not_rounded() {
        for (price, quantity, wanted) in
            [("0.0002", "1.234567", "0.0002469134"), ("80", "1", "80.00"), ("0.5", "-0.3", "-0.15")]
        {
            assert_eq!(product(price.parse().unwrap(), quantity.parse().unwrap()), wanted);
        }
    }
}
