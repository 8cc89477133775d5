//! The links to the pages that most users need rarely.

use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Cell, Page, Table};

pub fn page(ui: &WebUi) -> Page {
    let areas = [
        ("/people", t!("page-people"), t!("page-about-people")),
        ("/evidence", t!("page-proofs"), t!("page-about-proofs")),
        ("/rules", t!("page-rules"), t!("page-about-rules")),
        ("/coordinators", t!("page-coordinators"), t!("page-about-coordinators")),
        ("/exclusion", t!("page-exclusion"), t!("page-about-exclusion")),
        ("/record", t!("page-record"), t!("page-about-record")),
        ("/resources", t!("page-resources"), t!("page-about-resources")),
        ("/apply", t!("page-apply"), t!("page-about-apply")),
    ];
    let title = t!("page-administration");
    let rows = areas
        .into_iter()
        .filter(|(to, ..)| *to != "/record" || !ui.client.sees_part())
        .map(|(to, name, about)| vec![Cell::link(name, to), about.into()])
        .collect();
    let table = Table {
        caption: title.clone(),
        head: vec![t!("page-area"), t!("page-what")],
        rows,
        ..Table::default()
    };
    Page { title, lead: vec![Block::Table(table)], ..Page::default() }
}
