//! Events on clusters about a workload.

use verbund_agent_core::ClusterEvent;
use verbund_api::wire::{Answers, CopyFound};
use verbund_model::resource::CopyRole;
use verbund_texts::{local, t};

use crate::{Cell, Table, Tone};

/// Returns the events in chronological order, or `None` if there are none.
pub fn table(answers: &Answers<ClusterEvent>) -> Option<Table> {
    let each = answers
        .copies
        .iter()
        .flat_map(|copy| copy.found.iter().flatten().map(move |event| (copy, event)));
    let mut all: Vec<_> = each.collect();
    all.sort_by_key(|(_, event)| event.time);
    let mut table = Table::new(vec![
        t!("column-time"),
        t!("column-cluster"),
        t!("column-event"),
        t!("column-object"),
        t!("column-count"),
        t!("column-message"),
    ]);
    let is_empty = all.is_empty();
    all.into_iter().for_each(|(copy, event)| table.row(row(copy, event)));
    (!is_empty).then_some(table)
}

pub fn row(copy: &CopyFound<ClusterEvent>, event: &ClusterEvent) -> Vec<Cell> {
    // The agent's quota and admission policy keep the pods of a standby from starting.
    let is_expected = copy.role == Some(CopyRole::Standby)
        && event.reason == "FailedCreate"
        && ["exceeded quota: verbund", "Verbund has fenced"]
            .iter()
            .any(|text| event.message.contains(text));
    let reason = if event.warning && !is_expected {
        Cell::marked(Tone::Warning, t!("events-warning", reason = event.reason.as_str()))
    } else {
        event.reason.clone().into()
    };

    let (time, count) = (local(event.time), event.count.to_string());
    vec![
        time.into(),
        copy.cluster.to_string().into(),
        reason,
        event.object.clone().into(),
        count.into(),
        if is_expected { t!("events-expected") } else { event.message.clone() }.into(),
    ]
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn refused_pod_is_a_warning_except_at_a_standby() {
        let shown = |role: &str| {
            let event = json!({
                "time": 1, "warning": true, "reason": "FailedCreate", "object": "Deployment/web", "count": 1,
                "message": "exceeded quota: verbund",
            });
            let copy = json!({ "cluster": "ost-1", "site": "ost", "role": role, "found": [event], "failed": null });
            table(&serde_json::from_value(json!({ "workload": "kfz", "copies": [copy] })).unwrap())
                .unwrap()
                .render()
        };
        let warning = t!("events-warning", reason = "FailedCreate");
        assert!(shown("active").contains(&warning));
        assert!(
            !shown("standby").contains(&warning)
                && shown("standby").contains(&t!("events-expected"))
        );
    }
}
