//! A workload's database: which cluster has it, and whether the standby has every row
//! (architecture/data.md).

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Address, ApiKind, Measurement, Millis};
use crate::id::{ClusterName, SecretName, WorkloadName};

/// A database that follows the workload to its standby.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Postgres {
    /// Name of a CloudNativePG `Cluster` in the manifests.
    pub postgres: String,
    /// As in [`super::Data`].
    #[serde(default)]
    pub wait: u32,
}

impl Postgres {
    /// API group of CloudNativePG.
    pub const GROUP: &str = "postgresql.cnpg.io";
    /// The end of the name of [`Self::authority`].
    pub const AUTHORITY_SUFFIX: &str = "-sites-ca";

    /// Returns the kind that a cluster reports only if its CloudNativePG is new enough: 1.28 or
    /// later.
    #[must_use]
    pub fn required_kind() -> ApiKind {
        ApiKind {
            group: Self::GROUP.to_owned(),
            version: "v1".to_owned(),
            kind: "FailoverQuorum".to_owned(),
        }
    }

    /// Returns true if a Kubernetes object is the `Cluster` of this database.
    #[must_use]
    pub fn is_cluster(&self, object: &Value) -> bool {
        Self::has_kind(object, "Cluster") && object["metadata"]["name"] == *self.postgres
    }

    /// Returns true for a `ScheduledBackup` that writes to an archive. Deleting it deletes no
    /// backup, unlike one for snapshots.
    #[must_use]
    pub fn is_schedule(object: &Value) -> bool {
        Self::has_kind(object, "ScheduledBackup") && object["spec"]["method"] != "volumeSnapshot"
    }

    /// Returns true if the object is such a schedule for this database.
    #[must_use]
    pub fn is_own_schedule(&self, object: &Value) -> bool {
        Self::is_schedule(object) && object["spec"]["cluster"]["name"] == *self.postgres
    }

    fn has_kind(object: &Value, kind: &str) -> bool {
        let group = object["apiVersion"]
            .as_str()
            .and_then(|version| version.split_once('/'))
            .map(|(group, _)| group);
        group == Some(Self::GROUP) && object["kind"] == kind
    }

    /// Returns the name of the sealed secret with the CA of the database, which has the keys
    /// `ca.crt` and `ca.key`. Returns `None` if [`Self::postgres`] is not a valid name.
    #[must_use]
    pub fn authority(&self) -> Option<SecretName> {
        SecretName::new(format!("{}{}", self.postgres, Self::AUTHORITY_SUFFIX)).ok()
    }
}

/// How closely the standby follows the primary.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum ReplicaState {
    /// The standby does not receive rows. It may still be copying the database.
    Detached,
    /// The standby receives rows, but commits do not wait for it.
    Streaming,
    /// Commits wait for the standby, but it may lack earlier rows.
    Joining,
    /// Commits wait for the standby, and it has every acknowledged row.
    Current,
}

impl ReplicaState {
    /// Returns true if commits must wait for the standby.
    #[must_use]
    pub const fn is_synchronous(self) -> bool {
        matches!(self, Self::Joining | Self::Current)
    }
}

/// The acknowledged rows that the database in a cluster has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Rows {
    /// It is the primary, or its current standby.
    All,
    /// It follows the primary, but commits do not wait for it.
    AllButTheLast,
    /// It has the rows until this time, and may lack later ones.
    Until(Millis),
    /// It has no usable copy.
    None,
}

/// The database in one cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DatabaseCopy {
    /// Address at which other sites reach it. `null` if its agent has not reported one.
    pub address: Option<Address>,
    /// Time until which it has received rows, in milliseconds since 1970. It has later rows, too,
    /// while it is the primary or follows it. `null` if the cluster has no usable copy.
    pub complete_until: Option<Millis>,
    /// Whether it may contain acknowledged rows that the primary lacks. Then only its owner can
    /// delete it.
    pub kept: bool,
}

