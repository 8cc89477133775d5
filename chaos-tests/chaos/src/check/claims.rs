//! Checks that a claim vanishes only under an order that names it, and is gone after one (I20). It
//! reads what the simulated clusters have logged, and never asks the federation.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use verbund_kit::serving::{KILLED, field};
use verbund_model::resource::Millis;

use crate::world::Outage;

const CHANGED: &str = "claim changed in the simulated cluster";
/// How long a cluster may take to log a change, in milliseconds.
const LOGGING: Millis = 1_000;

/// One creation of a claim. A claim that is created again has another marker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Marker {
    pub cluster: String,
    pub workload: String,
    pub claim: String,
    pub created: Millis,
    pub end: Option<(Millis, End)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    Deleted,
    DeletedInUse,
    /// The simulated cluster has ended with its agent.
    Lost,
}

/// An owner's order to delete the data of a workload.
#[derive(Clone, Debug)]
pub struct Order {
    pub workload: String,
    /// `None` for all clusters.
    pub cluster: Option<String>,
    /// The time in which it may take effect.
    pub from: Millis,
    pub until: Millis,
    /// The claims that must be gone by then, because the command has succeeded.
    pub due: Vec<Marker>,
}

impl Order {
    pub fn names(&self, marker: &Marker) -> bool {
        self.workload == marker.workload
            && self.cluster.as_ref().is_none_or(|cluster| *cluster == marker.cluster)
    }

    /// Returns the time by which a cluster has logged the order's effect. A paused one logs later.
    fn deadline(&self, cluster: &str, pauses: &[Outage]) -> Millis {
        let of_cluster = pauses.iter().filter(|pause| format!("s{}-1", pause.site) == cluster);
        of_cluster.fold(self.until.saturating_add(LOGGING), |deadline, pause| {
            let after = pause.until.saturating_add(LOGGING);
            if pause.from <= deadline { deadline.max(after) } else { deadline }
        })
    }
}

/// Returns the markers of all clusters, from the logs of their agents in `directory`.
pub fn read(directory: &Path) -> Result<Vec<Marker>> {
    let mut markers = Vec::new();
    for cluster in (1..).map(|site| format!("s{site}-1")) {
        let Ok(log) = fs::read(directory.join(format!("{cluster}.log"))) else { break };
        markers.extend(parse(&cluster, &String::from_utf8_lossy(&log))?);
    }
    Ok(markers)
}

fn parse(cluster: &str, log: &str) -> Result<Vec<Marker>> {
    let mut markers: Vec<Marker> = Vec::new();
    // The last line may not be complete.
    for line in log.split_inclusive('\n').filter(|line| line.ends_with('\n')) {
        if !line.contains(KILLED) && !line.contains(CHANGED) {
            continue;
        }
        let time: jiff::Timestamp = line.split(' ').next().unwrap_or_default().parse()?;
        let time = Millis::try_from(time.as_millisecond())?;

        let mut existing = markers.iter_mut().filter(|marker| marker.end.is_none());
        if line.contains(KILLED) {
            existing.for_each(|marker| marker.end = Some((time, End::Lost)));
            continue;
        }

        let (workload, claim) = (field(line, "workload")?, field(line, "claim")?);
        let end = match field(line, "change")? {
            "Created" => {
                let [cluster, workload, claim] = [cluster, workload, claim].map(str::to_owned);
                markers.push(Marker { cluster, workload, claim, created: time, end: None });
                continue;
            }
            "Deleted" => End::Deleted,
            _ => End::DeletedInUse,
        };
        let marker = existing.find(|one| one.workload == workload && one.claim == claim);
        marker.with_context(|| format!("a claim that never existed: {line}"))?.end =
            Some((time, end));
    }
    Ok(markers)
}

/// Former members keep their data, so only the clusters in `members` must carry out an order.
pub fn check(
    markers: &[Marker],
    orders: &[Order],
    members: &[&str],
    pauses: &[Outage],
) -> Result<()> {
    for marker in markers {
        let Some((time, end)) = marker.end.filter(|(_, end)| *end != End::Lost) else { continue };
        let permits = |order: &Order| {
            order.names(marker)
                && (order.from..=order.deadline(&marker.cluster, pauses)).contains(&time)
        };

        ensure!(orders.iter().any(permits), "a claim was deleted without an order: {marker:?}");
        ensure!(end == End::Deleted, "a claim was deleted while a pod used it: {marker:?}");
    }

    for order in orders {
        for due in order.due.iter().filter(|due| members.contains(&due.cluster.as_str())) {
            let deadline = order.deadline(&due.cluster, pauses);
            let is_gone = |marker: &Marker| {
                marker.end.is_some_and(|(time, _)| time <= deadline)
                    && Marker { end: None, ..marker.clone() } == *due
            };
            ensure!(markers.iter().any(is_gone), "{due:?} has outlasted its order: {order:?}");
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(second: u32, change: &str) -> String {
        format!(
            "1970-01-01T00:00:{second:02}Z  INFO agent: {CHANGED} workload=w claim=a change={change}\n"
        )
    }

    /// Checks a claim from second 1, and an order from second 10 to 11.
    fn error(rest: &str, cluster: &str, pauses: &[Outage]) -> String {
        let (created, workload) = (line(1, "Created"), "w".to_owned());
        let due = parse(cluster, &created).unwrap();
        let order =
            Order { workload, cluster: Some(cluster.to_owned()), from: 10_000, until: 11_000, due };

        let markers = parse("s1-1", &(created + rest)).unwrap();
        check(&markers, &[order], &["s1-1"], pauses)
            .err()
            .map(|error| error.to_string())
            .unwrap_or_default()
    }

    #[test]
    fn deletion_outside_an_order_is_reported() {
        assert_eq!(error(&line(10, "Deleted"), "s1-1", &[]), "");

        for (second, cluster) in [(9, "s1-1"), (20, "s1-1"), (10, "s2-1")] {
            assert!(error(&line(second, "Deleted"), cluster, &[]).contains("without an order"));
        }
        assert!(error(&line(10, "DeletedInUse"), "s1-1", &[]).contains("a pod used it"));
    }

    #[test]
    fn claim_that_outlasts_its_order_is_reported() {
        assert!(error("", "s1-1", &[]).contains("outlasted"));

        let again = line(10, "Deleted") + &line(11, "Created");
        assert_eq!(error(&again, "s1-1", &[]), "");
    }

    #[test]
    fn paused_cluster_may_log_late() {
        let pause = Outage { site: 1, from: 11_000, until: 20_000 };
        assert_eq!(error(&line(20, "Deleted"), "s1-1", &[pause]), "");
    }

    #[test]
    fn claims_of_a_killed_cluster_need_no_order() {
        assert_eq!(error(&format!("1970-01-01T00:00:05Z {KILLED}\n"), "s1-1", &[]), "");
    }
}
