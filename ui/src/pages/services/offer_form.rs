//! The form with which a provider offers a service. It writes the document of the entry, and the
//! delivery file for a running workload.

use serde_json::{Value, json};
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::catalogue::{Category, Offer};
use verbund_model::local::Month;
use verbund_model::resource::{
    Confidentiality, Network, Schutzbedarf, SealedSecret, UserRole, Workload, Zone,
};
use verbund_model::view::{API_VERSION, Kind};
use verbund_model::{CatalogueName, Document, PlanName};
use verbund_operations::documents::yaml;
use verbund_operations::services::order::delivery;
use verbund_texts::t;
use verbund_view::{offers as view, terms as words};

use crate::WebUi;
use crate::html::{Block, Card, Field, Form, Head, Page, Tone};
use crate::pages::documents::editor;
use crate::pages::services::order_steps::number;
use crate::pages::{Done, gone};
use crate::parts::me::Me;
use crate::parts::{offers, section, terms};
use crate::server::input::Input;

/// The number of plans that the form has room for. A document can have more.
const PLANS: usize = 3;

/// Returns the form. The address may name a workload or a draft to take the first values from.
pub fn page(ui: &WebUi, input: &Input) -> Page {
    let title = t!("page-new-offer");
    if !Me::of(ui).has(UserRole::CloudServiceAnbieter) {
        return Page {
            title,
            lead: vec![Block::alert(Tone::Info, t!("page-needs-provider-role"))],
            ..Page::default()
        };
    }

    let workload = ui.live.one_typed::<Workload>(Kind::Workload, input.get("workload"));
    let (wanted, draft) =
        (workload.as_ref().map(|one| &one.spec.requirements), ui.live.card(input.get("name")));
    let name = draft.as_ref().map_or(input.get("workload"), |draft| draft.name.as_str());
    let categories =
        Category::ALL.iter().map(|one| (one.to_string(), view::category(*one))).collect();
    let networks =
        wanted.iter().flat_map(|wanted| &wanted.networks).map(ToString::to_string).collect();

    let mut fields = vec![
        field("name", t!("page-offer-name"), t!("page-offer-name-hint"), name),
        field(
            "title",
            t!("page-offer-title"),
            String::new(),
            draft.as_ref().map_or("", |draft| &draft.title),
        ),
        field(
            "summary",
            t!("page-description"),
            t!("page-offer-summary-hint"),
            draft.as_ref().map_or("", |draft| &draft.summary),
        ),
        Field::Choice {
            name: "category",
            label: t!("page-category"),
            options: categories,
            value: Category::BusinessApplications.to_string(),
        },
        field("version", t!("column-version"), String::new(), "1.0"),
        field(
            "supported",
            t!("page-offer-supported"),
            t!("page-offer-date-hint"),
            &format!("{}-01", Month::of(now()).plus(60)),
        ),
        field("includes", t!("offer-includes"), t!("page-offer-list-hint"), ""),
        field("licences", t!("offer-licences"), t!("page-offer-list-hint"), ""),
        field("exports", t!("offer-export"), t!("page-offer-list-hint"), ""),
        optional(field(
            "subcontractors",
            t!("offer-subcontractors"),
            t!("page-offer-list-hint"),
            "",
        )),
        field("documentation", t!("offer-documentation"), t!("page-offer-address-hint"), ""),
        Field::Group(t!("offer-promises")),
        terms::choice(
            "zone",
            t!("column-zone"),
            Zone::ALL,
            wanted.map_or(Zone::Internal, |one| one.zone),
            input,
        ),
        terms::choice(
            "schutzbedarf",
            t!("column-schutzbedarf"),
            Schutzbedarf::ALL,
            wanted.map_or(Schutzbedarf::Normal, |one| one.schutzbedarf),
            input,
        ),
        terms::choice(
            "confidentiality",
            t!("page-confidentiality"),
            Confidentiality::ALL,
            wanted.map_or(Confidentiality::Internal, |one| one.confidentiality),
            input,
        ),
        Field::Several {
            name: "network",
            label: t!("offer-networks"),
            options: terms::options("network", Network::ALL),
            chosen: networks,
        },
        Field::Group(t!("offer-service-level")),
        field("hours", t!("offer-hours"), String::new(), &t!("page-offer-usual-hours")),
        field("reaction", t!("page-offer-reaction"), String::new(), "60"),
        field("recovery", t!("page-offer-recovery"), String::new(), "240"),
        field("availability", t!("page-offer-availability"), String::new(), "99"),
        field("desk", t!("offer-desk"), t!("page-offer-desk-hint"), ""),
        field("changes", t!("offer-changes"), t!("page-offer-changes-hint"), ""),
        Field::Group(t!("offer-terms")),
        field("minimum", t!("page-offer-minimum"), String::new(), "0"),
        field("notice", t!("page-offer-notice"), String::new(), "30"),
        field("retention", t!("page-offer-retention"), String::new(), "30"),
    ];
    fields.extend((0..PLANS).flat_map(plan_fields));

    let form =
        Form { action: "/offer".to_owned(), fields, button: t!("page-look"), ..Form::default() };
    let sections = vec![section("offer", t!("page-offer"), vec![Block::Form(form)])];
    Page {
        title,
        head: Head { text: t!("page-offer-text"), ..Head::default() },
        sections,
        still: true,
        ..Page::default()
    }
}

