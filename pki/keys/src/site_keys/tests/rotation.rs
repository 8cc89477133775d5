use std::collections::BTreeSet;

use super::*;

#[test]
fn new_ca_replaces_the_old_one() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    let old = keys.ca().id();
    let before = keys.issue_identity(node(1), vec![], vec![], DAY, now()).unwrap();
    let new = new_authority(&directory.path);
    assert!(new.certificate.is_some() && new.id != old);
    assert!(keys.activate(&new.id).is_err(), "a CA that is not loaded must not be activated");
    assert_eq!(keys.load_authorities(&(&passphrase()).into()).unwrap(), 1);
    assert_eq!(keys.load_authorities(&(&passphrase()).into()).unwrap(), 0);
    assert_eq!(keys.ca().id(), old, "a loaded CA must not issue before its activation");

    assert!(keys.activate(&new.id).unwrap() && !keys.activate(&new.id).unwrap());
    let after = keys.issue_identity(node(1), vec![], vec![], DAY, now()).unwrap();
    assert!(is_signed_by(&after.chain[0], new.certificate.as_ref().unwrap()));
    for identity in [&before, &after] {
        let chain =
            [identity.chain[0].der(), identity.chain[1].der(), keys.anchor_certificate().der()];
        assert_eq!(check_chain(&chain, now()).unwrap(), []);
        assert!(
            is_signed_by(&identity.chain[1], keys.anchor_certificate()),
            "the root must have signed the new CA"
        );
    }
    // Both CAs have a list while their certificates are valid. A restart keeps both.
    assert_eq!(keys.renew_lists(now()).unwrap(), 2);
    let mut again = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!((again.ca().id(), again.cas().count()), (new.id, 2));
    // Switching back is possible.
    assert!(again.activate(&old).unwrap());
    assert_eq!(SiteKeys::open(&directory.path, &passphrase()).unwrap().ca().id(), old);
    again.activate(&new.id).unwrap();

    // The active CA is never removed.
    assert_eq!(again.retire(&BTreeSet::from([new.id])).unwrap(), 0);
    assert_eq!(again.retire(&BTreeSet::from([old])).unwrap(), 1);
    assert_eq!(again.cas().map(IssuingCa::id).collect::<Vec<_>>(), [new.id]);
    let opened = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!((opened.ca().id(), opened.cas().count()), (new.id, 1));
    let names: BTreeSet<String> = snapshot(&directory.path)
        .into_iter()
        .filter_map(|(path, _)| path.file_name()?.to_str().map(str::to_owned))
        .collect();
    assert!(
        !names.iter().any(|name| name.starts_with("ca-") || *name == format!("{old}.crl")),
        "{names:?}"
    );
    assert!(
        init(&directory.path, Anchor::OwnRoot).unwrap().changed_nothing(),
        "`init` must find a complete site"
    );
}

#[test]
fn offline_root_signs_a_ca_request() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let safe = root_to_safe(&directory);
    let new = new_authority(&directory.path);
    assert_eq!(new.certificate, None, "the CA must stay unsigned without the root key");

    let request = fs::read(&new.request).unwrap();
    let access = passphrase();
    let signed =
        SiteKeys::sign_authority(&safe, &request, &(&access).into(), 365 * DAY, now()).unwrap();

    // Certificates from another site's root or for another key are refused, and nothing changes.
    let foreign = super::directory();
    init(&foreign.path, Anchor::OwnRoot).unwrap();
    let forged =
        SiteKeys::sign_authority(&foreign.path, &request, &(&access).into(), 365 * DAY, now())
            .unwrap();
    let error =
        SiteKeys::accept_authority(&directory.path, forged.pem(), now()).unwrap_err().to_string();
    assert!(error.contains("did not sign"), "{error}");
    let other = new_authority(&foreign.path).certificate.unwrap();
    assert!(SiteKeys::accept_authority(&directory.path, other.pem(), now()).is_err());

    let (id, findings) = SiteKeys::accept_authority(&directory.path, signed.pem(), now()).unwrap();
    assert_eq!((id, findings), (new.id, vec![]));
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    keys.activate(&new.id).unwrap();
    assert_eq!(keys.ca().certificate(), &signed);

    assert!(SiteKeys::sign_authority(&safe, b"rubbish", &(&access).into(), DAY, now()).is_err());
}

#[test]
fn interrupted_rotation_continues_with_the_same_key() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let left = KeyFile::create(
        &directory.path.join("ca-new.key"),
        KeyLabel::IssuingCa,
        &passphrase(),
        CHEAP,
    )
    .unwrap();
    assert_eq!(
        SiteKeys::open(&directory.path, &passphrase()).unwrap().cas().count(),
        1,
        "an unfinished CA must not be loaded"
    );
    let new = new_authority(&directory.path);
    assert_eq!(new.key.public_key(), left.public_key());
    assert!(!directory.path.join("ca-new.key").exists());
}
