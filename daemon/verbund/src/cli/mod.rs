//! Parses the command line. The help is in the message files, under ids that [`localise`] derives
//! from the command.

pub mod candidates;
pub mod completion;
mod dash;
mod groups;
mod localise;
pub mod man;
mod options;
mod own_or;
mod usage;

use std::ffi::OsString;

use clap::{ArgMatches, Args, Parser};
use clap_complete::ArgValueCandidates;
pub use dash::misplaced as misplaced_dash;
pub use localise::{command, setting_id, value_name};
pub use options::{ConfigFile, Confirm, SiteDirectory, losses, warn_ignored};
pub use own_or::OwnOr;
pub use usage::explain;
use verbund_keys::PassphraseSource;
use verbund_operations::documents::duration::Span;
use verbund_operations::documents::values;

use crate::commands::Command;
use crate::output::Format;

/// Parses a command line. Also returns the tree of commands that it was parsed with.
pub fn parse(arguments: &[OsString]) -> Result<(clap::Command, ArgMatches), clap::Error> {
    let mut arguments = arguments.to_vec();
    // SKEW(0.5): its chart and manifests start a new image as `agent run`.
    if let [_, group, name, ..] = &mut arguments[..]
        && *group == "agent"
        && *name == "run"
    {
        (*group, *name) = ("cluster".into(), "agent".into());
    }

    let parse = |mut root: clap::Command| {
        root.try_get_matches_from_mut(&arguments).map(|matches| (root, matches))
    };
    // Help and suggestions need all commands.
    parse(localise::typed_command(&arguments)).or_else(|_| parse(command()))
}

/// The whole command line.
#[derive(Parser)]
#[command(name = "verbund", version, disable_help_subcommand = true)]
pub struct Cli {
    #[command(flatten)]
    pub global: Global,
    #[command(subcommand)]
    pub command: Command,
}

/// Options of every command.
#[derive(Args, Clone)]
pub struct Global {
    #[arg(
        long,
        global = true,
        env = "VERBUND_CONTEXT",
        value_name = "NAME",
        hide_env = true,
        add = ArgValueCandidates::new(candidates::contexts)
    )]
    pub context: Option<String>,
    /// Evaluated before the command line is parsed, so that the help is in the right language, too.
    #[arg(long, global = true, value_parser = ["de", "en"], value_name = "LANG")]
    pub lang: Option<String>,
    #[arg(short = 'o', long, global = true, value_enum, value_name = "FORMAT")]
    pub output: Option<Format>,
    #[arg(long, global = true, value_enum, value_name = "HOW")]
    pub consistency: Option<Consistency>,

    #[arg(long, global = true, value_name = "TIME")]
    pub deadline: Option<Span>,
    #[arg(
        long,
        global = true,
        env = "VERBUND_PASSPHRASE_SOURCE",
        value_name = "SOURCE",
        hide_env = true
    )]
    pub passphrase_source: Option<PassphraseSource>,
}

/// How fresh reads must be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Consistency {
    Linearizable,
    Stale,
}

#[cfg(test)]
mod chart_tests;
#[cfg(test)]
mod manifest_tests;
#[cfg(test)]
mod tests;
