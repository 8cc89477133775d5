//! The catalogue of services: search, filters, and a page for each offer.

use std::collections::BTreeSet;
use std::rc::Rc;

use serde_json::Value;
use verbund_model::view::{Kind, Resource};
use verbund_operations::yaml::text as yaml;
use verbund_texts::{local_of, t};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, Page, Table};
use crate::parts::{documents, path, search, section};
use crate::server::input::Input;

/// The filters in addition to search words: the name in the address, and the German and English names of the field in documents.
const FILTERS: [(&str, &[&str]); 3] =
    [("zone", &["zone"]), ("schutzbedarf", &["schutzbedarf"]), ("category", &["kategorie", "category"])];
/// The number of characters after which descriptions are cut in the list.
const SHORT: usize = 160;

/// Returns the text of the first field with one of these names.
fn field_text<'a>(offer: &'a Resource, names: &[&str]) -> Option<&'a str> {
    let document = offer.spec["document"].as_object()?;
    let found = document.iter().find(|(name, _)| names.iter().any(|wanted| name.eq_ignore_ascii_case(wanted)));
    found.and_then(|(_, value)| value.as_str())
}

fn title(offer: &Resource) -> &str {
    field_text(offer, &["titel", "title", "name", "bezeichnung"]).unwrap_or(&offer.metadata.name)
}

fn description(offer: &Resource) -> &str {
    field_text(offer, &["kurzbeschreibung", "beschreibung", "summary", "description"]).unwrap_or_default()
}

fn provider(offer: &Resource) -> &str {
    offer.spec["organisation"].as_str().unwrap_or_default()
}

/// Lists the offers that match the search.
pub fn list(ui: &WebUi, input: &Input) -> Page {
    let mut all = ui.live.every(Kind::CatalogueEntry);
    let form = form(&all, input);
    let words: Vec<String> = input.get("q").to_lowercase().split_whitespace().map(str::to_owned).collect();
    all.retain(|offer| {
        let text = format!("{} {}", offer.metadata.name, offer.spec).to_lowercase();
        let fits = |(name, fields): &(&str, &[&str])| {
            let wanted = input.get(name);
            wanted.is_empty() || field_text(offer, fields) == Some(wanted)
        };
        let provider = input.get("provider");
        words.iter().all(|word| text.contains(word))
            && FILTERS.iter().all(fits)
            && (provider.is_empty() || self::provider(offer) == provider)
    });
    all.sort_by_cached_key(|offer| title(offer).to_lowercase());
    let (count, from) = (all.len(), search::first_row(input));
    let row = |offer: &Rc<Resource>| {
        let provider = provider(offer);
        vec![
            Cell::link(title(offer), path("/catalogue", &offer.metadata.name)),
            shortened(description(offer)).into(),
            Cell::link(provider, path("/people", provider)),
            local_of(&offer.metadata.changed).into(),
        ]
    };
    let is_asked = !words.is_empty()
        || !input.get("provider").is_empty()
        || FILTERS.iter().any(|(name, _)| !input.get(name).is_empty());
    let table = Table {
        caption: t!("kind-catalogue"),
        head: vec![t!("page-offer"), t!("page-description"), t!("page-provider"), t!("column-changed")],
        rows: all.iter().skip(from).take(search::ROWS).map(row).collect(),
        empty: if is_asked { t!("page-nothing-found") } else { t!("page-no-offers") },
    };
    let mut blocks = vec![Block::Table(table)];
    blocks.extend(search::further("/catalogue", input, from, count));
    let new = Block::Links(vec![Cell::link(t!("page-new-offer"), "/apply")]);
    let sections = vec![section("list", t!("page-count", count = count), blocks)];
    Page { title: t!("kind-catalogue"), lead: vec![form, new], sections, ..Page::default() }
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(SHORT) {
        Some((end, _)) => format!("{}…", text[..end].trim_end()),
        None => text.to_owned(),
    }
}

/// Returns the search form. It has a filter for each property in which the offers differ.
fn form(all: &[Rc<Resource>], input: &Input) -> Block {
    let line = Field::Line {
        name: "q",
        label: t!("page-words"),
        hint: String::new(),
        value: input.get("q").to_owned(),
        required: false,
    };
    let mut fields = vec![line];
    let mut choice = |name: &'static str, label: String, values: BTreeSet<&str>| {
        if values.len() > 1 || !input.get(name).is_empty() {
            let each = values.into_iter().map(|value| (value.to_owned(), value.to_owned()));
            let options = std::iter::once((String::new(), t!("page-all"))).chain(each).collect();
            fields.push(Field::Choice { name, label, options, value: input.get(name).to_owned() });
        }
    };
    choice("provider", t!("page-provider"), all.iter().map(|offer| provider(offer)).collect());
    for (name, fields) in FILTERS {
        let label = match name {
            "zone" => t!("column-zone"),
            "schutzbedarf" => t!("column-schutzbedarf"),
            _ => t!("page-category"),
        };
        choice(name, label, all.iter().filter_map(|offer| field_text(offer, fields)).collect());
    }
    Block::Form(Form { action: "/catalogue".to_owned(), asks: true, fields, button: t!("page-find"), grave: false })
}

/// Shows an offer with all fields of its document.
pub fn one(ui: &WebUi, name: &str) -> Option<Page> {
    let offer = ui.live.one(Kind::CatalogueEntry, name)?;
    let document = offer.spec["document"].as_object().cloned().unwrap_or_default();
    let provider = provider(&offer);
    let mut rows = vec![(t!("page-provider"), Cell::link(provider, path("/people", provider)))];
    rows.extend(document.iter().map(|(name, value)| (name.clone(), Cell::from(text(value)))));
    rows.push((t!("column-changed"), local_of(&offer.metadata.changed).into()));
    let links = vec![
        Cell::link(t!("page-change-this"), documents::editing(Kind::CatalogueEntry, name)),
        Cell::link(t!("page-as-document"), path("/resources/catalogue", name)),
    ];
    let sections = vec![section("facts", t!("page-facts"), vec![Block::Facts(rows), Block::Links(links)])];
    let back = Cell::link(t!("kind-catalogue"), "/catalogue");
    let title = title(&offer).to_owned();
    Some(Page { title, lead: vec![Block::Links(vec![back])], sections, ..Page::default() })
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
