use data_encoding::BASE64;
use serde_json::Value;

use super::*;
use crate::desired::{DesiredSecret, SecretContent, SecretText};

fn opened(name: &str, stamp: &str, pairs: &[(&str, &str)]) -> DesiredSecret {
    let data = pairs
        .iter()
        .map(|(key, value)| ((*key).to_owned(), SecretText::new(value.as_bytes())))
        .collect();
    DesiredSecret {
        name: name.parse().unwrap(),
        stamp: stamp.to_owned(),
        content: SecretContent::Opened { data },
    }
}

fn closed(name: &str, stamp: &str) -> DesiredSecret {
    let content = SecretContent::Closed { reason: "the token is away".to_owned() };
    DesiredSecret { name: name.parse().unwrap(), stamp: stamp.to_owned(), content }
}

fn with(secrets: Vec<DesiredSecret>, role: DesiredRole) -> DesiredCopy {
    DesiredCopy { secrets: secrets.into(), ..copy(PARALLEL, role, 1, &[deployment()]) }
}

/// Runs rounds until only reports remain. Returns the reported phase.
fn settled(toy: &mut Toy, copy: &DesiredCopy) -> CopyPhase {
    phase(&settle(toy, copy, HELD)).unwrap()
}

fn live<'a>(toy: &'a Toy, kind: &str, name: &str) -> Option<&'a Value> {
    toy.objects
        .iter()
        .find(|(key, _)| key.kind.kind == kind && key.name == name)
        .map(|(_, body)| body)
}

fn template_stamp(toy: &Toy) -> Value {
    live(toy, "Deployment", "web").unwrap()["spec"]["template"]["metadata"]["annotations"]
        [names::SECRETS]
        .clone()
}

#[test]
fn secret_is_created_before_its_readers() {
    let copy = with(vec![opened("db", "1-1", &[("password", "hunter2")])], DesiredRole::Active);
    let mut toy = Toy::default();
    assert_eq!(settled(&mut toy, &copy), CopyPhase::Ready);
    let secret = live(&toy, "Secret", "db").unwrap();
    assert_eq!(secret["data"]["password"], "aHVudGVyMg==");
    assert_eq!(secret["type"], "Opaque");
    assert_eq!(secret["metadata"]["namespace"], "wohngeld");
    assert_eq!(template_stamp(&toy), "db=1-1");

    let order = render(&copy, &ClusterFixture::new().context()).unwrap();
    let at = |kind: &str| order.iter().position(|one| one.object.key.kind.kind == kind).unwrap();
    assert!(at("Secret") < at("Deployment"));
}

#[test]
fn only_changed_values_replace_pods() {
    let mut toy = Toy::default();
    settled(
        &mut toy,
        &with(vec![opened("db", "1-1", &[("password", "hunter2")])], DesiredRole::Active),
    );
    let before = toy.objects.clone();
    settled(
        &mut toy,
        &with(vec![opened("db", "1-1", &[("password", "hunter2")])], DesiredRole::Active),
    );
    assert_eq!(toy.objects, before, "an unchanged secret must not be written");
    settled(
        &mut toy,
        &with(vec![opened("db", "1-2", &[("password", "hunter3")])], DesiredRole::Active),
    );
    assert_eq!(live(&toy, "Secret", "db").unwrap()["data"]["password"], "aHVudGVyMw==");
    assert_eq!(template_stamp(&toy), "db=1-2");
}

#[test]
fn unreadable_secret_blocks_start() {
    let mut toy = Toy::default();
    let said = settled(&mut toy, &with(vec![closed("db", "1-1")], DesiredRole::Active));
    assert!(
        matches!(&said, CopyPhase::Failed { reason } if reason.contains("the token is away")),
        "{said:?}"
    );
    assert!(live(&toy, "Deployment", "web").is_none() && toy.pods.is_empty());
}

#[test]
fn unreadable_secret_keeps_running_pods() {
    let mut toy = Toy::default();
    settled(
        &mut toy,
        &with(vec![opened("db", "1-1", &[("password", "hunter2")])], DesiredRole::Active),
    );
    let before = toy.objects.clone();
    // The Secret already has these values, so the daemon need not open them.
    assert_eq!(
        settled(&mut toy, &with(vec![closed("db", "1-1")], DesiredRole::Active)),
        CopyPhase::Ready
    );
    assert_eq!(toy.objects, before);

    // New values cannot be opened: the old Secret and the running pods stay.
    let said = settled(&mut toy, &with(vec![closed("db", "1-2")], DesiredRole::Active));
    assert!(matches!(said, CopyPhase::Failed { .. }), "{said:?}");
    assert_eq!(toy.objects, before);
}

