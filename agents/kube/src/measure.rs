//! Measures a cluster through its API.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use http::Request;
use serde_json::Value;
use verbund_agent_core::classes::{SnapshotClasses, snapshot_class_kind};
use verbund_agent_core::{Measured, requests};
use verbund_model::quantity::Quantity;
use verbund_model::resource::{Amounts, ApiKind, KubernetesVersion, Observation, Postgres};

use crate::api::{As, built};
use crate::error::KubeError;
use crate::kinds;
use crate::nodes;
use crate::objects::{EXTENSION_TIMEOUT, Objects};
use crate::watches::Watched;

/// Maximum age of the known kinds.
const KINDS: Duration = Duration::from_secs(30);

/// The capacity that is assumed if a storage driver does not publish one: 1 PiB, which always
/// counts as enough.
pub const UNPUBLISHED: u64 = 1 << 50;

const STORAGE: &str = "/apis/storage.k8s.io/v1";

pub async fn measure(objects: &Objects, watched: &Watched) -> Result<Measured, KubeError> {
    let server = &objects.server;
    let kubernetes = version(objects).await?;
    let known = objects.kinds.known(server.client(), KINDS, server.timeout()).await?;
    let listed = server.list(As::Agent, "/api/v1/nodes", None).await?;
    let nodes: Vec<nodes::Node> = listed.iter().map(nodes::read).collect();
    watched.nodes(&nodes);

    let ours: BTreeSet<String> = watched.ours().iter().map(ToString::to_string).collect();
    let classes = server.list(As::Agent, &format!("{STORAGE}/storageclasses"), None).await?;
    let ingress = server.list(As::Agent, "/apis/networking.k8s.io/v1/ingressclasses", None).await?;
    let storage = storage(objects, &classes, &ours).await?;

    // Pods on nodes that do not accept workloads do not use capacity of the other nodes.
    let counts = |name: &str| nodes.iter().any(|node| node.open && node.name == name);
    let foreign = match watched.foreign(counts) {
        Some(foreign) => foreign,
        None => foreign_pods(objects, &ours, counts).await?,
    };
    let open = nodes.iter().filter(|node| node.open);
    let allocatable = open.fold(Amounts::default(), |sum, node| sum.plus(&node.allocatable));

    let (ready, impairment) = nodes::judge(&nodes);
    let impairment = [watched.stranded(), impairment, objects.unread.told(&known)]
        .into_iter()
        .filter(|text| !text.is_empty())
        .collect::<Vec<_>>();
    let impairment: String = impairment.join("; ").chars().take(500).collect();

    let mut usable = usable_kinds(objects, &known).await;
    usable.extend(snapshot_kinds(objects, &known, &classes).await);

    let observation = Observation {
        measured: 0,
        kubernetes,
        kinds: usable,
        storage_classes: names(&classes),
        ingress_classes: names(&ingress),
        allocatable: Amounts { storage_bytes: storage.all, ..allocatable },
        foreign: Amounts { storage_bytes: storage.foreign, ..foreign },
        ready,
        impairment,
    };
    Ok(Measured { observation, scopes: kinds::scopes(&known) })
}

async fn usable_kinds(objects: &Objects, known: &kinds::KindTable) -> BTreeSet<ApiKind> {
    let mut usable: BTreeSet<ApiKind> = known.keys().cloned().collect();

    // CloudNativePG 1.27 has this kind, but not the field that turns it on.
    let required = Postgres::required_kind();
    if usable.contains(&required) && objects.operator.is_outdated(&objects.server).await {
        usable.remove(&required);
    }
    usable
}

/// Returns an [`Observation::snapshot_kind`] for each storage class that has snapshots.
async fn snapshot_kinds(
    objects: &Objects,
    known: &kinds::KindTable,
    storage_classes: &[Value],
) -> Vec<ApiKind> {
    let Some(kind) = known.get(&snapshot_class_kind()) else { return Vec::new() };
    let path = kind.path(None);
    let listed =
        tokio::time::timeout(EXTENSION_TIMEOUT, objects.server.list(As::Agent, &path, None));
    let read = match listed.await {
        Ok(read) => read.map_err(|error| error.to_string()),
        Err(timeout) => Err(timeout.to_string()),
    };
    let snapshot_classes = last_known(&objects.snapshot_classes, read);

    let usable = storage_classes
        .iter()
        .filter(|class| SnapshotClasses::of(class, storage_classes, &snapshot_classes).is_some());
    let names = usable.filter_map(|class| class["metadata"]["name"].as_str());
    names.map(Observation::snapshot_kind).collect()
}

