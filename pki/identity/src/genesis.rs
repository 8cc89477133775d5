//! The genesis document. The hash of its bytes is the federation's id.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::resource::{Address, CoordinatorSet, Der, Land, Millis, OrgRole, Timings};
use verbund_model::{Document, FederationId, Hash, OrgName, PublicKey, SiteName, UserId};

use crate::verify::{is_on_curve, sha256};

/// Maximum length of a genesis document in bytes.
pub const MAX_GENESIS: usize = 256 * 1024;

/// The first organisation of a federation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FirstOrganisation {
    /// Name of the organisation.
    pub name: OrgName,
    /// Name of the organisation as people write it.
    pub display_name: String,
    /// Roles of the organisation.
    pub roles: Vec<OrgRole>,
    /// Id of the organisation's first administrator.
    pub administrator: UserId,
    /// Keys of the administrator (P-256), at least one.
    pub administrator_keys: Vec<PublicKey>,
}

/// The first site of a federation, with its first node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FirstSite {
    /// Name of the site.
    pub name: SiteName,
    /// Land in which the site is located.
    pub land: Land,
    /// Trust anchors of the site's trust domain.
    pub anchors: Vec<Der>,
    /// Key of the site's issuing CA.
    pub issuing_key: PublicKey,
    /// Key for which others seal secrets of this site.
    pub sealing_key: PublicKey,
    /// Signing key of the first node (P-256).
    pub node_key: PublicKey,
    /// Addresses of the first node.
    pub addresses: Vec<Address>,
}

/// The genesis document, with which a federation begins.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Genesis {
    /// Version of this schema, which is 1.
    pub v: u32,
    /// Log format with which the federation begins (default: 1). Later formats are switched on
    /// through the log.
    #[serde(default = "first_format", skip_serializing_if = "is_first_format")]
    pub format: u32,
    /// Name of the federation. Every trust domain ends with it.
    pub name: SiteName,
    /// Random value, so that two federations with the same members have different ids.
    pub salt: Hash,
    /// Time at which the federation was founded, in milliseconds since 1970. The log's time begins
    /// here.
    pub time: Millis,
    /// The first coordinators, and how many of them must agree.
    pub coordinators: CoordinatorSet,
    /// The first policy, named `federation`.
    pub policy: Document,
    /// The first timings. Absent in documents of earlier releases, whose federations begin with the
    /// profile `quick`.
    // STORED: older_federation_stays_quick_after_an_upgrade
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timings: Option<Timings>,
    /// The first organisation.
    pub organisation: FirstOrganisation,
    /// The first site.
    pub site: FirstSite,
}

const fn first_format() -> u32 {
    1
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde calls it so")]
const fn is_first_format(format: &u32) -> bool {
    *format == first_format()
}

/// Why a genesis document is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum GenesisError {
    /// The document is too long, or not JSON of the expected schema.
    #[error("the genesis document could not be read: {reason}")]
    Form { reason: String },
    /// The value of a field is not allowed.
    #[error("genesis document, {field}: {reason}")]
    Rule { field: &'static str, reason: String },
}

impl Genesis {
    /// Parses and checks a genesis document. Also returns the federation's id, which is the hash of
    /// exactly these bytes.
    pub fn from_bytes(bytes: &[u8]) -> Result<(Self, FederationId), GenesisError> {
        if bytes.len() > MAX_GENESIS {
            return Err(GenesisError::Form {
                reason: format!("{} bytes, at most {MAX_GENESIS} allowed", bytes.len()),
            });
        }
        let genesis: Self = serde_json::from_slice(bytes)
            .map_err(|e| GenesisError::Form { reason: e.to_string() })?;
        genesis.check()?;
        Ok((genesis, FederationId(sha256(bytes))))
    }

    /// Returns the bytes of a new document.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        // This cannot fail: all maps have string keys, and no field has a serialiser that fails.
        serde_json::to_vec_pretty(self).unwrap_or_default()
    }

    fn check(&self) -> Result<(), GenesisError> {
        use verbund_model::Algorithm::{P256, P384};
        let rule =
            |field, reason: &str| Err(GenesisError::Rule { field, reason: reason.to_owned() });
        let all = |keys: &[PublicKey], algorithm| {
            keys.iter().all(|k| k.algorithm() == algorithm && is_on_curve(k))
        };

        if self.v != 1 {
            return rule("v", "this daemon knows version 1");
        }
        if !self.coordinators.is_sound() || self.coordinators.version != 1 {
            return rule(
                "coordinators",
                "wanted n distinct keys and a threshold m with n/2 < m ≤ n, version 1",
            );
        }

        if !all(&self.coordinators.keys, P384) {
            return rule("coordinators.keys", "coordinator keys are on P-384");
        }
        if self.organisation.administrator_keys.is_empty()
            || !all(&self.organisation.administrator_keys, P256)
        {
            return rule("organisation.administratorKeys", "wanted at least one key on P-256");
        }
        if self.site.anchors.is_empty() {
            return rule("site.anchors", "wanted at least one trust anchor");
        }
        if !all(std::slice::from_ref(&self.site.node_key), P256) {
            return rule("site.nodeKey", "a node signs with a key on P-256");
        }
        if !all(&[self.site.issuing_key.clone(), self.site.sealing_key.clone()], P384) {
            return rule("site", "issuing and sealing keys are on P-384");
        }
        if !self.site.addresses.iter().all(Address::is_well_formed) {
            return rule("site.addresses", "an address is not well-formed");
        }

        Ok(())
    }
}
