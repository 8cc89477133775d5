//! The costs by month, the statements of a month, and the lines of one statement.

use std::collections::BTreeSet;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::OrgName;
use verbund_model::catalogue::{MonthlyStatement, Order, OrderName};
use verbund_model::local::Month;
use verbund_model::view::Kind;
use verbund_operations::services::order::statement;
use verbund_texts::t;
use verbund_view::{focus, numbers, orders as view};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Head, Page, Table};
use crate::pages::Done;
use crate::parts::costs::{self, Sums, month_name};
use crate::parts::shop::Shop;
use crate::parts::{fact_rows, listing, offers, orders, path, search, section};
use crate::server::input::Input;

pub fn address(order: &OrderName, month: Month) -> String {
    path("/statements", &format!("{order}.{month}"))
}

/// The statements of one month.
struct Chosen {
    month: Month,
    all: Vec<Arc<MonthlyStatement>>,
    /// All months that have statements.
    months: BTreeSet<Month>,
}

impl Chosen {
    fn of(shop: &Shop<'_>, own: Option<&OrgName>, input: &Input) -> Arc<Self> {
        let month = input.get("month").parse().unwrap_or_else(|_| Month::of(now()));
        let key = format!("statements of {own:?} in {month} for {}", shop.key());

        shop.ui.live.derived(key, &[Kind::Statement], || {
            let mut all = shop.statements(own);
            let months = all.iter().map(|one| one.month).chain([month]).collect();
            all.retain(|one| one.month == month);
            Self { month, all, months }
        })
    }
}

pub fn list(ui: &WebUi, input: &Input) -> Page {
    let shop = Shop::of(ui);
    let (own, scope) = orders::scope(&shop.me, input);
    let (Chosen { month, all, months }, from) =
        (&*Chosen::of(&shop, own, input), search::first_row(input));

    let (sums, mut figures, mut sections) = (Sums::of(&shop), Vec::new(), Vec::new());
    for (id, title, label, all) in [
        ("costs", t!("page-costs-by-month"), t!("page-sum-customer"), &sums.costs),
        ("revenues", t!("page-revenues-by-month"), t!("page-sum-provider"), &sums.revenues),
    ] {
        if own.is_some() && !all.is_empty() {
            figures.push((label, numbers::euros(all.get(month).copied().unwrap_or_default())));
            sections.push(section(id, title, vec![costs::chart(all, costs::list_of)]));
        }
    }
    figures.push((t!("kind-statements"), all.len().to_string()));

    let options =
        months.iter().rev().map(|month| (month.to_string(), month_name(*month))).collect();
    let choice = Field::Choice {
        name: "month",
        label: t!("column-month"),
        options,
        value: month.to_string(),
    };
    let (action, fields) = ("/statements".to_owned(), [choice].into_iter().chain(scope).collect());
    let filters =
        Form { action: action.clone(), kind: FormKind::Search, fields, button: t!("page-show") };

    let mut blocks = vec![
        Block::Form(filters),
        Block::Table(table(&shop, all.iter().skip(from).take(search::ROWS))),
    ];
    blocks.extend(search::further("/statements", input, from, all.len()));
    if !all.is_empty() {
        let fields = vec![
            Field::Hidden("month", month.to_string()),
            Field::Hidden("of", input.get("of").to_owned()),
        ];
        blocks.push(Block::Form(Form {
            action,
            fields,
            button: t!("page-statements-csv"),
            ..Form::default()
        }));
    }
    sections.push(section("list", t!("kind-statements"), blocks));

    Page {
        title: costs::title(*month, *month != Month::of(now())),
        head: Head { figures: offers::rows(figures), ..Head::default() },
        lead: orders::areas(&shop.me, "/statements").into_iter().collect(),
        sections,
        ..Page::default()
    }
}

