//! Applies, deletes and lists objects.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::{StreamExt as _, TryStreamExt as _};
use kube::api::{DeleteParams, Patch, PatchParams, Preconditions, PropagationPolicy};
use serde_json::Value;
use tokio::time::Instant;
use verbund_agent_core::{
    Deletion, Object, ObjectKey, ObservedObject, Origin, Scope, TryOutcome, names,
};
use verbund_model::WorkloadName;
use verbund_model::resource::ApiKind;

use crate::api::{As, Server, built};
use crate::applied::{self, Applied};
use crate::error::KubeError;
use crate::kinds::{Kind, KindTable, Kinds};
use crate::operator::Operator;
use crate::unread::Unread;

/// Interval of complete searches for objects of a workload. Other searches only look at kinds where
/// some were found.
const SWEEP: Duration = Duration::from_secs(600);
/// With many workloads, the interval is this time for each of them. A search lists about a hundred
/// kinds.
const SWEEP_SHARE: Duration = Duration::from_secs(30);
/// Maximum age of the known kinds during a search.
const KINDS: Duration = Duration::from_secs(60);
pub const MAX_PARALLEL: usize = 8;

/// The time limit for reading objects of a kind that Kubernetes itself does not serve.
pub const EXTENSION_TIMEOUT: Duration = Duration::from_secs(3);

/// Kinds that are not searched. Events and nodes never belong to a workload, and namespaces are
/// read separately.
const SKIPPED: [(&str, &str); 4] =
    [("", "Event"), ("events.k8s.io", "Event"), ("", "Namespace"), ("", "Node")];

/// The kinds in which objects of a workload were found, and the time of the last complete search.
#[derive(Default)]
struct Trace {
    kinds: BTreeSet<ApiKind>,
    swept: Option<Instant>,
}

/// The objects of a workload, and the kinds that could not be read.
#[derive(Default)]
pub struct ObservedObjects {
    pub objects: BTreeMap<ObjectKey, ObservedObject>,
    pub foreign: BTreeMap<ObjectKey, Arc<Value>>,
    pub unread: BTreeMap<ApiKind, String>,
}

pub struct Objects {
    pub server: Server,
    pub kinds: Kinds,
    pub operator: Operator,
    pub applied: Applied,
    pub unread: Unread,
    /// The snapshot classes of the last successful read.
    pub snapshot_classes: Mutex<Vec<Value>>,
    namespaced: Mutex<HashMap<WorkloadName, Trace>>,
    /// The same for cluster-scoped kinds. It applies to all workloads together.
    cluster: Mutex<Trace>,
}

impl Objects {
    pub fn new(server: Server) -> Self {
        let (kinds, applied, unread) = (Kinds::default(), Applied::default(), Unread::default());
        let operator = Operator::default();
        Self {
            server,
            kinds,
            operator,
            applied,
            unread,
            snapshot_classes: Mutex::default(),
            namespaced: Mutex::default(),
            cluster: Mutex::default(),
        }
    }

    pub async fn kind(&self, kind: &ApiKind) -> Result<Kind, KubeError> {
        self.kinds.find(self.server.client(), kind, self.server.timeout()).await
    }

    async fn known(&self) -> Result<Arc<KindTable>, KubeError> {
        self.kinds.known(self.server.client(), KINDS, self.server.timeout()).await
    }

    pub async fn apply(&self, workload: &WorkloadName, object: &Object) -> Result<(), KubeError> {
        let (kind, path) = self.place(workload, object).await?;
        let who = rights(workload, object, kind.scope);
        let live = if object.yields.is_empty() {
            None
        } else {
            self.server.get(who, &path, &object.key.name).await?
        };
        let params = PatchParams::apply(names::FIELD_MANAGER).force();
        let answer = self.patch(who, &path, object, live.as_ref(), &params).await?;
        if let Some(patch) = applied::without_former_managers(&answer) {
            let what = format!("taking over {}", object.key);
            let request = kube::core::Request::new(&path);
            let request =
                request.patch(&object.key.name, &PatchParams::default(), &Patch::Merge(&patch));
            self.server.call::<Value>(who, &what, built(&what, request)?).await?;
        }

        self.applied.note(&object.key, &answer);
        if object.origin == Origin::Base && object.key.kind.kind == "ServiceAccount" {
            self.server.bind(workload).await?;
        }
        self.remember(workload, &object.key.kind, kind.scope);
        Ok(())
    }

