//! Bundles: their upload, what ends them, and what apply checks without opening them.

use serde_json::{Value, json};
use verbund_machine::limits::UPLOAD_TIME;
use verbund_machine::{State, check_bundled, declare_bundle};
use verbund_model::catalogue::OrderStep;
use verbund_model::resource::{
    Bundle, BundlePart, CopyRole, Der, FailoverAuthority, Mode, Sealed, SealedSecret, Waiting,
    Workload, WorkloadSpec,
};
use verbund_model::{Accepted, Command, Document, Refusal, SecretName};

use crate::exclusions::{exclude, site_order};
use crate::market::{Market, ordered_spec, workload};
use crate::neighbours::ingress;
use crate::scenario::{Scenario, apply, restored, spec, unreachable};
use crate::secret_exposure::confirm;
use crate::secrets::sealed;
use crate::support::build::name;

fn scenario() -> Scenario {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    scenario
}

fn bundle(number: u64) -> SecretName {
    name(&Bundle::name(number))
}

fn plain() -> WorkloadSpec {
    spec(Mode::Parallel { copies: 1 }, FailoverAuthority::Automatic, None)
}

pub fn bundled(number: u64, spec: WorkloadSpec) -> WorkloadSpec {
    let manifests = declare_bundle(bundle(number), &spec.manifests).to_manifests();
    WorkloadSpec { manifests, sealed_manifests: [bundle(number)].into(), ..spec }
}

/// Returns the two parts of a bundle for the workload `w` of `kost`.
pub fn parts(scenario: &Scenario, number: u64, sites: &[&str]) -> [BundlePart; 2] {
    let key = Sealed { keys: [Bundle::KEY.to_owned()].into(), ..sealed(scenario, 1, sites) };
    [0, 1].map(|at| BundlePart {
        workload: name("w"),
        organisation: name("kost"),
        name: bundle(number),
        number: at,
        count: 2,
        key: (at == 0).then(|| key.clone()),
        ciphertext: Der(vec![at; 3]),
    })
}

fn upload(scenario: &mut Scenario, parts: &[BundlePart]) {
    for part in parts {
        scenario.federation.act(&scenario.ada(), Command::UploadBundle(part.clone()));
    }
}

fn release(scenario: &mut Scenario, number: u64, sites: &[&str]) {
    let all = parts(scenario, number, sites);
    upload(scenario, &all);
    scenario.federation.act(&scenario.ada(), apply("w", bundled(number, plain())));
}

#[track_caller]
fn refused(scenario: &mut Scenario, command: Command, part: &str) {
    let refusal = scenario.refused_everywhere(&scenario.ada(), command).to_string();
    assert!(refusal.contains(part), "{refusal}");
}

/// Returns the bytes that the state has of the bundle of a part.
fn stored(state: &State, part: &BundlePart) -> Vec<u8> {
    let BundlePart { workload, organisation, name, key, .. } = part.clone();
    let (sealed, exposed) = (key.unwrap(), [].into());
    let key = SealedSecret {
        workload,
        name,
        organisation,
        sealed,
        delegated: true,
        values_since: 1,
        exposed,
        earlier_owners: [].into(),
    };
    state.bundle_ciphertext(&key)
}

fn keys(scenario: &Scenario) -> Vec<SecretName> {
    scenario.federation.state.secrets().map(|held| held.value.name.clone()).collect()
}

#[test]
fn bundle_runs_and_fails_over_only_at_its_recipients() {
    for (sites, next) in [(&["site-b", "site-c"][..], 1), (&["site-c"], 0)] {
        let mut scenario = scenario();
        release(&mut scenario, 1, sites);
        let first = scenario.active("w")[0].cluster.to_string();
        assert_ne!(first, "c-nord");

        scenario.find(&unreachable(first.strip_prefix("c-").unwrap(), 0));
        let others = scenario.copies("w").into_iter().filter(|(at, ..)| *at != first);
        let others: Vec<_> = others.filter(|(_, role, _)| *role == CopyRole::Active).collect();
        assert!(others.len() == next && others.iter().all(|(at, ..)| at != "c-nord"), "{others:?}");
    }
}

