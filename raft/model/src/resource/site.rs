//! Sites and their nodes.

use std::collections::BTreeSet;
use std::fmt;

use data_encoding::BASE64;
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::{Address, Land, Maintenance, SiteAuthority, SiteFacts, Standing, Succession};
use crate::id::{KeyId, NodeId, OrgName, SiteName};
use crate::key::PublicKey;

/// Bytes in base64, such as a certificate in DER or a signature.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, JsonSchema)]
#[schemars(transparent, extend("contentEncoding" = "base64"))]
pub struct Der(#[schemars(with = "String")] pub Vec<u8>);

impl fmt::Debug for Der {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Der({} bytes)", self.0.len())
    }
}

impl Serialize for Der {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.serialize_str(&BASE64.encode(&self.0))
        } else {
            self.0.serialize(serializer)
        }
    }
}

impl<'de> Deserialize<'de> for Der {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            let text = String::deserialize(deserializer)?;
            BASE64
                .decode(text.as_bytes())
                .map(Self)
                .map_err(|e| de::Error::custom(format!("not base64: {e}")))
        } else {
            Vec::deserialize(deserializer).map(Self)
        }
    }
}

/// A site (Cloud-Standort).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Site {
    /// Name of the site.
    pub name: SiteName,
    /// Name of the organisation that runs the site.
    pub organisation: OrgName,
    /// Land in which the site is located.
    pub land: Land,
    /// Trust anchors of the site's trust domain (X.509, DER). This is the site's root, or its CA if
    /// the CA is below an authority's PKI.
    pub anchors: Vec<Der>,
    /// Key of the issuing CA, which also signs for new nodes.
    pub issuing_key: PublicKey,
    /// Other CAs of the site. They were announced, or have issued certificates before.
    #[serde(default)]
    pub authorities: Vec<SiteAuthority>,
    /// Ids of the keys of removed CAs and trust anchors. All certificates below them are invalid.
    #[serde(default)]
    pub retired: BTreeSet<KeyId>,
    /// Key for which others seal secrets of this site (HPKE, P-384).
    pub sealing_key: PublicKey,
    /// Properties that determine which workloads may run at the site. `null` if they are not set
    /// yet; no workloads run there until then.
    pub facts: Option<SiteFacts>,
    /// Times at which planned moves to and from the site may happen.
    #[serde(default)]
    pub maintenance: Maintenance,
    /// Standing of the site as a member.
    pub standing: Standing,
    /// The trust anchor that is replacing the present one. `null` if there is none.
    #[serde(default)]
    pub succession: Option<Succession>,
}

/// The standing of a node.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum NodeStanding {
    /// The node votes, or follows the log without a vote.
    Active,
    /// The node was removed or lost. It never returns with this id.
    Removed,
}

/// A node, which is a daemon of a site.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Node {
    /// Id of the node.
    pub id: NodeId,
    /// Name of the node's site.
    pub site: SiteName,
    /// Id of the key with which the node signs statements and heads. The node has a separate TLS
    /// key.
    pub key: KeyId,
    /// Addresses of the node. Those in the network `api` are for its HTTP API, all others for other
    /// nodes. Empty if the node accepts no inbound connections and connects to all others itself.
    pub addresses: Vec<Address>,
    /// Standing of the node.
    pub standing: NodeStanding,
}
