//! Golden bytes of format 3: what coordinators and organisations do together in the log.

use verbund_identity::Directive;
use verbund_model::resource::{
    Action, Der, DirectiveAction, FailoverAuthority, Mode, OrgRole, SignedDirective, UserRole,
};
use verbund_model::{Command, Hash, Outcome};

use crate::exclusions::signed_by;
use crate::golden::{WRITTEN, WrittenLog, apply_golden};
use crate::scenario::spec;
use crate::support::build::name;
use crate::support::keys::Signer;

/// Organisation `amt` runs a workload. A directive whose signatures are collected in the log
/// excludes `amt`, and `kost` takes the workload over. Then two of three coordinators are declared
/// lost, and one of them uses the key.
fn together(federation: verbund_model::FederationId) -> Vec<Vec<u8>> {
    let coordinators = [Signer::real384(1), Signer::real384(2), Signer::real384(3)];
    let (ada, chef) = (Signer::real256(1), Signer::real256(3));
    let (at, mut log) = (WRITTEN, WrittenLog::new(federation));
    let mut push = |signer: &Signer, command: Command| log.push(signer, command);

    for signer in [&coordinators[0], &coordinators[1], &ada] {
        push(signer, Command::OpenSession {});
    }

    let [first, second, third] = &coordinators;
    push(first, Command::WithdrawApproval { proposal: Hash([1; 32]) });
    for format in [2, 3] {
        let subject = push(first, Command::Propose { action: Action::SwitchOn { format } });
        push(second, Command::Approve { subject });
    }

    let roles = [OrgRole::Softwarebetreiber, OrgRole::CloudServiceKunde];
    let create = Command::CreateOrganisation {
        name: name("amt"),
        display_name: "Amt".to_owned(),
        roles: [roles[1]].into(),
        administrator: name("chef"),
        administrator_key: chef.key.clone(),
    };
    push(first, create);
    push(&chef, Command::OpenSession {});
    push(first, Command::SetOrganisationRoles { organisation: name("amt"), roles: roles.into() });
    let (display_name, contact) =
        (Some("Amt für Digitales".to_owned()), Some("Leitstelle".to_owned()));
    push(&chef, Command::UpdateOrganisation { organisation: name("amt"), display_name, contact });

    let bind = |organisation, user, role| Command::BindRole {
        organisation: name(organisation),
        user: name(user),
        role,
        sites: [].into(),
    };
    push(&chef, bind("amt", "chef", UserRole::Softwarebetreiber));
    push(&ada, bind("kost", "ada", UserRole::Softwarebetreiber));
    let apply = Command::ApplyWorkload {
        name: name("w"),
        organisation: name("amt"),
        customer: None,
        spec: spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None),
        expect: None,
        emergency: None,
    };
    push(&chef, apply);

    let directive = Directive {
        v: 1,
        federation,
        generation: 0,
        number: 1,
        predecessor: federation.0,
        coordinator_set_version: 1,
        issued: at,
        order: DirectiveAction::ExcludeOrganisation {
            organisation: name("amt"),
            below: [].into(),
            sites: Vec::new(),
            keys: [chef.id].into(),
            reason: "Schlüssel verkauft".to_owned(),
        },
        accept_quorum_loss: false,
    };
    let issue = |directive: SignedDirective| Command::Propose {
        action: Action::IssueDirective { directive },
    };

    // The proposal is withdrawn and then made again.
    for _ in 0..2 {
        let proposal = push(first, issue(signed_by(&directive, std::slice::from_ref(first))));
        push(first, Command::WithdrawApproval { proposal });
    }

    let proposal = push(first, issue(signed_by(&directive, std::slice::from_ref(first))));
    let signature = Der(second.sign(&Directive::message(&directive.to_payload())));
    push(second, Command::SignDirective { proposal, signature });

    let action = Action::HandOverWorkload { workload: name("w"), organisation: name("kost") };
    let proposal = push(first, Command::Propose { action });
    push(&ada, Command::TakeWorkload { proposal });
    push(second, Command::Approve { subject: proposal });

    push(first, Command::DeclareLost { keys: [second.id, third.id].into(), site: None });
    push(second, Command::ProveCoordinator {});

    log.entries
}

#[test]
fn joint_decision_bytes_are_unchanged() {
    let (outcomes, state) = apply_golden("together-", together);
    let refused: Vec<usize> = (0..)
        .zip(&outcomes[2..])
        .filter(|(_, outcome)| matches!(outcome, Some(Outcome::Refused(_))))
        .map(|(number, _)| number)
        .collect();
    assert_eq!(refused, [3], "only the command before its format may be refused: {outcomes:?}");
    assert_eq!(state.workload(&name("w")).unwrap().value.organisation, name("kost"));
    assert!(state.contact(&name("amt")).is_some() && state.is_excluded_organisation(&name("amt")));
    assert_eq!(
        state.declared_lost(state.time()).map(|lost| lost.key).collect::<Vec<_>>(),
        [Signer::real384(3).id]
    );
}
