//! Replaces the certificates of a database when it gets another CA, as a kept one does when its
//! workload is applied again. CloudNativePG issues them only if their Secrets are missing.

use std::sync::Arc;

use serde_json::json;

use crate::action::Act;
use crate::deletion::Deletion;
use crate::desired::DesiredCopy;
use crate::names;
use crate::object::{Object, ObjectKey, Origin, owner};
use crate::observed::ObservedCopy;

/// Returns the keys of the Secrets with the certificates. They lack the owner's label.
pub(crate) fn keys(copy: &DesiredCopy) -> impl Iterator<Item = ObjectKey> {
    copy.database.iter().flat_map(move |wanted| {
        let name = |part| format!("{}-{part}", wanted.data.postgres);
        ["server", "replication"]
            .map(|part| ObjectKey::new("v1", "Secret", Some(copy.workload.as_str()), &name(part)))
    })
}

/// Marks the Secrets before the CA is replaced, and deletes the marked ones afterwards. So a restart
/// of the agent in between loses nothing. The acts must come before the one that applies the CA.
pub(crate) fn renewal<'a>(
    copy: &DesiredCopy,
    mut desired: impl Iterator<Item = &'a Object>,
    observed: &ObservedCopy,
) -> Vec<Act> {
    let name = copy.database.as_ref().and_then(|wanted| wanted.data.authority());
    let is_authority = |one: &&Object| {
        one.key.kind.kind == "Secret"
            && name.as_ref().is_some_and(|name| name.as_str() == one.key.name)
    };
    let authority =
        desired.find(is_authority).filter(|one| observed.unread(&one.key.kind).is_none());
    let Some(authority) = authority else { return Vec::new() };
    let is_current = observed
        .live(&authority.key)
        .is_some_and(|live| live["data"]["ca.crt"] == authority.body["data"]["ca.crt"]);

    let act = |key: ObjectKey| {
        let live = observed.live(&key)?;
        // The agent can delete only objects with the owner's label.
        let metadata = json!({ "name": key.name, "labels": owner(copy.workload.as_str()) });
        let body = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata });
        let mark = Object::seal(key, Origin::Manifest, body);

        match (live["metadata"]["annotations"][names::APPLIED] == *mark.digest, is_current) {
            (false, false) => Some(Act::Apply { object: Arc::new(mark) }),
            (true, true) => Some(Act::Prune { objects: vec![Deletion::to_replace(&mark)?] }),
            _ => None,
        }
    };
    keys(copy).filter_map(act).collect()
}
