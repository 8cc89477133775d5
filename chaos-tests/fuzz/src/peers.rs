//! Messages between nodes, and the signed documents in them.

use serde_json::json;
use verbund_identity::{
    Directive, SignatureVerifier as _, SignedHead, SignedReceipt, add_signature,
};
use verbund_lease::{Answer, Renewal};
use verbund_model::NodeId;
use verbund_model::resource::{Der, SignedDirective, SignedFinding, VoterFinding};
use verbund_node::fuzzing::{self, PeerMessage};

use crate::federation::Federation;
use crate::scenario::{Scenario, ended};
use crate::support::build::name;
use crate::support::keys::{Signer, TestVerifier};
use crate::{Target, json, parsed};

/// A message that a node accepts is the same after it was passed on.
pub fn messages() -> Target {
    let target = |PeerMessage { samples, rewrite }| {
        samples.iter().for_each(|sample| assert_eq!(rewrite(sample).as_ref(), Some(sample)));
        Target::new(samples, move |input| {
            rewrite(input)
                .inspect(|written| assert_eq!(rewrite(written).as_ref(), Some(written)))
                .is_some()
        })
    };
    Target::one_of(
        fuzzing::raft_messages().into_iter().chain(fuzzing::other_messages()).map(target).collect(),
    )
}

pub fn documents() -> Target {
    let (scenario, finding) = (Scenario::new(), ended("c-nord", 1));
    let (state, first) = (&scenario.federation.state, Federation::new().state);
    let renewal =
        json!({"cluster": "c-nord", "generation": 1, "length": 8400, "nonce": 1, "incarnation": 1});
    let answer = json!({"renewal": renewal, "voter": 1, "membership": scenario.membership()});
    let hash = state.head().chain;
    let receipt = json!({"federation": hash, "directive": hash, "site": "nord", "node": 1, "heard": 1, "done": 2, "lines": 3});

    let listed = state.clone();

    Target::one_of(vec![
        head(&scenario),
        directive(&scenario),
        Target::new([fuzzing::write_members(state)], move |input| {
            fuzzing::accepts_members(&first, input)
        }),
        Target::new([fuzzing::write_roster(state)], move |input| {
            fuzzing::reads_roster(&listed, input)
        }),
        Target::new([json(&renewal)], |input| parsed::<Renewal>(input).is_some()),
        Target::new([json(&answer)], |input| parsed::<Answer>(input).is_some()),
        Target::new([json(&finding)], |input| parsed::<VoterFinding>(input).is_some()),
        Target::new([json(&scenario.signed(&finding, 0, scenario.membership()))], |input| {
            parsed::<SignedFinding>(input).is_some()
        }),
        Target::new([json(&json!({"receipt": receipt, "signature": "AAAA"}))], |input| {
            parsed::<SignedReceipt>(input).is_some()
        }),
    ])
}

pub fn signed_head(state: &verbund_machine::State, node: NodeId, key: &Signer) -> SignedHead {
    let (federation, head) = (state.federation().value.id, state.head());
    let signature = key.sign(&SignedHead::message(&federation, 0, &head, node));
    SignedHead { federation, generation: 0, head, node, signature }
}

/// The signature of a head covers all of its fields.
fn head(scenario: &Scenario) -> Target {
    let (node, signer) = scenario.nodes[0].clone();
    let real = signed_head(&scenario.federation.state, node, &signer);
    Target::new([json(&real)], move |input| {
        let is_signed = |head: &SignedHead| {
            TestVerifier::default().verify(&signer.key, &head.signed_message(), &head.signature)
        };
        parsed::<SignedHead>(input)
            .filter(is_signed)
            .inspect(|head| assert_eq!(*head, real))
            .is_some()
    })
}

/// Only the directive that the coordinators signed is valid. Its payload is parsed before any
/// signature is checked.
fn directive(scenario: &Scenario) -> Target {
    let federation = scenario.federation.state.federation().value.clone();
    let real = Directive {
        v: verbund_identity::directive::SCHEMA,
        federation: federation.id,
        generation: 0,
        number: 1,
        predecessor: federation.id.0,
        coordinator_set_version: 1,
        issued: scenario.federation.clock,
        order: scenario
            .federation
            .state
            .exclude_site_order(&name("site-c"), "compromised")
            .unwrap(),
        accept_quorum_loss: false,
    };
    let mut signed = SignedDirective { payload: Der(real.to_payload()), signatures: Vec::new() };
    for coordinator in &scenario.federation.founders.coordinators[..2] {
        let signature = coordinator.sign(&Directive::message(&signed.payload.0));
        add_signature(&mut signed, &coordinator.key, &signature, &scenario.federation.verifier)
            .unwrap();
    }

    let is_valid = move |signed: &SignedDirective| {
        let verified = Directive::verify(signed, &federation, &TestVerifier::default());
        verified.inspect(|directive| assert_eq!(*directive, real)).is_ok()
    };
    let is_whole_valid = is_valid.clone();
    Target::one_of(vec![
        Target::new([json(&signed)], move |input| {
            parsed(input).is_some_and(|signed| is_whole_valid(&signed))
        }),
        Target::new([signed.payload.0.clone()], move |input| {
            is_valid(&SignedDirective { payload: Der(input.to_vec()), ..signed.clone() })
        }),
    ])
}
