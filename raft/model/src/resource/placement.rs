//! Where workloads run, and the findings that make them move.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Der, LeaseLoss, Millis};
use crate::id::{ClusterName, NodeId, OrgName, SiteName, TicketName, WorkloadName};

/// The role of a workload's copy.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum CopyRole {
    /// The copy serves users.
    Active,
    /// A place is reserved for the copy.
    Standby,
    /// The copy is being stopped. It counts as running until there is proof that it has stopped.
    Stopping,
}

/// The state of a copy, as reported by its agent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum CopyPhase {
    /// The agent has not reported anything yet.
    Pending,
    /// The copy was applied, but is not ready yet.
    Starting {
        /// Condition for which the copy is waiting.
        reason: String,
    },
    /// The copy is running.
    Ready,
    /// The copy cannot start.
    Failed {
        /// Reason why it cannot start.
        reason: String,
    },
}

/// An agent's report about one copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CopyReport {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Epoch of the copy.
    pub epoch: u64,
    /// State of the copy.
    pub phase: CopyPhase,
    /// A stop for lack of a lease since the last report. Needs log format 8.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "super::some")]
    #[schemars(with = "LeaseLoss")]
    pub lease_loss: Option<LeaseLoss>,
}

/// A workload's copy in one cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PlacedCopy {
    /// Name of the cluster.
    pub cluster: ClusterName,
    /// Role of the copy.
    pub role: CopyRole,
    /// Epoch that the copy got with its activation. 0 for a standby that was never active.
    pub epoch: u64,
    /// Lease generation under which the copy of an exclusive workload runs. 0 for other copies.
    pub generation: u64,
    /// Time at which the copy got its role, in milliseconds since 1970.
    pub since: Millis,
    /// State of the copy, as reported by its agent.
    pub phase: CopyPhase,
}

/// A reason why a workload has too few active copies, or a copy in the wrong place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Waiting {
    /// No cluster fits. `verbund why` shows the reasons.
    NotPlaceable,
    /// An old copy may still be running. The workload waits for a receipt of the agent, a verdict
    /// that the lease has ended, or the confirmation of a person.
    Fence {
        /// Name of the old copy's cluster.
        cluster: ClusterName,
    },
    /// A person must decide about the failover.
    Person,
    /// More urgent workloads are planned first.
    Turn,
    /// The workload is running, but should move to another cluster. It moves when its maintenance
    /// windows open.
    Window,
    /// The active copy is lost, and the workload waits for its return before it fails over
    /// (`data.wait`).
    Return {
        /// Time of the failover, in milliseconds since 1970.
        until: Millis,
    },
    /// The active copy is lost, and the standby has not yet reported how old its files are.
    Files,
}

/// The cause of a placement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Cause {
    /// The Softwarebetreiber applied the workload.
    Applied,
    /// A verdict stated that a site is lost or a lease has ended.
    Verdict {
        /// Log index of the verdict.
        index: u64,
    },
    /// A person requested a failover.
    Failover,
    /// A person requested a planned move.
    Relocate,
    /// A person requested the return to the previous cluster.
    Failback,
    /// A person requested a drill.
    Drill,
    /// A receipt, a person's confirmation or the return of a site allowed the workload to continue.
    Released,
    /// A place became available for a workload that was waiting.
    Room,
    /// Evidence of the cluster or site expired.
    EvidenceExpired,
    /// The workload's cluster was removed.
    ClusterRemoved,
    /// The workload's place no longer meets every rule. For example, a consent was withdrawn, an
    /// exception ended, or a site was suspended.
    Misplaced,
    /// The workload's site was excluded. Its reports no longer count.
    Excluded,
}

/// The placement of a workload in clusters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "PlacementDocument")]
pub struct Placement {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Last epoch of the workload. It only rises (I6).
    pub epoch: u64,
    /// Copies of the workload, ordered by cluster name.
    pub copies: Vec<PlacedCopy>,
    /// Reason why the workload has too few active copies, or a copy in the wrong place. `null` if
    /// there is none.
    pub waiting: Option<Waiting>,
    /// Name of the cluster to which a person wants to move the workload. `null` if there is no such
    /// request.
    pub target: Option<ClusterName>,
    /// Cause of this placement.
    pub cause: Cause,
    /// Name of the cluster where the workload was active before its last move, as the target of a
    /// failback. `null` if it never moved.
    pub home: Option<ClusterName>,
    /// Name of the change under which the workload last moved (Rahmenwerk 5.3.4).
    pub change: TicketName,
}

/// A fact that a voter states with its signature.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
#[schemars(rename = "VotersFinding")]
pub enum VoterFinding {
    /// The lease of a cluster has ended.
    LeaseEnded {
        /// Name of the cluster.
        cluster: ClusterName,
        /// Lease generation that has ended.
        generation: u64,
    },
    /// The voter has received nothing from a site for too long.
    Unreachable {
        /// Name of the site.
        site: SiteName,
        /// Number of the site's presence, which ends with this finding.
        presence: u64,
    },
    /// The voter receives messages from a lost site again.
    Returned {
        /// Name of the site.
        site: SiteName,
        /// Number of the site's absence, which ends with this finding.
        presence: u64,
    },
    /// A node has stalled, or follows the log again. This only decides who votes, and is not listed
    /// among the verdicts. Needs log format 8.
    NodeProgress {
        /// Id of the node.
        node: NodeId,
        /// Number of earlier verdicts about the node.
        number: u64,
        /// Whether the node is silent or appends nothing.
        stalled: bool,
    },
}

/// The id of a set of voters. It is the log id of the entry that last changed the voters.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct MembershipId {
    /// Raft term of the leader that proposed the entry.
    pub term: u64,
    /// Id of that leader.
    pub node: u64,
    /// Log index of the entry.
    pub index: u64,
}

/// A voter's signature for a finding.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SignedFinding {
    /// Id of the voter.
    pub node: NodeId,
    /// Set of voters in force when the voter signed.
    pub membership: MembershipId,
    /// Raw signature `r ‖ s` with the smaller `s`, by the node's registered key. It covers the
    /// finding, the membership, and the federation with its generation.
    pub signature: Der,
}

/// A finding that a majority of voters has signed and the log has recorded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Verdict {
    /// Log index of the verdict, which identifies it.
    pub index: u64,
    /// The fact that the voters stated.
    pub finding: VoterFinding,
    /// The voters who stated it, with their signatures.
    pub by: Vec<SignedFinding>,
    /// Affected workloads that have not been planned yet, the most urgent first.
    pub remaining: Vec<WorkloadName>,
}

/// A problem of a workload that its Softwarebetreiber must know of, such as an impaired or lost
/// cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Incident {
    /// Name of the incident.
    pub name: TicketName,
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Name of the organisation that runs the workload.
    pub organisation: OrgName,
    /// Name of the affected cluster.
    pub cluster: ClusterName,
    /// Description of the problem.
    pub reason: String,
    /// Decision about a failover for which the workload waits. `null` if it waits for none.
    pub awaits: Option<AwaitedDecision>,
    /// Whether the problem is over, or a person has closed the incident.
    pub resolved: bool,
}

/// A decision about a failover that a person must make, because the workload has `failover: ask`,
/// or because its standby may lack rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AwaitedDecision {
    /// Time since which the decision is awaited, in milliseconds since 1970.
    pub since: Millis,
    /// Seconds of recent writes that the failover may lose, as set in the workload's RPO. 0 if the
    /// operator allows no loss.
    pub rpo: u32,
}
