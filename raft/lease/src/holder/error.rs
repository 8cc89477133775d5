//! Errors of the [`Holder`](super::Holder).

use crate::number::Incarnation;

/// Why a desired state was rejected.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
pub enum AdoptError {
    #[error(
        "nothing is activated after a start before the desired state was read linearizably: read it so"
    )]
    NotRead,
    #[error(
        "the desired state of index {index} is older than that of {known}, which is known already"
    )]
    Older { index: u64, known: u64 },
    #[error(
        "the desired state of index {index} is from before the lease was opened at {opened}: read it again"
    )]
    BeforeOpening { index: u64, opened: u64 },
    /// Two agents run for the same cluster.
    #[error(
        "incarnation {registered} of this agent has started after this one ({own}): this process must end"
    )]
    Superseded { own: Incarnation, registered: Incarnation },
    /// The state was read before the registration of this incarnation was applied there.
    #[error(
        "the desired state still names an earlier start of this agent ({registered}, not {own}); the agent reads it again"
    )]
    Unregistered { own: Incarnation, registered: Incarnation },
}

/// Why there is no renewal to send.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
pub enum RenewError {
    #[error("the desired state was not read since the start: read it first")]
    NotRead,
    #[error("no lease is open for this cluster: wait for a new generation")]
    NoneOpen,
    #[error("a newer incarnation of this agent has started: this process must end")]
    Superseded,
}

/// Why an answer does not count.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
pub enum AnswerError {
    #[error("the answer is to a renewal of another cluster, incarnation, generation or length")]
    Foreign,
    #[error("the answer is to a renewal that is not waited for any more")]
    NotWaitedFor,
}

/// Why exclusive workloads may not run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
pub enum NoLease {
    #[error("the desired state was not read since the start")]
    NotRead,
    #[error("the desired state of index {index} is not the latest one known, {known}")]
    NotLatest { index: u64, known: u64 },
    #[error("the lease is not held")]
    NotHeld,
    #[error("a newer incarnation of this agent has started")]
    Superseded,
}
