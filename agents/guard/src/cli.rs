//! The command line: `copy FILE`, `wait` and `run -- PROGRAM ARGUMENTS…`.

use std::ffi::OsString;
use std::fmt::Display;
use std::io::Write as _;
use std::path::Path;
use std::process::ExitCode;

use crate::config::Config;
use crate::{copy, run, wait};

const USAGE: &str = "\
usage: verbund-guard copy FILE                         copy the guard to FILE
       verbund-guard wait                              do nothing until a signal ends it
       verbund-guard run [--any-process] -- PROGRAM…   run PROGRAM while its workload holds the lease
environment: VERBUND_WORKLOAD, VERBUND_EPOCH, VERBUND_GUARD_DESK, VERBUND_STOP_BUDGET_MS;
             VERBUND_GUARD_KEY, VERBUND_GUARD_INTERVAL_MS, VERBUND_STOP_SIGNAL, VERBUND_TERMINATION_LOG (optional)";

/// Exit code for a wrong command line or environment.
const WRONG: u8 = 2;
/// Exit code for a guard that cannot do its work.
const FAILED: u8 = 1;

/// Writes a line to the container's log. A closed log must not stop the guard.
pub(crate) fn note(text: &str) {
    let _closed = writeln!(std::io::stderr(), "verbund-guard: {text}");
}

/// Runs a command line, given without the program's own name: `copy FILE`, `wait`,
/// `run [--any-process] -- PROGRAM…`, or short `-- PROGRAM…`.
pub fn main(arguments: Vec<OsString>) -> ExitCode {
    let mut rest = arguments.into_iter().peekable();
    match rest.peek().and_then(|first| first.to_str()) {
        Some("copy") => match (rest.nth(1), rest.next()) {
            (Some(file), None) => done(copy(Path::new(&file))),
            _ => wrong("\"copy\" needs exactly one file"),
        },
        Some("wait") => match rest.nth(1) {
            None => done(wait()),
            Some(_) => wrong("\"wait\" takes no arguments"),
        },
        Some("run") => {
            rest.next();
            guarded(rest)
        }
        Some("--" | "--any-process") => guarded(rest),
        _ => wrong("unknown command; use \"copy\", \"wait\" or \"run\""),
    }
}

fn guarded(arguments: impl Iterator<Item = OsString>) -> ExitCode {
    let mut rest = arguments.peekable();
    let any_process = rest.next_if(|one| one == "--any-process").is_some();
    if rest.next_if(|one| one == "--").is_none() {
        return wrong("put the program after --");
    }

    let config = match Config::read(|name| std::env::var(name).ok(), any_process, rest.collect()) {
        Ok(config) => config,
        Err(error) => {
            note(&error.to_string());
            return ExitCode::from(WRONG);
        }
    };

    match run(config) {
        Ok(code) => ExitCode::from(code),
        Err(error) => {
            note(&error.to_string());
            ExitCode::from(FAILED)
        }
    }
}

fn done<E: Display>(what: Result<(), E>) -> ExitCode {
    match what {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            note(&error.to_string());
            ExitCode::from(FAILED)
        }
    }
}

fn wrong(what: &str) -> ExitCode {
    note(&format!("{what}\n{USAGE}"));
    ExitCode::from(WRONG)
}
