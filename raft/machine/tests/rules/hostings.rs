//! A site decides whose workloads it runs, how much they reserve, and which ones stop.

use serde_json::{Value, json};
use verbund_machine::{HostingEffect, State};
use verbund_model::resource::{
    CopyRole, DistanceClass, FailoverAuthority, FenceLevel, Hosting, Mode, Standby, Usage,
    UserRole, Waiting, WorkloadSpec,
};
use verbund_model::view::Kind;
use verbund_model::{Command, Refusal, WrittenResource};
use verbund_planner::Rule;

use crate::scenario::{Scenario, apply, ended, observation, restored, spec, unreachable};
use crate::stored_data::{claim, report};
use crate::support::build::name;

const EXCLUSIVE: Mode = Mode::Exclusive { fence: FenceLevel::Guard };
const SITES: [&str; 3] = ["nord", "site-b", "site-c"];
const HOME: &str = "c-site-b";

fn hosting(site: &str, mut spec: Value) -> Hosting {
    spec["name"] = site.into();
    serde_json::from_value(spec).unwrap()
}

fn written(site: &str, spec: Value) -> Command {
    Command::Apply { resource: WrittenResource::Hosting(hosting(site, spec)) }
}

/// Applies a hosting as the operator of its site.
pub fn host(scenario: &mut Scenario, site: &str, spec: Value) {
    let operator = scenario.chefs[SITES.iter().position(|one| *one == site).unwrap()].clone();
    scenario.federation.act(&operator, written(site, spec));
}

/// Panics with `place` if a site has an active copy or a standby of a workload that it has stopped.
pub fn check_stops(state: &State, place: &str) {
    for hosting in state.hostings().map(|held| &held.value) {
        for cluster in state.clusters_of(&hosting.name) {
            for (workload, copy) in state.desired(&cluster) {
                let is_stopped = hosting.stop.contains(&workload.value.name);
                assert!(!is_stopped || copy.role == CopyRole::Stopping, "{place}: {copy:?}");
            }
        }
    }
}

fn automatic(mode: Mode) -> WorkloadSpec {
    spec(mode, FailoverAuthority::Automatic, None)
}

fn at_home(mut spec: WorkloadSpec) -> WorkloadSpec {
    spec.requirements.sites = [name("site-b")].into();
    spec
}

/// Returns a scenario in which the workload `w` runs at [`HOME`].
fn running(wanted: WorkloadSpec) -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(8);
    scenario.federation.act(&scenario.ada(), apply("w", at_home(wanted.clone())));
    scenario.federation.act(&scenario.ada(), apply("w", wanted));
    scenario
}

/// Lets the agents stop old copies and the leader replan, on a state from a snapshot.
fn settle(scenario: &mut Scenario) {
    for _ in 0..2 {
        for (cluster, role, epoch) in scenario.copies("w") {
            if role == CopyRole::Stopping {
                scenario.receipt("w", &cluster, epoch);
            }
        }
        scenario.federation.state = restored(&scenario.federation.state);
        scenario.federation.try_to(&scenario.node(0), Command::Replan { workload: name("w") });
    }
}

fn active(scenario: &Scenario, workload: &str) -> Vec<String> {
    scenario.active(workload).iter().map(|copy| copy.cluster.to_string()).collect()
}

/// Returns the reasons of the open incidents.
fn incidents(scenario: &Scenario) -> Vec<String> {
    let all = scenario.federation.state.list(Kind::Incident, None, usize::MAX).into_iter();
    let open = all.filter(|one| one.status["resolved"] == false);
    open.map(|one| one.spec["reason"].as_str().unwrap().to_owned()).collect()
}

fn foreseen(scenario: &Scenario, site: &str, spec: Value) -> Vec<(HostingEffect, Option<String>)> {
    let (state, now) = (&scenario.federation.state, scenario.federation.clock);
    let copies = state.hosting_plan(&hosting(site, spec), now).unwrap().copies.into_iter();
    copies.map(|copy| (copy.effect, copy.to.map(|to| to.to_string()))).collect()
}

