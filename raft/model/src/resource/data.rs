//! The data that follows a workload to its standby.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, de};

use super::Postgres;
use crate::id::SecretName;

/// The data that follows the workload to its standby: a database, files and Secrets.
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
    /// Names of up to 8 volume claims whose files are copied to the standby.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty", deserialize_with = "some_names")]
    pub volumes: BTreeSet<String>,
    /// Names of up to 8 Secrets that a program creates in the cluster. They are copied to the
    /// standby.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty", deserialize_with = "some_names")]
    pub secrets: BTreeSet<String>,
}

impl Data {
    /// Name of the Secret with the key that protects files on their way between sites.
    pub const FILES_KEY: &str = "verbund-files";

    #[must_use]
    pub fn database(&self) -> Option<Postgres> {
        Some(Postgres { postgres: self.postgres.clone()?, wait: self.wait })
    }

    /// Returns true if it names volumes or Secrets.
    #[must_use]
    pub fn has_copies(&self) -> bool {
        !self.volumes.is_empty() || !self.secrets.is_empty()
    }

    /// Returns true if log format 6 can express it.
    #[must_use]
    pub fn is_only_database(&self) -> bool {
        self.postgres.is_some() && !self.has_copies()
    }

    /// Returns the names of all Secrets that agents copy, including the key for files.
    pub fn copied_secrets(&self) -> impl Iterator<Item = &str> {
        let key = (!self.volumes.is_empty()).then_some(Self::FILES_KEY);
        self.secrets.iter().map(String::as_str).chain(key)
    }

    /// Returns the name of the sealed secret that carries a Secret through the log. Returns `None`
    /// if Kubernetes would not accept the name of the Secret.
    #[must_use]
    pub fn sealed_name(secret: &str) -> Option<SecretName> {
        let name: String =
            format!("copy-of-{}", secret.replace('.', "-")).chars().take(63).collect();
        SecretName::new(name.trim_end_matches('-')).ok().filter(|_| Self::is_object_name(secret))
    }

    /// Returns true if Kubernetes accepts a text as the name of a claim or a Secret.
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

// Earlier releases refuse `null` as the database, and the two lists even if they are empty. All
// replicas must give the same answer.

fn some_name<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    String::deserialize(deserializer).map(Some)
}

fn some_names<'de, D: Deserializer<'de>>(deserializer: D) -> Result<BTreeSet<String>, D::Error> {
    let names = BTreeSet::deserialize(deserializer)?;
    if names.is_empty() {
        Err(de::Error::custom("the list must not be empty; leave the field out"))
    } else {
        Ok(names)
    }
}
