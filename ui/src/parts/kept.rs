//! Data that no copy uses any more.

use verbund_operations::workloads::kept::KeptData;
use verbund_texts::t;
use verbund_view::kept;

use crate::html::{Block, Section};
use crate::parts::{listing, search, section};

/// Returns `None` if nothing is kept.
pub fn show(all: &[KeptData]) -> Option<Section> {
    let (advice, title) = (kept::advice(all)?, t!("data-kept-title"));
    let (shown, rest) = all.split_at(all.len().min(search::ROWS));

    let table = listing(title.clone(), kept::table(shown, verbund_client::now()));
    let more = (!rest.is_empty()).then(|| Block::Text(t!("page-more", count = rest.len())));
    let blocks = [Block::Table(table)].into_iter().chain(more).chain([Block::Text(advice)]);
    Some(section("kept", title, blocks.collect()))
}
