//! Coordinators appoint an administrator for an organisation.

use verbund_model::resource::{Action, KeyOwner, RoleBinding, UserRole};
use verbund_model::{Accepted, Command, Hash, Outcome, Refusal};

use crate::exclusions::{exclude, organisation_order};
use crate::scenario::Scenario;
use crate::support::build::{entry, name, signed};
use crate::support::keys::Signer;

/// Returns a federation with the organisation `b`, whose only administrator is `chef`.
fn scenario() -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    scenario
}

fn appoint(user: &str, key: &Signer) -> Command {
    let action = Action::AppointAdministrator {
        organisation: name("b"),
        user: name(user),
        key: key.key.clone(),
    };
    Command::Propose { action }
}

fn propose(scenario: &mut Scenario, user: &str, key: &Signer) -> Hash {
    let coordinator = scenario.federation.coordinator(0);
    match scenario.federation.act(&coordinator, appoint(user, key)) {
        Accepted::Waiting { subject, have: 1, need: 2 } => subject,
        other => panic!("{other:?}"),
    }
}

fn approve(scenario: &mut Scenario, subject: Hash) -> Outcome {
    let second = scenario.federation.coordinator(1);
    scenario.federation.try_to(&second, Command::Approve { subject })
}

/// Appoints the user with the approval of two coordinators.
fn appointed(scenario: &mut Scenario, user: &str) -> Signer {
    let key = scenario.federation.ring.p256();
    let subject = propose(scenario, user, &key);
    assert!(matches!(approve(scenario, subject), Outcome::Accepted(Accepted::Changed { .. })));
    key
}

fn administrators(scenario: &Scenario) -> Vec<String> {
    let bindings = scenario.federation.state.role_bindings().map(|held| &held.value);
    let of_b = |binding: &&RoleBinding| {
        binding.organisation == name("b") && binding.role == UserRole::Administrator
    };
    bindings.filter(of_b).map(|binding| binding.user.to_string()).collect()
}

fn create_user(user: &str, key: &Signer) -> Command {
    Command::CreateUser { organisation: name("b"), user: name(user), key: key.key.clone() }
}

#[test]
fn appointed_user_administers_the_organisation() {
    let mut scenario = scenario();
    let key = scenario.federation.ring.p256();
    let subject = propose(&mut scenario, "neu", &key);
    assert_eq!(administrators(&scenario), ["chef"], "one coordinator is not enough");
    approve(&mut scenario, subject);
    assert_eq!(administrators(&scenario), ["chef", "neu"]);
    let other = scenario.federation.ring.p256();
    scenario.federation.act(&key, create_user("dritte", &other));
}

#[test]
fn existing_administrator_gets_another_key() {
    let mut scenario = scenario();
    let key = appointed(&mut scenario, "chef");
    let owner = &scenario.federation.state.key(&key.id).unwrap().value.owner;
    assert_eq!(*owner, KeyOwner::User { organisation: name("b"), user: name("chef") });
    // The lost key stays valid until a user of the organisation revokes it.
    let lost = scenario.chefs[1].id;
    assert!(!scenario.federation.state.key(&lost).unwrap().value.revoked);
    scenario.federation.act(&key, Command::RevokeUserKey { organisation: name("b"), key: lost });
}

#[test]
fn existing_administrator_can_delete_the_appointed_one() {
    let mut scenario = scenario();
    let key = appointed(&mut scenario, "neu");
    let chef = scenario.chefs[1].clone();
    scenario
        .federation
        .act(&chef, Command::DeleteUser { organisation: name("b"), user: name("neu") });
    assert_eq!(administrators(&scenario), ["chef"]);
    assert!(scenario.federation.state.key(&key.id).unwrap().value.revoked);
}

#[test]
fn user_with_another_role_needs_their_own_key() {
    let mut scenario = scenario();
    let (chef, own, foreign) = (
        scenario.chefs[1].clone(),
        scenario.federation.ring.p256(),
        scenario.federation.ring.p256(),
    );
    scenario.federation.act(&chef, create_user("leserin", &own));
    let first = scenario.federation.coordinator(0);
    let refusal = scenario.refused_everywhere(&first, appoint("leserin", &foreign));
    assert!(matches!(refusal, Refusal::AlreadyExists { .. }), "{refusal}");
    let subject = propose(&mut scenario, "leserin", &own);
    approve(&mut scenario, subject);
    assert_eq!(administrators(&scenario), ["chef", "leserin"]);
}

#[test]
fn registered_key_is_refused() {
    let mut scenario = scenario();
    let (first, used) = (scenario.federation.coordinator(0), scenario.chefs[2].clone());
    for user in ["neu", "chef"] {
        let refusal = scenario.refused_everywhere(&first, appoint(user, &used));
        assert!(matches!(refusal, Refusal::AlreadyExists { .. }), "{refusal}");
    }
}

