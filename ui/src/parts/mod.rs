//! Sections that several pages show, and helpers for all pages.

pub mod blocked;
pub mod capacity;
pub mod checklist;
pub mod clusters;
pub mod coordinators;
pub mod costs;
pub mod documents;
pub mod evidence;
pub mod exceptions;
pub mod exclusion;
pub mod frame;
pub mod health;
pub mod kept;
pub mod me;
pub mod news;
pub mod offers;
pub mod orders;
pub mod reviews;
pub mod search;
pub mod shop;
pub mod sites;
pub mod standby;
pub mod status;
pub mod tasks;
pub mod terms;
pub mod timeline;
pub mod trail;
pub mod waiting;
pub mod workloads;

use verbund_client::failure::Failure;
use verbund_identity::key_id;
use verbund_texts::{Lang, t};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Page, Section, Table, Tone};

/// Everything that expires within this time is marked, and listed on the overview.
pub const SOON_MS: u64 = 60 * 24 * 60 * 60 * 1000;

/// Returns the message with an error and its remedies.
pub fn failed(failure: &Failure) -> Vec<Block> {
    let lines = failure.remedies().map(Cell::from).collect();
    vec![Block::Alert { tone: Tone::Bad, title: failure.problem().to_owned(), lines }]
}

/// Returns a page with an error. Its heading says what failed, unless that is too long for a
/// heading.
pub fn error_page(failure: &Failure) -> Page {
    const LONGEST_HEADING: usize = 80;
    if failure.problem().chars().count() > LONGEST_HEADING {
        return Page { title: t!("page-failed"), lead: failed(failure), ..Page::default() };
    }
    let lines = failure.remedies().map(Cell::from).collect();
    let lead = vec![Block::Alert { tone: Tone::Bad, title: t!("page-failed"), lines }];
    Page { title: heading(failure.problem().trim_end_matches('.')), lead, ..Page::default() }
}

/// Returns a text with a capital first letter, as headings have it.
pub fn heading(text: &str) -> String {
    let mut rest = text.chars();
    rest.next().map_or_else(String::new, |first| first.to_uppercase().chain(rest).collect())
}

/// Returns true if the user is a coordinator.
pub fn decides(ui: &WebUi) -> bool {
    let federation = coordinators::federation(ui);
    federation.is_ok_and(|federation| {
        federation.coordinators.keys.iter().any(|key| key_id(key) == ui.key)
    })
}

pub fn section(id: &'static str, title: String, blocks: Vec<Block>) -> Section {
    Section { id, title, blocks }
}

/// Returns a required line of text, which is empty at first.
pub fn line(name: &'static str, label: String, hint: String) -> Field {
    Field::Line { name, label, hint, value: String::new(), required: true }
}

/// Converts a table without column names from the command line to names and values. Those without
/// a value are left out.
pub fn facts(table: verbund_view::Table) -> Block {
    Block::Facts(fact_rows(table))
}

/// Like [`facts`], for callers that add or remove some.
pub fn fact_rows(table: verbund_view::Table) -> Vec<(String, Cell)> {
    let fact = |row: Vec<verbund_view::Cell>| {
        let mut cells = row.into_iter().map(|cell| cell.text);
        (cells.next().unwrap_or_default(), Cell::from(cells.collect::<Vec<_>>().join(" ")))
    };
    let all = table.into_rows().into_iter().map(fact);
    all.filter(|(_, value)| !["", "-"].contains(&value.text.as_str())).collect()
}

/// Converts a table from the command line whose first row has the column names.
pub fn listing(caption: String, table: verbund_view::Table) -> Table {
    let mut rows = table.into_rows().into_iter();
    let head = rows.next().unwrap_or_default().into_iter().map(|cell| cell.text).collect();
    let rows = rows.map(|row| row.into_iter().map(cell).collect()).collect();
    Table { empty: t!("page-none"), caption, head, rows }
}

/// Converts a cell, with a link to the resource that it names.
pub fn cell(cell: verbund_view::Cell) -> Cell {
    match cell.resource {
        Some((kind, name)) => {
            Cell::link(cell.text, path(&path("/resources", kind.plural()), &name))
        }
        None => cell.text.into(),
    }
}

/// Formats a number of tenths with the decimal separator of the language.
pub fn tenths(count: u64) -> String {
    let separator = if verbund_texts::lang() == Lang::De { ',' } else { '.' };
    format!("{}{separator}{}", count / 10, count % 10)
}

/// Appends a name to a path, escaped.
pub fn path(before: &str, name: &str) -> String {
    format!("{before}/{}", verbund_client::escape(name))
}

/// Returns the text for an empty list. Others may be hidden from a user who sees only a share.
pub fn none_seen(ui: &WebUi, text: String) -> String {
    if ui.client.sees_part() { format!("{text} {}", t!("access-hidden")) } else { text }
}
