//! The cost of a federation in which nothing happens, and the growth of its disks.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use verbund_kit::bench::Goal;
use verbund_kit::{Federation, Site, Usage, metrics, usage_of};

use super::{Figures, KIB, MIB};

const DAY: f64 = 86_400.0;
/// The seconds between two entries of an idle leader. A shorter time says nothing about a day.
pub const PERIOD: u64 = 300;

/// Totals of one node since its start.
pub struct Counters {
    pub entries: f64,
    pub log_bytes: f64,
    pub archive_bytes: f64,
    signatures: f64,
    term: f64,
}

impl Counters {
    pub async fn read(site: &Site) -> Result<Self> {
        let page = metrics::read(site.metrics_port).await?;
        let value = |name| metrics::value(&page, name).with_context(|| format!("no metric {name}"));

        Ok(Self {
            entries: value("verbund_applied_index")?,
            log_bytes: value("verbund_bytes_applied_total")?,
            archive_bytes: size(&site.data_dir().join("state/archive"))?,
            signatures: value("verbund_signatures_checked_total")?,
            term: value("verbund_raft_term")?,
        })
    }
}

/// Returns `leader`, `voter` or `learner`.
pub async fn role(site: &Site) -> Result<&'static str> {
    let page = metrics::read(site.metrics_port).await?;
    let has = |role: &&str| metrics::value(&page, &format!("verbund_raft_{role}")) == Some(1.0);
    Ok(["leader", "voter"].into_iter().find(has).unwrap_or("learner"))
}

/// Measures the mean of each kind of process, and the growth of the first node.
pub async fn measure(
    federation: &mut Federation,
    seconds: u64,
    figures: &mut Figures,
) -> Result<()> {
    let mut groups: BTreeMap<&str, Vec<u32>> = BTreeMap::new();
    for site in &mut federation.sites {
        groups.entry(role(site).await?).or_default().push(site.process()?.id().pid);
        for cluster in &mut site.clusters {
            groups.entry("agent").or_default().push(cluster.process()?.id().pid);
        }
    }
    let usages = || groups.values().map(|group| mean(group)).collect::<Result<Vec<_>>>();

    let first = &federation.sites[0];
    let (before, used, start) = (Counters::read(first).await?, usages()?, Instant::now());
    tokio::time::sleep(Duration::from_secs(seconds)).await;
    let (took, using, after) =
        (start.elapsed().as_secs_f64(), usages()?, Counters::read(first).await?);

    for (kind, (used, using)) in groups.keys().zip(used.iter().zip(using)) {
        let share = 100.0 * (using.cpu - used.cpu).as_secs_f64() / took;
        figures.add(
            &format!("idle {kind}: processor"),
            share,
            "% of a core",
            Some(Goal::Below(1.0)),
        );
        figures.add(&format!("idle {kind}: memory"), using.resident as f64 / MIB, "MiB", None);
    }
    let growths = [
        ("entries", after.entries - before.entries, "a day"),
        ("log", (after.log_bytes - before.log_bytes) / KIB, "KiB a day"),
        ("archive on disk", (after.archive_bytes - before.archive_bytes) / KIB, "KiB a day"),
        ("signatures checked", after.signatures - before.signatures, "a day"),
    ];
    for (name, growth, unit) in growths.into_iter().filter(|_| seconds >= PERIOD) {
        figures.add(&format!("idle, extrapolated: {name}"), growth * DAY / took, unit, None);
    }
    figures.add("idle: elections", after.term - before.term, "", Some(Goal::Below(1.0)));
    figures.add("data directory of a node", size(&first.data_dir())? / MIB, "MiB", None);
    figures.add("archive of a node", after.archive_bytes / MIB, "MiB", None);
    Ok(())
}

/// Returns the mean processor time and resident memory of some processes.
fn mean(pids: &[u32]) -> Result<Usage> {
    let (count, mut mean) = (u32::try_from(pids.len())?, Usage::default());
    for pid in pids {
        let usage = usage_of(*pid)?;
        mean.cpu += usage.cpu / count;
        mean.resident += usage.resident / u64::from(count);
    }
    Ok(mean)
}

/// Returns the bytes of all files below a directory.
fn size(directory: &Path) -> Result<f64> {
    let mut bytes = 0.0;
    for entry in directory.read_dir().with_context(|| format!("reading {}", directory.display()))? {
        let entry = entry?;
        bytes += match entry.metadata() {
            // The daemon has deleted it meanwhile.
            Err(error) if error.kind() == ErrorKind::NotFound => 0.0,
            Ok(found) if found.is_dir() => size(&entry.path())?,
            found => found?.len() as f64,
        };
    }
    Ok(bytes)
}
