//! Zones, the addresses of clusters, and the DNS names of workloads.

use serde_json::{Value, json};
use verbund_model::resource::{
    CopyPhase, CopyReport, DnsZone, FailoverAuthority, Mode, ServedName, WorkloadSpec,
};
use verbund_model::view::Kind;
use verbund_model::{Command, Refusal};

use crate::scenario::{Scenario, apply, restored, spec, unreachable};
use crate::support::build::name;

fn written(resource: Value) -> Command {
    Command::Apply { resource: serde_json::from_value(resource).unwrap() }
}

fn zone(zone: &str, organisation: &str) -> Command {
    let servers = json!({ "ns.dvc.example": ["192.0.2.53"] });
    written(
        json!({ "zone": { "name": zone, "organisations": [organisation], "network": "internet", "servers": servers } }),
    )
}

fn named(hosts: &[&str], ttl: u32) -> WorkloadSpec {
    let names = hosts.iter().map(|host| ServedName { host: name(host), ttl }).collect();
    WorkloadSpec { names, ..spec(Mode::Parallel { copies: 2 }, FailoverAuthority::Automatic, None) }
}

fn addresses(ip: &str) -> Command {
    written(
        json!({ "clusterAddresses": { "cluster": "c-site-b", "addresses": { "internet": [ip] } } }),
    )
}

/// Creates the zone `dvc.example`, and the addresses of a cluster.
pub fn name_one(scenario: &mut Scenario) {
    scenario.federation.act(&scenario.federation.coordinator(0), zone("dvc.example", "kost"));
    scenario.federation.act(&scenario.chefs[1], addresses("192.0.2.1"));
}

/// Returns a scenario in which the workload `w` has the name `a.fach.dvc.example`.
fn scenario() -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    name_one(&mut scenario);
    scenario.federation.act(&scenario.federation.coordinator(0), zone("b.dvc.example", "b"));
    scenario.federation.act(&scenario.ada(), apply("w", named(&["a.fach.dvc.example"], 2)));
    scenario
}

#[test]
fn name_must_be_free_and_in_a_zone_of_the_organisation() {
    let mut scenario = scenario();
    let cases = [
        (named(&["other.example"], 2), "no zone contains"),
        (named(&["x.b.dvc.example"], 2), "does not list organisation kost"),
        (named(&["ns.dvc.example"], 2), "is a name server"),
        (named(&["a.fach.dvc.example"], 2), "workload w already has"),
        (named(&["x.dvc.example", "x.dvc.example"], 2), "workload v already has"),
        (named(&["x.dvc.example"], 0), "ttl"),
        (named(&["x.dvc.example"], 61), "ttl"),
    ];

    for (wanted, said) in cases {
        let refusal = scenario.refused_everywhere(&scenario.ada(), apply("v", wanted)).to_string();
        assert!(refusal.contains(said), "{refusal}");
    }

    scenario.federation.act(&scenario.ada(), apply("v", named(&["x.dvc.example"], 60)));
}

#[test]
fn name_is_free_again_when_its_workload_drops_it() {
    let mut scenario = scenario();
    let state = restored(&scenario.federation.state);
    assert!(
        state.named(&name("a.fach.dvc.example")).is_some()
            && state.has_names_below(&name("fach.dvc.example"))
    );
    scenario.federation.act(&scenario.ada(), apply("w", named(&[], 2)));
    assert!(!scenario.federation.state.has_names_below(&name("fach.dvc.example")));
    scenario.federation.act(&scenario.ada(), apply("v", named(&["a.fach.dvc.example"], 2)));
}

#[test]
fn name_ends_when_its_zone_drops_the_organisation() {
    let mut scenario = scenario();
    scenario.federation.act(&scenario.federation.coordinator(0), zone("dvc.example", "b"));
    assert!(scenario.federation.state.named(&name("a.fach.dvc.example")).is_none());
}

