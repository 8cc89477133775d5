//! Makes a workload's CloudNativePG `Cluster` follow the federation's decisions
//! (architecture/data.md).
//!
//! [`Database`] decides what happens to the database in this cluster, `objects` adds the fields to
//! its `Cluster`, [`Sample`] is what PostgreSQL reports, and [`Observer`] derives the reports to
//! the log from samples.

mod backups;
pub(crate) mod certificates;
mod commits;
mod exposure;
mod fields;
mod image;
mod lag;
mod objects;
mod observer;
pub(crate) mod passwords;
mod sample;
mod settings;
mod tracker;

use std::sync::Arc;

use serde_json::Value;
use verbund_model::ClusterName;
use verbund_model::resource::{DatabaseReport, Postgres, ReplicaState, Replication, Stuck};

pub use self::backups::has_archive;
pub use self::commits::is_replicated;
pub use self::exposure::{
    CLOSED_PORT, Exposure, connected_standby, credentials, exposure, is_closed, trusted_standby,
};
pub(crate) use self::exposure::{awaited_credentials, has_replaced};
pub use self::image::wanted_major;
pub(crate) use self::objects::{companions, key};
pub use self::observer::Observer;
pub use self::sample::{
    DatabaseReading, PORT, Sample, Seen, Stream, is_down, is_full, is_hopeless, service_name,
};
use self::tracker::Tracker;
use crate::desired::{DesiredCopy, DesiredDatabase, DesiredRole};
use crate::observed::{ObservedCopy, ObservedPod};
use crate::{files, names};

/// The relation of the database in this cluster to the primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Local {
    Absent,
    /// It is the primary, or can follow it.
    Follows,
    /// It is from before the last failover. CloudNativePG does not rewind between clusters, so it
    /// would never catch up.
    Outdated,
    /// The log does not know where its rows come from.
    Unknown,
}

/// The task for the database of a standby.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Task {
    /// Run it as a replica, or copy it.
    Follow,
    /// Stop it and leave it unchanged until the log says more.
    Wait(String),
    /// Stop it and leave it unchanged until its owner decides.
    Keep(String),
    /// Ask the log for permission to delete it.
    Ask(DatabaseReport),
    Delete,
}

/// The state of a replica that can never catch up (data.md 5).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// The primary's agent has not compared the two databases yet.
    Pending,
    /// The primary has each of its rows, so it is deleted and copied again.
    Replace,
    /// It keeps running unchanged until its owner decides.
    Keep(String),
}

/// The database of a copy: what the log says about it, and what is in this cluster.
#[derive(Clone, Debug)]
pub struct Database<'a> {
    copy: &'a DesiredCopy,
    wanted: &'a DesiredDatabase,
    here: &'a ClusterName,
    /// Its `Cluster`, as read from the API server.
    live: Option<Arc<Value>>,
    /// The names of the workload's `ScheduledBackup`s in this cluster.
    schedules: Vec<String>,
    seen: Seen,
}

impl<'a> Database<'a> {
    /// Returns `None` if the copy has no `data`.
    #[must_use]
    pub fn of(
        copy: &'a DesiredCopy,
        observed: &ObservedCopy,
        here: &'a ClusterName,
        seen: Seen,
    ) -> Option<Self> {
        let wanted = copy.database.as_ref()?;
        let key = key(copy, &wanted.data);
        let live = observed.objects.iter().find(|(other, _)| other.identity() == key.identity());
        let live = live.map(|(_, object)| object.live.clone());

        let schedules = observed.objects.keys().filter(|key| key.kind.kind == "ScheduledBackup");
        let schedules = schedules.map(|key| key.name.clone()).collect();
        Some(Self { copy, wanted, here, live, schedules, seen })
    }

    /// Returns true if this cluster does not have its `Cluster`.
    #[must_use]
    pub const fn is_absent(&self) -> bool {
        self.live.is_none()
    }

    pub(crate) const fn data(&self) -> &Postgres {
        &self.wanted.data
    }

