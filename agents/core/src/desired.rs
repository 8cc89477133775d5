//! The desired state of a cluster, as the daemon of its site sends it to the agent.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use verbund_model::resource::{
    Amounts, ApiKind, Bundle, Data, DataCopy, DatabaseCheck, FenceLevel, Lag, Mode, Postgres,
    Replication, StoredObject, Stuck, WalEnd, WorkloadSpec,
};
use verbund_model::{
    ClusterName, Document, FederationId, OrgName, PublicKey, SecretName, SiteName, WorkloadName,
};

use crate::distrust::Distrust;
use crate::pod_security::Level;

/// The task of the agent for a copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum DesiredRole {
    /// Run it.
    Active,
    /// Prepare its namespace, and run only its replicas.
    Standby,
    /// Stop it and sign a receipt.
    Stopping,
    /// Remove it, because the federation has no copy here.
    Gone {
        /// True if the log knows that the workload itself was deleted. Then its namespace is
        /// removed, too, unless it contains data.
        deleted: bool,
    },
}

/// A copy of a workload, and the task of the agent for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DesiredCopy {
    /// The workload; also the name of its namespace.
    pub workload: WorkloadName,
    pub organisation: OrgName,
    /// The epoch of this copy's activation. For a copy that is gone, the workload's last epoch.
    pub epoch: u64,
    pub role: DesiredRole,
    pub mode: Mode,
    /// The lease generation under which an exclusive copy runs. 0 for other copies.
    pub generation: u64,
    /// The time that its containers have to stop, in milliseconds.
    pub stop_budget: u32,
    pub manifests: Arc<[Document]>,
    /// Its secrets, unencrypted. They are sent only to agents of sites that can open them.
    #[serde(default)]
    pub secrets: Arc<[DesiredSecret]>,
    /// Further objects to apply. They were sealed, and are unencrypted here. Each value is a JSON
    /// list of Kubernetes documents. A bundle has an entry without values, because its objects are
    /// in `manifests`.
    #[serde(default)]
    pub sealed_manifests: Arc<[DesiredSecret]>,
    /// The resources that it may use.
    pub amounts: Amounts,
    /// The Pod Security level of its namespace.
    #[serde(default, skip_serializing_if = "Level::is_restricted")]
    pub pod_security: Level,
    /// Its database, if the workload has `data.postgres`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub database: Option<DesiredDatabase>,
    /// Its files and Secrets, if `data` has one of its lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub data: Option<DesiredData>,
    /// `None` for a copy that is gone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub release: Option<Release>,
    /// What the log knows about the workload's data in this cluster. `None` if it accepts no report
    /// about that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stored: Option<Vec<StoredObject>>,
    /// The excluded organisations. Only their workloads are handed over.
    pub excluded: Arc<[OrgName]>,
    #[serde(default, skip_serializing_if = "Distrust::is_empty")]
    pub distrust: Distrust,
}

/// The version that a copy should run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Release {
    /// Log index of the last change of the workload, or of a secret that it names.
    pub version: u64,
    /// True if the copy was active before that, and keeps its objects as they are.
    pub is_held: bool,
}

/// The files and Secrets that follow a workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DesiredData {
    pub data: Data,
    /// In seconds.
    pub rpo: u32,
    /// `None` until the workload is active with manifests.
    pub log: Option<DataCopy>,
    /// The Secrets and ConfigMaps that are in the log, by id ([`Data::CONFIG_MAP`]).
    pub sealed: BTreeMap<String, SealedCopy>,
    /// Those of them that are sealed for this site, unencrypted.
    pub opened: Arc<[DesiredSecret]>,
    /// The most bytes that the log accepts for each, by id.
    pub room: BTreeMap<String, u64>,
    pub federation: FederationId,
    /// The sealing keys of the sites of the source and of the standby.
    pub recipients: BTreeMap<SiteName, PublicKey>,
}

/// What an agent must know about a copied Secret to seal its next revision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SealedCopy {
    pub revision: u64,
    /// The organisation that chose its values.
    pub organisation: OrgName,
    /// True if it is sealed for exactly [`DesiredData::recipients`].
    pub has_recipients: bool,
}

/// A database that follows its workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DesiredDatabase {
    pub data: Postgres,
    /// True if commits should wait for the standby (`rpo: 0`).
    pub synchronous: bool,
    /// `None` until the database has accepted writes.
    pub replication: Option<Replication>,
    pub measuring: Measuring,
}

/// What the log knows about a database besides its replication.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Measuring {
    /// `None` until an agent has reported a measurement.
    pub check: Option<DatabaseCheck>,
    /// True if the standby's cluster holds a lease. Otherwise its agent may be down, and its last
    /// report outdated.
    pub standby_has_lease: bool,
}

