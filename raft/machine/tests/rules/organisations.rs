//! Names, contacts and roles of organisations.

use std::collections::BTreeSet;

use verbund_model::resource::{OrgRole, UserRole};
use verbund_model::{Accepted, Command, Refusal};

use crate::scenario::{Scenario, apply, spec};
use crate::support::build::{ALL_ROLES, name};
use crate::support::keys::Signer;

use OrgRole::{CloudServiceKunde, Koordinierungsstelle, Plattformbetreiber, Softwarebetreiber};

fn scenario() -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    scenario
}

fn roles(organisation: &str, roles: &[OrgRole]) -> Command {
    Command::SetOrganisationRoles {
        organisation: name(organisation),
        roles: roles.iter().copied().collect(),
    }
}

fn update(organisation: &str, display_name: Option<&str>, contact: Option<&str>) -> Command {
    let (display_name, contact) = (display_name.map(str::to_owned), contact.map(str::to_owned));
    Command::UpdateOrganisation { organisation: name(organisation), display_name, contact }
}

/// Creates an organisation with few roles. Returns its administrator's key.
fn small(scenario: &mut Scenario) -> Signer {
    let (key, coordinator) = (scenario.federation.ring.p256(), scenario.federation.coordinator(0));
    let create = Command::CreateOrganisation {
        name: name("amt"),
        display_name: "Amt".to_owned(),
        roles: [CloudServiceKunde, Koordinierungsstelle].into(),
        administrator: name("chef"),
        administrator_key: key.key.clone(),
    };
    scenario.federation.act(&coordinator, create);
    key
}

fn refused(scenario: &mut Scenario, author: &Signer, command: Command, part: &str) {
    let refusal = scenario.refused_everywhere(author, command).to_string();
    assert!(refusal.contains(part), "{refusal}");
}

fn found(scenario: &Scenario, organisation: &str) -> BTreeSet<OrgRole> {
    scenario.federation.state.organisation(&name(organisation)).unwrap().value.roles.clone()
}

#[test]
fn organisation_sets_its_name_and_contact() {
    let mut scenario = scenario();
    let chef = small(&mut scenario);
    let line = "Leitstelle, cloud@amt.example, 030 1234";

    scenario.federation.act(&chef, update("amt", Some("Amt für Digitales"), Some(line)));
    let state = &scenario.federation.state;
    assert_eq!(state.organisation(&name("amt")).unwrap().value.display_name, "Amt für Digitales");
    assert_eq!(state.contact(&name("amt")).unwrap().value.contact, line);

    let again =
        scenario.federation.act(&chef, update("amt", Some("Amt für Digitales"), Some(line)));
    assert!(matches!(again, Accepted::Unchanged { .. }), "{again:?}");

    scenario.federation.act(&chef, update("amt", None, Some("")));
    assert!(scenario.federation.state.contact(&name("amt")).is_none());

    // Nobody else can change the roles, not even the coordinator who created the organisation.
    let (ada, coordinator) = (scenario.ada(), scenario.federation.coordinator(0));
    for other in [ada, coordinator] {
        refused(&mut scenario, &other, update("amt", Some("x"), None), "in organisation amt");
    }

    for (title, contact) in [(Some(" "), None), (None, Some("a\nb")), (Some("a\u{7}"), None)] {
        let refusal = scenario.refused_everywhere(&chef, update("amt", title, contact));
        assert!(matches!(refusal, Refusal::Invalid { .. }), "{refusal:?}");
    }
}

#[test]
fn only_coordinators_change_organisation_roles() {
    let mut scenario = scenario();
    let (chef, coordinator) = (small(&mut scenario), scenario.federation.coordinator(1));
    let bind = |role| Command::BindRole {
        organisation: name("amt"),
        user: name("chef"),
        role,
        sites: [].into(),
    };
    refused(&mut scenario, &chef, bind(UserRole::Softwarebetreiber), "no role that lets it give");

    let more = roles("amt", &[CloudServiceKunde, Koordinierungsstelle, Softwarebetreiber]);
    refused(&mut scenario, &chef, more.clone(), "a coordinator");
    scenario.federation.act(&coordinator, more.clone());
    assert!(matches!(scenario.federation.act(&coordinator, more), Accepted::Unchanged { .. }));
    scenario.federation.act(&chef, bind(UserRole::Softwarebetreiber));

    // An organisation keeps a role as long as a user's role depends on it.
    let fewer = roles("amt", &[CloudServiceKunde]);
    refused(
        &mut scenario,
        &coordinator,
        fewer.clone(),
        "user amt.chef has the role softwarebetreiber",
    );
    let unbind = Command::UnbindRole {
        organisation: name("amt"),
        user: name("chef"),
        role: UserRole::Softwarebetreiber,
    };
    scenario.federation.act(&chef, unbind);
    scenario.federation.act(&coordinator, fewer);
    assert_eq!(found(&scenario, "amt"), [CloudServiceKunde].into());

    refused(&mut scenario, &coordinator, roles("amt", &[]), "at least one role");
    refused(&mut scenario, &coordinator, roles("nirgends", &[CloudServiceKunde]), "does not exist");
}

#[test]
fn role_in_use_cannot_be_removed() {
    let mut scenario = scenario();
    let (ada, coordinator) = (scenario.ada(), scenario.federation.coordinator(0));
    let mode = verbund_model::resource::Mode::Parallel { copies: 1 };
    scenario.federation.act(
        &ada,
        apply("w", spec(mode, verbund_model::resource::FailoverAuthority::Automatic, None)),
    );
    for role in
        [UserRole::Softwarebetreiber, UserRole::Plattformbetreiber, UserRole::CloudServiceKunde]
    {
        scenario
            .federation
            .act(&ada, Command::UnbindRole { organisation: name("kost"), user: name("ada"), role });
    }
    let without = |gone: &[OrgRole]| {
        let left: Vec<OrgRole> =
            ALL_ROLES.into_iter().filter(|role| !gone.contains(role)).collect();
        roles("kost", &left)
    };
    refused(&mut scenario, &coordinator, without(&[Softwarebetreiber]), "has workloads");
    refused(&mut scenario, &coordinator, without(&[Plattformbetreiber]), "has a site");
    scenario.federation.act(&coordinator, without(&[OrgRole::PortalNutzende]));
}

#[test]
fn sub_organisation_gets_only_roles_of_its_parent() {
    let mut scenario = scenario();
    let (chef, coordinator) = (small(&mut scenario), scenario.federation.coordinator(0));
    let below = scenario.federation.ring.p256();
    let create = Command::CreateSubOrganisation {
        parent: name("amt"),
        name: name("eigenbetrieb"),
        display_name: "Eigenbetrieb".to_owned(),
        roles: [CloudServiceKunde].into(),
        administrator: name("unten"),
        administrator_key: below.key.clone(),
    };
    scenario.federation.act(&chef, create);

    refused(
        &mut scenario,
        &chef,
        roles("eigenbetrieb", &[Softwarebetreiber]),
        "only roles that it has itself",
    );
    let both = roles("eigenbetrieb", &[CloudServiceKunde, Koordinierungsstelle]);
    for other in [below, coordinator.clone()] {
        refused(&mut scenario, &other, both.clone(), "in organisation amt");
    }

    scenario.federation.act(&chef, both);
    refused(
        &mut scenario,
        &coordinator,
        roles("amt", &[CloudServiceKunde]),
        "organisation eigenbetrieb below it",
    );
}
