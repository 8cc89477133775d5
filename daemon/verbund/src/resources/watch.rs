//! `verbund get --watch`: prints changes as they happen.

use verbund_model::view::{Change, Event, Resource};
use verbund_texts::t;
use verbund_view::{Cell, Paint, Table, Tone};

/// Returns a change in one line.
#[must_use]
pub fn line(event: &Event, paint: Paint) -> String {
    let (word, tone) = match event.change {
        Change::Created => (t!("change-created"), Tone::Good),
        Change::Updated => (t!("change-updated"), Tone::Strong),
        Change::Deleted => (t!("change-deleted"), Tone::Bad),
    };
    let mut table = Table::plain();
    let resource = &event.resource;
    let name = format!("{}/{}", resource.kind.plural(), resource.metadata.name);
    table.row(vec![
        format!("{}.{}", event.index, event.part).into(),
        Cell::marked(tone, word),
        name.into(),
    ]);
    table.painted(paint)
}

/// Returns a resource in one line.
#[must_use]
pub fn row(resource: &Resource) -> String {
    let mut table = Table::plain();
    let name = format!("{}/{}", resource.kind.plural(), resource.metadata.name);
    table.row(vec![
        resource.metadata.resource_version.to_string(),
        name,
        resource.spec.to_string(),
    ]);
    table.render()
}
