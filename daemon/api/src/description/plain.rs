//! Simplifies schemas so that code generators produce working types.
//!
//! Serde writes an enum as an object with one field, or as a word. `oneOf` describes that exactly,
//! but most generators ignore it, or produce types that cannot be read back. So an enum of objects
//! becomes one object of which exactly one field is present, and an enum of words becomes one
//! `enum`. Nested objects get names of their own, so that generators need not invent any. No number
//! exceeds its format.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value, json};

/// Named schemas in their simplified form.
#[derive(Default)]
pub struct Plain {
    pub schemas: BTreeMap<String, Value>,
}

impl Plain {
    /// Adds a schema, and those of the objects within it.
    pub fn add(&mut self, name: &str, mut schema: Value) {
        self.simplify(name, &mut schema);
        if let Value::Array(words) = &schema["enum"] {
            schema["x-enum-varnames"] = json!(constants(name, words));
        }
        let before = self.schemas.insert(name.to_owned(), schema);
        debug_assert!(before.is_none(), "two schemas are called {name}");
    }

    /// Returns the names of all schemas that `parts` refer to, directly or indirectly.
    pub fn used(&self, parts: &Value) -> BTreeSet<String> {
        let (mut used, mut ahead) = (BTreeSet::new(), references(parts));
        while let Some(name) = ahead.pop() {
            if let Some(schema) = self.schemas.get(&name)
                && used.insert(name)
            {
                ahead.extend(references(schema));
            }
        }
        used
    }

    fn simplify(&mut self, name: &str, schema: &mut Value) {
        let Some(fields) = schema.as_object_mut() else { return };
        fields.remove("default");
        text(fields);
        number(fields);

        if let Some(Value::Array(choices)) = fields.remove("oneOf") {
            self.choice(name, fields, choices);
        }
        if let Some(Value::Object(patterns)) = fields.remove("patternProperties") {
            // This keyword restricts the keys of a map. Generators support only the values.
            fields.insert(
                "additionalProperties".to_owned(),
                patterns.into_values().next().unwrap_or_default(),
            );
        }
        if fields.contains_key("properties") {
            fields.entry("additionalProperties").or_insert(json!(false));
        }
        if fields.contains_key("prefixItems") || fields.get("items") == Some(&json!(true)) {
            // Some generators read only `items`, and need an object there.
            fields.insert("items".to_owned(), json!({}));
        }

        for (key, value) in fields.iter_mut() {
            match (key.as_str(), value) {
                ("properties", Value::Object(properties)) => {
                    for (field, schema) in properties {
                        self.within(&format!("{name}{}", capitalised(field)), schema);
                    }
                }
                ("items" | "additionalProperties" | "contentSchema", schema) => {
                    self.within(&format!("{name}Item"), schema)
                }
                ("anyOf" | "oneOf" | "prefixItems", Value::Array(schemas)) => {
                    schemas.iter_mut().for_each(|schema| self.within(name, schema));
                }
                _ => {}
            }
        }
    }

    /// Simplifies a schema within another one. An object with fields becomes a named schema.
    fn within(&mut self, name: &str, schema: &mut Value) {
        if schema["properties"].is_object() {
            let description = schema
                .as_object_mut()
                .and_then(|fields| fields.remove("description"))
                .unwrap_or_default();
            self.add(name, schema.take());
            *schema = reference(name, &description);
        } else {
            self.simplify(name, schema);
        }
    }

