//! Reasons for refusing a peer's message. They are sent in the details of a gRPC status, so that
//! the peer can react to them.

use serde::{Deserialize, Serialize};
use tonic::{Code, Status};
use verbund_model::NodeId;
use verbund_model::resource::Millis;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub(crate) enum PeerRefusal {
    /// The caller's certificate, name or standing does not allow the call.
    #[error("{0}")]
    NotAllowed(String),
    /// The message names another node than the certificate.
    #[error(
        "the message is from node {claimed}, but the certificate belongs to node {certificate}"
    )]
    NotTheSpeaker {
        /// The node that the message names.
        claimed: NodeId,
        /// The node that the certificate names.
        certificate: NodeId,
    },
    /// The call is for another federation or generation.
    #[error("{0}")]
    OtherFederation(String),
    /// The proposed members do not follow from the state.
    #[error("invalid membership at index {index}: {why}")]
    ForgedMembership {
        index: u64,
        /// The difference between the expected and the proposed members.
        why: String,
    },
    /// This node has not applied the entry on which a membership is based in time. The caller
    /// should retry.
    #[error(
        "the membership is based on index {basis}, but this node has applied only index {applied}"
    )]
    BasisNotApplied { basis: u64, applied: u64 },
    /// A timestamp is too far ahead.
    #[error("the timestamp of entry {index} is {ahead} ms in the future")]
    ClockAhead {
        index: u64,
        /// The difference in milliseconds.
        ahead: Millis,
    },
    #[error(
        "this node has detected a fork and accepts no entries until an operator clears the alarm"
    )]
    WritesStopped,
    #[error("cannot read the message: {0}")]
    Malformed(String),
    /// This node was offline and is still fetching directives. It does not accept calls until then.
    /// The caller should retry.
    #[error("this node is still catching up on directives; retry in a few seconds")]
    NotYet,
    /// Two processes take part as this node.
    #[error("two processes run as node {0}; neither may lead until one is stopped")]
    RunsTwice(NodeId),
    /// There is no space for the entry. The caller should retry.
    #[error("the disk of this node is full; it accepts no entries until space is free")]
    DiskFull,
}

impl PeerRefusal {
    pub(crate) fn status(&self) -> Status {
        let code = match self {
            Self::NotAllowed(_) | Self::NotTheSpeaker { .. } => Code::PermissionDenied,
            Self::Malformed(_) => Code::InvalidArgument,
            Self::BasisNotApplied { .. } | Self::NotYet | Self::DiskFull => Code::Unavailable,
            Self::OtherFederation(_)
            | Self::ForgedMembership { .. }
            | Self::ClockAhead { .. }
            | Self::WritesStopped
            | Self::RunsTwice(_) => Code::FailedPrecondition,
        };
        // Serialising a plain structure into a growing vector cannot fail.
        Status::with_details(
            code,
            self.to_string(),
            postcard::to_vec(self).unwrap_or_default().into(),
        )
    }

    /// Returns the refusal in a status, if a peer put one there.
    pub(crate) fn of(status: &Status) -> Option<Self> {
        if status.details().is_empty() { None } else { postcard::from_bytes(status.details()).ok() }
    }
}
