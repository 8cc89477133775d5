//! Directives: golden bytes, strict parsing, signatures. `VERBUND_BLESS=1` writes the golden files.

use std::collections::BTreeSet;

use p384::ecdsa::SigningKey;
use p384::ecdsa::signature::Signer as _;
use verbund_identity::directive::{
    Distrust, LogPlace, MAX_SIGNATURES, add_signature, from_file, to_file,
};
use verbund_identity::{Directive, DirectiveError, PureVerifier, key_id, log_end_message, sha256};
use verbund_model::resource::{
    Absence, AbsentNode, CoordinatorSet, Der, DirectiveAction, DirectiveSignature, ExcludedSite,
    Federation, LogEnd, Recovery, SignedDirective, SignedLogEnd,
};
use verbund_model::{Algorithm, FederationId, KeyId, NodeId, OrgName, PublicKey, SiteName};

fn coordinator(n: u8) -> (SigningKey, PublicKey) {
    let secret = SigningKey::from_slice(&[n; 48]).unwrap();
    let point = secret.verifying_key().to_sec1_point(false);
    (secret, PublicKey::from_point(Algorithm::P384, point.as_bytes()).unwrap())
}

fn federation() -> Federation {
    let keys = (1..=5).map(|n| coordinator(n).1).collect();
    Federation {
        id: FederationId(sha256(b"federation")),
        name: SiteName::new("dvc").unwrap(),
        generation: 0,
        coordinators: CoordinatorSet { version: 4, keys, threshold: 3 },
    }
}

fn site(name: &str) -> ExcludedSite {
    ExcludedSite {
        site: SiteName::new(name).unwrap(),
        nodes: BTreeSet::from([NodeId::mint(0, 3), NodeId::mint(0, 7)]),
        keys: BTreeSet::from([KeyId(sha256(b"ca")), KeyId(sha256(b"node"))]),
    }
}

fn site_order() -> DirectiveAction {
    let ExcludedSite { site, nodes, keys } = site("nord");
    DirectiveAction::ExcludeSite { site, nodes, keys, reason: "Schlüssel entwendet".to_owned() }
}

fn organisation_order() -> DirectiveAction {
    DirectiveAction::ExcludeOrganisation {
        organisation: OrgName::new("dataport").unwrap(),
        below: BTreeSet::from([OrgName::new("hamburg").unwrap()]),
        sites: vec![site("nord"), site("west")],
        keys: BTreeSet::from([KeyId(sha256(b"user"))]),
        reason: "left no other way".to_owned(),
    }
}

fn log_end(node: u32, index: u64) -> SignedLogEnd {
    let end = LogEnd {
        federation: federation().id,
        generation: 0,
        site: SiteName::new(format!("s{node}")).unwrap(),
        node: NodeId::mint(0, node),
        term: 3,
        leader: NodeId::mint(0, 1),
        index,
        chain: sha256(b"chain"),
        state: sha256(b"state"),
        at: 1_700_000_000_000,
    };
    SignedLogEnd { end, signature: Der(vec![7; 64]) }
}

fn recovery_order() -> DirectiveAction {
    let absent = |node: u32, absence, seen| AbsentNode {
        node: NodeId::mint(0, node),
        site: SiteName::new(format!("s{node}")).unwrap(),
        absence,
        seen,
    };
    DirectiveAction::Recover(Recovery {
        survivor: NodeId::mint(0, 4),
        ends: vec![log_end(4, 120), log_end(5, 118)],
        absent: vec![
            absent(1, Absence::Destroyed, Some(124)),
            absent(2, Absence::ForkRiskAccepted, None),
        ],
        reason: "three data centres burnt".to_owned(),
    })
}

fn directive(order: DirectiveAction) -> Directive {
    Directive {
        v: 1,
        federation: federation().id,
        generation: 0,
        number: 1,
        predecessor: federation().id.0,
        coordinator_set_version: 4,
        issued: 1_700_000_000_000,
        order,
        accept_quorum_loss: false,
    }
}

/// Signs the directive as these coordinators.
fn signed(directive: &Directive, by: &[u8]) -> SignedDirective {
    let mut signed = SignedDirective { payload: Der(directive.to_payload()), signatures: vec![] };
    for n in by {
        let (secret, public) = coordinator(*n);
        let signature = raw(&secret, &signed.payload.0);
        add_signature(&mut signed, &public, &signature, &PureVerifier).unwrap();
    }
    signed
}

fn raw(secret: &SigningKey, payload: &[u8]) -> Vec<u8> {
    let signature: p384::ecdsa::Signature = secret.sign(&Directive::message(payload));
    signature.to_bytes().to_vec()
}

