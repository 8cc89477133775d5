//! Positions in the log, and the kinds of its entries.

use std::collections::BTreeSet;
use std::fmt;

use serde::{Deserialize, Serialize};
use verbund_model::NodeId;
use verbund_model::resource::SignedDirective;

/// A position in the log: the leader that appended the entry, by term and node, and the index.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LogId {
    pub term: u64,
    /// The leader's [`NodeId`] as a number.
    pub node: u64,
    pub index: u64,
}

impl fmt::Display for LogId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}-{}", self.index, self.term, NodeId(self.node))
    }
}

/// The members of the Raft group, as a log entry names them.
#[derive(Clone, Debug, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Membership {
    /// The voters: one set, or two during a joint change, when a majority of each is needed. Empty
    /// before the first entry.
    pub configs: Vec<BTreeSet<NodeId>>,
    /// Members that receive the log but do not vote.
    pub learners: BTreeSet<NodeId>,
}

impl Membership {
    /// Returns the voters of all sets.
    #[must_use]
    pub fn voters(&self) -> BTreeSet<NodeId> {
        self.configs.iter().flatten().copied().collect()
    }

    /// Returns voters and learners.
    #[must_use]
    pub fn nodes(&self) -> BTreeSet<NodeId> {
        self.voters().union(&self.learners).copied().collect()
    }
}

/// A committed log entry.
#[derive(Clone, Copy, Debug)]
pub enum LogEntry<'a> {
    /// The entry with which a leader begins its term.
    Blank,
    /// A change of the Raft group's members.
    Membership {
        /// The members from this entry on.
        membership: &'a Membership,
        /// The applied index of the state from which the leader derived it.
        basis: u64,
    },
    /// The start of the next federation generation, ordered by the coordinators' directive.
    Founding {
        /// The generation's first member, alone.
        membership: &'a Membership,
        directive: &'a SignedDirective,
    },
    /// The bytes of an [`crate::Entry`].
    Command(&'a [u8]),
}
