//! Reads certificate files in the formats that certification authorities use.

use verbund_model::FileText;
use x509_parser::asn1_rs::{Any, Class, Oid, oid};
use x509_parser::prelude::FromDer as _;

use super::der::{SEQUENCE, elements, inside};
use super::{Certificate, CertificateError};

/// Content type of PKCS#7 files with certificates.
const SIGNED_DATA: Oid<'static> = oid!(1.2.840.113549.1.7.2);

impl Certificate {
    /// Returns the certificates of a file in PEM, DER or PKCS#7 (`.cer`, `.crt`, `.pem`, `.p7b`),
    /// in their order. Fails if the file contains no certificate, or anything else.
    pub fn all_from_file(file: &[u8]) -> Result<Vec<Self>, CertificateError> {
        if file.first() == Some(&SEQUENCE) {
            return Self::all_from_der(file);
        }
        let no_text = || CertificateError::Pem {
            wanted: "certificates",
            reason: "the file is neither text nor DER".to_owned(),
        };
        Self::all_from_pem(&FileText::decode(file).strict().ok_or_else(no_text)?)
    }

    /// Returns one certificate, or all of a PKCS#7 file.
    pub(super) fn all_from_der(der: &[u8]) -> Result<Vec<Self>, CertificateError> {
        match of_pkcs7(der) {
            Some(all) => all.into_iter().map(Self::from_der).collect(),
            None => Ok(vec![Self::from_der(der)?]),
        }
    }
}

/// Returns the certificates of a PKCS#7 file (RFC 2315, 9.1), or `None` if the file is not one.
fn of_pkcs7(file: &[u8]) -> Option<Vec<&[u8]>> {
    let (content, kind) = Oid::from_der(inside(file)?).ok()?;
    if kind != SIGNED_DATA {
        return None;
    }
    let mut parts = inside(inside(content)?)?;
    loop {
        let (rest, part) = Any::from_der(parts).ok()?;
        if part.class() == Class::ContextSpecific && part.tag().0 == 0 {
            return elements(part.data);
        }
        parts = rest;
    }
}
