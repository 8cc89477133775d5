//! The planner's requests and answers: a placement, and the reasons for it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::resource::{Cause, CopyRole, Millis, Placement};
use verbund_model::{ClusterName, SiteName, TicketName, WorkloadName};

use crate::reason::Reason;
use crate::rule::Rule;

/// A request to plan a workload. The caller has proven its cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    pub workload: WorkloadName,
    pub cause: Cause,
    /// The log's time at the entry.
    pub now: Millis,
    /// The place that a person wants, for the causes failover, relocate, failback and drill.
    pub target: Option<ClusterName>,
    /// The change ticket for a move. An unchanged placement keeps its old one.
    pub change: TicketName,
    /// If true, running copies that should move stay until their maintenance windows open. This
    /// does not delay moves that a person asks for, lost copies, or copies that must leave.
    pub held: bool,
}

/// The result of planning a workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Plan {
    /// The new placement of the workload. If nothing changes, it is exactly the present one.
    pub placement: Placement,
    /// Whether the placement differs from the present one.
    pub changed: bool,
    /// Reasons for the placement.
    pub report: Report,
}

/// The reasons for a workload's placement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Report {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Reason why a person's request cannot be carried out. The placement then stays as it is.
    /// `null` if the request can be carried out, or there was none.
    pub refused: Option<Refused>,
    /// Chosen places with their scores.
    pub choices: Vec<Choice>,
    /// Copies that the workload still lacks.
    pub lacks: Vec<Lack>,
    /// Role of the copy for which the clusters were checked.
    pub sought: CopyRole,
    /// Result of every rule for each cluster, ordered by cluster name. Empty if the reasons for
    /// each cluster were not requested.
    pub clusters: Vec<ClusterReport>,
}

/// A reason why a person's request cannot be carried out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Refused {
    /// The workload does not exist.
    UnknownWorkload,
    /// The cluster does not exist.
    UnknownCluster {
        /// Name in the request.
        cluster: ClusterName,
    },
    /// The cluster is not suitable.
    Unfit {
        /// Name of the cluster.
        cluster: ClusterName,
        /// All reasons why it is not suitable.
        reasons: Vec<Reason>,
    },
    /// The workload is already active in this cluster.
    AlreadyThere {
        /// Name of the cluster.
        cluster: ClusterName,
    },
    /// No other cluster is suitable.
    NoPlace,
    /// A drill needs a suitable standby, and the workload has none.
    NoStandby,
    /// The workload never moved, so it cannot return to a previous cluster.
    NoHome,
    /// The workload has no active copy that could move.
    NotActive,
    /// The request does not name a target cluster.
    NoTarget,
    /// The cluster does not have the workload's database.
    LacksData {
        /// Name of the cluster.
        cluster: ClusterName,
    },
    /// The cluster does not have a current copy of the workload's files and Secrets.
    LacksFiles {
        /// Name of the cluster.
        cluster: ClusterName,
    },
    /// The workload's data comes from an excluded or suspended site, so only a failover moves it.
    SuspectData {
        /// Name of the cluster at that site.
        cluster: ClusterName,
    },
    /// The workload's database is closed to other sites after an exclusion.
    ClosedDatabase,
}

/// A copy that a workload lacks after planning.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase")]
pub enum Lack {
    /// The workload has too few active copies.
    Active,
    /// The workload has no standby.
    Standby,
}

/// A chosen place for a copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Choice {
    /// Name of the cluster.
    pub cluster: ClusterName,
    /// Role of the copy.
    pub role: CopyRole,
    /// Score of the place.
    pub score: Score,
}

/// The score of a place. Each part is between 0 and 1000, and more is better.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Score {
    /// Higher if the organisation of the site has no other copy of the workload, and if more of the
    /// site's capacity is free.
    pub spread: u32,
    /// Share of the cluster's capacity that stays free after the loss of any one other site.
    pub headroom: u32,
    /// Higher if the place is closer to the other copies, to the previous place, or to the
    /// organisation's sites.
    pub locality: u32,
    /// Higher if the price is lower.
    pub price: u32,
    /// Higher if the place is already reserved, or if the workload is or was at this site.
    pub stability: u32,
    /// Weighted sum of all parts.
    pub total: u32,
}

/// The result of every rule for one cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClusterReport {
    /// Name of the cluster.
    pub cluster: ClusterName,
    /// Name of the cluster's site.
    pub site: SiteName,
    /// Role of the workload's copy in this cluster. `null` if there is none.
    pub holds: Option<CopyRole>,
    /// Result of each rule, in the order in which the rules are checked.
    pub tried: Vec<Tried>,
    /// Score of the cluster. `null` if the cluster is not suitable.
    pub score: Option<Score>,
}

/// The result of one rule for a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Tried {
    /// The checked rule.
    pub rule: Rule,
    /// Id of the standard on which the rule is based.
    pub standard: String,
    /// Reasons why the cluster does not meet the rule. Empty if it does.
    pub reasons: Vec<Reason>,
}

impl ClusterReport {
    /// Returns true if every rule is satisfied.
    #[must_use]
    pub fn fits(&self) -> bool {
        self.tried.iter().all(|tried| tried.reasons.is_empty())
    }
}