fn verify(signed: &SignedDirective) -> Result<Directive, DirectiveError> {
    Directive::verify(signed, &federation(), &PureVerifier)
}

fn golden(name: &str, found: &str) {
    let path = format!("{}/tests/golden/{name}", env!("CARGO_MANIFEST_DIR"));
    if std::env::var_os("VERBUND_BLESS").is_some() {
        std::fs::write(&path, format!("{found}\n")).unwrap();
    }
    assert_eq!(found, std::fs::read_to_string(&path).unwrap().trim(), "{path}");
}

#[test]
fn directive_bytes_are_golden() {
    for (order, name) in [
        (site_order(), "site"),
        (organisation_order(), "organisation"),
        (recovery_order(), "recover"),
    ] {
        let payload = directive(order).to_payload();
        golden(&format!("directive-{name}.v1.json"), std::str::from_utf8(&payload).unwrap());
        assert_eq!(Directive::from_payload(&payload).unwrap().to_payload(), payload);
    }
    // RFC 6979 signatures are deterministic, so the whole file can be compared.
    let file = to_file(&signed(&directive(site_order()), &[1, 2, 3]));
    golden("directive.v1.sha256", &sha256(&file).to_string());
    assert_eq!(from_file(&file).unwrap(), signed(&directive(site_order()), &[1, 2, 3]));
}

#[test]
fn directive_needs_enough_coordinators() {
    for order in [site_order(), organisation_order()] {
        let wanted = directive(order);
        assert_eq!(verify(&signed(&wanted, &[5, 1, 3])).unwrap(), wanted);
        assert_eq!(verify(&signed(&wanted, &[1, 2, 3, 4, 5])).unwrap(), wanted);
        for by in [&[][..], &[2], &[2, 4]] {
            let have = by.len();
            assert_eq!(verify(&signed(&wanted, by)), Err(DirectiveError::TooFew { have, need: 3 }));
        }
    }
}

#[test]
fn second_signature_of_a_coordinator_is_refused() {
    let mut twice = signed(&directive(site_order()), &[1, 2]);
    let (secret, public) = coordinator(2);
    let again = raw(&secret, &twice.payload.0);
    add_signature(&mut twice, &public, &again, &PureVerifier).unwrap();
    assert_eq!(twice.signatures.len(), 2, "adding a signature again must change nothing");
    twice.signatures.push(twice.signatures[1].clone());
    assert_eq!(verify(&twice), Err(DirectiveError::SignedTwice { key: key_id(&public) }));
}

#[test]
fn signature_of_another_key_is_refused() {
    let (stranger, public) = coordinator(9);
    let mut signed = signed(&directive(site_order()), &[1, 2, 3]);
    let signature = raw(&stranger, &signed.payload.0);
    add_signature(&mut signed, &public, &signature, &PureVerifier).unwrap();
    assert_eq!(verify(&signed), Err(DirectiveError::UnknownSigner { key: key_id(&public) }));
    // The same signature is also invalid under a coordinator's key id.
    let (_, first) = coordinator(1);
    signed.signatures[3].key = key_id(&coordinator(4).1);
    assert_eq!(
        verify(&signed),
        Err(DirectiveError::BadSignature { key: key_id(&coordinator(4).1) })
    );
    assert!(add_signature(&mut signed, &first, &signature, &PureVerifier).is_err());
}

#[test]
fn directive_for_another_federation_or_generation_is_refused() {
    let of = |change: fn(&mut Directive)| {
        let mut other = directive(site_order());
        change(&mut other);
        verify(&signed(&other, &[1, 2, 3]))
    };
    let found = FederationId(sha256(b"another"));
    let other = |d: &mut Directive| {
        (d.federation, d.predecessor) = (FederationId(sha256(b"another")), sha256(b"another"))
    };
    assert_eq!(of(other), Err(DirectiveError::WrongFederation { found }));
    assert_eq!(
        of(|d| d.generation = 1),
        Err(DirectiveError::WrongGeneration { found: 1, current: 0 })
    );
    for found in [3, 5] {
        let mut other = directive(site_order());
        other.coordinator_set_version = found;
        assert_eq!(
            verify(&signed(&other, &[1, 2, 3])),
            Err(DirectiveError::WrongSet { found, current: 4 })
        );
    }
    assert!(of(|_| ()).is_ok());
}

#[test]
fn directive_cannot_exclude_a_coordinators_key() {
    let key = key_id(&coordinator(4).1);
    let ExcludedSite { site, nodes, .. } = site("nord");
    let order = DirectiveAction::ExcludeSite {
        site,
        nodes,
        keys: BTreeSet::from([key]),
        reason: "r".to_owned(),
    };
    assert_eq!(
        verify(&signed(&directive(order), &[1, 2, 3])),
        Err(DirectiveError::NamesCoordinator { key })
    );
}

