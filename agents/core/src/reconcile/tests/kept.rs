//! Data is deleted only on its owner's order (I20).

use serde_json::Value;
use verbund_model::resource::Usage;
use verbund_model::{FederationId, Hash};

use super::*;
use crate::deletion::{Clearing, may_own_data};
use crate::render::Context;

const DELETED: DesiredRole = DesiredRole::Gone { deleted: true };

fn claim(name: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": name },
        "spec": { "resources": { "requests": { "storage": "1Ki" } } } })
}

fn secret(name: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name } })
}

fn stateful_set(name: &str) -> Value {
    let mut set = deployment();
    (set["kind"], set["metadata"]["name"]) = ("StatefulSet".into(), name.into());
    set["spec"]["volumeClaimTemplates"] = json!([{ "metadata": { "name": "data" } }]);
    set["spec"]["persistentVolumeClaimRetentionPolicy"] = json!({ "whenDeleted": "Delete" });
    set
}

fn active(bodies: &[Value]) -> DesiredCopy {
    let mut copy = copy(PARALLEL, DesiredRole::Active, 1, bodies);
    copy.amounts.storage_bytes = 1024;
    copy
}

fn running(bodies: &[Value], given: Given) -> Toy {
    let mut toy = Toy::default();
    settle(&mut toy, &active(bodies), given);
    toy
}

fn names_of<'a>(toy: &'a Toy, kind: &str) -> Vec<&'a str> {
    toy.objects.keys().filter(|key| key.kind.kind == kind).map(|key| key.name.as_str()).collect()
}

fn claims(toy: &Toy) -> Vec<&str> {
    names_of(toy, "PersistentVolumeClaim")
}

/// Adds a claim as a controller would.
fn create(toy: &mut Toy, body: Value) {
    let name = body["metadata"]["name"].as_str().unwrap();
    toy.objects.insert(ObjectKey::new("v1", "PersistentVolumeClaim", Some("wohngeld"), name), body);
}

fn order(objects: &[&str]) -> Clearing {
    let objects = objects.iter().map(|name| format!("PersistentVolumeClaim/{name}")).collect();
    Clearing {
        objects,
        ..Clearing::of_everything("wohngeld".parse().unwrap(), "alpha".parse().unwrap(), 1)
    }
}

fn clear(toy: &mut Toy, copy: &DesiredCopy, given: Given) {
    let (fixture, order) = (ClusterFixture::new(), order(&[]));
    let context = Context { order: Some(&order), ..fixture.context() };
    for _ in 0..4 {
        for action in reconcile(&copy.workload, Some(copy), &toy.observe(), given, &context) {
            toy.carry_out(&action.act).unwrap();
        }
        toy.settle();
    }
}

fn reported(toy: &mut Toy, copy: DesiredCopy) -> Vec<(String, Usage)> {
    let actions = settle(toy, &DesiredCopy { stored: Some(Vec::new()), ..copy }, LOST);
    let objects = actions.into_iter().flat_map(|action| match action.act {
        Act::ReportStored { objects } => objects,
        _ => Vec::new(),
    });
    objects.map(|object| (object.name, object.usage)).collect()
}

fn member(federation: u8, generation: u32) -> Given {
    let federation = FederationId(Hash([federation; 32]));
    Given { federation: Some(Membership { federation, generation }), ..HELD }
}

#[test]
fn renamed_claim_stays_with_its_secret_until_the_order() {
    let mut toy = running(&[claim("a"), secret("a"), config_map()], LOST);
    let renamed = active(&[claim("b"), secret("b")]);

    let said = reported(&mut toy, renamed.clone());
    assert_eq!(said, [("a".to_owned(), Usage::Kept), ("b".to_owned(), Usage::Local)]);
    assert_eq!((claims(&toy), names_of(&toy, "Secret")), (vec!["a", "b"], vec!["a", "b"]));
    assert_eq!(names_of(&toy, "ConfigMap"), [names::EPOCH_CONFIG]);
    assert_eq!(
        toy.objects[&base::quota_key("wohngeld")]["spec"]["hard"]["requests.storage"],
        "2048"
    );

    let stock = Stock::of(&renamed, &toy.observe(), ClusterFixture::new().cluster()).unwrap();
    assert_eq!((stock.usage("Secret", "a"), stock.usage("Secret", "b")), (Some(Usage::Kept), None));
    assert!(stock.deletions(&order(&["a", "b"])).is_err(), "b is in use");
    assert_eq!(stock.deletions(&order(&[])), Ok(Vec::new()));

    toy.carry_out(&Act::Prune { objects: stock.deletions(&order(&["a"])).unwrap() }).unwrap();
    settle(&mut toy, &renamed, LOST);
    assert_eq!((claims(&toy), names_of(&toy, "Secret")), (vec!["b"], vec!["b"]));
}

