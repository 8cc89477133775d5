//! Recovery from a permanently lost quorum. One entry starts a new federation generation, and is
//! refused in all other situations.

use verbund_identity::{Directive, PureVerifier, log_end_message};
use verbund_machine::{
    Alarm, Applied, LogEntry, LogId, Membership, RecordedEntry, RecoveryError, State, voter_plan,
};
use verbund_model::resource::{
    Absence, AbsentNode, Address, Der, DirectiveAction, FailoverAuthority, KeyOwner, LogEnd, Mode,
    NodeStanding, Recovery, SignedDirective, SignedLogEnd, Standing,
};
use verbund_model::{Accepted, Algorithm, Command, NodeId, Outcome, Refusal};

use crate::crypto::everything;
use crate::exclusions::{directive, signed_by};
use crate::golden::{founders, golden};
use crate::scenario::{Scenario, apply, restored, spec, workload};
use crate::support::build::{entry, name, signed};

const FOUNDER: NodeId = NodeId::mint(1, 1);

/// Returns the end of the scenario's log, signed by node `number`.
fn end(scenario: &Scenario, number: usize) -> SignedLogEnd {
    let (state, (node, signer)) = (&scenario.federation.state, &scenario.nodes[number]);
    let (applied, head) = (state.applied(), state.head());
    let end = LogEnd {
        federation: state.federation().value.id,
        generation: state.federation().value.generation,
        site: state.node(node).unwrap().value.site.clone(),
        node: *node,
        term: applied.term,
        leader: NodeId(applied.node),
        index: applied.index,
        chain: head.chain,
        state: head.state,
        at: scenario.federation.clock,
    };
    let signature = Der(signer.sign(&log_end_message(&end)));
    SignedLogEnd { end, signature }
}

/// Returns a recovery in which only node `survivor` answers, and these nodes are absent.
pub fn recovery(scenario: &Scenario, survivor: usize, absent: &[usize]) -> Recovery {
    let absent = absent.iter().map(|number| {
        let node = scenario.nodes[*number].0;
        let site = scenario.federation.state.node(&node).unwrap().value.site.clone();
        AbsentNode { node, site, absence: Absence::Destroyed, seen: None }
    });
    Recovery {
        survivor: scenario.nodes[survivor].0,
        ends: vec![end(scenario, survivor)],
        absent: absent.collect(),
        reason: "zwei Rechenzentren abgebrannt".to_owned(),
    }
}

fn ordered(scenario: &Scenario, recovery: Recovery) -> SignedDirective {
    let directive = directive(&scenario.federation, DirectiveAction::Recover(recovery), None);
    signed_by(&directive, &[scenario.federation.coordinator(0), scenario.federation.coordinator(1)])
}

fn alone(node: NodeId) -> Membership {
    Membership { configs: vec![[node].into()], learners: [].into() }
}

/// Applies the founding entry on two replicas, in a new term of the founder.
fn found(scenario: &mut Scenario, signed: &SignedDirective, members: &Membership) -> Applied {
    scenario.federation.index += 1;
    let at = LogId { term: 7, node: FOUNDER.0, index: scenario.federation.index };
    let entry = LogEntry::Founding { membership: members, directive: signed };
    let mut other = restored(&scenario.federation.state);
    let applied = scenario.federation.state.apply(at, entry, &scenario.federation.verifier);
    crate::support::recorder::record(&other, &applied.record);
    assert_eq!(
        other.apply(at, entry, &scenario.federation.verifier),
        applied,
        "every replica must give the same result"
    );
    assert_eq!(other.head(), scenario.federation.state.head());
    assert_eq!(scenario.federation.state.recompute_hash(), scenario.federation.state.head().state);
    applied
}

/// Recovers the federation with its third node alone.
pub fn recover_alone(scenario: &mut Scenario) {
    let order = ordered(scenario, recovery(scenario, 2, &[0, 1]));
    found(scenario, &order, &alone(FOUNDER));
}

