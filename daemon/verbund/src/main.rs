//! The binary of Verbund, with the daemon (`serve`) and the client commands. [`commands`] lists
//! them all.

mod app;
mod audit;
mod cli;
mod commands;
mod errors;
#[cfg(test)]
mod manual_tests;
mod members;
mod output;
mod resources;
mod run;
mod services;
mod site;
mod status;
mod workloads;

use std::process::ExitCode;

use clap::FromArgMatches as _;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_texts::{Lang, t};

use crate::cli::Cli;
use crate::commands::{Cluster, Command};
use crate::workloads::guard;

/// With many clients, a daemon handles a fifth more writes with it than with the allocator of
/// glibc.
#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

fn main() -> ExitCode {
    let arguments: Vec<_> = std::env::args_os().collect();
    // In a container, a copy of this program under another name is only the guard.
    if let Some(rest) = guard::called(&arguments) {
        return verbund_guard::cli::main(rest);
    }

    verbund_texts::init(Lang::choose(&arguments, |name| std::env::var(name).ok()));
    verbund_keys::ask_with(verbund_errors::question);
    // If a shell asks for completions, the program prints them and exits here.
    clap_complete::CompleteEnv::with_factory(cli::command).complete();

    let (command, matches) = match cli::parse(&arguments) {
        Ok(parsed) => parsed,
        Err(error) => return usage(&error, &arguments),
    };
    if let Some(argument) = cli::misplaced_dash(&command, &matches) {
        let failure = Failure::usage(t!("usage-dash", argument = argument));
        failure.report();
        return failure.exit().into();
    }
    // Frees clap's memory before a daemon starts.
    drop(command);

    let cli = match Cli::from_arg_matches(&matches) {
        Ok(cli) => cli,
        Err(error) => return usage(&error, &arguments),
    };

    let exit = match cli.command {
        // The guard is process 1 of a container. It forks and reaps processes, and must run without
        // an async runtime.
        Command::Guard(command) => guard::run(command),
        _ => runtime(&cli).and_then(|runtime| {
            let exit = runtime.block_on(run::run(cli, &matches));
            // All data is stored by now. A snapshot or DNS lookup that still runs must not delay
            // the exit.
            runtime.shutdown_background();
            exit.map(ExitCode::from)
        }),
    };
    exit.unwrap_or_else(|failure| {
        failure.report();
        failure.exit().into()
    })
}

/// Creates the async runtime. The daemon and the agent use all processors, other commands only one.
fn runtime(cli: &Cli) -> Result<tokio::runtime::Runtime, Failure> {
    let mut builder = match cli.command {
        Command::Serve(_) | Command::Cluster(Cluster::Agent(_)) => {
            tokio::runtime::Builder::new_multi_thread()
        }
        _ => tokio::runtime::Builder::new_current_thread(),
    };
    builder.enable_all().build().map_err(Failure::internal)
}

/// Prints help, the version, or what is wrong with the command line.
fn usage(error: &clap::Error, arguments: &[std::ffi::OsString]) -> ExitCode {
    match cli::explain(error, arguments) {
        Some(text) => verbund_client::say(&text),
        // If this fails, the failure cannot be reported either.
        None => drop(error.print()),
    }
    if error.use_stderr() { Exit::Usage.into() } else { Exit::Ok.into() }
}
