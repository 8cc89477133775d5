//! Finds the other members again, without the log.

use std::collections::BTreeSet;
use std::time::Duration;

use verbund_model::NodeId;

use super::{NodeHandle, age_of};
use crate::peers::roster::SignedRoster;

/// A node that hears no leader for this long looks for other ways to its peers. An election takes
/// less time.
const LEADERLESS: Duration = Duration::from_secs(4);

impl NodeHandle {
    /// Returns the signed lists of members that this node keeps for others, the oldest first.
    #[must_use]
    pub fn rosters(&self) -> Vec<SignedRoster> {
        self.0.rosters.all()
    }

    /// Uses a list of members from any source, if it is newer than the known one and a majority of
    /// the known voters has signed it. Returns true if so. A node that hears a leader needs none, so
    /// strangers cannot keep it busy with signatures.
    pub fn take_roster(&self, signed: &SignedRoster) -> bool {
        self.age().is_none_or(|age| age >= LEADERLESS)
            && self.0.directive_handler.transport.take_roster(signed)
    }

    /// Returns the members that do not answer this voter, and may need its rosters. Never returns an
    /// excluded one.
    #[must_use]
    pub fn lacking_rosters(&self) -> BTreeSet<NodeId> {
        if !self.0.local.published.state().membership().0.voters().contains(&self.id()) {
            return BTreeSet::new();
        }
        let others: BTreeSet<_> = self.0.directive_handler.gossip.others().into_iter().collect();
        &others - &self.0.head_tracker.answering()
    }

    /// While there is no leader, fetches rosters, and offers connections to voters that may have an
    /// old address of this node. Runs until it is cancelled.
    pub(crate) fn find_members(&self) -> impl Future<Output = ()> + Send + use<> {
        let (local, raft) = (self.0.local.clone(), self.0.raft.clone());
        let (rosters, transport) =
            (self.0.rosters.clone(), self.0.directive_handler.transport.clone());

        async move {
            loop {
                tokio::time::sleep(LEADERLESS).await;
                let is_leaderless = age_of(&local, &raft).is_none_or(|age| age >= LEADERLESS);

                // A second process of this node must not attract the calls for the first one.
                transport.call_voters_back(is_leaderless && local.participation.has_heard());
                if is_leaderless {
                    rosters.catch_up().await;
                }
            }
        }
    }
}
