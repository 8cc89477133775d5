use super::*;
use crate::certificate::{Reason, check_revocation};

fn revocation(issued: &Issued) -> Revocation {
    let (serial, ca, since) = (issued.serial.clone(), issued.ca, now().unix_timestamp());
    Revocation {
        serial,
        ca,
        since,
        reason: Reason::KeyCompromise,
        not_after: Some(issued.not_after),
    }
}

#[test]
fn revoked_certificate_is_on_the_next_list() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!(keys.renew_lists(now()).unwrap(), 1);
    assert_eq!(keys.renew_lists(now()).unwrap(), 0, "an unchanged list must not be renewed");
    let first = keys.lists().unwrap().remove(0).1;
    assert!(first.revoked().is_empty() && first.next_update() == now() + LIST_VALIDITY);

    let one = keys.issue_identity(node(1), vec![], vec![], DAY, now()).unwrap();
    keys.issue_identity(node(2), vec![], vec![], DAY, now()).unwrap();
    let issued = SiteKeys::issued(&directory.path, now()).unwrap();
    assert_eq!(issued.len(), 2);
    assert_eq!(issued[0].serial, hex(&one.chain[0].info().unwrap().serial));
    assert_eq!(issued[0].name, "spiffe://berlin.verbund/node/0.1");
    assert_eq!(
        SiteKeys::issued(&directory.path, now() + 2 * DAY).unwrap(),
        [],
        "expired certificates must not be listed"
    );

    assert_eq!(SiteKeys::revoke(&directory.path, vec![revocation(&issued[0])], now()).unwrap(), 1);
    assert_eq!(
        SiteKeys::revoke(&directory.path, vec![revocation(&issued[0])], now()).unwrap(),
        0,
        "a certificate must be revoked only once"
    );
    assert_eq!(keys.renew_lists(now()).unwrap(), 1, "a revocation must renew the list immediately");
    let second = keys.lists().unwrap().remove(0).1;
    assert!(second.number() > first.number());
    assert!(
        second.revoked()[0].since <= second.this_update(),
        "no revocation may be later than its list"
    );
    let rules = |lists: &[_]| check_revocation(one.chain[0].der(), lists, now()).unwrap().len();
    assert_eq!((rules(&[first]), rules(std::slice::from_ref(&second))), (0, 1));

    // Lists are renewed long before they expire, and after the clock was set back.
    assert_eq!(keys.renew_lists(now() + LIST_EVERY - Duration::from_secs(1)).unwrap(), 0);
    assert_eq!(keys.renew_lists(now() + LIST_EVERY).unwrap(), 1);
    assert_eq!(keys.renew_lists(now()).unwrap(), 1);
    let last = keys.lists().unwrap().remove(0).1;
    assert!(last.number() > second.number() && last.revoked() == second.revoked());

    // After a list was lost, numbering continues above it.
    fs::remove_file(keys.list_path(&keys.ca().id())).unwrap();
    keys.renew_lists(now() + DAY).unwrap();
    assert!(keys.lists().unwrap().remove(0).1.number() > last.number());
}

#[test]
fn revocations_of_another_node_are_adopted() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    let identity = keys.issue_identity(node(1), vec![], vec![], DAY, now()).unwrap();
    let serial = identity.chain[0].info().unwrap().serial;
    let entry = crate::certificate::Revoked { serial, since: now(), reason: Reason::Superseded };
    let theirs = keys.ca().issue_crl(9, std::slice::from_ref(&entry), DAY, now()).unwrap();
    assert_eq!(keys.adopt(keys.ca().id(), &theirs, now()).unwrap(), 1);
    assert_eq!(keys.adopt(keys.ca().id(), &theirs, now()).unwrap(), 0);
    keys.renew_lists(now()).unwrap();
    let ours = keys.lists().unwrap().remove(0).1;
    assert_eq!(ours.revoked(), theirs.revoked());
}

#[test]
fn incomplete_list_of_another_node_is_replaced() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    keys.issue_identity(node(1), vec![], vec![], DAY, now()).unwrap();
    let issued = SiteKeys::issued(&directory.path, now()).unwrap();
    SiteKeys::revoke(&directory.path, vec![revocation(&issued[0])], now()).unwrap();
    keys.renew_lists(now()).unwrap();
    let ours = keys.lists().unwrap().remove(0).1;
    // The other node was disconnected during this revocation, and its clock is ahead.
    let theirs = keys.ca().issue_crl(ours.number() + 100, &[], LIST_VALIDITY, now()).unwrap();
    keys.adopt(keys.ca().id(), &theirs, now()).unwrap();
    assert_eq!(
        keys.renew_lists(now()).unwrap(),
        1,
        "an incomplete list must be replaced immediately"
    );
    let next = keys.lists().unwrap().remove(0).1;
    assert!(next.number() > theirs.number() && next.revoked() == ours.revoked(), "{next:?}");
}

#[test]
fn damaged_revocation_file_is_an_error() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    keys.renew_lists(now()).unwrap();
    for text in [
        "",
        "{}",
        r#"{"version":2,"revoked":[]}"#,
        r#"{"version":1,"revoked":[{"serial":"x","ca":"","since":0}]}"#,
    ] {
        fs::write(directory.path.join("revoked.json"), text).unwrap();
        assert!(keys.renew_lists(now() + DAY).is_err(), "{text}");
    }
}

#[test]
fn issued_certificates_contain_the_publication_address() {
    let directory = directory();
    let publishing_at = |url: &str| InitOptions {
        publication: Some(url.parse().unwrap()),
        ..options(Anchor::OwnRoot)
    };
    let domain = domain("berlin.verbund");
    let init = |options: &InitOptions| {
        SiteKeys::init(&directory.path, &domain, &passphrase(), options, now()).unwrap()
    };
    init(&publishing_at("http://a.example:7104"));
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    let url = |keys: &mut SiteKeys| {
        let identity = keys.issue_identity(node(1), vec![], vec![], DAY, now()).unwrap();
        identity.chain[0].info().unwrap().list_urls[0].clone()
    };
    assert!(url(&mut keys).starts_with("http://a.example:7104/crl/"));
    assert!(
        keys.ca().certificate().info().unwrap().issuer_urls[0]
            .starts_with("http://a.example:7104/ca/")
    );
    // A second run without an address keeps the first one.
    init(&options(Anchor::OwnRoot));
    assert!(
        url(&mut SiteKeys::open(&directory.path, &passphrase()).unwrap())
            .starts_with("http://a.example")
    );
    init(&publishing_at("http://b.example"));
    assert!(
        url(&mut SiteKeys::open(&directory.path, &passphrase()).unwrap())
            .starts_with("http://b.example/crl/")
    );
}
