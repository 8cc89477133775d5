//! DNS names that need not belong to a host.

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, de};

use super::HostName;

/// Why a text is not a DNS name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{got:?} is not a DNS name: use a-z, 0-9, '-', '_' and dots between the labels, without a final dot"
)]
pub struct DnsNameError {
    /// The given text, cut to 80 characters.
    pub got: String,
}

/// A DNS name in lower case and without a final dot. Unlike a host name, it may contain
/// underscores.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(transparent)]
#[schemars(extend("pattern" = "^[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?(\\.[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?)*$", "maxLength" = 244))]
pub struct DnsName(String);

impl DnsName {
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns true if it is also a valid [`HostName`].
    #[must_use]
    pub fn is_host_name(&self) -> bool {
        !self.0.contains('_')
    }
}

impl fmt::Display for DnsName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl FromStr for DnsName {
    type Err = DnsNameError;

    fn from_str(text: &str) -> Result<Self, DnsNameError> {
        match text.replace('_', "a").parse::<HostName>() {
            Ok(_) => Ok(Self(text.to_owned())),
            Err(_) => Err(DnsNameError { got: text.chars().take(80).collect() }),
        }
    }
}

impl<'de> Deserialize<'de> for DnsName {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}
