//! Decides which sites and agents are unresponsive, and since when, for the status, the lists, the
//! page and the metrics alike.
//!
//! The state keeps an agent's last report even after the agent, its site or the connection to it
//! has failed. So the report only counts as long as the agent, the site and the connection all
//! answer.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use verbund_model::resource::{Cluster, CopyRole, Millis, PlacedCopy};
use verbund_model::{ClusterName, SiteName};

use crate::status::{NodeStatus, SiteStatus, Status};

/// A site is reachable if one of its nodes sent something within this time. Idle nodes without a
/// vote call each other every two seconds.
pub const HEARD_MS: Millis = 2_500;
/// A node that has sent nothing for longer than this counts as unresponsive.
pub const SILENT_MS: Millis = 10_000;
/// Age at which an agent's report is too old. It is repeated or confirmed every five minutes.
const REPORT_MS: Millis = 10 * 60 * 1000;

/// Why the current state of a site or a cluster is unknown. Times in milliseconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", tag = "state")]
pub enum Silence {
    /// The voters found the site lost.
    Lost { since: Millis },
    /// No node of the site answers the node that was asked.
    SiteSilent {
        /// `None` if it has not answered since that node started.
        since: Option<Millis>,
    },
    /// The site answers, but the cluster's agent does not.
    AgentSilent {
        /// `None` if it never reported.
        since: Option<Millis>,
    },
}

impl Silence {
    /// Returns since when there has been no answer, if that is known.
    #[must_use]
    pub const fn since(&self) -> Option<Millis> {
        match self {
            Self::Lost { since } => Some(*since),
            Self::SiteSilent { since } | Self::AgentSilent { since } => *since,
        }
    }
}

/// Returns true if a copy needs a lease to run, and its cluster is one of
/// [`Status::without_lease`].
#[must_use]
pub fn lacks_lease(copy: &PlacedCopy, without_lease: &BTreeSet<ClusterName>) -> bool {
    copy.role == CopyRole::Active && copy.generation > 0 && without_lease.contains(&copy.cluster)
}

impl Status {
    /// Returns true if a node has sent something recently.
    #[must_use]
    pub fn answers(&self, node: &NodeStatus) -> bool {
        Some(node.node) == self.node
            || node.connected
            || node.last_seen_ms.is_some_and(|ms| ms <= SILENT_MS)
    }

    /// Returns true if a site that counts as lost answers again.
    #[must_use]
    pub fn returns(&self, site: &SiteStatus) -> bool {
        let heard = |node: &NodeStatus| {
            Some(node.node) == self.node || node.last_seen_ms.is_some_and(|ms| ms <= HEARD_MS)
        };
        site.lost.is_some_and(|loss| loss.returns_in_ms.is_some()) || site.nodes.iter().any(heard)
    }

    /// Returns why the state of a site is unknown. `None` if the site answers, or if it is no
    /// longer a member.
    #[must_use]
    pub fn silence_of_site(&self, name: &SiteName) -> Option<Silence> {
        let site =
            self.sites.iter().find(|site| site.site == *name && site.standing.is_member())?;
        if let Some(loss) = site.lost.filter(|_| site.started && !self.returns(site)) {
            return Some(Silence::Lost { since: loss.since });
        }
        if site.nodes.iter().any(|node| self.answers(node)) {
            return None;
        }
        let last = site.nodes.iter().filter_map(|node| node.last_seen_ms).min();
        Some(Silence::SiteSilent { since: last.map(|ms| self.now.saturating_sub(ms)) })
    }

