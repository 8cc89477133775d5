use serde_json::{Value, from_value, json};

use super::*;

const NOW: Millis = 1_000 * MINUTE;

fn name<T: std::str::FromStr<Err: std::fmt::Debug>>(text: &str) -> T {
    text.parse().unwrap()
}

/// Returns conditions in which nord-1 and sued-1 are well, each with lease generation 1.
fn well() -> Conditions {
    let mut conditions = Conditions::default();
    for site in ["nord", "sued"] {
        let cluster: ClusterName = name(&format!("{site}-1"));
        conditions.sites.insert(cluster.clone(), name(site));
        conditions.open_leases.insert(cluster, 1);
    }
    conditions
}

fn nord_lost(since: Millis) -> Conditions {
    let mut conditions = well();
    conditions.add_presence(&Presence { site: name("nord"), number: 1, lost: true }, since);
    conditions
}

fn copy(cluster: &str, role: &str, since: Millis) -> Value {
    json!({ "cluster": cluster, "role": role, "epoch": 1, "generation": 1, "since": since, "phase": "ready" })
}

fn placement(copies: &[Value], waiting: Value, cause: &str) -> Placement {
    from_value(
        json!({ "workload": "kfz", "epoch": 1, "copies": copies, "waiting": waiting, "target": null,
        "cause": cause, "home": "nord-1", "change": "chg-1" }),
    )
    .unwrap()
}

fn at_nord(waiting: Value) -> Placement {
    placement(&[copy("nord-1", "active", 1), copy("sued-1", "standby", 1)], waiting, "applied")
}

fn moved(since: Millis, cause: &str) -> Placement {
    placement(&[copy("sued-1", "active", since)], Value::Null, cause)
}

/// Returns each alert as its event and its site.
fn told_with(conditions: &Conditions, placement: &Placement, failover: &str) -> Vec<String> {
    let requirements = json!({ "zone": "internal", "schutzbedarf": "normal", "confidentiality": "internal",
        "stage": "test", "networks": [], "amounts": {} });
    let spec = json!({ "requirements": requirements, "mode": { "parallel": { "copies": 1 } },
        "stopBudget": 1000, "failover": failover, "manifests": [] });
    let workload = Workload {
        name: name("kfz"),
        organisation: name("dataport"),
        customer: None,
        spec: from_value(spec).unwrap(),
        deleting: false,
    };

    let short = |alert: Alert| match alert.site {
        Some(site) => format!("{} {site}", alert.event.as_str()),
        None => alert.event.as_str().to_owned(),
    };
    conditions.alerts(&workload, Some(placement), NOW).into_iter().map(short).collect()
}

fn told(conditions: &Conditions, placement: &Placement) -> Vec<String> {
    told_with(conditions, placement, "automatic")
}

#[test]
fn lost_site_stops_a_workload_until_a_decision_is_awaited() {
    assert!(told(&well(), &at_nord(Value::Null)).is_empty());
    assert_eq!(told(&nord_lost(NOW), &at_nord(Value::Null)), ["stopped nord"]);
    assert_eq!(told(&nord_lost(NOW), &at_nord(json!("person"))), ["decision-awaited nord"]);
}

#[test]
fn awaited_decision_does_not_name_a_site_that_is_present() {
    let conditions = Conditions { open_leases: BTreeMap::new(), ..well() };
    assert_eq!(told(&conditions, &at_nord(json!("person"))), ["decision-awaited"]);
}

#[test]
fn ended_lease_stops_a_workload() {
    for (generation, open) in [(1, false), (2, true)] {
        let mut conditions = Conditions { open_leases: BTreeMap::new(), ..well() };
        conditions.add_lease(&Lease { cluster: name("nord-1"), generation, open, opened_at: 1 }, 1);
        assert_eq!(told(&conditions, &at_nord(Value::Null)), ["stopped nord"]);
    }
}

#[test]
fn one_running_copy_is_enough() {
    let both = [copy("nord-1", "active", 1), copy("sued-1", "active", 1)];
    assert!(told(&nord_lost(NOW), &placement(&both, Value::Null, "applied")).is_empty());
}

#[test]
fn planned_move_is_not_a_stop() {
    let old = [copy("nord-1", "stopping", 1), copy("sued-1", "stopping", NOW)];
    let waits = |cluster| placement(&old, json!({ "fence": { "cluster": cluster } }), "relocate");
    assert_eq!(told(&nord_lost(1), &waits("sued-1")), ["nowhere"]);
    assert_eq!(told(&nord_lost(1), &waits("nord-1")), ["stopped nord"]);
}

#[test]
fn failover_is_reported_for_an_hour() {
    assert_eq!(told(&nord_lost(1), &moved(NOW - RECENT + 1, "room")), ["failed-over nord"]);
    assert!(told(&nord_lost(1), &moved(NOW - RECENT, "room")).is_empty());
}

#[test]
fn failover_is_reported_after_the_site_has_returned() {
    let mut conditions = well();
    conditions.add_verdict(&VoterFinding::Unreachable { site: name("nord"), presence: 0 }, NOW - 9);
    assert_eq!(told(&conditions, &moved(NOW - 9, "released")), ["failed-over nord"]);
    assert!(told(&conditions, &moved(NOW - 10, "released")).is_empty(), "it moved before");
}

#[test]
fn move_by_a_person_is_not_an_automatic_failover() {
    assert!(told(&nord_lost(1), &moved(NOW, "failover")).is_empty());
    assert!(told_with(&nord_lost(1), &moved(NOW, "room"), "ask").is_empty());
    assert!(told(&nord_lost(NOW), &moved(NOW - 1, "released")).is_empty(), "drained, then off");
}

#[test]
fn replacement_of_an_excluded_copy_is_a_failover() {
    let mut conditions = well();
    conditions.excluded_sites.insert(name("nord"), NOW);
    let placement = Placement { home: None, ..moved(NOW, "excluded") };
    assert_eq!(told(&conditions, &placement), ["failed-over nord"]);
    assert_eq!(told_with(&conditions, &placement, "ask"), ["failed-over nord"]);
}

#[test]
fn standby_on_a_cordoned_cluster_holds_up_a_drain() {
    let mut conditions = well();
    conditions.cordoned.insert(name("sued-1"));
    assert_eq!(told(&conditions, &at_nord(Value::Null)), ["drain-waits sued"]);
}
