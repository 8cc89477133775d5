//! Exclusion and suspension, and the way back for an excluded member.

mod workloads;

use std::collections::BTreeSet;

use verbund_identity::Directive;
use verbund_machine::{Alarm, Membership, voter_plan};
use verbund_model::resource::{
    Action, Cause, CopyRole, DirectiveAction, DirectiveSignature, FailoverAuthority, FenceLevel,
    InvitationUse, Mode, NodeStanding, SignedDirective, Standby, Standing, UserRole, Waiting,
};
use verbund_model::{Accepted, Command, Hash, NodeId, Outcome, Phrase, Refusal};
use verbund_planner::Protection;

use crate::federation::Federation;
use crate::scenario::{Scenario, apply, ended, requirements, spec, workload};
use crate::support::build::{document, entry, name, proofs, signed};
use crate::support::keys::Signer;

use CopyRole::{Active, Standby as Reserved, Stopping};

/// Returns the order that excludes a site, as the state composes it.
pub fn site_order(federation: &Federation, site: &str) -> DirectiveAction {
    federation.state.exclude_site_order(&name(site), "Schlüssel entwendet").unwrap()
}

pub fn organisation_order(federation: &Federation, organisation: &str) -> DirectiveAction {
    federation
        .state
        .exclude_organisation_order(&name(organisation), "Schlüssel entwendet", 100)
        .unwrap()
}

/// Returns the first directive, or one that follows `after`.
pub fn directive(
    federation: &Federation,
    order: DirectiveAction,
    after: Option<(u64, Hash)>,
) -> Directive {
    let found = &federation.state.federation().value;
    let (number, predecessor) = after.map_or((1, found.id.0), |(number, hash)| (number + 1, hash));
    Directive {
        v: 1,
        federation: found.id,
        generation: found.generation,
        number,
        predecessor,
        coordinator_set_version: found.coordinators.version,
        issued: federation.clock,
        order,
        accept_quorum_loss: false,
    }
}

pub fn signed_by(directive: &Directive, signers: &[Signer]) -> SignedDirective {
    let payload = directive.to_payload();
    let message = Directive::message(&payload);
    let sign = |signer: &Signer| DirectiveSignature {
        key: signer.id,
        signature: verbund_model::resource::Der(signer.sign(&message)),
    };
    SignedDirective {
        signatures: signers.iter().map(sign).collect(),
        payload: verbund_model::resource::Der(payload),
    }
}

/// Returns the command that records a directive, signed by two coordinators.
pub fn record(federation: &Federation, directive: &Directive) -> Command {
    let signers = [federation.coordinator(0), federation.coordinator(2)];
    Command::RecordDirective { directive: signed_by(directive, &signers) }
}

pub fn exclude(scenario: &mut Scenario, order: DirectiveAction) -> Hash {
    let directive = directive(&scenario.federation, order, None);
    let command = record(&scenario.federation, &directive);
    let by = scenario.node(0);
    scenario.federation.act(&by, command);
    verbund_identity::sha256(&directive.to_payload())
}

/// Records the exclusion of an unknown site.
pub fn exclude_unknown_site(scenario: &mut Scenario) {
    let reason = "nie dagewesen".to_owned();
    exclude(
        scenario,
        DirectiveAction::ExcludeSite {
            site: name("geist"),
            nodes: [].into(),
            keys: [].into(),
            reason,
        },
    );
}

/// Opens a session while that is still possible.
fn open_session(scenario: &mut Scenario, signer: &Signer) {
    scenario.federation.statement(signer, Command::OpenSession {});
}

fn bad(refusal: &Refusal, part: &str) {
    let Refusal::BadDirective { reason } = refusal else { panic!("{refusal:?}") };
    assert!(reason.to_string().contains(part), "{reason}");
}

fn excluded(refusal: &Refusal, wanted: &str) {
    let Refusal::Excluded { what } = refusal else { panic!("{refusal:?}") };
    assert!(what.to_string().contains(wanted), "{what}");
}

fn conflict(refusal: &Refusal, part: &str) {
    let Refusal::Conflict { what } = refusal else { panic!("{refusal:?}") };
    assert!(what.to_string().contains(part), "{what}");
}

