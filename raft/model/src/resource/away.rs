//! Announced absences of nodes.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Millis;
use crate::id::NodeId;

/// The announcement that a node is away for some minutes. While all nodes of a site are away, the
/// site does not count as lost, and its workloads do not move.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(rename = "NodeAbsenceDocument")]
pub struct NodeAbsence {
    /// Id of the node.
    pub node: NodeId,
    /// Latest end of the absence. Commands contain milliseconds since 1970, resources an RFC 3339
    /// time.
    pub until: Millis,
    /// Whether the absence is announced even if too few voters are left for a quorum.
    #[serde(default)]
    pub accept_quorum_loss: bool,
}
