use std::collections::BTreeSet;

use verbund_identity::{CaCertificate, key_id};
use verbund_model::KeyId;
use verbund_model::resource::{Der, Site, Succession};

use super::*;
use crate::certificate::tests::accepting::{authority, good};

fn next_root(dir: &Path) -> NextRoot {
    let passphrase = passphrase();
    let access = (&passphrase).into();
    SiteKeys::next_root(dir, &access, &access, CHEAP, 5 * 365 * DAY, now()).unwrap()
}

fn id(certificate: &Certificate) -> KeyId {
    key_id(&CaCertificate::from_der(certificate.der()).unwrap().key)
}

/// Returns the site's record after the coordinators agreed to the new root.
fn agreed(keys: &SiteKeys, next: &NextRoot) -> Site {
    let der = |certificate: &Certificate| Der(certificate.der().to_vec());
    let site = serde_json::json!({
        "name": "berlin", "organisation": "dataport", "land": "DE-BE", "standing": "active", "facts": null,
        "anchors": [der(keys.anchor_certificate()), der(&next.certificate)],
        "issuingKey": keys.ca().signer().public_key(), "sealingKey": keys.sealing_key().public_key(),
    });
    let succession = Succession {
        anchor: id(&next.certificate),
        link: Some(der(&next.link)),
        awaited: BTreeSet::new(),
        authorities: BTreeSet::new(),
    };
    Site { succession: Some(succession), ..serde_json::from_value(site).unwrap() }
}

#[test]
fn new_root_replaces_the_old_one() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    let (old_root, old_ca) = (keys.anchor_certificate().clone(), keys.ca().id());
    let next = next_root(&directory.path);
    assert!(
        is_signed_by(&next.certificate, &next.certificate) && is_signed_by(&next.link, &old_root)
    );
    assert_eq!(id(&next.link), id(&next.certificate));
    assert_eq!(check_chain(&[next.certificate.der()], now()).unwrap(), []);
    assert_eq!(
        next_root(&directory.path).certificate,
        next.certificate,
        "an interrupted run must continue with the same root"
    );
    assert_eq!(
        keys.link(now()).unwrap(),
        None,
        "there must be no link before a CA below the new root"
    );

    let new = new_authority(&directory.path);
    assert!(
        is_signed_by(new.certificate.as_ref().unwrap(), &next.certificate),
        "the new root must sign new CAs"
    );
    keys.load_authorities(&(&passphrase()).into()).unwrap();
    keys.activate(&new.id).unwrap();
    assert_eq!(keys.anchor_certificate(), &next.certificate);
    let (link, former) = keys.link(now()).unwrap().unwrap();
    assert!(
        former == old_root
            && is_signed_by(&link, &former)
            && is_signed_by(keys.ca().certificate(), &link)
    );
    // Switching back and forth is possible, also across a restart.
    keys.activate(&old_ca).unwrap();
    assert_eq!((keys.anchor_certificate(), keys.link(now()).unwrap()), (&old_root, None));
    keys.activate(&new.id).unwrap();
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!(keys.anchor_certificate(), &next.certificate);

    assert!(!SiteKeys::settle_roots(&directory.path, &BTreeSet::new()).unwrap());
    let retired = BTreeSet::from([old_ca, id(&old_root)]);
    assert_eq!(keys.retire(&retired).unwrap(), 1);
    let new_key = fs::read(directory.path.join("root-new.key")).unwrap();
    assert!(SiteKeys::settle_roots(&directory.path, &retired).unwrap());
    assert!(!SiteKeys::settle_roots(&directory.path, &retired).unwrap());
    assert_eq!(fs::read(directory.path.join(ROOT_KEY)).unwrap(), new_key);
    assert!(
        !directory.path.join("root-new.pem").exists()
            && !directory.path.join("root-new.key").exists()
    );
    // The site has one root again. Clients that know the old one still find it while the link is
    // valid.
    let keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!(keys.anchor_certificate(), &next.certificate);
    assert_eq!(keys.link(now()).unwrap(), Some((link, former)));
    assert_eq!(keys.link(now() + 6 * 365 * DAY).unwrap(), None);
    assert!(init(&directory.path, Anchor::OwnRoot).unwrap().changed_nothing());
}

