//! Directives whose signatures are collected in the log, and approvals that are withdrawn.

use verbund_identity::{Directive, DirectiveError, Statement, sha256};
use verbund_machine::limits::{COORDINATOR_LIFE, MAX_DRAFTS};
use verbund_model::resource::{Action, Der, NodeStanding, Proposal, SignedDirective, Standing};
use verbund_model::{Accepted, Command, Hash, NodeId, Outcome, Refusal};

use crate::exclusions::{directive, signed_by, site_order};
use crate::scenario::Scenario;
use crate::support::build::{START, document, entry, name, signed};
use crate::support::keys::Signer;

fn scenario() -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    scenario
}

fn issue(directive: SignedDirective) -> Command {
    Command::Propose { action: Action::IssueDirective { directive } }
}

/// Returns the command that signs a directive.
fn sign(proposal: Hash, directive: &Directive, signer: &Signer) -> Command {
    let signature = Der(signer.sign(&Directive::message(&directive.to_payload())));
    Command::SignDirective { proposal, signature }
}

/// Proposes the exclusion of a site as the first coordinator.
fn proposed(scenario: &mut Scenario, site: &str) -> (Hash, Directive) {
    let order = site_order(&scenario.federation, site);
    let last =
        scenario.federation.state.directives().map(|one| (one.value.number, one.value.hash)).max();
    let drawn = directive(&scenario.federation, order, last);
    let first = scenario.federation.coordinator(0);
    match scenario.federation.act(&first, issue(signed_by(&drawn, std::slice::from_ref(&first)))) {
        Accepted::Waiting { subject, have: 1, need: 2 } => (subject, drawn),
        other => panic!("{other:?}"),
    }
}

fn proposal(scenario: &Scenario, hash: &Hash) -> Proposal {
    scenario.federation.state.proposal(hash).unwrap().value.clone()
}

fn refused(scenario: &mut Scenario, author: &Signer, command: Command, part: &str) {
    let refusal = scenario.refused_everywhere(author, command).to_string();
    assert!(refusal.contains(part), "{refusal}");
}

