//! Users type verb, kind and name, such as `approve site nord`. Many commands are still defined in the order of earlier
//! releases (`site approve`). The tables here map the new names to the old ones. Old names still work, but are hidden in
//! help, completion and manual pages.

use std::ffi::OsString;

use clap::builder::PossibleValuesParser;
use clap::{Arg, ArgAction, ArgMatches, Command};

/// New names of commands, with the old ones under which they are defined.
const RENAMED: &[(&str, &str)] = &[
    ("approve appointment", "coordinator appoint sign"),
    ("approve evidence", "evidence accept"),
    ("approve exception", "exception approve"),
    ("approve order", "order approve"),
    ("approve site", "site approve"),
    ("audit report", "directive report"),
    ("check config", "config check"),
    ("check network", "network check"),
    ("close change", "change close"),
    ("close incident", "incident close"),
    ("close task", "task done"),
    ("cluster agent", "agent run"),
    ("cluster confirm-stopped", "fence confirm"),
    ("coordinator appoint", "coordinator appoint new"),
    ("coordinator set", "proposal set-coordinators"),
    ("create administrator", "org appoint-administrator"),
    ("create change", "change open"),
    ("create consent", "consent give"),
    ("create exception", "exception request"),
    ("create finding", "finding report"),
    ("create incident", "incident open"),
    ("create key", "user add-key"),
    ("create order-key", "order key"),
    ("create org", "org create"),
    ("create role", "role bind"),
    ("create task", "task set"),
    ("create user", "user create"),
    ("delete data", "workload clear"),
    ("delete key", "user revoke-key"),
    ("delete role", "role unbind"),
    ("describe crypto", "crypto show"),
    ("describe standby", "workload standby"),
    ("describe timings", "timings show"),
    ("exclude org", "org exclude"),
    ("exclude site", "site exclude"),
    ("federation recover", "recover draw"),
    ("federation replace-root", "site replace-root"),
    ("federation set-crypto", "crypto apply"),
    ("federation set-policy", "policy set"),
    ("federation set-timings", "timings set"),
    ("federation upgrade", "upgrade apply"),
    ("get capacity", "capacity"),
    ("get coordinators", "coordinator list"),
    ("get events", "events"),
    ("keys ceremony", "ceremony"),
    ("keys init", "init"),
    ("leave org", "org leave"),
    ("leave site", "site leave"),
    ("move", "relocate"),
    ("node clear-alarms", "alarm clear"),
    ("node config", "config show"),
    ("node firewall-rules", "network matrix"),
    ("node replace", "node replace-voter"),
    ("reject appointment", "coordinator appoint object"),
    ("reject evidence", "evidence reject"),
    ("reject exception", "exception end"),
    ("reject order", "order reject"),
    ("reject site", "site refuse"),
    ("resume org", "org resume"),
    ("resume site", "site resume"),
    ("retry", "resume"),
    ("suspend org", "org suspend"),
    ("suspend site", "site suspend"),
    ("update cluster", "cluster update"),
    ("update node", "node update"),
    ("update org", "org update"),
    ("update site", "site update"),
    ("update workload", "workload hand-over"),
];

/// Old commands without a new name, because `get`, `describe`, `delete` and others accept any kind.
const REPLACED: &[&str] = &[
    "cluster list",
    "cluster remove",
    "cluster show",
    "coordinator appoint submit",
    "coordinator appoint withdraw",
    "node list",
    "node remove",
    "secret delete",
    "secret list",
    "secret show",
];

/// Values of `--accept`, with the corresponding flags of earlier releases.
const ACCEPTED: &[(&str, &str)] = &[
    ("data-loss", "accept-loss"),
    ("quorum-loss", "accept-quorum-loss"),
    ("empty-volumes", "start-empty"),
    ("running-node", "accept-running-node"),
];

/// The id of the option `--accept`.
pub const ACCEPT: &str = "accept";

/// Returns the name under which a command is defined.
pub fn defined_as(words: &str) -> &str {
    RENAMED.iter().find(|(new, _)| *new == words).map_or(words, |(_, old)| old)
}

