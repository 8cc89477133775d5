//! The list of orders, the page of one order, and the steps that people take there.

use std::cmp::Reverse;
use std::sync::Arc;

use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::catalogue::{MonthlyStatement, Order, OrderName, OrderState};
use verbund_model::resource::{Incident, Placement, UserRole};
use verbund_model::view::Kind;
use verbund_operations::action::{Loss, Risk as _};
use verbund_operations::services::order::ending::{self, Effect, Request};
use verbund_operations::services::order::fulfil::Progress;
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::services::order::sealed::Access;
use verbund_operations::services::order::{Due, Found, fulfil, key, state_word};
use verbund_operations::workloads::ticket;
use verbund_texts::{happened, local, t};
use verbund_view::{offers, orders as view};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Page, Section, Table, Tone};
use crate::pages::services::statements;
use crate::pages::{gone, local_path};
use crate::parts::me::Me;
use crate::parts::{facts, heading, line, listing, orders, path, search, section, workloads};
use crate::server::input::Input;

/// The user's part in an order. An organisation may order its own service.
#[derive(Clone, Copy)]
struct Party {
    is_customer: bool,
    is_provider: bool,
}

/// Lists the orders of the user's organisation, or all. Those that wait for their provider come
/// first.
pub fn list(ui: &WebUi, input: &Input) -> Page {
    let (me, now, wanted, state) =
        (Me::of(ui), now(), input.get("q").to_lowercase(), input.get("state"));
    let (own, scope) = orders::scope(&me, input);
    let sorted = ui.live.derived(format!("orders of {own:?}"), &[Kind::Order], || {
        let mut all = ui.live.typed::<Order>(Kind::Order);
        all.retain(|order| own.is_none_or(|own| [&order.customer, &order.provider].contains(&own)));
        all.sort_by_cached_key(|order| {
            (Due::of(order, now).is_none(), order.state.is_final(), Reverse(order.since))
        });
        all
    });
    let mut all = Vec::from_iter(sorted.iter());
    all.retain(|order| {
        let names = || {
            [
                order.name.as_str(),
                order.entry.as_str(),
                order.customer.as_str(),
                order.provider.as_str(),
            ]
        };
        (state.is_empty() || order.state.as_str() == state)
            && (wanted.is_empty() || names().iter().any(|name| name.contains(&wanted)))
    });
    let (count, from) = (all.len(), search::first_row(input));

    let row = |order: &&Arc<Order>| {
        vec![
            Cell::link(order.name.as_str(), path("/orders", order.name.as_str())),
            Cell::link(order.entry.as_str(), path("/catalogue", order.entry.as_str())),
            order.plan.as_str().into(),
            order.provider.as_str().into(),
            order.customer.as_str().into(),
            orders::state(order),
            local(order.since).into(),
        ]
    };
    let head = [
        t!("column-name"),
        t!("column-entry"),
        t!("column-plan"),
        t!("page-provider"),
        t!("column-customer"),
        t!("column-state"),
        t!("column-since"),
    ];
    let table = Table {
        caption: t!("kind-orders"),
        head: head.into(),
        rows: all.iter().skip(from).take(search::ROWS).map(row).collect(),
        empty: if wanted.is_empty() && state.is_empty() {
            t!("page-no-orders")
        } else {
            t!("page-nothing-found")
        },
    };

    let states = OrderState::ALL.iter().map(|state| (state.to_string(), state_word(*state)));
    let options = [(String::new(), t!("page-all"))].into_iter().chain(states).collect();
    let state = Field::Choice {
        name: "state",
        label: t!("column-state"),
        options,
        value: state.to_owned(),
    };
    let fields = [search::field(input), state].into_iter().chain(scope).collect();
    let form = Form {
        action: "/orders".to_owned(),
        kind: FormKind::Search,
        fields,
        button: t!("page-find"),
    };
    let blocks =
        [Block::Table(table)].into_iter().chain(search::further("/orders", input, from, count));
    let mut sections = vec![section("list", t!("page-count", count = count), blocks.collect())];

    let mut key = orders::missing_key(ui, &me, "/orders".to_owned());
    if key.is_empty() && me.has(UserRole::Administrator) {
        key = vec![
            Block::Text(t!("page-order-key-text")),
            orders::key_form(&me, "/orders".to_owned()),
        ];
    }
    sections.extend((!key.is_empty()).then(|| section("key", t!("kind-organisation-keys"), key)));
    let lead = vec![Block::Links(orders::areas("/orders")), Block::Form(form)];
    Page { title: t!("kind-orders"), lead, sections, ..Page::default() }
}

