use super::*;

fn new_sealing_key(dir: &Path) -> verbund_model::PublicKey {
    let passphrase = passphrase();
    SiteKeys::new_sealing(dir, &(&passphrase).into(), CHEAP).unwrap()
}

#[test]
fn former_sealing_key_opens_until_removed() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    let former = keys.sealing_key().public_key().clone();
    let next = new_sealing_key(&directory.path);
    assert_eq!(
        new_sealing_key(&directory.path),
        next,
        "a key that was never announced must be reused"
    );
    assert!(matches!(keys.expect_opener(&next), Err(SiteKeysError::Missing { .. })));
    SiteKeys::settle_sealing(&directory.path).unwrap();
    keys.load_sealing(&(&passphrase()).into()).unwrap();
    for key in [&former, &next] {
        let sealed = seal(key, b"i", b"a", b"x").unwrap();
        assert_eq!(*keys.opener(key).unwrap().open(b"i", b"a", &sealed).unwrap(), b"x");
    }
    assert_ne!(new_sealing_key(&directory.path), next, "an announced key must not be reused");
    fs::remove_file(directory.path.join("sealing-new.key")).unwrap();

    let gone = SiteKeys::forget_sealing(&directory.path, &next).unwrap();
    assert_eq!(gone.iter().map(StoredKey::public_key).collect::<Vec<_>>(), [&former]);
    let keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!(*keys.sealing_key().public_key(), next);
    assert!(keys.opener(&former).is_none());
    assert!(matches!(
        SiteKeys::forget_sealing(&directory.path, &former),
        Err(SiteKeysError::Missing { .. })
    ));
}

#[test]
fn new_sealing_key_replaces_a_lost_one() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    fs::remove_file(directory.path.join(SEALING_KEY)).unwrap();
    assert!(SiteKeys::open(&directory.path, &passphrase()).is_err());
    let next = new_sealing_key(&directory.path);
    SiteKeys::settle_sealing(&directory.path).unwrap();
    assert_eq!(
        *SiteKeys::open(&directory.path, &passphrase()).unwrap().sealing_key().public_key(),
        next
    );
}
