//! Adapts a copy to an agent of the previous release.

use std::sync::Arc;

use verbund_agent_core::DesiredCopy;

/// Takes away what such an agent cannot read, and the addresses from which it must not copy.
// SKEW(0.5): its agents reject `distrust`. They stop copying only if the source cannot be reached.
pub(super) fn without_distrust(copy: &mut Arc<DesiredCopy>) {
    if copy.distrust.is_empty() {
        return;
    }
    let is_cut_off = copy.cut_off_from().is_some();
    let copy = Arc::make_mut(copy);
    let distrust = std::mem::take(&mut copy.distrust);

    let log = copy.database.as_mut().and_then(|database| database.replication.as_mut());
    for (cluster, database) in log.into_iter().flat_map(|log| &mut log.copies) {
        // Without an address, the agent would leave the database as it is.
        if let Some(address) =
            database.address.as_mut().filter(|_| distrust.clusters.contains(cluster))
        {
            "distrusted.invalid".clone_into(&mut address.host);
        }
    }

    let log = copy.data.as_mut().and_then(|data| data.log.as_mut());
    if let Some(log) = log.filter(|_| is_cut_off) {
        log.volumes.values_mut().for_each(|address| *address = None);
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn previous_agent_loses_the_addresses_of_a_distrusted_source() {
        let database = |host: &str| {
            json!({ "address": { "network": "default", "host": host, "port": 5432 },
            "completeUntil": 1, "kept": false })
        };
        let replication = json!({ "workload": "w", "primary": "a", "epoch": 1, "serving": true, "standby": "b",
            "state": "current", "round": 1, "began": 1, "lineage": 1, "token": null, "lossAccepted": null,
            "copies": { "a": database("192.0.2.1"), "b": database("192.0.2.2") } });
        let copy = json!({ "workload": "w", "organisation": "o", "epoch": 0, "role": "standby",
            "mode": { "exclusive": { "fence": "data" } }, "generation": 0, "stopBudget": 1, "manifests": [],
            "amounts": {}, "excluded": [],
            "database": { "data": { "postgres": "db" }, "synchronous": true, "replication": replication,
                "measuring": { "check": null, "standbyHasLease": true } },
            "distrust": { "clusters": ["a"], "excluded": [], "source": "a", "hasExcludedStandby": false, "exposed": [], "changed": [], "awaitsCutOff": true, "closedSince": null } });

        let mut copy = Arc::new(serde_json::from_value(copy).unwrap());
        without_distrust(&mut copy);

        let sent = serde_json::to_string(&*copy).unwrap();
        assert!(!sent.contains("192.0.2.1") && sent.contains("192.0.2.2"), "{sent}");
        assert!(!sent.contains(r#""distrust":"#), "{sent}");
    }
}
