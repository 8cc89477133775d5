//! Incidents that wait for a person's decision.

use verbund_model::view::Resource;
use verbund_texts::t;

pub fn is_open(incident: &Resource) -> bool {
    incident.status["resolved"] == false
}

/// Returns what a person must decide about an incident, and what may be lost by it. Returns `None`
/// if no decision is awaited.
pub fn awaits(incident: &Resource) -> Option<String> {
    let rpo = incident.status["awaits"]["rpo"].as_u64()?;
    let command =
        format!("verbund failover {}", incident.spec["workload"].as_str().unwrap_or_default());
    // The reason of such an incident already says which rows are missing.
    if incident.spec["reason"].as_str().is_some_and(verbund_texts::is_about_missing_rows) {
        return Some(t!("incident-awaits-rows", command = format!("{command} --accept data-loss")));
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
    }
}
