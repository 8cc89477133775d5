//! Reasons for rejecting a directive.

use verbund_identity::directive::DirectiveError;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotTaken {
    #[error(transparent)]
    Invalid(#[from] DirectiveError),
    /// This node does not know the coordinators who signed it yet. It keeps the directive and
    /// retries when the state changes.
    #[error(
        "the directive is signed by version {found} of the list of coordinators, but this node knows only version {known}; the \
         directive waits until the node has caught up"
    )]
    Ahead {
        /// The version of the coordinators in the directive.
        found: u64,
        /// The version that this node knows.
        known: u64,
    },
    #[error(
        "this node already holds {most} directives, the maximum; check them with \"verbund get directives\""
    )]
    Full { most: usize },
    /// This node is the survivor of a recovery, and cannot accept it.
    #[error("the surviving node rejects the recovery: {why}")]
    NotRecovered { why: String },
    /// A repair does not fit this node's state. It may fit later.
    #[error(transparent)]
    Unfit(DirectiveError),
    /// The directive is not on disk, so other nodes must not rely on this one.
    #[error("cannot write the directive to disk, so a restart would lose it: {why}")]
    Disk { why: String },
}

impl NotTaken {
    /// Returns true if no honest peer sends such a directive. A directive of former or future
    /// coordinators is not a violation, because peers learn of changes at different times.
    pub(crate) const fn is_protocol_violation(&self) -> bool {
        match self {
            Self::Invalid(error) => !matches!(
                error,
                DirectiveError::WrongSet { .. } | DirectiveError::WrongGeneration { .. }
            ),
            Self::Ahead { .. }
            | Self::Unfit(_)
            | Self::Full { .. }
            | Self::Disk { .. }
            | Self::NotRecovered { .. } => false,
        }
    }
}
