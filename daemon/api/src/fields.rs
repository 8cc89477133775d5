//! Selects fields of resources: `?fields=metadata.name,spec.land`.

use serde_json::{Map, Value};
use verbund_machine::MANIFESTS;

/// Limits of one selection: the number of paths, and the bytes of each path.
const MAX_PATHS: usize = 64;
const MAX_PATH: usize = 256;

/// The fields of a resource that a caller wants. `apiVersion`, `kind`, `metadata.name` and
/// `metadata.resourceVersion` are always included.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fields(Vec<Vec<String>>);

impl Fields {
    /// Parses a comma-separated list of dotted paths below `metadata`, `spec` or `status`. Fails
    /// with the first invalid path.
    pub fn parse(text: &str) -> Result<Self, String> {
        let paths: Vec<&str> = text.split(',').collect();
        if paths.len() > MAX_PATHS {
            return Err(format!("{} paths", paths.len()));
        }
        paths.into_iter().map(parse_path).collect::<Result<_, _>>().map(Self)
    }

    #[must_use]
    pub fn needs_manifests(&self) -> bool {
        self.0.iter().any(|path| reaches_manifests(path))
    }

    /// Returns the selected part of a resource.
    #[must_use]
    pub fn select(&self, resource: &Value) -> Value {
        let mut out = Map::new();
        for always in [
            &["apiVersion"][..],
            &["kind"],
            &["metadata", "name"],
            &["metadata", "resourceVersion"],
        ] {
            copy(resource, always, &mut out);
        }
        for path in &self.0 {
            let path: Vec<&str> = path.iter().map(String::as_str).collect();
            copy(resource, &path, &mut out);
        }
        Value::Object(out)
    }
}

/// Splits a dotted path below `metadata`, `spec` or `status`. Fails with the path if it is invalid.
pub fn parse_path(path: &str) -> Result<Vec<String>, String> {
    let parts: Vec<String> = path.split('.').map(str::to_owned).collect();
    let rooted = matches!(parts[0].as_str(), "metadata" | "spec" | "status");
    let sound = path.len() <= MAX_PATH && parts.iter().all(|p| !p.is_empty());
    if rooted && sound { Ok(parts) } else { Err(path.chars().take(80).collect()) }
}

/// Returns true if the value at a path depends on a workload's manifests.
pub fn reaches_manifests(path: &[String]) -> bool {
    path.iter().zip(["spec", MANIFESTS]).all(|(part, wanted)| part == wanted)
}

/// Copies the value at `path`, if there is one.
fn copy(from: &Value, path: &[&str], into: &mut Map<String, Value>) {
    let Some((first, rest)) = path.split_first() else { return };
    let Some(value) = from.get(first) else { return };
    if rest.is_empty() {
        into.insert((*first).to_owned(), value.clone());
        return;
    }

    let mut inner = match into.remove(*first) {
        Some(Value::Object(map)) => map,
        Some(whole) => {
            into.insert((*first).to_owned(), whole);
            return;
        }
        None => Map::new(),
    };
    copy(value, rest, &mut inner);

    if !inner.is_empty() {
        into.insert((*first).to_owned(), Value::Object(inner));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn resource() -> Value {
        json!({"apiVersion": "verbund.de/v1", "kind": "Site", "metadata": {"name": "nord", "resourceVersion": 7, "created": "c"},
               "spec": {"land": "DE-NI", "deep": {"a": 1, "b": 2}}, "status": null})
    }

    #[test]
    fn selection_includes_identifying_fields() {
        let got = Fields::parse("spec.deep.b,spec.nothing.there,metadata.created")
            .unwrap()
            .select(&resource());
        assert_eq!(
            got,
            json!({"apiVersion": "verbund.de/v1", "kind": "Site",
                   "metadata": {"name": "nord", "resourceVersion": 7, "created": "c"}, "spec": {"deep": {"b": 2}}})
        );
    }

    #[test]
    fn selecting_parent_and_child_returns_the_parent() {
        for text in ["spec,spec.land", "spec.land,spec"] {
            assert_eq!(
                Fields::parse(text).unwrap().select(&resource())["spec"],
                resource()["spec"],
                "{text}"
            );
        }
    }

    #[test]
    fn invalid_paths_are_refused() {
        for text in ["", "spec.", ".spec", "spec..a", "name", "kind", "spec,,", &"spec,".repeat(64)]
        {
            assert!(Fields::parse(text).is_err(), "{text:?}");
        }
        assert!(Fields::parse(&format!("spec.{}", "a".repeat(300))).is_err());
    }
}
