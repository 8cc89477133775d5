//! Clusters, and workloads that fit them.

use serde_json::json;
use verbund_model::resource::{
    ClusterSpec, Coordinates, FailoverAuthority, Mode, Observation, Operator, Requirements,
    SiteFacts, Standby, WorkloadSpec,
};

/// Returns the facts of a public site. Latitude and longitude are in millionths of a degree.
#[must_use]
pub fn site_facts(latitude: i32, longitude: i32) -> SiteFacts {
    let coordinates = Coordinates { latitude, longitude };
    SiteFacts { coordinates, country: "DE".to_owned(), operator: Operator::Public, fallback: true }
}

#[must_use]
pub fn cluster_spec() -> ClusterSpec {
    let spec = json!({
        "zone": "internal", "schutzbedarf": "hoch", "confidentiality": "confidential", "stage": "production",
    });
    serde_json::from_value(spec).unwrap()
}

/// Returns what an agent observes in a cluster with 100 CPUs.
#[must_use]
pub fn observation(ready: bool, impairment: &str) -> Observation {
    let observation = json!({
        "measured": 1, "kubernetes": {"major": 1, "minor": 34},
        "kinds": [{"group": "apps", "version": "v1", "kind": "Deployment"}], "storageClasses": [], "ingressClasses": [],
        "allocatable": {"cpuMillis": 100_000, "memoryBytes": 1_u64 << 40, "storageBytes": 1_u64 << 40, "pods": 1000},
        "foreign": {}, "ready": ready, "impairment": impairment,
    });
    serde_json::from_value(observation).unwrap()
}

#[must_use]
pub fn requirements() -> Requirements {
    let requirements = json!({
        "zone": "internal", "schutzbedarf": "hoch", "confidentiality": "internal", "stage": "production",
        "amounts": {"cpuMillis": 1000, "pods": 1},
    });
    serde_json::from_value(requirements).unwrap()
}

#[must_use]
pub fn spec(mode: Mode, failover: FailoverAuthority, standby: Option<Standby>) -> WorkloadSpec {
    let spec = json!({
        "requirements": requirements(), "mode": mode, "failover": failover, "standby": standby, "priority": 1,
        "stopBudget": 2_000, "manifests": [],
    });
    serde_json::from_value(spec).unwrap()
}
