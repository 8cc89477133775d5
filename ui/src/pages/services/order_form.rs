//! The form that places or changes an order. Its fields follow from the parameters of the plan.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_model::CatalogueName;
use verbund_model::catalogue::{Offer, Order, Parameter, ParameterType, ServicePlan};
use verbund_model::resource::{Site, UserRole};
use verbund_model::view::Kind;
use verbund_operations::services::catalogue::{self, Published};
use verbund_operations::services::order::customer::OrderSpec;
use verbund_operations::services::order::request::{OrderRequest, allowed_values};
use verbund_texts::{listed, t};
use verbund_view::orders as view;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Head, Page, Table, Tone};
use crate::parts::shop::Shop;
use crate::parts::{fact_rows, heading, offers, orders, path, section};
use crate::server::input::Input;
use crate::server::shown::Shown;

/// All parameters have this field name, in the order of their names. Their own names could be those
/// of other fields.
pub const PARAMETER: &str = "parameter";
pub const REVIEW: &str = "/orders/review";

/// Names with their values.
pub type Rows = Vec<(String, String)>;

/// What a form is about.
pub struct Subject<'a> {
    pub entry: &'a CatalogueName,
    pub published: &'a Published,
    /// The order that is changed or placed again.
    pub order: Option<&'a Order>,
    /// What its customer has asked for last, if that can be read.
    pub before: Option<&'a OrderSpec>,
}

/// Returns the form for a new order.
pub fn placing(ui: &WebUi, entry: &str, input: &Input) -> Result<Option<Page>, Failure> {
    let shop = Shop::of(ui);
    let Some(card) = shop.card(entry) else { return Ok(None) };
    let published = &shop.published(&card.name, None)?;

    let subject = Subject { entry: &card.name, published, order: None, before: None };
    Ok(Some(page(&shop, &subject, input)))
}

/// Returns the form that changes an order, or places it again. It shows what the customer asked for
/// last.
pub async fn changing(ui: &WebUi, name: &str, input: &Input) -> Result<Option<Page>, Failure> {
    let shop = Shop::of(ui);
    let Some(order) = shop.order(name).map(|found| found.order) else { return Ok(None) };
    let keys = orders::keys(ui, &shop.me).await?;
    let keys = keys.filter(|_| shop.party(&order.customer, &order.provider).is_customer);
    let before = keys.and_then(|keys| OrderSpec::of(&order, &keys));
    before.iter().for_each(|_| ui.note_opened(&order.name));

    let latest = shop.published(&order.entry, None).ok();
    let published =
        &match latest.clone().filter(|_| input.has("latest") || order.state.is_abandoned()) {
            Some(latest) => latest,
            None => shop.published(&order.entry, Some(order.latest().0))?,
        };

    let subject =
        Subject { entry: &order.entry, published, order: Some(&order), before: before.as_ref() };
    let mut page = page(&shop, &subject, input);
    if let Some(latest) = latest.filter(|latest| latest.offer.version != published.offer.version) {
        let text = t!("page-order-latest", version = latest.offer.version.to_string());
        page.head.more.push(Cell::link(text, path("/orders", name) + "/change?latest=yes"));
    }
    Ok(Some(page))
}

impl Subject<'_> {
    /// Returns the address of the form for a plan.
    pub fn address(&self, plan: &ServicePlan) -> String {
        match self.order {
            None => format!("{}/order?plan={}", path("/catalogue", self.entry.as_str()), plan.name),
            Some(order) => {
                let latest =
                    if *order.latest().0 == self.published.offer.version { "no" } else { "yes" };
                format!(
                    "{}/change?plan={}&latest={latest}",
                    path("/orders", order.name.as_str()),
                    plan.name
                )
            }
        }
    }

    /// Returns what the user relies on: the offer, and the order as it is.
    pub fn shown(&self, shop: &Shop<'_>, plan: Option<&ServicePlan>) -> Shown {
        let Published { provider, offer, digest } = self.published;
        let mut all = plan.map(|plan| conditions(offer, plan)).unwrap_or_default();
        all.extend([
            (t!("page-provider"), shop.called(provider)),
            (t!("page-offer-digest"), digest.short().to_string()),
        ]);

        let own = self.before.map(|before| spec_rows(shop, before)).unwrap_or_default();
        all.extend(own.into_iter().map(|(name, value)| (t!("page-of-order", name = name), value)));

        // If the provider finishes a waiting change, the order has other prices and terms.
        all.extend(self.order.map(|order| {
            let (plan, version) = (order.plan.as_str(), order.version.to_string());
            (t!("page-present-plan"), t!("order-plan-value", plan = plan, version = version))
        }));
        Shown::of(all)
    }
}

