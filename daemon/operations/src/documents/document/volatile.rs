//! Values that a chart generates at each rendering: passwords, keys, and what is computed from
//! them. Rendering twice finds them.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_model::Document;

/// The places in an object that differ at each rendering, as JSON pointers.
pub type Volatile = BTreeSet<String>;

/// Returns the places where two renderings of an object differ.
pub fn between(one: &Value, other: &Value) -> Volatile {
    let mut found = Volatile::new();
    compare(one, other, String::new(), &mut found);
    found
}

fn compare(one: &Value, other: &Value, at: String, found: &mut Volatile) {
    match (one, other) {
        _ if one == other => {}
        (Value::Object(fields), Value::Object(others)) => {
            for key in fields.keys().chain(others.keys()).collect::<BTreeSet<_>>() {
                let (one, other) = (fields.get(key), others.get(key));
                let at = format!("{at}/{}", key.replace('~', "~0").replace('/', "~1"));
                compare(one.unwrap_or(&Value::Null), other.unwrap_or(&Value::Null), at, found);
            }
        }
        (Value::Array(items), Value::Array(others)) if items.len() == others.len() => {
            for (number, (one, other)) in items.iter().zip(others).enumerate() {
                compare(one, other, format!("{at}/{number}"), found);
            }
        }
        _ => drop(found.insert(at)),
    }
}

/// Returns the object with its volatile values taken from `before`, if that contains the same
/// object.
pub fn kept(object: &Document, volatile: &Volatile, before: &[Document]) -> Document {
    let mut value = object.to_value();
    let same = |other: &Value| {
        let name = |object: &Value| object["metadata"]["name"].clone();
        other["apiVersion"] == value["apiVersion"]
            && other["kind"] == value["kind"]
            && name(other) == name(&value)
    };
    let Some(old) = before.iter().map(Document::to_value).find(same) else { return object.clone() };
    put(&mut value, volatile, |pointer| old.pointer(pointer).cloned());
    Document::from_value(&value).unwrap_or_else(|| object.clone())
}

/// Returns the object with null for its volatile values.
pub fn without(object: &Document, volatile: &Volatile) -> Value {
    let mut value = object.to_value();
    put(&mut value, volatile, |_| Some(Value::Null));
    value
}

fn put(value: &mut Value, volatile: &Volatile, what: impl Fn(&str) -> Option<Value>) {
    for pointer in volatile {
        if let (Some(found), Some(what)) = (value.pointer_mut(pointer), what(pointer)) {
            *found = what;
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn generated_values_can_be_kept() {
        let object = |password: &str, replicas: u8| json!({ "apiVersion": "v1", "kind": "A", "metadata": { "name": "a" }, "a/b": [{ "p": password }], "replicas": replicas });
        let volatile = between(&object("eins", 2), &object("zwei", 2));
        assert_eq!(volatile.iter().collect::<Vec<_>>(), ["/a~1b/0/p"]);
        let document = |value: Value| Document::from_value(&value).unwrap();
        let before = [document(json!({ "kind": "B" })), document(object("alt", 1))];
        assert_eq!(
            kept(&document(object("eins", 2)), &volatile, &before).to_value(),
            object("alt", 2)
        );
        assert_eq!(
            kept(&document(object("eins", 2)), &volatile, &[]).to_value(),
            object("eins", 2)
        );
        assert_eq!(without(&document(object("eins", 2)), &volatile)["a/b"], json!([{ "p": null }]));
    }
}
