//! Decides which instances a commit waits for, and which ones CloudNativePG may promote (data.md 1, 2, 4 and 7).

use serde_json::{Value, json};

use super::Database;
use super::fields::set;
use super::objects::{SITE_PREFIX, site_name};
use super::sample::{ROUND, STANDBY};

/// A `failoverDelay` that never ends, in seconds.
const NEVER: i32 = i32::MAX;
/// Annotation of a `Cluster`: the instances in which CloudNativePG stops PostgreSQL.
const FENCED_INSTANCES: &str = "cnpg.io/fencedInstances";

/// Returns true if a `Cluster` is the primary of a workload's database, and its commits do not wait for another site.
pub(super) fn acknowledges_alone(cluster: &Value) -> bool {
    let replica = &cluster["spec"]["replica"];
    let is_ours = replica["self"].as_str().is_some_and(|name| name.starts_with(SITE_PREFIX));

    is_ours && replica["self"] == replica["primary"] && !waits_for_standby(cluster)
}

pub(super) fn waits_for_standby(cluster: &Value) -> bool {
    cluster["spec"]["postgresql"]["synchronous"]["standbyNamesPre"][0].is_string()
}

impl Database<'_> {
    /// Adds the fields that decide about commits and about failovers within the site.
    pub(super) fn add_commit_rules(&self, body: &mut Value) {
        let Some(log) = self.replication() else { return };
        let has_several = body["spec"]["instances"].as_u64().is_some_and(|instances| instances > 1);

        if !self.is_primary() {
            // Only one instance receives the primary's rows directly. The others may lack the last ones.
            if has_several && log.follower() == Some(self.here) {
                set(body, &["spec", "failoverDelay"], NEVER);
            }
            return;
        }

        let standby = log.standby.as_ref().map(site_name);
        if let Some(standby) = &standby {
            set(body, &["spec", "postgresql", "parameters", STANDBY], standby.as_str());
        }
        let standby = standby.filter(|_| log.state.is_synchronous());
        if standby.is_some() {
            set(body, &["spec", "postgresql", "parameters", ROUND], log.round.to_string());
        }

        let local = has_several && self.waits_for_local_replica();
        if standby.is_some() || local {
            set(body, &["spec", "postgresql", "synchronous"], synchronous(standby, local));
        }
        if has_several && !local {
            self.forbid_local_failover(body);
        }
    }

    /// Returns true if commits should wait for a second instance at this site. That changes only while the primary is ready,
    /// because after its failure the setting says which instances have every row.
    fn waits_for_local_replica(&self) -> bool {
        let Some(live) = &self.live else { return false };
        let waits = live["spec"]["postgresql"]["synchronous"]["maxStandbyNamesFromCluster"] == 1;

        let (status, primary) = (&live["status"], &live["status"]["currentPrimary"]);
        let ready = status["instancesStatus"]["healthy"].as_array().map_or(&[][..], Vec::as_slice);
        if !ready.contains(primary) || status["targetPrimary"] != *primary || self.hands_over_to().is_some() {
            return waits;
        }

        let sample = self.seen.sample.filter(|sample| sample.writable);
        ready.len() > 1 && sample.map_or(waits, |sample| sample.has_local_replica)
    }

    /// Makes CloudNativePG wait for the primary's instance, instead of promoting one that may lack rows.
    fn forbid_local_failover(&self, body: &mut Value) {
        set(body, &["spec", "failoverDelay"], NEVER);

        // While the operator waits for that delay, it does not create the primary's pod again. It does so if it has no candidate.
        let Some(status) = self.live.as_ref().map(|live| &live["status"]).filter(|_| self.lacks_primary_pod) else {
            return;
        };
        let instances = status["instanceNames"].as_array().into_iter().flatten();
        let others: Vec<&Value> = instances.filter(|name| **name != status["targetPrimary"]).collect();
        if !others.is_empty() {
            set(body, &["metadata", "annotations", FENCED_INSTANCES], json!(others).to_string());
        }
    }
}

/// A commit waits for every name in the list, so no instance of this site can replace the standby.
fn synchronous(standby: Option<String>, local: bool) -> Value {
    let number = u8::from(standby.is_some()) + u8::from(local);
    let mut synchronous = json!({
        "method": "any", "number": number, "maxStandbyNamesFromCluster": u8::from(local), "dataDurability": "required",
    });

    if let Some(standby) = standby {
        synchronous["standbyNamesPre"] = json!([standby]);
    }
    if local {
        synchronous["failoverQuorum"] = true.into();
    }
    synchronous
}
