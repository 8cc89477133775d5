//! Outages: the times in which no copy of a workload was known to be ready
//! (architecture/outages.md).

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{KeyOwner, Millis, Waiting};
use crate::id::{ClusterName, KeyId, OrgName, SiteName, TicketName, UserId, WorkloadName};

/// A time in which no copy of a workload was known to be ready.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "OutageDocument")]
pub struct Outage {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Log index of the entry that showed the outage first.
    pub number: u64,
    /// Name of the organisation that ran the workload.
    pub organisation: OrgName,
    /// Name of the cluster where it ran.
    pub cluster: ClusterName,
    /// The workload's RTO at that time, in seconds. 0 if it had none.
    pub rto: u32,
    /// The workload's RPO at that time, in seconds.
    pub rpo: u32,
    /// The most serious cause.
    pub cause: OutageCause,
    /// The earliest time at which users may have got no answer, in milliseconds since 1970.
    pub began: Millis,
    /// Whether `began` was observed. Otherwise the outage may have begun earlier.
    pub is_begin_known: bool,
    /// Time at which a copy was ready again, in milliseconds since 1970. `null` while the outage
    /// lasts.
    pub ended: Option<Millis>,
    /// Name of the change under which another copy started. `null` if none did.
    pub change: Option<TicketName>,
    /// The rows that the database lacks afterwards. `null` if Verbund copies no database.
    pub rows: Option<Missing>,
    /// The files that the volumes lack afterwards. `null` if Verbund copies no files. After an
    /// exclusion, it also stands for copied Secrets and ConfigMaps.
    pub files: Option<Missing>,
    /// Whether volumes that Verbund does not copy stayed behind.
    pub left_volumes: bool,
    /// The log entries about the outage, the oldest first.
    pub steps: Vec<OutageStep>,
    /// Number of steps that were left out in the middle of a long list.
    pub omitted: u32,
}

/// The reason why a workload was not available.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum OutageCause {
    /// The voters found the site lost.
    SiteLost {
        /// Name of the site.
        site: SiteName,
    },
    /// The coordinators excluded the site.
    Excluded {
        /// Name of the site.
        site: SiteName,
    },
    /// The voters received no renewals of the cluster's lease, and ended it.
    LeaseEnded,
    /// The agent did not reach a majority of the voters, and stopped the copy.
    NoLease,
    /// The agent reported that the copy was no longer ready.
    NotReady,
    /// The copy was not ready after a new version or secret. Its old pods may have answered.
    Rollout,
    /// The owner started a drill.
    Drill,
    /// The owner moved the workload.
    Move,
    /// The workload's place no longer met its requirements.
    Rules,
}

impl Outage {
    /// Returns true if the data comes from an excluded site. Then nobody knows what is missing,
    /// whatever an earlier release has recorded.
    #[must_use]
    pub const fn has_suspect_data(&self) -> bool {
        matches!(self.cause, OutageCause::Excluded { .. })
    }

    /// How long a rollout may take, and how long after a change it may begin.
    pub const ROLLOUT: Millis = 60_000;

    /// Returns true if this is only the usual pause of a rollout. It is deleted when it ends.
    #[must_use]
    pub fn is_brief_rollout(&self, now: Millis) -> bool {
        self.cause == OutageCause::Rollout
            && self.ended.unwrap_or(now) < self.began.saturating_add(Self::ROLLOUT)
    }
}

impl OutageCause {
    /// Returns true if only the readiness of pods shows the outage, so that some may have answered.
    #[must_use]
    pub const fn is_about_pods(&self) -> bool {
        matches!(self, Self::NotReady | Self::Rollout)
    }

    /// Returns true if the workload stopped only in order to move.
    #[must_use]
    pub const fn is_planned(&self) -> bool {
        matches!(self, Self::Drill | Self::Move | Self::Rules)
    }
}

/// The acknowledged data that a workload lacks after an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "MissingData")]
pub enum Missing {
    /// No data is missing.
    Nothing,
    /// Data from this time on may be missing, in milliseconds since 1970.
    Since(Millis),
    /// The standby kept up within a few seconds, but commits did not wait for it.
    LastSeconds,
    /// Any data may be missing.
    Unknown,
}

/// A log entry about an outage. One entry can make several steps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct OutageStep {
    /// Log index of the entry.
    pub index: u64,
    /// Time of the entry, in milliseconds since 1970.
    pub at: Millis,
    /// The event that the entry recorded.
    pub event: OutageEvent,
    /// The author of a decision. `null` for all other steps.
    pub by: Option<Decider>,
}

/// The person or job that made a decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Decider {
    /// Id of the key that signed the decision.
    pub key: KeyId,
    /// Owner of the key at that time.
    pub owner: KeyOwner,
    /// Pseudonym of the person or job that had signed in. `null` for a registered key.
    pub subject: Option<UserId>,
}

/// An event during an outage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum OutageEvent {
    /// The voters found this site lost.
    SiteLost(SiteName),
    /// The voters found that this site has returned.
    SiteReturned(SiteName),
    /// The exclusion of this site was recorded.
    Excluded(SiteName),
    /// The voters ended the lease of this cluster.
    LeaseEnded(ClusterName),
    /// An agent reported that it had stopped its copy, because it held no lease.
    NoLease {
        /// Name of the cluster.
        cluster: ClusterName,
        /// Time at which the lease was over, in milliseconds since 1970.
        since: Millis,
    },
    /// An agent reported that its copy is not ready.
    NotReady {
        /// Name of the cluster.
        cluster: ClusterName,
        /// The beginning of the agent's reason.
        reason: String,
    },
    /// The workload began to wait.
    Waiting(Waiting),
    /// The owner ordered a failover.
    FailoverOrdered,
    /// The owner ordered a move, or applied a document that needs one.
    MoveOrdered,
    /// The owner started a drill.
    DrillOrdered,
    /// The copy in this cluster was told to stop.
    Stopping(ClusterName),
    /// An agent or a person confirmed that the copy in this cluster has stopped.
    Stopped(ClusterName),
    /// A copy in this cluster was told to start.
    Started(ClusterName),
    /// The agent of this cluster reported its copy as ready.
    Ready(ClusterName),
}

/// An agent's report that it has stopped an exclusive copy, because it held no lease. Without a
/// quorum, the report arrives long afterwards.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LeaseLoss {
    /// Time at which the lease was over, in milliseconds since 1970.
    pub since: Millis,
    /// Whether the agent saw the lease end. An agent that has started without one did not.
    pub is_observed: bool,
}
