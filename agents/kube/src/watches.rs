//! Watches all pods and nodes, and the namespaces of workloads.

mod standings;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::StreamExt as _;
use k8s_openapi::api::core::v1::{self as core_v1, Namespace, Pod};
use kube::core::DynamicObject;
use kube::core::dynamic::ApiResource;
use kube::runtime::WatchStreamExt as _;
use kube::runtime::utils::Backoff;
use kube::runtime::watcher::{self, Event, watcher};
use kube::{Api, Client};
use serde_json::Value;
use verbund_agent_core::{ObservedPod, names, requests};
use verbund_model::WorkloadName;
use verbund_model::resource::Amounts;

use crate::changes::Changes;
use crate::ghosts::Ghosts;
use crate::nodes::{Node, Standing};
use crate::{pods, stranded};

/// The state that the watches have reported.
#[derive(Default)]
pub struct Watched {
    table: Mutex<Table>,
    pub changes: Changes,
}

#[derive(Default)]
struct Table {
    /// Namespaces of workloads, with their fence level.
    ours: BTreeMap<WorkloadName, String>,
    /// The workloads whose namespaces were listed so far, while the namespaces are listed again.
    ours_listed: BTreeSet<WorkloadName>,
    /// Pods by namespace and name.
    pods: BTreeMap<(String, String), WatchedPod>,
    /// The pods that were listed so far, while the pods are listed again.
    listed: Option<BTreeMap<(String, String), WatchedPod>>,
    /// True if the pods were listed at least once.
    complete: bool,
    ghosts: Ghosts,
    /// The uids of pods that count as ended without their kubelet, until they are removed.
    stopped: BTreeSet<String>,
    /// The nodes by name, including retired ones that still have pods. `None` before the first list.
    nodes: Option<BTreeMap<String, Standing>>,
    /// The nodes that were listed so far, while the nodes are listed again.
    nodes_listed: BTreeMap<String, Standing>,
    /// True once measurements report the boot IDs. Until then, as on standby, the watch does.
    is_measured: bool,
}

struct WatchedPod {
    asks: Amounts,
    /// True if the pod uses resources, which is the case until its phase is final.
    live: bool,
    /// The node of the pod. Empty if it has none yet.
    node: String,
    addresses: Vec<IpAddr>,
    /// The last status of the pod, if its workload is exclusive.
    last: Option<Value>,
}

impl Watched {
    /// Returns the requests of pods that do not belong to a workload. Includes pods on nodes that
    /// `counts` selects, and those without a node. Returns `None` before the pods are known.
    pub fn foreign(&self, counts: impl Fn(&str) -> bool) -> Option<Amounts> {
        let table = self.lock();
        let is_foreign = |namespace: &str| {
            WorkloadName::new(namespace).map_or(true, |name| !table.ours.contains_key(&name))
        };
        let pods = table.pods.iter().filter(|((namespace, _), seen)| {
            seen.live && is_foreign(namespace) && (seen.node.is_empty() || counts(&seen.node))
        });
        table.complete.then(|| pods.fold(Amounts::default(), |sum, (_, seen)| sum.plus(&seen.asks)))
    }

    /// Returns the addresses of the pods of all workloads, or `None` before the pods are known.
    pub fn workload_addresses(&self) -> Option<BTreeSet<IpAddr>> {
        let table = self.lock();
        let ours =
            table.pods.iter().filter(|((namespace, _), _)| table.workload(namespace).is_some());
        table.complete.then(|| ours.flat_map(|(_, seen)| &seen.addresses).copied().collect())
    }

    /// Returns pods that vanished from a workload's namespace and may still run.
    pub fn ghosts(&self, workload: &WorkloadName) -> Vec<ObservedPod> {
        let table = self.lock();
        let with_advice = |pod: ObservedPod| {
            let node = pod.node.as_deref().unwrap_or_default();
            let trouble = table.standing(node).advice(node);
            ObservedPod { trouble, ..pod }
        };
        table.ghosts.of(workload.as_str()).into_iter().map(with_advice).collect()
    }