fn refusal(scenario: &Scenario, recovery: Recovery) -> RecoveryError {
    scenario
        .federation
        .state
        .check_founding(&ordered(scenario, recovery), &scenario.federation.verifier)
        .unwrap_err()
}

#[test]
fn survivor_continues_alone_with_the_whole_state() {
    let mut scenario = Scenario::new();
    for node in [1, 2] {
        let node = scenario.node(node);
        scenario.federation.act(&node, everything());
    }
    let before = scenario.federation.state.clone();
    let signed_order = ordered(&scenario, recovery(&scenario, 2, &[0, 1]));
    let applied = found(&mut scenario, &signed_order, &alone(FOUNDER));
    assert_eq!(applied.outcome, Some(Outcome::Accepted(Accepted::Admitted { node: FOUNDER })));
    assert_eq!(applied.alarm, None);
    assert!(matches!(applied.record.entry, RecordedEntry::Founding { .. }));
    let bytes = applied.record.to_bytes();
    assert_eq!(verbund_machine::AuditRecord::from_bytes(&bytes), Ok(applied.record.clone()));

    let state = &scenario.federation.state;
    assert_eq!(state.federation().value.generation, 1);
    assert_eq!(state.federation().value.id, before.federation().value.id);
    let active: Vec<NodeId> = state.active_nodes().map(|(node, _)| node.value.id).collect();
    assert_eq!(active, [FOUNDER]);
    let founder = &state.node(&FOUNDER).unwrap().value;
    let survivor = &before.node(&NodeId(3)).unwrap().value;
    assert_eq!(
        (founder.key, &founder.site, &founder.addresses),
        (survivor.key, &survivor.site, &survivor.addresses)
    );
    assert_eq!(state.key(&founder.key).unwrap().value.owner, KeyOwner::Node { node: FOUNDER });
    assert!(!state.key(&founder.key).unwrap().value.revoked);
    for node in [1, 2, 3].map(NodeId) {
        assert_eq!(state.node(&node).unwrap().value.standing, NodeStanding::Removed, "{node}");
    }
    for lost in [1, 2].map(NodeId) {
        assert!(state.key(&state.node(&lost).unwrap().value.key).unwrap().value.revoked);
    }
    assert_eq!(state.membership().0, &alone(FOUNDER));
    assert_eq!(voter_plan(state).voters, std::collections::BTreeSet::from([FOUNDER]));
    // Nothing else changes: sites stay members, and leases and users stay the same.
    assert!(state.sites().all(|site| site.value.standing == Standing::Active));
    assert!(before.leases().eq(state.leases()) && before.users().eq(state.users()));
    // The founder has to report its crypto abilities again.
    assert_eq!((before.crypto_abilities().count(), state.crypto_abilities().count()), (2, 0));
    let hash = Directive::hash_of(&signed_order);
    let recorded =
        state.recoveries().map(|(index, directive, _)| (index, directive.hash)).collect::<Vec<_>>();
    assert_eq!(recorded, [(scenario.federation.index, hash)]);

    // Statements for the old generation are refused, and those for the new one are accepted.
    let ada = scenario.ada();
    let opening = scenario.federation.statements().statement(
        &ada.id,
        9,
        0,
        scenario.federation.clock,
        Command::OpenSession {},
    );
    let old = scenario.federation.apply(&signed(&ada, opening.to_payload()));
    assert_eq!(old, Outcome::Refused(Refusal::WrongGeneration { found: 0, current: 1 }));
    let mut anew = opening;
    anew.generation = 1;
    assert!(matches!(
        scenario.federation.apply(&signed(&ada, anew.to_payload())),
        Outcome::Accepted(_)
    ));
}

