//! Explains what is wrong with a command line, in the language of the process.

use std::ffi::OsString;
use std::path::Path;

use clap::Arg;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use verbund_operations::shell::quoted;
use verbund_texts::t;

use super::{value_name, values};

/// Explains the error of a command line and suggests the one that was probably meant. Returns
/// `None` for help and version, and for errors without a text here.
#[must_use]
pub fn explain(error: &clap::Error, arguments: &[OsString]) -> Option<String> {
    let typed =
        Typed(arguments.iter().skip(1).map(|word| word.to_string_lossy().into_owned()).collect());
    let part = |kind| error.get(kind).map(ToString::to_string).unwrap_or_default();
    if let Some((problem, remedy)) = typed.explain(error.kind(), &part) {
        return Some(format!("{}: {problem}\n  {remedy}", t!("error-prefix")));
    }

    let problem = match error.kind() {
        ErrorKind::InvalidSubcommand => {
            t!("usage-command", got = part(ContextKind::InvalidSubcommand))
        }
        ErrorKind::UnknownArgument => t!("usage-argument", got = part(ContextKind::InvalidArg)),
        ErrorKind::MissingRequiredArgument => {
            t!("usage-missing", what = part(ContextKind::InvalidArg))
        }
        ErrorKind::InvalidValue => {
            let (got, argument) = (part(ContextKind::InvalidValue), part(ContextKind::InvalidArg));
            if got.is_empty() {
                let problem = t!("usage-empty", argument = argument);
                return Some(format!(
                    "{}: {problem}\n  {}",
                    t!("error-prefix"),
                    t!("usage-remedy")
                ));
            }
            t!(
                "usage-value",
                got = got,
                argument = argument,
                allowed = part(ContextKind::ValidValue)
            )
        }
        ErrorKind::ValueValidation => {
            let (got, argument) = (part(ContextKind::InvalidValue), part(ContextKind::InvalidArg));
            let reason =
                std::error::Error::source(error).map(verbund_errors::chain).unwrap_or_default();
            t!(
                "usage-invalid",
                got = got,
                argument = argument,
                reason = verbund_texts::form(&reason)
            )
        }
        // clap takes another word after kind and name for a subcommand.
        ErrorKind::ArgumentConflict if part(ContextKind::InvalidArg).is_empty() => {
            t!("usage-argument", got = part(ContextKind::InvalidSubcommand))
        }
        ErrorKind::ArgumentConflict => {
            t!(
                "usage-conflict",
                one = part(ContextKind::InvalidArg),
                other = part(ContextKind::PriorArg)
            )
        }
        ErrorKind::MissingSubcommand => {
            t!("usage-no-command", got = part(ContextKind::InvalidSubcommand))
        }
        ErrorKind::TooManyValues => {
            t!(
                "usage-many",
                got = part(ContextKind::InvalidValue),
                argument = part(ContextKind::InvalidArg)
            )
        }
        ErrorKind::TooFewValues | ErrorKind::WrongNumberOfValues | ErrorKind::NoEquals => {
            t!("usage-empty", argument = part(ContextKind::InvalidArg))
        }
        ErrorKind::InvalidUtf8 => t!("usage-encoding"),
        _ => return None,
    };

    let near =
        [ContextKind::SuggestedSubcommand, ContextKind::SuggestedArg, ContextKind::SuggestedValue];
    // The last suggestion is the most similar one.
    let root = super::command();
    let parent = typed.command(&root);
    let is_shown = |name: &&String| {
        parent.find_subcommand(name.as_str()).is_none_or(|command| !command.is_hide_set())
    };
    let nearest = |kind| match error.get(kind)? {
        ContextValue::Strings(all) => all.iter().rfind(is_shown).cloned(),
        one => Some(one.to_string()),
    };

    let got = [ContextKind::InvalidSubcommand, ContextKind::InvalidArg, ContextKind::InvalidValue]
        .map(part);
    // clap also suggests options that are hardly similar, such as --plain-secrets for --namespace.
    let bare = |word: &str| word.trim_start_matches('-').to_owned();
    let is_similar = |near: &String| {
        !near.is_empty() && got.iter().any(|got| values::is_similar(&bare(got), &bare(near)))
    };
    let near = near.into_iter().filter_map(nearest).find(is_similar);

    let remedy = match near {
        Some(near) => match got.iter().find_map(|got| typed.with(got, &[&near])) {
            Some(command) => t!("usage-near-command", command = command),
            None => t!("usage-near", near = near),
        },
        None => t!("usage-remedy"),
    };
    Some(format!("{}: {problem}\n  {remedy}", t!("error-prefix")))
}

