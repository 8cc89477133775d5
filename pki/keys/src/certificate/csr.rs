//! Certificate requests (PKCS #10, RFC 2986). Only the key is used, with the proof that the
//! requester holds it. Requested names and usages never get into a certificate.

use rcgen::{CertificateParams, DistinguishedName};
use verbund_model::{Algorithm, FileText, PublicKey};
use x509_parser::certification_request::X509CertificationRequest;
use x509_parser::cri_attributes::ParsedCriAttribute;
use x509_parser::extensions::ParsedExtension;
use x509_parser::oid_registry::{OID_SIG_ECDSA_WITH_SHA256, OID_SIG_ECDSA_WITH_SHA384};
use x509_parser::prelude::FromDer as _;

use super::authority::{IssueError, encoding};
use super::der::SEQUENCE;
use super::key_adapter::KeyAdapter;
use super::x509;
use crate::custody::Signer;

/// Maximum size of a request in bytes, in PEM or DER.
const MAX_CSR: usize = 16 * 1024;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CsrError {
    #[error("the certificate request has {length} bytes; at most {MAX_CSR} are allowed")]
    Size { length: usize },
    #[error("not a certificate request (PKCS #10, PEM or DER): {reason}")]
    Form { reason: String },
    #[error(
        "the certificate request is for an unsupported key: {found}; create a key on P-256 or P-384"
    )]
    Algorithm { found: String },
    #[error("the certificate request is signed with {found}; this key requires {wanted}")]
    Hash { found: String, wanted: &'static str },
    #[error(
        "the certificate request is not signed with the key that it is for, so it does not prove possession of that key"
    )]
    Proof,
    #[error(
        "the certificate request asks for the rights of a CA ({asked}), but this site's CA issues only leaf \
         certificates"
    )]
    AsksForCa { asked: &'static str },
}

/// A public key. The requester has proven to hold the private half.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProvenKey(PublicKey);

impl ProvenKey {
    /// Returns the key of a request in PEM or DER (at most 16 KiB), after checking the signature.
    /// Ignores requested names and usages. Fails if the request asks for CA rights.
    pub fn from_csr(request: &[u8]) -> Result<Self, CsrError> {
        Self::read(request, false)
    }

    /// Like [`Self::from_csr`], but accepts requests for CA rights, such as that of an issuing CA.
    /// Use it only when an operator signs with the root.
    pub fn from_ca_csr(request: &[u8]) -> Result<Self, CsrError> {
        Self::read(request, true)
    }

    fn read(request: &[u8], may_ask_for_ca: bool) -> Result<Self, CsrError> {
        if request.len() > MAX_CSR {
            return Err(CsrError::Size { length: request.len() });
        }

        let form = |reason: String| CsrError::Form { reason };
        let decoded;
        let der = if request.first() == Some(&SEQUENCE) {
            request
        } else {
            decoded = decode_pem(&FileText::decode(request).lossy())?;
            &decoded[..]
        };

        let (rest, csr) =
            X509CertificationRequest::from_der(der).map_err(|e| form(e.to_string()))?;
        if !rest.is_empty() {
            return Err(form(format!("{} extra bytes at the end", rest.len())));
        }

        let key = check_proof(&csr)?;
        if !may_ask_for_ca {
            refuse_ca_rights(&csr)?;
        }
        Ok(Self(key))
    }

    /// Returns the key of a signer in this process. No further proof is needed.
    #[must_use]
    pub fn held(signer: &dyn Signer) -> Self {
        Self(signer.public_key().clone())
    }

    #[must_use]
    pub fn public_key(&self) -> &PublicKey {
        &self.0
    }
}

fn decode_pem(request: &str) -> Result<Vec<u8>, CsrError> {
    let form = |reason: String| CsrError::Form { reason };
    let mut blocks = pem::parse_many(request).map_err(|e| form(e.to_string()))?;
    let (Some(block), true) = (blocks.pop(), blocks.is_empty()) else {
        return Err(form("it must contain exactly one PEM block".to_owned()));
    };
    match block.tag() {
        "CERTIFICATE REQUEST" | "NEW CERTIFICATE REQUEST" => Ok(block.into_contents()),
        other => Err(form(format!("a PEM block {:?}", other.chars().take(40).collect::<String>()))),
    }
}

fn check_proof(csr: &X509CertificationRequest<'_>) -> Result<PublicKey, CsrError> {
    let spki = &csr.certification_request_info.subject_pki;
    let key = x509::public_key(spki).ok_or_else(|| {
        let bits = spki.parsed().map_or(0, |key| key.key_size());
        CsrError::Algorithm { found: format!("{} with {bits} bits", spki.algorithm.algorithm) }
    })?;
    let (hash, wanted) = match key.algorithm() {
        Algorithm::P256 => (OID_SIG_ECDSA_WITH_SHA256, "ecdsa-with-SHA256"),
        Algorithm::P384 => (OID_SIG_ECDSA_WITH_SHA384, "ecdsa-with-SHA384"),
    };
    if csr.signature_algorithm.algorithm != hash {
        return Err(CsrError::Hash {
            found: csr.signature_algorithm.algorithm.to_string(),
            wanted,
        });
    }
    let message = csr.certification_request_info.raw;
    if !x509::verify(&key, &csr.signature_algorithm, message, &csr.signature_value) {
        return Err(CsrError::Proof);
    }
    Ok(key)
}

/// Fails if any attribute of the request asks for CA rights.
fn refuse_ca_rights(csr: &X509CertificationRequest<'_>) -> Result<(), CsrError> {
    for attribute in csr.certification_request_info.iter_attributes() {
        let ParsedCriAttribute::ExtensionRequest(request) = attribute.parsed_attribute() else {
            continue;
        };
        x509::check_extensions(&request.extensions).map_err(|reason| CsrError::Form { reason })?;
        for extension in &request.extensions {
            match extension.parsed_extension() {
                ParsedExtension::BasicConstraints(c) if c.ca => {
                    return Err(CsrError::AsksForCa { asked: "basicConstraints CA:TRUE" });
                }
                ParsedExtension::KeyUsage(usage) if usage.key_cert_sign() || usage.crl_sign() => {
                    return Err(CsrError::AsksForCa { asked: "keyUsage keyCertSign or cRLSign" });
                }
                _ => {}
            }
        }
    }
    Ok(())
}

/// Creates a request in DER for a leaf certificate. It contains only the key and the proof of its
/// possession.
pub fn csr_for_leaf(signer: &dyn Signer) -> Result<Vec<u8>, IssueError> {
    let mut parameters = CertificateParams::default();
    parameters.distinguished_name = DistinguishedName::new();
    let key = KeyAdapter::new(signer);
    let request = parameters.serialize_request(&key).map_err(|e| encoding(e, &key))?;
    Ok(request.der().to_vec())
}
