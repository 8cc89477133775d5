//! Options that many commands share.

use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Arg, ArgAction, Args, Command, ValueEnum};
use verbund_client::failure::Failure;
use verbund_site::local_site::LocalSite;

/// Confirmation of a change.
#[derive(Args, Clone, Default)]
#[group(skip)]
pub struct Confirm {
    #[arg(long)]
    pub yes: bool,
}

/// Path of the configuration.
#[derive(Args, Clone)]
pub struct ConfigFile {
    #[arg(id = "config", long = "config", env = "VERBUND_CONFIG", value_name = "FILE", hide_env = true)]
    pub file: Option<PathBuf>,
}

/// Where a site's keys are.
#[derive(Args, Clone)]
#[group(skip)]
pub struct SiteDirectory {
    #[arg(long, value_name = "DIR", env = "VERBUND_DATA_DIR", hide_env = true)]
    pub data_dir: Option<PathBuf>,
    #[command(flatten)]
    pub config: ConfigFile,
}

impl SiteDirectory {
    /// Returns the site in the directory. Fails if the given configuration is wrong.
    pub fn local(&self) -> Result<LocalSite, Failure> {
        LocalSite::of(self.data_dir.clone(), self.config.file.as_deref())
    }
}

/// The id of the option `--accept`.
pub const ACCEPT: &str = "accept";

/// A value of `--accept`: a loss that the user agrees to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Loss {
    DataLoss,
    QuorumLoss,
    EmptyVolumes,
    RunningNode,
}

impl Loss {
    /// Returns a parser that refuses all losses but these.
    pub fn among(losses: &[Self]) -> impl TypedValueParser<Value = Self> + use<> {
        let names = losses.iter().filter_map(Self::to_possible_value);
        PossibleValuesParser::new(names).try_map(|name| Self::from_str(&name, false))
    }
}

/// Adds `-n` and `--org` for an organisation, and `-y` for `--yes`, to a command and its subcommands.
pub fn with_short_options(command: Command) -> Command {
    let has_yes = command.get_arguments().any(|arg| arg.get_long() == Some("yes"));
    let runs_alone = !command.is_subcommand_required_set();

    let mut command = command.mut_args(|arg| match arg.get_long() {
        Some("org") if arg.get_short().is_none() => arg.short('n'),
        Some("organisation") => arg.short('n').alias("org"),
        Some("yes") => arg.short('y'),
        _ => arg,
    });
    if runs_alone && !has_yes {
        // Scripts can use `--yes` with every command.
        command = command.arg(Arg::new("yes").short('y').long("yes").action(ArgAction::SetTrue).hide(true));
    }

    command.mut_subcommands(with_short_options)
}