/// Kinds of Kubernetes that users request out of habit.
const IN_CLUSTERS: &[&str] = &[
    "pod",
    "po",
    "deployment",
    "deploy",
    "service",
    "svc",
    "job",
    "cronjob",
    "namespace",
    "ns",
    "statefulset",
    "daemonset",
    "ingress",
    "configmap",
    "cm",
    "pvc",
];

/// Commands of kubectl and their replacements here. Further arguments are kept, unless the
/// replacement ends with `--help` or a name.
const HABITS: &[(&[&str], &str)] = &[
    (&["config", "current-context"], "context show"),
    (&["config", "get-contexts"], "context list"),
    (&["config", "use-context"], "context use"),
    (&["create", "-f"], "apply -f"),
    (&["create", "secret"], "secret set --help"),
    (&["delete", "-f"], "delete workload NAME"),
    (&["diff"], "plan"),
    (&["explain"], "apply --help"),
    (&["replace"], "apply"),
];

/// Returns the name of an argument in clap's errors.
fn placeholder(name: &str) -> String {
    format!("<{}>", value_name(name))
}

/// Returns the command line with these words behind the program's name.
fn line<'a>(words: impl Iterator<Item = &'a str>) -> String {
    std::iter::once("verbund".to_owned()).chain(words.map(quoted)).collect::<Vec<_>>().join(" ")
}

/// The typed arguments, without the program's name.
struct Typed(Vec<String>);

impl Typed {
    /// Explains common mistakes, and how to correct them.
    fn explain(
        &self,
        kind: ErrorKind,
        part: &dyn Fn(ContextKind) -> String,
    ) -> Option<(String, String)> {
        let (argument, got) = (part(ContextKind::InvalidArg), part(ContextKind::InvalidValue));

        match kind {
            ErrorKind::InvalidSubcommand => {
                let command = self.instead_of_habit()?;
                let got = part(ContextKind::InvalidSubcommand);
                Some((t!("usage-command", got = got), t!("usage-near-command", command = command)))
            }
            ErrorKind::UnknownArgument => {
                let remedy = self.instead_of_argument(&argument)?;
                Some((t!("usage-argument", got = argument), remedy))
            }
            ErrorKind::TooManyValues => {
                let command = self.with(&format!("{argument}={got}"), &[&argument])?;
                let problem = t!("usage-many", got = got, argument = argument);
                Some((problem, t!("usage-near-command", command = command)))
            }
            ErrorKind::ValueValidation => {
                if let Some(command) = self.apart(&argument, &got) {
                    return Some((
                        t!("usage-argument", got = got),
                        t!("usage-near-command", command = command),
                    ));
                }
                let remedy =
                    (argument == placeholder("KIND")).then(|| self.instead_of_kind(&got))??;
                Some((t!("usage-kind", got = got), remedy))
            }
            _ => None,
        }
    }

    /// Replaces one word of the command line by others. Returns `None` if that word was not typed
    /// alone.
    fn with(&self, word: &str, others: &[&str]) -> Option<String> {
        let at = self.0.iter().position(|typed| typed == word)?;
        let words = self.0[..at].iter().map(String::as_str).chain(others.iter().copied());
        Some(line(words.chain(self.0[at + 1..].iter().map(String::as_str))))
    }

    /// Returns the command that does what the typed one does in kubectl.
    fn instead_of_habit(&self) -> Option<String> {
        let begins = |habit: &[&str]| {
            self.0.len() >= habit.len() && self.0.iter().zip(habit).all(|(a, b)| a == b)
        };
        let (habit, instead) = HABITS.iter().find(|(habit, _)| begins(habit))?;
        let is_whole = instead.ends_with("NAME") || instead.ends_with("--help");
        let rest = self.0.iter().skip(habit.len()).filter(|_| !is_whole);
        Some(line(instead.split(' ').chain(rest.map(String::as_str))))
    }

    /// Returns what to type instead of an option or argument that the command does not have.
    fn instead_of_argument(&self, argument: &str) -> Option<String> {
        match argument {
            // Other users can read command lines.
            "--from-literal" => return Some(t!("secret-no-value-remedy")),
            "--namespace" => return Some(t!("usage-namespace")),
            _ => {}
        }

        let at = self.0.iter().position(|typed| typed == argument)?;
        let before = at.checked_sub(1).map_or("", |before| self.0[before].as_str());
        let command = if let Some(command) = self.instead_of_habit() {
            command
        } else if let Some(option) = self.file_option(argument) {
            self.with(argument, &[&option, argument])?
        } else if matches!(argument, "-A" | "--all-namespaces") {
            self.with(argument, &[])?
        } else if matches!(before, "workload" | "workloads") {
            self.with(before, &[])?
        } else {
            self.behind_its_command(at)?
        };
        Some(t!("usage-near-command", command = command))
    }

