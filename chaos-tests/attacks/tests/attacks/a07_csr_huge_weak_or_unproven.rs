//! Attack 7: requests for certificates that are expensive for the issuer or give it a weak key:
//! huge requests, RSA keys of any size, forbidden curves, and invalid proofs (SPIRE's CVE on CPU
//! exhaustion).
//!
//! Expected: refused, in less than 10 ms. That is ensured by design and not measured by an
//! assertion: requests above 16 KiB are not parsed, keys of other kinds are refused before any
//! arithmetic with them, and for the two allowed curves one signature is checked. The tests print
//! the slowest refusal.

use std::time::{Duration, Instant};

use rand::RngExt as _;
use rcgen::{CertificateParams, KeyPair, PKCS_ECDSA_P256_SHA256, PKCS_ECDSA_P384_SHA384};
use verbund_keys::{CsrError, ProvenKey};
use verbund_kit::der::{bit_string, sequence, tagged};
use verbund_kit::seeded;
use x509_parser::certification_request::X509CertificationRequest;
use x509_parser::prelude::FromDer as _;

const CASES: usize = 4_000;
const LARGEST: usize = 16 * 1024;
/// rsaEncryption with NULL, sha256WithRSAEncryption with NULL (RFC 8017).
const RSA: [u8; 13] = [6, 9, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 1, 1, 5, 0];
const SHA256_RSA: [u8; 13] = [6, 9, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 1, 11, 5, 0];

/// Returns a request for an RSA key of `bytes` bytes, with an invalid signature.
fn rsa(bytes: usize) -> Vec<u8> {
    let modulus = tagged(2, &[&[0][..], &vec![0xff; bytes]].concat());
    let key = sequence(&[&modulus[..], &[2, 3, 1, 0, 1]].concat());
    let info = sequence(&[&sequence(&RSA)[..], &bit_string(&key)].concat());
    let content = sequence(&[&[2, 1, 0][..], &sequence(&[]), &info, &tagged(0xa0, &[])].concat());
    sequence(&[&content[..], &sequence(&SHA256_RSA), &bit_string(&vec![1; bytes])].concat())
}

fn good(algorithm: &'static rcgen::SignatureAlgorithm) -> Vec<u8> {
    let key = KeyPair::generate_for(algorithm).unwrap();
    CertificateParams::default().serialize_request(&key).unwrap().der().to_vec()
}

#[test]
fn oversized_and_weak_requests_are_rejected() {
    for algorithm in [&PKCS_ECDSA_P256_SHA256, &PKCS_ECDSA_P384_SHA384] {
        assert!(ProvenKey::from_csr(&good(algorithm)).is_ok(), "positive control");
    }
    for bytes in [64, 128, 256, 2048, 7_000] {
        let request = rsa(bytes);
        assert!(
            X509CertificationRequest::from_der(&request).is_ok(),
            "VOID: the request cannot be parsed"
        );
        let refused = ProvenKey::from_csr(&request).unwrap_err();
        assert!(matches!(refused, CsrError::Algorithm { .. }), "{bytes} bytes of RSA: {refused}");
    }
    let huge = rsa(1 << 20);
    assert_eq!(ProvenKey::from_csr(&huge), Err(CsrError::Size { length: huge.len() }));
    let mut padded = good(&PKCS_ECDSA_P256_SHA256);
    padded.resize(LARGEST + 1, 0);
    assert_eq!(ProvenKey::from_csr(&padded), Err(CsrError::Size { length: LARGEST + 1 }));
}

#[test]
fn altered_request_never_proves_another_key() {
    let mut rng = seeded(
        "attacks",
        "a07_csr_huge_weak_or_unproven::altered_request_never_proves_another_key",
    );
    let mut slowest = Duration::ZERO;
    let all = [
        &PKCS_ECDSA_P256_SHA256,
        &PKCS_ECDSA_P384_SHA384,
        &PKCS_ECDSA_P256_SHA256,
        &PKCS_ECDSA_P384_SHA384,
    ]
    .map(good);

    for case in 0..CASES {
        let request = all[case % all.len()].clone();
        let key = ProvenKey::from_csr(&request).unwrap();
        let signed = X509CertificationRequest::from_der(&request)
            .unwrap()
            .1
            .certification_request_info
            .raw
            .to_vec();

        let mut altered = request.clone();
        for _ in 0..rng.random_range(1..6) {
            let at = rng.random_range(0..altered.len());
            match rng.random_range(0..4) {
                0 => altered[at] ^= 1 << rng.random_range(0..8),
                1 => altered[at] = rng.random(),
                2 => drop(altered.remove(at)),
                _ => altered.insert(at, rng.random()),
            }
        }

        let since = Instant::now();
        let answer = ProvenKey::from_csr(&altered);
        slowest = slowest.max(since.elapsed());
        if let Ok(believed) = answer {
            // Only the frame around the signed part has changed, and the parser does not use any
            // data from there.
            let whole = altered.windows(signed.len()).any(|window| window == signed);
            assert!(whole && believed == key, "case {case}");
        }
    }

    println!("{CASES} altered requests; the slowest answer took {slowest:?} (goal: 10 ms)");
}

#[test]
fn random_bytes_are_rejected() {
    let mut rng = seeded("attacks", "a07_csr_huge_weak_or_unproven::random_bytes_are_rejected");
    for _ in 0..CASES {
        let mut bytes = vec![0; rng.random_range(0..600)];
        rng.fill(&mut bytes[..]);
        // Up to two DER sequences around the bytes, so that they start like a request.
        let frame = rng.random_range(0..3);
        let bytes = (0..frame).fold(bytes, |inner, _| sequence(&inner));
        assert!(ProvenKey::from_csr(&bytes).is_err());
    }
}
