//! Adds help in the language of the process to the commands that clap derives. Each text has an id:
//!
//! - `help-get` describes `verbund get`, and `help-get_sort-by` its option `--sort-by`.
//! - `help_output` describes an option of every command.
//! - `config-field-…` describe the flags of `serve`.

use std::ffi::OsString;

use clap::{Arg, ArgAction, Command, CommandFactory as _};
use verbund_config::FIELDS;
use verbund_model::resource::LAENDER;
use verbund_texts::t;

use super::Cli;
use super::groups::grouped;
use super::options::{ACCEPT, with_short_options};
use super::values::{deletable, org_roles, user_roles};

/// Returns the command line with its texts.
#[must_use]
pub fn command() -> Command {
    with_texts(with_settings(Cli::command()))
}

/// Like [`command`], but the commands that `arguments` do not contain are empty. That is several
/// times as fast.
pub(super) fn typed_command(arguments: &[OsString]) -> Command {
    let is_typed = |name: &str| arguments.iter().any(|argument| argument == name);
    with_texts(with_settings(Cli::command()).mut_subcommands(|command| {
        let name = command.get_name();
        if is_typed(name) { command } else { Command::new(name.to_owned()) }
    }))
}

fn with_texts(root: Command) -> Command {
    let root = with_short_options(root);
    let mut root = grouped(localise(root, "")).after_help(t!("help-after"));
    root.build();
    let root = with_usage(root).mut_subcommands(with_own_options);
    ["apply", "plan"].into_iter().fold(root, |root, name| root.mut_subcommand(name, with_example))
}

/// Adds an example document to the help of a command.
fn with_example(command: Command) -> Command {
    command.after_help(format!("{}\n\n{}", t!("help-example"), t!("help-more")))
}

/// Hides global options in the help of a command. The main help lists them.
fn with_own_options(command: Command) -> Command {
    let command = command.mut_args(|arg| if arg.is_global_set() { arg.hide(true) } else { arg });
    command.after_help(t!("help-more")).mut_subcommands(with_own_options)
}

/// Translates `[OPTIONS]` in the usage line. Its other words are translated already.
fn with_usage(mut command: Command) -> Command {
    let usage = command.render_usage().to_string();
    let usage = usage.strip_prefix("Usage:").unwrap_or(&usage).trim();
    let usage = usage.replace("[OPTIONS]", &t!("help-usage-options"));
    command.override_usage(usage).mut_subcommands(with_usage)
}

/// Prefix for the ids of flags that are settings, because a setting may have the name of an
/// argument.
const SETTING: &str = "setting:";

/// Returns the id of the flag for a setting.
#[must_use]
pub fn setting_id(path: &str) -> String {
    format!("{SETTING}{path}")
}

/// Adds a flag for each setting to the commands that read the configuration.
fn with_settings(mut root: Command) -> Command {
    let flags = || {
        FIELDS.iter().map(|field| {
            let flag = Arg::new(setting_id(field.path))
                .long(field.flag())
                .value_name("VALUE")
                .help_heading(t!("help-settings"));
            // The source of passphrases is already an option of every command.
            if field.list { flag.action(ArgAction::Append) } else { flag.action(ArgAction::Set) }
        })
    };
    let flags = || flags().filter(|flag| flag.get_long() != Some("passphrase-source"));

    root = root.mut_subcommand("serve", |serve| serve.args(flags()));
    for (parent, child) in
        [("check", "config"), ("check", "network"), ("node", "config"), ("node", "firewall-rules")]
    {
        root = root.mut_subcommand(parent, |p| p.mut_subcommand(child, |c| c.args(flags())));
    }
    root
}

/// Returns the id of a command's text.
pub(super) fn command_id(words: &str) -> String {
    if words.is_empty() { "help".to_owned() } else { format!("help-{}", words.replace(' ', "-")) }
}