#[test]
fn exclusion_stays_valid_in_later_generations() {
    let signed = signed(&directive(site_order()), &[1, 2, 3]);
    let later = Federation { generation: 2, ..federation() };
    assert!(Directive::verify(&signed, &later, &PureVerifier).is_ok());
}

#[test]
fn survivor_must_have_the_longest_log() {
    let of = |change: &dyn Fn(&mut Recovery)| {
        let DirectiveAction::Recover(mut recovery) = recovery_order() else {
            panic!("not a recovery")
        };
        change(&mut recovery);
        verify(&signed(&directive(DirectiveAction::Recover(recovery)), &[1, 2, 3])).map(drop)
    };
    assert_eq!(of(&|_| ()), Ok(()));

    // A recovery needs the same number of coordinators.
    let few = verify(&signed(&directive(recovery_order()), &[1, 2]));
    assert_eq!(few, Err(DirectiveError::TooFew { have: 2, need: 3 }));

    let shorter = DirectiveError::ShorterSurvivor {
        survivor: NodeId::mint(0, 5),
        at: LogPlace { term: 3, index: 118 },
        longer: NodeId::mint(0, 4),
        to: LogPlace { term: 3, index: 120 },
    };
    assert_eq!(of(&|recovery| recovery.survivor = NodeId::mint(0, 5)), Err(shorter));

    // A log that ends in an earlier term counts as shorter, whatever its index.
    let longer_in_an_earlier_term = |recovery: &mut Recovery| {
        (recovery.ends[1].end.term, recovery.ends[1].end.index) = (2, 900)
    };
    assert_eq!(of(&longer_in_an_earlier_term), Ok(()));

    // If two logs reach equally far, either node may survive.
    let equal = |recovery: &mut Recovery| {
        recovery.ends[1].end.index = 120;
        recovery.survivor = NodeId::mint(0, 5);
    };
    assert_eq!(of(&equal), Ok(()));

    type Change = fn(&mut Recovery);
    let broken: [(Change, &str); 7] = [
        (|recovery| recovery.ends.clear(), "survivor"),
        (|recovery| recovery.survivor = NodeId::mint(0, 1), "survivor"),
        (|recovery| recovery.ends[1] = recovery.ends[0].clone(), "ends"),
        (|recovery| recovery.ends[1].end.generation = 1, "ends"),
        (|recovery| recovery.ends[1].end.federation = FederationId(sha256(b"another")), "ends"),
        (|recovery| recovery.absent[0].node = NodeId::mint(0, 5), "absent"),
        (|recovery| recovery.reason = " ".to_owned(), "reason"),
    ];
    for (change, field) in broken {
        let refused = of(&change).unwrap_err();
        assert!(
            matches!(refused, DirectiveError::Rule { field: found, .. } if found == field),
            "{field}: {refused}"
        );
    }
}

#[test]
fn log_end_signature_covers_every_field() {
    let DirectiveAction::Recover(recovery) = recovery_order() else { panic!("not a recovery") };
    let end = &recovery.ends[0].end;
    let message = log_end_message(end);

    let changes: [fn(&mut LogEnd); 10] = [
        |end| end.federation = FederationId(sha256(b"another")),
        |end| end.generation += 1,
        |end| end.site = SiteName::new("west").unwrap(),
        |end| end.node = NodeId::mint(0, 9),
        |end| end.term += 1,
        |end| end.leader = NodeId::mint(0, 9),
        |end| end.index += 1,
        |end| end.chain = sha256(b"another"),
        |end| end.state = sha256(b"another"),
        |end| end.at += 1,
    ];

    for (number, change) in changes.iter().enumerate() {
        let mut other = end.clone();
        change(&mut other);
        assert_ne!(log_end_message(&other), message, "field {number}");
    }
}

#[test]
fn every_flipped_bit_is_detected() {
    let good = signed(&directive(site_order()), &[1, 2, 3]);
    assert!(verify(&good).is_ok());
    for at in 0..good.payload.0.len() {
        let mut changed = good.clone();
        changed.payload.0[at] ^= 1 << (at % 8);
        assert!(verify_cheaply(&changed).is_err(), "payload byte {at}");
    }
    for n in 0..3 {
        for at in (0..good.signatures[n].signature.0.len()).step_by(31) {
            let mut changed = good.clone();
            changed.signatures[n].signature.0[at] ^= 1 << (at % 8);
            assert!(verify(&changed).is_err(), "signature {n}, byte {at}");
        }
    }
}

