//! Makes CloudNativePG set a changed password in the database.
//!
//! The operator watches only Secrets that it owns, or that have its label. Without the label, the
//! old password stays valid until something else changes the `Cluster`.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_model::resource::Postgres;

use crate::names;
use crate::object::{Object, ObjectKey};

const RELOAD: &str = "cnpg.io/reload";

/// Returns the names of the Secrets from which the `Cluster`s and `DatabaseRole`s among these
/// manifests take passwords.
pub(crate) fn secrets<'a>(manifests: impl Iterator<Item = &'a Value>) -> BTreeSet<String> {
    let has_roles = |body: &&Value| {
        (body["kind"] == "Cluster" || body["kind"] == "DatabaseRole")
            && ObjectKey::kind_of(body).group == Postgres::GROUP
    };

    let mut all = BTreeSet::new();
    for spec in manifests.filter(has_roles).map(|body| &body["spec"]) {
        let methods = spec["bootstrap"].as_object().into_iter().flat_map(|all| all.values());
        let roles = spec["managed"]["roles"].as_array().into_iter().flatten();
        let references = methods
            .map(|method| &method["secret"])
            .chain(roles.map(|role| &role["passwordSecret"]))
            .chain([&spec["superuserSecret"], &spec["passwordSecret"]]);
        all.extend(references.filter_map(|one| one["name"].as_str()).map(str::to_owned));
    }
    all
}

/// Returns the object with the operator's label, or `None` if it is not one of these Secrets.
pub(crate) fn watched(object: &Object, secrets: &BTreeSet<String>) -> Option<Object> {
    let kind = &object.key.kind;
    if !kind.group.is_empty() || kind.kind != "Secret" || !secrets.contains(&object.key.name) {
        return None;
    }

    let mut body = object.body.clone();
    body["metadata"]["annotations"].as_object_mut()?.remove(names::APPLIED);
    body["metadata"]["labels"].as_object_mut()?.insert(RELOAD.to_owned(), "true".into());
    let Object { body, digest, .. } = Object::seal(object.key.clone(), object.origin, body);
    Some(Object { body, digest, ..object.clone() })
}