#[test]
fn last_needed_signature_puts_the_directive_in_force() {
    let mut scenario = scenario();
    let (hash, drawn) = proposed(&mut scenario, "site-b");
    let waiting = |scenario: &Scenario| {
        scenario.federation.state.site(&name("site-b")).unwrap().value.standing == Standing::Active
    };
    assert!(waiting(&scenario));

    // A second signature of the same coordinator changes nothing.
    let (first, second) = (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    let again = scenario.federation.act(&first, sign(hash, &drawn, &first));
    assert!(matches!(again, Accepted::Unchanged { .. }) && waiting(&scenario), "{again:?}");

    scenario.federation.act(&second, sign(hash, &drawn, &second));

    let state = &scenario.federation.state;
    assert_eq!(state.site(&name("site-b")).unwrap().value.standing, Standing::Excluded);
    assert_eq!(state.node(&NodeId(2)).unwrap().value.standing, NodeStanding::Removed);
    let recorded = &state.directive(&sha256(&drawn.to_payload())).unwrap().value;

    // The recorded directive can be verified without the state.
    let federation = &state.federation().value;
    assert_eq!(
        Directive::verify(&recorded.signed, federation, &scenario.federation.verifier),
        Ok(drawn)
    );
    let done = proposal(&scenario, &hash);
    assert!(done.done && done.approvals == [first.id, second.id].into(), "{done:?}");
}

#[test]
fn fully_signed_directive_completes_its_proposal() {
    let mut scenario = scenario();
    let (hash, drawn) = proposed(&mut scenario, "site-b");
    let signers = [scenario.federation.coordinator(0), scenario.federation.coordinator(2)];
    let node = scenario.node(0);
    scenario
        .federation
        .act(&node, Command::RecordDirective { directive: signed_by(&drawn, &signers) });
    let done = proposal(&scenario, &hash);
    assert!(done.done && done.approvals == [signers[0].id, signers[1].id].into(), "{done:?}");
}

#[test]
fn invalid_directive_proposals_are_refused() {
    let mut scenario = scenario();
    let order = site_order(&scenario.federation, "site-b");
    let drawn = directive(&scenario.federation, order.clone(), None);
    let (first, second, ada) =
        (scenario.federation.coordinator(0), scenario.federation.coordinator(1), scenario.ada());
    let by = |signers: &[&Signer], drawn: &Directive| {
        issue(signed_by(drawn, &signers.iter().map(|one| (*one).clone()).collect::<Vec<_>>()))
    };

    refused(&mut scenario, &ada, by(&[&ada], &drawn), "a coordinator");
    refused(&mut scenario, &first, by(&[], &drawn), "signs it first");
    refused(&mut scenario, &first, by(&[&second], &drawn), "signs it first");
    refused(&mut scenario, &first, by(&[&first, &ada], &drawn), "is no coordinator's");
    refused(&mut scenario, &first, by(&[&first, &first], &drawn), "stands twice");

    let mut forged = signed_by(&drawn, &[first.clone(), second.clone()]);
    forged.signatures[1].signature.0[60] ^= 1;
    refused(&mut scenario, &first, issue(forged), "is not one of coordinator");

    let later = Directive { number: 3, predecessor: Hash([1; 32]), ..drawn.clone() };
    refused(&mut scenario, &first, by(&[&first], &later), "record that one first");

    let recovery = crate::recoveries::recovery(&scenario, 2, &[0, 1]);
    let recovery = Directive {
        order: verbund_model::resource::DirectiveAction::Recover(recovery),
        ..drawn.clone()
    };
    refused(&mut scenario, &first, by(&[&first], &recovery), "travels as a file");

    // Control: the unchanged directive is accepted.
    scenario.federation.act(&first, by(&[&first], &drawn));
}

#[test]
fn signature_must_match_the_directive_and_its_sender() {
    let mut scenario = scenario();
    let (hash, drawn) = proposed(&mut scenario, "site-b");
    let (second, third, ada) =
        (scenario.federation.coordinator(1), scenario.federation.coordinator(2), scenario.ada());
    let other = Directive { issued: 1, ..drawn.clone() };
    refused(&mut scenario, &second, sign(hash, &other, &second), "is not one of coordinator");
    refused(&mut scenario, &second, sign(hash, &drawn, &third), "is not one of coordinator");
    refused(&mut scenario, &ada, sign(hash, &drawn, &ada), "a coordinator");
    refused(&mut scenario, &second, Command::Approve { subject: hash }, "is signed, not approved");
    let action = Action::SetPolicy { name: name("regel"), document: document("{}") };
    let Accepted::Waiting { subject, .. } =
        scenario.federation.act(&third, Command::Propose { action })
    else {
        panic!()
    };
    refused(&mut scenario, &second, sign(subject, &drawn, &second), "it is approved, not signed");
    scenario.federation.act(&second, sign(hash, &drawn, &second));
}

#[test]
fn outdated_directive_proposals_cannot_be_signed() {
    let mut scenario = scenario();
    let ((b, drawn_b), (c, drawn_c)) =
        (proposed(&mut scenario, "site-b"), proposed(&mut scenario, "site-c"));
    let second = scenario.federation.coordinator(1);

    scenario.federation.act(&second, sign(b, &drawn_b, &second));
    refused(&mut scenario, &second, sign(c, &drawn_c, &second), "draw this one up anew");
    assert!(!scenario.federation.state.is_excluded_site(&name("site-c")));

    // The next proposal deletes those that can no longer be signed.
    let (c, drawn_c) = proposed(&mut scenario, "site-c");
    assert_eq!(scenario.federation.state.proposals().filter(|one| !one.value.done).count(), 1);
    assert!(scenario.federation.state.proposal(&b).is_none());

    let mut keys: Vec<_> = (0..3).map(|n| scenario.federation.coordinator(n).key).collect();
    keys[2] = scenario.federation.ring.p384().key;
    let action = Action::SetCoordinators { keys, threshold: 2 };
    let first = scenario.federation.coordinator(0);
    let Accepted::Waiting { subject, .. } =
        scenario.federation.act(&first, Command::Propose { action })
    else {
        panic!()
    };
    scenario.federation.act(&second, Command::Approve { subject });

    let old = DirectiveError::WrongSet { found: 1, current: 2 }.to_string();
    refused(&mut scenario, &second, sign(c, &drawn_c, &second), &old);
}

#[test]
fn approval_can_be_withdrawn_before_the_action() {
    let mut scenario = scenario();
    let (hash, drawn) = proposed(&mut scenario, "site-b");
    let (first, second) = (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    let back = Command::WithdrawApproval { proposal: hash };

    let nothing = scenario.federation.act(&second, back.clone());
    assert!(
        matches!(nothing, Accepted::Unchanged { .. }),
        "withdrawing a missing approval must change nothing: {nothing:?}"
    );

    scenario.federation.act(&first, back);
    assert!(scenario.federation.state.proposal(&hash).is_none());
    refused(&mut scenario, &second, sign(hash, &drawn, &second), "does not exist");

    // Once a proposal is carried out, its approvals cannot be withdrawn.
    let action = Action::SetPolicy { name: name("regel"), document: document("{}") };
    let Accepted::Waiting { subject, .. } =
        scenario.federation.act(&first, Command::Propose { action })
    else {
        panic!()
    };
    scenario.federation.act(&second, Command::Approve { subject });
    refused(
        &mut scenario,
        &first,
        Command::WithdrawApproval { proposal: subject },
        "was carried out",
    );
}

#[test]
fn directive_proposals_are_limited_per_coordinator() {
    let mut scenario = scenario();
    for _ in 0..MAX_DRAFTS {
        proposed(&mut scenario, "site-b");
    }
    let (first, second) = (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    let drawn = directive(&scenario.federation, site_order(&scenario.federation, "site-b"), None);
    let mut more = |signer: &Signer| {
        scenario.federation.try_to(signer, issue(signed_by(&drawn, std::slice::from_ref(signer))))
    };
    assert!(matches!(more(&first), Outcome::Refused(Refusal::TooLarge { limit: MAX_DRAFTS, .. })));
    assert!(
        matches!(more(&second), Outcome::Accepted(_)),
        "the limit must not affect other coordinators"
    );
}

/// The same holds for directives that are passed on as files.
#[test]
fn lapsed_key_signs_but_cannot_propose_exclusions() {
    let mut scenario = scenario();
    scenario.federation.wait_until(START + COORDINATOR_LIFE - 1000);
    let (first, lapsed) = (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    scenario.federation.act(&first, Command::ProveCoordinator {});
    scenario.federation.wait_until(START + COORDINATOR_LIFE);
    let drawn = directive(&scenario.federation, site_order(&scenario.federation, "site-b"), None);
    refused(
        &mut scenario,
        &lapsed,
        issue(signed_by(&drawn, std::slice::from_ref(&lapsed))),
        "lapsed",
    );
    let (hash, drawn) = proposed(&mut scenario, "site-b");
    scenario.federation.act(&lapsed, sign(hash, &drawn, &lapsed));
    assert!(scenario.federation.state.is_excluded_site(&name("site-b")));
}

/// A replica of the previous release cannot read these commands, so newer ones must give the same
/// answer.
#[test]
fn disabled_command_is_answered_like_an_unknown_one() {
    for words in [true, false] {
        let mut scenario = Scenario::new();
        if !words {
            let switch = Command::Propose { action: Action::SwitchOn { format: 2 } };
            let (first, second) =
                (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
            let Accepted::Waiting { subject, .. } = scenario.federation.act(&first, switch) else {
                panic!()
            };
            scenario.federation.act(&second, Command::Approve { subject });
        }

        let first = scenario.federation.coordinator(0);
        let drawn =
            directive(&scenario.federation, site_order(&scenario.federation, "site-b"), None);
        let statement = scenario
            .federation
            .statement(&first, issue(signed_by(&drawn, std::slice::from_ref(&first))));
        let unknown = String::from_utf8(statement.to_payload())
            .unwrap()
            .replace("issueDirective", "laterAction");

        // The previous release fails on the unknown action. Newer ones must not give more details,
        // even if the statement's version is unknown.
        let later = Statement { v: 9, ..statement.clone() };
        let before = scenario.federation.state.clone();
        let mut outcomes = Vec::new();
        for payload in [unknown.into_bytes(), statement.to_payload(), later.to_payload()] {
            scenario.federation.state = before.clone();
            let applied = scenario
                .federation
                .apply_bytes(&entry(scenario.federation.clock, &signed(&first, payload)));
            outcomes.push((
                applied.outcome,
                applied.record.outcome,
                scenario.federation.state.head().state,
            ));
        }

        assert!(
            matches!(&outcomes[0].0, Some(Outcome::Refused(Refusal::Malformed { .. }))),
            "{outcomes:?}"
        );
        assert!(outcomes.iter().all(|one| *one == outcomes[0]), "{outcomes:?}");
    }
}
