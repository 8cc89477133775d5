//! The sender of a request, as named by its client certificate.

use verbund_identity::{SpiffeId, Subject};

/// The sender of a request. The listener adds it to the request's extensions; without it, the
/// caller is [`Caller::Anonymous`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub enum Caller {
    /// Has no certificate.
    #[default]
    Anonymous,
    /// Has a certificate for a user (`user/<id>`, see [`verbund_identity::login::login_name`]).
    User(SpiffeId),
    /// Has a certificate for something else, such as a node, an agent or a workload. It may do what
    /// anybody may.
    Other(SpiffeId),
}

impl Caller {
    /// Returns the caller that a verified certificate names. `None` means that there was no
    /// certificate.
    #[must_use]
    pub fn from_certificate(id: Option<SpiffeId>) -> Self {
        match id {
            None => Self::Anonymous,
            Some(id) if matches!(id.subject, Subject::User(_)) => Self::User(id),
            Some(id) => Self::Other(id),
        }
    }
}

impl<S: Sync> axum::extract::FromRequestParts<S> for Caller {
    type Rejection = std::convert::Infallible;

    async fn from_request_parts(
        parts: &mut http::request::Parts,
        _: &S,
    ) -> Result<Self, Self::Rejection> {
        Ok(parts.extensions.get::<Self>().cloned().unwrap_or_default())
    }
}
