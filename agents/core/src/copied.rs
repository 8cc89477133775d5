//! The Secrets in `data.secrets`, and the key for files: the source seals them, and the standby
//! creates them (architecture/files.md).
//!
//! A program in the cluster owns such a Secret. So it gets no owner's label, and the agent deletes it
//! only to replace it.

use std::sync::Arc;

use data_encoding::BASE64;
use serde_json::{Value, json};
use verbund_model::resource::Data;

use crate::action::{Act, Why};
use crate::content::Content;
use crate::deletion::Deletion;
use crate::desired::{DesiredCopy, DesiredData, DesiredSecret, SecretContent};
use crate::names;
use crate::object::{Object, ObjectKey, Origin, owner};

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
        let opened = opened(wanted, name)?;
        let SecretContent::Opened { data } = &opened.content else { return None };

        let bytes = BASE64.decode(data.get(name)?.0.as_bytes()).ok()?;
        let content = serde_json::from_slice(&bytes).ok()?;
        let revision = wanted.sealed.get(name)?.revision;
        Some(Self { name, stamp: &opened.stamp, revision, content })
    }

    /// Returns the actions that give the Secret these values. Other programs may change its labels
    /// and annotations.
    pub(crate) fn writes(&self, copy: &DesiredCopy, live: Option<&Value>) -> Vec<(Act, Why)> {
        let mark = format!("{}-{}", self.stamp, self.revision);
        let is_marked =
            live.is_some_and(|live| live["metadata"]["annotations"][names::SECRETS] == *mark);
        let there = live.map(Content::of);
        let has_values = there.as_ref().is_some_and(|there| there.has_values_of(&self.content));
        let Some(object) = self.object(copy, mark).filter(|_| !is_marked || !has_values) else {
            return Vec::new();
        };

        let is_immutable = live.is_some_and(|live| live["immutable"] == true);
        let is_fixed =
            |there: &Content| there.r#type != self.content.r#type || (is_immutable && !has_values);
        if let Some(Content { r#type, data, .. }) = there.filter(is_fixed) {
            // The agent can delete only objects with the owner's label. Without the type and the
            // values, this would try to remove them.
            let metadata = json!({ "name": self.name, "labels": owner(copy.workload.as_str()) });
            let body = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": r#type, "data": data });
            let labelled = Arc::new(Object::seal(object.key.clone(), Origin::Manifest, body));
            let objects = Vec::from_iter(Deletion::to_replace(&object));
            let acts = [Act::Apply { object: labelled }, Act::Prune { objects }];
            return acts.map(|act| (act, Why::Immutable)).into();
        }

        let why = if is_marked { Why::Drifted { field: "data".to_owned() } } else { Why::Changed };
        vec![(Act::Apply { object: Arc::new(object) }, why)]
    }

    fn object(&self, copy: &DesiredCopy, mark: String) -> Option<Object> {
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

fn opened<'a>(wanted: &'a DesiredData, name: &str) -> Option<&'a DesiredSecret> {
    let sealed = Data::sealed_name(name)?;
    wanted.opened.iter().find(|secret| secret.name == sealed)
}

/// Returns the reason if a Secret is sealed for this site, but its daemon cannot open it.
pub(crate) fn closed<'a>(wanted: &'a DesiredData, name: &str) -> Option<&'a str> {
    match &opened(wanted, name)?.content {
        SecretContent::Closed { reason } => Some(reason),
        SecretContent::Opened { .. } => None,
    }
}

/// Returns true for a `Certificate` of cert-manager whose Secret is copied. At a standby, it would
/// issue again whenever the active copy's certificate arrives.
pub(crate) fn is_issuing(copy: &DesiredCopy, live: &Value) -> bool {
    let is_listed = |name: &str| copy.data.iter().any(|wanted| wanted.data.secrets.contains(name));
    live["apiVersion"].as_str().is_some_and(|api| api.starts_with("cert-manager.io/"))
        && live["kind"] == "Certificate"
        && live["spec"]["secretName"].as_str().is_some_and(is_listed)
}

pub(crate) fn key(copy: &DesiredCopy, name: &str) -> ObjectKey {
    ObjectKey::new("v1", "Secret", Some(copy.workload.as_str()), name)
}

/// Returns all values that this site can open, as base64.
pub(crate) fn values(copy: &DesiredCopy) -> Vec<String> {
    let copied = copy.data.iter().flat_map(|wanted| {
        wanted.data.copied_secrets().filter_map(move |name| Copied::find(wanted, name))
    });
    copied.flat_map(|copied| copied.content.data.into_values()).map(|text| text.0).collect()
}
