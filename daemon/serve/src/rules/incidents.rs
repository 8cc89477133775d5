//! Opens an incident for each workload that breaks a binding rule, and resolves it afterwards.

use std::collections::BTreeSet;
use std::time::Duration;

use verbund_machine::State;
use verbund_model::resource::{EvidenceSubject, RulesReport};
use verbund_model::{ClusterName, Command, WorkloadName};
use verbund_rules::{Namespaces, Problem, RuleResult};

use super::{MEASUREMENTS, Measurer, POLL_INTERVAL, lock};

const RETRY_PAUSE: Duration = Duration::from_secs(30);

impl Measurer {
    /// Never returns.
    pub(super) async fn keep_incidents_current(&self) {
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            let state = self.0.node.read_stale().0;
            let clusters = state.clusters_of(&self.0.site);
            let due: Vec<Command> = clusters.flat_map(|name| self.due(&state, &name)).collect();
            drop(state);

            let mut failure = None;
            for command in due {
                failure = self.0.author.submit(command).await.err().or(failure);
            }
            if let Some(error) = failure {
                tracing::warn!(%error, "cannot report a workload that breaks a rule; retrying");
                tokio::time::sleep(RETRY_PAUSE).await;
            }
        }
    }

    /// Returns the commands that make the incidents at a cluster match its last measurement.
    fn due(&self, state: &State, cluster: &ClusterName) -> Vec<Command> {
        let open = state.incidents_about_rules(cluster).into_iter().map(|one| one.workload.clone());
        let open: BTreeSet<WorkloadName> = open.collect();
        let report = |workload: &WorkloadName, kept| {
            let (cluster, workload) = (cluster.clone(), workload.clone());
            Command::ReportRules(RulesReport { cluster, workload, kept })
        };
        if self.rules(state).is_empty() {
            return open.iter().map(|workload| report(workload, true)).collect();
        }

        let mut all = lock(&self.0.latest);
        let Some(latest) = all.get_mut(&EvidenceSubject::Cluster(cluster.clone())) else {
            return Vec::new();
        };

        // A rule that could not be measured says nothing about a repair.
        let is_unknown = |one: &RuleResult| {
            one.prevents_evidence()
                && one.rule.namespaces != Namespaces::System
                && !matches!(one.tally.problem, None | Some(Problem::NothingSelected))
        };
        let is_complete =
            latest.report.unusable.is_empty() && !latest.report.results.iter().any(is_unknown);
        let repaired = open.iter().filter(|name| !latest.breaking.contains_key(name.as_str()));
        let repaired = repaired.filter(|_| is_complete).map(|name| report(name, true));

        // Only what lasts for two measurements, because a new image is scanned after the first one.
        let earlier = latest.report.measured.saturating_sub(self.0.valid / MEASUREMENTS);
        let lasting = latest.breaking.iter().filter(|(_, since)| **since <= earlier);
        let lasting = lasting.filter_map(|(name, _)| WorkloadName::new(name.as_str()).ok());
        let is_there = |name: &WorkloadName| {
            state.has_copy(cluster, name)
                && state.workload(name).is_some_and(|one| !one.value.deleting)
        };
        // If a person closes an incident, only the next measurement opens another one.
        latest.told.extend(open.iter().cloned());
        let new = lasting.filter(|name| !latest.told.contains(name) && is_there(name));

        repaired.chain(new.map(|name| report(&name, false))).collect()
    }
}
