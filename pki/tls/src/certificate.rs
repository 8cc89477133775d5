//! Parses certificates: name, key, validity and usages. Does not verify them.

use std::str::FromStr;

use rustls::pki_types::CertificateDer;
use verbund_identity::spiffe::SpiffeError;
use verbund_identity::{SpiffeId, key_id, sha256};
use verbund_model::{Algorithm, Hash, KeyId, PublicKey};
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::GeneralName;
use x509_parser::oid_registry::{OID_EC_P256, OID_KEY_TYPE_EC_PUBLIC_KEY, OID_NIST_EC_P384};
use x509_parser::prelude::FromDer;

use crate::verify::Role;

/// Maximum size of a certificate in DER, in bytes.
const MAX_DER: usize = 16 * 1024;

/// The reason why a certificate cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CertificateError {
    /// It is not an X.509 certificate, or too large.
    #[error("not an X.509 certificate in DER: {why}")]
    Der { why: String },
    /// Its key has another algorithm, or is compressed.
    #[error("its public key must be an uncompressed point on P-256 or P-384")]
    Key,
    /// It does not have exactly one URI among its subject alternative names (X.509-SVID, 2).
    #[error("it contains {count} URI names; a SPIFFE certificate contains exactly one")]
    Uris { count: usize },
    /// Its URI is not a valid SPIFFE id.
    #[error(transparent)]
    Name(#[from] SpiffeError),
}

/// The content of a certificate. Do not trust it before [`crate::Trust`] has verified the chain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Certificate {
    /// Id of the public key. It is the same in every certificate for this key.
    pub key: KeyId,
    /// SHA-256 of the SubjectPublicKeyInfo in DER, as in pins (RFC 7469, 2.4).
    pub spki: Hash,
    /// SHA-256 of the whole certificate in DER.
    pub fingerprint: Hash,
    /// Start of validity, in Unix seconds.
    pub not_before: i64,
    /// Last second of validity, in Unix seconds.
    pub not_after: i64,
    /// True for a CA certificate (basicConstraints).
    pub is_ca: bool,
    /// URIs among the subject alternative names.
    pub uris: Vec<String>,
    /// True if the extended key usage contains serverAuth.
    pub server_auth: bool,
    /// True if the extended key usage contains clientAuth.
    pub client_auth: bool,
}

impl Certificate {
    /// Parses a certificate in DER.
    pub fn read(der: &[u8]) -> Result<Self, CertificateError> {
        if der.len() > MAX_DER {
            return Err(CertificateError::Der {
                why: format!("{} bytes; at most {MAX_DER} are allowed", der.len()),
            });
        }

        let parsed = X509Certificate::from_der(der)
            .map_err(|e| CertificateError::Der { why: e.to_string() })?;
        let (rest, certificate) = parsed;
        if !rest.is_empty() {
            return Err(CertificateError::Der {
                why: format!("{} extra bytes at the end", rest.len()),
            });
        }

        let fault = |e: x509_parser::error::X509Error| CertificateError::Der { why: e.to_string() };
        let usage = certificate.extended_key_usage().map_err(fault)?;
        let names = certificate.subject_alternative_name().map_err(fault)?;
        let constraints = certificate.basic_constraints().map_err(fault)?;
        let uri = |name: &GeneralName<'_>| match name {
            GeneralName::URI(uri) => Some((*uri).to_owned()),
            _ => None,
        };

        Ok(Self {
            key: key_id(&public_key(&certificate)?),
            spki: sha256(certificate.public_key().raw),
            fingerprint: sha256(der),
            not_before: certificate.validity().not_before.timestamp(),
            not_after: certificate.validity().not_after.timestamp(),
            is_ca: constraints.is_some_and(|c| c.value.ca),
            uris: names
                .map(|names| names.value.general_names.iter().filter_map(uri).collect())
                .unwrap_or_default(),
            server_auth: usage.as_ref().is_some_and(|u| u.value.server_auth),
            client_auth: usage.as_ref().is_some_and(|u| u.value.client_auth),
        })
    }

    /// Returns the SPIFFE id. Fails if there is not exactly one.
    pub fn id(&self) -> Result<SpiffeId, CertificateError> {
        match self.uris.as_slice() {
            [uri] => Ok(SpiffeId::from_str(uri)?),
            uris => Err(CertificateError::Uris { count: uris.len() }),
        }
    }

    /// Returns true if the certificate has the extended key usage for `role`. Without the
    /// extension, it has none.
    #[must_use]
    pub fn may_act_as(&self, role: Role) -> bool {
        match role {
            Role::Server => self.server_auth,
            Role::Client => self.client_auth,
        }
    }
}

pub(crate) fn read_all(chain: &[CertificateDer<'_>]) -> Result<Vec<Certificate>, CertificateError> {
    chain.iter().map(|der| Certificate::read(der)).collect()
}

/// Returns the public key. Accepts only uncompressed points. Otherwise a refused key could be used
/// again in compressed form, with another id.
pub(crate) fn public_key(certificate: &X509Certificate<'_>) -> Result<PublicKey, CertificateError> {
    let spki = certificate.public_key();
    let curve = spki
        .algorithm
        .parameters
        .as_ref()
        .and_then(|p| p.as_oid().ok())
        .ok_or(CertificateError::Key)?;
    let algorithm = match () {
        () if spki.algorithm.algorithm != OID_KEY_TYPE_EC_PUBLIC_KEY => {
            return Err(CertificateError::Key);
        }
        () if curve == OID_EC_P256 => Algorithm::P256,
        () if curve == OID_NIST_EC_P384 => Algorithm::P384,
        () => return Err(CertificateError::Key),
    };
    PublicKey::from_point(algorithm, spki.subject_public_key.data.as_ref())
        .map_err(|_| CertificateError::Key)
}
