//! Attack 19: someone changes the members without the coordinators: with one approval, with the
//! same approval twice, with approvals by others, with a leader's own entry, or by readmitting an
//! excluded site.
//!
//! Expected: nothing happens without signatures by m of n different coordinators of the current
//! set. A follower accepts a new membership of the Raft group only if the plan in its state
//! contains it. `raft/node/tests/cluster/attacks.rs` has a tampered leader that tries it with real
//! followers, and a control.

use std::collections::BTreeSet;

use verbund_attacks::world::{Person, Site, World};
use verbund_identity::directive::signatures;
use verbund_identity::{Directive, DirectiveError, add_signature, directive};
use verbund_keys::{AwsVerifier, Signer as _};
use verbund_machine::{Membership, VetError};
use verbund_model::resource::{Der, SignedDirective};
use verbund_model::{Accepted, Algorithm, Command, Hash, NodeId, Outcome, Refusal};

#[test]
fn admission_needs_two_different_coordinators() {
    let mut world = World::new().unwrap();
    let (site, invited) = world.invite("west", "land").unwrap();
    let request = world.request(&site, &invited).unwrap();
    let Accepted::Waiting { subject, need: 2, .. } = world.accepts(&request).unwrap() else {
        panic!("one approval was enough")
    };

    let approve = || Command::Approve { subject };
    let stranger = Person::new(Algorithm::P384).unwrap();
    let others = [
        ("an administrator", &world.administrator),
        ("the invited site", &invited),
        ("a stranger", &stranger),
    ]
    .map(|(who, author)| (who, world.says(author, approve()).unwrap()));
    for (who, envelope) in &others {
        let before = world.state.clone();
        let outcome = world.apply(envelope);
        assert!(matches!(outcome, Outcome::Refused(_)), "{who}: {outcome:?}");
        world.state = before;
    }

    world.coordinator_does(0, approve()).unwrap();
    world.coordinator_does(0, approve()).unwrap();
    assert!(!world.has_site("west").unwrap(), "two approvals of one coordinator admitted the site");

    // An approval of something else does not count.
    let other =
        world.says(&world.coordinators[1], Command::Approve { subject: Hash([7; 32]) }).unwrap();
    assert!(matches!(world.apply(&other), Outcome::Refused(Refusal::NotFound { .. })));
    assert!(!world.has_site("west").unwrap());

    let admitted = world.coordinator_does(1, approve()).unwrap();
    assert!(
        matches!(admitted, Accepted::Admitted { .. }) && world.has_site("west").unwrap(),
        "positive control"
    );
}

#[test]
fn leader_cannot_add_voters() {
    let mut world = World::new().unwrap();
    let (site, invited) = world.invite("west", "land").unwrap();
    let request = world.request(&site, &invited).unwrap();
    let Accepted::Waiting { subject, .. } = world.accepts(&request).unwrap() else { panic!() };
    world.coordinator_does(0, Command::Approve { subject }).unwrap();
    let Accepted::Admitted { node: second } =
        world.coordinator_does(1, Command::Approve { subject }).unwrap()
    else {
        panic!()
    };

    let first = NodeId::mint(0, 1);
    let members = |voters: &[NodeId], learners: &[NodeId]| Membership {
        configs: vec![voters.iter().copied().collect::<BTreeSet<_>>()],
        learners: learners.iter().copied().collect(),
    };
    let (current, basis) = (members(&[first], &[]), world.state.applied().index);
    let vet = |proposed: &Membership| world.state.vet_membership(&current, proposed, basis);

    assert_eq!(
        vet(&members(&[first], &[second])),
        Ok(()),
        "positive control: an admitted node becomes a learner"
    );

    let forged = [
        ("another node as the only voter", members(&[second], &[])),
        ("one more voter than the plan has", members(&[first, second], &[])),
        ("no members", members(&[], &[])),
        ("a node that was never admitted", members(&[first], &[NodeId::mint(0, 99)])),
        ("a node of a later generation", members(&[first], &[NodeId::mint(1, 1)])),
    ];
    for (what, proposed) in &forged {
        assert!(vet(proposed).is_err(), "the membership was accepted: {what}");
    }

    let ahead = world.state.vet_membership(&current, &members(&[first], &[second]), basis + 1);
    assert!(
        matches!(ahead, Err(VetError::BasisAhead { .. })),
        "a plan that is not applied yet was used: {ahead:?}"
    );
}