#[test]
fn hosting_needs_format_8_and_the_operator_of_its_site() {
    let mut scenario = Scenario::new();
    let (operator, command) = (scenario.chefs[1].clone(), written("site-b", json!({})));
    scenario.federation.switch_on(7);
    let early = scenario.refused_everywhere(&operator, command.clone());
    assert!(matches!(early, Refusal::Malformed { .. }), "{early}");

    scenario.federation.switch_on(8);
    scenario.federation.act(&operator, command);
    let deletion = Command::Delete { kind: Kind::Hosting, name: "site-b".to_owned() };
    for other in [scenario.ada(), scenario.federation.coordinator(0)] {
        for command in [written("site-b", json!({ "allow": [] })), deletion.clone()] {
            let refusal = scenario.refused_everywhere(&other, command);
            assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal}");
        }
    }
}

#[test]
fn mistakes_in_a_hosting_are_refused() {
    let mut scenario = running(automatic(EXCLUSIVE));
    let entry = |entry: Value| json!({ "allow": [{ "organisation": "*" }, entry] });
    let cases = [
        (json!({ "stop": ["x"] }), "workload x"),
        (entry(json!({ "organisation": "nobody" })), "organisation nobody"),
        (entry(json!({ "organisation": "b", "clusters": ["c-nord"] })), "c-nord"),
        (entry(json!({ "organisation": "b", "amounts": { "pods": 0 } })), "an amount of 0"),
        (entry(json!({ "organisation": "*", "clusters": [HOME] })), "an earlier entry"),
    ];

    for (spec, part) in cases {
        let operator = scenario.chefs[1].clone();
        let refusal = scenario.refused_everywhere(&operator, written("site-b", spec)).to_string();
        assert!(refusal.contains(part), "{refusal}");
    }
}

#[test]
fn removed_cluster_does_not_block_the_next_change() {
    let mut scenario = running(automatic(EXCLUSIVE));
    let allow = json!([{ "organisation": "*", "clusters": ["c-site-c"] }]);
    host(&mut scenario, "site-c", json!({ "allow": allow }));
    scenario.find(&ended("c-site-c", 1));
    let operator = scenario.chefs[2].clone();
    scenario.federation.act(&operator, Command::RemoveCluster { name: name("c-site-c") });

    host(&mut scenario, "site-c", json!({ "allow": allow, "stop": ["w"] }));
}

#[test]
fn stop_acts_in_its_own_entry_during_a_freeze() {
    let mut wanted = at_home(automatic(EXCLUSIVE));
    let freeze = json!({ "from": "2020-01-01", "to": "2040-01-01", "reason": "Wahl" });
    wanted.maintenance = serde_json::from_value(json!({ "freezes": [freeze] })).unwrap();
    let mut scenario = running(wanted);
    let stop = json!({ "stop": ["w"] });
    assert_eq!(foreseen(&scenario, "site-b", stop.clone()), [(HostingEffect::Stops, None)]);

    host(&mut scenario, "site-b", stop);
    assert_eq!(scenario.copies("w"), [(HOME.to_owned(), CopyRole::Stopping, 1)]);

    // Neither the end of the copy nor a healthy cluster resolves the incident.
    settle(&mut scenario);
    let healthy = Command::Observe { cluster: name(HOME), observation: observation(true, "") };
    scenario.federation.act(&scenario.agent(HOME), healthy);
    assert_eq!(scenario.copies("w"), []);
    assert_eq!(incidents(&scenario), ["site site-b has stopped the workload"]);

    assert_eq!(foreseen(&scenario, "site-b", json!({})), [(HostingEffect::Arrives, None)]);
    let deletion = Command::Delete { kind: Kind::Hosting, name: "site-b".to_owned() };
    scenario.federation.act(&scenario.chefs[1].clone(), deletion);
    settle(&mut scenario);
    assert_eq!((active(&scenario, "w"), incidents(&scenario)), (vec![HOME.to_owned()], vec![]));
}

