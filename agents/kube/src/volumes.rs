//! Finds the volumes of a workload, and which of them outlive their claims.

use k8s_openapi::jiff::{SignedDuration, Timestamp};
use serde_json::Value;
use verbund_agent_core::ObservedVolume;
use verbund_model::WorkloadName;

use crate::api::{As, Server};
use crate::error::KubeError;

/// How long the storage may take to delete a released volume.
const DELETION_TIME: SignedDuration = SignedDuration::from_secs(15);

pub async fn list(
    server: &Server,
    workload: &WorkloadName,
) -> Result<Vec<ObservedVolume>, KubeError> {
    let volumes = server.list(As::Agent, "/api/v1/persistentvolumes", None).await?;
    let own =
        volumes.iter().filter(|one| one["spec"]["claimRef"]["namespace"] == workload.as_str());
    Ok(own.filter_map(|volume| observed(volume, Timestamp::now())).collect())
}

fn observed(volume: &Value, now: Timestamp) -> Option<ObservedVolume> {
    let (spec, status) = (&volume["spec"], &volume["status"]);
    let is_released = status["phase"] == "Released" || status["phase"] == "Failed";

    let since = status["lastPhaseTransitionTime"].as_str().and_then(|time| time.parse().ok());
    let is_overdue = status["phase"] == "Failed"
        || (is_released && since.is_none_or(|since| now.duration_since(since) > DELETION_TIME));

    Some(ObservedVolume {
        name: volume["metadata"]["name"].as_str()?.to_owned(),
        claim: spec["claimRef"]["name"].as_str()?.to_owned(),
        is_released,
        is_retained: spec["persistentVolumeReclaimPolicy"] == "Retain" || is_overdue,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn volume_is_retained_by_its_policy_or_if_nothing_deletes_it() {
        let is_retained = |policy: &str, phase: &str, seconds: i64| {
            let volume = json!({ "metadata": { "name": "pv" },
                "spec": { "persistentVolumeReclaimPolicy": policy, "claimRef": { "name": "data" } },
                "status": { "phase": phase, "lastPhaseTransitionTime": "1970-01-01T00:00:00Z" } });
            observed(&volume, Timestamp::from_second(seconds).unwrap()).unwrap().is_retained
        };

        assert!(is_retained("Retain", "Bound", 1) && is_retained("Retain", "Released", 1));
        assert!(is_retained("Delete", "Failed", 1) && is_retained("Delete", "Released", 60));
        assert!(!is_retained("Delete", "Bound", 60) && !is_retained("Delete", "Released", 1));
    }
}