/// Adds the new names of commands, and hides the old ones.
pub fn arranged(root: Command) -> Command {
    let root = with_common_options(root);
    let mut arranged = root.clone();
    for (new, old) in RENAMED {
        let Some(command) = old.split(' ').try_fold(&root, |command, word| command.find_subcommand(word)) else {
            continue;
        };
        let (parent, name) = new.rsplit_once(' ').unwrap_or(("", new));
        arranged = at(arranged, parent, &|parent| with_subcommand(parent, name, command));
    }
    let old = RENAMED.iter().map(|(_, old)| *old).chain(REPLACED.iter().copied());
    let arranged = old.fold(arranged, |root, words| at(root, words, &|command| command.hide(true)));
    // `resume FILE` is the old name of `retry`.
    at(arranged, "resume", &|resume| resume.hide(false).mut_args(|arg| arg.hide(true)).arg_required_else_help(true))
}

/// Changes the command with this name. Creates missing groups.
fn at(command: Command, words: &str, change: &dyn Fn(Command) -> Command) -> Command {
    if words.is_empty() {
        return change(command);
    }
    let (word, rest) = words.split_once(' ').unwrap_or((words, ""));
    let command = if command.find_subcommand(word).is_some() { command } else { command.subcommand(group(word)) };
    command.mut_subcommand(word, |child| at(child, rest, change))
}

fn group(word: &str) -> Command {
    Command::new(word.to_owned()).subcommand_required(true).arg_required_else_help(true)
}

/// Adds a command under a name. If there is a group with this name, such as `coordinator appoint`, the group gets its options.
fn with_subcommand(parent: Command, name: &str, command: &Command) -> Command {
    if parent.find_subcommand(name).is_some() {
        return parent.mut_subcommand(name, |group| {
            let group = group.args(command.get_arguments().cloned());
            group.subcommand_required(false).subcommand_negates_reqs(true).args_conflicts_with_subcommands(true)
        });
    }
    let parent = parent.subcommand(command.clone().name(name.to_owned()));
    // The word after `get` can be a kind, or a command as in `get events`.
    if parent.get_positionals().next().is_some() {
        return parent.subcommand_negates_reqs(true).args_conflicts_with_subcommands(true);
    }
    parent
}

/// Adds common options: `-n` and `--org` for an organisation, `-y` for `--yes`, and `--accept` for possible losses.
fn with_common_options(command: Command) -> Command {
    let has = |long: &str| command.get_arguments().any(|arg| arg.get_long() == Some(long));
    let accepted: Vec<&str> = ACCEPTED.iter().filter(|(_, flag)| has(flag)).map(|(value, _)| *value).collect();
    let (is_leaf, answers) = (command.get_subcommands().next().is_none(), has("yes"));
    let mut command = command.mut_args(|arg| match arg.get_long() {
        Some("org") if arg.get_short().is_none() => arg.short('n'),
        Some("organisation") => arg.short('n').alias("org"),
        Some("yes") => arg.short('y'),
        Some(long) if ACCEPTED.iter().any(|(_, flag)| *flag == long) => arg.hide(true),
        _ => arg,
    });
    if is_leaf && !answers {
        // Scripts can use `--yes` with every command.
        let yes = Arg::new("yes").short('y').long("yes").action(ArgAction::SetTrue).hide(true);
        command = command.arg(yes);
    }
    if !accepted.is_empty() {
        let accept = Arg::new(ACCEPT).long(ACCEPT).action(ArgAction::Append).value_name("LOSS");
        command = command.arg(accept.value_parser(PossibleValuesParser::new(accepted)));
    }
    command.mut_subcommands(with_common_options)
}

/// Returns the command line with the old names and flags. Returns `None` if it has them already.
pub fn as_defined(root: &Command, arguments: &[OsString], matches: &ArgMatches) -> Option<Vec<OsString>> {
    let (mut words, mut innermost) = (Vec::new(), matches);
    while let Some((word, below)) = innermost.subcommand() {
        words.push(word);
        innermost = below;
    }
    let accepts = innermost.try_contains_id(ACCEPT).is_ok_and(|given| given);
    let new = words.join(" ");
    let old = defined_as(&new);
    if old == new && !accepts {
        return None;
    }
    let places = places(root, arguments, &words);
    let mut defined: Vec<OsString> = Vec::with_capacity(arguments.len());
    for (at, argument) in arguments.iter().enumerate() {
        if places.first() == Some(&at) {
            defined.extend(old.split(' ').map(OsString::from));
        }
        if !places.contains(&at) {
            defined.push(argument.clone());
        }
    }
    Some(if accepts { with_flags(defined) } else { defined })
}

