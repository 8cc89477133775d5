//! `-` in place of a file means standard input or output. Arguments that do not support it reject
//! it, so that no file gets this name.

use std::any::TypeId;
use std::path::PathBuf;

use clap::{ArgMatches, Command};

use super::localise::argument_id;

/// Arguments that accept `-`, by the ids of their help.
const ACCEPT_DASH: &[&str] = &[
    "help-apply_file",
    "help-audit-export_out",
    "help-audit-list_csv",
    "help-audit-verify_file",
    "help-backup-create_out",
    "help-backup-verify_file",
    "help-create-finding_details",
    "help-federation-replace-root_file",
    "help-federation-set-policy_file",
    "help-found_file",
    "help-keys-init_ca-certificate",
    "help-keys-rotate-ca_certificate",
    "help-keys-sign-ca_request",
    "help-plan_file",
    "help-retry_file",
    "help-secret-reseal_from-env-file",
    "help-secret-set_from-env-file",
    "help-submit_file",
];

/// Returns the argument that got `-` but does not accept it.
#[must_use]
pub fn misplaced(command: &Command, matches: &ArgMatches) -> Option<String> {
    within(command, matches, "help")
}

fn within(command: &Command, matches: &ArgMatches, id: &str) -> Option<String> {
    let is_dash = |name: &str| {
        matches
            .try_get_raw(name)
            .ok()
            .flatten()
            .is_some_and(|mut values| values.any(|value| value == "-"))
    };

    let files = command
        .get_arguments()
        .filter(|arg| arg.get_value_parser().type_id() == TypeId::of::<PathBuf>());
    let mut wrong = files.filter(|arg| {
        !ACCEPT_DASH.contains(&argument_id(arg, id).as_str()) && is_dash(arg.get_id().as_str())
    });
    if let Some(arg) = wrong.next() {
        return Some(arg.to_string());
    }

    let (name, matches) = matches.subcommand()?;
    within(command.find_subcommand(name)?, matches, &format!("{id}-{name}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(line: &str) -> Option<String> {
        let command = super::super::command();
        let matches = command
            .clone()
            .try_get_matches_from(line.split(' '))
            .unwrap_or_else(|error| panic!("{error}"));
        misplaced(&command, &matches)
    }

    #[test]
    fn dash_is_rejected_as_a_file_name() {
        for line in [
            "verbund keys new --out -",
            "verbund invite nord --org o --out -",
            "verbund keys init --federation dvc --csr -",
            "verbund context certificate --out -",
            "verbund drill kfz --report -",
            "verbund approve appointment -",
            "verbund audit report 1 --out -",
            "verbund --context a keys show -",
            "verbund serve --config -",
        ] {
            assert!(found(line).is_some(), "{line}");
        }
    }

    #[test]
    fn dash_means_standard_input_or_output() {
        for line in [
            "verbund apply -f -",
            "verbund backup create --out -",
            "verbund audit list --csv -",
            "verbund backup verify -",
        ] {
            assert_eq!(found(line), None, "{line}");
        }
    }

    #[test]
    fn arguments_that_accept_dash_exist() {
        fn collect(command: &Command, id: &str, all: &mut Vec<String>) {
            all.extend(command.get_arguments().map(|arg| argument_id(arg, id)));
            command
                .get_subcommands()
                .for_each(|child| collect(child, &format!("{id}-{}", child.get_name()), all));
        }
        let mut all = Vec::new();
        collect(&super::super::command(), "help", &mut all);
        for id in ACCEPT_DASH {
            assert!(all.iter().any(|one| one == id), "{id}");
        }
    }
}
