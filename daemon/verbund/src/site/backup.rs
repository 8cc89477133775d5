//! `verbund backup`: creates, verifies and restores backups. A backup contains the replicated state
//! with the audit log that led to it. A short one contains only the state.

mod restore;

use std::path::{Path, PathBuf};

use clap::Subcommand;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_operations::audit::ExportKind;
use verbund_site::backup::check_manifest;
use verbund_texts::t;

use self::restore::BackupRestore;
use crate::app::App;
use crate::audit::{AuditVerify, fetch, judge, read, show, show_beside};

/// `backup`
#[derive(Subcommand)]
pub enum BackupCommand {
    Create {
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
        #[arg(long)]
        short: bool,
    },
    Verify(AuditVerify),
    Restore(Box<BackupRestore>),
}

pub async fn run(app: &App, command: BackupCommand) -> Result<Exit, Failure> {
    match command {
        BackupCommand::Create { out, short } => create(app, &out, short).await,
        BackupCommand::Verify(args) => verify(app, &args),
        BackupCommand::Restore(args) => restore::run(app, *args).await,
    }
}

async fn create(app: &App, out: &Path, short: bool) -> Result<Exit, Failure> {
    let kind = if short { ExportKind::ShortBackup } else { ExportKind::Backup };
    let report = fetch(app, out, kind).await?;
    show_beside(app, out, &report)?;
    if short {
        say(&t!("backup-keep-members", members = report.members.to_string()));
    }
    say(&t!("backup-keys-too"));
    Ok(Exit::Ok)
}

fn verify(app: &App, args: &AuditVerify) -> Result<Exit, Failure> {
    let report = read(args)?;
    check_manifest(&report)?;
    show(app, &report)?;
    judge(args, &report)
}
