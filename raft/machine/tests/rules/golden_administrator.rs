//! Golden bytes of format 6: coordinators appoint an organisation's administrator.

use verbund_model::resource::Action;
use verbund_model::{Command, Outcome};

use crate::golden::{WrittenLog, apply_golden};
use crate::support::build::name;
use crate::support::keys::Signer;

/// `ada` of `kost` gets a second key, `ben` is created as administrator, and `ada` deletes him.
fn log(federation: verbund_model::FederationId) -> Vec<Vec<u8>> {
    let (first, second, ada) = (Signer::real384(1), Signer::real384(2), Signer::real256(1));
    let mut log = WrittenLog::new(federation);
    let mut push = |signer: &Signer, command: Command| log.push(signer, command);

    for signer in [&first, &second, &ada] {
        push(signer, Command::OpenSession {});
    }
    let appoint = |user, key| Command::Propose {
        action: Action::AppointAdministrator {
            organisation: name("kost"),
            user: name(user),
            key: Signer::real256(key).key.clone(),
        },
    };

    push(&first, appoint("ada", 7));
    for format in 2..=6 {
        let subject = push(&first, Command::Propose { action: Action::SwitchOn { format } });
        push(&second, Command::Approve { subject });
    }
    for (user, key) in [("ada", 7), ("ben", 8)] {
        let subject = push(&first, appoint(user, key));
        push(&second, Command::Approve { subject });
    }
    push(&ada, Command::DeleteUser { organisation: name("kost"), user: name("ben") });

    log.entries
}

#[test]
fn administrator_appointment_bytes_are_unchanged() {
    let (outcomes, state) = apply_golden("administrator-", log);
    let refused: Vec<usize> = (0..)
        .zip(&outcomes[2..])
        .filter(|(_, outcome)| matches!(outcome, Some(Outcome::Refused(_))))
        .map(|(number, _)| number)
        .collect();
    assert_eq!(refused, [3], "only the command before its format may be refused: {outcomes:?}");
    let is_revoked = |number| state.key(&Signer::real256(number).id).map(|key| key.value.revoked);
    assert_eq!((is_revoked(7), is_revoked(8)), (Some(false), Some(true)));
}
