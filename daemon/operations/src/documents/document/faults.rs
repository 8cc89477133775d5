//! Finds all wrong values of a document at once. A parser stops at the first one.

use std::collections::BTreeSet;

use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_path_to_error::Segment;

/// The most attempts to read one value.
const MAX_ROUNDS: usize = 100;

/// Fails with one line for each fault, if there is any.
pub fn all(faults: Vec<String>) -> Result<(), String> {
    if faults.is_empty() { Ok(()) } else { Err(faults.join("\n    ")) }
}

/// Returns a translated line for each wrong value. `parent` is the path of `value`.
///
/// Each round removes the value at which the parser stopped. That its field is then missing is not
/// a fault.
pub fn of<T: DeserializeOwned>(parent: &str, mut value: Value) -> Vec<String> {
    let (mut found, mut removed) = (Vec::new(), BTreeSet::<String>::new());

    for _ in 0..MAX_ROUNDS {
        let Err(error) = serde_path_to_error::deserialize::<_, T>(&value) else { break };
        let segments: Vec<&Segment> = error.path().iter().collect();
        let (path, reason) = (as_written(&segments, &removed), error.inner().to_string());

        let is_caused = match reason.strip_prefix("missing field `") {
            Some(field) => removed.contains(&format!("{path}.{}", field.trim_end_matches('`'))),
            None => removed.iter().any(|gone| is_below(gone, &path)),
        };
        if !is_caused {
            found.push(super::explained(parent, path.trim_start_matches('.'), &reason));
        }

        if remove(&mut value, &segments).is_none() {
            break;
        }
        removed.insert(path);
    }
    found
}

/// Returns a path with the positions that its items had before earlier ones were removed.
fn as_written(segments: &[&Segment], removed: &BTreeSet<String>) -> String {
    segments.iter().fold(String::new(), |path, segment| match segment {
        Segment::Seq { index } => {
            let items = (0..).map(|at| format!("{path}[{at}]"));
            items.filter(|item| !removed.contains(item)).nth(*index).unwrap_or_default()
        }
        other => format!("{path}.{other}"),
    })
}

fn is_below(path: &str, parent: &str) -> bool {
    path.strip_prefix(parent).is_some_and(|rest| rest.starts_with(['.', '[']))
}

fn remove(value: &mut Value, segments: &[&Segment]) -> Option<Value> {
    match (value, segments) {
        (Value::Array(items), [Segment::Seq { index }]) => {
            (*index < items.len()).then(|| items.remove(*index))
        }
        (Value::Array(items), [Segment::Seq { index }, rest @ ..]) => {
            remove(items.get_mut(*index)?, rest)
        }
        (Value::Object(fields), [last]) => fields.remove(&last.to_string()),
        (Value::Object(fields), [first, rest @ ..]) => {
            remove(fields.get_mut(&first.to_string())?, rest)
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_model::resource::WorkloadSpec;

    #[test]
    fn each_wrong_value_is_named_once_at_its_place() {
        let spec = json!({
            "requirements": { "zone": "intern", "schutzbedarf": "mittel", "confidentiality": "internal", "stage": "test",
                "amounts": {}, "networks": ["a", "ndb", "b"] },
            "mode": { "parallel": { "copies": "zwei" } }, "stopBudget": 1000, "failover": "auto", "manifests": [],
        });

        let found = super::of::<WorkloadSpec>("spec", spec);
        let mut fields: Vec<&str> = found.iter().filter_map(|one| one.split(':').next()).collect();
        fields.sort_unstable();
        let wanted = [
            "spec.failover",
            "spec.mode.parallel.copies",
            "spec.requirements.networks[0]",
            "spec.requirements.networks[2]",
            "spec.requirements.schutzbedarf",
            "spec.requirements.zone",
        ];
        assert_eq!(fields, wanted, "{found:?}");
    }
}