    /// Returns the result that applying one object would have.
    pub async fn dry_run(
        &self,
        workload: &WorkloadName,
        object: &Object,
    ) -> Result<TryOutcome, KubeError> {
        let (kind, path) = self.place(workload, object).await?;
        let who = rights(workload, object, kind.scope);
        let live = self.server.get(who, &path, &object.key.name).await?;
        let params = PatchParams::apply(names::FIELD_MANAGER).force().dry_run();
        let answer = match self.patch(who, &path, object, live.as_ref(), &params).await {
            Err(KubeError::Refused { message, .. }) => {
                return Ok(TryOutcome::Refused { reason: message });
            }
            answer => answer?,
        };
        // A dry run does not change the version, so compare the contents.
        let content = |mut object: Value| {
            object["metadata"]["managedFields"].take();
            object
        };
        let Some(live) = live else { return Ok(TryOutcome::Created) };
        Ok(if content(live) == content(answer) {
            TryOutcome::Unchanged
        } else {
            TryOutcome::Changed
        })
    }

    /// Returns the kind of an object and the path of its list. Fails if the workload may not write
    /// the object.
    async fn place(
        &self,
        workload: &WorkloadName,
        object: &Object,
    ) -> Result<(Kind, String), KubeError> {
        let kind = self.kind(&object.key.kind).await?;
        confine(workload, &object.key, kind.scope)?;
        let path = kind.path(object.key.namespace.as_deref());
        if object.key.is_namespace() {
            self.refuse_foreign_namespace(workload, object, &path).await?;
        }
        Ok((kind, path))
    }

    async fn patch(
        &self,
        who: As<'_>,
        path: &str,
        object: &Object,
        live: Option<&Value>,
        params: &PatchParams,
    ) -> Result<Value, KubeError> {
        let mut body = match live.filter(|_| !object.yields.is_empty()) {
            Some(live) => object.over(live, |field| Applied::is_own(live, field)),
            None => object.body.clone(),
        };
        if let Some(version) = &object.expect {
            body["metadata"]["resourceVersion"] = version.as_str().into();
        }
        let what = format!("applying {}", object.key);
        let request =
            kube::core::Request::new(path).patch(&object.key.name, params, &Patch::Apply(&body));
        self.server.call(who, &what, built(&what, request)?).await
    }

    async fn refuse_foreign_namespace(
        &self,
        workload: &WorkloadName,
        object: &Object,
        path: &str,
    ) -> Result<(), KubeError> {
        let there = self.server.get(As::Agent, path, &object.key.name).await?;
        match there {
            Some(there) if !owned_by(&there, workload) => Err(KubeError::NotOurs {
                object: object.key.to_string(),
                workload: workload.clone(),
            }),
            _ => Ok(()),
        }
    }

