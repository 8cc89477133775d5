//! Reasons why a name is not updated.

use std::io;

use hickory_proto::op::ResponseCode;
use verbund_model::HostName;
use verbund_texts::{Localised, t};
use verbund_tls::AttemptError;

use crate::wire::code_name;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The server's name cannot be resolved, or the connection failed.
    Connection(Localised),
    Timeout,
    /// The server does not know the key, or has another secret for it.
    Key,
    /// The clocks of this node and of the server differ too much for a signature.
    Clock,
    /// The response is malformed, or its signature is missing or wrong.
    Unverified,
    /// The server does not answer for this name from a zone of its own.
    NotAuthoritative(HostName),
    Refused(HostName, ResponseCode),
    /// The name has records that this federation did not create.
    Foreign(HostName),
    /// The marker names a position that the log has not reached.
    Ahead(HostName),
    /// Other senders changed the name during each attempt.
    Contended(HostName),
}

impl Fault {
    /// Returns true if other names would fail in the same way.
    pub(super) const fn affects_all(&self) -> bool {
        matches!(
            self,
            Self::Connection(_) | Self::Timeout | Self::Key | Self::Clock | Self::Unverified
        )
    }

    /// Returns the cause and the remedy, in the current language.
    #[must_use]
    pub fn explain(&self) -> String {
        match self {
            Self::Connection(reason) => {
                t!("notice-name-connection", reason = reason.get(verbund_texts::lang()))
            }
            Self::Timeout => t!("notice-name-timeout"),
            Self::Key => t!("notice-name-key"),
            Self::Clock => t!("notice-name-clock"),
            Self::Unverified => t!("notice-name-unverified"),
            Self::NotAuthoritative(host) => {
                t!("notice-name-not-authoritative", host = host.as_str())
            }
            Self::Refused(host, code) => {
                t!("notice-name-refused", host = host.as_str(), code = code_name(*code))
            }
            Self::Foreign(host) => t!("notice-name-foreign", host = host.as_str()),
            Self::Ahead(host) => t!("notice-name-ahead", host = host.as_str()),
            Self::Contended(host) => t!("notice-name-contended", host = host.as_str()),
        }
    }
}

impl From<io::Error> for Fault {
    fn from(error: io::Error) -> Self {
        Self::Connection(verbund_texts::both(|| verbund_errors::io(&error)))
    }
}

impl From<AttemptError> for Fault {
    fn from(error: AttemptError) -> Self {
        Self::Connection(verbund_texts::both(|| verbund_errors::attempt(&error)))
    }
}

impl From<tokio::time::error::Elapsed> for Fault {
    fn from(_: tokio::time::error::Elapsed) -> Self {
        Self::Timeout
    }
}
