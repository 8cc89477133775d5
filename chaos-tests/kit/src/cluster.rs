//! A cluster of a site as the federation knows it: the folder and the process of its agent.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use verbund_testbed::{Process, Signal, tail};

use crate::cli::UserCli;
use crate::serving::note_killed;

/// How long an agent may take to stop.
const STOP: Duration = Duration::from_secs(30);

/// A registered cluster and its agent.
#[derive(Debug)]
pub struct Cluster {
    /// The name, such as `s1-1`.
    pub name: String,
    /// The words that start the agent.
    pub command: [&'static str; 2],
    /// Options for `verbund cluster agent`: `--simulated`, or the address of the cluster's API.
    pub driver: Vec<String>,
    directory: PathBuf,
    enter: Vec<String>,
    process: Option<Process>,
}

impl Cluster {
    /// Returns a cluster of the site in the directory `site`. Its agent is not started yet, and
    /// will run behind the command `enter`.
    #[must_use]
    pub fn new(name: String, site: &Path, enter: Vec<String>, driver: &[&str]) -> Self {
        let driver = driver.iter().map(|word| (*word).to_owned()).collect();
        let command = ["cluster", "agent"];
        Self { directory: site.join(&name), name, command, driver, enter, process: None }
    }

    #[must_use]
    pub fn agent_dir(&self) -> PathBuf {
        self.directory.clone()
    }

    /// Returns the log of all runs of the agent. For a simulated cluster, it also lists which
    /// workloads serve there.
    #[must_use]
    pub fn log(&self) -> PathBuf {
        self.directory.with_extension("log")
    }

    /// Starts the agent without waiting. Fails if it is running.
    pub fn launch(&mut self, cli: &UserCli) -> Result<()> {
        if self.process.is_some() {
            bail!("the agent of {} runs already", self.name);
        }
        let folder = self.agent_dir().display().to_string();
        let arguments = self.command.into_iter().chain(["--data-dir", &folder]);
        let arguments: Vec<&str> =
            arguments.chain(self.driver.iter().map(String::as_str)).collect();
        let name = format!("the agent of {}", self.name);
        self.process =
            Some(Process::spawn(&name, &mut cli.command_in(&self.enter, &arguments), &self.log())?);
        Ok(())
    }

    /// Starts the agent if it does not run, and resumes it if it is stopped.
    pub fn revive(&mut self, cli: &UserCli) -> Result<()> {
        if self.process.as_ref().is_some_and(|process| process.signal(Signal::CONT).is_ok()) {
            return Ok(());
        }
        self.process = None;
        self.launch(cli)
    }

    pub(crate) fn started(&mut self) -> Option<&mut Process> {
        self.process.as_mut()
    }

    /// Returns the agent's process. Fails if it does not run.
    pub fn process(&mut self) -> Result<&mut Process> {
        let name = &self.name;
        self.process.as_mut().with_context(|| format!("the agent of {name} does not run"))
    }

    /// Returns true if the agent was started and not stopped.
    #[must_use]
    pub fn runs(&self) -> bool {
        self.process.is_some()
    }

    /// Sends `SIGKILL` to the agent. A simulated cluster runs inside it, and ends with it.
    pub fn kill(&mut self) -> Result<()> {
        self.process()?;
        self.process.take().map_or(Ok(()), Process::kill)?;
        note_killed(&self.log())
    }

    /// Sends `SIGTERM` to the agent. Fails if it does not end successfully in time. A simulated
    /// cluster ends with it.
    pub fn terminate(&mut self) -> Result<()> {
        self.process()?;
        if let Some(process) = self.process.take() {
            let status = process.terminate(STOP).with_context(|| self.log_tail())?;
            ensure!(
                status.success(),
                "the agent of {} ended with {status}\n{}",
                self.name,
                self.log_tail()
            );
        }
        note_killed(&self.log())
    }

    /// Pauses the agent (`SIGSTOP`).
    pub fn freeze(&mut self) -> Result<()> {
        self.process()?.signal(Signal::STOP)
    }

    /// Resumes the agent (`SIGCONT`).
    pub fn thaw(&mut self) -> Result<()> {
        self.process()?.signal(Signal::CONT)
    }

    /// Returns the end of the agent's log.
    #[must_use]
    pub fn log_tail(&self) -> String {
        format!("--- end of the log of {}'s agent\n{}", self.name, tail(&self.log()))
    }
}
