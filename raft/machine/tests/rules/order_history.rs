//! What an order binds to, what its changes do, and what it remembers.

use serde_json::{Value, json};
use verbund_machine::offer_digest;
use verbund_model::catalogue::{IncidentMessage, Order, OrderAct, OrderStep};
use verbund_model::resource::{CopyPhase, FailoverAuthority, Millis, WorkloadSpec};
use verbund_model::{Command, Document, SiteName};

use crate::market::{DAY, Market, ordered_spec, publish, workload};
use crate::scenario::{ended, observation};
use crate::support::build::name;

const MINUTE: Millis = 60_000;

fn offer(change: impl FnOnce(&mut Value)) -> Value {
    let mut offer = verbund_samples::offer();
    change(&mut offer);
    offer
}

fn acts(market: &Market) -> Vec<OrderAct> {
    market.scenario.federation.state.order_events().map(|held| held.value.act).collect()
}

#[test]
fn order_binds_only_to_the_offer_that_it_names() {
    let mut market = Market::new();
    let dearer = offer(|offer| offer["plans"][1]["prices"][0]["euros"] = json!("2000"));
    market.provide(publish("postgresql", &dearer));

    let [old, new] = [verbund_samples::offer(), dearer].map(|document| {
        let mut step = market.placing("m", &[]);
        if let OrderStep::Place { offer, .. } = &mut step {
            *offer = Some(offer_digest(&name("b"), &Document::from_value(&document).unwrap()));
        }
        step
    });
    market.refused_step(old, "changed");
    market.step(new);
}

#[test]
fn new_sites_apply_at_once_without_approval_and_as_planned_downtime() {
    let mut market = Market::new();
    market.activate(&["nord"]);
    market.wait(DAY);

    let order = market.order();
    let consent = [name("site-c")].into();
    market.step(OrderStep::Change {
        version: order.version,
        plan: order.plan,
        consent,
        request: order.request,
        offer: None,
    });
    let node = market.scenario.node(1);
    market.scenario.federation.act(&node, Command::Replan { workload: name("db") });
    assert_eq!((market.order().wanted, market.cluster()), (None, "c-site-c".to_owned()));

    market.wait(MINUTE);
    market.report(CopyPhase::Ready);
    let statement = market.statement("2026-01");
    assert!(
        statement.downtime_millis == 0 && statement.planned_downtime_millis >= MINUTE,
        "{statement:?}"
    );
    assert_eq!(acts(&market).last(), Some(&OrderAct::ConsentChanged));
}

#[test]
fn cheaper_plan_needs_approval_during_the_minimum_term() {
    for (wait, is_approved) in [(DAY, false), (32 * DAY, true)] {
        let mut market = Market::new();
        market.provide(publish("postgresql", &offer(|offer| {
            offer["terms"]["minimumMonths"] = json!(1);
            offer["plans"][1] = json!({"name": "m", "summary": "-", "approval": "automatic", "prices": [{"unit": "month", "euros": "1"}]});
        })));
        market.activate(&[]);
        market.wait(wait);

        market.step(market.changing("17.1", "m"));
        assert_eq!(market.order().wanted.unwrap().approved, is_approved);
    }
}

#[test]
fn monthly_price_does_not_free_from_a_price_by_the_hour() {
    let mut market = Market::new();
    market.provide(publish("postgresql", &offer(|offer| {
        offer["terms"]["minimumMonths"] = json!(36);
        offer["plans"][0]["prices"] = json!([{"unit": "cpu-hour", "euros": "1"}]);
        offer["plans"][1] = json!({"name": "m", "summary": "-", "approval": "automatic", "prices": [{"unit": "month", "euros": "1"}]});
    })));
    market.activate(&[]);

    market.step(market.changing("17.1", "m"));
    assert!(!market.order().wanted.unwrap().approved);
}

#[test]
fn further_site_does_not_excuse_an_outage() {
    let mut market = Market::new();
    market.activate(&["nord"]);
    market.wait(DAY);

    let Order { version, plan, request, .. } = market.order();
    let consent = [name("nord"), name("site-c")].into();
    market.step(OrderStep::Change { version, plan, consent, request, offer: None });
    market.report(CopyPhase::Starting { reason: "crashed".to_owned() });
    market.wait(MINUTE);
    market.report(CopyPhase::Ready);
    assert!(market.statement("2026-01").downtime_millis >= MINUTE);
}

#[test]
fn change_that_is_taken_back_halfway_is_rolled_back() {
    let mut market = Market::new();
    market.activate(&[]);
    market.provide(publish("postgresql", &offer(|offer| offer["version"] = json!("18.0"))));
    market.step(market.changing("18.0", "s"));
    market.provide(workload("b", Some("kost"), WorkloadSpec { priority: 9, ..ordered_spec() }));

    market.step(market.changing("17.1", "s"));
    let state = &market.scenario.federation.state;
    assert_eq!(state.workload(&name("db")).unwrap().value.spec, ordered_spec());
}

