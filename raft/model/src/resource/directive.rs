//! Directives: orders of m of n coordinators. Every daemon carries them out immediately, without
//! waiting for the log.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Der, Millis, Recovery, Repair};
use crate::id::{Hash, KeyId, NodeId, OrgName, SiteName};

/// An excluded site with all nodes and keys by which others could trust it. The directive contains
/// them, so that a daemon can enforce it without the federation's state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExcludedSite {
    /// Name of the site, which is also part of the name of its trust domain.
    pub site: SiteName,
    /// Ids of the site's nodes.
    pub nodes: BTreeSet<NodeId>,
    /// Ids of the keys of its trust anchors, issuing CAs, nodes and agents, and of the users who
    /// are excluded with it.
    pub keys: BTreeSet<KeyId>,
}

// Exported as `DirectiveAction`. It keeps this name here, because serde quotes it in errors, which
// replicas hash.
/// The action that a directive orders.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Order {
    /// Permanently excludes a site from the federation.
    ExcludeSite {
        /// Name of the site.
        site: SiteName,
        /// Ids of the site's nodes.
        nodes: BTreeSet<NodeId>,
        /// Ids of the keys of its trust anchors, issuing CAs, nodes and agents, and of the users
        /// who are excluded with it.
        keys: BTreeSet<KeyId>,
        /// Reason for the exclusion, 1 to 1,000 characters.
        reason: String,
    },
    /// Permanently excludes an organisation from the federation, with its sites.
    ExcludeOrganisation {
        /// Name of the organisation.
        organisation: OrgName,
        /// Names of all organisations below it. They are excluded, too.
        below: BTreeSet<OrgName>,
        /// Sites of all these organisations.
        sites: Vec<ExcludedSite>,
        /// Ids of the keys of their users. Keys for which there is no room become invalid when the
        /// log records the directive.
        keys: BTreeSet<KeyId>,
        /// Reason for the exclusion, 1 to 1,000 characters.
        reason: String,
    },
    /// Founds the next generation of the federation from one surviving node, because the quorum is
    /// permanently lost.
    Recover(Recovery),
    /// Ends a stall without a recovery. Needs log format 8.
    Repair {
        /// The step to take.
        repair: Repair,
        /// Reason for the repair, 1 to 1,000 characters.
        reason: String,
    },
}

impl Order {
    /// Returns the excluded sites, each with its nodes and keys.
    #[must_use]
    pub fn sites(&self) -> Vec<ExcludedSite> {
        match self {
            Self::ExcludeSite { site, nodes, keys, .. } => {
                vec![ExcludedSite { site: site.clone(), nodes: nodes.clone(), keys: keys.clone() }]
            }
            Self::ExcludeOrganisation { sites, .. } => sites.clone(),
            Self::Recover(_) | Self::Repair { .. } => Vec::new(),
        }
    }

    /// Returns the excluded organisations.
    #[must_use]
    pub fn organisations(&self) -> BTreeSet<OrgName> {
        match self {
            Self::ExcludeOrganisation { organisation, below, .. } => {
                below.iter().chain([organisation]).cloned().collect()
            }
            Self::ExcludeSite { .. } | Self::Recover(_) | Self::Repair { .. } => BTreeSet::new(),
        }
    }

    /// Returns all nodes that the order names.
    #[must_use]
    pub fn nodes(&self) -> BTreeSet<NodeId> {
        self.sites().into_iter().flat_map(|site| site.nodes).collect()
    }

    /// Returns all keys that the order names.
    #[must_use]
    pub fn keys(&self) -> BTreeSet<KeyId> {
        let mut all: BTreeSet<KeyId> =
            self.sites().into_iter().flat_map(|site| site.keys).collect();
        if let Self::ExcludeOrganisation { keys, .. } = self {
            all.extend(keys);
        }
        all
    }

    /// Returns the recovery, if it is one.
    #[must_use]
    pub const fn recovery(&self) -> Option<&Recovery> {
        match self {
            Self::Recover(recovery) => Some(recovery),
            Self::ExcludeSite { .. } | Self::ExcludeOrganisation { .. } | Self::Repair { .. } => {
                None
            }
        }
    }

    /// Returns the repair, if it is one.
    #[must_use]
    pub const fn repair(&self) -> Option<&Repair> {
        if let Self::Repair { repair, .. } = self { Some(repair) } else { None }
    }

    #[must_use]
    pub const fn is_exclusion(&self) -> bool {
        matches!(self, Self::ExcludeSite { .. } | Self::ExcludeOrganisation { .. })
    }

    #[must_use]
    pub fn reason(&self) -> &str {
        match self {
            Self::ExcludeSite { reason, .. }
            | Self::ExcludeOrganisation { reason, .. }
            | Self::Repair { reason, .. } => reason,
            Self::Recover(recovery) => &recovery.reason,
        }
    }
}

/// A coordinator's signature of a directive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DirectiveSignature {
    /// Id of the coordinator's key.
    pub key: KeyId,
    /// Raw signature `r ‖ s` with the smaller `s`. It covers
    /// `PAE("application/vnd.verbund.directive.v1+json", payload)`.
    pub signature: Der,
}

/// The bytes of a directive with signatures (DSSE). The signatures may be too few or invalid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SignedDirective {
    /// The directive in JSON, as its author wrote it.
    pub payload: Der,
    /// Signatures of the coordinators.
    pub signatures: Vec<DirectiveSignature>,
}

/// A directive that the log has recorded. The federation's state already contains its consequences.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RecordedDirective {
    /// SHA-256 of the directive's payload.
    pub hash: Hash,
    /// Number of the directive.
    pub number: u64,
    /// Hash of the directive with the previous number. The first directive contains the id of the
    /// federation.
    pub predecessor: Hash,
    /// Version of the set of coordinators who signed the directive.
    pub coordinator_set_version: u64,
    /// Time at which the directive was issued, by its author's clock.
    pub issued: Millis,
    /// The action that the directive orders.
    pub order: Order,
    /// Whether the directive applies even if it costs the federation its quorum.
    pub accept_quorum_loss: bool,
    /// The signed bytes of the directive, with their signatures.
    pub signed: SignedDirective,
    /// Hash of another directive with the same number that was recorded before. The coordinators
    /// then issued two, and both are valid. `null` if there is no other.
    pub beside: Option<Hash>,
}
