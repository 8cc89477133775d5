//! The replacement of a site's trust anchor, without a moment in which the site is not trusted.
//!
//! ```text
//!      m coordinators agree to      every node trusts it;      the last CA below
//!      what the old one vouches     a CA below it issues       the old one is out
//! old ─────────────────────────▶ both ───────────────────▶ both ─────────────────▶ new
//!  ▲                              │  ▲                       │
//!  └── the new one is taken back ─┘  └─ a CA below the old ──┘
//!                                       one issues again
//! ```

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Der;
use crate::id::{KeyId, NodeId};

/// The confirmation of a site's new trust anchor by the present one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Voucher {
    /// The site's present root confirms the new root.
    Root {
        /// Certificate with the name and key of the new root, issued by the present root.
        link: Der,
    },
    /// The site's CA is the trust anchor, because it is below an authority's PKI. It cannot issue a
    /// certificate for another CA, so it signs instead.
    Authority {
        /// Signature of the present issuing CA. It covers
        /// `PAE("application/vnd.verbund.authority.v1", body)`, where the body consists of the
        /// federation's id, the site's name and the certificate, separated by line feeds.
        endorsement: Der,
        /// Signature of the new CA over the same bytes, which proves that the site has its key.
        proof: Der,
    },
}

/// A trust anchor that is replacing the present one of a site. Both are valid until the replacement
/// is complete.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Succession {
    /// Id of the new anchor's key.
    pub anchor: KeyId,
    /// Certificate for the new root, issued by the present root. The site's nodes present it, so
    /// that clients that know only the old root can verify the new one. `null` if the site's CA is
    /// below an authority's PKI.
    pub link: Option<Der>,
    /// Ids of the nodes that have not confirmed yet that they trust the new anchor. As long as one
    /// of them is active, CAs below the new anchor cannot issue certificates.
    pub awaited: BTreeSet<NodeId>,
    /// Ids of the keys of the site's CAs that are below the new anchor. All other CAs are below the
    /// old one.
    pub authorities: BTreeSet<KeyId>,
}
