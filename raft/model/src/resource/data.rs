//! The data that follows a workload to its standby.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, de};

use super::Postgres;
use crate::id::SecretName;

/// The data that follows the workload to its standby: a database, files, Secrets and ConfigMaps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "WorkloadDatabase")]
pub struct Data {
    /// Name of a CloudNativePG `Cluster` in the manifests.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "some_name")]
    #[schemars(with = "String")]
    pub postgres: Option<String>,
    /// Seconds for which the active copy must stay lost before an automatic failover, from 0 to
    /// 3,600.
    #[serde(default)]
    pub wait: u32,
    /// Names of up to 32 volume claims (before log format 8: 8) whose files are copied to the
    /// standby.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty", deserialize_with = "some_names")]
    pub volumes: BTreeSet<String>,
    /// Names of up to 32 Secrets (before log format 8: 8) that a program creates in the cluster.
    /// They are copied to the standby.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty", deserialize_with = "some_names")]
    pub secrets: BTreeSet<String>,
    /// Names of up to 32 ConfigMaps that a program writes in the cluster. They are copied to the
    /// standby like Secrets. Needs log format 8.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty", deserialize_with = "some_names")]
    pub config_maps: BTreeSet<String>,
    /// Volume claims that are copied from snapshots, such as that of a database. An earlier entry's
    /// copy is never newer than a later one's. With `volumes`, at most 32. Needs log format 8.
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "some_snapshots")]
    pub snapshots: Vec<SnapshotClaim>,
}

/// A volume claim that is copied from snapshots.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SnapshotClaim {
    /// Name of the claim.
    pub claim: String,
    /// A command that runs on each snapshot, in the image of the application's container. The
    /// snapshot is copied only if the command exits with 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check: Option<Vec<String>>,
}

impl Data {
    /// Name of the Secret with the key that protects files on their way between sites.
    pub const FILES_KEY: &str = "verbund-files";
    /// Name of the Secret in which the agent records which hooks have run.
    pub const HOOKS: &str = "verbund-hooks";
    /// A copied object has an id: the name of a Secret, or this prefix and the name of a ConfigMap.
    pub const CONFIG_MAP: &str = "configmap/";

    /// Returns true if the copied object with this id is a Secret, and the agent has not created it.
    #[must_use]
    pub fn is_owners_secret(id: &str) -> bool {
        ![Self::FILES_KEY, Self::HOOKS].contains(&id) && !id.starts_with(Self::CONFIG_MAP)
    }

    #[must_use]
    pub fn database(&self) -> Option<Postgres> {
        Some(Postgres { postgres: self.postgres.clone()?, wait: self.wait })
    }

    /// Returns the claims of `volumes` and of `snapshots`.
    pub fn claims(&self) -> impl Iterator<Item = &String> {
        self.volumes.iter().chain(self.snapshots.iter().map(|entry| &entry.claim))
    }

    /// Returns true if `volumes` or `snapshots` lists a claim.
    #[must_use]
    pub fn has_claims(&self) -> bool {
        !self.volumes.is_empty() || !self.snapshots.is_empty()
    }

    /// Returns true if `volumes` or `snapshots` lists this claim.
    #[must_use]
    pub fn copies_claim(&self, claim: &str) -> bool {
        self.volumes.contains(claim) || self.snapshot_of(claim).is_some()
    }

    #[must_use]
    pub fn snapshot_of(&self, claim: &str) -> Option<&SnapshotClaim> {
        self.snapshots.iter().find(|entry| entry.claim == claim)
    }

    /// Returns true if it names claims, Secrets or ConfigMaps.
    #[must_use]
    pub fn has_copies(&self) -> bool {
        self.has_claims() || !self.secrets.is_empty() || !self.config_maps.is_empty()
    }

    /// Returns true if log format 6 can express it.
    #[must_use]
    pub fn is_only_database(&self) -> bool {
        self.postgres.is_some() && !self.has_copies()
    }

    /// Returns the ids of the listed Secrets and ConfigMaps.
    pub fn listed(&self) -> impl Iterator<Item = String> {
        let config_maps = self.config_maps.iter().map(|name| [Self::CONFIG_MAP, name].concat());
        self.secrets.iter().cloned().chain(config_maps)
    }

    /// Returns the ids of all objects that agents seal, including the key for files.
    pub fn copied_secrets(&self) -> impl Iterator<Item = String> {
        self.listed().chain(self.has_claims().then(|| Self::FILES_KEY.to_owned()))
    }

    /// Returns the kind and the name of a copied object. The name is also the only key of its sealed
    /// secret.
    #[must_use]
    pub fn object_of(id: &str) -> (&'static str, &str) {
        id.strip_prefix(Self::CONFIG_MAP).map_or(("Secret", id), |name| ("ConfigMap", name))
    }

    /// Returns the name of the sealed secret that carries an object through the log. Returns `None`
    /// if Kubernetes would not accept the name of the object.
    #[must_use]
    pub fn sealed_name(id: &str) -> Option<SecretName> {
        let name: String =
            format!("copy-of-{}", id.replace(['.', '/'], "-")).chars().take(63).collect();
        let is_valid = Self::is_object_name(Self::object_of(id).1);
        SecretName::new(name.trim_end_matches('-')).ok().filter(|_| is_valid)
    }

    /// Returns true if Kubernetes accepts a text as the name of a claim, a Secret or a ConfigMap.
    #[must_use]
    pub fn is_object_name(text: &str) -> bool {
        text.len() <= 253 && text.split('.').all(|label| crate::id::is_label(label, 253))
    }
}

impl From<Postgres> for Data {
    fn from(database: Postgres) -> Self {
        Self { postgres: Some(database.postgres), wait: database.wait, ..Self::default() }
    }
}

// Earlier releases refuse `null` as the database, and the lists even if they are empty. All
// replicas must give the same answer.

const EMPTY_LIST: &str = "the list must not be empty; leave the field out";

fn some_name<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    String::deserialize(deserializer).map(Some)
}

fn some_names<'de, D: Deserializer<'de>>(deserializer: D) -> Result<BTreeSet<String>, D::Error> {
    let names = BTreeSet::deserialize(deserializer)?;
    if names.is_empty() { Err(de::Error::custom(EMPTY_LIST)) } else { Ok(names) }
}

fn some_snapshots<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<SnapshotClaim>, D::Error> {
    let entries = Vec::deserialize(deserializer)?;
    if entries.is_empty() { Err(de::Error::custom(EMPTY_LIST)) } else { Ok(entries) }
}