    /// Moves an option and its value to the end of the command line. Returns `None` if the command
    /// does not have that option.
    fn behind_its_command(&self, at: usize) -> Option<String> {
        let (option, end) = (self.0.get(at..at + 2)?, self.0.get(at + 2..)?);
        let others = Self([&self.0[..at], end].concat());
        let root = super::command();
        let is_typed = |arg: &Arg| {
            arg.get_short().is_some_and(|short| option[0] == format!("-{short}"))
                || arg.get_long().is_some_and(|long| option[0] == format!("--{long}"))
        };
        let has_it = others.command(&root).get_arguments().any(is_typed);
        has_it.then(|| line(others.0.iter().chain(option).map(String::as_str)))
    }

    /// Returns the command line with kind and name as two words, or with the name alone where a
    /// kind is not expected.
    fn apart(&self, argument: &str, got: &str) -> Option<String> {
        let (kind, name) = got.split_once('/')?;
        if argument == placeholder("WORKLOAD") {
            return self.with(got, &[name]);
        }
        let is_kind = argument == placeholder("KIND") && values::similar_kind(kind).is_some();
        if is_kind { self.with(got, &[kind, name]) } else { None }
    }

    /// Returns the innermost command that was typed.
    fn command<'a>(&self, root: &'a clap::Command) -> &'a clap::Command {
        self.0.iter().fold(root, |command, typed| command.find_subcommand(typed).unwrap_or(command))
    }

    /// Returns the option that takes a file like `word`, if the command has only one.
    fn file_option(&self, word: &str) -> Option<String> {
        if word.starts_with('-') || !(word.contains(['.', '/']) || Path::new(word).exists()) {
            return None;
        }

        let root = super::command();
        let command = self.command(&root);
        let file = value_name("FILE");
        let takes_file = |arg: &&Arg| {
            let names = arg.get_value_names().unwrap_or_default();
            !arg.is_positional()
                && arg.get_id() != "config"
                && names.iter().any(|name| *name == file.as_str())
        };

        let mut options = command.get_arguments().filter(takes_file);
        let (option, None) = (options.next()?, options.next()) else { return None };
        option
            .get_short()
            .map(|short| format!("-{short}"))
            .or_else(|| Some(format!("--{}", option.get_long()?)))
    }

    /// Returns what to type instead of a kind that does not exist. Returns `None` if another kind
    /// has a similar name, or if nothing fits.
    fn instead_of_kind(&self, got: &str) -> Option<String> {
        let singular = got.strip_suffix('s').unwrap_or(got);
        if got == "all" {
            return Some(t!("usage-near-command", command = self.with(got, &["workloads"])?));
        }
        if values::similar_kind(got).is_some() {
            return None;
        }
        if IN_CLUSTERS.contains(&singular) || IN_CLUSTERS.contains(&got) {
            return Some(t!("usage-in-clusters"));
        }

        let root = super::command();
        let plural = format!("{singular}s");
        let below = |words: &str, parent: &clap::Command| {
            let mut named = [got, singular, plural.as_str()]
                .into_iter()
                .filter_map(|name| parent.find_subcommand(name));
            let command = named.find(|command| !command.is_hide_set())?;
            Some(t!("usage-near-command", command = format!("{words} {}", command.get_name())))
        };
        let get = root.find_subcommand("get").and_then(|get| below("verbund get", get));
        if let Some(near) = get.or_else(|| below("verbund", &root)) {
            return Some(near);
        }

        let next = self.0.iter().skip_while(|typed| *typed != got).nth(1);
        let command = self
            .with(got, &["workload", got])
            .filter(|_| next.is_none_or(|next| next.starts_with('-')))?;
        Some(t!("usage-near-command", command = command))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn explained(arguments: &[&str]) -> String {
        let error = super::super::command().try_get_matches_from(arguments).unwrap_err();
        let arguments: Vec<OsString> = arguments.iter().map(OsString::from).collect();
        explain(&error, &arguments)
            .unwrap_or_else(|| panic!("{:?} has no explanation", error.kind()))
    }

    #[test]
    fn wrong_command_lines_are_explained() {
        assert!(explained(&["verbund", "bogus"]).contains("bogus"));
        assert!(explained(&["verbund", "statu"]).contains("Did you mean \"verbund status\"?"));
        let near = explained(&["verbund", "exclude", "sites", "nord"]);
        assert!(near.ends_with("Did you mean \"verbund exclude site nord\"?"), "{near}");
        assert!(explained(&["verbund", "status", "--bogus"]).contains("--bogus"));
        assert!(explained(&["verbund", "get", "sites", "nord", "sued"]).contains("argument sued"));
        assert!(explained(&["verbund", "suspend", "site"]).contains("<SITE>"));
        assert!(explained(&["verbund", "suspend", "site", "Nord!"]).contains("'-'"));
        assert!(explained(&["verbund", "status", "-o", "xml"]).contains("json"));
        let empty = explained(&["verbund", "approve", "site", "nord", "--hash", ""]);
        assert!(empty.contains("--hash") && !empty.contains("allowed"), "{empty}");
    }

    #[test]
    fn only_similar_options_are_suggested() {
        let near = explained(&["verbund", "cluster", "add", "nord-1", "--codinates", "1,2"]);
        assert!(near.contains("--coordinates 1,2"), "{near}");
        for typed in [
            &["verbund", "approve", "nord", "--code", "1"][..],
            &["verbund", "create", "task", "a", "--title", "b"],
        ] {
            let text = explained(typed);
            assert!(!text.contains("Did you mean"), "{text}");
        }
    }

    #[test]
    fn a_file_without_its_option_is_explained() {
        for (typed, wanted) in [
            (&["verbund", "apply", "kfz.yaml"][..], "\"verbund apply -f kfz.yaml\""),
            (
                &["verbund", "--context", "nord", "apply", "my docs/a.yaml"],
                "apply -f 'my docs/a.yaml'\"",
            ),
            (
                &["verbund", "backup", "create", "daily.backup"],
                "backup create --out daily.backup\"",
            ),
        ] {
            let text = explained(typed);
            assert!(text.contains(wanted), "{text}");
        }
        assert!(!explained(&["verbund", "status", "a.yaml"]).contains("Did you mean"));
    }

    #[test]
    fn a_name_in_place_of_a_kind_is_explained() {
        for (typed, wanted) in [
            (&["verbund", "delete", "kfz"][..], "\"verbund delete workload kfz\""),
            (&["verbund", "get", "kfz", "-o", "yaml"], "\"verbund get workload kfz -o yaml\""),
            (&["verbund", "get", "kfz", "elster"], "known kinds"),
            (&["verbund", "get", "event"], "\"verbund get events\""),
            (&["verbund", "get", "backups"], "\"verbund backup\""),
            (&["verbund", "get", "deployments"], "verbund get pods"),
            (&["verbund", "get", "workloeds"], "workloads"),
        ] {
            let text = explained(typed);
            assert!(text.contains(wanted), "{text}");
        }
    }

    #[test]
    fn commands_of_kubectl_get_a_suggestion() {
        for (typed, wanted) in [
            (&["verbund", "diff", "-f", "kfz.yaml"][..], "\"verbund plan -f kfz.yaml\""),
            (&["verbund", "create", "-f", "kfz.yaml"], "\"verbund apply -f kfz.yaml\""),
            (&["verbund", "create", "secret", "generic", "db"], "\"verbund secret set --help\""),
            (&["verbund", "config", "get-contexts"], "\"verbund context list\""),
            (&["verbund", "delete", "-f", "kfz.yaml"], "\"verbund delete workload NAME\""),
            (&["verbund", "get", "workload/kfz"], "\"verbund get workload kfz\""),
            (&["verbund", "logs", "workload/kfz"], "\"verbund logs kfz\""),
            (&["verbund", "why", "workload", "kfz"], "\"verbund why kfz\""),
            (&["verbund", "get", "workloads", "-A"], "\"verbund get workloads\""),
            (&["verbund", "get", "all"], "\"verbund get workloads\""),
            (
                &["verbund", "-n", "dataport", "get", "workloads"],
                "\"verbund get workloads -n dataport\"",
            ),
            (
                &["verbund", "apply", "-f", "a", "--dry-run=server"],
                "\"verbund apply -f a --dry-run\"",
            ),
            (&["verbund", "apply", "-f", "a", "--namespace", "kfz"], "--org"),
            (&["verbund", "secret", "set", "db", "--from-literal", "a=b"], "--from-env-file"),
        ] {
            let text = explained(typed);
            assert!(text.contains(wanted), "{text}");
        }
    }

    #[test]
    fn suggested_commands_exist() {
        let root = super::super::command();
        for (_, instead) in HABITS {
            let command = root.find_subcommand(instead.split(' ').next().unwrap());
            assert!(command.is_some_and(|command| !command.is_hide_set()), "{instead}");
        }
    }

    #[test]
    fn dissimilar_options_are_not_suggested() {
        let text = explained(&["verbund", "apply", "-f", "a", "--namespaces", "kfz"]);
        assert!(!text.contains("plain-secrets"), "{text}");
    }
}
