//! Protects data from agents of release 0.4 and earlier. They delete whatever the desired state
//! lacks, unless an annotation forbids it.

use data_encoding::BASE64;
use serde_json::Value;
use verbund_model::Document;
use verbund_model::resource::Data;

use crate::deletion::{may_own_data, retain_claims};
use crate::desired::{
    DesiredCopy, DesiredData, DesiredRole, DesiredSecret, SecretContent, SecretText,
};
use crate::pod_security::Level;
use crate::role::Role;
use crate::{copied, names};

/// The most bytes of a copy as JSON. Such an agent ends its watch at a message of 1 MiB.
const MAX_BYTES: usize = (1 << 20) - 1024;

/// Returns another copy if such an agent cannot read this one, and would lose its whole desired
/// state. It then applies no manifest of this workload, and reports the reason. It keeps copying
/// Secrets, because a failover relies on their last copies.
#[must_use]
pub fn make_readable(copy: &DesiredCopy) -> Option<DesiredCopy> {
    let fits =
        |copy: &DesiredCopy| serde_json::to_vec(copy).is_ok_and(|json| json.len() <= MAX_BYTES);
    let reason = match &copy.data {
        Some(wanted) if !wanted.data.snapshots.is_empty() => {
            "this agent is too old for data.snapshots; update it"
        }
        Some(wanted) if !wanted.data.config_maps.is_empty() => {
            "this agent is too old for data.configMaps; update it"
        }
        _ if copy.manifests.iter().any(|one| lists_secret(copy, one)) => {
            "this agent is too old for a Secret that is in the manifests and in data.secrets; update it"
        }
        _ if copy.manifests.iter().any(has_step) => {
            "this agent is too old for hooks and spec.charts; update it"
        }
        _ if fits(copy) => return None,
        _ => "this agent is too old for secrets of this size; update it",
    };

    let name = Data::sealed_name(Data::FILES_KEY)?;
    let mut copy = copy.closed(name, reason);
    if let Some(wanted) = &mut copy.data {
        wanted.data.config_maps.clear();
        hide_snapshots(wanted);
    }

    if !fits(&copy) {
        let content = SecretContent::Closed { reason: reason.to_owned() };
        let close =
            |secret: &DesiredSecret| DesiredSecret { content: content.clone(), ..secret.clone() };
        copy.secrets = copy.secrets.iter().map(close).collect();
    }
    if !fits(&copy) {
        copy.data = None;
    }
    Some(copy)
}

/// Hides all claims of a workload with snapshots. Otherwise the agent would report a copy of the
/// other claims, or of live files, as a complete one.
fn hide_snapshots(wanted: &mut DesiredData) {
    if std::mem::take(&mut wanted.data.snapshots).is_empty() {
        return;
    }

    wanted.data.volumes.clear();
    if let Some(log) = &mut wanted.log {
        log.volumes.clear();
        log.standby_addresses.clear();
        log.clusters.values_mut().for_each(|files| files.trouble = None);
    }
}

fn lists_secret(copy: &DesiredCopy, manifest: &Document) -> bool {
    let body = manifest.as_str().contains(r#""kind":"Secret""#).then(|| manifest.to_value());
    let name =
        body.as_ref().filter(|body| body["kind"] == "Secret").map(|body| &body["metadata"]["name"]);
    name.and_then(Value::as_str)
        .is_some_and(|name| copied::is_listed(copy, &copied::key(copy, name)))
}

fn has_step(manifest: &Document) -> bool {
    [names::HOOK, names::STAGE]
        .iter()
        .any(|name| manifest.as_str().contains(&format!("\"{name}\":")))
}

/// Returns the copy for such an agent. It then deletes data only on its owner's order, as far as a
/// daemon can achieve that: it still deletes Secrets, and claims that an operator has labelled.
#[must_use]
pub fn protect(copy: &DesiredCopy) -> Option<DesiredCopy> {
    let (level, pod_security) = (copy.pod_security, Level::Restricted);
    let copy = DesiredCopy { stored: None, excluded: None, pod_security, ..copy.clone() };
    if let DesiredRole::Gone { .. } = copy.role {
        return Some(DesiredCopy { role: DesiredRole::Gone { deleted: false }, ..copy });
    }

    // It would also write the names of sealed objects to the log.
    if let Some(name) = copy.bundle().map(|bundle| bundle.name.clone()) {
        let copy = DesiredCopy { manifests: [].into(), ..copy };
        return Some(copy.closed(name, "this agent is too old for bundles; update it"));
    }

    let name = Data::sealed_name(Data::FILES_KEY)?;
    if !level.is_restricted() {
        let reason = "this agent is too old for requirements.podSecurity; update it";
        return Some(copy.closed(name, reason));
    }
    if !copy.has_manifests() {
        return Some(copy.closed(name, "the workload has no manifests yet"));
    }

    Some(DesiredCopy {
        manifests: copy.manifests.iter().map(protected).collect(),
        sealed_manifests: copy.sealed_manifests.iter().map(protected_sealed).collect(),
        ..copy
    })
}

fn protected(document: &Document) -> Document {
    let mut body = document.to_value();
    annotate(&mut body);
    Document::from_value(&body).unwrap_or_else(|| document.clone())
}

fn protected_sealed(secret: &DesiredSecret) -> DesiredSecret {
    let list = |text: &SecretText| {
        let bytes = BASE64.decode(text.0.as_bytes()).ok()?;
        let mut bodies: Vec<Value> = serde_json::from_slice(&bytes).ok()?;
        bodies.iter_mut().for_each(annotate);
        Some(SecretText::new(&serde_json::to_vec(&bodies).ok()?))
    };

    let mut secret = secret.clone();
    if let SecretContent::Opened { data } = &mut secret.content {
        for text in data.values_mut() {
            *text = list(text).unwrap_or_else(|| text.clone());
        }
    }
    secret
}

fn annotate(body: &mut Value) {
    if body["kind"].as_str().is_some_and(|kind| kind.ends_with("List"))
        && let Some(items) = body.get_mut("items").and_then(Value::as_array_mut)
    {
        return items.iter_mut().for_each(annotate);
    }

    retain_claims(body);
    // A failover waits until the objects of the standby are deleted.
    if !may_own_data(body) || Role::of(body) == Some(Role::Standby) {
        return;
    }

    let Some(metadata) = body.get_mut("metadata").and_then(Value::as_object_mut) else { return };
    let annotations = metadata.entry("annotations").or_insert(Value::Null);
    if annotations.is_null() {
        *annotations = Value::Object(serde_json::Map::new());
    }
    if let Some(annotations) = annotations.as_object_mut() {
        annotations.insert(names::PRUNE.to_owned(), "false".into());
        annotations.remove(names::REPLACE);
    }
}