#[test]
fn standby_has_the_current_secrets() {
    let mut toy = Toy::default();
    settled(&mut toy, &with(vec![opened("db", "1-1", &[("k", "v")])], DesiredRole::Standby));
    assert!(live(&toy, "Secret", "db").is_some() && live(&toy, "Deployment", "web").is_none());
    settled(&mut toy, &with(vec![], DesiredRole::Standby));
    assert!(live(&toy, "Secret", "db").is_none());
}

#[test]
fn changed_type_recreates_the_secret() {
    let mut toy = Toy::default();
    settled(
        &mut toy,
        &with(vec![opened("web-tls", "1-1", &[("tls.crt", "c")])], DesiredRole::Active),
    );
    assert_eq!(live(&toy, "Secret", "web-tls").unwrap()["type"], "Opaque");
    let tls = with(
        vec![opened("web-tls", "1-2", &[("tls.crt", "c"), ("tls.key", "k")])],
        DesiredRole::Active,
    );
    let actions = reconcile(
        &tls.workload,
        Some(&tls),
        &toy.observe(),
        HELD,
        &ClusterFixture::new().context(),
    );
    assert!(actions.iter().any(
        |action| matches!(&action.act, Act::Prune { objects } if objects[0].key().name == "web-tls")
    ));
    settled(&mut toy, &tls);
    assert_eq!(live(&toy, "Secret", "web-tls").unwrap()["type"], "kubernetes.io/tls");
    let pull = opened("pull", "1-1", &[(".dockerconfigjson", "{}")]);
    assert_eq!(pull.object("w").unwrap().body["type"], "kubernetes.io/dockerconfigjson");
}

#[test]
fn changed_secret_does_not_rerun_a_job() {
    let job = json!({ "apiVersion": "batch/v1", "kind": "Job", "metadata": { "name": "j" },
                      "spec": { "template": { "spec": { "containers": [] } } } });
    let rendered = |stamp: &str| {
        let secrets = vec![opened("db", stamp, &[("k", "v")])];
        let copy = DesiredCopy {
            secrets: secrets.into(),
            ..copy(EXCLUSIVE, DesiredRole::Active, 1, std::slice::from_ref(&job))
        };
        let desired = render(&copy, &ClusterFixture::new().context()).unwrap();
        desired.into_iter().find(|one| one.object.key.kind.kind == "Job").unwrap().object
    };
    assert_eq!(rendered("1-1").digest, rendered("1-2").digest);
}

#[test]
fn reported_pod_messages_are_redacted() {
    let secret = opened("db", "1-1", &[("password", "hunter2hunter2")]);
    let copy = with(vec![secret], DesiredRole::Active);
    let mut toy = Toy::default();
    settled(&mut toy, &copy);
    let mut observed = toy.observe();
    observed.pods[0].ready = false;
    observed.pods[0].trouble = "container web: cannot log in with hunter2hunter2".to_owned();
    let status = json!({ "replicas": 2, "updatedReplicas": 2, "availableReplicas": 1 });
    for (key, object) in &mut observed.objects {
        if key.kind.kind == "Deployment" {
            Arc::make_mut(&mut object.live)["status"] = status.clone();
        }
    }
    let said = phase(&reconcile(
        &copy.workload,
        Some(&copy),
        &observed,
        HELD,
        &ClusterFixture::new().context(),
    ));
    let shown = format!("{said:?}");
    assert!(
        shown.contains("cannot log in with <not shown>") && !shown.contains("hunter2"),
        "{shown}"
    );
}

/// Returns a copy with sealed manifests: `net.json` has this content.
fn with_sealed(content: &[u8]) -> DesiredCopy {
    let data = [("net.json".to_owned(), SecretText::new(content))].into();
    let content = SecretContent::Opened { data };
    let secret = DesiredSecret { name: "net".parse().unwrap(), stamp: "1-1".to_owned(), content };
    DesiredCopy {
        sealed_manifests: [secret].into(),
        ..copy(PARALLEL, DesiredRole::Active, 1, &[deployment()])
    }
}

