//! Organisations and sites leave in order. Their workloads move away and their votes pass to other
//! nodes, before their keys and nodes are removed.

use verbund_machine::voter_plan;
use verbund_model::resource::{
    CopyRole, DistanceClass, FailoverAuthority, FenceLevel, LeaveStep, Mode, NodeStanding, Standby,
    Standing,
};
use verbund_model::{Accepted, Command, NodeId, Refusal};

use crate::exclusions::{exclude, site_order};
use crate::scenario::{Scenario, apply, spec, workload};
use crate::support::build::name;

const SITES: [&str; 3] = ["nord", "site-b", "site-c"];
const ORGANISATIONS: [&str; 3] = ["kost", "b", "c"];

fn leave(number: usize, step: LeaveStep) -> Command {
    Command::Leave {
        organisation: name(ORGANISATIONS[number]),
        site: Some(name(SITES[number])),
        step,
    }
}

fn leave_whole(number: usize, step: LeaveStep) -> Command {
    Command::Leave { organisation: name(ORGANISATIONS[number]), site: None, step }
}

fn conflict(refusal: &Refusal, part: &str) {
    let Refusal::Conflict { what } = refusal else { panic!("{refusal:?}") };
    assert!(what.to_string().contains(part), "{what}");
}

/// Changes the voters so that one site's node no longer votes.
fn without_vote(scenario: &mut Scenario, number: usize) {
    let plan: Vec<NodeId> = voter_plan(&scenario.federation.state).voters.into_iter().collect();
    let leaving = scenario.nodes[number].0;
    assert!(!plan.contains(&leaving), "a leaving site must not vote: {plan:?}");
    scenario.federation.members(&[&plan], &[leaving]);
}

#[test]
fn site_can_leave_once_nothing_runs_there() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    let far = Standby { distance: DistanceClass::Betriebsredundant };
    let guarded = Mode::Exclusive { fence: FenceLevel::Guard };
    scenario
        .federation
        .act(&ada, apply("w", spec(guarded, FailoverAuthority::Automatic, Some(far))));
    let old = scenario.active("w")[0].clone();
    let site = old.cluster.as_str().trim_start_matches("c-").to_owned();
    let number = SITES.iter().position(|other| *other == site).unwrap();
    let (chef, other) = (scenario.chefs[number].clone(), scenario.chefs[(number + 1) % 3].clone());

    let refused = scenario.refused_everywhere(&other, leave(number, LeaveStep::Begin));
    assert!(matches!(refused, Refusal::NotAuthorised { .. }), "{refused:?}");
    conflict(
        &scenario.refused_everywhere(&chef, leave(number, LeaveStep::Finish)),
        "has not begun to leave",
    );
    assert!(matches!(
        scenario.federation.act(&chef, leave(number, LeaveStep::Begin)),
        Accepted::Changed { .. }
    ));
    assert!(matches!(
        scenario.federation.act(&chef, leave(number, LeaveStep::Begin)),
        Accepted::Unchanged { .. }
    ));
    assert_eq!(
        scenario.federation.state.site(&name(&site)).unwrap().value.standing,
        Standing::Leaving
    );
    // Leaving can be cancelled. Then nothing has changed.
    scenario.federation.act(&chef, leave(number, LeaveStep::Stay));
    assert_eq!(
        scenario.federation.state.site(&name(&site)).unwrap().value.standing,
        Standing::Active
    );
    scenario.federation.act(&chef, leave(number, LeaveStep::Begin));

    conflict(
        &scenario.refused_everywhere(&chef, leave(number, LeaveStep::Finish)),
        "have a copy on",
    );
    assert!(scenario.federation.state.is_due(&workload("w"), scenario.federation.clock));
    let by = scenario.node((number + 1) % 3);
    scenario.federation.act(&by, Command::Replan { workload: workload("w") });
    scenario.receipt("w", old.cluster.as_str(), old.epoch);
    assert!(scenario.copies("w").iter().all(|(cluster, ..)| *cluster != old.cluster.as_str()));
    assert!(scenario.copies("w").iter().any(|(_, role, _)| *role == CopyRole::Active));

    conflict(&scenario.refused_everywhere(&chef, leave(number, LeaveStep::Finish)), "votes yet");
    without_vote(&mut scenario, number);
    scenario.federation.act(&chef, leave(number, LeaveStep::Finish));
    let state = &scenario.federation.state;
    assert_eq!(state.site(&name(&site)).unwrap().value.standing, Standing::Left);
    assert_eq!(
        state.node(&scenario.nodes[number].0).unwrap().value.standing,
        NodeStanding::Removed
    );
    assert!(state.cluster(&old.cluster).is_none());
    for key in [scenario.nodes[number].1.id, scenario.agents[&old.cluster].id] {
        assert!(state.key(&key).unwrap().value.revoked, "{key}");
    }
    assert!(
        !state.is_excluded_site(&name(&site)) && state.distrust() == Default::default(),
        "a site that has left must not be distrusted"
    );
    // The organisation stays a member, and its users can still act.
    let organisation = state.organisation(&name(ORGANISATIONS[number])).unwrap();
    assert_eq!(organisation.value.standing, Standing::Active);
    conflict(
        &scenario.refused_everywhere(&chef, leave(number, LeaveStep::Stay)),
        "has left the federation",
    );
    let coordinator = scenario.federation.coordinator(0);
    for command in
        [Command::ResumeSite { name: name(&site) }, Command::SuspendSite { name: name(&site) }]
    {
        conflict(&scenario.refused_everywhere(&coordinator, command), "has left the federation");
    }
}

