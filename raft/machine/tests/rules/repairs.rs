//! Directives that set the log's time back, or replace an expired root.

use verbund_identity::{Directive, authority_binding};
use verbund_model::resource::{
    Action, AuthorityStep, Der, DirectiveAction, ExceptionSubject, Millis, NewRoot, NodeAbsence,
    Repair, SignedDirective, Voucher,
};
use verbund_model::{Accepted, Command, NodeId, Outcome, Refusal, WrittenResource};

use crate::data_copies::with_files;
use crate::databases::Scene;
use crate::exclusions::{directive, exclude, signed_by, site_order};
use crate::federation::Federation;
use crate::scenario::{Scenario, restored, unreachable};
use crate::support::build::{Ca, START, ca_params, entry, name, signed};

const DAY: Millis = 24 * 60 * 60 * 1000;
/// The roots of the tests end in 2040.
pub const AFTER_ROOTS: Millis = START + 15 * 365 * DAY;

fn scenario() -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    scenario
}

fn draft(f: &Federation, repair: Repair) -> Directive {
    let last = f.state.directives().map(|held| (held.value.number, held.value.hash)).max();
    directive(f, DirectiveAction::Repair { repair, reason: "stalled".to_owned() }, last)
}

/// Records a directive that two coordinators have signed, in an entry with this stamp.
fn record(f: &mut Federation, directive: &Directive, stamp: Millis) {
    let directive = signed_by(directive, &[f.coordinator(0), f.coordinator(1)]);
    let node = f.founders.node.clone();
    let statement = f.statement(&node, Command::RecordDirective { directive });

    let outcome = f.apply_bytes(&entry(stamp, &signed(&node, statement.to_payload()))).outcome;
    assert!(matches!(outcome, Some(Outcome::Accepted(_))), "{outcome:?}");
}

/// Writes an entry that is `days` ahead. Returns the right time.
pub fn jump(f: &mut Federation, days: u64) -> Millis {
    let right = f.clock;
    f.wait_until(right + days * DAY);
    f.try_to(&f.ada(), Command::ProveCoordinator {});
    right
}

pub fn set_back(f: &mut Federation, right: Millis) {
    let repair = Repair::SetTime { log_time: f.state.time() };
    let directive = Directive { issued: right, ..draft(f, repair) };
    record(f, &directive, right);

    assert_eq!(f.state.time(), right);
    assert_eq!(restored(&f.state).head(), f.state.head());
    f.wait_until(right);
}

#[test]
fn key_that_lapsed_by_a_wrong_time_counts_again() {
    let f = &mut scenario().federation;
    let right = jump(f, 400);
    f.refused(&f.coordinator(0), Command::ProveCoordinator {});

    set_back(f, right);
    f.act(&f.coordinator(0), Command::ProveCoordinator {});
}

#[test]
fn envelope_that_was_refused_as_expired_stays_refused() {
    let f = &mut scenario().federation;
    let author = f.coordinator(2);
    let statement = f.statement(&author, Command::ProveCoordinator {});
    let before = f.bookmark();
    assert!(matches!(f.send(&author, statement.clone()), Outcome::Accepted(_)), "control");
    f.rewind(before);

    let right = jump(f, 30);
    let outcome = f.send(&author, statement.clone());
    assert!(matches!(outcome, Outcome::Refused(Refusal::Expired { .. })), "{outcome:?}");
    let session = f.state.last_session(&author.id).unwrap();
    assert!(session.highest.is_some(), "the session must not be swept yet");

    set_back(f, right);
    let outcome = f.send(&author, statement);
    assert!(matches!(outcome, Outcome::Refused(Refusal::NoSession { .. })), "{outcome:?}");
}

#[test]
fn absence_and_proof_do_not_last_until_the_wrong_date() {
    let f = &mut scenario().federation;
    let right = jump(f, 30);
    let absence =
        NodeAbsence { node: NodeId(1), until: f.clock + 60_000, accept_quorum_loss: false };
    f.act(&f.ada(), Command::Apply { resource: WrittenResource::NodeAbsence(absence) });
    f.act(&f.coordinator(0), Command::ProveCoordinator {});
    assert!(f.state.is_away(&name("nord"), right));

    set_back(f, right);
    assert!(!f.state.is_away(&name("nord"), right));
    assert!(f.state.coordinators().all(|life| life.proven <= right));
}

#[test]
fn ended_exception_stays_ended() {
    let f = &mut Scene::copying(with_files()).scenario.federation;
    let until = f.clock + 60 * DAY;
    for exception in ["ended", "running"] {
        let request = Command::RequestException {
            name: name(exception),
            rule: "georedundancy".to_owned(),
            subject: ExceptionSubject::Workload(name("w")),
            reason: "im Bau".to_owned(),
            until,
        };
        f.act(&f.ada(), request);
        for coordinator in [f.coordinator(0), f.coordinator(1)] {
            f.act(&coordinator, Command::ApproveException { name: name(exception) });
        }
    }

    let right = jump(f, 30);
    let end = Command::EndException { name: name("ended"), reason: "fertig".to_owned() };
    f.act(&f.coordinator(0), end);
    set_back(f, right);

    let ends = ["ended", "running"].map(|one| f.state.exception(&name(one)).unwrap().value.until);
    assert_eq!(ends, [right, until]);
}

#[test]
fn leader_cannot_stretch_a_directive() {
    let f = &mut scenario().federation;
    let right = jump(f, 30);
    let repair = Repair::SetTime { log_time: f.state.time() };
    let directive = Directive { issued: right, ..draft(f, repair) };
    let before = f.bookmark();

    record(f, &directive, 0);
    assert_eq!(f.state.time(), right, "it goes no further back than to its issue");
    jump(f, 0);
    record(f, &directive, 0);
    assert!(f.state.time() > right + DAY, "it works once");

    f.rewind(before);
    jump(f, 1);
    record(f, &directive, 0);
    assert!(f.state.time() > right + DAY, "it does not work for a later time of the log");
}