/// Returns the snapshot classes that were just read, or after a failure the earlier ones. A failed
/// read must not make the cluster unfit for any workload.
fn last_known(known: &Mutex<Vec<Value>>, read: Result<Vec<Value>, String>) -> Vec<Value> {
    let mut known = known.lock().unwrap_or_else(PoisonError::into_inner);
    match read {
        Ok(classes) => *known = classes,
        Err(error) => {
            tracing::warn!(%error, "cannot read the snapshot classes; using the last known ones")
        }
    }
    known.clone()
}

fn names(objects: &[Value]) -> BTreeSet<String> {
    objects
        .iter()
        .filter_map(|object| object["metadata"]["name"].as_str())
        .map(str::to_owned)
        .collect()
}

async fn version(objects: &Objects) -> Result<KubernetesVersion, KubeError> {
    let what = "reading the Kubernetes version";
    let request = Request::get("/version").body(Vec::new());
    let request = built(what, request.map_err(kube::core::request::Error::BuildRequest))?;
    let answer: Value = objects.server.call(As::Agent, what, request).await?;
    // Some distributions report versions such as `35+`.
    let number = |field: &str| {
        let text = answer[field].as_str().unwrap_or_default();
        text.trim_end_matches(|c: char| !c.is_ascii_digit()).parse::<u16>().ok()
    };
    match (number("major"), number("minor")) {
        (Some(major), Some(minor)) => Ok(KubernetesVersion { major, minor }),
        _ => Err(KubeError::Answer {
            what: what.to_owned(),
            why: format!("it contains no version: {answer}"),
        }),
    }
}

async fn foreign_pods(
    objects: &Objects,
    ours: &BTreeSet<String>,
    counts: impl Fn(&str) -> bool,
) -> Result<Amounts, KubeError> {
    let pods = objects.server.list(As::Agent, "/api/v1/pods", None).await?;
    let live = pods.iter().filter(|pod| {
        let is_ours =
            pod["metadata"]["namespace"].as_str().is_some_and(|namespace| ours.contains(namespace));
        let counts = pod["spec"]["nodeName"].as_str().is_none_or(&counts);
        !is_ours
            && counts
            && pod["status"]["phase"] != "Succeeded"
            && pod["status"]["phase"] != "Failed"
    });
    let none = Amounts::default();
    Ok(live.fold(Amounts::default(), |sum, pod| sum.plus(&requests::of_pod(&pod["spec"], &none))))
}

struct Storage {
    all: u64,
    foreign: u64,
}

/// Returns the size of all volumes plus the free capacity that drivers publish. If a driver does
/// not publish one, the free capacity is [`UNPUBLISHED`].
async fn storage(
    objects: &Objects,
    classes: &[Value],
    ours: &BTreeSet<String>,
) -> Result<Storage, KubeError> {
    let bytes = |quantity: &Value| Quantity::of(quantity).map_or(0, Quantity::whole);
    let left =
        objects.server.list(As::Agent, &format!("{STORAGE}/csistoragecapacities"), None).await?;
    let published: BTreeSet<&str> =
        left.iter().filter_map(|one| one["storageClassName"].as_str()).collect();
    let silent = names(classes).iter().any(|class| !published.contains(class.as_str()));
    let free = if silent {
        UNPUBLISHED
    } else {
        left.iter().fold(0u64, |sum, one| sum.saturating_add(bytes(&one["capacity"])))
    };

    let (mut all, mut foreign) = (free, 0u64);
    for volume in objects.server.list(As::Agent, "/api/v1/persistentvolumes", None).await? {
        let size = bytes(&volume["spec"]["capacity"]["storage"]);
        all = all.saturating_add(size);
        let namespace = volume["spec"]["claimRef"]["namespace"].as_str();
        if namespace.is_some_and(|namespace| !ours.contains(namespace)) {
            foreign = foreign.saturating_add(size);
        }
    }

    Ok(Storage { all, foreign })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_read_keeps_the_snapshot_classes() {
        let (known, classes) = (Mutex::default(), vec![Value::from("fast")]);
        assert_eq!(last_known(&known, Ok(classes.clone())), classes);
        assert_eq!(last_known(&known, Err("timeout".to_owned())), classes);
        assert!(last_known(&known, Ok(Vec::new())).is_empty());
    }
}
