//! Fingerprints of a site's keys, and the check of the digits that a person reads out.

use verbund_client::failure::Failure;
use verbund_identity::{CaCertificate, key_id};
use verbund_model::resource::{AdmissionRequest, Der, Site};
use verbund_model::{Hash, PublicKey};
use verbund_texts::{groups, t};

/// The minimum number of hexadecimal digits of a fingerprint that a person reads out: 64 bits.
pub const LEAST_DIGITS: usize = 16;

/// Returns what two people compare of a public key: the first 16 digits of its id, in groups.
#[must_use]
pub fn fingerprint(key: &PublicKey) -> String {
    groups(&key_id(key).to_string()[..LEAST_DIGITS])
}

/// The fingerprint of one of a site's keys.
pub struct Fingerprint {
    /// The purpose of the key, as a translated text.
    pub label: String,
    /// The same for programs.
    pub name: &'static str,
    pub hash: Hash,
}

/// Returns the fingerprints of trust anchors. Fails if one is not a certificate.
pub fn of_anchors(anchors: &[Der]) -> Result<Vec<Fingerprint>, Failure> {
    let pin = |der: &Der| {
        let hash = CaCertificate::from_der(&der.0)?.spki_hash;
        Ok(Fingerprint { label: t!("fingerprint-anchor"), name: "anchor", hash })
    };
    anchors.iter().map(pin).collect()
}

/// Returns the fingerprints of all keys that a site publishes.
pub fn of_site(site: &Site) -> Result<Vec<Fingerprint>, Failure> {
    let mut all = of_anchors(&site.anchors)?;
    let hash = key_id(&site.issuing_key).0;
    all.push(Fingerprint { label: t!("fingerprint-issuing"), name: "issuing", hash });
    let hash = key_id(&site.sealing_key).0;
    all.push(Fingerprint { label: t!("fingerprint-sealing"), name: "sealing", hash });
    Ok(all)
}

/// Returns the fingerprints of all keys in a request for admission.
pub fn of_request(request: &AdmissionRequest) -> Result<Vec<Fingerprint>, Failure> {
    let mut all = of_anchors(&request.anchors)?;
    let hash = key_id(&request.node_key).0;
    all.push(Fingerprint { label: t!("fingerprint-node"), name: "node", hash });
    let hash = key_id(&request.sealing_key).0;
    all.push(Fingerprint { label: t!("fingerprint-sealing"), name: "sealing", hash });
    Ok(all)
}

/// Fails if what the site's operator read out is not the fingerprint of one of the keys.
pub fn check_fingerprint(read_out: &str, fingerprints: &[Fingerprint]) -> Result<(), Failure> {
    let digits: String =
        read_out.chars().filter(char::is_ascii_hexdigit).collect::<String>().to_lowercase();
    if digits.len() < LEAST_DIGITS {
        return Err(Failure::usage(t!("approve-short", least = LEAST_DIGITS)));
    }
    if fingerprints.iter().any(|f| f.hash.to_string().starts_with(&digits)) {
        return Ok(());
    }
    Err(Failure::new(t!("approve-mismatch", fingerprint = groups(&digits)))
        .remedy(t!("approve-mismatch-remedy")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fingerprint_matches_in_any_grouping() {
        let hash = Hash([0xab; 32]);
        let all = [Fingerprint { label: String::new(), name: "node", hash }];
        for good in ["abababababababab", "ABAB ABAB:ABAB-ABAB", &groups(&hash.to_string())] {
            check_fingerprint(good, &all).unwrap();
        }
        for bad in ["", "abab", "abab abab abab abac", &"ab".repeat(33)] {
            assert!(check_fingerprint(bad, &all).is_err(), "{bad}");
        }
    }
}
