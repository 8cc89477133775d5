//! The form that places or changes an order. Its fields follow from the parameters of the plan.

use std::sync::Arc;

use serde_json::{Map, Value, json};
use verbund_client::failure::Failure;
use verbund_model::catalogue::{Offer, Order, OrderName, Parameter, ParameterType, ServicePlan};
use verbund_model::resource::Site;
use verbund_model::view::Kind;
use verbund_model::{Accepted, CatalogueName};
use verbund_operations::services::catalogue;
use verbund_operations::services::order::Found;
use verbund_operations::services::order::customer::{IfAbandoned, OrderSpec, Placing};
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::services::order::request::{OrderRequest, allowed_values};
use verbund_texts::t;
use verbund_view::{numbers, offers, orders as view};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Page, Tone};
use crate::parts::me::Me;
use crate::parts::{heading, line, orders, path, section};
use crate::server::input::Input;

/// All parameters have this field name, in the order of their names. Their own names could be those
/// of other fields.
const PARAMETER: &str = "parameter";

/// Returns the form for a new order.
pub async fn placing(ui: &WebUi, entry: &str, input: &Input) -> Result<Page, Failure> {
    let entry: &CatalogueName = &entry.parse()?;
    let (_, offer) = catalogue::offer(&ui.live, entry, None).await?;
    let here = path("/catalogue", entry.as_str()) + "/order";
    let name = line("name", t!("page-order-name"), t!("page-order-name-hint"));
    let title = t!("page-order-placing", title = offer.title.as_str());
    Ok(page(ui, (title, &here), entry, &offer, input, name, None))
}

/// Returns the form that changes an order, or places it again. It shows what the customer asked for
/// last.
pub async fn changing(ui: &WebUi, name: &str, input: &Input) -> Result<Option<Page>, Failure> {
    let Some(order) = ui.live.one_typed::<Order>(Kind::Order, name) else { return Ok(None) };
    let before = orders::keys(ui, &Me::of(ui)).await?.and_then(|keys| OrderSpec::of(&order, &keys));
    let latest = catalogue::offer(&ui.live, &order.entry, None).await.ok().map(|(_, offer)| offer);
    let offer: Arc<Offer> =
        match latest.clone().filter(|_| input.has("latest") || order.state.is_abandoned()) {
            Some(latest) => latest,
            None => {
                catalogue::offer(
                    &ui.live,
                    &order.entry,
                    Some(verbund_operations::services::order::latest(&order).0),
                )
                .await?
                .1
            }
        };

    let (title, here) =
        (t!("page-order-changing", order = name), path("/orders", name) + "/change");
    let mut page = page(
        ui,
        (title, &here),
        &order.entry,
        &offer,
        input,
        Field::Hidden("existing", name.to_owned()),
        before.as_ref(),
    );
    if let Some(latest) = latest.filter(|latest| latest.version != offer.version) {
        let text = t!("page-order-latest", version = latest.version.to_string());
        page.lead.push(Block::Links(vec![Cell::link(text, here + "?latest=yes")]));
    }
    Ok(Some(page))
}

