use super::*;
use crate::custody::AwsVerifier;
use verbund_identity::SignatureVerifier as _;

#[test]
fn root_signs_without_the_other_keys() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let root = SiteKeys::open(&directory.path, &passphrase())
        .unwrap()
        .anchor_certificate()
        .info()
        .unwrap();
    let medium = directory.path.with_file_name("medium");
    fs::create_dir(&medium).unwrap();
    fs::set_permissions(&medium, fs::Permissions::from_mode(0o700)).unwrap();
    fs::copy(directory.path.join(SITE), medium.join(SITE)).unwrap();
    fs::rename(directory.path.join(ROOT_KEY), medium.join(ROOT_KEY)).unwrap();
    let sign = |dir: &Path| SiteKeys::sign_for_site(dir, b"m", &(&passphrase()).into());
    let (whose, signature) = sign(&medium).unwrap();
    assert_eq!(whose, domain("berlin.verbund"));
    assert!(AwsVerifier.verify(root.public_key.as_ref().unwrap(), b"m", &signature));
    let missing = sign(&directory.path).unwrap_err().to_string();
    assert!(missing.contains("bring it back"), "{missing}");
}

#[test]
fn ca_without_certificate_cannot_sign_for_the_site() {
    let directory = directory();
    init(&directory.path, Anchor::AuthorityPki).unwrap();
    let early = SiteKeys::sign_for_site(&directory.path, b"m", &(&passphrase()).into());
    assert!(matches!(early, Err(SiteKeysError::Missing { .. })));
}
