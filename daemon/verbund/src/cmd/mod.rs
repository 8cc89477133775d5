//! Carries out each command. There is one file for each subject.

mod agent;
mod alarm;
pub mod apply;
pub mod asking;
pub mod audit;
mod backup;
mod capacity;
mod ceremony;
mod check;
pub mod cluster;
pub mod cluster_add;
mod completion;
mod config;
mod consent;
mod context;
pub mod coordinator;
mod crypto;
mod data;
mod decide;
mod describe;
pub mod directive;
mod drain;
pub mod drill;
pub mod events;
pub mod evidence;
pub mod exception;
mod fence;
mod finding;
mod found;
mod guard;
mod init;
mod invitation;
mod join;
mod keys;
mod leaving;
pub mod logs;
mod man;
#[cfg(test)]
mod manual_tests;
pub mod moves;
mod network;
mod node;
mod order;
mod org;
pub mod plan;
mod policy;
mod portal;
pub mod progress;
pub mod proposal;
mod recover;
pub mod resource;
mod role;
pub mod secret;
pub mod site;
mod standby;
pub mod status;
mod suspend;
mod task;
mod ticket;
mod timings;
mod ui;
pub mod upgrade;
mod user;
pub mod volumes;
mod watch;
pub mod why;
pub mod workload;

use std::path::{Path, PathBuf};

use clap::ArgMatches;
pub use guard::{called as called_as_guard, run as guard};
use verbund_client::Pending;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_model::view::Kind;
use verbund_site::service;
use verbund_texts::t;

use crate::app::App;
use crate::cli::{BackupCommand, Cli, Command, ConfigFile, NodeCommand, SiteDirectory};

/// Carries out a command. `matches` has the flags that are settings of the configuration.
pub async fn run(cli: Cli, matches: &ArgMatches) -> Result<Exit, Failure> {
    let app = App::new(cli.global, config::is_source_said(matches));
    if app.output.is_csv() && !matches!(&cli.command, Command::Get(get) if get.kind == Kind::Statement && !get.watch) {
        return Err(Failure::usage(t!("output-csv-only")));
    }
    let written = written(&cli.command);
    let done = carry_out(&app, cli.command, matches).await;
    let handed_over = match written {
        Written::Site(site) => site.local().map_or(Ok(()), |local| service::hand_over(&local.data_dir)),
        Written::NewNode(data_dir) => std::path::absolute(data_dir).map_or(Ok(()), |path| {
            // After a failure, the directory may be any, such as /etc. So only the service's own directory is handed over.
            if done.is_ok() { service::hand_over_new(&path) } else { service::hand_over(&path) }
        }),
        Written::Nothing => Ok(()),
    };
    let exit = done?;
    handed_over?;
    app.keep_learning().await;
    Ok(exit)
}

/// The files of a site that a command writes. If root creates them, they are handed over to the service.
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
        let is_for_service = config.file.as_deref().map_or_else(|| service.exists(), |file| file == service);
        if is_for_service { Written::NewNode(data_dir.clone()) } else { site(&Some(data_dir.clone()), config) }
    };
    match command {
        Command::Found(found) => site(&found.data_dir, &found.config),
        Command::Init(init) => site(&init.data_dir, &init.config),
        Command::Join(join) => site(&join.data_dir, &join.config),
        Command::Node(NodeCommand::Add { config, data_dir, .. }) => node(data_dir, config),
        Command::Backup(BackupCommand::Restore(restore)) => node(&restore.data_dir, &restore.config),
        Command::Keys(command) => command.site().cloned().map_or(Written::Nothing, Written::Site),
        _ => Written::Nothing,
    }
}