fn members(configs: &[&[u64]]) -> Membership {
    let set = |ids: &&[u64]| ids.iter().map(|id| NodeId(*id)).collect();
    Membership { configs: configs.iter().map(set).collect(), learners: BTreeSet::new() }
}

#[test]
fn exclusion_ends_a_sites_membership() {
    let mut scenario = Scenario::new();
    let order = site_order(&scenario.federation, "site-b");

    let hash = exclude(&mut scenario, order.clone());

    let state = &scenario.federation.state;
    assert_eq!(state.site(&name("site-b")).unwrap().value.standing, Standing::Excluded);
    assert_eq!(state.node(&NodeId(2)).unwrap().value.standing, NodeStanding::Removed);
    for key in order.keys() {
        assert!(state.is_excluded_key(&key));
        assert!(state.key(&key).is_none_or(|key| key.value.revoked), "{key}");
    }
    assert_eq!(order.keys().len(), 5, "keys of root, issuing CA, sealing, node and agent");
    assert!(state.is_excluded_site(&name("site-b")) && state.is_excluded_node(NodeId(2)));
    assert!(!state.is_excluded_organisation(&name("b")), "the site's organisation must stay");

    let recorded = &state.directive(&hash).unwrap().value;
    assert_eq!((recorded.number, &recorded.order, recorded.beside), (1, &order, None));
    let mut distrust = verbund_identity::directive::Distrust::default();
    distrust.add(&order);
    assert_eq!(state.distrust(), distrust, "the state must distrust exactly what the order names");

    // Other members are not affected.
    assert_eq!(state.organisation(&name("b")).unwrap().value.standing, Standing::Active);
    assert_eq!(state.node(&NodeId(3)).unwrap().value.standing, NodeStanding::Active);
}

#[test]
fn excluded_voter_is_voted_out() {
    let mut scenario = Scenario::new();
    let now = scenario.federation.state.membership().0.clone();
    assert_eq!(now.configs, members(&[&[1, 2, 3]]).configs);
    let before = scenario.federation.index;

    let order = site_order(&scenario.federation, "site-b");
    exclude(&mut scenario, order);

    let (state, basis) = (&scenario.federation.state, scenario.federation.index);
    assert_eq!(
        voter_plan(state).voters,
        BTreeSet::from([NodeId(1)]),
        "two remaining organisations must have one voter"
    );

    // A follower accepts the planned change, but no change that keeps the excluded node.
    let joint = members(&[&[1, 2, 3], &[1]]);
    assert_eq!(state.vet_membership(&now, &joint, basis), Ok(()));
    assert_eq!(state.vet_membership(&joint, &members(&[&[1]]), basis), Ok(()));
    for wrong in [members(&[&[1, 2, 3], &[1, 2]]), members(&[&[1, 2, 3], &[2]])] {
        assert!(state.vet_membership(&now, &wrong, basis).is_err(), "{wrong:?}");
    }
    let back = Membership { learners: [NodeId(2)].into(), ..members(&[&[1]]) };
    assert!(
        state.vet_membership(&members(&[&[1]]), &back, basis).is_err(),
        "an excluded node must not be a learner"
    );
    assert_eq!(state.voter_target(before).unwrap().len(), 3);
}

