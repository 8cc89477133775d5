use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use super::*;
use crate::certificate::tests::{DAY, domain, node, now};
use crate::certificate::{check_chain, is_signed_by, issue_ca};
use crate::custody::{KdfParameters, KeyFile, Passphrase, SoftwareKey, UnlockError};
use crate::sealing::seal;

mod anchor;
mod lists;
mod rotation;
mod sealing;
mod succession;

const CHEAP: KdfParameters = KdfParameters { memory_kib: 8, passes: 1, lanes: 1 };

fn options(anchor: Anchor) -> InitOptions {
    InitOptions { anchor, kdf: CHEAP, ..InitOptions::default() }
}

fn passphrase() -> Passphrase {
    Passphrase::new("right").unwrap()
}

struct KeysDirectory {
    _temporary: tempfile::TempDir,
    path: PathBuf,
}

fn directory() -> KeysDirectory {
    let temporary = tempfile::tempdir().unwrap();
    let path = temporary.path().join("keys");
    KeysDirectory { _temporary: temporary, path }
}

fn init(dir: &Path, anchor: Anchor) -> Result<InitReport, SiteKeysError> {
    SiteKeys::init(dir, &domain("berlin.verbund"), &passphrase(), &options(anchor), now())
}

fn new_authority(dir: &Path) -> StoredAuthority {
    let passphrase = passphrase();
    SiteKeys::new_authority(dir, &(&passphrase).into(), CHEAP, 365 * DAY, now()).unwrap()
}

/// Moves the root's key to a separate directory, as if to a safe, and copies its certificate and
/// the site's identity there.
fn root_to_safe(directory: &KeysDirectory) -> PathBuf {
    let safe = directory.path.parent().unwrap().join("safe");
    fs::create_dir(&safe).unwrap();
    fs::set_permissions(&safe, fs::Permissions::from_mode(0o700)).unwrap();
    fs::rename(directory.path.join(ROOT_KEY), safe.join(ROOT_KEY)).unwrap();
    for name in [ROOT_CERTIFICATE, SITE] {
        fs::copy(directory.path.join(name), safe.join(name)).unwrap();
    }
    safe
}

fn snapshot(dir: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    let mut all: Vec<_> = fs::read_dir(dir)
        .unwrap()
        .map(|e| e.unwrap().path())
        .map(|p| (p.clone(), fs::read(p).unwrap()))
        .collect();
    all.sort();
    all
}

#[test]
fn second_init_changes_nothing() {
    let directory = directory();
    let first = init(&directory.path, Anchor::OwnRoot).unwrap();
    assert!(
        first.pieces.iter().all(|(_, state)| *state == State::Made) && first.pieces.len() == 6,
        "{first:?}"
    );
    let before = snapshot(&directory.path);
    assert_eq!(before.len(), 7);
    let second = init(&directory.path, Anchor::OwnRoot).unwrap();
    assert!(
        second.changed_nothing() && second.pieces.iter().all(|(_, state)| *state == State::Present)
    );
    assert_eq!(snapshot(&directory.path), before, "a second run changes nothing");

    let keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!(keys.trust_domain(), &domain("berlin.verbund"));
    let identity = keys.ca().issue_identity(node(1), vec![], vec![], DAY, now()).unwrap();
    let chain = [identity.chain[0].der(), identity.chain[1].der(), keys.anchor_certificate().der()];
    assert_eq!(check_chain(&chain, now()).unwrap(), []);
    assert!(is_signed_by(&identity.chain[1], keys.anchor_certificate()));
    let sealed = seal(keys.sealing_key().public_key(), b"i", b"a", b"x").unwrap();
    assert_eq!(*keys.sealing_key().open(b"i", b"a", &sealed).unwrap(), b"x");
    assert!(keys.node_key().sign(b"m").is_ok());
    let public: std::collections::BTreeSet<_> = [
        keys.node_key().public_key().clone(),
        keys.sealing_key().public_key().clone(),
        keys.ca().signer().public_key().clone(),
        keys.anchor_certificate().info().unwrap().public_key.unwrap(),
        identity.key.public_key().clone(),
    ]
    .into();
    assert_eq!(public.len(), 5, "each purpose must have its own key");
}

#[test]
fn secrets_are_private_and_nowhere_in_clear() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o7777;
    assert_eq!(mode(&directory.path), 0o700);

    let mut secrets = Vec::new();
    for (name, label) in
        [(ROOT_KEY, KeyLabel::SiteRoot), (CA_KEY, KeyLabel::IssuingCa), (NODE_KEY, KeyLabel::Node)]
    {
        assert_eq!(mode(&directory.path.join(name)), 0o600, "{name}");
        let file = KeyFile::read(&directory.path.join(name)).unwrap();
        file.expect_label(label).unwrap();
        secrets.push(file.unlock(&passphrase()).unwrap().scalar().unwrap());
    }

    let keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    let mut shown = format!("{keys:?}").into_bytes();
    snapshot(&directory.path).into_iter().for_each(|(_, bytes)| shown.extend(bytes));

    for secret in &secrets {
        let hex: String = secret.iter().map(|b| format!("{b:02x}")).collect();
        let text = |needle: &[u8]| shown.windows(needle.len()).any(|w| w == needle);
        assert!(
            !text(secret)
                && !text(hex.as_bytes())
                && !text(&pem::Pem::new("X", secret.to_vec()).to_string().into_bytes()[16..60])
        );
    }
}

