//! Rewrites command lines of earlier releases, such as `site approve nord`, to today's, such as
//! `approve site nord`. Old commands without an exact equivalent are hidden commands instead.

use std::ffi::{OsStr, OsString};

use clap::{Arg, ArgAction, Command};

use super::options::ACCEPT;

/// Old names of commands, with today's.
const RENAMED: &[(&str, &str)] = &[
    ("agent run", "cluster agent"),
    ("alarm clear", "node clear-alarms"),
    ("capacity", "get capacity"),
    ("ceremony", "keys ceremony"),
    ("change close", "close change"),
    ("change open", "create change"),
    ("cluster update", "update cluster"),
    ("config check", "check config"),
    ("config show", "node config"),
    ("consent give", "create consent"),
    ("coordinator appoint new", "coordinator appoint"),
    ("coordinator appoint object", "reject appointment"),
    ("coordinator appoint sign", "approve appointment"),
    ("coordinator list", "get coordinators"),
    ("crypto apply", "federation set-crypto"),
    ("crypto show", "describe crypto"),
    ("directive report", "audit report"),
    ("events", "get events"),
    ("evidence accept", "approve evidence"),
    ("evidence reject", "reject evidence"),
    ("exception approve", "approve exception"),
    ("exception end", "reject exception"),
    ("exception request", "create exception"),
    ("fence confirm", "cluster confirm-stopped"),
    ("finding report", "create finding"),
    ("incident close", "close incident"),
    ("incident open", "create incident"),
    ("init", "keys init"),
    ("network check", "check network"),
    ("network matrix", "node firewall-rules"),
    ("node replace-voter", "node replace"),
    ("node update", "update node"),
    ("order approve", "approve order"),
    ("order key", "create order-key"),
    ("order reject", "reject order"),
    ("org appoint-administrator", "create administrator"),
    ("org create", "create org"),
    ("org exclude", "exclude org"),
    ("org leave", "leave org"),
    ("org resume", "resume org"),
    ("org suspend", "suspend org"),
    ("org update", "update org"),
    ("policy set", "federation set-policy"),
    ("proposal set-coordinators", "coordinator set"),
    ("recover draw", "federation recover"),
    ("relocate", "move"),
    ("role bind", "create role"),
    ("role unbind", "delete role"),
    ("site approve", "approve site"),
    ("site exclude", "exclude site"),
    ("site leave", "leave site"),
    ("site refuse", "reject site"),
    ("site replace-root", "federation replace-root"),
    ("site resume", "resume site"),
    ("site suspend", "suspend site"),
    ("site update", "update site"),
    ("task done", "close task"),
    ("task set", "create task"),
    ("timings set", "federation set-timings"),
    ("timings show", "describe timings"),
    ("upgrade apply", "federation upgrade"),
    ("user add-key", "create key"),
    ("user create", "create user"),
    ("user revoke-key", "delete key"),
    ("workload clear", "delete data"),
    ("workload hand-over", "update workload"),
    ("workload standby", "describe standby"),
];

/// Commands whose parent has the same options. These count for the command, as in
/// `check --config FILE network`.
const INHERITING: &[&str] = &["check config", "check network"];

/// Old flags, with today's value of `--accept`.
const FLAGS: &[(&str, &str)] = &[
    ("accept-loss", "data-loss"),
    ("accept-quorum-loss", "quorum-loss"),
    ("accept-running-node", "running-node"),
    ("start-empty", "empty-volumes"),
];

/// Returns the command line with today's names and flags.
pub fn rewritten(root: &Command, mut arguments: Vec<OsString>) -> Vec<OsString> {
    let mut names = RENAMED.iter().copied().chain(INHERITING.iter().map(|name| (*name, *name)));
    if let Some((places, new)) =
        names.find_map(|(old, new)| Some((places(root, &arguments, old)?, new)))
    {
        arguments = renamed(root, &arguments, &places, new);
    }

    let command = innermost(root, &arguments);
    for argument in arguments.iter_mut().skip(1).take_while(|argument| *argument != "--") {
        let flag = argument.to_str().and_then(|argument| argument.strip_prefix("--"));
        if let Some((_, loss)) = old_flags(command).find(|(old, _)| Some(*old) == flag) {
            *argument = format!("--{ACCEPT}={loss}").into();
        }
    }
    arguments
}

