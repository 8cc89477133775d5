//! The steps of one size, from founding the federation to the return of a lost site.

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use verbund_kit::bench::{Goal, median};
use verbund_kit::federation::COORDINATOR;
use verbund_kit::placements::{All, Placed};
use verbund_kit::site::LAENDER;
use verbund_kit::{Author, Cluster, Federation, Placements, Settings, Site};
use verbund_model::resource::CopyRole;

use super::idle::{self, Counters};
use super::{Figures, KIB, MIB, lists, workload};

/// How long any wait may take before the run fails.
const BOUND: Duration = Duration::from_secs(600);
/// Time for the agents' last reports, before the federation counts as idle.
const LAST_REPORTS: Duration = Duration::from_secs(10);
/// An agent repeats its first observation once, within this time.
const AGENTS_START: Duration = Duration::from_secs(340);
/// How often a reading command runs. The median counts.
const REPEATS: usize = 3;
/// The run ends if less memory than this is available, in KiB.
const LEAST_MEMORY: u64 = 512 << 10;

pub struct Run<'a> {
    federation: Federation,
    /// The user who follows the placements.
    watcher: Author,
    workloads: usize,
    figures: &'a mut Figures,
}

impl<'a> Run<'a> {
    /// Founds a federation below `directory`, in which every organisation may run workloads.
    pub async fn start(
        directory: &Path,
        (sites, clusters): (usize, usize),
        need_to_know: bool,
        figures: &'a mut Figures,
    ) -> Result<Self> {
        let settings = Settings { timings: "standard", need_to_know, ..Settings::default() };
        let (mut federation, start) =
            (Federation::found(settings, Some(directory)).await?, Instant::now());
        federation.grow(sites).await?;
        figures.add(
            "all sites join, one after the other",
            start.elapsed().as_secs_f64(),
            "s",
            None,
        );

        for (position, site) in federation.sites.iter_mut().enumerate() {
            // With a place of its own, each site attracts the workloads of its organisation.
            site.coordinates.1 += 0.5 * (position / LAENDER.len()) as f64;

            let (name, organisation) = (&site.name, &site.organisation);
            let run = |line: String| federation.cli.run(&line.split(' ').collect::<Vec<_>>());
            if position > 0 {
                let role = "--add-role softwarebetreiber";
                run(format!("--context {COORDINATOR} update org {organisation} {role}"))?;
            }
            run(format!(
                "--context {name} create role admin softwarebetreiber --org {organisation}"
            ))?;
        }
        federation.simulate_many(clusters).await?;

        let watcher = federation.new_user("bench")?;
        federation.cli.run(&[
            "--context",
            "s1",
            "create",
            "role",
            "bench",
            "auditor",
            "--org",
            "o1",
        ])?;
        Ok(Self { watcher, federation, workloads: 0, figures })
    }

    pub async fn measure(&mut self, workloads: usize, kib: usize, idle: u64) -> Result<()> {
        self.workloads = workloads;
        let are_quiet = Instant::now() + AGENTS_START;
        self.apply(kib).await?;

        if idle >= idle::PERIOD {
            tokio::time::sleep_until(are_quiet.into()).await;
        }
        tokio::time::sleep(LAST_REPORTS).await;
        idle::measure(&mut self.federation, idle, self.figures).await?;
        self.command("status")?;
        self.command("get workloads")?;
        lists::measure(&self.federation, &self.watcher, self.figures).await?;

        self.lose_fullest_site().await
    }

    /// Counts the lost leases and sites in the logs of the whole run.
    pub fn count_losses(self) -> Result<()> {
        let sites = &self.federation.sites;
        let agents = sites.iter().flat_map(|site| &site.clusters).map(Cluster::log);
        let leases = count(agents, "lease lost")?;
        self.figures.add("leases that living agents lost", leases, "", Some(Goal::Below(1.0)));

        let verdicts = count(sites.iter().map(Site::log), "federation finding=Unreachable")?;
        self.figures.add("verdicts that a site is lost", verdicts, "", Some(Goal::Below(2.0)));
        Ok(())
    }

