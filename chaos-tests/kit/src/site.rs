//! A site with its directory, its ports and its daemon.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use verbund_testbed::{Process, Signal, tail, until_async};
use verbund_tls::Address;

use crate::api::ApiEndpoint;
use crate::cli::UserCli;
use crate::cluster::Cluster;
use crate::federation::NAME;
use crate::ports::Ports;

/// How long a daemon may take until it is ready.
const START: Duration = Duration::from_secs(60);
/// How long a daemon may take to stop.
const STOP: Duration = Duration::from_secs(30);
/// Land, latitude and longitude of the sites. The first seven are at least 200 km apart, so that
/// each is a georedundant fallback for the others.
pub const LAENDER: [(&str, f64, f64); 8] = [
    ("DE-HE", 50.1109, 8.6821),
    ("DE-SH", 54.3233, 10.1228),
    ("DE-BW", 47.9990, 7.8421),
    ("DE-BY", 48.1351, 11.5820),
    ("DE-NI", 52.3759, 9.7320),
    ("DE-SN", 51.0504, 13.7373),
    ("DE-NW", 51.7885, 6.1387),
    ("DE-HH", 53.5511, 9.9937),
];

/// Network of a site's processes: this machine's loopback, or a separate network.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteNetwork {
    /// The site's name (default: `s1`, `s2`, …).
    pub name: Option<String>,
    /// IPv4 address of the daemon, reachable by all sites.
    pub host: String,
    /// Words before each of the site's commands, such as `nsenter --net=…`.
    pub enter: Vec<String>,
}

impl Default for SiteNetwork {
    fn default() -> Self {
        Self { name: None, host: "127.0.0.1".to_owned(), enter: Vec::new() }
    }
}

#[derive(Debug)]
pub struct Site {
    /// The site's name, from its network or `s1`, `s2`, …
    pub name: String,
    /// The organisation's name: `o1`, `o2`, …
    pub organisation: String,
    pub land: &'static str,
    /// Latitude and longitude.
    pub coordinates: (f64, f64),
    pub network: SiteNetwork,
    pub peer_port: u16,
    pub admin_port: u16,
    pub metrics_port: u16,
    /// Port for the agents of its clusters.
    pub agents_port: u16,
    /// Port for revocation lists. The daemon listens on it only with `listen.pki`.
    pub pki_port: u16,
    /// Port for trust bundles. The daemon listens on it only with `listen.bundle`.
    pub bundle_port: u16,
    pub clusters: Vec<Cluster>,
    /// Port of a delayed link, which peers use instead of `peer_port`.
    pub advertised_port: Option<u16>,
    directory: PathBuf,
    endpoint: Option<ApiEndpoint>,
    process: Option<Process>,
}

impl Site {
    /// Creates the `number`-th site (from 1) below `root`, with `extra` lines of YAML in its
    /// configuration. Does not start it.
    pub fn new(
        root: &Path,
        number: usize,
        network: SiteNetwork,
        cli: &UserCli,
        extra: &str,
    ) -> Result<Self> {
        let name = network.name.clone().unwrap_or_else(|| format!("s{number}"));
        let (land, latitude, longitude) = LAENDER[(number - 1) % LAENDER.len()];
        let site = Self {
            directory: root.join(&name),
            organisation: format!("o{number}"),
            land,
            coordinates: (latitude, longitude),
            network,
            peer_port: Ports::free()?,
            admin_port: Ports::free()?,
            metrics_port: Ports::free()?,
            agents_port: Ports::free()?,
            pki_port: Ports::free()?,
            bundle_port: Ports::free()?,
            clusters: Vec::new(),
            advertised_port: None,
            endpoint: None,
            process: None,
            name,
        };

        fs::create_dir_all(&site.directory)?;
        site.configure(cli, extra)?;
        Ok(site)
    }