    /// Returns why the state of a cluster is unknown. `None` if its agent answers. `closed` is the
    /// time when its lease was closed, which the voters do as soon as the agent stops answering.
    #[must_use]
    pub fn silence_of_cluster(&self, cluster: &Cluster, closed: Option<Millis>) -> Option<Silence> {
        if let Some(silence) = self.silence_of_site(&cluster.site) {
            return Some(silence);
        }
        let Some(seen) = &cluster.observation else {
            return Some(Silence::AgentSilent { since: None });
        };
        let is_old = self.now.saturating_sub(seen.measured) > REPORT_MS;
        let since = closed.or(is_old.then_some(seen.measured))?;
        Some(Silence::AgentSilent { since: Some(since) })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    const NOW: Millis = 1_000_000_000;

    /// Returns a status in which `nord` answers. `seen` is the time since `sued` last answered, and
    /// `lost` is given if it counts as lost.
    fn status(seen: Option<u64>, lost: Value) -> Status {
        serde_json::from_value(json!({
            "federation": { "id": "ab".repeat(32), "name": "dvc", "generation": 0 },
            "site": "nord", "node": 1, "version": "0.1.0", "role": "leader", "leader": 1, "term": 3,
            "applied": 42, "time": NOW, "now": NOW, "ageMs": 12,
            "quorum": { "held": true, "voters": 1, "reachable": 1, "needed": 1, "spare": 0 },
            "sites": [{ "site": "sued", "organisation": "akdb", "land": "DE-BY", "standing": "active", "lost": lost,
                "started": true, "nodes": [
                    { "node": 2, "role": "follower", "connected": false, "lastSeenMs": seen, "matched": 42 } ] }],
            "voters": [1], "learners": [], "head": null, "checkpoint": 0, "certificateNotAfter": null,
            "disk": { "total": 2, "free": 2, "lowWater": 1, "writesRefused": false },
            "coordinators": { "version": 1, "threshold": 1, "keys": [] },
            "notes": [], "warnings": [], "alarms": [],
        }))
        .unwrap()
    }

    fn cluster(measured: Option<Millis>) -> Cluster {
        let seen = measured.map(|measured| {
            json!({ "measured": measured, "kubernetes": { "major": 1, "minor": 34 }, "kinds": [], "storageClasses": [],
                "ingressClasses": [], "allocatable": {}, "foreign": {}, "ready": true, "impairment": "" })
        });
        serde_json::from_value(json!({ "name": "sued-1", "site": "sued", "agent": "ab".repeat(32), "standing": "active",
            "incarnation": 1, "observation": seen, "spec": { "zone": "internal", "schutzbedarf": "normal",
                "confidentiality": "internal", "stage": "test", "networks": [], "labels": {}, "clusterKinds": [], "price": 0 } }))
        .unwrap()
    }

    #[test]
    fn connected_agent_is_not_silent() {
        assert_eq!(
            status(Some(40), Value::Null).silence_of_cluster(&cluster(Some(NOW - 1)), None),
            None
        );
    }

    #[test]
    fn closed_lease_means_a_silent_agent() {
        let found = status(Some(40), Value::Null)
            .silence_of_cluster(&cluster(Some(NOW - 1)), Some(NOW - 180_000));
        assert_eq!(found, Some(Silence::AgentSilent { since: Some(NOW - 180_000) }));
    }

    #[test]
    fn old_report_means_a_silent_agent() {
        let measured = NOW - REPORT_MS - 1;
        let found =
            status(Some(40), Value::Null).silence_of_cluster(&cluster(Some(measured)), None);
        assert_eq!(found, Some(Silence::AgentSilent { since: Some(measured) }));
        let never = status(Some(40), Value::Null).silence_of_cluster(&cluster(None), None);
        assert_eq!(never, Some(Silence::AgentSilent { since: None }));
    }

    #[test]
    fn lost_site_silences_its_clusters() {
        let lost = json!({ "since": 7, "returnsInMs": null, "beforeStart": false });
        let found =
            status(Some(60_000), lost.clone()).silence_of_cluster(&cluster(Some(NOW - 1)), None);
        assert_eq!(found, Some(Silence::Lost { since: 7 }));
        // The site answers again, but not yet long enough to count as returned.
        assert_eq!(status(Some(100), lost).silence_of_cluster(&cluster(Some(NOW - 1)), None), None);
    }

    #[test]
    fn site_silence_starts_when_last_heard() {
        let found = |seen| status(seen, Value::Null).silence_of_site(&"sued".parse().unwrap());
        assert_eq!(found(Some(20_000)), Some(Silence::SiteSilent { since: Some(NOW - 20_000) }));
        assert_eq!(found(None), Some(Silence::SiteSilent { since: None }));
    }
}
