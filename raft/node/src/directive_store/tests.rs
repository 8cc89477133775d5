use super::*;
use verbund_identity::{Receipt, add_signature};
use verbund_keys::{AwsVerifier, Signer as _, SoftwareKey};
use verbund_model::Algorithm;
use verbund_model::resource::{CoordinatorSet, Der, DirectiveAction};
use verbund_store::fault::FaultDisk;
use verbund_store::{Header, Store, StoreOptions};

fn federation(key: &SoftwareKey) -> Federation {
    Federation {
        id: FederationId(Hash([1; 32])),
        name: SiteName::new("dvc").unwrap(),
        generation: 0,
        coordinators: CoordinatorSet {
            version: 1,
            keys: vec![key.public_key().clone()],
            threshold: 1,
        },
    }
}

fn exclusion(key: &SoftwareKey, site: &str) -> SignedDirective {
    let federation = federation(key);
    let order = DirectiveAction::ExcludeSite {
        site: SiteName::new(site).unwrap(),
        nodes: [NodeId(7)].into(),
        keys: [KeyId(Hash([7; 32]))].into(),
        reason: "compromised".to_owned(),
    };
    let directive = Directive {
        v: 1,
        federation: federation.id,
        generation: 0,
        number: 1,
        predecessor: federation.id.0,
        coordinator_set_version: 1,
        issued: 1,
        order,
        accept_quorum_loss: false,
    };

    let mut signed =
        SignedDirective { payload: Der(directive.to_payload()), signatures: Vec::new() };
    let signature = key.sign(&Directive::message(&signed.payload.0)).unwrap();
    add_signature(&mut signed, key.public_key(), &signature, &AwsVerifier).unwrap();
    signed
}

const HEADER: Header = Header { node: 1, federation: [1; 32] };

fn store() -> (tempfile::TempDir, Store) {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::create(dir.path(), HEADER, StoreOptions::default()).unwrap();
    (dir, store)
}

fn open(store: &Store) -> DirectiveStore {
    DirectiveStore::open(store.tables().clone(), &FederationId(Hash([1; 32])), &AwsVerifier)
        .unwrap()
}

fn hold(directive_store: &DirectiveStore, key: &SoftwareKey, signed: &SignedDirective) -> bool {
    let federation = federation(key);
    let directive = Directive::verify(signed, &federation, &AwsVerifier).unwrap();
    let is_new = directive_store.hold(directive, signed.clone(), federation, 5);
    directive_store.keep(&Directive::hash_of(signed)).unwrap();
    is_new
}

fn receipt(directive: Hash, node: u64) -> SignedReceipt {
    let (federation, site) = (FederationId(Hash([1; 32])), SiteName::new("nord").unwrap());
    let receipt =
        Receipt { federation, directive, site, node: NodeId(node), heard: 5, done: 6, lines: 0 };
    SignedReceipt { receipt, signature: vec![1; 64] }
}

#[test]
fn directives_survive_a_restart() {
    let (_dir, store) = store();
    let key = SoftwareKey::generate(Algorithm::P384).unwrap();
    let (ost, own) = (SiteName::new("ost").unwrap(), SiteName::new("nord").unwrap());
    let signed = exclusion(&key, "ost");
    let hash = Directive::hash_of(&signed);
    let directive_store = open(&store);
    assert!(
        !directive_store.distrusts_node(NodeId(7), &own)
            && !directive_store.distrusts_key(&KeyId(Hash([7; 32])))
    );
    assert!(
        hold(&directive_store, &key, &signed) && !hold(&directive_store, &key, &signed),
        "a repeated directive must not count as new"
    );
    assert!(
        !directive_store.is_in_effect(&hash)
            && directive_store.unanswered(NodeId(1), &own).is_empty(),
        "no connection is closed yet"
    );
    directive_store.note_effect(&directive_store.not_in_effect(), 3);
    assert_eq!(directive_store.unanswered(NodeId(1), &own)[0].lines, 3);
    assert!(
        directive_store.unanswered(NodeId(1), &ost).is_empty(),
        "an excluded site signs no receipt"
    );
    assert!(
        directive_store.add_receipt(receipt(hash, 1))
            && !directive_store.add_receipt(receipt(hash, 1))
    );
    assert!(
        !directive_store.add_receipt(receipt(Hash([3; 32]), 1)),
        "a receipt for an unknown directive must be refused"
    );
    directive_store.write_receipts();
    let digest = directive_store.digests();
    drop(directive_store);

    let again = open(&store);
    assert!(again.is_in_effect(&hash) && again.has_receipt(&hash, NodeId(1)));
    assert_eq!(again.digests(), digest);
    // By id, by site, and by key.
    assert!(again.distrusts_node(NodeId(7), &own) && again.distrusts_node(NodeId(9), &ost));
    assert!(again.distrusts_key(&KeyId(Hash([7; 32]))));
    let mut bundle = Bundle::default();
    again.add_to(&mut bundle, &ost);
    assert_eq!(
        bundle,
        Bundle::default(),
        "an exclusion must not change the bundle of the excluded site"
    );
    again.add_to(&mut bundle, &own);
    assert!(
        bundle.excluded_sites.contains(&ost) && bundle.refused_keys.contains(&KeyId(Hash([7; 32])))
    );
    drop(again);

    // A row with the bytes of another directive, and one whose bytes and signatures do not match.
    let other = exclusion(&key, "sued");
    let swapped = SignedDirective { payload: other.payload.clone(), ..signed.clone() };
    for (name, signed) in [(hash, other), (Directive::hash_of(&swapped), swapped)] {
        rows::keep(
            store.tables(),
            &name,
            &Stored { heard: 5, federation: federation(&key), signed },
        )
        .unwrap();
        assert!(!open(&store).holds(&name));
    }
    assert!(
        hold(&open(&store), &key, &signed) && open(&store).holds(&hash),
        "a damaged row must not block the directive"
    );
}

