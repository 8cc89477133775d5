use clap::FromArgMatches as _;
use verbund_keys::{Signer as _, SoftwareKey};
use verbund_model::Algorithm;

use super::*;
use crate::cli::{Cli, command, typed_command};

fn words(line: &str) -> Vec<OsString> {
    std::iter::once("verbund").chain(line.split_whitespace()).map(OsString::from).collect()
}

/// Returns the name of the command that a line runs, or why it is refused.
fn parsed(root: &mut Command, line: &str) -> Result<String, clap::Error> {
    let arguments = rewritten(root, words(line));
    let matches = root.try_get_matches_from_mut(arguments)?;
    Cli::from_arg_matches(&matches)?;

    let commands = std::iter::successors(matches.subcommand(), |(_, below)| below.subcommand());
    Ok(commands.map(|(word, _)| word).collect::<Vec<_>>().join(" "))
}

/// Returns the required arguments of a command, with valid values.
fn required(command: &Command) -> String {
    let key = SoftwareKey::generate(Algorithm::P384).unwrap().public_key().to_string();
    let value = |argument: &Arg| match argument.get_id().as_str() {
        "key" | "keys" | "administrator_key" if !argument.is_positional() => key.as_str(),
        "key" | "hash" => "0123456789abcdef",
        "threshold" | "epoch" => "1",
        "node" | "lost" => "0.1",
        "role" => "auditor",
        "land" => "DE-SH",
        "address" => "internet=192.0.2.1",
        "kind" => "root",
        _ => "nord",
    };

    // These are required only in the absence of others.
    let is_required = |argument: &&Arg| match command.get_name() {
        "move" if argument.get_id() == "to" => true,
        "exception" if argument.get_id() == "workload" => true,
        "recover" if argument.get_id() == "reason" => true,
        "change" if argument.get_id() == "name" => true,
        "report" if ["directive", "out"].contains(&argument.get_id().as_str()) => true,
        _ => argument.is_required_set(),
    };
    let typed = |argument: &Arg| match argument.get_long() {
        Some(long) => format!(" --{long} {}", value(argument)),
        None => format!(" {}", value(argument)),
    };
    command.get_arguments().filter(is_required).map(typed).collect()
}

#[test]
fn every_old_name_runs_its_command() {
    let (mut root, mut wrong) = (command(), Vec::new());
    for (old, new) in RENAMED {
        let arguments =
            required(find(&root, new).unwrap_or_else(|| panic!("there is no command {new}")));
        for name in [old.to_string(), format!("-o json {}", old.replace(' ', " --context bob "))] {
            let line = format!("{name}{arguments}");
            let found = parsed(&mut root, &line).unwrap_or_else(|error| error.to_string());
            if found != *new {
                wrong.push(format!("{line}: {found}"));
            }
        }
    }

    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn old_commands_without_an_equivalent_are_defined() {
    let mut root = command();
    for (name, arguments) in [
        ("cluster list", ""),
        ("cluster remove", "nord-1"),
        ("cluster show", "nord-1"),
        ("coordinator appoint submit", "a.json"),
        ("coordinator appoint withdraw", "0123456789abcdef --site nord"),
        ("node list", ""),
        ("node remove", "0.1"),
        ("resume", "a.json"),
        ("secret delete", "db --workload kfz"),
        ("secret list", ""),
        ("secret show", "db --workload kfz"),
        ("site show", "nord"),
    ] {
        assert_eq!(parsed(&mut root, &format!("{name} {arguments}")).unwrap(), name);
    }
}

#[test]
fn options_and_values_survive_rewriting() {
    let root = command();

    for (old, new) in [
        ("--context site site approve site", "--context site approve site site"),
        ("site --lang=de -ojson --stale update nord", "update site --lang=de -ojson --stale nord"),
        (
            "site -o json --context a approve nord --output=yaml",
            "approve site --context a nord --output=yaml",
        ),
        ("events events", "get events events"),
        ("site approve --help", "approve site --help"),
        ("site --help approve", "site --help approve"),
        ("check --config a.yaml network", "check network --config a.yaml"),
        ("relocate kfz --start-empty", "move kfz --accept=empty-volumes"),
        (
            "failover --accept-loss kfz --start-empty",
            "failover --accept=data-loss kfz --accept=empty-volumes",
        ),
        ("node replace-voter 0.2 --accept-running-node", "node replace 0.2 --accept=running-node"),
        ("site exclude nord --accept-quorum-loss", "exclude site nord --accept=quorum-loss"),
        ("delete workload -- --accept-loss", "delete workload -- --accept-loss"),
        ("guard run -- site approve --start-empty", "guard run -- site approve --start-empty"),
    ] {
        assert_eq!(rewritten(&root, words(old)), words(new), "{old}");
    }
}

#[test]
fn commands_refuse_losses_that_they_do_not_know() {
    let mut root = command();
    assert!(parsed(&mut root, "failover kfz --accept data-loss --accept empty-volumes").is_ok());

    for line in [
        "failover kfz --accept quorum-loss",
        "failover kfz --accept-quorum-loss",
        "move kfz --back --accept data-loss",
        "move kfz --back --accept-loss",
        "status --start-empty",
    ] {
        assert!(parsed(&mut root, line).is_err(), "{line}");
    }
}

#[test]
fn completion_knows_old_names() {
    let root = with_old_names(command());
    for (old, _) in RENAMED {
        assert!(find(&root, old).is_some_and(Command::is_hide_set), "{old}");
    }
    assert!(
        find(&root, "relocate")
            .unwrap()
            .get_arguments()
            .any(|flag| flag.get_long() == Some("start-empty"))
    );
}

#[test]
fn typed_commands_alone_parse_like_all_commands() {
    let renamed = RENAMED.iter().flat_map(|(old, new)| [*old, *new]);
    let others = ["--context get status", "status get", "get --help", "get --nix", "-o nix get"];
    let parse = |root: &mut Command, line| {
        let arguments = rewritten(root, words(line));
        root.try_get_matches_from_mut(arguments).map_err(|error| error.to_string())
    };
    let (mut root, mut compared) = (command(), 0);

    for line in renamed.chain(others) {
        let Some(mut typed) = typed_command(&words(line)) else { continue };
        assert_eq!(parse(&mut typed, line), parse(&mut root, line), "{line}");
        compared += 1;
    }
    assert!(compared > RENAMED.len(), "only {compared} lines were compared");
}

#[test]
fn main_help_and_unknown_commands_need_all_commands() {
    for line in ["", "--help", "--help get", "gte sites", "capacity"] {
        assert!(typed_command(&words(line)).is_none(), "{line}");
    }
}
