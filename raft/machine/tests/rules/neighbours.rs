//! A host name belongs to one organisation, and a namespace gets only the keys that its cluster
//! allows.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use verbund_model::neighbours::ALLOWED_ON_NAMESPACES;
use verbund_model::resource::{
    ApiKind, FailoverAuthority, Mode, ServedName, Stage, UserRole, WorkloadSpec,
};
use verbund_model::{Command, Document};

use crate::scenario::{self, Scenario, cluster_spec, restored, spec};
use crate::support::build::name;
use crate::support::keys::Signer;

pub fn ingress(host: &str) -> Value {
    json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
        "metadata": { "name": host }, "spec": { "rules": [{ "host": host }] } })
}

fn with(objects: &[Value]) -> WorkloadSpec {
    let manifests = objects.iter().map(|object| Document::from_value(object).unwrap()).collect();
    WorkloadSpec { manifests, ..spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Ask, None) }
}

/// Applies a workload that is not in production, and fits no cluster.
pub fn apply(organisation: &str, workload: &str, objects: &[Value]) -> Command {
    let mut spec = with(objects);
    spec.requirements.stage = Stage::Test;
    let (customer, expect, emergency) = (None, None, None);
    let (name, organisation) = (name(workload), name(organisation));
    Command::ApplyWorkload { name, organisation, customer, spec, expect, emergency }
}

/// Returns a scenario in this format, and a Softwarebetreiber of the organisation `b`.
fn scene(format: u32) -> (Scenario, Signer) {
    let mut scenario = Scenario::new();
    scenario.federation.switch_on(format);
    let neighbour = scenario.chefs[1].clone();
    scenario.federation.bind(&neighbour, "b", "chef", UserRole::Softwarebetreiber, &[]);
    (scenario, neighbour)
}

fn shared(scenario: &Scenario) -> Vec<String> {
    let state = restored(&scenario.federation.state);
    assert_eq!(state.shared_hosts(), scenario.federation.state.shared_hosts());
    let all = state.shared_hosts().into_iter();
    all.map(|(workload, hosts)| format!("{workload}: {}", Vec::from_iter(hosts).join(" ")))
        .collect()
}

#[test]
fn host_of_another_organisation_is_refused_without_naming_it() {
    let (mut scenario, neighbour) = scene(8);
    let own = [ingress("login.amt.example"), ingress("*.fach.example")];
    scenario.federation.act(&scenario.ada(), apply("kost", "geheim", &own));

    let taken = ["LOGIN.amt.example.", "*.amt.example", "*.example", "a.b.fach.example"];
    for host in taken.into_iter().chain(["*.fach.example", "*.a.fach.example"]) {
        let refusal = scenario.refused_everywhere(&neighbour, apply("b", "v", &[ingress(host)]));
        let said = refusal.to_string();
        assert!(said.contains("belongs to another organisation"), "{host}: {said}");
        assert!(!said.contains("geheim") && !said.contains("kost"), "{said}");
    }

    let free = ["amt.example", "fach.example", "a.login.amt.example", "*.fach-b.example"];
    scenario.federation.act(&neighbour, apply("b", "v", &free.map(ingress)));
    assert!(shared(&scenario).is_empty());
}

#[test]
fn owner_splits_a_host_and_frees_it_with_the_last_workload() {
    let (mut scenario, neighbour) = scene(8);
    let (ada, host) = (scenario.ada(), [ingress("a.example")]);
    scenario.federation.act(&ada, apply("kost", "web", &host));
    scenario.federation.act(&ada, apply("kost", "api", &host));
    assert!(shared(&scenario).is_empty());

    scenario.federation.act(&ada, apply("kost", "web", &[]));
    scenario.refused_everywhere(&neighbour, apply("b", "v", &host));

    scenario.federation.act(&ada, Command::DeleteWorkload { name: name("api") });
    scenario.federation.act(&neighbour, apply("b", "v", &host));
}

#[test]
fn hosts_shared_before_format_8_stay_with_a_warning() {
    let (mut scenario, neighbour) = scene(7);
    let ada = scenario.ada();
    scenario.federation.act(&ada, apply("kost", "w", &["a.example", "*.b.example"].map(ingress)));
    scenario.federation.act(&ada, apply("kost", "own", &[ingress("own.b.example")]));
    let mut hosts = vec![ingress("a.example"), ingress("x.b.example")];
    scenario.federation.act(&neighbour, apply("b", "v", &hosts));
    assert!(shared(&scenario).is_empty());

    scenario.federation.switch_on(8);
    assert_eq!(shared(&scenario), ["v: a.example x.b.example", "w: *.b.example a.example"]);
    hosts.push(ingress("c.example"));
    scenario.federation.act(&neighbour, apply("b", "v", &hosts));

    scenario.federation.act(&neighbour, apply("b", "v", &[]));
    assert!(shared(&scenario).is_empty());
    scenario.refused_everywhere(&neighbour, apply("b", "v", &hosts));
}

#[test]
fn zone_decides_against_an_earlier_claim() {
    let (mut scenario, neighbour) = scene(8);
    let (ada, host) = (scenario.ada(), [ingress("a.dvc.example")]);
    scenario.federation.act(&neighbour, apply("b", "v", &host));
    scenario.refused_everywhere(&ada, apply("kost", "w", &host));

    crate::names::name_one(&mut scenario);
    scenario.federation.act(&ada, apply("kost", "w", &host));
    assert_eq!(shared(&scenario), ["v: a.dvc.example", "w: a.dvc.example"]);
}

