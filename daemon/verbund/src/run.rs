//! Runs a command, and hands the files that it wrote over to the service.

use std::path::{Path, PathBuf};

use clap::ArgMatches;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::view::Kind;
use verbund_site::service;
use verbund_texts::t;

use crate::app::App;
use crate::cli::{Cli, ConfigFile, OwnOr, SiteDirectory};
use crate::commands::{Command, Node, dispatch};
use crate::members::node::NodeCommand;
use crate::site::backup::BackupCommand;
use crate::site::config;
use crate::site::keys::KeysCommand;

/// Carries out a command. `matches` has the flags that are settings of the configuration.
pub async fn run(cli: Cli, matches: &ArgMatches) -> Result<Exit, Failure> {
    let app = App::new(cli.global, config::is_source_said(matches));
    let has_csv = matches!(&cli.command, Command::Get(OwnOr::Own(get)) if get.kind == Kind::Statement && !get.watch);
    if app.output.is_csv() && !has_csv {
        return Err(Failure::usage(t!("output-csv-only")));
    }

    let written = written(&cli.command);
    let done = dispatch(&app, cli.command, matches).await;
    let handed_over = match written {
        Written::Site(site) => {
            site.local().map_or(Ok(()), |local| service::hand_over(&local.data_dir))
        }
        Written::NewNode(data_dir) => std::path::absolute(data_dir).map_or(Ok(()), |path| {
            // After a failure, the directory may be any, such as /etc. So only the service's own
            // directory is handed over.
            if done.is_ok() { service::hand_over_new(&path) } else { service::hand_over(&path) }
        }),
        Written::Nothing => Ok(()),
    };

    let exit = match done {
        Ok(exit) => exit,
        Err(failure) => return Err(app.with_share(failure).await),
    };
    handed_over?;
    app.keep_learning().await;
    Ok(exit)
}

/// The files of a site that a command writes. If root creates them, they are handed over to the
/// service.
enum Written {
    Nothing,
    Site(SiteDirectory),
    /// The directory of a new node that the service will run.
    NewNode(PathBuf),
}

fn written(command: &Command) -> Written {
    let site = |data_dir: &Option<PathBuf>, config: &ConfigFile| {
        Written::Site(SiteDirectory { data_dir: data_dir.clone(), config: config.clone() })
    };
    let node = |data_dir: &PathBuf, config: &ConfigFile| {
        let service = Path::new(verbund_config::DEFAULT_PATH);
        let is_for_service =
            config.file.as_deref().map_or_else(|| service.exists(), |file| file == service);
        if is_for_service {
            Written::NewNode(data_dir.clone())
        } else {
            site(&Some(data_dir.clone()), config)
        }
    };

    match command {
        Command::Found(found) => site(&found.data_dir, &found.config),
        Command::Join(join) => site(&join.data_dir, &join.config),
        Command::Node(Node::Other(NodeCommand::Add { config, data_dir, .. })) => {
            node(data_dir, config)
        }
        Command::Backup(BackupCommand::Restore(restore)) => {
            node(&restore.data_dir, &restore.config)
        }
        Command::Keys(command) => match &**command {
            KeysCommand::Init(init) => site(&init.data_dir, &init.config),
            other => other.site().cloned().map_or(Written::Nothing, Written::Site),
        },
        _ => Written::Nothing,
    }
}

#[cfg(test)]
mod tests {
    use clap::FromArgMatches as _;

    use super::*;

    /// Returns whose files are handed over to the service after a command, and where they are.
    fn handed_over(line: &str) -> String {
        let matches = crate::cli::command().try_get_matches_from(line.split(' ')).unwrap();
        match written(&Cli::from_arg_matches(&matches).unwrap().command) {
            Written::Nothing => "nothing".to_owned(),
            Written::Site(site) => format!("site {}", site.data_dir.unwrap().display()),
            Written::NewNode(data_dir) => format!("new node {}", data_dir.display()),
        }
    }

    #[test]
    fn service_gets_the_files_of_an_added_node() {
        let line = "verbund node add nord --ca-dir /old --data-dir /new --config /etc/verbund/verbund.yaml";
        assert_eq!(handed_over(line), "new node /new");
    }

    #[test]
    fn service_gets_only_files_that_a_command_writes() {
        for (line, wanted) in [
            (
                "verbund node add nord --ca-dir /old --data-dir /new --config /srv/verbund.yaml",
                "site /new",
            ),
            ("verbund keys init --federation dvc --data-dir /site", "site /site"),
            ("verbund keys issued --data-dir /site", "site /site"),
            ("verbund keys list /keys", "nothing"),
            ("verbund get nodes", "nothing"),
        ] {
            assert_eq!(handed_over(line), wanted, "{line}");
        }
    }
}
