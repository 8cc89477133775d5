//! Keeps observations current without an entry for each cluster.
//!
//! Clients and alerts take an observation older than ten minutes for a silent agent. An agent is
//! **quiet** once it has promised to report only changes. While it renews its lease, one entry of the
//! leader confirms its observation, together with those of all other quiet agents.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use verbund_model::resource::{Amounts, Cluster, Millis, Observation};
use verbund_model::{Accepted, ClusterName, Refusal};

use crate::command_context::{CommandContext, Decision};
use crate::object::label;
use crate::state::State;
use crate::table::Row;

/// How long an agent counts as quiet after an update. It sends the next one an hour earlier.
const QUIET: Millis = 7 * 3_600_000;
/// The age at which an observation is due for a confirmation.
const MAX_AGE: Millis = 5 * 60_000;

/// The time until which the agent of a cluster reports only changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct QuietUntil(Millis);

impl Row for QuietUntil {
    const TAG: u8 = 83;
    type Key = ClusterName;
}

impl State {
    /// Returns the clusters that `ConfirmObservations` must leave out, or `None` if that command is
    /// not due.
    #[must_use]
    pub fn due_confirmation(
        &self,
        now: Millis,
        is_heard: impl Fn(&ClusterName) -> bool,
    ) -> Option<BTreeSet<ClusterName>> {
        let is_due = self.quiet_clusters(now).any(|(cluster, seen)| {
            now.abs_diff(seen.measured) >= MAX_AGE && is_heard(&cluster.name)
        });
        let names = self.quiet_clusters(now).map(|(cluster, _)| &cluster.name);
        is_due.then(|| names.filter(|name| !is_heard(name)).cloned().collect())
    }

    /// Returns the clusters that have a quiet agent and an open lease.
    fn quiet_clusters(&self, now: Millis) -> impl Iterator<Item = (&Cluster, &Observation)> {
        self.tables.quiet_agents.iter().filter_map(move |(name, until)| {
            let cluster = &self.cluster(name)?.value;
            let is_quiet = now < until.0 && self.lease(name)?.value.open;
            is_quiet.then_some((cluster, cluster.observation.as_ref()?))
        })
    }
}

impl CommandContext<'_> {
    pub(crate) fn update_observation(
        &mut self,
        name: &ClusterName,
        allocatable: &Amounts,
        foreign: &Amounts,
        ready: bool,
        impairment: &str,
    ) -> Decision {
        let before = self.existing::<Cluster>(name)?.value.observation.clone();
        let observation = Observation {
            measured: self.now,
            allocatable: allocatable.clone(),
            foreign: foreign.clone(),
            ready,
            impairment: impairment.to_owned(),
            ..before.ok_or_else(|| Refusal::NotFound { what: label::<Cluster>(name) })?
        };
        let accepted = self.observe(name, &observation)?;

        let until = QuietUntil(self.now.saturating_add(QUIET));
        self.state.tables.quiet_agents.put(name.clone(), until);
        Ok(accepted)
    }

    pub(crate) fn confirm_observations(&mut self, except: &BTreeSet<ClusterName>) -> Accepted {
        let quiet = self.state.quiet_clusters(self.now).map(|(cluster, _)| cluster);
        let heard: Vec<Cluster> =
            quiet.filter(|one| !except.contains(&one.name)).cloned().collect();
        if heard.is_empty() {
            return Accepted::Unchanged { version: self.state.federation().version };
        }

        for mut cluster in heard {
            cluster.observation.iter_mut().for_each(|seen| seen.measured = self.now);
            self.put(cluster);
        }
        self.changed()
    }
}