#[test]
fn name_of_a_workload_is_refused_in_a_foreign_ingress() {
    let (mut scenario, neighbour) = scene(8);
    crate::names::name_one(&mut scenario);
    let names = vec![ServedName { host: name("a.dvc.example"), ttl: 2 }];
    let named = scenario::apply("w", WorkloadSpec { names, ..with(&[]) });
    scenario.federation.act(&scenario.ada(), named);

    scenario.refused_everywhere(&neighbour, apply("b", "v", &[ingress("a.dvc.example")]));
}

#[test]
fn number_of_hosts_is_limited() {
    let (mut scenario, neighbour) = scene(8);
    let mut object = ingress("a.example");
    object["spec"]["rules"] = (0..1025).map(|n| json!({ "host": format!("{n}.de") })).collect();

    let refusal = scenario.refused_everywhere(&neighbour, apply("b", "v", &[object])).to_string();
    assert!(refusal.contains("number of host names is 1025"), "{refusal}");
}

#[test]
fn sealed_manifests_are_bound_once_their_ciphertext_changes() {
    let (mut scenario, _) = scene(7);
    let sealed_manifests = [name("db")].into();
    let workload = scenario::apply("w", WorkloadSpec { sealed_manifests, ..with(&[]) });
    scenario.federation.act(&scenario.ada(), workload);
    crate::secrets::seal_one(&mut scenario);
    let is_bound = |scenario: &Scenario| {
        restored(&scenario.federation.state).binds_sealed_hosts(&name("w"), &name("db"))
    };

    scenario.federation.switch_on(8);
    assert!(!is_bound(&scenario));

    // Nobody can check that the values are the same.
    let mut sealed = crate::secrets::sealed(&scenario, 2, &["nord"]);
    sealed.ciphertext.0[0] ^= 1;
    let (workload, name, same_values, delegated) = (name("w"), name("db"), true, true);
    let command = Command::ApplySecret { workload, name, sealed, same_values, delegated };
    scenario.federation.act(&scenario.ada(), command);
    assert!(is_bound(&scenario));
}

#[test]
fn key_is_withdrawn_from_a_cluster_unless_a_copy_requires_it() {
    let (mut scenario, _) = scene(8);
    let labels = |keys: &[&str]| {
        keys.iter().map(|key| ((*key).to_owned(), ALLOWED_ON_NAMESPACES.to_owned())).collect()
    };
    let agent_key = scenario.agent("c-nord").key.clone();
    let allow = |keys: &[&str]| {
        let (mut spec, agent_key) = (cluster_spec(), agent_key.clone());
        spec.labels = labels(keys);
        Command::ApplyCluster { name: name("c-nord"), site: name("nord"), spec, agent_key }
    };
    let (ada, mut workload) = (scenario.ada(), with(&[]));
    workload.requirements.labels = labels(&["team"]);
    scenario.federation.act(&ada, allow(&["mesh", "team"]));
    scenario.federation.act(&ada, scenario::apply("w", workload));

    scenario.refused_everywhere(&ada, allow(&["mesh"]));
    scenario.federation.act(&ada, allow(&["team"]));

    let state = &scenario.federation.state;
    let keys = state.namespace_keys(&name("w"), &state.cluster(&name("c-nord")).unwrap().value);
    assert_eq!(keys, Some(BTreeSet::from(["team".to_owned()])));
}

#[test]
fn namespace_keeps_its_earlier_keys_only_where_it_exists() {
    let (mut scenario, _) = scene(7);
    let (ada, agent, cluster) = (scenario.ada(), scenario.agent("c-nord"), name("c-nord"));
    let kind = ApiKind { group: String::new(), version: "v1".into(), kind: "Namespace".into() };
    let (mut spec, mut observation) = (cluster_spec(), scenario::observation(true, ""));
    spec.cluster_kinds.insert(kind.clone());
    observation.kinds.insert(kind);
    let (site, agent_key) = (name("nord"), agent.key.clone());
    scenario
        .federation
        .act(&ada, Command::ApplyCluster { name: name("c-nord"), site, spec, agent_key });
    scenario.federation.act(&agent, Command::Observe { cluster, observation });

    let labelled = |labels: Value| {
        let metadata = json!({ "name": "w", "labels": labels });
        scenario::apply(
            "w",
            with(&[json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": metadata })]),
        )
    };
    let allowed = |scenario: &Scenario, cluster: &str| {
        let state = restored(&scenario.federation.state);
        state.namespace_keys(&name("w"), &state.cluster(&name(cluster)).unwrap().value)
    };
    scenario.federation.act(&ada, labelled(json!({ "old": "1" })));
    assert_eq!(allowed(&scenario, "c-nord"), None);

    scenario.federation.switch_on(8);
    scenario.federation.act(&ada, labelled(json!({ "old": "2", "new": "1" })));
    let old = BTreeSet::from(["old".to_owned()]);
    assert_eq!(allowed(&scenario, "c-nord"), Some(old.clone()));
    assert_eq!(allowed(&scenario, "c-site-b"), Some(BTreeSet::new()));
    assert_eq!(scenario.federation.state.kept_namespace_keys()[0].2, old);

    scenario.federation.act(&ada, labelled(json!({ "new": "1" })));
    assert!(scenario.federation.state.kept_namespace_keys().is_empty());
}
