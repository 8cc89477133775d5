//! The options of the commands that suspend and exclude members, and of those about directives.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use verbund_model::SiteName;

use super::{Confirm, Span, Until};

/// Options of every exclusion.
#[derive(Args, Clone)]
#[group(skip)]
pub struct Exclude {
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[arg(long)]
    pub accept_quorum_loss: bool,
    #[arg(long)]
    pub file_only: bool,
    #[arg(long, conflicts_with = "file_only")]
    pub unsealed: bool,
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// Options of every suspension.
#[derive(Args, Clone)]
#[group(skip)]
pub struct Suspend {
    #[arg(long, value_name = "TEXT")]
    pub reason: Option<String>,
    #[arg(long, value_name = "TIME")]
    pub until: Option<Until>,
    #[command(flatten)]
    pub confirm: Confirm,
}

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

/// `directive`
#[derive(Subcommand)]
pub enum DirectiveCommand {
    List,
    Show {
        #[arg(value_name = "FILE|NUMBER")]
        directive: String,
    },
    Sign {
        #[arg(value_name = "FILE")]
        file: PathBuf,
        #[command(flatten)]
        confirm: Confirm,
    },
    Submit {
        #[arg(value_name = "FILE")]
        file: PathBuf,
        #[arg(long = "site", value_name = "SITE")]
        sites: Vec<SiteName>,
        #[arg(long, value_name = "TIME")]
        wait: Option<Span>,
    },
    Report(DirectiveReport),
}

/// `directive report`
#[derive(Args, Clone)]
pub struct DirectiveReport {
    #[arg(value_name = "NUMBER|HASH")]
    pub directive: String,
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
    #[arg(long, value_name = "FILE")]
    pub export: Option<PathBuf>,
}
