//! Lists of objects, such as `kind: List`, and list fields whose items the API server identifies by
//! a key.

use serde_json::{Value, json};
use verbund_model::Document;

use super::{Faults, Problem};

/// The annotation with the JSON text of a custom resource definition (CRD) that is nested more
/// deeply than a document may be.
const WHOLE: &str = "verbund.de/whole";
const DEFINITION: &str = "CustomResourceDefinition";

/// Converts an object to a document. A custom resource definition (CRD) that is nested too deeply
/// is stored as text in an annotation. Returns `None` if any other object is nested too deeply.
#[must_use]
pub fn document(object: &Value) -> Option<Document> {
    Document::from_value(object).or_else(|| {
        let name = (object["kind"] == DEFINITION).then_some(&object["metadata"]["name"])?;
        let metadata = json!({ "name": name, "annotations": { WHOLE: object.to_string() } });
        let short =
            json!({ "apiVersion": object["apiVersion"], "kind": DEFINITION, "metadata": metadata });
        Document::from_value(&short)
    })
}

/// Restores a definition that [`document`] stored as text. If the text describes another object,
/// the document stays as it is and is rejected later.
fn whole(document: Value) -> Value {
    let text = document["metadata"]["annotations"][WHOLE]
        .as_str()
        .filter(|_| document["kind"] == DEFINITION);
    let whole: Option<Value> = text.and_then(|text| serde_json::from_str(text).ok());
    let same = |whole: &Value| {
        whole["kind"] == DEFINITION
            && whole["apiVersion"] == document["apiVersion"]
            && whole["metadata"]["name"] == document["metadata"]["name"]
    };
    whole.filter(same).unwrap_or(document)
}

/// Returns the objects in a document: the document itself, or the items of a `List`, a
/// `ConfigMapList`, …
#[must_use]
pub fn unfold(document: Value) -> Vec<Value> {
    placed(document, "").into_iter().map(|(_, object)| object).collect()
}

/// Does the same as [`unfold`], and also returns the position of each object.
pub(super) fn placed(mut document: Value, place: &str) -> Vec<(String, Value)> {
    let of =
        document["kind"].as_str().and_then(|kind| kind.strip_suffix("List")).map(str::to_owned);
    let (Some(kind), true) = (of, document["items"].is_array()) else {
        return vec![(place.to_owned(), whole(document))];
    };
    let Value::Array(items) = document["items"].take() else { return Vec::new() };
    let one = |(number, mut item): (usize, Value)| {
        if let Some(item) = item.as_object_mut().filter(|_| !kind.is_empty()) {
            // Items of a typed list may omit `kind` and `apiVersion`.
            item.entry("kind").or_insert_with(|| json!(kind));
            item.entry("apiVersion").or_insert_with(|| document["apiVersion"].clone());
        }
        placed(item, &format!("{place}.items[{number}]"))
    };
    items.into_iter().enumerate().flat_map(one).collect()
}

/// Returns the values by which a server-side apply identifies an item of a list. Missing fields
/// have default values.
fn keys(list: &str, item: &Value) -> Option<Vec<Value>> {
    let or = |field: &str, default: &str| {
        if item[field].is_null() { json!(default) } else { item[field].clone() }
    };
    let fields = match list {
        "containers"
        | "initContainers"
        | "ephemeralContainers"
        | "volumes"
        | "env"
        | "imagePullSecrets" => &["name"][..],
        "volumeMounts" => &["mountPath"],
        "volumeDevices" => &["devicePath"],
        "hostAliases" => &["ip"],
        "topologySpreadConstraints" => &["topologyKey", "whenUnsatisfiable"],
        "ports" if item["containerPort"].is_null() => {
            return Some(vec![item["port"].clone(), or("protocol", "TCP")]);
        }
        "ports" => return Some(vec![item["containerPort"].clone(), or("protocol", "TCP")]),
        _ => return None,
    };
    Some(fields.iter().map(|field| item[*field].clone()).collect())
}

/// Checks all lists in an object of a built-in kind, because the API server rejects duplicate
/// items.
pub(super) fn judge(value: &Value, path: &str, faults: &mut Faults<'_>) {
    match value {
        Value::Object(fields) => {
            for (field, value) in fields {
                let path = if path.is_empty() { field.clone() } else { format!("{path}.{field}") };
                let mut seen: Vec<Vec<Value>> = Vec::new();
                for keys in
                    value.as_array().into_iter().flatten().filter_map(|item| keys(field, item))
                {
                    if seen.contains(&keys) {
                        let found: Vec<String> = keys.iter().map(Value::to_string).collect();
                        faults.add(path.clone(), Problem::ItemTwice { found: found.join(" ") });
                    }
                    seen.push(keys);
                }

                judge(value, &path, faults);
            }
        }
        Value::Array(items) => {
            for (number, item) in items.iter().enumerate() {
                judge(item, &format!("{path}[{number}]"), faults);
            }
        }
        _ => {}
    }
}
