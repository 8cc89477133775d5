//! A federation on the testbed: the kit's daemons and agents, each in a site of the testbed.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use verbund_kit::federation::{COORDINATOR, Settings};
use verbund_kit::placements::Placed;
use verbund_kit::{Process, SiteNetwork, UserCli, until_async};
use verbund_testbed::{Site, Space, Testbed, WAIT_TIMEOUT};

use crate::interval::Writing;
use crate::kubernetes::{self, GUARD_IMAGE, Guards};
use crate::sink::Sink;
use crate::workload::Sample;

/// Port on which the agent answers the guards in containers.
const GUARD_DESK: u16 = 7440;
/// How long it may take until there is a leader.
const ELECTION: Duration = Duration::from_secs(60);

/// Kind of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Where {
    /// A site with a cluster.
    Site,
    /// A daemon that votes, without a cluster.
    Voter,
}

/// Members and guards of a new federation.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The first member founds the federation.
    pub members: Vec<(&'static str, Where)>,
    /// Process 1 in containers of level `guard`.
    pub guards: Guards,
    pub timings: &'static str,
    /// The delay between any two members, in each direction.
    pub delay: Duration,
    /// True if the clusters allow the Pod Security level `baseline`, and have the label for it.
    pub allows_baseline: bool,
    /// True if the clusters start with a version of Kubernetes that can be upgraded.
    pub is_upgradable: bool,
}

impl Plan {
    /// Returns a plan with two sites with clusters, `mitte` and `nord`, and further members
    /// without, so that `voters` (at most five) vote in total.
    #[must_use]
    pub fn of(voters: usize, guards: Guards) -> Self {
        let all = [
            ("mitte", Where::Site),
            ("nord", Where::Site),
            ("sued", Where::Voter),
            ("ost", Where::Voter),
            ("west", Where::Voter),
        ];
        Self {
            members: all.into_iter().take(voters).collect(),
            guards,
            timings: "quick",
            delay: Duration::ZERO,
            allows_baseline: false,
            is_upgradable: false,
        }
    }
}

/// A federation of whole sites. Everything in it ends on drop. Members are identified by their
/// position.
#[derive(Debug)]
pub struct Federation {
    /// Daemons, agents, and the command line of all users, which runs on the machine itself.
    pub kit: verbund_kit::Federation,
    /// Receives the writes of the workloads.
    pub sink: Sink,
    /// The sites and their links.
    pub testbed: Testbed,
    clusters: Vec<Option<Site>>,
}

impl Federation {
    /// Starts clusters, founds the federation, lets all other members join, registers the clusters,
    /// and starts their agents. Data and logs are below `directory`, whose path must be short, and
    /// which must not contain another federation. Needs root.
    pub async fn up(directory: &Path, plan: &Plan) -> Result<Self> {
        let testbed = Testbed::new(directory).await?;
        let names =
            plan.members.iter().filter(|member| member.1 == Where::Site).map(|member| member.0);
        let sites = if plan.is_upgradable {
            try_join_all(names.map(|name| testbed.upgradable_site(name))).await?
        } else {
            testbed.sites(&names.collect::<Vec<_>>()).await?
        };

        // Each member has a network of its own, so all can use the same port.
        let extra = "listen.names: ['0.0.0.0:53']".to_owned();
        let mut settings = Settings { extra, timings: plan.timings, ..Settings::default() };
        let mut clusters = Vec::new();
        for (name, _) in &plan.members {
            let site = sites.iter().find(|site| site.name() == *name).cloned();
            let space = match &site {
                Some(site) => (**site).clone(),
                None => testbed.space(name).await?,
            };
            settings.networks.push(network(&space)?);
            clusters.push(site);
        }

        for site in &sites {
            kubernetes::prepare(site, plan.guards, plan.allows_baseline)
                .await
                .with_context(|| format!("preparing {}", site.name()))?;
        }
        for (at, (one, _)) in plan.members.iter().enumerate().filter(|_| !plan.delay.is_zero()) {
            plan.members[..at]
                .iter()
                .try_for_each(|(other, _)| testbed.delay(one, other, plan.delay))?;
        }

        let sink = Sink::listen(testbed.host()).await?;
        let mut kit =
            verbund_kit::Federation::found(settings, Some(directory)).await.context("founding")?;
        kit.grow(plan.members.len()).await?;
        let mut federation = Self { kit, sink, testbed, clusters };
        for member in 0..federation.clusters.len() {
            if federation.has_cluster(member) {
                federation
                    .register(member, plan.allows_baseline)
                    .await
                    .with_context(|| format!("the cluster of member {member}"))?;
            }
        }

        let (name, organisation) = (federation.name(0), federation.organisation());
        let bind = [
            "--context",
            name,
            "create",
            "role",
            "admin",
            "softwarebetreiber",
            "--org",
            organisation,
        ];
        federation.cli().run(&bind)?;
        Ok(federation)
    }

