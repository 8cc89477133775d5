//! The statements of a month, and the lines of one statement.

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::OrgName;
use verbund_model::catalogue::{Decimal, MonthlyStatement};
use verbund_model::local::Month;
use verbund_model::view::Kind;
use verbund_operations::services::order::statement;
use verbund_texts::t;
use verbund_view::{focus, numbers, orders as view};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Page, Table};
use crate::pages::Done;
use crate::parts::me::Me;
use crate::parts::{facts, listing, orders, path, search, section};
use crate::server::input::Input;

pub fn link(statement: &MonthlyStatement, text: String) -> Cell {
    Cell::link(text, path("/statements", &format!("{}.{}", statement.order, statement.month)))
}

/// The statements of one month.
struct Chosen {
    month: Month,
    all: Vec<Arc<MonthlyStatement>>,
    /// All months that have statements.
    months: BTreeSet<Month>,
    /// The totals of the user's organisation as a customer and as a provider, if it has any.
    sums: [Option<Decimal>; 2],
}

impl Chosen {
    fn of(ui: &WebUi, own: Option<&OrgName>, input: &Input) -> Arc<Self> {
        let month = input.get("month").parse().unwrap_or_else(|_| Month::of(now()));
        ui.live.derived(format!("statements of {own:?} in {month}"), &[Kind::Statement], || {
            let (mut all, now) = (ui.live.typed::<MonthlyStatement>(Kind::Statement), now());
            all.retain(|one| own.is_none_or(|own| [&one.customer, &one.provider].contains(&own)));
            let mut months = BTreeSet::from([month]);
            months.extend(all.iter().map(|one| one.month));
            all.retain(|one| one.month == month);
            let sum = |party: fn(&MonthlyStatement) -> &OrgName| {
                let mut totals = all
                    .iter()
                    .filter(|one| Some(party(one)) == own)
                    .map(|one| statement::at(one, now).total)
                    .peekable();
                totals.peek().is_some().then(|| totals.sum())
            };
            Self { month, months, sums: [sum(|one| &one.customer), sum(|one| &one.provider)], all }
        })
    }
}

pub fn list(ui: &WebUi, input: &Input) -> Page {
    let (me, now) = (Me::of(ui), now());
    let (own, scope) = orders::scope(&me, input);
    let Chosen { month, all, months, sums } = &*Chosen::of(ui, own, input);
    let from = search::first_row(input);

    let row = |stored: &Arc<MonthlyStatement>| {
        let one = statement::at(stored, now);
        let cells = [
            one.entry.to_string(),
            one.provider.to_string(),
            one.customer.to_string(),
            numbers::euros(one.total),
            view::availability(&one),
        ];
        [link(&one, one.order.to_string())].into_iter().chain(cells.map(Cell::from)).collect()
    };
    let head = [
        t!("column-name"),
        t!("column-entry"),
        t!("page-provider"),
        t!("column-customer"),
        t!("column-net-costs"),
        t!("column-availability"),
    ];
    let rows = all.iter().skip(from).take(search::ROWS).map(row).collect();
    let table = Table {
        caption: t!("kind-statements"),
        head: head.into(),
        rows,
        empty: t!("page-no-statements"),
    };

    let mut blocks = vec![Block::Table(table)];
    blocks.extend(search::further("/statements", input, from, all.len()));
    if !all.is_empty() {
        let sums = [t!("page-sum-customer"), t!("page-sum-provider")].into_iter().zip(sums);
        let sums = sums.filter_map(|(label, sum)| Some((label, numbers::euros((*sum)?).into())));
        blocks.splice(..0, own.map(|_| Block::Facts(sums.collect())));
        let fields = vec![
            Field::Hidden("month", month.to_string()),
            Field::Hidden("of", input.get("of").to_owned()),
        ];
        blocks.push(Block::Form(Form {
            action: "/statements".to_owned(),
            fields,
            button: t!("page-statements-csv"),
            ..Form::default()
        }));
    }

    let options = months.iter().rev().map(|month| (month.to_string(), month.to_string())).collect();
    let fields = [Field::Choice {
        name: "month",
        label: t!("column-month"),
        options,
        value: month.to_string(),
    }];
    let fields = fields.into_iter().chain(scope).collect();
    let form = Form {
        action: "/statements".to_owned(),
        kind: FormKind::Search,
        fields,
        button: t!("page-find"),
    };
    let lead = vec![Block::Links(orders::areas("/statements")), Block::Form(form)];
    Page {
        title: t!("kind-statements"),
        lead,
        sections: vec![section("list", month.to_string(), blocks)],
        ..Page::default()
    }
}

pub fn one(ui: &WebUi, name: &str) -> Option<Page> {
    let stored = ui.live.one_typed::<MonthlyStatement>(Kind::Statement, name)?;
    let one = statement::at(&stored, now());
    let order = Cell::link(
        t!("page-order-title", order = one.order.as_str()),
        path("/orders", one.order.as_str()),
    );

    let lines = Block::Table(listing(t!("page-order-costs"), view::lines(&one)));
    let blocks = vec![facts(view::sums(&one)), lines, Block::Text(t!("page-statement-text"))];
    Some(Page {
        title: t!(
            "page-statement-title",
            order = one.order.as_str(),
            month = one.month.to_string()
        ),
        lead: vec![Block::Links(vec![Cell::link(t!("kind-statements"), "/statements"), order])],
        sections: vec![section("costs", t!("page-order-costs"), blocks)],
        ..Page::default()
    })
}

/// Returns the chosen statements in the format FOCUS.
pub async fn file(ui: &WebUi, form: &Input) -> Result<Done, Failure> {
    let (me, now) = (Me::of(ui), now());
    let Chosen { month, all, .. } = &*Chosen::of(ui, orders::scope(&me, form).0, form);
    let all: Vec<MonthlyStatement> =
        all.iter().map(|one| statement::at(one, now).into_owned()).collect();
    Ok(Done::File {
        name: format!("verbund-focus-{month}.csv"),
        content: focus::csv(&ui.live, &all).await?,
    })
}
