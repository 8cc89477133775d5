//! Checks the manual against this program: its links lead to pages, its commands and documents are
//! valid, and every alarm and warning of the status is explained on the page about failures.

mod length;
mod pairs;
mod reference;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use clap::builder::ValueParser;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use serde_json::{Value, json};
use verbund_model::Document;
use verbund_model::resource::Settings;
use verbund_node::Alarm;
use verbund_operations::documents::document::{Access, Origin, manifests};
use verbund_operations::documents::yaml;
use verbund_operations::services::order::delivery::Delivery;
use verbund_operations::workloads::apply::{self, prepare_one};
use verbund_portal::PortalConfig;
use verbund_texts::Lang;

use crate::cli;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Returns all pages and the README, by path.
fn pages() -> BTreeMap<PathBuf, String> {
    let folders = ["deploy/docs/de", "deploy/docs/en", "deploy/docs/en/architecture"];
    let entries = folders.into_iter().flat_map(|folder| fs::read_dir(root().join(folder)).unwrap());
    let paths = entries.map(|entry| entry.unwrap().path()).filter(|path| path.is_file());
    let paths = paths.chain([root().join("README.md")]);
    paths.map(|path| (path.clone(), fs::read_to_string(path).unwrap())).collect()
}

fn page(name: &str) -> String {
    fs::read_to_string(root().join("deploy/docs").join(name)).unwrap()
}

/// Returns each line of a page. In a block of code, it has the block's language, which is empty for
/// an indented block.
fn lines(text: &str) -> impl Iterator<Item = (Option<&str>, &str)> {
    let (mut fence, mut before) = (None, "");
    text.lines().filter_map(move |line| {
        let bare = line.trim_start();
        if let Some(of) = bare.strip_prefix("```") {
            fence = if fence.is_some() { None } else { Some(of) };
            return None;
        }
        let indented =
            line.starts_with("    ") && (before.is_empty() || before.starts_with("    "));
        before = line;
        Some((fence.or(indented.then_some("")), line))
    })
}

/// Returns GitHub's anchor for a heading.
fn anchor(heading: &str) -> String {
    let kept = heading.to_lowercase();
    kept.chars()
        .filter(|c| c.is_alphanumeric() || " -_".contains(*c))
        .map(|c| if c == ' ' { '-' } else { c })
        .collect()
}

#[test]
fn every_link_has_a_target() {
    let pages = pages();
    let anchors = |text: &str| -> BTreeSet<String> {
        let headings = lines(text).filter(|(code, line)| code.is_none() && line.starts_with('#'));
        headings.map(|(_, line)| anchor(line.trim_start_matches('#').trim())).collect()
    };
    let (mut found, mut wrong) = (0, Vec::new());
    for (path, text) in &pages {
        for target in text.split("](").skip(1).filter_map(|rest| rest.split(')').next()) {
            if target.contains("://") {
                continue;
            }
            found += 1;
            let (file, place) = target.split_once('#').unwrap_or((target, ""));
            let file =
                if file.is_empty() { path.clone() } else { path.parent().unwrap().join(file) };
            let leads = place.is_empty()
                || fs::read_to_string(&file).is_ok_and(|text| anchors(&text).contains(place));
            if !file.exists() || !leads {
                wrong.push(format!("{}: {target}", path.display()));
            }
        }
    }
    assert!(found > 100 && wrong.is_empty(), "{found} links\n{}", wrong.join("\n"));
}

/// Splits a line into words as a shell does, up to a comment or to the end of the command.
fn words(line: &str) -> Vec<String> {
    let (mut words, mut word, mut quote, mut depth) = (Vec::new(), None::<String>, None, 0);
    for c in line.chars() {
        match (quote, c) {
            (Some(end), _) if c == end => quote = None,
            (None, '"' | '\'') => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            (None, ' ') if depth == 0 => words.extend(word.take()),
            (None, '#' | '|' | '>' | ';') if depth == 0 && word.is_none() => return words,
            _ => {
                depth += i32::from(c == '(') - i32::from(c == ')');
                word.get_or_insert_default().push(c);
            }
        }
    }
    words.extend(word);
    words
}

/// Returns true if the reader must fill in the value. That includes files with public keys, which
/// the parser would read.
fn is_to_be_filled_in(value: &str) -> bool {
    value.contains(|c: char| c.is_ascii_uppercase() || "…<$".contains(c))
        || value.ends_with(".key.pub")
}