    /// Registers a member's cluster and starts its agent.
    async fn register(&mut self, member: usize, allows_baseline: bool) -> Result<()> {
        let site = &self.kit.sites[member];
        let kubeconfig = site.directory().join("agent.kubeconfig");
        let guards = format!("{}:{GUARD_DESK}", site.network.host);
        kubernetes::agent_kubeconfig(self.cluster(member)?, &kubeconfig).await?;
        let kubeconfig = kubeconfig.display().to_string();
        let driver =
            ["--kubeconfig", &kubeconfig, "--guard-listen", &guards, "--guard-desk", &guards];
        let guard = ["--guard-image", GUARD_IMAGE, "--guard-image-present"];
        self.kit.add_cluster(member, &[&driver[..], &guard].concat())?;

        if allows_baseline {
            let (name, label) = (self.cluster_name(member)?, "verbund.de/pod-security=baseline");
            let context = self.name(member);
            self.cli().run(&["--context", context, "cluster", "add", &name, "--label", label])?;
        }
        self.revive(member)
    }

    /// Returns the command line of all users.
    #[must_use]
    pub fn cli(&self) -> &UserCli {
        &self.kit.cli
    }

    /// Returns the first member's organisation, which owns the workloads.
    #[must_use]
    pub fn organisation(&self) -> &str {
        &self.kit.sites[0].organisation
    }

    /// Returns a member's name, which is also the name of its administrator's context.
    #[must_use]
    pub fn name(&self, member: usize) -> &str {
        &self.kit.sites[member].name
    }

    #[must_use]
    pub fn has_cluster(&self, member: usize) -> bool {
        self.clusters[member].is_some()
    }

    /// Returns the first member without a cluster, which cannot run workloads.
    #[must_use]
    pub fn without_cluster(&self) -> Option<usize> {
        (0..self.clusters.len()).find(|member| !self.has_cluster(*member))
    }

    /// Returns a member's cluster. Fails if it only votes.
    pub fn cluster(&self, member: usize) -> Result<&Site> {
        self.clusters[member]
            .as_ref()
            .with_context(|| format!("{} has no cluster", self.name(member)))
    }

    /// Returns the registered name of a member's cluster. Fails if it only votes.
    pub fn cluster_name(&self, member: usize) -> Result<String> {
        let cluster = self.kit.sites[member].clusters.first();
        Ok(cluster.with_context(|| format!("{} has no cluster", self.name(member)))?.name.clone())
    }

    /// Returns the process of a member's agent. Fails if it does not run.
    pub fn agent(&mut self, member: usize) -> Result<&mut Process> {
        self.kit.sites[member].clusters.first_mut().context("the member only votes")?.process()
    }

    /// Sends `SIGKILL` to a member's agent.
    pub fn kill_agent(&mut self, member: usize) -> Result<()> {
        self.kit.sites[member].clusters.first_mut().context("the member only votes")?.kill()
    }

    /// Starts a member's daemon and agent if they do not run, and resumes them if they are stopped.
    /// Does not wait.
    pub fn revive(&mut self, member: usize) -> Result<()> {
        let cli = self.kit.cli.clone();
        self.kit.sites[member].revive(&cli)
    }

    /// Restarts a member's daemon with these further settings, and without its name server.
    pub async fn reconfigure(&mut self, member: usize, settings: &str) -> Result<()> {
        self.kit.configure(member, settings)?;
        self.kit.sites[member].terminate()?;
        self.revive(member)?;
        self.kit.sites[member].ready().await.map(drop)
    }

    /// Deploys a sample, and waits until it writes and its fallback is reserved.
    pub async fn deploy(&mut self, sample: &Sample) -> Result<()> {
        self.kit.apply(0, &sample.name, &sample.document())?;
        self.settled(&sample.name).await?;
        Ok(())
    }

    /// Waits until exactly one copy of a workload serves and writes, and a fallback stands by.
    /// Returns the serving member.
    pub async fn settled(&mut self, workload: &str) -> Result<usize> {
        let what = format!("{workload} serving at one site, with the other standing by");
        let start = Instant::now();
        loop {
            self.kit.sites.iter_mut().try_for_each(verbund_kit::Site::expect_running)?;
            match self.is_settled(workload) {
                Ok(member) => return Ok(member),
                Err(last) if start.elapsed() > WAIT_TIMEOUT => {
                    return Err(last.context(format!(
                        "{what}: not within {WAIT_TIMEOUT:?}\n{}",
                        self.kit.logs()
                    )));
                }
                Err(_) => tokio::time::sleep(Duration::from_millis(20)).await,
            }
        }
    }

    fn is_settled(&self, workload: &str) -> Result<usize> {
        let placed = self.placed(workload)?;
        ensure!(placed.is_settled(), "{placed:?}");
        let serving = placed.serving().unwrap_or_default();
        let writing = self.writing(workload);
        let alone = matches!(&writing[..], [only] if only.cluster == serving);
        ensure!(alone, "{serving} should be the only one that writes: {writing:?}");
        self.kit.site_of(serving)
    }

