//! Fields that `get` shows but no document can change. A changed value is an error, because it
//! would otherwise be lost without a message.

use serde_json::Value;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::view::Kind;
use verbund_texts::t;

/// The fields, by kind. Fields that the federation itself changes, such as a site's keys, are not
/// listed, because a document may contain an old value.
const FIXED: &[(Kind, &[&str])] = &[
    (Kind::Organisation, &["displayName", "roles", "parent"]),
    (Kind::Site, &["organisation"]),
    (Kind::Node, &["site"]),
    (Kind::Change, &["organisation"]),
];

/// The values of such fields in a document.
pub struct Stated {
    kind: Kind,
    name: String,
    fields: Vec<(&'static str, Value)>,
}

/// Collects the values of such fields from the documents.
pub fn stated<'a>(documents: impl IntoIterator<Item = &'a Value>) -> Vec<Stated> {
    let of = |document: &Value| {
        let (kind, fields) = FIXED.iter().find(|(kind, _)| document["kind"] == kind.as_str())?;
        let name = document["metadata"]["name"].as_str()?.to_owned();
        let given =
            fields.iter().filter_map(|field| Some((*field, document["spec"].get(field)?.clone())));
        Some(Stated { kind: *kind, name, fields: given.collect() })
    };
    documents.into_iter().filter_map(of).collect()
}

/// Compares the values with the current ones. Fails with every field that a document would change.
pub async fn check(client: &Client, stated: &[Stated]) -> Result<(), Failure> {
    let mut wrong = Vec::new();
    for one in stated.iter().filter(|one| !one.fields.is_empty()) {
        if let Some(read) = client.get(one.kind, &one.name).await? {
            wrong.extend(one.differences(&read.value.spec));
        }
    }
    if wrong.is_empty() {
        return Ok(());
    }
    Err(Failure::new(wrong.join("\n  ")).remedy(t!("apply-fixed-remedy")))
}

impl Stated {
    fn differences(&self, spec: &Value) -> Vec<String> {
        let differs = |(field, given): &&(&str, Value)| {
            spec.get(*field).is_some_and(|found| sorted(found.clone()) != sorted(given.clone()))
        };
        let told = |(field, given): &(&str, Value)| {
            let (name, found) =
                (format!("{}/{}", self.kind.plural(), self.name), spec[*field].to_string());
            t!(
                "apply-fixed",
                name = name,
                field = format!("spec.{field}"),
                found = found,
                given = given.to_string()
            )
        };
        self.fields.iter().filter(differs).map(told).collect()
    }
}

/// Sorts a list, because the order of roles has no meaning.
fn sorted(mut value: Value) -> Value {
    if let Some(all) = value.as_array_mut() {
        all.sort_by_key(Value::to_string);
    }
    value
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn changed_fixed_field_is_reported() {
        let document = |roles: Value| {
            json!({ "apiVersion": "verbund.de/v1", "kind": "Organisation", "metadata": { "name": "dataport" },
                "spec": { "displayName": "Dataport", "roles": roles, "maintenance": {} } })
        };
        let there = json!({ "displayName": "Dataport", "roles": ["koordinierungsstelle", "plattformbetreiber"], "parent": null });
        let of = |roles: Value| stated(&[document(roles)])[0].differences(&there);

        assert!(
            of(json!(["plattformbetreiber", "koordinierungsstelle"])).is_empty(),
            "the order of roles has no meaning"
        );

        let told = of(json!(["plattformbetreiber", "softwarebetreiber"]));
        assert!(
            told.len() == 1 && told[0].contains("spec.roles") && told[0].contains("dataport"),
            "{told:?}"
        );

        assert!(
            stated(&[json!({ "kind": "Policy", "metadata": { "name": "p" }, "spec": {} })])
                .is_empty()
        );
    }
}
