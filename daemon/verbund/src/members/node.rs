//! `verbund node add`, `away`, `back` and `replace`, and `verbund update node`: nodes of your site,
//! and the replacement of a lost voter.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::resource::Address;
use verbund_model::{Accepted, NodeId, SiteName};
use verbund_operations::action::Loss;
use verbund_operations::documents::duration::Span;
use verbund_operations::members::node;
use verbund_operations::members::node::away::{self, Return};
use verbund_operations::members::node::lost::{self, LastContact};
use verbund_operations::shell::quoted;
use verbund_site::local_site::keys_directory;
use verbund_site::node::{New, Prepared, enrol, prepare};
use verbund_texts::t;

use crate::app::App;
use crate::cli::{ConfigFile, Confirm, losses};

/// `node`
#[derive(Subcommand)]
pub enum NodeCommand {
    Add {
        #[arg(value_name = "SITE")]
        site: SiteName,
        #[arg(long, value_name = "DIR")]
        data_dir: PathBuf,
        #[arg(long = "ca-dir", value_name = "DIR")]
        ca_dir: PathBuf,
        #[arg(long = "address", value_name = "ADDRESS")]
        addresses: Vec<Address>,
        #[command(flatten)]
        config: ConfigFile,
    },
    Away {
        #[arg(value_name = "NODE")]
        node: NodeId,
        #[arg(long = "for", value_name = "TIME")]
        span: Span,
        #[arg(long)]
        dry_run: bool,
        #[command(flatten)]
        confirm: Confirm,
        #[arg(long, value_name = "LOSS", value_parser = losses(&[Loss::QuorumLoss]))]
        accept: Vec<Loss>,
    },
    Back {
        #[arg(value_name = "NODE")]
        node: NodeId,
    },
    Replace {
        #[arg(value_name = "NODE")]
        lost: NodeId,
        #[command(flatten)]
        confirm: Confirm,
        #[arg(long, value_name = "LOSS", value_parser = losses(&[Loss::RunningNode]))]
        accept: Vec<Loss>,
    },
}

pub async fn run(app: &App, command: NodeCommand) -> Result<Exit, Failure> {
    let client = app.client()?;

    let change = match command {
        NodeCommand::Add { site, data_dir, ca_dir, addresses, config } => {
            // The printed commands must work in any directory.
            let data_dir = std::path::absolute(data_dir)?;
            let config = config.file.as_deref();
            let new = New { site, data_dir: &data_dir, ca_dir: &ca_dir, addresses, config };
            let (exit, node) = add(app, &client, new).await?;
            if node.is_some() {
                tell_next(&data_dir, config);
            }
            return Ok(exit);
        }
        NodeCommand::Away { node, span, dry_run, confirm, accept } => {
            let preview = away::Preview::read(&client, node, span.millis()).await?;
            if dry_run {
                app.output.value(&preview, || preview.text() + "\n")?;
                return preview.check(&accept).map(|()| Exit::Ok);
            }

            say(&preview.text());
            preview.check(&accept)?;
            app.confirm(&t!("confirm-node-away", node = node.to_string()), confirm.yes)?;
            preview.change(&client, &accept).await?
        }
        NodeCommand::Back { node } => match away::back(&client, node).await? {
            Return::Change(change) => *change,
            Return::NotAway { version } => {
                let text = || t!("away-none", node = node.to_string()) + "\n";
                return app.output.value(&Accepted::Unchanged { version }, text).map(|()| Exit::Ok);
            }
        },
        NodeCommand::Replace { lost, confirm, accept } => {
            let preview = lost::preview(&client, lost).await?;
            let change = preview.change(&accept)?;

            let node = lost.to_string();
            let question = match preview.contact {
                Some(LastContact { site, heard, .. }) => {
                    t!("confirm-replace-voter-of", node = node, site = site.as_str(), heard = heard)
                }
                None => t!("confirm-replace-voter", node = node),
            };
            app.confirm(&question, confirm.yes)?;
            change
        }
    };

    app.change(&client, change).await
}

/// `update node`
#[derive(Args)]
pub struct UpdateNode {
    #[arg(value_name = "NODE")]
    pub node: NodeId,
    #[arg(long = "address", value_name = "ADDRESS")]
    pub addresses: Vec<Address>,
}

pub async fn update_node(app: &App, args: UpdateNode) -> Result<Exit, Failure> {
    let UpdateNode { node, addresses } = args;
    verbund_config::check_advertised(&addresses).map_err(Failure::usage)?;
    let client = app.client()?;

    let lacks_address = addresses.is_empty();
    let exit = app.change(&client, node::set_addresses(node, addresses)).await?;
    if lacks_address {
        say(&t!("node-without-address", node = node.to_string()));
    }
    Ok(exit)
}

/// Adds a node to your site. Returns its id, if it was admitted.
pub async fn add(
    app: &App,
    client: &Client,
    new: New<'_>,
) -> Result<(Exit, Option<NodeId>), Failure> {
    let (data_dir, root) = (new.data_dir, keys_directory(new.ca_dir).join("root.key"));
    let Prepared { change, lacks_address } =
        prepare(client, new, &app.passphrases(), &mut say).await?;

    let about = change.about.clone();
    let accepted = client.write_if(change).await?;
    let exit = app.tell(&about, &accepted, None)?;
    let Accepted::Admitted { node } = accepted else { return Ok((exit, None)) };

    enrol(client, node, data_dir).await?;
    if lacks_address {
        say(&t!("node-without-address", node = node.to_string()));
    }
    if root.exists() {
        say(&t!("node-root-stays", path = root.display().to_string()));
    }
    Ok((exit, Some(node)))
}

/// Prints how to start the new node.
pub fn tell_next(data_dir: &Path, config: Option<&Path>) {
    let directory = data_dir.display().to_string();
    let file = config.map_or_else(|| t!("node-next-file"), |path| path.display().to_string());
    say(&t!("node-next", directory = directory, file = quoted(&file)));
}
