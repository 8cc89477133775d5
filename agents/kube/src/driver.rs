//! The driver for Kubernetes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt as _, TryStreamExt as _};
use kube::Client;
use kube::api::PropagationPolicy;
use serde_json::Value;
use tokio::task::JoinSet;
use verbund_agent_core::postgres::{DatabaseReading, Exposure};
use verbund_agent_core::{
    ClusterEvent, Deletion, Driver, ImageAnswers, ImageQuestion, LogLine, LogQuery, Measured,
    MirrorAnswers, NamespaceState, Object, ObjectKey, ObjectPage, Observed, ObservedCopy,
    ObservedObject, ObservedPod, ObservedVolume, TryOutcome, base, names,
};
use verbund_model::WorkloadName;
use verbund_model::resource::{ApiKind, Millis, Postgres};
use verbund_rules::{Image, Problem, TrustedKey};

use crate::api::{As, Server};
use crate::connect::with_warnings;
use crate::error::KubeError;
use crate::images::{Configurations, Copies, Images};
use crate::objects::{Objects, ObservedObjects, owned_by};
use crate::port::Port;
use crate::primary::Primary;
use crate::registry::{Registries, SiteRegistry};
use crate::watches::{self, Watched};
use crate::{
    database, events, logs, measure, pods, rules, sessions, snapshots, stop, stranded, volumes,
};

#[derive(Clone, Debug)]
pub struct Options {
    /// Limit for one request.
    pub timeout: Duration,
    /// Pause before the first of three retries of a request. Each further pause is three times as
    /// long.
    pub pause: Duration,
    /// The client for image registries. If `None`, no registry is asked.
    pub registries: Option<Arc<Registries>>,
    /// The registry of the cluster's site, to which images are copied.
    pub images_to: Option<SiteRegistry>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            timeout: Duration::from_secs(10),
            pause: Duration::from_millis(100),
            registries: None,
            images_to: None,
        }
    }
}

/// A Kubernetes cluster, as an agent uses it. Dropping it ends its watches.
pub struct KubeDriver {
    objects: Objects,
    watched: Arc<Watched>,
    images: Images<Configurations>,
    mirror: Option<Images<Copies>>,
    registries: Option<Arc<Registries>>,
    site_registry: Option<SiteRegistry>,
    _tasks: JoinSet<()>,
}

impl KubeDriver {
    /// Creates a driver for the API server that `client` reaches (see [`crate::connect`]). Starts
    /// the watches, which retry until the server answers.
    ///
    /// Must be called within a tokio runtime.
    #[must_use]
    pub fn start(client: Client, options: Options) -> Self {
        let watched = Arc::new(Watched::default());
        let mut tasks = JoinSet::new();
        tasks.spawn(watches::namespaces(client.clone(), Arc::clone(&watched)));
        tasks.spawn(watches::pods(client.clone(), Arc::clone(&watched)));
        tasks.spawn(watches::nodes(client.clone(), Arc::clone(&watched)));
        let server = Server::new(client, options.timeout, options.pause);
        let Options { registries, images_to: site_registry, .. } = options;
        let images =
            Images::new(Configurations, server.clone(), Arc::clone(&watched), registries.clone());
        let copies = |to| {
            Images::new(Copies { to }, server.clone(), Arc::clone(&watched), registries.clone())
        };
        let mirror = site_registry.clone().map(copies);
        Self {
            objects: Objects::new(server),
            watched,
            images,
            mirror,
            registries,
            site_registry,
            _tasks: tasks,
        }
    }