fn page(shop: &Shop<'_>, subject: &Subject<'_>, input: &Input) -> Page {
    let Subject { entry, published: Published { provider, offer, digest }, order, before } =
        *subject;
    let wanted = [Some(input.get("plan")), before.map(|before| before.plan.as_str())];
    let named = |wanted: &str| offer.plans.iter().find(|plan| plan.name.as_str() == wanted);
    // An offer has at least one plan.
    let plan = wanted.into_iter().flatten().find_map(named).unwrap_or(&offer.plans[0]);

    let title = match order.filter(|order| !order.state.is_abandoned()) {
        Some(order) => t!("page-order-changing", order = order.name.as_str()),
        None => t!("page-order-placing", title = offer.title.as_str()),
    };
    let mut lead = orders::missing_key(shop.ui, &shop.me, subject.address(plan));
    if !shop.me.has(UserRole::CloudServiceKunde) {
        lead = vec![Block::alert(Tone::Info, t!("page-needs-customer-role"))];
    }
    if !lead.is_empty() {
        return Page { title, lead, ..Page::default() };
    }

    let others = offer.plans.iter().filter(|other| other.name != plan.name).map(|other| {
        let text = t!(
            "page-order-other-plan",
            plan = other.name.as_str(),
            summary = other.summary.as_str()
        );
        Cell::link(text, subject.address(other))
    });
    let chosen =
        vec![Block::Facts(offers::rows(conditions(offer, plan))), Block::Links(others.collect())];

    let hidden = [
        ("entry", entry.to_string()),
        ("offer", offer.version.to_string()),
        ("digest", digest.to_string()),
        ("plan", plan.name.to_string()),
    ];
    let mut fields: Vec<Field> =
        hidden.into_iter().map(|(name, value)| Field::Hidden(name, value)).collect();
    fields.push(subject.shown(shop, Some(plan)).field());
    fields.push(match order {
        Some(order) => Field::Hidden("existing", order.name.to_string()),
        None => {
            let (label, hint) = (t!("page-order-name"), t!("page-order-name-hint"));
            Field::Line { name: "name", label, hint, value: free_name(shop, entry), required: true }
        }
    });
    fields.extend(request_fields(
        plan,
        &before.map(|before| before.request.clone()).unwrap_or_default(),
    ));
    fields.extend((!shop.is_internet).then(|| consent_fields(shop, before)).into_iter().flatten());

    let form = Form {
        action: REVIEW.to_owned(),
        fields,
        button: t!("page-order-review"),
        ..Form::default()
    };
    let blocks = vec![Block::Form(form), Block::Text(t!("page-order-sealed-text"))];
    let waits = order.is_some_and(|order| order.wanted.is_some());
    Page {
        title,
        lead: Vec::from_iter(waits.then(|| Block::alert(Tone::Info, t!("page-replaces-change")))),
        head: Head {
            text: t!("page-order-first-step", provider = shop.called(provider)),
            ..Head::default()
        },
        sections: vec![
            section("chosen", t!("page-your-plan"), chosen),
            section("order", t!("page-order-details"), blocks),
        ],
        still: true,
        ..Page::default()
    }
}

/// Suggests a name that neither an order nor a workload has.
fn free_name(shop: &Shop<'_>, entry: &CatalogueName) -> String {
    let own = shop.me.organisation.as_ref().map_or("", |own| own.as_str());
    let first = format!("{:.34}", format!("{own}-{entry}")).trim_end_matches('-').to_owned();
    let is_free = |name: &String| {
        [Kind::Order, Kind::Workload].iter().all(|kind| shop.ui.live.version(*kind, name).is_none())
    };

    let numbered = (2..10_000).map(|number| format!("{first}-{number}"));
    std::iter::once(first.clone()).chain(numbered).find(is_free).unwrap_or_default()
}

