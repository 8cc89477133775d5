//! Checks that commands are valid and have help texts, and that texts mention only existing
//! commands.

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
fn texts(directory: &std::path::Path, end: &str, all: &mut Vec<(String, String)>) {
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
    let here = std::path::Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut all = Vec::new();
    texts(&here.join("../texts/i18n"), "ftl", &mut all);
    texts(&here.join("../../deploy/docs"), "md", &mut all);
    all.push((
        "README.md".to_owned(),
        std::fs::read_to_string(here.join("../../README.md")).unwrap(),
    ));

    let mut sources = Vec::new();
    ["daemon", "agents", "pki", "raft", "ui"]
        .iter()
        .for_each(|folder| texts(&here.join("../..").join(folder), "rs", &mut sources));
    // Tests and `cli` also contain the commands of earlier releases.
    sources.retain(|(path, _)| {
        !["/tests/", "tests.rs", "/verbund/src/cli/"].iter().any(|part| path.contains(part))
    });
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
    // The main help does not list these, but texts may mention them.
    let unlisted = ["guard", "man", "retry", "version"];
    let (mut found, mut wrong) = (0, Vec::new());

    for (path, text) in &all {
        let is_code = path.ends_with(".rs");
        for line in text.lines() {
            for (at, _) in line.match_indices("verbund ") {
                // Otherwise it is a path, a name or a part of a word.
                let before = &line[..at];
                let prose =
                    ["of ", "von ", "-u ", "grant "].iter().any(|word| before.ends_with(word));
                let begins =
                    !prose && before.chars().next_back().is_none_or(|c| " `\"„(»".contains(c));
                let words = if begins { named(&line[at + "verbund ".len()..]) } else { Vec::new() };

                let mut command = &root;
                for word in words {
                    if command.get_subcommands().next().is_none() {
                        break;
                    }
                    match command.find_subcommand(word) {
                        Some(child) if !child.is_hide_set() || unlisted.contains(&word) => {
                            (command, found) = (child, found + 1)
                        }
                        // The remaining words are a kind or a name.
                        None if is_code || command.get_positionals().next().is_some() => break,
                        _ => {
                            wrong.push(format!("{path}: {}", line.trim()));
                            break;
                        }
                    }
                }
            }
        }
    }

    assert!(found > 200, "the search finds too few commands: {found}");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
