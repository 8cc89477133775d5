//! The steps that people take on the page of an order, other than changing it and messages.

use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::catalogue::{Decimal, OrderName, Unit};
use verbund_model::view::Kind;
use verbund_operations::action::{Loss, Risk as _};
use verbund_operations::services::catalogue;
use verbund_operations::services::order::customer::OrderSpec;
use verbund_operations::services::order::ending::{self, Effect, Request};
use verbund_operations::services::order::fulfil::Progress;
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::services::order::sealed::Access;
use verbund_operations::services::order::{Due, Found, fulfil, report_usage};
use verbund_texts::t;
use verbund_view::{numbers, orders as view};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Section, Tone};
use crate::pages::gone;
use crate::pages::services::incidents;
use crate::pages::services::order::Opened;
use crate::parts::shop::Shop;
use crate::parts::{heading, line, path, section};
use crate::server::input::Input;

/// Returns a form for a step. It carries the order's version, so that nobody decides on an order
/// that has changed.
pub fn form(found: &Found, step: &str, fields: Vec<Field>, button: String) -> Form {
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

pub fn providers_work(&Opened { found, party, .. }: &Opened<'_>) -> Option<Section> {
    let due = Due::of(&found.order, now()).filter(|_| party.is_provider)?;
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

/// Returns the provider's form for the units that the federation does not measure.
pub fn usage(&Opened { found, party, offer, .. }: &Opened<'_>) -> Option<Section> {
    let plan = offer?
        .plan(&found.order.plan)
        .filter(|_| party.is_provider && found.order.serves(now()))?;
    let units =
        plan.prices.iter().map(|price| &price.unit).filter(|unit| Unit::named(unit).is_none());
    let options: Vec<_> = units.map(|unit| (unit.to_string(), numbers::unit(unit))).collect();
    let value = options.first()?.0.clone();

    let fields = vec![
        Field::Choice { name: "unit", label: t!("statement-unit"), options, value },
        line("quantity", t!("statement-quantity"), t!("page-usage-hint")),
    ];
    Some(section(
        "usage",
        t!("page-usage"),
        vec![Block::Form(form(found, "usage", fields, t!("page-usage")))],
    ))
}

/// Says what ending the order would mean, and returns the form for it.
pub async fn ending(&Opened { shop, found, party, .. }: &Opened<'_>) -> Option<Section> {
    let (order, now) = (&found.order, now());
    let sure = |step, mut fields: Vec<Field>, button| {
        fields.push(Field::Tick { name: "sure", label: t!("page-order-sure") });
        Block::Form(Form { kind: FormKind::Destructive, ..form(found, step, fields, button) })
    };

    let (title, lines, form) = match Effect::of(order, &Request::End, now) {
        Effect::Withdraws if party.is_customer => (
            t!("page-order-withdraw"),
            vec![t!("page-withdraw-means")],
            sure("end", Vec::new(), t!("page-order-withdraw")),
        ),
        Effect::EndsAtOnce if party.is_customer => (
            t!("page-order-notice"),
            vec![t!("order-stops-at-once")],
            sure("end", Vec::new(), t!("page-give-notice")),
        ),
        Effect::GivesNotice if party.is_any() => {
            let (step, fields) =
                if party.is_customer { ("end", Vec::new()) } else { ("terminate", vec![reason()]) };
            let outlook = ending::outlook(&shop.ui.live, order, now - now % 60_000).await;
            let lines =
                outlook.map_or_else(|failure| vec![failure.problem().to_owned()], view::outlook);
            (t!("page-order-notice"), lines, sure(step, fields, t!("page-give-notice")))
        }
        _ if party.is_customer => {
            let preview = ending::preview(order, Request::ReleaseData).ok();
            let risks = preview.filter(|preview| preview.effect == Effect::DeletesData)?.risks;
            let lines = risks.iter().map(|risk| risk.text()).collect();
            let form = match shop.me.is_visitor {
                true => Block::Text(t!("page-release-needs-key")),
                false => sure("release", Vec::new(), t!("page-order-release")),
            };
            (t!("page-order-release"), lines, form)
        }
        _ => return None,
    };

    let lines = lines.into_iter().map(Cell::from).collect();
    Some(section(
        "change",
        title,
        vec![Block::Alert { tone: Tone::Info, title: t!("page-what-follows"), lines }, form],
    ))
}

/// Takes the step of a submitted form.
pub async fn act(ui: &WebUi, name: &str, step: &str, form: &Input) -> Result<String, Failure> {
    let (shop, back) = (Shop::of(ui), format!("/orders/{name}"));
    let name: OrderName = name.parse()?;
    let mut found = shop.current(&name).await?.ok_or_else(gone)?;

    // What is said about an incident or used stays true, whatever happens to the order.
    let is_independent = ["message", "usage"].contains(&step);
    if !is_independent && found.version != form.parse::<u64>("version")? {
        let now = view::meaning_with(&found.order, &shop.called(&found.order.provider));
        return Err(Failure::usage(t!("page-subject-changed")).remedy(now));
    }

    let reason = form.get("reason").to_owned();
    let change = match step {
        "approve" => found.approve(),
        "refuse" => form.sure().map(|()| found.decline(reason))?,
        "usage" => report_usage(&name, form.parse("unit")?, number(form, "quantity", 0)?, None),
        "message" => {
            return incidents::send(&shop, &found.order, form).await.map(|()| back + "#incidents");
        }
        "undo" => return undo_change(ui, &found).await.map(|()| back),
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

/// Reads the field at this position among those of its name as a number, with a comma or a point.
/// A number such as 1.200 is refused, because it can mean two things.
pub fn number(form: &Input, name: &'static str, position: usize) -> Result<Decimal, Failure> {
    let typed = form.all(name).nth(position).unwrap_or_default();
    let text = typed.replace(',', ".");

    let fault = match (catalogue::two_readings(name, &text), text.parse()) {
        (None, Ok(number)) => return Ok(number),
        (Some(_), _) => t!("page-number-unclear", typed = typed),
        (None, Err(_)) => t!("page-number-form"),
    };
    form.add_fault(name, position, fault.clone());
    Err(Failure::usage(fault))
}

async fn record_work(ui: &WebUi, found: &mut Found, form: &Input) -> Result<(), Failure> {
    let access = access(form.get("access")).map_err(|failure| form.blame("access", failure))?;
    let (Progress::Done(text)
    | Progress::Waits(text)
    | Progress::Declined(text)
    | Progress::Idle(text)) = fulfil::by_hand(&ui.writer().await?, found, access.as_ref()).await?;
    ui.results.tell(Tone::Info, heading(&text));
    Ok(())
}

/// Replaces a waiting change with a change to what the order already has.
async fn undo_change(ui: &WebUi, found: &Found) -> Result<(), Failure> {
    let (order, keys) = (&found.order, OrderKeys::open(&ui.client).await?);
    let present = OrderSpec::present(order, &keys);
    let present = present.ok_or_else(|| Failure::usage(t!("page-order-unreadable")))?;

    if let Some(step) = present.step(&ui.client, &keys, &order.name, Some(found)).await? {
        let accepted = ui.write_if(step).await?;
        ui.live.reach_accepted(Kind::Order, order.name.as_str(), &accepted).await;
    }
    ui.results.tell(Tone::Good, t!("page-done-undo"));
    Ok(())
}

/// Ends an order. The form's tick accepts the loss of its data.
async fn end(ui: &WebUi, found: &Found, request: Request, form: &Input) -> Result<(), Failure> {
    form.sure()?;

    let preview = ending::preview(&found.order, request)?;
    let accepted =
        ending::submit(&ui.writer().await?, &preview, Some(found.version), &[Loss::DataLoss])
            .await?;
    ui.live.reach_accepted(Kind::Order, found.order.name.as_str(), &accepted).await;
    ui.results.tell(
        Tone::Good,
        match preview.effect {
            Effect::Withdraws => t!("page-done-withdrawn"),
            Effect::GivesNotice | Effect::EndsAtOnce => t!("page-done-notice"),
            Effect::DeletesData => t!("page-done-released"),
            Effect::Nothing => t!("page-order-unchanged"),
        },
    );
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
