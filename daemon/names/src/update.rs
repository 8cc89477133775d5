//! Signed updates (RFC 2136, RFC 8945) for the primary name server of a zone.
//!
//! Every daemon with the key sends, and they do not coordinate. The TXT record `_verbund.HOST`, the
//! marker, keeps them in order. It contains the position in the log of the last writer, and the
//! addresses that Verbund wrote:
//!
//! ```text
//! _verbund.fach.example. TXT "federation=3fa9… generation=1 index=812 epoch=7" "192.0.2.10"
//! ```
//!
//! - A sender does not write if the marker is newer than its own state.
//! - Each update has the marker that its sender read as a prerequisite. If another sender was
//!   faster, it fails with NXRRSET.
//! - An update deletes only addresses that the marker lists.
//! - The marker of a removed name stays, without addresses. Otherwise a late sender would create
//!   the name again.

mod change;
mod fault;
pub(crate) mod marker;
mod primary;
mod publisher;

use std::collections::BTreeSet;
use std::net::IpAddr;

use verbund_model::FederationId;

pub use change::{Change, Plan, Records};
pub use fault::Fault;
pub use primary::Primary;
pub use publisher::{Failure, Publisher, Sent};

/// The state from which a sender took its entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp {
    pub federation: FederationId,
    /// The federation generation. After a recovery, the log may continue at a lower index.
    pub generation: u32,
    pub index: u64,
}

impl Stamp {
    const fn position(&self) -> (u32, u64) {
        (self.generation, self.index)
    }
}

/// The records that a name should have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Empty while the workload has no active copy. The old addresses then stay, because resolvers
    /// would remember their absence for the zone's negative TTL, which is often an hour.
    pub addresses: BTreeSet<IpAddr>,
    /// True if the old addresses must go nevertheless, because they lead to an excluded site.
    pub withdraws: bool,
    /// The addresses of sites whose exclusion the log lacks. Even an outdated sender removes them.
    pub distrusted: BTreeSet<IpAddr>,
    pub ttl: u32,
    /// Epoch of the workload.
    pub epoch: u64,
    /// Log index of the last change that may have affected the addresses. An older marker is
    /// replaced even if its addresses are right. Otherwise, after a move and the move back, a late
    /// sender could still write the addresses in between.
    pub changed: u64,
}
