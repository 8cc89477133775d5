//! Numbers that only increase. Each has its own type, so that they cannot be confused.

use std::fmt;

use serde::{Deserialize, Serialize};

macro_rules! number {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(pub u64);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&self.0, f)
            }
        }
    };
}

number! {
    /// The generation of a cluster's lease (`leaseGeneration`). It increases with each opening. A
    /// closed generation never opens again.
    Generation
}
number! {
    /// Identifies one start of a cluster's agent. An agent registers each start in the log, which
    /// assigns an increasing number (see [`crate::OpenLease::incarnation`]). 0 means that none is
    /// registered.
    Incarnation
}
number! {
    /// Identifies one activation of a workload, and increases with each. Only the placement assigns
    /// it.
    Epoch
}
number! {
    /// Identifies one request of a sender. A counter is enough, because each request also names the
    /// sender's start.
    Nonce
}
