//! Finds resources of any kind by the beginning of their names. [`deletion`] deletes them.

pub mod deletion;

use verbund_api::ProblemKind;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::view::{Kind, Resource};
use verbund_texts::t;

use crate::documents::prefix::HashPrefix;

/// Returns the only resource of a kind whose name, a digest, begins with `prefix`.
pub async fn by_prefix(
    client: &Client,
    kind: Kind,
    prefix: &HashPrefix,
) -> Result<Resource, Failure> {
    if let Some(whole) = prefix.whole() {
        let found = client.get(kind, &whole.to_string()).await?;
        return found.map(|read| read.value).ok_or_else(|| none(kind, &prefix.to_string()));
    }

    let all = client.list(kind).await?.value;
    let mut fitting: Vec<Resource> =
        all.into_iter().filter(|r| prefix.fits(&r.metadata.name)).collect();
    match (fitting.pop(), fitting.as_slice()) {
        (Some(only), []) => Ok(only),
        (None, _) => Err(none(kind, &prefix.to_string())),
        (Some(last), others) => {
            let names = others
                .iter()
                .chain([&last])
                .map(|r| r.metadata.name.clone())
                .collect::<Vec<_>>()
                .join("\n  ");
            Err(Failure::new(t!("resource-several", prefix = prefix.to_string()))
                .remedy(t!("resource-several-remedy", names = names)))
        }
    }
}

/// Sorts resources by a field such as `metadata.created`: numbers by value, the rest as text, and
/// resources without the field last.
pub fn sort(resources: &mut [Resource], field: &str) {
    let pointer = format!("/{}", field.trim_start_matches('.').replace('.', "/"));
    resources.sort_by_cached_key(|resource| {
        let whole = serde_json::to_value(resource).unwrap_or_default();
        let value = whole.pointer(&pointer).filter(|value| !value.is_null());
        let text =
            value.map(|value| value.as_str().map_or_else(|| value.to_string(), str::to_owned));
        (value.is_none(), value.and_then(serde_json::Value::as_i64), text)
    });
}

/// Returns the failure for a resource that does not exist.
pub fn none(kind: Kind, name: &str) -> Failure {
    let what = format!("{}/{name}", kind.plural());
    Failure::new(t!("resource-none", what = what))
        .remedy(t!("resource-none-remedy", kind = kind.plural()))
        .of_kind(ProblemKind::NotFound)
}

/// Returns the same failure, with a hint if the name is that of a site's cluster, or of a cluster's
/// site.
pub async fn missing(client: &Client, kind: Kind, name: &str) -> Failure {
    let failure = none(kind, name);
    match client.other_kind(kind, name).await {
        Some(hint) => failure.remedy(hint),
        None => failure,
    }
}

/// Returns true for kinds whose names are digests. Tables and messages show only the beginning of
/// these.
#[must_use]
pub const fn is_digest(kind: Kind) -> bool {
    matches!(kind, Kind::Key | Kind::Invitation | Kind::Admission | Kind::Proposal)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn resources_are_sorted_by_a_field() {
        let at = "2026-11-22T16:04:31.000Z";
        let resource = |name: &str, priority: serde_json::Value| -> Resource {
            serde_json::from_value(json!({
                "apiVersion": "verbund.de/v1", "kind": "Workload",
                "metadata": { "name": name, "resourceVersion": 1, "created": at, "changed": at },
                "spec": { "priority": priority },
            }))
            .unwrap()
        };

        let mut all =
            vec![resource("a", json!(10)), resource("b", json!(null)), resource("c", json!(9))];
        let mut names = |field: &str| {
            sort(&mut all, field);
            all.iter().map(|one| one.metadata.name.clone()).collect::<String>()
        };

        assert_eq!(
            (names("spec.priority"), names(".metadata.name")),
            ("cab".to_owned(), "abc".to_owned())
        );
    }
}
