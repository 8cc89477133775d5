//! A simulated cluster with stand-ins for CloudNativePG and for the pods that copy files, and an API
//! server that can reject a kind.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use serde_json::{Value, json};
use verbund_agent_core::files::protocol::CONTAINER;
use verbund_agent_core::postgres::{CLOSED_PORT, DatabaseReading, Exposure};
use verbund_agent_core::{
    ClusterEvent, Deletion, Driver, ImageAnswers, ImageQuestion, LogLine, LogQuery, Measured,
    MirrorAnswers, Object, ObjectKey, Observed, ObservedCopy, Scope, TryOutcome,
};
use verbund_agent_simulated::{ApiError, Shape, Simulated};
use verbund_model::WorkloadName;
use verbund_model::resource::{ApiKind, Millis, Postgres};

use super::copiers::Volume;

pub struct TestCluster {
    pub simulated: Simulated,
    /// The address of its load balancers.
    address: &'static str,
    /// The last `Cluster` that was applied.
    database: Mutex<Option<Value>>,
    /// True while its primary replicates to the other site.
    replicates: AtomicBool,
    is_database_closed: AtomicBool,
    closings: AtomicUsize,
    volume: Mutex<Volume>,
    rejected: Mutex<Option<&'static str>>,
    /// Deletions wait while a test holds this lock.
    pub deletions: tokio::sync::Mutex<()>,
    /// The answer of its site's registry for each image. `None` if its agent copies no images.
    registry: Mutex<Option<Result<(), &'static str>>>,
}

impl TestCluster {
    pub fn new(address: &'static str, has_operator: bool) -> Arc<Self> {
        let kind = ObjectKey::new("postgresql.cnpg.io/v1", "Cluster", None, "").kind;
        Self::with_kinds(
            address,
            [kind, Postgres::required_kind()].into_iter().filter(|_| has_operator),
        )
    }

    /// Returns a cluster that knows these custom kinds.
    pub fn with_kinds(
        address: &'static str,
        kinds: impl IntoIterator<Item = ApiKind>,
    ) -> Arc<Self> {
        let kinds = kinds.into_iter().map(|kind| (kind, Scope::Namespaced)).collect();
        Self::of(address, Shape { kinds, ..Shape::default() })
    }

    /// Returns a cluster whose storage has snapshots. Only those of proofs become ready.
    pub fn with_snapshots(address: &'static str) -> Arc<Self> {
        Self::of(address, Shape { has_snapshots: true, ..Shape::default() })
    }

    fn of(address: &'static str, shape: Shape) -> Arc<Self> {
        let simulated = Simulated::new(shape);
        Arc::new(Self {
            simulated,
            address,
            database: Mutex::default(),
            replicates: false.into(),
            is_database_closed: false.into(),
            closings: 0.into(),
            volume: Mutex::default(),
            rejected: Mutex::default(),
            deletions: tokio::sync::Mutex::default(),
            registry: Mutex::default(),
        })
    }

    /// Lets its primary report a standby that has every row. Switch it on only once the standby has
    /// a database.
    pub fn set_replicating(&self, replicates: bool) {
        self.replicates.store(replicates, Ordering::SeqCst);
    }

    /// Shows its database's Service for other sites as closed, or as open.
    pub fn set_database_closed(&self, is_closed: bool) {
        self.is_database_closed.store(is_closed, Ordering::SeqCst);
    }

    /// Returns how often the agent has tried to close that Service. It does not change the Service.
    pub fn closings(&self) -> usize {
        self.closings.load(Ordering::SeqCst)
    }