/// Returns the command line without checks of values.
fn lenient(command: clap::Command) -> clap::Command {
    let text = |argument: clap::Arg| {
        if argument.get_action().takes_values() {
            argument.value_parser(ValueParser::string())
        } else {
            argument
        }
    };
    command.mut_args(text).mut_subcommands(lenient)
}

/// The program's command line. It is created only once, because it is large.
struct Program {
    lenient: clap::Command,
    whole: clap::Command,
}

impl Program {
    fn new() -> Self {
        Self { lenient: lenient(cli::command()), whole: cli::command() }
    }

    /// Fails if a command, its options or its values are wrong. Ignores values that the reader must
    /// fill in.
    fn understands(&self, words: &[String]) -> Result<(), clap::Error> {
        self.lenient.clone().try_get_matches_from(words)?;
        match self.whole.clone().try_get_matches_from(words) {
            Err(error) => match error.get(ContextKind::InvalidValue) {
                Some(ContextValue::String(value)) if is_to_be_filled_in(value) => Ok(()),
                _ => Err(error),
            },
            Ok(_) => Ok(()),
        }
    }
}

/// Returns the commands in blocks of code, each with its page.
fn commands() -> Vec<(PathBuf, String)> {
    let mut all = Vec::new();
    for (path, text) in pages() {
        let mut whole = String::new();
        for (_, line) in lines(&text).filter(|(code, _)| matches!(code, Some("" | "sh"))) {
            whole += line.trim();
            if let Some(begun) = whole.strip_suffix('\\') {
                whole = begun.to_owned();
                continue;
            }
            let command = std::mem::take(&mut whole);
            let command = command.strip_prefix("sudo -u verbund ").unwrap_or(&command);
            if command.starts_with("verbund ") {
                all.push((path.clone(), command.to_owned()));
            }
        }
    }
    all
}

#[test]
fn every_command_line_is_valid() {
    let (commands, program) = (commands(), Program::new());
    // An ellipsis replaces what the reader knows already.
    let whole =
        commands.iter().filter(|(_, line)| !words(line).iter().any(|word| word.contains('…')));
    let wrong = whole.filter_map(|(path, line)| {
        let error = program.understands(&words(line)).err()?;
        Some(format!("{}: {line}\n{error}", path.display()))
    });
    let wrong: Vec<String> = wrong.collect();
    assert!(
        commands.len() > 100 && wrong.is_empty(),
        "{} commands\n{}",
        commands.len(),
        wrong.join("\n")
    );
    let mistyped = words("verbund exclude site ost --raeson \"x y\"   # a comment");
    assert_eq!(mistyped.last().unwrap(), "x y");
    assert!(program.understands(&mistyped).is_err());
    assert!(program.understands(&words("verbund node replace nord")).is_err());
}

/// Commands within sentences may be incomplete.
#[test]
fn commands_within_sentences_exist() {
    let (mut found, mut wrong, program) = (0, Vec::new(), Program::new());
    for (path, text) in pages() {
        let prose = lines(&text)
            .filter(|(code, _)| code.is_none())
            .map(|(_, line)| line)
            .collect::<Vec<_>>()
            .join(" ");
        for span in prose.split('`').skip(1).step_by(2).filter(|span| span.starts_with("verbund "))
        {
            if span.contains(['[', '…', '(']) {
                continue;
            }
            found += 1;
            let Err(error) = program.understands(&words(span)) else { continue };
            let incomplete = [
                ErrorKind::MissingRequiredArgument,
                ErrorKind::MissingSubcommand,
                ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand,
                ErrorKind::DisplayHelp,
            ];
            if !incomplete.contains(&error.kind()) {
                wrong.push(format!("{}: {span}\n{error}", path.display()));
            }
        }
    }
    assert!(found > 200 && wrong.is_empty(), "{found} commands\n{}", wrong.join("\n"));
}

/// Returns the blocks of YAML without their indentation, each with its page.
fn documents() -> Vec<(PathBuf, String)> {
    let mut all = Vec::new();
    for (path, text) in pages() {
        let mut block = None::<(usize, String)>;
        for line in text.lines() {
            let (bare, indent) = (line.trim_start(), line.len() - line.trim_start().len());
            match &mut block {
                None if bare == "```yaml" => block = Some((indent, String::new())),
                Some(_) if bare == "```" => {
                    all.extend(block.take().map(|(_, text)| (path.clone(), text)))
                }
                Some((indent, text)) => {
                    *text += &format!("{}\n", line.get(*indent..).unwrap_or_default())
                }
                None => {}
            }
        }
    }
    all
}