impl Measuring {
    /// Returns true unless a living agent says that the standby keeps up.
    pub(crate) fn doubts_standby(&self) -> bool {
        !self.standby_has_lease
            || self.check.as_ref().and_then(|check| check.lag) != Some(Lag::Small)
    }

    /// Returns what the log knows about a standby's database that is stuck at `end`.
    pub(crate) fn stuck_at(&self, end: WalEnd) -> Option<Stuck> {
        self.check.as_ref()?.stuck.filter(|stuck| stuck.end == end)
    }
}

impl DesiredDatabase {
    /// Returns `None` for a workload without a database.
    #[must_use]
    pub fn of(spec: &WorkloadSpec, replication: Option<&Replication>) -> Option<Self> {
        Some(Self {
            data: spec.database()?,
            synchronous: spec.database_rpo() == 0,
            replication: replication.cloned(),
            measuring: Measuring::default(),
        })
    }
}

impl DesiredCopy {
    /// Returns true if two copies must never run at the same time.
    #[must_use]
    pub const fn is_exclusive(&self) -> bool {
        matches!(self.mode, Mode::Exclusive { .. })
    }

    /// Returns the excluded or suspended cluster that this standby must not follow.
    #[must_use]
    pub fn cut_off_from(&self) -> Option<&ClusterName> {
        self.distrust.source.as_ref().filter(|_| self.role == DesiredRole::Standby)
    }

    /// Returns false between the command that creates a workload and the one that adds its
    /// manifests.
    #[must_use]
    pub fn has_manifests(&self) -> bool {
        !self.manifests.is_empty() || !self.sealed_manifests.is_empty()
    }

    /// Returns the bundle from which its manifests come. If that is closed, it has none.
    #[must_use]
    pub fn bundle(&self) -> Option<&DesiredSecret> {
        self.sealed_manifests.iter().find(|one| Bundle::is_name(one.name.as_str()))
    }

    /// Returns the size of its manifests and secrets.
    #[must_use]
    pub fn bytes(&self) -> usize {
        let of_secret = |secret: &DesiredSecret| match &secret.content {
            SecretContent::Opened { data } => data.values().map(|text| text.0.len()).sum(),
            SecretContent::Closed { .. } => 0_usize,
        };
        let sealed = self.secrets.iter().chain(self.sealed_manifests.iter()).map(of_secret);
        self.manifests.iter().map(Document::len).chain(sealed).sum()
    }

    /// Returns the fence level of an exclusive copy.
    #[must_use]
    pub const fn fence(&self) -> Option<FenceLevel> {
        match self.mode {
            Mode::Exclusive { fence } => Some(fence),
            Mode::Parallel { .. } => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DesiredSecret {
    /// Also the name of the Kubernetes Secret.
    pub name: SecretName,
    /// Identifies the values, and changes whenever they change. Empty for a secret that was never
    /// sealed.
    pub stamp: String,
    pub content: SecretContent,
}

/// The result of opening a sealed secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum SecretContent {
    Opened {
        /// By key.
        data: BTreeMap<String, SecretText>,
    },
    /// The site's daemon could not open it.
    Closed { reason: String },
}

/// A value as base64, which is the form that Kubernetes expects. `Debug` does not show it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SecretText(pub(crate) String);

/// The open lease of a cluster, as recorded in the replicated state (lease.md).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DesiredLease {
    pub generation: u64,
    /// Log index of the entry that opened it.
    pub opened: u64,
    /// The length of the lease (L in lease.md), in milliseconds.
    pub length: u64,
    /// The safety margin (m in lease.md), in milliseconds.
    pub margin: u64,
    /// The greatest length of all leases that may still be valid, in milliseconds.
    pub longest_length: u64,
    /// The greatest margin of all leases that may still be valid, in milliseconds.
    pub longest_margin: u64,
    /// The agent's newest incarnation in the log, or 0 if it has none.
    pub incarnation: u64,
}

/// The desired state of one cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Desired {
    /// The log index of the replicated state on which this is based.
    pub index: u64,
    /// The log format of that state. 0 if the daemon does not name it.
    pub format: u32,
    /// Counts the changes of the daemon's directives that this includes. Agents do not get it.
    pub directives: u64,
    pub cluster: ClusterName,
    /// `None` if no lease is open.
    pub lease: Option<DesiredLease>,
    /// Cluster-scoped kinds that the cluster's operator allows in manifests.
    pub cluster_kinds: BTreeSet<ApiKind>,
    pub workloads: BTreeMap<WorkloadName, Arc<DesiredCopy>>,
}

impl Desired {
    /// Returns a desired state without copies and without a lease.
    #[must_use]
    pub const fn nothing(cluster: ClusterName) -> Self {
        Self {
            index: 0,
            format: 0,
            directives: 0,
            cluster,
            lease: None,
            cluster_kinds: BTreeSet::new(),
            workloads: BTreeMap::new(),
        }
    }
}
