//! Zones, the addresses of clusters, and the DNS names of workloads.

use serde_json::{Value, json};
use verbund_model::resource::{CopyPhase, CopyReport, FailoverAuthority, Mode, ServedName, WorkloadSpec};
use verbund_model::view::Kind;
use verbund_model::{Command, Refusal};

use crate::country::{Country, apply, restored, spec, unreachable};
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
    written(json!({ "clusterAddresses": { "cluster": "c-site-b", "addresses": { "internet": [ip] } } }))
}

/// Creates the zone `dvc.example`, and the addresses of a cluster.
pub fn name_one(country: &mut Country) {
    country.f.act(&country.f.coordinator(0), zone("dvc.example", "kost"));
    country.f.act(&country.chefs[1], addresses("192.0.2.1"));
}

/// Returns a country in which the workload `w` has the name `a.fach.dvc.example`.
fn country() -> Country {
    let mut country = Country::new();
    country.f.switch_all_on();
    name_one(&mut country);
    country.f.act(&country.f.coordinator(0), zone("b.dvc.example", "b"));
    country.f.act(&country.ada(), apply("w", named(&["a.fach.dvc.example"], 2)));
    country
}

#[test]
fn name_must_be_free_and_in_a_zone_of_the_organisation() {
    let mut country = country();
    let many: Vec<String> = (0..9).map(|number| format!("n{number}.dvc.example")).collect();
    let many: Vec<&str> = many.iter().map(String::as_str).collect();
    let cases = [
        (named(&["other.example"], 2), "no zone contains"),
        (named(&["x.b.dvc.example"], 2), "does not list organisation kost"),
        (named(&["ns.dvc.example"], 2), "is a name server"),
        (named(&["a.fach.dvc.example"], 2), "workload w already has"),
        (named(&["x.dvc.example", "x.dvc.example"], 2), "workload v already has"),
        (named(&["x.dvc.example"], 0), "ttl"),
        (named(&["x.dvc.example"], 61), "ttl"),
        (named(&many, 2), "spec.names"),
    ];
    for (wanted, said) in cases {
        let refusal = country.refused_everywhere(&country.ada(), apply("v", wanted)).to_string();
        assert!(refusal.contains(said), "{refusal}");
    }
    country.f.act(&country.ada(), apply("v", named(&many[..8], 60)));
}

#[test]
fn name_is_free_again_when_its_workload_drops_it() {
    let mut country = country();
    let state = restored(&country.f.state);
    assert!(state.named(&name("a.fach.dvc.example")).is_some() && state.has_names_below(&name("fach.dvc.example")));
    country.f.act(&country.ada(), apply("w", named(&[], 2)));
    assert!(!country.f.state.has_names_below(&name("fach.dvc.example")));
    country.f.act(&country.ada(), apply("v", named(&["a.fach.dvc.example"], 2)));
}

#[test]
fn name_ends_when_its_zone_drops_the_organisation() {
    let mut country = country();
    country.f.act(&country.f.coordinator(0), zone("dvc.example", "b"));
    assert!(country.f.state.named(&name("a.fach.dvc.example")).is_none());
}

#[test]
fn name_of_a_parallel_workload_leads_to_ready_copies() {
    let mut country = country();
    let leads_to = |country: &Country| country.f.state.leads_to(&name("w")).into_iter().cloned().collect::<Vec<_>>();
    let active = country.active("w");
    assert_eq!(leads_to(&country).len(), 2);
    let (cluster, epoch) = (active[0].cluster.clone(), active[0].epoch);
    let copies = vec![CopyReport { workload: name("w"), epoch, phase: CopyPhase::Ready }];
    country.f.act(&country.agent(cluster.as_str()), Command::ReportCopies { cluster: cluster.clone(), copies });
    assert_eq!(leads_to(&country), std::slice::from_ref(&cluster));
    country.find(&unreachable(cluster.as_str().trim_start_matches("c-"), 0));
    assert!(!leads_to(&country).is_empty() && !leads_to(&country).contains(&cluster));
}

#[test]
fn only_coordinators_write_zones() {
    let mut country = country();
    for command in [zone("mine.example", "kost"), Command::Delete { kind: Kind::Zone, name: "dvc.example".into() }] {
        assert!(matches!(country.f.refused(&country.ada(), command), Refusal::NotAuthorised { .. }));
    }
}

#[test]
fn only_the_operator_of_a_cluster_sets_its_addresses() {
    let mut country = country();
    assert!(matches!(country.f.refused(&country.ada(), addresses("192.0.2.1")), Refusal::NotAuthorised { .. }));
    let operator = country.chefs[1].clone();
    assert!(matches!(country.f.refused(&operator, addresses("0.0.0.0")), Refusal::Invalid { .. }));
    country.f.act(&operator, addresses("2001:db8::1"));
    assert_eq!(restored(&country.f.state).head(), country.f.state.head());
}
