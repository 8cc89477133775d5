//! The reasons for changes and incidents that the federation opens. The state stores them as
//! values, and readers get text.

use verbund_model::resource::{
    ChangeKind, CoordinatorName, DistanceClass, FailoverAuthority, Mode, Standby,
};
use verbund_model::view::Kind;
use verbund_model::{Command, WrittenResource};

use crate::scenario::{Scenario, apply, observation, restored, spec, unreachable, workload};
use crate::support::build::name;

/// Runs a workload through several changes. Returns the stored state as text, and the reasons that
/// people read.
fn told(format: bool) -> (String, Vec<String>) {
    let mut scenario = Scenario::new();
    if format {
        scenario.federation.switch_all_on();
    }

    let (ada, agent) = (scenario.ada(), scenario.agent("c-nord"));
    let mut wanted = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None);
    wanted.requirements.sites = [name("nord")].into();
    scenario.federation.act(&ada, apply("p", wanted.clone()));
    wanted.requirements.sites = [].into();
    scenario.federation.act(&ada, apply("p", wanted));

    for impairment in ["the disk is full", ""] {
        let observation = observation(false, impairment);
        scenario.federation.act(&agent, Command::Observe { cluster: name("c-nord"), observation });
    }
    scenario.find(&unreachable("nord", 0));
    let (to, emergency) = (name("c-site-c"), Some("Strom fällt aus".to_owned()));
    if scenario.active("p")[0].cluster != to {
        scenario.federation.act(&ada, Command::Relocate { workload: workload("p"), to, emergency });
    }

    assert_eq!(restored(&scenario.federation.state).head(), scenario.federation.state.head());
    let held: Vec<String> = scenario
        .federation
        .state
        .records()
        .map(|row| String::from_utf8_lossy(&row).into_owned())
        .collect();
    let words = |kind, field: &str| -> Vec<String> {
        let all = scenario.federation.state.list(kind, None, 100);
        all.iter().filter_map(|one| one.spec[field].as_str().map(str::to_owned)).collect()
    };
    (held.concat(), [words(Kind::Change, "description"), words(Kind::Incident, "reason")].concat())
}

#[test]
fn state_contains_no_text_of_reasons() {
    let (held, words) = told(true);
    let (held_before, words_before) = told(false);
    let same = |words: &[String]| {
        words.iter().map(|text| text.replace(|c: char| c.is_ascii_digit(), "")).collect::<Vec<_>>()
    };
    assert_eq!(same(&words), same(&words_before), "the displayed reasons must not change");
    assert!(words.contains(&"applied by its operator".to_owned()), "{words:?}");
    assert!(words.contains(&"relocated by its operator: Strom fällt aus".to_owned()), "{words:?}");
    for sentence in ["by its operator", "moved because", "was found lost", "is not ready"] {
        assert!(!held.contains(sentence), "the state contains the text {sentence:?}");
    }
    // Control: before the format is switched on, the state contains these words.
    assert!(
        held_before.contains("applied by its operator")
            && held_before.contains("moved because of verdict")
    );
}

/// A change that only adds a standby needs no review.
#[test]
fn adding_a_standby_is_not_an_emergency() {
    let kinds = |format: bool| {
        let mut scenario = Scenario::new();
        if format {
            scenario.federation.switch_all_on();
        }

        let (ada, node) = (scenario.ada(), scenario.node(1));
        for cluster in ["c-site-b", "c-site-c"] {
            let chef = scenario.chefs[if cluster == "c-site-b" { 1 } else { 2 }].clone();
            scenario
                .federation
                .act(&chef, Command::CordonCluster { name: name(cluster), cordoned: true });
        }
        let standby = Some(Standby { distance: DistanceClass::Betriebsredundant });
        scenario.federation.act(
            &ada,
            apply("p", spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, standby)),
        );
        let (before, chef) = (scenario.copies("p"), scenario.chefs[1].clone());

        assert_eq!(before.len(), 1, "{before:?}");
        scenario
            .federation
            .act(&chef, Command::CordonCluster { name: name("c-site-b"), cordoned: false });
        scenario.federation.act(&node, Command::Replan { workload: workload("p") });
        assert_eq!(scenario.copies("p").len(), 2);

        let changes = scenario.federation.state.changes();
        changes.map(|change| (change.value.kind, change.value.closed)).collect::<Vec<_>>()
    };

    assert_eq!(kinds(true), [(ChangeKind::Normal, true); 2]);
    assert!(kinds(false).contains(&(ChangeKind::Emergency, false)));
}

