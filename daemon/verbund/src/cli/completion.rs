//! `verbund completion`: prints a script with which the shell asks this program for completions.

use clap_complete::env::{Bash, EnvCompleter as _, Fish, Zsh};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;

/// Environment variable with which the script asks for completions.
pub const VARIABLE: &str = "COMPLETE";

/// Shells for which there is completion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Shell {
    Bash,
    Zsh,
    Fish,
}

pub fn run(shell: Shell) -> Result<Exit, Failure> {
    let mut script = Vec::new();
    let (variable, name) = (VARIABLE, "verbund");
    match shell {
        Shell::Bash => Bash.write_registration(variable, name, name, name, &mut script),
        Shell::Zsh => Zsh.write_registration(variable, name, name, name, &mut script),
        Shell::Fish => Fish.write_registration(variable, name, name, name, &mut script),
    }?;
    crate::output::print(&String::from_utf8_lossy(&script))?;
    Ok(Exit::Ok)
}
