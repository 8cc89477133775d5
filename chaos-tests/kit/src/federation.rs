//! A federation of real processes. It is founded and extended with the command line, as users do
//! it.

pub mod clusters;
pub mod directives;
pub mod history;
mod recovery;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use tempfile::TempDir;
use verbund_model::FederationId;
use verbund_testbed::{Process, until_async};

use crate::api::{Connection, log_in};
use crate::author::Author;
use crate::cli::UserCli;
use crate::delay::Delayed;
use crate::site::{Site, SiteNetwork};

/// The federation's name.
pub const NAME: &str = "dvc";
/// Context of the first coordinator.
pub const COORDINATOR: &str = "coordinator-1";
/// How long it may take until the right number of nodes votes.
const SETTLE: Duration = Duration::from_secs(60);

/// Settings of a new federation.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Number of coordinators.
    pub coordinators: usize,
    /// The number of coordinators that must agree.
    pub threshold: usize,
    /// Lines of YAML that are added to every site's configuration.
    pub extra: String,
    /// Networks of the sites, in their order. Further sites run on loopback.
    pub networks: Vec<SiteNetwork>,
    /// Delays in each direction between a site and its peers, by the site's position.
    pub delayed: BTreeMap<usize, Duration>,
    /// Binary for the command line and the daemons. `None` for the tested binary.
    pub binary: Option<PathBuf>,
    /// Profile of timings.
    pub timings: &'static str,
    /// The address that the first site's certificates name for its revocation list.
    pub pki_url: Option<&'static str>,
    pub need_to_know: bool,
}

impl Settings {
    /// Returns the default settings for a federation with `need-to-know`. With
    /// `VERBUND_KIT_ACCESS=open`, it is open instead.
    #[must_use]
    pub fn restricted() -> Self {
        Self { need_to_know: !has_access("open"), ..Self::default() }
    }

    fn network(&self, site: usize) -> SiteNetwork {
        self.networks.get(site).cloned().unwrap_or_default()
    }

    /// Opens the site's delayed link, if it has one.
    fn link(&self, position: usize, site: &mut Site, cli: &UserCli) -> Result<Option<Delayed>> {
        let Some(delay) = self.delayed.get(&position) else { return Ok(None) };
        let link = Delayed::open(site.peer_port, *delay)?;
        site.advertised_port = Some(link.port());
        site.configure(cli, &self.extra)?;
        Ok(Some(link))
    }
}

impl Default for Settings {
    /// Returns settings with one coordinator, which is the fastest option for tests about other
    /// topics. The federation is open, unless `VERBUND_KIT_ACCESS` is `need-to-know`.
    fn default() -> Self {
        let (networks, delayed) = (Vec::new(), BTreeMap::new());
        Self {
            coordinators: 1,
            threshold: 1,
            extra: String::new(),
            networks,
            delayed,
            binary: None,
            timings: "quick",
            pki_url: None,
            need_to_know: has_access("need-to-know"),
        }
    }
}

fn has_access(wanted: &str) -> bool {
    std::env::var("VERBUND_KIT_ACCESS").is_ok_and(|access| access == wanted)
}

/// A federation. All processes end on drop. If a test panics, the ends of all logs are printed
/// first.
#[derive(Debug)]
pub struct Federation {
    /// The sites, in the order of their admission.
    pub sites: Vec<Site>,
    /// Command line with the contexts of all users.
    pub cli: UserCli,
    pub id: FederationId,
    settings: Settings,
    /// Delayed links.
    links: Vec<Delayed>,
    directory: TempDir,
}

