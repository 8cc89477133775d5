//! Decides which instances a commit waits for, and which ones CloudNativePG may promote (data.md 1,
//! 2, 4 and 7).

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::Database;
use super::fields::set;
use super::objects::{SITE_PREFIX, site_name};
use super::sample::{ROUND, STANDBY};
use crate::observed::ObservedPod;

/// A `failoverDelay` that never ends, in seconds.
const NEVER: i32 = i32::MAX;

/// Returns true if an object is the `Cluster` of a workload's database.
#[must_use]
pub fn is_replicated(object: &Value) -> bool {
    object["spec"]["replica"]["self"].as_str().is_some_and(|name| name.starts_with(SITE_PREFIX))
}

/// Returns true if a `Cluster` is the primary of a workload's database, and its commits do not wait
/// for another site.
pub(super) fn acknowledges_alone(cluster: &Value) -> bool {
    let replica = &cluster["spec"]["replica"];
    is_replicated(cluster) && replica["self"] == replica["primary"] && !waits_for_standby(cluster)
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
            // Only one instance receives the primary's rows directly. The others may lack the last
            // ones.
            if has_several && log.follower() == Some(self.here) {
                set(body, &["spec", "failoverDelay"], NEVER);
            }
            return;
        }

        let standby = log.standby.as_ref().map(site_name);
        if let Some(standby) = &standby {
            set(body, &["spec", "postgresql", "parameters", STANDBY], standby.as_str());
        }
        // Without a quorum, the log cannot give up an excluded standby. That one never takes over.
        let standby = standby
            .filter(|_| log.state.is_synchronous() && !self.copy.distrust.has_excluded_standby);
        if standby.is_some() {
            set(body, &["spec", "postgresql", "parameters", ROUND], log.round.to_string());
        }

        let local = has_several && self.waits_for_local_replica();
        if standby.is_some() || local {
            set(body, &["spec", "postgresql", "synchronous"], synchronous(standby, local));
        }
        if has_several && !local {
            set(body, &["spec", "failoverDelay"], NEVER);
        }
    }

    /// Returns true if commits should wait for a second instance at this site. That changes only
    /// while the primary is ready, because after its failure the setting says which instances have
    /// every row.
    fn waits_for_local_replica(&self) -> bool {
        let Some(live) = &self.live else { return false };
        let waits = live["spec"]["postgresql"]["synchronous"]["maxStandbyNamesFromCluster"] == 1;

        let (status, primary) = (&live["status"], &live["status"]["currentPrimary"]);
        let ready = status["instancesStatus"]["healthy"].as_array().map_or(&[][..], Vec::as_slice);
        if !ready.contains(primary)
            || status["targetPrimary"] != *primary
            || self.hands_over_to().is_some()
        {
            return waits;
        }

        // CloudNativePG names any ready instance, also one that is far behind. So all of them must
        // stream.
        let (others, sample) =
            (ready.len() as u64 - 1, self.seen.sample.filter(|sample| sample.writable));
        others > 0 && sample.map_or(waits, |sample| sample.local_replicas >= others)
    }

    /// Returns the other instances if the primary within this site has no pod, and none of them may
    /// replace it. While the operator has such a candidate, it only waits for the end of
    /// `failoverDelay`.
    pub(crate) fn blocking_instances(&self, pods: &[ObservedPod]) -> BTreeSet<String> {
        let Some(live) = self.live.as_ref().filter(|live| live["spec"]["failoverDelay"] == NEVER)
        else {
            return BTreeSet::new();
        };
        let (status, primary) = (&live["status"], &live["status"]["currentPrimary"]);
        let running = || pods.iter().filter(|pod| pod.confirmed && !pod.ended);
        if !primary.is_string()
            || status["targetPrimary"] != *primary
            || running().any(|pod| *primary == *pod.name)
        {
            return BTreeSet::new();
        }

        let is_instance = |name: &str| {
            status["instanceNames"].as_array().is_some_and(|all| all.contains(&name.into()))
        };
        running()
            .filter(|pod| is_instance(&pod.name) && !pod.terminating)
            .map(|pod| pod.name.clone())
            .collect()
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
