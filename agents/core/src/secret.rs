//! Secrets of a copy: the site's daemon opens them, and the agent creates them in the workload's
//! namespace.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use data_encoding::BASE64;
use serde_json::{Map, Value, json};
use verbund_model::resource::ApiKind;
use verbund_model::{Document, neighbours};

use crate::desired::{DesiredCopy, DesiredSecret, SecretContent, SecretText};
use crate::object::{Object, ObjectKey, Origin, owner};
use crate::pod_security::LEVEL_REFUSED;
use crate::{copied, hooks, names};

/// The text that replaces a secret value.
const HIDDEN: &str = "<not shown>";
/// Shorter values are not redacted, because any text may contain them by chance.
const MIN_REDACTED_LENGTH: usize = 4;

impl SecretText {
    #[must_use]
    pub fn new(value: &[u8]) -> Self {
        Self(BASE64.encode(value))
    }
}

impl fmt::Debug for SecretText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(HIDDEN)
    }
}

/// Why a secret cannot be read as manifests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Unreadable {
    /// It could not be opened, for this reason.
    Closed(String),
    /// The value of this key is not a list of manifests.
    NoList(String),
}

impl DesiredSecret {
    #[must_use]
    pub const fn is_open(&self) -> bool {
        matches!(self.content, SecretContent::Opened { .. })
    }

    /// Returns the manifests in its values, each with its position.
    pub(crate) fn manifests(&self) -> Result<Vec<(String, Document)>, Unreadable> {
        let data = match &self.content {
            SecretContent::Opened { data } => data,
            SecretContent::Closed { reason } => return Err(Unreadable::Closed(reason.clone())),
        };
        let mut all = Vec::new();
        for (key, SecretText(base64)) in data {
            let bytes = BASE64.decode(base64.as_bytes()).unwrap_or_default();
            // The parser's message is dropped, because it might quote the secret.
            let list: Vec<Document> =
                serde_json::from_slice(&bytes).map_err(|_| Unreadable::NoList(key.clone()))?;
            all.extend(
                list.into_iter()
                    .enumerate()
                    .map(|(at, one)| (format!("{}/{key}[{at}]", self.name), one)),
            );
        }
        Ok(all)
    }

    /// Returns the host names in its manifests. No agent applies manifests that it cannot read, so
    /// those have none.
    #[must_use]
    pub fn hosts(&self) -> BTreeSet<String> {
        neighbours::hosts(self.manifests().unwrap_or_default().iter().map(|(_, one)| one))
    }

    /// Returns the key of its Kubernetes Secret.
    #[must_use]
    pub fn key(&self, workload: &str) -> ObjectKey {
        ObjectKey::new("v1", "Secret", Some(workload), self.name.as_str())
    }

    /// Returns its Kubernetes Secret, or `None` if it could not be opened. It is applied through
    /// the workload's own ServiceAccount, like Secrets in manifests.
    #[must_use]
    pub fn object(&self, workload: &str) -> Option<Object> {
        let SecretContent::Opened { data } = &self.content else { return None };
        let values: Map<String, Value> =
            data.iter().map(|(key, text)| (key.clone(), text.0.clone().into())).collect();
        let body = json!({
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": {
                "name": self.name.as_str(),
                "namespace": workload,
                "labels": owner(workload),
                "annotations": { names::SECRETS: self.stamp },
            },
            "type": kind_of(data),
            "data": values,
        });
        Some(Object::seal(self.key(workload), Origin::Manifest, body))
    }

    /// Returns true if the existing Secret already has these values, according to its annotation.
    #[must_use]
    pub fn is_there(&self, live: &Value) -> bool {
        !self.stamp.is_empty()
            && live["metadata"]["annotations"][names::SECRETS] == self.stamp.as_str()
    }
}

/// Derives the type of a Secret from its keys, because ingress controllers and image pulls require
/// the right one.
fn kind_of(data: &BTreeMap<String, SecretText>) -> &'static str {
    let has = |key: &str| data.contains_key(key);
    if has("tls.crt") && has("tls.key") {
        "kubernetes.io/tls"
    } else if has(".dockerconfigjson") {
        "kubernetes.io/dockerconfigjson"
    } else {
        "Opaque"
    }
}

/// Returns the bodies of sealed manifests. A Secret may be sealed in several parts, because it is
/// large, or so that some of its values can change without the others. The parts are merged. If two
/// have the same key, the later value is used.
pub(crate) fn join(sealed: Vec<(String, Document)>) -> Vec<(String, Value)> {
    let (mut all, mut positions) = (Vec::<(String, Value)>::new(), BTreeMap::new());
    for (place, document) in sealed {
        let one = document.to_value();
        let name = is_secret(&one).then(|| one["metadata"]["name"].to_string());
        let first = name.map(|name| *positions.entry(name).or_insert(all.len()));

        match first.and_then(|at| all.get_mut(at)) {
            Some((_, whole)) => merge(whole, one),
            None => all.push((place, one)),
        }
    }
    all
}

fn merge(whole: &mut Value, mut one: Value) {
    for (field, value) in one.as_object_mut().into_iter().flatten() {
        if let (Value::Object(before), Value::Object(more)) = (&mut whole[field], &mut *value) {
            before.append(more);
        } else {
            whole[field] = value.take();
        }
    }
}

fn is_secret(object: &Value) -> bool {
    object["apiVersion"] == "v1" && object["kind"] == "Secret"
}

