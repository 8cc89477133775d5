//! Alarms that `apply` raises for an operator.

use verbund_model::resource::KeyOwner;
use verbund_model::{NodeId, Outcome, Refusal};

use crate::log::LogId;

/// An event that cannot happen while all leaders, nodes and coordinators are honest.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Alarm {
    /// The leader appended an entry that no registered author signed. The entry changed nothing.
    #[error("the leader {} let an unauthorised entry into the log at {at}: {reason}", verbund_model::NodeId(at.node))]
    UnauthorisedEntry {
        /// The entry. Its log id names the leader.
        at: LogId,
        reason: Refusal,
    },
    /// A node submitted a command that no honest node submits, not even one that lags behind:
    /// statements that do not add up to a verdict, a wrong signature, or a command reserved for
    /// people. The command changed nothing.
    #[error(
        "{author} brought, through the leader {}, what no honest node brings, at {at}: {reason}",
        verbund_model::NodeId(at.node)
    )]
    FalseCause {
        /// The entry. Its log id names the leader.
        at: LogId,
        author: NodeId,
        reason: Refusal,
    },
    /// The coordinators issued two directives with the same number, so at least one of them signed
    /// both. Both stay in force.
    #[error(
        "the coordinators issued two directives with the number {number}, of which the second was recorded at {at}"
    )]
    ForkedDirectives {
        /// The entry that recorded the second directive.
        at: LogId,
        number: u64,
    },
}

impl Alarm {
    /// Returns the alarm for an entry that was refused before its author was known. Returns `None`
    /// where an honest leader may simply have been behind: after a key was revoked, its owner left,
    /// the crypto profile changed, or the federation was recovered. Alarms are not part of the
    /// state or the audit log, so releases may differ here.
    pub(crate) fn of(at: LogId, refusal: &Refusal) -> Option<Self> {
        let overtaken = matches!(
            refusal,
            Refusal::KeyRevoked { .. }
                | Refusal::Suspended { .. }
                | Refusal::Excluded { .. }
                | Refusal::AlgorithmRetired { .. }
                // The author's organisation has left.
                | Refusal::Conflict { .. }
        ) || matches!(refusal, Refusal::WrongGeneration { found, current } if found < current);
        (!overtaken).then(|| Self::UnauthorisedEntry { at, reason: refusal.clone() })
    }

    /// Returns the alarm if a node is the author and its command was refused.
    pub(crate) fn of_author(at: LogId, author: &KeyOwner, outcome: &Outcome) -> Option<Self> {
        match (author, outcome) {
            (KeyOwner::Node { node }, Outcome::Refused(reason)) => {
                Some(Self::FalseCause { at, author: *node, reason: reason.clone() })
            }
            _ => None,
        }
    }
}