#[test]
fn directive_needs_signatures_of_m_coordinators() {
    let mut scenario = Scenario::new();
    let node = scenario.node(0);
    let order = site_order(&scenario.federation, "site-b");
    let good = directive(&scenario.federation, order, None);
    let coordinators: Vec<Signer> = (0..3).map(|n| scenario.federation.coordinator(n)).collect();
    let brought = |directive: SignedDirective| Command::RecordDirective { directive };
    let tried = |scenario: &mut Scenario, signed: SignedDirective, part: &str| {
        let (refusal, alarm) = scenario.refused_with(&node, brought(signed));
        bad(&refusal, part);
        assert!(matches!(alarm, Some(Alarm::FalseCause { .. })), "{alarm:?}");
    };

    tried(
        &mut scenario,
        signed_by(&good, &coordinators[..1]),
        "1 coordinators signed the directive, and 2 must",
    );
    tried(&mut scenario, signed_by(&good, &[]), "0 coordinators");
    let twice = [coordinators[1].clone(), coordinators[1].clone()];
    tried(&mut scenario, signed_by(&good, &twice), "stands twice");
    let stranger = [coordinators[0].clone(), scenario.federation.founders.sealing.clone()];
    tried(&mut scenario, signed_by(&good, &stranger), "is no coordinator's");
    let user = [coordinators[0].clone(), scenario.federation.ada()];
    tried(&mut scenario, signed_by(&good, &user), "is no coordinator's");

    let mut forged = signed_by(&good, &coordinators[..2]);
    forged.signatures[1].signature.0[60] ^= 1;
    tried(&mut scenario, forged, "is not one of coordinator");
    let mut moved = signed_by(&good, &coordinators[..2]);
    moved.payload = signed_by(&Directive { issued: 1, ..good.clone() }, &[]).payload;
    tried(&mut scenario, moved, "is not one of coordinator");

    let of_coordinator = DirectiveAction::ExcludeSite {
        site: name("site-b"),
        nodes: [].into(),
        keys: [coordinators[2].id].into(),
        reason: "r".to_owned(),
    };
    let names = directive(&scenario.federation, of_coordinator, None);
    tried(&mut scenario, signed_by(&names, &coordinators[..2]), "of a coordinator");

    // Control: two coordinators are enough.
    scenario.federation.act(&node, brought(signed_by(&good, &coordinators[..2])));
}