/// Returns the positions of a command's words. There can be options with values before and between them.
fn places(root: &Command, arguments: &[OsString], words: &[&str]) -> Vec<usize> {
    let (mut command, mut places, mut at) = (root, Vec::new(), 1);
    for word in words {
        while let Some(option) = arguments.get(at).and_then(|argument| argument.to_str()).filter(|a| a.starts_with('-'))
        {
            at += 1 + usize::from(is_followed_by_value(root, command, option));
        }
        places.push(at);
        at += 1;
        command = command.find_subcommand(word).unwrap_or(command);
    }
    places
}

fn is_followed_by_value(root: &Command, command: &Command, option: &str) -> bool {
    let named = |arg: &&Arg| match option.strip_prefix("--") {
        Some(long) => arg.get_long() == Some(long),
        None => arg.get_short().is_some_and(|short| option.strip_prefix('-') == Some(short.encode_utf8(&mut [0; 4]))),
    };
    let found = command.get_arguments().chain(root.get_arguments()).find(named);
    found.is_some_and(|arg| arg.get_action().takes_values())
}

/// Writes `--accept data-loss` as `--accept-loss`.
fn with_flags(arguments: Vec<OsString>) -> Vec<OsString> {
    let flag =
        |value: &str| ACCEPTED.iter().find(|(known, _)| *known == value).map(|(_, flag)| format!("--{flag}").into());
    let mut arguments = arguments.into_iter();
    let mut written = Vec::new();
    while let Some(argument) = arguments.next() {
        let value = match argument.to_str() {
            Some("--") => {
                written.push(argument);
                written.extend(arguments);
                break;
            }
            Some("--accept") => arguments.next().and_then(|value| value.into_string().ok()),
            Some(text) => text.strip_prefix("--accept=").map(str::to_owned),
            None => None,
        };
        written.push(value.as_deref().and_then(flag).unwrap_or(argument));
    }
    written
}

#[cfg(test)]
mod tests {
    use clap::FromArgMatches as _;

    use super::super::{Cli, command};
    use super::*;

    fn defined(line: &str) -> String {
        let (mut root, arguments) = (command(), line.split(' ').map(OsString::from).collect::<Vec<_>>());
        let matches = root.try_get_matches_from_mut(&arguments).unwrap_or_else(|error| panic!("{line}: {error}"));
        let Some(defined) = as_defined(&root, &arguments, &matches) else { return line.to_owned() };
        let matches = root.try_get_matches_from_mut(&defined).unwrap_or_else(|error| panic!("{defined:?}: {error}"));
        Cli::from_arg_matches(&matches).unwrap_or_else(|error| panic!("{defined:?}: {error}"));
        defined.join(&OsString::from(" ")).into_string().unwrap()
    }

    #[test]
    fn every_renamed_command_exists() {
        let root = command();
        for words in RENAMED.iter().flat_map(|(new, old)| [*new, *old]).chain(REPLACED.iter().copied()) {
            let found = words.split(' ').try_fold(&root, |command, word| command.find_subcommand(word));
            assert!(found.is_some(), "{words}");
        }
    }

    #[test]
    fn new_command_names_map_to_old_names() {
        for (new, old) in [
            ("verbund approve site nord", "verbund site approve nord"),
            (
                "verbund --context bob -o json approve exception kfz -y",
                "verbund --context bob -o json exception approve kfz -y",
            ),
            ("verbund update --lang=de site nord --land DE-SH", "verbund site update --lang=de nord --land DE-SH"),
            ("verbund get events events", "verbund events events"),
            ("verbund coordinator appoint sign a.json", "verbund coordinator appoint sign a.json"),
            ("verbund get sites", "verbund get sites"),
            ("verbund resume a.json", "verbund resume a.json"),
            ("verbund retry a.json", "verbund resume a.json"),
            ("verbund resume site nord", "verbund site resume nord"),
        ] {
            assert_eq!(defined(new), old);
        }
    }

    #[test]
    fn losses_are_accepted_by_name() {
        assert_eq!(defined("verbund failover kfz --accept data-loss -y"), "verbund failover kfz --accept-loss -y");
        assert_eq!(
            defined("verbund failover kfz --accept=empty-volumes --accept data-loss"),
            "verbund failover kfz --start-empty --accept-loss"
        );
        assert_eq!(defined("verbund failover kfz --accept-loss"), "verbund failover kfz --accept-loss");
        assert!(command().try_get_matches_from(["verbund", "failover", "kfz", "--accept", "quorum-loss"]).is_err());
    }
}