fn page(
    ui: &WebUi,
    (title, here): (String, &str),
    entry: &CatalogueName,
    offer: &Offer,
    input: &Input,
    name: Field,
    before: Option<&OrderSpec>,
) -> Page {
    let wanted = [Some(input.get("plan")), before.map(|before| before.plan.as_str())];
    let named = |wanted: &str| offer.plans.iter().find(|plan| plan.name.as_str() == wanted);
    // An offer has at least one plan.
    let plan = wanted.into_iter().flatten().find_map(named).unwrap_or(&offer.plans[0]);
    let address = |plan: &ServicePlan| {
        format!(
            "{here}?plan={}&latest={}",
            plan.name,
            if input.has("latest") { "yes" } else { "no" }
        )
    };

    let mut lead = vec![Block::Links(vec![Cell::link(
        offer.title.as_str(),
        path("/catalogue", entry.as_str()),
    )])];
    let missing = orders::missing_key(ui, &Me::of(ui), address(plan));
    if !missing.is_empty() {
        return Page {
            title,
            lead,
            sections: vec![section("key", t!("kind-organisation-keys"), missing)],
            ..Page::default()
        };
    }

    let others = offer.plans.iter().filter(|other| other.name != plan.name);
    let others = others.map(|other| {
        Cell::link(t!("page-order-other-plan", plan = other.name.as_str()), address(other))
    });
    lead.push(Block::Facts(vec![
        (
            t!("column-plan"),
            format!(
                "{}: {}",
                t!(
                    "order-plan-value",
                    plan = plan.name.as_str(),
                    version = offer.version.to_string()
                ),
                plan.summary
            )
            .into(),
        ),
        (t!("offer-prices"), numbers::prices(&plan.prices).into()),
        (t!("offer-terms"), offers::periods(offer.terms).into()),
    ]));
    lead.extend((offer.plans.len() > 1).then(|| Block::Links(others.collect())));

    let is_new = matches!(name, Field::Line { .. });
    let hidden = [
        ("entry", entry.to_string()),
        ("offer", offer.version.to_string()),
        ("plan", plan.name.to_string()),
    ];
    let mut fields: Vec<Field> =
        hidden.into_iter().map(|(name, value)| Field::Hidden(name, value)).chain([name]).collect();
    let request = before.map(|before| before.request.clone()).unwrap_or_default();
    fields.extend(request_fields(plan, &request));
    let sites = ui.live.typed::<Site>(Kind::Site);
    let chosen: std::collections::BTreeSet<String> =
        before.iter().flat_map(|before| &before.consent).map(ToString::to_string).collect();
    // A former member stays in the list while it is chosen. Without it, the list might be empty,
    // which allows all sites.
    let options = sites
        .iter()
        .filter(|site| site.standing.is_member() || chosen.contains(site.name.as_str()));
    let options = options
        .map(|site| {
            (site.name.to_string(), format!("{} ({}, {})", site.name, site.organisation, site.land))
        })
        .collect();
    fields.push(Field::Several {
        name: "consent",
        label: t!("page-order-consent"),
        options,
        chosen,
    });

    let button = if is_new { t!("page-order-place") } else { t!("page-order-send-change") };
    let blocks = vec![
        Block::Text(t!("page-order-sealed-text")),
        Block::Form(Form { action: "/orders".to_owned(), fields, button, ..Form::default() }),
    ];
    Page {
        title,
        lead,
        sections: vec![section("order", t!("order-request"), blocks)],
        still: true,
        ..Page::default()
    }
}

fn request_fields(plan: &ServicePlan, request: &OrderRequest) -> Vec<Field> {
    let values = catalogue::with_defaults(plan, &request.parameters);
    let parameters = plan.parameters.properties.iter();
    let parameters = parameters.map(|(name, one)| {
        parameter_field(name, one, plan.parameters.required.contains(name), values.get(name))
    });

    let optional = |name, label, hint, value: &Option<String>| Field::Line {
        name,
        label,
        hint,
        value: value.clone().unwrap_or_default(),
        required: false,
    };
    let details = [
        optional(
            "authority",
            t!("order-served-authority"),
            t!("page-order-authority-hint"),
            &request.served_authority,
        ),
        optional(
            "leitweg",
            t!("order-leitweg"),
            t!("page-order-leitweg-hint"),
            &request.leitweg_id,
        ),
        optional("reference", t!("order-reference"), String::new(), &request.reference),
        optional("ground", t!("order-ground"), t!("page-order-ground-hint"), &request.ground),
    ];
    parameters.chain(details).collect()
}

