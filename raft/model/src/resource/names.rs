//! DNS names that lead to the clusters where a workload runs.

mod stored;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Network;
use crate::id::{ClusterName, DnsName, HostName, OrgName};

/// A DNS name of a workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ServedName {
    /// The name. It must be in a zone that lists the workload's organisation.
    pub host: HostName,
    /// Seconds for which resolvers may keep an answer, from 1 to 60.
    #[serde(default = "default_ttl")]
    pub ttl: u32,
}

const fn default_ttl() -> u32 {
    2
}

/// A DNS zone in which workloads can have names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(remote = "Self", rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "DnsZone")]
pub struct DnsZone {
    /// Name of the zone, such as `dvc.example`.
    pub name: HostName,
    /// Names of the organisations whose workloads may have names in the zone.
    pub organisations: BTreeSet<OrgName>,
    /// Network of the zone's users. Names lead to the addresses that clusters have in this network.
    pub network: Network,
    /// Name servers of sites to which the zone is delegated, each with its IP addresses. Empty if
    /// only other name servers answer for the zone.
    #[serde(default)]
    #[schemars(with = "BTreeMap<String, BTreeSet<String>>")]
    pub servers: BTreeMap<HostName, BTreeSet<IpAddr>>,
    /// Another name server that gets signed updates (RFC 2136). `null` if there is none.
    #[serde(default)]
    pub updates: Option<ZoneUpdates>,
    /// For names in a delegated zone, the name in another zone that holds their ACME challenges.
    /// The name servers answer `_acme-challenge.NAME` with a CNAME record that leads there. Needs
    /// log format 7.
    #[serde(
        default,
        skip_serializing_if = "BTreeMap::is_empty",
        deserialize_with = "stored::some_aliases"
    )]
    #[schemars(with = "BTreeMap<String, String>")]
    pub acme_aliases: BTreeMap<HostName, DnsName>,
}

impl DnsZone {
    /// Returns true if it has ACME aliases, or a key with an underscore in its name. Both exist
    /// from log format 7 on.
    #[must_use]
    pub fn needs_format_7(&self) -> bool {
        !self.acme_aliases.is_empty()
            || self.updates.as_ref().is_some_and(|updates| !updates.key_name.is_host_name())
    }
}

/// A name server that gets signed updates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ZoneUpdates {
    /// Address of the zone's primary name server, as `host:port`.
    pub server: String,
    /// Name of the TSIG key. The key itself is a file at each site that sends updates. A name with
    /// an underscore needs log format 7.
    pub key_name: DnsName,
}

/// The IP addresses of a cluster's ingress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "ClusterAddressesDocument")]
pub struct ClusterAddresses {
    /// Name of the cluster.
    pub cluster: ClusterName,
    /// The addresses in each network.
    #[schemars(with = "BTreeMap<Network, BTreeSet<String>>")]
    pub addresses: BTreeMap<Network, BTreeSet<IpAddr>>,
}
