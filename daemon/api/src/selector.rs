//! Selects resources of a list by their fields, as in Kubernetes:
//! `?fieldSelector=spec.organisation=dataport,status.standing!=left`.

use serde_json::Value;
use verbund_machine::Among;
use verbund_model::view::Kind;

use crate::fields::{parse_path, reaches_manifests};

/// Maximum number of conditions in one selector.
const MAX_CONDITIONS: usize = 16;

/// Conditions that a resource must meet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selector(Vec<Condition>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct Condition {
    path: Vec<String>,
    value: String,
    /// True for `=`, false for `!=`.
    equal: bool,
}

impl Selector {
    /// Parses conditions `path=value` and `path!=value`, separated by commas. Fails with the first
    /// invalid condition.
    pub fn parse(text: &str) -> Result<Self, String> {
        let conditions: Vec<&str> = text.split(',').collect();
        if conditions.len() > MAX_CONDITIONS {
            return Err(format!("{} conditions", conditions.len()));
        }
        conditions.into_iter().map(parse).collect::<Result<_, _>>().map(Self)
    }

    #[must_use]
    pub fn needs_manifests(&self) -> bool {
        self.0.iter().any(|condition| reaches_manifests(&condition.path))
    }

    /// Returns a part of a kind's resources that contains all matches.
    #[must_use]
    pub fn among(&self, kind: Kind) -> Among {
        let demanded = |path: [&str; 2]| {
            let found = self.0.iter().find(|condition| condition.equal && condition.path == path);
            found.map(|condition| condition.value.as_str())
        };
        let (ended, not_yet) = match kind {
            Kind::Incident => ("resolved", "false"),
            Kind::Outage => ("ended", "null"),
            _ => ("closed", "false"),
        };

        match demanded(["spec", "workload"]).and_then(|name| name.parse().ok()) {
            Some(workload) => Among::Workload(workload),
            None if demanded(["status", ended]) == Some(not_yet) => Among::Open,
            None => Among::All,
        }
    }

    /// Returns true if a resource meets every condition.
    #[must_use]
    pub fn matches(&self, resource: &Value) -> bool {
        self.0.iter().all(|condition| {
            let field = condition.path.iter().try_fold(resource, |value, field| value.get(field));
            has(field.unwrap_or(&Value::Null), &condition.value) == condition.equal
        })
    }
}

fn parse(condition: &str) -> Result<Condition, String> {
    let wrong = || condition.chars().take(80).collect::<String>();
    let (path, value) = condition.split_once('=').ok_or_else(wrong)?;
    let (path, equal) = path.strip_suffix('!').map_or((path, true), |path| (path, false));
    let value = value.strip_prefix('=').unwrap_or(value).to_owned();
    Ok(Condition { path: parse_path(path).map_err(|_| wrong())?, value, equal })
}

/// Returns true if a field, or one of its elements, has the value. A missing field counts as
/// `null`.
fn has(field: &Value, value: &str) -> bool {
    match field {
        Value::String(text) => text == value,
        Value::Array(elements) => elements.iter().any(|element| has(element, value)),
        Value::Object(_) => false,
        other => {
            let text = other.to_string();
            text == value
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn selector_compares_fields() {
        let site = json!({"metadata": {"name": "nord"}, "spec": {"land": "DE-NI", "keys": ["a", "b"], "facts": null},
                          "status": {"open": true, "number": 7}});
        let chosen = |text: &str| Selector::parse(text).unwrap().matches(&site);

        for text in [
            "spec.land=DE-NI",
            "spec.land==DE-NI",
            "spec.land!=DE-HH",
            "spec.keys=b",
            "status.open=true",
            "status.number=7,metadata.name=nord",
            "spec.facts=null",
            "spec.none=null",
            "spec.none!=x",
        ] {
            assert!(chosen(text), "{text}");
        }

        for text in [
            "spec.land=DE",
            "spec.land!=DE-NI",
            "spec.keys!=a",
            "status.number=7,metadata.name=sued",
            "spec=x",
        ] {
            assert!(!chosen(text), "{text}");
        }
    }

    #[test]
    fn invalid_conditions_are_refused() {
        for text in [
            "",
            "spec.land",
            "=x",
            "land=DE-NI",
            "spec.land=x,",
            "spec.=x",
            &"spec.a=b,".repeat(20),
        ] {
            assert!(Selector::parse(text).is_err(), "{text:?}");
        }
    }
}
