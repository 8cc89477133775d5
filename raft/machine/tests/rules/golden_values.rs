//! Golden bytes of format 5: reasons as values, suspensions, names of coordinators, reported
//! incidents.

use verbund_model::resource::{
    Action, CoordinatorName, FailoverAuthority, Mode, Suspension, UserRole,
};
use verbund_model::view::Kind;
use verbund_model::{Command, Outcome, WrittenResource};

use crate::golden::{WRITTEN, WrittenLog, apply_golden};
use crate::scenario::spec;
use crate::support::build::name;
use crate::support::keys::Signer;

fn log(federation: verbund_model::FederationId) -> Vec<Vec<u8>> {
    let (first, second, ada) = (Signer::real384(1), Signer::real384(2), Signer::real256(1));
    let (at, mut log) = (WRITTEN, WrittenLog::new(federation));
    let mut push = |signer: &Signer, command: Command| log.push(signer, command);

    for signer in [&first, &second, &ada] {
        push(signer, Command::OpenSession {});
    }

    let named = || Command::Apply {
        resource: WrittenResource::CoordinatorName(CoordinatorName {
            key: Signer::real384(1).id,
            display_name: "Leitstelle".to_owned(),
            organisation: Some(name("kost")),
            contact: "0511 120-0".to_owned(),
        }),
    };
    push(&first, named());
    for format in 2..=5 {
        let subject = push(&first, Command::Propose { action: Action::SwitchOn { format } });
        push(&second, Command::Approve { subject });
    }
    push(&first, named());

    let role = UserRole::Softwarebetreiber;
    push(
        &ada,
        Command::BindRole { organisation: name("kost"), user: name("ada"), role, sites: [].into() },
    );
    push(
        &ada,
        Command::ApplyWorkload {
            name: name("w"),
            organisation: name("kost"),
            customer: None,
            spec: spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None),
            expect: None,
            emergency: None,
        },
    );

    let suspend = |named: &str, until| Command::Apply {
        resource: WrittenResource::Suspension(Suspension {
            name: name(named),
            organisations: [name("kost")].into(),
            sites: [name("nord")].into(),
            reason: "Zugangsdaten im Netz".to_owned(),
            until,
        }),
    };
    push(&first, suspend("alarm", Some(at + 1_000_000)));
    push(&second, Command::Delete { kind: Kind::Suspension, name: "alarm".to_owned() });
    push(&first, suspend("wieder", None));

    log.entries
}

#[test]
fn value_bytes_are_unchanged() {
    let (outcomes, state) = apply_golden("value-", log);
    let refused: Vec<usize> = (0..)
        .zip(&outcomes[2..])
        .filter(|(_, outcome)| matches!(outcome, Some(Outcome::Refused(_))))
        .map(|(number, _)| number)
        .collect();
    assert_eq!(refused, [3], "only the command before its format may be refused: {outcomes:?}");
    assert!(state.suspensions().map(|held| held.value.until).eq([None]));
    assert_eq!(state.changes().next().unwrap().value.description, r#"{"purpose":"apply"}"#);
}
