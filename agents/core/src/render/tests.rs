use proptest::prelude::*;
use serde_json::json;
use sha2::Digest as _;

use super::*;
use crate::answers::ImageQuestion;
use crate::facts::Facts;
use crate::images::{ImageConfig, ImageNeeds};
use crate::observed::ObservedCopy;
use crate::readiness;
use crate::samples::{
    ClusterFixture, EXCLUSIVE, GUARDED, PARALLEL, config_map, copy, deployment, service,
};

impl ClusterFixture {
    pub(crate) fn context(&self) -> Context<'_> {
        Context {
            cluster: self.cluster(),
            settings: &self.settings,
            images: None,
            mirror: None,
            rendered: None,
            database: None,
            order: None,
        }
    }
}

fn rendered(copy: &DesiredCopy) -> Vec<DesiredObject> {
    render(copy, &ClusterFixture::new().context()).unwrap()
}

fn find<'a>(desired: &'a [DesiredObject], kind: &str) -> &'a Object {
    &desired.iter().find(|one| one.object.key.kind.kind == kind).unwrap().object
}

#[test]
fn dependencies_are_applied_first() {
    let job = json!({ "apiVersion": "batch/v1", "kind": "Job", "metadata": { "name": "j" },
                      "spec": { "ttlSecondsAfterFinished": 5, "template": { "spec": { "containers": [] } } } });
    let account =
        json!({ "apiVersion": "v1", "kind": "ServiceAccount", "metadata": { "name": "s" } });
    let copy = copy(
        PARALLEL,
        DesiredRole::Active,
        4,
        &[job, deployment(), service(), config_map(), account],
    );
    let desired = rendered(&copy);
    let kinds: Vec<&str> = desired.iter().map(|one| one.object.key.kind.kind.as_str()).collect();
    assert_eq!(kinds, ["ConfigMap", "ServiceAccount", "ConfigMap", "Service", "Deployment", "Job"]);
    assert_eq!(desired[0].object.key.name, names::EPOCH_CONFIG);
    assert_eq!(desired[0].object.body["data"]["epoch"], "4");
    assert!(find(&desired, "Job").body["spec"]["ttlSecondsAfterFinished"].is_null());
}

#[test]
fn pods_get_their_epoch() {
    let desired = rendered(&copy(EXCLUSIVE, DesiredRole::Active, 5, &[deployment()]));
    let template = &find(&desired, "Deployment").body["spec"]["template"];
    assert_eq!(template["metadata"]["annotations"][names::EPOCH], "5");
    assert_eq!(template["metadata"]["labels"]["app"], "web");
    let env = &template["spec"]["containers"][0]["env"];
    assert_eq!(env[0], json!({ "name": names::ENV_WORKLOAD, "value": "wohngeld" }));
    assert_eq!(env[1], json!({ "name": names::ENV_EPOCH, "value": "5" }));
    assert_eq!(
        template["spec"]["containers"][0]["command"],
        json!(["/web"]),
        "level agent must not add the guard"
    );
}

#[test]
fn level_guard_adds_the_guard_to_pod_templates() {
    let desired = rendered(&copy(GUARDED, DesiredRole::Active, 5, &[deployment()]));
    let containers = &find(&desired, "Deployment").body["spec"]["template"]["spec"]["containers"];
    assert_eq!(containers[0]["name"], names::GUARD);
    assert_eq!(containers[1]["command"][0], names::GUARD_PATH);
}

/// The template of a Pod is the whole object.
#[test]
fn bare_pod_gets_the_command_of_its_image() {
    let pod = json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "db", "labels": { "a": "b" } },
                      "spec": { "containers": [{ "name": "db", "image": "postgres:16" }] } });
    let (fixture, copy) = (ClusterFixture::new(), copy(GUARDED, DesiredRole::Active, 1, &[pod]));
    let question = ImageQuestion {
        image: "postgres:16".to_owned(),
        pull_secrets: Vec::new(),
        service_account: "default".to_owned(),
    };
    let config = ImageConfig { entrypoint: vec!["/x".to_owned()], ..ImageConfig::default() };
    let needs = ImageNeeds::of(&copy, &ObservedCopy::default(), fixture.cluster());
    let images = needs.answered(&[(question, Ok(config))].into());
    let desired = render(&copy, &Context { images: Some(&images), ..fixture.context() }).unwrap();
    assert!(desired.iter().all(|one| one.lacks.is_none()), "{desired:?}");
}

