//! The demands of workloads, without their manifests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::Deserialize;
use serde_json::{Value, json};
use verbund_model::resource::{
    Amounts, ApiKind, Bundle, ClusterSpec, Confidentiality, Data, EvidenceKind, FailoverAuthority,
    KubernetesVersion, Mode, Network, Schutzbedarf, Stage, Standby, Workload, WorkloadSpec, Zone,
};
use verbund_model::{Document, OrgName, SecretName, SiteName, WorkloadName};

/// The properties by which clusters are grouped. A workload fits only into its own group.
pub(crate) type Group = (Zone, Schutzbedarf, Stage);

pub(crate) const fn group(spec: &ClusterSpec) -> Group {
    (spec.zone, spec.schutzbedarf, spec.stage)
}

/// The demands of a workload on its site. Many workloads have the same ones.
pub(crate) type SiteDemand = (bool, BTreeSet<EvidenceKind>, BTreeSet<SiteName>);

/// Everything that a workload demands of a place, except for amounts. Many workloads have the same
/// shape, so that a batch tries it once.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Shape {
    pub(crate) zone: Zone,
    pub(crate) schutzbedarf: Schutzbedarf,
    pub(crate) stage: Stage,
    pub(crate) confidentiality: Confidentiality,
    pub(crate) important: bool,
    pub(crate) kubernetes_min: Option<KubernetesVersion>,
    pub(crate) kubernetes_max: Option<KubernetesVersion>,
    pub(crate) networks: BTreeSet<Network>,
    pub(crate) evidence: BTreeSet<EvidenceKind>,
    pub(crate) sites: BTreeSet<SiteName>,
    pub(crate) storage_classes: BTreeSet<String>,
    /// True if the workload has `data.snapshots`.
    pub(crate) snapshots: bool,
    pub(crate) ingress_classes: BTreeSet<String>,
    pub(crate) labels: BTreeMap<String, String>,
    /// The kinds that the cluster must know: the demanded ones, and those in manifests that do not
    /// define them.
    pub(crate) kinds: BTreeSet<ApiKind>,
    /// The kinds that are known to be cluster-scoped.
    pub(crate) cluster_kinds: BTreeSet<ApiKind>,
}

impl Shape {
    pub(crate) const fn group(&self) -> Group {
        (self.zone, self.schutzbedarf, self.stage)
    }

    /// Returns everything that the filters of sites read.
    pub(crate) fn of_site(&self) -> SiteDemand {
        (self.important, self.evidence.clone(), self.sites.clone())
    }
}

/// A workload as the planner sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Demand {
    pub(crate) name: WorkloadName,
    pub(crate) organisation: OrgName,
    /// The owner of the data, if that is not the operator.
    pub(crate) customer: Option<OrgName>,
    /// Equal shapes share one allocation ([`crate::Inventory`]).
    pub(crate) shape: Arc<Shape>,
    /// The secrets that its site must be able to open, including sealed manifests.
    pub(crate) secrets: BTreeSet<SecretName>,
    pub(crate) amounts: Amounts,
    pub(crate) mode: Mode,
    pub(crate) standby: Option<Standby>,
    pub(crate) priority: u16,
    /// `within-rpo` counts as `automatic` here.
    pub(crate) failover: FailoverAuthority,
    /// With `failover: within-rpo`, the longest time whose rows may be lost without a person, in
    /// milliseconds.
    pub(crate) allowed_loss: Option<u64>,
    /// `data.wait` in seconds, or `None` for a workload without `data`.
    pub(crate) data_wait: Option<u32>,
    /// The sealed secrets that carry `data.secrets` and `data.configMaps` to the standby.
    pub(crate) copied_secrets: Vec<SecretName>,
}

impl Demand {
    pub(crate) fn of(workload: &Workload) -> Self {
        let spec = &workload.spec;
        Self {
            name: workload.name.clone(),
            organisation: workload.organisation.clone(),
            customer: workload
                .customer
                .clone()
                .filter(|customer| *customer != workload.organisation),
            shape: Arc::new(shape(spec)),
            secrets: spec.sealed().cloned().collect(),
            amounts: spec.requirements.amounts.clone(),
            mode: spec.mode.clone(),
            standby: spec.standby,
            priority: spec.priority,
            failover: if spec.failover.is_automatic() {
                FailoverAuthority::Automatic
            } else {
                spec.failover
            },
            allowed_loss: (spec.failover == FailoverAuthority::WithinRpo && !spec.copies_files())
                .then(|| u64::from(spec.rpo) * 1_000),
            data_wait: spec.data.as_ref().map(|data| data.wait),
            copied_secrets: (spec.data.iter())
                .flat_map(Data::listed)
                .filter_map(|id| Data::sealed_name(&id))
                .collect(),
        }
    }

    /// Returns the organisation near which the workload should run: the owner of the data, else the
    /// operator.
    pub(crate) fn home(&self) -> &OrgName {
        self.customer.as_ref().unwrap_or(&self.organisation)
    }

    pub(crate) const fn is_exclusive(&self) -> bool {
        matches!(self.mode, Mode::Exclusive { .. })
    }

    /// Returns how many active copies are wanted.
    pub(crate) fn copies(&self) -> usize {
        match self.mode {
            Mode::Exclusive { .. } => 1,
            Mode::Parallel { copies } => usize::from(copies),
        }
    }
}

