//! Replacement of a site's root CA.

use std::collections::BTreeSet;

use rustls::pki_types::CertificateDer;
use tokio::net::TcpListener;
use verbund_model::KeyId;
use verbund_tls::{
    Acceptor, Alpn, Bundle, Certificate, Dialer, Limits, Listener, Pin, Pinned, Role, Trust,
    TrustError,
};

use crate::ca::{Issued, Leaf, Site, bundle};
use crate::node::name;

fn key(der: &CertificateDer<'_>) -> KeyId {
    Certificate::read(der).unwrap().key
}

fn check(bundle: Bundle, issued: &Issued) -> Result<(), TrustError> {
    Trust::new(bundle).check(&issued.chain, Role::Client).map(drop)
}

/// A bundle with both roots. The old one is only valid for its issuing CA and the new root.
fn both(old: &Site, new: &Site) -> Bundle {
    let mut both = bundle(1, &[old]);
    let domain = both.domains.get_mut(&old.domain).unwrap();
    domain.anchors.push(new.root.to_vec());
    domain.leaving = [(key(&old.root), BTreeSet::from([key(&old.issuing), key(&new.root)]))].into();
    both
}

#[test]
fn replaced_root_cannot_certify_new_cas() {
    let old = Site::new("a");
    let (new, _) = old.with_next_root();
    let leaf = Leaf::named(&name(&old, 1));
    let (thief, without_ca) = (old.with_another_ca().issue(&leaf), old.issue_by_root(&leaf));

    for forged in [&thief, &without_ca] {
        let refused = check(both(&old, &new), forged);
        assert!(matches!(refused, Err(TrustError::NotVouchedFor { .. })), "{refused:?}");

        // Control: if the root were not being replaced, the certificate would be accepted.
        let mut staying = both(&old, &new);
        staying.domains.get_mut(&old.domain).unwrap().leaving.clear();
        assert_eq!(check(staying, forged), Ok(()));
    }

    assert_eq!(check(both(&old, &new), &old.issue(&leaf)), Ok(()));
    assert_eq!(check(both(&old, &new), &new.issue(&leaf)), Ok(()));

    // In the PKI of an authority, the anchor that is replaced is the issuing CA itself.
    let mut below = both(&old, &new);
    let domain = below.domains.get_mut(&old.domain).unwrap();
    domain.anchors = vec![old.issuing.to_vec(), new.issuing.to_vec()];
    domain.leaving =
        [(key(&old.issuing), BTreeSet::from([key(&old.issuing), key(&new.issuing)]))].into();
    assert_eq!(check(below.clone(), &old.issue(&leaf)), Ok(()));
    assert_eq!(check(below, &new.issue(&leaf)), Ok(()));
}

#[test]
fn cross_certificate_connects_old_and_new_root() {
    let old = Site::new("a");
    let (new, link) = old.with_next_root();
    let mut issued = new.issue(&Leaf::named(&name(&old, 1)));
    assert!(check(bundle(1, &[&old]), &issued).is_err());
    issued.chain.push(link);
    assert_eq!(check(bundle(1, &[&old]), &issued), Ok(()));
    // For nodes with the new bundle, the cross-certificate is harmless, even when the old root is
    // refused.
    assert_eq!(check(both(&old, &new), &issued), Ok(()));
    let mut after = bundle(1, &[&new]);
    after.domains.get_mut(&old.domain).unwrap().refused_keys.insert(key(&old.root));
    assert_eq!(check(after, &issued), Ok(()));
}

#[tokio::test]
async fn old_and_new_root_can_be_pinned() {
    let (old, stranger) = (Site::new("a"), Site::new("a"));
    let (new, link) = old.with_next_root();
    let mut issued = new.issue(&Leaf::named(&name(&old, 1)));
    issued.chain.push(link);
    issued.anchor = old.root.clone();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let trust = Trust::new(bundle(1, &[&new]));
    let acceptor =
        Acceptor::start(listener, Listener::Admin, trust, &issued.identity(), Limits::default())
            .unwrap();
    let address = [acceptor.local_addr().into()];
    for (root, known) in [(&old.root, true), (&new.root, true), (&stranger.root, false)] {
        let pinned =
            Pinned { pin: Pin::of_certificate(root).unwrap(), domain: Some(old.domain.clone()) };
        let dialled = Dialer::default().dial_pinned(&address, &pinned, Alpn::H2, None).await;
        assert_eq!(dialled.is_ok(), known, "{dialled:?}");
    }
}