    /// Lets one organisation after the other apply a file with all its workloads.
    async fn apply(&mut self, kib: usize) -> Result<()> {
        let Federation { sites, cli, .. } = &self.federation;
        let (before, mut took) = (Counters::read(&sites[0]).await?, Duration::ZERO);

        let mut files = Vec::new();
        for (site, numbers) in sites[1..].iter().zip(shares(self.workloads, sites.len())) {
            if !numbers.is_empty() {
                let documents = numbers.map(|number| workload::document(number, kib));
                let file = cli.text(&format!("{}.yaml", site.name));
                std::fs::write(&file, documents.collect::<Result<Vec<_>>>()?.join("\n---\n"))?;
                files.push((site, file));
            }
        }

        let mut failures = 0;
        for (site, file) in files {
            expect_memory()?;
            let apply =
                ["--context", &site.name, "apply", "--org", &site.organisation, "-f", &file];

            let start = Instant::now();
            if let Err(error) = cli.run(&apply) {
                eprintln!("repeating {error:#}");
                failures += 1;
                cli.run(&apply)?;
            }
            took += start.elapsed();
        }
        let (workloads, applied) = (self.workloads as f64, Instant::now());
        self.figures.add(
            "apply",
            workloads / took.as_secs_f64(),
            "a second",
            Some(Goal::AtLeast(100.0)),
        );
        self.figures.add("apply: failed commands", failures.into(), "", Some(Goal::Below(1.0)));

        let mut placements = self.follow(0).await?;
        let name = "apply: then until all run and have a standby";
        self.time(&mut placements, (name, None), applied, Placed::is_settled).await?;
        self.growth("apply, for each workload", 0, &before, workloads).await
    }

    /// Measures a command as the administrator of the organisation with the most workloads.
    fn command(&mut self, line: &str) -> Result<()> {
        let Federation { sites, cli, .. } = &self.federation;
        let arguments: Vec<&str> =
            ["--context", &sites[1].name].into_iter().chain(line.split(' ')).collect();

        let (mut times, mut peaks) = (Vec::new(), Vec::new());
        for _ in 0..REPEATS {
            let (start, mut peak) = (Instant::now(), 0);
            let mut process = cli.spawn(&arguments, &cli.path("measured.log"))?;
            // A process that has ended has no usage.
            while let Ok(usage) = process.usage() {
                ensure!(start.elapsed() < BOUND, "verbund {line} does not end");
                peak = usage.peak;
                std::thread::sleep(Duration::from_millis(2));
            }
            times.push(start.elapsed().as_secs_f64());
            peaks.push(peak as f64 / MIB);

            // Exit codes 3 and 4 report alarms and warnings.
            let status = process.wait(BOUND)?;
            ensure!(
                matches!(status.code(), Some(0 | 3 | 4)),
                "verbund {line} ended with {status}: {}",
                process.log_tail()
            );
        }

        for (what, values, unit, limit) in
            [("time", times, "s", 1.0), ("peak memory", peaks, "MiB", 100.0)]
        {
            let value = median(values).context("the command did not run")?;
            self.figures.add(
                &format!("verbund {line}: {what}"),
                value,
                unit,
                Some(Goal::Below(limit)),
            );
        }
        Ok(())
    }

    /// Kills the daemon and the agents of the site with the most active copies, and starts them
    /// again once its copies are replaced.
    async fn lose_fullest_site(&mut self) -> Result<()> {
        let (lost, active) = self.fullest_site().await?;
        let (site, witness) = (&self.federation.sites[lost], self.federation.another(lost)?);
        let gone: Vec<String> = site.clusters.iter().map(|cluster| cluster.name.clone()).collect();
        println!("  the fullest site is {}, a {}", site.name, idle::role(site).await?);
        self.figures.add("loss: active copies at the site", active as f64, "", None);

        let is_left = |cluster: &str| !gone.iter().any(|gone| gone == cluster);
        let runs = |placed: &Placed| placed.ready().any(is_left);
        let is_safe = |placed: &Placed| {
            runs(placed) && placed.of(CopyRole::Standby).any(|copy| is_left(copy.cluster.as_str()))
        };
        let mut placements = self.follow(witness).await?;
        let before = Counters::read(&self.federation.sites[witness]).await?;

        let start = self.federation.lose(lost)?;
        let row = ("loss: until all run again", Some(Goal::Below(25.0)));
        self.time(&mut placements, row, start, runs).await?;
        self.time(&mut placements, ("loss: until all have a standby again", None), start, is_safe)
            .await?;

        let start = Instant::now();
        self.federation.sites[lost].revive(&self.federation.cli)?;
        let row = ("return: until the old copies are released", None);
        self.time(&mut placements, row, start, Placed::is_settled).await?;

        // The agents may still lose a lease while the site returns.
        self.federation.returned(lost).await?;
        self.federation.clusters_ready().await?;
        self.growth("loss and return", witness, &before, 1.0).await
    }