#[test]
fn name_of_a_parallel_workload_leads_to_ready_copies() {
    let mut scenario = scenario();
    let leads_to = |scenario: &Scenario| {
        scenario.federation.state.leads_to(&name("w")).into_iter().cloned().collect::<Vec<_>>()
    };
    let active = scenario.active("w");
    assert_eq!(leads_to(&scenario).len(), 2);
    let (cluster, epoch) = (active[0].cluster.clone(), active[0].epoch);
    let copies =
        vec![CopyReport { workload: name("w"), epoch, phase: CopyPhase::Ready, lease_loss: None }];
    scenario.federation.act(
        &scenario.agent(cluster.as_str()),
        Command::ReportCopies { cluster: cluster.clone(), copies },
    );
    assert_eq!(leads_to(&scenario), std::slice::from_ref(&cluster));
    scenario.find(&unreachable(cluster.as_str().trim_start_matches("c-"), 0));
    assert!(!leads_to(&scenario).is_empty() && !leads_to(&scenario).contains(&cluster));
}

/// Returns the zone `dvc.example` with one more field.
fn zone_with(field: &str, value: Value) -> Value {
    let servers = json!({ "ns.dvc.example": ["192.0.2.53"] });
    json!({ "name": "dvc.example", "organisations": [], "network": "internet", "servers": servers, field: value })
}

/// Released builds cannot parse these zones.
#[test]
fn aliases_and_keys_with_underscores_need_format_7() {
    let aliases = zone_with("acmeAliases", json!({ "fach.dvc.example": "_fach.amt.example" }));
    let key = zone_with("updates", json!({ "server": "ns.example:53", "keyName": "ddns_key" }));

    for zone in [aliases, key] {
        let mut scenario = Scenario::new();
        let (coordinator, command) =
            (scenario.federation.coordinator(0), written(json!({ "zone": zone })));
        scenario.federation.switch_on(6);
        assert!(matches!(
            scenario.refused_everywhere(&coordinator, command.clone()),
            Refusal::Malformed { .. }
        ));

        scenario.federation.switch_on(7);
        scenario.federation.act(&coordinator, command);
        let stored = restored(&scenario.federation.state).zone_of(&name("dvc.example")).cloned();
        assert_eq!(stored, Some(serde_json::from_value(zone).unwrap()));
    }
}

/// Released builds refuse the field, even if it is empty.
#[test]
fn empty_aliases_are_refused() {
    for empty in [json!({}), Value::Null] {
        assert!(serde_json::from_value::<DnsZone>(zone_with("acmeAliases", empty)).is_err());
    }
}

#[test]
fn zone_without_aliases_keeps_its_bytes() {
    for updates in [Value::Null, json!({ "server": "ns.example:53", "keyName": "verbund" })] {
        let zone: DnsZone = serde_json::from_value(zone_with("updates", updates)).unwrap();
        let updates =
            zone.updates.as_ref().map(|updates| (&updates.server, updates.key_name.as_str()));
        let released = (&zone.name, &zone.organisations, &zone.network, &zone.servers, updates);

        assert_eq!(postcard::to_vec(&zone).unwrap(), postcard::to_vec(&released).unwrap());
        assert!(!zone.needs_format_7() && json!(zone).get("acmeAliases").is_none());
    }
}

#[test]
fn alias_must_be_for_a_name_in_the_zone() {
    let mut scenario = scenario();
    let zone = zone_with("acmeAliases", json!({ "fach.amt.example": "acme.amt.example" }));

    let refusal = scenario
        .refused_everywhere(&scenario.federation.coordinator(0), written(json!({ "zone": zone })));
    assert!(refusal.to_string().contains("must be in the zone"), "{refusal}");
}

#[test]
fn only_coordinators_write_zones() {
    let mut scenario = scenario();
    for command in [
        zone("mine.example", "kost"),
        Command::Delete { kind: Kind::Zone, name: "dvc.example".into() },
    ] {
        assert!(matches!(
            scenario.federation.refused(&scenario.ada(), command),
            Refusal::NotAuthorised { .. }
        ));
    }
}

#[test]
fn only_the_operator_of_a_cluster_sets_its_addresses() {
    let mut scenario = scenario();
    assert!(matches!(
        scenario.federation.refused(&scenario.ada(), addresses("192.0.2.1")),
        Refusal::NotAuthorised { .. }
    ));
    let operator = scenario.chefs[1].clone();
    assert!(matches!(
        scenario.federation.refused(&operator, addresses("0.0.0.0")),
        Refusal::Invalid { .. }
    ));
    scenario.federation.act(&operator, addresses("2001:db8::1"));
    assert_eq!(restored(&scenario.federation.state).head(), scenario.federation.state.head());
}
