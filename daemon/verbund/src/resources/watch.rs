//! `verbund get --watch`: prints changes as they happen.

use clap::Args;
use clap_complete::ArgValueCandidates;
use verbund_client::Watched;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::view::{Change, Event, Kind, Resource};
use verbund_operations::documents::values;
use verbund_texts::t;
use verbund_view::{Cell, Paint, Table, Tone};

use crate::app::App;
use crate::cli::candidates;

/// `watch`
#[derive(Args, Clone)]
pub struct Watch {
    #[arg(value_name = "KIND", value_parser = values::kind, add = ArgValueCandidates::new(candidates::kinds))]
    pub kinds: Vec<Kind>,
    #[arg(long, value_name = "INDEX")]
    pub from: Option<u64>,
}

pub async fn run(app: &App, watch: Watch) -> Result<Exit, Failure> {
    let client = app.client()?;
    // Without an index, only new changes are shown. `get` shows existing resources.
    let from = watch.from.map_or_else(|| "now".to_owned(), |index| index.to_string());
    let each = |item| {
        // A watch from a position gets the state only after the user's share has changed.
        let Watched::Change(event) = item else {
            return Err(
                Failure::new(t!("access-watch-ended")).remedy(t!("access-watch-ended-remedy"))
            );
        };
        app.output.item(&*event, || line(&event, app.output.paint()))?;
        Ok(true)
    };
    tokio::select! {
        ended = client.watch(&watch.kinds, Some(from), each) => ended?,
        _ = tokio::signal::ctrl_c() => {}
    }
    Ok(Exit::Ok)
}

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