    /// Returns the first member with a cluster other than `victim`, to which its workloads fail
    /// over.
    pub fn fallback_of(&self, victim: usize) -> Result<usize> {
        let mut others = (0..self.clusters.len()).filter(|member| *member != victim);
        others.find(|member| self.has_cluster(*member)).context("a fallback needs a second cluster")
    }

    /// Returns the writings of a workload that have not ended.
    #[must_use]
    pub fn writing(&self, workload: &str) -> Vec<Writing> {
        self.sink.of(workload).into_iter().filter(|writing| writing.ended.is_none()).collect()
    }

    /// Waits for the first write of a workload on a cluster after `since` (the sink's time).
    /// Returns its time.
    pub async fn first_write(
        &self,
        workload: &str,
        cluster: &str,
        since: Duration,
    ) -> Result<Duration> {
        let what = format!("a write of {workload} at {cluster}");
        let first = until_async(&what, WAIT_TIMEOUT, || async {
            let all = self.sink.of(workload);
            let seen =
                all.iter().filter(|writing| writing.cluster == cluster && writing.first >= since);
            seen.map(|writing| writing.first).min().context("no write from this cluster")
        });
        Ok(first.await.with_context(|| self.kit.logs())?.0)
    }

    /// Returns the placement of a workload, from any member that answers.
    pub fn placed(&self, workload: &str) -> Result<Placed> {
        let mut last = None;
        for site in &self.kit.sites {
            match self.cli().json(&["--context", &site.name, "get", "placements", workload]) {
                Ok(document) => return Placed::read(&document),
                Err(error) => last = Some(error),
            }
        }
        Err(last.context("the federation has no members")?)
    }

    /// Returns the leading member, as `witness` sees it.
    pub async fn leader(&self, witness: usize) -> Result<usize> {
        Ok(until_async("a leader", ELECTION, || async { self.kit.leader(witness) }).await?.0)
    }

    /// Waits until `witness` reports another leader than `old`.
    pub async fn another_leader(&self, witness: usize, old: usize) -> Result<usize> {
        let another = until_async("another leader", ELECTION, || async {
            let now = self.kit.leader(witness)?;
            ensure!(now != old, "{} still counts as the leader", self.name(old));
            Ok(now)
        });
        Ok(another.await?.0)
    }

    /// Kills leading daemons and restarts them, until this member leads.
    pub async fn let_lead(&mut self, wanted: usize) -> Result<()> {
        let start = Instant::now();
        loop {
            let leader = self.leader(wanted).await?;
            if leader == wanted {
                return Ok(());
            }
            ensure!(
                start.elapsed() < WAIT_TIMEOUT,
                "{} does not become the leader",
                self.name(wanted)
            );
            self.kit.sites[leader].kill()?;
            self.another_leader(wanted, leader).await?;
            self.revive(leader)?;
            self.kit.sites[leader].ready().await?;
        }
    }

    /// Returns shell commands that define the aliases `verbund`, `testbed`, and `kubectl-SITE` for
    /// each cluster.
    pub fn access(&self) -> Result<String> {
        let (cli, directory) = (self.cli(), self.testbed.directory());
        let mut lines = format!(
            "  alias verbund='HOME={} VERBUND_PASSPHRASE_SOURCE=file:{} {}'\n  alias testbed='{} --directory {}'\n",
            cli.path("").display(),
            cli.passphrase_file().display(),
            cli.command(&[]).get_program().to_string_lossy(),
            std::env::current_exe()?.with_file_name("verbund-testbed").display(),
            directory.display(),
        );
        for site in self.clusters.iter().flatten() {
            let (name, kubectl, kubeconfig) = (site.name(), site.kubectl_path(), site.kubeconfig());
            lines += &format!(
                "  alias kubectl-{name}='{} --kubeconfig {}'\n",
                kubectl.display(),
                kubeconfig.display()
            );
        }
        Ok(lines)
    }

    /// Copies the logs of daemons and agents to the logs of the sites, which outlive the testbed.
    pub fn save_logs(&self) -> Result<()> {
        for site in &self.kit.sites {
            let logs = self.testbed.directory().join(&site.name).join("logs");
            std::fs::create_dir_all(&logs)?;
            std::fs::copy(site.log(), logs.join("daemon.log"))?;
            if let Some(cluster) = site.clusters.first() {
                std::fs::copy(cluster.log(), logs.join("agent.log"))?;
            }
        }
        Ok(())
    }

    /// Returns the current lease and margin, in milliseconds.
    pub fn timings(&self) -> Result<(u64, u64)> {
        let shown = self.cli().json(&["--context", COORDINATOR, "describe", "timings"])?;
        let number = |field: &str| {
            shown["timings"][field].as_u64().with_context(|| format!("no {field} in {shown}"))
        };
        Ok((number("lease")?, number("margin")?))
    }
}

fn network(space: &Space) -> Result<SiteNetwork> {
    let name = Some(space.name().to_owned());
    Ok(SiteNetwork { name, host: space.address().to_string(), enter: space.entering()? })
}