#[test]
fn statement_of_an_ended_generation_raises_no_alarm() {
    let mut scenario = Scenario::new();
    recover_alone(&mut scenario);
    let ada = scenario.ada();

    // Control: no honest leader appends a statement of a generation that has not begun.
    for (generation, alarms) in [(0, false), (2, true)] {
        let mut opening = scenario.federation.statements().statement(
            &ada.id,
            9,
            0,
            scenario.federation.clock,
            Command::OpenSession {},
        );
        opening.generation = generation;
        let applied = scenario
            .federation
            .apply_bytes(&entry(scenario.federation.clock, &signed(&ada, opening.to_payload())));

        assert_eq!(
            applied.outcome,
            Some(Outcome::Refused(Refusal::WrongGeneration { found: generation, current: 1 }))
        );
        assert_eq!(applied.alarm.is_some(), alarms, "{generation}");
    }
}

fn parallel(workload: &str) -> Command {
    apply(workload, spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None))
}

/// Returns a recovered scenario whose log has the workload `kept`, and has deleted the workload
/// `deleted`.
fn recovered_with_workloads(format: u32) -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(format);
    let ada = scenario.ada();
    scenario.federation.act(&ada, parallel("kept"));
    scenario.federation.act(&ada, parallel("deleted"));
    let cluster = scenario.active("deleted")[0].cluster.to_string();
    scenario.federation.act(&ada, Command::DeleteWorkload { name: name("deleted") });
    scenario.receipt("deleted", &cluster, 1);
    recover_alone(&mut scenario);
    scenario
}

#[test]
fn recovery_raises_all_epochs_from_format_7_on() {
    for (format, wanted) in [(6, [1, 2, 1]), (7, [1_000_001; 3])] {
        let mut scenario = recovered_with_workloads(format);
        let ada = scenario.ada();
        for (sequence, command) in
            (0..).zip([Command::OpenSession {}, parallel("deleted"), parallel("lost")])
        {
            let mut statement = scenario.federation.statements().statement(
                &ada.id,
                9,
                sequence,
                scenario.federation.clock,
                command,
            );
            statement.generation = 1;
            let outcome = scenario.federation.apply(&signed(&ada, statement.to_payload()));
            assert!(matches!(outcome, Outcome::Accepted(_)), "{outcome:?}");
        }

        let epochs = ["kept", "deleted", "lost"]
            .map(|name| (scenario.placement(name).epoch, scenario.active(name)[0].epoch));
        assert_eq!(epochs, wanted.map(|epoch| (epoch, epoch)), "format {format}");
        assert_eq!(scenario.federation.state.deleted_epoch(&workload("deleted")), Some(1));
    }
}

#[test]
fn database_keeps_the_epoch_of_its_primary() {
    let mut scene = crate::databases::Scene::current();
    recover_alone(&mut scene.scenario);
    assert_eq!((scene.log().epoch, scene.scenario.active("w")[0].epoch), (1_000_001, 1_000_001));
}

#[test]
fn lost_workload_does_not_count_as_deleted() {
    let scenario = recovered_with_workloads(1);
    let deleted = ["kept", "deleted", "lost"]
        .map(|name| scenario.federation.state.deleted_epoch(&workload(name)).is_some());
    assert_eq!(deleted, [false, true, false]);
}

#[test]
fn other_nodes_return_with_new_ids() {
    let mut scenario = Scenario::new();
    let signed_order = ordered(&scenario, recovery(&scenario, 2, &[0, 1]));
    found(&mut scenario, &signed_order, &alone(FOUNDER));

    // The site's issuing CA signs for a new key, as for every replaced node.
    let (ada, key, issuing) = (
        scenario.ada(),
        scenario.federation.ring.p256(),
        scenario.federation.founders.issuing.signer.clone(),
    );
    let binding = verbund_identity::node_binding(
        &scenario.federation.state.federation().value.id,
        &name("nord"),
        &key.key,
    );
    let address = Address { network: "x".to_owned(), host: "h".to_owned(), port: 1 };
    let add = Command::AddNode {
        site: name("nord"),
        key: key.key.clone(),
        addresses: vec![address],
        issuing_proof: Der(issuing.sign(&binding)),
        node_proof: Der(key.sign(&binding)),
    };
    assert_eq!(key.key.algorithm(), Algorithm::P256);

    let say = |scenario: &Scenario, sequence, command| {
        let mut statement = scenario.federation.statements().statement(
            &ada.id,
            9,
            sequence,
            scenario.federation.clock,
            command,
        );
        statement.generation = 1;
        signed(&ada, statement.to_payload())
    };

    let opening = say(&scenario, 0, Command::OpenSession {});
    scenario.federation.apply(&opening);
    let adding = say(&scenario, 1, add);
    assert_eq!(
        scenario.federation.apply(&adding),
        Outcome::Accepted(Accepted::Admitted { node: NodeId::mint(1, 2) })
    );
}

