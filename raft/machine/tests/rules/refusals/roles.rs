//! An author needs the right role in the right place.

use super::*;

#[test]
fn authors_without_the_needed_role_are_refused() {
    let (mut federation, author) = federation();
    let (coordinator, node, ada) =
        (federation.coordinator(0), federation.founders.node.clone(), federation.ada());
    let key = federation.ring.p256().key;
    let user = name("chef");
    let in_amt = "a user with the role administrator in organisation amt";

    let cases: Vec<(&Signer, Command, &str)> = vec![
        (&author, organisation("neu", &key), "a coordinator"),
        (&node, Command::SuspendOrganisation { name: name("amt") }, "a coordinator"),
        (&author, Command::Approve { subject: sha256(b"x") }, "a coordinator"),
        (
            &node,
            Command::Propose { action: Action::ReplaceVoter { lost: NodeId(1) } },
            "a coordinator",
        ),
        (
            &ada,
            Command::CreateUser { organisation: name("amt"), user: name("neu"), key: key.clone() },
            in_amt,
        ),
        (&coordinator, Command::DeleteUser { organisation: name("amt"), user }, in_amt),
        (
            &node,
            Command::UpdateSite { site: name("nord"), land: name("DE-HH") },
            "a user with the role plattformbetreiber for site nord",
        ),
        (
            &author,
            Command::RemoveNode { node: NodeId(1) },
            "a user with the role plattformbetreiber for site nord",
        ),
        (
            &coordinator,
            Command::RemoveNode { node: NodeId(9) },
            "a user with the role plattformbetreiber",
        ),
        (&coordinator, harmless(), "a user with the role cloud-service-anbieter"),
    ];

    for (who, command, wanted) in cases {
        match federation.refused(who, command.clone()) {
            Refusal::NotAuthorised { needed, .. } => {
                assert_eq!(needed.to_string(), wanted, "{command:?}")
            }
            other => panic!("{command:?}: {other:?}"),
        }
    }

    let refusal = federation.refused(&author, Command::SuspendOrganisation { name: name("kost") });
    assert_eq!(refusal.to_string(), "user amt.chef may not do this: a coordinator may");
}

#[test]
fn role_counts_only_where_it_was_given() {
    let (mut federation, author) = federation();
    federation.site("west", "amt", "DE-NW");
    federation.site("ost", "amt", "DE-SN");
    let eva = federation.ring.p256();
    let (organisation, user) = (name("amt"), name("eva"));
    federation.act(&author, Command::CreateUser { organisation, user, key: eva.key.clone() });
    let move_to =
        |site: &str, land: &str| Command::UpdateSite { site: name(site), land: name(land) };

    assert!(matches!(
        federation.refused(&eva, move_to("west", "DE-HE")),
        Refusal::NotAuthorised { .. }
    ));

    federation.bind(&author, "amt", "eva", UserRole::Plattformbetreiber, &["west"]);
    federation.act(&eva, move_to("west", "DE-HE"));
    assert!(matches!(
        federation.refused(&eva, move_to("ost", "DE-HE")),
        Refusal::NotAuthorised { .. }
    ));
    federation.bind(&author, "amt", "eva", UserRole::Plattformbetreiber, &[]);
    federation.act(&eva, move_to("ost", "DE-HE"));

    let (organisation, user) = (name("amt"), name("eva"));
    federation.act(
        &author,
        Command::UnbindRole { organisation, user, role: UserRole::Plattformbetreiber },
    );
    assert!(matches!(
        federation.refused(&eva, move_to("west", "DE-BY")),
        Refusal::NotAuthorised { .. }
    ));

    // A role that is limited to sites does not count for the organisation as a whole.
    federation.bind(&author, "amt", "eva", UserRole::CloudServiceAnbieter, &["west"]);
    let apply = Command::ApplyCatalogueEntry {
        name: name("d"),
        organisation: name("amt"),
        schema_version: 1,
        document: document("{}"),
    };
    assert!(matches!(federation.refused(&eva, apply), Refusal::NotAuthorised { .. }));
}

#[test]
fn user_roles_depend_on_the_organisations_roles() {
    let (mut federation, _) = federation();
    use OrgRole as O;
    use UserRole as U;

    let all = [
        U::Administrator,
        U::Plattformbetreiber,
        U::Softwarebetreiber,
        U::CloudServiceAnbieter,
        U::CloudServiceKunde,
        U::Auditor,
    ];
    let table: [(O, &[U]); 9] = [
        (O::CloudServiceKunde, &[U::CloudServiceKunde]),
        (O::CloudServiceVermittler, &[]),
        (O::Plattformbetreiber, &[U::Plattformbetreiber, U::CloudServiceAnbieter]),
        (O::Softwarebetreiber, &[U::Softwarebetreiber, U::CloudServiceAnbieter]),
        (O::CloudIntegrator, &[U::CloudServiceAnbieter]),
        (O::PortalNutzende, &[]),
        (O::Koordinierungsstelle, &[]),
        (O::Softwarelieferant, &[]),
        (O::Architekturboard, &[]),
    ];

    for (number, (role, may)) in table.into_iter().enumerate() {
        let administrator = federation.ring.p256();
        let mut create = organisation(&format!("org-{number}"), &administrator.key);
        if let Command::CreateOrganisation { roles, .. } = &mut create {
            *roles = [role].into();
        }
        federation.act(&federation.coordinator(0), create);

        for user_role in all {
            let bind = Command::BindRole {
                organisation: name(&format!("org-{number}")),
                user: name("chef"),
                role: user_role,
                sites: [].into(),
            };
            let always = matches!(user_role, U::Administrator | U::Auditor);
            let outcome = federation.try_to(&administrator, bind);
            let accepted = matches!(outcome, Outcome::Accepted(_));
            assert_eq!(
                accepted,
                always || may.contains(&user_role),
                "{role:?} gives {user_role:?}: {outcome:?}"
            );
        }
    }
}