    /// Writes the configuration, for the next start.
    pub fn configure(&self, cli: &UserCli, extra: &str) -> Result<()> {
        let (peer, admin, agents) =
            (self.peer_address(), self.admin_address(), self.agents_address());
        let listen = format!("{}:{}", self.network.host, self.peer_port);
        // The kit reads metrics from loopback only.
        let metrics = self.metrics_port;
        let (data, passphrase) = (self.data_dir(), cli.passphrase_file());
        let low_disk = if extra.contains("lowDiskBytes") { "" } else { "lowDiskBytes: 64MiB\n" };
        let yaml = format!(
            "dataDir: {}\nsite: {}\nlisten:\n  peers: [\"{listen}\"]\n  admin: [\"{admin}\"]\n  \
             agents: [\"{agents}\"]\n  metrics: [\"127.0.0.1:{metrics}\"]\nadvertise: [\"{peer}\"]\n\
             passphraseSource: file:{}\n{low_disk}{extra}\n",
            data.display(),
            self.name,
            passphrase.display(),
        );
        fs::write(self.config(), yaml).context("writing the configuration")
    }

    #[must_use]
    pub fn data_dir(&self) -> PathBuf {
        self.directory.join("data")
    }

    #[must_use]
    pub fn config(&self) -> PathBuf {
        self.directory.join("verbund.yaml")
    }

    /// Returns the log of all runs of the daemon.
    #[must_use]
    pub fn log(&self) -> PathBuf {
        self.directory.join("log")
    }

    /// Returns the address for peers.
    #[must_use]
    pub fn peer_address(&self) -> String {
        format!("{}:{}", self.network.host, self.advertised_port.unwrap_or(self.peer_port))
    }

    /// Returns the address of the API.
    #[must_use]
    pub fn admin_address(&self) -> String {
        format!("{}:{}", self.network.host, self.admin_port)
    }

    #[must_use]
    pub fn agents_address(&self) -> String {
        format!("{}:{}", self.network.host, self.agents_port)
    }

    #[must_use]
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// Returns address and pin of the API. Fails before [`Site::set_pin`].
    pub fn endpoint(&self) -> Result<&ApiEndpoint> {
        self.endpoint.as_ref().with_context(|| format!("{} has no context yet", self.name))
    }

    /// Saves the pin of the API.
    pub fn set_pin(&mut self, pin: &str) -> Result<()> {
        let address: Address = self.admin_address().parse()?;
        self.endpoint = Some(ApiEndpoint { address, pin: pin.parse()? });
        Ok(())
    }

    /// Creates the site's keys. `more` are further arguments of `verbund keys init`.
    pub fn init(&self, cli: &UserCli, more: &[&str]) -> Result<()> {
        let data = self.data_dir().display().to_string();
        let init =
            ["keys", "init", "--site", &self.name, "--federation", NAME, "--data-dir", &data];
        cli.run(&[&init[..], more].concat()).map(drop)
    }

    /// Founds a federation at this site, without starting it. `administrator` is a name and a public
    /// key, and `coordinators` are public keys. `more` are further arguments of `verbund found`.
    pub fn found(
        &self,
        cli: &UserCli,
        administrator: (&str, &str),
        coordinators: &[String],
        threshold: usize,
        more: &[&str],
    ) -> Result<()> {
        let (threshold, address) = (threshold.to_string(), self.peer_address());
        let data = self.data_dir().display().to_string();
        let options = [
            ["--threshold", &threshold],
            ["--organisation", &self.organisation],
            ["--display-name", &self.organisation],
            ["--role", "koordinierungsstelle"],
            ["--role", "plattformbetreiber"],
            ["--role", "softwarebetreiber"],
            ["--administrator", administrator.0],
            ["--administrator-key", administrator.1],
            ["--site", &self.name],
            ["--land", self.land],
            ["--address", &address],
            ["--data-dir", &data],
        ];

        let mut arguments = vec!["found", "--name", NAME];
        arguments.extend(coordinators.iter().flat_map(|key| ["--coordinator", key.as_str()]));
        arguments.extend_from_slice(options.as_flattened());
        arguments.extend_from_slice(more);
        cli.run(&arguments).map(drop)
    }

    /// Creates a context that uses this site, and the user's key file with the name `key`.
    pub fn add_context(&self, cli: &UserCli, name: &str, key: &str) -> Result<()> {
        let (address, data) = (self.admin_address(), self.data_dir().display().to_string());
        let key = format!("file:{}", cli.text(key));
        let arguments =
            ["context", "add", name, "--address", &address, "--data-dir", &data, "--key", &key];
        cli.run(&arguments).map(drop)
    }

