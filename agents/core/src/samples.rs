//! Manifests and copies for tests.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::{Value, json};
use verbund_model::resource::{Amounts, ApiKind, FenceLevel, Mode};
use verbund_model::{ClusterName, Document, OrgName, WorkloadName};

use crate::desired::{DesiredCopy, DesiredRole};
use crate::manifest::Cluster;
use crate::object::{ObjectKey, Scope, Scopes};
use crate::settings::Settings;

pub(crate) fn deployment() -> Value {
    json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web" },
        "spec": {
            "replicas": 2,
            "selector": { "matchLabels": { "app": "web" } },
            "template": {
                "metadata": { "labels": { "app": "web" } },
                "spec": { "containers": [{ "name": "web", "image": "web:1", "command": ["/web"], "args": ["-v"] }] },
            },
        },
    })
}

pub(crate) fn service() -> Value {
    json!({
        "apiVersion": "v1", "kind": "Service", "metadata": { "name": "web" },
        "spec": { "selector": { "app": "web" }, "ports": [{ "port": 80 }] },
    })
}

pub(crate) fn config_map() -> Value {
    json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "settings" }, "data": { "a": "b" } })
}

pub(crate) fn copy(mode: Mode, role: DesiredRole, epoch: u64, bodies: &[Value]) -> DesiredCopy {
    let generation = if matches!(mode, Mode::Exclusive { .. }) { 7 } else { 0 };
    DesiredCopy {
        workload: WorkloadName::new("wohngeld").unwrap(),
        organisation: OrgName::new("stadt").unwrap(),
        epoch,
        role,
        mode,
        generation,
        stop_budget: 3000,
        manifests: bodies.iter().map(|body| Document::from_value(body).unwrap()).collect(),
        secrets: Arc::new([]),
        sealed_manifests: Arc::new([]),
        pod_security: Default::default(),
        release: None,
        stored: None,
        excluded: Arc::new([]),
        distrust: Default::default(),
        database: None,
        data: None,
        amounts: Amounts { cpu_millis: 500, pods: 2, ..Amounts::default() },
    }
}

pub(crate) const EXCLUSIVE: Mode = Mode::Exclusive { fence: FenceLevel::Agent };
pub(crate) const GUARDED: Mode = Mode::Exclusive { fence: FenceLevel::Guard };
pub(crate) const PARALLEL: Mode = Mode::Parallel { copies: 2 };

/// The cluster for which manifests are checked and rendered.
pub(crate) struct ClusterFixture {
    pub(crate) name: ClusterName,
    pub(crate) listed: BTreeSet<ApiKind>,
    pub(crate) scopes: Scopes,
    pub(crate) settings: Settings,
}

impl ClusterFixture {
    pub(crate) fn new() -> Self {
        let namespaced = [
            "v1/ConfigMap",
            "v1/Secret",
            "v1/Service",
            "v1/ServiceAccount",
            "v1/PersistentVolumeClaim",
            "v1/Pod",
            "apps/v1/Deployment",
            "apps/v1/StatefulSet",
            "apps/v1/DaemonSet",
            "batch/v1/Job",
            "batch/v1/CronJob",
            "autoscaling/v2/HorizontalPodAutoscaler",
            "networking.k8s.io/v1/Ingress",
            "networking.k8s.io/v1/NetworkPolicy",
            "rbac.authorization.k8s.io/v1/Role",
            "v1/ResourceQuota",
        ];
        let cluster = [
            "rbac.authorization.k8s.io/v1/ClusterRole",
            "apiextensions.k8s.io/v1/CustomResourceDefinition",
        ];

        let scopes = namespaced.map(|kind| (kind, Scope::Namespaced)).into_iter();
        let scopes = scopes.chain(cluster.map(|kind| (kind, Scope::Cluster)));
        Self {
            name: ClusterName::new("alpha").unwrap(),
            listed: BTreeSet::new(),
            scopes: scopes.map(|(kind, scope)| (self::kind(kind), scope)).collect(),
            settings: Settings::default(),
        }
    }

    pub(crate) const fn cluster(&self) -> Cluster<'_> {
        Cluster { name: &self.name, listed: &self.listed, scopes: &self.scopes }
    }
}

pub(crate) fn kind(text: &str) -> ApiKind {
    let (api, kind) = text.rsplit_once('/').unwrap();
    ObjectKey::new(api, kind, None, "x").kind
}
