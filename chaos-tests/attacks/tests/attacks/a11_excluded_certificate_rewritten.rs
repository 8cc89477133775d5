//! Attack 11: an excluded certificate is rewritten so that its fingerprint changes (Nebula's
//! GHSA-69x3-g4r3-p962: ECDSA allows a second signature for the same message).
//!
//! Expected: refused, because sites are excluded by name and by public keys, never by the bytes of
//! certificates. The control shows that a list of fingerprints would fail: each of these
//! certificates has a new one, and is valid before the exclusion.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::time_provider::TimeProvider;
use verbund_attacks::world::{BEGINNING, Site, start};
use verbund_identity::{SpiffeId, Subject};
use verbund_keys::{LeafRequest, ProvenKey, SoftwareKey};
use verbund_kit::rewritten::under_the_other_signature;
use verbund_model::{Algorithm, NodeId};
use verbund_tls::{Bundle, Certificate, Domain, Role, Trust, TrustError};

/// A clock that shows a time shortly after the certificates were issued.
#[derive(Debug)]
struct FixedClock;

impl TimeProvider for FixedClock {
    fn current_time(&self) -> Option<UnixTime> {
        Some(UnixTime::since_unix_epoch(Duration::from_millis(BEGINNING + 60_000)))
    }
}

fn leaf(site: &Site, key: &SoftwareKey, names: &[&str]) -> Vec<u8> {
    let spiffe_id =
        SpiffeId { trust_domain: site.domain.clone(), subject: Subject::Node(NodeId::mint(0, 2)) };
    let dns_names = names.iter().map(|name| (*name).to_owned()).collect();
    let (key, lifetime) = (ProvenKey::held(key), Duration::from_secs(24 * 60 * 60));
    let request = LeafRequest { spiffe_id, key, dns_names, ip_addresses: vec![], lifetime };
    site.ca.issue_leaf(&request, start().unwrap()).unwrap().der().to_vec()
}

fn bundle(site: &Site, sequence: u64, change: impl FnOnce(&mut Bundle)) -> Bundle {
    let domain = Domain { anchors: vec![site.root.der().to_vec()], ..Domain::default() };
    let mut bundle =
        Bundle { sequence, domains: [(site.domain.clone(), domain)].into(), ..Bundle::default() };
    change(&mut bundle);
    bundle
}

#[test]
fn rewritten_certificate_stays_excluded() {
    let site = Site::new("west", "land", BEGINNING).unwrap();
    let key = SoftwareKey::generate(Algorithm::P256).unwrap();
    let first = leaf(&site, &key, &[]);
    let forms = [
        ("unchanged", first.clone()),
        ("the other signature", under_the_other_signature(&first).unwrap()),
        ("issued again", leaf(&site, &key, &[])),
        ("with an additional name", leaf(&site, &key, &["west.example"])),
    ];
    let fingerprints: BTreeSet<_> =
        forms.iter().map(|(_, der)| Certificate::read(der).unwrap().fingerprint).collect();
    assert_eq!(
        fingerprints.len(),
        forms.len(),
        "control: each certificate must have another fingerprint"
    );

    let issuing = CertificateDer::from(site.ca.certificate().der().to_vec());
    let check = |trust: &Arc<Trust>, der: &[u8]| {
        trust.check(&[CertificateDer::from(der.to_vec()), issuing.clone()], Role::Client).map(drop)
    };
    let trust = Trust::with_clock(bundle(&site, 1, |_| {}), Arc::new(FixedClock));
    for (what, der) in &forms {
        assert_eq!(check(&trust, der), Ok(()), "control, {what}: valid before the exclusion");
    }
    let id = Certificate::read(&first).unwrap().key;
    trust.set_bundle(bundle(&site, 2, |bundle| bundle.refused_keys.extend([id]))).unwrap();
    for (what, der) in &forms {
        assert!(
            matches!(check(&trust, der), Err(TrustError::RefusedKey { .. })),
            "{what}: {:?}",
            check(&trust, der)
        );
    }
    let fresh = leaf(&site, &SoftwareKey::generate(Algorithm::P256).unwrap(), &[]);
    assert_eq!(check(&trust, &fresh), Ok(()), "control: another key of the same site is valid");
    // Exclusion by the site's name covers all its certificates, including those that its CA issues
    // later.
    let by_name =
        bundle(&site, 3, |bundle| bundle.excluded_sites.extend([site.domain.site.clone()]));
    trust.set_bundle(by_name).unwrap();
    for der in forms.iter().map(|(_, der)| der).chain([&fresh]) {
        assert!(matches!(check(&trust, der), Err(TrustError::ExcludedSite { .. })));
    }
}
