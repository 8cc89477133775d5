//! Attack 3: someone uses a real invitation for another site, for another organisation, or without
//! the keys that it needs.
//!
//! Expected: refused. An invitation is valid for one site of one organisation, and the request
//! proves possession of every key that it names. Refused requests do not use up the invitation, so
//! the invited site can still join afterwards. Not covered: the sealing key, which is proved to the
//! contact by decapsulation. The test of attack 2 and the kit's tests do that with a real daemon.

use verbund_attacks::world::{Person, Site, World};
use verbund_identity::{Envelope, Statement, admission_binding};
use verbund_keys::Signer as _;
use verbund_model::resource::{AdmissionRequest, Der, Proofs};
use verbund_model::{Algorithm, Command, Outcome, Refusal};

/// Returns a request that is signed with the invitation and has proofs by these keys.
fn asks(
    world: &World,
    invited: &Person,
    site: &Site,
    node: &dyn verbund_keys::Signer,
    request: AdmissionRequest,
) -> Envelope {
    let binding = admission_binding(&world.federation, &invited.id(), &request);
    let issuing = Der(site.ca.signer().sign(&binding).unwrap());
    let proofs = Proofs { node: Der(node.sign(&binding).unwrap()), issuing };
    world.says(invited, Command::RequestAdmission { request, proofs }).unwrap()
}

#[test]
fn invitation_is_bound_to_site_and_keys() {
    let mut world = World::new().unwrap();
    let (site, invited) = world.invite("west", "land").unwrap();
    let (other, others) = world.invite("sued", "stadt").unwrap();
    let thief = Person::new(Algorithm::P256).unwrap();
    let honest = site.request();

    let name = asks(&world, &invited, &other, &other.node_key, other.request());
    let mut of_other = honest.clone();
    of_other.organisation = other.organisation.clone();
    let organisation = asks(&world, &invited, &site, &site.node_key, of_other);
    // This request names the invitation, but is signed with the key of another site's invitation.
    let said = asks(&world, &invited, &site, &site.node_key, honest.clone());
    let signed_otherwise = others.sign(&Statement::from_payload(&said.payload).unwrap()).unwrap();
    // The thief has the invitation and a node key of their own, which the site's CA never signed.
    let mut stolen = honest.clone();
    stolen.node_key = thief.public();
    let true_proofs = site.proofs(&world.federation, &invited.id(), &honest).unwrap();
    let retargeted =
        Command::RequestAdmission { request: stolen.clone(), proofs: true_proofs.clone() };
    let retargeted = world.says(&invited, retargeted).unwrap();
    let binding = admission_binding(&world.federation, &invited.id(), &stolen);
    let proofs = Proofs { node: Der(thief.key.sign(&binding).unwrap()), ..true_proofs.clone() };
    let without_the_ca =
        world.says(&invited, Command::RequestAdmission { request: stolen, proofs }).unwrap();
    // Proofs made for another invitation of the same federation.
    let elsewhere = site.proofs(&world.federation, &others.id(), &honest).unwrap();
    let elsewhere = world
        .says(&invited, Command::RequestAdmission { request: honest, proofs: elsewhere })
        .unwrap();

    type IsExpected = fn(&Refusal) -> bool;
    let invalid: IsExpected = |refusal| matches!(refusal, Refusal::Invalid { .. });
    let signature: IsExpected = |refusal| matches!(refusal, Refusal::BadSignature { .. });
    let proof: IsExpected = |refusal| matches!(refusal, Refusal::BadProof { .. });
    let cases = [
        ("another site", name, invalid),
        ("another organisation", organisation, invalid),
        ("another key", signed_otherwise, signature),
        ("another node's key under true proofs", retargeted, proof),
        ("another node's key, which the site's CA does not know", without_the_ca, proof),
        ("proofs for another invitation", elsewhere, proof),
    ];
    let before = world.state.head().state;
    for (what, envelope, is_expected) in &cases {
        let outcome = world.apply(envelope);
        assert!(
            matches!(&outcome, Outcome::Refused(refusal) if is_expected(refusal)),
            "{what}: {outcome:?}"
        );
        assert_eq!(world.state.head().state, before, "{what} changed something");
    }
    let rightful = world.request(&site, &invited).unwrap();
    world.accepts(&rightful).expect("positive control: the rightful site");
}
