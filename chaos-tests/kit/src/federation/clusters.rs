//! Clusters and their agents, registered and started by the command line.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use verbund_testbed::until_async;

use super::{COORDINATOR, Federation, SETTLE, collect};
use crate::author::Author;
use crate::cluster::Cluster;
use crate::site::Site;

/// Options of an agent that simulates its cluster.
pub const SIMULATED: &[&str] = &["--simulated"];
/// The network of every cluster.
pub const NETWORK: &str = "landesnetz";

impl Federation {
    /// Registers another cluster of a site, and writes the files of its agent, but does not start
    /// the agent. `driver` contains options for `verbund cluster agent`. Returns the cluster's
    /// position among the clusters of the site.
    pub fn add_cluster(&mut self, site: usize, driver: &[&str]) -> Result<usize> {
        let owner = &self.sites[site];
        let (name, organisation) = (owner.name.clone(), owner.organisation.clone());
        let before = owner.clusters.len();
        let cluster_name = format!("{name}-{}", before + 1);
        let cluster =
            Cluster::new(cluster_name, owner.directory(), owner.network.enter.clone(), driver);
        if before == 0 {
            let bind = [
                "--context",
                &name,
                "create",
                "role",
                "admin",
                "plattformbetreiber",
                "--org",
                &organisation,
            ];
            self.cli.run(&bind)?;
            self.say_facts(site)?;
        }
        let (folder, agents) =
            (cluster.agent_dir().display().to_string(), self.sites[site].agents_address());
        let add = [
            "--context",
            &name,
            "cluster",
            "add",
            &cluster.name,
            "--site",
            &name,
            "--network",
            NETWORK,
        ];
        self.cli.run(&[&add[..], &["--agent-dir", &folder, "--agents", &agents]].concat())?;
        self.sites[site].clusters.push(cluster);
        Ok(before)
    }

    /// Records the properties of a site that matter for placement.
    fn say_facts(&self, site: usize) -> Result<()> {
        let Site { name, land, coordinates: (latitude, longitude), .. } = &self.sites[site];
        let facts = serde_json::json!({
            "apiVersion": "verbund.de/v1", "kind": "Site", "metadata": { "name": name },
            "spec": { "land": land, "facts": {
                "coordinates": { "latitude": latitude, "longitude": longitude },
                "country": "DE", "operator": "public", "fallback": true,
            } },
        });
        self.apply(site, "facts", &facts)
    }

    /// Applies a document as a site's administrator. `what` is part of the file name.
    pub fn apply(&self, site: usize, what: &str, document: &serde_json::Value) -> Result<()> {
        let context = self.sites[site].name.as_str();
        let file = self.cli.path(&format!("{context}.{what}.json"));
        std::fs::write(&file, serde_json::to_vec_pretty(document)?)?;
        self.cli.run(&["--context", context, "apply", "-f", &file.display().to_string()]).map(drop)
    }

    /// Gives each site a simulated cluster with a running agent, and waits until workloads can be
    /// placed there.
    pub async fn simulate_clusters(&mut self) -> Result<()> {
        self.simulate_many(self.sites.len()).await
    }

    /// Distributes `count` simulated clusters over the sites, each with a running agent, and waits
    /// until workloads can be placed there.
    pub async fn simulate_many(&mut self, count: usize) -> Result<()> {
        for number in 0..count {
            let site = number % self.sites.len();
            let cluster = self.add_cluster(site, SIMULATED)?;
            let cli = self.cli.clone();
            self.sites[site].clusters[cluster].launch(&cli)?;
        }
        self.clusters_ready().await
    }

    /// Waits until the cluster of every running agent was measured and has an open lease.
    pub async fn clusters_ready(&self) -> Result<()> {
        let context =
            self.sites.iter().find(|site| site.runs()).context("no site runs")?.name.as_str();
        let clusters =
            self.sites.iter().flat_map(|site| &site.clusters).filter(|cluster| cluster.runs());
        for cluster in clusters {
            let look = || async {
                let get = |kind| self.cli.json(&["--context", context, "get", kind, &cluster.name]);
                let (seen, lease) = (get("clusters")?, get("leases")?);
                ensure!(seen["status"]["observation"]["ready"] == true, "not measured: {seen}");
                ensure!(lease["status"]["open"] == true, "no open lease: {lease}");
                Ok(())
            };
            let ready =
                until_async(&format!("{} being ready for workloads", cluster.name), SETTLE, look)
                    .await;
            ready.with_context(|| self.logs())?;
        }
        Ok(())
    }

