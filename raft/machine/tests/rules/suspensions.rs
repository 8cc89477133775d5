//! Suspensions of several members together, with a reason, until a coordinator or the clock ends
//! them.

use verbund_machine::voter_plan;
use verbund_model::resource::{Standing, Suspension};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, NodeId, Refusal, WrittenResource};

use crate::exclusions::{exclude, site_order};
use crate::scenario::{Scenario, restored};
use crate::support::build::name;
use crate::support::keys::Signer;

fn scenario() -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    scenario
}

pub fn suspension(
    named: &str,
    organisations: &[&str],
    sites: &[&str],
    until: Option<u64>,
) -> Suspension {
    Suspension {
        name: name(named),
        organisations: organisations.iter().map(|one| name(one)).collect(),
        sites: sites.iter().map(|one| name(one)).collect(),
        reason: "Zugangsdaten im Netz".to_owned(),
        until,
    }
}

pub fn apply(suspension: &Suspension) -> Command {
    Command::Apply { resource: WrittenResource::Suspension(suspension.clone()) }
}

fn end(named: &str) -> Command {
    Command::Delete { kind: Kind::Suspension, name: named.to_owned() }
}

fn sites(scenario: &Scenario) -> Vec<Standing> {
    ["nord", "site-b", "site-c"]
        .iter()
        .map(|site| scenario.federation.state.site(&name(site)).unwrap().value.standing)
        .collect()
}

fn refused(scenario: &mut Scenario, author: &Signer, command: Command, part: &str) {
    let refusal = scenario.refused_everywhere(author, command).to_string();
    assert!(refusal.contains(part), "{refusal}");
}

#[test]
fn suspension_of_several_members_ends_by_itself() {
    use Standing::{Active, Suspended};
    let mut scenario = scenario();
    let (ada, first, node) = (scenario.ada(), scenario.federation.coordinator(0), scenario.node(0));
    let until = scenario.federation.clock + 3_600_000;
    let lock = suspension("alarm", &["b"], &["site-b", "site-c"], Some(until));
    refused(&mut scenario, &ada, apply(&lock), "a coordinator");
    scenario.federation.act(&first, apply(&lock));
    assert_eq!(sites(&scenario), [Active, Suspended, Suspended]);
    assert_eq!(
        scenario.federation.state.organisation(&name("b")).unwrap().value.standing,
        Suspended
    );
    assert!(matches!(scenario.federation.act(&first, apply(&lock)), Accepted::Unchanged { .. }));

    // A node cannot end a suspension before its time is over.
    refused(&mut scenario, &node, end("alarm"), "is not over");
    scenario.federation.wait_until(until);
    scenario.federation.act(&node, end("alarm"));
    assert_eq!(sites(&scenario), [Active; 3]);
    assert!(scenario.federation.state.suspensions().next().is_none());
    assert_eq!(restored(&scenario.federation.state).head(), scenario.federation.state.head());
}

#[test]
fn expired_suspension_does_not_lift_another_one() {
    use Standing::{Active, Suspended};
    let mut scenario = scenario();
    let (first, second) = (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    let until = Some(scenario.federation.clock + 3_600_000);
    scenario.federation.act(&first, Command::SuspendSite { name: name("site-b") });
    let refusal =
        scenario.refused_everywhere(&first, apply(&suspension("alarm", &[], &["site-b"], until)));
    assert!(matches!(refusal, Refusal::Suspended { .. }), "{refusal:?}");

    // Two suspensions may overlap: the member is suspended while either is in force.
    scenario.federation.act(&first, apply(&suspension("eins", &[], &["nord", "site-c"], until)));
    scenario.federation.act(&second, apply(&suspension("zwei", &[], &["site-c"], None)));
    scenario.federation.act(&second, end("eins"));
    assert_eq!(sites(&scenario), [Active, Suspended, Suspended]);

    // A command that sets a member's standing overrides every suspension, and removes the member
    // from them.
    scenario.federation.act(&first, apply(&suspension("drei", &[], &["nord", "site-c"], until)));
    scenario.federation.act(&first, Command::ResumeSite { name: name("site-c") });
    assert_eq!(sites(&scenario), [Suspended, Suspended, Active]);
    let names: Vec<_> =
        scenario.federation.state.suspensions().map(|held| held.value.name.to_string()).collect();
    assert_eq!(names, ["drei"], "a suspension without members must be deleted");
    scenario.federation.act(&first, Command::SuspendSite { name: name("nord") });
    assert!(scenario.federation.state.suspensions().next().is_none());
    assert_eq!(
        sites(&scenario),
        [Suspended, Suspended, Active],
        "both members must stay suspended"
    );
    assert_eq!(restored(&scenario.federation.state).head(), scenario.federation.state.head());
}

#[test]
fn invalid_suspensions_are_refused() {
    let mut scenario = scenario();
    let first = scenario.federation.coordinator(0);
    let good = suspension("alarm", &[], &["site-b"], None);
    let mut wrong = |change: fn(&mut Suspension), part: &str| {
        let mut suspension = good.clone();
        change(&mut suspension);
        refused(&mut scenario, &first, apply(&suspension), part);
    };
    wrong(|it| it.sites.clear(), "at least one member");
    wrong(|it| it.reason = " ".to_owned(), "1 to 1000 characters");
    wrong(|it| it.until = Some(1), "allowed is a time after");
    wrong(|it| it.sites = [name("nirgends")].into(), "site nirgends does not exist");
    wrong(|it| it.organisations = [name("niemand")].into(), "organisation niemand does not exist");
}

/// An exclusion replaces a suspension, and the end of the suspension does not lift it.
#[test]
fn ended_suspension_does_not_lift_an_exclusion() {
    let mut scenario = scenario();
    let first = scenario.federation.coordinator(0);
    let until = scenario.federation.clock + 3_600_000;
    scenario
        .federation
        .act(&first, apply(&suspension("alarm", &[], &["site-b", "site-c"], Some(until))));
    let order = site_order(&scenario.federation, "site-b");
    exclude(&mut scenario, order);
    scenario.federation.act(&first, end("alarm"));
    assert_eq!(sites(&scenario), [Standing::Active, Standing::Excluded, Standing::Active]);
}

/// A suspended member votes only if there are no other voters.
#[test]
fn suspended_member_loses_its_vote_to_another() {
    let mut scenario = scenario();
    let first = scenario.federation.coordinator(0);
    scenario.federation.organisation("d");
    let (node, _) = scenario.federation.site("site-d", "d", "DE-HE");
    let ids =
        |plan: &verbund_machine::VoterPlan| plan.voters.iter().copied().collect::<Vec<NodeId>>();
    assert!(!ids(&voter_plan(&scenario.federation.state)).contains(&node));
    scenario.federation.act(&first, apply(&suspension("alarm", &[], &["site-b"], None)));
    let plan = voter_plan(&scenario.federation.state);
    assert!(ids(&plan).contains(&node) && !ids(&plan).contains(&scenario.nodes[1].0), "{plan:?}");
    scenario.federation.act(&first, apply(&suspension("auch", &["d"], &[], None)));
    assert_eq!(
        voter_plan(&scenario.federation.state).voters.len(),
        3,
        "three vote, even if one of them is suspended"
    );
}