#[test]
fn renamed_stateful_set_stops_and_leaves_its_claims() {
    let mut toy = running(&[stateful_set("a"), secret("a")], LOST);
    let (_, set) = toy.objects.iter().find(|(key, _)| key.kind.kind == "StatefulSet").unwrap();
    assert_eq!(set["spec"]["persistentVolumeClaimRetentionPolicy"]["whenDeleted"], "Retain");
    create(&mut toy, claim("data-a-0"));

    assert_eq!(reported(&mut toy, active(&[stateful_set("a"), secret("a")]))[0].1, Usage::Local);
    assert_eq!(reported(&mut toy, active(&[stateful_set("b")]))[0].1, Usage::Kept);
    assert_eq!((names_of(&toy, "StatefulSet"), names_of(&toy, "Secret")), (vec!["b"], vec!["a"]));
}

#[test]
fn stateful_set_that_owns_its_claims_is_halted() {
    let mut toy = running(&[stateful_set("a")], LOST);
    let key = ObjectKey::new("apps/v1", "StatefulSet", Some("wohngeld"), "a");
    let policy = json!({ "whenDeleted": "Delete", "whenScaled": "Delete" });
    toy.objects.get_mut(&key).unwrap()["spec"]["persistentVolumeClaimRetentionPolicy"] = policy;
    let mut owned = claim("data-a-0");
    owned["metadata"]["ownerReferences"] = json!([{ "kind": "StatefulSet", "name": "a" }]);
    create(&mut toy, owned);

    settle(&mut toy, &active(&[stateful_set("b")]), LOST);
    assert_eq!(toy.objects[&key]["spec"]["replicas"], 0);
    assert!(!may_own_data(&toy.objects[&key]), "it must keep its claims when it is scaled down");
}

#[test]
fn rescuing_a_kept_claim_keeps_its_secret() {
    let mut toy = running(&[stateful_set("a"), secret("a")], LOST);
    create(&mut toy, claim("data-a-0"));
    let pod = ObservedPod { claims: vec!["data-a-0".to_owned()], ..ObservedPod::default() };
    toy.pods.insert("rescue".to_owned(), pod);

    settle(&mut toy, &active(&[service()]), LOST);
    assert_eq!(names_of(&toy, "Secret"), ["a"]);
}

#[test]
fn unreadable_kind_keeps_the_secrets() {
    let (toy, next) = (running(&[secret("a")], LOST), active(&[service()]));

    for (kind, prunes) in [("db.example/v1/Cluster", false), ("metrics.k8s.io/v1/PodMetrics", true)]
    {
        let unread = [(samples::kind(kind), "no answer".to_owned())].into();
        let observed = ObservedCopy { unread, ..toy.observe() };
        let actions = reconcile(
            &next.workload,
            Some(&next),
            &observed,
            LOST,
            &ClusterFixture::new().context(),
        );
        assert_eq!(acts(&actions).contains(&"prune"), prunes, "{kind}");
    }
}

