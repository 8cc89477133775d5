//! Converts resources to the types of the model.

use serde_json::json;
use verbund_model::view::{Kind, Resource};
use verbund_texts::t;

use super::Client;
use crate::failure::Failure;

/// Reads all resources of a kind as a type of the model.
pub async fn read_all<T: serde::de::DeserializeOwned>(
    client: &Client,
    kind: Kind,
) -> Result<Vec<T>, Failure> {
    client.list(kind).await?.value.iter().map(from_resource).collect()
}

/// Converts a resource to its type of the model, from its name, spec and status.
pub fn from_resource<T: serde::de::DeserializeOwned>(resource: &Resource) -> Result<T, Failure> {
    let mut fields = serde_json::Map::new();
    for part in [&resource.spec, &resource.status] {
        fields.extend(part.as_object().cloned().unwrap_or_default());
    }

    // Times are text in resources, and numbers in the model.
    for field in resource.kind.times() {
        if let Some(value) = fields.get_mut(*field)
            && let Some(time) = value.as_str().and_then(|text| text.parse::<jiff::Timestamp>().ok())
        {
            *value = json!(time.as_millisecond());
        }
    }

    // A customer gets a workload without its manifests.
    if resource.kind == Kind::Workload {
        fields.entry("manifests").or_insert(json!([]));
    }

    let name = &resource.metadata.name;
    match resource.kind {
        Kind::Node => {
            // A node's id is a number in the model, and text in the resource's name.
            let id: verbund_model::NodeId = name.parse()?;
            fields.insert("id".to_owned(), json!(id));
        }
        Kind::Key => drop(fields.insert("id".to_owned(), json!(name))),
        Kind::User => {
            let user = name.split_once('.').map_or(name.as_str(), |(_, user)| user);
            fields.insert("id".to_owned(), json!(user));
        }
        Kind::Admission | Kind::Proposal | Kind::Directive | Kind::Appointment => {
            drop(fields.insert("hash".to_owned(), json!(name)))
        }
        // The model has these fields beside the spec. Resources have them in the spec.
        Kind::Cluster | Kind::Workload => {
            let beside = [
                "site",
                "standing",
                "observation",
                "agent",
                "incarnation",
                "organisation",
                "customer",
                "deleting",
            ];
            let (outer, inner): (Vec<_>, Vec<_>) =
                fields.into_iter().partition(|(field, _)| beside.contains(&field.as_str()));
            fields = outer.into_iter().collect();
            fields
                .insert("spec".to_owned(), serde_json::Value::Object(inner.into_iter().collect()));
            fields.insert("name".to_owned(), json!(name));
        }
        Kind::Secret => {
            let inner = ["revision", "keys", "ciphertext", "recipients"];
            let sealed: serde_json::Map<_, _> =
                inner.iter().filter_map(|field| fields.remove_entry(*field)).collect();
            fields.insert("sealed".to_owned(), serde_json::Value::Object(sealed));
            let secret = name.split_once('.').map_or(name.as_str(), |(_, secret)| secret);
            fields.insert("name".to_owned(), json!(secret));
        }
        Kind::RoleBinding | Kind::Invitation | Kind::Placement | Kind::Lease | Kind::Presence => {}
        Kind::Consent | Kind::Contact | Kind::LicenceVeto | Kind::Timings | Kind::Verdict => {}
        Kind::CryptoProfile
        | Kind::CryptoAbility
        | Kind::EvidenceReview
        | Kind::CoordinatorName => {}
        Kind::Replication | Kind::DatabaseCheck | Kind::DataCopy | Kind::StoredData => {}
        Kind::ClusterAddresses | Kind::SealingKey | Kind::OrderEvent | Kind::Outage => {}
        Kind::OrganisationKey | Kind::CatalogueVersion | Kind::Statement | Kind::NodeAbsence => {}
        _ => drop(fields.insert("name".to_owned(), json!(name))),
    }

    let odd = |error: serde_json::Error| {
        Failure::new(t!(
            "client-odd-answer",
            reason = format!("{}/{name}: {error}", resource.kind.plural())
        ))
    };
    serde_json::from_value(serde_json::Value::Object(fields)).map_err(odd)
}
