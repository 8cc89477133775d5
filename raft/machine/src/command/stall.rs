//! Verdicts about single nodes. A stalled node is silent or appends nothing, although its site may
//! be present. It gives its vote to another node, and no workload moves.

use serde::{Deserialize, Serialize};
use verbund_model::resource::{Node, VoterFinding};
use verbund_model::{NodeId, Refusal, phrase};

use crate::command_context::{CommandContext, conflict};
use crate::object::label;
use crate::state::State;
use crate::table::Row;

/// The last verdict about a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Stall {
    /// It rises with each verdict, so that old statements never count again.
    number: u64,
    stalled: bool,
}

impl Row for Stall {
    const TAG: u8 = 85;
    type Key = NodeId;
}

impl State {
    fn stall(&self, node: NodeId) -> Stall {
        self.tables.stalls.get(&node).copied().unwrap_or_default()
    }

    /// Returns true if the voters found that a node is silent or appends nothing.
    #[must_use]
    pub fn is_stalled(&self, node: NodeId) -> bool {
        self.stall(node).stalled
    }

    /// Returns the only finding about a node that can become a verdict now.
    #[must_use]
    pub fn next_finding_about(&self, node: NodeId) -> VoterFinding {
        let Stall { number, stalled } = self.stall(node);
        VoterFinding::NodeProgress { node, number, stalled: !stalled }
    }
}

impl CommandContext<'_> {
    pub(super) fn check_stall(&self, node: NodeId, finding: &VoterFinding) -> Result<(), Refusal> {
        self.existing::<Node>(&node)?;
        if *finding == self.state.next_finding_about(node) {
            return Ok(());
        }
        Err(conflict(phrase::nothing_due_for(label::<Node>(&node))))
    }

    pub(super) fn record_stall(&mut self, node: NodeId, stalled: bool) {
        let number = self.state.stall(node).number.saturating_add(1);
        self.state.tables.stalls.put(node, Stall { number, stalled });
        self.state.remember_plan(self.index);
    }
}
