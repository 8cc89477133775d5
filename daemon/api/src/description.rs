//! Generates the description of this API (OpenAPI 3.1) from the types of its requests and answers.
//!
//! Names, meanings and optional fields are documented at the types only. Beside each handler, a
//! function describes what the route accepts and returns. `plain` simplifies the schemas so that
//! common code generators produce working clients.
//!
//! No library builds the description. aide supports schemars 1 only in an alpha release, and utoipa
//! would repeat the attributes of serde on every type.

mod components;
mod operation;
mod plain;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, SchemaGenerator};
use serde_json::{Map, Value, json};

pub use operation::{MARKS, Operation};
use plain::Plain;

/// Schemas that occur only as items of streams.
const STREAMED: [&str; 3] = ["WholeResource", "Event", "Bookmark"];

static OPENAPI: LazyLock<String> = LazyLock::new(|| document().to_string());

/// Returns the description, as served at `/v1/openapi.json`.
#[must_use]
pub fn openapi() -> &'static str {
    &OPENAPI
}

fn document() -> Value {
    let mut description = Description::default();
    crate::routes::describe(&mut description);
    finish(description, &STREAMED)
}

/// Returns the OpenAPI document of a description. It contains the schemas that routes use, and
/// those in `kept`.
#[must_use]
pub fn finish(description: Description, kept: &[&str]) -> Value {
    let Description { asked, answered, schemas, paths, responses } = description;
    // A type that occurs in requests and in answers gets the schema for requests. What a request
    // may omit is then optional in answers, too.
    let mut all: BTreeMap<&String, &Value> =
        answered.definitions().iter().chain(asked.definitions()).collect();
    for (name, schema) in &schemas {
        let before = all.insert(name, schema);
        debug_assert!(before.is_none(), "two types are called {name}");
    }

    let mut plain = Plain::default();
    for (name, schema) in &all {
        plain.add(name, whole(schema, &all));
    }

    // Resources omit some fields of their values. Drop the schemas that only those fields use.
    let kept: Vec<Value> = kept.iter().map(|name| schema(name)).collect();
    let used = plain.used(&json!([paths, responses, kept]));
    plain.schemas.retain(|name, _| used.contains(name));

    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Verbund",
            "summary": "The API of one node of a federation.",
            "description": "Reads return a consistent copy of the state and its age. Changes are signed envelopes; the \
                manual's page on the API shows how a program creates them. Errors are problem documents (RFC 9457) \
                with a stable type, in German or English according to Accept-Language.",
            "version": "1",
            "license": {"name": "EUPL-1.2", "identifier": "EUPL-1.2"},
        },
        "servers": [{"url": "/", "description": "The node that returned this document."}],
        "tags": components::tags(),
        "paths": paths,
        "components": {
            "securitySchemes": {"userCertificate": {
                "type": "mutualTLS",
                "description": "A user certificate of the federation, issued by POST /v1/certificates.",
            }},
            "headers": components::headers(),
            "parameters": components::parameters(),
            "responses": responses,
            "schemas": plain.schemas,
        },
    })
}

/// Replaces a schema that only refers to another one by that other schema. Code generators drop
/// such aliases.
fn whole(schema: &Value, all: &BTreeMap<&String, &Value>) -> Value {
    let other = schema["$ref"]
        .as_str()
        .and_then(|to| to.rsplit('/').next())
        .and_then(|name| all.get(&name.to_owned()));
    let (Some(other), Some(own)) = (other.and_then(|other| other.as_object()), schema.as_object())
    else {
        return schema.clone();
    };
    let own = own.iter().filter(|(key, _)| *key != "$ref");
    other.iter().chain(own).map(|(key, value)| (key.clone(), value.clone())).collect()
}

/// The description under construction.
pub struct Description {
    /// Schemas of requests. Fields that callers may omit are not required.
    asked: SchemaGenerator,
    /// Schemas of answers. Fields that are always present are required.
    pub answered: SchemaGenerator,
    /// Schemas that belong to no Rust type.
    pub schemas: BTreeMap<String, Value>,
    paths: Map<String, Value>,
    responses: BTreeMap<String, Value>,
}

impl Default for Description {
    fn default() -> Self {
        let settings = SchemaSettings::draft2020_12().with(|settings| {
            settings.definitions_path = "/components/schemas".into();
            settings.meta_schema = None;
        });
        Self {
            asked: settings.clone().for_deserialize().into_generator(),
            answered: settings.for_serialize().into_generator(),
            schemas: BTreeMap::new(),
            paths: Map::new(),
            responses: BTreeMap::new(),
        }
    }
}

impl Description {
    /// Returns the schema of a type in answers.
    pub fn answer<T: JsonSchema>(&mut self) -> Value {
        self.answered.subschema_for::<T>().into()
    }

    pub fn get(&mut self, path: &str, id: &str, tag: &str, summary: &str) -> Operation<'_> {
        Operation::new(self, ("get", path), id, tag, summary)
    }

    pub fn post(&mut self, path: &str, id: &str, tag: &str, summary: &str) -> Operation<'_> {
        Operation::new(self, ("post", path), id, tag, summary)
    }

    pub fn patch(&mut self, path: &str, id: &str, tag: &str, summary: &str) -> Operation<'_> {
        Operation::new(self, ("patch", path), id, tag, summary)
    }

    pub fn delete(&mut self, path: &str, id: &str, tag: &str, summary: &str) -> Operation<'_> {
        Operation::new(self, ("delete", path), id, tag, summary)
    }
}

/// Returns a reference to a named schema.
pub fn schema(name: &str) -> Value {
    json!({"$ref": format!("#/components/schemas/{name}")})
}