    /// Simplifies the schema of an enum.
    fn choice(&mut self, name: &str, fields: &mut Map<String, Value>, choices: Vec<Value>) {
        let (mut words, mut told, mut properties) = (Vec::new(), Vec::new(), Map::new());
        for mut choice in choices {
            let description = choice["description"].take();
            if let Some(word) = choice["const"].as_str() {
                told.extend(description.as_str().map(|text| format!("`{word}`: {text}")));
                words.push(json!(word));
            } else if let Value::Array(more) = choice["enum"].take() {
                words.extend(more);
            } else if let Value::Object(one) = choice["properties"].take() {
                for (field, mut schema) in one {
                    if description.is_string() {
                        schema["description"] = description.clone();
                    }
                    properties.insert(field, schema);
                }
            }
        }

        if !told.is_empty() {
            let whole = fields
                .get("description")
                .and_then(Value::as_str)
                .into_iter()
                .map(str::to_owned)
                .chain(told);
            fields.insert("description".to_owned(), json!(whole.collect::<Vec<_>>().join(" ")));
            text(fields);
        }

        let object = json!({
            "type": "object", "properties": properties, "minProperties": 1, "maxProperties": 1, "additionalProperties": false,
        });
        let enumeration = json!({"type": "string", "enum": words});
        let is_empty = |schema: &Value, key: &str| schema[key].as_array().is_none_or(Vec::is_empty);
        match (is_empty(&enumeration, "enum"), object["properties"] == json!({})) {
            (false, false) => {
                let named = format!("{name}With");
                fields.insert(
                    "oneOf".to_owned(),
                    json!([enumeration, reference(&named, &Value::Null)]),
                );
                self.add(&named, object);
            }
            (true, _) => fields.extend(object.as_object().cloned().unwrap_or_default()),
            (false, true) => fields.extend(enumeration.as_object().cloned().unwrap_or_default()),
        }
    }
}

/// Simplifies the schema of a parameter. A parameter has no fields, and is missing where a field
/// would be `null`.
pub fn parameter(schema: &mut Value) {
    let Some(fields) = schema.as_object_mut() else { return };
    if let Some(Value::Array(types)) = fields.get("type") {
        let given = types.iter().find(|name| **name != "null").cloned().unwrap_or_default();
        fields.insert("type".to_owned(), given);
    }
    if let Some(Value::Array(choices)) = fields.remove("anyOf") {
        let given = choices.into_iter().find(|schema| schema["type"] != "null").unwrap_or_default();
        fields.extend(given.as_object().cloned().unwrap_or_default());
    }
    if fields.get("default") == Some(&Value::Null) {
        fields.remove("default");
    }
    text(fields);
    number(fields);
}

/// Returns the names of the schemas that `part` refers to.
fn references(part: &Value) -> Vec<String> {
    match part {
        Value::Array(parts) => parts.iter().flat_map(references).collect(),
        Value::Object(fields) => {
            let here = fields
                .get("$ref")
                .and_then(Value::as_str)
                .and_then(|to| to.strip_prefix("#/components/schemas/"));
            here.map(str::to_owned)
                .into_iter()
                .chain(fields.values().flat_map(references))
                .collect()
        }
        _ => Vec::new(),
    }
}

fn reference(name: &str, description: &Value) -> Value {
    let mut reference = super::schema(name);
    if description.is_string() {
        reference["description"] = description.clone();
    }
    reference
}

/// Turns a doc comment into plain text, without line breaks, links and module paths.
fn text(fields: &mut Map<String, Value>) {
    if let Some(Value::String(text)) = fields.get_mut("description") {
        let mut line = text.split_whitespace().collect::<Vec<_>>().join(" ");
        while let Some(link) = line.find("`](") {
            let end = line[link..].find(')').map_or(line.len(), |length| link + length + 1);
            line.replace_range(link + 1..end, "");
        }
        let line = line.replace("[`", "`").replace("`]", "`");
        // Every second part is code.
        let parts = line.split('`').enumerate();
        let parts =
            parts.map(
                |(at, part)| {
                    if at % 2 == 1 { part.rsplit("::").next().unwrap_or(part) } else { part }
                },
            );
        *text = parts.collect::<Vec<_>>().join("`");
    }
}

