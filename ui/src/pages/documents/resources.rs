//! All resources of the federation, as the command line lists them.

use std::sync::Arc;

use verbund_api::wire::watched_by_default;
use verbund_client::failure::Failure;
use verbund_model::view::{Kind, Resource};
use verbund_operations::documents::yaml;
use verbund_texts::t;
use verbund_view::kinds;

use crate::WebUi;
use crate::html::{Block, Cell, Page, Table};
use crate::parts::{documents, listing, path, search, section, sites};
use crate::server::input::Input;

/// Lists the kinds that the page follows, with their number of resources.
pub fn kinds(ui: &WebUi) -> Page {
    let counts = ui.live.counts();
    let row = |kind: Kind| {
        let count = counts.get(&kind).copied().unwrap_or_default();
        vec![Cell::link(name(kind), path("/resources", kind.plural())), count.to_string().into()]
    };
    let table = Table {
        caption: t!("page-resources"),
        head: vec![t!("column-kind"), t!("page-number")],
        rows: watched_by_default().map(row).collect(),
        empty: String::new(),
    };
    let title = t!("page-resources");
    Page {
        title: title.clone(),
        sections: vec![section("kinds", title, vec![Block::Table(table)])],
        ..Page::default()
    }
}

/// Returns the name of a kind in the current language.
pub fn name(kind: Kind) -> String {
    let id = format!("kind-{}", kind.plural());
    verbund_texts::text(&id, &[])
}

pub fn list(ui: &WebUi, kind: &str, input: &Input) -> Option<Page> {
    let kind: Kind = kind.parse().ok()?;
    let (wanted, from) = (input.get("q").to_lowercase(), search::first_row(input));
    let all = ui.live.mentioning(kind, &wanted);
    let count = all.len();

    let silences = sites::silences(ui);
    let noted = |one: Arc<Resource>| {
        let mut one = Arc::unwrap_or_clone(one);
        silences.note(&mut one, |name| ui.live.one(Kind::Placement, name));
        one
    };
    let shown: Vec<Resource> = all
        .iter()
        .skip(from)
        .take(search::ROWS)
        .filter_map(|name| ui.live.one(kind, name))
        .map(noted)
        .collect();

    let to = path("/resources", kind.plural());
    let mut table = listing(name(kind), kinds::of_resources(&shown));
    for row in &mut table.rows {
        if let Some(first) = row.first_mut() {
            first.text = shortened(&first.text);
        }
    }
    let mut blocks = vec![Block::Table(table)];
    blocks.extend(search::further(&to, input, from, count));
    let lead = vec![
        Block::Links(vec![Cell::link(t!("page-resources"), "/resources")]),
        search::form(&to, input),
    ];
    Some(Page {
        title: name(kind),
        lead,
        sections: vec![section("list", t!("page-count", count = count), blocks)],
        ..Page::default()
    })
}

/// Shortens a name that is a hash.
fn shortened(name: &str) -> String {
    let is_hash = name.len() == 64 && name.chars().all(|c| c.is_ascii_hexdigit());
    if is_hash { format!("{}…", &name[..12]) } else { name.to_owned() }
}

pub fn one(ui: &WebUi, kind: &str, named: &str) -> Result<Option<Page>, Failure> {
    let Ok(kind) = kind.parse::<Kind>() else { return Ok(None) };
    let Some(resource) = ui.live.one(kind, named) else { return Ok(None) };
    let document = Block::Code(yaml::text(&*resource)?);
    let mut links = vec![Cell::link(name(kind), path("/resources", kind.plural()))];
    if documents::CHANGEABLE.contains(&kind) {
        links.push(Cell::link(t!("page-change-this"), documents::editing(kind, named)));
    }
    let lead = vec![Block::Links(links)];
    let sections = vec![section("document", t!("page-as-document"), vec![document])];
    Ok(Some(Page { title: named.to_owned(), lead, sections, ..Page::default() }))
}
