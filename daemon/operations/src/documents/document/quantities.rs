//! Checks the quantities in manifests, such as `memory: 512Mi`. Only the client does that, so that
//! agents keep running the workloads that are already in the log.

#[cfg(test)]
mod tests;

use serde_json::Value;
use verbund_agent_core::requests::{self, AgentRequest};
use verbund_agent_core::{ObjectKey, pods};
use verbund_model::quantity::Quantity;
use verbund_model::resource::{Amounts, Postgres};
use verbund_texts::t;

use super::faults;
use super::leftovers::label;
use super::units::Unit;

/// Fails with each quantity that an API server would refuse.
pub fn check(objects: &[Value]) -> Result<(), String> {
    let each = |object| quantities(object).into_iter().filter_map(move |one| one.mistake(object));
    faults::all(objects.iter().flat_map(each).collect())
}

/// Returns warnings about quantities that are valid, but with which no pod would run.
pub fn doubts(objects: &[Value], workload: &str) -> Vec<String> {
    let mut all = Vec::new();
    for object in objects {
        for tiny in quantities(object).iter().filter(|one| one.is_tiny()) {
            let (object, field, found) = (label(object), tiny.field.as_str(), shown(tiny.value));
            all.push(t!(
                "quantity-tiny",
                workload = workload,
                object = object,
                field = field,
                found = found
            ));
        }

        if let Some(needed) = beyond_pod(object) {
            let object = label(object);
            all.push(t!("quantity-pod", workload = workload, object = object, needed = needed));
        }
    }
    all
}

/// A field that must be a quantity.
struct Written<'a> {
    /// The names of the fields that lead to it.
    names: Vec<&'a str>,
    /// Its path, with the positions in lists.
    field: String,
    value: &'a Value,
    /// For a request: the limit of the same resource, or `null`.
    limit: &'a Value,
}

/// Returns the quantities of an object. Only their operators know those of other custom resources.
fn quantities(object: &Value) -> Vec<Written<'_>> {
    let kind = ObjectKey::kind_of(object);
    let is_known = matches!(kind.group.as_str(), "" | "apps" | "batch" | "autoscaling")
        || kind.group == Postgres::GROUP;

    let mut all = Vec::new();
    if is_known {
        collect(&object["spec"], &mut vec!["spec"], "spec", &Value::Null, &mut all);
    }
    all
}

/// `limit` is the place in `limits` that corresponds to a place in `requests`.
fn collect<'a>(
    value: &'a Value,
    names: &mut Vec<&'a str>,
    field: &str,
    limit: &'a Value,
    all: &mut Vec<Written<'a>>,
) {
    match value {
        Value::Array(items) => {
            for (at, item) in items.iter().enumerate() {
                collect(item, names, &format!("{field}[{at}]"), &Value::Null, all);
            }
        }
        Value::Object(fields) => {
            for (name, inner) in fields {
                let limit = if name == "requests" { &value["limits"] } else { &limit[name] };
                names.push(name);
                collect(inner, names, &format!("{field}.{name}"), limit, all);
                names.pop();
            }
        }
        Value::Null => {}
        _ if is_quantity(names, value) => {
            all.push(Written { names: names.clone(), field: field.to_owned(), value, limit });
        }
        _ => {}
    }
}

fn is_quantity(names: &[&str], value: &Value) -> bool {
    match names {
        [.., "resources", "requests" | "limits", _]
        | [.., "spec", "overhead" | "hard" | "capacity", _]
        | ["spec", "limits", _, _]
        | [.., "emptyDir", "sizeLimit"]
        | [.., "resourceFieldRef", "divisor"]
        | [.., "target", "value" | "averageValue"] => true,
        // CloudNativePG then takes the size from `pvcTemplate`.
        [.., "storage" | "walStorage", "size"] => value != "",
        _ => false,
    }
}

impl Written<'_> {
    fn mistake(&self, object: &Value) -> Option<String> {
        let (object, field, found) = (label(object), self.field.as_str(), shown(self.value));
        let Some(quantity) = Quantity::of(self.value) else {
            let examples = if self.is_bytes() { "512Mi, 10Gi, 500M" } else { "500m, 2" };
            return Some(t!(
                "quantity-invalid",
                object = object,
                field = field,
                found = found,
                examples = examples
            ));
        };

        let [.., "resources", side, resource] = self.names[..] else { return None };
        let (is_request, limit) = (side == "requests", Quantity::of(self.limit));
        let is_extended = resource.contains('/') && !resource.contains("kubernetes.io/");

        if is_extended
            && (!quantity.millis().is_multiple_of(1_000) || (is_request && limit != Some(quantity)))
        {
            Some(t!("quantity-extended", object = object, field = field, found = found))
        } else if resource != "storage" && limit.is_some_and(|limit| quantity > limit) {
            let limit = shown(self.limit);
            Some(t!("quantity-above", object = object, field = field, found = found, limit = limit))
        } else {
            None
        }
    }

    fn is_bytes(&self) -> bool {
        let words = ["memory", "storage", "size", "hugepages"];
        self.names.last().is_some_and(|name| words.iter().any(|word| name.contains(word)))
    }

    /// Returns true for at most 64 KiB, as in `512m` or a number without its unit. A driver may
    /// ignore the size of a claim, so only memory counts.
    fn is_tiny(&self) -> bool {
        matches!(self.names[..], [.., "resources", _, "memory"])
            && Quantity::of(self.value).is_some_and(|bytes| (1..=64 << 10).contains(&bytes.whole()))
    }
}

/// Returns what the containers of a pod request, if that is more than the pod's own `resources`
/// allow. The namespace's LimitRange gives a request to each container without one.
fn beyond_pod(object: &Value) -> Option<String> {
    let mut spec = pods::template(&ObjectKey::kind_of(object), object)?.get("spec")?.clone();
    let own = spec.as_object_mut()?.remove("resources")?;
    let allowed = requests::of_resources(&own, &Amounts::default());

    let defaults = requests::amounts(&AgentRequest::DEFAULT.to_value());
    let needed = requests::of_pod(&spec, &defaults);
    let all = [
        ("cpu", Unit::Millicores, allowed.cpu_millis, needed.cpu_millis),
        ("memory", Unit::Bytes, allowed.memory_bytes, needed.memory_bytes),
    ];
    let (name, unit, _, needed) =
        all.into_iter().find(|(.., has, needs)| (1..*needs).contains(has))?;
    Some(format!("{name}: {}", unit.write(needed)))
}

fn shown(value: &Value) -> String {
    match value.as_str() {
        Some(text) if !text.is_empty() => text.escape_debug().to_string(),
        _ => value.to_string(),
    }
}
