//! The catalogue of services: search, filters, and a page for each entry.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_model::OrgName;
use verbund_model::catalogue::{LifeCycle, Offer, ServicePlan};
use verbund_model::resource::{Organisation, UserRole};
use verbund_model::view::Kind;
use verbund_operations::documents::yaml::text as yaml;
use verbund_operations::services::catalogue::facts::{FactSources, Facts};
use verbund_operations::services::catalogue::{Card, Entry};
use verbund_texts::{listed, local_of, t};
use verbund_view::{numbers, offers as view, terms};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Head, Page, Section, Tone};
use crate::pages::services::offer_form;
use crate::parts::shop::Shop;
use crate::parts::{documents, fact_rows, facts, heading, offers, orders, path, search, section};
use crate::server::input::Input;

/// The name of a filter in the address, its label, and the values of an entry.
type Filter = (&'static str, fn() -> String, fn(&Card) -> Vec<&str>);

const FILTERS: [Filter; 5] = [
    ("category", || t!("page-category"), |entry| vec![&entry.category]),
    ("schutzbedarf", || t!("column-schutzbedarf"), |entry| vec![&entry.schutzbedarf]),
    (
        "network",
        || t!("offer-networks"),
        |entry| {
            entry
                .offered
                .iter()
                .flat_map(|offered| &offered.networks)
                .map(|one| one.as_str())
                .collect()
        },
    ),
    ("provider", || t!("page-provider"), |entry| vec![entry.provider.as_str()]),
    ("zone", || t!("column-zone"), |entry| vec![&entry.zone]),
];

/// Returns the organisations that are no longer members. Their entries are hidden.
fn former_members(ui: &WebUi) -> BTreeSet<OrgName> {
    let all = ui.live.typed::<Organisation>(Kind::Organisation);
    all.iter().filter(|one| !one.standing.is_member()).map(|one| one.name.clone()).collect()
}

/// The entries of members that the user sees, by title and with drafts last.
struct Shelf {
    entries: Vec<Arc<Card>>,
    /// The values that they have for each filter.
    values: [BTreeSet<String>; FILTERS.len()],
}

impl Shelf {
    fn of(shop: &Shop<'_>) -> Arc<Self> {
        let (live, kinds) = (&shop.ui.live, &[Kind::CatalogueEntry, Kind::Organisation]);

        live.derived(format!("catalogue of {}", shop.key()), kinds, || {
            let (mut entries, hidden) = (live.cards(), former_members(shop.ui));
            entries.retain(|entry| !hidden.contains(&entry.provider) && shop.shows_card(entry));
            entries
                .sort_by_cached_key(|entry| (entry.offered.is_none(), entry.title.to_lowercase()));

            let values = FILTERS.map(|(_, _, values)| {
                let all: BTreeSet<&str> = entries.iter().flat_map(|entry| values(entry)).collect();
                all.into_iter().filter(|value| !value.is_empty()).map(str::to_owned).collect()
            });
            Self { entries, values }
        })
    }
}

/// Returns the entries that contain all words of a search. Their category counts in the user's
/// language, too.
pub fn find(shop: &Shop<'_>, wanted: &str) -> Vec<Arc<Card>> {
    let (shelf, wanted) = (Shelf::of(shop), wanted.to_lowercase());
    let mut all = shelf.entries.clone();

    for word in wanted.split_whitespace() {
        let is_named = |category: &&String| {
            terms::name_or_word("category", category).to_lowercase().contains(word)
        };
        let categories: Vec<&String> = shelf.values[0].iter().filter(is_named).collect();
        let finder = memchr::memmem::Finder::new(word);
        all.retain(|entry| {
            finder.find(entry.words.as_bytes()).is_some() || categories.contains(&&entry.category)
        });
    }
    all
}

/// Lists the entries that match the search.
pub fn list(ui: &WebUi, input: &Input) -> Page {
    let shop = Shop::of(ui);
    let (shelf, mut all) = (Shelf::of(&shop), find(&shop, input.get("q")));
    for (name, _, values) in FILTERS.into_iter().filter(|(name, ..)| !input.get(name).is_empty()) {
        let wanted = input.get(name);
        all.retain(|entry| values(entry).contains(&wanted));
    }

    let (count, from) = (all.len(), search::first_row(input));
    let cards = all.iter().skip(from).take(search::ROWS).map(|entry| offers::card(&shop, entry));
    let mut blocks = match (count, shelf.entries.len()) {
        (_, 0) => vec![Block::Text(t!("page-no-offers"))],
        (0, _) => {
            let all = Cell::link(t!("page-whole-catalogue"), "/catalogue");
            vec![Block::Text(t!("page-nothing-found")), Block::Links(vec![all])]
        }
        _ => vec![Block::Cards(cards.collect())],
    };
    blocks.extend(search::further("/catalogue", input, from, count));

    let action = shop
        .me
        .has(UserRole::CloudServiceAnbieter)
        .then(|| Cell::link(t!("page-new-offer"), "/offer"));
    Page {
        title: t!("kind-catalogue"),
        head: Head { text: t!("page-catalogue-text"), action, ..Head::default() },
        lead: orders::areas(&shop.me, "/catalogue")
            .into_iter()
            .chain([form(&shop, &shelf, input)])
            .collect(),
        sections: vec![section("list", t!("page-count-services", count = count), blocks)],
        ..Page::default()
    }
}

/// Returns the search form. It has a filter for each property in which the entries differ.
fn form(shop: &Shop<'_>, shelf: &Shelf, input: &Input) -> Block {
    let (label, value) = (t!("page-words"), input.get("q").to_owned());
    let mut fields =
        vec![Field::Line { name: "q", label, hint: String::new(), value, required: false }];

    for ((name, label, _), values) in FILTERS.into_iter().zip(&shelf.values) {
        let text = |value: &str| match value.parse() {
            Ok(provider) if name == "provider" => shop.called(&provider),
            _ => terms::name_or_word(name, value),
        };
        if values.len() > 1 || !input.get(name).is_empty() {
            let each = values.iter().map(|value| (value.clone(), text(value)));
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
    let shop = Shop::of(ui);
    let (Some(card), Some(entry)) =
        (shop.card(name), ui.live.one_typed::<Entry>(Kind::CatalogueEntry, name))
    else {
        return Ok(None);
    };

    let mut page = if let Some(offer) = &entry.offer {
        let known = FactSources::read(&ui.live, Some(&entry.name)).await?.of(&entry, offer);
        offered(&shop, &card, offer, &known)
    } else {
        let state = Some(Cell::marked(Tone::Info, t!("page-draft")));
        let sections = vec![section("facts", t!("page-facts"), vec![draft(ui, &entry)])];
        Page {
            head: Head { state, text: t!("page-draft-text"), ..Head::default() },
            sections,
            ..Page::default()
        }
    };
    page.title.clone_from(&card.title);

    let mut own = vec![Block::Links(vec![Cell::link(
        t!("page-as-document"),
        path("/resources/catalogue", name),
    )])];
    if !shop.me.is_visitor && shop.me.organisation.as_ref() == Some(&entry.provider) {
        page.head.more.push(Cell::link(
            t!("page-change-this"),
            documents::editing(Kind::CatalogueEntry, name),
        ));
        match entry.offer {
            Some(_) => own.extend(offer_form::delivery_form(ui, name)),
            None => {
                page.head.action = Some(Cell::link(
                    t!("page-make-orderable"),
                    format!("/offer?name={}", entry.name),
                ))
            }
        }
    }
    if let Some(last) = page.sections.last_mut().filter(|_| !shop.me.is_visitor) {
        last.blocks.extend(own);
    }
    Ok(Some(page))
}

fn offered(shop: &Shop<'_>, card: &Card, offer: &Offer, known: &Facts) -> Page {
    let provider = shop.called(&card.provider);
    let (state, obstacle) = if former_members(shop.ui).contains(&card.provider) {
        let gone = t!("page-provider-gone", provider = provider.as_str());
        (Cell::marked(Tone::Bad, t!("offer-no-new-orders")), Some(Block::alert(Tone::Bad, gone)))
    } else if known.life_cycle == LifeCycle::Orderable {
        let lacks_role = !shop.me.has(UserRole::CloudServiceKunde);
        (
            Cell::marked(Tone::Good, t!("offer-orderable")),
            lacks_role.then(|| Block::Text(t!("page-needs-customer-role"))),
        )
    } else {
        let state = view::life_cycle(known.life_cycle);
        (
            Cell::marked(Tone::Info, state.as_str()),
            Some(Block::Text(t!("page-not-orderable", state = state))),
        )
    };

    let form = path("/catalogue", card.name.as_str()) + "/order";
    let button = |plan: &ServicePlan| {
        let text = t!("page-choose-plan", plan = plan.name.as_str());
        obstacle.is_none().then(|| Cell::link(text, format!("{form}?plan={}", plan.name)))
    };
    let plans = Block::Cards(offers::plans(offer, button));

    let (price, words) = card.offered.as_ref().map(offers::lowest_price).unwrap_or_default();
    let head = Head {
        state: Some(state),
        text: t!(
            "page-offer-of",
            summary = offer.summary.trim_end().trim_end_matches('.'),
            provider = provider
        ),
        figures: offers::rows([
            (if words.is_empty() { t!("statement-price") } else { heading(&words) }, price),
            (t!("offer-promised-availability"), numbers::percent(offer.service.availability)),
            offers::minimum_term(offer.terms),
        ]),
        action: obstacle.is_none().then(|| Cell::link(t!("page-order"), form.as_str())),
        more: Vec::new(),
        tabs: vec![
            (t!("offer-plans"), &["plans", "terms"]),
            (t!("page-description"), &["facts"]),
            (t!("offer-service-level"), &["level"]),
            (t!("page-provider"), &["provider"]),
        ],
    };

    let mut sections = vec![
        section("plans", t!("offer-plans"), obstacle.into_iter().chain([plans]).collect()),
        section(
            "terms",
            t!("offer-terms"),
            vec![Block::Facts(offers::rows(offers::periods(offer.terms)))],
        ),
    ];
    sections.extend(described(shop, offer, known));
    Page { head, sections, ..Page::default() }
}

fn described(shop: &Shop<'_>, offer: &Offer, known: &Facts) -> [Section; 3] {
    let mut service = fact_rows(view::service(offer, known));
    service.retain(|(name, _)| ![t!("offer-terms"), t!("offer-depends")].contains(name));
    for (name, value) in &mut service {
        if *name == t!("offer-documentation") {
            // The log has checked that it is a web address.
            value.href = Some(offer.documentation.clone());
        } else if *name == t!("offer-networks") {
            value.text =
                listed(offer.promises.networks.iter().map(|one| terms::name("network", one)));
        }
    }
    let needed = offer.depends_on.iter().filter_map(|name| shop.card(name.as_str()));
    service.extend(needed.map(|one| {
        (t!("offer-depends"), Cell::link(one.title.as_str(), path("/catalogue", one.name.as_str())))
    }));

    let mut provider = fact_rows(view::provider(offer, known));
    if shop.is_internet {
        provider.retain(|(name, _)| {
            ![t!("column-sites"), t!("offer-evidence"), t!("offer-operators")].contains(name)
        });
    }

    [
        section("facts", t!("page-description"), vec![Block::Facts(service)]),
        section("level", t!("offer-service-level"), vec![facts(view::service_level(offer, known))]),
        section("provider", t!("page-provider"), vec![Block::Facts(provider)]),
    ]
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
