//! The messages between holder, voters, agent and guard. The daemon in between forwards them
//! unchanged, many in one message. It does not rely on leases itself, so it needs neither a clock
//! nor a rule.

use serde::{Deserialize, Serialize};
use verbund_model::resource::MembershipId;
use verbund_model::{ClusterName, NodeId, WorkloadName};

use crate::number::{Epoch, Generation, Incarnation, Nonce};

/// A holder's request to renew its lease. Every voter gets the same one (rule 2).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Renewal {
    /// The receiver checks that the sender may speak for this cluster.
    pub cluster: ClusterName,
    pub generation: Generation,
    /// L, in milliseconds. The holder relies on the answers of a majority for this long.
    pub length: u64,
    /// Increases with each renewal of an incarnation.
    pub nonce: Nonce,
    /// The number that the log assigned to this start of the agent.
    pub incarnation: Incarnation,
}

/// A voter's grant of a renewal (rule 3).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Answer {
    /// An exact copy of the request.
    pub renewal: Renewal,
    /// The receiver checks that the answer came from this voter.
    pub voter: NodeId,
    /// The membership that is effective at the voter.
    pub membership: MembershipId,
}

/// Why a voter refuses a renewal.
#[derive(
    Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, thiserror::Error,
)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Refused {
    /// Rule 13.
    #[error(
        "this node may have lost its record of refused leases, so it grants none; replace it by a new node"
    )]
    Lost,
    /// Rule 4, first half. After a start, the voter also waits until it has applied all entries
    /// that it may have applied before.
    #[error(
        "renewals are answered from index {needed} on, but {applied} is applied here: ask again"
    )]
    Behind {
        /// The log index that must be applied.
        needed: u64,
        /// The last applied log index.
        applied: u64,
    },
    /// Rule 4, second half: the generation is closed or not yet opened in the state applied here.
    #[error("generation {asked} of the lease is not open here (open: {}): read the desired state again", open.map_or("none".to_owned(), |open| open.to_string()))]
    NotOpen { asked: Generation, open: Option<Generation> },
    /// Rule 5. This refusal is permanent.
    #[error("generation {generation} of the lease is refused for ever: wait for a new generation")]
    Ended { generation: Generation },
    /// Rule 2.
    #[error(
        "incarnation {asked} of the agent asks, but the newest is {newest}: only one agent may run for a cluster"
    )]
    Superseded { asked: Incarnation, newest: Incarnation },
    /// The registration of this incarnation is not applied here yet.
    #[error(
        "incarnation {asked} of the agent is not registered here yet (newest: {registered}): ask again"
    )]
    Unregistered { asked: Incarnation, registered: Incarnation },
    /// Rule 12.
    #[error(
        "a lease of {asked} ms was asked for, but at most {allowed} ms are granted: read the settings again"
    )]
    TooLong { asked: u64, allowed: u64 },
}

/// A guard's question to the agent: may this container run? (rule 10)
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Question {
    pub workload: WorkloadName,
    /// The epoch with which the container was started.
    pub epoch: Epoch,
    /// A random number that the guard chose at its start, so that it never accepts the grant of an
    /// earlier guard.
    pub guard: u64,
    /// Increases with each question of a guard.
    pub nonce: Nonce,
}

/// The agent's permission for a guard.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Grant {
    /// An exact copy of the request.
    pub question: Question,
    /// How long the container may run, in milliseconds **from the moment at which the guard sent
    /// the question**.
    pub remaining: u64,
}