#[test]
fn ca_below_a_root_that_is_not_known_yet_waits() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let next = next_root(&directory.path);
    let new = new_authority(&directory.path);
    for name in ["root-new.pem", "root-new.key"] {
        fs::remove_file(directory.path.join(name)).unwrap();
    }

    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!(keys.cas().count(), 1);

    SiteKeys::learn_root(&directory.path, &agreed(&keys, &next)).unwrap();
    keys.load_authorities(&(&passphrase()).into()).unwrap();
    assert!(keys.activate(&new.id).unwrap());
}

#[test]
fn new_root_is_installed_without_its_key() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let safe = root_to_safe(&directory);
    let next = next_root(&safe);
    let keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    let (old_ca, old_root) = (keys.ca().id(), keys.anchor_certificate().clone());
    let site = agreed(&keys, &next);
    assert!(
        SiteKeys::learn_root(&directory.path, &site).unwrap()
            && !SiteKeys::learn_root(&directory.path, &site).unwrap()
    );
    assert!(
        !SiteKeys::learn_root(&directory.path, &Site { succession: None, ..site.clone() }).unwrap()
    );

    let new = new_authority(&directory.path);
    assert_eq!(new.certificate, None, "the CA must stay unsigned without the new root's key");
    let request = fs::read(&new.request).unwrap();
    let signed =
        SiteKeys::sign_authority(&safe, &request, &(&passphrase()).into(), 365 * DAY, now())
            .unwrap();
    SiteKeys::accept_authority(&directory.path, signed.pem(), now()).unwrap();
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    keys.activate(&new.id).unwrap();
    assert_eq!(keys.anchor_certificate(), &next.certificate);
    assert_eq!(keys.link(now()).unwrap(), Some((next.link.clone(), old_root.clone())));
    let retired = BTreeSet::from([old_ca, id(&old_root)]);
    keys.retire(&retired).unwrap();
    SiteKeys::settle_roots(&directory.path, &retired).unwrap();
    assert!(!directory.path.join(ROOT_KEY).exists());
    SiteKeys::open(&directory.path, &passphrase()).unwrap();

    // A different next root in the directory is refused.
    let other = super::directory();
    init(&other.path, Anchor::OwnRoot).unwrap();
    next_root(&other.path);
    assert!(
        SiteKeys::learn_root(&other.path, &site).unwrap_err().to_string().contains("another root")
    );
}

#[test]
fn site_keys_open_after_the_next_root_is_withdrawn() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let next = next_root(&directory.path);
    // This CA was never announced. Without its root, it could not be opened.
    let left = new_authority(&directory.path);
    assert!(left.certificate.is_some());

    assert!(
        SiteKeys::settle_roots(&directory.path, &BTreeSet::from([id(&next.certificate)])).unwrap()
    );

    let keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!((keys.cas().count(), keys.link(now()).unwrap()), (1, None));
    let names = snapshot(&directory.path)
        .into_iter()
        .filter_map(|(path, _)| path.file_name()?.to_str().map(str::to_owned));
    assert!(names.into_iter().all(|name| !name.starts_with("root-")));

    // If an authority's PKI signs the site's CA, there is no root to replace.
    let authority = super::directory();
    init(&authority.path, Anchor::AuthorityPki).unwrap();
    let passphrase = passphrase();
    let access = (&passphrase).into();
    let error =
        SiteKeys::next_root(&authority.path, &access, &access, CHEAP, DAY, now()).unwrap_err();
    assert!(error.to_string().contains("rotate ca"), "{error}");
    assert!(!SiteKeys::forget_next_root(&authority.path).unwrap());
}

#[test]
fn second_ca_with_the_same_name_is_refused() {
    let directory = directory();
    init(&directory.path, Anchor::AuthorityPki).unwrap();
    // This authority gives every CA the same name, and ignores the name in the request.
    let authority = authority();
    let first = KeyFile::read(&directory.path.join(CA_KEY)).unwrap().public_key().clone();
    SiteKeys::accept_ca_certificate(&directory.path, authority.sign(&good(), &first).pem(), now())
        .unwrap();
    let next = new_authority(&directory.path);
    let accept = |parameters: &rcgen::CertificateParams| {
        SiteKeys::accept_authority(
            &directory.path,
            authority.sign(parameters, next.key.public_key()).pem(),
            now(),
        )
    };
    let error = accept(&good()).unwrap_err();
    assert!(error.to_string().contains("the same name"), "{error}");
    let mut with_own_name = good();
    with_own_name.distinguished_name.push(rcgen::DnType::OrganizationalUnitName, "2");
    assert_eq!(accept(&with_own_name).unwrap().0, next.id);
}
