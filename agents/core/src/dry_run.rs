//! Tries a workload in a cluster before it is applied. The API server checks each object without
//! storing it.

mod pod;

use std::sync::Arc;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use verbund_model::ClusterName;
use verbund_model::resource::Workload;

pub use self::pod::add_claims;
use crate::desired::{DesiredCopy, DesiredDatabase, DesiredRole, DesiredSecret};
use crate::facts::Facts;
use crate::manifest::Unfit;
use crate::object::{Object, ObjectKey};
use crate::observed::{NamespaceState, ObservedCopy};
use crate::own_objects::OwnObjects;
use crate::pod_security::Level;
use crate::reconcile::conflict;
use crate::render::{Context, DesiredObject, render};
use crate::requests::AgentRequest;
use crate::settings::Settings;
use crate::{base, names, pods};

/// A workload that a cluster's API server is to check before it is applied. The caller signs both
/// fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ServerDryRun {
    /// Name of the cluster.
    pub cluster: ClusterName,
    /// The workload as it would be applied.
    pub workload: Workload,
}

/// Result of a dry run for one object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TriedObject {
    /// Kind and name of the object.
    pub object: String,
    /// Change that applying the workload would make to the object.
    pub outcome: TryOutcome,
    /// Warnings of the API server, for example about an API version that the next Kubernetes
    /// version removes.
    pub warnings: Vec<String>,
}

/// Change that applying a workload would make to an object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum TryOutcome {
    /// The object would be created.
    Created,
    /// The object exists and would be changed.
    Changed,
    /// The object exists and would stay as it is.
    Unchanged,
    /// The API server would reject the object.
    Refused {
        /// Reason for the rejection.
        reason: String,
    },
    /// The object cannot be checked before the workload is applied.
    Untried {
        /// Reason why it cannot be checked.
        reason: String,
    },
}

impl ServerDryRun {
    /// Returns the copy that would run there. An existing copy keeps its epoch and its secrets, so
    /// that unchanged objects are reported as such.
    #[must_use]
    pub fn copy(&self, there: Option<&DesiredCopy>) -> DesiredCopy {
        let Workload { name, organisation, spec, .. } = &self.workload;
        let there = there.filter(|copy| !matches!(copy.role, DesiredRole::Gone { .. }));
        let replication = there.and_then(|copy| copy.database.as_ref()?.replication.as_ref());
        DesiredCopy {
            database: DesiredDatabase::of(spec, replication),
            data: there.and_then(|copy| copy.data.clone()),
            workload: name.clone(),
            organisation: organisation.clone(),
            epoch: there.map_or(0, |copy| copy.epoch),
            role: DesiredRole::Active,
            mode: spec.mode.clone(),
            generation: there.map_or(0, |copy| copy.generation),
            stop_budget: spec.stop_budget,
            manifests: spec.manifests.clone().into(),
            secrets: there.map(|copy| copy.secrets.clone()).unwrap_or_default(),
            sealed_manifests: there.into_iter().flat_map(beside_bundle).collect(),
            amounts: spec.requirements.amounts.clone(),
            pod_security: Level::of(&spec.requirements.labels),
            release: None,
            stored: None,
            excluded: there.map(|copy| copy.excluded.clone()).unwrap_or_default(),
            distrust: Default::default(),
        }
    }
}

/// Returns the sealed manifests of a copy without its bundle, which the tried manifests replace.
fn beside_bundle(copy: &DesiredCopy) -> impl Iterator<Item = DesiredSecret> {
    copy.sealed_manifests.iter().filter(|one| Some(*one) != copy.bundle()).cloned()
}

/// The end of the reason while the namespace of an earlier dry run still exists. Clients then ask
/// again.
pub const BEING_REMOVED: &str = "is still being removed";

/// An object to try.
#[derive(Clone, Debug)]
pub struct ToTry {
    pub object: Arc<Object>,
    /// The result, if it is known without asking the API server.
    pub known: Option<TryOutcome>,
    /// One of its pods, or the reason why none can be tried.
    pub pod: Option<Result<Object, String>>,
}

