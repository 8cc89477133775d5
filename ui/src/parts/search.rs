//! Search and paging in long lists.

use verbund_texts::t;

use crate::html::{Block, Cell, Field, Form, FormKind};
use crate::server::input::Input;

/// The number of rows on a page.
pub const ROWS: usize = 100;

/// Returns the field for the search text.
pub fn field(input: &Input) -> Field {
    let (label, value) = (t!("page-search"), input.get("q").to_owned());
    Field::Line { name: "q", label, hint: String::new(), value, required: true }
}

/// Returns the form that searches the list at the path `to`.
pub fn form(to: &str, input: &Input) -> Block {
    let (action, button) = (to.to_owned(), t!("page-find"));
    Block::Form(Form { action, kind: FormKind::Search, fields: vec![field(input)], button })
}

/// Returns the number of rows before those on the page.
pub fn first_row(input: &Input) -> usize {
    input.get("skip").parse().unwrap_or(0)
}

/// Returns links to the previous and the next rows, if there are any.
pub fn further(to: &str, input: &Input, from: usize, count: usize) -> Option<Block> {
    let address = |from: usize| {
        let mut query = form_urlencoded::Serializer::new(String::new());
        query.extend_pairs(input.pairs().filter(|(name, _)| *name != "skip"));
        let query = query.append_pair("skip", &from.to_string()).finish();
        format!("{to}?{query}")
    };
    let before =
        (from > 0).then(|| Cell::link(t!("page-before"), address(from.saturating_sub(ROWS))));
    let behind = (from.saturating_add(ROWS) < count)
        .then(|| Cell::link(t!("page-behind"), address(from + ROWS)));
    let links: Vec<Cell> = before.into_iter().chain(behind).collect();
    (!links.is_empty()).then_some(Block::Links(links))
}