pub async fn one(ui: &WebUi, name: &str) -> Result<Option<Page>, Failure> {
    let Some(resource) = ui.live.one(Kind::Order, name) else { return Ok(None) };
    let (found, me) = (Found::of(&resource)?, Me::of(ui));
    let order = &found.order;
    let is = |party, role| me.organisation.as_ref() == Some(party) && me.has(role);
    let (is_customer, is_provider) = (
        is(&order.customer, UserRole::CloudServiceKunde),
        is(&order.provider, UserRole::CloudServiceAnbieter),
    );

    let lines = order.reason.iter().map(|reason| reason.as_str().into()).collect();
    let meaning = Block::Alert {
        tone: orders::state(order).tone.unwrap_or(Tone::Info),
        title: view::meaning(order),
        lines,
    };
    let links = [
        Cell::link(t!("kind-orders"), "/orders"),
        Cell::link(order.entry.as_str(), path("/catalogue", order.entry.as_str())),
    ];

    let mut sections = vec![section("facts", t!("page-facts"), vec![facts(view::facts(order))])];
    sections.extend(is_provider.then(|| providers_work(&found)).flatten());
    sections.extend(match orders::keys(ui, &me).await?.filter(|_| is_customer || is_provider) {
        Some(keys) => sealed(order, &keys),
        None if is_customer || is_provider => {
            vec![section(
                "key",
                t!("order-access"),
                orders::missing_key(ui, &me, path("/orders", name)),
            )]
        }
        None => Vec::new(),
    });
    let workload = order.shared_workload.as_ref().unwrap_or(&order.name).as_str();
    let placement = ui
        .live
        .one_typed::<Placement>(Kind::Placement, workload)
        .filter(|_| !order.state.is_final());
    sections.extend(placement.map(|placement| workloads::runs(ui, Some(&placement))));
    sections.extend(costs(ui, order));
    let party = Party { is_customer, is_provider };
    sections.extend(incidents(ui, &found, party));
    sections.extend(change_or_end(ui, &found, party).await);

    let title = t!("page-order-title", order = name);
    Ok(Some(Page {
        title,
        lead: vec![Block::Links(links.into()), meaning],
        sections,
        ..Page::default()
    }))
}

/// Returns a form for a step. It carries the order's version, so that nobody decides on an order
/// that has changed.
fn form(found: &Found, step: &str, fields: Vec<Field>, button: String) -> Form {
    let fields =
        [Field::Hidden("version", found.version.to_string())].into_iter().chain(fields).collect();
    Form {
        action: format!("{}/{step}", path("/orders", found.order.name.as_str())),
        fields,
        button,
        ..Form::default()
    }
}

/// Returns a form for a step that cannot be undone. It is collapsed at first.
fn destructive(
    found: &Found,
    step: &str,
    mut blocks: Vec<Block>,
    mut fields: Vec<Field>,
    button: String,
) -> Block {
    fields.push(Field::Tick { name: "sure", label: t!("page-order-sure") });
    blocks.push(Block::Form(Form {
        kind: FormKind::Destructive,
        ..form(found, step, fields, button.clone())
    }));
    Block::Details(button, blocks)
}

fn reason() -> Field {
    line("reason", t!("column-reason"), t!("page-order-reason-hint"))
}