fn localise(command: Command, words: &str) -> Command {
    let id = command_id(words);
    let about = verbund_texts::text(&id, &[]);
    // Lists of commands show the first sentence.
    let (short, is_long) =
        about.split_once(". ").map_or((about.as_str(), false), |(first, _)| (first, true));
    let command = if is_long { command.long_about(about.clone()) } else { command };

    let mut position = 0;
    let command = command
        .about(short.to_owned())
        .display_order(0)
        .help_template(t!("help-template"))
        .subcommand_help_heading(t!("help-commands"))
        .subcommand_value_name(t!("help-usage-command"))
        .disable_help_flag(true)
        .disable_version_flag(true)
        .mut_args(|arg| {
            // Under a heading of their own, clap would sort positional arguments by name.
            position += 1;
            localise_argument(
                if arg.is_positional() { arg.display_order(position) } else { arg },
                &id,
            )
        })
        .arg(
            Arg::new("help")
                .short('h')
                .long("help")
                .action(ArgAction::Help)
                .help(t!("help-help"))
                .help_heading(t!("help-options")),
        );
    let command = if words.is_empty() {
        let version = Arg::new("version").short('V').long("version").action(ArgAction::Version);
        command.arg(version.help(t!("help-version-flag")).help_heading(t!("help-options")))
    } else {
        command
    };

    command.mut_subcommands(|child| {
        let words = format!("{words} {}", child.get_name());
        localise(child, words.trim_start())
    })
}

fn localise_argument(arg: Arg, id: &str) -> Arg {
    let text =
        if arg.get_id() == ACCEPT { accepted(&arg) } else { help_text(&argument_id(&arg, id)) };
    let takes_value = matches!(arg.get_action(), ArgAction::Set | ArgAction::Append);
    let names = arg
        .get_value_names()
        .map(|names| names.iter().map(|name| value_name(name)).collect::<Vec<_>>());

    let arg = arg.help(text);
    let arg = match names {
        Some(names) => arg.value_names(names),
        None => arg,
    };
    // The texts name values and defaults themselves; clap would do it in English.
    let arg =
        if takes_value { arg.hide_possible_values(true).hide_default_value(true) } else { arg };

    if arg.get_help_heading().is_some() {
        return arg;
    }
    let heading = match (arg.is_positional(), arg.is_global_set()) {
        (true, _) => t!("help-arguments"),
        // Under their own heading, the few options of a command are easy to find.
        (false, true) => t!("help-options-everywhere"),
        (false, false) => t!("help-options"),
    };
    arg.help_heading(heading)
}

/// Describes each value of `--accept` that the command supports.
fn accepted(arg: &Arg) -> String {
    let values = arg.get_possible_values();
    let meanings = values
        .iter()
        .map(|value| verbund_texts::text(&format!("help-accept-{}", value.get_name()), &[]));
    meanings.collect::<Vec<_>>().join(" ")
}

/// Translates the placeholder of a value, such as `SITE=ADDRESS`, word by word.
pub fn value_name(name: &str) -> String {
    let word = |word: &str| {
        let id = format!("value-{}", word.to_lowercase());
        if verbund_texts::exists(&id) { verbund_texts::text(&id, &[]) } else { word.to_owned() }
    };
    let (mut text, mut rest) = (String::new(), name);
    while let Some(end) = rest.find([':', '=', '/', '|', ',']) {
        text += &word(&rest[..end]);
        text += &rest[end..=end];
        rest = &rest[end + 1..];
    }
    text + &word(rest)
}

/// Returns a help text, with lists of possible values filled in.
fn help_text(id: &str) -> String {
    let values = [
        ("kinds", verbund_texts::kinds()),
        ("deletable", deletable()),
        ("roles", org_roles().to_vec()),
        ("userRoles", user_roles().to_vec()),
        ("laender", LAENDER.to_vec()),
    ];
    let values = values.map(|(name, all)| (name, verbund_texts::Arg::from(all.join(", "))));
    verbund_texts::text(id, &values)
}

/// Returns the id of an argument's text.
pub(super) fn argument_id(arg: &Arg, command: &str) -> String {
    let name = arg.get_long().unwrap_or(arg.get_id().as_str()).to_owned();
    if arg.get_id().as_str().starts_with(SETTING) {
        return format!("config-field-{name}");
    }
    // A common option can have another text for a command where it means something else.
    let own = format!("{command}_{name}");
    if GLOBAL.contains(&name.as_str()) && !verbund_texts::exists(&own) {
        format!("help_{name}")
    } else {
        own
    }
}

/// Options with the same meaning in most commands.
const GLOBAL: &[&str] = &[
    "context",
    "lang",
    "output",
    "consistency",
    "deadline",
    "passphrase-source",
    "yes",
    "recursive",
    "config",
    "data-dir",
    "watch",
    "dry-run",
    "org",
    "workload",
];
