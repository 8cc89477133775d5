//! The token that requests the next page of a list.

use data_encoding::BASE64URL_NOPAD;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::view::Kind;

/// Maximum number of resources on one page.
pub const MAX_LIMIT: usize = 1000;
/// Number of resources on one page if the request sets no limit.
pub const DEFAULT_LIMIT: usize = 100;

/// The position at which the next page begins. Callers treat it as opaque. It contains nothing that
/// its holder may not know, and a forged one only begins elsewhere in the same list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Continue {
    kind: Kind,
    after: String,
}

impl Continue {
    /// Continues the list of `kind` after the name `after`.
    #[must_use]
    pub fn new(kind: Kind, after: impl Into<String>) -> Self {
        Self { kind, after: after.into() }
    }

    #[must_use]
    pub fn to_token(&self) -> String {
        // Serialising strings cannot fail.
        BASE64URL_NOPAD.encode(&serde_json::to_vec(self).unwrap_or_default())
    }

    /// Returns the name after which the page starts. `None` if the token is invalid, or is for
    /// another kind.
    #[must_use]
    pub fn after(token: &str, kind: Kind) -> Option<String> {
        if token.len() > 1024 {
            return None;
        }
        let bytes = BASE64URL_NOPAD.decode(token.as_bytes()).ok()?;
        let this: Self = serde_json::from_slice(&bytes).ok()?;
        (this.kind == kind).then_some(this.after)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn token_is_valid_only_for_its_kind() {
        let token = Continue::new(Kind::Site, "nord").to_token();
        assert_eq!(Continue::after(&token, Kind::Site).as_deref(), Some("nord"));
        assert_eq!(Continue::after(&token, Kind::Node), None);
        for bad in ["", "!", "AAAA", &"A".repeat(2000), &token[1..]] {
            assert_eq!(Continue::after(bad, Kind::Site), None, "{bad:?}");
        }
    }
}