async fn carry_out(app: &App, command: Command, matches: &ArgMatches) -> Result<Exit, Failure> {
    match command {
        Command::Serve(serve) => config::serve(app, &serve.config, matches).await,
        Command::Found(found) => found::run(app, *found),
        Command::Init(init) => init::run(app, *init),
        Command::Invite(invite) => invitation::invite(app, invite).await,
        Command::Invitation(command) => invitation::run(app, command).await,
        Command::Join(join) => join::run(app, *join).await,
        Command::Site(command) => site::run(app, command).await,
        Command::Org(command) => org::run(app, command).await,
        Command::User(command) => user::run(app, command).await,
        Command::Role(command) => role::run(app, command).await,
        Command::Node(command) => node::run(app, command).await,
        Command::Directive(command) => directive::run(app, command).await,
        Command::Recover(command) => recover::run(app, command).await,
        Command::Policy(command) => policy::run(app, command).await,
        Command::Proposal(command) => proposal::run(app, command).await,
        Command::Coordinator(command) => coordinator::run(app, command).await,
        Command::Cluster(command) => cluster::run(app, command).await,
        Command::Agent(command) => agent::run(app, command).await,
        Command::Guard(_) => unreachable!("main runs the guard before it creates the runtime"),
        Command::Get(get) => resource::get(app, get).await,
        Command::Describe(describe) => describe::run(app, describe).await,
        Command::Approve(approve) => decide::approve(app, approve).await,
        Command::Reject(reject) => decide::reject(app, reject).await,
        Command::Submit(submit) => decide::submit(app, submit).await,
        Command::List(list) => resource::list(app, list).await,
        Command::Apply(apply) => apply::run(app, apply).await,
        Command::Delete(delete) => resource::delete(app, delete).await,
        Command::Watch(watch) => watch::run(app, watch).await,
        Command::Check(check) => check::run(app, check, matches).await,
        Command::Status(status) => status::run(app, status).await,
        Command::Ui(ui) => ui::run(app, ui).await,
        Command::Alarm(command) => alarm::run(app, command).await,
        Command::Plan(plan) => plan::run(app, plan).await,
        Command::Why(why) => why::run(app, why).await,
        Command::Logs(logs) => logs::run(app, logs).await,
        Command::Events(events) => events::run(app, events).await,
        Command::Capacity => capacity::run(app).await,
        Command::Workload(command) => workload::run(app, command).await,
        Command::Failover(failover) => moves::failover(app, failover).await,
        Command::Relocate(relocate) => moves::relocate(app, relocate).await,
        Command::Failback(failback) => moves::failback(app, failback).await,
        Command::Drill(drill) => drill::run(app, drill).await,
        Command::Fence(command) => fence::run(app, command).await,
        Command::Evidence(command) => evidence::run(app, command).await,
        Command::Finding(command) => finding::run(app, command).await,
        Command::Task(command) => task::run(app, command).await,
        Command::Exception(command) => exception::run(app, command).await,
        Command::Consent(command) => consent::run(app, command).await,
        Command::Secret(command) => secret::run(app, command).await,
        Command::Change(command) => ticket::change(app, command).await,
        Command::Incident(command) => ticket::incident(app, command).await,
        Command::Order(command) => order::run(app, command).await,
        Command::Portal(portal) => portal::run(app, portal).await,
        Command::Timings(command) => timings::run(app, command).await,
        Command::Upgrade(command) => upgrade::run(app, command).await,
        Command::Audit(command) => audit::run(app, command).await,
        Command::Backup(command) => backup::run(app, command).await,
        Command::Network(command) => network::run(app, command, matches).await,
        Command::Crypto(command) => crypto::run(app, command).await,
        Command::Keys(command) => keys::run(app, *command).await,
        Command::Ceremony(ceremony) => ceremony::run(app, &ceremony),
        Command::Context(command) => context::run(app, command).await,
        Command::Config(command) => config::run(app, command, matches),
        Command::Completion { shell } => completion::run(shell),
        Command::Man { directory } => man::run(&directory),
        Command::Resume { file } => resume(app, &file).await,
        Command::Version => {
            let version = serde_json::json!({ "version": env!("CARGO_PKG_VERSION") });
            app.output.value(&version, || format!("verbund {}\n", env!("CARGO_PKG_VERSION")))?;
            Ok(Exit::Ok)
        }
    }
}

/// Sends exactly the same envelope again, because its outcome was unknown.
async fn resume(app: &App, file: &std::path::Path) -> Result<Exit, Failure> {
    let pending = Pending::read(file)?;
    let contexts = verbund_client::context::Contexts::read(&app.paths()?.contexts())?;
    let name = app.global.context.clone().unwrap_or_else(|| pending.context.clone());
    let (name, context) = contexts.choose(Some(&name))?;
    if context.federation != pending.federation {
        return Err(Failure::new(t!("resume-other-federation", context = name)));
    }
    let client = app.client_of(name, context.clone(), app.paths()?);
    let about = pending.about.clone();
    let accepted = client.resume(pending).await?;
    let exit = app.tell(&about, &accepted, None)?;
    if file != std::path::Path::new("-") {
        std::fs::remove_file(file)?;
    }
    Ok(exit)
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
            ("verbund node add nord --ca-dir /old --data-dir /new --config /srv/verbund.yaml", "site /new"),
            ("verbund init --federation dvc --data-dir /site", "site /site"),
            ("verbund keys issued --data-dir /site", "site /site"),
            ("verbund keys list /keys", "nothing"),
            ("verbund node list", "nothing"),
        ] {
            assert_eq!(handed_over(line), wanted, "{line}");
        }
    }
}
