//! Checks the form of an order, shows what it binds the customer to, and submits it.

use serde_json::{Map, Value, json};
use verbund_client::failure::Failure;
use verbund_client::{Change, now};
use verbund_model::catalogue::{
    Approval, Decimal, Offer, OfferVersion, OrderName, Parameter, ParameterType, ServicePlan, Unit,
};
use verbund_model::resource::UserRole;
use verbund_model::view::Kind;
use verbund_model::{CatalogueName, Hash};
use verbund_operations::services::catalogue::Published;
use verbund_operations::services::order::customer::{IfAbandoned, OrderSpec, Placing};
use verbund_operations::services::order::key::OrderKeys;
use verbund_operations::services::order::request::{OrderRequest, allowed_values, is_leitweg_id};
use verbund_operations::services::order::{Found, ending};
use verbund_texts::{local, t};
use verbund_view::numbers;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Head, Page, Tone};
use crate::pages::services::order_form::{self, PARAMETER, REVIEW, Subject};
use crate::pages::{Done, gone};
use crate::parts::shop::Shop;
use crate::parts::{heading, offers, path, section};
use crate::server::input::Input;
use crate::server::refused::{self, Submitted, with_failure};
use crate::server::shown::{self, Shown};

/// The fields that the review passes on.
const FIELDS: [&str; 14] = [
    "entry",
    "offer",
    "digest",
    "plan",
    "name",
    "existing",
    PARAMETER,
    "authority",
    "leitweg",
    "reference",
    "ground",
    "consent",
    shown::FIELD,
    refused::INITIAL,
];
/// The review's field with a hash of what gives the other fields their meaning.
const BASIS: &str = "basis";

/// A form without mistakes.
struct Checked {
    name: OrderName,
    spec: OrderSpec,
    published: Published,
    plan: ServicePlan,
    /// The running order that it changes, and its present plan and settings.
    running: Option<(Found, Option<OrderSpec>)>,
    changes_only_consent: bool,
    /// `None` if the order is like this already.
    step: Option<Change>,
    /// The address of the form.
    address: String,
    basis: String,
}

/// A form whose offer or order is no longer as it was shown.
struct Stale {
    /// Names each difference.
    failure: Failure,
    /// The same input for the present offer. `None` if the user has to look at its fields again.
    renewed: Option<Input>,
    /// The address of the form.
    address: String,
}

/// Returns a hash of the plan's parameters, whose fields have only positions, and of what the
/// customer asked for last, which a colleague may change.
fn basis(shop: &Shop<'_>, subject: &Subject<'_>, plan: &ServicePlan) -> String {
    let names: Vec<_> = plan.parameters.properties.keys().collect();
    let before = subject.before.map(|before| order_form::spec_rows(shop, before));
    verbund_identity::sha256(json!([names, before]).to_string().as_bytes()).to_string()
}

impl Stale {
    fn of(
        shop: &Shop<'_>,
        subject: &Subject<'_>,
        plan: Option<&ServicePlan>,
        form: &Input,
    ) -> Option<Self> {
        let failure = Shown::check(form, || subject.shown(shop, plan)).err()?;
        let Published { offer, digest, .. } = subject.published;

        let same = plan.filter(|plan| basis(shop, subject, plan) == form.get(BASIS));
        let renewed = same.map(|_| {
            (form.with("offer", offer.version.to_string()).with("digest", digest.to_string()))
                .with(shown::FIELD, subject.shown(shop, plan).text())
        });
        // An offer has at least one plan.
        Some(Self { failure, renewed, address: subject.address(plan.unwrap_or(&offer.plans[0])) })
    }

    /// Shows the new summary, or else the form, with the differences. Either can be submitted.
    async fn show(self, ui: &WebUi, form: &Input) -> Done {
        if let Some(renewed) = &self.renewed
            && let Ok(page) = review(ui, renewed).await
        {
            return with_failure(page, form, &self.failure).into();
        }
        let refused = Submitted::refused(REVIEW, form.clone(), &self.failure);
        Done::Redirect(ui.answers.keep_input(&self.address, refused))
    }
}

