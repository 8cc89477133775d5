use proptest::collection::btree_map;
use proptest::prelude::*;
use verbund_model::{FederationId, Hash, OrgName, SecretName, WorkloadName};

use super::*;
use crate::sealing::SealingKey;

struct Scene {
    federation: FederationId,
    organisation: OrgName,
    workload: WorkloadName,
    name: SecretName,
}

impl Scene {
    fn new() -> Self {
        Self {
            federation: FederationId(Hash([7; 32])),
            organisation: "kommune".parse().unwrap(),
            workload: "wohngeld".parse().unwrap(),
            name: "db".parse().unwrap(),
        }
    }

    fn context(&self, revision: u64) -> SealingContext<'_> {
        let Self { federation, organisation, workload, name } = self;
        SealingContext { federation, what: What::Secret { organisation, workload, name }, revision }
    }
}

fn site(name: &str) -> SiteName {
    name.parse().unwrap()
}

fn values(pairs: &[(&str, &[u8])]) -> SecretValues {
    let mut values = SecretValues::default();
    for (key, value) in pairs {
        values.insert((*key).to_owned(), Zeroizing::new(value.to_vec()));
    }
    values
}

fn to(sites: &[(&str, &SealingKey)]) -> BTreeMap<SiteName, PublicKey> {
    sites.iter().map(|(name, key)| (site(name), key.public_key().clone())).collect()
}

#[test]
fn only_recipients_open_a_secret() {
    let scene = Scene::new();
    let [nord, west, other] = [(); 3].map(|()| SealingKey::generate().unwrap());
    let secret = values(&[("password", b"hunter2"), ("user", b"wohngeld"), ("empty", b"")]);
    let context = scene.context(3);
    let sealed = seal_secret(&context, &secret, &to(&[("nord", &nord), ("west", &west)])).unwrap();
    assert_eq!(sealed.revision, 3);
    assert_eq!(sealed.keys, secret.keys());
    for (name, key) in [("nord", &nord), ("west", &west)] {
        assert_eq!(open_secret(key, &site(name), &context, &sealed).unwrap(), secret);
    }
    let open = |key: &SealingKey, name: &str| open_secret(key, &site(name), &context, &sealed);
    assert_eq!(open(&other, "ost"), Err(OpenSecretError::NoRecipient { site: site("ost") }));
    assert_eq!(open(&other, "nord"), Err(OpenSecretError::OtherKey { site: site("nord") }));
    assert_eq!(open(&west, "nord"), Err(OpenSecretError::OtherKey { site: site("nord") }));
}

#[test]
fn secret_does_not_open_in_another_context() {
    let scene = Scene::new();
    let nord = SealingKey::generate().unwrap();
    let sealed =
        seal_secret(&scene.context(1), &values(&[("k", b"v")]), &to(&[("nord", &nord)])).unwrap();

    let others = [
        Scene { federation: FederationId(Hash([8; 32])), ..Scene::new() },
        Scene { organisation: "kommun".parse().unwrap(), ..Scene::new() },
        Scene { workload: "wohngel".parse().unwrap(), ..Scene::new() },
        Scene { name: "db2".parse().unwrap(), ..Scene::new() },
    ];
    for other in &others {
        let opened = open_secret(&nord, &site("nord"), &other.context(1), &sealed);
        assert!(
            matches!(opened, Err(OpenSecretError::Key(OpenError::Refused { .. }))),
            "{opened:?}"
        );
    }

    let (about, finding) = (site("wohngeld"), "db".parse().unwrap());
    let what = What::Finding { site: &about, name: &finding, summary: "db" };
    let opened =
        open_secret(&nord, &site("nord"), &SealingContext { what, ..scene.context(1) }, &sealed);
    assert!(matches!(opened, Err(OpenSecretError::Key(OpenError::Refused { .. }))), "{opened:?}");

    let later = open_secret(&nord, &site("nord"), &scene.context(2), &sealed);
    assert!(matches!(later, Err(OpenSecretError::Key(OpenError::Refused { .. }))), "{later:?}");

    // Together, workload and name have the same letters as before, but they are divided
    // differently.
    let split = Scene {
        workload: "wohngeldd".parse().unwrap(),
        name: "b".parse().unwrap(),
        ..Scene::new()
    };
    assert!(open_secret(&nord, &site("nord"), &split.context(1), &sealed).is_err());
}

#[test]
fn no_part_can_be_moved_between_secrets_or_sites() {
    let scene = Scene::new();
    let [nord, west] = [(); 2].map(|()| SealingKey::generate().unwrap());
    let context = scene.context(1);
    let to = to(&[("nord", &nord), ("west", &west)]);
    let one = seal_secret(&context, &values(&[("k", b"one")]), &to).unwrap();
    let two = seal_secret(&context, &values(&[("k", b"two")]), &to).unwrap();
    assert_ne!(one.ciphertext, two.ciphertext);

    let moved_key = Sealed { recipients: two.recipients.clone(), ..one.clone() };
    assert!(matches!(
        open_secret(&nord, &site("nord"), &context, &moved_key),
        Err(OpenSecretError::Key(_))
    ));
    let moved_values = Sealed { ciphertext: two.ciphertext.clone(), ..one.clone() };
    assert!(matches!(
        open_secret(&nord, &site("nord"), &context, &moved_values),
        Err(OpenSecretError::Key(_))
    ));
    let mut other_keys = one.clone();
    other_keys.keys.insert("another".to_owned());
    assert!(open_secret(&nord, &site("nord"), &context, &other_keys).is_err());

    // A key sealed for one site does not open as another site's, even if both have the same sealing
    // key.
    let mut as_west = one.clone();
    let nords = one.recipients[&site("nord")].clone();
    as_west.recipients.insert(site("west"), nords);
    assert!(matches!(
        open_secret(&nord, &site("west"), &context, &as_west),
        Err(OpenSecretError::Key(OpenError::Refused { .. }))
    ));
}

