//! Reasons for rejecting a certificate chain, as messages and as TLS alerts.

use std::sync::Arc;

use rustls::{CertificateError as TlsCertificateError, OtherError};
use verbund_identity::SpiffeId;
use verbund_model::KeyId;
use x509_parser::time::ASN1Time;

use crate::bundle::DomainFault;
use crate::certificate::CertificateError;
use crate::verify::{MAX_CHAIN, Role};

/// The reason why a certificate chain was rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TrustError {
    /// The chain is empty or too long.
    #[error("the peer sent {got} certificates; 1 to {MAX_CHAIN} are allowed")]
    Length { got: usize },
    #[error("invalid certificate of the peer: {0}")]
    Certificate(#[from] CertificateError),
    #[error("{id} is rejected: its site is excluded from the federation, or has left it")]
    ExcludedSite { id: SpiffeId },
    /// The name is excluded.
    #[error(
        "{id} is rejected: this name was removed from the federation; join again under a new name"
    )]
    ExcludedId { id: SpiffeId },
    /// A key of the chain is excluded or retired.
    #[error("{id} is rejected: the key {key} of its certificate or CA was excluded or retired")]
    RefusedKey { id: SpiffeId, key: KeyId },
    /// The bundle does not contain the trust domain.
    #[error(
        "{id} is rejected: the trust bundle (sequence {sequence}) does not contain the trust domain {}",
        id.trust_domain
    )]
    UnknownDomain {
        id: SpiffeId,
        /// Sequence number of the bundle.
        sequence: u64,
    },
    /// The bundle's entry for the trust domain is invalid.
    #[error(transparent)]
    Domain(#[from] DomainFault),
    /// All anchors of the trust domain are expired or not yet valid.
    #[error("{id} is rejected: all trust anchors of its trust domain are expired or not yet valid")]
    AnchorsOutOfDate { id: SpiffeId },
    /// The certificate lacks the extended key usage for the role.
    #[error("{id} is rejected: its certificate does not allow the role {role}")]
    Usage { id: SpiffeId, role: Role },
    /// A certificate of the chain has expired.
    #[error(
        "{id} is rejected: its certificate expired on {}, and the time here is {}; renew it, and compare the clocks",
        date(*.not_after), date(*.now)
    )]
    Expired {
        id: SpiffeId,
        /// Unix seconds.
        not_after: i64,
        /// Unix seconds.
        now: i64,
    },
    /// A certificate of the chain is not valid yet.
    #[error(
        "{id} is rejected: its certificate is valid from {}, and the time here is {}; compare the clocks",
        date(*.not_before), date(*.now)
    )]
    NotYetValid {
        id: SpiffeId,
        /// Unix seconds.
        not_before: i64,
        /// Unix seconds.
        now: i64,
    },
    /// A revocation list contains a certificate of the chain.
    #[error("{id} is rejected: its certificate, or that of its CA, is revoked")]
    Revoked { id: SpiffeId },
    /// The revocation list of a CA has expired.
    #[error(
        "{id} is rejected: the revocation list of its CA expired on {}; its site must publish a new one",
        date(*.next_update)
    )]
    RevocationListExpired {
        id: SpiffeId,
        /// Unix seconds.
        next_update: i64,
    },
    /// There is no valid path to an anchor of its trust domain.
    #[error("{id} is rejected: no CA of the trust domain {} issued its certificate ({why})", id.trust_domain)]
    NotVouchedFor {
        id: SpiffeId,
        /// Error of webpki.
        why: String,
    },
    /// The server has a valid certificate with another name.
    #[error(
        "expected {expected}, but {got} answered; check the address, and examine that member if the address is right"
    )]
    Unexpected { expected: String, got: SpiffeId },
    /// The chain does not contain the pinned anchor.
    #[error(
        "the server's certificate chain does not contain the pinned trust anchor {pin}; check the address and the pin. \
         Nothing was sent"
    )]
    Pin {
        /// In hexadecimal.
        pin: String,
    },
    /// A problem that is not in the certificate, such as an unreadable local clock.
    #[error("{0}")]
    Local(&'static str),
}

fn date(seconds: i64) -> String {
    ASN1Time::from_timestamp(seconds)
        .map_or_else(|_| format!("Unix second {seconds}"), |time| time.to_string())
}

impl From<TrustError> for rustls::Error {
    /// Selects the TLS alert that the peer receives (RFC 8446, 6.2).
    fn from(error: TrustError) -> Self {
        Self::InvalidCertificate(match error {
            TrustError::ExcludedSite { .. }
            | TrustError::ExcludedId { .. }
            | TrustError::RefusedKey { .. }
            | TrustError::Revoked { .. } => TlsCertificateError::Revoked,
            TrustError::Expired { .. } => TlsCertificateError::Expired,
            TrustError::NotYetValid { .. } => TlsCertificateError::NotValidYet,
            TrustError::UnknownDomain { .. } | TrustError::NotVouchedFor { .. } => {
                TlsCertificateError::UnknownIssuer
            }
            TrustError::RevocationListExpired { .. } => TlsCertificateError::ExpiredRevocationList,
            other => TlsCertificateError::Other(OtherError(Arc::new(other))),
        })
    }
}