/// Returns the constants for the words of an enum. Go makes them visible everywhere, so they start
/// with the name of their type.
fn constants(name: &str, words: &[Value]) -> Vec<String> {
    let shouted = |text: &str| {
        let mut out = String::new();
        let mut before = ' ';
        for letter in text.chars() {
            if letter.is_ascii_uppercase() && before.is_ascii_lowercase() {
                out.push('_');
            }
            out.push(if letter.is_ascii_alphanumeric() {
                letter.to_ascii_uppercase()
            } else {
                '_'
            });
            before = letter;
        }
        out
    };
    words
        .iter()
        .filter_map(Value::as_str)
        .map(|word| format!("{}_{}", shouted(name), shouted(word)))
        .collect()
}

/// Replaces the formats of integers by formats of the OpenAPI registry that are wide enough.
fn number(fields: &mut Map<String, Value>) {
    let (format, maximum) = match fields.get("format").and_then(Value::as_str) {
        Some("uint64" | "uint") => ("int64", None),
        Some("uint32") => ("int64", Some(u32::MAX)),
        Some("uint16") => ("int32", Some(u32::from(u16::MAX))),
        Some("uint8") => ("int32", Some(u32::from(u8::MAX))),
        _ => return,
    };
    fields.insert("format".to_owned(), json!(format));
    if let Some(maximum) = maximum {
        fields.entry("maximum").or_insert_with(|| json!(maximum));
    }
}

fn capitalised(word: &str) -> String {
    let mut letters = word.chars();
    letters.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(letters).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn simplified(schema: Value) -> Value {
        let mut plain = Plain::default();
        plain.add("T", schema);
        json!(plain.schemas)
    }

    fn object(field: &str, schema: &Value) -> Value {
        json!({"type": "object", "properties": {field: schema}, "required": [field], "additionalProperties": false, "description": "D."})
    }

    #[test]
    fn enum_of_words_becomes_one_enumeration() {
        let word = |word: &str| json!({"type": "string", "const": word, "description": format!("Is {word}.")});
        assert_eq!(
            simplified(json!({"description": "T.", "oneOf": [word("a"), word("b")]})),
            json!({"T": {
                "description": "T. `a`: Is a. `b`: Is b.", "type": "string", "enum": ["a", "b"], "x-enum-varnames": ["T_A", "T_B"],
            }})
        );
    }

    #[test]
    fn descriptions_have_no_line_breaks_or_paths() {
        let all = simplified(
            json!({"description": "Is a\n[`crate::One`], [`Two`](super::Two) or `a::b`: c::d."}),
        );
        assert_eq!(all["T"]["description"], "Is a `One`, `Two` or `b`: c::d.");
    }

    #[test]
    fn constants_start_with_the_type_name() {
        assert_eq!(
            constants("CopyRole", &[json!("sehr-hoch"), json!("notNow")]),
            ["COPY_ROLE_SEHR_HOCH", "COPY_ROLE_NOT_NOW"]
        );
    }

    #[test]
    fn enum_of_objects_becomes_object_with_one_field() {
        let inner =
            json!({"type": "object", "properties": {"n": {"type": "integer", "format": "uint32"}}});
        let all = simplified(
            json!({"oneOf": [object("a", &inner), object("b", &json!({"$ref": "#/x"}))]}),
        );
        assert_eq!(
            all["T"]["properties"]["a"],
            json!({"$ref": "#/components/schemas/TA", "description": "D."})
        );
        assert_eq!(all["T"]["properties"]["b"], json!({"$ref": "#/x", "description": "D."}));
        assert_eq!(
            (&all["T"]["minProperties"], &all["T"]["maxProperties"]),
            (&json!(1), &json!(1))
        );
        assert_eq!(
            all["TA"]["properties"]["n"],
            json!({"type": "integer", "format": "int64", "maximum": u32::MAX})
        );
    }

    #[test]
    fn mixed_enum_gets_a_named_object() {
        let all = simplified(
            json!({"oneOf": [{"type": "string", "enum": ["a"]}, object("b", &json!({"type": "string"}))]}),
        );
        let choices =
            json!([{"type": "string", "enum": ["a"]}, {"$ref": "#/components/schemas/TWith"}]);
        assert_eq!(all["T"]["oneOf"], choices);
        assert!(all["TWith"]["properties"]["b"].is_object());
    }
}