fn field(name: &'static str, label: String, hint: String, value: &str) -> Field {
    Field::Line { name, label, hint, value: value.to_owned(), required: true }
}

fn optional(mut field: Field) -> Field {
    if let Field::Line { required, .. } = &mut field {
        *required = false;
    }
    field
}

fn plan_fields(position: usize) -> [Field; 6] {
    let needed = |field| if position == 0 { field } else { optional(field) };
    let options = vec![
        ("automatic".to_owned(), t!("offer-automatic")),
        ("manual".to_owned(), t!("offer-manual")),
    ];

    [
        Field::Group(t!("page-plan-name", plan = position + 1)),
        needed(field(
            "plan",
            t!("column-name"),
            t!("page-offer-plan-hint"),
            if position == 0 { "standard" } else { "" },
        )),
        needed(field("plan-summary", t!("page-description"), String::new(), "")),
        optional(field("month", t!("page-offer-month"), String::new(), "")),
        optional(field("once", t!("page-offer-once"), String::new(), "")),
        Field::Choice {
            name: "approval",
            label: t!("offer-approval"),
            options,
            value: "manual".to_owned(),
        },
    ]
}

/// Shows the entry as customers will see it, with the form that publishes it.
pub async fn look(ui: &WebUi, form: &Input) -> Result<Page, Failure> {
    let name = form.parse::<CatalogueName>("name").ok();
    let own = Me::of(ui).organisation;
    if ui
        .live
        .card(form.get("name"))
        .is_some_and(|card| card.offered.is_some() || own.as_ref() != Some(&card.provider))
    {
        form.add_fault("name", 0, t!("page-offer-exists"));
    }
    let document = document(form);
    form.check_faults()?;

    let spec = json!({ "organisation": own, "schemaVersion": Offer::SCHEMA, "document": document });
    let entry = json!({ "apiVersion": API_VERSION, "kind": Kind::CatalogueEntry, "metadata": { "name": name }, "spec": spec });
    editor::preview(ui, &yaml::text(&entry)?).await
}

/// Returns the document of the offer, and blames the wrong fields.
fn document(form: &Input) -> Value {
    let list = |name| {
        form.get(name).split(',').map(str::trim).filter(|one| !one.is_empty()).collect::<Vec<_>>()
    };
    let whole = |name| {
        let fault = |_: &_| form.add_fault(name, 0, t!("page-whole-number"));
        form.get(name).parse::<u16>().inspect_err(fault).ok()
    };
    if !["https://", "http://"].iter().any(|start| form.get("documentation").starts_with(start)) {
        form.add_fault("documentation", 0, t!("page-offer-address-hint"));
    }

    json!({
        "title": form.get("title"),
        "summary": form.get("summary"),
        "category": form.get("category"),
        "version": form.parse::<verbund_model::catalogue::OfferVersion>("version").ok(),
        "orderableFrom": format!("{}-01", Month::of(now())),
        "supportedUntil": form.date("supported").ok(),
        "includes": list("includes"),
        "promises": {
            "zone": form.get("zone"),
            "schutzbedarf": form.get("schutzbedarf"),
            "confidentiality": form.get("confidentiality"),
            "stage": "production",
            "networks": form.all("network").collect::<Vec<_>>(),
        },
        "dependsOn": [],
        "subcontractors": list("subcontractors"),
        "licences": list("licences"),
        "exportFormats": list("exports"),
        "documentation": form.get("documentation"),
        "service": {
            "hours": form.get("hours"),
            "reactionMinutes": whole("reaction"),
            "recoveryMinutes": whole("recovery"),
            "availability": number(form, "availability", 0).ok(),
        },
        "support": { "desk": form.get("desk"), "changes": form.get("changes") },
        "terms": { "minimumMonths": whole("minimum"), "noticeDays": whole("notice"), "retentionDays": whole("retention") },
        "plans": (0..PLANS).filter_map(|position| plan(form, position)).collect::<Vec<_>>(),
    })
}

