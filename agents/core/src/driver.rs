//! The interface between an agent and a cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use serde_json::value::RawValue;
use verbund_model::WorkloadName;
use verbund_model::resource::{ApiKind, Millis, Observation, Postgres};
use verbund_rules::{Image, Problem, TrustedKey};

use crate::answers::ImageQuestion;
use crate::deletion::Deletion;
use crate::dry_run::{ToTry, TriedObject, TryOutcome};
use crate::images::ImageAnswers;
use crate::mirror::MirrorAnswers;
use crate::object::{Object, ObjectKey, Scopes};
use crate::observed::{Observed, ObservedCopy, ObservedVolume};
use crate::postgres::{DatabaseReading, Exposure};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Measured {
    /// The observation for the federation. Its field `measured` is 0, and the agent sets it.
    pub observation: Observation,
    /// The kinds that the cluster supports.
    pub scopes: Scopes,
}

/// A selection of log lines of a workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LogQuery {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Selects the pod with this name. `null` selects all pods.
    pub pod: Option<String>,
    /// Selects the containers with this name. `null` selects all containers.
    pub container: Option<String>,
    /// Maximum number of lines of each container. The last ones are returned.
    pub tail: u32,
    /// Selects lines written at this time or later, in milliseconds since 1970 by the cluster's
    /// clock. Without it, lines of any age are selected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<u64>,
    /// Whether to return the log of each container's previous run instead of the current one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub previous: bool,
}

impl LogQuery {
    /// Selects the last line of each container with this name.
    #[must_use]
    pub fn last_line(workload: &WorkloadName, container: &str) -> Self {
        let (workload, container) = (workload.clone(), Some(container.to_owned()));
        Self { workload, pod: None, container, tail: 1, since: None, previous: false }
    }
}

/// A line from a container's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LogLine {
    /// Name of the pod.
    pub pod: String,
    /// Name of the container.
    pub container: String,
    /// Time at which the line was written, in milliseconds since 1970 by the cluster's clock.
    /// Absent if the cluster does not report it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<u64>,
    /// Text of the line.
    pub text: String,
}

/// A Kubernetes event about an object of a workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClusterEvent {
    /// Time at which the event last occurred, in milliseconds since 1970 by the cluster's clock.
    pub time: u64,
    /// Whether the event is a warning.
    pub warning: bool,
    /// Kind and name of the object.
    pub object: String,
    /// Reason in one word, such as `BackOff`.
    pub reason: String,
    /// Message for people.
    pub message: String,
    /// Number of times that the event occurred.
    pub count: u32,
}

/// A part of the list of all objects of a kind.
#[derive(Clone, Debug, Default)]
pub struct ObjectPage {
    /// The objects in JSON. Parsed together, 500 pods would need 50 MiB.
    pub objects: Vec<Box<RawValue>>,
    /// The position of the next page, if there is one.
    pub next: Option<String>,
}