/// The replication of a workload's database between sites.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "ReplicationDocument")]
pub struct Replication {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Name of the cluster whose database counts. It is the cluster of the last activation.
    pub primary: ClusterName,
    /// Epoch of the last activation.
    pub epoch: u64,
    /// Whether the primary has accepted writes since it got this role.
    pub serving: bool,
    /// Name of the cluster that the primary replicates to. `null` if the workload has no standby.
    pub standby: Option<ClusterName>,
    /// How closely the standby follows.
    pub state: ReplicaState,
    /// Log index of the last change of `standby`, or of `state` to another value than `current`.
    /// Reports about the standby must name it.
    pub round: u64,
    /// Log index at which the replication began.
    pub began: u64,
    /// Log index of the last failover, or `began`. A database from before this index cannot follow
    /// the primary.
    pub lineage: u64,
    /// CloudNativePG's proof that the last primary stopped cleanly, during a planned move. `null`
    /// at other times.
    pub token: Option<String>,
    /// Name of the cluster to which a person has ordered a failover that may lose rows. `null` if
    /// there is no such order.
    pub loss_accepted: Option<ClusterName>,
    /// The databases, by name of the cluster.
    pub copies: BTreeMap<ClusterName, DatabaseCopy>,
}

impl Replication {
    /// Returns the standby if it has every acknowledged row.
    #[must_use]
    pub fn current(&self) -> Option<&ClusterName> {
        self.standby.as_ref().filter(|_| self.state == ReplicaState::Current)
    }

    /// Returns the standby if it receives rows.
    #[must_use]
    pub fn follower(&self) -> Option<&ClusterName> {
        self.standby.as_ref().filter(|_| self.state != ReplicaState::Detached)
    }

    /// Returns the standby if the primary has stopped cleanly for it.
    #[must_use]
    pub fn heir(&self) -> Option<&ClusterName> {
        self.follower().filter(|_| self.serving && self.token.is_some())
    }

    /// Returns the standby if it does not receive the rows that the primary accepts. Only then may
    /// a person delete its database.
    #[must_use]
    pub fn detached(&self) -> Option<&ClusterName> {
        self.standby.as_ref().filter(|_| self.serving && self.state == ReplicaState::Detached)
    }

    /// Returns the token of the old primary while the new one of a planned move waits for the last
    /// rows.
    #[must_use]
    pub fn promotion_token(&self) -> Option<&str> {
        self.token.as_deref().filter(|_| !self.serving)
    }

    /// Returns the acknowledged rows that the database in a cluster has.
    #[must_use]
    pub fn rows_at(&self, cluster: &ClusterName) -> Rows {
        if self.primary == *cluster || self.current() == Some(cluster) {
            Rows::All
        } else if self.follower() == Some(cluster) {
            Rows::AllButTheLast
        } else {
            self.complete_until(cluster).map_or(Rows::None, Rows::Until)
        }
    }

    /// Returns [`DatabaseCopy::complete_until`] of a cluster.
    #[must_use]
    pub fn complete_until(&self, cluster: &ClusterName) -> Option<Millis> {
        self.copies.get(cluster)?.complete_until
    }

    /// Returns the address of a cluster's database.
    #[must_use]
    pub fn address(&self, cluster: &ClusterName) -> Option<&Address> {
        self.copies.get(cluster)?.address.as_ref()
    }
}

/// An agent's report about the database in its cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum DatabaseReport {
    /// The database of the active copy accepts writes.
    Serving {
        /// Epoch of the active copy.
        epoch: u64,
    },
    /// Other sites reach the database at this address.
    Reachable {
        /// The address.
        address: Address,
    },
    /// The primary has seen its standby in another state.
    Standby {
        /// The round in which it made the observation.
        round: u64,
        /// The new state.
        state: ReplicaState,
    },
    /// The primary has stopped cleanly for a planned move.
    Demoted {
        /// Epoch of the copy that is stopping.
        epoch: u64,
        /// The demotion token of CloudNativePG.
        token: String,
    },
    /// The database cannot follow the primary. The agent deletes it once the log has accepted this
    /// report.
    Discarded {
        /// The lineage that the agent has seen in the log.
        lineage: u64,
    },
    /// A measurement of the database.
    Measured(Measurement),
    /// The primary's port for other sites is closed after an exclusion, or is open and may stay so.
    /// Needs log format 9.
    Port {
        /// Whether the port is closed.
        closed: bool,
        /// The log index since which the agent has seen the database count as closed, or 0. After
        /// a later exclusion, a report of an open port has no effect.
        since: u64,
    },
}

impl DatabaseReport {
    /// The first log format that accepts [`Self::Port`].
    pub const PORT_FROM: u32 = 9;
}