fn providers_work(found: &Found) -> Option<Section> {
    let due = Due::of(&found.order, now())?;
    let refuse = destructive(found, "refuse", Vec::new(), vec![reason()], t!("page-order-refuse"));
    let access = Field::Lines {
        name: "access",
        label: t!("order-access"),
        hint: t!("page-order-access-hint"),
        value: String::new(),
    };
    let by_hand = |fields, button| {
        Block::Details(
            t!("page-order-by-hand"),
            vec![Block::Form(form(found, "fulfil", fields, button))],
        )
    };
    let serving = Block::Text(if found.order.is_by_hand() {
        t!("page-order-outside-text")
    } else {
        t!("page-order-serve-text")
    });

    let mut blocks = vec![Block::Text(heading(&due.text(1)) + ".")];
    blocks.extend(match due {
        Due::Approval => {
            vec![Block::Form(form(found, "approve", Vec::new(), t!("page-order-approve"))), refuse]
        }
        Due::Providing => vec![serving, by_hand(vec![access], t!("page-order-provided")), refuse],
        Due::Access => vec![serving, by_hand(vec![access], t!("page-order-set-access"))],
        Due::Stopping => vec![serving, by_hand(Vec::new(), t!("page-order-stopped"))],
        Due::Clearing => vec![serving, by_hand(Vec::new(), t!("page-order-cleared"))],
        Due::Drill | Due::Incident => vec![Block::Code(due.command(&found.order))],
    });
    Some(section("work", t!("page-waiting-me"), blocks))
}

fn sealed(order: &Order, keys: &OrderKeys) -> Vec<Section> {
    let mut sections = Vec::new();
    if let Some(access) = keys.access(order).filter(|_| order.serves(now())) {
        let rows = access.into_iter().map(|(name, value)| (name, value.into())).collect();
        // Collapsed, because others may see the screen.
        let blocks = vec![Block::Details(t!("page-order-show-access"), vec![Block::Facts(rows)])];
        sections.push(section("access", t!("order-access"), blocks));
    }

    let wanted = order.wanted.iter().map(|wanted| ("wanted", t!("order-wanted"), &wanted.request));
    for (id, title, part) in
        [("request", t!("order-request"), &order.request)].into_iter().chain(wanted)
    {
        let block = keys.request(order, part).map_or_else(
            || Block::Text(t!("page-order-unreadable")),
            |request| facts(view::request(&request)),
        );
        sections.push(section(id, title, vec![block]));
    }
    sections
}

fn costs(ui: &WebUi, order: &Order) -> Option<Section> {
    let all = ui.live.typed_below::<MonthlyStatement>(Kind::Statement, &format!("{}.", order.name));
    let last = verbund_operations::services::order::statement::at(all.last()?, now());
    let mut blocks = vec![
        facts(view::sums(&last)),
        Block::Table(listing(t!("page-order-costs"), view::lines(&last))),
    ];
    blocks.push(Block::Links(
        all.iter().rev().map(|one| statements::link(one, one.month.to_string())).collect(),
    ));
    Some(section("costs", t!("page-order-costs"), blocks))
}

fn incidents(ui: &WebUi, found: &Found, party: Party) -> Option<Section> {
    let Party { is_customer, is_provider } = party;
    let mut open = ui.live.typed::<Incident>(Kind::Incident);
    open.retain(|one| one.workload == found.order.name && !one.resolved);

    let mut blocks = Vec::new();
    for incident in open {
        blocks.push(Block::alert(
            Tone::Warning,
            format!("{}: {}", incident.name, happened(&incident.reason)),
        ));
        let name = vec![Field::Hidden("incident", incident.name.to_string())];
        blocks.extend(
            is_provider
                .then(|| Block::Form(form(found, "resolved", name, t!("page-order-resolved")))),
        );
    }

    if is_customer && !found.order.state.is_final() {
        let what = line("reason", t!("page-order-incident-what"), t!("page-order-reason-hint"));
        let form = form(found, "incident", vec![what], t!("page-order-incident"));
        blocks.push(Block::Details(t!("page-order-incident"), vec![Block::Form(form)]));
    }
    (!blocks.is_empty()).then(|| section("incidents", t!("offer-incidents"), blocks))
}

async fn change_or_end(ui: &WebUi, found: &Found, party: Party) -> Option<Section> {
    let (order, mut blocks) = (&found.order, Vec::new());
    if party.is_customer && (order.serves(now()) || order.state.is_abandoned()) {
        let text = if order.state.is_abandoned() {
            t!("page-order-again")
        } else {
            t!("page-order-change")
        };
        blocks.push(Block::Links(vec![Cell::link(
            text,
            path("/orders", order.name.as_str()) + "/change",
        )]));
    }

    let terms = ending::terms(&ui.live, order).await;
    let terms = terms.into_iter().map(|terms| Block::Text(offers::periods(terms))).collect();
    blocks.extend(match Effect::of(order, &Request::End, now()) {
        Effect::Withdraws if party.is_customer => {
            Some(destructive(found, "end", Vec::new(), Vec::new(), t!("page-order-withdraw")))
        }
        Effect::EndsAtOnce if party.is_customer => {
            Some(destructive(found, "end", Vec::new(), Vec::new(), t!("page-order-notice")))
        }
        Effect::GivesNotice if party.is_customer => {
            Some(destructive(found, "end", terms, Vec::new(), t!("page-order-notice")))
        }
        Effect::GivesNotice if party.is_provider => {
            Some(destructive(found, "terminate", terms, vec![reason()], t!("page-order-notice")))
        }
        _ if party.is_customer => release_form(found),
        _ => None,
    });
    (!blocks.is_empty()).then(|| section("change", t!("page-order-change-or-end"), blocks))
}

