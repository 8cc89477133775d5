//! Renders resources as people and programs see them. Secrets are sealed before they reach the
//! state, so nothing needs to be redacted.

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value, json};
use verbund_model::Hash;
use verbund_model::instant::rfc3339;
use verbund_model::resource::{InvitationUse, Versioned};
use verbund_model::view::{API_VERSION, Metadata, Resource};

mod schema;

pub use schema::Schemas;
pub(crate) use schema::schemas_of;

use crate::object::{Object, Stored, name_of};
use crate::reason;

/// The field of a workload's spec that has its manifests.
pub const MANIFESTS: &str = "manifests";

/// How much of a resource is rendered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detail {
    Whole,
    /// A workload lacks the field [`MANIFESTS`]. An empty list would be a valid document, and
    /// applying that would delete the workload's objects.
    WithoutManifests,
}

impl Object {
    /// Like [`Object::render`], but may leave out a part.
    #[must_use]
    pub fn render_with(&self, detail: Detail) -> Resource {
        let (Self::Workload(held), Detail::WithoutManifests) = (self, detail) else {
            return self.render();
        };

        let mut bare = Versioned::clone(held);
        bare.value.spec.manifests.clear();

        let mut resource = resource(&bare);
        if let Value::Object(spec) = &mut resource.spec {
            spec.remove(MANIFESTS);
        }
        resource
    }

    /// Renders the resource in its declarative form. `status` contains the fields that the
    /// federation sets.
    #[must_use]
    pub fn render(&self) -> Resource {
        let mut resource = self.plain();
        match self {
            Self::Federation(held) => resource.metadata.name = held.value.name.to_string(),
            Self::Change(held) => {
                set(&mut resource.spec, "description", json!(reason::of_change(&held.value)))
            }
            Self::Incident(held) => {
                set(&mut resource.spec, "reason", json!(reason::of_incident(&held.value)))
            }
            Self::Invitation(held) => {
                set(&mut resource.status, "used", json!(InvitationState::from(&held.value.used)))
            }
            _ => {}
        }
        resource
    }
}

/// How a kind's resources are rendered, apart from what follows from their type.
#[derive(Clone, Copy)]
pub(crate) struct Shape {
    /// The fields that belong to `status`.
    pub(crate) status: &'static [&'static str],
    /// Times that are rendered as RFC 3339 instead of a number.
    pub(crate) times: &'static [&'static str],
    /// Fields that are replaced by their own fields, as people write them.
    pub(crate) lifted: &'static [&'static str],
}

/// Fields that repeat the resource's name.
const NAMING: [&str; 3] = ["name", "id", "hash"];

/// The state of an invitation.
#[derive(Serialize, JsonSchema)]
struct InvitationState {
    /// Whether the invitation is open, was revoked, or was used.
    #[schemars(extend("enum" = ["open", "revoked", "used"]))]
    state: &'static str,
    /// Hash of the request for admission for which the invitation was used. Absent if it was not
    /// used.
    #[serde(skip_serializing_if = "Option::is_none")]
    request: Option<Hash>,
}

impl From<&InvitationUse> for InvitationState {
    fn from(used: &InvitationUse) -> Self {
        match used {
            InvitationUse::Open => Self { state: "open", request: None },
            InvitationUse::Revoked => Self { state: "revoked", request: None },
            InvitationUse::Used { request } => Self { state: "used", request: Some(*request) },
        }
    }
}

fn set(object: &mut Value, field: &str, value: Value) {
    if let Value::Object(fields) = object {
        fields.insert(field.to_owned(), value);
    }
}

pub(crate) fn resource<T: Stored>(held: &Versioned<T>) -> Resource {
    let shape = T::SHAPE;
    let mut spec = fields(&held.value);
    let mut status: Map<String, Value> = shape
        .status
        .iter()
        .filter_map(|field| spec.remove(*field).map(|value| ((*field).to_owned(), value)))
        .collect();

    for field in NAMING {
        spec.remove(field);
    }
    for time in shape.times {
        if let Some(value) = spec.get_mut(*time).or_else(|| status.get_mut(*time))
            && let Some(millis) = value.as_u64()
        {
            *value = json!(rfc3339(millis));
        }
    }
    for field in shape.lifted {
        if let Some(Value::Object(inner)) = spec.remove(*field) {
            spec.extend(inner);
        }
    }

    Resource {
        api_version: API_VERSION.to_owned(),
        kind: T::KIND,
        metadata: Metadata {
            name: name_of(held),
            resource_version: held.version,
            created: rfc3339(held.created),
            changed: rfc3339(held.changed),
        },
        spec: Value::Object(spec),
        status: if status.is_empty() { Value::Null } else { Value::Object(status) },
    }
}

fn fields(value: &impl Serialize) -> Map<String, Value> {
    // Every resource is a structure with named fields, and serialising it never fails.
    match serde_json::to_value(value) {
        Ok(Value::Object(fields)) => fields,
        _ => Map::new(),
    }
}
