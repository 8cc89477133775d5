//! The part of the replicated state that an agent reads about its cluster.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use verbund_model::WorkloadName;

use crate::Tick;
use crate::number::{Epoch, Generation, Incarnation};
use crate::settings::Terms;

/// A cluster's open lease in the desired state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Granted {
    pub generation: Generation,
    /// Log index of the entry that opened this generation.
    pub opened: u64,
    pub terms: Terms,
    /// The greatest L and m of any lease that may still be valid ([`crate::OpenLease::longest`]).
    pub longest: Terms,
    /// The agent's newest incarnation that is registered in the log, or 0 if there is none.
    pub incarnation: Incarnation,
}

/// The part of the replicated state, at one log index, that decides which exclusive workloads a
/// cluster runs.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Desired {
    pub index: u64,
    /// `None` if no lease is open.
    pub lease: Option<Granted>,
    /// The exclusive workloads that are **active** here, with the epoch of their activation. A
    /// workload that has to stop is not included.
    pub active: BTreeMap<WorkloadName, Epoch>,
}

/// How a desired state was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Read {
    /// By a linearizable read.
    Linearizable {
        /// When the read began, by the holder's clock.
        begun: Tick,
    },
    /// By following changes, or by a stale read.
    Followed,
}