    /// Returns the observed state of one workload.
    async fn copy(
        &self,
        workload: &WorkloadName,
        wanted: &BTreeSet<ObjectKey>,
    ) -> Result<(WorkloadName, Arc<ObservedCopy>), KubeError> {
        let namespace = self.namespace(workload).await?;
        // While a namespace is being removed, the agent's rights in it disappear, too.
        let inside = matches!(namespace, NamespaceState::Ours(_));
        if namespace == NamespaceState::Absent {
            self.objects.forget(workload);
        }

        let read = || self.objects.of(workload, wanted, inside);
        let ObservedObjects { objects, foreign, unread } = match read().await {
            // The namespace was handed over, or an agent ended right after it had created it.
            Err(error) if inside && error.lacks_right() => {
                self.objects.apply(workload, &base::role_binding(workload.as_str())).await?;
                read().await?
            }
            read => read?,
        };

        let pods = match &namespace {
            NamespaceState::Foreign => Vec::new(),
            NamespaceState::Absent => {
                stranded::settle(&self.objects.server, &self.watched, workload, None, &[]).await
            }
            NamespaceState::Terminating { .. } => self.pods(workload, None).await?,
            NamespaceState::Ours(ours) => self.pods(workload, Some(&*ours.live)).await?,
        };
        // Fencing must not depend on the claims.
        let claims = if inside { self.claims(workload).await.ok() } else { Some(Vec::new()) };
        let claims = claims.map(|all| all.into_iter().map(Arc::new).collect());

        let observed = ObservedCopy { namespace, objects, pods, foreign, unread, claims };
        Ok((workload.clone(), Arc::new(observed)))
    }

    async fn claims(&self, workload: &WorkloadName) -> Result<Vec<Value>, KubeError> {
        let path = format!("/api/v1/namespaces/{workload}/persistentvolumeclaims");
        self.objects.server.list(As::Workload(workload), &path, None).await
    }

    async fn namespace(&self, workload: &WorkloadName) -> Result<NamespaceState, KubeError> {
        let Some(live) =
            self.objects.server.get(As::Agent, "/api/v1/namespaces", workload.as_str()).await?
        else {
            return Ok(NamespaceState::Absent);
        };
        Ok(if !owned_by(&live, workload) {
            NamespaceState::Foreign
        } else if live["metadata"]["deletionTimestamp"].is_null() {
            let since = self.objects.applied.since(&base::namespace_key(workload.as_str()), &live);
            NamespaceState::Ours(ObservedObject { live: Arc::new(live), since })
        } else {
            NamespaceState::Terminating { waits_for: waits_for(&live) }
        })
    }

    /// Returns the pods of a namespace from the store, and those that have vanished.
    /// Removes the finalizer once a pod's final status is recorded.
    async fn pods(
        &self,
        workload: &WorkloadName,
        namespace: Option<&Value>,
    ) -> Result<Vec<ObservedPod>, KubeError> {
        let listed = self.pod_bodies(workload).await?;
        self.watched.read(&listed);
        for pod in listed.iter().filter(|pod| stop::is_held(pod)) {
            stop::release(&self.objects.server, workload, pod).await?;
        }
        Ok(stranded::settle(&self.objects.server, &self.watched, workload, namespace, &listed)
            .await)
    }

    /// Stops the pods that `which` selects.
    async fn end_pods(
        &self,
        workload: &WorkloadName,
        grace: u32,
        which: impl Fn(&Value) -> bool,
    ) -> Result<(), KubeError> {
        let NamespaceState::Ours(namespace) = self.namespace(workload).await? else {
            return Ok(());
        };

        // Parallel workloads need no receipts, so their pods need no finalizer.
        let confirm = namespace.live["metadata"]["labels"][names::FENCE] != "parallel";
        let listed = self.pod_bodies(workload).await?;

        let seconds = (grace / 1_000).max(1);
        let mut each = Vec::new();
        for pod in listed.iter().filter(|pod| which(pod)) {
            each.push(stop::end(&self.objects.server, workload, pod, seconds, confirm));
        }
        let done: Vec<Result<(), KubeError>> = futures::stream::iter(each)
            .buffer_unordered(crate::objects::MAX_PARALLEL)
            .collect()
            .await;

        // Fail only after all pods were tried.
        done.into_iter().collect()
    }

    async fn port<'a>(
        &'a self,
        workload: &'a WorkloadName,
        data: &'a Postgres,
    ) -> Result<Option<Port<'a>>, KubeError> {
        match self.namespace(workload).await? {
            NamespaceState::Ours(_) => Port::read(&self.objects.server, workload, data).await,
            _ => Ok(None),
        }
    }
}

impl Driver for KubeDriver {
    type Error = KubeError;

