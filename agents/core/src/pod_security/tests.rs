use serde_json::json;

use super::*;
use crate::desired::{DesiredCopy, DesiredRole};
use crate::manifest::{self, Unfit};
use crate::samples::{ClusterFixture, GUARDED, PARALLEL, copy, deployment};

/// Returns a Deployment that meets `restricted`, with these changes below its pod's `spec`.
fn changed(changes: &[(&str, Value)]) -> Value {
    let mut body = deployment();
    let pod = &mut body["spec"]["template"]["spec"];
    pod["securityContext"] =
        json!({ "runAsNonRoot": true, "seccompProfile": { "type": "RuntimeDefault" } });
    pod["containers"][0]["securityContext"] =
        json!({ "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } });

    for (path, value) in changes {
        let field = path.split('.').fold(&mut *pod, |at, step| match step {
            "web" => &mut at["containers"][0],
            _ => &mut at[step],
        });
        *field = value.clone();
    }
    body
}

fn needed_for(body: &Value) -> Option<Level> {
    needed(&[Document::from_value(body).unwrap()])
}

fn read(copy: &DesiredCopy) -> Result<(), Unfit> {
    manifest::read(copy, ClusterFixture::new().cluster()).map(drop)
}

fn at(level: Level, body: &Value) -> DesiredCopy {
    let copy = copy(PARALLEL, DesiredRole::Active, 1, std::slice::from_ref(body));
    DesiredCopy { pod_security: level, ..copy }
}

#[test]
fn needed_level_follows_from_the_settings() {
    let (restricted, baseline) = (Some(Level::Restricted), Some(Level::Baseline));
    for (path, value, level) in [
        ("securityContext.runAsUser", json!(1000), restricted),
        ("volumes", json!([{ "name": "v", "emptyDir": {}, "hostPath": null }]), restricted),
        ("securityContext.sysctls", json!([{ "name": "net.ipv4.tcp_rmem" }]), restricted),
        ("securityContext", Value::Null, baseline),
        ("securityContext.runAsUser", json!(0), baseline),
        ("web.securityContext.runAsNonRoot", json!(false), baseline),
        ("web.securityContext.capabilities.drop", json!(["all"]), baseline),
        ("web.securityContext.capabilities.add", json!(["CHOWN"]), baseline),
        ("volumes", json!([{ "name": "v", "nfs": {} }]), baseline),
        ("web.securityContext.capabilities.add", json!(["NET_RAW"]), None),
        ("web.securityContext.privileged", json!(true), None),
        ("web.livenessProbe.httpGet.host", json!("localhost"), None),
        ("securityContext.sysctls", json!([{ "name": "net.core.somaxconn" }]), None),
        ("securityContext.seLinuxOptions.type", json!("spc_t"), None),
    ] {
        let body = changed(&[(path, value.clone())]);
        assert_eq!(needed_for(&body), level, "{path} = {value}");

        let list = json!({ "apiVersion": "v1", "kind": "List", "items": [body] });
        assert_eq!(needed_for(&list), level, "{path} = {value} in a list");
    }
}

#[test]
fn some_rules_depend_on_the_version() {
    let root = [("securityContext.runAsUser", json!(0)), ("hostUsers", json!(false))];
    let sysctl = |name| [("securityContext.sysctls", json!([{ "name": name }]))];

    for (changes, rejecting, admitting) in [
        (&root[..], 34, 35),
        (&sysctl("net.ipv4.tcp_wmem"), 31, 32),
        (&sysctl("net.ipv4.tcp_notsent_lowat"), 36, 40),
        (&[("securityContext.seLinuxOptions.type", json!("container_engine_t"))], 29, 31),
        (&[("web.lifecycle.preStop.httpGet.host", json!("localhost"))], 34, 33),
    ] {
        let found = violations(&changed(changes)["spec"]["template"], Level::Restricted);
        let [one] = &found[..] else { panic!("{changes:?}: {found:?}") };
        assert!(one.holds_in(rejecting) && !one.holds_in(admitting) && !one.is_certain(), "{one}");
    }
}

#[test]
fn agent_accepts_root_only_at_baseline() {
    let root = changed(&[("securityContext.runAsUser", json!(0))]);
    assert!(read(&at(Level::Restricted, &root)).is_err());
    assert_eq!(read(&at(Level::Baseline, &root)), Ok(()));

    let privileged = changed(&[("web.securityContext.privileged", json!(true))]);
    assert!(read(&at(Level::Baseline, &privileged)).is_err());
}

#[test]
fn agent_accepts_the_pods_that_release_0_4_accepted() {
    for (path, value) in [
        ("securityContext", Value::Null),
        ("securityContext.runAsNonRoot", json!(false)),
        ("securityContext.sysctls", json!([{ "name": "net.core.somaxconn", "value": "1" }])),
        ("securityContext.seLinuxOptions.type", json!("spc_t")),
        ("securityContext.appArmorProfile.type", json!("Unconfined")),
    ] {
        let body = changed(&[(path, value)]);
        assert_ne!(needed_for(&body), Some(Level::Restricted), "{path}");
        assert_eq!(read(&at(Level::Restricted, &body)), Ok(()), "{path}");
    }
}

#[test]
fn root_cannot_mount_the_volume_of_the_guard() {
    let mounting = |name| {
        let body = changed(&[("web.volumeMounts", json!([{ "name": name, "mountPath": "/g" }]))]);
        read(&DesiredCopy { mode: GUARDED, ..at(Level::Baseline, &body) })
    };
    assert!(mounting(crate::names::GUARD).is_err());
    assert_eq!(mounting("data"), Ok(()));
}