/// Access to a cluster. Every operation can be repeated without harm. An operation that fails may
/// have taken effect in part.
pub trait Driver: Send + Sync + 'static {
    /// Its message names the operation that failed, and the cause.
    type Error: std::error::Error + Send + Sync + 'static;

    /// Measures the state of the cluster. Fails if its API server does not answer. Other problems
    /// are part of the observation.
    fn measure(&self) -> impl Future<Output = Result<Measured, Self::Error>> + Send;

    /// Returns every workload that has a namespace or any object with the owner's label.
    fn present(&self) -> impl Future<Output = Result<BTreeSet<WorkloadName>, Self::Error>> + Send;

    /// Returns the observed state of all workloads in `wanted`. For each workload, `wanted`
    /// contains the keys of the objects to apply, so that the driver also finds existing objects
    /// without the owner's label.
    fn observe(
        &self,
        wanted: &BTreeMap<WorkloadName, BTreeSet<ObjectKey>>,
    ) -> impl Future<Output = Result<Observed, Self::Error>> + Send;

    /// Waits until workloads may have changed since the last call, and returns their names. It may
    /// return too many of them, and may never return. No change is lost if the future is dropped.
    fn changed(&self) -> impl Future<Output = BTreeSet<WorkloadName>> + Send;

    /// Applies an object server-side, with the field manager [`crate::names::FIELD_MANAGER`] and by
    /// force, so that fields that left the object are removed. [`Object::origin`] determines whose
    /// rights are used. Fails if the object no longer has the version [`Object::expect`], or if an
    /// existing namespace of this name does not belong to the workload.
    fn apply(
        &self,
        workload: &WorkloadName,
        object: &Object,
    ) -> impl Future<Output = Result<(), Self::Error>> + Send;

    /// Returns the result that [`Driver::apply`] would have for an object of the manifests, and the
    /// warnings of the API server. Does not store anything.
    fn dry_run(
        &self,
        workload: &WorkloadName,
        object: &Object,
    ) -> impl Future<Output = Result<(TryOutcome, Vec<String>), Self::Error>> + Send;

    /// Deletes an object, and its dependents in the background. It must have the owner's label of
    /// this workload, unless [`Deletion::may_lack_label`]. Succeeds if the object does not exist.
    fn delete(
        &self,
        workload: &WorkloadName,
        deletion: &Deletion,
    ) -> impl Future<Output = Result<(), Self::Error>> + Send;

    /// Returns true if an apply failed because the object must be recreated to change it.
    fn is_fixed(&self, error: &Self::Error) -> bool {
        let _ = error;
        false
    }

    /// Deletes an object so that it can be recreated under the same name. Objects that hold its
    /// data stay for the new one.
    fn make_way(
        &self,
        workload: &WorkloadName,
        deletion: &Deletion,
    ) -> impl Future<Output = Result<(), Self::Error>> + Send {
        self.delete(workload, deletion)
    }

    /// Deletes all pods in a workload's namespace that are not terminating yet, with a grace period
    /// of `grace` milliseconds. The grace period is rounded down to whole seconds, but it is at
    /// least one second. Without it, pods would be removed before the kubelet confirms that they
    /// have stopped.
    fn delete_pods(
        &self,
        workload: &WorkloadName,
        grace: u32,
    ) -> impl Future<Output = Result<(), Self::Error>> + Send;

    /// Returns the whole bodies of all volume claims in a workload's namespace, including those
    /// that the agent did not create.
    fn volume_claims(
        &self,
        workload: &WorkloadName,
    ) -> impl Future<Output = Result<Vec<Value>, Self::Error>> + Send;

    /// Returns the whole bodies of all pods in the namespace that has a workload's name.
    fn pod_bodies(
        &self,
        workload: &WorkloadName,
    ) -> impl Future<Output = Result<Vec<Value>, Self::Error>> + Send;

    /// Deletes these pods, in the same way as [`Driver::delete_pods`].
    fn restart_pods(
        &self,
        workload: &WorkloadName,
        pods: &BTreeSet<String>,
        grace: u32,
    ) -> impl Future<Output = Result<(), Self::Error>> + Send;

    /// Deletes the pods of databases and StatefulSets at once. Their controllers replace them only
    /// after their end, so the namespace may still be open.
    fn stop_stateful_pods(
        &self,
        workload: &WorkloadName,
    ) -> impl Future<Output = Result<(), Self::Error>> + Send;

    /// Returns the answers that are known already. The others are requested in the background, and
    /// [`Driver::changed`] names the workload when one arrives.
    fn images(&self, workload: &WorkloadName, questions: &BTreeSet<ImageQuestion>) -> ImageAnswers;

    /// Returns true if images are copied to a registry of the cluster's site.
    fn has_mirror(&self) -> bool {
        false
    }

    /// Returns the references to images that are copied already. The others are copied in the
    /// background, as in [`Driver::images`].
    fn mirrored(&self, workload: &WorkloadName, images: &BTreeSet<ImageQuestion>) -> MirrorAnswers {
        let _ = (workload, images);
        MirrorAnswers::new()
    }

    /// Reads the state of a workload's database. The reading is empty if the database does not run.
    /// `timeout` limits the wait for its metrics.
    fn database(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        timeout: std::time::Duration,
    ) -> impl Future<Output = Result<DatabaseReading, Self::Error>> + Send {
        let _ = (workload, data, timeout);
        std::future::ready(Ok(DatabaseReading::default()))
    }

    /// Makes the operator of a database check it now. The `Cluster` must not change for that,
    /// because the operator's own writes would then fail with a conflict. `mark` differs from that
    /// of the last call.
    fn nudge(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        mark: u64,
    ) -> impl Future<Output = Result<(), Self::Error>> + Send {
        let _ = (workload, data, mark);
        std::future::ready(Ok(()))
    }

    /// Returns true if the port at which other sites reach a database is open, and was closed once
    /// for each excluded cluster.
    fn is_database_port_safe(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        exposure: &Exposure,
    ) -> impl Future<Output = Result<bool, Self::Error>> + Send {
        let _ = (workload, data, exposure);
        std::future::ready(Ok(true))
    }

    /// Closes that port. Returns since when it is closed, or `None` if it does not exist.
    fn close_database_port(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        exposure: &Exposure,
        now: Millis,
    ) -> impl Future<Output = Result<Option<Millis>, Self::Error>> + Send {
        let _ = (workload, data, exposure, now);
        std::future::ready(Ok(None))
    }

    /// Opens it again. Fails until the database uses the CA and the passwords in `credentials`.
    fn open_database_port(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        credentials: &BTreeSet<String>,
    ) -> impl Future<Output = Result<(), Self::Error>> + Send {
        let _ = (workload, data, credentials);
        std::future::ready(Ok(()))
    }

    /// Ends the sessions of a database that are older than `min_age`, and do not come from the pods
    /// of workloads. That of `standby` stays, unless another one claims the same name.
    fn end_remote_sessions(
        &self,
        workload: &WorkloadName,
        data: &Postgres,
        min_age: Duration,
        standby: Option<&str>,
    ) -> impl Future<Output = Result<(), Self::Error>> + Send {
        let _ = (workload, data, min_age, standby);
        std::future::ready(Ok(()))
    }

    /// Returns the volumes of a workload's present and former claims.
    fn volumes(
        &self,
        workload: &WorkloadName,
    ) -> impl Future<Output = Result<Vec<ObservedVolume>, Self::Error>> + Send {
        let _ = workload;
        std::future::ready(Ok(Vec::new()))
    }

    /// Lists the objects of a kind in all namespaces, with the agent's own rights. A kind that the
    /// cluster does not know has none.
    fn page(
        &self,
        kind: &ApiKind,
        from: Option<&str>,
    ) -> impl Future<Output = Result<ObjectPage, Problem>> + Send;

    /// Returns the names of the keys that have signed an image.
    fn signers(
        &self,
        image: &Image,
        keys: &[TrustedKey],
    ) -> impl Future<Output = Result<Vec<String>, String>> + Send {
        let _ = (image, keys);
        std::future::ready(Ok(Vec::new()))
    }

    /// Returns the last log lines of a workload's containers.
    fn logs(
        &self,
        query: &LogQuery,
    ) -> impl Future<Output = Result<Vec<LogLine>, Self::Error>> + Send;

    /// Returns the last log line of each container with this name, in pods that have not begun to
    /// end.
    fn last_lines(
        &self,
        workload: &WorkloadName,
        container: &str,
    ) -> impl Future<Output = Result<Vec<LogLine>, Self::Error>> + Send {
        let query = LogQuery::last_line(workload, container);
        async move { self.logs(&query).await }
    }

    /// Returns the cluster's events about a workload's objects, oldest first.
    fn events(
        &self,
        workload: &WorkloadName,
    ) -> impl Future<Output = Result<Vec<ClusterEvent>, Self::Error>> + Send;
}

