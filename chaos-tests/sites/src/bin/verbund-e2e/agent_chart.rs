//! Tests the Helm chart of the agent. Installs, updates and removes it in a real cluster as the
//! manual describes, with the released image. The running workload must not notice. The first
//! installation uses the chart of the previous release.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use serde_json::Value;
use verbund_kit::federation::Settings;
use verbund_kit::{SiteNetwork, helm, until_async};
use verbund_sites::{Mode, Sample, Sink, Writing};
use verbund_testbed::{Site, Testbed, WAIT_TIMEOUT};

/// Release and namespace of the chart.
const RELEASE: &str = "verbund-agent";
const NAMESPACE: &str = "verbund-system";
/// Name of the image in the cluster. The tag distinguishes the installed version and the next one.
const IMAGE: &str = "verbund.example/verbund";
const TREE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
const WORKLOAD: &str = "portal";
/// How long a workload is observed without an agent.
const ALONE: Duration = Duration::from_secs(10);

/// Installs, upgrades and uninstalls the agent's Helm chart in a real cluster. Needs root.
#[derive(Args)]
pub struct Options {
    /// The image that `make image` made.
    image: PathBuf,
}

/// A cluster, the federation of its site, and the sink of its workload.
struct Scene {
    site: Site,
    kit: verbund_kit::Federation,
    sink: Sink,
}

pub async fn run(options: &Options) -> Result<()> {
    let directory = tempfile::Builder::new().prefix("vac").tempdir_in("/tmp")?;
    let testbed = Testbed::new(directory.path()).await?;
    let site = testbed.site("mitte").await?;
    for next in ["1", "2"] {
        site.load_archive(&options.image, &format!("{IMAGE}:{next}")).await?;
    }

    let network = SiteNetwork {
        name: Some("mitte".to_owned()),
        host: site.address().to_string(),
        enter: site.entering()?,
    };
    let settings = Settings { networks: vec![network], ..Settings::default() };
    let mut kit = verbund_kit::Federation::found(settings, Some(directory.path()))
        .await
        .context("founding")?;
    kit.add_cluster(0, &[])?;
    let scene = Scene { site, kit, sink: Sink::listen(testbed.host()).await? };

    let shown = trial(&scene).await;
    if shown.is_err() {
        scene.tell().await;
    }
    shown?;
    testbed.stop().await
}

async fn trial(scene: &Scene) -> Result<()> {
    scene.enrol().await?;
    let previous = previous_tree()?;
    scene.helm_in(previous.path(), &["install", "--set", &format!("image={IMAGE}:1")]).await?;
    scene.ready().await?;
    scene.run_workload()?;
    let first =
        until_async("the workload writing", WAIT_TIMEOUT, || async { scene.writing() }).await?.0;
    println!(
        "installed with the previous release's chart: the agent connected, and a workload runs"
    );

    // Updates one agent after the other, and keeps the guard.
    let images = |first: &str, second: &str| {
        format!("image={IMAGE}:{first},secondImage={IMAGE}:{second},guardImage={IMAGE}:1")
    };
    for images in [images("2", "1"), images("2", "2")] {
        scene.helm(&["upgrade", "--set", &images]).await?;
    }
    scene.ready().await?;
    ensure!(scene.writing()?.pod == first.pod, "the workload was restarted");
    println!("updated: both agents run the new image, and the workload was not interrupted");

    scene.helm(&["uninstall"]).await?;
    tokio::time::sleep(ALONE).await;
    ensure!(scene.writing()?.pod == first.pod, "the workload ended with the agent");
    println!("uninstalled: the workload keeps running");

    scene.helm(&["install", "--set", &format!("image={IMAGE}:2")]).await?;
    scene.ready().await?;
    ensure!(scene.writing()?.pod == first.pod, "the workload was restarted");
    scene.kit.cli.run(&["--context", scene.name(), "delete", "workload", WORKLOAD, "--yes"])?;
    let ended = || async {
        ensure!(scene.writing().is_err(), "the workload still writes");
        Ok(())
    };
    until_async("the workload ending", WAIT_TIMEOUT, ended).await?;
    println!("installed again: the agent knows its workload, and ends it when it is deleted");
    Ok(())
}

/// Unpacks the folder `deploy` of the previous release.
fn previous_tree() -> Result<tempfile::TempDir> {
    let releases = std::fs::read_to_string(format!("{TREE}/.ci/releases"))?;
    let commit = releases.lines().last().and_then(|line| line.split(' ').nth(1));
    let commit = commit.context("no commit in .ci/releases")?;
    let packed = Command::new("git").args(["-C", TREE, "archive", commit, "deploy"]).output()?;
    ensure!(packed.status.success(), "git archive: {}", String::from_utf8_lossy(&packed.stderr));

    let tree = tempfile::tempdir()?;
    tar::Archive::new(packed.stdout.as_slice()).unpack(tree.path())?;
    Ok(tree)
}