#[test]
fn claims_of_an_operator_share_the_usage_of_their_resource() {
    let custom = |kind: &str, spec: Value| json!({ "apiVersion": "db.example/v1", "kind": kind, "metadata": { "name": "kfz" }, "spec": spec });
    let (store, topic) = (custom("Store", json!({ "storage": "1Gi" })), custom("Topic", json!({})));
    let mut fixture = ClusterFixture::new();
    for kind in ["db.example/v1/Store", "db.example/v1/Topic"] {
        fixture.scopes.insert(samples::kind(kind), Scope::Namespaced);
    }

    let mut toy = running(&[service()], LOST);
    let first = active(std::slice::from_ref(&store));
    render(&first, &fixture.context())
        .unwrap()
        .iter()
        .for_each(|one| toy.apply(&one.object).unwrap());
    create(&mut toy, claim("data-kfz-0"));
    let usages = |toy: &Toy, bodies: &[Value]| {
        let stock = Stock::of(&active(bodies), &toy.observe(), fixture.cluster()).unwrap();
        (stock.usage("PersistentVolumeClaim", "data-kfz-0"), stock.usage("Store", "kfz"))
    };
    assert_eq!(usages(&toy, &[store]), (Some(Usage::Local), None));
    assert_eq!(usages(&toy, &[topic]), (Some(Usage::Kept), Some(Usage::Kept)));

    // Deleting the resource would delete the claim that a Deployment now mounts.
    let (mut owned, mut web) = (claim("data-kfz-0"), deployment());
    owned["metadata"]["ownerReferences"] = json!([{ "kind": "Store", "name": "kfz" }]);
    web["spec"]["template"]["spec"]["volumes"] =
        json!([{ "name": "data", "persistentVolumeClaim": { "claimName": "data-kfz-0" } }]);
    create(&mut toy, owned);
    assert_eq!(usages(&toy, &[web]), (Some(Usage::Local), None));
}

#[test]
fn namespace_without_a_federation_follows_only_a_handover() {
    for (excluded, starts) in [("stadt", true), ("kreis", false)] {
        let mut toy = running(&[service()], LOST);
        let excluded = [excluded.parse().unwrap()].into();
        let taken =
            DesiredCopy { organisation: "land".parse().unwrap(), excluded, ..active(&[service()]) };
        assert_eq!(
            phase(&settle(&mut toy, &taken, member(1, 0))) == Some(CopyPhase::Ready),
            starts
        );
    }
}

#[test]
fn owner_of_a_claim_stays() {
    let mut toy = running(&[config_map(), service()], LOST);
    let mut owned = claim("a");
    owned["metadata"]["ownerReferences"] = json!([{ "kind": "ConfigMap", "name": "settings" }]);
    create(&mut toy, owned);

    settle(&mut toy, &active(&[secret("a")]), LOST);
    assert!(names_of(&toy, "ConfigMap").contains(&"settings"));
    assert!(names_of(&toy, "Service").is_empty());
}

#[test]
fn object_with_copied_labels_is_not_pruned() {
    let mut toy = running(&[service()], LOST);
    let (key, mut copied) = toy
        .objects
        .iter()
        .find(|(key, _)| key.name == "web")
        .map(|(k, v)| (k.clone(), v.clone()))
        .unwrap();

    for (manager, stays) in [("operator", true), (names::FIELD_MANAGER, false)] {
        copied["metadata"]["managedFields"] = json!([{ "manager": manager }]);
        toy.objects.insert(ObjectKey { name: "copied".to_owned(), ..key.clone() }, copied.clone());
        settle(&mut toy, &active(&[service()]), LOST);
        assert_eq!(names_of(&toy, "Service").contains(&"copied"), stays);
    }
}

#[test]
fn workload_without_manifests_deletes_nothing() {
    let mut toy = running(&[claim("a"), secret("a"), service()], LOST);
    let before = toy.objects.len();
    settle(&mut toy, &active(&[]), LOST);
    assert_eq!(toy.objects.len(), before);
}

#[test]
fn deleted_workload_keeps_its_data_until_the_order() {
    let mut toy = running(&[claim("a"), secret("a"), deployment()], LOST);
    let gone = copy(PARALLEL, DELETED, 1, &[]);

    assert_eq!(reported(&mut toy, gone.clone()), [("a".to_owned(), Usage::Kept)]);
    assert_eq!(names_of(&toy, "Secret"), ["a"]);
    assert!(toy.pods.is_empty() && names_of(&toy, "Deployment").is_empty());

    clear(&mut toy, &gone, LOST);
    assert!(toy.objects.is_empty());
}

