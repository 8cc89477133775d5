//! Asks peers for members that were admitted while this node was offline.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Notify;
use verbund_model::NodeId;

use super::HeadTracker;
use crate::local::{Local, proto};
use crate::peers::Peers;
use crate::peers::missed_members::{MissedMembers, ReportedMembers};

const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// Requests members from a peer if this node lacks a change of them and receives no entries.
pub(crate) struct MemberCatchUp {
    pub(crate) local: Arc<Local>,
    pub(crate) head_tracker: Arc<HeadTracker>,
    pub(crate) peers: Arc<Peers>,
    pub(crate) reported_members: Arc<ReportedMembers>,
    pub(crate) members_changed: Arc<Notify>,
    pub(crate) interval: Duration,
}

impl MemberCatchUp {
    /// Runs until it is cancelled.
    pub(crate) async fn run(self) {
        let mut last = None;
        loop {
            tokio::time::sleep(2 * self.interval).await;
            let applied = self.local.published.state().applied().index;
            let stuck = last.replace(applied) == Some(applied);
            if !stuck {
                continue;
            }
            for peer in self.head_tracker.knowing_newer_members(applied) {
                if self.ask(peer, applied).await {
                    break;
                }
            }
        }
    }

    /// Asks a peer for the members that changed after `since`. Returns true if its answer is used.
    async fn ask(&self, peer: NodeId, since: u64) -> bool {
        let request =
            self.peers.request(peer, proto::MembersRequest { since }, Some(ANSWER_TIMEOUT));
        let mut client = self.peers.heads(peer);
        let reply = match tokio::time::timeout(ANSWER_TIMEOUT, client.members(request)).await {
            Ok(Ok(reply)) => reply.into_inner(),
            Err(_) => {
                tracing::debug!(%peer, "cannot fetch members from this peer in time; trying another one");
                return false;
            }
            Ok(Err(status)) => {
                tracing::debug!(%peer, %status, "cannot fetch members from this peer; trying another one");
                return false;
            }
        };

        let state = self.local.published.state();
        let Some(members) = MissedMembers::read(reply.index, &reply.members, &state) else {
            tracing::warn!(%peer, "rejected a list of members that is malformed or too long; trying another peer");
            return false;
        };

        tracing::info!(%peer, index = reply.index,
            "members changed while this node was offline; received them from a peer");
        self.reported_members.set(members);
        self.members_changed.notify_one();
        true
    }
}
