//! The data that every part of a node reads and updates: its identity, its clock, the applied
//! state, alarms and counters.

pub(crate) mod alarm;
pub(crate) mod boottime;
pub(crate) mod clock;
pub(crate) mod counters;
pub(crate) mod ended;
pub(crate) mod events;
pub(crate) mod participation;
pub(crate) mod proto;
pub(crate) mod published;
pub(crate) mod refusal;
pub(crate) mod ring;
#[cfg(feature = "tamper")]
pub mod tamper;
pub(crate) mod verifier;

use std::collections::BTreeMap;
use std::sync::Arc;

use verbund_model::resource::Millis;
use verbund_model::{FederationId, NodeId};

use alarm::{Alarm, Alarms};
use clock::{Clock, PeerClocks, difference};
use counters::Counters;
use participation::Participation;
use published::Published;
use verifier::CachedVerifier;

/// Signs log heads, receipts and findings with this node's registered key.
pub trait HeadSigner: Send + Sync {
    /// Returns the raw `r ‖ s` signature over `message`, with low `s`. Fails if the key cannot be
    /// used.
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, String>;
}

/// The data that all parts of a node use. It does not depend on any of them.
pub(crate) struct Local {
    pub(crate) id: NodeId,
    pub(crate) federation: FederationId,
    pub(crate) generation: u32,
    /// When this process started, by its own clock. Distinguishes it from other processes of the
    /// same node.
    pub(crate) start: Millis,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) peer_clocks: PeerClocks,
    pub(crate) published: Arc<Published>,
    pub(crate) verifier: Arc<CachedVerifier>,
    pub(crate) counters: Arc<Counters>,
    pub(crate) alarms: Alarms,
    pub(crate) participation: Participation,
    #[cfg(feature = "tamper")]
    pub(crate) tamper: tamper::Tamper,
}

impl Local {
    /// Returns the time that this node uses to stamp entries and to check the timestamps of others.
    pub(crate) fn federation_time(&self) -> Millis {
        self.peer_clocks.federation_time(self.clock.now())
    }

    /// Returns by how many milliseconds this node's clock is ahead of each other clock.
    pub(crate) fn clock_ahead(&self) -> BTreeMap<NodeId, i64> {
        self.peer_clocks.ahead(self.clock.now())
    }

    /// Returns by how many milliseconds a node's clock is ahead of the federation's time, or `None`
    /// if it is unknown.
    pub(crate) fn clock_error(&self, node: NodeId) -> Option<i64> {
        let own = self.clock.now();
        let own_error = difference(own, self.peer_clocks.federation_time(own));
        if node == self.id {
            return Some(own_error);
        }
        self.peer_clocks.ahead(own).get(&node).map(|ahead| own_error.saturating_sub(*ahead))
    }

    pub(crate) fn raise(&self, alarm: Alarm) {
        self.alarms.raise(alarm, self.clock.now());
    }

    /// Returns the latest log format that this build supports. Tests can change it.
    #[cfg(feature = "tamper")]
    pub(crate) fn known_format(&self) -> u32 {
        self.tamper.known_format()
    }

    /// Returns the latest log format that this build supports.
    #[cfg(not(feature = "tamper"))]
    pub(crate) const fn known_format(&self) -> u32 {
        verbund_machine::FORMAT
    }

    /// Returns true unless a test has switched the defence off.
    #[cfg(feature = "tamper")]
    pub(crate) fn defends(&self, defence: tamper::Defence) -> bool {
        self.tamper.defends(defence)
    }
}