/// Returns a site that two coordinators have admitted, and the subject of their approvals.
fn admitted(world: &mut World) -> (Site, Hash) {
    let (site, invited) = world.invite("west", "land").unwrap();
    let request = world.request(&site, &invited).unwrap();
    let Accepted::Waiting { subject, .. } = world.accepts(&request).unwrap() else { panic!() };
    world.coordinator_does(0, Command::Approve { subject }).unwrap();
    world.coordinator_does(1, Command::Approve { subject }).unwrap();
    (site, subject)
}

/// Returns a directive that excludes a site, signed by the first coordinator.
fn exclusion(world: &World, site: &Site) -> SignedDirective {
    let directive = Directive {
        v: directive::SCHEMA,
        federation: world.federation,
        generation: 0,
        number: 1,
        predecessor: world.federation.0,
        coordinator_set_version: world.state.federation().value.coordinators.version,
        issued: world.now,
        order: world
            .state
            .exclude_site_order(&site.domain.site, "its operator sold the keys")
            .unwrap(),
        accept_quorum_loss: false,
    };
    let mut signed = SignedDirective { payload: Der(directive.to_payload()), signatures: vec![] };
    sign(&mut signed, &world.coordinators[0]);
    signed
}

fn sign(signed: &mut SignedDirective, signer: &Person) {
    let signature = signer.key.sign(&Directive::message(&signed.payload.0)).unwrap();
    add_signature(signed, &signer.public(), &signature, &AwsVerifier).unwrap();
}

/// Submits a directive to the log, as the third coordinator.
fn record(world: &mut World, directive: &SignedDirective) -> Outcome {
    let command = Command::RecordDirective { directive: directive.clone() };
    let envelope = world.says(&world.coordinators[2], command).unwrap();
    world.apply(&envelope)
}

#[test]
fn exclusion_needs_enough_coordinators() {
    let mut world = World::new().unwrap();
    let (site, _) = admitted(&mut world);
    let mut signed = exclusion(&world, &site);

    let alone = record(&mut world, &signed);
    assert!(
        matches!(alone, Outcome::Refused(Refusal::BadDirective { .. })),
        "one of two signatures: {alone:?}"
    );

    let mut twice = signed.clone();
    twice.signatures.push(signed.signatures[0].clone());
    let repeated = record(&mut world, &twice);
    assert!(
        matches!(repeated, Outcome::Refused(Refusal::BadDirective { .. })),
        "the same signature twice: {repeated:?}"
    );

    let mut with_another = signed.clone();
    sign(&mut with_another, &Person::new(Algorithm::P384).unwrap());
    assert!(matches!(
        signatures(&with_another, &world.state.federation().value, &AwsVerifier),
        Err(DirectiveError::UnknownSigner { .. })
    ));
    assert!(!world.state.is_excluded_site(&site.domain.site));

    sign(&mut signed, &world.coordinators[1]);
    let both = record(&mut world, &signed);
    assert!(matches!(both, Outcome::Accepted(_)), "positive control: {both:?}");
    assert!(world.state.is_excluded_site(&site.domain.site));
}

#[test]
fn excluded_site_cannot_be_readmitted() {
    let mut world = World::new().unwrap();
    let (site, subject) = admitted(&mut world);
    let mut signed = exclusion(&world, &site);
    sign(&mut signed, &world.coordinators[1]);
    let excluded = record(&mut world, &signed);
    assert!(matches!(excluded, Outcome::Accepted(_)), "{excluded:?}");

    // The excluded name can no longer be invited, and earlier approvals do not count.
    let key = Person::invited().unwrap();
    let (name, organisation) = (site.domain.site.clone(), "kost".parse().unwrap());
    let again = Command::Invite {
        key: key.public(),
        site: name,
        organisation,
        expires: world.now + 60_000,
    };
    let again = world.says(&world.coordinators[0], again).unwrap();
    assert!(matches!(world.apply(&again), Outcome::Refused(Refusal::Excluded { .. })));
    let envelope = world.says(&world.coordinators[2], Command::Approve { subject }).unwrap();
    let outcome = world.apply(&envelope);
    assert!(!matches!(outcome, Outcome::Accepted(Accepted::Admitted { .. })), "{outcome:?}");
    assert!(world.state.is_excluded_site(&site.domain.site), "the site is no longer excluded");
}