impl Federation {
    /// Founds a federation below `parent`, and starts its first site. The default for `parent` is
    /// the system's directory for temporary files.
    pub async fn found(settings: Settings, parent: Option<&Path>) -> Result<Self> {
        let builder = tempfile::Builder::new().prefix("verbund-kit-").to_owned();
        let directory =
            parent.map_or_else(|| builder.tempdir(), |parent| builder.tempdir_in(parent))?;
        let mut cli = UserCli::at(&directory.path().join("desk"))?;
        if let Some(binary) = &settings.binary {
            cli = cli.with_binary(binary.clone());
        }

        let mut first = Site::new(directory.path(), 1, settings.network(0), &cli, &settings.extra)?;
        let links = settings.link(0, &mut first, &cli)?.into_iter().collect();

        let coordinators = (1..=settings.coordinators)
            .map(|number| cli.new_key("coordinator", &coordinator(number)))
            .collect::<Result<Vec<_>>>()?;
        let key = cli.new_key("user", &administrator(&first))?;
        let mut more = vec!["--timings", settings.timings];
        if let Some(url) = settings.pki_url {
            more.extend(["--pki-url", url]);
        }
        more.extend(settings.need_to_know.then_some("--need-to-know"));
        first.found(&cli, ("admin", key.as_str()), &coordinators, settings.threshold, &more)?;

        let id = FederationId(verbund_model::Hash::default());
        let mut federation = Self { sites: vec![first], cli, id, settings, links, directory };
        federation.id = federation.open(0)?.parse()?;
        for number in 1..=federation.settings.coordinators {
            federation.add_context(&coordinator(number), 0, &coordinator(number))?;
        }
        federation.start(0).await?;
        Ok(federation)
    }

    /// Founds a federation and grows it to `count` sites.
    pub async fn of(count: usize, settings: Settings) -> Result<Self> {
        let mut federation = Self::found(settings, None).await?;
        federation.grow(count).await?;
        Ok(federation)
    }

    /// Admits sites until there are `count`, and waits until the right number of them votes.
    pub async fn grow(&mut self, count: usize) -> Result<()> {
        while self.sites.len() < count {
            let site = self.invite()?;
            self.join(site).await?;
        }
        self.settle().await
    }

    /// Prepares and invites another site with its own organisation. Returns its position.
    pub fn invite(&mut self) -> Result<usize> {
        let site = self.prepare()?;
        self.invite_for(site, "1h")?;
        Ok(site)
    }

    /// Invites a prepared site. The invitation is valid for `expires`. Fails if there is an
    /// invitation file already.
    pub fn invite_for(&self, site: usize, expires: &str) -> Result<()> {
        let (name, organisation) =
            (self.sites[site].name.as_str(), self.sites[site].organisation.as_str());
        let (contact, out) = (self.sites[0].peer_address(), self.invitation(site));
        let arguments =
            ["--context", COORDINATOR, "invite", name, "--org", organisation, "--expires", expires];
        self.cli.run(&[&arguments[..], &["--contact", &contact, "--out", &out]].concat())?;
        Ok(())
    }

    /// Prepares another site with keys and its own organisation, without an invitation. Returns its
    /// position.
    pub fn prepare(&mut self) -> Result<usize> {
        let number = self.sites.len() + 1;
        let network = self.settings.network(number - 1);
        let mut site =
            Site::new(self.directory.path(), number, network, &self.cli, &self.settings.extra)?;
        self.links.extend(self.settings.link(number - 1, &mut site, &self.cli)?);
        let key = self.cli.new_key("user", &administrator(&site))?;
        let organisation = site.organisation.as_str();
        let create = [
            "--context",
            COORDINATOR,
            "create",
            "org",
            organisation,
            "--display-name",
            organisation,
        ];
        let whose = [
            "--role",
            "plattformbetreiber",
            "--administrator",
            "admin",
            "--administrator-key",
            &key,
        ];
        self.cli.run(&[&create[..], &whose[..]].concat())?;
        site.init(&self.cli, &[])?;
        self.sites.push(site);
        Ok(self.sites.len() - 1)
    }

    /// Returns the path of a site's invitation.
    #[must_use]
    pub fn invitation(&self, site: usize) -> String {
        self.cli.path(&format!("{}.invitation", self.sites[site].name)).display().to_string()
    }

    /// Returns the arguments with which a site joins.
    #[must_use]
    pub fn join_arguments(&self, site: usize, invitation: &str) -> Vec<String> {
        let site = &self.sites[site];
        let data = site.data_dir().display().to_string();
        let address = site.peer_address();
        let arguments =
            ["join", invitation, "--data-dir", &data, "--land", site.land, "--address", &address];
        arguments.map(String::from).into()
    }