#[test]
fn root_key_may_be_kept_offline() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let (here, away) =
        (directory.path.join(ROOT_KEY), directory.path.parent().unwrap().join("safe"));
    fs::rename(&here, &away).unwrap();

    let report = init(&directory.path, Anchor::OwnRoot).unwrap();
    assert_eq!(report.state(Piece::RootKey), Some(State::Away));
    assert!(report.changed_nothing() && !here.exists(), "no second root key may be created");
    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert!(!keys.root_key_is_here());
    keys.ca().issue_identity(node(1), vec![], vec![], DAY, now()).unwrap();
    let error = keys.renew_ca(&passphrase(), 365 * DAY, now()).unwrap_err();
    assert!(error.to_string().contains("bring it back"), "{error}");

    fs::rename(&away, &here).unwrap();
    let mut running = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert!(!running.reload_ca().unwrap());
    let old = keys.ca().certificate().info().unwrap();
    let later = now() + 300 * DAY;
    keys.renew_ca(&passphrase(), 365 * DAY, later).unwrap();
    let new = keys.ca().certificate().info().unwrap();
    assert_eq!(new.public_key, old.public_key);
    assert_eq!(new.not_after, later + 365 * DAY);
    assert_ne!(new.serial, old.serial);
    assert!(running.reload_ca().unwrap(), "a running daemon must load the new CA certificate");
    assert_eq!(running.ca().certificate(), keys.ca().certificate());
    let opened = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!(opened.ca().certificate(), keys.ca().certificate());
    let leaf = opened.ca().issue_identity(node(1), vec![], vec![], DAY, later + 200 * DAY).unwrap();
    assert!(is_signed_by(&leaf.chain[0], &leaf.chain[1]));
}

#[test]
fn second_init_completes_an_interrupted_one() {
    // An interrupted run leaves the first files of this list.
    let files = [ROOT_KEY, ROOT_CERTIFICATE, CA_KEY, CA_CERTIFICATE, NODE_KEY, SEALING_KEY];
    for kept in 0..files.len() {
        let directory = directory();
        init(&directory.path, Anchor::OwnRoot).unwrap();
        files[kept..].iter().for_each(|name| fs::remove_file(directory.path.join(name)).unwrap());
        let before = snapshot(&directory.path);
        let report = init(&directory.path, Anchor::OwnRoot).unwrap();
        let made: Vec<_> = report
            .pieces
            .iter()
            .filter(|(_, s)| *s == State::Made)
            .map(|(p, _)| p.file_name())
            .collect();
        assert_eq!(made, files[kept..]);
        let after = snapshot(&directory.path);
        assert!(before.iter().all(|file| after.contains(file)), "existing files must be kept");
        SiteKeys::open(&directory.path, &passphrase()).unwrap();
    }
}

#[test]
fn init_refuses_a_different_passphrase() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    fs::remove_file(directory.path.join(SEALING_KEY)).unwrap();
    let other = Passphrase::new("other").unwrap();
    let result = SiteKeys::init(
        &directory.path,
        &domain("berlin.verbund"),
        &other,
        &options(Anchor::OwnRoot),
        now(),
    );
    assert!(
        matches!(result, Err(SiteKeysError::Unlock(UnlockError::WrongPassphrase { .. }))),
        "{result:?}"
    );
    assert!(!directory.path.join(SEALING_KEY).exists());
}

#[test]
fn init_does_not_replace_a_lost_key() {
    for lost in [CA_KEY, NODE_KEY] {
        let directory = directory();
        init(&directory.path, Anchor::OwnRoot).unwrap();
        fs::remove_file(directory.path.join(lost)).unwrap();
        let error = init(&directory.path, Anchor::OwnRoot).unwrap_err();
        assert!(error.to_string().contains("restore it"), "{error}");
        assert!(!directory.path.join(lost).exists());
    }
}

