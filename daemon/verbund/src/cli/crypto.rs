//! The options of the commands about the crypto profile.

use clap::{Args, Subcommand};
use clap_complete::ArgValueCandidates;
use verbund_model::resource::{Group, Suite};
use verbund_model::{Algorithm, NodeId};

use super::{Confirm, candidates};

/// `crypto`
#[derive(Subcommand)]
pub enum CryptoCommand {
    Show,
    Plan(CryptoChange),
    Apply(CryptoApply),
}

/// Changes to the profile. Settings without an option stay the same.
#[derive(Args, Clone, Default)]
#[group(skip)]
pub struct CryptoChange {
    #[arg(long, value_name = "GROUP", value_delimiter = ',', add = ArgValueCandidates::new(candidates::groups))]
    pub groups: Vec<Group>,
    #[arg(long, value_name = "SUITE", value_delimiter = ',', add = ArgValueCandidates::new(candidates::suites))]
    pub suites: Vec<Suite>,
    #[arg(long, value_name = "ALGORITHM", value_delimiter = ',', value_parser = super::values::algorithm, add = ArgValueCandidates::new(candidates::algorithms))]
    pub authors: Vec<Algorithm>,
}

/// `crypto apply`
#[derive(Args, Clone)]
pub struct CryptoApply {
    #[command(flatten)]
    pub change: CryptoChange,
    #[arg(long = "leave-behind", value_name = "NODE")]
    pub leave_behind: Vec<NodeId>,
    #[arg(long)]
    pub dry_run: bool,
    #[command(flatten)]
    pub confirm: Confirm,
}
