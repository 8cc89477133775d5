//! The request of an order, which only customer and provider can read. The log cannot check it, so
//! both of them do.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use verbund_model::Hash;
use verbund_model::catalogue::{Parameter, ParameterFault, ParameterType, ServicePlan};
use verbund_texts::{listed, t};

/// The parameters of an order and the details of its procurement.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct OrderRequest {
    /// Values for the parameters of the plan.
    pub parameters: Map<String, Value>,
    /// The authority that uses the service, if the customer orders for another one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub served_authority: Option<String>,
    /// The address for electronic invoices (Leitweg-ID), such as `04011000-1234512345-06`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leitweg_id: Option<String>,
    /// The customer's number for this order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    /// The ground in procurement law, such as `§ 108 GWB`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ground: Option<String>,
    /// Where the provider is to export the data. Each new value causes one export.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub export: Option<Artifact>,
    /// An earlier export that the provider restores before the order becomes active.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub import: Option<Artifact>,
    /// SHA-256 of the request to the service broker, if the order came from there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub broker: Option<Hash>,
}

/// An export in an OCI registry.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Artifact {
    /// Registry and repository, such as `registry.example/kiel/melde-db`. An export may add a tag.
    pub repository: String,
    /// SHA-256 of the manifest, as in the exporting order. Only an import has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub digest: Option<Hash>,
    /// User name at the registry.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// Password at the registry.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
}

impl OrderRequest {
    /// Returns a translated line for each mistake. The lines contain nothing from the request,
    /// because a provider gives them as the public reason of a refusal.
    #[must_use]
    pub fn faults(&self, plan: &ServicePlan) -> Vec<String> {
        let field = |name: &str| format!("request.parameters.{name}");
        let (allowed, name) = (listed(plan.parameters.properties.keys()), plan.name.as_str());
        let faults =
            plan.parameters.faults(&self.parameters).into_iter().map(|fault| match fault {
                ParameterFault::Unknown(_) => {
                    t!("order-parameter-unknown", plan = name, allowed = allowed.as_str())
                }
                ParameterFault::Missing(name) => t!("document-missing", field = field(name)),
                ParameterFault::NotAllowed(name, one) => {
                    t!("order-parameter-wrong", field = field(name), allowed = allowed_values(one))
                }
            });
        let mut all: Vec<String> = faults.collect();
        all.dedup();

        if self.leitweg_id.as_deref().is_some_and(|id| !is_leitweg_id(id)) {
            all.push(t!("order-leitweg-id"));
        }

        for (field, artifact, has_digest) in
            [("request.export", &self.export, false), ("request.import", &self.import, true)]
        {
            let Some(artifact) = artifact else { continue };
            if !is_repository(&artifact.repository) {
                all.push(t!("order-repository", field = format!("{field}.repository")));
            }
            if artifact.digest.is_some() != has_digest {
                all.push(t!("order-digest", field = format!("{field}.digest")));
            }
        }

        all
    }
}

/// Describes the values of a parameter.
#[must_use]
pub fn allowed_values(parameter: &Parameter) -> String {
    if !parameter.choices.is_empty() {
        return t!("order-values-choices", choices = listed(&parameter.choices));
    }

    let (kind, least, most) = match parameter.kind {
        ParameterType::Boolean => return t!("order-values-boolean"),
        ParameterType::Integer => {
            (t!("order-values-integer"), parameter.minimum, parameter.maximum)
        }
        ParameterType::String => (
            t!("order-values-text"),
            parameter.min_length.map(i64::from),
            parameter.max_length.map(i64::from),
        ),
    };

    let bounds = match (least.map(|least| least.to_string()), most.map(|most| most.to_string())) {
        (Some(least), Some(most)) => t!("order-values-between", least = least, most = most),
        (Some(least), None) => t!("order-values-from", least = least),
        (None, Some(most)) => t!("order-values-until", most = most),
        (None, None) => return kind,
    };
    if parameter.kind == ParameterType::String {
        t!("order-values-length", bounds = bounds)
    } else {
        format!("{kind} {bounds}")
    }
}

/// Checks the form of a Leitweg-ID and its two check digits (ISO 7064, mod 97-10).
#[must_use]
pub fn is_leitweg_id(text: &str) -> bool {
    let is_digits = |part: &str| part.bytes().all(|b| b.is_ascii_digit());
    let (coarse, fine, check) = match text.split('-').collect::<Vec<_>>()[..] {
        [coarse, check] => (coarse, None, check),
        [coarse, fine, check] => (coarse, Some(fine), check),
        _ => return false,
    };
    // Letters count as the numbers from 10 to 35.
    let remainder = text.chars().filter(|c| *c != '-').try_fold(0, |so_far, c| {
        c.to_digit(36).map(|digit| (so_far * if digit < 10 { 10 } else { 100 } + digit) % 97)
    });
    (2..=12).contains(&coarse.len())
        && is_digits(coarse)
        && fine.is_none_or(|fine| (1..=30).contains(&fine.len()))
        && check.len() == 2
        && is_digits(check)
        && remainder == Some(1)
}

/// Returns true for a host with a path. It becomes an argument of a program, so it must not look
/// like an option.
fn is_repository(text: &str) -> bool {
    let is_part = |part: &str| {
        part.starts_with(|c: char| c.is_ascii_alphanumeric())
            && part.bytes().all(|b| b.is_ascii_alphanumeric() || b"._-:".contains(&b))
    };
    text.len() <= 255 && text.contains('/') && text.split('/').all(is_part)
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn leitweg_id_needs_its_check_digits() {
        for good in ["04011000-1234512345-06", "991-33333TEST-33", "991-01484-64"] {
            assert!(is_leitweg_id(good), "{good}");
        }
        for bad in [
            "04011000-1234512345-07",
            "04011000-1234512354-06",
            "040110001234512345-06",
            "",
            "-",
            "01",
            "991--33",
            "99-ä-01",
        ] {
            assert!(!is_leitweg_id(bad), "{bad}");
        }
    }

    #[test]
    fn repository_cannot_be_an_option_or_leave_its_folder() {
        assert!(is_repository("registry.example:5000/kiel/melde-db:2027"));
        for bad in [
            "--insecure/a",
            "registry.example",
            "registry.example/kiel/../ulm",
            "a/b c",
            "a/b,c",
            "a//b",
            "a/b@sha256:0",
        ] {
            assert!(!is_repository(bad), "{bad}");
        }
    }

    #[test]
    fn faults_do_not_repeat_the_request() {
        let parameters = json!({"properties": {"size": {"type": "integer", "maximum": 3}}});
        let plan = json!({"name": "s", "summary": "x", "approval": "manual", "prices": [], "parameters": parameters});
        let request = json!({
            "parameters": {"size": "geheim", "geheim": 1}, "leitwegId": "geheim", "import": {"repository": "geheim"},
        });
        let faults =
            from_value::<OrderRequest>(request).unwrap().faults(&from_value(plan).unwrap());
        assert_eq!(faults.len(), 5, "{faults:?}");
        assert!(!faults.concat().contains("geheim"), "{faults:?}");
    }
}
