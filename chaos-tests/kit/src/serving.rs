//! The times at which workloads served in simulated clusters, from the logs of their agents.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use verbund_model::instant::rfc3339;

use crate::author::now;
use crate::cluster::Cluster;

/// Written by an agent when a workload starts to serve in its simulated cluster.
pub const SERVES: &str = "serves in the simulated cluster";
/// Written when it no longer serves.
const ENDED: &str = "workload stopped serving in the simulated cluster";
/// Written by the kit when it kills an agent, which also ends its simulated cluster.
pub const KILLED: &str = "killed, and the simulated cluster with it";

/// A period in which a workload served on a cluster. Times are RFC 3339 in UTC, so they sort as
/// text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Span {
    pub from: String,
    /// `None` if it still serves.
    pub until: Option<String>,
    pub cluster: String,
    pub epoch: u64,
}

/// Periods by workload, in order of time.
#[derive(Clone, Debug, Default)]
pub struct Serving(BTreeMap<String, Vec<Span>>);

impl Serving {
    /// Reads the logs of the agents of these clusters.
    pub fn read<'a>(clusters: impl IntoIterator<Item = &'a Cluster>) -> Result<Self> {
        let mut serving = Self::default();
        for cluster in clusters {
            let log = std::fs::read_to_string(cluster.log()).unwrap_or_default();
            serving.take(&cluster.name, &log)?;
        }
        serving.0.values_mut().for_each(|spans| spans.sort());
        Ok(serving)
    }

    fn take(&mut self, cluster: &str, log: &str) -> Result<()> {
        for line in log.lines() {
            let Some((time, said)) = line.split_once(' ') else { continue };
            if said.contains(KILLED) {
                self.0
                    .values_mut()
                    .flatten()
                    .filter(|span| span.cluster == cluster)
                    .for_each(|span| end(span, time));
            } else if said.contains(ENDED) {
                let spans = self.0.entry(field(said, "workload")?.to_owned()).or_default();
                spans
                    .iter_mut()
                    .filter(|span| span.cluster == cluster)
                    .for_each(|span| end(span, time));
            } else if said.contains(SERVES) {
                let (epoch, from) = (field(said, "epoch")?.parse()?, time.to_owned());
                let spans = self.0.entry(field(said, "workload")?.to_owned()).or_default();
                spans
                    .iter_mut()
                    .filter(|span| span.cluster == cluster)
                    .for_each(|span| end(span, time));
                spans.push(Span { from, until: None, cluster: cluster.to_owned(), epoch });
            }
        }
        Ok(())
    }

    /// Returns when and where a workload served, in order of time.
    #[must_use]
    pub fn of(&self, workload: &str) -> &[Span] {
        self.0.get(workload).map_or(&[], Vec::as_slice)
    }

    /// Returns the clusters where a workload serves now.
    pub fn now(&self, workload: &str) -> Vec<&str> {
        self.of(workload)
            .iter()
            .filter(|span| span.until.is_none())
            .map(|span| span.cluster.as_str())
            .collect()
    }

    /// Checks that no two copies of a workload ever served at the same time, and that epochs never
    /// decreased (I5, I6).
    pub fn expect_one_at_a_time(&self, workload: &str) -> Result<()> {
        for (before, after) in self.of(workload).iter().zip(self.of(workload).iter().skip(1)) {
            let ended = before.until.as_ref().is_some_and(|until| *until <= after.from);
            ensure!(ended, "{workload} served twice at the same time: {before:?} and {after:?}");
            ensure!(
                before.epoch <= after.epoch,
                "an older epoch of {workload} came back: {before:?}, then {after:?}"
            );
        }
        Ok(())
    }
}

fn end(span: &mut Span, time: &str) {
    span.until.get_or_insert_with(|| time.to_owned());
}

/// Returns the value of a field in a line of an agent's log.
pub fn field<'a>(said: &'a str, name: &str) -> Result<&'a str> {
    let words = said.split_whitespace().find_map(|word| word.strip_prefix(name)?.strip_prefix('='));
    words.with_context(|| format!("no {name} in {said:?}"))
}

/// Notes in an agent's log that it was just killed.
pub(crate) fn note_killed(log: &Path) -> Result<()> {
    use std::io::Write as _;
    let mut file =
        std::fs::OpenOptions::new().append(true).open(log).context("opening the agent's log")?;
    // The agent may have been killed in the middle of a line.
    writeln!(file, "\n{} {KILLED}", rfc3339(now()))?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(second: u32, said: &str, workload: &str, epoch: u64) -> String {
        format!(
            "2026-11-28T10:00:{second:02}.000001Z  INFO verbund::cmd::agent: {said} workload={workload} epoch={epoch}\n"
        )
    }

    fn serving(first: &str, second: &str) -> Serving {
        let mut serving = Serving::default();
        serving.take("a", first).unwrap();
        serving.take("b", second).unwrap();
        serving.0.values_mut().for_each(|spans| spans.sort());
        serving
    }

    /// Positive control for all tests that expect no overlap.
    #[test]
    fn overlapping_copies_are_reported() {
        let first = line(1, SERVES, "w", 1) + &line(9, ENDED, "w", 1);
        let good = serving(&first, &line(10, SERVES, "w", 2));
        good.expect_one_at_a_time("w").unwrap();
        assert_eq!(good.now("w"), ["b"]);
        assert!(
            serving(&first, &line(8, SERVES, "w", 2)).expect_one_at_a_time("w").is_err(),
            "an overlap was not reported"
        );
        let endless = line(1, SERVES, "w", 1);
        assert!(
            serving(&endless, &line(8, SERVES, "w", 2)).expect_one_at_a_time("w").is_err(),
            "an overlap with a copy that never ended was not reported"
        );
        assert!(
            serving(&first, &line(10, SERVES, "w", 0)).expect_one_at_a_time("w").is_err(),
            "an older epoch was not reported"
        );
    }

    #[test]
    fn killed_cluster_serves_nothing() {
        let log = line(1, SERVES, "w", 1)
            + &line(1, SERVES, "v", 1)
            + &format!("\n2026-11-28T10:00:05.000Z {KILLED}\n");
        let serving = serving(&(log + &line(7, SERVES, "v", 1)), "");
        assert!(serving.now("w").is_empty());
        assert_eq!(serving.now("v"), ["a"]);
        assert_eq!(serving.of("v").len(), 2);
    }
}
