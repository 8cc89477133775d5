//! Changes fields of a manifest, whatever types its author has put on the way to them.

use serde_json::{Value, json};

/// Returns the field at a path, and creates it if necessary. Values on the way that are not objects
/// are replaced.
pub(super) fn field<'a>(body: &'a mut Value, path: &[&str]) -> &'a mut Value {
    path.iter().fold(body, |value, name| {
        if !value.is_object() {
            *value = json!({});
        }
        &mut value[*name]
    })
}

pub(super) fn set(body: &mut Value, path: &[&str], value: impl Into<Value>) {
    *field(body, path) = value.into();
}

pub(super) fn push(body: &mut Value, path: &[&str], item: Value) {
    match field(body, path) {
        Value::Array(items) => items.push(item),
        other => *other = json!([item]),
    }
}