    pub fn volume(&self) -> MutexGuard<'_, Volume> {
        self.volume.lock().unwrap()
    }

    /// Lets the API server reject all objects of a kind, or none.
    pub fn reject(&self, kind: Option<&'static str>) {
        *self.rejected.lock().unwrap() = kind;
    }

    /// Lets its agent copy images to a registry, which accepts them or fails with a reason.
    pub fn copy_images(&self, result: Result<(), &'static str>) {
        *self.registry.lock().unwrap() = Some(result);
    }

    fn rejection(&self, object: &Object) -> Option<String> {
        const POLICY: &str = include_str!("../../../../../deploy/kubernetes/admission.yaml");

        // A namespace is refused in the words of a cluster that does not allow `baseline`.
        let reason = || {
            let real = POLICY.lines().find(|line| line.contains("podSecurity=baseline"));
            real.filter(|_| object.key.is_namespace()).unwrap_or("denied by policy").to_owned()
        };
        (*self.rejected.lock().unwrap() == Some(object.key.kind.kind.as_str())).then(reason)
    }

    fn service_status(&self) -> Value {
        json!({ "loadBalancer": { "ingress": [{ "ip": self.address }] } })
    }

    /// Returns the metrics of a database in which nobody writes.
    fn metrics(&self, spec: &Value) -> String {
        let (postgres, writable) =
            (&spec["postgresql"], spec["replica"]["primary"] == spec["replica"]["self"]);
        let follows = postgres["parameters"]["verbund.standby"].is_string()
            && self.replicates.load(Ordering::SeqCst);
        let round = postgres["parameters"]["verbund.round"]
            .as_str()
            .filter(|_| postgres["synchronous"].is_object());

        let values = [
            ("writable", if writable { "1" } else { "0" }),
            ("position", "100"),
            ("flushed", if follows { "100" } else { "-1" }),
            ("round", round.unwrap_or("-1")),
            ("reloads", "1"),
            ("received", "100"),
            ("announced", "100"),
            ("sent", "1"),
            ("receiving", if writable { "0" } else { "1" }),
        ];
        values.map(|(name, value)| format!("cnpg_verbund_replica_{name} {value}\n")).concat()
    }
}

impl Driver for TestCluster {
    type Error = ApiError;

    async fn page(
        &self,
        kind: &verbund_model::resource::ApiKind,
        from: Option<&str>,
    ) -> Result<verbund_agent_core::ObjectPage, verbund_rules::Problem> {
        self.simulated.page(kind, from).await
    }

    async fn apply(&self, workload: &WorkloadName, object: &Object) -> Result<(), ApiError> {
        if let Some(reason) = self.rejection(object) {
            return Err(ApiError::Refused(reason));
        }
        if object.body["spec"]["type"] == "LoadBalancer" {
            let mut reachable = object.clone();
            reachable.body["status"] = self.service_status();
            return self.simulated.apply(workload, &reachable).await;
        }
        if object.key.kind.group != Postgres::GROUP {
            self.simulated.apply(workload, object).await?;
            self.volume().applied(object);
            return Ok(());
        }

        let mut ready = object.clone();
        ready.body["status"] = json!({ "conditions": [{ "type": "Ready", "status": "True" }] });
        self.simulated.apply(workload, &ready).await?;
        *self.database.lock().unwrap() = Some(ready.body);
        Ok(())
    }

    async fn dry_run(
        &self,
        workload: &WorkloadName,
        object: &Object,
    ) -> Result<(TryOutcome, Vec<String>), ApiError> {
        match self.rejection(object) {
            Some(reason) => Ok((TryOutcome::Refused { reason }, Vec::new())),
            None => self.simulated.dry_run(workload, object).await,
        }
    }

    async fn delete(&self, workload: &WorkloadName, deletion: &Deletion) -> Result<(), ApiError> {
        drop(self.deletions.lock().await);
        self.simulated.delete(workload, deletion).await?;

        let key = deletion.key();
        self.volume().deleted(key);
        if key.kind.group == Postgres::GROUP {
            *self.database.lock().unwrap() = None;
        }
        Ok(())
    }

    async fn database(
        &self,
        _: &WorkloadName,
        _: &Postgres,
        _: std::time::Duration,
    ) -> Result<DatabaseReading, ApiError> {
        let Some(cluster) = self.database.lock().unwrap().clone() else {
            return Ok(DatabaseReading::default());
        };
        let status = self.service_status();
        let target = self.is_database_closed.load(Ordering::SeqCst).then_some(CLOSED_PORT);
        let ports = json!([{ "port": 5432, "targetPort": target }]);
        let service = json!({ "spec": { "ports": ports }, "status": status });
        Ok(DatabaseReading {
            pod: None,
            metrics: Some(Ok(self.metrics(&cluster["spec"]))),
            service: Some(service),
        })
    }