    /// Lets an invited site join, approves it, and starts it.
    pub async fn join(&mut self, site: usize) -> Result<()> {
        let arguments = self.join_arguments(site, &self.invitation(site));
        let log = self.cli.path(&format!("{}.join.log", self.sites[site].name));
        let enter = self.sites[site].network.enter.clone();
        let mut command =
            self.cli.command_in(&enter, &arguments.iter().map(String::as_str).collect::<Vec<_>>());
        let mut joining = Process::spawn("verbund join", &mut command, &log)?;
        for number in 1..=self.settings.threshold {
            self.approve(site, number).await.with_context(|| joining.log_tail())?;
        }
        let status = joining.wait(SETTLE)?;
        ensure!(status.success(), "verbund join ended with {status}: {}", joining.log_tail());
        self.open(site)?;
        self.start(site).await
    }

    /// Approves a site as one coordinator, as soon as its request has arrived.
    pub async fn approve(&self, site: usize, number: usize) -> Result<()> {
        let (context, name) = (coordinator(number), self.sites[site].name.clone());
        let what = format!("{name}'s request for admission");
        let (hash, _) = until_async(&what, SETTLE, || async { self.request(&name) }).await?;
        let arguments = ["--context", &context, "approve", "site", &name, "--yes", "--hash", &hash];
        // Exit code 8 means that more coordinators must approve.
        self.cli.run_to(&arguments, &[0, 8])?;
        Ok(())
    }

    /// Returns the hash of a site's only open request for admission.
    fn request(&self, site: &str) -> Result<String> {
        let list = self.cli.json(&["--context", COORDINATOR, "get", "admissions"])?;
        let mut found = Vec::new();
        collect(&list, &mut |resource| {
            let of_site = resource["spec"]["request"]["site"] == site;
            (of_site && resource["status"]["admitted"].is_null())
                .then(|| found.push(resource["metadata"]["name"].clone()));
        });
        match found.as_slice() {
            [Value::String(hash)] => Ok(hash.clone()),
            _ => anyhow::bail!("not one open request of {site}: {list}"),
        }
    }

    /// Starts a site's daemon and waits until it is ready.
    pub async fn start(&mut self, site: usize) -> Result<()> {
        let cli = self.cli.clone();
        self.sites[site].launch(&cli)?;
        self.sites[site].ready().await?;
        Ok(())
    }

    /// Writes a site's configuration with other extra lines, for its next start.
    pub fn configure(&self, site: usize, extra: &str) -> Result<()> {
        self.sites[site].configure(&self.cli, extra)
    }

    /// Creates the context of a site's administrator, which has the site's name. Returns the
    /// federation's id.
    fn open(&mut self, site: usize) -> Result<String> {
        let (name, key) = (self.sites[site].name.clone(), administrator(&self.sites[site]));
        self.add_context(&name, site, &key)?;
        let shown = self.cli.json(&["context", "show", &name])?;
        let text = |field: &str| {
            find(&shown, field).with_context(|| format!("no {field} in the context {shown}"))
        };
        self.sites[site].set_pin(&text("pin")?)?;
        text("federation")
    }

    /// Creates a context that uses a site, and the key file with this name.
    pub fn add_context(&self, name: &str, site: usize, key: &str) -> Result<()> {
        self.sites[site].add_context(&self.cli, name, key)
    }

    /// Creates a user of the first organisation who may write catalogue entries. The key is only in
    /// this process's memory.
    pub fn new_provider(&self, user: &str) -> Result<Author> {
        let author = self.new_user(user)?;
        self.cli.run(&[
            "--context",
            "s1",
            "create",
            "role",
            user,
            "cloud-service-anbieter",
            "--org",
            "o1",
        ])?;
        Ok(author)
    }

    /// Creates a user of the first organisation without a role. The key is only in this process's
    /// memory.
    pub fn new_user(&self, user: &str) -> Result<Author> {
        let author = Author::new(self.id)?;
        let key = author.public_key().to_string();
        self.cli.run(&["--context", "s1", "create", "user", user, "--org", "o1", "--key", &key])?;
        Ok(author)
    }

    /// Connects to a site's API as `author`.
    pub async fn connect(&self, site: usize, author: &Author) -> Result<Connection> {
        let endpoint = self.sites[site].endpoint()?;
        let identity = log_in(endpoint, author).await?;
        endpoint.connect(Some(&identity)).await
    }

