//! The two forms of a [`DnsZone`]: JSON, and the binary form of snapshots and of the state's hash.
//!
//! The binary form has no names of fields, so it cannot get optional ones. A zone with ACME aliases
//! stores them in a third variant of its `updates`. All other zones keep their bytes.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::{DnsZone, ZoneUpdates};
use crate::id::{DnsName, HostName, OrgName};
use crate::resource::Network;

type Aliases = BTreeMap<HostName, DnsName>;

/// The first two variants have the bytes of an `Option`.
#[derive(Serialize, Deserialize)]
enum StoredUpdates {
    None,
    Some(ZoneUpdates),
    WithAliases(Option<ZoneUpdates>, Aliases),
}

#[derive(Serialize, Deserialize)]
struct Stored {
    name: HostName,
    organisations: BTreeSet<OrgName>,
    network: Network,
    servers: BTreeMap<HostName, BTreeSet<IpAddr>>,
    updates: StoredUpdates,
}

impl Serialize for DnsZone {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            return Self::serialize(self, serializer);
        }

        let Self { name, organisations, network, servers, updates, acme_aliases } = self.clone();
        let updates = match updates {
            _ if !acme_aliases.is_empty() => StoredUpdates::WithAliases(updates, acme_aliases),
            Some(updates) => StoredUpdates::Some(updates),
            None => StoredUpdates::None,
        };
        Stored { name, organisations, network, servers, updates }.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for DnsZone {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            return Self::deserialize(deserializer);
        }

        let Stored { name, organisations, network, servers, updates } =
            Stored::deserialize(deserializer)?;
        let (updates, acme_aliases) = match updates {
            StoredUpdates::None => (None, Aliases::new()),
            StoredUpdates::Some(updates) => (Some(updates), Aliases::new()),
            StoredUpdates::WithAliases(updates, aliases) => (updates, aliases),
        };
        Ok(Self { name, organisations, network, servers, updates, acme_aliases })
    }
}

/// Refuses an empty value. Earlier releases refuse the field even then, and all replicas must give
/// the same answer.
pub(super) fn some_aliases<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Aliases, D::Error> {
    let aliases = Aliases::deserialize(deserializer)?;
    if aliases.is_empty() {
        return Err(de::Error::custom("acmeAliases must not be empty; leave the field out"));
    }
    Ok(aliases)
}