#[test]
fn incomplete_upload_cannot_be_applied() {
    let mut scenario = scenario();
    refused(&mut scenario, apply("w", bundled(1, plain())), "missing or incomplete");

    let [first, second] = parts(&scenario, 1, &["nord"]);
    refused(&mut scenario, Command::UploadBundle(second.clone()), "missing or incomplete");
    upload(&mut scenario, std::slice::from_ref(&first));
    refused(&mut scenario, apply("w", bundled(1, plain())), "missing or incomplete");
    assert_eq!((keys(&scenario), scenario.federation.state.workloads().count()), (vec![], 0));

    upload(&mut scenario, &[second]);
    scenario.federation.state = restored(&scenario.federation.state);
    scenario.federation.act(&scenario.ada(), apply("w", bundled(1, plain())));
    assert_eq!(stored(&scenario.federation.state, &first), [0, 0, 0, 1, 1, 1]);

    let again = scenario.federation.act(&scenario.ada(), apply("w", bundled(1, plain())));
    assert!(matches!(again, Accepted::Unchanged { .. }));
}

#[test]
fn unfinished_upload_ends_with_the_next_one_or_after_an_hour() {
    let mut scenario = scenario();
    release(&mut scenario, 1, &["nord"]);
    let [running, killed, next] = [1, 2, 3].map(|number| parts(&scenario, number, &["nord"]));
    let sizes = |scenario: &Scenario| {
        [&running, &killed, &next].map(|all| stored(&scenario.federation.state, &all[0]).len())
    };

    upload(&mut scenario, &killed[..1]);
    assert_eq!(sizes(&scenario), [6, 3, 0]);
    upload(&mut scenario, &next);
    assert_eq!(sizes(&scenario), [6, 0, 6]);
    refused(&mut scenario, Command::UploadBundle(killed[1].clone()), "missing or incomplete");

    scenario.federation.state = restored(&scenario.federation.state);
    scenario.federation.wait_until(scenario.federation.clock + UPLOAD_TIME);
    scenario.federation.act(&scenario.node(0), Command::ConfirmObservations { except: [].into() });
    assert_eq!(sizes(&scenario), [6, 0, 0]);
}

#[test]
fn bundle_ends_with_the_last_version_that_names_it() {
    let mut scenario = scenario();
    let [first, second, third] = [1, 2, 3].map(|number| parts(&scenario, number, &["nord"]));
    release(&mut scenario, 1, &["nord"]);
    release(&mut scenario, 2, &["nord"]);
    assert_eq!(keys(&scenario), [bundle(2)]);

    scenario.federation.act(&scenario.ada(), apply("w", plain()));
    assert_eq!(keys(&scenario), []);

    // Kept data keeps the other secrets of a deleted workload.
    release(&mut scenario, 3, &["nord"]);
    let claim = crate::stored_data::claim("data", verbund_model::resource::Usage::Kept);
    let report = crate::stored_data::report("c-nord", "w", &[claim]);
    scenario.federation.act(&scenario.agent("c-nord"), report);
    let epoch = scenario.active("w")[0].epoch;
    scenario.federation.act(&scenario.ada(), Command::DeleteWorkload { name: name("w") });
    assert_eq!(keys(&scenario), [bundle(3)], "a stopping copy still gets its manifests");
    scenario.receipt("w", "c-nord", epoch);

    assert_eq!(keys(&scenario), []);
    for all in [first, second, third] {
        assert!(stored(&scenario.federation.state, &all[0]).is_empty());
    }
}

/// Returns an order whose change has begun with a second bundle. These sites can open the first.
fn changing_order(sites: &[&str]) -> Market {
    let mut market = Market::new();
    market.activate(&[]);
    let deliver = |market: &mut Market, number, sites: &[&str]| {
        for part in parts(&market.scenario, number, sites) {
            let part = BundlePart { workload: name("db"), organisation: name("b"), ..part };
            market.provide(Command::UploadBundle(part));
        }
        market.provide(workload("b", Some("kost"), bundled(number, ordered_spec())));
    };

    deliver(&mut market, 1, sites);
    market.step(market.changing("17.1", "m"));
    market.step(OrderStep::Approve {});
    deliver(&mut market, 2, &["nord", "site-b", "site-c"]);
    market
}