    const fn replication(&self) -> Option<&'a Replication> {
        self.wanted.replication.as_ref()
    }

    fn is_primary(&self) -> bool {
        self.replication()
            .map_or(self.copy.role == DesiredRole::Active, |log| log.primary == *self.here)
    }

    /// Returns true if the `Cluster` in the API server names this cluster as the primary.
    fn is_promoted(&self) -> bool {
        self.live.as_ref().is_some_and(|live| {
            live["spec"]["replica"]["primary"] == *objects::site_name(self.here)
        })
    }

    /// Returns the other cluster that the `Cluster` in the API server names as the primary.
    fn followed(&self) -> Option<&'a ClusterName> {
        let primary = &self.live.as_ref()?["spec"]["replica"]["primary"];
        let mut others = self.replication()?.copies.keys().filter(|other| *other != self.here);
        others.find(|other| *primary == *objects::site_name(other))
    }

    fn is_distrusted(&self, cluster: &ClusterName) -> bool {
        self.copy.distrust.clusters.contains(cluster)
    }

    /// Returns true if the `Cluster` in the API server would fetch rows from an excluded or
    /// suspended cluster.
    pub(crate) fn follows_distrusted(&self) -> bool {
        self.followed().is_some_and(|other| self.is_distrusted(other) && self.has_stale_host(other))
    }

    fn local(&self, log: &Replication) -> Local {
        let Some(live) =
            self.live.as_ref().filter(|live| live["metadata"]["deletionTimestamp"].is_null())
        else {
            return Local::Absent;
        };
        let number = |name| live["metadata"]["annotations"][name].as_str()?.parse::<u64>().ok();

        // A recovery repeats log indexes, so a lineage counts only within its replication. Earlier
        // releases did not record that.
        let is_of_log = number(names::BEGAN).is_none_or(|began| began == log.began);
        match number(names::LINEAGE).filter(|_| is_of_log) {
            Some(lineage)
                if lineage == log.lineage && (self.is_primary() || !self.is_promoted()) =>
            {
                Local::Follows
            }
            Some(lineage) if (log.began..log.lineage).contains(&lineage) => Local::Outdated,
            _ => Local::Unknown,
        }
    }

    /// Returns the reason if the rest of the workload must not start yet. The log must know the
    /// database first. Otherwise a failover would start with an empty one.
    pub(crate) fn awaited(&self) -> Option<String> {
        if self.replication().is_some()
            && self.is_promoted()
            && self.seen.sample.is_some_and(|sample| sample.writable)
        {
            return None;
        }
        let cause = self
            .lacks()
            .or_else(|| self.seen.trouble.clone())
            .map(|cause| format!(": {cause}"))
            .unwrap_or_default();
        Some(format!("waiting until the database {} accepts writes{cause}", self.data().postgres))
    }

    /// Returns the standby for which this primary must stop cleanly, during a planned move.
    pub(crate) fn hands_over_to(&self) -> Option<&'a ClusterName> {
        let log = self.replication().filter(|log| log.serving && log.loss_accepted.is_none())?;
        let can =
            self.copy.role == DesiredRole::Stopping && self.is_primary() && self.live.is_some();
        log.follower().filter(|standby| can && !self.is_distrusted(standby))
    }

    /// Returns true if the database keeps running while the rest of the workload is fenced.
    pub(crate) fn outlasts_fence(&self) -> bool {
        match self.copy.role {
            DesiredRole::Active => self.live.is_some(),
            DesiredRole::Standby => self.live.is_some() && self.task() == Task::Follow,
            DesiredRole::Stopping => self.hands_over_to().is_some() && !self.gives_up_demotion(),
            DesiredRole::Gone { .. } => false,
        }
    }

    /// Returns true if the move ends like a failover. CloudNativePG may never finish a demotion
    /// during which it loses a pod.
    fn gives_up_demotion(&self) -> bool {
        let check = self.wanted.measuring.check.as_ref();
        let skips_standby = check.is_some_and(|check| check.skips_standby);
        let has_all_rows =
            self.replication().and_then(Replication::current).is_some() && !skips_standby;

        self.seen.is_demotion_late && has_all_rows && self.demotion_token().is_none()
    }

    /// Returns the reason why a planned move waits. It names the way out once the demotion is late.
    pub(crate) fn awaited_demotion(&self) -> String {
        let Some(standby) = self.hands_over_to().filter(|_| self.seen.is_demotion_late) else {
            return "waiting until CloudNativePG has stopped the primary".to_owned();
        };

        let command =
            format!("verbund failover {} --to {standby} --accept data-loss", self.copy.workload);
        format!(
            "CloudNativePG has not stopped the primary, and the standby may lack rows; wait, or run \"{command}\""
        )
    }

    /// Returns true once the log has the proof that this primary has stopped cleanly.
    pub(crate) fn is_handed_over(&self) -> bool {
        self.replication().and_then(Replication::heir).is_some()
    }

    /// Returns CloudNativePG's proof that this primary has stopped cleanly.
    pub(crate) fn demotion_token(&self) -> Option<&str> {
        let status = &self.live.as_ref().filter(|_| !self.is_promoted())?["status"];
        status["demotionToken"].as_str().filter(|token| !token.is_empty())
    }

    /// Returns the task for a standby (data.md 4 and 5).
    pub(crate) fn task(&self) -> Task {
        let waits = |reason: &str| Task::Wait(reason.to_owned());
        let Some(log) = self.replication() else {
            return if self.live.is_none() {
                Task::Follow
            } else {
                waits("waiting until the primary accepts writes")
            };
        };
        if self.is_primary() {
            return waits(
                "the database here is the primary; it stays stopped until the workload is active again",
            );
        }

        let own = log.copies.get(self.here).cloned().unwrap_or_default();
        let is_needed =
            !log.serving || [log.follower(), log.loss_accepted.as_ref()].contains(&Some(self.here));
        let local = self.local(log);
        let released = self.seen.released == Some(log.lineage);
        let keep = |why: &str| {
            Task::Keep(
                self.way_out(&format!("the database here is stopped and kept, because {why}")),
            )
        };

        match local {
            Local::Absent | Local::Follows if is_needed => return Task::Follow,
            Local::Follows if !released && self.verdict() != Some(Verdict::Replace) => {
                return Task::Follow;
            }
            Local::Outdated | Local::Unknown if is_needed => {
                return waits("waiting until the primary accepts writes");
            }
            Local::Outdated if own.kept && !released => {
                return keep("it may have rows that the primary lacks");
            }
            Local::Unknown if !released => return keep("it is not a replica of the primary"),
            _ => {}
        }

        match own.complete_until {
            Some(_) => Task::Ask(DatabaseReport::Discarded { lineage: log.lineage }),
            None if local == Local::Absent => Task::Follow,
            None => Task::Delete,
        }
    }

    /// Returns what happens to a standby's database that can never catch up. Returns `None` for all
    /// others.
    pub(crate) fn verdict(&self) -> Option<Verdict> {
        self.replication()?.detached().filter(|standby| *standby == self.here)?;
        let keep = |why: &str| {
            Verdict::Keep(self.way_out(&format!("the database here cannot catch up, and {why}")))
        };
        if self.seen.hopeless && self.seen.sample.is_none() {
            return Some(keep("cannot be compared with the primary, because it gives no metrics"));
        }

        let end = self.seen.stuck_at()?;
        let measuring = &self.wanted.measuring;
        Some(
            match measuring.stuck_at(end).and_then(|stuck| Some((stuck.contained?, stuck.proofs))) {
                None => Verdict::Pending,
                Some((false, _)) => keep("may have rows that the primary lacks"),
                Some((true, ..=Stuck::MAX_COPIES)) => Verdict::Replace,
                Some((true, _)) => keep(
                    "earlier copies could not either; the primary needs a larger wal_keep_size",
                ),
            },
        )
    }

    /// Returns the pod that has run without PostgreSQL for too long. If PostgreSQL dies while
    /// CloudNativePG restarts it, the operator waits for the whole `startDelay`, an hour by
    /// default.
    pub(crate) fn stalled_instance<'p>(&self, pods: &'p [ObservedPod]) -> Option<&'p str> {
        let primary =
            &self.live.as_ref().filter(|_| self.seen.needs_restart)?["status"]["currentPrimary"];
        let pod = pods.iter().find(|pod| *primary == *pod.name && !pod.terminating)?;
        Some(&pod.name)
    }

    fn way_out(&self, problem: &str) -> String {
        let (workload, here) = (&self.copy.workload, self.here);
        format!(
            "{problem}; save what you need, then run \"verbund delete data {workload} --cluster {here}\" to copy it again"
        )
    }

    /// Returns the reason if the `Cluster` must not be applied yet.
    pub(crate) fn lacks(&self) -> Option<String> {
        let Some(log) = self.replication() else {
            return (!self.is_primary())
                .then(|| "waiting until the primary accepts writes".to_owned());
        };
        if self.is_primary() {
            // Before the promotion, apply the Cluster only to change the old primary's address.
            let must_change = self.followed().is_some_and(|old| self.has_stale_host(old));
            return (self.is_behind() && !must_change).then(|| self.awaited_rows());
        }
        if log.address(&log.primary).is_none() || (self.live.is_none() && !log.serving) {
            return Some("waiting for the address of the primary".to_owned());
        }
        // A new Cluster would use the volumes of the old one.
        let is_clear = self.seen.claims == Some(0) && log.complete_until(self.here).is_none();
        (self.live.is_none() && !is_clear)
            .then(|| "waiting until the volumes of an earlier database are deleted".to_owned())
    }

    /// Returns true until the new primary of a move has replayed the last rows of the old one. A
    /// promotion ends the replication, so they must arrive first.
    fn is_behind(&self) -> bool {
        let end = self.promotion_token().and_then(sample::end_of).filter(|_| !self.is_promoted());
        end.is_some_and(|end| self.seen.sample.is_none_or(|sample| sample.position <= end))
    }

    fn awaited_rows(&self) -> String {
        let (workload, here) = (&self.copy.workload, self.here);
        match self.followed().filter(|old| self.is_distrusted(old)) {
            None => "waiting for the last rows of the old primary".to_owned(),
            Some(old) => format!(
                "waiting for the last rows of {old}, whose site is excluded or suspended; missing rows arrive \
                 only when the site is resumed. To start without them, run \"verbund failover {workload} --to {here} --accept data-loss\""
            ),
        }
    }

    fn promotion_token(&self) -> Option<&'a str> {
        self.replication().filter(|_| self.is_primary())?.promotion_token()
    }
}