#[test]
fn reported_incidents_are_closed_only_by_people() {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    let (ada, other, agent) = (scenario.ada(), scenario.chefs[1].clone(), scenario.agent("c-nord"));
    let mut wanted = spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None);
    wanted.requirements.sites = [name("nord")].into();
    scenario.federation.act(&ada, apply("p", wanted));
    let report = |incident: &str, customer: Option<&str>| Command::OpenIncident {
        name: name(incident),
        workload: workload("p"),
        reason: "{\"siteLost\":{\"site\":\"nord\"}}".to_owned(),
        customer: customer.map(name),
    };

    let refusal = scenario.refused_everywhere(&other, report("langsam", None)).to_string();
    assert!(refusal.contains("softwarebetreiber"), "{refusal}");
    let refusal = scenario.refused_everywhere(&ada, report("langsam", Some("kost"))).to_string();
    assert!(refusal.contains("is not the customer"), "{refusal}");
    let refusal = scenario.refused_everywhere(&ada, report("inc-7", None)).to_string();
    assert!(refusal.contains("names that are given"), "{refusal}");

    scenario.federation.act(&ada, report("langsam", None));
    // A person's report is never parsed as a reason of the federation, even if it looks like one.
    let read = scenario.federation.state.get(Kind::Incident, "langsam").unwrap();
    assert_eq!(read.spec["reason"], "{\"siteLost\":{\"site\":\"nord\"}}");

    // Once the cluster is well again, the agent's incident is resolved, but the person's stays
    // open.
    for ready in [false, true] {
        scenario.federation.act(
            &agent,
            Command::Observe { cluster: name("c-nord"), observation: observation(ready, "") },
        );
    }
    let open = |scenario: &Scenario| {
        scenario.federation.state.incidents().filter(|held| !held.value.resolved).count()
    };
    assert_eq!((open(&scenario), scenario.federation.state.incidents().count()), (1, 2));

    scenario.federation.act(&ada, Command::CloseIncident { name: name("langsam") });
    assert_eq!(open(&scenario), 0);
}

/// Returns the command that names the coordinator with this key.
pub fn named(key: verbund_model::KeyId, text: &str) -> Command {
    let (display_name, organisation) = (text.to_owned(), Some(name("kost")));
    let named = CoordinatorName { key, display_name, organisation, contact: String::new() };
    Command::Apply { resource: WrittenResource::CoordinatorName(named) }
}

#[test]
fn coordinator_can_only_set_its_own_display_name() {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    let (first, second) = (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    let refusal = scenario.refused_everywhere(&second, named(first.id, "Ada")).to_string();
    assert!(refusal.contains("whoever has the key"), "{refusal}");
    scenario.federation.act(&first, named(first.id, "Leitstelle Nord"));
    let found = scenario.federation.state.coordinator_name(&first.id).unwrap();
    assert_eq!(found.value.display_name, "Leitstelle Nord");
    let delete = Command::Delete { kind: Kind::CoordinatorName, name: first.id.to_string() };
    let refusal = scenario.refused_everywhere(&second, delete.clone()).to_string();
    assert!(refusal.contains("whoever has the key"), "{refusal}");
    scenario.federation.act(&first, delete);
}

/// A coordinator can delete an offer that is wrong, or whose provider does not answer.
#[test]
fn coordinators_delete_catalogue_entries() {
    for (format, allowed) in [(false, false), (true, true)] {
        let mut scenario = Scenario::new();
        if format {
            scenario.federation.switch_all_on();
        }
        let (ada, first) = (scenario.ada(), scenario.federation.coordinator(0));
        scenario.federation.bind(
            &ada,
            "kost",
            "ada",
            verbund_model::resource::UserRole::CloudServiceAnbieter,
            &[],
        );
        let (schema_version, document) = (1, crate::support::build::document("{}"));
        let organisation = name("kost");
        scenario.federation.act(
            &ada,
            Command::ApplyCatalogueEntry {
                name: name("db"),
                organisation,
                schema_version,
                document,
            },
        );
        let outcome =
            scenario.federation.try_to(&first, Command::DeleteCatalogueEntry { name: name("db") });
        assert_eq!(matches!(outcome, verbund_model::Outcome::Accepted(_)), allowed, "{outcome:?}");
    }
}
