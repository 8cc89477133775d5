//! Measures the effect of an orderly restart on a site's workloads. The sink, which receives the
//! workloads' writes, must not see a gap.

use std::collections::BTreeSet;
use std::fmt;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use verbund_kit::until_async;
use verbund_testbed::{Component, WAIT_TIMEOUT};

use crate::Federation;
use crate::interval::{PAUSE, Writing};

/// How long a daemon is away, as during an update: longer than the two seconds after which an
/// unresponsive site is lost.
pub const AWAY: Duration = Duration::from_secs(4);
/// Maximum time without a write of a workload.
const LONGEST: Duration = Duration::from_millis(500);
/// How long workloads are observed after a restart. By then, an affected workload has paused or
/// moved.
const LOOK_ON: Duration = Duration::from_secs(8);

/// The restarted part of a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Daemon,
    Agent,
    ApiServer,
}

impl Part {
    pub const ALL: [Self; 3] = [Self::Daemon, Self::Agent, Self::ApiServer];
}

impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Daemon => "daemon",
            Self::Agent => "agent",
            Self::ApiServer => "API server",
        })
    }
}

/// Returns the members at which any of these workloads runs, after they have settled.
pub async fn members(federation: &mut Federation, workloads: &[&str]) -> Result<BTreeSet<usize>> {
    let mut members = BTreeSet::new();
    for workload in workloads {
        members.insert(federation.settled(workload).await?);
    }
    Ok(members)
}

/// Restarts a part of a member's site, and observes the workloads. Returns how long the part took
/// to stop, and the longest pause of any workload, or `None` if no write was late. Fails if a
/// workload was moved or restarted, or paused for longer than half a second.
pub async fn restart(
    federation: &mut Federation,
    workloads: &[&str],
    (member, part): (usize, Part),
) -> Result<(Duration, Option<Duration>)> {
    let before = writers(federation, workloads)?;
    let (begin, now) = (federation.sink.now(), Instant::now());

    let stopped = match part {
        Part::Daemon => {
            federation.kit.sites[member].terminate()?;
            let stopped = now.elapsed();
            tokio::time::sleep(AWAY).await;
            federation.revive(member)?;
            federation.kit.sites[member].ready().await?;
            stopped
        }
        Part::Agent => {
            federation.kit.sites[member].clusters[0].terminate()?;
            let stopped = now.elapsed();
            federation.revive(member)?;
            stopped
        }
        Part::ApiServer => {
            let cluster = federation.cluster(member)?.clone();
            cluster.kill(Component::ApiServer)?;
            let stopped = now.elapsed();
            cluster.start(Component::ApiServer)?;
            let ready = || async { cluster.kubectl(&["get", "--raw", "/readyz"]).await };
            until_async("the API server being ready", WAIT_TIMEOUT, ready).await?;
            stopped
        }
    };

    tokio::time::sleep(LOOK_ON).await;
    let after = writers(federation, workloads).with_context(|| federation.kit.logs())?;

    let mut longest = None;
    for (before, after) in before.iter().zip(&after) {
        let same = |writing: &Writing| (writing.pod.clone(), writing.epoch, writing.first);
        if same(before) != same(after) {
            let (pods, logs) =
                (pods(federation, member, &before.workload).await, federation.kit.logs());
            bail!("{part}: {before:?} was replaced by {after:?}\n{pods}\n{logs}");
        }
        longest = longest.max(after.longest_pause(begin));
    }
    ensure!(
        longest <= Some(LONGEST),
        "{part}: a pause of {longest:?}: {after:#?}\n{}",
        federation.kit.logs()
    );
    Ok((stopped, longest))
}

/// Returns the state of a workload's pods, and the logs of their previous containers.
async fn pods(federation: &Federation, member: usize, workload: &str) -> String {
    let Ok(cluster) = federation.cluster(member) else {
        return "the member has no cluster".to_owned();
    };
    let mut said = String::new();
    for what in
        [&["describe", "pods"][..], &["logs", "--all-pods", "--previous", "deployment/writer"]]
    {
        let asked = [&["--namespace", workload], what].concat();
        said += &cluster.kubectl(&asked).await.unwrap_or_else(|error| format!("{error:#}\n"));
    }
    said
}

/// Returns the writer of each workload. Fails unless each has exactly one that has just written.
fn writers(federation: &Federation, workloads: &[&str]) -> Result<Vec<Writing>> {
    let only = |workload: &&str| {
        let mut writing = federation.writing(workload);
        ensure!(writing.len() == 1, "{workload} should have one writer: {writing:#?}");
        let writer = writing.remove(0);
        let silent = federation.sink.now().saturating_sub(writer.last);
        ensure!(silent <= LONGEST, "{workload} has written nothing for {silent:?}");
        Ok(writer)
    };
    workloads.iter().map(only).collect()
}

/// Formats the longest pause.
#[must_use]
pub fn pause(longest: Option<Duration>) -> String {
    longest.map_or_else(|| format!("below {PAUSE:?}"), |longest| format!("{longest:?}"))
}
