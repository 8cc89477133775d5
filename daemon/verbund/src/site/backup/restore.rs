//! `verbund backup restore`: creates a node from a backup, so that it does not have to fetch
//! everything. If no site is left, the next federation generation is founded from this node.

use std::path::PathBuf;

use clap::Args;
use verbund_audit::Options;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_keys::SiteKeys;
use verbund_model::resource::Address;
use verbund_model::{FederationId, Hash};
use verbund_node::RestoreAs;
use verbund_site::backup::Backup;
use verbund_site::local_site::keys_directory;
use verbund_site::node::New;
use verbund_texts::t;

use crate::app::App;
use crate::audit::show;
use crate::cli::{ConfigFile, warn_ignored};
use crate::members::node::{add, tell_next};

/// `backup restore`
#[derive(Args, Clone)]
pub struct BackupRestore {
    #[arg(value_name = "FILE")]
    pub backup: PathBuf,
    #[arg(long, value_name = "DIR")]
    pub data_dir: PathBuf,
    #[arg(long = "ca-dir", value_name = "DIR")]
    pub ca_dir: PathBuf,
    #[arg(long)]
    pub found: bool,
    #[arg(long, value_name = "HASH")]
    pub federation: Option<FederationId>,
    #[arg(long, value_name = "HASH")]
    pub members: Option<Hash>,
    #[arg(long = "address", value_name = "ADDRESS")]
    pub addresses: Vec<Address>,
    #[command(flatten)]
    pub config: ConfigFile,
}

pub async fn run(app: &App, mut args: BackupRestore) -> Result<Exit, Failure> {
    // The printed commands must work in any directory.
    args.data_dir = std::path::absolute(&args.data_dir)?;
    if args.found {
        warn_ignored("backup restore --found", &[("--address", !args.addresses.is_empty())]);
        found(app, &args)
    } else {
        warn_ignored("backup restore", &[("--federation", args.federation.is_some())]);
        join(app, args).await
    }
}

/// Reads the backup. Warns if the state with which it begins is not proven.
fn read(args: &BackupRestore, federation: Option<FederationId>) -> Result<(Backup, Exit), Failure> {
    let backup = Backup::read(&args.backup, &Options { federation, at_least: None })?;
    if backup.check_origin(&args.ca_dir, args.members)? {
        return Ok((backup, Exit::Ok));
    }

    let path = keys_directory(&args.ca_dir).join("node.key").display().to_string();
    say(&format!("{}: {}", t!("warning-prefix"), t!("backup-unproven", path = path)));
    Ok((backup, Exit::Warnings))
}

/// Adds a node to a running federation. It starts with the data of the backup.
async fn join(app: &App, args: BackupRestore) -> Result<Exit, Failure> {
    let client = app.client()?;
    let (backup, warned) = read(&args, Some(client.context().federation))?;
    let site = SiteKeys::trust_domain_of(&keys_directory(&args.ca_dir))?.site;
    let BackupRestore { data_dir, ca_dir, addresses, config, .. } = args;
    let config = config.file.as_deref();
    let new = New { site, data_dir: &data_dir, ca_dir: &ca_dir, addresses, config };
    let (exit, node) = add(app, &client, new).await?;
    if let Some(node) = node {
        backup.fill(&data_dir, node, RestoreAs::NewNode)?;
        tell_next(&data_dir, config);
    }
    Ok(if exit == Exit::Ok { warned } else { exit })
}

/// Restores the site's node under its old id, if only backups are left of the federation.
fn found(app: &App, args: &BackupRestore) -> Result<Exit, Failure> {
    let (backup, warned) = read(args, args.federation)?;
    let node = backup.survive(&args.ca_dir, &args.data_dir)?;
    show(app, &backup.report)?;
    tell_next(&args.data_dir, args.config.file.as_deref());
    say(&t!("backup-found-next", site = node.site.to_string()));
    if args.federation.is_some() {
        return Ok(warned);
    }
    say(&format!("{}: {}", t!("warning-prefix"), t!("audit-no-federation")));
    Ok(Exit::Warnings)
}
