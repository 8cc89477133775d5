//! Why a TLS connection to a server outside the federation failed. rustls prints many reasons as
//! debug text.

use std::io;

use rustls::{AlertDescription as Alert, CertificateError as Certificate, Error};
use verbund_texts::t;

/// Returns the reason, in the language of the process.
#[must_use]
pub fn tls(error: &io::Error) -> String {
    let Some(error) = of_rustls(error) else {
        return super::io(error);
    };

    match error {
        Error::InvalidCertificate(reason) => certificate(reason),
        Error::AlertReceived(Alert::CertificateRequired) => t!("tls-wants-certificate"),
        Error::AlertReceived(
            Alert::UnknownCA
            | Alert::BadCertificate
            | Alert::UnsupportedCertificate
            | Alert::CertificateUnknown
            | Alert::CertificateExpired
            | Alert::CertificateRevoked
            | Alert::AccessDenied,
        ) => t!("tls-refuses-certificate"),
        Error::AlertReceived(
            Alert::ProtocolVersion | Alert::HandshakeFailure | Alert::InsufficientSecurity,
        )
        | Error::PeerIncompatible(_) => t!("tls-nothing-common"),
        Error::InvalidMessage(_) => t!("tls-no-tls"),
        other => other.to_string(),
    }
}

/// Returns true if the two sides have no protocol in common, so the address belongs to another
/// listener. Either side may report it (RFC 7301, 3.2).
pub(crate) fn is_other_protocol(error: &io::Error) -> bool {
    matches!(
        of_rustls(error),
        Some(Error::NoApplicationProtocol | Error::AlertReceived(Alert::NoApplicationProtocol))
    )
}

fn of_rustls(error: &io::Error) -> Option<&Error> {
    error.get_ref()?.downcast_ref()
}

fn certificate(reason: &Certificate) -> String {
    match reason {
        Certificate::Expired | Certificate::ExpiredContext { .. } => t!("tls-expired"),
        Certificate::NotValidYet | Certificate::NotValidYetContext { .. } => {
            t!("tls-not-valid-yet")
        }
        Certificate::NotValidForName | Certificate::NotValidForNameContext { .. } => {
            t!("tls-other-name")
        }
        Certificate::UnknownIssuer => t!("tls-unknown-issuer"),
        other if format!("{other:?}").contains("CaUsedAsEndEntity") => t!("tls-ca-as-server"),
        _ => t!("tls-bad-certificate"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn debug_text_is_replaced() {
        let said = |error| tls(&io::Error::new(io::ErrorKind::InvalidData, error));
        assert_eq!(
            said(Error::InvalidCertificate(Certificate::UnknownIssuer)),
            t!("tls-unknown-issuer")
        );
        assert_eq!(
            said(Error::AlertReceived(Alert::CertificateRequired)),
            t!("tls-wants-certificate")
        );
        let other = rustls::OtherError(std::sync::Arc::new(io::Error::other("CaUsedAsEndEntity")));
        let other = Error::InvalidCertificate(Certificate::Other(other));
        assert!(other.to_string().contains("OtherError"));
        assert_eq!(said(other), t!("tls-ca-as-server"));
        assert_eq!(tls(&io::ErrorKind::ConnectionRefused.into()), t!("words-io-refused"));
    }
}