#[test]
fn standby_contains_no_pods() {
    let desired = rendered(&copy(
        EXCLUSIVE,
        DesiredRole::Standby,
        0,
        &[deployment(), service(), config_map()],
    ));
    let kinds: Vec<&str> = desired.iter().map(|one| one.object.key.kind.kind.as_str()).collect();
    assert_eq!(kinds, ["ConfigMap", "Service"]);
}

#[test]
fn new_autoscaler_starts_with_current_replicas() {
    let scaler = json!({ "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": { "name": "h" },
        "spec": { "scaleTargetRef": { "apiVersion": "apps/v1", "kind": "Deployment", "name": "web" }, "maxReplicas": 9 } });
    let live = json!({ "spec": { "replicas": 7 } });
    let with = rendered(&copy(PARALLEL, DesiredRole::Active, 1, &[deployment(), scaler]));
    // A new autoscaler starts with the current number of replicas. The agent is the only owner of
    // this field. If the agent left it out, the number would become 1.
    assert_eq!(find(&with, "Deployment").over(&live, |_| true)["spec"]["replicas"], 7);
    assert!(
        find(&with, "Deployment").over(&live, |_| false)["spec"]["replicas"].is_null(),
        "the autoscaler owns the field now"
    );
    let without = rendered(&copy(PARALLEL, DesiredRole::Active, 1, &[deployment()]));
    assert_eq!(find(&without, "Deployment").over(&live, |_| true)["spec"]["replicas"], 2);
}

#[test]
fn ignored_fields_are_left_to_others() {
    let mut body = deployment();
    let listed = "spec.paused, /metadata/annotations/example.de~1stamp";
    body["metadata"]["annotations"] =
        json!({ names::IGNORE: listed, "example.de/stamp": "first", "other": "x" });
    let desired = rendered(&copy(PARALLEL, DesiredRole::Active, 1, &[body]));
    let object = find(&desired, "Deployment");
    let live = json!({ "spec": { "paused": true }, "metadata": { "annotations": { "example.de/stamp": "theirs" } } });
    let written = object.over(&live, |field| field == "/spec/paused");
    assert_eq!(
        (&written["spec"]["paused"], &written["spec"]["replicas"]),
        (&json!(true), &json!(2))
    );
    assert!(written["metadata"]["annotations"]["example.de/stamp"].is_null());
    assert_eq!(
        (
            &written["metadata"]["annotations"]["other"],
            object.body["metadata"]["annotations"]["example.de/stamp"].as_str()
        ),
        (&json!("x"), Some("first"))
    );
}

#[test]
fn objects_can_differ_between_clusters() {
    let claim = |clusters: &str, class: &str| {
        json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "spec": { "storageClassName": class },
                "metadata": { "name": "data", "annotations": { names::CLUSTERS: clusters } } })
    };
    // The name of the cluster is alpha.
    let of = |bodies: &[Value]| {
        let desired = render(
            &copy(PARALLEL, DesiredRole::Active, 1, bodies),
            &ClusterFixture::new().context(),
        )?;
        let claims =
            desired.into_iter().filter(|one| one.object.key.kind.kind == "PersistentVolumeClaim");
        Ok::<_, Unfit>(
            claims
                .map(|one| one.object.body["spec"]["storageClassName"].clone())
                .collect::<Vec<_>>(),
        )
    };
    assert_eq!(of(&[claim("beta", "slow"), claim("alpha, gamma", "fast")]).unwrap(), ["fast"]);
    assert!(of(&[claim("beta", "slow")]).unwrap().is_empty());
    assert!(
        of(&[claim("alpha", "slow"), claim("beta,alpha", "fast")]).is_err(),
        "two claims with one name for the same cluster"
    );
}