#[test]
fn earlier_bundle_inherits_the_readers_of_a_refused_change() {
    let mut market = changing_order(&["nord", "site-b"]);
    market.step(OrderStep::Refuse { reason: "no room".to_owned() });

    let order = site_order(&market.scenario.federation, "site-c");
    exclude(&mut market.scenario, order);
    let listed = market.scenario.federation.state.secrets_to_rotate();
    assert_eq!(Vec::from_iter(listed.map(|held| held.value.name.clone())), [bundle(1)]);
}

#[test]
fn refused_change_of_an_order_returns_to_the_earlier_bundle() {
    let mut market = changing_order(&["nord", "site-b", "site-c"]);
    assert_eq!(keys(&market.scenario), [bundle(1), bundle(2)]);

    market.step(OrderStep::Refuse { reason: "no room".to_owned() });
    let state = &market.scenario.federation.state;
    let restored = &state.workload(&name("db")).unwrap().value;
    assert_eq!(
        (&restored.spec, keys(&market.scenario)),
        (&bundled(1, ordered_spec()), vec![bundle(1)])
    );
    assert_eq!(state.bundle_ciphertext(&state.bundle_key(restored).unwrap().value).len(), 6);
}

#[test]
fn commands_about_secrets_cannot_replace_the_key() {
    let mut scenario = scenario();
    release(&mut scenario, 1, &["nord"]);

    for (secret, revision) in [(bundle(1), 2), (bundle(2), 1)] {
        let (sealed, same_values, delegated) =
            (sealed(&scenario, revision, &["nord"]), false, true);
        let set = Command::ApplySecret {
            workload: name("w"),
            name: secret,
            sealed,
            same_values,
            delegated,
        };
        refused(&mut scenario, set, "key of a bundle");
    }
    let delete = Command::DeleteSecret { workload: name("w"), name: bundle(1) };
    refused(&mut scenario, delete, "key of a bundle");
    let [again, _] = parts(&scenario, 1, &["nord"]);
    refused(&mut scenario, Command::UploadBundle(again), "exists");
}

#[test]
fn document_names_its_bundle_in_both_places() {
    let mut scenario = scenario();
    release(&mut scenario, 1, &["nord"]);
    let whole = bundled(1, plain());

    for wrong in [
        WorkloadSpec { manifests: Vec::new(), ..whole.clone() },
        WorkloadSpec { manifests: plain().manifests, ..whole.clone() },
        WorkloadSpec { manifests: bundled(2, plain()).manifests, ..whole.clone() },
        WorkloadSpec { sealed_manifests: [].into(), ..whole.clone() },
        WorkloadSpec { sealed_manifests: [].into(), secrets: [bundle(1)].into(), ..whole },
    ] {
        refused(&mut scenario, apply("w", wrong), "the same bundle");
    }
}

#[test]
fn malformed_parts_are_refused() {
    let mut scenario = scenario();
    let [first, second] = parts(&scenario, 1, &["nord"]);
    let key = |change: fn(&mut Sealed)| {
        let mut part = first.clone();
        change(part.key.as_mut().unwrap());
        part
    };

    for (part, reason) in [
        (BundlePart { count: 0, ..first.clone() }, "count"),
        (BundlePart { count: 17, ..first.clone() }, "count"),
        (BundlePart { number: 2, ..second.clone() }, "number"),
        (BundlePart { name: name("db"), ..first.clone() }, "hexadecimal"),
        (BundlePart { key: None, ..first.clone() }, "first part"),
        (BundlePart { key: first.key.clone(), ..second }, "first part"),
        (
            BundlePart { ciphertext: Der(vec![0; Bundle::PART_BYTES + 1]), ..first.clone() },
            "ciphertext",
        ),
        (key(|key| key.revision = 2), "first part"),
        (key(|key| key.ciphertext = Der(vec![0; 2_000])), "key.ciphertext"),
        (key(|key| key.recipients.clear()), "key.recipients"),
    ] {
        refused(&mut scenario, Command::UploadBundle(part), reason);
    }
}