/// Fails with all mistakes of a form.
async fn check(shop: &Shop<'_>, form: &Input) -> Result<Result<Checked, Stale>, Failure> {
    if !shop.me.has(UserRole::CloudServiceKunde) {
        return Err(Failure::usage(t!("page-needs-customer-role")));
    }

    let (client, entry, version): (_, CatalogueName, OfferVersion) =
        (&shop.ui.client, form.parse("entry")?, form.parse("offer")?);
    let keys = OrderKeys::open(client).await?;
    let existing = match form.get("existing") {
        "" => None,
        name => Some(shop.current(&name.parse()?).await?.ok_or_else(gone)?),
    };
    let order = existing.as_ref().map(|found| &found.order);
    let before = order.and_then(|order| OrderSpec::of(order, &keys));

    let is_running = order.is_some_and(|order| !order.state.is_abandoned());
    let published = shop.published(&entry, is_running.then_some(&version))?;
    let subject = Subject { entry: &entry, published: &published, order, before: before.as_ref() };
    let plan = published.offer.plan(&form.parse("plan")?);
    if let Some(stale) = Stale::of(shop, &subject, plan, form) {
        return Ok(Err(stale));
    }
    let plan = plan.ok_or_else(gone)?.clone();

    let name = match order {
        Some(order) => Some(order.name.clone()),
        None => new_name(shop, form),
    };
    let kept = before.as_ref().map(|before| before.request.clone()).unwrap_or_default();
    let request = request(&plan, form, kept);
    form.check_faults()?;

    let consent = match &before {
        // That form has no field for it.
        Some(before) if shop.is_internet => before.consent.clone(),
        _ => form.all("consent").map(str::parse).collect::<Result<_, _>>()?,
    };
    let (name, offer) = (name.ok_or_else(gone)?, form.get("digest").parse::<Hash>().ok());
    let (version, address) = (Some(version), subject.address(&plan));
    let basis = basis(shop, &subject, &plan);
    let spec = OrderSpec {
        customer: None,
        entry: entry.clone(),
        version,
        offer,
        plan: plan.name.clone(),
        consent,
        request,
    };

    let step = if existing.is_some() {
        spec.step(client, &keys, &name, existing.as_ref()).await?
    } else {
        let known = shop.current(&name).await?;
        match spec.place_over(client, &keys, &name, known.as_ref(), IfAbandoned::PlaceAgain).await?
        {
            Placing::New(step) => Some(*step),
            Placing::Exists(_) => {
                return Err(form.blame(
                    "name",
                    Failure::usage(t!("page-order-exists", order = name.as_str())),
                ));
            }
        }
    };

    let changes_only_consent =
        order.is_some_and(|order| is_running && spec.changes_only_consent(order, &keys));
    let present = order.and_then(|order| OrderSpec::present(order, &keys));
    let running = existing.filter(|_| is_running).map(|found| (found, present));
    Ok(Ok(Checked {
        name,
        spec,
        published,
        plan,
        running,
        changes_only_consent,
        step,
        address,
        basis,
    }))
}

/// Returns the name of a new order, or blames its field.
fn new_name(shop: &Shop<'_>, form: &Input) -> Option<OrderName> {
    let Ok(name) = form.get("name").parse::<OrderName>() else {
        form.add_fault("name", 0, t!("page-order-name-form"));
        return None;
    };

    let is_again = shop.order(name.as_str()).is_some_and(|Found { order, .. }| {
        order.state.is_abandoned() && shop.party(&order.customer, &order.provider).is_customer
    });
    let is_taken = [Kind::Order, Kind::Workload]
        .iter()
        .any(|kind| shop.ui.live.version(*kind, name.as_str()).is_some());
    if is_taken && !is_again {
        form.add_fault("name", 0, t!("page-order-exists", order = name.as_str()));
    }
    Some(name)
}

