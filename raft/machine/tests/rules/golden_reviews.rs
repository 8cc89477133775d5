//! Golden bytes of format 4: coordinators' decisions about evidence and exceptions, and tasks.

use verbund_model::resource::{
    Action, Evidence, EvidenceKind, EvidenceSubject, FailoverAuthority, Mode, Task, UserRole,
};
use verbund_model::view::Kind;
use verbund_model::{Command, Hash, Outcome, WrittenResource};

use crate::golden::{WRITTEN, WrittenLog, apply_golden};
use crate::scenario::spec;
use crate::support::build::name;
use crate::support::keys::Signer;

/// `kost` registers evidence and gets an exception. Coordinators reject the evidence, accept its
/// replacement, and end the exception.
fn reviews(federation: verbund_model::FederationId) -> Vec<Vec<u8>> {
    let (first, second, ada) = (Signer::real384(1), Signer::real384(2), Signer::real256(1));
    let (at, mut log) = (WRITTEN, WrittenLog::new(federation));
    let mut push = |signer: &Signer, command: Command| log.push(signer, command);

    for signer in [&first, &second, &ada] {
        push(signer, Command::OpenSession {});
    }

    let reject = || Command::ReviewEvidence {
        name: name("c5"),
        accepted: false,
        reason: "unleserlich".to_owned(),
    };
    push(&first, reject());
    for format in [2, 3, 4] {
        let subject = push(&first, Command::Propose { action: Action::SwitchOn { format } });
        push(&second, Command::Approve { subject });
    }

    let role = UserRole::Softwarebetreiber;
    push(
        &ada,
        Command::BindRole { organisation: name("kost"), user: name("ada"), role, sites: [].into() },
    );
    let role = UserRole::Plattformbetreiber;
    push(
        &ada,
        Command::BindRole { organisation: name("kost"), user: name("ada"), role, sites: [].into() },
    );

    let register = |document| Command::ApplyEvidence {
        evidence: Evidence {
            name: name("c5"),
            subject: EvidenceSubject::Site(name("nord")),
            kind: EvidenceKind::C5,
            issuer: "Prüfer".to_owned(),
            document: Hash([document; 32]),
            valid_until: u64::MAX,
        },
    };
    push(&ada, register(1));
    push(&first, reject());
    push(&ada, register(2));
    push(
        &second,
        Command::ReviewEvidence { name: name("c5"), accepted: true, reason: String::new() },
    );

    let apply = Command::ApplyWorkload {
        name: name("w"),
        organisation: name("kost"),
        customer: None,
        spec: spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None),
        expect: None,
        emergency: None,
    };
    push(&ada, apply);
    let ask = Command::RequestException {
        name: name("nah"),
        rule: "georedundancy".to_owned(),
        subject: name("w"),
        reason: "im Bau".to_owned(),
        until: at + 1_000_000,
    };
    push(&ada, ask);
    push(&second, Command::ApproveException { name: name("nah") });

    let task = |task: &str, done: Option<&str>| Command::Apply {
        resource: WrittenResource::Task(Task {
            name: name(task),
            organisation: Some(name("kost")),
            summary: "Geheimnisse ersetzen".to_owned(),
            due: at + 1_000_000,
            directive: None,
            done: done.map(str::to_owned),
        }),
    };
    push(&first, task("geheimnisse", None));
    push(&ada, task("geheimnisse", Some("alle drei ersetzt")));
    push(&first, task("wieder-weg", None));
    push(&first, Command::Delete { kind: Kind::Task, name: "wieder-weg".to_owned() });
    push(&first, Command::EndException { name: name("nah"), reason: "fertig".to_owned() });

    log.entries
}

#[test]
fn review_bytes_are_unchanged() {
    let (outcomes, state) = apply_golden("review-", reviews);
    let refused: Vec<usize> = (0..)
        .zip(&outcomes[2..])
        .filter(|(_, outcome)| matches!(outcome, Some(Outcome::Refused(_))))
        .map(|(number, _)| number)
        .collect();
    assert_eq!(refused, [3], "only the command before its format may be refused: {outcomes:?}");
    assert!(state.evidence_review(&name("c5")).unwrap().value.accepted);
    assert!(state.tasks().map(|task| task.value.done.is_some()).eq([true]));
    assert_eq!(state.exception(&name("nah")).unwrap().value.until, state.time());
}
