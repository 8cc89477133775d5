//! Checks that both languages have the same messages, including every message that the code uses.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::*;

/// Returns the id of every message, with the names of its variables.
pub(crate) fn messages(files: &[(&str, &str)]) -> BTreeMap<String, BTreeSet<String>> {
    let mut found = BTreeMap::new();
    for (name, source) in files {
        let resource = FluentResource::try_new((*source).to_owned())
            .unwrap_or_else(|(_, e)| panic!("{name}: {e:?}"));
        let starts = source.lines().filter_map(|line| line.split_once(" ="));
        let mut ids: Vec<&str> = starts
            .map(|(id, _)| id)
            .filter(|id| id.starts_with(|c: char| c.is_ascii_alphabetic()))
            .collect();
        assert_eq!(
            resource.entries().count() - comments(&resource),
            ids.len(),
            "{name}: a message is not read"
        );

        ids.dedup();
        for id in ids {
            let body = message_body(source, id);
            assert!(
                found.insert(id.to_owned(), variables(&body)).is_none(),
                "{name}: {id} is defined twice"
            );
        }
    }
    found
}

fn comments(resource: &FluentResource) -> usize {
    resource
        .entries()
        .filter(|entry| format!("{entry:?}").contains("Comment {"))
        .filter(|e| !format!("{e:?}").starts_with("Message"))
        .count()
}

fn message_body(source: &str, id: &str) -> String {
    let mut lines = source.lines().skip_while(|line| !line.starts_with(&format!("{id} =")));
    let first = lines.next().unwrap_or_default().to_owned();
    let rest =
        lines.take_while(|line| line.is_empty() || line.starts_with(' ') || line.starts_with('}'));
    rest.fold(first, |body, line| body + "\n" + line)
}

fn variables(body: &str) -> BTreeSet<String> {
    let name = |rest: &str| {
        rest.chars().take_while(|c| c.is_ascii_alphanumeric() || *c == '_' || *c == '-').collect()
    };
    body.match_indices('$').map(|(at, _)| name(&body[at + 1..])).collect()
}

/// Sources of the crates that use `t!`.
const SOURCES: [&str; 14] = [
    "daemon/api/src",
    "daemon/audit/src",
    "daemon/client/src",
    "daemon/config/src",
    "daemon/errors/src",
    "daemon/join/src",
    "daemon/operations/src",
    "daemon/portal/src",
    "daemon/serve/src",
    "daemon/site/src",
    "daemon/texts/src",
    "daemon/verbund/src",
    "daemon/view/src",
    "ui/src",
];

/// Returns the ids that the code passes to `t!`, with the variables.
fn used() -> BTreeMap<String, BTreeSet<String>> {
    let mut found = BTreeMap::new();
    let mut look = |source: &str| {
        for (at, _) in source.match_indices(concat!("t!", "(")) {
            if source[..at].ends_with(|c: char| c.is_alphanumeric() || c == '_') {
                continue;
            }
            let Some(rest) = source[at + 3..].trim_start().strip_prefix('"') else { continue };
            let (id, rest) = rest.split_once('"').unwrap();
            if id == "id" || id.is_empty() {
                continue;
            }
            found.insert(id.to_owned(), arguments(rest));
        }
    };

    for folder in SOURCES {
        walk(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(folder), &mut look);
    }
    found
}

/// Returns the names before ` = ` at depth 0 in the rest of a macro call after its id.
fn arguments(rest: &str) -> BTreeSet<String> {
    let (mut depth, mut start, mut names) = (0_i32, 0, BTreeSet::new());
    for (at, c) in rest.char_indices() {
        match c {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' if depth == 0 => break,
            ')' | ']' | '}' => depth -= 1,
            ',' if depth == 0 => start = at + 1,
            '=' if depth == 0
                && rest[..at].ends_with(' ')
                && rest[at + 1..].starts_with([' ', '\n']) =>
            {
                names.insert(rest[start..at].trim().to_owned());
            }
            _ => {}
        }
    }
    names
}

pub(crate) fn walk(directory: &Path, visit: &mut impl FnMut(&str)) {
    for entry in std::fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            walk(&path, visit);
        } else if path.extension().is_some_and(|e| e == "rs") {
            visit(&std::fs::read_to_string(&path).unwrap());
        }
    }
}

#[test]
fn both_languages_have_the_same_messages_with_the_same_variables() {
    let (english, german) = (messages(ENGLISH), messages(GERMAN));
    for (id, variables) in &english {
        assert_eq!(german.get(id), Some(variables), "{id} in German");
    }
    // Refusals that have no English message are shown in the words of the model.
    let refusals: Vec<_> =
        GERMAN.iter().copied().filter(|(name, _)| *name == "refusal.ftl").collect();
    let refusals = messages(&refusals);
    for id in german.keys().filter(|id| !refusals.contains_key(*id)) {
        assert!(english.contains_key(id), "{id} is missing in English");
    }
}

#[test]
fn every_id_in_the_code_exists_with_its_variables() {
    let (english, used) = (messages(ENGLISH), used());
    assert!(used.len() > 20, "the search for ids no longer finds them");
    for (id, given) in used {
        let wanted = english.get(&id).unwrap_or_else(|| panic!("there is no message {id}"));
        assert_eq!(&given, wanted, "the variables of {id}");
    }
}

#[test]
fn every_problem_text_is_used() {
    let used = used();
    let kinds = Path::new(env!("CARGO_MANIFEST_DIR")).join("../api/src/problem/kind.rs");
    let kinds = std::fs::read_to_string(kinds).unwrap();
    let problems: Vec<_> =
        ENGLISH.iter().copied().filter(|(name, _)| *name == "problem.ftl").collect();
    for id in messages(&problems).keys() {
        let is_used = match id.strip_prefix("problem-title-") {
            Some(name) => kinds.contains(&format!("\"{name}\"")),
            None => used.contains_key(id),
        };
        assert!(is_used, "{id} is used nowhere");
    }
}

#[test]
fn texts_are_found_by_id() {
    assert_eq!(text_in(Lang::De, "error-prefix", &[]), "Fehler");
    assert_eq!(text_in(Lang::En, "error-prefix", &[]), "error");
    assert_eq!(text_in(Lang::En, "no-such-id", &[]), "no-such-id");
}

#[test]
fn no_text_has_a_plural_ending_in_parentheses() {
    let leaves_it = |line: &&str| {
        let endings = ["(s)", "(e)", "(n)", "(en)", "(er)", "(se)"]
            .iter()
            .flat_map(|ending| line.match_indices(ending));
        endings.into_iter().any(|(at, _)| line[..at].ends_with(char::is_alphabetic))
    };
    for (name, source) in ENGLISH.iter().chain(GERMAN) {
        assert_eq!(
            source.lines().find(leaves_it),
            None,
            "{name}: choose by the number, as other messages do"
        );
    }
}
