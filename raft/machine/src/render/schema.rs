//! The JSON schemas of resources as people and programs see them. They follow from the types of the
//! values, and from the same shape that [`Object::render`](crate::Object::render) uses.

use schemars::{Schema, SchemaGenerator};
use serde_json::{Map, Value, json};
use verbund_model::view::Kind;

use super::{InvitationState, NAMING};
use crate::object::Stored;

/// The schemas of a kind's resources.
#[derive(Clone, Debug, PartialEq)]
pub struct Schemas {
    pub spec: Schema,
    /// `None` if `status` is always `null`.
    pub status: Option<Schema>,
}

pub(crate) fn schemas_of<T: Stored>(generator: &mut SchemaGenerator) -> Schemas {
    let shape = T::SHAPE;
    let mut spec = Fields::of(T::json_schema(generator).as_value());
    let mut status = Fields::default();

    for field in shape.status {
        spec.give(field, &mut status);
    }
    for field in NAMING {
        spec.take(field);
    }
    for time in shape.times {
        if let Some(schema) =
            spec.properties.get_mut(*time).or_else(|| status.properties.get_mut(*time))
        {
            as_date_time(schema);
        }
    }

    if T::KIND == Kind::Invitation {
        status
            .properties
            .insert("used".to_owned(), generator.subschema_for::<InvitationState>().into());
    }
    for (schema, _) in shape.lifted.iter().filter_map(|field| spec.take(field)).collect::<Vec<_>>()
    {
        let name = schema["$ref"]
            .as_str()
            .and_then(|reference| reference.rsplit('/').next())
            .unwrap_or_default();
        let mut inner = Fields::of(generator.definitions().get(name).unwrap_or(&schema));
        spec.properties.append(&mut inner.properties);
        spec.required.append(&mut inner.required);
    }

    Schemas {
        spec: spec.into_schema(),
        status: (!status.properties.is_empty()).then(|| status.into_schema()),
    }
}

/// Turns a number of milliseconds into an RFC 3339 time. `null` stays allowed.
fn as_date_time(schema: &mut Value) {
    let nullable = schema["type"].is_array();
    let mut time = json!({"type": "string", "format": "date-time"});
    if nullable {
        time["type"] = json!(["string", "null"]);
    }
    if let Some(description) = schema.get("description") {
        time["description"] = description.clone();
    }
    *schema = time;
}

/// The fields of an object's schema.
#[derive(Default)]
struct Fields {
    properties: Map<String, Value>,
    required: Vec<Value>,
}

impl Fields {
    fn of(schema: &Value) -> Self {
        let properties = schema["properties"].as_object().cloned().unwrap_or_default();
        Self { properties, required: schema["required"].as_array().cloned().unwrap_or_default() }
    }

    /// Removes a field. Returns its schema, and whether it is required.
    fn take(&mut self, field: &str) -> Option<(Value, bool)> {
        let schema = self.properties.remove(field)?;
        let before = self.required.len();
        self.required.retain(|name| name != field);
        Some((schema, self.required.len() < before))
    }

    fn give(&mut self, field: &str, to: &mut Self) {
        if let Some((schema, required)) = self.take(field) {
            to.properties.insert(field.to_owned(), schema);
            to.required.extend(required.then(|| json!(field)));
        }
    }

    fn into_schema(self) -> Schema {
        let Self { properties, required } = self;
        let whole = json!({"type": "object", "properties": properties, "required": required, "additionalProperties": false});
        // A JSON object is always a valid schema.
        Schema::try_from(whole).unwrap_or_default()
    }
}
