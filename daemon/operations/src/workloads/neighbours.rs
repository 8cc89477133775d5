//! Warnings about the parts of a workload that reach its neighbours: host names, and the labels and
//! annotations of its namespace.

use std::collections::{BTreeMap, BTreeSet};

use verbund_api::status::{HOSTS_SHARED, NAMESPACE_KEYS_KEPT};
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource};
use verbund_machine::claimed_hosts;
use verbund_model::neighbours::{ALLOWED_ON_NAMESPACES, namespace_keys};
use verbund_model::resource::{Cluster, Workload};
use verbund_model::view::Kind;
use verbund_texts::{listed, t};

use crate::status;

/// Returns the warnings about workloads that are about to be applied.
pub async fn warnings(
    client: &Client,
    mut workloads: Vec<&Workload>,
) -> Result<Vec<String>, Failure> {
    let has_keys = |workload: &Workload| !namespace_keys(&workload.spec.manifests).is_empty();
    workloads.retain(|workload| has_keys(workload) || !claimed_hosts(workload).is_empty());
    if workloads.is_empty() {
        return Ok(Vec::new());
    }

    let mut clusters: Vec<Cluster> = Vec::new();
    if workloads.iter().any(|workload| has_keys(workload)) {
        let all = client.list(Kind::Cluster).await?.value;
        clusters = all.iter().map(from_resource).collect::<Result<_, _>>()?;
    }
    let mut stored = client.status().await?.warnings;
    stored.retain(|notice| [HOSTS_SHARED, NAMESPACE_KEYS_KEPT].contains(&notice.name.as_str()));

    let mut all = Vec::new();
    for workload in workloads {
        let subject = Some(format!("workload {}", workload.name));
        all.extend(stored.iter().filter(|notice| notice.subject == subject).map(status::notice));
        all.extend(left_out(workload, &clusters));
    }
    Ok(all)
}

/// Returns a warning for each set of keys that some of the workload's possible clusters leave out.
fn left_out(workload: &Workload, clusters: &[Cluster]) -> Vec<String> {
    let (keys, sites) =
        (namespace_keys(&workload.spec.manifests), &workload.spec.requirements.sites);
    let is_possible = |cluster: &&Cluster| {
        (sites.is_empty() || sites.contains(&cluster.site))
            && cluster.spec.cluster_kinds.iter().any(|kind| kind.kind == "Namespace")
    };

    let mut by_keys = BTreeMap::<BTreeSet<String>, Vec<&Cluster>>::new();
    for cluster in clusters.iter().filter(is_possible) {
        by_keys.entry(&keys - &cluster.spec.namespace_keys()).or_default().push(cluster);
    }

    let warning = |(keys, clusters): (&BTreeSet<String>, &Vec<&Cluster>)| {
        Some(t!(
            "neighbours-keys-left-out",
            label = format!("{}={ALLOWED_ON_NAMESPACES}", keys.first()?),
            workload = workload.name.as_str(),
            keys = listed(keys),
            clusters = listed(clusters.iter().map(|cluster| &cluster.name)),
            sites = listed(clusters.iter().map(|cluster| &cluster.site).collect::<BTreeSet<_>>())
        ))
    };
    by_keys.iter().filter_map(warning).collect()
}
