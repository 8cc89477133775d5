//! Announced absences of nodes.

use verbund_model::resource::NodeAbsence;
use verbund_model::view::Kind;
use verbund_model::{Command, Refusal, WrittenResource};

use crate::country::{Country, restored, unreachable};
use crate::exclusions::{exclude, site_order};
use crate::support::build::name;

const MINUTE: u64 = 60_000;

fn country() -> Country {
    let mut country = Country::new();
    country.f.switch_all_on();
    country
}

fn absence(country: &Country, site: usize, minutes: u64) -> NodeAbsence {
    NodeAbsence { node: country.nodes[site].0, until: country.f.clock + minutes * MINUTE, accept_quorum_loss: false }
}

fn apply(absence: NodeAbsence) -> Command {
    Command::Apply { resource: WrittenResource::NodeAbsence(absence) }
}

pub fn accepting(country: &Country, site: usize, minutes: u64) -> Command {
    apply(NodeAbsence { accept_quorum_loss: true, ..absence(country, site, minutes) })
}

pub fn back(country: &Country, site: usize) -> Command {
    Command::Delete { kind: Kind::NodeAbsence, name: country.nodes[site].0.to_string() }
}

fn announce(country: &mut Country, site: usize, minutes: u64) {
    let (chef, command) = (country.chefs[site].clone(), apply(absence(country, site, minutes)));
    country.f.act(&chef, command);
}

fn refusal(country: &mut Country, site: usize, minutes: u64) -> String {
    let (chef, command) = (country.chefs[site].clone(), apply(absence(country, site, minutes)));
    country.refused_everywhere(&chef, command).to_string()
}

fn wait(country: &mut Country, minutes: u64) {
    country.f.wait_until(country.f.clock + minutes * MINUTE);
}

fn is_away(country: &Country, site: &str) -> bool {
    country.f.state.is_away(&name(site), country.f.clock)
}

#[test]
fn absence_ends_by_its_time() {
    let mut country = country();
    announce(&mut country, 1, 20);
    assert!(is_away(&country, "site-b") && !is_away(&country, "nord"));
    assert_eq!(restored(&country.f.state).head(), country.f.state.head());

    wait(&mut country, 20);
    assert!(!is_away(&country, "site-b"));
}

#[test]
fn absence_needs_format_7() {
    let mut country = Country::new();
    country.f.switch_on(6);
    for command in [apply(absence(&country, 0, 5)), back(&country, 0)] {
        let refusal = country.refused_everywhere(&country.ada(), command);
        assert!(matches!(refusal, Refusal::Malformed { .. }), "{refusal:?}");
    }
}

#[test]
fn only_the_sites_operator_announces() {
    let mut country = country();
    for other in [country.ada(), country.f.coordinator(0), country.agent("c-site-b"), country.node(1)] {
        let refusal = country.refused_everywhere(&other, apply(absence(&country, 1, 5)));
        assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
    }
}

#[test]
fn only_the_sites_operator_or_a_node_ends_an_absence() {
    let mut country = country();
    for author in [country.chefs[1].clone(), country.node(0)] {
        announce(&mut country, 1, 5);
        for other in [country.ada(), country.agent("c-site-b")] {
            let refusal = country.refused_everywhere(&other, back(&country, 1));
            assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal:?}");
        }

        country.f.act(&author, back(&country, 1));
        assert!(!is_away(&country, "site-b"));
    }
}

#[test]
fn absences_cannot_be_chained() {
    let mut country = country();
    assert!(refusal(&mut country, 1, 31).contains("must end by"));
    announce(&mut country, 1, 20);

    // Neither an extension nor a new absence after a short break gets more than 30 minutes in all.
    wait(&mut country, 15);
    assert!(refusal(&mut country, 1, 20).contains("must end by"));
    country.f.act(&country.chefs[1].clone(), back(&country, 1));
    wait(&mut country, 1);
    assert!(refusal(&mut country, 1, 20).contains("must end by"));
    announce(&mut country, 1, 13);
    wait(&mut country, 20);
    assert!(refusal(&mut country, 1, 1).contains("next absence"));

    // The pause counts from the end of the absence, not from its deletion.
    country.f.act(&country.node(0), back(&country, 1));
    wait(&mut country, 4);
    announce(&mut country, 1, 30);
}

#[test]
fn absence_that_ends_the_quorum_must_be_accepted() {
    let mut country = country();
    announce(&mut country, 1, 5);
    assert!(refusal(&mut country, 0, 5).contains("quorum"));

    wait(&mut country, 5);
    announce(&mut country, 0, 5);
    wait(&mut country, 5);
    country.find(&unreachable("site-b", 0));
    assert!(refusal(&mut country, 0, 5).contains("quorum"));

    country.f.act(&country.ada(), accepting(&country, 0, 5));
    assert!(is_away(&country, "nord"));
}

#[test]
fn lost_site_cannot_be_away() {
    let mut country = country();
    country.find(&unreachable("site-b", 0));
    assert!(refusal(&mut country, 1, 5).contains("lost already"));
}

#[test]
fn suspension_ends_the_protection() {
    for suspend in [Command::SuspendSite { name: name("site-b") }, Command::SuspendOrganisation { name: name("b") }] {
        let mut country = country();
        announce(&mut country, 1, 5);
        country.f.act(&country.f.coordinator(0), suspend);
        assert!(!is_away(&country, "site-b"));
        assert!(refusal(&mut country, 1, 6).contains("suspended"));
    }
}

#[test]
fn exclusion_ends_the_protection() {
    let mut country = country();
    announce(&mut country, 1, 5);
    let order = site_order(&country.f, "site-b");
    exclude(&mut country, order);
    assert!(!is_away(&country, "site-b"));
}
