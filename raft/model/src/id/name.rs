//! Names that people choose. All are DNS labels (RFC 1123), so that they fit unchanged into SPIFFE
//! ids and host names. No two names differ only in case, or in letters that look alike.

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, de};

use super::key_by_text;

/// Why a text is not a name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{what} {got:?} is not allowed: use 1 to {max} of the characters a-z, 0-9 and '-', beginning and ending with a letter or digit"
)]
pub struct NameError {
    /// The kind of name that was expected.
    pub what: &'static str,
    /// The given text, cut to 80 characters.
    pub got: String,
    /// The longest allowed length.
    pub max: usize,
}

/// Returns true for a DNS label in lower case with at most `max` characters.
pub(crate) fn is_label(text: &str, max: usize) -> bool {
    let alphabet = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
    let bytes = text.as_bytes();
    (1..=max).contains(&bytes.len())
        && bytes.iter().copied().all(alphabet)
        && bytes.first() != Some(&b'-')
        && bytes.last() != Some(&b'-')
}

fn check(what: &'static str, max: usize, text: &str) -> Result<(), NameError> {
    if is_label(text, max) {
        Ok(())
    } else {
        Err(NameError { what, got: text.chars().take(80).collect(), max })
    }
}

macro_rules! name {
    ($(#[$doc:meta])* $name:ident, $what:literal, $max:literal) => {
        $(#[$doc])*
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, JsonSchema)]
        #[serde(transparent)]
        #[schemars(extend("pattern" = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$", "maxLength" = $max))]
        pub struct $name(String);

        impl $name {
            /// Fails if `text` does not have the form of this name.
            pub fn new(text: impl Into<String>) -> Result<Self, NameError> {
                let text = text.into();
                check($what, $max, &text)?;
                Ok(Self(text))
            }

            #[must_use]
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Debug::fmt(&self.0, f)
            }
        }

        impl FromStr for $name {
            type Err = NameError;

            fn from_str(text: &str) -> Result<Self, NameError> {
                Self::new(text)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                Self::new(String::deserialize(deserializer)?).map_err(de::Error::custom)
            }
        }

        key_by_text!($name);
    };
}

name! {
    /// The name of an organisation.
    OrgName, "the organisation's name", 40
}
name! {
    /// The name of a site or a federation. The site's trust domain consists of both names.
    SiteName, "the site's name", 40
}
name! {
    /// The pseudonymous id of a user. Only the user's organisation knows the person's name.
    UserId, "the user's id", 40
}
name! {
    /// The name of a catalogue entry.
    CatalogueName, "the catalogue entry's name", 63
}
name! {
    /// The name of a policy.
    PolicyName, "the policy's name", 63
}
name! {
    /// The name of a cluster, unique in the federation.
    ClusterName, "the cluster's name", 40
}
name! {
    /// The name of a workload, unique in the federation. Its namespace in each cluster has the same
    /// name.
    WorkloadName, "the workload's name", 40
}
name! {
    /// The name of a piece of evidence.
    EvidenceName, "the evidence's name", 63
}
name! {
    /// The name of an exception.
    ExceptionName, "the exception's name", 63
}
name! {
    /// The name of a finding.
    FindingName, "the finding's name", 63
}
name! {
    /// The name of a task.
    TaskName, "the task's name", 63
}
name! {
    /// The name of a suspension.
    SuspensionName, "the suspension's name", 63
}
name! {
    /// The name of a secret, unique within its workload. The Kubernetes Secret that is created from
    /// it has the same name.
    SecretName, "the secret's name", 63
}
name! {
    /// The name of a change or an incident.
    TicketName, "the ticket's name", 80
}
name! {
    /// The name of a plan, unique within its catalogue entry.
    PlanName, "the plan's name", 40
}
name! {
    /// The unit of a price. The federation measures `once`, `month`, `cpu-hour`, `memory-gib-hour`
    /// and `storage-gib-hour`. The provider reports any other unit.
    UnitName, "the unit", 40
}