    /// Forgets a workload's vanished pods on a node, because a person has confirmed their end.
    pub fn forget_ghosts(&self, workload: &WorkloadName, node: &str) {
        self.lock().ghosts.forget(workload.as_str(), node);
    }

    /// Records that a pod counts as ended, so that it is not kept when it vanishes.
    pub fn has_stopped(&self, pod: &Value) {
        self.lock().stopped.extend(pod["metadata"]["uid"].as_str().map(str::to_owned));
    }

    /// Records pods that were read without the watch, which may be broken. If a pod has ended, it
    /// did not vanish while it ran, even if the watch never reports its end.
    pub fn read(&self, pods: &[Value]) {
        let mut table = self.lock();
        pods.iter().filter(|pod| pods::has_ended(pod)).for_each(|pod| table.ended(pod));
        pods.iter().for_each(|pod| table.add_last(pod));
    }

    /// Records the current nodes.
    pub fn nodes(&self, nodes: &[Node]) {
        let freed = {
            let mut table = self.lock();
            table.is_measured = true;
            table.ghosts.seen(nodes)
        };
        self.changes
            .mark_all(freed.iter().filter_map(|namespace| WorkloadName::new(namespace).ok()));
    }

    /// Returns the workloads that have a namespace in this cluster.
    pub fn ours(&self) -> Vec<WorkloadName> {
        self.lock().ours.keys().cloned().collect()
    }

    fn lock(&self) -> MutexGuard<'_, Table> {
        self.table.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn pod(&self, event: Event<Value>) {
        let mut table = self.lock();
        let changed = match event {
            Event::Init => {
                table.listed = Some(BTreeMap::new());
                None
            }
            Event::InitApply(pod) => table.list(&pod),
            Event::InitDone => {
                let gone = table.listed_all();
                drop(table);
                self.changes.mark_all(gone);
                return;
            }
            Event::Apply(pod) => table.apply(&pod),
            Event::Delete(pod) => table.remove(&pod),
        };

        drop(table);
        if let Some(workload) = changed {
            self.changes.mark(&workload);
        }
    }

    fn namespace(&self, event: &Event<Value>) {
        let mut table = self.lock();
        let changed = match event {
            Event::Init => {
                table.ours_listed.clear();
                return;
            }
            Event::InitApply(namespace) => {
                table.ours_listed.extend(workload_of(namespace));
                table.apply_namespace(namespace)
            }
            Event::Apply(namespace) => table.apply_namespace(namespace),
            Event::InitDone => table.forget_unlisted(),
            Event::Delete(namespace) => {
                let workload = workload_of(namespace);
                workload.iter().for_each(|workload| drop(table.ours.remove(workload)));
                workload.into_iter().collect()
            }
        };

        drop(table);
        changed.iter().for_each(|workload| self.changes.mark(workload));
    }
}

impl Table {
    fn apply_namespace(&mut self, namespace: &Value) -> Vec<WorkloadName> {
        let Some(workload) = workload_of(namespace) else { return Vec::new() };
        let labels = &namespace["metadata"]["labels"];
        if labels[names::WORKLOAD] == workload.as_str() {
            let fence = labels[names::FENCE].as_str().unwrap_or_default().to_owned();
            self.ours.insert(workload.clone(), fence);
            if let Some(node) = stranded::confirmed_node(namespace) {
                self.confirm(workload.as_str(), node);
            }
        } else {
            self.ours.remove(&workload);
        }
        vec![workload]
    }

    /// Completes a new list of namespaces. Those that were deleted while the watch was broken no
    /// longer belong to workloads.
    fn forget_unlisted(&mut self) -> Vec<WorkloadName> {
        let listed = std::mem::take(&mut self.ours_listed);
        let gone: Vec<WorkloadName> =
            self.ours.keys().filter(|name| !listed.contains(*name)).cloned().collect();
        gone.iter().for_each(|name| drop(self.ours.remove(name)));
        gone
    }

