//! A job of a pipeline: a new home without a key or a context, and an ID token.

use std::process::Command;

use anyhow::{Result, ensure};
use tempfile::TempDir;

use crate::cli::Said;
use crate::{Federation, UserCli};

/// The portal's user for jobs, and its context.
pub const USER: &str = "ci";

#[derive(Debug)]
pub struct Job {
    cli: UserCli,
    pub variables: Vec<(&'static str, String)>,
    home: TempDir,
}

impl Job {
    pub fn new(audience: &str, token: &str) -> Result<Self> {
        let home = tempfile::tempdir()?;
        let variables =
            vec![("VERBUND_PORTAL", audience.to_owned()), ("VERBUND_ID_TOKEN", token.to_owned())];
        Ok(Self { cli: UserCli::at(home.path())?, variables, home })
    }

    #[must_use]
    pub fn command(&self, line: &str) -> Command {
        let mut command = self.cli.command(&line.split(' ').collect::<Vec<_>>());
        command.envs(self.variables.iter().cloned()).current_dir(self.home.path());
        command
    }

    /// Runs a command, which must end with this exit code and print these words, but not the token.
    pub fn expect(&self, line: &str, code: i32, words: &str) -> Result<Said> {
        let said = Said::of(&mut self.command(line))?;
        let text = format!("{}{}", said.out, said.err);

        ensure!(
            said.code == code && text.contains(words),
            "verbund {line}: exit code {}\n{text}",
            said.code
        );
        ensure!(!text.contains("eyJ"), "the output contains a token: {text}");
        Ok(said)
    }
}

impl Federation {
    /// Creates the portal's user for jobs in the first organisation, as the manual says.
    pub fn add_job_user(&self) -> Result<()> {
        let (site, key) = (&self.sites[0], self.cli.new_key("user", "ci.key")?);
        let run = |line: String| {
            let line = format!("--context {} {line} --org {}", site.name, site.organisation);
            self.cli.run(&line.split(' ').collect::<Vec<_>>())
        };

        run(format!("create user {USER} --key {key}"))?;
        run(format!("create role {USER} portal"))?;
        run(format!("create role {USER} softwarebetreiber"))?;
        self.add_context(USER, 0, "ci.key")
    }
}