fn table<'a>(shop: &Shop<'_>, all: impl Iterator<Item = &'a Arc<MonthlyStatement>>) -> Table {
    let row = |stored: &Arc<MonthlyStatement>| {
        let one = statement::at(stored, now());
        let cells = [
            shop.title(&one.entry),
            shop.called(&one.provider),
            shop.called(&one.customer),
            numbers::euros(one.total),
            view::availability(&one),
        ];
        [Cell::link(one.order.as_str(), address(&one.order, one.month))]
            .into_iter()
            .chain(cells.map(Cell::from))
            .collect()
    };

    let head = vec![
        t!("column-name"),
        t!("page-service"),
        t!("page-provider"),
        t!("column-customer"),
        t!("column-net-costs"),
        t!("column-availability"),
    ];
    Table {
        caption: t!("kind-statements"),
        head,
        rows: all.map(row).collect(),
        empty: t!("page-no-statements"),
    }
}

/// Returns the sums of a statement, without its parties.
pub fn sums(one: &MonthlyStatement) -> Block {
    let mut rows = fact_rows(view::sums(one));
    rows.retain(|(name, _)| ![t!("page-provider"), t!("column-customer")].contains(name));
    if let Some((_, month)) = rows.first_mut() {
        month.text = month.text.replacen(&one.month.to_string(), &month_name(one.month), 1);
    }
    Block::Facts(rows)
}

pub async fn one(ui: &WebUi, name: &str) -> Result<Option<Page>, Failure> {
    let (shop, stored) =
        (Shop::of(ui), ui.live.one_typed::<MonthlyStatement>(Kind::Statement, name));
    let Some(stored) = stored.filter(|one| shop.shows_statement(one)) else { return Ok(None) };
    let one = statement::at(&stored, now());

    let head = Head {
        figures: offers::rows([
            (t!("column-net-costs"), numbers::euros(one.total)),
            (t!("page-provider"), shop.called(&one.provider)),
            (t!("column-customer"), shop.called(&one.customer)),
        ]),
        action: Some(Cell::link(t!("page-to-order"), path("/orders", one.order.as_str()))),
        ..Head::default()
    };
    let lines = Block::Table(listing(t!("page-order-costs"), view::lines(&one)));
    let blocks = vec![sums(&one), lines, Block::Text(t!("page-statement-text"))];
    let mut sections = vec![section("costs", t!("page-order-costs"), blocks)];

    // Accounting needs the references that the customer gave.
    let request = requests(&shop, std::slice::from_ref(&stored))
        .await?
        .into_values()
        .next()
        .unwrap_or_default();
    let mut references = fact_rows(view::request(&request));
    references.retain(|(name, _)| *name != t!("offer-parameters"));
    if !references.is_empty() {
        sections.push(section("request", t!("page-for-invoice"), vec![Block::Facts(references)]));
    }

    let title =
        t!("page-statement-title", order = one.order.as_str(), month = month_name(one.month));
    Ok(Some(Page { title, head, sections, ..Page::default() }))
}

/// Opens the requests behind those statements in which the user has a part.
async fn requests(
    shop: &Shop<'_>,
    all: &[Arc<MonthlyStatement>],
) -> Result<statement::Requests, Failure> {
    let ui = shop.ui;
    let Some(keys) = orders::keys(ui, &shop.me).await? else {
        return Ok(statement::Requests::new());
    };

    let own = all.iter().filter(|one| shop.party(&one.customer, &one.provider).is_any());
    let own = own.filter_map(|one| ui.live.one_typed::<Order>(Kind::Order, one.order.as_str()));
    Ok(statement::requests(&keys, own.inspect(|order| ui.note_opened(&order.name))).await)
}

/// Returns the chosen statements in the format FOCUS.
pub async fn file(ui: &WebUi, form: &Input) -> Result<Done, Failure> {
    let (shop, now) = (Shop::of(ui), now());
    let Chosen { month, all, .. } = &*Chosen::of(&shop, orders::scope(&shop.me, form).0, form);

    let requests = requests(&shop, all).await?;

    let all: Vec<MonthlyStatement> =
        all.iter().map(|one| statement::at(one, now).into_owned()).collect();
    Ok(Done::File {
        name: format!("verbund-focus-{month}.csv"),
        content: focus::csv(&ui.live, &all, &requests).await?,
    })
}