#[test]
fn other_organisation_cannot_disturb_an_upload() {
    let mut market = Market::new();
    let own = parts(&market.scenario, 1, &["nord"]);
    let foreign =
        BundlePart { organisation: name("b"), ciphertext: Der(vec![9]), ..own[0].clone() };

    upload(&mut market.scenario, &own);
    market.provide(Command::UploadBundle(foreign.clone()));
    market.scenario.federation.act(&market.customer, apply("w", bundled(1, plain())));
    assert_eq!(stored(&market.scenario.federation.state, &own[0]).len(), 6);

    let provider = market.provider.clone();
    market.refused(
        &provider,
        Command::UploadBundle(BundlePart { name: bundle(2), ..foreign }),
        "w",
    );
    let refusal =
        market.scenario.refused_everywhere(&provider, Command::UploadBundle(own[0].clone()));
    assert!(matches!(refusal, Refusal::NotAuthorised { .. }), "{refusal}");
}

#[test]
fn exclusion_lists_the_bundle_until_the_next_one_is_confirmed() {
    let mut scenario = scenario();
    release(&mut scenario, 1, &["nord", "site-c"]);
    let early = parts(&scenario, 2, &["nord", "site-c"]);
    upload(&mut scenario, &early);

    let order = site_order(&scenario.federation, "site-c");
    exclude(&mut scenario, order);
    assert_eq!(scenario.federation.state.secrets_to_rotate().count(), 1);
    refused(&mut scenario, apply("w", bundled(2, plain())), "site-c");

    release(&mut scenario, 3, &["nord"]);
    assert_eq!(scenario.federation.state.secrets_to_rotate().count(), 1);
    scenario.federation.act(&scenario.ada(), confirm(bundle(3).as_str()));
    release(&mut scenario, 4, &["nord"]);
    assert_eq!(scenario.federation.state.secrets_to_rotate().count(), 0);
}

#[test]
fn bundle_inherits_the_readers_of_an_upload_that_was_not_applied() {
    let mut scenario = scenario();
    release(&mut scenario, 1, &["nord"]);
    let abandoned = parts(&scenario, 2, &["nord", "site-c"]);
    upload(&mut scenario, &abandoned);
    release(&mut scenario, 3, &["nord"]);

    let order = site_order(&scenario.federation, "site-c");
    exclude(&mut scenario, order);
    assert_eq!(scenario.federation.state.secrets_to_rotate().count(), 1);
}

#[test]
fn planner_follows_the_declared_kinds() {
    let mut scenario = scenario();
    let unknown =
        json!({ "apiVersion": "example.org/v1", "kind": "Unknown", "metadata": { "name": "a" } });
    let spec = WorkloadSpec { manifests: documents(&[unknown]), ..plain() };

    let all = parts(&scenario, 1, &["nord"]);
    upload(&mut scenario, &all);
    scenario.federation.act(&scenario.ada(), apply("w", bundled(1, spec)));

    assert_eq!(scenario.placement("w").waiting, Some(Waiting::NotPlaceable));
}

#[test]
fn hosts_of_a_bundle_have_one_owner() {
    let with_host = |host| WorkloadSpec { manifests: documents(&[ingress(host)]), ..plain() };
    let mut market = Market::new();
    market.provide(workload("b", None, with_host("b.example")));
    let all = parts(&market.scenario, 1, &["nord"]);
    upload(&mut market.scenario, &all);

    refused(&mut market.scenario, apply("w", bundled(1, with_host("b.example"))), "b.example");
    let declared =
        Bundle { hosts: ["B.example".to_owned()].into(), ..declare_bundle(bundle(1), &[]) };
    let disguised = WorkloadSpec { manifests: declared.to_manifests(), ..bundled(1, plain()) };
    refused(&mut market.scenario, apply("w", disguised), "lower case");

    market
        .scenario
        .federation
        .act(&market.customer, apply("w", bundled(1, with_host("w.example"))));
    let provider = market.provider.clone();
    market.refused(&provider, workload("b", None, with_host("w.example")), "w.example");
}

