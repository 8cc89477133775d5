//! The signed statements of voters.

use serde::{Deserialize, Serialize};
use verbund_model::resource::{MembershipId, VoterFinding};
use verbund_model::{FederationId, NodeId};

/// A voter's finding, with all values on which the finding depends (rules 7 and 13).
///
/// A finding about a site names the number of the presence or absence that it ends. The state
/// raises that number each time, so that an old statement never counts again.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Statement {
    pub federation: FederationId,
    /// It increases only with a recovery.
    pub federation_generation: u32,
    pub finding: VoterFinding,
    /// The membership that was effective at the voter.
    pub membership: MembershipId,
    pub node: NodeId,
}

const TYPE: &str = "application/vnd.verbund.statement.v1";

impl Statement {
    /// Returns the bytes that the node's registered key signs. Like everything that node keys sign,
    /// they are DSSE's pre-authentication encoding, here of the type
    /// `application/vnd.verbund.statement.v1` and this body (numbers are big-endian):
    ///
    /// ```text
    /// federation 32 | federation generation 4 | membership: term 8, node 8, index 8 | node 8 | kind 1 | length 1 | name | number 8
    /// ```
    ///
    /// Kind, name and number are: 1, cluster, lease generation; or 2, site, presence (unreachable);
    /// or 3, site, absence (returned); or 4 (stalled) or 5 (follows again), the node's id as text,
    /// and the number of earlier verdicts. Names have at most 63 bytes.
    #[must_use]
    pub fn message(&self) -> Vec<u8> {
        let (kind, name, number) = match &self.finding {
            VoterFinding::LeaseEnded { cluster, generation } => {
                (1, cluster.to_string(), *generation)
            }
            VoterFinding::Unreachable { site, presence } => (2, site.to_string(), *presence),
            VoterFinding::Returned { site, presence } => (3, site.to_string(), *presence),
            VoterFinding::NodeProgress { node, number, stalled } => {
                (if *stalled { 4 } else { 5 }, node.to_string(), *number)
            }
        };
        let mut body = Vec::with_capacity(78 + name.len());
        body.extend_from_slice(self.federation.0.as_bytes());
        body.extend_from_slice(&self.federation_generation.to_be_bytes());
        for part in [self.membership.term, self.membership.node, self.membership.index, self.node.0]
        {
            body.extend_from_slice(&part.to_be_bytes());
        }
        body.push(kind);
        // The types of names limit them to 63 bytes.
        body.push(u8::try_from(name.len()).unwrap_or(u8::MAX));
        body.extend_from_slice(name.as_bytes());
        body.extend_from_slice(&number.to_be_bytes());

        let mut message = format!("DSSEv1 {} {TYPE} {} ", TYPE.len(), body.len()).into_bytes();
        message.extend_from_slice(&body);
        message
    }
}

#[cfg(test)]
mod tests;