/// Normalises Secrets and ConfigMaps to the form that the API server stores: `stringData` becomes
/// `data`, and base64 has no line breaks. Otherwise, keys that were removed from a manifest would
/// stay in the cluster.
pub fn in_data(kind: &ApiKind, body: &mut Value) {
    let binary = match (kind.group.as_str(), kind.kind.as_str()) {
        ("", "Secret") => "data",
        ("", "ConfigMap") => "binaryData",
        _ => return,
    };
    for value in
        body.get_mut(binary).and_then(Value::as_object_mut).into_iter().flat_map(Map::values_mut)
    {
        if let Value::String(text) = value {
            text.retain(|c| !matches!(c, '\r' | '\n'));
        }
    }

    let mut data = match &body[binary] {
        Value::Null => Map::new(),
        Value::Object(data) => data.clone(),
        _ => return,
    };

    let texts = body["stringData"].as_object().filter(|_| binary == "data");
    // Values that are not strings stay where they are, so that the error names the right field.
    let Some(texts) = texts.filter(|texts| texts.values().all(Value::is_string)) else { return };
    for (key, text) in texts {
        data.insert(
            key.clone(),
            BASE64.encode(text.as_str().unwrap_or_default().as_bytes()).into(),
        );
    }

    if let Some(secret) = body.as_object_mut() {
        secret.remove("stringData");
        secret.insert(binary.to_owned(), Value::Object(data));
    }
}

/// Returns the stamps of all secrets. Pod templates contain them, so that pods are replaced when a
/// secret changes, and read the new values.
#[must_use]
pub fn stamps<'a>(secrets: impl IntoIterator<Item = &'a DesiredSecret>) -> String {
    let all: Vec<String> =
        secrets.into_iter().map(|secret| format!("{}={}", secret.name, secret.stamp)).collect();
    all.join(",")
}

/// Returns a text about a copy without secret values, so that it may leave the site. If other
/// objects than Secrets were sealed, the whole text is replaced, because it might name them. The
/// names of Secrets are not secret, because manifests that use them are not sealed.
#[must_use]
pub fn tellable(text: &str, copy: &DesiredCopy) -> String {
    let sealed =
        copy.sealed_manifests.iter().filter_map(|secret| secret.manifests().ok()).flatten();
    let sealed: Vec<Value> = sealed.map(|(_, one)| one.to_value()).collect();
    if !sealed.iter().all(is_secret) {
        return "its manifests are sealed, so the reason stays at its site; if you have the rights, use \"verbund get \
            events\" and \"verbund logs\""
            .to_owned();
    }
    let values = sealed
        .iter()
        .flat_map(|one| one["data"].as_object())
        .flat_map(Map::values)
        .filter_map(Value::as_str);
    let copied = copied::values(copy);
    without(redact(text, &copy.secrets), values.chain(copied.iter().map(String::as_str)))
}

/// Returns a copy's reason for the log, which every site reads. That of a bundle keeps only its
/// class, because it names and quotes objects.
#[must_use]
pub fn for_log(reason: &str, copy: &DesiredCopy) -> String {
    const HINT: &str = "its owner sees details with \"verbund describe workload\"";

    let Some(bundle) = copy.bundle() else { return reason.to_owned() };
    match &bundle.content {
        SecretContent::Closed { reason } => format!("cannot open {}: {reason}", bundle.name),
        _ if reason.starts_with(hooks::FAILED) => format!("{}has failed; {HINT}", hooks::FAILED),
        _ if reason.contains(LEVEL_REFUSED) => format!("the cluster {LEVEL_REFUSED}"),
        _ => format!("not ready yet; {HINT}"),
    }
}

/// Removes all values of the secrets from a text, in plain text and as base64.
#[must_use]
pub fn redact(text: &str, secrets: &[DesiredSecret]) -> String {
    let opened = secrets.iter().filter_map(|secret| match &secret.content {
        SecretContent::Opened { data } => Some(data),
        SecretContent::Closed { .. } => None,
    });
    without(
        text.to_owned(),
        opened.flat_map(BTreeMap::values).map(|SecretText(base64)| base64.as_str()),
    )
}

/// Removes values, given as base64, from a text.
fn without<'a>(mut text: String, values: impl Iterator<Item = &'a str>) -> String {
    for base64 in values {
        let clear =
            BASE64.decode(base64.as_bytes()).ok().and_then(|bytes| String::from_utf8(bytes).ok());
        for value in [Some(base64), clear.as_deref()].into_iter().flatten() {
            if value.len() >= MIN_REDACTED_LENGTH && text.contains(value) {
                text = text.replace(value, HIDDEN);
            }
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_hidden_in_debug_and_reports() {
        let data = [("password", "hunter2hunter2"), ("pin", "123")];
        let data =
            data.map(|(key, value)| (key.to_owned(), SecretText::new(value.as_bytes()))).into();
        let secret = DesiredSecret {
            name: "db".parse().unwrap(),
            stamp: "1-1".to_owned(),
            content: SecretContent::Opened { data },
        };
        let shown = format!("{secret:?}");
        assert!(!shown.contains("hunter2") && !shown.contains("aHVudGVy"), "{shown}");
        let base64 = BASE64.encode(b"hunter2hunter2");
        let text =
            redact(&format!("no such user: hunter2hunter2 ({base64}), 123 tries"), &[secret]);
        assert_eq!(text, "no such user: <not shown> (<not shown>), 123 tries");
    }
}
