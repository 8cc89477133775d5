//! The options of the commands about orders, and of the portal.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use verbund_model::UnitName;
use verbund_model::catalogue::{Decimal, OrderName};
use verbund_model::local::Month;

use super::Confirm;

/// `order`
#[derive(Subcommand)]
pub enum OrderCommand {
    Serve {
        #[arg(short = 'f', long, value_name = "FILE")]
        file: PathBuf,
    },
    Fulfil(Fulfil),
    Report {
        #[arg(value_name = "ORDER")]
        name: OrderName,
        #[arg(value_name = "UNIT")]
        unit: UnitName,
        #[arg(value_name = "QUANTITY")]
        quantity: Decimal,
        #[arg(long, value_name = "MONTH")]
        month: Option<Month>,
    },
    Terminate(Declining),
    Approve {
        #[arg(value_name = "ORDER")]
        name: OrderName,
        #[command(flatten)]
        confirm: Confirm,
    },
    Reject(Declining),
    Key {
        #[arg(long)]
        replace: bool,
        #[command(flatten)]
        confirm: Confirm,
    },
}

/// `order fulfil`
#[derive(Args)]
pub struct Fulfil {
    #[arg(value_name = "ORDER")]
    pub name: OrderName,
    #[arg(short = 'f', long, value_name = "FILE", conflicts_with = "access")]
    pub file: Option<PathBuf>,
    #[arg(long, value_name = "FILE")]
    pub access: Option<PathBuf>,
    #[arg(long, requires = "file")]
    pub drill: bool,
    #[arg(long, requires = "file", conflicts_with = "drill")]
    pub new_secrets: bool,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// `reject order` and `order terminate`
#[derive(Args)]
pub struct Declining {
    #[arg(value_name = "ORDER")]
    pub name: OrderName,
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// `portal`
#[derive(Args)]
pub struct Portal {
    #[arg(long, value_name = "FILE", required_unless_present = "new_secret")]
    pub config: Option<PathBuf>,
    #[arg(long, conflicts_with = "config")]
    pub new_secret: bool,
}
