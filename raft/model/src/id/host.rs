//! DNS names of hosts and zones.

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, de};

use super::key_by_text;

/// The longest name. It leaves room for the label `_verbund` in front of it.
const MAX_LENGTH: usize = 244;

/// Why a text is not a DNS name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{got:?} is not a DNS name such as fach.example: use a-z, 0-9, '-' and dots between the labels, without a final dot, and at most {MAX_LENGTH} characters"
)]
pub struct HostError {
    /// The given text, cut to 80 characters.
    pub got: String,
}

/// A DNS name in lower case and without a final dot, such as `fach.example`. Names with umlauts are
/// written in their ASCII form (`xn--…`).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, JsonSchema)]
#[serde(transparent)]
#[schemars(extend("pattern" = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$", "maxLength" = 244))]
pub struct HostName(String);

impl HostName {
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns this name and all names above it, the longest first.
    pub fn with_parents(&self) -> impl Iterator<Item = Self> {
        let parent =
            |name: &Self| name.0.split_once('.').map(|(_, parent)| Self(parent.to_owned()));
        std::iter::successors(Some(self.clone()), parent)
    }

    /// Returns true if this is the name of `zone`, or a name below it.
    #[must_use]
    pub fn is_in(&self, zone: &Self) -> bool {
        self.0.strip_suffix(&zone.0).is_some_and(|front| front.is_empty() || front.ends_with('.'))
    }
}

impl fmt::Display for HostName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl FromStr for HostName {
    type Err = HostError;

    fn from_str(text: &str) -> Result<Self, HostError> {
        if text.len() <= MAX_LENGTH && text.split('.').all(|label| super::name::is_label(label, 63))
        {
            Ok(Self(text.to_owned()))
        } else {
            Err(HostError { got: text.chars().take(80).collect() })
        }
    }
}

impl<'de> Deserialize<'de> for HostName {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
    }
}

key_by_text!(HostName);

#[cfg(test)]
mod tests {
    use super::*;

    fn host(text: &str) -> HostName {
        text.parse().unwrap()
    }

    #[test]
    fn rejects_other_spellings() {
        for text in [
            "",
            "Fach.example",
            "fach.example.",
            ".example",
            "a..b",
            "*.example",
            "münchen.de",
            "-a.de",
        ] {
            assert!(text.parse::<HostName>().is_err(), "{text}");
        }
        assert!(format!("{}.de", "a".repeat(64)).parse::<HostName>().is_err());
    }

    #[test]
    fn zone_contains_whole_labels_only() {
        assert!(
            host("fach.example").is_in(&host("example")) && host("example").is_in(&host("example"))
        );
        assert!(!host("myexample").is_in(&host("example")));
        assert_eq!(
            host("a.b.c").with_parents().collect::<Vec<_>>(),
            [host("a.b.c"), host("b.c"), host("c")]
        );
    }
}
