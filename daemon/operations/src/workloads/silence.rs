//! Sites, clusters and copies that do not answer. Their last reports may be outdated.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde_json::{Value, json};
use verbund_api::Status;
use verbund_api::silence::{Silence, lacks_lease};
use verbund_api::status::SiteStatus;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::resource::{Cluster, CopyRole, Millis, PlacedCopy, Waiting};
use verbund_model::view::{Kind, Resource};
use verbund_model::{ClusterName, SiteName};
use verbund_texts::{local, millis_of, t};

use crate::cache::lists::Lists;

/// Fields that are added to the status of resources in lists. They are not part of the state.
const SILENCE: &str = "silence";
const PLACEMENT: &str = "placement";
const WITHOUT_LEASE: &str = "withoutLease";

/// Returns when a lease was closed, if it is closed.
#[must_use]
pub fn closed(lease: &Resource) -> Option<Millis> {
    if lease.status["open"] == false { millis_of(&lease.metadata.changed) } else { None }
}

/// Describes why the last report may be outdated, and since when.
#[must_use]
pub fn text(silence: &Silence) -> String {
    match (silence, silence.since().map(local)) {
        (Silence::Lost { .. }, Some(since)) => t!("silence-lost", since = since),
        (Silence::AgentSilent { .. }, Some(since)) => t!("silence-agent", since = since),
        (Silence::AgentSilent { .. }, None) => t!("silence-agent-never"),
        (_, Some(since)) => t!("silence-site", since = since),
        (_, None) => t!("silence-site-unheard"),
    }
}

/// The sites and agents that do not answer, as one site sees them.
#[derive(Debug, Default)]
pub struct Silences {
    sites: BTreeMap<SiteName, Silence>,
    clusters: BTreeMap<ClusterName, Silence>,
    without_lease: BTreeSet<ClusterName>,
}

impl Silences {
    /// Asks the site that answers. Works without a quorum.
    pub async fn ask(client: &Client) -> Result<Self, Failure> {
        Self::read(client, &client.status().await?).await
    }

    /// Reads the lists of the site that has this status.
    pub async fn read(lists: &impl Lists, status: &Status) -> Result<Self, Failure> {
        Ok(Self::of(
            status,
            &lists.all_typed::<Cluster>(Kind::Cluster).await?,
            &lists.all(Kind::Lease).await?,
        ))
    }

    /// Derives the silences from a status, and from the clusters and leases of the same site.
    #[must_use]
    pub fn of(status: &Status, clusters: &[Arc<Cluster>], leases: &[Arc<Resource>]) -> Self {
        let closed: BTreeMap<&str, Millis> = leases
            .iter()
            .filter_map(|lease| Some((lease.metadata.name.as_str(), closed(lease)?)))
            .collect();
        let of_cluster = |cluster: &Arc<Cluster>| {
            let silence =
                status.silence_of_cluster(cluster, closed.get(cluster.name.as_str()).copied())?;
            Some((cluster.name.clone(), silence))
        };
        let of_site =
            |site: &SiteStatus| Some((site.site.clone(), status.silence_of_site(&site.site)?));
        let sites = status.sites.iter().filter_map(of_site).collect();
        Self {
            sites,
            clusters: clusters.iter().filter_map(of_cluster).collect(),
            without_lease: status.without_lease(),
        }
    }

    /// Returns why the state of a cluster is unknown, if it is.
    #[must_use]
    pub fn of_cluster(&self, name: &ClusterName) -> Option<&Silence> {
        self.clusters.get(name)
    }

    /// Returns true if a copy must not run because its cluster holds no lease, whatever its agent
    /// last reported.
    #[must_use]
    pub fn lacks_lease(&self, copy: &PlacedCopy) -> bool {
        lacks_lease(copy, &self.without_lease)
    }

    /// Adds the silence to the status of a resource. For a workload, it also adds where the
    /// workload runs.
    pub fn note(&self, resource: &mut Resource, placement: impl Fn(&str) -> Option<Arc<Resource>>) {
        let name = resource.metadata.name.as_str();
        let placed = if resource.kind == Kind::Workload { placement(name) } else { None };
        let found = match resource.kind {
            Kind::Site => {
                name.parse::<SiteName>().ok().and_then(|name| self.sites.get(&name)).map(value)
            }
            Kind::Cluster => name
                .parse::<ClusterName>()
                .ok()
                .and_then(|name| self.clusters.get(&name))
                .map(value),
            Kind::Placement => self.copies(resource),
            Kind::Workload => placed.as_ref().and_then(|placed| self.copies(placed)),
            _ => None,
        };

        let without_lease = self.copy_without_lease(placed.as_deref().unwrap_or(resource));
        let placed =
            placed.map(|placed| json!({ "copies": placed.status["copies"], "waiting": placed.status["waiting"] }));

        if let Value::Object(status) = &mut resource.status {
            status.extend(found.map(|found| (SILENCE.to_owned(), found)));
            status.extend(without_lease.map(|cluster| (WITHOUT_LEASE.to_owned(), json!(cluster))));
            status.extend(placed.map(|placed| (PLACEMENT.to_owned(), placed)));
        }
    }