/// Reads the request, and blames the wrong fields. What the form has no fields for comes from `kept`.
fn request(plan: &ServicePlan, form: &Input, kept: OrderRequest) -> OrderRequest {
    let mut parameters = Map::new();
    for (position, (name, parameter)) in plan.parameters.properties.iter().enumerate() {
        let typed = form.all(PARAMETER).nth(position).filter(|text| !text.is_empty());
        let value = typed.map(|text| value(parameter, text));

        let is_needed = plan.parameters.required.contains(name) && parameter.default.is_none();
        if value.as_ref().map_or(is_needed, |value| !parameter.allows(value)) {
            let label = parameter.title.as_deref().unwrap_or(name);
            form.add_fault(
                PARAMETER,
                position,
                format!("{label}: {}", t!("page-order-enter", allowed = allowed_values(parameter))),
            );
        }
        // A default that the user has not touched is no change.
        let is_untouched = value == parameter.default
            && !kept.parameters.contains_key(name)
            && !form.get("existing").is_empty();
        parameters.extend(
            value
                .filter(|_| !is_untouched || plan.parameters.required.contains(name))
                .map(|value| (name.clone(), value)),
        );
    }

    let text = |field| Some(form.get(field).to_owned()).filter(|text| !text.is_empty());
    if text("leitweg").is_some_and(|id| !is_leitweg_id(&id)) {
        form.add_fault("leitweg", 0, t!("page-leitweg-form"));
    }
    OrderRequest {
        parameters,
        served_authority: text("authority"),
        leitweg_id: text("leitweg"),
        reference: text("reference"),
        ground: text("ground"),
        ..kept
    }
}

/// What is not of the parameter's type stays a text, and is not allowed.
fn value(parameter: &Parameter, text: &str) -> Value {
    match parameter.kind {
        ParameterType::Integer => text.parse::<i64>().map_or_else(|_| json!(text), Value::from),
        ParameterType::Boolean => text.parse::<bool>().map_or_else(|_| json!(text), Value::from),
        ParameterType::String => json!(text),
    }
}

/// Returns the page on which the customer confirms an order or a change.
pub async fn review(ui: &WebUi, form: &Input) -> Result<Page, Failure> {
    let shop = Shop::of(ui);
    let checked = check(&shop, form).await?.map_err(|stale| stale.failure)?;
    let Checked { name, spec, published: Published { provider, offer, .. }, plan, running, .. } =
        &checked;
    if checked.step.is_none() {
        return Err(Failure::usage(t!("page-order-unchanged")));
    }

    let after = order_form::spec_rows(&shop, spec);
    let (summary, button) = if let Some((_, before)) = running {
        let before = before.as_ref().map(|before| order_form::spec_rows(&shop, before));
        (order_form::compared(&before.unwrap_or_default(), &after), t!("page-order-send-change"))
    } else {
        let first = [
            (t!("page-order-name"), name.to_string()),
            (t!("page-provider"), shop.called(provider)),
        ];
        (Block::Facts(offers::rows(first.into_iter().chain(after))), t!("page-order-place"))
    };

    let fields = FIELDS
        .iter()
        .flat_map(|name| form.all(name).map(|value| Field::Hidden(name, value.to_owned())))
        .chain([Field::Hidden(BASIS, checked.basis.clone())]);
    let confirm =
        Form { action: "/orders".to_owned(), fields: fields.collect(), button, ..Form::default() };
    let input = Submitted { action: REVIEW.to_owned(), input: form.clone(), refusal: None };
    let back = Cell::link(t!("page-order-edit"), ui.answers.keep_input(&checked.address, input));

    let lines = consequences(&shop, &checked).into_iter().map(Cell::from).collect();
    let notes = Block::Alert { tone: Tone::Info, title: t!("page-what-follows"), lines };
    let activated = running.as_ref().map(|(found, _)| found.order.activated.unwrap_or_else(now));
    Ok(Page {
        title: t!("page-order-reviewing", title = offer.title.as_str()),
        head: Head {
            text: t!("page-order-second-step"),
            figures: totals(offer, plan, activated),
            ..Head::default()
        },
        sections: vec![section(
            "review",
            t!("page-your-order"),
            vec![summary, notes, Block::Form(confirm), Block::Links(vec![back])],
        )],
        ..Page::default()
    })
}

