//! `verbund leave`: a site or an organisation leaves the federation. First its workloads move away.
//! Then its data is exported to a file, and its keys, nodes and votes are removed. Each step can be
//! repeated.

use std::path::PathBuf;

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_operations::members::leaving::{Leaver, Left};
use verbund_operations::members::member::Member;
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

pub async fn run(app: &App, member: Member, options: Leave) -> Result<Exit, Failure> {
    let client = &*app.client()?;
    let out = options.out.unwrap_or_else(|| format!("{}-export.json", member.name()).into());
    let leaver = Leaver::read(client, member).await?;
    if options.stay {
        return app.change(client, leaver.stay()).await;
    }

    say(&describe(&leaver, &leaver.left(client).await?));
    let begin = leaver.begin()?;
    app.confirm(&t!("leave-question", who = leaver.name()), options.confirm.yes)?;
    client.write_if(begin).await?;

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
