//! The addresses of nodes.

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Why a text is not an address.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "an address is written as host:port or network=host:port (IPv6 in brackets), but got {got:?}"
)]
pub struct AddressError {
    /// The given text, cut to 80 characters.
    pub got: String,
}

/// The network that marks addresses of a node's HTTP API in the state. Addresses in all other
/// networks are for peers.
pub const API_NETWORK: &str = "api";

/// An address under which others can reach a node. The node may listen at another one.
#[derive(
    Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(deny_unknown_fields)]
pub struct Address {
    /// Name of the network, such as `nds-vn` or `internet`. `default` if no network was named.
    pub network: String,
    /// DNS name, IPv4 address, or IPv6 address without brackets.
    pub host: String,
    /// TCP port.
    pub port: u16,
}

impl Address {
    /// Returns the part to connect to: `host:port`, with IPv6 in brackets.
    #[must_use]
    pub fn authority(&self) -> String {
        if self.host.contains(':') {
            format!("[{}]:{}", self.host, self.port)
        } else {
            format!("{}:{}", self.host, self.port)
        }
    }

    /// Returns true if all parts have the form that parsing requires. Addresses from peers may be
    /// malformed.
    #[must_use]
    pub fn is_well_formed(&self) -> bool {
        self.to_string().parse::<Self>().is_ok_and(|parsed| parsed == *self)
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.network != "default" {
            write!(f, "{}=", self.network)?;
        }
        f.write_str(&self.authority())
    }
}

impl FromStr for Address {
    type Err = AddressError;

    fn from_str(text: &str) -> Result<Self, AddressError> {
        parse(text).ok_or_else(|| AddressError { got: text.chars().take(80).collect() })
    }
}

fn parse(text: &str) -> Option<Address> {
    let (network, rest) = text.split_once('=').unwrap_or(("default", text));
    let (host, port) = rest.rsplit_once(':')?;
    let label = |s: &str, extra: &[u8]| {
        (1..=253).contains(&s.len())
            && s.bytes().all(|b| b.is_ascii_alphanumeric() || extra.contains(&b))
    };
    let port = port.parse::<u16>().ok().filter(|p| *p != 0)?;
    let (host, host_fits) = match host.strip_prefix('[') {
        Some(inner) => {
            (inner.strip_suffix(']')?.parse::<std::net::Ipv6Addr>().ok()?.to_string(), true)
        }
        None => (host.to_owned(), label(host, b".-")),
    };
    (label(network, b"-") && network.len() <= 40 && host_fits).then(|| Address {
        network: network.to_owned(),
        host,
        port,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parsed_addresses_round_trip() {
        for text in
            ["localhost:7100", "nds-vn=10.0.0.1:1", "[::1]:65535", "internet=[2001:db8::1]:443"]
        {
            assert_eq!(text.parse::<Address>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn rejects_malformed_addresses() {
        for text in [
            "",
            "host",
            "host:0",
            "host:65536",
            "::1:7100",
            "[::1:1",
            "a b:1",
            "=h:1",
            "h/x:1",
            "x=y=z:1",
        ] {
            assert!(text.parse::<Address>().is_err(), "{text}");
        }
    }
}
