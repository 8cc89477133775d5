//! The leader's decisions about a lease: when to ask the voters to end it, and when to open the
//! next generation. Rule 14.
//!
//! They cannot break safety, because voters and apply check each step. They ensure that a lease
//! never stays unusable.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use verbund_model::{ClusterName, NodeId};

use crate::count::Strictness;
use crate::membership::Voters;
use crate::number::Generation;
use crate::renewal::Renewal;
use crate::view::Leases;

/// An agent's request and a voter's report count for this long, in milliseconds.
pub const RECENT: u64 = 3_000;

/// An open generation that a voter refuses, or has not granted for some time
/// ([`crate::Voter::expiries`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Expiry {
    pub generation: Generation,
    /// True if the voter refuses the generation permanently, on disk or in memory.
    pub refused: bool,
    /// Milliseconds until the voter would state that the generation has ended.
    pub wait: u64,
}

/// A voter's last report to the leader. The voter grants the leases that it does not list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpiryReport {
    /// Milliseconds since the report arrived.
    pub age: u64,
    pub expiries: BTreeMap<ClusterName, Expiry>,
}

/// The leader's next step for a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeaseStep {
    /// Open this generation.
    Open(Generation),
    /// Ask the voters to state that this generation has ended. Submit a verdict if enough do.
    /// Otherwise, replace the generation if one does and [`LeaseFacts::may_open`] is true.
    AskEnded(Generation),
}

/// The leader's knowledge of one cluster's lease.
#[derive(Clone, Copy, Debug)]
pub struct LeaseFacts<'a> {
    pub cluster: &'a ClusterName,
    /// The last generation, or 0 if there was none.
    pub generation: Generation,
    pub open: bool,
    /// L + m in milliseconds.
    pub hold: u64,
    /// False if the cluster's site is lost or excluded.
    pub site_present: bool,
    /// Milliseconds since the last request of the agent for which [`is_current_request`] was true
    /// at the leader.
    pub asked: Option<u64>,
    pub voters: &'a Voters,
    pub strictness: Strictness,
    pub reports: &'a BTreeMap<NodeId, ExpiryReport>,
}

impl LeaseFacts<'_> {
    /// Returns the step that is due, if any.
    ///
    /// A voter that is asked after L + m without a grant refuses the generation permanently. So the
    /// leader asks only if it expects a verdict, or if it can replace a generation that is refused
    /// already.
    #[must_use]
    pub fn step(&self) -> Option<LeaseStep> {
        if !self.open {
            return self
                .may_open()
                .then_some(LeaseStep::Open(Generation(self.generation.0.saturating_add(1))));
        }

        let voters = || self.voters.configs.iter().flatten().copied();
        let refused =
            voters().filter_map(|voter| self.expired_at(voter)).any(|expiry| expiry.refused);

        // For a voter without a recent report, the leader's own observation is the best guess.
        let silent = self.asked.is_none_or(|age| age >= self.hold);
        let would_confirm = |voter: &NodeId| {
            self.report(*voter).map_or(silent, |_| self.expired_at(*voter).is_some())
        };
        let confirming: BTreeSet<NodeId> = voters().filter(would_confirm).collect();
        let enough = |set: &BTreeSet<NodeId>| {
            set.intersection(&confirming).count() >= self.strictness.needed(set.len())
        };
        let ended = self.voters.configs.iter().all(enough);

        (ended || (refused && self.may_open())).then_some(LeaseStep::AskEnded(self.generation))
    }

    /// Returns true if the agent could use a new generation.
    #[must_use]
    pub fn may_open(&self) -> bool {
        self.site_present && self.asked.is_some_and(|age| age <= RECENT)
    }

    fn report(&self, voter: NodeId) -> Option<&ExpiryReport> {
        self.reports.get(&voter).filter(|report| report.age <= RECENT)
    }

    /// Returns the voter's entry for the open generation, if the voter would now state that it has
    /// ended.
    fn expired_at(&self, voter: NodeId) -> Option<&Expiry> {
        let report = self.report(voter)?;
        let expiry = report.expiries.get(self.cluster)?;
        (expiry.generation == self.generation && expiry.wait <= report.age).then_some(expiry)
    }
}

/// Returns true if a request comes from an agent that follows the log: it renews the open
/// generation with the registered incarnation and the current length, or it asks for generation 0
/// while none is open.
///
/// A new generation would not help any other agent. It would only postpone the verdict, and with it
/// the failover.
#[must_use]
pub fn is_current_request(renewal: &Renewal, leases: &dyn Leases) -> bool {
    match leases.lease(&renewal.cluster) {
        Some(lease) => {
            (renewal.generation, renewal.incarnation) == (lease.generation, lease.incarnation)
                && renewal.length <= lease.terms.length
        }
        None => renewal.generation == Generation(0),
    }
}

#[cfg(test)]
mod tests;
