//! Bundles: the manifests of a workload, compressed and sealed for the sites that may run them.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{ApiKind, Der, Sealed, WorkloadSpec};
use crate::document::Document;
use crate::id::{OrgName, SecretName, WorkloadName};

/// What every site knows about a bundle. A workload has it as its only manifest.
///
/// That manifest has no `apiVersion`, so log formats without bundles refuse it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Bundle {
    /// Also the name of the secret with its key.
    pub name: SecretName,
    /// The kinds that a cluster must know.
    pub kinds: BTreeSet<ApiKind>,
    /// The kinds that the manifests define as cluster-scoped, and use.
    pub cluster_kinds: BTreeSet<ApiKind>,
    /// The hosts of its Ingresses and routes.
    pub hosts: BTreeSet<String>,
}

impl Bundle {
    /// The most bytes of its manifests as JSON.
    pub const MAX_BYTES: usize = 8 << 20;

    /// The most bytes of a part. It must fit into a statement.
    pub const PART_BYTES: usize = 128 << 10;

    pub const MAX_PARTS: u8 = 16;

    /// The name of the only value in the secret of a bundle.
    pub const KEY: &str = "key";

    const PREFIX: &str = "bundle-";

    /// Returns the bundle that stands for these manifests, if there is one.
    #[must_use]
    pub fn of(manifests: &[Document]) -> Option<Self> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct Manifest {
            bundle: Bundle,
        }

        let [only] = manifests else { return None };
        serde_json::from_str(only.as_str()).ok().map(|Manifest { bundle }| bundle)
    }

    /// Returns the manifests of a workload with this bundle.
    #[must_use]
    pub fn to_manifests(&self) -> Vec<Document> {
        Vec::from_iter(Document::from_value(&json!({ "bundle": self })))
    }

    /// Returns the name for a random number.
    #[must_use]
    pub fn name(random: u64) -> String {
        format!("{}{random:016x}", Self::PREFIX)
    }

    #[must_use]
    pub fn is_name(name: &str) -> bool {
        let number = name.strip_prefix(Self::PREFIX).unwrap_or_default();
        number.len() == 16 && number.bytes().all(|digit| digit.is_ascii_hexdigit())
    }
}

impl WorkloadSpec {
    /// Returns the name of the bundle that has its manifests.
    #[must_use]
    pub fn bundle(&self) -> Option<&SecretName> {
        self.sealed_manifests.iter().find(|name| Bundle::is_name(name.as_str()))
    }
}

/// A part of a bundle. It has no effect until the workload is applied with that bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BundlePart {
    /// Name of the workload. It need not exist yet.
    pub workload: WorkloadName,
    /// Name of the author's organisation.
    pub organisation: OrgName,
    /// Name of the bundle: `bundle-` and 16 random hexadecimal digits.
    pub name: SecretName,
    /// Position of the part, from 0. Parts are sent in this order. The first one ends any other
    /// upload for the workload.
    pub number: u8,
    /// Number of all parts, from 1 to 16.
    pub count: u8,
    /// In the first part, the bundle's key as a secret with the one value `key`. Otherwise `null`.
    pub key: Option<Sealed>,
    /// Up to 128 KiB of the encrypted manifests.
    pub ciphertext: Der,
}