    async fn measure(&self) -> Result<Measured, KubeError> {
        measure::measure(&self.objects, &self.watched).await
    }

    async fn present(&self) -> Result<BTreeSet<WorkloadName>, KubeError> {
        let server = &self.objects.server;
        let listed = server.list(As::Agent, "/api/v1/namespaces", Some(names::WORKLOAD)).await?;
        let named = listed.iter().filter_map(|namespace| {
            let workload = WorkloadName::new(namespace["metadata"]["name"].as_str()?).ok()?;
            owned_by(namespace, &workload).then_some(workload)
        });
        let mut present: BTreeSet<WorkloadName> = named.collect();
        present.extend(self.objects.with_cluster_objects().await?);
        Ok(present)
    }

    async fn observe(
        &self,
        wanted: &BTreeMap<WorkloadName, BTreeSet<ObjectKey>>,
    ) -> Result<Observed, KubeError> {
        let mut each = Vec::new();
        for (workload, keys) in wanted {
            each.push(self.copy(workload, keys));
        }
        futures::stream::iter(each).buffer_unordered(4).try_collect().await
    }

    async fn changed(&self) -> BTreeSet<WorkloadName> {
        self.watched.changes.next().await
    }

    async fn apply(&self, workload: &WorkloadName, object: &Object) -> Result<(), KubeError> {
        let completed = snapshots::with_classes(&self.objects.server, workload, object).await?;
        self.objects.apply(workload, completed.as_ref().unwrap_or(object)).await?;
        self.watched.changes.mark(workload);
        Ok(())
    }

    async fn dry_run(
        &self,
        workload: &WorkloadName,
        object: &Object,
    ) -> Result<(TryOutcome, Vec<String>), KubeError> {
        let (outcome, warnings) = with_warnings(self.objects.dry_run(workload, object)).await;
        Ok((outcome?, warnings))
    }

    async fn delete(&self, workload: &WorkloadName, deletion: &Deletion) -> Result<(), KubeError> {
        self.objects.delete(workload, deletion, PropagationPolicy::Background).await?;
        self.watched.changes.mark(workload);
        if deletion.key().is_namespace() {
            self.objects.forget(workload);
        }
        Ok(())
    }

    fn is_fixed(&self, error: &KubeError) -> bool {
        error.is_fixed()
    }

    async fn make_way(
        &self,
        workload: &WorkloadName,
        deletion: &Deletion,
    ) -> Result<(), KubeError> {
        // The next StatefulSet with that name adopts the pods and claims of this one. Other kinds
        // would create new ones.
        let kind = &deletion.key().kind;
        let keeps = (kind.group.as_str(), kind.kind.as_str()) == ("apps", "StatefulSet");
        let with = if keeps { PropagationPolicy::Orphan } else { PropagationPolicy::Background };
        self.objects.delete(workload, deletion, with).await?;
        self.watched.changes.mark(workload);
        Ok(())
    }

    async fn delete_pods(&self, workload: &WorkloadName, grace: u32) -> Result<(), KubeError> {
        self.end_pods(workload, grace, |_| true).await
    }

    async fn restart_pods(
        &self,
        workload: &WorkloadName,
        pods: &BTreeSet<String>,
        grace: u32,
    ) -> Result<(), KubeError> {
        let is_named =
            |pod: &Value| pod["metadata"]["name"].as_str().is_some_and(|name| pods.contains(name));
        self.end_pods(workload, grace, is_named).await
    }

    async fn stop_stateful_pods(&self, workload: &WorkloadName) -> Result<(), KubeError> {
        self.end_pods(workload, 0, pods::is_stateful).await
    }

    fn images(&self, workload: &WorkloadName, questions: &BTreeSet<ImageQuestion>) -> ImageAnswers {
        self.images.known(workload, questions)
    }

    fn has_mirror(&self) -> bool {
        self.mirror.is_some()
    }

    fn mirrored(&self, workload: &WorkloadName, images: &BTreeSet<ImageQuestion>) -> MirrorAnswers {
        self.mirror.as_ref().map(|mirror| mirror.known(workload, images)).unwrap_or_default()
    }

