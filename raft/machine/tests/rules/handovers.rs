//! Workloads of an excluded organisation, taken over by another one.

use verbund_model::resource::{
    Action, CopyRole, FailoverAuthority, Mode, OrgRole, Proposal, Usage, UserRole, WorkloadSpec,
};
use verbund_model::{Accepted, Command, Hash, Refusal};

use crate::exclusions::{exclude, organisation_order};
use crate::scenario::{Scenario, requirements, restored, spec, workload};
use crate::secret_exposure::confirm;
use crate::secrets::sealed;
use crate::stored_data::{claim, report};
use crate::support::build::name;
use crate::support::keys::Signer;

/// Organisation `b` runs the workload `w` at `nord` with the secret `db`. Also returns the key of
/// its operator.
fn scenario() -> (Scenario, Signer) {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    let chef = scenario.chefs[1].clone();
    scenario.federation.bind(&chef, "b", "chef", UserRole::Softwarebetreiber, &[]);

    let mut requirements = requirements();
    requirements.sites = [name("nord")].into();
    let spec = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None);
    let spec = WorkloadSpec { requirements, secrets: [name("db")].into(), ..spec };
    let (organisation, customer, expect, emergency) = (name("b"), None, None, None);
    let apply = Command::ApplyWorkload {
        name: workload("w"),
        organisation,
        customer,
        spec,
        expect,
        emergency,
    };
    scenario.federation.act(&chef, apply);

    let secret = set(&scenario, 1, false);
    scenario.federation.act(&chef, secret);
    let open = Command::OpenChange {
        covers: None,
        name: name("immer"),
        workload: workload("w"),
        description: "x".to_owned(),
    };
    scenario.federation.act(&chef, open);
    let node = scenario.node(0);
    scenario.federation.act(&node, Command::Replan { workload: workload("w") });

    assert_eq!(scenario.copies("w"), [("c-nord".to_owned(), CopyRole::Active, 1)]);
    (scenario, chef)
}

fn set(scenario: &Scenario, revision: u64, same_values: bool) -> Command {
    let sealed = sealed(scenario, revision, &["nord"]);
    Command::ApplySecret {
        workload: workload("w"),
        name: name("db"),
        sealed,
        same_values,
        delegated: false,
    }
}

fn hand_over(to: &str) -> Command {
    Command::Propose {
        action: Action::HandOverWorkload { workload: workload("w"), organisation: name(to) },
    }
}

fn propose(scenario: &mut Scenario, number: usize, to: &str) -> Hash {
    let coordinator = scenario.federation.coordinator(number);
    match scenario.federation.act(&coordinator, hand_over(to)) {
        Accepted::Waiting { subject, have: 1, need: 3 } => subject,
        other => panic!("{other:?}"),
    }
}

fn owner(scenario: &Scenario) -> String {
    scenario.federation.state.workload(&workload("w")).unwrap().value.organisation.to_string()
}

fn refused(scenario: &mut Scenario, author: &Signer, command: Command, part: &str) {
    let refusal = scenario.refused_everywhere(author, command).to_string();
    assert!(refusal.contains(part), "{refusal}");
}

#[test]
fn stored_data_follows_a_handover() {
    let (mut scenario, _) = scenario();
    let stored = report("c-nord", "w", &[claim("old", Usage::Kept)]);
    scenario.federation.act(&scenario.agent("c-nord"), stored);
    let owner_of_data = |scenario: &Scenario| {
        scenario.federation.state.all_stored_data().next().unwrap().value.organisation.to_string()
    };

    let order = organisation_order(&scenario.federation, "b");
    exclude(&mut scenario, order);
    let subject = propose(&mut scenario, 0, "kost");
    scenario.federation.act(&scenario.federation.coordinator(1), Command::Approve { subject });
    assert_eq!(owner_of_data(&scenario), "b");

    scenario.federation.act(&scenario.ada(), Command::TakeWorkload { proposal: subject });
    assert_eq!(owner_of_data(&scenario), "kost");
}