#[test]
fn organisation_leaves_with_its_sites_and_keys() {
    let mut scenario = Scenario::new();
    let ada = scenario.ada();
    let parallel = Mode::Parallel { copies: 1 };
    scenario.federation.act(&ada, apply("w", spec(parallel, FailoverAuthority::Automatic, None)));
    let at = scenario.active("w")[0].cluster.to_string();
    // Picks one of the other sites, where nothing runs.
    let number = (1..3).find(|number| at != format!("c-{}", SITES[*number])).unwrap();
    let chef = scenario.chefs[number].clone();
    scenario.federation.act(&chef, leave_whole(number, LeaveStep::Begin));
    without_vote(&mut scenario, number);
    scenario.federation.act(&chef, leave_whole(number, LeaveStep::Finish));
    let organisation =
        scenario.federation.state.organisation(&name(ORGANISATIONS[number])).unwrap();
    assert_eq!(organisation.value.standing, Standing::Left);
    assert_eq!(
        scenario.federation.state.site(&name(SITES[number])).unwrap().value.standing,
        Standing::Left
    );
    let refused = scenario.federation.refused(&chef, leave_whole(number, LeaveStep::Stay));
    assert!(matches!(refused, Refusal::KeyRevoked { .. }), "{refused:?}");

    // An organisation must delete its workloads before it leaves, wherever they run.
    scenario.federation.act(&ada, leave_whole(0, LeaveStep::Begin));
    let refused = scenario.federation.refused(&ada, leave_whole(0, LeaveStep::Finish));
    assert!(matches!(refused, Refusal::Conflict { .. }), "{refused:?}");
}

#[test]
fn an_excluded_site_stays_excluded_when_its_organisation_leaves() {
    let mut scenario = Scenario::new();
    let order = site_order(&scenario.federation, SITES[1]);
    exclude(&mut scenario, order);
    let chef = scenario.chefs[1].clone();
    scenario.federation.act(&chef, leave_whole(1, LeaveStep::Finish));
    assert_eq!(
        scenario.federation.state.organisation(&name("b")).unwrap().value.standing,
        Standing::Left
    );
    assert_eq!(
        scenario.federation.state.site(&name(SITES[1])).unwrap().value.standing,
        Standing::Excluded
    );
}

#[test]
fn suspended_site_cannot_leave() {
    let mut scenario = Scenario::new();
    let (chef, coordinator) = (scenario.chefs[1].clone(), scenario.federation.coordinator(0));
    scenario.federation.act(&coordinator, Command::SuspendSite { name: name(SITES[1]) });
    let refused = scenario.refused_everywhere(&chef, leave(1, LeaveStep::Begin));
    assert!(matches!(refused, Refusal::Suspended { .. }), "{refused:?}");
    let refused = scenario.refused_everywhere(
        &scenario.chefs[2].clone(),
        Command::Leave {
            organisation: name("c"),
            site: Some(name(SITES[1])),
            step: LeaveStep::Begin,
        },
    );
    conflict(&refused, "belongs to organisation b");
}

#[test]
fn leaving_sites_give_up_their_votes() {
    let mut scenario = Scenario::new();
    for number in 1..3 {
        let chef = scenario.chefs[number].clone();
        scenario.federation.act(&chef, leave(number, LeaveStep::Begin));
    }
    // Leaving sites do not vote while another one stays.
    let plan = voter_plan(&scenario.federation.state).voters;
    assert_eq!(plan, [scenario.nodes[0].0].into());
}
