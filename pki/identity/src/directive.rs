//! Directives: orders that m of n coordinators signed. They can be verified without the Raft log.
//!
//! ```text
//! payload   = JSON of a Directive
//! signature = coordinator's key over PAE(DIRECTIVE_TYPE, payload)        (at least m, each by another coordinator)
//! chain     = the predecessor of number 1 is the federation's id, that of number n+1 the SHA-256 of a payload with number n
//! ```
//!
//! This module does not check whether a directive follows the known ones. The code that stores
//! directives does.

mod error;
mod signing;

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verbund_model::phrase;
use verbund_model::resource::{DirectiveAction, Federation, Millis, SignedDirective};
use verbund_model::{FederationId, Hash, KeyId, NodeId};

use crate::envelope::pae;
use crate::recovery;
use crate::verify::{SignatureVerifier, key_id, sha256};
pub use error::{DirectiveError, LogPlace};
pub use signing::{add_signature, from_file, signatures, to_file};

/// Payload type of a directive, version 1.
pub const DIRECTIVE_TYPE: &str = "application/vnd.verbund.directive.v1+json";
/// Payload type of the question by which an excluded node gets its directive.
pub const EXCLUDED_TYPE: &str = "application/vnd.verbund.excluded.v1";
/// Version of the directive's schema.
pub const SCHEMA: u32 = 1;
/// Maximum length of a payload in bytes. Together with its signatures, it fits into a statement.
pub const MAX_DIRECTIVE: usize = 128 * 1024;
/// Maximum number of signatures, which is also that of coordinators.
pub const MAX_SIGNATURES: usize = 25;
/// Maximum length of a reason in characters.
pub const MAX_REASON: usize = 1_000;

/// An order that m coordinators sign. Unknown and duplicate fields are refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "DirectivePayload")]
pub struct Directive {
    /// Version of this schema, which is 1.
    pub v: u32,
    /// Id of the federation for which the directive is valid.
    pub federation: FederationId,
    /// Generation of the federation for which the directive is issued.
    pub generation: u32,
    /// Number of the directive, from 1.
    pub number: u64,
    /// Hash of the directive with the previous number. The first directive contains the id of the
    /// federation.
    pub predecessor: Hash,
    /// Version of the set of coordinators whose signatures count.
    pub coordinator_set_version: u64,
    /// Time at which the directive was issued, by its author's clock, in milliseconds since 1970.
    pub issued: Millis,
    /// The action that the directive orders.
    pub order: DirectiveAction,
    /// Whether the directive applies even if it costs the federation its quorum.
    pub accept_quorum_loss: bool,
}

impl Directive {
    /// Parses a payload and checks its form. Does not check signatures.
    pub fn from_payload(payload: &[u8]) -> Result<Self, DirectiveError> {
        if payload.len() > MAX_DIRECTIVE {
            return Err(DirectiveError::TooLarge { found: payload.len() });
        }
        let directive: Self = serde_json::from_slice(payload)
            .map_err(|e| DirectiveError::Form { reason: e.to_string() })?;
        if directive.v != SCHEMA {
            return Err(DirectiveError::Version { found: directive.v });
        }
        directive.check()?;
        Ok(directive)
    }