    /// Returns a site's status, as its administrator sees it.
    pub fn status(&self, site: usize) -> Result<Value> {
        // Exit codes 3 and 4 report problems, which the tests look for.
        let arguments = ["--context", &self.sites[site].name, "status", "-o", "json"];
        let out = self.cli.run_to(&arguments, &[0, 3, 4])?;
        Ok(serde_json::from_str(&out)?)
    }

    /// Waits until every running site reports the right number of voters and a leader.
    pub async fn settle(&self) -> Result<()> {
        let wanted = [1, 1, 1, 3, 3, 5, 5, 5, 5][self.sites.len().min(8)];
        for (site, _) in self.sites.iter().enumerate().filter(|(_, site)| site.runs()) {
            let look = || async {
                let status = self.status(site)?;
                let voters = status["voters"].as_array().map_or(0, Vec::len);
                ensure!(voters == wanted, "{voters} voters, not {wanted}: {status}");
                // During a change, the list above has the old and the new voters.
                ensure!(status["quorum"]["voters"] == wanted, "the voters still change: {status}");
                ensure!(!status["leader"].is_null(), "no leader");
                Ok(())
            };
            let settled =
                until_async(&format!("{wanted} voters at {}", self.sites[site].name), SETTLE, look)
                    .await;
            settled.with_context(|| self.logs())?;
        }
        Ok(())
    }

    /// Activates all log formats, as the coordinators.
    pub fn switch_all_on(&self) -> Result<()> {
        loop {
            let apply = ["--context", COORDINATOR, "federation", "upgrade", "--yes", "-o", "json"];
            let said = self.cli.say(&apply)?;
            if said.code == 1 && said.err.contains("no node supports a newer one") {
                return Ok(());
            }
            ensure!([0, 8].contains(&said.code), "{said:?}");
            let proposal = serde_json::from_str::<Value>(&said.out)?["waiting"]["subject"].clone();
            for number in 2..=self.settings.threshold {
                let proposal = proposal.as_str().context("no proposal")?;
                let context = coordinator(number);
                self.cli.run_to(&["--context", &context, "approve", proposal, "--yes"], &[0, 8])?;
            }
        }
    }

    /// Returns the position of the leader's site, as `site` sees it.
    pub fn leader(&self, site: usize) -> Result<usize> {
        let status = self.status(site)?;
        let leader = status["leader"].clone();
        ensure!(!leader.is_null(), "{} knows no leader", self.sites[site].name);
        let sites = status["sites"].as_array().cloned().unwrap_or_default();
        let leads = |site: &&Value| {
            site["nodes"].as_array().is_some_and(|n| n.iter().any(|n| n["node"] == leader))
        };
        let name = sites
            .iter()
            .find(leads)
            .and_then(|site| site["site"].as_str())
            .context("the leader belongs to no site")?;
        self.sites
            .iter()
            .position(|site| site.name == name)
            .context("the leader's site does not belong to this test")
    }

    /// Returns the ends of all logs.
    #[must_use]
    pub fn logs(&self) -> String {
        self.sites.iter().map(Site::log_tail).collect::<Vec<_>>().join("\n")
    }
}

impl Drop for Federation {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.logs());
        }
        if std::env::var_os("VERBUND_KIT_KEEP").is_some() {
            self.directory.disable_cleanup(true);
            eprintln!("kept: {}", self.directory.path().display());
        }
    }
}

/// Returns the name of a coordinator's key file and context.
fn coordinator(number: usize) -> String {
    format!("coordinator-{number}")
}

/// Returns the name of the key file of a site's administrator.
fn administrator(site: &Site) -> String {
    format!("admin-{}", site.organisation)
}

/// Returns a text field from anywhere in a document.
#[must_use]
pub fn find(value: &Value, field: &str) -> Option<String> {
    match value {
        Value::Object(fields) => match fields.get(field) {
            Some(Value::String(text)) => Some(text.clone()),
            _ => fields.values().find_map(|value| find(value, field)),
        },
        Value::Array(items) => items.iter().find_map(|value| find(value, field)),
        _ => None,
    }
}

/// Calls `each` with every object in a document.
fn collect(value: &Value, each: &mut dyn FnMut(&Value)) {
    match value {
        Value::Object(fields) => {
            each(value);
            fields.values().for_each(|value| collect(value, each));
        }
        Value::Array(items) => items.iter().for_each(|item| collect(item, each)),
        _ => {}
    }
}