#[test]
fn recovery_fits_only_one_position_of_one_log() {
    let mut scenario = Scenario::new();
    let signed_order = ordered(&scenario, recovery(&scenario, 2, &[0, 1]));
    assert!(
        scenario
            .federation
            .state
            .check_founding(&signed_order, &scenario.federation.verifier)
            .is_ok(),
        "control: the recovery is valid"
    );

    // One entry later, the directive no longer fits, even if that entry changes nothing.
    let mut later = scenario.federation.state.clone();
    later.apply(
        LogId { term: 1, node: 1, index: scenario.federation.index + 1 },
        LogEntry::Blank,
        &scenario.federation.verifier,
    );
    let refused = later.check_founding(&signed_order, &scenario.federation.verifier).unwrap_err();
    assert!(matches!(refused, RecoveryError::OtherLog { .. }), "{refused}");

    // It does not fit a log with the same end and another history either.
    let mut other = recovery(&scenario, 2, &[0, 1]);
    other.ends[0].end.chain.0[0] ^= 1;
    other.ends[0].signature = Der(scenario.node(2).sign(&log_end_message(&other.ends[0].end)));
    assert!(matches!(refusal(&scenario, other), RecoveryError::OtherLog { .. }));

    // Once the recovery is carried out, no other recovery of the old generation can follow.
    found(&mut scenario, &signed_order, &alone(FOUNDER));
    let again = scenario
        .federation
        .state
        .check_founding(&signed_order, &scenario.federation.verifier)
        .unwrap_err();
    assert_eq!(again, RecoveryError::Generation { found: 0, current: 1 });
}

#[test]
fn refused_recovery_changes_nothing_and_raises_an_alarm() {
    let scenario = Scenario::new();
    let good = ordered(&scenario, recovery(&scenario, 2, &[0, 1]));
    let few = SignedDirective { signatures: good.signatures[..1].to_vec(), ..good.clone() };
    let exclusion = scenario.federation.state.exclude_site_order(&name("site-b"), "r").unwrap();
    let exclusion = directive(&scenario.federation, exclusion, None);
    let exclusion = signed_by(
        &exclusion,
        &[scenario.federation.coordinator(0), scenario.federation.coordinator(1)],
    );
    let with_learner = Membership { learners: [NodeId(2)].into(), ..alone(FOUNDER) };
    let tries = [
        (few, alone(FOUNDER)),
        (exclusion, alone(FOUNDER)),
        (good.clone(), alone(NodeId(3))),
        (good.clone(), alone(NodeId::mint(1, 2))),
        (good, with_learner),
    ];

    for (signed_order, members) in tries {
        let mut scenario = Scenario::new();
        let before = scenario.federation.state.clone();

        let applied = found(&mut scenario, &signed_order, &members);
        assert!(
            matches!(applied.outcome, Some(Outcome::Refused(Refusal::BadDirective { .. }))),
            "{applied:?}"
        );
        assert!(matches!(applied.alarm, Some(Alarm::UnauthorisedEntry { .. })));
        assert!(applied.events.is_empty());
        assert_eq!(scenario.federation.state.head().state, before.head().state);
        assert_eq!(scenario.federation.state.membership(), before.membership());
    }
}

