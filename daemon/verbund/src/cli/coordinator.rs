//! The options of the commands about coordinators.

use std::path::PathBuf;

use clap::Subcommand;
use verbund_model::{OrgName, PublicKey, SiteName};

use super::values::public_key;
use super::{Confirm, HashPrefix, SiteDirectory};

/// `coordinator`
#[derive(Subcommand)]
pub enum CoordinatorCommand {
    List,
    Prove,
    SealingKey,
    Name {
        #[arg(value_name = "NAME")]
        name: String,
        #[arg(long, value_name = "ORG")]
        organisation: Option<OrgName>,
        #[arg(long, value_name = "TEXT", default_value = "")]
        contact: String,
    },
    Replace {
        #[arg(value_name = "NUMBER")]
        number: usize,
        #[arg(long, value_name = "KEY|FILE", value_parser = public_key)]
        key: PublicKey,
        #[command(flatten)]
        confirm: Confirm,
    },
    DeclareLost {
        #[arg(value_name = "NUMBER", required = true)]
        numbers: Vec<usize>,
        #[arg(long, value_name = "SITE")]
        site: Option<SiteName>,
        #[command(flatten)]
        confirm: Confirm,
    },
    #[command(subcommand)]
    Appoint(AppointCommand),
}

/// `coordinator appoint`
#[derive(Subcommand)]
pub enum AppointCommand {
    New {
        #[arg(long = "coordinator", value_name = "KEY|FILE", required = true, value_parser = public_key)]
        keys: Vec<PublicKey>,
        #[arg(long, value_name = "M")]
        threshold: u32,
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    Sign {
        #[arg(value_name = "FILE")]
        file: PathBuf,
        #[command(flatten)]
        site: SiteDirectory,
        #[command(flatten)]
        confirm: Confirm,
    },
    Submit {
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
    Withdraw {
        #[arg(value_name = "HASH")]
        hash: HashPrefix,
        #[arg(long, value_name = "SITE")]
        site: SiteName,
    },
    Object {
        #[arg(value_name = "HASH")]
        hash: HashPrefix,
        #[arg(long, value_name = "SITE")]
        site: Option<SiteName>,
    },
}