impl Scene {
    fn name(&self) -> &str {
        &self.kit.sites[0].name
    }

    /// Prepares the cluster with the steps that the manual describes for its operator.
    async fn enrol(&self) -> Result<()> {
        let folder = self.kit.sites[0].clusters[0].agent_dir();
        let file = |path: &Path| format!("--from-file={}", path.display());
        let passphrase =
            format!("--from-file=passphrase={}", self.kit.cli.passphrase_file().display());
        let restricted = "pod-security.kubernetes.io/enforce=restricted";
        let secret = ["--namespace", NAMESPACE, "create", "secret", "generic"];
        let (agent, key) = (file(&folder.join("agent.json")), file(&folder.join("keys/agent.key")));
        self.site.kubectl(&["create", "namespace", NAMESPACE]).await?;
        self.site.kubectl(&["label", "namespace", NAMESPACE, restricted]).await?;
        self.site.kubectl(&[&secret[..], &["verbund-agent", &agent, &key]].concat()).await?;
        self.site
            .kubectl(&[&secret[..], &["verbund-agent-passphrase", &passphrase]].concat())
            .await?;
        Ok(())
    }

    async fn helm(&self, arguments: &[&str]) -> Result<()> {
        self.helm_in(Path::new(TREE), arguments).await
    }

    /// Runs helm with the chart in `tree`, and waits until all its objects exist or are gone.
    /// `arguments` are the command and its options.
    async fn helm_in(&self, tree: &Path, arguments: &[&str]) -> Result<()> {
        let (act, options) = arguments.split_first().context("no command")?;
        let mut command = Command::new(helm()?);
        command.args([act, RELEASE]);
        if *act != "uninstall" {
            command.arg(tree.join("deploy/chart"));
        }
        command.args(["--namespace", NAMESPACE, "--wait", "--timeout", "2m"]).args(options);
        command.arg("--kubeconfig").arg(self.site.kubeconfig());
        let said = tokio::task::spawn_blocking(move || command.output()).await??;
        ensure!(
            said.status.success(),
            "helm {}: {}",
            arguments.join(" "),
            String::from_utf8_lossy(&said.stderr)
        );
        Ok(())
    }

    /// Waits until an agent has measured the cluster, and the cluster has an open lease.
    async fn ready(&self) -> Result<()> {
        let cluster = &self.kit.sites[0].clusters[0].name;
        let get = |kind: &str| self.kit.cli.json(&["--context", self.name(), "get", kind, cluster]);
        let look = || async {
            let (seen, lease): (Value, Value) = (get("clusters")?, get("leases")?);
            ensure!(seen["status"]["observation"]["ready"] == true, "not measured: {seen}");
            ensure!(lease["status"]["open"] == true, "no open lease: {lease}");
            Ok(())
        };
        until_async("the cluster taking workloads", WAIT_TIMEOUT, look).await.map(drop)
    }

    fn run_workload(&self) -> Result<()> {
        let organisation = self.kit.sites[0].organisation.clone();
        let bind = [
            "--context",
            self.name(),
            "create",
            "role",
            "admin",
            "softwarebetreiber",
            "--org",
            &organisation,
        ];
        self.kit.cli.run(&bind)?;

        let (name, sink) = (WORKLOAD.to_owned(), self.sink.address());
        let sample = Sample { name, organisation, mode: Mode::Parallel, stop_budget: 1_000, sink };
        let mut document = sample.document();
        // There is no second site.
        document["spec"]["standby"] = Value::Null;
        self.kit.apply(0, WORKLOAD, &document)
    }

    /// Returns the only writing container. Fails if there is not exactly one.
    fn writing(&self) -> Result<Writing> {
        let mut all = self.sink.of(WORKLOAD);
        all.retain(|writing| writing.ended.is_none());
        ensure!(all.len() == 1, "there must be one writer: {all:?}");
        all.pop().context("no container writes")
    }

    /// Prints the reports of the cluster and its agents, to find the cause of a failure.
    async fn tell(&self) {
        let agents = [
            "--namespace",
            NAMESPACE,
            "logs",
            "--selector=app.kubernetes.io/part-of=verbund-agent",
            "--tail=40",
        ];
        let pods = ["get", "pods,events", "--all-namespaces", "--output=wide"];
        for look in [&pods[..], &agents] {
            match self.site.kubectl(look).await {
                Ok(said) => eprintln!("{said}"),
                Err(error) => eprintln!("{error:#}"),
            }
        }
        eprintln!("{}", self.kit.logs());
    }
}
