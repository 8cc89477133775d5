//! Coordinators' keys count for one year after their last use, and for exclusions half a year
//! longer.

use verbund_machine::limits::{COORDINATOR_GRACE, COORDINATOR_LIFE, PROOF_STEP};
use verbund_model::resource::{Action, CoordinatorLife, DirectiveAction, Millis};
use verbund_model::{Accepted, Command, Outcome, Refusal};

use crate::exclusions::{directive, signed_by};
use crate::federation::Federation;
use crate::support::build::{START, document, name};
use crate::support::keys::Signer;

/// Returns a proposal that two coordinators must approve.
fn rule(policy: &str) -> Command {
    Command::Propose { action: Action::SetPolicy { name: name(policy), document: document("{}") } }
}

fn propose(f: &mut Federation, number: usize, policy: &str) -> verbund_model::Hash {
    match f.act(&f.coordinator(number), rule(policy)) {
        Accepted::Waiting { subject, have: 1, need: 2 } => subject,
        other => panic!("{other:?}"),
    }
}

pub fn life(f: &Federation, number: usize) -> CoordinatorLife {
    f.state.coordinators().find(|life| life.key == f.coordinator(number).id).unwrap()
}

fn lapsed(outcome: &Outcome, signer: &Signer) -> Millis {
    match outcome {
        Outcome::Refused(Refusal::KeyLapsed { key, since }) if *key == signer.id => *since,
        other => panic!("{other:?}"),
    }
}

/// Lets a year pass. Only these coordinators use their keys in it.
fn year_of(f: &mut Federation, numbers: &[usize]) {
    let end = START + COORDINATOR_LIFE;
    f.wait_until(end - 1000);
    for number in numbers {
        f.act(&f.coordinator(*number), Command::ProveCoordinator {});
    }
    f.wait_until(end);
}

#[test]
fn key_lapses_a_year_after_its_last_use() {
    let mut f = Federation::new();
    let (busy, silent) = (f.coordinator(1), f.coordinator(2));
    let end = START + COORDINATOR_LIFE;
    assert!(
        (0..3).all(|number| life(&f, number).expires == end),
        "the year must begin at the founding"
    );
    f.wait_until(end - 100);
    f.act(&busy, rule("rechtzeitig"));
    // The entry's own time decides. This entry is the first one that comes too late.
    f.wait_until(end);
    assert_eq!(lapsed(&f.try_to(&silent, rule("zu-spaet")), &silent), end);
    f.act(&busy, rule("weiter"));
    assert_eq!(
        (life(&f, 1).expires, f.state.living_coordinators(end)),
        (end - 100 + COORDINATOR_LIFE, 1)
    );
}

#[test]
fn accepted_commands_renew_the_key_once_a_day() {
    let mut f = Federation::new();
    propose(&mut f, 0, "a");
    assert_eq!(life(&f, 0).proven, START, "a key must be renewed at most once a day");
    f.wait_until(START + PROOF_STEP + 5);
    // A refused command does not renew the key, but the session that was opened for the command
    // does.
    let opened = f.clock;
    f.refused(&f.coordinator(0), Command::SuspendOrganisation { name: name("nichts") });
    assert_eq!(life(&f, 0).proven, opened);
    // An explicit proof always renews the key.
    f.wait_until(opened + 3_600_000);
    let until = match f.act(&f.coordinator(0), Command::ProveCoordinator {}) {
        Accepted::Proven { until } => until,
        other => panic!("{other:?}"),
    };
    assert_eq!((until, life(&f, 0).expires), (f.state.time() + COORDINATOR_LIFE, until));
    let ada = f.ada();
    assert!(matches!(f.refused(&ada, Command::ProveCoordinator {}), Refusal::NotAuthorised { .. }));
}

#[test]
fn approval_stops_counting_when_its_key_lapses() {
    // Control: while the proposer's key is valid, the second approval is enough.
    for (shown, enough) in [(&[0, 1, 2][..], true), (&[1, 2], false)] {
        let mut f = Federation::new();
        let subject = propose(&mut f, 0, "regel");
        year_of(&mut f, shown);
        let approve = Command::Approve { subject };
        let second = f.act(&f.coordinator(1), approve.clone());
        if !enough {
            assert_eq!(second, Accepted::Waiting { subject, have: 1, need: 2 });
            assert!(f.state.policy(&name("regel")).is_none());
            f.act(&f.coordinator(2), approve);
        }
        assert!(f.state.policy(&name("regel")).is_some());
    }
}