    /// Starts a daemon that belongs to the caller, and is killed on drop. Does not wait.
    pub fn serve(&self, cli: &UserCli) -> Result<Process> {
        let config = self.config().display().to_string();
        let mut command = cli.command_in(&self.network.enter, &["serve", "--config", &config]);
        Process::spawn(&self.name, &mut command, &self.log())
    }

    /// Starts the daemon without waiting.
    pub fn launch(&mut self, cli: &UserCli) -> Result<()> {
        if self.process.is_some() {
            bail!("{} runs already", self.name);
        }
        self.process = Some(self.serve(cli)?);
        Ok(())
    }

    /// Waits until the API reports that it is ready.
    pub async fn ready(&mut self) -> Result<Duration> {
        let endpoint = self.endpoint()?.clone();
        let process = &mut self.process;
        let name = &self.name;
        let look = || {
            let alive = process
                .as_mut()
                .context("the daemon does not run")
                .and_then(Process::expect_running);
            let endpoint = endpoint.clone();
            async move {
                alive?;
                let answer = endpoint.connect(None).await?.get("/readyz").await?;
                if answer.status.is_success() {
                    Ok(())
                } else {
                    bail!("/readyz: {}", answer.status)
                }
            }
        };
        let ready = until_async(&format!("{name} being ready"), START, look).await;
        Ok(ready.with_context(|| self.log_tail())?.1)
    }

    /// Returns the daemon's process. Fails if it does not run.
    pub fn process(&mut self) -> Result<&mut Process> {
        let name = &self.name;
        self.process.as_mut().with_context(|| format!("{name} does not run"))
    }

    /// Returns true if the daemon was started and not stopped.
    #[must_use]
    pub fn runs(&self) -> bool {
        self.process.is_some()
    }

    /// Marks the daemon as stopped, after it has ended by itself.
    pub fn forget(&mut self) {
        self.process = None;
    }

    /// Sends `SIGKILL` to the daemon.
    pub fn kill(&mut self) -> Result<()> {
        self.process()?;
        self.process.take().map_or(Ok(()), Process::kill)
    }

    /// Sends `SIGTERM` to the daemon. Fails if it does not end successfully in time.
    pub fn terminate(&mut self) -> Result<()> {
        self.process()?;
        if let Some(process) = self.process.take() {
            let status = process.terminate(STOP).with_context(|| self.log_tail())?;
            if !status.success() {
                bail!("{} ended with {status} after SIGTERM\n{}", self.name, self.log_tail());
            }
        }
        Ok(())
    }

    /// Starts the daemon and the agents if they do not run, and resumes them if they are stopped.
    /// Does not wait.
    pub fn revive(&mut self, cli: &UserCli) -> Result<()> {
        if self.process.as_ref().is_none_or(|process| process.signal(Signal::CONT).is_err()) {
            self.process = None;
            self.launch(cli)?;
        }
        self.clusters.iter_mut().try_for_each(|cluster| cluster.revive(cli))
    }

    /// Fails, with the end of the log, if the daemon or a started agent has ended by itself.
    pub fn expect_running(&mut self) -> Result<()> {
        let agents = self.clusters.iter_mut().filter_map(Cluster::started);
        self.process.iter_mut().chain(agents).try_for_each(Process::expect_running)
    }

    /// Pauses the daemon (`SIGSTOP`). It stays connected, but does not answer.
    pub fn freeze(&mut self) -> Result<()> {
        self.process()?.signal(Signal::STOP)
    }

    /// Resumes the daemon (`SIGCONT`).
    pub fn thaw(&mut self) -> Result<()> {
        self.process()?.signal(Signal::CONT)
    }

    /// Returns the ends of the logs of daemon and agents.
    #[must_use]
    pub fn log_tail(&self) -> String {
        let own = format!("--- end of {}'s log\n{}", self.name, tail(&self.log()));
        std::iter::once(own)
            .chain(self.clusters.iter().map(Cluster::log_tail))
            .collect::<Vec<_>>()
            .join("\n")
    }
}