#[test]
fn recipient_can_add_further_recipients() {
    let scene = Scene::new();
    let [nord, west] = [(); 2].map(|()| SealingKey::generate().unwrap());
    let context = scene.context(5);
    let secret = values(&[("k", b"v")]);
    let mut sealed = seal_secret(&context, &secret, &to(&[("nord", &nord)])).unwrap();
    let further = reseal_secret(&nord, &site("nord"), &context, &sealed, &to(&[("west", &west)]))
        .unwrap()
        .unwrap();
    sealed.recipients.extend(further);
    assert_eq!(open_secret(&west, &site("west"), &context, &sealed).unwrap(), secret);
    assert_eq!(open_secret(&nord, &site("nord"), &context, &sealed).unwrap(), secret);
    let ost = to(&[("ost", &west)]);
    assert!(matches!(
        reseal_secret(&west, &site("ost"), &context, &sealed, &ost),
        Err(OpenSecretError::NoRecipient { .. })
    ));
}

#[test]
fn sealed_secret_hides_values_and_lengths() {
    let scene = Scene::new();
    let nord = SealingKey::generate().unwrap();
    let to = to(&[("nord", &nord)]);
    let length = |value: &[u8]| {
        let sealed = seal_secret(&scene.context(1), &values(&[("k", value)]), &to).unwrap();
        sealed.ciphertext.0.len()
    };
    assert_eq!(length(b"x"), length(&[b'x'; 200]));
    assert_eq!(length(b""), 12 + PADDING + 16);
    let shown = format!("{:?}", values(&[("password", b"hunter2")]));
    assert!(shown.contains("password") && !shown.contains("hunter2"), "{shown}");
    let sealed = seal_secret(&scene.context(1), &values(&[("k", b"hunter2hunter2")]), &to).unwrap();
    let bytes = serde_json::to_vec(&sealed).unwrap();
    assert!(
        !bytes.windows(7).any(|w| w == b"hunter2")
            && !sealed.ciphertext.0.windows(7).any(|w| w == b"hunter2")
    );
}

#[test]
fn sealing_needs_a_recipient_and_a_value() {
    let scene = Scene::new();
    let nord = SealingKey::generate().unwrap();
    let none = seal_secret(&scene.context(1), &values(&[("k", b"v")]), &BTreeMap::new());
    assert_eq!(none, Err(SealSecretError::NoRecipient));
    let empty = seal_secret(&scene.context(1), &SecretValues::default(), &to(&[("nord", &nord)]));
    assert_eq!(empty, Err(SealSecretError::NoValue));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, ..ProptestConfig::default() })]

    /// Any values can be opened unchanged. They cannot be opened after one bit of the ciphertext or
    /// of the sealed key was changed.
    #[test]
    fn altered_secret_does_not_open(
        pairs in btree_map("[a-zA-Z0-9._-]{1,20}", proptest::collection::vec(any::<u8>(), 0..600), 1..5),
        revision in 1..u64::MAX,
        at in any::<prop::sample::Index>(),
        bit in 0..8u8,
    ) {
        let scene = Scene::new();
        let nord = SealingKey::generate().unwrap();
        let mut secret = SecretValues::default();
        for (key, value) in pairs {
            secret.insert(key, Zeroizing::new(value));
        }
        let context = scene.context(revision);
        let sealed = seal_secret(&context, &secret, &to(&[("nord", &nord)])).unwrap();
        prop_assert_eq!(open_secret(&nord, &site("nord"), &context, &sealed).unwrap(), secret);

        let mut altered = sealed.clone();
        let bytes = &mut altered.ciphertext.0;
        let index = at.index(bytes.len());
        bytes[index] ^= 1 << bit;
        prop_assert!(open_secret(&nord, &site("nord"), &context, &altered).is_err());

        let mut altered = sealed.clone();
        let bytes = &mut altered.recipients.get_mut(&site("nord")).unwrap().sealed.0;
        let index = at.index(bytes.len());
        bytes[index] ^= 1 << bit;
        prop_assert!(open_secret(&nord, &site("nord"), &context, &altered).is_err());
    }

    #[test]
    fn parsing_arbitrary_bytes_never_panics(bytes in proptest::collection::vec(any::<u8>(), 0..100)) {
        if let Some(values) = SecretValues::from_bytes(&bytes) {
            prop_assert_eq!(SecretValues::from_bytes(&values.to_bytes()), Some(values));
        }
    }
}