#[test]
fn change_that_is_refused_halfway_is_rolled_back() {
    let mut market = Market::new();
    market.activate(&[]);
    market.step(market.changing("17.1", "m"));
    market.step(OrderStep::Approve {});
    market.provide(workload("b", Some("kost"), WorkloadSpec { priority: 9, ..ordered_spec() }));

    market.step(OrderStep::Refuse { reason: "no room".to_owned() });
    let state = &market.scenario.federation.state;
    assert_eq!(state.workload(&name("db")).unwrap().value.spec, ordered_spec());
    assert_eq!(market.order().refused_change(), Some("no room"));
    assert_eq!(
        acts(&market)[3..],
        [OrderAct::ChangeRequested, OrderAct::Approved, OrderAct::ChangeRefused]
    );
}

#[test]
fn rollback_does_not_move_a_workload_with_volumes() {
    let moves_back = |failover, format| {
        let at = |site: &str| {
            let mut spec = WorkloadSpec { failover, ..ordered_spec() };
            spec.requirements.sites = [name(site)].into();
            workload("b", Some("kost"), spec)
        };
        let mut market = Market::with_format(format);
        market.activate(&[]);
        market.provide(at("nord"));
        market.step(market.changing("17.1", "m"));
        market.step(OrderStep::Approve {});
        market.provide(at("site-c"));

        market.step(OrderStep::Refuse { reason: "no room".to_owned() });
        let state = &market.scenario.federation.state;
        let has_incident =
            state.incidents().any(|held| held.value.name.as_str().starts_with("rollback-"));
        let sites = &state.workload(&name("db")).unwrap().value.spec.requirements.sites;
        assert_eq!(has_incident, sites.contains(&name::<SiteName>("site-c")));
        !has_incident
    };

    assert!(!moves_back(FailoverAuthority::Ask, verbund_machine::FORMAT));
    assert!(moves_back(FailoverAuthority::Automatic, verbund_machine::FORMAT));
    assert!(moves_back(FailoverAuthority::Ask, 7));
}

#[test]
fn time_without_a_report_is_not_available() {
    let agent_stops = |market: &mut Market| {
        let lease = market.scenario.federation.state.lease(&name("c-nord")).unwrap();
        let verdict = ended("c-nord", lease.value.generation);
        market.scenario.find(&verdict);
    };
    let agent_loses_its_cluster = |market: &mut Market| {
        let (agent, observation) = (market.scenario.agent("c-nord"), observation(false, ""));
        let observe = Command::Observe { cluster: name("c-nord"), observation };
        market.scenario.federation.act(&agent, observe);
    };

    let day_after = |fault: fn(&mut Market), format| {
        let mut market = Market::with_format(format);
        market.activate(&["nord"]);
        market.wait(10 * MINUTE);
        fault(&mut market);

        let before = market.statement("2026-01");
        market.wait(DAY);
        let mut after = market.statement("2026-01");
        after.advance(market.scenario.federation.clock);
        (after.measured_millis - before.measured_millis, after.unmeasured_millis)
    };

    for fault in [agent_stops, agent_loses_its_cluster] {
        let (measured, unmeasured) = day_after(fault, verbund_machine::FORMAT);
        assert!(measured == 0 && unmeasured >= DAY, "{measured}, {unmeasured}");
        assert!(day_after(fault, 6).0 >= DAY, "control: log format 6 counts the day");
    }
}

#[test]
fn conversation_closes_and_reopens_an_incident_that_outlives_the_service() {
    let mut market = Market::new();
    market.activate(&[]);
    let text = market.sealed(&["kost", "b"]);
    let message =
        |closes| IncidentMessage { incident: name("report-slow"), text: text.clone(), closes };
    let resolved = |market: &Market| {
        market
            .scenario
            .federation
            .state
            .incident(&name("report-slow"))
            .map(|held| held.value.resolved)
    };

    for (step, is_resolved) in [
        (OrderStep::Report(message(false)), false),
        (OrderStep::Reply(message(true)), true),
        (OrderStep::Report(message(false)), false),
        (OrderStep::Report(message(true)), true),
    ] {
        market.step(step);
        assert_eq!(resolved(&market), Some(is_resolved));
    }
    let stranger = market.scenario.chefs[2].clone();
    market.refused(&stranger, crate::market::order(OrderStep::Reply(message(false))), "role");

    market.step(OrderStep::End {});
    market.delete_workload();
    assert_eq!(resolved(&market), Some(true));
}