    async fn volume_claims(&self, workload: &WorkloadName) -> Result<Vec<Value>, KubeError> {
        match self.claims(workload).await {
            // While a namespace is being removed, the rights disappear before the claims.
            Err(error) if error.lacks_right() => Ok(Vec::new()),
            listed => listed,
        }
    }

    async fn pod_bodies(&self, workload: &WorkloadName) -> Result<Vec<Value>, KubeError> {
        let path = format!("/api/v1/namespaces/{workload}/pods");
        self.objects.server.list(As::Agent, &path, None).await
    }

    async fn database(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        timeout: std::time::Duration,
    ) -> Result<DatabaseReading, KubeError> {
        database::read(&self.objects.server, workload, data, timeout).await
    }

    async fn nudge(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        mark: u64,
    ) -> Result<(), KubeError> {
        database::nudge(&self.objects.server, workload, data, mark).await
    }

    async fn is_database_port_safe(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        exposure: &Exposure,
    ) -> Result<bool, KubeError> {
        let port = self.port(workload, data).await?;
        Ok(port.map_or(exposure.clusters.is_empty(), |port| port.is_safe(exposure)))
    }

    async fn close_database_port(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        exposure: &Exposure,
        now: Millis,
    ) -> Result<Option<Millis>, KubeError> {
        let Some(port) = self.port(workload, data).await? else { return Ok(None) };
        port.close(exposure, now).await.map(Some)
    }

    async fn open_database_port(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        credentials: &BTreeSet<String>,
    ) -> Result<(), KubeError> {
        let Some(port) = self.port(workload, data).await? else { return Ok(()) };
        port.open(credentials).await
    }

    async fn end_remote_sessions(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        min_age: Duration,
        standby: Option<&str>,
    ) -> Result<(), KubeError> {
        let primary = Primary::find(&self.objects.server, workload, data).await?;
        let Some(primary) = primary else { return Ok(()) };
        let trusted = self.watched.workload_addresses().ok_or_else(|| KubeError::Answer {
            what: "watching the pods".to_owned(),
            why: "the first list is not complete yet".to_owned(),
        })?;
        sessions::end(&primary, trusted, min_age, standby).await
    }

    async fn volumes(&self, workload: &WorkloadName) -> Result<Vec<ObservedVolume>, KubeError> {
        volumes::list(&self.objects.server, workload).await
    }

    async fn page(&self, kind: &ApiKind, from: Option<&str>) -> Result<ObjectPage, Problem> {
        rules::page(&self.objects, kind, from).await
    }

    async fn signers(&self, image: &Image, keys: &[TrustedKey]) -> Result<Vec<String>, String> {
        let registries = self.registries.as_ref().ok_or("this agent asks no registries")?;
        let logins = rules::logins(&self.objects.server, image).await;
        let mut logins = logins.map_err(|error| error.to_string())?;
        if let Some(registry) = &self.site_registry {
            logins.extend(registry.login().await.ok().flatten());
        }

        registries.signers(image, &logins, keys).await.map_err(|error| error.to_string())
    }

    async fn logs(&self, query: &LogQuery) -> Result<Vec<LogLine>, KubeError> {
        logs::read(&self.objects, query, |_| true).await
    }

    async fn last_lines(
        &self,
        workload: &WorkloadName,
        container: &str,
    ) -> Result<Vec<LogLine>, KubeError> {
        let runs = |pod: &Value| pod["status"]["phase"] != "Failed" && !pods::is_terminating(pod);
        logs::read(&self.objects, &LogQuery::last_line(workload, container), runs).await
    }

    async fn events(&self, workload: &WorkloadName) -> Result<Vec<ClusterEvent>, KubeError> {
        events::read(&self.objects, workload).await
    }
}

/// Returns what delays the removal of a namespace, as its controller reports it.
fn waits_for(live: &Value) -> String {
    let conditions = live["status"]["conditions"].as_array().into_iter().flatten();
    let holds = conditions.filter(|condition| condition["status"] == "True");
    holds.filter_map(|condition| condition["message"].as_str()).collect::<Vec<_>>().join("; ")
}