    /// Returns the clusters that do not answer and have copies of a workload that run or may run.
    fn copies(&self, placement: &Resource) -> Option<Value> {
        let copies: Vec<PlacedCopy> =
            serde_json::from_value(placement.status["copies"].clone()).ok()?;
        let silent = copies.iter().filter(|copy| copy.role != CopyRole::Standby);
        let silent = silent.filter_map(|copy| {
            Some((copy.cluster.to_string(), value(self.of_cluster(&copy.cluster)?)))
        });
        Some(silent.collect::<serde_json::Map<_, _>>())
            .filter(|silent| !silent.is_empty())
            .map(Value::Object)
    }

    /// Returns the cluster of a placement's active copy, if that copy lacks its lease.
    fn copy_without_lease(&self, placement: &Resource) -> Option<ClusterName> {
        let copies: Vec<PlacedCopy> =
            serde_json::from_value(placement.status["copies"].clone()).ok()?;
        copies.into_iter().find(|copy| self.lacks_lease(copy)).map(|copy| copy.cluster)
    }

    /// Returns what [`Self::note`] has added to a workload or a placement.
    #[must_use]
    pub fn noted(resource: &Resource) -> Self {
        let noted = resource.status[SILENCE].as_object().into_iter().flatten();
        let clusters = noted
            .filter_map(|(cluster, noted)| Some((cluster.parse().ok()?, parse(noted)?)))
            .collect();
        let without_lease =
            resource.status[WITHOUT_LEASE].as_str().and_then(|cluster| cluster.parse().ok());
        Self { clusters, without_lease: without_lease.into_iter().collect(), ..Self::default() }
    }
}

/// Returns what [`Silences::note`] has added to a site or a cluster.
#[must_use]
pub fn noted(resource: &Resource) -> Option<Silence> {
    parse(&resource.status[SILENCE])
}

/// Returns where a workload runs, if [`Silences::note`] has added it.
#[must_use]
pub fn placed(workload: &Resource) -> Option<(Vec<PlacedCopy>, Option<Waiting>)> {
    let placed = &workload.status[PLACEMENT];
    let read = |field: &str| placed.get(field).cloned();
    Some((
        serde_json::from_value(read("copies")?).ok()?,
        serde_json::from_value(read("waiting")?).ok()?,
    ))
}

/// Returns a silence as resources show it, with its time in RFC 3339.
#[must_use]
pub fn value(silence: &Silence) -> Value {
    let mut value = json!(silence);
    value["since"] = silence.since().map_or(Value::Null, |since| json!(verbund_texts::utc(since)));
    value
}

fn parse(value: &Value) -> Option<Silence> {
    let mut value = value.clone();
    if let Some(since) = value["since"].as_str() {
        value["since"] = json!(millis_of(since)?);
    }
    serde_json::from_value(value).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn resource(kind: Kind, name: &str, status: Value) -> Resource {
        let at = "2026-11-22T16:04:31.000Z";
        let metadata = json!({ "name": name, "resourceVersion": 1, "created": at, "changed": at });
        let whole = json!({ "apiVersion": "verbund.de/v1", "kind": kind, "metadata": metadata, "spec": {}, "status": status });
        serde_json::from_value(whole).unwrap()
    }

    #[test]
    fn noted_silence_is_read_back() {
        let (cluster, silence) =
            ("nord-1".parse::<ClusterName>().unwrap(), Silence::AgentSilent { since: Some(7_000) });
        let silences =
            Silences { clusters: [(cluster.clone(), silence)].into(), ..Silences::default() };

        let mut found = resource(Kind::Cluster, "nord-1", json!({ "standing": "active" }));
        silences.note(&mut found, |_| None);
        assert_eq!(
            found.status["silence"],
            json!({ "state": "agentSilent", "since": "1970-01-01T00:00:07.000Z" })
        );
        assert_eq!(noted(&found), Some(silence));

        let copy = json!({ "cluster": "nord-1", "role": "active", "epoch": 1, "generation": 0, "since": 1, "phase": "ready" });
        let placement = Arc::new(resource(
            Kind::Placement,
            "kfz",
            json!({ "copies": [copy], "waiting": null }),
        ));
        let mut workload = resource(Kind::Workload, "kfz", json!({ "deleting": false }));
        silences.note(&mut workload, |_| Some(Arc::clone(&placement)));

        let (copies, waiting) = placed(&workload).unwrap();
        let line =
            crate::workloads::placing::told(&copies, waiting.as_ref(), &Silences::noted(&workload));
        assert!(
            line.contains("no report from the agent since") && !line.contains("ready"),
            "{line}"
        );
    }

    #[test]
    fn only_exclusive_copies_stop_without_a_lease() {
        let silences =
            Silences { without_lease: ["nord-1".parse().unwrap()].into(), ..Silences::default() };
        let state = |generation: u64| {
            let copy = json!({ "cluster": "nord-1", "role": "active", "epoch": 1, "generation": generation, "since": 1,
                "phase": "ready" });
            let mut placement = resource(Kind::Placement, "kfz", json!({ "copies": [copy] }));
            silences.note(&mut placement, |_| None);
            crate::workloads::placing::state(
                &serde_json::from_value(copy).unwrap(),
                &Silences::noted(&placement),
            )
        };
        assert_eq!((state(4), state(0)), (t!("copy-no-lease"), t!("phase-ready")));
    }

    #[test]
    fn open_lease_is_not_closed() {
        let lease = |open: bool| resource(Kind::Lease, "nord-1", json!({ "open": open }));
        assert!(closed(&lease(true)).is_none() && closed(&lease(false)).is_some());
    }
}
