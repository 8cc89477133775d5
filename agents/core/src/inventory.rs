//! What a copy runs: its objects, each with its pods. Contains names and states, but no content of
//! an object and nothing that a container wrote.

mod pod;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use verbund_model::resource::ApiKind;

pub use self::pod::{ContainerExit, LiveContainer, LivePod};
use crate::observed::ObservedCopy;
use crate::own_objects::OwnObjects;
use crate::pods;
use crate::readiness::{self, Readiness};

const MAX_OBJECTS: usize = 500;
/// Maximum number of pods of one object.
const MAX_PODS: usize = 50;
/// Maximum number of characters of a text from the cluster.
const MAX_TEXT: usize = 400;
/// Maximum number of owners above a pod. References may form a cycle.
const MAX_OWNERS: usize = 4;

/// The state of an object, a pod or a container.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "LiveHealth")]
pub enum Health {
    /// It has failed, or cannot start.
    Failed,
    /// It is starting or stopping, or is not ready.
    Waiting,
    /// It is ready.
    Ready,
    /// It has ended successfully.
    Done,
}

/// How many replicas or containers are ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ReadyCount {
    /// Number of those that are ready.
    pub ready: u64,
    /// Number of those that should be ready.
    pub wanted: u64,
}

/// The objects and pods of a workload in one cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Inventory {
    /// The objects, those with problems first.
    pub objects: Vec<LiveObject>,
    /// Number of objects and pods that were left out to limit the size.
    pub omitted: u64,
    /// Kinds whose objects the agent could not read.
    pub unread: Vec<String>,
}

/// An object of the manifests, or another owner of pods in the workload's namespace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LiveObject {
    /// Kind of the object. A pod without an owner has the kind `Pod`, and is its own only pod.
    pub kind: String,
    /// Name of the object.
    pub name: String,
    /// State of the object.
    pub health: Health,
    /// Reason why it is not ready. May be empty.
    pub message: String,
    /// Its replicas. `null` if its kind has none.
    pub replicas: Option<ReadyCount>,
    /// The images of its pod template.
    pub images: Vec<String>,
    /// The pods that it controls, also through ReplicaSets and Jobs. Those with problems come first.
    pub pods: Vec<LivePod>,
}

/// The kind and the name of an object.
type Name = (String, String);

impl Inventory {
    /// Assigns each pod of the workload's namespace to its owner. `pods` has their whole bodies.
    #[must_use]
    pub fn of(workload: &str, observed: &ObservedCopy, pods: &[Value]) -> Self {
        let own = OwnObjects::of(workload, observed);
        let mut objects: Vec<LiveObject> = (own.of_manifests())
            .filter(|(key, _)| key.kind.kind != "Pod")
            .map(|(key, there)| LiveObject::of(&key.kind, &key.name, &there.live))
            .collect();

        let mut owned: BTreeMap<Name, Vec<LivePod>> = BTreeMap::new();
        for body in pods {
            owned.entry(owner(body, &objects, observed)).or_default().push(LivePod::of(body));
        }
        for object in &mut objects {
            let name = (object.kind.clone(), object.name.clone());
            object.pods = owned.remove(&name).unwrap_or_default();
        }
        objects.extend(owned.into_iter().map(|(name, pods)| LiveObject::around(name, pods)));

        for object in &mut objects {
            object.pods.sort_by_cached_key(|pod| (pod.health, pod.name.clone()));
        }
        objects.sort_by_cached_key(|object| {
            let is_passive = object.pods.is_empty() && object.images.is_empty();
            (
                object.worst().min(Health::Ready),
                is_passive,
                object.kind.clone(),
                object.name.clone(),
            )
        });

        let unread = observed.unread.keys().map(|kind| kind.kind.clone()).collect();
        let mut inventory = Self { objects, omitted: 0, unread };
        inventory.limit(MAX_OBJECTS, MAX_PODS);
        inventory
    }

    /// Leaves out about half. What has problems stays longest.
    pub(crate) fn halve(&mut self) {
        match self.objects.iter().map(|object| object.pods.len()).max() {
            Some(most @ 2..) => self.limit(MAX_OBJECTS, most / 2),
            _ => self.limit(self.objects.len() / 2, MAX_PODS),
        }
    }

