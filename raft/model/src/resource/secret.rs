//! The sealed secrets of workloads. Everyone can see the names of their keys, but never the values.

mod stored;

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Bundle, Der};
use crate::id::{OrgName, SecretName, SiteName, WorkloadName};
use crate::key::PublicKey;

/// A key that is sealed for one recipient, such as the content key of a secret for one site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Recipient {
    /// The recipient's sealing key (P-384). If a site has replaced it since, its secrets must be
    /// sealed again.
    pub key: PublicKey,
    /// The sealed content key (HPKE, RFC 9180). It consists of encapsulated key ‖ ciphertext ‖ tag.
    pub sealed: Der,
}

/// Values that their author has sealed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Sealed {
    /// Revision of the secret. The first one is 1, and each new one is the last plus 1. The
    /// revision is part of the sealed data, so that nobody can replace it with an older one.
    pub revision: u64,
    /// Names of the values. The values themselves are sealed.
    pub keys: BTreeSet<String>,
    /// All values, encrypted with AES-256-GCM. It consists of nonce (12 bytes) ‖ ciphertext ‖ tag
    /// (16 bytes).
    pub ciphertext: Der,
    /// Sites that can open the values, with the content key for each.
    pub recipients: BTreeMap<SiteName, Recipient>,
}

/// A sealed secret of a workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "SealedSecret")]
pub struct SealedSecret {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Name of the secret, unique within the workload.
    pub name: SecretName,
    /// Name of the organisation that chose the values and knows them. This is the organisation that
    /// runs the workload, or an excluded one from which the workload was taken over.
    pub organisation: OrgName,
    /// The sealed values.
    pub sealed: Sealed,
    /// Whether the Plattformbetreiber of a recipient may seal the secret for further sites.
    pub delegated: bool,
    /// Revision that introduced the present values. Later revisions contain the same values.
    pub values_since: u64,
    /// All sites that could ever open the present values. From log format 9 on, also those that
    /// could open earlier values, until the owner confirms their replacement. If one of them is
    /// excluded, the values must be replaced.
    pub exposed: BTreeSet<SiteName>,
    /// Other organisations that ran the workload and chose earlier values, until the owner
    /// confirms their replacement. Left out if there are none, and before log format 9.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub earlier_owners: BTreeSet<OrgName>,
}

impl SealedSecret {
    /// The name of the secret with the Secrets from the manifests, and the prefix of its parts.
    pub const OF_MANIFESTS: &str = "manifest-secrets";

    /// Returns true for the name of one of several parts of that secret.
    #[must_use]
    pub fn is_part(name: &SecretName) -> bool {
        let rest = name.as_str().strip_prefix(Self::OF_MANIFESTS);
        let number = rest.and_then(|rest| rest.strip_prefix('-'));
        number.is_some_and(|hex| hex.len() == 8 && hex.bytes().all(|b| b.is_ascii_hexdigit()))
    }

    /// Returns true for the name of that secret, and of each of its parts.
    #[must_use]
    pub fn is_of_manifests(name: &SecretName) -> bool {
        Self::is_part(name) || name.as_str() == Self::OF_MANIFESTS
    }

    /// Returns the name that a secret shares with its successors. Bundles and parts get a new name
    /// when they change.
    #[must_use]
    pub fn lasting_name(name: &SecretName) -> &str {
        match name.as_str() {
            bundle if Bundle::is_name(bundle) => "manifest-bundle",
            _ if Self::is_part(name) => Self::OF_MANIFESTS,
            other => other,
        }
    }

    /// Returns the organisations that chose its present or earlier values.
    pub fn owners(&self) -> impl Iterator<Item = &OrgName> {
        self.earlier_owners.iter().chain([&self.organisation])
    }
}

/// The owner's confirmation that a secret has kept no confidential value of its earlier revisions. Needs
/// log format 9.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Replacement {
    /// Name of the workload.
    pub workload: WorkloadName,
    /// Name of the secret.
    pub name: SecretName,
}
