//! An authoritative name server without zone files.
//!
//! ```text
//! listener ─▶ request (parses) ─▶ zone (looks up in a Directory) ─▶ response (encodes, truncates)
//! ```
//!
//! hickory-proto parses and encodes the messages. The server around it is our own, because it only
//! looks names up in a directory, and needs no zone files, transfers or recursion.

mod listener;
mod rate;
mod request;
mod response;
mod zone;

use std::collections::BTreeSet;
use std::net::IpAddr;

use verbund_model::HostName;
use verbund_model::resource::DnsZone;

pub use listener::{Counters, Limits, serve_tcp, serve_udp};
pub use rate::RateLimit;
pub use response::{Transport, respond};

/// The zones and names at one moment.
pub trait Directory {
    /// Returns the closest zone that contains `host`.
    fn zone_of(&self, host: &HostName) -> Option<&DnsZone>;

    /// Returns where `host` leads, if it is the name of a workload.
    fn target(&self, host: &HostName) -> Option<Target>;

    /// Returns true if a workload has a name below `host`.
    fn has_names_below(&self, host: &HostName) -> bool;

    /// Returns true if the directory was known to be the newest less than a lease ago.
    fn is_current(&self) -> bool;

    /// Returns the serial number for SOA records.
    fn serial(&self) -> u32;
}

/// Where the name of a workload leads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// Empty while the workload has no active copy.
    pub addresses: BTreeSet<IpAddr>,
    /// Seconds for which resolvers may keep the addresses.
    pub ttl: u32,
    /// True if only a current directory may answer, because an older one may lead to a former copy.
    pub exclusive: bool,
}