    fn limit(&mut self, objects: usize, pods: usize) {
        let count =
            |all: &[LiveObject]| all.iter().map(|one| 1 + one.pods.len() as u64).sum::<u64>();
        let before = count(&self.objects);

        self.objects.truncate(objects);
        self.objects.iter_mut().for_each(|object| object.pods.truncate(pods));
        self.omitted = self.omitted.saturating_add(before - count(&self.objects));
    }
}

impl LiveObject {
    fn of(kind: &ApiKind, name: &str, live: &Value) -> Self {
        let (health, message) = match readiness::of(kind, live) {
            Readiness::Ready if readiness::is_complete(live) => (Health::Done, String::new()),
            Readiness::Ready => (Health::Ready, String::new()),
            Readiness::Waiting(reason) => (Health::Waiting, short(&reason)),
            Readiness::Failed(reason) => (Health::Failed, short(&reason)),
        };

        let containers = pods::template(kind, live).map(|pod| &pod["spec"]["containers"]);
        let images = containers.into_iter().flat_map(items).map(|one| text(&one["image"]));
        Self {
            kind: kind.kind.clone(),
            name: name.to_owned(),
            health,
            message,
            replicas: replicas(kind, live),
            images: images.collect(),
            pods: Vec::new(),
        }
    }

    /// Returns an owner of which only the pods are known.
    fn around((kind, name): Name, pods: Vec<LivePod>) -> Self {
        let health = pods.iter().map(|pod| pod.health).min().unwrap_or(Health::Ready);
        Self {
            kind,
            name,
            health,
            message: String::new(),
            replicas: None,
            images: Vec::new(),
            pods,
        }
    }

    /// Returns the worst state of the object and its pods.
    #[must_use]
    pub fn worst(&self) -> Health {
        self.pods.iter().map(|pod| pod.health).fold(self.health, Health::min)
    }
}

fn replicas(kind: &ApiKind, live: &Value) -> Option<ReadyCount> {
    let status = |field: &str| live["status"][field].as_u64().unwrap_or(0);
    match (kind.group.as_str(), kind.kind.as_str()) {
        ("apps", "DaemonSet") => Some(ReadyCount {
            ready: status("numberAvailable"),
            wanted: status("desiredNumberScheduled"),
        }),
        ("apps", "Deployment" | "StatefulSet" | "ReplicaSet") => Some(ReadyCount {
            ready: status("readyReplicas"),
            wanted: live["spec"]["replicas"].as_u64().unwrap_or(1),
        }),
        _ => None,
    }
}

/// Follows the controllers of a pod up to one of `objects`, or as far as they are known.
fn owner(pod: &Value, objects: &[LiveObject], observed: &ObservedCopy) -> Name {
    let is_listed = |(kind, name): &Name| {
        objects.iter().any(|object| object.kind == *kind && object.name == *name)
    };
    let parent = |(kind, name): &Name| {
        let mut all = observed.objects.iter();
        let there = all.find(|(key, _)| key.kind.kind == *kind && key.name == *name);
        there
            .map_or_else(|| by_name(kind, name).filter(is_listed), |(_, one)| controller(&one.live))
    };

    let Some(mut owner) = controller(pod) else {
        return ("Pod".to_owned(), text(&pod["metadata"]["name"]));
    };
    for _ in 0..MAX_OWNERS {
        match parent(&owner).filter(|_| !is_listed(&owner)) {
            Some(parent) => owner = parent,
            None => break,
        }
    }
    owner
}

fn controller(body: &Value) -> Option<Name> {
    let owner =
        items(&body["metadata"]["ownerReferences"]).find(|one| one["controller"] == true)?;
    Some((text(&owner["kind"]), text(&owner["name"])))
}

/// Deployments and CronJobs give what they create their own name with a suffix. That saves reading
/// all ReplicaSets and Jobs.
fn by_name(kind: &str, name: &str) -> Option<Name> {
    let (parent, suffix) = name.rsplit_once('-')?;
    let kind = match kind {
        "ReplicaSet" => "Deployment",
        "Job" if suffix.bytes().all(|byte| byte.is_ascii_digit()) => "CronJob",
        _ => return None,
    };
    Some((kind.to_owned(), parent.to_owned()))
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn text(value: &Value) -> String {
    short(value.as_str().unwrap_or_default())
}

fn short(text: &str) -> String {
    text.trim().chars().take(MAX_TEXT).collect()
}
