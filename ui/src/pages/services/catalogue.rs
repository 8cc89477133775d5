//! The catalogue of services: search, filters, and a page for each entry.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::OrgName;
use verbund_model::catalogue::{LifeCycle, Offer};
use verbund_model::resource::{Organisation, UserRole};
use verbund_model::view::Kind;
use verbund_operations::documents::yaml::text as yaml;
use verbund_operations::services::catalogue::Entry;
use verbund_operations::services::catalogue::facts::FactSources;
use verbund_texts::{local_of, t};
use verbund_view::{offers, terms};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Page, Section, Table, Tone};
use crate::parts::me::Me;
use crate::parts::{documents, facts, listing, orders, path, search, section};
use crate::server::input::Input;

/// The name of a filter in the address, its label, and the value of an entry.
type Filter = (&'static str, fn() -> String, fn(&Entry) -> &str);

const FILTERS: [Filter; 4] = [
    ("provider", || t!("page-provider"), |entry| entry.provider.as_str()),
    ("zone", || t!("column-zone"), |entry| &entry.zone),
    ("schutzbedarf", || t!("column-schutzbedarf"), |entry| &entry.schutzbedarf),
    ("category", || t!("page-category"), |entry| &entry.category),
];
/// The number of characters after which descriptions are cut in the list.
const SHORT: usize = 160;

/// Returns the organisations that are no longer members. Their entries are hidden.
fn former_members(ui: &WebUi) -> BTreeSet<OrgName> {
    let all = ui.live.typed::<Organisation>(Kind::Organisation);
    all.iter().filter(|one| !one.standing.is_member()).map(|one| one.name.clone()).collect()
}

/// The entries that members offer, by title and with drafts last.
struct Shelf {
    entries: Vec<Arc<Entry>>,
    /// The values that they have for each filter.
    values: [BTreeSet<String>; FILTERS.len()],
}

impl Shelf {
    fn of(ui: &WebUi) -> Self {
        let (mut entries, hidden) =
            (ui.live.typed::<Entry>(Kind::CatalogueEntry), former_members(ui));
        entries.retain(|entry| !hidden.contains(&entry.provider));
        entries.sort_by_cached_key(|entry| (entry.offer.is_none(), entry.title.to_lowercase()));
        let values = FILTERS.map(|(_, _, value)| {
            let mut values = BTreeSet::new();
            values
                .extend(entries.iter().map(|entry| value(entry)).filter(|value| !value.is_empty()));
            values.into_iter().map(str::to_owned).collect()
        });
        Self { entries, values }
    }
}

/// Lists the entries that match the search.
pub fn list(ui: &WebUi, input: &Input) -> Page {
    let shelf = ui.live.derived(
        "catalogue".to_owned(),
        &[Kind::CatalogueEntry, Kind::Organisation],
        || Shelf::of(ui),
    );
    let (mut all, form) = (Vec::from_iter(&shelf.entries), form(&shelf, input));
    let words: Vec<String> =
        input.get("q").to_lowercase().split_whitespace().map(str::to_owned).collect();
    let filters: Vec<_> = FILTERS
        .iter()
        .map(|(name, _, value)| (input.get(name), value))
        .filter(|(wanted, _)| !wanted.is_empty())
        .collect();
    all.retain(|entry| {
        words.iter().all(|word| entry.words.contains(word))
            && filters.iter().all(|(wanted, value)| value(entry) == *wanted)
    });

    let (count, from) = (all.len(), search::first_row(input));
    let row = |entry: &&Arc<Entry>| {
        let state = entry
            .offer
            .as_ref()
            .map_or_else(|| t!("page-draft"), |offer| offers::life_cycle(offer.life_cycle(now())));
        vec![
            Cell::link(entry.title.as_str(), path("/catalogue", entry.name.as_str())),
            shortened(&entry.summary).into(),
            Cell::link(entry.provider.as_str(), path("/people", entry.provider.as_str())),
            state.into(),
        ]
    };
    let table = Table {
        caption: t!("kind-catalogue"),
        head: vec![
            t!("page-offer"),
            t!("page-description"),
            t!("page-provider"),
            t!("column-state"),
        ],
        rows: all.iter().skip(from).take(search::ROWS).map(row).collect(),
        empty: if words.is_empty() && filters.is_empty() {
            t!("page-no-offers")
        } else {
            t!("page-nothing-found")
        },
    };
    let blocks =
        [Block::Table(table)].into_iter().chain(search::further("/catalogue", input, from, count));

    let mut links = orders::areas("/catalogue");
    links.extend(
        Me::of(ui)
            .has(UserRole::CloudServiceAnbieter)
            .then(|| Cell::link(t!("page-new-offer"), "/apply?outline=yes")),
    );
    let sections = vec![section("list", t!("page-count", count = count), blocks.collect())];
    Page {
        title: t!("kind-catalogue"),
        lead: vec![Block::Links(links), form],
        sections,
        ..Page::default()
    }
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(SHORT) {
        Some((end, _)) => format!("{}…", text[..end].trim_end()),
        None => text.to_owned(),
    }
}

/// Returns the search form. It has a filter for each property in which the entries differ.
fn form(shelf: &Shelf, input: &Input) -> Block {
    let (label, value) = (t!("page-words"), input.get("q").to_owned());
    let mut fields =
        vec![Field::Line { name: "q", label, hint: String::new(), value, required: false }];

    for ((name, label, _), values) in FILTERS.into_iter().zip(&shelf.values) {
        if values.len() > 1 || !input.get(name).is_empty() {
            let each = values.iter().map(|value| (value.clone(), terms::name_or_word(name, value)));
            let options = std::iter::once((String::new(), t!("page-all"))).chain(each).collect();
            fields.push(Field::Choice {
                name,
                label: label(),
                options,
                value: input.get(name).to_owned(),
            });
        }
    }

    Block::Form(Form {
        action: "/catalogue".to_owned(),
        kind: FormKind::Search,
        fields,
        button: t!("page-find"),
    })
}

pub async fn one(ui: &WebUi, name: &str) -> Result<Option<Page>, Failure> {
    let Some(entry) = ui.live.one_typed::<Entry>(Kind::CatalogueEntry, name) else {
        return Ok(None);
    };
    let mut lead = vec![Block::Links(vec![Cell::link(t!("kind-catalogue"), "/catalogue")])];
    let is_offered = !former_members(ui).contains(&entry.provider);
    if !is_offered {
        lead.push(Block::alert(
            Tone::Bad,
            t!("page-provider-gone", provider = entry.provider.as_str()),
        ));
    }

    let mut sections = if let Some(offer) = &entry.offer {
        lead.push(Block::Text(offer.summary.clone()));
        offered(ui, &entry, offer, is_offered).await?
    } else {
        lead.push(Block::alert(Tone::Info, t!("page-draft-text")));
        vec![section("facts", t!("page-facts"), vec![draft(ui, &entry)])]
    };

    let mut links = vec![Cell::link(t!("page-as-document"), path("/resources/catalogue", name))];
    if Me::of(ui).organisation.as_ref() == Some(&entry.provider) {
        let editing = documents::editing(Kind::CatalogueEntry, name);
        links.push(Cell::link(t!("page-change-this"), editing.as_str()));
        links.extend(
            entry
                .offer
                .is_none()
                .then(|| Cell::link(t!("page-make-orderable"), editing + "&outline=yes")),
        );
    }
    sections.last_mut().into_iter().for_each(|last| last.blocks.push(Block::Links(links.clone())));
    Ok(Some(Page { title: entry.title.clone(), lead, sections, ..Page::default() }))
}

async fn offered(
    ui: &WebUi,
    entry: &Entry,
    offer: &Offer,
    is_offered: bool,
) -> Result<Vec<Section>, Failure> {
    let known = FactSources::read(&ui.live, Some(&entry.name)).await?.of(entry, offer);

    let mut plans = vec![Block::Table(listing(t!("offer-plans"), offers::plans(offer)))];
    if known.life_cycle != LifeCycle::Orderable {
        plans.push(Block::alert(
            Tone::Info,
            t!("page-not-orderable", state = offers::life_cycle(known.life_cycle)),
        ));
    } else if !Me::of(ui).has(UserRole::CloudServiceKunde) {
        plans.push(Block::Text(t!("page-needs-customer-role")));
    } else if is_offered {
        let options = offer
            .plans
            .iter()
            .map(|plan| (plan.name.to_string(), format!("{}: {}", plan.name, plan.summary)));
        let plan = Field::Choice {
            name: "plan",
            label: t!("column-plan"),
            options: options.collect(),
            value: String::new(),
        };
        let action = path("/catalogue", entry.name.as_str()) + "/order";
        plans.push(Block::Form(Form {
            action,
            kind: FormKind::Search,
            fields: vec![plan],
            button: t!("page-order"),
        }));
    }

    let mut service = facts(offers::service(offer, &known));
    if let Block::Facts(rows) = &mut service {
        // The log has checked that it is a web address.
        let link = rows.iter_mut().filter(|(_, value)| value.text == offer.documentation);
        link.for_each(|(_, value)| value.href = Some(offer.documentation.clone()));
    }
    Ok(vec![
        section("plans", t!("offer-plans"), plans),
        section("facts", t!("page-facts"), vec![service]),
        section(
            "level",
            t!("offer-service-level"),
            vec![facts(offers::service_level(offer, &known))],
        ),
        section("provider", t!("page-provider"), vec![facts(offers::provider(offer, &known))]),
    ])
}

/// Returns all fields of a draft's document.
fn draft(ui: &WebUi, entry: &Entry) -> Block {
    let provider = entry.provider.as_str();
    let mut rows = vec![(t!("page-provider"), Cell::link(provider, path("/people", provider)))];
    if let Some(resource) = ui.live.one(Kind::CatalogueEntry, entry.name.as_str()) {
        let fields = resource.spec["document"].as_object().into_iter().flatten();
        rows.extend(fields.map(|(name, value)| (name.clone(), Cell::from(text(value)))));
        rows.push((t!("column-changed"), local_of(&resource.metadata.changed).into()));
    }
    Block::Facts(rows)
}

/// Formats a value: texts as they are, lists of texts line by line, everything else as YAML.
fn text(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(all) if all.iter().all(Value::is_string) => {
            all.iter().filter_map(Value::as_str).collect::<Vec<_>>().join("\n")
        }
        other => yaml(other).unwrap_or_default().trim_end().to_owned(),
    }
}