#[test]
fn manifests_can_label_the_namespace() {
    let namespace = |labels: Value| json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "wohngeld", "labels": labels } });
    let labels = json!({ "kostenstelle": "4711", "pod-security.kubernetes.io/audit": "privileged",
                         "pod-security.kubernetes.io/enforce": "privileged", names::FENCED: "false" });
    let with = copy(PARALLEL, DesiredRole::Active, 1, &[namespace(labels)]);
    let facts = Facts::of(&with);
    let object = base::namespace_of(&facts, &with);
    assert_eq!(object.body["metadata"]["labels"]["kostenstelle"], "4711");
    let security = |mode: &str| {
        &object.body["metadata"]["labels"][format!("pod-security.kubernetes.io/{mode}")]
    };
    assert_eq!((security("enforce"), security("audit")), (&json!("restricted"), &Value::Null));
    let without = copy(PARALLEL, DesiredRole::Active, 1, &[]);
    assert_eq!(base::namespace_of(&facts, &without).digest, base::namespace(&facts).digest);
}

#[test]
fn secret_texts_are_written_as_data() {
    let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "s" },
                         "data": { "a": "YQ==", "b": "YQ==" }, "stringData": { "b": "ü" } });
    let desired = rendered(&copy(PARALLEL, DesiredRole::Active, 1, &[secret]));
    let body = &find(&desired, "Secret").body;
    assert_eq!(
        (&body["data"], &body["stringData"]),
        (&json!({ "a": "YQ==", "b": "w7w=" }), &Value::Null)
    );
}

#[test]
fn cut_service_selects_no_pods() {
    let desired = rendered(&copy(EXCLUSIVE, DesiredRole::Active, 1, &[service(), deployment()]));
    let service = desired.iter().find(|one| one.object.key.kind.kind == "Service").unwrap();
    let cut_off = cut(service).unwrap();
    assert_eq!(cut_off.body["spec"]["selector"][names::CUT], "true");
    assert_ne!(cut_off.digest, service.object.digest);
    let deployment = desired.iter().find(|one| one.object.key.kind.kind == "Deployment").unwrap();
    assert_eq!(cut(deployment), None);
}

#[test]
fn quota_allows_a_rolling_update_unless_fenced() {
    let open = base::quota("w", Some(&copy(PARALLEL, DesiredRole::Active, 1, &[]).amounts));
    assert_eq!(open.body["spec"]["hard"], json!({ "pods": "4", "requests.cpu": "1000m" }));
    assert_eq!(base::quota("w", None).body["spec"]["hard"], json!({ "pods": "0" }));
}

#[test]
fn namespace_is_restricted_by_default() {
    let copy = copy(GUARDED, DesiredRole::Active, 6, &[]);
    let namespace = base::namespace(&Facts::of(&copy));
    let labels = &namespace.body["metadata"]["labels"];
    assert_eq!(labels["pod-security.kubernetes.io/enforce"], "restricted");
    assert_eq!(labels[names::FENCE], "guard");
    assert_eq!(
        Facts::read(&namespace.body),
        Facts::of(&copy),
        "the facts must be the same after reading"
    );

    let settings =
        Settings { guard_desk: "10.0.0.1:7440, [fd00::1]:7441".to_owned(), ..Default::default() };
    let rest = base::rest(&copy, &settings);
    let deny = rest.iter().find(|object| object.key.name == names::DEFAULT_DENY).unwrap();
    assert_eq!(
        deny.body["spec"],
        json!({ "podSelector": {}, "policyTypes": ["Ingress", "Egress"] })
    );

    let egress = rest.iter().find(|object| object.key.name == names::BASE_EGRESS).unwrap();
    let port = |port: u16| json!({ "protocol": "UDP", "port": port });
    let name_servers = egress.body["spec"]["egress"][0]["ports"].as_array().unwrap();
    for port in [53, 5353, 8053] {
        for protocol in ["UDP", "TCP"] {
            assert!(
                name_servers.contains(&json!({ "protocol": protocol, "port": port })),
                "{protocol} {port}"
            );
        }
    }
    let ports = &egress.body["spec"]["egress"][1]["ports"];
    assert_eq!(*ports, json!([port(7440), port(7441)]), "the guard must reach its desk");
}