    /// Returns the workload to which a namespace belongs.
    fn workload(&self, namespace: &str) -> Option<WorkloadName> {
        WorkloadName::new(namespace).ok().filter(|name| self.ours.contains_key(name))
    }

    fn seen(pod: &Value) -> Option<((String, String), WatchedPod)> {
        let metadata = &pod["metadata"];
        let key =
            (metadata["namespace"].as_str()?.to_owned(), metadata["name"].as_str()?.to_owned());
        let live = pod["status"]["phase"] != "Succeeded" && pod["status"]["phase"] != "Failed";
        let node = pod["spec"]["nodeName"].as_str().unwrap_or_default().to_owned();
        let asks = requests::of_pod(&pod["spec"], &Amounts::default());
        Some((key, WatchedPod { asks, live, node, addresses: pods::addresses(pod), last: None }))
    }

    /// Adds the pod's last status if the agent must know how the pod ends.
    fn with_last(&self, key: &(String, String), seen: WatchedPod, pod: &Value) -> WatchedPod {
        let exclusive = self.is_exclusive(&key.0);
        WatchedPod { last: exclusive.then(|| slim(pod)), ..seen }
    }

    fn is_exclusive(&self, namespace: &str) -> bool {
        let name = WorkloadName::new(namespace).ok();
        name.and_then(|name| self.ours.get(&name)).is_some_and(|fence| fence != "parallel")
    }

    fn list(&mut self, pod: &Value) -> Option<WorkloadName> {
        let (key, seen) = Self::seen(pod)?;
        let (workload, seen) = (self.workload(&key.0), self.with_last(&key, seen, pod));
        self.listed.get_or_insert_default().insert(key, seen);
        workload
    }

    /// Completes a new list of pods. Pods that are no longer in it have vanished without an event.
    fn listed_all(&mut self) -> Vec<WorkloadName> {
        let new = self.listed.take().unwrap_or_default();
        self.complete = true;
        let before = std::mem::replace(&mut self.pods, new);
        let mut touched = Vec::new();
        for ((namespace, name), seen) in before {
            if self.pods.contains_key(&(namespace.clone(), name)) {
                continue;
            }
            if let Some(last) = &seen.last {
                self.vanished(&namespace, last);
            }
            touched.extend(self.workload(&namespace));
        }
        touched
    }

    fn apply(&mut self, pod: &Value) -> Option<WorkloadName> {
        let (key, seen) = Self::seen(pod)?;
        let (workload, mut seen) = (self.workload(&key.0), self.with_last(&key, seen, pod));
        // A late event must not revive a pod that is known to have ended.
        let before = self.pods.remove(&key).and_then(|before| before.last);
        if let Some(ended) = before.filter(|before| is_same(before, pod) && pods::has_ended(before))
        {
            seen.last = Some(ended);
        }
        self.pods.insert(key, seen);
        workload
    }

    fn ended(&mut self, pod: &Value) {
        let Some((key, _)) = Self::seen(pod) else { return };
        let last = self.pods.get_mut(&key).and_then(|seen| seen.last.as_mut());
        if let Some(last) = last.filter(|last| is_same(last, pod)) {
            *last = slim(pod);
        }
    }

    /// Adds the status of a pod that the watch reported before its namespace.
    fn add_last(&mut self, pod: &Value) {
        let Some((key, _)) = Self::seen(pod).filter(|(key, _)| self.is_exclusive(&key.0)) else {
            return;
        };
        if let Some(seen) = self.pods.get_mut(&key) {
            seen.last.get_or_insert_with(|| slim(pod));
        }
    }

    fn vanished(&mut self, namespace: &str, last: &Value) {
        if !last["metadata"]["uid"].as_str().is_some_and(|uid| self.stopped.remove(uid)) {
            self.ghosts.vanished(namespace, last);
        }
    }

    fn remove(&mut self, pod: &Value) -> Option<WorkloadName> {
        let (key, _) = Self::seen(pod)?;
        self.pods.remove(&key);
        if self.is_exclusive(&key.0) {
            self.vanished(&key.0, pod);
        }
        self.workload(&key.0)
    }
}

