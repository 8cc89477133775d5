//! Contents of messages for which no other crate has a type.

use serde::{Deserialize, Serialize};
use verbund_agent_core::Question;
use verbund_lease::{MembershipId, Refused, Voters};
use verbund_model::resource::Millis;
use verbund_model::{FederationId, NodeId};
use verbund_rules::MeasurementOrder;

/// The metadata key that marks the status for [`crate::AgentServiceError::Unavailable`], so that a
/// client can distinguish it from a broken connection.
pub(crate) const NOT_NOW: &str = "verbund-not-now";

/// The voters of one membership, as the site's daemon knows them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Membership {
    pub id: MembershipId,
    pub voters: Voters,
}

/// The refusal of a voter to renew a lease.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Refusal {
    pub voter: NodeId,
    pub why: Refused,
}

/// The sessions of an agent's key. The agent needs them to sign.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Sessions {
    pub federation: FederationId,
    pub generation: u32,
    /// The number of the key's last session, or 0 if it had none.
    pub last: u64,
    /// The time of the replicated state.
    pub time: Millis,
    /// The last session, if it can be continued.
    #[serde(skip)]
    pub open: Option<OpenSession>,
}

/// A session that an agent can continue even if it has not stored anything about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OpenSession {
    pub until: Millis,
    /// The highest sequence number that was used in the session.
    pub highest: u64,
}

/// A certificate that the site issued.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Certified {
    /// Certificates in DER, leaf first, without the anchor.
    pub chain: Vec<Vec<u8>>,
    /// The site's trust anchor, in DER.
    pub anchor: Vec<u8>,
    /// All current trust anchors of the site, in DER. They replace those that the agent has. If the
    /// list is empty, the agent keeps its anchors.
    pub anchors: Vec<Vec<u8>>,
}

/// The name by which agents list their support for [`AgentTask::Measure`].
pub(crate) const MEASURE: &str = "measure";

/// What a daemon asks of an agent. Users can only send questions, never an order to measure.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum AgentTask {
    Measure(Box<MeasurementOrder>),
    #[serde(untagged)]
    Question(Question),
}
