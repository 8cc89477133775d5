//! The steps to end a lease, and the reasons why it cannot end yet.

use serde::{Deserialize, Serialize};
use verbund_model::ClusterName;

use crate::Tick;
use crate::number::Generation;
use crate::statement::Statement;

/// A voter stores this before it states that a lease has ended. It never answers this generation or
/// an earlier one again.
///
/// If a cluster is removed and registered again, its generations must continue from the last one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Refusal {
    pub cluster: ClusterName,
    pub generation: Generation,
}

/// The refusals that a starting voter has found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Memory {
    /// All of them. The list is empty for a new node.
    Intact(Vec<Refusal>),
    /// Some may be missing, for instance after a lost disk or a restored backup. The node does not
    /// grant leases or sign statements, and must be replaced (rule 13).
    Lost,
}

/// The next step to end a lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Closing {
    /// Make this durable, then call [`crate::Voter::persisted`]. If that fails, end the process.
    MustPersist(Refusal),
    /// Sign and send this.
    Statement(Statement),
}

/// Why a voter does not state that a lease has ended.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
pub enum CannotClose {
    /// Rule 13.
    #[error(
        "this node may have lost its record of refused leases, so it confirms nothing; replace it by a new node"
    )]
    Lost,
    #[error("generation {asked} of the lease is not open here (open: {}): nothing to end", open.map_or("none".to_owned(), |open| open.to_string()))]
    NotOpen { asked: Generation, open: Option<Generation> },
    /// The holder may still rely on the lease.
    #[error("the lease may still be held: nothing can be stated before tick {until}")]
    Waiting {
        /// When to ask again, by this node's clock.
        until: Tick,
    },
}
