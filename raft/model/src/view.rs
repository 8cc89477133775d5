//! Resources in the declarative form that Kubernetes users know.

use std::fmt;
use std::str::FromStr;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// The API version of every resource of this release.
pub const API_VERSION: &str = "verbund.de/v1";

macro_rules! names {
    ({} $(
        $(#[$doc:meta])*
        $kind:ident: $value:ty {
            $plural:literal, $said:literal, $tag:literal;
            $table:ident $(, $one:ident)?: $key:ty = $key_of:expr;
            status [$($status:literal),*] times [$($time:literal),*] $(lifted $lifted:literal)?
        }
    )*) => {
        /// The kinds of resources. In URLs and on the command line they are named by their plural.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
        pub enum Kind {
            $($(#[$doc])* $kind,)*
        }

        impl Kind {
            /// Every kind.
            pub const ALL: &[Self] = &[$(Self::$kind),*];

            /// Returns the plural for URLs and the command line.
            #[must_use]
            pub const fn plural(self) -> &'static str {
                match self { $(Self::$kind => $plural,)* }
            }

            /// Returns the name, as in the field `kind`.
            #[must_use]
            pub const fn as_str(self) -> &'static str {
                match self { $(Self::$kind => stringify!($kind),)* }
            }

            /// Returns the words before a resource's name in refusals, such as `catalogue entry`.
            /// Programs read them.
            #[must_use]
            pub const fn said(self) -> &'static str {
                match self { $(Self::$kind => $said,)* }
            }

            /// Returns the fields that contain times: RFC 3339 for people, milliseconds since 1970
            /// in the state.
            #[must_use]
            pub const fn times(self) -> &'static [&'static str] {
                match self { $(Self::$kind => &[$($time),*],)* }
            }
        }
    };
}

crate::kinds!(names! {});

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// Why a text is not the name of a kind.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("there is no kind {got:?}: wanted one of {}", Kind::ALL.iter().map(|k| k.plural()).collect::<Vec<_>>().join(", "))]
pub struct KindError {
    /// The given text, cut to 80 characters.
    pub got: String,
}

impl FromStr for Kind {
    type Err = KindError;

    /// Accepts the plural (`sites`) or the name (`Site`), the latter in any case.
    fn from_str(text: &str) -> Result<Self, KindError> {
        let found =
            Self::ALL.iter().find(|k| k.plural() == text || k.as_str().eq_ignore_ascii_case(text));
        found.copied().ok_or_else(|| KindError { got: text.chars().take(80).collect() })
    }
}

/// Name, version and times of a resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Metadata {
    /// Name of the resource, unique within its kind.
    pub name: String,
    /// Log index of the last change, for compare-and-set.
    pub resource_version: u64,
    /// Time of the creation (RFC 3339, UTC, with milliseconds).
    pub created: String,
    /// Time of the last change (RFC 3339, UTC, with milliseconds).
    pub changed: String,
}

/// A resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "WholeResource")]
pub struct Resource {
    /// API version, which is `verbund.de/v1`.
    pub api_version: String,
    /// Kind of the resource.
    pub kind: Kind,
    /// Name, version and times of the resource.
    pub metadata: Metadata,
    /// The desired state, as requested by the resource's author.
    #[schemars(with = "Map<String, Value>")]
    pub spec: Value,
    /// The actual state, as determined by the federation. `null` if the kind has no status.
    #[serde(default)]
    #[schemars(with = "Option<Map<String, Value>>")]
    pub status: Value,
}

/// The type of change in an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "EventChange")]
pub enum Change {
    /// The resource was created.
    Created,
    /// The resource was changed.
    Updated,
    /// The resource was deleted.
    Deleted,
}

/// One change of one resource, as reported by a watch. Events are ordered by `index` and `part`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Event {
    /// Log index of the entry that made the change.
    pub index: u64,
    /// Position among the changes of that entry, from 0.
    pub part: u32,
    /// Type of change.
    pub change: Change,
    /// The resource after the change, or before its deletion.
    pub resource: Resource,
}