/// Returns true if a database in a workload's namespace could acknowledge rows after another one
/// was promoted (data.md 1).
pub(crate) fn needs_lease(observed: &ObservedCopy, database: Option<&Database<'_>>) -> bool {
    let mut clusters = observed.objects.iter().filter(|(key, _)| key.kind.group == Postgres::GROUP);
    // A person could fail over to a third database, while the primary and its standby are cut off
    // together.
    let has_third = |log: &Replication| {
        let mut others = log
            .copies
            .iter()
            .filter(|(name, _)| **name != log.primary && log.standby.as_ref() != Some(name));
        others.any(|(_, copy)| copy.complete_until.is_some())
    };

    clusters.any(|(_, object)| commits::acknowledges_alone(&object.live))
        || database.is_some_and(|one| one.is_promoted() && one.replication().is_some_and(has_third))
}

/// Returns true if the next step of a copy waits for a sample: it is starting, stopping, or its
/// standby is joining.
#[must_use]
pub fn needs_frequent_samples(copy: &DesiredCopy, seen: &Seen) -> bool {
    let Some(wanted) = &copy.database else { return false };
    let joins = |log: &Replication| {
        wanted.synchronous && matches!(log.state, ReplicaState::Streaming | ReplicaState::Joining)
    };
    match copy.role {
        DesiredRole::Active => {
            !seen.sample.is_some_and(|sample| sample.writable)
                || wanted.replication.as_ref().is_some_and(joins)
        }
        DesiredRole::Stopping => true,
        DesiredRole::Standby => {
            let follows = wanted.replication.as_ref().is_some_and(|log| log.follower().is_some());
            follows && wanted.measuring.doubts_standby()
        }
        DesiredRole::Gone { .. } => false,
    }
}

/// Returns true while the operator promotes or demotes the database of a copy.
#[must_use]
pub fn waits_for_operator(copy: &DesiredCopy) -> bool {
    let log = copy.database.as_ref().and_then(|wanted| wanted.replication.as_ref());
    log.is_some_and(|log| match copy.role {
        DesiredRole::Active => !log.serving,
        DesiredRole::Stopping if files::await_final_pass(copy) => false,
        DesiredRole::Stopping => log.serving && log.follower().is_some() && log.heir().is_none(),
        DesiredRole::Standby | DesiredRole::Gone { .. } => false,
    })
}

#[cfg(test)]
mod tests;