fn shape(spec: &WorkloadSpec) -> Shape {
    let wanted = &spec.requirements;
    let (mut kinds, scoped) = match Bundle::of(&spec.manifests) {
        Some(bundle) => (bundle.kinds, bundle.cluster_kinds),
        None => kinds_of(&spec.manifests),
    };
    kinds.extend(wanted.kinds.iter().cloned());

    Shape {
        zone: wanted.zone,
        schutzbedarf: wanted.schutzbedarf,
        stage: wanted.stage,
        confidentiality: wanted.confidentiality,
        important: wanted.important,
        kubernetes_min: wanted.kubernetes_min,
        kubernetes_max: wanted.kubernetes_max,
        networks: wanted.networks.clone(),
        evidence: wanted.evidence.clone(),
        sites: wanted.sites.clone(),
        storage_classes: wanted.storage_classes.clone(),
        snapshots: spec.data.as_ref().is_some_and(|data| !data.snapshots.is_empty()),
        ingress_classes: wanted.ingress_classes.clone(),
        labels: wanted.labels.clone(),
        cluster_kinds: kinds
            .iter()
            .chain(&scoped)
            .filter(|kind| scoped.contains(kind) || is_cluster_scoped(kind))
            .cloned()
            .collect(),
        kinds,
    }
}

/// Returns the kinds that a cluster must know for these manifests, and those that the manifests
/// define as cluster-scoped.
#[must_use]
pub fn kinds_of(manifests: &[Document]) -> (BTreeSet<ApiKind>, BTreeSet<ApiKind>) {
    let Brought { mut kinds, defined, scoped } = Brought::of(manifests);
    kinds.retain(|kind| !defined.contains(&(kind.group.clone(), kind.kind.clone())));
    (kinds, scoped)
}

/// The kind of the objects that define further kinds.
const DEFINITION: &str = "CustomResourceDefinition";

/// Returns at least the fields of a manifest that the planner reads. Skipping the others is much
/// cheaper than building their tree.
fn outline(manifest: &Document) -> Value {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Head {
        api_version: String,
        kind: String,
    }

    match serde_json::from_str(manifest.as_str()) {
        Ok(Head { api_version, kind }) if kind != DEFINITION => {
            json!({ "apiVersion": api_version, "kind": kind })
        }
        _ => manifest.to_value(),
    }
}

/// The kinds in manifests.
#[derive(Default)]
struct Brought {
    /// The kinds of all objects.
    kinds: BTreeSet<ApiKind>,
    /// Group and name of the kinds that the manifests define.
    defined: BTreeSet<(String, String)>,
    /// The kinds of objects that the manifests define as cluster-scoped.
    scoped: BTreeSet<ApiKind>,
}

impl Brought {
    fn of(manifests: &[Document]) -> Self {
        let mut brought = Self::default();
        let mut scoped = BTreeSet::new();

        for manifest in manifests {
            let object = outline(manifest);
            let text = |pointer: &str| object.pointer(pointer).and_then(|value| value.as_str());
            let (Some(version), Some(kind)) = (text("/apiVersion"), text("/kind")) else {
                continue;
            };
            let (group, version) = version.split_once('/').unwrap_or(("", version));
            if let (true, DEFINITION, Some(of), Some(name)) = (
                group == "apiextensions.k8s.io",
                kind,
                text("/spec/group"),
                text("/spec/names/kind"),
            ) {
                let defined = (of.to_owned(), name.to_owned());
                if text("/spec/scope") == Some("Cluster") {
                    scoped.insert(defined.clone());
                }
                brought.defined.insert(defined);
            }
            brought.kinds.insert(ApiKind {
                group: group.to_owned(),
                version: version.to_owned(),
                kind: kind.to_owned(),
            });
        }

        let is_scoped = |kind: &&ApiKind| scoped.contains(&(kind.group.clone(), kind.kind.clone()));
        brought.scoped = brought.kinds.iter().filter(is_scoped).cloned().collect();
        brought
    }
}

/// The cluster-scoped kinds of Kubernetes itself, by group. The scope of other kinds is not known
/// here: the agent asks its API server, and refuses cluster-scoped kinds that are not listed.
const CLUSTER_SCOPED: &[(&str, &[&str])] = &[
    ("", &["Namespace", "Node", "PersistentVolume"]),
    (
        "admissionregistration.k8s.io",
        &[
            "MutatingAdmissionPolicy",
            "MutatingAdmissionPolicyBinding",
            "MutatingWebhookConfiguration",
            "ValidatingAdmissionPolicy",
            "ValidatingAdmissionPolicyBinding",
            "ValidatingWebhookConfiguration",
        ],
    ),
    ("apiextensions.k8s.io", &["CustomResourceDefinition"]),
    ("apiregistration.k8s.io", &["APIService"]),
    ("certificates.k8s.io", &["CertificateSigningRequest", "ClusterTrustBundle"]),
    ("flowcontrol.apiserver.k8s.io", &["FlowSchema", "PriorityLevelConfiguration"]),
    ("networking.k8s.io", &["IngressClass", "IPAddress", "ServiceCIDR"]),
    ("node.k8s.io", &["RuntimeClass"]),
    ("rbac.authorization.k8s.io", &["ClusterRole", "ClusterRoleBinding"]),
    ("resource.k8s.io", &["DeviceClass", "ResourceSlice"]),
    ("scheduling.k8s.io", &["PriorityClass"]),
    (
        "storage.k8s.io",
        &["CSIDriver", "CSINode", "StorageClass", "VolumeAttachment", "VolumeAttributesClass"],
    ),
];

/// Returns true for the cluster-scoped kinds of Kubernetes itself.
#[must_use]
pub fn is_cluster_scoped(kind: &ApiKind) -> bool {
    CLUSTER_SCOPED
        .iter()
        .any(|(group, kinds)| *group == kind.group && kinds.contains(&kind.kind.as_str()))
}