    /// Returns the position of another running site.
    pub fn another(&self, site: usize) -> Result<usize> {
        let is_another = |(at, other): (usize, &Site)| at != site && other.runs();
        self.sites.iter().enumerate().position(is_another).context("no other site runs")
    }

    /// Returns the position of a cluster's site.
    pub fn site_of(&self, cluster: &str) -> Result<usize> {
        let has = |site: &Site| site.clusters.iter().any(|other| other.name == cluster);
        self.sites
            .iter()
            .position(has)
            .with_context(|| format!("no site has the cluster {cluster}"))
    }

    /// Sends `SIGKILL` to a site's agents and daemon. Returns the time just before.
    pub fn lose(&mut self, site: usize) -> Result<Instant> {
        let before = Instant::now();
        // Kill the agents first. An agent that outlives its daemon is another fault than the loss
        // of a site.
        for cluster in self.sites[site].clusters.iter_mut().filter(|cluster| cluster.runs()) {
            cluster.kill()?;
        }
        self.sites[site].kill()?;
        Ok(before)
    }

    /// Starts a site's daemon and agents, and waits until the federation counts the site as
    /// returned and its clusters can take workloads.
    pub async fn bring_back(&mut self, site: usize) -> Result<()> {
        self.start(site).await?;
        let cli = self.cli.clone();
        for cluster in self.sites[site].clusters.iter_mut().filter(|cluster| !cluster.runs()) {
            cluster.launch(&cli)?;
        }
        self.returned(site).await?;
        self.clusters_ready().await
    }

    /// Makes all voters forget earlier losses, so that a site counts as returned within seconds
    /// after the next loss. Otherwise this would take longer after every run, which is intended for
    /// a site that is lost repeatedly.
    pub fn forget_losses(&self) -> Result<()> {
        // Voters forget losses when the timings change, so this alternates between two values.
        // Leases do not depend on them.
        let shown = self.cli.json(&["--context", COORDINATOR, "describe", "timings"])?;
        let other = if shown["timings"]["returnedAfter"] == 3_000 { "3001ms" } else { "3s" };
        let set = [
            "--context",
            COORDINATOR,
            "federation",
            "set-timings",
            "--returned-after",
            other,
            "--yes",
        ];
        self.cli.run(&set).map(drop)
    }

    /// Waits until no verdict marks the site as lost.
    pub async fn returned(&self, site: usize) -> Result<Duration> {
        let name = &self.sites[site].name;
        let look = || async {
            let lost = self.is_lost(site)?;
            ensure!(!lost, "the site still counts as lost");
            Ok(())
        };
        let found = until_async(&format!("the return of {name}"), SETTLE, look).await;
        Ok(found.with_context(|| self.logs())?.1)
    }

    /// Returns true if a verdict marks the site as lost, as another running site sees it.
    pub fn is_lost(&self, site: usize) -> Result<bool> {
        let name = self.sites[site].name.as_str();
        let other = self.another(site)?;
        let all = self.cli.json(&["--context", &self.sites[other].name, "get", "presences"])?;
        let mut lost = false;
        collect(&all, &mut |item| {
            lost |= item["metadata"]["name"] == name && item["status"]["lost"] == true;
        });
        Ok(lost)
    }

    /// Creates a user of the first organisation who may run workloads. The key is only in this
    /// process's memory.
    pub fn new_operator(&self, user: &str) -> Result<Author> {
        let author = self.new_user(user)?;
        self.cli.run(&[
            "--context",
            "s1",
            "create",
            "role",
            user,
            "softwarebetreiber",
            "--org",
            "o1",
        ])?;
        Ok(author)
    }
}
