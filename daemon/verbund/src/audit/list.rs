//! `verbund audit list`: lists who changed what and when, from the verified audit log.

use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::json;
use verbund_audit::Anchored;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_operations::audit::RecordCache;
use verbund_operations::audit::listing::{self, Author, Listing, RecordFilter, Recorded};
use verbund_operations::documents::moment::EntrySelector;
use verbund_texts::{local, t};
use verbund_view::sheet::sheet;
use verbund_view::{Cell, Table, Tone};

use super::open;
use crate::app::App;
use crate::output::{Format, print_bytes};

/// `audit list`
#[derive(Args, Clone)]
pub struct AuditList {
    #[arg(value_name = "FILE")]
    pub file: Option<PathBuf>,
    #[arg(long, value_name = "INDEX|TIME")]
    pub from: Option<EntrySelector>,
    #[arg(long, value_name = "INDEX|TIME")]
    pub to: Option<EntrySelector>,
    #[arg(long, value_name = "NAME")]
    pub author: Option<String>,
    #[arg(long, value_name = "ORG|SITE")]
    pub member: Option<String>,
    #[arg(long, value_name = "TEXT")]
    pub act: Option<String>,
    #[arg(long)]
    pub machines: bool,
    #[arg(long, value_name = "FILE")]
    pub csv: Option<PathBuf>,
}

pub async fn run(app: &App, args: &AuditList) -> Result<Exit, Failure> {
    let filter = RecordFilter {
        from: args.from,
        to: args.to,
        author: args.author.clone(),
        member: args.member.clone(),
        act: args.act.clone(),
        // Programs get everything.
        machines: args.machines || matches!(app.output.format(), Format::Json | Format::Yaml),
        newest: None,
    };
    let sheet = args.csv.as_deref().filter(|out| *out != Path::new("-"));
    sheet.map_or(Ok(()), super::not_there)?;

    let listing = match &args.file {
        Some(path) => listing::read_export(open(path)?, &filter, verbund_texts::lang())?,
        None => {
            listing::read(&*app.client()?, &RecordCache::default(), &filter, verbund_texts::lang())
                .await?
        }
    };

    if let Some(out) = &args.csv {
        write_sheet(out, &listing)?;
        return Ok(about(&listing));
    }

    let value =
        json!({ "federation": listing.federation, "head": listing.head, "items": listing.items });
    app.output.value(&value, || table(&listing.items).painted(app.output.paint()))?;
    Ok(about(&listing))
}

/// Writes a table for spreadsheets, to standard output for `-`. Fails if the file exists.
fn write_sheet(out: &Path, listing: &Listing) -> Result<(), Failure> {
    let sheet = sheet(&listing.items)?;
    if out == Path::new("-") {
        return print_bytes(&sheet);
    }
    verbund_config::files::create(out, &sheet)?;
    say(&t!("audit-written", path = out.display().to_string()));
    Ok(())
}

/// Prints which part of the audit log the list covers, and what it leaves out.
fn about(listing: &Listing) -> Exit {
    if listing.items.is_empty() {
        say(&t!("audit-nothing"));
    }
    if listing.machines_left_out > 0 {
        say(&t!("audit-machines-left-out", count = listing.machines_left_out));
    }

    let sites = listing.signed_by.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
    let (name, federation) = (listing.name.to_string(), listing.federation.to_string());
    say(&t!(
        "audit-listed",
        ends = listing.head.index,
        sites = sites,
        name = name,
        federation = federation
    ));

    if let Anchored::Head(head) = listing.anchored {
        say(&format!("{}: {}", t!("warning-prefix"), t!("audit-anchor-head", index = head.index)));
        return Exit::Warnings;
    }
    Exit::Ok
}

fn table(entries: &[Recorded]) -> Table {
    let mut table = Table::new(vec![
        t!("column-index"),
        t!("column-time"),
        t!("column-author"),
        t!("column-what"),
        t!("column-outcome"),
    ]);

    for entry in entries {
        let outcome = entry.came_of_it().unwrap_or_else(|| "-".to_owned());
        let outcome = if entry.refused().is_some() {
            Cell::marked(Tone::Bad, outcome)
        } else {
            outcome.into()
        };
        let author = entry.author.as_ref().map_or_else(|| "-".to_owned(), Author::shown);
        table.row(vec![
            entry.index.to_string().into(),
            local(entry.at).into(),
            author.into(),
            entry.told.clone().into(),
            outcome,
        ]);
    }
    table
}