/// Returns the objects of a copy to try.
pub fn objects(
    copy: &DesiredCopy,
    observed: &ObservedCopy,
    context: &Context<'_>,
) -> Result<Vec<ToTry>, Unfit> {
    let wanted = Facts::of(copy);
    let facts = match &observed.namespace {
        NamespaceState::Ours(namespace) => Facts::read(&namespace.live),
        _ => wanted.clone(),
    };
    let has_same_level = facts.pod_security == wanted.pod_security;

    let own = OwnObjects::of(copy.workload.as_str(), observed);
    let desired: Vec<_> = render(copy, context)?.into_iter().map(|one| own.keep(one)).collect();
    let is_there =
        |wanted: &ObjectKey| observed.objects.keys().any(|key| key.identity() == wanted.identity());
    let is_pending = |kind: &str, name: &Value| {
        let mut keys = desired.iter().map(|one| &one.object.key);
        keys.any(|key| key.kind.kind == kind && *name == key.name && !is_there(key))
    };

    let to_try = |one: &DesiredObject| {
        let (object, key) = (one.object.clone(), &one.object.key);
        let known = |outcome| ToTry { object: object.clone(), known: Some(outcome), pod: None };
        if let Some(reason) = conflict(&copy.workload, one, observed) {
            return known(TryOutcome::Refused { reason });
        }
        if one.defined_by.as_ref().is_some_and(|definition| !is_there(definition)) {
            let reason = "the workload itself defines its kind, so it can be tried only after the workload is applied";
            return known(TryOutcome::Untried { reason: reason.to_owned() });
        }

        let is_pod = key.kind.group.is_empty() && key.kind.kind == "Pod";
        let mut pod = pod::of(&object, is_pending).filter(|_| !is_pod || !is_there(key));
        if !has_same_level || facts.fence != wanted.fence {
            let reason = "the namespace still has another fence level or Pod Security level";
            pod = pod.map(|_| Err(reason.to_owned()));
        }
        // For a new Pod, the answer about its pod is the only one.
        let known = (is_pod && pod.is_some()).then_some(TryOutcome::Created);
        // The API server refuses to change a Job or a Pod, but the agent creates it again.
        let applied =
            own.get(key).map(|there| &there.live["metadata"]["annotations"][names::APPLIED]);
        let is_replaced =
            pods::is_immutable(&key.kind) && applied.is_some_and(|one| *one != *object.digest);
        let known = known.or(is_replaced.then_some(TryOutcome::Changed));
        ToTry { object, known, pod }
    };

    // The cluster's operator may not allow the new level.
    let namespace = (!has_same_level).then(|| {
        let facts = Facts { pod_security: wanted.pod_security, ..facts.clone() };
        ToTry { object: Arc::new(base::namespace_of(&facts, copy)), known: None, pod: None }
    });
    Ok(namespace.into_iter().chain(desired.iter().map(to_try)).collect())
}

/// Returns the objects that an active copy with these manifests would have in a cluster, with one
/// pod for each template. Pods that operators create are missing.
#[must_use]
pub fn expected_objects(asked: &ServerDryRun, manifests: Vec<Value>) -> Vec<Value> {
    let copy = asked.copy(None);
    let workload = copy.workload.as_str();
    let own =
        [base::namespace_of(&Facts::of(&copy), &copy), base::quota(workload, Some(&copy.amounts))];
    let own = own.into_iter().chain(base::rest(&copy, &Settings::default()));
    let mut all: Vec<Value> = own.map(|object| object.body).collect();

    let mut pods = Vec::new();
    for body in manifests {
        let kind = ObjectKey::kind_of(&body);
        pods.extend(pods::sample(&kind, &body).map(with_default_requests));
        if !matches!(kind.to_string().as_str(), "v1/Pod" | "v1/Namespace") {
            all.push(body);
        }
    }
    all.into_iter().chain(pods).collect()
}

/// Adds the requests that the API server takes from limits, and from the namespace's LimitRange.
fn with_default_requests(mut pod: Value) -> Value {
    let defaults = AgentRequest::DEFAULT.to_value();
    for container in pods::containers_mut(&mut pod).filter(|container| container.is_object()) {
        let mut resources = container["resources"].as_object().cloned().unwrap_or_default();
        let given = ["limits", "requests"].into_iter().filter_map(|field| resources.get(field));
        let all = [&defaults].into_iter().chain(given).filter_map(Value::as_object).flatten();
        let requests = all.map(|(name, amount)| (name.clone(), amount.clone())).collect();
        resources.insert("requests".to_owned(), Value::Object(requests));
        container["resources"] = Value::Object(resources);
    }
    (pod["apiVersion"], pod["kind"]) = ("v1".into(), "Pod".into());
    pod
}

/// Returns the base objects of a fenced namespace, in the order of application. Objects can be
/// tried in this namespace, because nothing can run there.
#[must_use]
pub fn closed_namespace(copy: &DesiredCopy, settings: &Settings) -> Vec<Object> {
    let facts = Facts { fenced: true, ..Facts::of(copy) };
    let workload = copy.workload.as_str();
    let mut objects = vec![base::namespace_of(&facts, copy), base::quota(workload, None)];
    objects.extend(base::rest(copy, settings));
    objects
}