#[test]
fn errors_name_the_cause() {
    let directory = directory();
    let error = SiteKeys::open(&directory.path, &passphrase()).unwrap_err();
    assert!(matches!(error, SiteKeysError::Nothing { .. }), "{error}");
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let error = SiteKeys::open(&directory.path, &Passphrase::new("wrong").unwrap()).unwrap_err();
    assert!(error.to_string().contains("wrong passphrase"), "{error}");

    let hamburg = domain("hamburg.verbund");
    let error =
        SiteKeys::init(&directory.path, &hamburg, &passphrase(), &options(Anchor::OwnRoot), now())
            .unwrap_err();
    assert!(error.to_string().contains("keys of berlin.verbund"), "{error}");
    let error = init(&directory.path, Anchor::AuthorityPki).unwrap_err();
    assert!(error.to_string().contains("its own root"), "{error}");

    fs::rename(directory.path.join(NODE_KEY), directory.path.join("x")).unwrap();
    fs::copy(directory.path.join(CA_KEY), directory.path.join(NODE_KEY)).unwrap();
    let error = SiteKeys::open(&directory.path, &passphrase()).unwrap_err();
    assert!(
        error.to_string().contains("for the purpose issuing-ca, but a node's key is required"),
        "{error}"
    );
}

#[test]
fn open_refuses_a_directory_writable_by_others() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    fs::set_permissions(&directory.path, fs::Permissions::from_mode(0o770)).unwrap();
    let error = SiteKeys::open(&directory.path, &passphrase()).unwrap_err();
    assert!(error.to_string().contains("chmod 700"), "{error}");
    fs::set_permissions(&directory.path, fs::Permissions::from_mode(0o750)).unwrap();
    SiteKeys::open(&directory.path, &passphrase()).unwrap();
}

#[test]
fn certificates_of_another_site_are_refused() {
    let (one, two) = (directory(), directory());
    init(&one.path, Anchor::OwnRoot).unwrap();
    init(&two.path, Anchor::OwnRoot).unwrap();
    fs::copy(two.path.join(ROOT_CERTIFICATE), one.path.join(ROOT_CERTIFICATE)).unwrap();
    let error = SiteKeys::open(&one.path, &passphrase()).unwrap_err();
    assert!(error.to_string().contains("did not sign"), "{error}");

    let mut running = SiteKeys::open(&two.path, &passphrase()).unwrap();
    for name in [ROOT_CERTIFICATE, CA_CERTIFICATE] {
        fs::copy(one.path.join(name), two.path.join(name)).unwrap();
    }
    let before = running.ca().certificate().clone();
    assert!(running.reload_ca().is_err(), "another site's CA must not be loaded");
    assert_eq!(running.ca().certificate(), &before);
}

#[test]
fn ca_signed_by_an_authority_is_the_anchor() {
    let directory = directory();
    let report = init(&directory.path, Anchor::AuthorityPki).unwrap();
    assert_eq!(report.state(Piece::RootKey), None);
    assert_eq!(report.state(Piece::CaRequest), Some(State::Made));
    assert_eq!(report.state(Piece::CaCertificate), Some(State::Awaited));
    let error = SiteKeys::open(&directory.path, &passphrase()).unwrap_err();
    assert!(error.to_string().contains("ca.csr"), "{error}");

    // Another site's root acts as the authority, which signs any key.
    let root_key = SoftwareKey::generate(verbund_model::Algorithm::P384).unwrap();
    let root =
        crate::certificate::make_root(&root_key, &domain("authority.pki"), 1000 * DAY, now())
            .unwrap();
    let ca_key = KeyFile::read(&directory.path.join(CA_KEY)).unwrap().public_key().clone();
    let sign = |domain: &TrustDomain| {
        issue_ca(&root_key, &root, &ca_key, domain, 365 * DAY, now()).unwrap()
    };
    let accept = |text: &str| SiteKeys::accept_ca_certificate(&directory.path, text, now());
    for bad in [sign(&domain("hamburg.verbund")).pem(), root.pem(), String::new()] {
        assert!(accept(&bad).is_err());
        assert!(!directory.path.join(CA_CERTIFICATE).exists());
    }
    let answer = sign(&domain("berlin.verbund"));
    assert_eq!(
        accept(&format!("{}{}", root.pem(), answer.pem())).unwrap(),
        [],
        "a whole chain must be accepted in any order"
    );

    let mut keys = SiteKeys::open(&directory.path, &passphrase()).unwrap();
    assert_eq!((keys.anchor_certificate(), keys.anchor()), (&answer, Anchor::AuthorityPki));
    assert!(init(&directory.path, Anchor::AuthorityPki).unwrap().changed_nothing());
    let error = keys.renew_ca(&passphrase(), DAY, now()).unwrap_err();
    assert!(error.to_string().contains("rotate ca prepare"), "{error}");
    assert!(keys.ca_request().unwrap().contains("BEGIN CERTIFICATE REQUEST"));
    keys.ca().issue_identity(node(1), vec![], vec![], DAY, now()).unwrap();
}

#[test]
fn site_with_own_root_refuses_a_ca_certificate() {
    let directory = directory();
    init(&directory.path, Anchor::OwnRoot).unwrap();
    let before = snapshot(&directory.path);
    let text = fs::read_to_string(directory.path.join(CA_CERTIFICATE)).unwrap();
    assert!(SiteKeys::accept_ca_certificate(&directory.path, &text, now()).is_err());
    assert_eq!(snapshot(&directory.path), before);
}
