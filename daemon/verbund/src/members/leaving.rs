//! `verbund leave`: a site or an organisation leaves the federation. First its workloads move away.
//! Then its data is exported to a file, and its keys, nodes and votes are removed. Each step can be
//! repeated.

use std::path::PathBuf;

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::resource::LeaveStep;
use verbund_model::{OrgName, SiteName};
use verbund_operations::changes::change;
use verbund_operations::members::leaving::{Leaver, Left};
use verbund_texts::{listed, t};

use crate::app::App;
use crate::cli::Confirm;

/// Options for leaving the federation.
#[derive(Args, Clone)]
#[group(skip)]
pub struct Leave {
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    #[arg(long, conflicts_with = "out")]
    pub stay: bool,
    #[arg(long)]
    pub no_wait: bool,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn run(
    app: &App,
    client: &Client,
    organisation: OrgName,
    site: Option<SiteName>,
    options: Leave,
) -> Result<Exit, Failure> {
    let leaver = Leaver::read(client, organisation, site).await?;
    if options.stay {
        return app.change(client, change(leaver.about(), leaver.step(LeaveStep::Stay))).await;
    }
    let left = leaver.left(client).await?;
    say(&describe(&leaver, &left));
    if !leaver.workloads.is_empty() {
        return Err(Failure::new(t!("leave-workloads", workloads = listed(&leaver.workloads)))
            .remedy(t!("leave-workloads-remedy"))
            .exit_with(Exit::CheckFailed));
    }
    app.confirm(&t!("leave-question", who = leaver.name()), options.confirm.yes)?;
    client.write(leaver.about(), leaver.step(LeaveStep::Begin)).await?;
    let mut tell = say;
    tokio::select! {
        moved = leaver.until_moved(client, options.no_wait, &mut tell) => {
            if !moved? {
                say(&t!("leave-later", command = leaver.command()));
                return Ok(Exit::Waiting);
            }
        }
        _ = tokio::signal::ctrl_c() => {
            say(&t!("leave-later", command = leaver.command()));
            return Ok(Exit::Unknown);
        }
    }
    let name =
        leaver.site.as_ref().map_or_else(|| leaver.organisation.to_string(), ToString::to_string);
    let out = options.out.unwrap_or_else(|| PathBuf::from(format!("{name}-export.json")));
    let count = leaver.export(client, &out).await?;
    say(&t!("leave-exported", count = count, file = out.display().to_string()));
    let Some(accepted) = leaver.finish(client).await? else {
        say(&t!("leave-silent", command = "verbund get sites"));
        return Ok(Exit::Unknown);
    };
    let exit = app.tell(&leaver.about(), &accepted, None)?;
    say(&t!("leave-next"));
    Ok(exit)
}

fn describe(leaver: &Leaver, left: &Left) -> String {
    let mut lines = vec![t!("leave-what", who = leaver.name(), sites = listed(&leaver.sites))];
    if !left.copies.is_empty() {
        lines.push(t!("leave-moves", workloads = listed(&left.copies)));
    }
    if !leaver.offerings.is_empty() {
        lines.push(t!("leave-offerings", offerings = listed(&leaver.offerings)));
    }
    lines.join("\n")
}
