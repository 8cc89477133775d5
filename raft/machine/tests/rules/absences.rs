//! Announced absences of nodes.

use verbund_model::resource::NodeAbsence;
use verbund_model::view::Kind;
use verbund_model::{Command, Refusal, WrittenResource};

use crate::exclusions::{exclude, site_order};
use crate::scenario::{Scenario, restored, unreachable};
use crate::support::build::name;

const MINUTE: u64 = 60_000;

fn scenario() -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    scenario
}

fn absence(scenario: &Scenario, site: usize, minutes: u64) -> NodeAbsence {
    NodeAbsence {
        node: scenario.nodes[site].0,
        until: scenario.federation.clock + minutes * MINUTE,
        accept_quorum_loss: false,
    }
}

fn apply(absence: NodeAbsence) -> Command {
    Command::Apply { resource: WrittenResource::NodeAbsence(absence) }
}

pub fn accepting(scenario: &Scenario, site: usize, minutes: u64) -> Command {
    apply(NodeAbsence { accept_quorum_loss: true, ..absence(scenario, site, minutes) })
}

pub fn back(scenario: &Scenario, site: usize) -> Command {
    Command::Delete { kind: Kind::NodeAbsence, name: scenario.nodes[site].0.to_string() }
}

fn announce(scenario: &mut Scenario, site: usize, minutes: u64) {
    let (chef, command) = (scenario.chefs[site].clone(), apply(absence(scenario, site, minutes)));
    scenario.federation.act(&chef, command);
}

fn refusal(scenario: &mut Scenario, site: usize, minutes: u64) -> String {
    let (chef, command) = (scenario.chefs[site].clone(), apply(absence(scenario, site, minutes)));
    scenario.refused_everywhere(&chef, command).to_string()
}

fn wait(scenario: &mut Scenario, minutes: u64) {
    scenario.federation.wait_until(scenario.federation.clock + minutes * MINUTE);
}

fn is_away(scenario: &Scenario, site: &str) -> bool {
    scenario.federation.state.is_away(&name(site), scenario.federation.clock)
}

#[test]
fn absence_ends_by_its_time() {
    let mut scenario = scenario();
    announce(&mut scenario, 1, 20);
    assert!(is_away(&scenario, "site-b") && !is_away(&scenario, "nord"));
    assert_eq!(restored(&scenario.federation.state).head(), scenario.federation.state.head());

    wait(&mut scenario, 20);
    assert!(!is_away(&scenario, "site-b"));
}

#[test]
fn absence_needs_format_7() {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(6);
    for command in [apply(absence(&scenario, 0, 5)), back(&scenario, 0)] {
        let refusal = scenario.refused_everywhere(&scenario.ada(), command);
        assert!(matches!(refusal, Refusal::Malformed { .. }), "{refusal:?}");
    }
}

#[test]
fn only_the_sites_operator_announces() {
    let mut scenario = scenario();
    for other in [
        scenario.ada(),
        scenario.federation.coordinator(0),
        scenario.agent("c-site-b"),
        scenario.node(1),
    ] {
        let refusal = scenario.refused_everywhere(&other, apply(absence(&scenario, 1, 5)));
        assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
    }
}

#[test]
fn only_the_sites_operator_or_a_node_ends_an_absence() {
    let mut scenario = scenario();
    for author in [scenario.chefs[1].clone(), scenario.node(0)] {
        announce(&mut scenario, 1, 5);
        for other in [scenario.ada(), scenario.agent("c-site-b")] {
            let refusal = scenario.refused_everywhere(&other, back(&scenario, 1));
            assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
        }

        scenario.federation.act(&author, back(&scenario, 1));
        assert!(!is_away(&scenario, "site-b"));
    }
}

#[test]
fn absences_cannot_be_chained() {
    let mut scenario = scenario();
    assert!(refusal(&mut scenario, 1, 31).contains("must end by"));
    announce(&mut scenario, 1, 20);

    // Neither an extension nor a new absence after a short break gets more than 30 minutes in all.
    wait(&mut scenario, 15);
    assert!(refusal(&mut scenario, 1, 20).contains("must end by"));
    scenario.federation.act(&scenario.chefs[1].clone(), back(&scenario, 1));
    wait(&mut scenario, 1);
    assert!(refusal(&mut scenario, 1, 20).contains("must end by"));
    announce(&mut scenario, 1, 13);
    wait(&mut scenario, 20);
    assert!(refusal(&mut scenario, 1, 1).contains("next absence"));

    // The pause counts from the end of the absence, not from its deletion.
    scenario.federation.act(&scenario.node(0), back(&scenario, 1));
    wait(&mut scenario, 4);
    announce(&mut scenario, 1, 30);
}

#[test]
fn absence_that_ends_the_quorum_must_be_accepted() {
    let mut scenario = scenario();
    announce(&mut scenario, 1, 5);
    assert!(refusal(&mut scenario, 0, 5).contains("quorum"));

    wait(&mut scenario, 5);
    announce(&mut scenario, 0, 5);
    wait(&mut scenario, 5);
    scenario.find(&unreachable("site-b", 0));
    assert!(refusal(&mut scenario, 0, 5).contains("quorum"));

    scenario.federation.act(&scenario.ada(), accepting(&scenario, 0, 5));
    assert!(is_away(&scenario, "nord"));
}

#[test]
fn lost_site_cannot_be_away() {
    let mut scenario = scenario();
    scenario.find(&unreachable("site-b", 0));
    assert!(refusal(&mut scenario, 1, 5).contains("lost already"));
}

#[test]
fn suspension_ends_the_protection() {
    for suspend in [
        Command::SuspendSite { name: name("site-b") },
        Command::SuspendOrganisation { name: name("b") },
    ] {
        let mut scenario = scenario();
        announce(&mut scenario, 1, 5);
        scenario.federation.act(&scenario.federation.coordinator(0), suspend);
        assert!(!is_away(&scenario, "site-b"));
        assert!(refusal(&mut scenario, 1, 6).contains("suspended"));
    }
}

#[test]
fn exclusion_ends_the_protection() {
    let mut scenario = scenario();
    announce(&mut scenario, 1, 5);
    let order = site_order(&scenario.federation, "site-b");
    exclude(&mut scenario, order);
    assert!(!is_away(&scenario, "site-b"));
}
