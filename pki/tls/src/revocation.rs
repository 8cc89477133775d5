//! Verifies revocation lists. They may come from any source, even over an untrusted connection,
//! because only the CA's signature counts.

use std::collections::BTreeSet;
use std::sync::Arc;

use rustls::pki_types::SignatureVerificationAlgorithm as _;
use verbund_model::{Algorithm, Hash, KeyId};
use x509_parser::certificate::X509Certificate;
use x509_parser::prelude::FromDer;
use x509_parser::revocation_list::CertificateRevocationList;

use crate::bundle::Domain;
use crate::certificate::{Certificate, public_key};
use crate::signature_cache;

/// Maximum size of a list in DER, in bytes. This is enough for about 25,000 entries.
const MAX_DER: usize = 1024 * 1024;

/// The reason why a list is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("invalid revocation list: {0}")]
pub struct RevocationError(String);

impl RevocationError {
    pub(crate) const fn new(why: String) -> Self {
        Self(why)
    }
}

/// A verified revocation list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RevocationList {
    /// Key of the CA that signed it.
    pub issuer: KeyId,
    /// SHA-256 of that key's SubjectPublicKeyInfo.
    pub(crate) issuer_spki: Hash,
    /// CRL number (RFC 5280, 5.2.3). A CA's newer list has a higher one.
    pub number: u64,
    /// Time of issue, in Unix seconds.
    pub issued: i64,
    /// Time of expiry, in Unix seconds. Afterwards, no certificate of the CA is accepted until
    /// there is a newer list.
    pub next_update: i64,
    /// Revoked serial numbers, big-endian as in certificates.
    pub revoked: Arc<BTreeSet<Vec<u8>>>,
}

impl RevocationList {
    /// Verifies that `issuer` signed `crl`, and that `issuer` is an anchor of `domain` or directly
    /// below one. Both are in DER. Does not check dates, because the revocations in an expired list
    /// remain valid.
    pub fn prove(crl: &[u8], issuer: &[u8], domain: &Domain) -> Result<Self, RevocationError> {
        if crl.len() > MAX_DER {
            return refuse(format!("{} bytes; at most {MAX_DER} are allowed", crl.len()));
        }

        let unreadable =
            |what: &str, why: String| RevocationError(format!("cannot read {what}: {why}"));
        let facts = Certificate::read(issuer)
            .map_err(|e| unreadable("its CA's certificate", e.to_string()))?;
        let (_, ca) = X509Certificate::from_der(issuer)
            .map_err(|e| unreadable("its CA's certificate", e.to_string()))?;
        let (rest, list) = CertificateRevocationList::from_der(crl)
            .map_err(|e| unreadable("it", e.to_string()))?;
        if !rest.is_empty() {
            return refuse(format!("{} extra bytes at the end", rest.len()));
        }
        // webpki rejects partial and delta lists, which are not supported.
        webpki::OwnedCertRevocationList::from_der(crl)
            .map_err(|e| unreadable("it", e.to_string()))?;

        if !facts.is_ca || !may_sign_lists(&ca) {
            return refuse("its issuer may not sign revocation lists".to_owned());
        }
        if domain.refused_keys.contains(&facts.key) {
            return refuse(format!("the key {} of its CA was excluded or retired", facts.key));
        }
        if !domain.anchors.iter().any(|anchor| anchor == issuer || has_issued(anchor, &ca)) {
            return refuse("its CA does not belong to the trust domain".to_owned());
        }
        if list.issuer().as_raw() != ca.subject().as_raw() {
            return refuse("its issuer is not the given CA".to_owned());
        }
        if !is_signed(&ca, list.tbs_cert_list.as_ref(), &list.signature_value.data) {
            return refuse("its signature does not match its CA".to_owned());
        }

        let Some(next_update) = list.next_update() else {
            return refuse("the time of the next update is missing (RFC 5280, 5.1.2.5)".to_owned());
        };
        let number = list.crl_number().map(|number| number.to_bytes_be());
        let Some(number) = number.filter(|number| number.len() <= 8) else {
            return refuse(
                "the number is missing, or has more than 64 bits (RFC 5280, 5.2.3)".to_owned(),
            );
        };

        Ok(Self {
            issuer: facts.key,
            issuer_spki: facts.spki,
            number: number.iter().fold(0, |number, byte| number << 8 | u64::from(*byte)),
            issued: list.last_update().timestamp(),
            next_update: next_update.timestamp(),
            revoked: Arc::new(
                list.iter_revoked_certificates().map(|entry| entry.raw_serial().to_vec()).collect(),
            ),
        })
    }
}

/// Returns the anchor of the domain with the same name and key as the CA certificate `ca`, or `ca`
/// itself if there is none. An authority's PKI may issue a new certificate for a site's CA, while
/// the state keeps the original one.
pub(crate) fn as_anchored<'a>(domain: &'a Domain, ca: &'a [u8]) -> &'a [u8] {
    let Ok((_, parsed)) = X509Certificate::from_der(ca) else { return ca };
    let is_same = |anchor: &&Vec<u8>| {
        X509Certificate::from_der(anchor).is_ok_and(|(_, anchor)| {
            (anchor.subject().as_raw(), anchor.public_key().raw)
                == (parsed.subject().as_raw(), parsed.public_key().raw)
        })
    };
    domain.anchors.iter().find(is_same).map_or(ca, Vec::as_slice)
}

fn refuse<T>(why: String) -> Result<T, RevocationError> {
    Err(RevocationError(why))
}

fn may_sign_lists(ca: &X509Certificate<'_>) -> bool {
    // Without the extension, a CA may sign anything (RFC 5280, 4.2.1.3).
    matches!(ca.key_usage(), Ok(usage) if usage.as_ref().is_none_or(|usage| usage.value.crl_sign()))
}

/// Returns true if the anchor signed the CA's certificate.
fn has_issued(anchor: &[u8], ca: &X509Certificate<'_>) -> bool {
    let Ok((_, anchor)) = X509Certificate::from_der(anchor) else { return false };
    anchor.subject().as_raw() == ca.issuer().as_raw()
        && is_signed(&anchor, ca.tbs_certificate.as_ref(), &ca.signature_value.data)
}

fn is_signed(signer: &X509Certificate<'_>, message: &[u8], signature: &[u8]) -> bool {
    let Ok(key) = public_key(signer) else { return false };
    let algorithm = match key.algorithm() {
        Algorithm::P256 => &signature_cache::P256,
        Algorithm::P384 => &signature_cache::P384,
    };
    algorithm.verify_signature(key.point(), message, signature).is_ok()
}