/// Returns the form that has the retained data deleted, if there is any.
fn release_form(found: &Found) -> Option<Block> {
    let preview = ending::preview(&found.order, Request::ReleaseData).ok()?;
    let risks = preview.risks.iter().map(|risk| Block::Text(risk.text())).collect();
    (preview.effect == Effect::DeletesData)
        .then(|| destructive(found, "release", risks, Vec::new(), t!("page-order-release")))
}

/// Takes the step of a submitted form.
pub async fn act(ui: &WebUi, name: &str, step: &str, form: &Input) -> Result<String, Failure> {
    let back = format!("/orders/{name}");
    let name: OrderName = name.parse()?;
    let mut found =
        Found { version: form.get("version").parse()?, ..Found::read(&ui.client, &name).await? };
    let reason = form.get("reason").to_owned();

    let change = match step {
        "approve" => found.approve(),
        "refuse" => form.sure().map(|()| found.decline(reason))?,
        "incident" => {
            let report = format!("report-{:.31}-{:08x}", name.as_str(), rand::random::<u32>());
            let reporter = ticket::Reporter::Customer(found.order.customer);
            ticket::open_incident(&ui.client, report.parse()?, name, reason, reporter).await?
        }
        "resolved" => ticket::close_incident(form.get("incident").parse()?),
        "fulfil" => return record_work(ui, &mut found, form).await.map(|()| back),
        "end" => return end(ui, &found, Request::End, form).await.map(|()| back),
        "release" => return end(ui, &found, Request::ReleaseData, form).await.map(|()| back),
        "terminate" => {
            return end(ui, &found, Request::Terminate { reason }, form).await.map(|()| back);
        }
        _ => return Err(gone()),
    };
    ui.write_if(change).await.map(|_| back)
}

async fn record_work(ui: &WebUi, found: &mut Found, form: &Input) -> Result<(), Failure> {
    let access = access(form.get("access"))?;
    let (Progress::Done(text)
    | Progress::Waits(text)
    | Progress::Declined(text)
    | Progress::Idle(text)) = fulfil::by_hand(&ui.client, found, access.as_ref()).await?;
    ui.results.tell(Tone::Info, heading(&text));
    Ok(())
}

/// Ends an order. The form's tick accepts the loss of its data.
async fn end(ui: &WebUi, found: &Found, request: Request, form: &Input) -> Result<(), Failure> {
    form.sure()?;

    let preview = ending::preview(&found.order, request)?;
    let accepted =
        ending::submit(&ui.client, &preview, Some(found.version), &[Loss::DataLoss]).await?;
    ui.results.tell_outcome(preview.about(), &accepted);
    Ok(())
}

/// Reads lines of the form `name: value`. Values stay as they were typed, whatever characters a
/// password has.
fn access(text: &str) -> Result<Option<Access>, Failure> {
    let pair = |line: &str| {
        line.split_once(':').map(|(name, value)| (name.trim().to_owned(), value.trim().to_owned()))
    };
    let all: Option<Access> =
        text.lines().filter(|line| !line.trim().is_empty()).map(pair).collect();
    all.map(|all| Some(all).filter(|all| !all.is_empty()))
        .ok_or_else(|| Failure::usage(t!("order-access-form")))
}

/// Registers the user's sealing key, and shares the organisation's key if the user is an
/// administrator.
pub async fn set_up_key(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let report = key::set_up(&ui.client, false).await?;
    ui.results.tell(if report.held { Tone::Good } else { Tone::Info }, report.lines().join(" "));
    Ok(local_path(form.get("back")))
}
