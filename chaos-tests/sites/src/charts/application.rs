//! The document of a workload and its chart, with the actions of its users.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::Value;
use verbund_kit::placements::Placed;
use verbund_kit::{UserCli, until_async};
use verbund_model::resource::{CopyRole, Waiting};
use verbund_testbed::Site;

use super::volumes::Volumes;
use crate::Federation;

/// How long an application may take until it is ready. The probes of some charts start only after
/// half a minute.
const START: Duration = Duration::from_secs(300);

/// Option that confirms that the content of the volumes stays where it is.
const EMPTY: &str = "--accept=empty-volumes";

/// Waits until `look` succeeds. Checks only once a second, because each check starts a process.
async fn until_slowly<T, F: Future<Output = Result<T>>>(
    what: &str,
    mut look: impl FnMut() -> F,
) -> Result<T> {
    let slowly = || {
        let look = look();
        async {
            let found = look.await;
            if found.is_err() {
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
            found
        }
    };
    Ok(until_async(what, START, slowly).await?.0)
}

/// A setting of a container, with its value in the document and after an update.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// Name of the Deployment, and of the container in its pods.
    pub deployment: &'static str,
    /// Name of the environment variable.
    pub variable: &'static str,
    pub value: &'static str,
    /// Value after an update.
    pub next: &'static str,
}

/// A workload as its Softwarebetreiber keeps it: a file next to its chart.
#[derive(Clone, Debug)]
pub struct Application {
    pub name: &'static str,
    /// Number of volumes that it claims.
    pub claims: usize,
    pub setting: Option<Setting>,
    file: PathBuf,
}

/// Returns the member that votes and has no cluster. It is never isolated in these tests.
fn witness(federation: &Federation) -> Result<usize> {
    federation.without_cluster().context("a third site is needed, which only votes")
}

/// Returns the context of a member's administrator that uses the witness. Isolated sites can still
/// be reached from this machine, but would return an old state.
fn person(federation: &Federation, member: usize) -> String {
    format!("{}-elsewhere", federation.name(member))
}

/// Creates the contexts of [`person`].
pub fn introduce(federation: &Federation) -> Result<()> {
    let site = &federation.kit.sites[witness(federation)?];
    let (address, data) = (site.admin_address(), site.data_dir().display().to_string());
    for member in 0..federation.kit.sites.len() {
        let key =
            federation.cli().path(&format!("admin-{}", federation.kit.sites[member].organisation));
        let (name, key) = (person(federation, member), format!("file:{}", key.display()));
        let add =
            ["context", "add", &name, "--address", &address, "--data-dir", &data, "--key", &key];
        federation.cli().run(&add)?;
    }
    Ok(())
}

