//! The search for services by their description, and for a name among all resources.

use verbund_model::view::Kind;
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Page, Table};
use crate::pages::documents::resources;
use crate::pages::services::catalogue;
use crate::parts::shop::Shop;
use crate::parts::{path, search, section};
use crate::server::input::Input;

/// The kinds that have a page of their own, with its path. Their results come first.
const PAGES: [(Kind, &str); 11] = [
    (Kind::Workload, "/workloads"),
    (Kind::Site, "/sites"),
    (Kind::Cluster, "/clusters"),
    (Kind::Organisation, "/people"),
    (Kind::CatalogueEntry, "/catalogue"),
    (Kind::Order, "/orders"),
    (Kind::Statement, "/statements"),
    (Kind::Evidence, "/evidence"),
    (Kind::Exception, "/exceptions"),
    (Kind::Task, "/tasks"),
    (Kind::Change, "/changes"),
];
/// Kinds that only add to another resource of the same name.
const REPEATED: [Kind; 8] = [
    Kind::Outage,
    Kind::StoredData,
    Kind::Placement,
    Kind::Replication,
    Kind::DatabaseCheck,
    Kind::DataCopy,
    Kind::Lease,
    Kind::Presence,
];

pub fn page(ui: &WebUi, input: &Input) -> Page {
    let (wanted, from) = (input.get("q").to_lowercase(), search::first_row(input));
    let lead = vec![search::form("/search", input)];
    if wanted.is_empty() {
        return Page { title: t!("page-search-all"), lead, ..Page::default() };
    }

    let others = Kind::ALL
        .iter()
        .filter(|kind| !REPEATED.contains(kind) && PAGES.iter().all(|(own, _)| own != *kind));
    let kinds = PAGES.into_iter().map(|(kind, _)| kind).chain(others.copied());
    let fits = |name: &str| {
        name.as_bytes()
            .windows(wanted.len())
            .any(|part| part.eq_ignore_ascii_case(wanted.as_bytes()))
    };
    let shop = Shop::of(ui);
    let names = |kind| match kind {
        Kind::CatalogueEntry => {
            catalogue::find(&shop, &wanted).iter().map(|card| card.name.to_string()).collect()
        }
        _ => ui.live.names(kind, fits),
    };
    let found: Vec<_> = kinds.flat_map(|kind| std::iter::repeat(kind).zip(names(kind))).collect();

    let rows = found.iter().skip(from).take(search::ROWS).map(|(kind, name)| {
        let card = shop.card(name).filter(|_| *kind == Kind::CatalogueEntry);
        let text = card.map_or_else(|| name.clone(), |card| format!("{} ({name})", card.title));
        vec![Cell::link(text, address(*kind, name)), resources::name(*kind).into()]
    });
    let (caption, head) =
        (t!("page-count", count = found.len()), vec![t!("column-name"), t!("column-kind")]);
    let table = Table {
        caption: caption.clone(),
        head,
        rows: rows.collect(),
        empty: t!("page-nothing-found"),
    };
    let blocks = [Block::Table(table)].into_iter().chain(search::further(
        "/search",
        input,
        from,
        found.len(),
    ));

    let with_closed = [Kind::Change, Kind::Incident].map(|kind| {
        let text = format!("{}: {}", t!("page-read-all"), resources::name(kind));
        Cell::link(text, resources::whole_list(kind, &wanted))
    });
    let omitted = [Block::Text(t!("page-without-closed")), Block::Links(with_closed.into())];

    let sections = vec![section("list", caption, blocks.chain(omitted).collect())];
    Page { title: t!("page-search-all"), lead, sections, ..Page::default() }
}

/// Returns the address of the page of a resource.
pub fn address(kind: Kind, name: &str) -> String {
    match (PAGES.iter().find(|(own, _)| *own == kind), name.split_once('.')) {
        (Some((_, page)), _) => path(page, name),
        (None, Some((organisation, user))) if kind == Kind::User => {
            path(&path("/people", organisation), user)
        }
        (None, _) => path(&path("/resources", kind.plural()), name),
    }
}
