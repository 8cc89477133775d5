//! A voter's view of its own log and state.

use std::collections::BTreeMap;

use verbund_model::ClusterName;
use verbund_model::resource::MembershipId;

use crate::number::{Generation, Incarnation};
use crate::settings::Terms;

/// A cluster's open lease in the applied state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct OpenLease {
    pub generation: Generation,
    /// L and m of new grants.
    pub terms: Terms,
    /// The greatest L and the greatest m of any lease that may still be valid. A voter that does
    /// not remember its grants waits for these (rule 12). They are never below `terms`. The
    /// greatest values since the generation was opened are correct.
    pub longest: Terms,
    /// The newest incarnation of the agent that is registered in the log, or 0 if there is none.
    ///
    /// Voters answer only this one. So two processes of one agent never both get a lease, even if
    /// voters restart or the membership changes. It would not be enough if voters remembered which
    /// process they answered. If two of three restart, they forget it, and they are a majority. The
    /// model shows both.
    pub incarnation: Incarnation,
}

/// Read access to the leases in the applied state.
pub trait Leases {
    /// Returns the open lease of `cluster`. `None` if the cluster is unknown or its generation is
    /// closed.
    fn lease(&self, cluster: &ClusterName) -> Option<OpenLease>;

    /// Calls `visit` with every open lease, in any order.
    fn each(&self, visit: &mut dyn FnMut(&ClusterName, OpenLease));
}

impl Leases for BTreeMap<ClusterName, OpenLease> {
    fn lease(&self, cluster: &ClusterName) -> Option<OpenLease> {
        self.get(cluster).copied()
    }

    fn each(&self, visit: &mut dyn FnMut(&ClusterName, OpenLease)) {
        self.iter().for_each(|(cluster, lease)| visit(cluster, *lease));
    }
}

/// A consistent snapshot of a voter's log and state. All fields must be read at the same moment. In
/// particular, `effective` must not be older than the log at the time when the answer or statement
/// is sent.
#[derive(Clone, Copy)]
pub struct View<'a> {
    /// The last applied log index.
    pub applied: u64,
    /// The effective membership: the last entry *in the log*, applied or not, that changed a set of
    /// voters.
    pub effective: MembershipId,
    /// The log index of the entry that changed a set of voters before that one, or 0 if there is
    /// none.
    pub previous: u64,
    /// The leases in the applied state.
    pub leases: &'a dyn Leases,
}
