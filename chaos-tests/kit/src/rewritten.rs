//! Encodes a certificate in another way, so that a list of fingerprints would not recognise it.

use anyhow::{Result, anyhow};
use x509_parser::prelude::{FromDer as _, X509Certificate};

use crate::der::{bit_string, sequence};

/// Returns the same certificate with the other valid signature: `n − s` in place of `s`. The CA
/// must use P-384.
pub fn under_the_other_signature(der: &[u8]) -> Result<Vec<u8>> {
    let unfit = |error| anyhow!("not a P-384 signature: {error}");
    let (_, parsed) =
        X509Certificate::from_der(der).map_err(|error| anyhow!("not a certificate: {error}"))?;
    let signature =
        p384::ecdsa::Signature::from_der(&parsed.signature_value.data).map_err(unfit)?;
    let (r, s) = signature.split_scalars();
    let other =
        p384::ecdsa::Signature::from_scalars(r.to_bytes(), (-s).to_bytes()).map_err(unfit)?;
    let tbs = parsed.tbs_certificate.as_ref();
    // The outer SEQUENCE contains the signed part, the algorithm, which does not change, and the
    // signature.
    let header = if der[1] < 0x80 { 2 } else { 2 + usize::from(der[1] & 0x7f) };
    let inner = &der[header..];
    let algorithm = &inner[tbs.len()..inner.len() - bit_string(&parsed.signature_value.data).len()];
    Ok(sequence(&[tbs, algorithm, &bit_string(other.to_der().as_bytes())].concat()))
}
