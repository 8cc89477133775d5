//! Detects that this node runs on an old copy of its disk. Peers send this node the newest head
//! that they have received from it.
//!
//! Such a node has lost votes, entries and refused leases, and must not take part under its id
//! (lease.md 13). It learns of this before it votes or accepts calls, because a majority of sites
//! must answer it first. Votes and refusals are not detected if no entry reached the node after
//! them, because then there is no later head.

use verbund_identity::SignedHead;
use verbund_model::NodeId;

use super::DirectiveHandler;
use crate::local::ended::Ended;

impl DirectiveHandler {
    /// Reads the newest head of this node that a peer has seen. `head` is JSON, or empty. If this
    /// node's log ends before that index, the node stops permanently. A peer cannot forge the head,
    /// because this node has signed it.
    pub(crate) fn recall(&self, witness: NodeId, head: &[u8]) {
        let Ok(head) = serde_json::from_slice::<SignedHead>(head) else { return };
        // If the log cannot be read, the node stops anyway.
        let Ok(last) = self.log_end.log.last() else { return };
        let (last, signed) = (last.map_or(0, |last| last.index), head.head.index);
        if signed <= last
            || head.node != self.local.id
            || !self.head_tracker.is_signed(witness, &head)
        {
            return;
        }
        #[cfg(feature = "tamper")]
        if !self.local.defends(crate::local::tamper::Defence::Recall) {
            return;
        }

        if self.local.participation.is_restored() {
            // A restored node does not take part anyway. But the operator must know what was lost
            // before the node founds a generation.
            self.local.participation.note_forgotten(signed);
            return;
        }

        let ended = Ended::RolledBack { node: self.local.id, last, signed, witness };
        if self.local.participation.ended().is_none() {
            tracing::error!(node = %self.local.id, %ended, "node halted; it no longer takes part in the federation");
        }
        self.local.participation.end(ended);
    }
}
