//! Certificate verifiers for rustls that use [`Trust`]. The one for servers also checks the
//! expected name.

use std::fmt;
use std::sync::{Arc, OnceLock};

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{DigitallySignedStruct, DistinguishedName, Error, SignatureScheme};
use verbund_identity::{SpiffeId, TrustDomain};

use crate::profile::provider;
use crate::trust::Trust;
use crate::trust_error::TrustError;
use crate::verify::Role;

/// The server that a client expects. Host names and addresses are not checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expected {
    /// Exactly this name.
    Id(SpiffeId),
    /// Any name of this trust domain.
    Domain(TrustDomain),
}

impl fmt::Display for Expected {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Id(id) => id.fmt(f),
            Self::Domain(domain) => write!(f, "a member of the trust domain {domain}"),
        }
    }
}

impl Expected {
    /// Fails if the server has another name.
    pub(crate) fn check(&self, got: &SpiffeId) -> Result<(), TrustError> {
        let fits = match self {
            Self::Id(id) => id == got,
            Self::Domain(domain) => domain == &got.trust_domain,
        };
        if fits {
            Ok(())
        } else {
            Err(TrustError::Unexpected { expected: self.to_string(), got: got.clone() })
        }
    }
}

pub(crate) fn chain<'a>(
    leaf: &CertificateDer<'a>,
    rest: &[CertificateDer<'a>],
) -> Vec<CertificateDer<'a>> {
    std::iter::once(leaf.clone()).chain(rest.iter().cloned()).collect()
}

/// The methods that are the same for clients and servers. They verify TLS 1.3 signatures with the
/// algorithms of the profile.
macro_rules! signatures {
    () => {
        fn verify_tls12_signature(
            &self,
            _message: &[u8],
            _cert: &CertificateDer<'_>,
            _dss: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            Err(Error::PeerIncompatible(rustls::PeerIncompatible::Tls12NotOfferedOrEnabled))
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            cert: &CertificateDer<'_>,
            dss: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            let algorithms = provider().signature_verification_algorithms;
            rustls::crypto::verify_tls13_signature(message, cert, dss, &algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            provider().signature_verification_algorithms.supported_schemes()
        }
    };
}
pub(crate) use signatures;

/// Verifies clients.
#[derive(Debug)]
pub(crate) struct ClientVerifier {
    pub(crate) trust: Arc<Trust>,
    pub(crate) mandatory: bool,
}

impl ClientCertVerifier for ClientVerifier {
    fn client_auth_mandatory(&self) -> bool {
        self.mandatory
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        leaf: &CertificateDer<'_>,
        rest: &[CertificateDer<'_>],
        _now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        match self.trust.verify(&chain(leaf, rest), Role::Client) {
            Ok(_) => Ok(ClientCertVerified::assertion()),
            Err(why) => {
                self.trust.report_refused(&why);
                Err(why.into())
            }
        }
    }

    signatures!();
}

/// Verifies servers. In TLS 1.3, this happens before the client sends its certificate or any data.
#[derive(Debug)]
pub(crate) struct ServerVerifier {
    pub(crate) trust: Arc<Trust>,
    pub(crate) expected: Expected,
    /// Receives the full error, because rustls only returns the kind of alert.
    pub(crate) why: Arc<OnceLock<TrustError>>,
}

impl ServerCertVerifier for ServerVerifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        rest: &[CertificateDer<'_>],
        _name: &ServerName<'_>,
        _ocsp: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let verdict = self
            .trust
            .verify(&chain(leaf, rest), Role::Server)
            .and_then(|verified| self.expected.check(&verified.id));
        verdict.map(|()| ServerCertVerified::assertion()).map_err(|why| {
            let _ = self.why.set(why.clone());
            why.into()
        })
    }

    signatures!();
}
