//! `verbund guard`: the guard of a container, for images without the separate guard program.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Subcommand;
use verbund_client::failure::Failure;
use verbund_texts::t;

/// Names under which a copy of this program is a guard. Agents start it as
/// `/verbund-guard/guard run -- …`.
const NAMES: [&str; 2] = ["guard", "verbund-guard"];

/// `guard`
#[derive(Subcommand)]
pub enum GuardCommand {
    Run {
        #[arg(long)]
        any_process: bool,
        #[arg(last = true, required = true, value_name = "PROGRAM")]
        program: Vec<OsString>,
    },
    Copy {
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
}

/// Returns the arguments if the program was started under a name of the guard.
#[must_use]
pub fn called(arguments: &[OsString]) -> Option<Vec<OsString>> {
    let (name, rest) = arguments.split_first()?;
    is_guard(Path::new(name)).then(|| rest.to_vec())
}

fn is_guard(path: &Path) -> bool {
    path.file_name().and_then(OsStr::to_str).is_some_and(|name| NAMES.contains(&name))
}

/// Behaves like the program `verbund-guard` with the same arguments. Must run without an async
/// runtime and other threads. Fails if the name of a copy would not make it a guard.
pub fn run(command: GuardCommand) -> Result<ExitCode, Failure> {
    let arguments = match command {
        GuardCommand::Run { any_process, program } => {
            let any_process = any_process.then(|| OsString::from("--any-process"));
            let begin = [Some("run".into()), any_process, Some("--".into())];
            begin.into_iter().flatten().chain(program).collect()
        }
        GuardCommand::Copy { file } if is_guard(&file) => vec!["copy".into(), file.into()],
        GuardCommand::Copy { file } => {
            let problem = t!("guard-copy-name", file = file.display().to_string());
            return Err(Failure::usage(problem).remedy(t!("guard-copy-name-remedy")));
        }
    };
    Ok(verbund_guard::cli::main(arguments))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn program_name_selects_the_guard() {
        let with = |name: &str| called(&[name.into(), "run".into(), "--".into(), "sh".into()]);
        assert_eq!(
            with("/verbund-guard/guard"),
            Some(vec!["run".into(), "--".into(), "sh".into()])
        );
        assert!(with("verbund-guard").is_some());
        assert!(
            with("/usr/bin/verbund").is_none()
                && with("/guard/verbund").is_none()
                && called(&[]).is_none()
        );
    }
}