#[test]
fn format_7_refuses_bundles_as_release_0_4_does() {
    let mut scenario = Market::with_format(7).scenario;
    let [first, _] = parts(&scenario, 1, &["nord"]);

    let refusal = scenario.federation.refused(&scenario.ada(), Command::UploadBundle(first));
    assert!(matches!(refusal, Refusal::Malformed { .. }), "{refusal}");
    refused(&mut scenario, apply("w", bundled(1, plain())), "spec.manifests[0].apiVersion");

    let named = WorkloadSpec { secrets: [bundle(1)].into(), ..plain() };
    scenario.federation.act(&scenario.ada(), apply("w", named));
}

fn documents(objects: &[Value]) -> Vec<Document> {
    objects.iter().map(|object| Document::from_value(object).unwrap()).collect()
}

#[test]
fn opened_manifests_get_the_checks_of_plain_ones() {
    let object = |api: &str, kind: &str, spec: Value| json!({ "apiVersion": api, "kind": kind, "metadata": { "name": "db" }, "spec": spec });
    let database = |spec| object("postgresql.cnpg.io/v1", "Cluster", spec);
    let pod = |spec| object("v1", "Pod", spec);
    let good = documents(&[database(json!({})), pod(json!({}))]);

    let mut spec = json!(bundled(1, WorkloadSpec { manifests: good.clone(), ..plain() }));
    spec["mode"] = json!({ "exclusive": { "fence": "data" } });
    spec["standby"] = json!({ "distance": "georedundant" });
    (spec["data"], spec["secrets"]) = (json!({ "postgres": "db" }), json!(["db-sites-ca"]));
    let (spec, organisation) = (serde_json::from_value(spec).unwrap(), name("kost"));
    let workload =
        Workload { name: name("w"), organisation, customer: None, spec, deleting: false };
    check_bundled(&workload, &good).unwrap();

    let parameters = |all| database(json!({ "postgresql": { "parameters": all } }));
    for (objects, field) in [
        (vec![], "spec.manifests"),
        (vec![pod(json!({}))], "spec.data.postgres"),
        (vec![parameters(json!({ "fsync": "off" }))], "parameters.fsync"),
        (vec![parameters(json!({ "synchronous_commit": "off" }))], "synchronous_commit"),
        (vec![database(json!({})), pod(json!({ "hostPID": true }))], "hostPID"),
        (vec![database(json!({})), object("v1", "Service", json!({}))], "bundle.kinds"),
    ] {
        let refusal = check_bundled(&workload, &documents(&objects)).unwrap_err();
        assert!(
            matches!(&refusal, Refusal::Invalid { field: at, .. } if at.ends_with(field)),
            "{refusal}"
        );
    }
}

#[test]
fn site_seals_any_secret_for_its_new_key_and_keeps_its_copies() {
    let mut scenario = scenario();
    release(&mut scenario, 1, &["nord"]);
    let (ada, sealed_before) = (scenario.ada(), sealed(&scenario, 1, &["nord"]));
    let (workload, same_values, delegated) =
        (name::<verbund_model::WorkloadName>("w"), false, false);
    let set = Command::ApplySecret {
        workload: workload.clone(),
        name: name("db"),
        sealed: sealed_before,
        same_values,
        delegated,
    };
    scenario.federation.act(&ada, set);

    let key = scenario.federation.ring.p384().key;
    scenario.federation.act(&ada, Command::ReplaceSealingKey { site: name("nord"), key });
    let waits = |scenario: &Scenario, later| {
        scenario.federation.state.awaits_resealing(&workload, scenario.federation.clock + later)
    };
    assert!(waits(&scenario, 0) && !waits(&scenario, 61_000));

    let reseal = |scenario: &Scenario, secret, sites: &[&str]| Command::ResealSecret {
        site: name("nord"),
        workload: workload.clone(),
        name: secret,
        revision: 1,
        recipients: sealed(scenario, 1, sites).recipients,
    };
    let wider = reseal(&scenario, name("db"), &["nord", "site-b"]);
    refused(&mut scenario, wider, "w.db");
    for secret in [name("db"), bundle(1)] {
        let command = reseal(&scenario, secret, &["nord"]);
        scenario.federation.act(&ada, command);
    }
    assert!(!waits(&scenario, 0));
}
