//! Recovery after the permanent loss of a quorum: where the log of each node ends, and from which
//! log the next federation generation is founded.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Der, Millis};
use crate::id::{FederationId, Hash, NodeId, SiteName};

/// The end of a node's log, as stated by the node. All entries in the log count, whether committed
/// or not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LogEnd {
    /// Id of the federation.
    pub federation: FederationId,
    /// Generation of the federation.
    pub generation: u32,
    /// Name of the node's site.
    pub site: SiteName,
    /// Id of the node.
    pub node: NodeId,
    /// Raft term of the last entry.
    pub term: u64,
    /// Id of the leader that wrote the last entry.
    pub leader: NodeId,
    /// Log index of the last entry.
    pub index: u64,
    /// Hash of the audit log after the last entry.
    pub chain: Hash,
    /// Hash of the state after the last entry.
    pub state: Hash,
    /// Time of the signature by the node's own clock, in milliseconds since 1970.
    pub at: Millis,
}

impl LogEnd {
    /// Returns the value by which logs compare, as in Raft. The one with the greater value has
    /// every entry that either node may have committed. A later term counts more than a greater
    /// length.
    #[must_use]
    pub const fn reach(&self) -> (u64, NodeId, u64) {
        (self.term, self.leader, self.index)
    }
}

/// The end of a log, with the signature of its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SignedLogEnd {
    /// The signed end of the log.
    pub end: LogEnd,
    /// Raw signature `r ‖ s` with the smaller `s`, by the node's registered key. It covers
    /// `PAE("application/vnd.verbund.log-end.v1+json", end)`, with the end in JSON.
    pub signature: Der,
}

/// The reason why a recovery need not wait for an absent node.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase")]
pub enum Absence {
    /// The node's disk is known to be destroyed.
    Destroyed,
    /// The node may still exist, and continue the old generation together with others. The
    /// coordinators accept this risk.
    ForkRiskAccepted,
}

/// A node that does not answer during a recovery.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AbsentNode {
    /// Id of the node.
    pub node: NodeId,
    /// Name of the node's site.
    pub site: SiteName,
    /// Reason why the recovery need not wait for the node.
    pub absence: Absence,
    /// Highest log index for which the others have seen a head signed by this node. Entries after
    /// the end of the survivor's log are lost. `null` if the others have seen no head.
    pub seen: Option<u64>,
}

/// The order to found the next generation of the federation from the log of one surviving node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Recovery {
    /// Id of the surviving node. It must be one of the nodes in `ends`, and no other log may reach
    /// further.
    pub survivor: NodeId,
    /// The ends of the logs of all nodes that answered.
    pub ends: Vec<SignedLogEnd>,
    /// The nodes that did not answer. All absent voters must be listed.
    pub absent: Vec<AbsentNode>,
    /// Reason for the recovery, 1 to 1,000 characters.
    pub reason: String,
}

impl Recovery {
    /// Returns where the survivor's log ends. `None` if the recovery is malformed.
    #[must_use]
    pub fn survivors_end(&self) -> Option<&LogEnd> {
        self.ends.iter().map(|signed| &signed.end).find(|end| end.node == self.survivor)
    }

    /// Returns the survivor's id in the generation after `generation`: the first one that is
    /// assigned there.
    #[must_use]
    pub const fn founder(generation: u32) -> NodeId {
        NodeId::mint(generation.saturating_add(1), 1)
    }
}
