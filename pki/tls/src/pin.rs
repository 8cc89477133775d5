//! Verifies servers without a trust bundle, by a pin of their anchor from an invitation or CLI
//! context.

use std::fmt;
use std::str::FromStr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{DigitallySignedStruct, Error, SignatureScheme};
use verbund_identity::{SpiffeId, Subject, TrustDomain};
use verbund_model::Hash;
use verbund_model::id::HashError;

use crate::bundle::Anchor;
use crate::certificate::{Certificate, CertificateError};
use crate::profile::provider;
use crate::trust_error::TrustError;
use crate::verifier::{Expected, chain, signatures};
use crate::verify::{Role, Verified, read, verify_pinned};

/// SHA-256 of an anchor's SubjectPublicKeyInfo (RFC 7469, 2.4). Hexadecimal as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Pin(pub Hash);

impl Pin {
    /// Returns the pin of an anchor's certificate in DER.
    pub fn of_certificate(der: &[u8]) -> Result<Self, CertificateError> {
        Certificate::read(der).map(|certificate| Self(certificate.spki))
    }
}

impl fmt::Display for Pin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl FromStr for Pin {
    type Err = HashError;

    fn from_str(text: &str) -> Result<Self, HashError> {
        text.parse().map(Self)
    }
}

/// A pinned server. It must send the certificate of a node, in a chain that includes the pinned
/// anchor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pinned {
    pub pin: Pin,
    /// Trust domain of the server, if it is known.
    pub domain: Option<TrustDomain>,
}

impl Pinned {
    /// Verifies `chain` (DER, leaf first, with the pinned anchor) at the current time, and returns
    /// the server's name.
    pub fn check(&self, chain: &[CertificateDer<'_>]) -> Result<SpiffeId, TrustError> {
        self.verify(chain, UnixTime::now()).map(|verified| verified.id)
    }

    /// Verifies `chain` (leaf first) at the time `now`.
    pub(crate) fn verify(
        &self,
        chain: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<Verified, TrustError> {
        let (certificates, _) = read(chain)?;
        // Skip the leaf, because a pin must identify an anchor and not a single node.
        let place =
            certificates.iter().skip(1).position(|certificate| certificate.spki == self.pin.0);
        let place = place.ok_or_else(|| TrustError::Pin { pin: self.pin.to_string() })? + 1;
        let anchor = Anchor::new(&chain[place])
            .map_err(|why| TrustError::Certificate(CertificateError::Der { why }))?;
        let verified = verify_pinned(&anchor, &chain[..place], Role::Server, now)?;
        if let Some(domain) = &self.domain {
            Expected::Domain(domain.clone()).check(&verified.id)?;
        }
        match verified.id.subject {
            Subject::Node(_) => Ok(verified),
            _ => Err(TrustError::Unexpected { expected: "a node".to_owned(), got: verified.id }),
        }
    }
}

/// Returns the time at which a server's certificates must be valid.
pub(crate) type AsOf = fn(&[CertificateDer<'_>]) -> UnixTime;

/// Returns the current time, for all normal connections.
pub(crate) fn now(_: &[CertificateDer<'_>]) -> UnixTime {
    UnixTime::now()
}

/// Returns the start of validity of the newest certificate, for clients that ask for the time
/// because their clock may be wrong.
pub(crate) fn when_issued(chain: &[CertificateDer<'_>]) -> UnixTime {
    let last = read(chain)
        .ok()
        .and_then(|(all, _)| all.iter().map(|certificate| certificate.not_before).max());
    UnixTime::since_unix_epoch(Duration::from_secs(
        last.and_then(|at| u64::try_from(at).ok()).unwrap_or(0),
    ))
}

/// Verifies servers by a pin.
#[derive(Debug)]
pub(crate) struct PinnedVerifier {
    pub(crate) pinned: Pinned,
    pub(crate) as_of: AsOf,
    pub(crate) why: Arc<OnceLock<TrustError>>,
}

impl ServerCertVerifier for PinnedVerifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        rest: &[CertificateDer<'_>],
        _name: &ServerName<'_>,
        _ocsp: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let chain = chain(leaf, rest);
        self.pinned
            .verify(&chain, (self.as_of)(&chain))
            .map(|_| ServerCertVerified::assertion())
            .map_err(|why| {
                let _ = self.why.set(why.clone());
                why.into()
            })
    }

    signatures!();
}
