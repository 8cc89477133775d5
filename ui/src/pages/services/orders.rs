//! The list of orders, and the key that opens them.

use std::cmp::Reverse;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::catalogue::{MonthlyStatement, Order, OrderState};
use verbund_model::local::Month;
use verbund_model::resource::UserRole;
use verbund_model::view::Kind;
use verbund_operations::services::order::{Due, key, state_word, statement};
use verbund_texts::t;
use verbund_view::numbers;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Head, Page, Table, Tone};
use crate::pages::local_path;
use crate::pages::services::home::Own;
use crate::parts::shop::Shop;
use crate::parts::{costs, orders, path, search, section, sites};
use crate::server::input::Input;

/// Lists the orders of the user's organisation, or all. Those that wait for their provider come
/// first.
pub fn list(ui: &WebUi, input: &Input) -> Page {
    let (shop, now) = (Shop::of(ui), now());
    let (own, scope) = orders::scope(&shop.me, input);
    let sorted =
        ui.live.derived(format!("orders of {own:?} for {}", shop.key()), &[Kind::Order], || {
            let mut all = shop.orders(own);
            all.sort_by_cached_key(|order| {
                (Due::of(order, now).is_none(), order.state.is_final(), Reverse(order.since))
            });
            all
        });

    let (wanted, state) = (input.get("q").to_lowercase(), input.get("state"));
    let mut all = Vec::from_iter(sorted.iter());
    all.retain(|order| {
        let names = [
            order.name.as_str(),
            order.entry.as_str(),
            order.customer.as_str(),
            order.provider.as_str(),
        ];
        (state.is_empty() || order.state.as_str() == state)
            && names.iter().any(|name| name.contains(&wanted))
    });

    let (count, from) = (all.len(), search::first_row(input));
    let empty = if sorted.is_empty() { t!("page-no-orders") } else { t!("page-nothing-found") };
    let table = Table { empty, ..table(&shop, all.into_iter().skip(from).take(search::ROWS)) };
    let blocks =
        [Block::Table(table)].into_iter().chain(search::further("/orders", input, from, count));
    let mut sections = vec![section("list", t!("page-count", count = count), blocks.collect())];

    let mut key = orders::missing_key(ui, &shop.me, "/orders".to_owned());
    if key.is_empty() && shop.me.has(UserRole::Administrator) {
        key = vec![
            Block::Text(t!("page-order-key-text")),
            orders::key_form(&shop.me, "/orders".to_owned()),
        ];
    }
    sections.extend((!key.is_empty()).then(|| section("key", t!("kind-organisation-keys"), key)));

    let action = shop
        .me
        .has(UserRole::CloudServiceKunde)
        .then(|| Cell::link(t!("page-order-service"), "/catalogue"));
    let lead =
        orders::areas(&shop.me, "/orders").into_iter().chain([filters(input, scope)]).collect();
    Page {
        title: t!("kind-orders"),
        head: Head { action, ..Head::default() },
        lead,
        sections,
        ..Page::default()
    }
}

fn table<'a>(shop: &Shop<'_>, all: impl Iterator<Item = &'a Arc<Order>>) -> Table {
    let (ui, own, now) = (shop.ui, Own::of(shop), now());
    let (silences, month) = (sites::silences(ui), Month::of(now));

    let row = |order: &Arc<Order>| {
        let here = path("/orders", order.name.as_str());
        let statement = ui
            .live
            .one_typed::<MonthlyStatement>(Kind::Statement, &format!("{}.{month}", order.name));
        let costs = statement.map(|one| numbers::euros(statement::at(&one, now).total));
        let incidents = own.incidents.get(&order.name).map(|count| {
            Cell::marked(Tone::Warning, t!("page-count-open", count = *count))
                .to(format!("{here}#incidents"))
        });

        vec![
            Cell::link(order.name.as_str(), here),
            orders::state(ui, order, &silences),
            format!(
                "{}, {}",
                shop.title(&order.entry),
                t!("page-plan-name", plan = order.plan.as_str())
            )
            .into(),
            shop.called(&order.provider).into(),
            shop.called(&order.customer).into(),
            incidents.unwrap_or_else(|| "-".into()),
            costs.unwrap_or_else(|| "-".to_owned()).into(),
        ]
    };

    let head = vec![
        t!("column-name"),
        t!("column-state"),
        t!("page-service"),
        t!("page-provider"),
        t!("column-customer"),
        t!("offer-incidents"),
        costs::month_name(month),
    ];
    Table { caption: t!("kind-orders"), head, rows: all.map(row).collect(), ..Table::default() }
}

fn filters(input: &Input, scope: Option<Field>) -> Block {
    let states = OrderState::ALL.iter().map(|state| (state.to_string(), state_word(*state)));
    let options = [(String::new(), t!("page-all"))].into_iter().chain(states).collect();
    let state = Field::Choice {
        name: "state",
        label: t!("column-state"),
        options,
        value: input.get("state").to_owned(),
    };

    let fields = [search::field(input), state].into_iter().chain(scope).collect();
    Block::Form(Form {
        action: "/orders".to_owned(),
        kind: FormKind::Search,
        fields,
        button: t!("page-find"),
    })
}

/// Registers the user's sealing key, and shares the organisation's key if the user is an
/// administrator.
pub async fn set_up_key(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let report = key::set_up(&ui.client, false).await?;
    ui.results.tell(if report.held { Tone::Good } else { Tone::Info }, report.lines().join(" "));
    Ok(local_path(form.get("back")))
}
