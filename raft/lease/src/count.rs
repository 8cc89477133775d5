//! Counts statements. If there are enough of them, they are a verdict (rule 7).

use std::collections::BTreeSet;

use verbund_model::resource::{MembershipId, VoterFinding};
use verbund_model::{FederationId, NodeId};

use crate::membership::{Voters, majority};
use crate::statement::Statement;

/// The number of voters of a set that must make the same statement for a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum Strictness {
    /// More than half.
    #[default]
    Majority,
    /// One more than a majority in sets of five and more, such as four of five. A group of voters
    /// that grants a lease and one that ends it then have two voters in common. So a single lying
    /// voter cannot end a valid lease.
    ///
    /// If two voters are lost, a verdict has to wait until one is replaced, or until a user
    /// decides. Smaller sets need only a majority, because they cannot tolerate both a loss and a
    /// lying voter.
    OneLiar,
}

impl Strictness {
    /// Returns how many voters of a set of `size` are needed.
    #[must_use]
    pub const fn needed(self, size: usize) -> usize {
        match self {
            Self::OneLiar if size >= 5 => majority(size) + 1,
            Self::Majority | Self::OneLiar => majority(size),
        }
    }
}

/// The values that statements must match at the log index of their verdict. Only then do they
/// count.
#[derive(Clone, Copy, Debug)]
pub struct Demand<'a> {
    pub federation: FederationId,
    pub federation_generation: u32,
    /// The finding, with the current generation or presence.
    pub finding: &'a VoterFinding,
    /// The current membership.
    pub membership: MembershipId,
    pub voters: &'a Voters,
    pub strictness: Strictness,
}

/// Why statements are not a verdict.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CountError {
    #[error("the statement of node {node} is of another federation or of another generation of it")]
    Federation { node: NodeId },
    #[error(
        "the statement of node {node} is of something else, or of another generation or presence than the current one"
    )]
    Finding { node: NodeId },
    /// A membership with the same voters but another log id does not count either (rule 7).
    #[error(
        "the statement of node {node} was made under the membership of index {named}, but in force is that of {in_force}"
    )]
    Membership { node: NodeId, named: u64, in_force: u64 },
    #[error("node {node} made a statement, but is no voter")]
    NoVoter { node: NodeId },
    #[error("there are two statements of node {node}")]
    Twice { node: NodeId },
    #[error("{found} of {size} voters made the statement, but {needed} are needed")]
    TooFew {
        /// The number of statements in the first set that has too few.
        found: usize,
        size: usize,
        needed: usize,
    },
}

/// Checks that `statements` are a verdict. The caller has **already verified** their signatures
/// against the keys registered for their nodes.
///
/// Fails if there are too few. Also fails if any statement does not match, with an error that names
/// the first such statement.
pub fn count<'a>(
    statements: impl IntoIterator<Item = &'a Statement>,
    demand: &Demand<'_>,
) -> Result<(), CountError> {
    let mut nodes = BTreeSet::new();
    for statement in statements {
        let node = statement.node;
        if statement.federation != demand.federation
            || statement.federation_generation != demand.federation_generation
        {
            return Err(CountError::Federation { node });
        }
        if statement.finding != *demand.finding {
            return Err(CountError::Finding { node });
        }
        if statement.membership != demand.membership {
            let (named, in_force) = (statement.membership.index, demand.membership.index);
            return Err(CountError::Membership { node, named, in_force });
        }
        if !demand.voters.contains(node) {
            return Err(CountError::NoVoter { node });
        }
        if !nodes.insert(node) {
            return Err(CountError::Twice { node });
        }
    }

    enough(&nodes, demand)
}

fn enough(nodes: &BTreeSet<NodeId>, demand: &Demand<'_>) -> Result<(), CountError> {
    if demand.voters.configs.is_empty() {
        return Err(CountError::TooFew { found: 0, size: 0, needed: 1 });
    }
    for set in &demand.voters.configs {
        let (found, size) = (set.intersection(nodes).count(), set.len());
        let needed = demand.strictness.needed(size);
        if found < needed {
            return Err(CountError::TooFew { found, size, needed });
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
