//! Tasks, and the rules for all resources that people write as a whole.

use verbund_identity::Precondition;
use verbund_model::resource::Task;
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, Outcome, Phrase, Refusal, WrittenResource};

use crate::scenario::{Scenario, restored};
use crate::support::build::name;
use crate::support::keys::Signer;

fn scenario() -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    scenario
}

pub fn task(scenario: &Scenario, organisation: Option<&str>) -> Task {
    Task {
        name: name("bsi"),
        organisation: organisation.map(name),
        summary: "Das BSI benachrichtigen".to_owned(),
        due: scenario.federation.clock + 1_000_000,
        directive: None,
        done: None,
    }
}

pub fn apply(task: &Task) -> Command {
    Command::Apply { resource: WrittenResource::Task(task.clone()) }
}

fn refused(scenario: &mut Scenario, author: &Signer, task: &Task, part: &str) {
    let refusal = scenario.refused_everywhere(author, apply(task)).to_string();
    assert!(refusal.contains(part), "{refusal}");
}

#[test]
fn organisation_completes_its_task() {
    let mut scenario = scenario();
    let (ada, other, first) =
        (scenario.ada(), scenario.chefs[1].clone(), scenario.federation.coordinator(0));
    let open = task(&scenario, Some("kost"));
    refused(&mut scenario, &ada, &open, "coordinators set tasks");
    refused(
        &mut scenario,
        &other,
        &open,
        "a coordinator or a user with the role administrator in organisation kost",
    );
    scenario.federation.act(&first, apply(&open));
    assert!(matches!(scenario.federation.act(&first, apply(&open)), Accepted::Unchanged { .. }));

    let later = Task { due: open.due + 1, ..open.clone() };
    refused(&mut scenario, &ada, &later, "coordinators set tasks");
    let done = Task { done: Some("angerufen".to_owned()), ..open.clone() };
    refused(&mut scenario, &other, &done, "a coordinator or a user");
    scenario.federation.act(&ada, apply(&done));
    assert_eq!(scenario.federation.state.task(&name("bsi")).unwrap().value, done);
    assert_eq!(restored(&scenario.federation.state).head(), scenario.federation.state.head());

    // The organisation cannot delete its task.
    let delete = Command::Delete { kind: Kind::Task, name: "bsi".to_owned() };
    let refusal = scenario.refused_everywhere(&ada, delete).to_string();
    assert!(refusal.contains("coordinators set tasks"), "{refusal}");

    // Organisations cannot write tasks of the coordinators themselves.
    let own = Task { organisation: None, ..open };
    refused(&mut scenario, &ada, &own, "a coordinator");
    scenario.federation.act(&first, apply(&own));
    refused(&mut scenario, &ada, &done, "a coordinator");
}

#[test]
fn invalid_tasks_are_refused() {
    let mut scenario = scenario();
    let first = scenario.federation.coordinator(0);
    let good = task(&scenario, None);
    let wrong = |change: fn(&mut Task)| {
        let mut task = good.clone();
        change(&mut task);
        task
    };

    for (task, part) in [
        (wrong(|task| task.summary = "zwei\nZeilen".to_owned()), "one line"),
        (wrong(|task| task.done = Some(" ".to_owned())), "1 to 1000 characters"),
        (wrong(|task| task.due = 1), "allowed is a time after"),
        (
            wrong(|task| task.organisation = Some(name("keine"))),
            "organisation keine does not exist",
        ),
        (wrong(|task| task.directive = Some(7)), "directive 7 does not exist"),
    ] {
        refused(&mut scenario, &first, &task, part);
    }

    scenario.federation.act(&first, apply(&good));

    // An overdue task can still be completed.
    scenario.federation.clock = good.due + 1;
    scenario
        .federation
        .act(&first, apply(&Task { done: Some("spät, aber doch".to_owned()), ..good }));
}

#[test]
fn resource_can_only_be_deleted_by_its_writers() {
    let mut scenario = scenario();
    let (ada, first) = (scenario.ada(), scenario.federation.coordinator(0));
    let delete = |kind, name: &str| Command::Delete { kind, name: name.to_owned() };
    let missing = scenario.refused_everywhere(&first, delete(Kind::Task, "bsi"));
    assert_eq!(missing, Refusal::NotFound { what: Phrase::Text("task bsi".to_owned()) });
    scenario.refused_everywhere(&first, delete(Kind::Task, "Un\u{7}sinn!"));
    let other = scenario.refused_everywhere(&first, delete(Kind::Site, "nord")).to_string();
    assert!(
        other.contains("a command of its own")
            && scenario.federation.state.site(&name("nord")).is_some(),
        "{other}"
    );

    scenario.federation.act(&first, apply(&task(&scenario, None)));
    scenario.refused_everywhere(&ada, delete(Kind::Task, "bsi"));
    let mut stale = scenario.federation.statement(&first, delete(Kind::Task, "bsi"));
    stale.precondition = Some(Precondition::Version(1));
    let outcome = scenario.federation.send(&first, stale);
    assert!(matches!(outcome, Outcome::Refused(Refusal::VersionMismatch { .. })), "{outcome:?}");
    scenario.federation.act(&first, delete(Kind::Task, "bsi"));
    assert!(scenario.federation.state.tasks().next().is_none());
}

/// The previous release does not know these commands.
#[test]
fn tasks_need_format_4() {
    let mut scenario = Scenario::new();
    let (first, command) = (scenario.federation.coordinator(0), apply(&task(&scenario, None)));
    assert_eq!(scenario.federation.state.lacks_format(&command), Some(4));
    assert!(matches!(scenario.federation.refused(&first, command), Refusal::Malformed { .. }));
}