fn consent_fields(shop: &Shop<'_>, before: Option<&OrderSpec>) -> [Field; 2] {
    let chosen: BTreeSet<String> =
        before.iter().flat_map(|before| &before.consent).map(ToString::to_string).collect();

    // A former member stays in the list while it is chosen. Without it, the list might be empty,
    // which allows all sites.
    let mut sites = shop.ui.live.typed::<Site>(Kind::Site);
    sites.retain(|site| site.standing.is_member() || chosen.contains(site.name.as_str()));
    let options = sites.iter().map(|site| {
        (
            site.name.to_string(),
            format!("{} ({}, {})", site.name, shop.called(&site.organisation), site.land),
        )
    });

    let label = t!("page-order-consent");
    [
        Field::Group(t!("page-sites")),
        Field::Several { name: "consent", label, options: options.collect(), chosen },
    ]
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
    parameters.chain([Field::Group(t!("page-for-invoice"))]).chain(details).collect()
}

fn parameter_field(
    name: &str,
    parameter: &Parameter,
    required: bool,
    value: Option<&Value>,
) -> Field {
    let (label, value) = (title(name, Some(parameter)), value.map(view::value).unwrap_or_default());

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

fn title(name: &str, parameter: Option<&Parameter>) -> String {
    parameter.and_then(|one| one.title.clone()).unwrap_or_else(|| name.to_owned())
}

/// Returns the plan, its prices and the terms.
pub fn conditions(offer: &Offer, plan: &ServicePlan) -> Rows {
    let name =
        t!("order-plan-value", plan = plan.name.as_str(), version = offer.version.to_string());
    let free = plan.prices.is_empty().then(|| (t!("statement-price"), t!("price-free")));

    let all = [(t!("column-plan"), format!("{name}: {}", plan.summary))].into_iter();
    all.chain(plan.prices.iter().map(offers::price))
        .chain(free)
        .chain(offers::periods(offer.terms))
        .collect()
}

/// Returns a request with the titles of its parameters, and their defaults.
pub fn request_rows(plan: Option<&ServicePlan>, request: &OrderRequest) -> Rows {
    let values = plan.map_or_else(
        || request.parameters.clone(),
        |plan| catalogue::with_defaults(plan, &request.parameters),
    );
    let parameters = values.iter().map(|(name, value)| {
        let text = match value {
            Value::Bool(true) => t!("word-yes"),
            Value::Bool(false) => t!("word-no"),
            other => view::value(other),
        };
        (title(name, plan.and_then(|plan| plan.parameters.properties.get(name))), text)
    });

    let others = fact_rows(view::request(request))
        .into_iter()
        .filter(|(name, _)| *name != t!("offer-parameters"));
    parameters.chain(others.map(|(name, value)| (name, value.text))).collect()
}

/// Returns everything that an order asks for.
pub fn spec_rows(shop: &Shop<'_>, spec: &OrderSpec) -> Rows {
    let offer = shop.published(&spec.entry, spec.version.as_ref()).ok().map(|found| found.offer);
    let plan = offer.as_ref().and_then(|offer| offer.plan(&spec.plan));
    let sites = if spec.consent.is_empty() { t!("order-all-sites") } else { listed(&spec.consent) };

    let mut all =
        offer.as_deref().zip(plan).map(|(offer, plan)| conditions(offer, plan)).unwrap_or_default();
    all.extend(request_rows(plan, &spec.request));
    all.extend((!shop.is_internet).then(|| (t!("order-consent"), sites)));
    all
}

/// Shows two states side by side, and marks what differs.
pub fn compared(before: &Rows, after: &Rows) -> Block {
    let value = |all: &Rows, name: &String| {
        all.iter().find(|(own, _)| own == name).map(|(_, value)| value.clone())
    };
    let gone = before.iter().filter(|(name, _)| value(after, name).is_none());

    let row = |(name, _): &(String, String)| {
        let [old, new] =
            [before, after].map(|all| value(all, name).unwrap_or_else(|| "-".to_owned()));
        let tone = (old != new).then_some(Tone::Info);
        vec![name.as_str().into(), old.into(), Cell { tone, ..new.into() }]
    };
    Block::Table(Table {
        caption: t!("page-order-differences"),
        head: vec![t!("page-what"), t!("page-so-far"), t!("page-afterwards")],
        rows: after.iter().chain(gone).map(row).collect(),
        ..Table::default()
    })
}