#[test]
fn namespace_goes_only_if_it_is_known_to_be_empty() {
    let (fixture, gone) = (ClusterFixture::new(), copy(PARALLEL, DELETED, 1, &[]));
    let mut toy = running(&[secret("a")], LOST);

    for _ in 0..4 {
        let unknown = ObservedCopy { claims: None, ..toy.observe() };
        for action in reconcile(&gone.workload, Some(&gone), &unknown, LOST, &fixture.context()) {
            toy.carry_out(&action.act).unwrap();
        }
    }
    assert_eq!(names_of(&toy, "Secret"), ["a"]);

    settle(&mut toy, &gone, LOST);
    assert!(toy.objects.is_empty());
}

#[test]
fn namespace_of_another_federation_is_left_alone() {
    let mut toy = running(&[claim("a"), deployment()], member(1, 0));
    let before = toy.objects.clone();

    let said = phase(&settle(&mut toy, &active(&[claim("a")]), member(2, 0)));
    assert!(
        matches!(said, Some(CopyPhase::Failed { reason }) if reason.contains("another federation"))
    );
    clear(&mut toy, &copy(PARALLEL, DELETED, 1, &[]), member(2, 0));
    assert_eq!(toy.objects, before);

    clear(&mut toy, &copy(PARALLEL, DELETED, 1, &[]), member(1, 0));
    assert!(toy.objects.is_empty());
}

#[test]
fn exclusive_workload_of_another_federation_is_fenced() {
    let mut toy = Toy::default();
    settle(&mut toy, &copy(EXCLUSIVE, DesiredRole::Active, 1, &[deployment()]), member(1, 0));
    assert!(!toy.pods.is_empty());

    settle(&mut toy, &copy(PARALLEL, DesiredRole::Gone { deleted: false }, 0, &[]), member(2, 0));
    assert!(toy.pods.is_empty());
    assert_eq!(names_of(&toy, "Deployment"), ["web"]);
}

#[test]
fn another_organisation_gets_the_data_only_by_a_handover() {
    let other =
        |role| DesiredCopy { organisation: "land".parse().unwrap(), role, ..active(&[claim("a")]) };
    let is_refused = |toy: &mut Toy, given| {
        let said = phase(&settle(toy, &other(DesiredRole::Active), given));
        matches!(said, Some(CopyPhase::Failed { reason }) if reason.contains("data of stadt"))
    };
    assert!(!is_refused(&mut running(&[claim("a")], member(1, 0)), member(1, 0)));

    // A recovery may have dropped the workload, and a deletion frees its name in early log formats.
    let (mut recovered, mut deleted) =
        (running(&[claim("a")], member(1, 0)), running(&[claim("a")], member(1, 0)));
    settle(&mut deleted, &copy(PARALLEL, DELETED, 1, &[]), member(1, 0));
    for (toy, given) in [(&mut recovered, member(1, 1)), (&mut deleted, member(1, 0))] {
        assert!(is_refused(toy, given));
        clear(toy, &other(DELETED), given);
        assert_eq!(claims(toy), ["a"]);
    }
}

#[test]
fn new_owner_can_delete_data_that_was_handed_over_unseen() {
    let (mut toy, given) = (running(&[claim("a")], member(1, 0)), member(1, 0));
    let deleted =
        DesiredCopy { organisation: "land".parse().unwrap(), ..copy(PARALLEL, DELETED, 1, &[]) };

    settle(&mut toy, &deleted, given);
    assert_eq!(claims(&toy), ["a"]);
    clear(&mut toy, &deleted, given);
    assert!(claims(&toy).is_empty());
}

#[test]
fn unknown_custom_resources_count_as_data() {
    let owns = |api: &str, kind: &str| may_own_data(&json!({ "apiVersion": api, "kind": kind }));

    assert!(owns("acid.zalan.do/v1", "postgresql") && owns("notistio.io/v1", "Store"));
    assert!(
        owns("snapshot.storage.k8s.io/v1", "VolumeSnapshot")
            && owns("monitoring.coreos.com/v1", "Prometheus")
    );
    assert!(!owns("route.openshift.io/v1", "Route") && !owns("networking.istio.io/v1", "Gateway"));
    assert!(!owns("networking.k8s.io/v1", "Ingress") && !owns("apps/v1", "StatefulSet"));
    assert!(may_own_data(&stateful_set("a")));
}
