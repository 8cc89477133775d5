//! The changes of the Raft group's members that a follower accepts into its log.
//!
//! The answer depends only on the current membership, the proposed one and the state at `basis`. So
//! all nodes that have applied `basis` give the same answer, however much further they are. For
//! this, a leader waits until it has applied the membership that it changes: a basis from before
//! the last change of voters is refused, because it could bring back a removed voter.

use std::collections::BTreeSet;
use std::fmt;

use verbund_model::NodeId;
use verbund_model::resource::NodeStanding;

use crate::log::Membership;
use crate::state::State;

/// Sets of voters, formatted for messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Voters(pub Vec<BTreeSet<NodeId>>);

impl fmt::Display for Voters {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("[")?;
        for (i, set) in self.0.iter().enumerate() {
            let ids: Vec<String> = set.iter().map(ToString::to_string).collect();
            write!(f, "{}{{{}}}", if i == 0 { "" } else { ", " }, ids.join(" "))?;
        }
        f.write_str("]")
    }
}

/// Why a membership entry is refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VetError {
    /// This replica cannot decide yet.
    #[error(
        "the membership names basis {basis}, but only {applied} is applied here: hold it until then"
    )]
    BasisAhead { basis: u64, applied: u64 },
    /// The plan of that time is no longer known, or voters have changed since.
    #[error("the membership names basis {basis}, but wanted is {oldest} or later")]
    BasisTooOld {
        basis: u64,
        /// The lowest basis that would be accepted.
        oldest: u64,
    },
    #[error("the first membership must be the genesis node alone, {wanted}, but is {found}")]
    First { found: Voters, wanted: Voters },
    /// Neither the planned voters nor the end of a change in progress.
    #[error("from voters {current}, wanted are {wanted}, but proposed is {found}")]
    Voters { current: Voters, found: Voters, wanted: Voters },
    #[error("node {node} is to be a learner, but no such node was admitted")]
    UnknownNode { node: NodeId },
    #[error("node {node} is to be a learner, but was removed at index {removed}")]
    RemovedNode { node: NodeId, removed: u64 },
    #[error("node {node} is to be voter and learner at once")]
    VoterAndLearner { node: NodeId },
}

impl State {
    /// Checks whether `proposed` may follow `current`, the membership in effect at that position of
    /// the log, if the leader derived it from the state at `basis`. Allowed are:
    ///
    /// - the genesis node alone, as the first membership
    /// - the same voters with other learners
    /// - the joint step from the current voters to those planned at `basis`
    /// - the end of a joint step
    pub fn vet_membership(
        &self,
        current: &Membership,
        proposed: &Membership,
        basis: u64,
    ) -> Result<(), VetError> {
        if current.configs.is_empty() {
            return self.vet_first(proposed);
        }
        let applied = self.applied().index;
        if basis > applied {
            return Err(VetError::BasisAhead { basis, applied });
        }
        self.vet_voters(current, proposed, basis)?;
        self.vet_learners(current, proposed, basis)
    }

    fn vet_first(&self, proposed: &Membership) -> Result<(), VetError> {
        let genesis_node = BTreeSet::from([NodeId::mint(self.federation().value.generation, 1)]);
        let wanted = vec![genesis_node];
        if proposed.configs == wanted && proposed.learners.is_empty() {
            return Ok(());
        }
        Err(VetError::First { found: Voters(proposed.configs.clone()), wanted: Voters(wanted) })
    }

    fn vet_voters(
        &self,
        current: &Membership,
        proposed: &Membership,
        basis: u64,
    ) -> Result<(), VetError> {
        if proposed.configs == current.configs {
            return Ok(());
        }
        if let ([.., going_to], [only]) = (current.configs.as_slice(), proposed.configs.as_slice())
            && only == going_to
        {
            return Ok(());
        }

        let oldest = self.oldest_basis();
        let target = self.voter_target(basis).filter(|_| basis >= oldest);
        let target = target.ok_or(VetError::BasisTooOld { basis, oldest })?;
        // A change in progress may also be redirected: back to the old voters, or on to those of a
        // newer plan.
        let (Some(from), Some(going_to)) = (current.configs.first(), current.configs.last()) else {
            return Ok(()); // never: `current` has voters, or the first rule applied
        };

        let wanted = if current.configs.len() == 2 && from == target {
            vec![target.clone()]
        } else {
            vec![going_to.clone(), target.clone()]
        };
        if proposed.configs == wanted && target != going_to {
            return Ok(());
        }

        let wanted = if target == going_to { vec![target.clone()] } else { wanted };
        Err(VetError::Voters {
            current: Voters(current.configs.clone()),
            found: Voters(proposed.configs.clone()),
            wanted: Voters(wanted),
        })
    }

    fn oldest_basis(&self) -> u64 {
        let first_known = self.tables.targets.iter().next().map_or(0, |(index, _)| *index);
        self.membership().1.index.max(first_known)
    }

    fn vet_learners(
        &self,
        current: &Membership,
        proposed: &Membership,
        basis: u64,
    ) -> Result<(), VetError> {
        let voters = proposed.voters();
        for &node in &proposed.learners {
            if voters.contains(&node) {
                return Err(VetError::VoterAndLearner { node });
            }
            // A present learner may be leaving: learners are removed one entry at a time.
            if current.learners.contains(&node) {
                continue;
            }
            let known = self.node(&node).ok_or(VetError::UnknownNode { node })?;
            // A removed node is never changed again, so its version is the index of its removal.
            if known.value.standing == NodeStanding::Removed && known.version <= basis {
                return Err(VetError::RemovedNode { node, removed: known.version });
            }
        }
        Ok(())
    }
}
