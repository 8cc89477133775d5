//! The audit log: who did what, why, and with what result, as confirmed by a majority of sites.

use std::ops::Range;

use verbund_client::failure::Failure;
use verbund_operations::audit::listing::{self, Author, Listing, RecordFilter, Recorded};
use verbund_texts::{listed, local, t};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Page, Table, Tone};
use crate::pages::Done;
use crate::parts::{search, section};
use crate::server::input::Input;

/// The names of the search fields.
const WORDS: [&str; 5] = ["from", "to", "author", "member", "act"];

fn filter(input: &Input, newest: Option<Range<usize>>) -> Result<RecordFilter, Failure> {
    let said = |name: &str| Some(input.get(name).to_owned()).filter(|text| !text.is_empty());
    let place =
        |name: &str| said(name).map(|text| text.parse().map_err(Failure::usage)).transpose();
    Ok(RecordFilter {
        from: place("from")?,
        to: place("to")?,
        author: said("author"),
        member: said("member"),
        act: said("act"),
        machines: input.has("machines"),
        newest,
    })
}

async fn find(ui: &WebUi, filter: &RecordFilter) -> Result<Listing, Failure> {
    listing::read(&ui.client, &ui.record.cache, filter, verbund_texts::lang()).await
}

/// Returns all matching entries as a table for spreadsheets.
pub async fn sheet(ui: &WebUi, input: &Input) -> Result<Done, Failure> {
    let content = verbund_view::sheet::sheet(&find(ui, &filter(input, None)?).await?.items)?;
    Ok(Done::File { name: "verbund-audit.csv".to_owned(), content })
}

pub async fn page(ui: &WebUi, input: &Input) -> Result<Page, Failure> {
    let from = search::first_row(input);
    let filter = filter(input, Some(from..from.saturating_add(search::ROWS)))?;
    let unverified = ui.record.unverified(ui).await;

    let (items, count, vouched) = if let Some(newest) = &unverified {
        let items = newest.selected(&filter, verbund_texts::lang());
        (items, 0, Block::alert(Tone::Warning, t!("page-not-verified")))
    } else {
        let Listing { items, count, head, signed_by, .. } = find(ui, &filter).await?;
        (
            items,
            count,
            Block::Text(t!("page-vouched", ends = head.index, sites = listed(&signed_by))),
        )
    };

    let row = |entry: &Recorded| {
        let outcome = entry.came_of_it().unwrap_or_else(|| "-".to_owned());
        let outcome = if entry.refused().is_some() {
            Cell::marked(Tone::Bad, outcome)
        } else {
            outcome.into()
        };
        let author = entry.author.as_ref().map_or_else(|| "-".to_owned(), Author::shown);
        vec![local(entry.at).into(), author.into(), entry.told.clone().into(), outcome]
    };
    let table = Table {
        caption: t!("page-record"),
        head: vec![t!("column-time"), t!("column-author"), t!("column-what"), t!("column-outcome")],
        rows: items.iter().rev().map(row).collect(),
        empty: t!("audit-nothing"),
    };

    let line = |name: &'static str, label: String| Field::Line {
        name,
        label,
        hint: String::new(),
        value: input.get(name).to_owned(),
        required: true,
    };
    let fields = vec![
        line("from", t!("page-from")),
        line("to", t!("page-until")),
        line("author", t!("column-author")),
        line("member", t!("page-member")),
        line("act", t!("page-act")),
        Field::Tick { name: "machines", label: t!("page-machines") },
    ];
    let form = Form {
        action: "/record".to_owned(),
        kind: FormKind::Search,
        fields,
        button: t!("page-find"),
    };

    let mut blocks = vec![Block::Table(table)];
    blocks.extend(search::further("/record", input, from, count));
    if count > 0 {
        let mut fields: Vec<Field> =
            WORDS.into_iter().map(|name| Field::Hidden(name, input.get(name).to_owned())).collect();
        fields.extend(input.has("machines").then(|| Field::Hidden("machines", "yes".to_owned())));
        let (action, button) = ("/record/sheet".to_owned(), t!("page-save-sheet"));
        blocks.push(Block::Form(Form { action, fields, button, kind: FormKind::Change }));
    }

    let title = if unverified.is_some() {
        t!("page-newest-unverified")
    } else {
        t!("page-count", count = count)
    };
    let lead = vec![vouched, Block::Text(t!("page-period-hint")), Block::Form(form)];
    Ok(Page {
        title: t!("page-record"),
        lead,
        sections: vec![section("list", title, blocks)],
        ..Page::default()
    })
}
