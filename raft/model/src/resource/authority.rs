//! A site's CAs beside the one that issues, and the steps by which one replaces the other.
//!
//! ```text
//!            prepare             activate              taint              revoke
//! (nothing) ─────────▶ prepared ──────────▶ issuing ──────────▶ tainted ─────────▶ retired permanently
//!                │  ▲                        │    ▲ activate       │
//!       withdraw │  │    another is activated ▼    │                │
//!                ▼  └───                   previous ◀──────────────┘ activate again
//!             retired
//! ```

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Der;
use crate::id::KeyId;
use crate::key::PublicKey;

/// The phase of a site's next or earlier CA. The CA that issues certificates now does not have a
/// phase.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum AuthorityPhase {
    /// The CA was announced and has not issued any certificates yet.
    Prepared,
    /// The CA has issued certificates before. They are still valid.
    Previous,
    /// The certificates of the CA must be replaced. The CA can then be revoked.
    Tainted,
}

/// A CA of a site that issues no certificates at present.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SiteAuthority {
    /// Key of the CA.
    pub key: PublicKey,
    /// Phase of the CA.
    pub phase: AuthorityPhase,
}

/// One step to replace a site's issuing CA.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum AuthorityStep {
    /// Announces a new CA.
    Prepare {
        /// Certificate of the new CA, issued by a registered root of the site, with path length 0.
        /// Its key must never have belonged to a CA. If the site's CA is below an authority's PKI,
        /// use the action `replaceAnchor` instead, because each CA is then a trust anchor.
        certificate: Der,
        /// Signature of the new CA's key, which proves that the site has it. It covers
        /// `PAE("application/vnd.verbund.authority.v1", body)`, where the body consists of the
        /// federation's id, the site's name and the certificate, separated by line feeds.
        proof: Der,
    },
    /// Lets an announced or previous CA issue certificates. The present one becomes a previous one.
    Activate {
        /// Id of the CA's key.
        key: KeyId,
    },
    /// Declares that the certificates of a previous CA must be replaced.
    Taint {
        /// Id of the CA's key.
        key: KeyId,
    },
    /// Permanently removes a tainted CA. All its certificates become invalid everywhere.
    Revoke {
        /// Id of the CA's key.
        key: KeyId,
    },
    /// Permanently removes an announced CA that has not issued any certificates.
    Withdraw {
        /// Id of the CA's key.
        key: KeyId,
    },
    /// Permanently removes a root of the site during its replacement. Removing the old root
    /// completes the replacement, and removing the new one cancels it. No CA of the site may be
    /// below the removed root.
    DropRoot {
        /// Id of the root's key.
        key: KeyId,
    },
}