#[test]
fn every_voter_must_answer_or_be_named_absent() {
    let scenario = Scenario::new();
    assert_eq!(
        refusal(&scenario, recovery(&scenario, 2, &[0])),
        RecoveryError::VoterNotNamed { node: NodeId(2) }
    );
    // Two of three answer, so there is nothing to recover.
    let mut two = recovery(&scenario, 2, &[0]);
    two.ends.push(end(&scenario, 1));
    assert_eq!(refusal(&scenario, two), RecoveryError::QuorumStands { have: 2, voters: 3 });
}

#[test]
fn recovery_requires_half_of_the_sites_to_be_absent() {
    // The survivor is the only voter, but after a restart it would never get an answer from the
    // other two sites.
    let mut scenario = Scenario::new();
    scenario.federation.members(&[&[NodeId(3)]], &[NodeId(1), NodeId(2)]);
    let signed_order = ordered(&scenario, recovery(&scenario, 2, &[0, 1]));
    assert!(
        scenario
            .federation
            .state
            .check_founding(&signed_order, &scenario.federation.verifier)
            .is_ok()
    );
    // One of three sites is less than half of them.
    let stands = RecoveryError::QuorumStands { have: 1, voters: 1 };
    assert_eq!(refusal(&scenario, recovery(&scenario, 2, &[0])), stands);
    assert_eq!(refusal(&scenario, recovery(&scenario, 2, &[])), stands);
}

#[test]
fn only_active_members_can_sign_a_log_end() {
    let mut scenario = Scenario::new();
    let good = recovery(&scenario, 2, &[0, 1]);
    let with = |signed: SignedLogEnd| Recovery {
        ends: vec![good.ends[0].clone(), signed],
        ..good.clone()
    };

    // Node 2's log end, signed by node 1.
    let mut forged = end(&scenario, 1);
    forged.signature = Der(scenario.node(0).sign(&log_end_message(&forged.end)));
    let absent_one =
        |recovery: Recovery| Recovery { absent: recovery.absent[..1].to_vec(), ..recovery };
    let refused = refusal(&scenario, absent_one(with(forged)));
    assert_eq!(refused, RecoveryError::NotSigned { node: NodeId(2) });

    // The log end of an unknown node, and one that names the wrong site.
    let mut stranger = end(&scenario, 1);
    stranger.end.node = NodeId(9);
    assert!(matches!(
        refusal(&scenario, with(stranger)),
        RecoveryError::NoMember { node: NodeId(9), .. }
    ));
    let mut elsewhere = end(&scenario, 1);
    elsewhere.end.site = name("nord");
    assert!(matches!(
        refusal(&scenario, absent_one(with(elsewhere))),
        RecoveryError::NoMember { .. }
    ));

    // An excluded node's answer never counts, however long its log is.
    let order = scenario.federation.state.exclude_site_order(&name("site-b"), "r").unwrap();
    let exclusion = directive(&scenario.federation, order, None);
    let exclusion = signed_by(
        &exclusion,
        &[scenario.federation.coordinator(0), scenario.federation.coordinator(1)],
    );
    let by = scenario.node(0);
    let theirs = end(&scenario, 1);
    scenario.federation.act(&by, Command::RecordDirective { directive: exclusion });
    let mut with_excluded = recovery(&scenario, 2, &[0]);
    with_excluded.ends.push(theirs);
    assert!(matches!(
        refusal(&scenario, with_excluded),
        RecoveryError::Excluded { node: NodeId(2), .. }
    ));
}