#[test]
fn workload_that_is_not_hosted_moves_as_foreseen() {
    for mode in [EXCLUSIVE, Mode::Parallel { copies: 1 }] {
        let mut scenario = running(automatic(mode));
        let (before, others) = (scenario.federation.state.clone(), json!({ "allow": [] }));
        let foreseen = foreseen(&scenario, "site-b", others.clone());

        host(&mut scenario, "site-b", others);
        assert!(scenario.federation.state.concerned_since(&before).contains(&name("w")));
        assert!(incidents(&scenario)[0].contains("no longer hosts"));

        settle(&mut scenario);
        assert_eq!(foreseen, [(HostingEffect::Leaves, active(&scenario, "w").pop())]);
        assert_ne!(active(&scenario, "w"), [HOME]);
        assert_eq!(incidents(&scenario), [""; 0]);
    }
}

#[test]
fn workload_leaves_its_local_claims_only_with_its_owner() {
    for mode in [EXCLUSIVE, Mode::Parallel { copies: 1 }] {
        let mut scenario = running(automatic(mode));
        let stored = report(HOME, "w", &[claim("data", Usage::Local)]);
        scenario.federation.act(&scenario.agent(HOME), stored);

        let nobody = json!({ "allow": [] });
        assert_eq!(foreseen(&scenario, "site-b", nobody.clone()), [(HostingEffect::Stays, None)]);
        host(&mut scenario, "site-b", nobody);
        settle(&mut scenario);
        assert_eq!(active(&scenario, "w"), [HOME]);

        let stop = json!({ "stop": ["w"] });
        assert_eq!(foreseen(&scenario, "site-b", stop.clone()), [(HostingEffect::Stops, None)]);
        host(&mut scenario, "site-b", stop);
        settle(&mut scenario);
        assert_eq!(scenario.copies("w"), []);
        assert_eq!(scenario.placement("w").waiting, Some(Waiting::Person));
        assert_eq!(scenario.federation.state.stored_of(&name("w")).count(), 1);

        // Once the site allows it, the owner's word returns it to its data.
        host(&mut scenario, "site-b", json!({}));
        let again =
            Command::Failover { workload: name("w"), to: Some(name(HOME)), accept_loss: false };
        scenario.federation.act(&scenario.ada(), again);
        assert_eq!(active(&scenario, "w"), [HOME]);
    }
}

#[test]
fn stopped_database_does_not_start_at_a_standby_without_its_rows() {
    let mut scene = crate::databases::Scene::new(crate::databases::with_data());
    let (primary, scenario) = (scene.primary.clone(), &mut scene.scenario);
    let site = crate::databases::site_of(&primary);

    host(scenario, site, json!({ "stop": ["w"] }));
    settle(scenario);
    assert_eq!(active(scenario, "w"), [""; 0]);
    assert_eq!(scenario.placement("w").waiting, Some(Waiting::Person));

    host(scenario, site, json!({}));
    settle(scenario);
    assert_eq!(active(scenario, "w"), [primary]);
}

fn with_standby() -> (Scenario, String) {
    let standby = Some(Standby { distance: DistanceClass::Betriebsredundant });
    let scenario = running(spec(EXCLUSIVE, FailoverAuthority::Automatic, standby));
    let mut copies = scenario.copies("w").into_iter();
    let standby = copies.find(|copy| copy.1 == CopyRole::Standby).unwrap().0;
    (scenario, standby)
}

#[test]
fn standby_leaves_a_site_that_no_longer_hosts_it() {
    let (mut scenario, standby) = with_standby();
    let (site, nobody) = (standby.trim_start_matches("c-"), json!({ "allow": [] }));
    let foreseen = foreseen(&scenario, site, nobody.clone());

    host(&mut scenario, site, nobody);
    settle(&mut scenario);
    let others = scenario.copies("w").into_iter().filter(|copy| copy.0 != HOME);
    let others: Vec<_> = others.map(|copy| (HostingEffect::Leaves, Some(copy.0))).collect();
    assert_eq!(foreseen, others);
    assert!(scenario.copies("w").iter().all(|copy| copy.0 != standby));
}

