//! `verbund federation upgrade`: switches on the next log format, after all daemons are updated.

use clap::Args;
use verbund_api::port::Formats;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_operations::members::upgrade::{changes, possible, preview, waits};
use verbund_texts::t;
use verbund_view::Table;

use crate::app::App;
use crate::cli::Confirm;

/// `federation upgrade`
#[derive(Args)]
pub struct FederationUpgrade {
    #[arg(long)]
    pub dry_run: bool,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn upgrade(app: &App, args: FederationUpgrade) -> Result<Exit, Failure> {
    let client = app.client()?;
    if args.dry_run {
        return plan(app, &client.formats().await?);
    }

    let preview = preview(&client).await??;
    let question = t!("confirm-upgrade", format = preview.format);
    app.confirm(&(described(&preview.formats, preview.format) + &question), args.confirm.yes)?;
    app.change(&client, preview.change()).await
}

fn plan(app: &App, formats: &Formats) -> Result<Exit, Failure> {
    app.output.value(formats, || screen(formats))?;
    Ok(if formats.next().is_some() { Exit::Differences } else { Exit::Ok })
}

fn screen(formats: &Formats) -> String {
    let mut table = Table::new(vec![t!("column-node"), t!("column-site"), t!("upgrade-knows")]);
    for node in &formats.nodes {
        let known = node.known.map_or_else(|| t!("upgrade-silent"), |known| known.to_string());
        table.row(vec![node.node.to_string(), node.site.to_string(), known]);
    }
    let next =
        waits(formats).unwrap_or_else(|| t!("upgrade-nothing", format = formats.switched_on));
    let changes = possible(formats).map(|format| described(formats, format)).unwrap_or_default();
    format!("{}\n{next}\n{changes}", table.render())
}

/// Describes what an approval of `format` changes, and which known formats it leaves out.
fn described(formats: &Formats, format: u32) -> String {
    let mut lines: String =
        changes(formats, format).iter().map(|change| format!("  {change}\n")).collect();
    if let Some(newest) = formats.newest().filter(|newest| *newest > format) {
        lines += &format!("{}\n", t!("upgrade-more", newest = newest));
    }
    lines
}

#[cfg(test)]
mod tests {
    use verbund_api::port::NodeFormat;

    use super::*;

    fn formats(switched_on: u32, known: [Option<u32>; 2]) -> Formats {
        let node = |(number, known): (u32, _)| NodeFormat {
            node: format!("0.{number}").parse().unwrap(),
            site: "nord".parse().unwrap(),
            known,
        };
        Formats { switched_on, nodes: (1..).zip(known).map(node).collect() }
    }

    #[test]
    fn next_format_waits_for_every_node() {
        let ready = formats(1, [Some(2), Some(2)]);
        assert!(
            possible(&ready) == Some(2) && screen(&ready).contains("verbund federation upgrade")
        );
        for known in [Some(1), None] {
            let waiting = formats(1, [Some(2), known]);
            assert!(possible(&waiting).is_none() && screen(&waiting).contains(": 0.2 (nord)"));
            assert!(!screen(&waiting).contains("verbund federation upgrade"));
        }
    }

    #[test]
    fn one_approval_covers_all_later_formats() {
        let screen = screen(&formats(6, [Some(9), Some(9)]));
        assert!(
            screen.contains("all formats up to 9") && !screen.contains("not included"),
            "{screen}"
        );
    }

    #[test]
    fn first_formats_are_approved_separately() {
        let screen = screen(&formats(5, [Some(9), Some(9)]));
        assert!(screen.contains("all formats up to 6") && screen.contains("  6: "), "{screen}");
        assert!(screen.contains("not included") && screen.contains("up to 9"), "{screen}");
    }
}
