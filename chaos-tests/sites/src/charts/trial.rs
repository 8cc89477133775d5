//! The steps that every application goes through.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use tokio::task::JoinHandle;
use verbund_kit::{UserCli, until_async};

use super::application::{Application, Setting, introduce};
use super::images::stand_in;
use super::volumes::Volumes;
use super::{operator, quiet};
use crate::Federation;

/// Number of volumes at each site, and the size of each in GiB.
const VOLUMES: (usize, u32) = (16, 8);

/// The applications whose chart comes from `.ci/install/charts`.
const WITH_CHART: [&str; 2] = ["nextcloud", "zammad"];

/// How long an agent may take to report what its cluster offers.
const MEASURED: Duration = Duration::from_secs(60);

/// Returns the applications that `only` names, or all if it is empty. Fails if one of them lacks its
/// chart.
pub fn applications(cli: &UserCli, only: &[String]) -> Result<Vec<Application>> {
    let setting =
        |deployment, variable, value, next| Some(Setting { deployment, variable, value, next });
    let limit = setting("nextcloud", "PHP_MEMORY_LIMIT", "512M", "1024M");
    let pool = setting("zammad-railsserver", "POSTGRESQL_OPTIONS", "pool=50", "pool=60");
    let all = [
        ("nextcloud", include_str!("../../charts/nextcloud.yaml"), 4, limit),
        ("zammad", include_str!("../../charts/zammad.yaml"), 3, pool),
        ("stateful-set", include_str!("../../charts/stateful-set.yaml"), 1, None),
        ("custom-resource", include_str!("../../charts/custom-resource.yaml"), 1, None),
    ];

    let mut chosen = Vec::new();
    for (name, document, claims, setting) in all {
        if only.is_empty() || only.iter().any(|one| one == name) {
            let charts = WITH_CHART.contains(&name).then(|| where_is("where")).transpose()?;
            let chart = charts.map(|charts| Path::new(&charts).join(name));
            chosen.push(Application::new(
                (name, document),
                claims,
                setting,
                cli,
                chart.as_deref(),
            )?);
        }
    }
    Ok(chosen)
}

/// Returns a directory of `.ci/install/charts`. Fails if the script was not run.
pub(super) fn where_is(what: &str) -> Result<String> {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../.ci/install/charts");
    let said =
        Command::new(script).arg(what).output().with_context(|| format!("starting {script}"))?;
    let place = String::from_utf8(said.stdout)?.trim().to_owned();
    ensure!(
        Path::new(&place).is_dir(),
        "{place} is missing: .ci/install/charts (or make test-charts) installs it"
    );
    Ok(place)
}

/// A running application, with its volumes at all sites where it ran.
struct Running {
    application: Application,
    home: usize,
    volumes: Vec<(usize, Volumes)>,
}

impl Running {
    /// Applies the application, checks that manual changes are reverted, and updates its document.
    async fn begin(application: Application, federation: &Federation) -> Result<Self> {
        let home = application.apply(federation).await.context("applying")?;
        let mut running = Self { application, home, volumes: Vec::new() };
        running.mark(federation, home).await?;
        running
            .application
            .reverts_manual_changes(federation)
            .await
            .context("after a manual change")?;
        running.application.applies_updates(federation).await.context("updating")?;
        running.check(federation).await?;
        Ok(running)
    }

    /// Moves it after the loss of its site.
    async fn fail_over(&mut self, federation: &Federation, to: usize) -> Result<()> {
        self.application
            .confirm_failover(federation, to)
            .await
            .context("after the site was cut off")?;
        self.mark(federation, to).await
    }

    /// Moves it back after the return of its site.
    async fn fail_back(&mut self, federation: &Federation) -> Result<()> {
        self.application.settled(federation).await.context("after the return of the first site")?;
        self.check(federation).await.context("after the return of the first site")?;
        self.application.move_back(federation, self.home).await.context("failing back")?;
        self.check(federation).await.context("after failing back")
    }

    async fn mark(&mut self, federation: &Federation, member: usize) -> Result<()> {
        let volumes = self.application.volumes(federation, member).await?;
        volumes.mark(self.application.claims)?;
        self.volumes.push((member, volumes));
        Ok(())
    }

    /// Fails if a volume or its content is missing.
    async fn check(&self, federation: &Federation) -> Result<()> {
        for (member, volumes) in &self.volumes {
            volumes.are_there(federation.cluster(*member)?, self.application.name).await?;
        }
        Ok(())
    }

    /// Control: after a volume has lost its mark, the check must fail.
    async fn control(&self, federation: &Federation) -> Result<()> {
        let (_, volumes) = self.volumes.first().context("no volume was marked")?;
        volumes.delete_mark()?;

        let checked = self.check(federation).await;
        let error = checked.err().context("VOID: the check did not report the lost content")?;
        ensure!(
            format!("{error:#}").contains("LOST"),
            "the control failed for another reason: {error:#}"
        );
        Ok(())
    }
}

