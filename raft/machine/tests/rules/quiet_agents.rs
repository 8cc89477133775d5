//! Agents that report only changes, and entries that do not concern an agent.

use std::collections::BTreeSet;

use verbund_model::Command;
use verbund_model::resource::{Amounts, Observation, ObservationUpdate};

use crate::scenario::{Scenario, ended, observation, restored};
use crate::support::build::name;

const MINUTE: u64 = 60_000;

fn update(cluster: &str) -> Command {
    let Observation { allocatable, ready, impairment, .. } = observation(true, "");
    let foreign = Amounts { pods: 7, ..Amounts::default() };
    Command::UpdateObservation(ObservationUpdate {
        cluster: name(cluster),
        allocatable,
        foreign,
        ready,
        impairment,
    })
}

/// Returns a federation in which the agents of `c-nord` and `c-site-b` are quiet.
fn scenario() -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    for cluster in ["c-nord", "c-site-b"] {
        scenario.federation.act(&scenario.agent(cluster), update(cluster));
    }
    scenario
}

fn seen(scenario: &Scenario, cluster: &str) -> Observation {
    scenario.federation.state.cluster(&name(cluster)).unwrap().value.observation.clone().unwrap()
}

/// Acts as a leader that hears all agents but one. Returns the clusters that got a new time.
fn confirmed_after(scenario: &mut Scenario, minutes: u64, unheard: &str) -> Vec<&'static str> {
    let now = scenario.federation.clock + minutes * MINUTE;
    scenario.federation.wait_until(now);

    let state = restored(&scenario.federation.state);
    if let Some(except) = state.due_confirmation(now, |cluster| cluster.as_str() != unheard) {
        scenario.federation.act(&scenario.node(0), Command::ConfirmObservations { except });
    }
    let all = ["c-nord", "c-site-b", "c-site-c"].into_iter();
    all.filter(|cluster| seen(scenario, cluster).measured >= now).collect()
}

#[test]
fn update_keeps_the_kinds_and_classes() {
    let scenario = scenario();
    let foreign = Amounts { pods: 7, ..Amounts::default() };
    let measured = scenario.federation.state.time();
    let expected = Observation { measured, foreign, ..observation(true, "") };
    assert_eq!(seen(&scenario, "c-site-b"), expected);
}

#[test]
fn one_entry_confirms_all_quiet_agents_after_five_minutes() {
    let mut scenario = scenario();
    assert!(confirmed_after(&mut scenario, 4, "").is_empty());
    assert_eq!(confirmed_after(&mut scenario, 1, ""), ["c-nord", "c-site-b"]);
}

#[test]
fn unheard_agent_is_not_confirmed() {
    let mut scenario = scenario();
    assert_eq!(confirmed_after(&mut scenario, 5, "c-nord"), ["c-site-b"]);
    assert!(confirmed_after(&mut scenario, 1, "c-nord").is_empty());
}

#[test]
fn agent_without_a_lease_is_not_confirmed() {
    let mut scenario = scenario();
    scenario.find(&ended("c-site-b", 1));
    assert_eq!(confirmed_after(&mut scenario, 5, ""), ["c-nord"]);
}

#[test]
fn restarted_agent_is_not_confirmed() {
    let mut scenario = scenario();
    let start = Command::RegisterStart { cluster: name("c-nord") };
    scenario.federation.act(&scenario.agent("c-nord"), start);
    assert_eq!(confirmed_after(&mut scenario, 5, ""), ["c-site-b"]);
}

#[test]
fn confirmations_end_seven_hours_after_an_update() {
    let mut scenario = scenario();
    assert_eq!(confirmed_after(&mut scenario, 410, "").len(), 2);
    assert!(confirmed_after(&mut scenario, 10, "").is_empty());
}

#[test]
fn agent_speaks_only_for_its_own_cluster() {
    let mut scenario = scenario();
    let agent = scenario.agent("c-nord");
    scenario.refused_everywhere(&agent, update("c-site-b"));
    scenario.refused_everywhere(&agent, Command::ConfirmObservations { except: BTreeSet::new() });
}

#[test]
fn earlier_formats_refuse_updates_and_confirmations() {
    let state = Scenario::new().federation.state;
    for command in [update("c-nord"), Command::ConfirmObservations { except: BTreeSet::new() }] {
        assert_eq!(state.lacks_format(&command), Some(8));
    }
}

#[test]
fn report_is_news_only_for_its_own_cluster() {
    let mut scenario = scenario();
    let before = scenario.federation.state.clone();
    scenario.federation.act(&scenario.agent("c-site-c"), update("c-site-c"));

    let has_news =
        |at| scenario.federation.state.has_news_for(&name(at), &BTreeSet::new(), &before);
    assert_eq!(["c-nord", "c-site-c"].map(has_news), [false, true]);
}
