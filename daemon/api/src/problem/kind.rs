//! The types of problems in one table: stable names and status codes. Their titles are in
//! `problem.ftl`.

use http::StatusCode;
use verbund_texts::{Lang, text_in};

macro_rules! problems {
    ($($(#[$doc:meta])* $kind:ident, $name:literal, $status:ident;)*) => {
        /// The types of problems. Names are stable; titles are translated.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum ProblemKind {
            $($(#[$doc])* $kind,)*
        }

        impl ProblemKind {
            pub const ALL: &[Self] = &[$(Self::$kind),*];

            /// Returns the stable name, which is the last part of the type URN.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self { $(Self::$kind => $name,)* }
            }

            /// Returns the URNs of all types.
            #[must_use]
            pub fn types() -> Vec<String> {
                Self::ALL.iter().map(|kind| kind.urn()).collect()
            }

            #[must_use]
            pub const fn status(self) -> StatusCode {
                match self { $(Self::$kind => StatusCode::$status,)* }
            }
        }
    };
}

problems! {
    // Refusals: the names are those of `verbund_model::Refusal`.
    /// A body, statement or field could not be read.
    Malformed, "malformed", BAD_REQUEST;
    TooLarge, "too-large", PAYLOAD_TOO_LARGE;
    NotEnabled, "not-enabled", UNPROCESSABLE_ENTITY;
    WrongFederation, "wrong-federation", BAD_REQUEST;
    WrongGeneration, "wrong-generation", CONFLICT;
    UnknownKey, "unknown-key", FORBIDDEN;
    KeyRevoked, "key-revoked", FORBIDDEN;
    BadSignature, "bad-signature", FORBIDDEN;
    Expired, "expired", UNPROCESSABLE_ENTITY;
    ValidTooLong, "valid-too-long", UNPROCESSABLE_ENTITY;
    NoSession, "no-session", CONFLICT;
    /// The number is not higher than that of the last session.
    SessionNotNew, "session-not-new", CONFLICT;
    TooManySessions, "too-many-sessions", TOO_MANY_REQUESTS;
    /// The number is older than the session's window.
    SequenceTooOld, "sequence-too-old", CONFLICT;
    /// The number belongs to another statement (status as in
    /// draft-ietf-httpapi-idempotency-key-header, 2.7).
    SequenceReused, "sequence-reused", UNPROCESSABLE_ENTITY;
    NotAuthorised, "not-authorised", FORBIDDEN;
    Suspended, "suspended", FORBIDDEN;
    VersionMismatch, "version-mismatch", PRECONDITION_FAILED;
    AlreadyExists, "already-exists", CONFLICT;
    NotFound, "not-found", NOT_FOUND;
    Invalid, "invalid", UNPROCESSABLE_ENTITY;
    InvitationSpent, "invitation-spent", CONFLICT;
    BadProof, "bad-proof", FORBIDDEN;
    /// A planned move outside the maintenance windows, or during a freeze.
    NotNow, "not-now", CONFLICT;
    Conflict, "conflict", CONFLICT;
    Excluded, "excluded", FORBIDDEN;
    BadDirective, "bad-directive", UNPROCESSABLE_ENTITY;
    /// The crypto profile no longer allows keys of this algorithm.
    AlgorithmRetired, "algorithm-retired", FORBIDDEN;
    /// A coordinator's key was not used for too long.
    KeyLapsed, "key-lapsed", FORBIDDEN;

    // The federation.
    NoLeader, "no-leader", SERVICE_UNAVAILABLE;
    OutcomeUnknown, "outcome-unknown", GATEWAY_TIMEOUT;
    LowDisk, "low-disk", INSUFFICIENT_STORAGE;
    /// An alarm has stopped all writes.
    WritesStopped, "writes-stopped", SERVICE_UNAVAILABLE;
    /// No quorum for a linearizable read.
    NoQuorum, "no-quorum", SERVICE_UNAVAILABLE;
    /// The node has no state yet.
    Starting, "starting", SERVICE_UNAVAILABLE;
    Stopping, "stopping", SERVICE_UNAVAILABLE;
    Busy, "busy", SERVICE_UNAVAILABLE;
    Timeout, "timeout", GATEWAY_TIMEOUT;
    Gone, "gone", GONE;
    Lagged, "lagged", SERVICE_UNAVAILABLE;
    RangeNotHeld, "range-not-held", NOT_FOUND;
    Internal, "internal", INTERNAL_SERVER_ERROR;

    // The caller.
    Unauthenticated, "unauthenticated", UNAUTHORIZED;
    CrossOrigin, "cross-origin", FORBIDDEN;
    Clock, "clock", FORBIDDEN;
    CsrRefused, "csr-refused", UNPROCESSABLE_ENTITY;
    CaUnavailable, "ca-unavailable", SERVICE_UNAVAILABLE;
    /// The author's organisation has used its daily budget.
    OverBudget, "over-budget", TOO_MANY_REQUESTS;
    TooManyStreams, "too-many-streams", TOO_MANY_REQUESTS;

    // HTTP.
    /// No such path or kind.
    NoSuchPath, "no-such-path", NOT_FOUND;
    MethodNotAllowed, "method-not-allowed", METHOD_NOT_ALLOWED;
    BadQuery, "bad-query", BAD_REQUEST;
    BadHeader, "bad-header", BAD_REQUEST;
    IdempotencyKeyMismatch, "idempotency-key-mismatch", BAD_REQUEST;
    /// `If-Match` or `If-None-Match` differs from the envelope.
    PreconditionMismatch, "precondition-mismatch", BAD_REQUEST;
    UnsupportedMediaType, "unsupported-media-type", UNSUPPORTED_MEDIA_TYPE;
    TooManyRequests, "too-many-requests", TOO_MANY_REQUESTS;
    BodyTimeout, "body-timeout", REQUEST_TIMEOUT;
}

impl ProblemKind {
    pub(super) fn urn(self) -> String {
        format!("urn:verbund:problem:{}", self.name())
    }

    #[must_use]
    pub fn title(self, language: Lang) -> String {
        text_in(language, &format!("problem-title-{}", self.name()), &[])
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn names_are_distinct_and_valid_in_a_urn() {
        let names: BTreeSet<_> = ProblemKind::ALL.iter().map(|k| k.name()).collect();
        assert_eq!(names.len(), ProblemKind::ALL.len());
        assert!(names.iter().all(|n| n.bytes().all(|b| b.is_ascii_lowercase() || b == b'-')));
    }

    #[test]
    fn every_problem_has_error_status_and_two_titles() {
        for kind in ProblemKind::ALL {
            assert!(kind.status().is_client_error() || kind.status().is_server_error(), "{kind:?}");
            assert_ne!(kind.title(Lang::De), kind.title(Lang::En), "{kind:?}");
        }
    }
}
