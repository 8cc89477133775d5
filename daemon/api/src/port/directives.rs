//! Directives, as the API shows them.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_identity::{Directive, DirectiveError, SignedReceipt};
use verbund_model::resource::{DirectiveAction, Millis, SignedDirective, SignedLogEnd};
use verbund_model::{Hash, NodeId, OrgName, SiteName};

/// A directive in force at the node that answers, with the receipts of all nodes that have
/// confirmed it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "LiveDirective")]
pub struct DirectiveView {
    /// Hash that identifies the directive.
    pub hash: Hash,
    /// Number of the directive.
    pub number: u64,
    /// Version of the set of coordinators whose members signed the directive.
    pub coordinator_set_version: u64,
    /// Time at which the directive was issued, by its author's clock, in milliseconds since 1970.
    pub issued: Millis,
    /// The action that the directive orders.
    pub order: DirectiveAction,
    /// Whether the directive applies even if it costs the federation its quorum.
    pub accept_quorum_loss: bool,
    /// Time at which the directive took effect at the node that answers, by its clock, in
    /// milliseconds since 1970.
    pub heard: Millis,
    /// Whether the log has recorded the directive, as far as the node that answers has applied the
    /// log.
    pub recorded: bool,
    /// Receipts that the node that answers has received.
    pub receipts: Vec<SignedReceipt>,
    /// Nodes whose receipts are still missing.
    pub awaited: Vec<Awaited>,
    /// The signed bytes of the directive, with their signatures.
    pub signed: SignedDirective,
}

/// A node and its site.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Awaited {
    /// Name of the site.
    pub site: SiteName,
    /// Id of the node.
    pub node: NodeId,
}

/// An exclusion for which a directive is to be created.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum WantedExclusion {
    /// Excludes a site.
    ExcludeSite {
        /// Name of the site.
        site: SiteName,
        /// Reason for the exclusion, 1 to 1,000 characters.
        reason: String,
        /// Whether the exclusion applies even if it costs the federation its quorum.
        accept_quorum_loss: bool,
    },
    /// Excludes an organisation, with all organisations below it.
    ExcludeOrganisation {
        /// Name of the organisation.
        organisation: OrgName,
        /// Reason for the exclusion, 1 to 1,000 characters.
        reason: String,
        /// Whether the exclusion applies even if it costs the federation its quorum.
        accept_quorum_loss: bool,
    },
    /// Like `excludeSite`, but `impact.workloads` of the answer is about a suspension.
    SuspendSite {
        /// Name of the site.
        site: SiteName,
    },
    /// Like `excludeOrganisation`, but `impact.workloads` of the answer is about a suspension.
    SuspendOrganisation {
        /// Name of the organisation.
        organisation: OrgName,
    },
}

/// A new directive without signatures, and its consequences.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "DrawnDirective")]
pub struct Drawn<Impact> {
    /// The directive to sign.
    pub directive: Directive,
    /// Consequences of the directive (an `Impact`).
    pub impact: Impact,
}

/// The end of a node's log, and the members that this log contains. A directive for the recovery
/// from a lost quorum is created from these.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LogEndView {
    /// The end of the log, signed by its node.
    pub signed: SignedLogEnd,
    /// Version of the set of coordinators in this log.
    pub coordinator_set_version: u64,
    /// Number of coordinators that must sign the directive.
    pub threshold: u32,
    /// Nodes that can vote. There is one set, or two while a change of voters is in progress.
    pub voters: Vec<BTreeSet<NodeId>>,
    /// The active nodes and their sites.
    pub nodes: Vec<Awaited>,
    /// For each other node, the highest index for which this node has seen a head with its
    /// signature.
    pub seen: Vec<SeenHead>,
    /// Number and hash of the last directive that the node has. `null` if it has none.
    pub last_directive: Option<(u64, Hash)>,
    /// Whether the log was restored from a backup. Its node then cannot vote, and can only found
    /// the next generation.
    pub restored: bool,
}

/// The highest index for which a node has signed a head.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SeenHead {
    /// Id of the node.
    pub node: NodeId,
    /// Log index of the head.
    pub index: u64,
}

/// Why a directive was not accepted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TakeError {
    #[error(transparent)]
    Invalid(#[from] DirectiveError),
    #[error(
        "the directive is signed by version {found} of the list of coordinators, but this node knows only version {known}"
    )]
    Ahead { found: u64, known: u64 },
    #[error("the surviving node rejects the recovery: {reason}")]
    NotRecovered {
        /// Shown to the caller.
        reason: String,
    },
    /// The node could not store the directive, so nobody may rely on this node to enforce it.
    #[error("cannot store the directive: {reason}")]
    Failed {
        /// Shown to the caller.
        reason: String,
    },
}
