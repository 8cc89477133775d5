//! Plans what applying a workload would do. Each plan has an id with which exactly that plan can be
//! applied.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_agent_core::{Question, ServerDryRun, TriedObject};
use verbund_api::ProblemKind;
use verbund_api::wire::CopyFound;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_machine::DryRun;
use verbund_model::resource::{CopyRole, Placement, Workload};
use verbund_model::{ClusterName, Hash};
use verbund_rules::Report;
use verbund_texts::t;

use crate::documents::document;
use crate::documents::document::Described;
use crate::rules;
use crate::workloads::apply::SecretsAmong;
use crate::workloads::placing;
use crate::workloads::prepare::ready;
use crate::workloads::standby::{Check, planned_gaps};

/// The plan of a workload, with the current state.
pub struct Planned {
    /// The workload as it would be.
    pub workload: Workload,
    /// The plan's id, with which exactly this plan can be applied.
    pub id: Hash,
    /// Names of the Secrets among the manifests.
    pub secrets: Vec<String>,
    /// The fields of its description that would change.
    pub fields: Vec<Changed>,
    /// Where it runs now.
    pub before: Option<Placement>,
    /// Where it would run.
    pub dry: DryRun,
    /// The answers of the API servers, if they were asked.
    pub server: Option<Vec<Tried>>,
    /// What its clusters would lack.
    pub gaps: Vec<Check>,
    /// The rules that its manifests would break, for each cluster.
    pub broken: Vec<Report>,
}

/// Plans a workload and changes nothing. With `server`, it also asks the API servers where the
/// workload would run.
pub async fn plan_one(
    client: &Client,
    described: &Described,
    secrets: &SecretsAmong,
    server: bool,
    tell: &mut (dyn FnMut(&str) + Send),
) -> Result<Planned, Failure> {
    let ready = ready(client, described, secrets).await?;
    ready.notes(secrets.plain_secrets).iter().for_each(|note| tell(note));

    let before = placing::placement(client, &ready.workload.name).await?;
    let dry = client.plan(&ready.planned()).await?.value;
    let server = match server {
        true => Some(ask(client, &ready.planned(), &dry.plan.placement).await?),
        false => None,
    };

    let fields = changed(
        ready.now.as_ref().map(document::shown).as_ref(),
        &document::shown(&ready.workload),
    );
    let id = ready.plan_id(&dry);
    let gaps =
        planned_gaps(client, &described.workload, ready.now.as_ref(), &dry.plan.placement).await?;
    let broken = rules::check_manifests(client, &described.workload, &dry.plan.placement).await?;
    Ok(Planned {
        workload: ready.workload,
        id,
        secrets: ready.secrets,
        fields,
        before,
        dry,
        server,
        gaps,
        broken,
    })
}

/// A field that would change.
#[derive(Debug, PartialEq)]
pub struct Changed {
    pub field: String,
    /// `None` if the field is new.
    pub before: Option<Value>,
    /// `None` if the field would be removed.
    pub after: Option<Value>,
}

impl Changed {
    /// Returns the change in one line: `+` for a new field, `-` for a removed one, `~` for another
    /// value.
    pub fn line(&self) -> String {
        let cut = |value: &Value| {
            let text: String = value.to_string().chars().take(60).collect();
            text
        };
        match (&self.before, &self.after) {
            // A list of all fields would only repeat the new document.
            (None, Some(_)) if self.field == "spec" => format!("+ {}", t!("plan-new")),
            (None, Some(after)) => format!("+ {}: {}", self.field, cut(after)),
            (Some(before), None) => format!("- {}: {}", self.field, cut(before)),
            (before, after) => {
                let text = |value: &Option<Value>| value.as_ref().map(cut).unwrap_or_default();
                format!("~ {}: {} → {}", self.field, text(before), text(after))
            }
        }
    }
}

/// Returns the fields in which two documents differ. A new document is one difference.
pub fn changed(before: Option<&Value>, after: &Value) -> Vec<Changed> {
    let mut all = Vec::new();
    match before {
        None => {
            all.push(Changed { field: "spec".to_owned(), before: None, after: Some(after.clone()) })
        }
        Some(before) => compare("spec", before, after, &mut all),
    }
    all
}

fn compare(field: &str, before: &Value, after: &Value, all: &mut Vec<Changed>) {
    match (before, after) {
        _ if before == after => {}
        (Value::Object(old), Value::Object(new)) => {
            let names: std::collections::BTreeSet<&String> = old.keys().chain(new.keys()).collect();
            for name in names {
                sub(&format!("{field}.{name}"), old.get(name), new.get(name), all);
            }
        }
        (Value::Array(old), Value::Array(new)) => {
            for number in 0..old.len().max(new.len()) {
                sub(&format!("{field}[{number}]"), old.get(number), new.get(number), all);
            }
        }
        _ => sub_push(field, Some(before), Some(after), all),
    }
}

fn sub(field: &str, old: Option<&Value>, new: Option<&Value>, all: &mut Vec<Changed>) {
    match (old, new) {
        (Some(old), Some(new)) => compare(field, old, new, all),
        (old, new) => sub_push(field, old, new, all),
    }
}

fn sub_push(field: &str, before: Option<&Value>, after: Option<&Value>, all: &mut Vec<Changed>) {
    all.push(Changed { field: field.to_owned(), before: before.cloned(), after: after.cloned() });
}

/// The answer of one cluster.
pub type Tried = CopyFound<TriedObject>;

/// Asks the API servers of all clusters where the workload would run. Fails if one cannot be asked.
async fn ask(
    client: &Client,
    workload: &Workload,
    placement: &Placement,
) -> Result<Vec<Tried>, Failure> {
    let copies = placement
        .copies
        .iter()
        .filter(|copy| copy.role != CopyRole::Stopping)
        .map(|copy| &copy.cluster);
    let clusters: BTreeSet<&ClusterName> = copies.chain(&placement.target).collect();
    let mut all = Vec::new();
    for cluster in clusters {
        all.extend(try_at(client, workload, cluster).await?);
    }
    Ok(all)
}

/// Asks the API server of one cluster. Fails if it cannot be asked.
pub(crate) async fn try_at(
    client: &Client,
    workload: &Workload,
    cluster: &ClusterName,
) -> Result<Vec<Tried>, Failure> {
    let asked = ServerDryRun { cluster: cluster.clone(), workload: workload.clone() };
    let answers =
        client.ask_agents::<TriedObject>(&Question::DryRun(Box::new(asked)), Some(cluster)).await?;
    Ok(answers.map_err(|error| failure(error, cluster))?.copies)
}

fn failure(error: verbund_client::ApiError, cluster: &ClusterName) -> Failure {
    if matches!(error.kind(), Some(ProblemKind::NoSuchPath | ProblemKind::MethodNotAllowed)) {
        return Failure::new(t!("plan-server-older"));
    }
    error.failure(t!("plan-server-tried", cluster = cluster.to_string()))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn shows_added_removed_and_changed_fields() {
        let (a, b) = (
            json!({ "x": 1, "y": [1, 2], "same": {} }),
            json!({ "x": 2, "y": [1], "z": true, "same": {} }),
        );
        let lines: Vec<String> = changed(Some(&a), &b).iter().map(Changed::line).collect();
        assert_eq!(lines, ["~ spec.x: 1 → 2", "- spec.y[1]: 2", "+ spec.z: true"]);
        assert!(changed(Some(&a), &a).is_empty());
        let new: Vec<String> = changed(None, &a).iter().map(Changed::line).collect();
        assert_eq!(new, ["+ new"]);
    }
}