#[test]
fn lapsed_key_cannot_be_renewed() {
    let mut f = Federation::new();
    year_of(&mut f, &[0, 1]);
    let gone = f.coordinator(2);

    for command in [
        Command::ProveCoordinator {},
        rule("x"),
        Command::ResumeOrganisation { name: name("kost") },
    ] {
        lapsed(&f.try_to(&gone, command), &gone);
    }
    assert_eq!(life(&f, 2).proven, START, "an open session must not renew the key");

    // A copied list of keys does not bring it back either.
    let all: Vec<_> = (0..3).map(|number| f.coordinator(number).key).collect();
    let copied =
        Command::Propose { action: Action::SetCoordinators { keys: all.clone(), threshold: 2 } };
    let first = f.coordinator(0);
    lapsed(&f.try_to(&first, copied), &gone);

    let fresh = f.ring.p384();
    let keys = vec![all[0].clone(), all[1].clone(), fresh.key.clone()];
    let replace = Command::Propose { action: Action::SetCoordinators { keys, threshold: 2 } };
    let Accepted::Waiting { subject, .. } = f.act(&first, replace) else { panic!() };
    f.act(&f.coordinator(1), Command::Approve { subject });
    f.act(&fresh, Command::ProveCoordinator {});
    assert_eq!(f.state.living_coordinators(f.clock), 3);
}

fn exclusion(f: &Federation) -> verbund_identity::Directive {
    let order = DirectiveAction::ExcludeSite {
        site: name("geist"),
        nodes: [].into(),
        keys: [].into(),
        reason: "nie dagewesen".to_owned(),
    };
    directive(f, order, None)
}

/// An unnoticed lapse does not prevent an exclusion. But a stolen key must not count permanently.
#[test]
fn lapsed_key_signs_exclusions_for_another_half_year() {
    let mut f = Federation::new();
    let (node, ada) = (f.founders.node.clone(), f.ada());
    year_of(&mut f, &[0]);
    // Both signers' keys have lapsed, and one of them even submits the directive.
    let signers = [f.coordinator(1), f.coordinator(2)];
    let bring =
        |f: &Federation| Command::RecordDirective { directive: signed_by(&exclusion(f), &signers) };
    let retire = |number: usize| Command::RetireCoordinator { key: signers[number].id };
    let leaves = START + COORDINATOR_LIFE + COORDINATOR_GRACE;
    assert_eq!(life(&f, 1).leaves, leaves);
    f.wait_until(leaves - 1000);
    let refusal = f.refused(&node, retire(0));
    assert!(
        matches!(&refusal, Refusal::Conflict { what } if what.to_string().contains("until 2027-06-30")),
        "{refusal:?}"
    );
    let mut later = f.state.clone();
    let command = bring(&f);
    f.act(&signers[0], command);
    assert!(f.state.is_excluded_site(&name("geist")));

    // The same state without that directive, at the time when the keys may be removed.
    std::mem::swap(&mut f.state, &mut later);
    f.wait_until(leaves);
    assert!(
        matches!(f.refused(&ada, retire(0)), Refusal::NotAuthorised { .. }),
        "only nodes may retire coordinators"
    );
    for number in [0, 1] {
        assert!(matches!(f.act(&node, retire(number)), Accepted::Changed { .. }));
    }
    let version = f.state.federation().version;
    assert_eq!(f.act(&node, retire(1)), Accepted::Unchanged { version }, "once");
    let set = &f.state.federation().value.coordinators;
    assert_eq!(
        (set.version, set.threshold, set.keys.as_slice()),
        (3, 2, &[f.coordinator(0).key][..])
    );
    assert!(signers.iter().all(|signer| f.state.key(&signer.id).unwrap().value.revoked));
    let command = bring(&f);
    let refusal = f.refused(&node, command);
    assert!(
        matches!(&refusal, Refusal::BadDirective { reason } if reason.to_string().contains("coordinator")),
        "{refusal:?}"
    );
    assert!(!f.state.is_excluded_site(&name("geist")));
}
