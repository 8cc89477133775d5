//! The messages between joining site and contact, as JSON.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use verbund_identity::Envelope;
use verbund_model::resource::{Address, Der};
use verbund_model::{FederationId, Hash, KeyId, NodeId, OrgName, PublicKey, Refusal, SiteName};

use verbund_texts::t;

/// Maximum size of a message in bytes.
pub const MAX_MESSAGE: usize = 1024 * 1024;

/// Context of an encrypted challenge (HPKE `info`), so that nobody can have it decrypted as
/// something else.
pub const CHALLENGE_INFO: &[u8] = b"verbund.join.challenge.v1";

/// The contact's federation.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Hello {
    pub federation: FederationId,
    pub name: SiteName,
    pub generation: u32,
}

/// The contact's clock.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Time {
    /// Milliseconds since 1970.
    pub now: u64,
}

/// Request for a challenge to the key with which the site will decrypt secrets.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ChallengeRequest {
    /// The invitation that the site will use.
    pub invitation: KeyId,
    pub sealing_key: PublicKey,
}

/// A challenge that only the owner of the sealing key can decrypt.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Challenge {
    pub id: Hash,
    /// HPKE ciphertext (encapsulated key ‖ ciphertext).
    pub sealed: Der,
}

/// The request, with everything that the contact checks before it submits it.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct JoinRequest {
    /// Id of the challenge.
    pub challenge: Hash,
    /// The decrypted challenge.
    pub answer: Hash,
    /// The signed `RequestAdmission`.
    pub envelope: Envelope,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AdmissionStatus {
    /// Hash that coordinators approve.
    pub subject: Hash,
    /// Approvals so far.
    pub have: u32,
    /// Approvals needed.
    pub need: u32,
    /// Present once the site is admitted.
    pub admitted: Option<Admitted>,
}

/// Data that a new site needs to start its daemon.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Admitted {
    pub node: NodeId,
    /// Log index at which `members` is correct.
    pub index: u64,
    /// Bytes of the genesis document. The joining site checks their hash.
    pub genesis: Der,
    /// Members to connect to first. Later, the replicated state names them.
    pub members: Vec<Member>,
}

/// A node of the federation, with what is needed to authenticate and reach it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Member {
    pub node: NodeId,
    pub site: SiteName,
    pub organisation: OrgName,
    pub anchors: Vec<Der>,
    pub addresses: Vec<Address>,
}

/// A node's question why its site was excluded. Only the node itself gets an answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExclusionRequest {
    /// Signature with the node's registered key over `Directive::question_of_excluded`.
    pub signature: Der,
}

/// The answer to the question whether a node was removed. Anyone may ask: ids are not secret, and
/// no other endpoint accepts a removed node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Membership {
    pub node: NodeId,
    /// True if the node was removed permanently.
    pub removed: bool,
}

/// A revocation list with its CA's certificate.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BroughtList {
    /// The site of the CA.
    pub site: SiteName,
    /// Certificate of the CA.
    pub issuer: Der,
    pub list: Der,
}

/// Request and response when two nodes exchange revocation lists.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ListsMessage {
    /// Number of the newest list of each CA that the sender has.
    pub held: BTreeMap<KeyId, u64>,
    /// Lists that the receiver lacks, as far as the sender knows.
    pub lists: Vec<BroughtList>,
}

/// Why the contact refuses a request.
#[derive(Clone, Debug, Serialize, Deserialize, thiserror::Error)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum JoinRefusal {
    #[error("{}", t!("join-too-many", seconds = *.seconds))]
    TooMany {
        /// Time until the next attempt is accepted.
        seconds: u64,
    },
    #[error("{}", t!("join-malformed", reason = .reason.as_str()))]
    Malformed { reason: String },
    /// The challenge is unknown, has expired, or was answered wrongly.
    #[error("{}", t!("join-challenge", reason = .reason.as_str()))]
    Challenge { reason: String },
    #[error("{}", t!("join-refused", reason = verbund_errors::refusal(.refusal)))]
    Refused {
        #[serde(with = "verbund_model::outcome::with_phrases")]
        refusal: Refusal,
    },
    /// A coordinator rejected the request permanently.
    #[error("{}", t!("join-turned-down", key = .by.0.short(), reason = .reason.as_str()))]
    TurnedDown {
        /// Key of the coordinator.
        by: KeyId,
        /// The coordinator's reason.
        reason: String,
    },
    #[error("{}", t!("join-not-found"))]
    NotFound,
    #[error("{}", t!("join-unavailable", reason = .reason.as_str()))]
    Unavailable { reason: String },
}
