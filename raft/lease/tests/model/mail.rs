//! All messages that were sent and may still arrive: late, in any order, repeatedly or never.

use std::collections::BTreeSet;

use verbund_lease::{Answer, Generation, Grant, MembershipId, Renewal, Stopped, Tick};
use verbund_model::NodeId;

/// A signed statement that a generation has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EndStatement {
    pub node: NodeId,
    pub generation: Generation,
    pub membership: MembershipId,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub struct Mail {
    /// Each comes with the tick at which the renewal was sent. This also applies to the next two
    /// sets.
    pub renewals: BTreeSet<(Tick, Renewal)>,
    pub answers: BTreeSet<(Tick, Answer)>,
    pub grants: BTreeSet<(Tick, Grant)>,
    pub statements: BTreeSet<EndStatement>,
    pub receipts: BTreeSet<Stopped>,
}

impl Mail {
    /// Drops renewals, answers and grants that are too old to give a lease. They could only make
    /// voters wait longer.
    pub fn forget(&mut self, now: Tick, length: u64) {
        self.renewals.retain(|(sent, _)| now < sent + length);
        self.answers.retain(|(sent, _)| now < sent + length);
        self.grants.retain(|(sent, _)| now < sent + length);
    }
}
