//! The parameters of a plan. They are the part of JSON Schema from which a form can always be
//! built.
//!
//! Apply validates them, and replicas of two releases must reach the same outcome in the same
//! words. So the validation cannot depend on the version of a library such as jsonschema.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// The values that a customer chooses, as a JSON Schema of an object without nesting. Other
/// properties are not allowed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Parameters {
    /// Always `object`.
    #[serde(rename = "type", default)]
    kind: ObjectType,
    /// The parameters, by name.
    #[serde(default)]
    pub properties: BTreeMap<String, Parameter>,
    /// Names of the parameters that an order must have.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub required: BTreeSet<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
enum ObjectType {
    #[default]
    Object,
}

crate::resource::words! {
    /// The type of a parameter's value.
    ParameterType {
        /// A text.
        String = "string",
        /// A whole number.
        Integer = "integer",
        /// Yes or no.
        Boolean = "boolean",
    }
}

/// One value that a customer chooses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Parameter {
    /// Type of the value.
    #[serde(rename = "type")]
    pub kind: ParameterType,
    /// Label in forms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// Hint in forms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    /// The only values that are allowed.
    #[serde(rename = "enum", default, skip_serializing_if = "Vec::is_empty")]
    pub choices: Vec<Value>,
    /// The value if the order has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub default: Option<Value>,
    /// Smallest number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub minimum: Option<i64>,
    /// Largest number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub maximum: Option<i64>,
    /// Smallest number of characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_length: Option<u32>,
    /// Largest number of characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_length: Option<u32>,
}

/// A reason why values do not fit a plan. Each has the name of the parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ParameterFault<'a> {
    Unknown(&'a str),
    Missing(&'a str),
    NotAllowed(&'a str, &'a Parameter),
}

impl Parameter {
    #[must_use]
    pub fn allows(&self, value: &Value) -> bool {
        let within = |found: i64, least: Option<i64>, most: Option<i64>| {
            least.is_none_or(|least| found >= least) && most.is_none_or(|most| found <= most)
        };
        let fits = match self.kind {
            ParameterType::Boolean => value.is_boolean(),
            ParameterType::Integer => {
                value.as_i64().is_some_and(|number| within(number, self.minimum, self.maximum))
            }
            ParameterType::String => value.as_str().is_some_and(|text| {
                let length = i64::try_from(text.chars().count()).unwrap_or(i64::MAX);
                within(length, self.min_length.map(i64::from), self.max_length.map(i64::from))
            }),
        };
        fits && (self.choices.is_empty() || self.choices.contains(value))
    }
}

impl Parameters {
    #[must_use]
    pub fn faults<'a>(&'a self, values: &'a Map<String, Value>) -> Vec<ParameterFault<'a>> {
        let given = values.iter().filter_map(|(name, value)| match self.properties.get(name) {
            None => Some(ParameterFault::Unknown(name)),
            Some(parameter) => {
                (!parameter.allows(value)).then_some(ParameterFault::NotAllowed(name, parameter))
            }
        });
        let missing = self.required.iter().filter(|name| !values.contains_key(*name));
        given.chain(missing.map(|name| ParameterFault::Missing(name))).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn values_must_keep_type_bounds_and_choices() {
        for (schema, good, bad) in [
            (
                json!({"type": "integer", "minimum": 1, "maximum": 3}),
                json!([1, 3]),
                json!([0, 4, 1.5, "2", null]),
            ),
            (
                json!({"type": "string", "minLength": 1, "maxLength": 2}),
                json!(["a", "äö"]),
                json!(["", "abc", 1]),
            ),
            (json!({"type": "string", "enum": ["de", "en"]}), json!(["de"]), json!(["fr"])),
            (json!({"type": "boolean"}), json!([true]), json!(["true", 0])),
        ] {
            let parameter: Parameter = from_value(schema).unwrap();
            assert!(
                good.as_array().unwrap().iter().all(|value| parameter.allows(value)),
                "{parameter:?}"
            );
            assert!(
                !bad.as_array().unwrap().iter().any(|value| parameter.allows(value)),
                "{parameter:?}"
            );
        }
    }

    #[test]
    fn unknown_and_missing_parameters_are_faults() {
        let schema: Parameters =
            from_value(json!({"properties": {"a": {"type": "boolean"}}, "required": ["a"]}))
                .unwrap();
        let values = Map::from_iter([("b".to_owned(), json!(1))]);
        assert_eq!(
            schema.faults(&values),
            [ParameterFault::Unknown("b"), ParameterFault::Missing("a")]
        );
    }
}