#[test]
fn workload_keeps_running_under_its_new_owner() {
    let (mut scenario, _) = scenario();
    let order = organisation_order(&scenario.federation, "b");
    exclude(&mut scenario, order);
    assert_eq!(
        scenario.federation.state.secrets_to_rotate().count(),
        0,
        "secrets of an excluded owner need no rotation"
    );

    let (hash, ada) = (propose(&mut scenario, 0, "kost"), scenario.ada());
    let second = scenario.federation.coordinator(1);

    // The new operator may agree before the last coordinator does. Then the last coordinator
    // completes the handover.
    let taken = scenario.federation.act(&ada, Command::TakeWorkload { proposal: hash });
    assert_eq!(taken, Accepted::Waiting { subject: hash, have: 2, need: 3 });
    assert_eq!(owner(&scenario), "b");

    scenario.federation.act(&second, Command::Approve { subject: hash });
    assert_eq!(owner(&scenario), "kost");
    assert_eq!(
        scenario.copies("w"),
        [("c-nord".to_owned(), CopyRole::Active, 1)],
        "the workload must keep running"
    );

    // The new owner can close the changes that were open.
    scenario
        .federation
        .act(&ada, Command::CloseChange { name: name("immer"), review: "gesehen".to_owned() });

    // The former owner knows the secrets until their values are replaced.
    let to_rotate = |scenario: &Scenario| scenario.federation.state.secrets_to_rotate().count();
    assert_eq!(to_rotate(&scenario), 1);
    let same = set(&scenario, 2, true);
    scenario.federation.act(&ada, same);
    assert_eq!(
        to_rotate(&scenario),
        1,
        "sealing the same values again must not end the need for rotation"
    );

    let refusal = scenario.refused_everywhere(&ada, confirm("db")).to_string();
    assert!(refusal.contains("b knows the present values"), "{refusal}");

    for (revision, same_values) in [(3, false), (4, false), (5, true)] {
        let next = set(&scenario, revision, same_values);
        scenario.federation.act(&ada, next);
        assert_eq!(to_rotate(&scenario), 1, "revision {revision} may repeat a password");
    }
    scenario.federation.state = restored(&scenario.federation.state);
    assert_eq!(to_rotate(&scenario), 1);

    scenario.federation.act(&ada, confirm("db"));
    assert_eq!(to_rotate(&scenario), 0);
    let secret = &scenario.federation.state.secret(&(workload("w"), name("db"))).unwrap().value;
    assert_eq!(secret.organisation, name("kost"));
}

#[test]
fn handover_needs_coordinators_and_the_new_operator() {
    let (mut scenario, chef) = scenario();
    let (first, second, ada) =
        (scenario.federation.coordinator(0), scenario.federation.coordinator(1), scenario.ada());
    refused(&mut scenario, &first, hand_over("kost"), "belongs to organisation b");
    refused(&mut scenario, &ada, hand_over("kost"), "a coordinator");

    let order = organisation_order(&scenario.federation, "b");
    exclude(&mut scenario, order);
    refused(&mut scenario, &first, hand_over("b"), "excluded");
    refused(&mut scenario, &first, hand_over("nirgends"), "does not exist");

    let administrator = scenario.federation.ring.p256();
    let create = Command::CreateOrganisation {
        name: name("kundin"),
        display_name: "Kundin".to_owned(),
        roles: [OrgRole::CloudServiceKunde].into(),
        administrator: name("chef"),
        administrator_key: administrator.key.clone(),
    };
    scenario.federation.act(&first, create);
    refused(&mut scenario, &first, hand_over("kundin"), "no role");

    let hash = propose(&mut scenario, 0, "kost");
    let take = Command::TakeWorkload { proposal: hash };

    // Even all coordinators together cannot hand it over without the new operator's consent.
    for number in [1, 2] {
        let coordinator = scenario.federation.coordinator(number);
        let waiting = scenario.federation.act(&coordinator, Command::Approve { subject: hash });
        assert_eq!(waiting, Accepted::Waiting { subject: hash, have: 2, need: 3 });
    }

    // Only that operator can accept it: no coordinator, no other organisation, and no user without
    // the role.
    refused(&mut scenario, &second, take.clone(), "softwarebetreiber");
    let other = scenario.chefs[2].clone();
    scenario.federation.bind(&other, "c", "chef", UserRole::Softwarebetreiber, &[]);
    refused(&mut scenario, &other, take.clone(), "in organisation kost");
    let reader = scenario.federation.ring.p256();
    let create = Command::CreateUser {
        organisation: name("kost"),
        user: name("leser"),
        key: reader.key.clone(),
    };
    scenario.federation.act(&ada, create);
    refused(&mut scenario, &reader, take.clone(), "softwarebetreiber");
    assert!(matches!(scenario.refused_everywhere(&chef, take.clone()), Refusal::KeyRevoked { .. }));
    assert_eq!(owner(&scenario), "b");

    scenario.federation.act(&ada, take);
    assert_eq!(owner(&scenario), "kost");
}

/// The consent no longer counts if the user loses the role.
#[test]
fn consent_ends_with_the_new_operators_role() {
    let (mut scenario, _) = scenario();
    let order = organisation_order(&scenario.federation, "b");
    exclude(&mut scenario, order);
    let (hash, ada) = (propose(&mut scenario, 0, "kost"), scenario.ada());
    scenario.federation.act(&ada, Command::TakeWorkload { proposal: hash });
    let unbind = Command::UnbindRole {
        organisation: name("kost"),
        user: name("ada"),
        role: UserRole::Softwarebetreiber,
    };
    scenario.federation.act(&ada, unbind);
    let second = scenario.federation.coordinator(1);
    let waiting = scenario.federation.act(&second, Command::Approve { subject: hash });
    assert_eq!(waiting, Accepted::Waiting { subject: hash, have: 2, need: 3 });
    let proposal: &Proposal = &scenario.federation.state.proposal(&hash).unwrap().value;
    assert!(!proposal.done && owner(&scenario) == "b");
}
