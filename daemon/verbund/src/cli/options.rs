//! Options that many commands share.

use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Arg, ArgAction, Args, Command};
use verbund_client::failure::Failure;
use verbund_operations::action::Loss;
use verbund_site::local_site::LocalSite;
use verbund_texts::t;

use crate::output::warn;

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
    #[arg(
        id = "config",
        long = "config",
        env = "VERBUND_CONFIG",
        value_name = "FILE",
        hide_env = true
    )]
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

/// Warns of options that `command` does not use. Each comes with whether it was given. They are not
/// refused, because the command still does what the user asked for.
pub fn warn_ignored(command: &str, options: &[(&str, bool)]) {
    for (option, _) in options.iter().filter(|(_, is_given)| *is_given) {
        warn(&t!("option-ignored", option = *option, command = format!("verbund {command}")));
    }
}

/// The id of the option `--accept`.
pub const ACCEPT: &str = "accept";

/// Returns a parser for `--accept` that refuses all losses but these.
pub fn losses(known: &'static [Loss]) -> impl TypedValueParser<Value = Loss> {
    PossibleValuesParser::new(known.iter().map(|loss| loss.name()))
        .try_map(|name| known.iter().copied().find(|loss| loss.name() == name).ok_or(name))
}

/// Adds `-n` and `--org` for an organisation, and `-y` for `--yes`, to a command and its
/// subcommands.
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
        command = command
            .arg(Arg::new("yes").short('y').long("yes").action(ArgAction::SetTrue).hide(true));
    }

    command.mut_subcommands(with_short_options)
}
