//! Checks that commands are valid and have help texts, that few are hidden, and that texts and units
//! use only existing commands and options.

use std::collections::BTreeSet;
use std::path::Path;

use clap::Command;

use super::localise::{argument_id, command_id};
use super::*;

fn walk(command: &Command, words: &str, visit: &mut impl FnMut(&str)) {
    let id = command_id(words);
    visit(&id);
    for argument in command
        .get_arguments()
        .filter(|a| !["help", "version", "accept"].contains(&a.get_id().as_str()))
    {
        visit(&argument_id(argument, &id));
    }
    for child in command.get_subcommands() {
        walk(child, format!("{words} {}", child.get_name()).trim_start(), visit);
    }
}

/// Returns a command and all commands below it, each with its words.
fn all_commands<'a>(command: &'a Command, words: &str) -> Vec<(String, &'a Command)> {
    let words = format!("{words} {}", command.get_name()).trim_start().to_owned();
    let below = command.get_subcommands().flat_map(|child| all_commands(child, &words));
    [(words.clone(), command)].into_iter().chain(below).collect()
}

fn parsed(line: &str) -> Result<ArgMatches, clap::Error> {
    parse(&line.split(' ').map(OsString::from).collect::<Vec<_>>()).map(|(_, matches)| matches)
}

/// A renamed command or option keeps its old name for one release, and only in [`parse`].
#[test]
fn only_these_names_are_hidden() {
    let (root, mut hidden) = (command(), BTreeSet::new());
    for (words, command) in all_commands(&root, "") {
        hidden.extend(command.get_all_aliases().map(|alias| format!("{words} as {alias}")));
        // The main help lists the global options for all commands.
        let is_root = words == "verbund";
        for option in command.get_arguments().filter(|option| is_root || !option.is_global_set()) {
            let name = option.get_long().unwrap_or(option.get_id().as_str());
            let aliases = option.get_all_aliases().unwrap_or_default();
            hidden.extend(aliases.iter().map(|alias| format!("--{name} as --{alias}")));
            hidden.extend(option.is_hide_set().then(|| format!("--{name}")));
        }
        hidden.extend(command.is_hide_set().then_some(words));
    }

    let commands = ["verbund guard", "verbund man", "verbund retry", "verbund version"];
    let options = ["--organisation as --org", "--yes"];
    assert_eq!(Vec::from_iter(hidden), [&options[..], &commands].concat());
}

#[test]
fn typed_commands_alone_parse_like_all_commands() {
    for line in [
        "verbund --context get status",
        "verbund get events kfz -o json",
        "verbund status get",
        "verbund --help get",
        "verbund gte sites",
    ] {
        let whole = command().try_get_matches_from(line.split(' '));
        let text = |error: clap::Error| error.to_string();
        assert_eq!(parsed(line).map_err(text), whole.map_err(text), "{line}");
    }
}

#[test]
fn options_of_check_are_refused_before_a_subcommand() {
    assert!(parsed("verbund check network --config a.yaml").is_ok());
    assert!(parsed("verbund check --config a.yaml network").is_err());
}

#[test]
fn commands_refuse_losses_that_they_do_not_know() {
    assert!(parsed("verbund failover kfz --accept data-loss --accept empty-volumes").is_ok());
    assert!(parsed("verbund failover kfz --accept quorum-loss").is_err());
    assert!(parsed("verbund move kfz --back --accept data-loss").is_err());
}

#[test]
fn units_start_valid_commands() {
    let mut units = Vec::new();
    texts(
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("../../deploy/systemd"),
        "service",
        &mut units,
    );
    assert!(units.len() >= 3);

    for (path, text) in units {
        let line = text.lines().find_map(|line| line.strip_prefix("ExecStart=")).unwrap();
        let parsed = command().try_get_matches_from(line.split(' '));
        parsed.unwrap_or_else(|error| panic!("{path}: {error}"));
    }
}

/// Options of other programs that messages mention.
const FOREIGN_OPTIONS: &[&str] =
    &["flatten", "init-pin", "login", "login-type", "minify", "output-dir-template"];

/// Returns the names of the long options in a text.
fn options(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '-');
    words
        .filter_map(|word| word.strip_prefix("--"))
        .filter(|name| name.starts_with(char::is_alphabetic))
}

fn has_option(command: &Command, name: &str) -> bool {
    let is_named = |option: &clap::Arg| {
        option.get_long() == Some(name)
            || option.get_all_aliases().is_some_and(|all| all.contains(&name))
    };
    command.get_arguments().any(is_named)
}

