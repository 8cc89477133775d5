//! Commands whose first word is either an argument, as in `get sites`, or a subcommand, as in
//! `get events`.

use clap::{ArgMatches, Args, Command, Error, FromArgMatches, Subcommand};

/// The command's own arguments, or one of its subcommands.
pub enum OwnOr<A, S> {
    Own(A),
    Subcommand(S),
}

impl<A: Args, S: Subcommand> Args for OwnOr<A, S> {
    fn augment_args(command: Command) -> Command {
        let command = S::augment_subcommands(A::augment_args(command));
        command.subcommand_negates_reqs(true).args_conflicts_with_subcommands(true)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl<A: Args, S: Subcommand> FromArgMatches for OwnOr<A, S> {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        match matches.subcommand() {
            Some(_) => S::from_arg_matches(matches).map(Self::Subcommand),
            None => A::from_arg_matches(matches).map(Self::Own),
        }
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        *self = Self::from_arg_matches(matches)?;
        Ok(())
    }
}