impl Application {
    /// Writes `document` to the home directory of the command line, with a copy of `chart`.
    pub fn new(
        (name, document): (&'static str, &str),
        claims: usize,
        setting: Option<Setting>,
        cli: &UserCli,
        chart: Option<&Path>,
    ) -> Result<Self> {
        let directory = cli.path(name);
        fs::create_dir_all(&directory)?;
        let file = directory.join(format!("{name}.yaml"));
        fs::write(&file, document)?;
        if let Some(chart) = chart {
            let copied =
                Command::new("cp").arg("--recursive").arg(chart).arg(&directory).status()?;
            ensure!(copied.success(), "copying {}", chart.display());
        }
        Ok(Self { name, claims, setting, file })
    }

    /// Returns the images of its pods.
    pub fn images(&self, federation: &Federation) -> Result<BTreeSet<String>> {
        let render = ["-o", "json", "plan", "--render", "--org", federation.organisation()];
        let text = self.run(federation.cli(), &render)?;
        let mut images = BTreeSet::new();
        let mut open: Vec<Value> =
            vec![serde_json::from_str(&text).context("parsing the rendered workload")?];
        while let Some(value) = open.pop() {
            match value {
                Value::Array(items) => open.extend(items),
                Value::Object(fields) => {
                    let image = fields.get("image").and_then(Value::as_str);
                    images.extend(image.filter(|_| fields.contains_key("name")).map(str::to_owned));
                    open.extend(fields.into_iter().map(|(_, value)| value));
                }
                _ => {}
            }
        }
        Ok(images)
    }

    /// Runs `verbund apply`, and waits until the workload serves at one site and stands by at the
    /// other. Returns the member where it serves.
    pub async fn apply(&self, federation: &Federation) -> Result<usize> {
        let organisation = federation.organisation();
        self.run(
            federation.cli(),
            &["--context", &person(federation, 0), "apply", "--org", organisation],
        )?;
        self.settled(federation).await
    }

    /// Runs a command with this file, and with the tests' helm.
    fn run(&self, cli: &UserCli, arguments: &[&str]) -> Result<String> {
        let file = self.file.display().to_string();
        let mut command = cli.command(&[arguments, &["-f", &file]].concat());
        let output = command.env("VERBUND_HELM", verbund_kit::helm()?).output()?;
        let said = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let complaint = said(&output.stderr);
        ensure!(
            output.status.success(),
            "verbund {arguments:?} for {}: {complaint}{}",
            self.name,
            said(&output.stdout)
        );
        Ok(said(&output.stdout))
    }

    /// Returns its placement, as reported by the site that is never isolated.
    fn placed(&self, federation: &Federation) -> Result<Placed> {
        let witness = federation.name(witness(federation)?);
        Placed::read(&federation.cli().json(&[
            "--context",
            witness,
            "get",
            "placements",
            self.name,
        ])?)
    }

    /// Waits until the workload serves at one site and stands by at the other. Returns the member
    /// where it serves.
    pub async fn settled(&self, federation: &Federation) -> Result<usize> {
        let look = || async {
            let placed = self.placed(federation)?;
            ensure!(placed.is_settled(), "{placed:?}");
            federation.kit.site_of(placed.serving().unwrap_or_default())
        };
        until_slowly(&format!("{} at rest", self.name), look).await
    }

    /// Checks that a manual change of the running object is reverted.
    pub async fn reverts_manual_changes(&self, federation: &Federation) -> Result<()> {
        let Some(setting) = self.setting else { return Ok(()) };
        let site = federation.cluster(self.settled(federation).await?)?;
        let by_hand = format!("{}=by-hand", setting.variable);
        site.kubectl(&[&self.environment(setting)[..], &[&by_hand]].concat()).await?;
        self.has(site, setting, setting.value).await?;
        self.settled(federation).await.map(drop)
    }

    /// Checks that a change of the document reaches the running object.
    pub async fn applies_updates(&self, federation: &Federation) -> Result<()> {
        let Some(setting) = self.setting else { return Ok(()) };
        let document = fs::read_to_string(&self.file)?;
        ensure!(document.contains(setting.value), "{} is not in the document", setting.value);
        fs::write(&self.file, document.replace(setting.value, setting.next))?;
        let member = self.apply(federation).await?;
        self.has(federation.cluster(member)?, setting, setting.next).await?;
        self.settled(federation).await.map(drop)
    }

    /// Returns options that affect only this container. Manual additions to others stay, because
    /// the document does not mention them.
    fn environment(&self, setting: Setting) -> [&'static str; 8] {
        let name = setting.deployment;
        ["--namespace", self.name, "set", "env", "deployment", name, "--containers", name]
    }

    async fn has(&self, site: &Site, setting: Setting, value: &str) -> Result<()> {
        let wanted = format!("{}={value}", setting.variable);
        let look = || async {
            let found =
                site.kubectl(&[&self.environment(setting)[..], &["--list"]].concat()).await?;
            ensure!(found.lines().any(|line| line == wanted), "{wanted} is not among {found}");
            Ok(())
        };
        until_slowly(&format!("{wanted} at {}", setting.deployment), look).await
    }

    /// Returns its volumes at a member's cluster.
    pub async fn volumes(&self, federation: &Federation, member: usize) -> Result<Volumes> {
        Volumes::of(federation.cluster(member)?, self.name).await
    }

    /// Confirms each pending failover step after the site is lost, until the application runs at
    /// member `to`.
    pub async fn confirm_failover(&self, federation: &Federation, to: usize) -> Result<()> {
        let cluster = federation.cluster_name(to)?;
        let look = || async {
            let placed = self.placed(federation)?;
            if placed.serving() == Some(cluster.as_str()) {
                return Ok(());
            }
            self.answer(federation, &placed)?;
            bail!("{placed:?}")
        };
        until_slowly(&format!("{} at {cluster}", self.name), look).await
    }

    fn answer(&self, federation: &Federation, placed: &Placed) -> Result<()> {
        match &placed.waiting {
            Some(Waiting::Person) => {
                let operator = person(federation, 0);
                let failover =
                    ["--context", &operator, "failover", self.name, "--no-wait", "--yes"];
                let refused = federation.cli().say(&failover)?;
                ensure!(
                    refused.code != 0 && refused.err.contains("--accept empty-volumes"),
                    "the command did not ask about the data: {refused:?}"
                );
                federation.cli().run(&[&failover[..], &[EMPTY]].concat()).map(drop)
            }
            // The operator of the lost cluster has checked that the agent there stopped the copy.
            Some(Waiting::Fence { cluster }) => {
                let owner = person(federation, federation.kit.site_of(cluster.as_str())?);
                let copy = placed.of(CopyRole::Stopping).next().context("no copy has to stop")?;
                let epoch = copy.epoch.to_string();
                let confirm = [
                    "--context",
                    &owner,
                    "cluster",
                    "confirm-stopped",
                    self.name,
                    "--cluster",
                    cluster.as_str(),
                ];
                federation
                    .cli()
                    .run(&[&confirm[..], &["--epoch", &epoch, "--yes"]].concat())
                    .map(drop)
            }
            _ => Ok(()),
        }
    }

    /// Runs `verbund move --back`, and waits until the workload serves at the member `to`.
    pub async fn move_back(&self, federation: &Federation, to: usize) -> Result<()> {
        federation.cli().run(&[
            "--context",
            &person(federation, 0),
            "move",
            self.name,
            "--back",
            "--yes",
            EMPTY,
        ])?;
        let member = self.settled(federation).await?;
        ensure!(
            member == to,
            "{} serves at {}, not at {}",
            self.name,
            federation.name(member),
            federation.name(to)
        );
        Ok(())
    }
}
