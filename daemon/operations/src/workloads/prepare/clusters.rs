//! Finds objects that are meant for a cluster which does not exist. That is only a warning, because
//! the same manifests may serve another federation, or a cluster that joins later.

use verbund_agent_core::names;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::Document;
use verbund_model::resource::Workload;
use verbund_model::view::Kind;
use verbund_texts::{listed, t};

use crate::documents::document::{leftovers, manifests};

/// Returns a warning for each name in `verbund.de/clusters` that no cluster has.
pub(super) async fn unknown(client: &Client, workload: &Workload) -> Result<Vec<String>, Failure> {
    let naming =
        workload.spec.manifests.iter().filter(|one| one.as_str().contains(names::CLUSTERS));
    let mut objects: Vec<_> = naming.map(Document::to_value).collect();
    objects.retain(|object| manifests::clusters(object).next().is_some());
    if objects.is_empty() {
        return Ok(Vec::new());
    }

    let known = client.list_stale(Kind::Cluster).await?;
    let known: Vec<&str> = known.iter().map(|cluster| cluster.metadata.name.as_str()).collect();

    let mut warnings = Vec::new();
    for object in &objects {
        for cluster in manifests::clusters(object).filter(|name| !known.contains(name)) {
            warnings.push(t!(
                "annotation-no-cluster",
                workload = workload.name.as_str(),
                object = leftovers::label(object),
                cluster = cluster,
                known = listed(&known)
            ));
        }
    }
    Ok(warnings)
}
