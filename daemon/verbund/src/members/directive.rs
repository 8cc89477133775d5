//! `verbund exclude`, `verbund get directives` and `verbund describe directive`: directives that m
//! coordinators sign.

pub mod exclude;
pub mod proposed;
pub mod repair;
pub mod sign;
mod submit;

use std::path::Path;

pub use exclude::exclude;
pub use sign::next;
pub use submit::submit;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, read_argument, say};
use verbund_identity::directive::from_file;
use verbund_model::resource::SignedDirective;
use verbund_operations::members::coordinators::CoordinatorNames;
use verbund_operations::members::directive::report::held;
use verbund_operations::members::directive::{act, parse};
use verbund_operations::unread::or_warn;
use verbund_texts::{local, t};
use verbund_view::{Table, directives};

use crate::app::App;
use crate::output::print;

/// Maximum size of a directive's file, in bytes.
const MAX_FILE: u64 = 512 * 1024;

/// Reads a directive's file, but does not verify its content.
fn read(file: &Path) -> Result<SignedDirective, Failure> {
    let text = read_argument(file, MAX_FILE)?;
    Ok(from_file(text.as_bytes())?)
}

/// Shows a directive from a file, or from a site by number or hash.
pub async fn show(app: &App, wanted: &str) -> Result<Exit, Failure> {
    if !Path::new(wanted).exists() && wanted != "-" {
        return show_held(app, wanted).await;
    }
    let signed = read(Path::new(wanted))?;
    let directive = parse(&signed)?;
    // This works offline, so the names of the signers are unknown.
    let text = directives::directive(&directive, &signed, &CoordinatorNames::default());
    print(&text)?;
    Ok(Exit::Ok)
}

async fn show_held(app: &App, wanted: &str) -> Result<Exit, Failure> {
    let client = app.client()?;
    let Some(view) = held(&client, wanted).await? else {
        return Err(Failure::new(t!("directive-none", directive = wanted))
            .remedy(t!("directive-none-remedy")));
    };
    let directive = parse(&view.signed)?;
    let names = or_warn(CoordinatorNames::read(&*client).await);
    let text = directives::directive(&directive, &view.signed, &names)
        + "\n"
        + &directives::receipts(&view).render();
    print(&text)?;
    if !view.awaited.is_empty() || !view.recorded {
        say(&directives::open(&view));
    }
    Ok(if view.awaited.is_empty() && view.recorded { Exit::Ok } else { Exit::Warnings })
}

/// Lists the directives that the site holds, with their receipts. Needs no quorum.
pub async fn list(client: &Client) -> Result<Exit, Failure> {
    let views = client.directives().await?;
    let mut table = Table::new(vec![
        t!("column-number"),
        t!("column-action"),
        t!("column-prepared"),
        t!("column-receipts"),
        t!("column-recorded"),
        t!("column-hash"),
    ]);
    for view in &views {
        let (have, all) = (view.receipts.len(), view.receipts.len() + view.awaited.len());
        table.row(vec![
            view.number.to_string(),
            act(&view.order),
            local(view.issued),
            t!("directive-of", have = have, all = all),
            if view.recorded { t!("word-yes") } else { t!("word-no") },
            view.hash.short(),
        ]);
    }
    print(&table.render())?;
    Ok(Exit::Ok)
}