    /// Returns the position of the site with the most active copies, and their number.
    async fn fullest_site(&self) -> Result<(usize, usize)> {
        let mut placements = self.follow(0).await?;
        self.until_all(&mut placements, "all run before the loss", Placed::is_settled).await?;

        let mut active = vec![0; self.federation.sites.len()];
        for cluster in placements.all().values().filter_map(Placed::serving) {
            active[self.federation.site_of(cluster)?] += 1;
        }
        active.into_iter().enumerate().max_by_key(|(_, count)| *count).context("there is no site")
    }

    async fn follow(&self, site: usize) -> Result<Placements> {
        Placements::follow(&self.federation, site, &self.watcher).await
    }

    async fn until_all(
        &self,
        placements: &mut Placements,
        what: &str,
        holds: impl Fn(&Placed) -> bool,
    ) -> Result<Instant> {
        let all_hold = |all: &All| {
            let count = all.values().filter(|placed| holds(placed)).count();
            ensure!(count == self.workloads, "{count} of {} workloads", self.workloads);
            Ok(())
        };
        placements.until(what, BOUND, all_hold).await
    }

    /// Adds the time from `start` until a condition holds for all workloads.
    async fn time(
        &mut self,
        placements: &mut Placements,
        (name, goal): (&str, Option<Goal>),
        start: Instant,
        holds: impl Fn(&Placed) -> bool,
    ) -> Result<()> {
        let end = self.until_all(placements, name, holds).await?;
        self.figures.add(name, (end - start).as_secs_f64(), "s", goal);
        Ok(())
    }

    /// Adds the growth of a site's log and archive since `before`, divided by `count`.
    async fn growth(
        &mut self,
        what: &str,
        site: usize,
        before: &Counters,
        count: f64,
    ) -> Result<()> {
        let after = Counters::read(&self.federation.sites[site]).await?;

        for (name, growth, unit) in [
            ("entries", after.entries - before.entries, ""),
            ("log", (after.log_bytes - before.log_bytes) / KIB, "KiB"),
            ("archive on disk", (after.archive_bytes - before.archive_bytes) / KIB, "KiB"),
        ] {
            self.figures.add(&format!("{what}: {name}"), growth / count, unit, None);
        }
        Ok(())
    }
}

/// Returns the numbers of each organisation's workloads, from the second on. That one also takes
/// the founder's share, so it has twice as many as the others.
fn shares(workloads: usize, sites: usize) -> impl Iterator<Item = Range<usize>> {
    let end = move |site: usize| if site == 1 { 0 } else { workloads * site / sites };
    (2..=sites).map(move |site| end(site - 1)..end(site))
}

fn count(logs: impl Iterator<Item = PathBuf>, text: &str) -> Result<f64> {
    logs.map(|log| Ok(std::fs::read_to_string(log)?.matches(text).count() as f64)).sum()
}

/// Fails before the kernel has to kill processes.
fn expect_memory() -> Result<()> {
    let info = std::fs::read_to_string("/proc/meminfo")?;
    let mut words = info.split_whitespace().skip_while(|word| *word != "MemAvailable:");
    let available: u64 = words.nth(1).context("/proc/meminfo lacks MemAvailable")?.parse()?;

    ensure!(
        available > LEAST_MEMORY,
        "only {available} KiB of memory are left; choose fewer sites or workloads"
    );
    Ok(())
}
