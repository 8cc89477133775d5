//! The Secrets in `data.secrets`, and the key for files: the source seals them, and the standby
//! creates them (architecture/files.md).
//!
//! A program in the cluster owns such a Secret. So it gets no owner's label, and the agent never
//! deletes it.

use std::collections::BTreeMap;

use data_encoding::{BASE64, HEXLOWER};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use verbund_model::resource::Data;

use crate::desired::{DesiredCopy, DesiredData, SecretContent, SecretText};
use crate::names;
use crate::object::{Object, ObjectKey, Origin};

/// The annotation in which kubectl repeats a whole object.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// The part of a Secret that is copied.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Content {
    r#type: String,
    labels: BTreeMap<String, String>,
    annotations: BTreeMap<String, String>,
    data: BTreeMap<String, SecretText>,
}

impl Content {
    /// Returns the Secret with the key for files.
    #[must_use]
    pub fn of_key(random: &[u8; 32]) -> Self {
        let key = SecretText::new(HEXLOWER.encode(random).as_bytes());
        let data = [(names::FILES_KEY.to_owned(), key)].into();
        Self { r#type: "Opaque".to_owned(), data, ..Self::default() }
    }

    pub(crate) fn of(live: &Value) -> Self {
        let texts = |object: &Value| -> BTreeMap<String, String> {
            let all = object.as_object().into_iter().flatten();
            all.filter_map(|(name, text)| Some((name.clone(), text.as_str()?.to_owned()))).collect()
        };
        let metadata = |field: &str| {
            let mut all = texts(&live["metadata"][field]);
            all.retain(|name, _| !name.starts_with(names::PREFIX) && name != LAST_APPLIED);
            all
        };

        Self {
            r#type: live["type"].as_str().unwrap_or("Opaque").to_owned(),
            labels: metadata("labels"),
            annotations: metadata("annotations"),
            data: texts(&live["data"])
                .into_iter()
                .map(|(key, text)| (key, SecretText(text)))
                .collect(),
        }
    }

    /// Returns one of its values.
    #[must_use]
    pub fn value(&self, key: &str) -> Option<Vec<u8>> {
        BASE64.decode(self.data.get(key)?.0.as_bytes()).ok()
    }

    pub(crate) fn has_values_of(&self, other: &Self) -> bool {
        other.data.iter().all(|(key, value)| self.data.get(key) == Some(value))
    }
}

/// A Secret as the log has it.
pub(crate) struct Copied<'a> {
    name: &'a str,
    /// Changes whenever the values change.
    pub(crate) stamp: &'a str,
    revision: u64,
    pub(crate) content: Content,
}

impl<'a> Copied<'a> {
    /// Returns `None` if the log lacks the Secret, or this site cannot open it.
    pub(crate) fn find(wanted: &'a DesiredData, name: &'a str) -> Option<Self> {
        let sealed = Data::sealed_name(name)?;
        let opened = wanted.opened.iter().find(|secret| secret.name == sealed)?;
        let SecretContent::Opened { data } = &opened.content else { return None };

        let bytes = BASE64.decode(data.get(name)?.0.as_bytes()).ok()?;
        let content = serde_json::from_slice(&bytes).ok()?;
        let revision = wanted.sealed.get(name)?.revision;
        Some(Self { name, stamp: &opened.stamp, revision, content })
    }

    /// Returns the Secret, unless it was created from this revision and still has its values. Other
    /// programs may change its labels and annotations.
    pub(crate) fn to_write(&self, copy: &DesiredCopy, live: Option<&Value>) -> Option<Object> {
        let mark = format!("{}-{}", self.stamp, self.revision);
        let is_there = |live: &Value| {
            live["metadata"]["annotations"][names::SECRETS] == *mark
                && Content::of(live).has_values_of(&self.content)
        };
        if live.is_some_and(is_there) {
            return None;
        }

        // The other site could name anything here.
        let Content { r#type, labels, mut annotations, data } = Content::of(&json!({
            "type": self.content.r#type,
            "metadata": { "labels": self.content.labels, "annotations": self.content.annotations },
            "data": self.content.data,
        }));
        if r#type == "kubernetes.io/service-account-token" {
            return None;
        }

        annotations.insert(names::SECRETS.to_owned(), mark);
        let metadata = json!({
            "name": self.name, "namespace": copy.workload, "labels": labels, "annotations": annotations,
        });
        let body = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": r#type, "data": data });
        Some(Object::seal(key(copy, self.name), Origin::Manifest, body))
    }
}

pub(crate) fn key(copy: &DesiredCopy, name: &str) -> ObjectKey {
    ObjectKey::new("v1", "Secret", Some(copy.workload.as_str()), name)
}