/// Applications in one federation. If one of them fails a step, it skips the next ones, and the
/// others continue, so that a run shows as many results as possible.
pub struct Trial {
    federation: Federation,
    applications: Vec<Application>,
    failures: Vec<String>,
    operators: Vec<JoinHandle<()>>,
    begin: Instant,
}

impl Drop for Trial {
    fn drop(&mut self) {
        self.operators.iter().for_each(JoinHandle::abort);
    }
}

impl Trial {
    /// Prepares the clusters for the applications, with volumes, images and an operator.
    pub async fn prepare(federation: Federation, applications: Vec<Application>) -> Result<Self> {
        introduce(&federation)?;

        let mut names = BTreeSet::new();
        for application in &applications {
            names.extend(application.images(&federation)?);
        }
        let foreign = names.iter().filter(|name| !name.starts_with("verbund.de/"));
        let mut images = Vec::new();
        for name in foreign {
            images.push(stand_in(name, Path::new(&where_is("programs")?))?);
        }

        let mut trial = Self {
            federation,
            applications,
            failures: Vec::new(),
            operators: Vec::new(),
            begin: Instant::now(),
        };
        for member in trial.clusters() {
            let site = trial.federation.cluster(member)?;
            site.offer_volumes(VOLUMES.0, VOLUMES.1).await?;
            for image in &images {
                site.load(image).await?;
            }
            let operator = operator::serve(site).await?;
            trial.operators.push(operator);
        }

        for member in trial.clusters() {
            trial.offers_volumes(member).await?;
        }
        Ok(trial)
    }

    /// Waits until the federation knows a cluster's volumes, which the agent measures every ten
    /// seconds. Otherwise secrets would not be sealed for this site, because it could not run the
    /// workload when it is applied.
    async fn offers_volumes(&self, member: usize) -> Result<()> {
        let (name, context) = (self.federation.cluster_name(member)?, self.federation.name(member));
        let look = || async {
            let cluster =
                self.federation.cli().json(&["--context", context, "get", "clusters", &name])?;
            let classes = &cluster["status"]["observation"]["storageClasses"];
            ensure!(
                classes.as_array().is_some_and(|all| !all.is_empty()),
                "{name} offers {classes}"
            );
            Ok(())
        };
        until_async(&format!("volumes at {name}"), MEASURED, look).await.map(drop)
    }

    /// Runs all steps in order. Fails with all failures of all applications.
    pub async fn run(mut self, quiet: Duration) -> Result<()> {
        let mut running = Vec::new();
        for application in std::mem::take(&mut self.applications) {
            let name = application.name;
            let begun = Running::begin(application, &self.federation).await;
            running.extend(self.note(name, "applied, repaired and updated", begun));
        }

        let silence = quiet::is_quiet(&self.federation, quiet).await;
        self.note("the agents", "quiet", silence);

        for member in self.clusters() {
            let (here, there): (Vec<_>, Vec<_>) =
                running.into_iter().partition(|one: &Running| one.home == member);
            running = there;
            running.extend(self.lose(member, here).await?);
        }

        // A last check of the volumes at all sites.
        for one in &running {
            let there = one.check(&self.federation).await;
            self.note(one.application.name, "all volumes are complete", there);
            let reported = one.control(&self.federation).await;
            self.note(one.application.name, "control: lost content is reported", reported);
        }
        ensure!(
            self.failures.is_empty(),
            "{} failures:\n{}",
            self.failures.len(),
            self.failures.join("\n")
        );
        Ok(())
    }

    /// Isolates a site with these applications, runs them at the other site, then reconnects the
    /// site and moves them back.
    async fn lose(&mut self, victim: usize, here: Vec<Running>) -> Result<Vec<Running>> {
        if here.is_empty() {
            return Ok(here);
        }

        let (name, other) =
            (self.federation.name(victim).to_owned(), self.federation.fallback_of(victim)?);
        self.federation.testbed.cut_off(&name)?;
        let mut moved = Vec::new();
        for mut one in here {
            let answered = one.fail_over(&self.federation, other).await;
            moved.extend(
                self.note(one.application.name, "running elsewhere", answered).map(|()| one),
            );
        }

        self.federation.testbed.reconnect(&name)?;
        self.federation.kit.returned(victim).await?;
        let mut back = Vec::new();
        for mut one in moved {
            let returned = one.fail_back(&self.federation).await;
            back.extend(self.note(one.application.name, "failed back", returned).map(|()| one));
        }
        Ok(back)
    }

    fn clusters(&self) -> Vec<usize> {
        (0..self.federation.kit.sites.len())
            .filter(|member| self.federation.has_cluster(*member))
            .collect()
    }

    /// Prints the result of a step, and returns its value on success.
    fn note<T>(&mut self, who: &str, step: &str, result: Result<T>) -> Option<T> {
        let at = self.begin.elapsed().as_secs();
        match result {
            Ok(value) => {
                println!("{at:>5} s  {who}: {step}");
                Some(value)
            }
            Err(error) => {
                println!("{at:>5} s  {who}: FAILED: {error:#}");
                self.failures.push(format!("{who}: {error:#}"));
                None
            }
        }
    }
}