/// Verifies without ECDSA, which is slow and tested elsewhere: accepts any signature for the
/// original payload.
fn verify_cheaply(signed: &SignedDirective) -> Result<Directive, DirectiveError> {
    struct AcceptsMessage(Vec<u8>);
    impl verbund_identity::SignatureVerifier for AcceptsMessage {
        fn verify(&self, _: &PublicKey, message: &[u8], _: &[u8]) -> bool {
            message == self.0
        }
    }
    let verifier = AcceptsMessage(Directive::message(&directive(site_order()).to_payload()));
    Directive::verify(signed, &federation(), &verifier)
}

#[test]
fn high_s_signature_is_refused() {
    let mut signed = signed(&directive(site_order()), &[1, 2, 3]);
    let parsed = p384::ecdsa::Signature::from_slice(&signed.signatures[0].signature.0).unwrap();
    let high =
        p384::ecdsa::Signature::from_scalars(parsed.r().to_bytes(), (-*parsed.s()).to_bytes())
            .unwrap();
    signed.signatures[0].signature = Der(high.to_bytes().to_vec());
    let key = signed.signatures[0].key;
    assert_eq!(verify(&signed), Err(DirectiveError::BadSignature { key }));
}

#[test]
fn payload_is_parsed_strictly() {
    let good = String::from_utf8(directive(site_order()).to_payload()).unwrap();
    assert!(Directive::from_payload(good.as_bytes()).is_ok());

    let refused = |text: String, why: &str| match Directive::from_payload(text.as_bytes()) {
        Err(DirectiveError::Form { reason }) => assert!(reason.contains(why), "{reason}"),
        other => panic!("{text}: {other:?}"),
    };
    refused(good.replacen('{', r#"{"extra":1,"#, 1), "unknown field");
    refused(good.replacen('{', r#"{"number":1,"#, 1), "duplicate field");
    refused(good.replace(r#"{"site":"nord""#, r#"{"site":"nord","more":1"#), "unknown field");
    refused(good.replace("excludeSite", "forgiveSite"), "unknown variant");
    refused(format!("{good} 1"), "trailing");

    let other = good.replacen(r#""v":1"#, r#""v":2"#, 1);
    assert_eq!(
        Directive::from_payload(other.as_bytes()),
        Err(DirectiveError::Version { found: 2 })
    );

    let rule = |change: fn(&mut Directive), wanted: &str| {
        let mut other = directive(organisation_order());
        change(&mut other);
        match Directive::from_payload(&other.to_payload()) {
            Err(DirectiveError::Rule { field, .. }) => assert_eq!(field, wanted),
            other => panic!("{wanted}: {other:?}"),
        }
    };
    rule(|d| d.number = 0, "number");
    rule(|d| d.predecessor = sha256(b"another"), "predecessor");

    for reason in ["", "  ", "two\nlines"] {
        let DirectiveAction::ExcludeOrganisation { organisation, below, sites, keys, .. } =
            organisation_order()
        else {
            panic!()
        };
        let order = DirectiveAction::ExcludeOrganisation {
            organisation,
            below,
            sites,
            keys,
            reason: reason.to_owned(),
        };
        let read = Directive::from_payload(&directive(order).to_payload());
        assert!(matches!(read, Err(DirectiveError::Rule { field: "reason", .. })), "{reason:?}");
    }

    rule(
        |d| {
            if let DirectiveAction::ExcludeOrganisation { sites, .. } = &mut d.order {
                sites.push(sites[0].clone());
            }
        },
        "sites",
    );
}

#[test]
fn number_of_signatures_is_limited() {
    let mut many = signed(&directive(site_order()), &[1, 2, 3]);
    let filler = DirectiveSignature { key: KeyId(sha256(b"x")), signature: Der(vec![0; 96]) };
    many.signatures.resize(MAX_SIGNATURES + 1, filler);
    let found = MAX_SIGNATURES + 1;
    assert_eq!(verify(&many), Err(DirectiveError::TooManySignatures { found }));
    assert!(matches!(
        Directive::from_payload(&vec![b' '; verbund_identity::directive::MAX_DIRECTIVE + 1]),
        Err(DirectiveError::TooLarge { .. })
    ));
}

#[test]
fn distrust_contains_everything_an_order_excludes() {
    let mut distrust = Distrust::default();
    distrust.add(&organisation_order());
    let names: Vec<String> = distrust.sites.iter().map(ToString::to_string).collect();
    assert_eq!(names, ["nord", "west"]);
    assert_eq!(distrust.organisations.len(), 2);
    assert_eq!(distrust.nodes.len(), 2);
    assert_eq!(
        distrust.keys,
        BTreeSet::from([b"ca".as_slice(), b"node", b"user"].map(|k| KeyId(sha256(k))))
    );
}
