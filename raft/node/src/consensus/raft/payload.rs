//! The content of log entries. A membership entry names the index of the state that justifies it
//! (formats 8).

use std::fmt;

use bytes::Bytes;
use openraft::entry::RaftPayload;
use serde::{Deserialize, Serialize};
use verbund_model::resource::SignedDirective;

use super::Membership;

/// The bytes of a [`verbund_machine::Entry`], which consists of the leader's timestamp and an
/// envelope.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Command(pub(crate) Bytes);

impl fmt::Debug for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "command({} bytes)", self.0.len())
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Body {
    /// A new leader's first entry.
    Blank,
    Command(Command),
    Membership(Membership),
    /// The start of the next federation generation, which a directive orders.
    Founding {
        /// Contains only the founder.
        membership: Membership,
        directive: SignedDirective,
    },
}

/// An entry's content. `basis` is the index whose state determines the voters. It is only used for
/// membership entries.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Payload {
    pub(crate) body: Body,
    pub(crate) basis: u64,
}

impl Payload {
    /// Returns a payload for `change_membership_with_payload`, which adds the membership.
    pub(crate) const fn with_basis(basis: u64) -> Self {
        Self { body: Body::Blank, basis }
    }
}

impl fmt::Display for Payload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.body {
            Body::Blank => f.write_str("blank"),
            Body::Command(command) => fmt::Display::fmt(command, f),
            Body::Membership(membership) => {
                write!(f, "membership {membership} by index {}", self.basis)
            }
            Body::Founding { membership, .. } => write!(f, "founding by {membership}"),
        }
    }
}

impl RaftPayload for Payload {
    type D = Command;
    type Membership = Membership;

    fn blank() -> Self {
        Self::with_basis(0)
    }

    fn with_normal(self, data: Command) -> Self {
        Self { body: Body::Command(data), basis: self.basis }
    }

    fn with_membership(self, membership: Membership) -> Self {
        Self { body: Body::Membership(membership), basis: self.basis }
    }

    fn get_membership(&self) -> Option<Membership> {
        match &self.body {
            Body::Membership(membership) | Body::Founding { membership, .. } => {
                Some(membership.clone())
            }
            Body::Blank | Body::Command(_) => None,
        }
    }
}