#[test]
fn directive_is_bound_to_federation_generation_and_coordinators() {
    let mut scenario = Scenario::new();
    let node = scenario.node(0);
    let order = site_order(&scenario.federation, "site-b");
    let good = directive(&scenario.federation, order, None);
    let tried = |scenario: &mut Scenario, directive: &Directive| {
        let command = record(&scenario.federation, directive);
        scenario.refused_with(&node, command)
    };

    let found = verbund_model::FederationId(Hash([7; 32]));
    let other = Directive { federation: found, predecessor: found.0, ..good.clone() };
    assert_eq!(tried(&mut scenario, &other).0, Refusal::WrongFederation { found });

    let (refusal, alarm) = tried(&mut scenario, &Directive { generation: 1, ..good.clone() });
    assert_eq!(refusal, Refusal::WrongGeneration { found: 1, current: 0 });
    assert!(alarm.is_some(), "no honest node submits a directive of a later generation");

    // A recovery is only valid in its own kind of entry, never in a command.
    let recovery = crate::recoveries::recovery(&scenario, 2, &[0, 1]);
    let (refusal, _) = tried(
        &mut scenario,
        &Directive { order: DirectiveAction::Recover(recovery), ..good.clone() },
    );
    assert!(matches!(refusal, Refusal::NotEnabled { .. }), "{refusal:?}");

    let later = Directive { coordinator_set_version: 2, ..good.clone() };
    bad(
        &tried(&mut scenario, &later).0,
        "version 2 of the set of coordinators, but version 1 is in force",
    );

    // Once the coordinators are replaced, a directive of the former ones is refused although all
    // signatures are valid.
    let mut keys: Vec<_> = (0..3).map(|n| scenario.federation.coordinator(n).key).collect();
    let fresh = scenario.federation.ring.p384();
    keys[2] = fresh.key;
    let propose = Command::Propose { action: Action::SetCoordinators { keys, threshold: 2 } };
    let (first, second) = (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    let Accepted::Waiting { subject, .. } = scenario.federation.act(&first, propose) else {
        panic!("the proposal is not waiting")
    };
    scenario.federation.act(&second, Command::Approve { subject });

    let (refusal, alarm) = tried(&mut scenario, &good);
    bad(&refusal, "version 1 of the set of coordinators, but version 2 is in force");
    assert_eq!(alarm, None, "an honest node may submit an outdated directive");

    let signers = [first, second];
    let anew = signed_by(&later, &signers);
    scenario.federation.act(&node, Command::RecordDirective { directive: anew });
}

#[test]
fn only_nodes_and_coordinators_submit_directives() {
    let mut scenario = Scenario::new();
    let order = site_order(&scenario.federation, "site-b");
    let first = directive(&scenario.federation, order, None);
    let command = record(&scenario.federation, &first);
    let invitation = scenario.federation.invitation("west", "b");

    for author in [scenario.ada(), scenario.chefs[1].clone(), scenario.agent("c-nord"), invitation]
    {
        let refusal = scenario.refused_everywhere(&author, command.clone());
        assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
    }

    let coordinator = scenario.federation.coordinator(1);
    let version = match scenario.federation.act(&coordinator, command.clone()) {
        Accepted::Changed { version } => version,
        other => panic!("{other:?}"),
    };

    // Submitting the directive again changes nothing, no matter which signatures it has.
    let all: Vec<Signer> = (0..3).map(|n| scenario.federation.coordinator(n)).collect();
    let again = Command::RecordDirective { directive: signed_by(&first, &all) };
    for command in [command, again] {
        let node = scenario.node(2);
        assert_eq!(scenario.federation.act(&node, command), Accepted::Unchanged { version });
    }
    assert_eq!(scenario.federation.state.directives().count(), 1);
}

#[test]
fn both_forked_exclusions_stay_in_force() {
    let mut scenario = Scenario::new();
    scenario.federation.organisation("d");
    scenario.federation.site("site-d", "d", "DE-SN");
    let node = scenario.node(0);
    let (b, c) =
        (site_order(&scenario.federation, "site-b"), site_order(&scenario.federation, "site-c"));
    let (first, second) =
        (directive(&scenario.federation, b, None), directive(&scenario.federation, c, None));
    let hash = |directive: &Directive| verbund_identity::sha256(&directive.to_payload());

    // A directive has to wait until the one before it is recorded.
    let d = site_order(&scenario.federation, "site-d");
    let third = directive(&scenario.federation, d, Some((1, hash(&second))));
    let command = record(&scenario.federation, &third);
    let (refusal, alarm) = scenario.refused_with(&node, command.clone());
    conflict(&refusal, "directive 2 follows");
    assert_eq!(alarm, None, "an honest node may submit directives out of order");

    let record_first = record(&scenario.federation, &first);
    scenario.federation.act(&node, record_first);

    // This is the second directive with number 1. Both stay in force, and an alarm is raised.
    let command_second = record(&scenario.federation, &second);
    let statement = scenario.federation.statement(&node, command_second);
    let bytes = entry(scenario.federation.clock, &signed(&node, statement.to_payload()));
    let applied = scenario.federation.apply_bytes(&bytes);
    assert!(matches!(applied.outcome, Some(Outcome::Accepted(_))), "{:?}", applied.outcome);
    let at = applied.record.at;
    assert_eq!(applied.alarm, Some(Alarm::ForkedDirectives { at, number: 1 }));

    let state = &scenario.federation.state;
    assert!(state.is_excluded_site(&name("site-b")) && state.is_excluded_site(&name("site-c")));
    assert_eq!(state.directive(&hash(&second)).unwrap().value.beside, Some(hash(&first)));

    // Directives can follow on both branches, so no exclusion is lost.
    scenario.federation.act(&node, command);
    assert!(scenario.federation.state.is_excluded_site(&name("site-d")));

    // A directive is refused if its number does not follow its predecessor's.
    let far = directive(&scenario.federation, third.order.clone(), Some((7, hash(&first))));
    let far = record(&scenario.federation, &far);
    conflict(&scenario.refused_everywhere(&node, far), "directive 8 follows one with the number 1");
}

#[test]
fn entries_of_an_excluded_site_are_refused() {
    let mut scenario = Scenario::new();
    let (node, agent) = (scenario.node(1), scenario.agent("c-site-b"));
    open_session(&mut scenario, &node);
    let order = site_order(&scenario.federation, "site-b");
    exclude(&mut scenario, order);

    // The excluded node may be the leader and append its own entries. They are refused without an
    // alarm, because an honest leader might not have applied the exclusion yet.
    let replan = Command::Replan { workload: workload("w") };
    let start = Command::RegisterStart { cluster: name("c-site-b") };
    for (author, command) in [(node, replan), (agent, start)] {
        let (refusal, alarm) = scenario.refused_with(&author, command);
        assert_eq!(refusal, Refusal::KeyRevoked { key: author.id });
        assert_eq!(alarm, None);
    }

    // The site's operator may still be an active member, but the site's resources can no longer be
    // changed.
    let chef = scenario.chefs[1].clone();
    let cordon = Command::CordonCluster { name: name("c-site-b"), cordoned: true };
    excluded(&scenario.refused_everywhere(&chef, cordon), "site site-b");
    let update = Command::UpdateSite { site: name("site-b"), land: name("DE-BY") };
    excluded(&scenario.refused_everywhere(&chef, update), "site site-b");

    let coordinator = scenario.federation.coordinator(0);
    for command in [
        Command::SuspendSite { name: name("site-b") },
        Command::ResumeSite { name: name("site-b") },
    ] {
        excluded(&scenario.refused_everywhere(&coordinator, command), "site site-b");
    }

    // An excluded voter's statement does not count. So these two of three voters are not a
    // majority.
    let command = scenario.verdict(&ended("c-site-b", 1), &[0, 1]);
    let by = scenario.node(0);
    let refusal = scenario.refused_everywhere(&by, command);
    assert!(
        matches!(refusal, Refusal::KeyRevoked { .. } | Refusal::Conflict { .. }),
        "{refusal:?}"
    );
}

#[test]
fn excluded_names_and_keys_cannot_return() {
    let mut scenario = Scenario::new();
    // One invitation is open, and one was used and waits for approvals. Neither counts after the
    // exclusion.
    let open = scenario.federation.invitation("site-x", "c");
    let waiting = scenario.federation.ask("site-y", "c", "DE-BY");
    let asking = scenario.federation.ask("site-b2", "b", "DE-HH");

    let order = organisation_order(&scenario.federation, "c");
    exclude(&mut scenario, order);
    assert_eq!(
        scenario.federation.state.invitation(&open.id).unwrap().value.used,
        InvitationUse::Revoked
    );

    let coordinator = scenario.federation.coordinator(0);
    scenario.federation.act(&coordinator, Command::Approve { subject: waiting.hash });
    let other = scenario.federation.coordinator(1);
    excluded(
        &scenario.refused_everywhere(&other, Command::Approve { subject: waiting.hash }),
        "organisation c",
    );

    let invite = |scenario: &mut Scenario, site: &str, organisation: &str, key| Command::Invite {
        key,
        site: name(site),
        organisation: name(organisation),
        expires: scenario.federation.clock + 3_600_000,
    };

    // The old names are refused.
    let key = scenario.federation.ring.p256().key;
    let command = invite(&mut scenario, "site-c", "b", key.clone());
    excluded(&scenario.refused_everywhere(&coordinator, command), "site site-c");
    let command = invite(&mut scenario, "site-z", "c", key.clone());
    excluded(&scenario.refused_everywhere(&coordinator, command), "organisation c");
    let command = Command::CreateOrganisation {
        name: name("c"),
        display_name: "C".to_owned(),
        roles: crate::support::build::ALL_ROLES.into(),
        administrator: name("chef"),
        administrator_key: key.clone(),
    };
    excluded(&scenario.refused_everywhere(&coordinator, command), "organisation c");

    // The old keys of a node, a user and an agent are refused under new names.
    for old in [scenario.node(2).key, scenario.chefs[2].key.clone(), scenario.agent("c-site-c").key]
    {
        let command = invite(&mut scenario, "site-z", "b", old);
        excluded(&scenario.refused_everywhere(&coordinator, command), "key ");
    }

    // The old sealing key is refused in a request with a new name.
    let old = scenario.federation.state.site(&name("site-c")).unwrap().value.clone();
    let id = scenario.federation.state.federation().value.id;
    let invitation = scenario.federation.invitation("site-z", "b");
    let (mut request, node, issuing) = scenario.federation.request("site-z", "b", "DE-HH");
    request.sealing_key = old.sealing_key;
    let with = proofs(&id, &invitation.id, &request, &node, &issuing);
    let command = Command::RequestAdmission { request, proofs: with };
    excluded(&scenario.refused_everywhere(&invitation, command), "key ");

    // With a new name and new keys, a site joins like any other.
    let node = scenario.federation.admit(&asking);
    assert_eq!(node, NodeId(4), "node ids must not be reused");
}

#[test]
fn exclusion_covers_sub_organisations_and_offerings() {
    let mut scenario = Scenario::new();
    let chef = scenario.chefs[1].clone();
    for role in [UserRole::CloudServiceAnbieter, UserRole::Softwarebetreiber] {
        scenario.federation.bind(&chef, "b", "chef", role, &[]);
    }

    let offer = |name_of: &str, of: &str| Command::ApplyCatalogueEntry {
        name: name(name_of),
        organisation: name(of),
        schema_version: 1,
        document: document("{}"),
    };
    scenario.federation.act(&chef, offer("dienst-b", "b"));
    let ada = scenario.ada();
    scenario.federation.bind(&ada, "kost", "ada", UserRole::CloudServiceAnbieter, &[]);
    scenario.federation.act(&ada, offer("dienst-kost", "kost"));

    let below = scenario.federation.ring.p256();
    let sub = Command::CreateSubOrganisation {
        parent: name("b"),
        name: name("b-sub"),
        display_name: "Eigenbetrieb".to_owned(),
        roles: crate::support::build::ALL_ROLES.into(),
        administrator: name("sub"),
        administrator_key: below.key.clone(),
    };
    scenario.federation.act(&chef, sub);

    let mut own = requirements();
    own.sites = [name("nord")].into();
    let own = verbund_model::resource::WorkloadSpec {
        requirements: own,
        ..spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None)
    };
    let command = Command::ApplyWorkload {
        name: workload("theirs"),
        organisation: name("b"),
        customer: None,
        spec: own,
        expect: None,
        emergency: None,
    };
    scenario.federation.act(&chef, command);
    open_session(&mut scenario, &below);

    let order = organisation_order(&scenario.federation, "b");
    assert_eq!(order.organisations().len(), 2);
    let told = scenario.federation.state.impact(&order, scenario.federation.clock);
    assert_eq!(told.offerings, [name("dienst-b")].into());
    assert_eq!(told.orphaned, [workload("theirs")].into());
    assert_eq!(told.users, ["b.chef".to_owned(), "b-sub.sub".to_owned()].into());
    assert!(told.unnamed.is_empty() && told.strays.is_empty(), "{told:?}");

    exclude(&mut scenario, order);

    let state = &scenario.federation.state;
    for organisation in ["b", "b-sub"] {
        assert_eq!(
            state.organisation(&name(organisation)).unwrap().value.standing,
            Standing::Excluded
        );
    }
    assert_eq!(
        state.catalogue().map(|entry| entry.value.name.to_string()).collect::<Vec<_>>(),
        ["dienst-kost"]
    );
    for author in [&chef, &below] {
        let refusal = scenario.refused_everywhere(author, offer("neu", "b"));
        assert_eq!(refusal, Refusal::KeyRevoked { key: author.id });
    }

    let coordinator = scenario.federation.coordinator(0);
    for command in [
        Command::ResumeOrganisation { name: name("b") },
        Command::SuspendOrganisation { name: name("b") },
    ] {
        excluded(&scenario.refused_everywhere(&coordinator, command), "organisation b");
    }

    // Its workload keeps running until a coordinator deletes it.
    assert_eq!(scenario.copies("theirs"), [("c-nord".to_owned(), Active, 1)]);
    let delete = Command::DeleteWorkload { name: workload("theirs") };
    assert!(matches!(
        scenario.refused_everywhere(&ada, delete.clone()),
        Refusal::NotAuthorised { .. }
    ));
    scenario.federation.act(&coordinator, delete);
    assert_eq!(scenario.copies("theirs"), [("c-nord".to_owned(), Stopping, 1)]);
}

