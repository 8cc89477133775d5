//! The only module that uses openraft's types directly, so that an update of openraft affects
//! nothing else.

pub(crate) mod codec;
pub(crate) mod config;
pub(crate) mod image;
pub(crate) mod log;
pub(crate) mod machine;
pub(crate) mod network;
pub(crate) mod payload;
pub(crate) mod purge;
pub(crate) mod stream;
#[cfg(feature = "tamper")]
mod tamper;
pub(crate) mod wire;

use openraft::type_config::alias;
use serde::{Deserialize, Serialize};
use verbund_model::Outcome;

pub(crate) use payload::{Body, Command, Payload};

openraft::declare_raft_types!(
    /// The types of this federation's log.
    pub(crate) Types:
        D = Command,
        R = Reply,
        NodeId = u64,
        Node = (),
        Payload = Payload,
        AsyncRuntime = openraft_rt_tokio::TokioRuntime,
);

/// The result of an applied entry, for the client that wrote it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Reply {
    /// `None` for an entry without an envelope.
    pub(crate) outcome: Option<Outcome>,
}

pub(crate) type Raft = openraft::Raft<Types, machine::Machine>;
pub(crate) type LogId = alias::LogIdOf<Types>;
pub(crate) type Vote = alias::VoteOf<Types>;
pub(crate) type Entry = alias::EntryOf<Types>;
pub(crate) type Membership = openraft::Membership<u64, ()>;
pub(crate) type StoredMembership = alias::StoredMembershipOf<Types>;
pub(crate) type SnapshotMeta = alias::SnapshotMetaOf<Types>;
/// The state at one position of the log. Copying it is cheap. openraft passes it around, so it is
/// shared.
pub(crate) type Snapshot = alias::SnapshotOf<Types, std::sync::Arc<verbund_machine::State>>;
/// The results of `client_write_many`, in the order of the writes.
pub(crate) type WriteResults = openraft::base::BoxStream<
    'static,
    Result<openraft::raft::WriteResult<Types>, openraft::errors::Fatal<Types>>,
>;
pub(crate) type AppendEntries = openraft::raft::AppendEntriesRequest<Types>;

/// Returns the leader or candidate of a vote.
pub(crate) fn node_of(vote: &Vote) -> u64 {
    vote.leader_id.node_id
}

/// Converts a membership to the state machine's type.
pub(crate) fn to_machine(membership: &Membership) -> verbund_machine::Membership {
    use verbund_model::NodeId;
    verbund_machine::Membership {
        configs: membership
            .get_joint_config()
            .iter()
            .map(|set| set.iter().copied().map(NodeId).collect())
            .collect(),
        learners: membership.non_write_voter_ids().map(NodeId).collect(),
    }
}

/// Converts a log id to the state machine's type.
pub(crate) fn log_id_to_machine(id: &LogId) -> verbund_machine::LogId {
    verbund_machine::LogId { term: id.leader_id.term, node: id.leader_id.node_id, index: id.index }
}