/// Reads YAML like `verbund apply`, but without the files that it names, or like the daemon its
/// configuration. Returns what it is, or `None` if it is for other programs. Fails if it is wrong.
fn accepted_as(text: &str) -> Result<Option<&'static str>, String> {
    if text.starts_with("# prometheus.yml") {
        return Ok(None);
    }
    if text.starts_with("# federation.yaml") {
        let policy = Document::from_value(&yaml::documents(text)?[0]).ok_or("not a document")?;
        let (_, bad) = Settings::read(&policy);
        return if bad.is_empty() { Ok(Some("policy")) } else { Err(format!("{bad:?}")) };
    }
    if !text.contains("apiVersion:") {
        let file = tempfile::NamedTempFile::new().unwrap();
        fs::write(file.path(), text).unwrap();
        let named = match text.lines().next() {
            Some("# delivery.yaml") => Some(Delivery::read(file.path()).map(drop)),
            Some("# portal.yaml") => Some(PortalConfig::read(file.path()).map(drop)),
            _ => None,
        };
        if let Some(read) = named {
            return read.map(|()| Some("configuration")).map_err(|failure| failure.to_string());
        }
        let sources = verbund_config::Sources {
            file: Some(file.path().to_owned()),
            environment: &|_| None,
            flags: Vec::new(),
        };
        return verbund_config::load(&sources)
            .map(|_| Some("configuration"))
            .map_err(|errors| errors.to_string());
    }
    let origin = Origin {
        directory: Path::new("."),
        organisation: None,
        clusters: &[],
        access: Access::Confined,
    };
    for mut document in yaml::documents(text)? {
        if !document["apiVersion"]
            .as_str()
            .is_some_and(|version| version.starts_with("verbund.de/"))
        {
            manifests::documents(vec![document])?;
            continue;
        }
        if let Some(Value::Object(spec)) = document.get_mut("spec") {
            for files in ["manifestFiles", "chart"] {
                if spec.remove(files).is_some() {
                    // Like sealed manifests, the files may hold claims that the document lists.
                    spec.insert("manifests".to_owned(), json!([]));
                    spec.entry("sealedManifests").or_insert(json!(["files"]));
                }
            }
        }
        prepare_one(document, origin).map_err(|reason| reason.to_string())?;
    }
    Ok(Some("document"))
}

#[test]
fn every_document_is_accepted() {
    let all = documents();
    let results: Vec<_> = all.iter().map(|(path, text)| (path, text, accepted_as(text))).collect();
    let wrong = results.iter().filter_map(|(path, text, result)| {
        Some(format!("{}: {}\n{text}", path.display(), result.as_ref().err()?))
    });
    let wrong: Vec<String> = wrong.collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));

    for kind in ["configuration", "document"] {
        assert!(
            results.iter().filter(|(_, _, result)| *result == Ok(Some(kind))).count() >= 2,
            "{kind}"
        );
    }
    assert!(
        accepted_as("apiVersion: verbund.de/v1\nkind: Evidence\nmetadata: {name: x}\nspec: {}\n")
            .is_err()
    );
    assert!(accepted_as("lisen: {}\n").is_err());
}

#[test]
fn applications_are_accepted_with_their_claims() {
    let examples = fs::read_dir(root().join("deploy/examples")).unwrap();
    let files = examples.map(|entry| entry.unwrap().path().join("workload.yaml"));
    let files: Vec<_> = files.filter(|file| file.exists()).collect();
    assert!(files.len() >= 4, "{files:?}");

    let organisation = "dataport".parse().unwrap();
    let origin = Origin {
        directory: Path::new("."),
        organisation: Some(&organisation),
        clusters: &[],
        access: Access::User { plain_values: false },
    };
    for file in files {
        let mut notes = Vec::new();
        let documents = apply::in_files(std::slice::from_ref(&file), false).unwrap();
        apply::RequestedChanges::read(documents, origin, &mut |note| notes.push(note.to_owned()))
            .unwrap();

        notes.retain(|note| note.contains("claim") || note.contains("failover: ask"));
        assert!(notes.is_empty(), "{}: {notes:?}", file.display());
    }
}

