//! Checks that the description still has every operation, parameter, answer and field of the first
//! release. Programs rely on them.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

use crate::schemas::{DOCUMENT, resolve};

/// Lists the parameters (and whether they are required), bodies and answers of each operation, and
/// the fields of each kind. A possible value of a field is listed as `=value`.
const PROMISED: &str = include_str!("promised.json");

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

#[test]
fn first_release_api_is_still_described() {
    let promised: Value = serde_json::from_str(PROMISED).unwrap();
    let mut gone = Vec::new();

    for (name, operation) in promised["operations"].as_object().unwrap() {
        let (method, path) = name.split_once(' ').unwrap();
        let now = &DOCUMENT["paths"][path][method.to_ascii_lowercase()];
        assert!(now.is_object(), "{name} is gone");

        let parameters: BTreeMap<String, bool> = now["parameters"]
            .as_array()
            .unwrap()
            .iter()
            .map(resolve)
            .map(|p| {
                (
                    format!("{} {}", p["in"].as_str().unwrap(), p["name"].as_str().unwrap()),
                    p["required"] == true,
                )
            })
            .collect();
        let before: BTreeMap<String, bool> =
            serde_json::from_value(operation["parameters"].clone()).unwrap();
        for (parameter, required) in &parameters {
            assert!(
                !required || before.get(parameter) == Some(&true),
                "{name} demands {parameter}"
            );
        }
        gone.extend(
            before.keys().filter(|p| !parameters.contains_key(*p)).map(|p| format!("{name}: {p}")),
        );

        if operation["body"].is_object() {
            gone.extend(missing(
                &operation["body"],
                &contents(&now["requestBody"]),
                &format!("{name} body"),
            ));
        }

        for (status, answer) in operation["answers"].as_object().unwrap() {
            let now = resolve(&now["responses"][status]);
            assert!(now.is_object(), "{name}: {status} is gone");
            for header in answer["headers"].as_array().into_iter().flatten() {
                assert!(now["headers"][header.as_str().unwrap()].is_object(), "{name}: {header}");
            }
            if answer["content"].is_object() {
                gone.extend(missing(
                    &answer["content"],
                    &contents(now),
                    &format!("{name} {status}"),
                ));
            }
        }
    }

    for (plural, kind) in promised["kinds"].as_object().unwrap() {
        let answer =
            &DOCUMENT["paths"][format!("/v1/{plural}/{{name}}")]["get"]["responses"]["200"];
        gone.extend(missing(kind, &contents(answer)["application/json"], plural));
    }
    gone.extend(missing(
        &promised["problem"],
        &fields(&DOCUMENT["components"]["schemas"]["Problem"]),
        "Problem",
    ));

    assert!(gone.is_empty(), "{}", gone.join("\n"));
}