    /// Returns the payload bytes to sign.
    #[must_use]
    pub fn to_payload(&self) -> Vec<u8> {
        // This cannot fail: all maps have string keys, and no field has a serialiser that fails.
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// Returns the bytes that a node signs to ask which directive excluded its site:
    /// `PAE(EXCLUDED_TYPE, federation (32) ‖ node (8, big-endian))`. Replaying the question gains
    /// nothing: only members receive it, and they may read the directive anyway.
    #[must_use]
    pub fn question_of_excluded(federation: &FederationId, node: NodeId) -> Vec<u8> {
        pae(EXCLUDED_TYPE, &[&federation.0.0[..], &node.0.to_be_bytes()].concat())
    }

    /// Verifies a signed directive against the federation's current id, generation and
    /// coordinators. Fails if there is a signature by anybody else, an invalid one, or a second one
    /// by the same coordinator. Fails with [`DirectiveError::TooFew`] only if everything else is
    /// valid.
    pub fn verify(
        signed: &SignedDirective,
        federation: &Federation,
        verifier: &dyn SignatureVerifier,
    ) -> Result<Self, DirectiveError> {
        let directive = Self::for_federation(&signed.payload.0, federation)?;
        let have = signatures(signed, federation, verifier)?.len();
        let need = federation.coordinators.threshold as usize;
        if have < need { Err(DirectiveError::TooFew { have, need }) } else { Ok(directive) }
    }

    /// Parses a directive and checks that it is for this federation. Ignores its signatures.
    pub fn for_federation(payload: &[u8], federation: &Federation) -> Result<Self, DirectiveError> {
        let directive = Self::from_payload(payload)?;
        if directive.federation != federation.id {
            return Err(DirectiveError::WrongFederation { found: directive.federation });
        }

        let (found, current) = (directive.generation, federation.generation);
        // An exclusion stays valid in later generations. Whether a recovery is still to be carried
        // out is checked elsewhere.
        if found > current {
            return Err(DirectiveError::WrongGeneration { found, current });
        }

        let (found, current) = (directive.coordinator_set_version, federation.coordinators.version);
        if found != current {
            return Err(DirectiveError::WrongSet { found, current });
        }

        let named = directive.order.keys();
        let coordinators = federation.coordinators.keys.iter().map(key_id);
        match coordinators.into_iter().find(|key| named.contains(key)) {
            Some(key) => Err(DirectiveError::NamesCoordinator { key }),
            None => Ok(directive),
        }
    }

    /// Returns the hash that identifies a directive, also as the predecessor of the next one.
    #[must_use]
    pub fn hash_of(signed: &SignedDirective) -> Hash {
        sha256(&signed.payload.0)
    }

    /// Returns the bytes that a coordinator signs.
    #[must_use]
    pub fn message(payload: &[u8]) -> Vec<u8> {
        pae(DIRECTIVE_TYPE, payload)
    }

    fn check(&self) -> Result<(), DirectiveError> {
        let rule = |field, reason| Err(DirectiveError::Rule { field, reason });
        if self.number == 0 {
            return rule("number", phrase::numbered_from_one());
        }
        if self.number == 1 && self.predecessor != self.federation.0 {
            return rule("predecessor", phrase::first_follows_federation());
        }

        let reason = self.order.reason();
        let long = reason.chars().count() > MAX_REASON;
        if reason.trim().is_empty() || long || reason.chars().any(char::is_control) {
            return rule("reason", phrase::bad_reason(MAX_REASON));
        }

        let sites = self.order.sites();
        let names: BTreeSet<_> = sites.iter().map(|site| &site.site).collect();
        if names.len() != sites.len() {
            return rule("sites", phrase::site_twice());
        }

        self.order.recovery().map_or(Ok(()), |recovery| recovery::check_form(recovery, self))
    }
}

/// All names and keys that directives exclude, for fast lookup without the replicated state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Distrust {
    /// Names of sites. Excludes their trust domains, too.
    pub sites: BTreeSet<verbund_model::SiteName>,
    pub organisations: BTreeSet<verbund_model::OrgName>,
    pub nodes: BTreeSet<verbund_model::NodeId>,
    pub keys: BTreeSet<KeyId>,
}

impl Distrust {
    /// Adds everything that an order excludes. Nothing is ever removed.
    pub fn add(&mut self, order: &DirectiveAction) {
        self.sites.extend(order.sites().into_iter().map(|site| site.site));
        self.organisations.extend(order.organisations());
        self.nodes.extend(order.nodes());
        self.keys.extend(order.keys());
    }
}