#[test]
fn example_in_the_help_is_accepted() {
    for lang in [Lang::De, Lang::En] {
        let text = verbund_texts::text_in(lang, "help-example", &[]);
        let (_, example) = text.split_once("\n\n").unwrap();
        assert_eq!(accepted_as(example), Ok(Some("document")), "{example}");
    }
}

/// Returns the names of all alarms. serde lists them in the error about an unknown one.
fn alarms() -> BTreeSet<String> {
    let error = serde_json::from_value::<Alarm>(json!({ "alarm": "?" })).unwrap_err().to_string();
    let (_, known) = error.split_once("expected one of ").unwrap();
    known.split('`').skip(1).step_by(2).map(str::to_owned).collect()
}

/// Texts in the sources of the daemon that look like the name of a notice, but are not.
const NO_NOTICES: [&str; 2] = ["revocation-list", "issuing-ca"];

/// Returns the names of all notices in the daemon's status, from its sources.
fn notices() -> BTreeSet<String> {
    let serve = Path::new(env!("CARGO_MANIFEST_DIR")).join("../serve/src");
    let mut names = BTreeSet::new();
    for file in fs::read_dir(serve)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.is_file())
    {
        let text = fs::read_to_string(file).unwrap();
        let code = text.split("#[cfg(test)]").next().unwrap();
        if !code.contains("Notice") {
            continue;
        }

        // A long call has its id on the next line.
        let calls: Vec<&str> = code.split(concat!("t!", "(")).map(str::trim_start).collect();
        let code = calls.join(concat!("t!", "("));
        let parts = code
            .lines()
            .filter(|line| !line.trim_start().starts_with("//"))
            .map(|line| line.split('"'));
        let texts = parts.flat_map(|parts| {
            let parts: Vec<&str> = parts.collect();
            // Ids of messages look the same.
            let texts = parts.chunks(2).zip(parts.chunks(2).skip(1)).map(|(before, _)| before);
            texts
                .filter(|before| !before[0].ends_with(concat!("t!", "(")))
                .map(|before| before[1])
                .collect::<Vec<_>>()
        });
        let is_name = |text: &&str| {
            text.contains('-')
                && text
                    .split('-')
                    .all(|word| !word.is_empty() && word.bytes().all(|b| b.is_ascii_lowercase()))
        };
        names.extend(
            texts.filter(is_name).filter(|name| !NO_NOTICES.contains(name)).map(str::to_owned),
        );
    }
    names.insert(verbund_api::status::NO_LEASE.to_owned());
    names.insert(verbund_api::status::HOSTS_SHARED.to_owned());
    names.insert(verbund_api::status::NAMESPACE_KEYS_KEPT.to_owned());
    names.insert(verbund_operations::status::FORMAT_TOO_OLD.to_owned());
    names.extend([verbund_join::CA_ENDED, verbund_join::client::CLOCKS_DIFFER].map(str::to_owned));
    names
}

#[test]
fn failures_page_explains_every_alarm_and_warning() {
    let (alarms, notices, program) = (alarms(), notices(), Program::new());
    assert!(alarms.contains("fork") && alarms.len() >= 12, "{alarms:?}");
    assert!(
        notices.contains("clocks-differ") && notices.contains("no-voter") && notices.len() >= 20,
        "{notices:?}"
    );
    for name in ["de/stoerungen.md", "en/failures.md"] {
        let text = page(name);
        for notice in alarms.union(&notices) {
            let Some(row) = text.lines().find(|line| line.starts_with(&format!("| `{notice}` |")))
            else {
                let harmless = text.contains(&format!("`{notice}` ("));
                assert!(harmless && !alarms.contains(notice), "{name} has no row for {notice}");
                continue;
            };
            assert!(
                verbund_site::check::number_of(notice).is_some(),
                "`verbund check` has no number for {notice}"
            );
            let commands =
                row.split('`').skip(1).step_by(2).filter(|span| span.starts_with("verbund "));
            let commands: Vec<_> =
                commands.map(|command| (command, program.understands(&words(command)))).collect();
            assert!(!commands.is_empty(), "{name} has no command for {notice}");
            for (command, understood) in commands {
                assert!(understood.is_ok(), "{name}: {command}: {understood:?}");
            }
        }
    }
}