/// Returns `None` if the fields of a plan are empty.
fn plan(form: &Input, position: usize) -> Option<Value> {
    let text = |name| form.all(name).nth(position).unwrap_or_default();
    if position > 0
        && ["plan", "plan-summary", "month", "once"].iter().all(|name| text(name).is_empty())
    {
        return None;
    }

    if text("plan").parse::<PlanName>().is_err() {
        form.add_fault("plan", position, t!("page-offer-plan-hint"));
    }
    if text("plan-summary").is_empty() {
        form.add_fault("plan-summary", position, t!("page-offer-plan-summary"));
    }
    let units = ["once", "month"].into_iter().filter(|unit| !text(unit).is_empty());
    let prices: Vec<Value> = units
        .map(|unit| json!({ "unit": unit, "euros": number(form, unit, position).ok() }))
        .collect();
    Some(
        json!({ "name": text("plan"), "summary": text("plan-summary"), "approval": text("approval"), "prices": prices }),
    )
}

/// Shows the document of an entry as customers see it. Empty for a draft.
pub fn preview(spec: &Value) -> Vec<Block> {
    let offer = Document::from_value(&spec["document"]).and_then(|document| Offer::read(&document));
    let Some(offer) = offer else { return Vec::new() };

    let promises = &offer.promises;
    let card = Card {
        icon: Some(offers::icon(offer.category.as_str())),
        title: offer.title.as_str().into(),
        by: words::described(
            promises.zone,
            promises.schutzbedarf,
            promises.confidentiality,
            promises.stage,
        ),
        text: offer.summary.clone(),
        facts: offers::periods(offer.terms).into(),
        ..Card::default()
    };
    let cards = [card].into_iter().chain(offers::plans(&offer, |_| None)).collect();
    vec![Block::Text(t!("page-offer-as-seen")), Block::Cards(cards)]
}

/// Returns the form for the delivery file of an entry, if the user has a workload to copy.
pub fn delivery_form(ui: &WebUi, entry: &str) -> Option<Block> {
    let (own, mut all) = (Me::of(ui).organisation?, ui.live.typed::<Workload>(Kind::Workload));
    all.retain(|one| {
        one.organisation == own && ui.live.version(Kind::Order, one.name.as_str()).is_none()
    });
    let options: Vec<_> =
        all.iter().map(|one| (one.name.to_string(), one.name.to_string())).collect();
    options.first()?;

    let workload = Field::Choice {
        name: "workload",
        label: t!("page-delivery-workload"),
        options,
        value: entry.to_owned(),
    };
    let fields = vec![Field::Hidden("entry", entry.to_owned()), workload];
    let form = Form {
        action: "/offer/delivery".to_owned(),
        fields,
        button: t!("page-delivery-save"),
        ..Form::default()
    };
    Some(Block::Details(
        t!("page-delivery"),
        vec![Block::Text(t!("page-delivery-text")), Block::Form(form)],
    ))
}

pub async fn delivery_file(ui: &WebUi, form: &Input) -> Result<Done, Failure> {
    let workload = ui.live.with_manifests(form.get("workload")).await?.ok_or_else(gone)?;
    let secrets = ui.live.typed_below::<SealedSecret>(Kind::Secret, &format!("{}.", workload.name));

    let text = yaml::text(&delivery::outline(&form.parse("entry")?, &workload, &secrets))?;
    Ok(Done::File { name: "delivery.yaml".to_owned(), content: text.into_bytes() })
}
