//! The rule by which a leader may answer a follower's read without asking a quorum: every majority
//! must include one of the two.
//!
//! A read must see every write that was acknowledged before it. A leader alone cannot know whether
//! there is a newer leader, so Raft makes it ask a quorum (read index, Raft 6.4). But the follower
//! that asks is a voter too, and sends the vote that it held *after* its reader came. Assume that
//! this is the leader's own vote, and that every majority includes one of the two. Then no newer
//! leader was elected before the read, because one of them would have voted for it. So the leader
//! knows every acknowledged write, once it has committed an entry of its own term. With three or
//! four voters, reads at followers never need the other voters.
//!
//! A follower that lies about its vote only misleads its own readers, to whom it could send any
//! answer anyway.

use openraft::RaftState;
use verbund_model::NodeId;

use crate::consensus::raft::{LogId, Types, Vote};

/// The part of Raft's state on which the answer depends.
#[derive(Clone, Debug)]
pub(super) struct Standing {
    vote: Vote,
    /// The last entry that the node knows to be committed.
    committed: Option<LogId>,
    /// The voters of the current membership, or of both during a change.
    voters: Vec<Vec<u64>>,
}

impl Standing {
    pub(super) fn of(raft: &RaftState<Types>) -> Self {
        let configs = raft.membership_state.effective().membership().get_joint_config();
        Self {
            vote: *raft.vote_ref(),
            committed: raft.local_committed().copied(),
            voters: configs.iter().map(|voters| voters.iter().copied().collect()).collect(),
        }
    }

    /// Returns the index that readers at `asker` must see, if node `me` can answer without a
    /// quorum. `asked` is the vote that the asker held after its readers came.
    pub(super) fn vouches(&self, me: NodeId, asker: NodeId, asked: &Vote) -> Option<u64> {
        let own = self.vote.leader_id;
        if !self.vote.committed || own.node_id != me.0 || asked.leader_id != own {
            return None;
        }
        let committed = self.committed.filter(|committed| committed.leader_id == own)?;
        let in_every_majority = |voters: &Vec<u64>| {
            let both = voters.iter().filter(|voter| **voter == me.0 || **voter == asker.0).count();
            both > 0 && 2 * both >= voters.len()
        };
        (!self.voters.is_empty() && self.voters.iter().all(in_every_majority))
            .then_some(committed.index)
    }
}

#[cfg(test)]
mod tests;