/// Returns the monthly price, the earliest end, and what it costs at least until then. `activated` is
/// `None` for a new order.
fn totals(offer: &Offer, plan: &ServicePlan, activated: Option<u64>) -> Vec<(String, Cell)> {
    let (now, monthly) = (now(), plan.price(Unit::Month).unwrap_or_default());
    let end = offer.terms.end(activated.unwrap_or(now), now);
    let once = plan.price(Unit::Once).filter(|_| activated.is_none()).unwrap_or_default();
    let least: Decimal = [once, ending::cost_between(monthly, now, end)].into_iter().sum();

    offers::rows([
        (heading(&t!("page-price-monthly")), numbers::euros(monthly)),
        (t!("page-earliest-end"), if end > now { local(end) } else { t!("page-any-time") }),
        (t!("page-least-costs"), numbers::euros(least)),
    ])
}

/// Says what happens after the click.
fn consequences(shop: &Shop<'_>, checked: &Checked) -> Vec<String> {
    let Checked { spec, published: Published { provider, offer, .. }, plan, running, .. } = checked;
    let order = running.as_ref().map(|(found, _)| &found.order);
    let provider = shop.called(order.map_or(provider, |order| &order.provider));

    let binds = order.is_some_and(|order| {
        let present = shop.published(&order.entry, Some(&order.version));
        present.is_ok_and(|present| present.offer.binds(order, (offer, &plan.name), now()))
    });
    let start = match plan.approval {
        _ if checked.changes_only_consent => None,
        _ if binds => Some(t!("page-next-bound", provider = provider)),
        Approval::Manual => Some(t!("page-next-approval", provider = provider)),
        Approval::Automatic => Some(t!("page-next-at-once", provider = provider)),
    };

    let is_used = plan
        .prices
        .iter()
        .any(|price| !matches!(Unit::named(&price.unit), Some(Unit::Once | Unit::Month)));
    let others = [
        order.and_then(|order| order.wanted.as_ref()).map(|_| match checked.changes_only_consent {
            true => t!("page-change-still-waits"),
            false => t!("page-replaces-change"),
        }),
        order.is_some_and(|order| order.consent != spec.consent).then(|| t!("page-next-consent")),
        (order.is_some() && plan.price(Unit::Once).is_some()).then(|| t!("page-next-no-set-up")),
        is_used.then(|| t!("page-next-usage")),
        Some(t!("page-next-net")),
    ];
    start.into_iter().chain(others.into_iter().flatten()).collect()
}

/// Places or changes the order of a submitted form, and leads to its page.
pub async fn submit(ui: &WebUi, form: &Input) -> Result<Done, Failure> {
    let Checked { name, running, step, .. } = match check(&Shop::of(ui), form).await? {
        Ok(checked) => checked,
        Err(stale) => return Ok(stale.show(ui, form).await),
    };

    match step {
        Some(step) => {
            let accepted = ui.write_if(step).await?;
            ui.live.reach_accepted(Kind::Order, name.as_str(), &accepted).await;
            ui.results.tell(
                Tone::Good,
                if running.is_some() { t!("page-done-change") } else { t!("page-done-order") },
            );
        }
        None => ui.results.tell(Tone::Info, t!("page-order-unchanged")),
    }
    Ok(Done::Redirect(path("/orders", name.as_str())))
}
