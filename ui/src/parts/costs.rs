//! The costs and revenues of an organisation, by month.

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_client::now;
use verbund_model::catalogue::Decimal;
use verbund_model::local::Month;
use verbund_model::view::Kind;
use verbund_operations::services::order::statement;
use verbund_texts::t;
use verbund_view::numbers;

use crate::html::{Block, Cell, Column};
use crate::parts::shop::Shop;

/// The number of months in a chart.
const SHOWN: usize = 12;

pub type ByMonth = BTreeMap<Month, Decimal>;

/// The sums of the user's organisation.
#[derive(Default)]
pub struct Sums {
    pub costs: ByMonth,
    pub revenues: ByMonth,
}

impl Sums {
    pub fn of(shop: &Shop<'_>) -> Arc<Self> {
        let Some(own) = &shop.me.organisation else { return Arc::default() };

        shop.ui.live.derived(format!("sums of {}", shop.key()), &[Kind::Statement], || {
            let (mut sums, now) = (Self::default(), now());
            for one in shop.statements(Some(own)) {
                let total = statement::at(&one, now).total;
                for (party, all) in
                    [(&one.customer, &mut sums.costs), (&one.provider, &mut sums.revenues)]
                {
                    if party == own {
                        let sum = all.entry(one.month).or_default();
                        *sum = [*sum, total].into_iter().sum();
                    }
                }
            }
            sums
        })
    }
}

/// Returns a month as people say it, such as "Dezember 2026".
pub fn month_name(month: Month) -> String {
    let (text, names) = (month.to_string(), t!("page-month-names"));
    let name = text.split_once('-').and_then(|(year, number)| {
        let name = names.split(' ').nth(number.parse::<usize>().ok()?.checked_sub(1)?)?;
        Some(format!("{name} {year}"))
    });
    name.unwrap_or(text)
}

/// Returns the heading for the costs of a month.
pub fn title(month: Month, has_ended: bool) -> String {
    let month = month_name(month);
    match has_ended {
        true => t!("page-costs-in", month = month),
        false => t!("page-costs-so-far", month = month),
    }
}

/// Draws the latest months. `address` returns the page of one.
pub fn chart(all: &ByMonth, address: impl Fn(Month) -> String) -> Block {
    let column = |(month, sum): (&Month, &Decimal)| Column {
        label: Cell::link(month_name(*month), address(*month)),
        text: numbers::euros(*sum),
        value: u64::try_from(sum.millionths()).unwrap_or(0),
    };
    Block::Chart(all.iter().skip(all.len().saturating_sub(SHOWN)).map(column).collect())
}

pub fn list_of(month: Month) -> String {
    format!("/statements?month={month}")
}