    /// Deletes one object of the workload. `with` determines the handling of its dependents.
    pub async fn delete(
        &self,
        workload: &WorkloadName,
        deletion: &Deletion,
        with: PropagationPolicy,
    ) -> Result<(), KubeError> {
        let key = deletion.key();
        let kind = match self.kind(&key.kind).await {
            // The API server has deleted all objects together with their definition.
            Err(KubeError::UnknownKind { .. }) => return Ok(()),
            kind => kind?,
        };
        confine(workload, key, kind.scope)?;
        let path = kind.path(key.namespace.as_deref());
        let own = kind.scope == Scope::Cluster || is_base(key);
        let who = if own { As::Agent } else { As::Workload(workload) };

        let Some(live) = self.server.get(who, &path, &key.name).await? else { return Ok(()) };
        if !owned_by(&live, workload) && !deletion.may_lack_label() {
            return Err(KubeError::NotOurs { object: key.to_string(), workload: workload.clone() });
        }
        if !live["metadata"]["deletionTimestamp"].is_null() {
            return Ok(());
        }

        let text = |field: &str| live["metadata"][field].as_str().map(str::to_owned);
        // Delete exactly the object whose label was read, and not one that was taken over or
        // replaced in the meantime.
        let preconditions =
            Some(Preconditions { uid: text("uid"), resource_version: text("resourceVersion") });
        let params = DeleteParams {
            preconditions,
            propagation_policy: Some(with),
            ..DeleteParams::default()
        };

        self.applied.forget(key);
        let what = format!("removing {key}");
        let request = kube::core::Request::new(path).delete(&key.name, &params);
        match self.server.call::<Value>(who, &what, built(&what, request)?).await {
            Ok(_) => Ok(()),
            Err(error) if error.is_missing() => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Returns all objects with the owner's label of this workload: those in its namespace (if it
    /// has one), and cluster-scoped ones. Also returns wanted objects that exist without the label.
    pub async fn of(
        &self,
        workload: &WorkloadName,
        wanted: &BTreeSet<ObjectKey>,
        has_namespace: bool,
    ) -> Result<ObservedObjects, KubeError> {
        let known = self.known().await?;

        let mut lists = Vec::new();
        let sweeps = has_namespace && self.sweeps(workload, wanted);
        for (kind, found) in
            known.iter().filter(|(kind, found)| found.listable && found.preferred && !skipped(kind))
        {
            let wants = wanted.iter().any(|key| same_kind(&key.kind, kind));
            let looks = match found.scope {
                Scope::Namespaced => {
                    has_namespace && (sweeps || wants || self.traced(workload, kind))
                }
                Scope::Cluster => {
                    wants || self.lock_cluster().kinds.iter().any(|traced| same_kind(traced, kind))
                }
            };
            if looks {
                lists.push(async move {
                    let objects = self.reading(kind, self.list(workload, kind, found)).await?;
                    Ok::<_, KubeError>((kind.clone(), objects))
                });
            }
        }
        let lists: Vec<(ApiKind, Result<_, String>)> =
            futures::stream::iter(lists).buffer_unordered(MAX_PARALLEL).try_collect().await?;

        let mut found = ObservedObjects::default();
        for (kind, read) in lists {
            match read {
                Ok(objects) => found.objects.extend::<Vec<_>>(objects),
                Err(why) => drop(found.unread.insert(kind, why)),
            }
        }

        // Otherwise objects of a kind that could not be read would look absent until the next sweep.
        for kind in found.unread.keys().filter(|_| sweeps) {
            self.remember(workload, kind, Scope::Namespaced);
        }
        for key in found.objects.keys().filter(|key| key.namespace.is_some()) {
            self.remember(workload, &key.kind, Scope::Namespaced);
        }
        if sweeps {
            self.lock_namespaced().entry(workload.clone()).or_default().swept =
                Some(Instant::now());
        }

        self.add_foreign(workload, wanted, &known, has_namespace, &mut found).await?;
        Ok(found)
    }

    /// Reads objects of a kind. If only this kind cannot be read, the inner result is an error.
    async fn reading<T>(
        &self,
        kind: &ApiKind,
        read: impl Future<Output = Result<T, KubeError>>,
    ) -> Result<Result<T, String>, KubeError> {
        if Unread::is_own(kind) {
            return read.await.map(Ok);
        }
        if let Some(why) = self.unread.why(kind) {
            return Ok(Err(why));
        }
        let read = match tokio::time::timeout(EXTENSION_TIMEOUT, read).await {
            Ok(read) => read.map_err(|error| error.to_string()),
            Err(_) => Err(format!("no answer within {} s", EXTENSION_TIMEOUT.as_secs())),
        };
        self.unread.note(kind, read.as_ref().err().map(String::as_str));
        Ok(read)
    }

    async fn list(
        &self,
        workload: &WorkloadName,
        kind: &ApiKind,
        found: &Kind,
    ) -> Result<Vec<(ObjectKey, ObservedObject)>, KubeError> {
        let namespace = (found.scope == Scope::Namespaced).then_some(workload.as_str());
        let path = found.path(namespace);
        let who = if namespace.is_some() { As::Workload(workload) } else { As::Agent };
        let label = format!("{}={workload}", names::WORKLOAD);
        let items = match self.server.list(who, &path, Some(&label)).await {
            // The kind has just been removed, or cannot be listed after all.
            Err(KubeError::Refused { code: 404 | 405, .. }) => Vec::new(),
            // If the operator has not given the agent rights for a cluster-scoped kind, the agent
            // has no objects of that kind.
            Err(error) if namespace.is_none() && error.lacks_right() => Vec::new(),
            items => items?,
        };
        Ok(items.into_iter().filter_map(|item| self.observed(kind, item)).collect())
    }

    /// Converts an item of a list, where the API server omits the kind.
    fn observed(&self, kind: &ApiKind, mut item: Value) -> Option<(ObjectKey, ObservedObject)> {
        let metadata = &item["metadata"];
        let key = ObjectKey {
            kind: kind.clone(),
            namespace: metadata["namespace"].as_str().map(str::to_owned),
            name: metadata["name"].as_str()?.to_owned(),
        };
        item["apiVersion"] = key.api_version().into();
        item["kind"] = kind.kind.as_str().into();
        let since = self.applied.since(&key, &item);
        Some((key, ObservedObject { live: Arc::new(item), since }))
    }

    /// Adds wanted objects that exist, but do not belong to the workload.
    async fn add_foreign(
        &self,
        workload: &WorkloadName,
        wanted: &BTreeSet<ObjectKey>,
        known: &KindTable,
        has_namespace: bool,
        found: &mut ObservedObjects,
    ) -> Result<(), KubeError> {
        let is_ours =
            |key: &ObjectKey| found.objects.keys().any(|other| other.identity() == key.identity());
        let mut looks = Vec::new();
        for key in wanted.iter().filter(|key| !is_ours(key) && !key.is_namespace()) {
            let Some(kind) = known.get(&key.kind) else { continue };
            let inside = key.namespace.as_deref() == Some(workload.as_str()) && has_namespace;
            if inside || kind.scope == Scope::Cluster {
                let look = self.look(workload, key, kind.path(key.namespace.as_deref()));
                looks.push(async move {
                    Ok::<_, KubeError>((key, self.reading(&key.kind, look).await?))
                });
            }
        }

        let read: Vec<_> =
            futures::stream::iter(looks).buffer_unordered(MAX_PARALLEL).try_collect().await?;
        for (key, read) in read {
            match read {
                // An object that got the label after the list was read is not foreign.
                Ok(Some(live)) if !owned_by(&live, workload) => {
                    drop(found.foreign.insert(key.clone(), live))
                }
                Ok(_) => {}
                Err(why) => drop(found.unread.insert(key.kind.clone(), why)),
            }
        }

        Ok(())
    }

    /// Returns one object, even if it does not belong to the workload.
    async fn look(
        &self,
        workload: &WorkloadName,
        key: &ObjectKey,
        path: String,
    ) -> Result<Option<Arc<Value>>, KubeError> {
        let who = if key.namespace.is_some() { As::Workload(workload) } else { As::Agent };
        match self.server.get(who, &path, &key.name).await {
            // If the agent may not even read a cluster-scoped object, it cannot apply it either,
            // and gets an error later.
            Err(error) if error.lacks_right() && key.namespace.is_none() => Ok(None),
            found => Ok(found?.map(Arc::new)),
        }
    }

    /// Returns the workloads that have cluster-scoped objects in this cluster.
    pub async fn with_cluster_objects(&self) -> Result<BTreeSet<WorkloadName>, KubeError> {
        let known = self.known().await?;
        let sweeps = is_due(self.lock_cluster().swept, SWEEP);
        let traced = self.lock_cluster().kinds.clone();

        let mut lists = Vec::new();
        for (kind, found) in known.iter() {
            let is_traced = traced.iter().any(|other| same_kind(other, kind));
            let holds = found.scope == Scope::Cluster
                && found.listable
                && found.preferred
                && !skipped(kind);
            if holds && (sweeps || is_traced) {
                lists.push(async move {
                    let items = self.reading(kind, self.of_all(found.path(None))).await?;
                    Ok::<_, KubeError>((kind.clone(), items.unwrap_or_default()))
                });
            }
        }
        let found: Vec<(ApiKind, Vec<Value>)> =
            futures::stream::iter(lists).buffer_unordered(MAX_PARALLEL).try_collect().await?;

        let mut trace = self.lock_cluster();
        trace.kinds.extend(
            found.iter().filter(|(_, items)| !items.is_empty()).map(|(kind, _)| kind.clone()),
        );
        if sweeps {
            trace.swept = Some(Instant::now());
        }

        let labels = found.iter().flat_map(|(_, items)| items).filter_map(|item| label(item));
        Ok(labels.filter_map(|name| WorkloadName::new(name).ok()).collect())
    }

    /// Returns the cluster-scoped objects of a kind that belong to any workload.
    async fn of_all(&self, path: String) -> Result<Vec<Value>, KubeError> {
        match self.server.list(As::Agent, &path, Some(names::WORKLOAD)).await {
            Err(error) if error.lacks_right() => Ok(Vec::new()),
            Err(KubeError::Refused { code: 404 | 405, .. }) => Ok(Vec::new()),
            found => found,
        }
    }

    fn remember(&self, workload: &WorkloadName, kind: &ApiKind, scope: Scope) {
        let kind = kind.clone();
        match scope {
            Scope::Namespaced => {
                self.lock_namespaced().entry(workload.clone()).or_default().kinds.insert(kind)
            }
            Scope::Cluster => self.lock_cluster().kinds.insert(kind),
        };
    }

    fn traced(&self, workload: &WorkloadName, kind: &ApiKind) -> bool {
        let traces = self.lock_namespaced();
        traces
            .get(workload)
            .is_some_and(|trace| trace.kinds.iter().any(|other| same_kind(other, kind)))
    }

    fn sweeps(&self, workload: &WorkloadName, wanted: &BTreeSet<ObjectKey>) -> bool {
        let traces = self.lock_namespaced();
        // A namespace without wanted objects is deleted if it looks empty (I20).
        let sharing = if wanted.is_empty() { 1 } else { traces.len() };
        let interval = SWEEP.max(SWEEP_SHARE * u32::try_from(sharing).unwrap_or(u32::MAX));
        is_due(traces.get(workload).and_then(|trace| trace.swept), interval)
    }

    /// Forgets data that is only needed while a workload has a namespace.
    pub fn forget(&self, workload: &WorkloadName) {
        self.applied.forget_namespace(workload);
        self.lock_namespaced().remove(workload);
    }

    fn lock_namespaced(&self) -> MutexGuard<'_, HashMap<WorkloadName, Trace>> {
        self.namespaced.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn lock_cluster(&self) -> MutexGuard<'_, Trace> {
        self.cluster.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the rights with which an object is written.
const fn rights<'a>(workload: &'a WorkloadName, object: &Object, scope: Scope) -> As<'a> {
    match (object.origin, scope) {
        (Origin::Manifest, Scope::Namespaced) => As::Workload(workload),
        // Cluster-scoped objects are applied with the agent's rights, to which its operator adds
        // each kind.
        (Origin::Base, _) | (Origin::Manifest, Scope::Cluster) => As::Agent,
    }
}

fn is_due(swept: Option<Instant>, interval: Duration) -> bool {
    swept.is_none_or(|at| at.elapsed() >= interval)
}

/// Compares group and kind only, because all versions show the same objects.
fn same_kind(one: &ApiKind, other: &ApiKind) -> bool {
    one.group == other.group && one.kind == other.kind
}

fn skipped(kind: &ApiKind) -> bool {
    SKIPPED.contains(&(kind.group.as_str(), kind.kind.as_str()))
}

/// Returns true for the objects that every namespace has, which are the agent's own.
fn is_base(key: &ObjectKey) -> bool {
    let named = [
        names::QUOTA,
        names::DEFAULT_DENY,
        names::BASE_EGRESS,
        names::SERVICE_ACCOUNT,
        names::EPOCH_CONFIG,
    ];
    key.is_namespace() || named.contains(&key.name.as_str())
}

fn label(live: &Value) -> Option<&str> {
    live["metadata"]["labels"][names::WORKLOAD].as_str()
}

/// Returns true if an object has the owner's label of this workload.
pub fn owned_by(live: &Value, workload: &WorkloadName) -> bool {
    label(live) == Some(workload.as_str())
}

/// Checks that an object is in the namespace of its workload, and has the scope that the cluster
/// reports for its kind.
fn confine(workload: &WorkloadName, key: &ObjectKey, scope: Scope) -> Result<(), KubeError> {
    let object = key.to_string();
    match (scope, key.namespace.as_deref()) {
        (Scope::Namespaced, None) => Err(KubeError::Scope { object, namespaced: true }),
        (Scope::Cluster, Some(_)) => Err(KubeError::Scope { object, namespaced: false }),
        (Scope::Namespaced, Some(namespace)) if namespace != workload.as_str() => {
            Err(KubeError::Outside { object, workload: workload.clone() })
        }
        (Scope::Cluster, None) if key.is_namespace() && key.name != workload.as_str() => {
            Err(KubeError::Outside { object, workload: workload.clone() })
        }
        _ => Ok(()),
    }
}
