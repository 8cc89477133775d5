//! `verbund federation recover`: recovers from a permanently lost quorum.

mod draw;
mod plan;
mod report;

use std::path::PathBuf;

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::SiteName;
use verbund_operations::members::recovery::{self, AbsentSite, Assessment};

use crate::app::App;
use crate::cli::{Confirm, warn_ignored};

/// Options of a recovery.
#[derive(Args, Clone)]
#[group(skip)]
pub struct FederationRecover {
    #[arg(long, value_name = "TEXT", required_unless_present_any = ["dry_run", "report"])]
    pub reason: Option<String>,
    #[arg(long)]
    pub dry_run: bool,
    #[arg(long, conflicts_with = "dry_run")]
    pub report: bool,
    #[arg(long, value_name = "DIR", requires = "report")]
    pub data_dir: Option<PathBuf>,
    #[arg(long, value_name = "SITE=WHY")]
    pub absent: Vec<AbsentSite>,
    #[arg(long, value_name = "SITE")]
    pub survivor: Option<SiteName>,
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn recover(app: &App, wanted: FederationRecover) -> Result<Exit, Failure> {
    let options = [
        ("--absent", !wanted.absent.is_empty()),
        ("--survivor", wanted.survivor.is_some()),
        ("--out", wanted.out.is_some()),
    ];

    if wanted.dry_run {
        warn_ignored("federation recover --dry-run", &options);
        plan::run(app).await
    } else if wanted.report {
        warn_ignored("federation recover --report", &options);
        report::run(app, wanted.data_dir.as_deref()).await
    } else {
        draw::run(app, wanted).await
    }
}

/// Assesses the sites, and reports those that do not answer.
async fn gather(app: &App) -> Result<Assessment, Failure> {
    recovery::gather(&*app.client()?, &mut say).await
}
