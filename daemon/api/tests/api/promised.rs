//! Checks that the description still has every operation, parameter, answer and field of the last
//! release. Programs rely on them. `VERBUND_RECORD=1` records those of a new release.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

use crate::schemas::{DOCUMENT, resolve};

const PROMISED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/api/promised.json");

/// Returns all fields that values of a schema may have, each with its own fields. The fields of
/// list elements and alternatives are merged in.
fn fields(schema: &'static Value) -> Value {
    let schema = resolve(schema);
    let mut all = Map::new();
    let words = schema["enum"]
        .as_array()
        .into_iter()
        .flatten()
        .chain([&schema["const"]])
        .filter_map(Value::as_str);
    all.extend(words.map(|word| (format!("={word}"), json!({}))));
    let within = ["items", "contentSchema"]
        .iter()
        .map(|key| &schema[key])
        .filter(|schema| schema.is_object());
    let choices = ["oneOf", "anyOf", "prefixItems"]
        .iter()
        .flat_map(|key| schema[key].as_array().into_iter().flatten());
    for part in within.chain(choices) {
        merge(&mut all, &fields(part));
    }
    for (field, schema) in schema["properties"].as_object().into_iter().flatten() {
        merge(&mut all, &json!({field: fields(schema)}));
    }
    if schema["additionalProperties"].is_object() {
        merge(&mut all, &json!({"*": fields(&schema["additionalProperties"])}));
    }
    Value::Object(all)
}

fn merge(into: &mut Map<String, Value>, from: &Value) {
    for (key, value) in from.as_object().into_iter().flatten() {
        let there = into.entry(key).or_insert_with(|| json!({}));
        merge(there.as_object_mut().unwrap(), value);
    }
}

/// Returns the paths of everything that was promised and is missing in `found`.
fn missing(promised: &Value, found: &Value, at: &str) -> Vec<String> {
    let promised = promised.as_object().unwrap().iter();
    let each = promised.flat_map(|(key, value)| match found.get(key) {
        Some(found) => missing(value, found, &format!("{at}.{key}")),
        None => vec![format!("{at}.{key}")],
    });
    each.collect()
}

fn contents(of: &'static Value) -> Value {
    let content = of["content"].as_object().into_iter().flatten();
    content.map(|(media_type, content)| (media_type.clone(), fields(&content["schema"]))).collect()
}

/// Returns what programs rely on in an operation. A possible value is listed as `=value`.
fn outline(operation: &'static Value, has_content: bool) -> Value {
    let parameters = || operation["parameters"].as_array().unwrap().iter().map(resolve);
    let name =
        |one: &Value| format!("{} {}", one["in"].as_str().unwrap(), one["name"].as_str().unwrap());
    let required: Vec<String> =
        parameters().filter(|one| one["required"] == true).map(name).collect();

    let answer = |(status, answer): (&String, &'static Value)| {
        let answer = resolve(answer);
        let headers = answer["headers"].as_object().into_iter().flatten();
        let headers: Value = headers.map(|(header, _)| (header.clone(), json!({}))).collect();
        let content = if has_content { contents(answer) } else { json!({}) };
        let is_problem = status.as_str() >= "400";
        (
            status.clone(),
            if is_problem { json!({}) } else { json!({ "headers": headers, "content": content }) },
        )
    };

    json!({
        "parameters": parameters().map(|one| (name(one), json!({}))).collect::<Value>(),
        "required": { required.join(", "): {} },
        "body": contents(&operation["requestBody"]),
        "answers": operation["responses"].as_object().unwrap().iter().map(answer).collect::<Value>(),
    })
}

fn described() -> BTreeMap<String, Value> {
    let problem = fields(&DOCUMENT["components"]["schemas"]["Problem"]);
    let mut all = BTreeMap::from([("Problem".to_owned(), problem)]);

    for (path, operations) in DOCUMENT["paths"].as_object().unwrap() {
        // A list repeats the fields of its kind.
        let is_list = DOCUMENT["paths"].get(format!("{path}/{{name}}")).is_some();
        for (method, operation) in operations.as_object().unwrap() {
            let has_content = !(is_list && method == "get") || path == "/v1/{kind}";
            all.insert(format!("{method} {path}"), outline(operation, has_content));
        }
    }
    all
}

#[test]
fn released_api_is_still_described() {
    let described = described();
    if std::env::var_os("VERBUND_RECORD").is_some() {
        let lines: Vec<String> =
            described.iter().map(|(name, outline)| format!("{}: {outline}", json!(name))).collect();
        std::fs::write(PROMISED, format!("{{\n{}\n}}\n", lines.join(",\n"))).unwrap();
    }

    let promised: Value = serde_json::from_slice(&std::fs::read(PROMISED).unwrap()).unwrap();
    let gone = missing(&promised, &json!(described), "");
    assert!(gone.is_empty(), "{}", gone.join("\n"));
}