#[test]
fn standby_takes_over_beyond_its_share() {
    let (mut scenario, standby) = with_standby();
    let site = standby.trim_start_matches("c-");
    let small = json!({ "allow": [{ "organisation": "*", "amounts": { "cpuMillis": 1 } }] });
    let plan = scenario.federation.state.hosting_plan(&hosting(site, small.clone()), 0).unwrap();
    assert_eq!((plan.copies, plan.exceeded), (vec![], vec![0]));

    host(&mut scenario, site, small);
    scenario.find(&unreachable("site-b", 0));
    scenario.find(&ended(HOME, 1));
    assert_eq!(active(&scenario, "w"), [standby]);
}

#[test]
fn sub_organisation_uses_the_share_of_its_parent() {
    let wanted = at_home(automatic(EXCLUSIVE));
    let mut scenario = running(wanted.clone());
    let chef = scenario.federation.ring.p256();
    let create = Command::CreateSubOrganisation {
        parent: name("kost"),
        name: name("amt"),
        display_name: "Amt".to_owned(),
        roles: [verbund_model::resource::OrgRole::Softwarebetreiber].into(),
        administrator: name("chef"),
        administrator_key: chef.key.clone(),
    };
    scenario.federation.act(&scenario.ada(), create);
    scenario.federation.bind(&chef, "amt", "chef", UserRole::Softwarebetreiber, &[]);

    let share = |pods: u64| {
        let own = json!({ "organisation": "kost", "amounts": { "pods": pods } });
        json!({ "allow": [{ "organisation": "*" }, own] })
    };
    host(&mut scenario, "site-b", share(1));
    let (organisation, customer, expect, emergency) = (name("amt"), None, None, None);
    let second = Command::ApplyWorkload {
        name: name("v"),
        organisation,
        customer,
        spec: wanted,
        expect,
        emergency,
    };
    scenario.federation.act(&chef, second);
    assert_eq!(scenario.copies("v"), []);

    host(&mut scenario, "site-b", share(2));
    scenario.federation.act(&scenario.node(0), Command::Replan { workload: name("v") });
    assert_eq!(active(&scenario, "v"), [HOME]);
}

#[test]
fn running_workload_does_not_grow_beyond_its_share() {
    let mut scenario = running(automatic(EXCLUSIVE));
    let share =
        |pods: u64| json!({ "allow": [{ "organisation": "*", "amounts": { "pods": pods } }] });
    let with_pods = |pods: u64| {
        let mut wanted = automatic(EXCLUSIVE);
        wanted.requirements.amounts.pods = pods;
        apply("w", wanted)
    };
    host(&mut scenario, "site-b", share(4));
    scenario.federation.act(&scenario.ada(), with_pods(4));

    for (pods, part) in [(5, "share at this site is too small"), (0, "more than zero")] {
        let refusal = scenario.refused_everywhere(&scenario.ada(), with_pods(pods)).to_string();
        assert!(refusal.contains(part), "{refusal}");
    }

    host(&mut scenario, "site-b", share(1));
    scenario.federation.act(&scenario.ada(), with_pods(3));
    assert_eq!(active(&scenario, "w"), [HOME]);
}

#[test]
fn why_lists_the_rules_only_for_a_site_with_a_hosting() {
    let mut scenario = running(automatic(EXCLUSIVE));
    host(&mut scenario, "site-b", json!({}));

    for cluster in scenario.federation.state.why(&name("w"), 0).unwrap().clusters {
        let rules = cluster.tried.iter().map(|tried| tried.rule);
        let own = rules.filter(|rule| matches!(rule, Rule::Hosting | Rule::Stopped | Rule::Share));
        assert_eq!(own.count(), if cluster.cluster.as_str() == HOME { 3 } else { 0 });
    }
}