#[test]
fn exclusion_can_be_recorded_after_the_recovery() {
    let mut scenario = Scenario::new();
    let order = scenario.federation.state.exclude_site_order(&name("site-b"), "r").unwrap();
    let exclusion = directive(&scenario.federation, order, None);
    let exclusion = signed_by(
        &exclusion,
        &[scenario.federation.coordinator(0), scenario.federation.coordinator(1)],
    );

    // The quorum was lost before the exclusion was recorded, so the recovery has the next number.
    let after = Some((1, Directive::hash_of(&exclusion)));
    let order = DirectiveAction::Recover(recovery(&scenario, 2, &[0, 1]));
    let second = directive(&scenario.federation, order, after);
    let second = signed_by(
        &second,
        &[scenario.federation.coordinator(0), scenario.federation.coordinator(1)],
    );

    let applied = found(&mut scenario, &second, &alone(FOUNDER));
    assert!(
        matches!(applied.outcome, Some(Outcome::Accepted(_))) && applied.alarm.is_none(),
        "{applied:?}"
    );

    let founder = scenario.node(2);
    let say = |scenario: &Scenario, sequence, command| {
        let mut statement = scenario.federation.statements().statement(
            &founder.id,
            9,
            sequence,
            scenario.federation.clock,
            command,
        );
        statement.generation = 1;
        signed(&founder, statement.to_payload())
    };
    let opening = say(&scenario, 0, Command::OpenSession {});
    scenario.federation.apply(&opening);

    let recording = say(&scenario, 1, Command::RecordDirective { directive: exclusion });
    let outcome = scenario.federation.apply(&recording);
    assert!(matches!(outcome, Outcome::Accepted(_)), "{outcome:?}");
    assert!(scenario.federation.state.is_excluded_site(&name("site-b")));
}

#[test]
fn recovery_bytes_are_unchanged() {
    let founders = founders();
    let mut state = State::from_genesis(&founders.genesis(2).to_bytes()).unwrap();
    let (survivor, lost) = (NodeId(1), NodeId(9));
    let two = Membership { configs: vec![[survivor, lost].into()], learners: [].into() };
    state.apply(
        LogId { term: 3, node: 1, index: 0 },
        LogEntry::Membership { membership: &two, basis: 0 },
        &PureVerifier,
    );
    let last = LogId { term: 3, node: 1, index: 1 };
    state.apply(last, LogEntry::Blank, &PureVerifier);

    let (federation, head) = (state.federation().value.clone(), state.head());
    let end = LogEnd {
        federation: federation.id,
        generation: 0,
        site: name("nord"),
        node: survivor,
        term: last.term,
        leader: NodeId(last.node),
        index: last.index,
        chain: head.chain,
        state: head.state,
        at: 7,
    };
    let signature = Der(founders.node.sign(&log_end_message(&end)));
    let absent = AbsentNode {
        node: lost,
        site: name("west"),
        absence: Absence::ForkRiskAccepted,
        seen: Some(4),
    };

    let directive = Directive {
        v: 1,
        federation: federation.id,
        generation: 0,
        number: 1,
        predecessor: federation.id.0,
        coordinator_set_version: federation.coordinators.version,
        issued: 8,
        order: DirectiveAction::Recover(Recovery {
            survivor,
            ends: vec![SignedLogEnd { end, signature }],
            absent: vec![absent],
            reason: "abgebrannt".to_owned(),
        }),
        accept_quorum_loss: true,
    };
    let ordered = signed_by(&directive, &founders.coordinators[..2]);

    let at = LogId { term: 4, node: FOUNDER.0, index: 2 };
    let entry = LogEntry::Founding { membership: &alone(FOUNDER), directive: &ordered };
    let applied = state.apply(at, entry, &PureVerifier);
    assert!(matches!(applied.outcome, Some(Outcome::Accepted(_))), "{applied:?}");

    let head = state.head();
    let head = [head.index.to_be_bytes().as_slice(), &head.chain.0, &head.state.0].concat();
    golden("recovery-record.hex", &[applied.record.to_bytes()]);
    golden("recovery-head.hex", &[head]);
    golden("recovery-snapshot.hex", &state.records().collect::<Vec<_>>());
}