/// Returns the workload whose name a namespace has.
fn workload_of(namespace: &Value) -> Option<WorkloadName> {
    WorkloadName::new(namespace["metadata"]["name"].as_str()?).ok()
}

/// Returns true if both objects describe the same pod, and not two pods that had the same name.
fn is_same(one: &Value, other: &Value) -> bool {
    one["metadata"]["uid"] == other["metadata"]["uid"]
}

/// Returns the fields that show how a pod ended.
fn slim(pod: &Value) -> Value {
    let mut slim = Value::Null;
    slim["metadata"]["name"] = pod["metadata"]["name"].clone();
    slim["metadata"]["uid"] = pod["metadata"]["uid"].clone();
    slim["metadata"]["annotations"][names::EPOCH] =
        pod["metadata"]["annotations"][names::EPOCH].clone();
    slim["metadata"]["labels"][names::ROLE] = pod["metadata"]["labels"][names::ROLE].clone();
    slim["metadata"]["labels"][names::FILES] = pod["metadata"]["labels"][names::FILES].clone();
    slim["metadata"]["finalizers"] = pod["metadata"]["finalizers"].clone();
    slim["metadata"]["deletionTimestamp"] = pod["metadata"]["deletionTimestamp"].clone();
    slim["spec"]["nodeName"] = pod["spec"]["nodeName"].clone();
    slim["status"] = pod["status"].clone();
    slim
}

/// Watches all pods. A broken watch resumes at its last version. If that is too old, the pods are
/// listed again. Never returns.
pub async fn pods(client: Client, watched: Arc<Watched>) {
    let kind = ApiResource::erase::<Pod>(&());
    let all = watcher(Api::<DynamicObject>::all_with(client, &kind), watcher::Config::default());
    follow(all, |event| watched.pod(event)).await;
}

/// Watches all nodes, because a taint may be followed at once by the node's deletion. Never returns.
pub async fn nodes(client: Client, watched: Arc<Watched>) {
    let kind = ApiResource::erase::<core_v1::Node>(&());
    let all = watcher(Api::<DynamicObject>::all_with(client, &kind), watcher::Config::default());
    follow(all, |event| watched.node(&event)).await;
}

/// Watches the namespaces of workloads. Never returns.
pub async fn namespaces(client: Client, watched: Arc<Watched>) {
    let kind = ApiResource::erase::<Namespace>(&());
    let config = watcher::Config::default().labels(names::WORKLOAD);
    let all = watcher(Api::<DynamicObject>::all_with(client, &kind), config);
    follow(all, |event| watched.namespace(&event)).await;
}

/// Resumes a broken watch after one second, even if the API server was unreachable for a long time.
/// No other agent works for the cluster, and this one cannot react to changes that it does not see.
/// (The pauses of kube-rs grow to 30 s.)
struct Steady;

impl Iterator for Steady {
    type Item = Duration;

    fn next(&mut self) -> Option<Duration> {
        Some(Duration::from_secs(1))
    }
}

impl Backoff for Steady {
    fn reset(&mut self) {}
}

async fn follow(
    events: impl futures::Stream<Item = watcher::Result<Event<DynamicObject>>> + Send,
    mut take: impl FnMut(Event<Value>),
) {
    let mut events = std::pin::pin!(events.backoff(Steady));
    while let Some(event) = events.next().await {
        let value = |object: DynamicObject| serde_json::to_value(object).unwrap_or_default();
        match event {
            Ok(Event::Init) => take(Event::Init),
            Ok(Event::InitDone) => take(Event::InitDone),
            Ok(Event::InitApply(object)) => take(Event::InitApply(value(object))),
            Ok(Event::Apply(object)) => take(Event::Apply(value(object))),
            Ok(Event::Delete(object)) => take(Event::Delete(value(object))),
            Err(error) => {
                tracing::debug!(
                    error = crate::error::chain(&error),
                    "lost a watch on the API server; resuming it"
                )
            }
        }
    }
}

#[cfg(test)]
mod tests;
