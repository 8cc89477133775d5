//! Contexts. A context defines the federation, the site and the user for commands.

mod key;
mod learned;
mod store;

use std::collections::BTreeMap;

pub use key::KeyReference;
pub use learned::{Learned, Needed, OtherSite};
use serde::{Deserialize, Serialize};
pub use store::{ContextError, Contexts};
use verbund_model::resource::Address;
use verbund_model::{FederationId, Hash, SiteName};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Context {
    /// HTTP APIs of one site's nodes, tried in this order.
    #[serde(with = "addresses")]
    pub addresses: Vec<Address>,
    /// The federation that must answer.
    pub federation: FederationId,
    /// SHA-256 of the SubjectPublicKeyInfo of the site's trust anchor (a pin as in RFC 7469). It
    /// identifies the server.
    pub pin: Hash,
    /// The user's registered key. Without it, only requests that do not need a certificate work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<KeyReference>,
    /// HTTP APIs of other sites that the user entered. The network of each address is the site's
    /// name. The pins of these sites are only in [`Context::learned`] and [`Context::other_pins`].
    #[serde(with = "addresses", default, skip_serializing_if = "Vec::is_empty")]
    pub others: Vec<Address>,
    /// Pins of other sites' trust anchors that the user entered. They are used until the sites were
    /// read from the pinned one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub other_pins: BTreeMap<SiteName, Hash>,
    /// The other sites, as reported by the pinned site. They are asked when it does not answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub learned: Option<Learned>,
}

impl Context {
    /// Returns how many coordinators of this version of their set must agree, if this context has
    /// learned it.
    #[must_use]
    pub fn threshold(&self, version: u64) -> Option<u32> {
        let needed = self.learned.as_ref()?.needed?;
        (needed.version == version).then_some(needed.threshold)
    }
}

/// Reads and writes addresses as text.
mod addresses {
    use serde::{Deserialize, Deserializer, Serialize as _, Serializer, de};
    use verbund_model::resource::Address;

    pub fn serialize<S: Serializer>(
        addresses: &[Address],
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        addresses.iter().map(ToString::to_string).collect::<Vec<_>>().serialize(serializer)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Vec<Address>, D::Error> {
        let texts = Vec::<String>::deserialize(deserializer)?;
        texts.iter().map(|text| text.parse().map_err(de::Error::custom)).collect()
    }
}

#[cfg(test)]
mod tests;