#[test]
fn exclusion_covers_keys_missing_in_the_order() {
    let mut scenario = Scenario::new();
    let DirectiveAction::ExcludeOrganisation { organisation, below, reason, .. } =
        organisation_order(&scenario.federation, "b")
    else {
        panic!("not an exclusion of an organisation")
    };
    let (sites, keys) = (vec![], [].into());
    let order = DirectiveAction::ExcludeOrganisation { organisation, below, sites, keys, reason };
    let told = scenario.federation.state.impact(&order, scenario.federation.clock);
    assert_eq!(told.unnamed, told.keys, "the order must name none of the keys");
    let node = scenario.node(1);
    open_session(&mut scenario, &node);
    exclude(&mut scenario, order);
    for author in [scenario.chefs[1].clone(), node, scenario.agent("c-site-b")] {
        let refusal = scenario.refused_everywhere(&author, Command::OpenSession {});
        assert_eq!(refusal, Refusal::KeyRevoked { key: author.id });
    }
    assert!(scenario.federation.state.is_excluded_site(&name("site-b")));
}

#[test]
fn last_voter_cannot_be_excluded() {
    let mut federation = Federation::new();
    let node = federation.founders.node.clone();
    let order = site_order(&federation, "nord");
    let told = federation.state.impact(&order, federation.clock);
    assert!(!told.possible && !told.quorum.survives && told.quorum.after.is_empty());
    let command = directive(&federation, order, None);
    let command = record(&federation, &command);
    conflict(&federation.refused(&node, command), "no node that can vote would be left");
}