/// Returns arbitrary JSON with field names that rendering reads.
fn any_json() -> impl Strategy<Value = serde_json::Value> {
    let leaf = prop_oneof![
        Just(serde_json::Value::Null),
        any::<bool>().prop_map(Into::into),
        any::<i64>().prop_map(Into::into),
        prop_oneof!["[a-z]{0,6}", Just("web".to_owned())].prop_map(Into::into),
    ];

    leaf.prop_recursive(4, 40, 5, |inner| {
        let names = prop_oneof![
            Just("spec"),
            Just("template"),
            Just("metadata"),
            Just("containers"),
            Just("initContainers"),
            Just("annotations"),
            Just("labels"),
            Just("command"),
            Just("env"),
            Just("volumes"),
            Just("name"),
            Just("items"),
            Just("rules"),
            Just("selector"),
            Just("scaleTargetRef"),
        ];
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..4).prop_map(serde_json::Value::Array),
            prop::collection::btree_map(names.prop_map(str::to_owned), inner, 0..5)
                .prop_map(|fields| serde_json::Value::Object(fields.into_iter().collect())),
        ]
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(512))]
    #[test]
    fn rendering_never_panics(
        body in any_json(),
        kind in prop_oneof![Just("Deployment"), Just("Service"), Just("Job"), Just("CustomResourceDefinition"), Just("Pod")],
    ) {
        let mut body = if body.is_object() { body } else { json!({ "spec": body }) };
        let api = match kind { "Deployment" => "apps/v1", "Job" => "batch/v1",
                               "CustomResourceDefinition" => "apiextensions.k8s.io/v1", _ => "v1" };
        body["apiVersion"] = api.into();
        body["kind"] = kind.into();
        if !body["metadata"].is_object() { body["metadata"] = json!({}); }
        body["metadata"]["name"] = "x".into();
        let Some(document) = verbund_model::Document::from_value(&body) else { return Ok(()) };
        for mode in [PARALLEL, GUARDED] {
            let mut copy = copy(mode, DesiredRole::Active, 1, &[]);
            copy.manifests = std::iter::once(document.clone()).collect();
            if let Ok(desired) = render(&copy, &ClusterFixture::new().context()) {
                for one in &desired {
                    prop_assert_eq!(one.object.key.namespace.as_deref(), Some("wohngeld"));
                    let _ = cut(one);
                    let _ = readiness::of(&one.object.key.kind, &one.object.body);
                }
            }
        }
    }
}

/// If an update of the agent changed the template, all guarded pods of the federation would
/// restart.
#[test]
fn guarded_template_stays_the_same_across_releases() {
    let mut body = deployment();
    body["spec"]["template"]["spec"]["initContainers"] =
        json!([{ "name": "a", "image": "a:1", "command": ["/a"] }]);
    let digests = [deployment(), body].map(|body| {
        let desired = rendered(&copy(GUARDED, DesiredRole::Active, 3, &[body]));
        let template = find(&desired, "Deployment").body["spec"]["template"].to_string();
        data_encoding::HEXLOWER.encode(&sha2::Sha256::digest(template))
    });
    assert_eq!(
        digests,
        [
            "32819401ca8117a70a05e4ed38bff1ec07741d46a47cc1826eabaf47bcbb7722",
            "248af7663ddeb0e5cb7bef9f0c51caf0540f71058e3f4a63f90de410f7f8f943"
        ]
    );
}
