//! How a site becomes a member: an invitation, a request, approvals.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Address, Der, Land, Millis};
use crate::id::{Hash, KeyId, NodeId, OrgName, SiteName};
use crate::key::PublicKey;

/// An invitation of a site. Its one-time key may sign exactly one request for admission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Invitation {
    /// The one-time key.
    pub key: PublicKey,
    /// Name of the invited site.
    pub site: SiteName,
    /// Name of the organisation that runs the site.
    pub organisation: OrgName,
    /// End of the invitation.
    pub expires: Millis,
    /// Id of the key of the coordinator who created the invitation.
    pub invited_by: KeyId,
    /// State of the invitation.
    pub used: InvitationUse,
}

/// The state of an invitation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum InvitationUse {
    /// The invitation can still be used.
    Open,
    /// A coordinator has withdrawn the invitation.
    Revoked,
    /// The invitation was used for a request for admission.
    Used {
        /// Hash of the request, which is the SHA-256 of its payload.
        request: Hash,
    },
}

/// Proofs that the joining site has the keys in its request. Both are signatures over
/// `PAE("application/vnd.verbund.admission.v1", federation ‖ id of the one-time key ‖ request)`,
/// with the request in JSON. The site proves its sealing key to its contact by opening a test
/// message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Proofs {
    /// Signature of the node's signing key.
    pub node: Der,
    /// Signature of the issuing CA's key.
    pub issuing: Der,
}

/// A joining site's description of itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AdmissionRequest {
    /// Name of the site, as in the invitation.
    pub site: SiteName,
    /// Name of the site's organisation, as in the invitation.
    pub organisation: OrgName,
    /// Land in which the site is located.
    pub land: Land,
    /// Trust anchors of the site's trust domain.
    pub anchors: Vec<Der>,
    /// Certificate of the site's issuing CA.
    pub issuing_certificate: Der,
    /// Key for which others seal secrets of this site.
    pub sealing_key: PublicKey,
    /// Signing key of the site's first node.
    pub node_key: PublicKey,
    /// Addresses of that node. Empty if it accepts no inbound connections.
    pub addresses: Vec<Address>,
}

/// A coordinator's permanent refusal of a request for admission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AdmissionRefusal {
    /// Id of the coordinator's key.
    pub by: KeyId,
    /// Reason for the refusal.
    pub reason: String,
}

/// A request for admission, which is waiting for approvals, admitted or refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Admission {
    /// Hash that coordinators approve. It is the SHA-256 of the request's payload.
    pub hash: Hash,
    /// The site's description of itself.
    pub request: AdmissionRequest,
    /// Ids of the keys of the coordinators who approved.
    pub approvals: BTreeSet<KeyId>,
    /// Id that the site's first node got with the last approval. `null` if the site has not been
    /// admitted.
    pub admitted: Option<NodeId>,
    /// The refusal. `null` if the request was not refused.
    pub refused: Option<AdmissionRefusal>,
}