#[test]
fn preview_shows_the_effect_on_the_quorum() {
    let mut scenario = Scenario::new();
    let one = site_order(&scenario.federation, "site-b");
    let told = scenario.federation.state.impact(&one, scenario.federation.clock);
    let set = |ids: &[u64]| ids.iter().map(|id| NodeId(*id)).collect::<BTreeSet<_>>();
    assert_eq!(told.quorum.now, set(&[1, 2, 3]));
    assert_eq!((told.quorum.left.clone(), told.quorum.needed), (set(&[1, 3]), 2));
    assert!(told.quorum.survives && told.possible);
    assert_eq!(told.quorum.after, set(&[1]));
    // If another site is lost as well, the exclusion would end the quorum.
    scenario.find(&crate::scenario::unreachable("site-c", 0));
    let told = scenario.federation.state.impact(&one, scenario.federation.clock);
    assert_eq!(told.quorum.left, set(&[1]));
    assert!(!told.quorum.survives);
}

/// Such nodes and keys were probably named by mistake.
#[test]
fn preview_lists_nodes_and_keys_that_the_excluded_site_does_not_own() {
    let scenario = Scenario::new();
    let one = site_order(&scenario.federation, "site-b");
    let DirectiveAction::ExcludeSite { site, mut nodes, mut keys, reason } = one else {
        panic!("not an exclusion of a site")
    };
    nodes.insert(NodeId(3));
    keys.insert(scenario.node(2).id);
    let wrong = DirectiveAction::ExcludeSite { site, nodes, keys, reason };
    let strays = scenario.federation.state.impact(&wrong, scenario.federation.clock).strays;
    let wanted = ["node 0.3".to_owned(), format!("key {}", scenario.node(2).id)];
    assert_eq!(strays, wanted.into());
}

#[test]
fn unreadable_directive_is_refused_with_our_own_text() {
    let mut scenario = Scenario::new();
    let node = scenario.node(0);
    let order = site_order(&scenario.federation, "site-b");
    let good = directive(&scenario.federation, order, None);
    let coordinators = [scenario.federation.coordinator(0), scenario.federation.coordinator(1)];
    let mut broken = signed_by(&good, &coordinators);
    broken.payload.0.pop();
    let (refusal, _) = scenario.refused_with(&node, Command::RecordDirective { directive: broken });
    let reason = "the payload is not JSON of its schema".to_owned();
    assert_eq!(
        refusal,
        Refusal::Invalid { field: "directive".to_owned(), reason: Phrase::Text(reason) }
    );
    let zero = Directive { number: 0, ..good.clone() };
    let zero = record(&scenario.federation, &zero);
    assert!(matches!(scenario.refused_everywhere(&node, zero), Refusal::Invalid { .. }));
    let mut many = signed_by(&good, &coordinators);
    many.signatures = vec![many.signatures[0].clone(); 26];
    let (refusal, _) = scenario.refused_with(&node, Command::RecordDirective { directive: many });
    assert!(matches!(refusal, Refusal::Invalid { .. }), "{refusal:?}");
}