#[test]
fn options_in_messages_exist() {
    let mut files = Vec::new();
    texts(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../texts/i18n"), "ftl", &mut files);
    let root = command();
    let commands = all_commands(&root, "");
    let exists = |name: &str| {
        FOREIGN_OPTIONS.contains(&name) || commands.iter().any(|(_, one)| has_option(one, name))
    };

    let named: Vec<_> =
        files.iter().flat_map(|(path, text)| options(text).map(move |name| (path, name))).collect();
    let wrong: Vec<_> = named.iter().filter(|(_, name)| !exists(name)).collect();
    assert!(named.len() > 200 && wrong.is_empty(), "{} options: {wrong:#?}", named.len());
}

#[test]
fn clap_accepts_the_commands() {
    command().debug_assert();
}

#[test]
fn commands_and_options_have_help_texts() {
    let mut missing = Vec::new();
    walk(&command(), "", &mut |id| {
        if verbund_texts::find(id).is_none() {
            missing.push(id.to_owned());
        }
    });
    missing.sort();
    missing.dedup();
    assert!(
        missing.is_empty(),
        "{}",
        missing.iter().map(|id| format!("\n{id} = ")).collect::<String>()
    );
}

#[test]
fn common_options_can_have_their_own_help() {
    let mut root = command();
    let node = root.find_subcommand_mut("node").unwrap().find_subcommand_mut("add").unwrap();
    let help = node.render_help().to_string();
    assert!(
        help.contains(&verbund_texts::text("help-node-add_data-dir", &[]))
            && !help.contains("/var/lib/verbund"),
        "{help}"
    );
    let help = root
        .find_subcommand_mut("keys")
        .unwrap()
        .find_subcommand_mut("init")
        .unwrap()
        .render_help()
        .to_string();
    assert!(help.contains("/var/lib/verbund"), "{help}");
}

#[test]
fn help_is_in_the_language_of_the_process() {
    let help = command()
        .find_subcommand_mut("approve")
        .unwrap()
        .find_subcommand_mut("site")
        .unwrap()
        .render_help()
        .to_string();
    assert!(
        help.contains("--fingerprint")
            && help.contains(&verbund_texts::text("help-approve-site", &[])),
        "{help}"
    );
    assert!(!help.contains("Print help\n"), "{help}");
}

/// Adds the path and content of all files below `directory` with the extension `end`.
fn texts(directory: &Path, end: &str, all: &mut Vec<(String, String)>) {
    for entry in std::fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            texts(&path, end, all);
        } else if path.extension().is_some_and(|extension| extension == end) {
            all.push((path.display().to_string(), std::fs::read_to_string(&path).unwrap()));
        }
    }
}

/// Returns the words after `verbund` in a text that can belong to a command's name.
fn named(rest: &str) -> Vec<&str> {
    let is_word =
        |word: &str| !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase() || c == '-');
    let (mut words, mut all) = (Vec::new(), rest.split(' ').filter(|word| !word.is_empty()));
    while let Some(word) = all.next() {
        if word == "--context" {
            all.next();
            continue;
        }

        let bare = word.trim_end_matches(|c: char| !c.is_alphanumeric());
        if bare.starts_with('-') || !is_word(bare) {
            break;
        }
        words.push(bare);
        if bare != word {
            break;
        }
    }
    words
}

#[test]
fn commands_in_texts_exist() {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut all = Vec::new();
    texts(&here.join("../texts/i18n"), "ftl", &mut all);
    for end in ["md", "yaml"] {
        texts(&here.join("../../deploy"), end, &mut all);
    }
    all.push((
        "README.md".to_owned(),
        std::fs::read_to_string(here.join("../../README.md")).unwrap(),
    ));

    let mut sources = Vec::new();
    ["daemon", "agents", "pki", "raft", "ui"]
        .iter()
        .for_each(|folder| texts(&here.join("../..").join(folder), "rs", &mut sources));
    // Tests also contain wrong commands.
    sources.retain(|(path, _)| !["/tests/", "tests.rs"].iter().any(|part| path.contains(part)));
    all.extend(sources.into_iter().map(|(path, text)| {
        let code: Vec<&str> =
            text.split("#[cfg(test)]").next().unwrap_or_default().lines().collect();
        (
            path,
            code.into_iter()
                .filter(|line| !line.trim_start().starts_with("//"))
                .collect::<Vec<_>>()
                .join("\n"),
        )
    }));

    let root = command();
    let (mut found, mut wrong) = (0, Vec::new());

    for (path, text) in &all {
        let is_message = path.ends_with(".ftl");
        for line in text.lines() {
            for (at, _) in line.match_indices("verbund ") {
                // Otherwise it is a path, a name or a part of a word.
                let (before, after) = (&line[..at], &line[at + "verbund ".len()..]);
                let prose = ["of ", "von ", "-u ", "grant ", "start ", "--bin ", " b\""]
                    .iter()
                    .any(|word| before.ends_with(word))
                    || ["starts", "is ", "has "].iter().any(|word| after.starts_with(word));
                let begins =
                    !prose && before.chars().next_back().is_none_or(|c| " `\"„(»".contains(c));
                let words = if begins { named(after) } else { Vec::new() };

                let (mut command, mut is_known) = (&root, true);
                for word in words {
                    let Some(child) = command.find_subcommand(word) else {
                        // The remaining words may be a kind or a name.
                        is_known =
                            !command.has_subcommands() || command.get_positionals().count() > 0;
                        break;
                    };
                    (command, found) = (child, found + 1);
                }

                // A command ends with its quotation, its parentheses or its clause.
                let rest = line[at..].split(['"', '“', ')']).next().unwrap_or_default();
                let rest = [". ", ", ", "; "].iter().fold(rest, |rest, end| {
                    rest.split_once(end).map_or(rest, |(before, _)| before)
                });
                let has_options =
                    !is_message || !begins || options(rest).all(|name| has_option(command, name));
                if !is_known || !has_options {
                    wrong.push(format!("{path}: {}", line.trim()));
                }
            }
        }
    }

    assert!(found > 200, "the search finds too few commands: {found}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