fn parameter_field(
    name: &str,
    parameter: &Parameter,
    required: bool,
    value: Option<&Value>,
) -> Field {
    let (label, value) = (
        parameter.title.clone().unwrap_or_else(|| name.to_owned()),
        value.map(view::value).unwrap_or_default(),
    );

    let options: Vec<(String, String)> = match parameter.kind {
        _ if !parameter.choices.is_empty() => {
            parameter.choices.iter().map(|one| (view::value(one), view::value(one))).collect()
        }
        ParameterType::Boolean => {
            vec![("false".to_owned(), t!("word-no")), ("true".to_owned(), t!("word-yes"))]
        }
        _ => {
            let allowed = t!("page-order-enter", allowed = allowed_values(parameter));
            let hint = parameter
                .description
                .as_ref()
                .map_or_else(|| allowed.clone(), |text| format!("{} {allowed}", sentence(text)));
            return Field::Line { name: PARAMETER, label, hint, value, required };
        }
    };

    let none = (!required && parameter.default.is_none()).then(|| (String::new(), "-".to_owned()));
    let label = parameter
        .description
        .as_ref()
        .map_or_else(|| label.clone(), |text| format!("{label} ({text})"));
    Field::Choice {
        name: PARAMETER,
        label,
        options: none.into_iter().chain(options).collect(),
        value,
    }
}

fn sentence(text: &str) -> String {
    format!("{}.", heading(text.trim_end_matches('.')))
}

/// Converts the typed parameters. What is not of its type stays a text, and is refused with the
/// allowed values.
fn parameters(plan: &ServicePlan, form: &Input) -> Map<String, Value> {
    let typed = plan
        .parameters
        .properties
        .iter()
        .zip(form.all(PARAMETER))
        .filter(|(_, text)| !text.is_empty());
    let value = |parameter: &Parameter, text: &str| match parameter.kind {
        ParameterType::Integer => text.parse::<i64>().map_or_else(|_| json!(text), Value::from),
        ParameterType::Boolean => text.parse::<bool>().map_or_else(|_| json!(text), Value::from),
        ParameterType::String => json!(text),
    };
    typed.map(|((name, parameter), text)| (name.clone(), value(parameter, text))).collect()
}

/// Places or changes the order of a submitted form. Returns the path of its page.
pub async fn submit(ui: &WebUi, form: &Input) -> Result<String, Failure> {
    let is_new = form.get("existing").is_empty();
    let name: OrderName = form.get(if is_new { "name" } else { "existing" }).parse()?;
    let (client, mut spec) = (&ui.client, typed_order(ui, form).await?);
    let keys = OrderKeys::open(client).await?;

    let step = if is_new {
        match spec.place(client, &keys, &name, IfAbandoned::PlaceAgain).await? {
            Placing::New(step) => Some(*step),
            Placing::Exists(_) => {
                return Err(Failure::new(t!("page-order-exists", order = name.as_str())));
            }
        }
    } else {
        let found = Found::read(client, &name).await?;
        // The form has no fields for these.
        let before = OrderSpec::of(&found.order, &keys).map(|before| before.request);
        let OrderRequest { export, import, broker, .. } = before.unwrap_or_default();
        spec.request = OrderRequest { export, import, broker, ..spec.request };
        spec.step(client, &keys, &name, Some(&found)).await?
    };

    match step {
        Some(step) => {
            if let Accepted::Changed { version } = ui.write_if(step).await? {
                ui.live.reach(Kind::Order, name.as_str(), version).await;
            }
        }
        None => ui.results.tell(Tone::Info, t!("page-order-unchanged")),
    }
    Ok(path("/orders", name.as_str()))
}

async fn typed_order(ui: &WebUi, form: &Input) -> Result<OrderSpec, Failure> {
    let (entry, version, plan) =
        (form.get("entry").parse()?, Some(form.get("offer").parse()?), form.get("plan").parse()?);
    let (_, offer) = catalogue::offer(&ui.client, &entry, version.as_ref()).await?;

    let text = |field| Some(form.get(field).to_owned()).filter(|text| !text.is_empty());
    let request = OrderRequest {
        parameters: offer.plan(&plan).map(|plan| parameters(plan, form)).unwrap_or_default(),
        served_authority: text("authority"),
        leitweg_id: text("leitweg"),
        reference: text("reference"),
        ground: text("ground"),
        ..OrderRequest::default()
    };
    let consent = form.all("consent").map(str::parse).collect::<Result<_, _>>()?;
    Ok(OrderSpec { customer: None, entry, version, plan, consent, request })
}