#[test]
fn sealed_manifests_are_applied_and_pruned() {
    let mut toy = Toy::default();
    let copy = with_sealed(&serde_json::to_vec(&[config_map()]).unwrap());
    assert_eq!(settled(&mut toy, &copy), CopyPhase::Ready);
    assert!(live(&toy, "ConfigMap", "settings").is_some() && live(&toy, "Secret", "net").is_none());
    assert!(template_stamp(&toy).is_null(), "sealed manifests must not replace pods");

    // While they cannot be opened, their objects stay.
    let mut closed_now = copy.clone();
    closed_now.sealed_manifests = [closed("net", "1-1")].into();
    let said = settled(&mut toy, &closed_now);
    assert!(
        matches!(&said, CopyPhase::Starting { reason } if reason.contains("the token is away")),
        "{said:?}"
    );
    assert!(live(&toy, "ConfigMap", "settings").is_some());

    settled(&mut toy, &DesiredCopy { sealed_manifests: [].into(), ..copy });
    assert!(live(&toy, "ConfigMap", "settings").is_none());
}

#[test]
fn errors_do_not_reveal_sealed_manifests() {
    let foreign = json!([{ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "hidden", "namespace": "there" } }]);
    let said = settled(&mut Toy::default(), &with_sealed(foreign.to_string().as_bytes()));
    let CopyPhase::Failed { reason } = &said else { panic!("{said:?}") };
    assert!(
        reason.contains("sealed") && !reason.contains("hidden") && !reason.contains("there\""),
        "{reason}"
    );
    // The reported reason does not quote the value. So it must contain a solution.
    let said = settled(&mut Toy::default(), &with_sealed(b"kind: ConfigMap"));
    assert!(
        matches!(&said, CopyPhase::Failed { reason } if reason.contains("seal it again")),
        "{said:?}"
    );
}

#[test]
fn secret_can_be_sealed_in_parts() {
    let part = |name: &str, secret: Value| DesiredSecret {
        name: name.parse().unwrap(),
        stamp: "1-1".to_owned(),
        content: SecretContent::Opened {
            data: [("db".to_owned(), SecretText::new(json!([secret]).to_string().as_bytes()))]
                .into(),
        },
    };
    let secret = |labels: Value, data: Value| json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "db", "labels": labels }, "data": data });
    let password = BASE64.encode(b"hunter2hunter2");
    let parts = [
        part("generated-1", secret(json!({}), json!({ "password": password, "user": "YWx0" }))),
        part("manifest-secrets", secret(json!({ "app": "web" }), json!({ "user": "bmV1" }))),
    ];
    let copy = DesiredCopy {
        sealed_manifests: parts.into(),
        ..copy(PARALLEL, DesiredRole::Active, 1, &[deployment()])
    };
    let mut toy = Toy::default();

    assert_eq!(settled(&mut toy, &copy), CopyPhase::Ready);
    let found = live(&toy, "Secret", "db").unwrap();
    assert_eq!(found["data"], json!({ "password": password, "user": "bmV1" }));
    assert_eq!(found["metadata"]["labels"]["app"], "web");

    let said =
        secret::tellable(&format!("web: cannot log in with hunter2hunter2 ({password})"), &copy);
    assert_eq!(said, "web: cannot log in with <not shown> (<not shown>)");
}

const BUNDLE: &str = "bundle-0123456789abcdef";

fn with_bundle() -> DesiredCopy {
    DesiredCopy {
        sealed_manifests: [opened(BUNDLE, "", &[])].into(),
        ..copy(PARALLEL, DesiredRole::Active, 1, &[deployment(), config_map()])
    }
}

#[test]
fn closed_bundle_leaves_all_objects() {
    let mut toy = Toy::default();
    assert_eq!(settled(&mut toy, &with_bundle()), CopyPhase::Ready);

    let sealed_manifests = [closed(BUNDLE, "")].into();
    let shut = DesiredCopy { manifests: [].into(), sealed_manifests, ..with_bundle() };
    assert_ne!(settled(&mut toy, &shut), CopyPhase::Ready);
    assert!(live(&toy, "ConfigMap", "settings").is_some());
    assert!(secret::for_log("Deployment web", &shut).ends_with("the token is away"));
}

#[test]
fn log_gets_only_the_class_of_a_bundles_reason() {
    let hook = format!("{}Job web has failed", crate::hooks::FAILED);
    let level = format!("web: this cluster {}", crate::pod_security::LEVEL_REFUSED);

    for (reason, class) in [
        ("Job web", "not ready"),
        (&hook, crate::hooks::FAILED),
        (&level, "Pod Security level baseline"),
    ] {
        let logged = secret::for_log(reason, &with_bundle());
        assert!(logged.contains(class) && !logged.contains("web"), "{logged}");
        assert_eq!(secret::for_log(reason, &copy(PARALLEL, DesiredRole::Active, 1, &[])), reason);
    }
}