/// Replaces the words at `places` by a new name. Options between them end up behind it.
fn renamed(root: &Command, arguments: &[OsString], places: &[usize], new: &str) -> Vec<OsString> {
    let mut at = places[0];
    let mut renamed = arguments[..at].to_vec();
    renamed.extend(new.split(' ').map(OsString::from));

    while places.iter().any(|place| at <= *place) {
        let global = option(root, &arguments[at]);
        let end = at + global.map_or(1, |(_, length)| length);
        // A global option may be repeated behind another word, and the last one counts. Side by
        // side, clap refuses them.
        let later = arguments[end..].iter().take_while(|typed| *typed != "--");
        let mut later = later.filter_map(|typed| option(root, typed));
        let is_repeated = global
            .is_some_and(|(global, _)| later.any(|(other, _)| other.get_id() == global.get_id()));
        if !places.contains(&at) && !is_repeated {
            renamed.extend_from_slice(&arguments[at..end]);
        }
        at = end;
    }

    renamed.extend_from_slice(&arguments[at..]);
    renamed
}

/// Returns the positions of the words of a command's name. Returns `None` if another command was
/// typed.
fn places(root: &Command, arguments: &[OsString], name: &str) -> Option<Vec<usize>> {
    let (mut command, mut places, mut at) = (root, Vec::new(), 1);
    for word in name.split(' ') {
        at = behind_options(command, arguments, at);
        if arguments.get(at)? != word {
            return None;
        }
        places.push(at);
        command = command.find_subcommand(word).unwrap_or(command);
        at += 1;
    }
    Some(places)
}

/// Returns the command at the top level that was typed.
pub(super) fn first_command<'a>(root: &'a Command, arguments: &[OsString]) -> Option<&'a Command> {
    root.find_subcommand(arguments.get(behind_options(root, arguments, 1))?)
}

/// Returns the innermost command that was typed.
fn innermost<'a>(root: &'a Command, arguments: &[OsString]) -> &'a Command {
    let (mut command, mut at) = (root, behind_options(root, arguments, 1));
    while let Some(child) = arguments.get(at).and_then(|word| command.find_subcommand(word)) {
        (command, at) = (child, behind_options(child, arguments, at + 1));
    }
    command
}

/// Returns the first position from `at` that has neither an option of the command nor its value.
fn behind_options(command: &Command, arguments: &[OsString], mut at: usize) -> usize {
    while let Some((_, length)) = arguments.get(at).and_then(|typed| option(command, typed)) {
        at += length;
    }
    at
}

/// Returns the typed option, and how many arguments it takes up with its value. Returns `None` if
/// the command does not have it, and for `--help`, which is about the words before it.
fn option<'a>(command: &'a Command, typed: &OsStr) -> Option<(&'a Arg, usize)> {
    let typed = typed.to_string_lossy();
    let mut options = command.get_arguments().filter(|option| option.get_id() != "help");
    let (option, has_value) = if let Some(long) = typed.strip_prefix("--") {
        let name = long.split_once('=').map_or(long, |(name, _)| name);
        (options.find(|option| option.get_long() == Some(name))?, name != long)
    } else {
        let mut letters = typed.strip_prefix('-')?.chars();
        let short = letters.next()?;
        (options.find(|option| option.get_short() == Some(short))?, letters.next().is_some())
    };

    Some((option, if option.get_action().takes_values() && !has_value { 2 } else { 1 }))
}

/// Returns the old flags of a command, each with its value of `--accept`.
fn old_flags(command: &Command) -> impl Iterator<Item = (&'static str, &'static str)> + use<> {
    let accept = command.get_arguments().find(|option| option.get_id() == ACCEPT);
    let losses = accept.map(Arg::get_possible_values).unwrap_or_default();
    FLAGS
        .iter()
        .copied()
        .filter(move |(_, loss)| losses.iter().any(|known| known.get_name() == *loss))
}

/// Adds hidden copies of commands and flags under their old names, so that shells complete old
/// command lines too.
pub fn with_old_names(root: Command) -> Command {
    RENAMED.iter().fold(with_old_flags(root), |root, (old, new)| match find(&root, new).cloned() {
        Some(command) => with_hidden(root, old, command),
        None => root,
    })
}

fn with_old_flags(command: Command) -> Command {
    let flags = old_flags(&command).map(|(flag, _)| {
        Arg::new(flag).long(flag).action(ArgAction::SetTrue).num_args(0).hide(true)
    });
    command.args(flags).mut_subcommands(with_old_flags)
}

fn with_hidden(parent: Command, name: &str, command: Command) -> Command {
    match name.split_once(' ') {
        Some((group, rest)) => {
            parent.mut_subcommand(group, |group| with_hidden(group, rest, command))
        }
        None => parent.subcommand(command.name(name.to_owned()).hide(true)),
    }
}

fn find<'a>(root: &'a Command, name: &str) -> Option<&'a Command> {
    name.split(' ').try_fold(root, |command, word| command.find_subcommand(word))
}

#[cfg(test)]
mod tests;
