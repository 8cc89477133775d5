//! CA certificates of sites. They are parsed once, when a site is registered.

use verbund_model::phrase::{self, Phrase};
use verbund_model::{Algorithm, Hash, PublicKey};
use x509_parser::oid_registry::{OID_SIG_ECDSA_WITH_SHA256, OID_SIG_ECDSA_WITH_SHA384};
use x509_parser::prelude::{FromDer as _, X509Certificate};

use crate::verify::{SignatureVerifier, is_on_curve, normalise, sha256};

/// Maximum length of a CA certificate in bytes.
pub const MAX_CERTIFICATE: usize = 16 * 1024;

/// Why a certificate cannot be the CA certificate of a site.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CaCertificateError {
    /// The bytes are not exactly one certificate in DER.
    #[error("not one X.509 certificate in DER: {reason}")]
    Form { reason: String },
    /// The certificate lacks a required property.
    #[error("not a CA certificate for this purpose: {reason}")]
    Rule { reason: Phrase },
}

/// The relevant parts of a CA certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CaCertificate {
    pub key: PublicKey,
    /// SHA-256 of the SubjectPublicKeyInfo. Invitations and CLI contexts contain it as a pin.
    pub spki_hash: Hash,
    /// Subject in DER.
    pub subject: Vec<u8>,
    /// Issuer in DER.
    pub issuer: Vec<u8>,
    pub path_len: Option<u32>,
    /// Unix time in seconds.
    pub not_before: i64,
    /// Unix time in seconds.
    pub not_after: i64,
}

impl CaCertificate {
    /// Parses a CA certificate. Requires basicConstraints CA, a key on P-256 or P-384, and
    /// keyCertSign if there is a keyUsage. Does not verify the signature.
    pub fn from_der(der: &[u8]) -> Result<Self, CaCertificateError> {
        let form = |reason: String| CaCertificateError::Form { reason };
        if der.len() > MAX_CERTIFICATE {
            return Err(form(format!("{} bytes, at most {MAX_CERTIFICATE} allowed", der.len())));
        }

        let (rest, certificate) =
            X509Certificate::from_der(der).map_err(|e| form(e.to_string()))?;
        if !rest.is_empty() {
            return Err(form(format!("{} bytes follow its end", rest.len())));
        }

        let path_len = ca_path_len(&certificate)?;
        Ok(Self {
            key: public_key(&certificate)?,
            spki_hash: sha256(certificate.public_key().raw),
            subject: certificate.subject().as_raw().to_vec(),
            issuer: certificate.issuer().as_raw().to_vec(),
            path_len,
            not_before: certificate.validity().not_before.timestamp(),
            not_after: certificate.validity().not_after.timestamp(),
        })
    }
}

fn ca_path_len(certificate: &X509Certificate<'_>) -> Result<Option<u32>, CaCertificateError> {
    let rule = |reason| CaCertificateError::Rule { reason };
    let constraints = certificate
        .basic_constraints()
        .map_err(|_| rule(phrase::odd_constraints()))?
        .ok_or_else(|| rule(phrase::no_constraints()))?;
    if !constraints.value.ca {
        return Err(rule(phrase::no_ca()));
    }
    let usage = certificate.key_usage().map_err(|_| rule(phrase::odd_usage()))?;
    if usage.is_some_and(|usage| !usage.value.key_cert_sign()) {
        return Err(rule(phrase::signs_no_certificates()));
    }
    Ok(constraints.value.path_len_constraint)
}

fn public_key(certificate: &X509Certificate<'_>) -> Result<PublicKey, CaCertificateError> {
    let point = certificate.public_key().subject_public_key.data.as_ref();
    let algorithm = match point.len() {
        65 => Algorithm::P256,
        97 => Algorithm::P384,
        _ => return Err(CaCertificateError::Rule { reason: phrase::odd_key() }),
    };
    PublicKey::from_point(algorithm, point)
        .ok()
        .filter(is_on_curve)
        .ok_or_else(|| CaCertificateError::Rule { reason: phrase::odd_key() })
}

/// Returns true if the certificate `der` names `issuer` and has its signature. Accepts only ECDSA
/// with the hash for the issuer's curve: SHA-256 for P-256, SHA-384 for P-384. Does not check
/// validity and constraints.
#[must_use]
pub fn is_issued_by(der: &[u8], issuer: &CaCertificate, verifier: &dyn SignatureVerifier) -> bool {
    let Ok((rest, certificate)) = X509Certificate::from_der(der) else { return false };
    let algorithm = issuer.key.algorithm();
    let wanted = match algorithm {
        Algorithm::P256 => OID_SIG_ECDSA_WITH_SHA256,
        Algorithm::P384 => OID_SIG_ECDSA_WITH_SHA384,
    };
    let fits = rest.is_empty()
        && certificate.issuer().as_raw() == issuer.subject
        && certificate.signature_algorithm.algorithm == wanted
        && certificate.tbs_certificate.signature.algorithm == wanted;
    fits && raw_signature(algorithm, certificate.signature_value.as_ref())
        .is_some_and(|raw| verifier.verify(&issuer.key, certificate.tbs_certificate.as_ref(), &raw))
}

/// Converts an X.509 signature in DER (RFC 5480) to `r ‖ s` with low `s`. Issuers may use high `s`.
fn raw_signature(algorithm: Algorithm, der: &[u8]) -> Option<Vec<u8>> {
    let raw = match algorithm {
        Algorithm::P256 => p256::ecdsa::Signature::from_der(der).ok()?.to_bytes().to_vec(),
        Algorithm::P384 => p384::ecdsa::Signature::from_der(der).ok()?.to_bytes().to_vec(),
    };
    normalise(algorithm, &raw)
}
