//! The machine of one node: its network namespace, its disk and its daemon.

mod disk;
pub mod shim;

use std::fs;
use std::net::SocketAddr;
use std::os::unix::process::ExitStatusExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use verbund_kit::UserCli;
use verbund_testbed::{Process, Signal, Space};

use crate::schedule::SiteNumber;
use disk::Disk;
use shim::Shim;

/// The first port for peers. Each new address of a node has the next lower one.
const PEERS: u16 = 7100;
pub const API: u16 = 7101;
/// With this validity, nodes measure every second, and renew their evidence every 24 s.
pub const EVIDENCE_SECONDS: u64 = 168;
pub const METRICS: u16 = 7102;
pub const AGENTS: u16 = 7103;
pub const NAMES: u16 = 53;

/// How long a daemon may take to stop.
const STOP: Duration = Duration::from_secs(30);

#[derive(Debug)]
pub struct Machine {
    pub site: SiteNumber,
    pub space: Space,
    pub disk: Disk,
    pub shim: Shim,
    /// False once the node is no longer a member.
    pub member: bool,
    /// The last start of the daemon.
    pub started: Option<Instant>,
    peer_port: u16,
    daemon: Option<Process>,
}

impl Machine {
    /// Creates the disk and the configuration. Does not create the node.
    pub fn new(site: SiteNumber, space: Space, library: &Path, cli: &UserCli) -> Result<Self> {
        let disk = Disk::create(space.directory())?;
        let shim = Shim::create(space.directory(), library)?;
        let machine = Self {
            site,
            space,
            disk,
            shim,
            member: true,
            started: None,
            peer_port: PEERS,
            daemon: None,
        };

        machine.configure(cli)?;
        Ok(machine)
    }

    /// Configures a new address for peers, for the next start. Returns the old and the new one.
    pub fn readdress(&mut self, cli: &UserCli) -> Result<[SocketAddr; 2]> {
        let old = self.address(self.peer_port);
        self.peer_port -= 1;

        self.configure(cli)?;
        Ok([old, self.address(self.peer_port)])
    }

    fn configure(&self, cli: &UserCli) -> Result<()> {
        let site = self.site;
        let [peers, api, metrics, agents, names] =
            [self.peer_port, API, METRICS, AGENTS, NAMES].map(|port| self.address(port));
        // No record expires, but each start replaces the state's file amid the faults.
        let config = format!(
            "dataDir: {}\nsite: s{site}\npassphraseSource: file:{}\nlowDiskBytes: 64MiB\nrules: {{validSeconds: {EVIDENCE_SECONDS}}}\n\
             listen: {{peers: ['{peers}'], admin: ['{api}'], metrics: ['{metrics}'], agents: ['{agents}'], names: ['{names}']}}\n\
             advertise: ['{peers}', 'api={api}']\narchive: {{keepDays: 3650}}\n",
            self.data().display(),
            cli.passphrase_file().display(),
        );
        Ok(fs::write(self.config(), config)?)
    }

    pub fn name(&self) -> &str {
        self.space.name()
    }

    pub fn address(&self, port: u16) -> SocketAddr {
        (self.space.address(), port).into()
    }

    pub fn config(&self) -> PathBuf {
        self.space.directory().join("verbund.yaml")
    }

    pub fn data(&self) -> PathBuf {
        self.disk.path("data")
    }

    /// Returns the log of all starts of the daemon.
    pub fn log(&self) -> PathBuf {
        self.space.directory().with_extension("log")
    }

    /// Starts the daemon unless it was started before and not stopped since. Does not wait.
    pub fn start(&mut self, cli: &UserCli) -> Result<()> {
        if self.daemon.is_none() {
            let enter = [self.space.entering()?, self.shim.loading().into()].concat();
            let mut command = cli
                .command_in(&enter, &["serve", "--config", &self.config().display().to_string()]);
            self.daemon = Some(Process::spawn(self.name(), &mut command, &self.log())?);
            self.started = Some(Instant::now());
        }
        Ok(())
    }

    /// Returns true if the daemon runs or is paused.
    pub fn runs(&self) -> bool {
        self.daemon.as_ref().is_some_and(Process::is_alive)
    }

    /// Fails, with the end of its log, if the daemon has ended by itself.
    pub fn expect_no_crash(&mut self) -> Result<()> {
        self.daemon.as_mut().map_or(Ok(()), Process::expect_running)
    }

    pub fn daemon(&self) -> Result<&Process> {
        self.daemon.as_ref().with_context(|| format!("{} does not run", self.name()))
    }

    pub fn signal(&self, signal: Signal) -> Result<()> {
        self.daemon()?.signal(signal)
    }

    /// Kills the daemon, if it runs.
    pub fn kill(&mut self) -> Result<()> {
        self.daemon.take().map_or(Ok(()), Process::kill)
    }

    pub fn power_off(&mut self) -> Result<()> {
        self.kill()?;
        self.disk.lose_power()
    }

    /// Stops the daemon in order. Fails if it takes too long, or ends with an error.
    pub fn terminate(&mut self) -> Result<()> {
        let status = self.daemon.take().context("the daemon does not run")?.terminate(STOP)?;
        // A daemon that is still starting has no handler for the signal yet.
        let is_orderly = status.success() || status.signal() == Some(Signal::TERM.as_raw());
        ensure!(is_orderly, "{} ended with {status} after SIGTERM", self.name());
        Ok(())
    }

    /// Kills the daemon, and moves its data directory aside. Returns the new path, where only the
    /// keys are used from now on.
    pub fn lose_data(&mut self) -> Result<PathBuf> {
        self.kill()?;

        let old = self.disk.path("old");
        if old.exists() {
            fs::remove_dir_all(&old)?;
        }
        fs::rename(self.data(), &old)?;
        Ok(old)
    }
}