/// Returns the observed state of a workload without any objects in the cluster.
#[must_use]
pub fn nothing() -> Arc<ObservedCopy> {
    Arc::new(ObservedCopy { claims: Some(Vec::new()), ..ObservedCopy::default() })
}

impl ToTry {
    /// Tries the object, and then its pod.
    pub async fn run(self, driver: &impl Driver, workload: &WorkloadName) -> TriedObject {
        let Self { object, known, pod } = self;
        let ask = |object: Arc<Object>| async move {
            driver.dry_run(workload, &object).await.unwrap_or_else(|error| {
                let reason = error.to_string();
                (TryOutcome::Untried { reason }, Vec::new())
            })
        };

        let name = format!("{} {}", object.key.kind.kind, object.key.name);
        let (outcome, warnings) = match known {
            Some(outcome) => (outcome, Vec::new()),
            None => ask(object).await,
        };
        let mut tried = TriedObject { object: name, outcome, warnings };

        match pod.filter(|_| !matches!(tried.outcome, TryOutcome::Refused { .. })) {
            Some(Ok(pod)) => tried.add_pod(ask(Arc::new(pod)).await.0),
            Some(Err(reason)) => tried.add_pod(TryOutcome::Untried { reason }),
            None => {}
        }
        tried
    }
}