/// The conditions are checked again at each approval.
#[test]
fn approval_fails_if_the_user_was_created_meanwhile() {
    let mut scenario = scenario();
    let (key, chef, other) = (
        scenario.federation.ring.p256(),
        scenario.chefs[1].clone(),
        scenario.federation.ring.p256(),
    );
    let subject = propose(&mut scenario, "neu", &key);
    scenario.federation.act(&chef, create_user("neu", &other));
    assert!(matches!(
        approve(&mut scenario, subject),
        Outcome::Refused(Refusal::AlreadyExists { .. })
    ));
    assert_eq!(administrators(&scenario), ["chef"]);
}

#[test]
fn excluded_organisation_gets_no_administrator() {
    let mut scenario = scenario();
    let key = scenario.federation.ring.p256();
    let subject = propose(&mut scenario, "neu", &key);
    let order = organisation_order(&scenario.federation, "b");
    exclude(&mut scenario, order);
    assert!(matches!(approve(&mut scenario, subject), Outcome::Refused(Refusal::Excluded { .. })));
    let first = scenario.federation.coordinator(0);
    assert!(matches!(
        scenario.refused_everywhere(&first, appoint("neu", &key)),
        Refusal::Excluded { .. }
    ));
}

/// If an organisation's only key was stolen, it is suspended first, and gets a new key before it
/// resumes.
#[test]
fn suspended_organisation_gets_an_administrator() {
    let mut scenario = scenario();
    let first = scenario.federation.coordinator(0);
    scenario.federation.act(&first, Command::SuspendOrganisation { name: name("b") });
    let key = appointed(&mut scenario, "neu");
    scenario.federation.act(&first, Command::ResumeOrganisation { name: name("b") });
    scenario
        .federation
        .act(&key, Command::DeleteUser { organisation: name("b"), user: name("chef") });
}

#[test]
fn second_approval_of_one_coordinator_counts_once() {
    let mut scenario = scenario();
    let (key, first) = (scenario.federation.ring.p256(), scenario.federation.coordinator(0));
    let subject = propose(&mut scenario, "neu", &key);
    let again = scenario.federation.act(&first, Command::Approve { subject });
    assert!(matches!(again, Accepted::Unchanged { .. }), "{again:?}");
    assert_eq!(administrators(&scenario), ["chef"]);
}

#[test]
fn withdrawn_proposal_cannot_be_approved() {
    let mut scenario = scenario();
    let (key, first) = (scenario.federation.ring.p256(), scenario.federation.coordinator(0));
    let subject = propose(&mut scenario, "neu", &key);
    scenario.federation.act(&first, Command::WithdrawApproval { proposal: subject });
    assert!(matches!(approve(&mut scenario, subject), Outcome::Refused(Refusal::NotFound { .. })));
}

#[test]
fn only_coordinators_appoint_administrators() {
    let mut scenario = scenario();
    let (key, ada) = (scenario.federation.ring.p256(), scenario.ada());
    assert!(matches!(
        scenario.refused_everywhere(&ada, appoint("neu", &key)),
        Refusal::NotAuthorised { .. }
    ));
}

/// A replica that only knows format 5 cannot read the action. A newer one must give the same answer
/// until format 6 is switched on.
#[test]
fn format_5_refuses_the_appointment_as_an_unknown_action() {
    let mut scenario = Scenario::new();
    for format in 2..=5 {
        let (first, second) =
            (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
        let switch = Command::Propose { action: Action::SwitchOn { format } };
        let Accepted::Waiting { subject, .. } = scenario.federation.act(&first, switch) else {
            panic!()
        };
        scenario.federation.act(&second, Command::Approve { subject });
    }

    let (first, key) = (scenario.federation.coordinator(0), scenario.federation.ring.p256());
    let known = scenario.federation.statement(&first, appoint("neu", &key)).to_payload();
    let unknown = String::from_utf8(known.clone())
        .unwrap()
        .replace("appointAdministrator", "laterAction")
        .into_bytes();

    let before = scenario.federation.state.clone();
    let outcomes = [known, unknown].map(|payload| {
        scenario.federation.state = before.clone();
        let applied = scenario
            .federation
            .apply_bytes(&entry(scenario.federation.clock, &signed(&first, payload)));
        (applied.outcome, applied.record.outcome, scenario.federation.state.head().state)
    });

    assert!(
        matches!(&outcomes[0].0, Some(Outcome::Refused(Refusal::Malformed { .. }))),
        "{outcomes:?}"
    );
    assert_eq!(outcomes[0], outcomes[1]);
}
