//! Changes and incidents: opening and closing them, and the decisions that incidents wait for.

use verbund_client::failure::Failure;
use verbund_client::{Change, Client};
use verbund_model::catalogue::Order;
use verbund_model::resource::Coverage;
use verbund_model::view::{Kind, Resource};
use verbund_model::{Accepted, Command, OrgName, TicketName, WorkloadName};
use verbund_texts::t;

use crate::cache::lists::{Lists as _, organisation_of};
use crate::changes::change;

/// The selector for incidents that are open.
pub const OPEN_INCIDENTS: &str = "status.resolved=false";
/// The selector for emergency changes that wait for their review.
pub const UNREVIEWED: &str = "status.closed=false,status.kind=emergency";

#[must_use]
pub fn open_change(
    name: TicketName,
    workload: WorkloadName,
    description: String,
    covers: Coverage,
) -> Change {
    let about = t!("about-open-change", name = name.as_str());
    // Without the field, federations with an earlier log format accept it, too.
    let covers = Some(covers).filter(|covers| !covers.is_default());
    change(about, Command::OpenChange { name, workload, description, covers })
}

#[must_use]
pub fn close_change(name: TicketName, review: String) -> Change {
    change(t!("about-close-change", name = name.as_str()), Command::CloseChange { name, review })
}

/// Returns the verdict that has caused a change.
#[must_use]
pub fn verdict(change: &Resource) -> Option<u64> {
    verbund_texts::verdict_of(change.spec["description"].as_str()?)?.parse().ok()
}

/// Closes all emergency changes that a verdict has opened for the author's organisation, with one
/// review. Returns the result for each. Fails if none is open.
pub async fn review_verdict(
    client: &Client,
    index: u64,
    review: &str,
) -> Result<Vec<(TicketName, Result<Accepted, Failure>)>, Failure> {
    let key = client.get(Kind::Key, &client.author().await?.id().to_string()).await?;
    let mut names: Vec<TicketName> = Vec::new();

    if let Some(own) = key.and_then(|key| organisation_of(&key.value)) {
        let selector = format!("{UNREVIEWED},spec.organisation={own}");
        for change in client.list_some(Kind::Change, &selector, &[]).await?.value {
            if verdict(&change) == Some(index) {
                names.push(change.metadata.name.parse()?);
            }
        }
    }
    if names.is_empty() {
        let problem = t!("review-verdict-none", verdict = index.to_string());
        return Err(Failure::new(problem).remedy(t!("review-verdict-none-remedy")));
    }

    let changes = names.iter().map(|name| close_change(name.clone(), review.to_owned())).collect();
    let results = client.write_all(changes).await?;
    Ok(names.into_iter().zip(results).collect())
}

/// Who reports an incident.
pub enum Reporter {
    /// This organisation, as the workload's customer.
    Customer(OrgName),
    /// A user of this organisation.
    Of(OrgName),
    /// The user who signs, whose organisation is looked up.
    Author,
}

/// Reports an incident. Unless a customer is named, the author reports it as the customer if their
/// organisation placed the order, and otherwise as the operator.
pub async fn open_incident(
    client: &Client,
    name: TicketName,
    workload: WorkloadName,
    reason: String,
    reporter: Reporter,
) -> Result<Change, Failure> {
    let customer = match reporter {
        Reporter::Customer(named) => Some(named),
        Reporter::Of(own) => ordered_by_author(client, &workload, Some(&own)).await?,
        Reporter::Author => ordered_by_author(client, &workload, None).await?,
    };

    let about = t!("about-open-incident", name = name.as_str());
    Ok(change(about, Command::OpenIncident { name, workload, reason, customer }))
}

/// Returns the author's organisation if it is the customer of the order with this name.
async fn ordered_by_author(
    client: &Client,
    name: &WorkloadName,
    author: Option<&OrgName>,
) -> Result<Option<OrgName>, Failure> {
    let Some(order) = client.named::<Order>(Kind::Order, name.as_str()).await? else {
        return Ok(None);
    };
    let own = match author {
        Some(known) => Some(known.clone()),
        None => client.own_organisation().await?,
    };
    Ok(own.filter(|own| *own == order.customer))
}

#[must_use]
pub fn close_incident(name: TicketName) -> Change {
    change(t!("about-close-incident", name = name.as_str()), Command::CloseIncident { name })
}

/// Returns true if an incident or a change is open.
pub fn is_open(ticket: &Resource) -> bool {
    ticket.status["resolved"] == false || ticket.status["closed"] == false
}

/// Returns what a person must decide about an incident, and what may be lost by it. Returns `None`
/// if no decision is awaited.
pub fn awaits(incident: &Resource) -> Option<String> {
    let rpo = incident.status["awaits"]["rpo"].as_u64()?;
    let command =
        format!("verbund failover {}", incident.spec["workload"].as_str().unwrap_or_default());
    // The reason of such an incident already says which rows are missing.
    let reason = incident.spec["reason"].as_str().unwrap_or_default();
    if verbund_texts::is_about_suspect_data(reason) {
        let command = format!("{command} --accept data-loss");
        return Some(if verbund_texts::is_about_suspension(reason) {
            t!("incident-awaits-suspended", command = command)
        } else {
            t!("incident-awaits-suspect", command = command)
        });
    }
    if verbund_texts::is_about_missing_rows(reason) {
        let is_empty = verbund_texts::is_about_missing_copy(reason);
        let more = if is_empty { " --accept empty-volumes" } else { "" };
        let command = format!("{command} --accept data-loss{more}");
        return Some(t!("incident-awaits-rows", command = command));
    }
    let loss = if rpo == 0 { t!("failover-rpo-none") } else { t!("failover-rpo", seconds = rpo) };
    Some(t!("incident-awaits", command = command, loss = loss))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn incident_shows_decision_and_possible_loss() {
        let incident = |awaits: serde_json::Value| -> Resource {
            let at = "2026-11-22T16:04:31.000Z";
            serde_json::from_value(json!({
                "apiVersion": "verbund.de/v1", "kind": "Incident",
                "metadata": { "name": "inc-1", "resourceVersion": 1, "created": at, "changed": at },
                "spec": { "workload": "kfz", "organisation": "dataport", "cluster": "nord-a", "reason": "silent" },
                "status": { "awaits": awaits, "resolved": false },
            }))
            .unwrap()
        };
        let text = awaits(&incident(json!({ "since": 1, "rpo": 30 }))).unwrap();
        assert!(text.contains("verbund failover kfz") && text.contains("30"), "{text}");
        let text = awaits(&incident(json!({ "since": 1, "rpo": 0 }))).unwrap();
        assert!(text.contains(&t!("failover-rpo-none")), "{text}");
        assert_eq!(awaits(&incident(json!(null))), None);

        let accepts_empty_volumes = |lack: &str| {
            let mut incident = incident(json!({ "since": 1, "rpo": 60 }));
            let down = "the copy at cluster nord-a is down, and there is no automatic failover";
            let reason = format!("{down}: the standby may lack {lack}");
            incident.spec["reason"] = reason.into();
            awaits(&incident).unwrap().contains("--accept data-loss --accept empty-volumes")
        };
        assert!(accepts_empty_volumes("any file or Secret"));
        assert!(!accepts_empty_volumes("the files written since 2026-11-22T16:04:31.000Z"));
    }
}