#[test]
fn directive_takes_effect_before_it_is_durable() {
    let (dir, disk) = (tempfile::tempdir().unwrap(), FaultDisk::new());
    let options = StoreOptions { fault: Some(disk.clone()), ..StoreOptions::default() };
    let store = Store::create(dir.path(), HEADER, options).unwrap();
    let key = SoftwareKey::generate(Algorithm::P384).unwrap();
    let own = SiteName::new("nord").unwrap();
    let signed = exclusion(&key, "ost");
    let hash = Directive::hash_of(&signed);
    let directive_store = open(&store);
    let nothing = directive_store.digests();
    disk.tables().fail_sync(1);
    let directive = Directive::verify(&signed, &federation(&key), &AwsVerifier).unwrap();
    assert!(directive_store.hold(directive, signed.clone(), federation(&key), 5));
    directive_store.keep(&hash).unwrap_err();
    directive_store.note_effect(&[hash], 0);
    assert!(directive_store.distrusts_node(NodeId(7), &own) && !directive_store.has_kept(&hash));
    // Because it is not listed, peers send it again.
    assert!(
        directive_store.known().is_empty()
            && directive_store.receipt_digests().is_empty()
            && directive_store.digests() == nothing
    );
    assert!(directive_store.unanswered(NodeId(1), &own).is_empty());
    drop(store);

    let store = Store::open(dir.path(), HEADER, StoreOptions::default()).unwrap();
    let directive_store = open(&store);
    hold(&directive_store, &key, &signed);
    directive_store.note_effect(&[hash], 0);
    assert!(
        directive_store.has_kept(&hash)
            && directive_store.known() == [hash]
            && directive_store.digests() != nothing
    );
    assert_eq!(directive_store.unanswered(NodeId(1), &own).len(), 1);
    assert!(open(&store).holds(&hash));
}

#[test]
fn waiting_directives_are_limited_per_sender() {
    let (_dir, store) = store();
    let directive_store = open(&store);
    let signed = |n: u8| SignedDirective { payload: Der(vec![n]), signatures: Vec::new() };

    directive_store.put_aside(None, signed(0));
    for n in 1..100 {
        directive_store.put_aside(Some(NodeId(1)), signed(n));
    }
    directive_store.put_aside(Some(NodeId(1)), signed(99));
    let known = directive_store.known();
    assert!(
        known.contains(&Directive::hash_of(&signed(0))),
        "a directive submitted by a person must stay"
    );
    assert_eq!(known.len(), 1 + MAX_WAITING);

    for node in 2..100 {
        directive_store.put_aside(Some(NodeId(node)), signed(200));
    }
    assert_eq!(directive_store.take_aside().len(), 1 + MAX_WAITING + MAX_SENDERS - 2);
    assert!(directive_store.take_aside().is_empty());

    for n in 0..=255 {
        directive_store.decline(Hash([n; 32]));
        directive_store.decline(Hash([n; 32]));
    }
    assert_eq!(directive_store.known().len(), MAX_REJECTED);
}

#[test]
fn peers_get_only_what_they_lack() {
    let (_dir, store) = store();
    let key = SoftwareKey::generate(Algorithm::P384).unwrap();
    let directive_store = open(&store);
    let signed = exclusion(&key, "ost");
    let hash = Directive::hash_of(&signed);
    hold(&directive_store, &key, &signed);
    directive_store.add_receipt(receipt(hash, 1));

    let (none, known) = (BTreeSet::new(), BTreeSet::from([hash]));
    assert_eq!(directive_store.directives_beyond(&none), [signed]);
    assert!(directive_store.directives_beyond(&known).is_empty());

    let (mine, other) = (
        directive_store.receipt_digests().into_iter().collect(),
        BTreeMap::from([(hash, Hash([0; 32]))]),
    );
    assert_eq!(directive_store.receipts_beyond(&none, &BTreeMap::new()).len(), 1);
    assert_eq!(directive_store.receipts_beyond(&known, &other).len(), 1);
    assert!(directive_store.receipts_beyond(&known, &mine).is_empty());
    assert!(
        directive_store.receipts_beyond(&known, &BTreeMap::new()).is_empty(),
        "a peer that only knows the directive needs no receipts"
    );
}

#[test]
fn waiver_counts_for_a_day_in_its_generation() {
    const DAY: Millis = 24 * 60 * 60 * 1000;
    let (key, (_dir, store)) = (SoftwareKey::generate(Algorithm::P384).unwrap(), store());
    let held = open(&store);
    assert!(!held.waives_wait(DAY));

    let repair = verbund_model::resource::Repair::WaiveWait {};
    let waiver = Directive {
        order: DirectiveAction::Repair { repair, reason: "blackout".to_owned() },
        issued: DAY,
        ..Directive::from_payload(&exclusion(&key, "ost").payload.0).unwrap()
    };
    let signed = SignedDirective { payload: Der(waiver.to_payload()), signatures: Vec::new() };
    held.hold(waiver, signed, federation(&key), DAY);

    let waives = [0, DAY, 2 * DAY, 2 * DAY + 1].map(|now| held.waives_wait(now));
    assert_eq!(waives, [false, true, true, false]);
    assert!(!held.of_generation(1).waives_wait(DAY));
}