#[test]
fn earlier_format_refuses_a_repair_like_unknown_bytes() {
    let f = &mut Federation::new();
    f.switch_on(7);
    let signers = [f.coordinator(0), f.coordinator(1)];
    let waiver = draft(f, Repair::WaiveWait {});
    let commands: [fn(SignedDirective) -> Command; 2] = [
        |directive| Command::RecordDirective { directive },
        |directive| Command::Propose { action: Action::IssueDirective { directive } },
    ];

    for command in commands {
        for repair in [waiver.clone(), Directive { v: 2, ..waiver.clone() }] {
            let repair = signed_by(&repair, &signers);
            let unknown = SignedDirective { payload: Der(b"{}".to_vec()), ..repair.clone() };
            let expected = f.refused(&signers[0], command(unknown));
            assert_eq!(f.refused(&signers[0], command(repair)), expected);
        }
    }

    f.switch_on(8);
    record(f, &waiver, 0);
}

/// Returns a new root for a site, and its link from the root of `by`.
fn new_root(f: &mut Federation, site: &str, by: &str) -> (Ca, NewRoot) {
    let signer = f.ring.p384();
    let params = ca_params(&format!("root {}", signer.id), Some(1), 2050);
    let former = Ca::root(&format!("root {by}"), f.roots[by].clone());
    let link = former.issue(params.clone(), signer.clone()).der;

    let root = Ca::own(params, signer);
    let new = NewRoot {
        site: name(site),
        certificate: root.der.clone(),
        voucher: Voucher::Root { link },
    };
    (root, new)
}

fn replaces(f: &mut Federation, site: &str, by: &str) -> bool {
    let new = new_root(f, site, by).1;
    becomes_anchor(f, new)
}

/// Records a directive for a new anchor. Returns true if that is the site's only one afterwards.
pub fn becomes_anchor(f: &mut Federation, new: NewRoot) -> bool {
    let directive = draft(f, Repair::ReplaceRoots { roots: vec![new.clone()] });
    record(f, &directive, directive.issued);
    f.state.site(&new.site).unwrap().value.anchors == [new.certificate]
}

#[test]
fn only_the_expired_root_of_a_member_names_a_successor() {
    let mut scenario = scenario();
    let order = site_order(&scenario.federation, "site-c");
    exclude(&mut scenario, order);
    let f = &mut scenario.federation;
    assert!(!replaces(f, "site-b", "site-b"), "the root is still valid");

    f.wait_until(AFTER_ROOTS);
    assert!(!replaces(f, "site-b", "nord"), "another site has signed");
    assert!(!replaces(f, "site-c", "site-c"), "the site is excluded");
    assert!(replaces(f, "site-b", "site-b"));
    assert!(!replaces(f, "site-b", "site-b"), "the former root is retired");
}

#[test]
fn postdated_directive_replaces_no_root() {
    let f = &mut scenario().federation;
    let before = f.state.site(&name("nord")).unwrap().value.anchors.clone();

    let roots = vec![new_root(f, "nord", "nord").1];
    let directive = Directive { issued: AFTER_ROOTS, ..draft(f, Repair::ReplaceRoots { roots }) };
    record(f, &directive, 0);
    assert_eq!(f.state.site(&name("nord")).unwrap().value.anchors, before);
}

#[test]
fn one_coordinator_cannot_replace_a_root() {
    let f = &mut scenario().federation;
    f.wait_until(AFTER_ROOTS);
    let roots = vec![new_root(f, "nord", "nord").1];
    let directive = signed_by(&draft(f, Repair::ReplaceRoots { roots }), &[f.coordinator(0)]);

    let refusal = f.refused(&f.founders.node.clone(), Command::RecordDirective { directive });
    assert!(matches!(refusal, Refusal::BadDirective { .. }), "{refusal:?}");
}

#[test]
fn new_anchor_does_not_wait_for_a_lost_site() {
    for format in [7, 8] {
        let mut scenario = Scenario::new();
        let nodes = [scenario.node(0), scenario.node(1)];
        let f = &mut scenario.federation;
        f.switch_on(format);

        let (root, NewRoot { site, certificate, voucher }) = new_root(f, "nord", "nord");
        let action = Action::ReplaceAnchor { site, certificate, voucher };
        let proposed = f.act(&f.coordinator(0), Command::Propose { action });
        let Accepted::Waiting { subject, .. } = proposed else { panic!("{proposed:?}") };
        f.act(&f.coordinator(1), Command::Approve { subject });
        for node in &nodes {
            f.act(node, Command::ConfirmAnchor { site: name("nord"), anchor: root.signer.id });
        }

        let step = |step| Command::RotateAuthority { site: name("nord"), step };
        let ca = root.below("next issuing", f.ring.p384());
        let binding = authority_binding(&f.state.federation().value.id, &name("nord"), &ca.der);
        let proof = Der(ca.signer.sign(&binding));
        f.act(&f.ada(), step(AuthorityStep::Prepare { certificate: ca.der, proof }));
        let activate = step(AuthorityStep::Activate { key: ca.signer.id });
        f.refused(&f.ada(), activate.clone());

        scenario.find(&unreachable("site-c", 0));
        let outcome = scenario.federation.try_to(&scenario.ada(), activate);
        assert_eq!(matches!(outcome, Outcome::Accepted(_)), format == 8, "{outcome:?}");
    }
}
