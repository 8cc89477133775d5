//! Prices, quantities and shares as people read them.

use verbund_model::UnitName;
use verbund_model::catalogue::{Decimal, Price, Unit};
use verbund_texts::{Lang, t};

fn localised(number: String) -> String {
    if verbund_texts::lang() == Lang::De { number.replace('.', ",") } else { number }
}

#[must_use]
pub fn quantity(number: Decimal) -> String {
    localised(number.with_decimals(0))
}

#[must_use]
pub fn euros(amount: Decimal) -> String {
    format!("{} €", localised(amount.with_decimals(2)))
}

#[must_use]
pub fn percent(share: Decimal) -> String {
    format!("{} %", quantity(share))
}

#[must_use]
pub fn unit(name: &UnitName) -> String {
    match Unit::named(name) {
        Some(Unit::Once) => t!("unit-once"),
        Some(Unit::Month) => t!("unit-month"),
        Some(Unit::CpuHour) => t!("unit-cpu-hour"),
        Some(Unit::MemoryGibHour) => t!("unit-memory-gib-hour"),
        Some(Unit::StorageGibHour) => t!("unit-storage-gib-hour"),
        // Providers can only use lower case, but German nouns begin with a capital.
        None if verbund_texts::lang() == Lang::De => {
            let (first, rest) = name.as_str().split_at(1);
            first.to_uppercase() + rest
        }
        None => name.to_string(),
    }
}

/// Lists the prices of a plan.
#[must_use]
pub fn prices(all: &[Price]) -> String {
    let each = all
        .iter()
        .map(|price| t!("price-per", euros = euros(price.euros), unit = unit(&price.unit)));
    if all.is_empty() { t!("price-free") } else { each.collect::<Vec<_>>().join("; ") }
}