    async fn close_database_port(
        &self,
        _: &WorkloadName,
        _: &Postgres,
        _: &Exposure,
        _: Millis,
    ) -> Result<Option<Millis>, ApiError> {
        self.closings.fetch_add(1, Ordering::SeqCst);
        Ok(None)
    }

    async fn measure(&self) -> Result<Measured, ApiError> {
        self.simulated.measure().await
    }

    async fn present(&self) -> Result<BTreeSet<WorkloadName>, ApiError> {
        self.simulated.present().await
    }

    async fn observe(
        &self,
        wanted: &BTreeMap<WorkloadName, BTreeSet<ObjectKey>>,
    ) -> Result<Observed, ApiError> {
        let mut observed = self.simulated.observe(wanted).await?;

        // Simulated pods have neither a node nor volumes, and a sender needs both of its application.
        for copy in observed.values_mut() {
            let claims: Vec<String> =
                copy.objects.values().flat_map(|object| mounted_claims(&object.live)).collect();
            for pod in &mut Arc::make_mut(copy).pods {
                (pod.node, pod.claims) = (Some("node-1".to_owned()), claims.clone());
            }
            end_proofs(Arc::make_mut(copy), self.volume().fails_proof);
        }
        Ok(observed)
    }

    async fn changed(&self) -> BTreeSet<WorkloadName> {
        self.simulated.changed().await
    }

    async fn delete_pods(&self, workload: &WorkloadName, grace: u32) -> Result<(), ApiError> {
        self.simulated.delete_pods(workload, grace).await
    }

    async fn volume_claims(&self, workload: &WorkloadName) -> Result<Vec<Value>, ApiError> {
        self.simulated.volume_claims(workload).await
    }

    async fn pod_bodies(&self, workload: &WorkloadName) -> Result<Vec<Value>, ApiError> {
        self.simulated.pod_bodies(workload).await
    }

    async fn restart_pods(
        &self,
        workload: &WorkloadName,
        pods: &BTreeSet<String>,
        grace: u32,
    ) -> Result<(), ApiError> {
        self.simulated.restart_pods(workload, pods, grace).await
    }

    async fn stop_stateful_pods(&self, workload: &WorkloadName) -> Result<(), ApiError> {
        self.simulated.stop_stateful_pods(workload).await
    }

    fn images(&self, workload: &WorkloadName, questions: &BTreeSet<ImageQuestion>) -> ImageAnswers {
        self.simulated.images(workload, questions)
    }

    fn has_mirror(&self) -> bool {
        self.registry.lock().unwrap().is_some()
    }

    fn mirrored(&self, _: &WorkloadName, images: &BTreeSet<ImageQuestion>) -> MirrorAnswers {
        let Some(result) = *self.registry.lock().unwrap() else { return MirrorAnswers::new() };
        let copy = |image: &str| {
            result.map(|()| format!("registry.site.example/{image}")).map_err(str::to_owned)
        };
        images.iter().map(|question| (question.clone(), copy(&question.image))).collect()
    }

    async fn logs(&self, query: &LogQuery) -> Result<Vec<LogLine>, ApiError> {
        if query.container.as_deref() == Some(CONTAINER) {
            return Ok(self.volume().logs(query));
        }
        self.simulated.logs(query).await
    }

    async fn events(&self, workload: &WorkloadName) -> Result<Vec<ClusterEvent>, ApiError> {
        self.simulated.events(workload).await
    }
}

/// Lets the snapshots of proofs be ready, and their Jobs end at once.
fn end_proofs(copy: &mut ObservedCopy, fails: bool) {
    let end = if fails { "failed" } else { "succeeded" };
    copy.pods.retain(|pod| !pod.name.contains("-proof-"));

    for (_, object) in copy.objects.iter_mut().filter(|(key, _)| key.name.contains("-proof-")) {
        Arc::make_mut(&mut object.live)["status"] = json!({ "readyToUse": true, end: 1 });
    }
}

/// Returns the claims in the pod template of an object.
fn mounted_claims(object: &Value) -> impl Iterator<Item = String> {
    let volumes = object["spec"]["template"]["spec"]["volumes"].as_array().into_iter().flatten();
    volumes.filter_map(|one| one["persistentVolumeClaim"]["claimName"].as_str().map(str::to_owned))
}
