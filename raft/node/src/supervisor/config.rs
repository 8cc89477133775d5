//! The settings and parts with which a node is started.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use verbund_identity::SignatureVerifier;
use verbund_model::NodeId;
use verbund_store::{OpenError, Store, StoreFailure};
use verbund_tls::{Incoming, PeerConnections, Trust};

use crate::consensus::raft::config::{Timing, TimingError};
use crate::integrity::HeadSettings;
use crate::local::HeadSigner;
use crate::local::clock::Clock;
use crate::local::ended::Ended;

#[derive(Debug, Clone)]
pub struct NodeConfig {
    /// The id that the federation assigned.
    pub id: NodeId,
    /// The genesis document, byte for byte.
    pub genesis: Vec<u8>,
    /// True if this node founds the federation. Then it is the only voter of an empty log. Has no
    /// effect once the log has entries.
    pub found: bool,
    pub timing: Timing,
    /// The exchange of heads, and checkpoints.
    pub heads: HeadSettings,
    /// The networks in which this node can reach others. If empty, all networks.
    pub networks: BTreeSet<String>,
    /// True if inbound connections are forbidden. Then this node opens connections on which the
    /// others call it.
    pub accepts_nothing: bool,
    /// The maximum number of writes in the queue. Further ones wait until there is room.
    pub pending_writes: usize,
    /// How long a starting node without a vote waits for the directives of a majority of sites
    /// before it accepts calls. A voter waits without a limit.
    pub hear: Duration,
    /// **Tests only**: the latest log format that this build claims to support.
    #[cfg(feature = "tamper")]
    pub known_format: u32,
    /// **Tests only**: the defences that are off from the start.
    #[cfg(feature = "tamper")]
    pub undefended: BTreeSet<crate::local::tamper::Defence>,
}

impl NodeConfig {
    /// Returns the default settings.
    #[must_use]
    pub fn new(id: NodeId, genesis: Vec<u8>) -> Self {
        Self {
            id,
            genesis,
            found: false,
            timing: Timing::default(),
            heads: HeadSettings::default(),
            networks: BTreeSet::new(),
            accepts_nothing: false,
            pending_writes: 4096,
            hear: Duration::from_secs(5),
            #[cfg(feature = "tamper")]
            known_format: verbund_machine::FORMAT,
            #[cfg(feature = "tamper")]
            undefended: BTreeSet::new(),
        }
    }
}

/// The parts that a node needs besides its settings.
pub struct NodeParts {
    pub store: Store,
    /// The trust of its connections, which the node keeps up to date with the state. A joining node
    /// does not know the other members until its state has caught up. Until then, it starts with
    /// the bundle of its contact ([`crate::bundle_of`]).
    pub trust: Arc<Trust>,
    /// The connections to and from other nodes. The node keeps their routes up to date. A joining
    /// node starts with the routes of its contact ([`crate::routes_of`]).
    pub connections: PeerConnections,
    /// New connections of members.
    pub incoming: Incoming,
    /// Checks signatures. The node caches the results.
    pub verifier: Arc<dyn SignatureVerifier>,
    pub signer: Arc<dyn HeadSigner>,
    pub clock: Arc<dyn Clock>,
}

#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error(transparent)]
    Genesis(#[from] verbund_machine::GenesisError),
    #[error(transparent)]
    Timing(#[from] TimingError),
    #[error(
        "the store in {dir} belongs to {found}, not to node {wanted}; check the data directory and the node id"
    )]
    WrongStore {
        /// The store's directory.
        dir: String,
        /// The node and federation to which the store belongs.
        found: String,
        /// The id of the node that was to start.
        wanted: NodeId,
    },
    #[error(transparent)]
    Store(#[from] OpenError),
    /// The alarms of an earlier run cannot be read. One of them may stop the node.
    #[error(
        "cannot read the alarms in {dir}: {source}; repair the directory, or remove the damaged file once you know the \
         cause"
    )]
    Alarms {
        /// Their directory.
        dir: String,
        source: std::io::Error,
    },
    #[error(transparent)]
    Tables(#[from] StoreFailure),
    #[error(transparent)]
    Ended(#[from] Ended),
    #[error("cannot start Raft: {why}")]
    Raft { why: String },
}
