//! Finds all missing and misspelt fields of a document at once. A parser stops at the first one.

use schemars::JsonSchema;
use serde_json::{Map, Value};
use verbund_texts::t;

use crate::documents::values;

/// Returns a translated line for each field that `T` needs but `value` lacks, and for each that `T`
/// does not have. `path` leads to the value.
pub fn faults<T: JsonSchema>(path: &str, value: &Value) -> Vec<String> {
    let root = schemars::schema_for!(T).to_value();
    let mut walk = Walk { root: &root, found: Vec::new() };
    walk.value(path, &root, value);
    walk.found
}

struct Walk<'a> {
    root: &'a Value,
    found: Vec<String>,
}

impl Walk<'_> {
    fn value(&mut self, path: &str, schema: &Value, value: &Value) {
        let target =
            schema["$ref"].as_str().and_then(|to| self.root.pointer(to.strip_prefix('#')?));
        // An optional value is a choice between its type and null.
        if let Some(inner) = target.or_else(|| schema["anyOf"].get(0)) {
            return self.value(path, inner, value);
        }
        match value {
            Value::Array(items) if schema["items"].is_object() => {
                items.iter().enumerate().for_each(|(at, item)| {
                    self.value(&format!("{path}[{at}]"), &schema["items"], item)
                });
            }
            Value::Object(fields) => self.fields(path, schema, fields),
            _ => {}
        }
    }

    fn fields(&mut self, path: &str, schema: &Value, fields: &Map<String, Value>) {
        let known: Vec<&str> = schema["properties"]
            .as_object()
            .into_iter()
            .flat_map(Map::keys)
            .map(String::as_str)
            .collect();
        // The schema of a map has a pattern for its keys. The parser checks those.
        let of_map = schema["patternProperties"].as_object().and_then(|all| all.values().next());

        let mut meant = Vec::new();
        for (name, value) in fields {
            let field = below(path, &name.escape_debug().to_string());
            match schema["properties"]
                .get(name)
                .or(of_map)
                .unwrap_or(&schema["additionalProperties"])
            {
                Value::Bool(false) => {
                    let near = known.iter().find(|known| {
                        !fields.contains_key(**known) && values::is_similar(name, known)
                    });
                    meant.extend(near.copied());
                    self.found.push(match near {
                        Some(near) => t!("document-unknown-near", field = field, near = *near),
                        None => t!("document-unknown", field = field, allowed = known.join(", ")),
                    });
                }
                inner => self.value(&field, inner, value),
            }
        }

        let required =
            schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str);
        let missing = required
            .filter(|name| fields.get(*name).is_none_or(Value::is_null) && !meant.contains(name));
        self.found.extend(missing.map(|name| t!("document-missing", field = below(path, name))));
    }
}

fn below(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}

/// Reads a value strictly. Fails with all missing and misspelt fields, or else with all wrong values.
pub fn read<T: JsonSchema + serde::de::DeserializeOwned>(
    path: &str,
    value: &Value,
) -> Result<T, String> {
    T::deserialize(value).map_err(|_| match faults::<T>(path, value).as_slice() {
        [] => super::faults::of::<T>(path, value.clone()).join("\n    "),
        [only] => only.clone(),
        all => format!("{}\n    {}", t!("document-faults", count = all.len()), all.join("\n    ")),
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde_json::json;
    use verbund_model::PlanName;
    use verbund_model::catalogue::Price;

    #[test]
    fn keys_of_a_map_are_not_unknown_fields() {
        let faults =
            super::faults::<BTreeMap<PlanName, Price>>("", &json!({"s": {"unit": "month"}}));
        assert_eq!(faults, ["s.euros is missing"]);
    }
}
